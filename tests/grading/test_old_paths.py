"""What `dslab.grading` had while it was one folder can still be imported from there."""

import subprocess
import sys

import pytest

MODULES = """
again archives arguments assignment beside browser_keeper by_hand by_nbval cells channel classroom cli compiling
connection copies credit decisions enclosure environment explain export filling folders generators grade gradebook
handins idle installed intake journal lateness marks merge names network operators outcome output pages platforms
platforms.columns platforms.feedback platforms.headings platforms.lists platforms.origins platforms.roster
platforms.side_files platforms.tables platforms.times platforms.workbooks plugin processes program_answers
program_cells program_folders program_session programs reference regions release remote replaced reports
reports_folder results runner sandbox session settle shipped site_keeper standing steps student system_calls
toolchains twins whole_answer wire worker written zygote
"""
# Names that have left their modules since.
NAMES = """
from dslab.grading.assignment import AUTOMATIC_ID, Assignment, Cell, Points, number, total
from dslab.grading.by_hand import read_marks
from dslab.grading.gradebook import read_results
from dslab.grading.handins import file_names
from dslab.grading.intake import flag
from dslab.grading.pages import LONGEST, LONGEST_PAGE, MARK_HERE, MOST_STEPS, POINTS_HERE, REMARK_HERE, SPELLING
from dslab.grading.pages import adjustments, by_hand, first_thing, partly, points_text, replay, second_run, shown
from dslab.grading.pages import unmarked, visible
from dslab.grading.platforms.headings import some
from dslab.grading.settle import ANOTHERS_EXAM
from dslab.grading.written import html_of, words_in
"""


@pytest.mark.slow
def test_every_released_module_imports_under_its_old_path():
    """In a new process, where nothing has been imported under a new one."""
    lines = [f"import dslab.grading.{name}" for name in MODULES.split()]
    subprocess.run([sys.executable, "-c", "\n".join([*lines, NAMES])], check=True, timeout=120)

"""A few of the histories of `python -m tests.semester.histories` and `python -m tests.semester.new_folders`."""

import sys

import pytest

from tests.semester import new_folders
from tests.semester.histories import play

pytestmark = [pytest.mark.slow, pytest.mark.skipif(sys.platform == "win32", reason="Windows grades no class")]


@pytest.mark.parametrize("seed", [*range(6), 18])  # in 18, a bonus is given beside a broken file
def test_a_history_keeps_the_five_invariants(seed):
    assert play(seed) == {}


@pytest.mark.parametrize("seed", range(8))
def test_a_new_folder_of_reports_gives_the_same_final_marks(seed):
    difference, counts = new_folders.play(seed)
    assert difference is None
    assert counts["compared"], "every mark was held or chosen"

"""The generated page has every flag, and does not depend on the machine. test_library.py finds it stale."""

import os
import re
import subprocess
import sys

import pytest

from tests.manuals.pages import COMMAND_REFERENCE, PAGES
from tests.places import ROOT

pytestmark = [pytest.mark.landing, pytest.mark.slow]


def test_every_flag_in_the_package_is_listed():
    code = "\n".join(path.read_text("utf-8") for path in ROOT.glob("dslab/**/*.py"))
    flags = set(re.findall(r'add_argument\(\s*"(--[a-z-]+)"', code))
    assert flags and flags <= set(re.findall(r"--[a-z-]+", PAGES[COMMAND_REFERENCE]))


def test_another_terminal_and_home_give_the_same_page(tmp_path):
    environment = os.environ | {"COLUMNS": "30", "FORCE_COLOR": "1", "HOME": str(tmp_path), "PYTHONUTF8": "1",
                                "PYTHONHASHSEED": "7", "PYTHONPATH": str(ROOT)}
    code = "from tests.reference import commands_page; print(commands_page(), end='')"
    page = subprocess.check_output([sys.executable, "-c", code], cwd=tmp_path, env=environment, encoding="utf-8")
    assert page == PAGES[COMMAND_REFERENCE] and str(ROOT) not in page

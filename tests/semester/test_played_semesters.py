"""A few of the semesters of `python -m tests.semester.played`."""

import sys

import pytest

from tests.cases import landing_case
from tests.semester.played.events import play

pytestmark = [pytest.mark.slow, pytest.mark.skipif(sys.platform == "win32", reason="Windows grades no class")]


@pytest.mark.parametrize("seed", [landing_case(0), landing_case(1), 18, 19])
def test_a_semester_follows_the_ledger(seed):
    lecturer, failure = play(seed)
    print(*lecturer.log, sep="\n")
    assert failure is None

"""A few of the histories of `python -m tests.semester.histories`."""

import sys

import pytest

from tests.semester.histories import play

pytestmark = [pytest.mark.slow, pytest.mark.skipif(sys.platform == "win32", reason="Windows grades no class")]


@pytest.mark.parametrize("seed", [*range(6), 18])  # in 18, a bonus is given beside a broken file
def test_a_history_keeps_the_five_invariants(seed):
    assert play(seed) == {}

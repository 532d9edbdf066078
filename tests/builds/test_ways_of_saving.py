"""However a store saves, the notebook and the grader agree: it passes only if it acknowledges afterwards."""

from pathlib import Path

import pytest

from dslab.lessons.whole_quorum import steps
from dslab.sandbox import confinement
from dslab.sandbox.program_build import why_not_walled
from tests.builds.quorum_answers import graded, loaded, reply_to

WHY = why_not_walled([layer.name for layer in confinement.probe() if layer.works])
pytestmark = [pytest.mark.slow, pytest.mark.skipif(bool(WHY), reason=str(WHY))]
STORE = Path(__file__).parents[1] / "inputs" / "programs" / "store.py"
CHECK = "whole-quorum-check-power"


def assert_verdicts(way, passes):
    text = "%%program Store.py\n" + STORE.read_text().replace('WAY = "append"', f'WAY = "{way}"')
    in_notebook, said = reply_to(loaded(text), steps.POWER, hidden=True)
    check = next(check for check in graded(text, only=[CHECK])["checks"] if check["id"] == CHECK)
    assert (in_notebook, check["status"]) == (passes, "passed" if passes else "wrong"), (said, check)
    assert passes or "not linearizable" in " ".join(said.split())
    assert "Traceback" not in said + check.get("message", "")


@pytest.mark.parametrize("acknowledgement", ["early", "late"])
@pytest.mark.parametrize("way", ["o-sync", "append"])
def test_only_a_late_acknowledgement_passes(way, acknowledgement):
    assert_verdicts(way if acknowledgement == "late" else f"{way}-late", passes=acknowledgement == "late")


@pytest.mark.parametrize("way", ["no-sync", "mmap-async", "rename-no-sync", "sqlite-wal-normal"])
def test_what_forces_nothing_to_the_disk_fails(way):
    assert_verdicts(way, passes=False)

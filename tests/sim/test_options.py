"""Which options are blamed after a run has failed."""

from dslab.sim.message import FrozenList
from dslab.sim.options import compare


def test_a_frozen_list_is_not_blamed_for_differing_from_a_tuple_default():
    assert compare("members", FrozenList(["n1", "n2"]), (), has_failed=True) is None
    assert "members expects a value similar to its default" in compare("members", {"n1": 1}, (), has_failed=True)

"""Paxos is safe exactly if the quorums of its two phases share an acceptor."""

from itertools import product

import pytest

from dslab.protocols.paxos.flexible import worst_run
from dslab.sim import DslabError


@pytest.mark.parametrize(("promises", "accepts"), list(product(range(1, 6), repeat=2)))
def test_two_values_are_chosen_only_if_the_quorums_can_miss_each_other(promises, accepts):
    told = worst_run(promises, accepts)
    assert "so v is chosen" in told
    assert ("and gets v chosen.\nThe proposers agree." if promises + accepts > 5 else "and gets w chosen.\nTwo") in told


@pytest.mark.parametrize("size", [0, 6, 2.5, "3", None])
def test_a_size_that_five_acceptors_cannot_have_is_refused(size):
    with pytest.raises(DslabError, match="`promises` must be a whole number from 1 to 5"):
        worst_run(size, 3)
    with pytest.raises(DslabError, match="`accepts` must be"):
        worst_run(3, size)

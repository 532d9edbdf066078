"""The worked examples are as their texts say, and are no short way to a service that teams choose."""

import pytest

from dslab.project.briefs import BRIEFS
from dslab.project.faults import PUBLISHED
from dslab.project.guarantees import FLOOR, broken_in
from dslab.project.hosting import loaded_here
from dslab.project.runs import simulated
from dslab.project.team import read_team
from tests.project.designs import OFFERED, STRONG_WITH_SETS, edited, with_other_answers
from tests.project.teams import WORKED


def broken(code, service, scenario):
    team = read_team(WORKED / "weak")._replace(modules={"service": code.replace('"{service}"', f'"{service}"')})
    return broken_in(simulated(loaded_here(team), BRIEFS[service], scenario), BRIEFS[service])


@pytest.mark.parametrize("service", OFFERED)
@pytest.mark.parametrize("example", ["strong", "fair", "weak"])
def test_an_example_with_the_answers_of_another_service_earns_nothing(example, service):
    assert read_team(WORKED / example).brief.for_examples
    assert broken(with_other_answers(example), service, PUBLISHED[0]).keys() & set(FLOOR) in (
        {"true answers"}, {"nothing lost"})


def test_the_strong_example_with_sets_has_stale_reads():
    assert "fresh reads" in broken(STRONG_WITH_SETS, "list", PUBLISHED[0])


def test_the_strong_examples_test_breaks_its_first_version_as_told():
    test = read_team(WORKED / "strong").tests[-1]
    assert not broken(edited("strong", {}), "numbers", test)
    assert broken(edited("strong", {"250, 310": "250, 0"}), "numbers", test)["fresh reads"].why.startswith(
        """The answer to c5's "read" at 1103 ms is 90, but c1's "draw" at 1055 ms had already received 91""")


def test_restarts_do_not_raise_the_strong_examples_bound():
    test = read_team(WORKED / "strong").tests[-2]
    earlier = edited("strong", {"self.opened + 1": "self.blocks + 1", '"bound": 0': '"blocks": 0, "bound": 0'})
    assert "from 0 to 400" in broken(earlier, "numbers", test)["true answers"].why
    assert not broken(edited("strong", {}), "numbers", test)


def test_the_fair_and_the_weak_example_break_as_told():
    lost = broken(edited("fair", {}), "numbers", read_team(WORKED / "fair").tests[-1])["nothing lost"]
    assert lost.why.endswith("""is 100, but c1's "draw" at 3584 ms had already received 102.""")
    assert "is 3, which c3's" in broken(edited("weak", {}), "numbers", PUBLISHED[2])["true answers"].why

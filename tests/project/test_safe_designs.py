"""The safe designs are hand-ins that serve their clients. A silent one would pass every search for nothing."""

import pytest

from dslab.project.faults import PUBLISHED
from dslab.project.guarantees import broken_in
from dslab.project.modules import load
from dslab.project.runs import simulated
from dslab.project.team import read_team
from tests.project.safe_designs import FOLDER, SAFE_DESIGNS


@pytest.mark.parametrize("name", SAFE_DESIGNS)
def test_the_hand_in_survives_the_published_runs(name):
    team = read_team(FOLDER / name)
    assert team.brief is SAFE_DESIGNS[name][1]
    server = load(team.modules)["Server"]
    for scenario in PUBLISHED:
        broken = broken_in(simulated(server, team.brief, scenario), team.brief)
        assert set(broken) <= {"cut-off reads", "cut-off writes"}, scenario.name

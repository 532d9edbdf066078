"""`python -m dslab run` runs every system that it offers."""

import argparse

import pytest

from dslab import Network, simulate
from dslab.commands.main import add_run_arguments
from dslab.commands.run import run, systems
from dslab.protocols import raft


def status(*words):
    parser = argparse.ArgumentParser()
    add_run_arguments(parser)
    return run(parser.parse_args(["--until", "20", *words]))


@pytest.mark.slow
@pytest.mark.parametrize("system", systems())
def test_every_system_runs_without_a_size(system):
    assert status(system) == 0


def test_a_fixed_number_of_servers_cannot_be_changed(capsys):
    assert status("two_generals", "--nodes", "3") == 2
    assert "two_generals has 2 servers and does not accept --nodes" in "".join(capsys.readouterr())


@pytest.mark.parametrize(("flags", "system"), [
    ("raft --nodes 12", raft.cluster(12)),
    ("raft --nodes 12 --variant half-is-enough", raft.cluster(12, server=raft.variants.HalfIsEnough)),
    ("raft --set heartbeat=30 --set election_timeout=100 --delay 4 --loss 0.2",
     raft.cluster(5, heartbeat=30, election_timeout=(100, 200)).replace(network=Network((2, 6), loss=0.2))),
    ("raft.prevote --delay 20", raft.prevote.cluster(5, latency=(10, 30))),
])
def test_flags_give_the_run_of_the_system_built_by_hand(flags, system, capsys):
    assert status(*flags.split(), "--until", "400", "--digest") == 0
    assert capsys.readouterr().out.strip() == simulate(system, seed=1, until=400).digest()


def test_other_defaults_are_told_beside_the_digest(capsys):
    assert status("quorum", "--set", "R=1", "--digest") == 0
    printed = capsys.readouterr()
    assert "N=5" in printed.err and len(printed.out.split()) == 1


@pytest.mark.parametrize(("flags", "advice"), [
    ("raft --variant hasty", "choose from forgetful-voter"),
    ("raft --set pulse=3", "choose from election_timeout, heartbeat"),
    ("raft --set heartbeat", "a whole number from 25 to 500"),
    ("raft --set heartbeat=0", "a whole number from 25 to 500"),
    ("echo --set heartbeat=50", "no protocol 'echo': choose from"),
])
def test_a_wrong_choice_is_told_what_is_offered(flags, advice, capsys):
    assert status(*flags.split()) == 2
    assert advice in "".join(capsys.readouterr())

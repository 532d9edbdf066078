"""Input past a limit gets one sentence and status 2, and an output replaces neither an input nor a foreign file."""

import gzip
import os
import shutil
import xml.etree.ElementTree as ET

import pytest

import dslab
from dslab.commands import bounded_run
from dslab.commands.main import main
from dslab.common import limits
from dslab.sim import ScheduleError, schedule
from tests.places import INPUTS

VIOLATION = INPUTS / "limits" / "violation.edn"


@pytest.fixture
def refused(tmp_path, monkeypatch, capsys):
    """The one line with which a command ends, in a folder of its own."""
    monkeypatch.chdir(tmp_path)

    def run(line):
        try:
            status = main(line.split())
        except SystemExit as stop:
            status = stop.code
        said = capsys.readouterr().err
        assert status == 2 and said.count("\n") == 1, said
        return said
    return run


@pytest.mark.parametrize(("line", "most"), [("check register huge", limits.HISTORY_BYTES),
                                            ("run raft --schedule huge", limits.SCHEDULE_BYTES)])
def test_a_file_of_four_gigabytes_is_not_read(refused, tmp_path, line, most):
    with (tmp_path / "huge").open("wb") as file:
        file.truncate(4 << 30)      # sparse, so it takes no room
    assert f"at most {most // limits.MB} MB" in refused(line)


def test_the_limit_of_a_history_is_on_what_is_unpacked(refused, tmp_path):
    (tmp_path / "h.edn.gz").write_bytes(gzip.compress(b" " * limits.MB) * 4000)
    assert "MB uncompressed" in refused("check register h.edn.gz")


def test_a_number_of_thousands_of_digits_in_a_schedule_is_named(refused, tmp_path):
    (tmp_path / "s.json").write_text(text := f'[{{"at": {"9" * 5000}, "do": "heal"}}]')
    assert "digits" in refused("run raft --schedule s.json")
    with pytest.raises(ScheduleError, match="digits"):
        schedule.loads(text)


def test_a_run_that_is_too_long_is_not_blamed_on_the_protocol(refused):
    assert f"from 1 to {limits.RUN_MS}" in refused("run raft --until 1e12")
    said = refused("run raft --until 1000000000")
    assert "too long" in said and "reduce --until" in said and "handlers" not in said


@pytest.mark.parametrize(("limit", "words"), [("RUN_VALUES", "recorded values"), ("RUN_MESSAGES", "messages")])
def test_a_run_that_is_too_large_stops(refused, monkeypatch, limit, words):
    monkeypatch.setattr(bounded_run, limit, 5000)
    assert f"5,000 {words}" in refused("run raft --nodes 200")


@pytest.mark.slow
def test_a_bounded_run_is_the_same_run():
    system, actions = dslab.raft.cluster(3), [{"at": 700, "do": "crash", "node": "n1"}]
    whole = dslab.simulate(system, seed=3, schedule=actions, until=62_000)
    assert bounded_run.simulated(system, 3, actions, 62_000).digest() == whole.digest()


@pytest.mark.parametrize("name", ["h.edn", "link.svg", "mine.svg"])
def test_a_picture_replaces_neither_the_history_nor_somebodys_file(refused, tmp_path, name):
    shutil.copy(VIOLATION, "h.edn")
    os.link("h.edn", "link.svg")
    (tmp_path / "mine.svg").write_text("<svg />")
    before = (tmp_path / name).read_bytes()
    assert name in refused(f"check register h.edn --picture {name}")
    assert (tmp_path / name).read_bytes() == before


@pytest.mark.parametrize("line", ["run raft --schedule mine --json mine", "run raft --json mine",
                                  "explore paxos --counterexample mine", "experiment raft-elections --out mine"])
def test_no_command_replaces_a_file_that_it_did_not_write(refused, tmp_path, line):
    (tmp_path / "mine").write_text("[]")
    assert "mine" in refused(line) and (tmp_path / "mine").read_text() == "[]"


def test_a_command_replaces_its_own_earlier_file(tmp_path):
    picture, trace = tmp_path / "p.svg", tmp_path / "t.json"
    for seed, history in enumerate(("first.edn", "second.edn")):
        shutil.copy(VIOLATION, tmp_path / history)
        assert main(["check", "register", str(tmp_path / history), "--picture", str(picture)]) == 1
        assert main(["run", "raft", "--until", "300", "--seed", str(seed), "--json", str(trace)]) == 0
    assert "second.edn" in picture.read_text("utf-8") and dslab.Trace.from_json(trace.read_text("utf-8")).seed == 1


def test_an_exported_picture_is_xml_whatever_the_state_holds():
    class Odd(dslab.Node):
        shows = ("word",)

        def on_start(self):
            self.word = "a\uffff\ufffe\0"

    ET.fromstring(dslab.Lab(dslab.System(Odd, nodes=2, name="\uffff"), until=10, start=5).export_svg())

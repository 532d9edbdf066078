"""A lab keeps only the runs that fit into its memory, and sends a page only what fits there."""

import json
import subprocess

import pytest

from dslab import CheckFailed, Lab, Node, System, echo, failed_lab, raft, verify
from dslab.widgets import bundle, runs, served

from .test_by_branch import Page


def played(is_long, monkeypatch):
    """Returns what a page knows after each step of a session, and the lab."""
    monkeypatch.setattr(runs, "LONG", 10 if is_long else runs.LONG)
    page, states = Page(Lab(raft.cluster(3), until=400)), []
    steps = [
        *(lambda number=number: page.what_if(50 * number) for number in range(1, 5)),
        lambda: page.do("rename", branch="B", label="first"),
        lambda: page.do("extend", branch="A", until_us=600_000),
        lambda: page.lab.watch(nobody_leads),
        lambda: page.do("picture", name="Lanes"),
        lambda: page.do("undo"),
        lambda: states.append(page.lab.export_html()),
    ]
    for step in steps:
        step()
        page.do("look")
        page.do("sign")
        assert page.agrees()
        states.append((page.lab.branches, page.lab.chunks, page.lab._words))
    return states, page.lab


def nobody_leads(world):
    return "somebody leads" if any(getattr(server, "role", None) == "leader" for server in world.servers) else None


@pytest.mark.slow
@pytest.mark.parametrize("is_long", [False, True])
def test_a_page_cannot_tell_that_runs_were_dropped(is_long, monkeypatch):
    expected, _ = played(is_long, monkeypatch)
    monkeypatch.setattr(runs, "KEPT_RUN_BYTES", 0)
    states, lab = played(is_long, monkeypatch)
    assert states == expected
    lab._sign()
    assert len(lab._runs._kept) <= 2


def test_a_click_runs_only_its_own_branch_although_the_others_were_dropped(monkeypatch):
    monkeypatch.setattr(runs, "KEPT_RUN_BYTES", 0)
    page, ran, simulate = Page(Lab(raft.cluster(3), until=100)), [], runs.simulate_until_flood
    monkeypatch.setattr(
        runs, "simulate_until_flood", lambda *given, **named: ran.append(1) or simulate(*given, **named)
    )
    for number in range(1, 9):
        page.what_if(number)
        page.do("sign")
    assert len(ran) == 8 and len(page.lab._runs._kept) == 2 and len(page.lab.branches) == 9


class Changing(Node):
    shows = ("table",)

    def on_start(self):
        self.table, self.steps = dict.fromkeys(map(str, range(40)), 1), 0
        self.set_timer("step", 1)

    def on_step_timeout(self):
        table, self.steps = self.table, self.steps + 1
        shorter = dict(list(table.items())[1:])
        versions = [table | {str(self.steps + 9): True}, table | {f"new {self.steps}": [self.id]}, shorter]
        self.table = {} if self.steps == 9 else versions[self.steps % 3]
        self.set_timer("step", 1)


@pytest.mark.needs("node")
def test_a_large_dict_travels_as_its_changes_and_is_read_whole():
    lab = Lab(System(Changing, nodes=2), until=12)
    chunk = lab.chunks["A"].decode()
    assert chunk.count('"merge"') == 6
    script = bundle.source(("shared/trace",), "decodeChunk")
    script += f"console.log(JSON.stringify(decodeChunk({json.dumps(chunk)}).events.patch));"
    read = json.loads(subprocess.check_output(["node", "--input-type=module"], input=script.encode()))
    patches = [event.patch or None for event in lab.trace().events]
    assert json.dumps(read, sort_keys=True) == json.dumps(patches, sort_keys=True)


@pytest.mark.slow
def test_an_event_takes_hardly_more_bytes_with_three_times_as_many_servers():
    few, many = (Lab(raft.cluster(servers), seed=3, until=400) for servers in (40, 120))
    assert len(many.chunks["A"]) / len(many.trace()) < 1.2 * len(few.chunks["A"]) / len(few.trace())


def test_a_click_that_makes_a_lab_too_large_is_kept_and_the_page_gets_a_picture(monkeypatch):
    page = Page(Lab(raft.cluster(3), until=300))
    monkeypatch.setattr(served, "LAB_BYTES", page.lab._runs._shown["A"].size + 100)
    assert page.what_if(1, "foresee") == set() and "chunks" not in page.replies[-1]
    assert page.what_if(1) == set() and page.replies[-1]["ok"]
    assert page.state["_stand_in"] == served.TOO_LARGE + page.lab._storyboard().svg
    assert page.lab.schedule() == [{"at": 1, "do": "crash", "node": "n1"}]
    page.lab.undo()
    assert page.state["_stand_in"] == "" and page.agrees()


def test_a_lab_that_is_too_large_at_once_sends_no_run_and_its_methods_work(monkeypatch):
    def used():
        lab = Lab(raft.cluster(3), until=300)
        lab.crash("n1", at=100)
        lab.seek(200)
        data, _ = lab._repr_mimebundle_()
        return lab, [lab.state(), lab.verdicts(), lab.digest(), lab.export_html(), data["image/svg+xml"]]

    _, expected = used()
    monkeypatch.setattr(served, "LAB_BYTES", 100)
    lab, results = used()
    assert results == expected and lab._stand_in
    assert not [key for key in lab.get_state() if "/" in key]


def test_a_check_gives_its_verdict_although_its_lab_is_too_large(monkeypatch):
    monkeypatch.setattr(served, "LAB_BYTES", 100)
    with pytest.raises(CheckFailed, match="hello"):
        verify("echo", lambda command: "hello", echo.echoing, like=echo.cluster, cases=echo.CALLS)
    assert failed_lab()._stand_in.startswith(served.TOO_LARGE)

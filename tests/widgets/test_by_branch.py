"""A click sends and runs only the branches that it changed, and a page that follows the updates has them all."""

import json
import random

import pytest
from ipywidgets.embed import dependency_state
from ipywidgets.widgets.widget import _put_buffers

from dslab import Lab
from dslab.protocols import raft
from dslab.widgets import runs


class Page:
    """Keeps a lab's state as a browser does: it starts with the whole, and each update replaces some keys."""

    def __init__(self, lab):
        self.lab, self.state, self.updates, self.replies, self.is_deaf = lab, lab.get_state(), [], [], False
        lab._send = self.hear

    def hear(self, message, buffers=None):
        message = json.loads(json.dumps(message))
        if message["method"] == "custom":
            self.replies.append(message["content"])
        elif not self.is_deaf:
            _put_buffers(message["state"], message["buffer_paths"], buffers)
            self.state |= message["state"]
            self.updates.append({key for key in message["state"] if "/" in key})

    def do(self, do, **command):
        """Send a command, and return the pieces that came."""
        self.updates.clear()
        self.lab._receive(self.lab, {"id": len(self.replies), "do": do, **command}, [])
        return set().union(*self.updates)

    def what_if(self, number, do="act"):
        return self.do(do, branch="A", at_us=1000 * number, seen_us=10**6, verb="crash", args={"node": "n1"})

    def lacks(self):
        return {key for key, version in self.state["_versions"] if (self.state.get(key) or [None])[0] != version}

    def agrees(self):
        pieces = {key: self.state[key][1] for key, _ in self.state["_versions"]}
        branches = [value for key, value in pieces.items() if key.startswith("branches/")]
        chunks = {key.removeprefix("chunks/"): value for key, value in pieces.items() if key.startswith("chunks/")}
        return json.dumps(branches) == json.dumps(self.lab.branches) and chunks == self.lab.chunks


@pytest.fixture
def page():
    page = Page(Lab(raft.cluster(3), until=100))
    page.what_if(1)
    return page


def test_an_update_has_only_the_pieces_that_changed(page):
    assert page.what_if(2) == {"branches/C", "chunks/C"}
    assert page.do("sign") == {"branches/B", "branches/C"}
    assert page.do("rename", branch="A", label="first") == {"branches/A"}
    assert page.do("delete", branch="C") == {"branches/C", "chunks/C"}
    assert page.state["chunks/C"] is None and page.agrees()


def test_a_foreseen_click_only_names_the_branches_that_stay(page):
    assert page.what_if(2, "foresee") == set()
    *old, new = page.replies[-1]["branches"]
    assert old == ["A", "B"] and new["id"] == "C" and list(page.replies[-1]["chunks"]) == ["C"]


def test_a_lost_branch_is_noticed_although_it_has_the_name_of_an_undone_one(page):
    page.is_deaf = True
    page.do("undo")
    page.what_if(2)
    page.is_deaf = False
    page.do("rename", branch="A", label="first")
    assert page.lacks() == {"branches/B", "chunks/B"}
    assert page.do("missed") == {"branches/A", "branches/B", "chunks/B"}
    assert not page.lacks() and page.agrees()


@pytest.mark.parametrize("seed", range(3))
def test_a_page_either_agrees_or_knows_that_it_does_not(page, seed):
    chance = random.Random(seed)
    for number in range(2, 30):
        page.is_deaf = chance.random() < 0.3
        page.what_if(number) if chance.random() < 0.5 else page.do(chance.choice(["undo", "redo", "sign"]))
        page.is_deaf = False
        page.lab.get_state()  # another page reloads
        page.do("rename", branch="A", label=str(number))
        if page.lacks():
            page.do("missed")
        assert page.agrees()


def test_a_lab_that_comes_back_to_the_page_opens_whole(page):
    page.lab._leave()
    assert not [key for key in vars(page.lab) if key.startswith("chunks/")]
    page.lab.open()
    again = Page(page.lab)
    assert again.what_if(2) == {"branches/C", "chunks/C"} and again.agrees()


def test_ipywidgets_finds_all_that_an_embedded_lab_needs(page):
    assert {holder.model_id for holder in page.lab._common} < dependency_state(page.lab).keys()


def test_present_branches_are_run_once_and_at_most_24_others_are_kept(page, monkeypatch):
    ran, simulate = [], runs.simulate_until_flood
    monkeypatch.setattr(
        runs, "simulate_until_flood", lambda *given, **named: ran.append(1) or simulate(*given, **named)
    )
    for number in range(2, 32):
        page.what_if(number)
    assert len(ran) == 30
    for number in range(32, 62):
        page.what_if(number, "foresee")
    page.do("sign")
    assert len(ran) == 60 and len(page.lab._runs._kept) == 32 + 24
    page.do("start_over")
    assert len(page.lab._runs._kept) == 1 + 24

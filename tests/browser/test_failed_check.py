"""The lab under a failed check is calm: it opens at the failure, with one sentence and the student's line."""

from __future__ import annotations

import linecache
import re

import pytest
from playwright.sync_api import Page

from dslab import CheckFailed, failed_lab
from dslab.widgets.progress.verdicts import failure_card
from tests.sections import section

from .assertions import expect
from .beside_python import answer, show

VOTE = """def grant_vote(server, candidate, request):
    if request.term < server.term:
        return False
    server.adopt(request.term)
    if server.voted_for not in (None, candidate):
        return False
    mine = (server.term_at(server.last_index), server.last_index)
    if not (request.last_term, request.last_index) > mine:
        return False
    server.voted_for = candidate
    server.reset_election_timer()
    return True"""
COMMIT = """def new_commit_index(server):
    for index in range(server.last_index, server.commit_index, -1):
        if 1 + sum(match >= index for match in server.match_index.values()) >= server.quorum:
            return index
    return server.commit_index"""
BY_NUMBER = """from dslab.protocols import lost_requests
from dslab.protocols.lost_requests import Reply
class RememberingServer(lost_requests.Server):
    def on_start(self):
        self.replies = {}
    def on_request(self, sender, m):
        if m.number not in self.replies:
            self.replies[m.number] = self.run(m.command)
        self.send(sender, Reply(m.number, self.replies[m.number]))"""
# For each exercise: its notebook, a wrong answer, and what the lab says.
WRONG = {
    "start-echo": ("00-start-here", "def echo_back(command):\n    return 'hello'", "replied with"),
    "remember-replies": ("01-introduction", BY_NUMBER, "c2"),
    "raft-vote": ("02-consensus", VOTE, "for its vote, and your function returns False"),
    "raft-commit": ("02-consensus", COMMIT, "asks what it can commit"),
    "paxos-value": ("02-consensus", "def value_to_propose(promises, wish):\n    return promises.values()", "stops"),
    "byzantine-quorum": ("02-consensus", "def quorum(n, f):\n    return (n + f) / 2 + 1", "The run stops"),
}


def fail(monkeypatch, exercise: str) -> CheckFailed:
    """Runs the wrong answer and its check as cells."""
    notebook, code, _ = WRONG[exercise]
    check = next(cell.text for cell in section(notebook).cells if cell.name == f"{exercise}-check")
    names, file = {"__name__": "__main__"}, f"<cell {exercise}>"
    monkeypatch.setitem(linecache.cache, file, (len(code), None, code.splitlines(keepends=True), file))
    exec(compile(code, file, "exec"), names)
    with pytest.raises(CheckFailed) as caught:
        exec(check, names)
    return caught.value


def expect_in_code(page: Page, lab, code: str) -> None:
    for _ in range(5):  # each answer of Python leads to the next question
        answer(page, lab)
    expect(page.locator(".ds-dbg-line[aria-current]").last).to_contain_text(code)


@pytest.mark.own_page
@pytest.mark.parametrize("exercise", WRONG)
def test_it_shows_one_sentence_and_a_marked_line_which_leads_to_the_code(page: Page, monkeypatch, exercise: str):
    failed, lab = fail(monkeypatch, exercise), failed_lab()
    page.set_viewport_size({"width": 935, "height": 650})
    show(page, lab, above=failure_card(failed))
    expect(page.locator(".ds-chips")).to_contain_text(WRONG[exercise][2])
    expect(page.locator(".ds-failure:visible")).to_have_count(1)
    expect(page.locator(".ds-headline")).to_be_empty()
    has_view = failed.moment and failed.moment.tab  # it shows what the function decided on
    for hidden in [".ds-turns", ".ds-bar-violation", *[".ds-side"] * (not has_view)]:
        expect(page.locator(hidden)).to_be_hidden()
    assert len(re.findall(r"\w+Error|whole number", page.inner_text("main"))) <= 1

    line = page.locator("[data-control=own-line]")
    if not (failed.pointer and failed.pointer.is_finding):
        expect(line).to_have_count(0)
        return
    code = line.locator("code").inner_text()
    assert code in WRONG[exercise][1]
    line.click()
    expect_in_code(page, lab, code)
    details = page.get_by_role("button", name="Details")
    details.click()
    expect_in_code(page, lab, code)
    assert "Frozen" not in page.inner_text("main") and "raise " not in page.inner_text(".ds-head")
    assert page.inner_text(".dslab-lab").count("Error:") <= 1  # beside the line that raised it
    details.click()
    expect(page.locator(".ds-side")).to_be_hidden()


@pytest.mark.own_page
def test_a_saved_page_plays_from_the_wrong_decision_to_its_harm_and_then_again(page: Page, monkeypatch, tmp_path):
    failed = fail(monkeypatch, "raft-commit")
    failed_lab().export_html(path := tmp_path / "run.html")
    page.goto(path.as_uri())
    sentences = page.locator(".ds-chips")
    expect(sentences).to_contain_text("asks what it can commit, and your function returns 1")
    play = page.locator(".ds-play")
    play.click()
    expect(sentences).to_contain_text(failed.moment.link, timeout=30_000)
    expect(sentences).to_contain_text("n5 is leader in term 4")
    expect(play).to_have_accessible_name(re.compile("^(Play|Replay)"), timeout=30_000)
    play.click()
    expect(sentences).not_to_contain_text(failed.moment.link)


@pytest.mark.own_page
def test_the_banner_tells_of_a_stall_only_when_the_run_has_ended(page: Page, monkeypatch, tmp_path):
    failed = fail(monkeypatch, "raft-vote")
    failed_lab().export_html(path := tmp_path / "run.html")
    page.goto(path.as_uri())
    sentences = page.locator(".ds-chips")
    play = page.locator(".ds-play")
    play.click()
    expect(sentences).to_contain_text("fails at 2.500 s")
    expect(sentences).not_to_contain_text("has waited")
    play.press("End")
    expect(sentences).to_contain_text("At 2.500 s: c1 has waited 1900 ms")
    expect(sentences).to_contain_text(failed.moment.link)


def test_a_saved_page_does_not_give_the_line_away(monkeypatch, tmp_path):
    fail(monkeypatch, "raft-vote")
    assert failed_lab().spec["own_line"].endswith("> mine:")
    failed_lab().export_html(path := tmp_path / "run.html")
    assert "> mine" not in path.read_text("utf-8")

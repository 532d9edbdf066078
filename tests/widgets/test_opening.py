"""A failed check opens with its finding and the student's own lines, in plain text and on its card."""

import linecache
import re
import socket
import sys
from html import unescape
from pathlib import Path

import pytest

from dslab import CheckFailed, Harness, echo, judge_calls, judge_server, paxos, pbft, raft, verify
from dslab.check.exercises.importer import importer
from dslab.check.exercises.modules import NO_MODULES
from dslab.check.exercises.moments import accepts
from dslab.lessons.forward_secrecy.judge import judge_tls_settings
from dslab.lessons.tls.judge import judge_client
from dslab.widgets.checks import hints
from dslab.widgets.progress.verdicts import failure_card

HEADING = "# ---- exercise: votes (write your answer in this cell) ----\n"
INPUTS = Path(__file__).parents[1] / "inputs" / "stress"
FOUR = ("Four servers vote.", (4,), 3, {2: "Do two halves share a server?"})


@pytest.fixture
def run_cell(monkeypatch):
    """Runs a text as a notebook's cell and returns the notebook's names. A fault in a hint is raised."""
    monkeypatch.setattr(hints, "IGNORED", ())
    names = {"__name__": "__main__"}

    def run(text):
        file = f"<cell {len(linecache.cache)}>"
        monkeypatch.setitem(linecache.cache, file, (len(text), None, text.splitlines(keepends=True), file))
        exec(compile(text, file, "exec"), names)
        return names

    return run


def failure(answer, situation=FOUR):
    with pytest.raises(CheckFailed) as caught:
        judge_calls("votes", answer, [situation])
    return caught.value


def quoted(failed):
    return [(line.file, line.number, line.code, *line.values) for line in failed.pointer.lines]


def marked(failed):
    """Returns the marked lines, which must be the same in the plain text and on the card."""
    numbers = re.findall(r"(?m)^> +(\d+) \|", failed.plain_text())
    assert numbers == re.findall(r'<li class="dc-suspect"><span[^/]*/span>(\d+)', failure_card(failed))
    return list(map(int, numbers))


def test_the_card_and_the_plain_text_have_one_order(run_cell):
    failed = failure(run_cell(HEADING + "def votes(n):\n    print('half')\n    return n // 2")["votes"])
    parts = ["returns 2.", "Expected", "Four servers", "return n // 2", "n = 4", "marked line", "Your code printed"]
    parts += ["two halves", "full report"]
    for shown in ("\n".join(failed._render_traceback_()), unescape(failure_card(failed).partition("</style>")[2])):
        places = [shown.index(part) for part in parts]
        assert places == sorted(places)
        assert shown.count("two halves") == 1
    assert str(failed).startswith("votes: Four servers vote.\n  The call:      votes(4)")


def test_an_exception_is_marked_and_quotes_its_callers(run_cell):
    text = "def half(n):\n    return {3: 2}[n]\ndef votes(n):\n    return half(n)"
    failed = failure(run_cell(HEADING + text)["votes"])
    assert quoted(failed) == [("", 3, "return {3: 2}[n]", "n = 4"), ("", 5, "return half(n)", "n = 4")]
    assert marked(failed) == [3]


@pytest.mark.parametrize("story", ["Four servers vote.", ""])
@pytest.mark.parametrize("result", ["n // 2", "n // 0"])
def test_a_given_cell_is_not_quoted(run_cell, result, story):
    run_cell(f"def given(n):\n    return {result}")
    failed = failure(run_cell(HEADING + "def votes(n):\n    return given(n)")["votes"], (story, (4,), 3))
    assert [line[:3] for line in quoted(failed)] == [("", 3, "return given(n)")]


def test_an_earlier_answer_is_named(run_cell):
    run_cell(HEADING.replace("votes", "halves") + "def half(n):\n    return n // 0")
    failed = failure(run_cell(HEADING + "def votes(n):\n    return half(n)")["votes"])
    assert ">  3 | return n // 0    (in your answer to halves)" in failed.plain_text()


def test_a_module_is_named(run_cell):
    importer.serve(NO_MODULES._replace(files={"voting.py": "def votes(n):\n    return n // 2\n"}))
    try:
        failed = failure(run_cell(HEADING + "from voting import votes")["votes"])
    finally:
        importer.serve(NO_MODULES)
    assert quoted(failed) == [("voting.py", 2, "return n // 2", "n = 4", "returns 2")]


def test_code_and_values_stay_text(run_cell):
    failed = failure(run_cell(HEADING + "def votes(n):\n    tag = '<img src=x>'\n    return tag")["votes"])
    card = failure_card(failed)
    assert "<img" not in card
    assert "tag = '<img src=x>', returns '<img src=x>'" in unescape(card)


def test_a_repeated_call_that_never_ends_is_cut_short(run_cell):
    text = "calls = []\ndef votes(n):\n    calls.append(n)\n    while len(calls) > 1:\n        pass\n    return 2"
    tracer = sys.gettrace()
    assert failure(run_cell(HEADING + text)["votes"]).observed == "`votes(4)` returns 2."
    assert sys.gettrace() is tracer


@pytest.mark.parametrize(
    ("body", "expected"),
    [
        ("if n < 0:\n        return 1\n    return (n + 1) // 2", [5]),
        ("half = n // 2\n    return half", []),  # adding 1 in either line would do
        ("for size in range(n + 1):\n        pass\n    return size", []),  # no small change does
        ("import random\n    return (n + 1) // 2", []),
    ],
)
def test_a_line_is_marked_only_if_no_other_could_be_changed_instead(run_cell, body, expected):
    answer = run_cell(f"{HEADING}def votes(n):\n    {body}")["votes"]
    with pytest.raises(CheckFailed) as caught:
        judge_calls("votes", answer, [("Some servers vote.", (n,), n // 2 + 1) for n in range(1, 9)])
    assert marked(caught.value) == expected and "(n + 2)" not in caught.value.plain_text()


def test_a_line_shows_neither_an_old_value_of_what_it_assigns_nor_one_round_of_many(run_cell):
    text = "def votes(n):\n    copies = 0\n    for size in (1, 2):\n        copies = size * n\n    return [copies]"
    assert ("", 5, "copies = size * n", "n = 4") in quoted(failure(run_cell(HEADING + text)["votes"]))


@pytest.mark.parametrize(("body", "expected"), [("command + command", [3]), ("'hello'", [])])
def test_whole_runs_can_single_out_a_line(run_cell, body, expected):
    answer = run_cell(f"{HEADING}def votes(command):\n    return {body}")["votes"]
    with pytest.raises(CheckFailed) as caught:
        verify("votes", answer, echo.echoing, like=echo.cluster, cases=echo.CALLS)
    assert marked(caught.value) == expected


def test_a_failed_run_opens_at_its_own_wrong_call_and_tells_the_harm(run_cell):
    answer = run_cell(HEADING + "def votes(n):\n    return n // 2")["votes"]
    with pytest.raises(CheckFailed) as caught:
        verify("votes", answer, raft.variants.counting, like=raft.cluster, seeds=range(20))
    failed, servers = caught.value, caught.value.case.nodes
    assert re.fullmatch(rf"At \d+ ms, n\d calls `votes\({servers}\)`, which returns {servers // 2}\.", failed.observed)
    assert [label for label, _ in failed.facts()] == ["Wrong step", "Expected"]
    assert failed.verdict.violation.text in failed.headline
    assert failed.expected == str(servers // 2 + 1)


@pytest.mark.slow
def test_no_call_of_a_right_voting_rule_is_taken_for_a_wrong_one():
    calls, decision = [], raft.variants.voting.decision
    note = calls.append

    def vote(server, candidate, request):
        note(decision.noted(server, candidate, request))
        server.adopt(request.term)
        if is_granted := bool(server.grants(candidate, request)):
            server.voted_for = candidate
            server.reset_election_timer()
        return is_granted

    verify("votes", vote, raft.variants.voting, like=raft.cluster, seeds=range(30))
    assert any(before.state["role"] == "leader" for before, *_ in calls)
    assert all(accepts(decision, vote, call) for call in list(calls))


def test_an_answer_that_writes_a_file_is_not_run_again_to_find_its_wrong_call(run_cell, tmp_path):
    text = f"def votes(n):\n    open({str(tmp_path / 'log')!r}, 'a').close()\n    return n // 2"
    with pytest.raises(CheckFailed) as caught:
        verify("votes", run_cell(HEADING + text)["votes"], raft.variants.counting, like=raft.cluster, seeds=range(20))
    assert caught.value.call is None and not marked(caught.value)


@pytest.mark.parametrize("file", ["second_call.txt", "second_call_cached.txt"])
def test_an_answer_that_remembers_its_first_call_is_not_quoted(run_cell, file):
    answer = run_cell((INPUTS / file).read_text("utf-8"))["availability"]
    with pytest.raises(CheckFailed) as caught:
        judge_calls("count-the-nines", answer, [("One server.", (0.75,), 0.75)])
    assert caught.value.observed == "`availability(0.75)` returns 0.25." and caught.value.pointer is None


@pytest.mark.parametrize(
    "text",
    [
        "import random\ndef votes(n):\n    luck = random.random()\n    return 2 if luck < 1 else 3",
        "import random\ndef votes(n):\n    for _ in range(50_000):\n        luck = random.random()\n    return luck",
        "ticks = iter(range(5, 9))\ndef votes(n):\n    return ticks.__next__()",
        "def votes(n, seen={}):\n    if n not in seen:\n        seen[n] = 2\n    return seen[n]",
    ],
)
def test_a_second_call_that_goes_another_way_is_not_quoted(run_cell, text):
    assert failure(run_cell(HEADING + text)["votes"]).pointer is None


def test_a_table_that_is_only_read_does_not_prevent_quoting(run_cell):
    text = "TABLE = {4: 2}\ndef votes(n):\n    found = []\n    found.append(TABLE[n])\n    return found[0]"
    assert len(failure(run_cell(HEADING + text)["votes"]).pointer.lines) == 3


def test_a_file_is_written_once(run_cell, tmp_path):
    log = tmp_path / "log"
    text = f"def votes(n):\n    with open({str(log)!r}, 'a') as file:\n        print(n, file=file)"
    failure(run_cell(HEADING + text)["votes"])
    assert log.read_text() == "4\n"


def test_a_property_of_the_courses_server_is_shown(run_cell):
    text = "def votes(server):\n    return [][server.quorum + 5]"
    answer = run_cell(HEADING + text)["votes"]
    failed = failure(lambda: answer(Harness(raft.Server, 5).node), ("Five servers.", (), 3))
    assert failed.pointer.lines[0].values == ("server.quorum = 3",)


@pytest.mark.parametrize(("size", "words"), [("f + 1", "(safety)"), ("n", "(liveness)"), ("n / 1.5", "whole number")])
def test_a_wrong_quorum_size_names_the_requirement_that_it_fails(run_cell, size, words):
    answer = run_cell(HEADING + f"def votes(n, f):\n    return {size}")["votes"]
    with pytest.raises(CheckFailed) as caught:
        verify("votes", answer, pbft.steps.counting, seeds=[])
    assert words in caught.value.expected


@pytest.mark.parametrize(
    ("choice", "expected"),
    [
        ("[value for ballot, value in promises if ballot][:1]", "'w'"),
        ("[value for _, value in sorted(one for one in promises if one[1])][-1:]", "the reported value, although"),
    ],
)
def test_a_proposer_is_never_told_to_return_an_empty_string(run_cell, choice, expected):
    answer = run_cell(HEADING + f"def votes(promises, wish):\n    return ({choice} or [wish])[0]")["votes"]
    with pytest.raises(CheckFailed) as caught:
        verify("votes", answer, paxos.steps.proposing, seeds=[])
    assert caught.value.expected.startswith(expected)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("last", "line", "words"),
    [("pass", 3, "does not use `set_ciphers`"), ("context.set_ciphers('AES128-GCM-SHA256:ECDHE')", 6, "This line")],
)
def test_tls_settings_open_with_the_setting_at_fault(run_cell, last, line, words):
    text = "import ssl\ndef votes(context):\n    context.minimum_version = ssl.TLSVersion.TLSv1_2\n"
    text += f"    context.maximum_version = ssl.TLSVersion.TLSv1_3\n    {last}"
    with pytest.raises(CheckFailed) as caught:
        judge_tls_settings("votes", run_cell(HEADING + text)["votes"])
    assert caught.value.pointer.lines[0].number == line and words in caught.value.pointer.reason


@pytest.mark.slow
def test_a_tls_client_opens_with_the_line_that_turns_its_check_off(run_cell):
    text = """import ssl
def votes(connection, name, trusted, order):
    context = ssl.create_default_context(cadata=trusted)
    context.check_hostname = False
    try:
        with context.wrap_socket(connection) as secure:
            secure.sendall(order)
            return secure.recv(1024)
    except ssl.SSLCertVerificationError:
        return None"""
    with pytest.raises(CheckFailed) as caught:
        judge_client("votes", run_cell(HEADING + text)["votes"])
    assert quoted(caught.value) == [("", 5, "context.check_hostname = False")]


def test_a_call_with_a_socket_is_not_repeated(run_cell):
    near, far = socket.socketpair()
    with near, far:
        failure(run_cell(HEADING + "def votes(link):\n    link.send(b'x')")["votes"], ("", (near,), 3))
        assert far.recv(10) == b"x"


def test_values_are_not_from_after_the_violation(run_cell):
    answer = run_cell(HEADING + "def votes(command):\n    return 'hello'")["votes"]
    with pytest.raises(CheckFailed) as caught:
        verify("votes", answer, echo.echoing, like=echo.cluster, cases=echo.CALLS)
    ms = re.search(r"(\d+) ms", caught.value.plain_text())[1]
    assert float(ms) * 1000 <= caught.value.verdict.time_us


@pytest.mark.parametrize("variable", ["DSLAB_GRADING", "DSLAB_HIDDEN_CHECK"])
def test_a_grader_gets_only_the_report(run_cell, monkeypatch, variable):
    monkeypatch.setenv(variable, "1")
    failed = failure(run_cell(HEADING + "def votes(n):\n    return n // 2")["votes"])
    assert failed.pointer is None
    assert failed.plain_text() == str(failed)


@pytest.mark.slow
def test_a_real_server_opens_with_the_line_that_raised(run_cell):
    with pytest.raises(CheckFailed) as caught:
        judge_server("votes", run_cell(HEADING + "def serve(listener):\n    listener.accept()[2]")["serve"], "lines")
    assert caught.value.observed == "Your code raises IndexError: tuple index out of range."
    assert quoted(caught.value) == [("", 3, "listener.accept()[2]")]


@pytest.mark.parametrize(("term", "expected"), [
    (1, "It sets `voted_for` to 'n2'."), (0, "It leaves `voted_for` at None."),
])
def test_an_expected_value_is_set_if_it_must_change_and_left_otherwise(term, expected):
    decision = raft.variants.voting.decision
    server = Harness(raft.Server, 3, state={"term": 1}).node
    call = decision.noted(server, "n2", raft.RequestVote(term, 0, 0))

    def vote(server, candidate, request):
        server.voted_for = "n3"
        return request.term == server.term

    found = decision.outcome(vote, *call)
    assert decision.tell("n1", found, *call).expected == expected

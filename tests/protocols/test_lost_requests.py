"""What the lesson on lost requests says happens in a run, and its check tells right servers from wrong ones."""

import textwrap

import pytest

from dslab import CheckFailed, check_trace, explore, simulate
from dslab.check.exercises.runs import judge_runs
from dslab.protocols import lost_requests
from dslab.protocols.lost_requests import cases, steps
from dslab.sim.case import at
from dslab.sim.watchdog import HandlerTimeout
from dslab.view.narrate import narrate
from dslab.view.scene import read

SEND = "\nself.send(sender, Reply(m.number, table[key]))"
RUN = "if key not in table: table[key] = self.run(m.command)"
LAST = """if m.number {} table.get(sender, [0])[0]: table[sender] = Reply(m.number, self.run(m.command))
self.send(sender, table[sender])"""


def server(body, start="def on_start(self): self.replies = {}"):
    names = {**vars(lost_requests), "HandlerTimeout": HandlerTimeout}
    exec(f"class Mine(Server):\n {start}\n def on_request(self, sender, m):\n"
         f"  table, key = self.replies, (sender, m.number)\n{textwrap.indent(body, '  ')}", names)
    return names["Mine"]


REMEMBERS, SAVES = server(RUN + SEND), server(RUN + SEND, 'durable = {"counter": 10, "replies": {}}')
PAUSE = [*cases.ADD, at(0, "pause", node="n1"), at(1_000, "resume", node="n1")]
CRASH = [*cases.NO_REPLY, at(75, "crash", node="n1"), at(75, "restart", node="n1")]


def run(schedule, cls=lost_requests.Server):
    return simulate(lost_requests.cluster(server=cls), seed=1, schedule=schedule, until=3_000)


def test_three_runs_look_the_same_to_the_client():
    assert run(cases.ADD).history[0]["completed_us"] == 100_000
    assert [" ".join(line.split()) for line in cases.compare().splitlines()[1:]] == [
        "request lost no reply 10 10", "reply lost no reply 15 15", "server slow no reply 10 15"]


@pytest.mark.parametrize(("schedule", "counters"), [
    (cases.ADD, [15, 15, 15]), (cases.NO_REPLY, [20, 15, 15]), (PAUSE, [30, 15, 15]), (CRASH, [20, 20, 15])])
def test_the_counters_of_the_lesson(schedule, counters):
    traces = [run(schedule, cls) for cls in (lost_requests.Server, REMEMBERS, SAVES)]
    assert list(map(cases.counter, traces)) == counters
    assert [check_trace(trace)[0].status == "held" for trace in traces] == [value == 15 for value in counters]


@pytest.mark.parametrize(("cls", "crashes", "passed"), [
    (lost_requests.Server, 0, False), (REMEMBERS, 0, True), (REMEMBERS, 1, False), (SAVES, 1, True)])
def test_a_search_agrees(cls, crashes, passed):
    found = explore(lost_requests.cluster(server=cls), requests=[{"command": "add 5"}], timeouts=2, losses=1,
                    crashes=crashes, restarts=crashes)
    assert found.passed == passed


def test_a_restarted_client_and_an_unknown_command_do_no_harm():
    trace = run([*cases.ADD, at(200, "crash", node="c1"), at(210, "restart", node="c1"),
                 at(300, "request", command="add 1"), at(500, "request", command="x=1")], REMEMBERS)
    assert [request["result"] for request in trace.history] == [15, 16, "unknown command"]


def test_the_lab_tells_what_happens():
    told = list(narrate(read(run(cases.NO_REPLY))).values())
    assert [headline for headline, _ in told[1:]] == [
        "c1 sends `add 5` to n1", "n1 receives request 1 from c1", "The reply to c1 is lost", "c1 sends `add 5` again",
        "n1 receives request 1 from c1 again", "c1 receives the reply `20`", "c1's request returns `20`"]
    paused = str(narrate(read(run(PAUSE, REMEMBERS))))
    assert paused.count("The counter stays at `15`") == paused.count("c1 ignores the reply") == 3


RIGHT = [
    REMEMBERS, SAVES, server(LAST.format(">")), server("key = sender, m\n" + RUN + SEND),
    server("table, key = table.setdefault(sender, {}), m.number\n" + RUN + SEND),
    server(RUN + SEND, "def __init__(self): self.replies = {}"),
]
WRONG = [
    ("table[key] = self.run(m.command)" + SEND, "ran the same request twice"),
    ("table.setdefault(key, self.run(m.command))" + SEND, "the counter changed again"),
    ("key = sender, m.command\n" + RUN + SEND, "differ from a retry"),
    ("key = sender\n" + RUN + SEND, "differ from a retry"),
    ("key = m.number\n" + RUN + SEND, "tell them apart"),
    ("key = m\n" + RUN + SEND, "tell them apart"),
    ("if key in table: return\n" + RUN + SEND + SEND, "still waiting"),
    ("if key in table: table[key] = 'ok'\n" + RUN + SEND, "What did that reply contain"),
    (RUN + "\nself.send(sender, Reply(m.number, self.counter))", "the first reply to c1"),
    (LAST.format("!="), "slow message"),
    ("old = key in table\n" + RUN + SEND + "\nif old: del table[key]", "the third and fourth copies"),
    (RUN + "\nreturn table[key]", "Which line of your server sends"),
    (RUN + "; return" + SEND, "Which line of your server sends"),
    (RUN + "\nself.send(sender, Reply(table[key], m.number))", "Which number"),
    ("table[key] = 15" + SEND, "How many times"),
    ("self.run(m.command); table[key] = None" + SEND, "c1 receives None"),
    (RUN + "; table[key] = Reply(1, 15)" + SEND, "a Reply inside a Reply"),
    (RUN.replace("m.command", "m") + SEND, "needs the command"),
    (RUN + "\nself.send(sender, table[key])", "Reply(m.number, result)"),
    (RUN + "\nself.send(sender, Reply(table[key]))", "Reply(m.number, result)"),
    (RUN + "\nself.send(sender, m)", "Reply(m.number, result)"),
    (SEND, "under this key"),
    ("raise HandlerTimeout", "never ends"),
    ("while True: self.send(sender, m)", "never ends"),
]


def test_a_message_of_the_server_to_itself_does_not_take_the_delay_of_a_late_copy():
    class Chatty(server(LAST.format("!="))):
        def on_start(self):
            super().on_start()
            self.send(self.id, lost_requests.Reply(0, None))

        def on_reply(self, sender, m):
            pass

    with pytest.raises(CheckFailed, match="slow message"):
        judge_runs("replies", Chatty, steps)


@pytest.mark.parametrize("answer", RIGHT)
def test_a_right_server_passes(answer):
    assert judge_runs("replies", answer, steps, seeds=range(10)).startswith("replies: right.")


@pytest.mark.parametrize(("body", "told"), WRONG)
def test_a_wrong_server_gets_its_question(body, told):
    with pytest.raises(CheckFailed) as failed:
        judge_runs("replies", server(body), steps)
    text, case = " ".join(str(failed.value).split()), failed.value.case
    assert told in text and "RetryingClient" not in text and "@message" not in text
    if "Expected:" in text:      # the lab opens this run
        assert steps.judge(case, simulate(failed.value.system, seed=1, schedule=case.schedule, until=case.until))


@pytest.mark.parametrize("body", [body for body, _ in WRONG[:11]])
def test_random_runs_alone_find_a_wrong_rule(body):
    runs = ((case, simulate(steps.system(server(body), case), seed=case.seed, schedule=case.schedule, until=case.until))
            for case in map(steps.random_case, range(20)))
    assert any(steps.judge(case, trace) for case, trace in runs)


def test_what_is_no_answer_yet():
    assert "not answered yet" in judge_runs("replies", server("raise NotImplementedError"), steps)
    with pytest.raises(CheckFailed, match="must be a server class"):
        judge_runs("replies", object, steps)

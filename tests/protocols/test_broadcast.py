"""The ten settings give what theory says, and the exercise's search tells right answers from wrong ones."""

import itertools
import random
import textwrap

import pytest

from dslab import CheckFailed, show_finding, simulate
from dslab.check.exercises.searched import judge_search
from dslab.protocols import broadcast
from dslab.sim import ScheduleError
from tests.fixtures import broadcast_questions

ONCE = "if self.news is None:\n    self.news = m.text\n    "
EAGER = ONCE + "self.broadcast(m)"


def relay(body, more=""):
    names = {"broadcast": broadcast, "News": broadcast.News}
    methods = f"def on_news(self, sender, m):\n{textwrap.indent(body, '    ')}\n{more}"
    exec(f"class Relay(broadcast.Server):\n{textwrap.indent(methods, '    ')}", names)
    return names["Relay"]


def check(answer, **options):
    return judge_search("pass-it-on", answer, broadcast.steps.crashes, **options)


def broken(table, column=0):
    return {name for name, row in table.rows.items() if row[column].startswith("✗")}


def news_after(schedule):
    trace = simulate(broadcast.cluster(), seed=1, schedule=schedule, until=broadcast_questions.WHO_KNOWS["reveal"])
    return [state["news"] for state in trace.state_at(len(trace) - 1).values()][1:]


def test_the_sender_crashes_in_its_loop_or_lies():
    late = broadcast.sender_faults(crash_after=4)
    trace = simulate(broadcast.cluster(), seed=1, schedule=late, until=15)
    assert [event.node for event in trace.events if event.kind == "crash"] == ["n1"]
    assert news_after(late) == [broadcast.NEWS] * 4
    assert news_after(broadcast.cases.CRASH) == [broadcast.NEWS] * 2 + [None] * 2
    assert news_after(broadcast.sender_faults(lie_to=["n5"])) == [broadcast.NEWS] * 3 + [broadcast.LIE]


@pytest.mark.parametrize(("wait", "too_short"), [
    (5, {"reliable", "slow", "synchronous", "partially synchronous"}),
    (29, {"slow", "synchronous", "partially synchronous"}), (30, {"slow"}), (200, set()), (60_000, set())])
def test_waiting_needs_a_limit_and_replies_need_links_that_lose_nothing(wait, too_short):
    table, losing = broadcast.when_sure(wait), {"lossy", "partitioned"}
    assert broken(table, 0) == losing | too_short | {"asynchronous", "partially synchronous"}
    assert broken(table, 1) == losing | too_short | {"asynchronous"}
    assert broken(table, 2) == losing and "forever" in table.rows["lossy"][2]


class Insisting(broadcast.Server):
    """The sender retries until each server has answered."""

    def announce(self, text):
        self.news, self.missing = text, list(self.peers)
        self.on_retry_timeout()

    def on_retry_timeout(self):
        for peer in self.missing:
            self.send(peer, broadcast.News(self.news))
            self.set_timer("retry", after=50)

    def on_news(self, sender, m):
        if self.id == self.announcer:
            self.missing = [peer for peer in self.missing if peer != sender]
        else:
            self.news = m.text
            self.send(sender, m)


def test_each_class_gets_its_own_table():
    links, servers = {"lossy", "partitioned"}, {"crash", "omission", "Byzantine"}
    assert broken(broadcast.try_all_settings(broadcast.Server)) == links | servers
    assert broken(broadcast.try_all_settings(relay(EAGER))) == links | {"Byzantine"}
    assert broken(broadcast.try_all_settings(Insisting)) == servers


@pytest.mark.parametrize("setting", broadcast.settings.SETTINGS)
def test_every_setting_can_be_broken_and_watched(setting):
    wait = {"reliable": 5, "synchronous": 20}.get(setting, 50)
    lab = show_finding(found := broadcast.search(broadcast.variants.Waiting, setting, wait=wait))
    assert found.broken and {verdict.status for verdict in lab.verdicts()} & {"violated", "not yet"}


RIGHT = [
    (EAGER, ""),
    (ONCE + "for p in reversed(self.peers):\n        if p != sender: self.send(p, News(self.news))", ""),
    ("if self.news != m.text: self.announce(m.text)", ""),
    (ONCE + "self.set_timer('later', after=5000)", "def on_later_timeout(self): self.broadcast(News(self.news))"),
    ("self.news = m.text\nif not self.done: self.broadcast(m)\nself.done = True",
     "def on_start(self):\n    super().on_start()\n    self.done = False"),
]
WRONG = [
    ("pass", "", "ends with self.news = None"),
    ("self.news = m.text\n" + EAGER, "", "n2 received the message from n1 and sent nothing"),
    ("self.news = m.text\nself.broadcast(m)", "", "still not finished"),
    ("if self.news is None: self.broadcast(m)", "", "Where does your on_news store the text"),
    ("self.news = m.text\nif sender == 'n1': self.broadcast(m)", "", "n2 sends to n1 and n3, then crashes"),
    (ONCE + "self.send(sender, m)", "", "rely on another server"),
    ("if not self.news:\n    self.broadcast(News(self.news))\n    self.news = m.text", "", "n3 receives News(None)"),
    ("self.news = True", "", "self.news = True"),
    (ONCE + "self.broadcast(m.text)", "", "@message"),
    (ONCE + "self.send(self.peers, m)", "", "n3"),
    (ONCE + "self.broadcast(News(text))", "", "NameError"),
    (EAGER, "def on_start(self): self.seen = False", "super().on_start()"),
    ("pass", "def on_start(self):\n    super().on_start()\n    self.news = self.announcement",
     "never received it from another server"),
    (ONCE + "self.on_again_timeout()",
     "def on_again_timeout(self):\n    self.broadcast(News(self.news))\n    self.set_timer('again', after=9000)",
     "still not finished"),
]


@pytest.mark.slow
@pytest.mark.parametrize(("body", "more"), RIGHT)
def test_right_answers_pass(body, more):
    assert "right." in check(relay(body, more))
    assert "right." in check(relay(body, more), announcer="n4", announcement="other", latency=(8, 12))


@pytest.mark.parametrize(("body", "more", "says"), WRONG)
def test_wrong_answers_are_told_why(body, more, says):
    with pytest.raises(CheckFailed) as failed:
        check(relay(body, more))
    assert says in " ".join(str(failed.value).split())


def can_split(targets):
    """Without the simulator: can crashes divide the survivors, if each server tells its targets once, in order?"""
    for cuts in itertools.product(*([None, *range(len(own))] for own in targets.values())):
        cut, informed = dict(zip(targets, cuts, strict=True)), ["n1"]
        for server in informed:
            informed += [other for other in targets[server][:cut[server]] if other not in informed]
        if len({server in informed for server in targets if cut[server] is None}) == 2:
            return True
    return False


@pytest.mark.slow
def test_the_search_for_crashes_agrees_with_trying_every_combination():
    servers, dice, verdicts = broadcast.cluster().servers, random.Random(1), []
    for _ in range(30):
        targets = {"n1": servers[1:]} | {
            one: dice.sample([other for other in servers if other != one], dice.choice([3, 4])) for one in servers[1:]}
        answer = relay(ONCE + f"for p in {targets}[self.id]: self.send(p, m)")
        verdicts.append(broadcast.steps.crashes(answer).broken)
        assert verdicts[-1] == can_split(targets), targets
    assert 5 <= sum(verdicts) <= 25


def test_nothing_raises_before_the_exercise_is_answered(capsys):
    stub = relay("raise NotImplementedError")
    assert "not answered yet" in check(stub)
    assert broadcast.try_all_settings(stub) is show_finding(broadcast.search(stub, "crash")) is None
    assert capsys.readouterr().out.count("not finished yet") == 2


def test_the_run_of_an_endless_answer_stays_small():
    found = broadcast.search(relay("self.broadcast(m)"), "crash")
    assert len(simulate(found.system, seed=1, schedule=found.case.schedule)) < 200


def test_wrong_arguments_are_explained():
    with pytest.raises(CheckFailed, match="inherits from"):
        check(None)
    with pytest.raises(ScheduleError, match='choose one of "reliable"'):
        broadcast.search(broadcast.Server, "lost")
    with pytest.raises(ScheduleError, match="wait must be"):
        broadcast.when_sure("long")
    with pytest.raises(ScheduleError, match="a list of other servers"):
        broadcast.sender_faults(lie_to="n2")

"""The trials of `survive-a-broker`: words are counted from one topic into another, whatever crashes."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from itertools import cycle

from dslab.lessons.clusters.wrong import WrongError
from dslab.services.kafka.disk import as_text, read_batches
from dslab.sim.wording import count

from .life import Crash
from .partition import Partition
from .trial import Trial
from .wire import Exchange, partitions_in

SOURCE, PARTITIONS, RESULT = "lines", 2, "counts"
_APART = "A word is counted twice. Can a count be stored without the committed offset?"
_ONE_BEHIND = "A word is counted twice. Where does a new run begin? A committed offset is the next offset to read."
_SLOW = Crash("before", seconds=6)  # a consumer with "enable.auto.commit" commits every five seconds
_COMMON = ["red fox red", "old fox", "red hen", "old hen", "fox"]
_RARE = ["ant", "bee", "cat", "dog", "elk", "gnu", "jay", "owl", "pig"]  # each once: a later count hides a lost one
# For two runs: a line without words, words that only look alike, and a count that is the lower one as a text.
_AWKWARD = ["", " Fox  café\tfox,", " ".join(["fox"] * 10)], ["red fox red", "café Fox"]


class _Counting:
    """The lines so far, and what the application has made of them."""

    def __init__(self, trial: Trial) -> None:
        self.trial, self.stage, self.true = trial, trial.stage, Counter(" ".join(trial.fed).split())
        self._waves = self._lines()
        self._reads_aborted = self._has_new_id = self._is_one_behind = False
        trial.before_request, trial.after_step, trial.is_change = self.look_at, lambda _: None, self._is_change

    @staticmethod
    def _lines() -> Iterator[list[str]]:
        common = cycle(_COMMON)
        yield [next(common), next(common)]
        for rare in _RARE:
            yield [f"{rare} {next(common).split()[0]}", next(common)]

    def feed(self, lines: Sequence[str] = ()) -> Sequence[str]:
        """These lines, or else two new ones; the application gets those of the last partition first."""
        lines = lines or next(self._waves)
        self.trial.feed([((-1 - place) % PARTITIONS, None, line) for place, line in enumerate(lines)])
        self.trial.story = f"The lines {' and '.join(map(repr, lines))} arrive, and your function is started."
        self.true.update(" ".join(lines).split())
        return lines

    def _is_change(self, step: object) -> bool:
        """Whether readers of the counts would see a new one after this request."""
        if not isinstance(step, Exchange):
            return False
        new = [(as_text(one.key), as_text(one.value)) for topic, _, asked in partitions_in(step.request)
               if step.kind == "Produce" and topic == RESULT and not step.transaction
               for one in read_batches(asked.records or b"")]
        if step.kind == "EndTxn" and step.request.committed and (its := self.trial.ledger.open.get(step.transaction)):
            new = [(each.key, each.value) for one, at in its.messages if one.topic == RESULT
                   for each in one.entries[at:at + 1]]
        old = {(each.key, each.value) for one in self.stage.topics.get(RESULT, ()) for each in one.entries
               if not each.state}
        return not old.issuperset(new)

    def look_at(self, exchange: Exchange) -> None:
        """What a crashed producer has left open holds readers up for a minute, and the check need not wait so long."""
        trial = self.trial
        if exchange.kind == "Fetch" and not exchange.request.isolation_level:
            self._reads_aborted |= any(topic == RESULT for topic, *_ in partitions_in(exchange.request))
        if exchange.kind == "InitProducerId":
            self._has_new_id = bool(exchange.transaction and trial.left_open)
        if exchange.kind == "OffsetFetch" and any(
                group == exchange.group for name in trial.left_open for group, *_ in trial.ledger.open[name].offsets):
            raise self._left_open()

    def _left_open(self) -> WrongError:
        if self._has_new_id:
            return WrongError("The new producer aborts the transaction that the old one left open.",
                              "The old transaction is still open, so consumers of the counts have to wait.",
                              "How does Kafka know that the new producer replaces the old one?")
        return WrongError("The new producer first aborts the transaction that the old one left open.",
                          "Your consumer polls first and has to wait for the old transaction.",
                          "Which call aborts it, and when does your function make that call?")

    @property
    def result(self) -> list[Partition]:
        """Where the counts stand."""
        if RESULT not in self.stage.topics:
            raise WrongError(f"Your function creates the topic {RESULT!r}.", f"There is no topic {RESULT!r}.",
                             "Where does your function create it?")
        return self.stage.topic(RESULT)

    def verify(self, too_low: str, too_high: str, goes_down: str = "") -> None:
        """The last count of each word must be the true one, and none may ever have gone down."""
        self.stage.wait_for_leaders()
        counts: dict[str, int] = {}
        for entry in [entry for one in self.result for entry in one.entries]:
            if entry.state == "open":
                raise self._left_open() if self.trial.left_open else WrongError(
                    "The counts can be read.", "A transaction is still open when your function finishes.",
                    "Where does your function commit the transaction?")
            if entry.state:
                continue
            if entry.key not in self.true or not (entry.value or "").isdecimal() or len(entry.value or "") > 18:
                raise WrongError("A message has a word as its key and a count as its value, such as 'fox' and '2'.",
                                 f"One message has the key {entry.key!r:.40} and the value {entry.value!r:.40}.",
                                 "What do you pass as `key=` and `value=`? Are they strings, and is the word exactly "
                                 "as `split()` returns it?")
            assert entry.key and entry.value
            if int(entry.value) < counts.get(entry.key, 0):
                raise WrongError("A count never decreases.",
                                 f"The count for {entry.key!r} drops from {counts[entry.key]} to {entry.value:.20}.",
                                 goes_down or "Where does a new run get the counts so far? If it reads them back, note "
                                              "that their keys are bytes, whereas a word is a str.")
            counts[entry.key] = int(entry.value)
        for word, true in self.true.items():
            if (found := counts.get(word, 0)) != true:
                raise WrongError(f"The final count for {word!r} is {true}.",
                                 f"The final count for {word!r} is {found}." if word in counts else
                                 f"The word {word!r} has no count.",
                                 too_low if found < true else _ONE_BEHIND if self._is_one_behind else too_high)

    def first_run(self, lines: Sequence[str] = ()) -> None:
        """The first lines, and no fault."""
        self.feed(lines)
        self.trial.live()
        self.verify("Nothing has crashed. Where does a group start reading if it has no committed offset, and is each "
                    "word counted exactly as `split()` returns it?",
                    "Nothing has crashed. Is each word counted once, exactly as `split()` returns it?")
        self._is_one_behind = all(len(one.entries) - 1 in one.saved.values() for one in self.stage.topic(SOURCE))

    def next_run(self, before: str, lines: Sequence[str] = ()) -> None:
        """More lines, and no crash."""
        self.feed(lines)
        self.trial.story = f"{before} {self.trial.story[:-1]} again."
        self.trial.live()
        self.verify("Where does a new run get the counts so far?",
                    "Nothing has crashed. Where does a new run begin? A committed offset is the next offset to read.")

    def crash(self, crashes: Sequence[int | Crash], lines: Sequence[str] = ()) -> None:
        """New lines, these crashes, and a run to the end."""
        self.feed(lines)
        for one in [*crashes, 0]:
            self.trial.live(one)
        self.verify("A line is lost. Can its offset be committed without the line's counts? "
                    "By default, a consumer also commits by itself.",
                    "A word is counted twice. Does a new run read the counts of an aborted transaction?"
                    if self._reads_aborted else _APART)

    def late_commit(self) -> None:
        """The crashed run's commit arrives at the last moment: just before the next run takes over its id."""
        lines = self.feed()
        self.trial.live(Crash("during"))
        story = self.trial.story
        self.feed(lines)
        self.trial.story = f"{story} The same lines arrive once more, and that request reaches Kafka a little later."
        self.trial.live()
        stale = "Does a new run read the counts before `init_transactions` has settled the old run's transaction?"
        self.verify(stale, _APART, stale)


def plain(trial: Trial) -> str:
    """Two runs, each to its end."""
    counting = _Counting(trial)
    counting.first_run(_AWKWARD[0])
    counting.next_run("Your function has counted three lines and finished.", _AWKWARD[1])
    for one in trial.stage.topic(SOURCE):
        if len(one.entries) not in one.saved.values():
            raise WrongError(f"The committed offset of partition {one.number} is {len(one.entries)}.",
                             f"The committed offset is {max(one.saved.values())}." if one.saved else
                             "No offset has been committed.",
                             "Without it, a new run reads old lines again. Where do you commit it?")
    return "Your counts were correct after two runs."


def crash(trial: Trial) -> str:
    """The application crashes after, before and during the step that stores its counts."""
    counting = _Counting(trial)
    counting.first_run()
    counting.crash([Crash("after")])
    counting.crash([_SLOW])
    counting.late_commit()
    return "The check crashed your function at various steps, and every word was still counted once."


def broker(trial: Trial) -> str:
    """A follower of the counts falls behind, and then their leader crashes."""
    counting, stage = _enough_copies(trial), trial.stage
    result = counting.result[0]
    stage.fault("pause", follower := next(one for one in result.replicas if one != result.leader))
    stage.wait_for_leaders()
    stage.wait_for("the follower to drop out", lambda: all(
        follower not in one.in_sync for one in stage.partitions if len(one.in_sync) > 1))
    counting.next_run(f"{follower}, a follower for {RESULT!r}, is paused and is no longer in sync.")
    _crash_the_leader(counting, f"{follower} is still paused and has missed the latest counts. ")
    return "A follower fell behind, and the leader crashed. Every word was counted once."


def both(trial: Trial) -> str:
    """The leader of the counts crashes, and then the application does."""
    counting = _enough_copies(trial)
    _crash_the_leader(counting)
    drawn = Crash("after", trial.random.randint(1, 3))
    counting.crash([Crash("after"), drawn], ["yew fox", "ash", "oak hen", "elm ash"])
    counting.crash([_SLOW])
    return "A broker crashed, and then so did your function. Every word was counted once."


def _crash_the_leader(counting: _Counting, before: str = "") -> None:
    """As soon as it has acknowledged a count. It stays down, unless no other broker may take its place."""
    trial, stage, result = counting.trial, counting.stage, counting.result[0]

    def hold_back(exchange: Exchange) -> None:
        counting.look_at(exchange)
        if _sends_counts(exchange) and exchange.request.acks != -1:
            for follower in [one for one in result.replicas if one != result.leader and one not in stage.faults]:
                stage.fault("pause", follower)
            stage.let_pauses_begin()

    def strike(exchange: Exchange) -> None:
        if not _sends_counts(exchange):
            return
        trial.before_request, trial.after_step = counting.look_at, lambda _: None
        stage.fault("crash", leader := result.leader or result.replicas[0])
        trial.story += f" {leader} is the leader of {RESULT!r}. It acknowledges a count and then crashes."
        for follower in [one for one, fault in stage.faults.items() if fault == "paused"]:
            stage.fault("resume", follower)
        stage.wait_for_leaders()
        if not all(one.leader for one in stage.partitions):
            stage.fault("restart", leader)
            stage.wait_for("the restarted leader", lambda: all(one.leader for one in stage.partitions))
        if any(one.lost for one in counting.result):
            raise WrongError("No acknowledged count is lost.",
                             f"The new leader is missing counts that {leader} acknowledged.",
                             "How many brokers had stored a count when it was acknowledged? May a broker that is not "
                             "in sync become the leader?")

    stage.wait_for("the followers to be in sync", lambda: all(
        set(one.replicas) <= {*one.in_sync, *stage.faults} for one in stage.partitions))
    counting.feed()
    trial.story = before + trial.story
    trial.before_request, trial.after_step = hold_back, strike
    trial.live()
    counting.verify("Where does a new run get the counts so far? Does it continue after an error?", _APART)


def _sends_counts(exchange: Exchange) -> bool:
    return exchange.kind == "Produce" and any(topic == RESULT for topic, *_ in partitions_in(exchange.request))


def go_on(trial: Trial, rounds: Sequence[tuple[Sequence[str], Sequence[int]]]) -> None:
    """In each round, its lines arrive, and the function crashes after each of its numbers of steps."""
    counting = _Counting(trial)
    for lines, steps in rounds:
        counting.crash(steps, lines)


def enough_copies(trial: Trial) -> str:
    """What can be said of a broker's crash without three brokers."""
    _enough_copies(trial)
    return "Your topic has enough replicas."


def _enough_copies(trial: Trial) -> _Counting:
    """A first run. With too few replicas, the application would wait for a crashed broker; the check need not."""
    counting = _Counting(trial)
    counting.first_run()
    for one in trial.stage.partitions:
        copies, needs = one.wanted
        if copies - 1 < needs:
            trial.story = f"Suppose that a broker with a replica of {one.topic!r} crashes."
            raise WrongError("Your function continues with the other brokers.",
                             f"The topic is then on {count(copies - 1, 'running broker')} but needs {needs}, so your "
                             "function has to wait.",
                             "How many replicas does your topic have, and how many of them must be in sync?")
    return counting


TRIALS: dict[str, Callable[[Trial], str]] = {"plain": plain, "crash": crash, "broker": broker, "both": both}
NEED_THREE_BROKERS = ("broker", "both")

"""What a lab says of Spanner's groups is true, whichever timestamps a student chooses and whenever the wait ends."""

import pytest

from dslab import at
from dslab.protocols import spanner
from tests.truth.attested import Claims, check_tellers, got, play, received
from tests.truth.replica_words import before, me, words

TELLERS = ["sentences/shards.py"]
CLAIMS = Claims()
claim = CLAIMS.of
NUMBER = r"(-?[\d.]+)"
OFFSETS = {"eu1": 30, "us1": -30}
SCHEDULE = [
    *(at(0, "skew", node=name, offset=offset) for name, offset in OFFSETS.items()),
    at(10, "request", command="album=private"),
    at(40, "request", command="album photo", client="c2"),
    at(300, "request", command="album=open photo=party"),
    at(900, "request", command="album photo", client="c2"),
]


def ledger(t, name=None):
    return list((t.get(name or me(t), "ledger") or {}).values())


def logged(t):
    """Return the record that this step has added to the ledger."""
    old = before(t, me(t), "ledger")
    return next(entry for name, entry in t.get(me(t), "ledger").items() if entry != old.get(name))


def decisions(t):
    """Return the timestamp and the writes of each decision so far."""
    found = {}
    for event in t.trace.events[: t.event.id + 1]:
        for entries in (change[1] for change in event.patch if change[0] == "ledger"):
            found |= {name: entry for name, entry in entries.items() if entry["step"] == "decided"}
    return [(entry["timestamp"], entry["writes"]) for entry in found.values()]


def table(text):
    return dict(pair.split("=") for pair in text.replace(",", "").split())


def clock(t):
    return round(t.event.time_us / 1000 + OFFSETS[me(t)])


def result(t):
    return t.event.detail["result"]


def confirmations(t):
    """Return the timestamp of each write that its client has heard of, with the true time of that."""
    ends = [event for event in t.trace.events[: t.event.id + 1] if event.kind == "complete"]
    writes = [event for event in ends if "wrote" in event.detail["result"]]
    return [(event.detail["result"]["timestamp"], event.time_us // 1000) for event in writes]


def waited_for(t):
    return t.get(me(t), "ledger")[t.get(me(t), "waited")[-1]]["timestamp"]


def took(t, ms):
    starts = [event for event in t.trace.events[: t.event.id] if (event.kind, event.node) == ("invoke", me(t))]
    return round((t.event.time_us - starts[-1].time_us) / 1000) == int(ms)


def is_newest(t, at):
    newest = {"album": "public", "photo": "cat"}
    for timestamp, writes in sorted(decisions(t), key=lambda decision: decision[0]):
        newest |= writes if timestamp <= float(at) else {}
    return result(t)["read"] == newest


def has_step(step):
    return lambda t: logged(t)["step"] == step


CHECKS = {
    "The servers start|Each group needs a leader first": lambda t: t.event.kind == "start",
    r"\w+ becomes leader of its group": lambda t: before(t, me(t), "role") != "leader" == t.get(me(t), "role"),
    "It knows of no transaction yet": lambda t: not ledger(t),
    r"c\d (?:writes|reads) (?!at )(.*)": lambda t, command: t.event.detail["command"] == command,
    "It asks the coordinator's group": lambda t: "=" in t.event.detail["command"],
    "It does not acquire any locks": lambda t: "=" not in t.event.detail["command"],
    r"\w+ is asked to (commit|prepare)": lambda t, verb: (got(t).type == "Write") == (verb == "commit"),
    "The transaction is (.*)": lambda t, writes: got(t).fields["writes"] == table(writes),
    r"\w+ is asked for (\w+)": lambda t, key: (got(t).type, got(t).fields["key"]) == ("Read", key),
    rf"(?:c\d reads at timestamp|The (?:prepare )?timestamp is) {NUMBER}": (
        lambda t, at: got(t).fields["timestamp"] == float(at)
    ),
    r"\w+ gets a yes vote from (\w+)": lambda t, source: (got(t).type, got(t).source) == ("Prepared", source),
    r"\w+ learns the decision": lambda t: got(t).type == "Commit",
    r"Group \w+ locks its keys": has_step("locked"),
    r"Group \w+ locks its keys and votes yes|Its vote is in its log": has_step("prepared"),
    "The decision is in its log|The keys are still locked": has_step("decided"),
    r"Group \w+ applies the writes|The locks are released": has_step("applied"),
    "It coordinates the transaction (.*)": lambda t, writes: logged(t)["writes"] == table(writes),
    rf"(?:Group \w+ decides on|The new versions have) timestamp {NUMBER}": (
        lambda t, at: logged(t)["timestamp"] == float(at)
    ),
    rf"\w+ assigns timestamp {NUMBER} to (.*)": lambda t, at, writes: decisions(t)[-1] == (float(at), table(writes)),
    rf"It asks for a timestamp of at least {NUMBER}(, higher than any it has used)?": lambda t, at, is_higher: (
        logged(t)["timestamp"] == float(at) and (not is_higher or float(at) > before(t, me(t), "highest"))
    ),
    r"That is (\d+) ms (after|before) clock time (\d+)": lambda t, ms, side, now: (
        round(logged(t)["timestamp"]) - int(now) == (int(ms) if side == "after" else -int(ms)) and clock(t) == int(now)
    ),
    r"Its clock reads (\d+), with no margin added": lambda t, now: clock(t) == int(now) == logged(t)["timestamp"],
    "That is its group's highest timestamp plus 1": lambda t: logged(t)["timestamp"] == before(t, me(t), "highest") + 1,
    "The other group's vote rules out anything lower": (
        lambda t: logged(t)["timestamp"] == received(t, me(t), "Prepared")[-1].fields["timestamp"]
    ),
    f"But the other group asked for at least {NUMBER}": (
        lambda t, at: logged(t)["timestamp"] < float(at) == received(t, me(t), "Prepared")[-1].fields["timestamp"]
    ),
    r"There is no commit wait|\w+ ends the commit wait|Now its group may apply the writes": (
        lambda t: len(t.get(me(t), "waited")) > len(before(t, me(t), "waited"))
    ),
    rf"Its clock reads (\d+), so {NUMBER} has passed if the error is under (\d+) ms": (
        lambda t, now, at, error: (
            (clock(t), waited_for(t)) == (int(now), float(at)) == (float(at) + int(error), float(at))
        )
    ),
    rf"Timestamp {NUMBER} has not passed, since the true time is only (\d+)": (
        lambda t, at, now: waited_for(t) == float(at) >= int(now) == t.event.time_us / 1000
    ),
    rf"Group \w+ records timestamp {NUMBER}": lambda t, at: t.get(me(t), "highest") == float(at),
    "A read has asked for this timestamp": (
        lambda t: t.get(me(t), "highest") in [m.fields["timestamp"] for m in received(t, me(t), "Read")]
    ),
    r"c\d sees (.*)": lambda t, values: result(t)["read"] == table(values),
    rf"(?:It has read at|.*=.* has) timestamp {NUMBER}": lambda t, at: result(t)["timestamp"] == float(at),
    rf"It gets the newest versions up to its timestamp {NUMBER}": is_newest,
    rf"It misses .*, which should be visible at timestamp {NUMBER}": lambda t, at: not is_newest(t, at),
    rf"It reads at timestamp {NUMBER}, so it misses (.*) at {NUMBER}": (
        lambda t, read, writes, at: float(read) < float(at) and (float(at), table(writes)) in decisions(t)
    ),
    r"c\d's (?:transaction has ended|.* is confirmed) after (\d+) ms": took,
    rf"Its timestamp {NUMBER} is higher than the previous write's, {NUMBER}": (
        lambda t, new, old: [at for at, _ in confirmations(t)[-2:]] == [float(old), float(new)]
    ),
    rf"Timestamp {NUMBER} was confirmed too early, at true time (\d+)": (
        lambda t, at, now: (float(at), int(now)) in confirmations(t) and float(at) > int(now)
    ),
    rf"(\w+) is in the commit wait for timestamp {NUMBER} and still holds its locks": (
        lambda t, name, at: ("decided", float(at)) in [(entry["step"], entry["timestamp"]) for entry in ledger(t, name)]
    ),
    rf"A transaction has committed with timestamp {NUMBER}": lambda t, at: decisions(t)[-1][0] == float(at),
    rf"The last two commit timestamps are (in|out of) order: {NUMBER}, then {NUMBER}": lambda t, how, old, new: (
        [at for at, _ in decisions(t)[-2:]] == [float(old), float(new)] and (how == "in") == (float(old) < float(new))
    ),
    rf"The commit timestamp {NUMBER} is below the prepare timestamp {NUMBER}": lambda t, at, vote: (
        float(at) < float(vote) == received(t, "eu1", "Prepared")[-1].fields["timestamp"]
    ),
}
for pattern, check in CHECKS.items():
    claim(pattern)(check)


class Copied(spanner.Server):
    def choose_timestamp(self, prepared):
        self.highest = max([self.true_time().latest, self.highest + 1, *prepared])
        return self.highest


class Hasty(spanner.Server):
    def on_decided(self, name, timestamp):
        self.finish(name)


class WaitsBriefly(spanner.Server):
    """It always chooses the same timestamp, and waits for a fixed time."""

    def choose_timestamp(self, prepared):
        return 500

    def on_decided(self, name, timestamp):
        self.name = name
        self.set_timer("wait", after=20)

    def on_wait_timeout(self):
        self.finish(self.name)


class Counts(spanner.Server):
    def choose_timestamp(self, prepared):
        return len(self.ledger)


def run_of(server):
    return play(spanner.database(server), *SCHEDULE, until=1100)


@pytest.mark.slow
def test_every_attested_sentence_is_true():
    check_tellers(TELLERS, [run_of(server) for server in (Copied, Hasty, WaitsBriefly, Counts)], CLAIMS)


def test_a_users_coordinator_is_explained():
    said = words(run_of(Copied))
    assert "eu1 assigns timestamp 150 to album=private / That is 100 ms after clock time 50." in said
    assert "eu1 ends the commit wait" in said
    assert "both believe" not in said

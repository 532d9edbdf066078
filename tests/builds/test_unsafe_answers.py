"""An unsafe answer loses a visible step, but none before the task asks for its rule. `mutants` has the large counts."""

import pytest

from dslab.check.grading_mode import GRADING, HIDDEN_CHECK
from dslab.lessons.whole_quorum import judge, steps
from dslab.lessons.whole_raft.scenarios import VISIBLE
from dslab.programs import why_not_virtual
from tests.builds.attack import attack
from tests.builds.mutants import HERE, Quorum, Raft, read
from tests.builds.quorum_answers import reply_to
from tests.builds.raft_counts import reply

pytestmark = pytest.mark.slow


@pytest.fixture(autouse=True)
def without_shortening(monkeypatch):
    monkeypatch.setenv(HIDDEN_CHECK, "1")


def changed(text, *edits):
    for old, new in zip(edits[::2], edits[1::2], strict=True):
        assert old in text
        text = text.replace(old, new)
    return text


def refusal(passed, text):
    assert not passed
    return " ".join(text.split())


def test_the_right_answers_pass_the_visible_steps():
    for build, name in ((Raft, "right"), (Quorum, "q_right")):
        answer = build.load(read(name))
        assert all(": right." in check(answer) for _, check in build.checks()[:8])


@pytest.mark.parametrize(("name", "said"), [("vote_erased", "erases its vote"), ("no_vote_rule_yet", "its own log")])
def test_the_rules_for_votes_count_from_step_3(name, said):
    raft = Raft.load(read(name))
    assert all(reply(raft, step)[0] for step in VISIBLE[:2])
    assert said in refusal(*reply(raft, "partitions"))


REFUSAL = "min(len(self.log), m.prev_index - 1)))"
RAFTS = {
    "votes again, but shows its old vote": (
        "messages", REFUSAL, f"{REFUSAL}; self.free = m.term", "self.voted_for in (None, sender)",
        "(self.voted_for in (None, sender) or getattr(self, 'free', 0) == m.term)"),
    "keeps the votes of a lost election": (
        "messages", "self.votes = {self.id}", "self.votes.add(self.id)",
        "self.term = term", "self.term, self.votes = term, set()"),
    "misses a conflict at index 1": ("partitions", "if i > 0", "if i > 1"),
    "goes back beyond the first entry": ("messages", "m.match) + 1", "m.match)"),
    "begins before the first entry": ("messages", "p: len(self.log) + 1", "p: len(self.log)"),
    "forgets its clients in a repair": ("retries", REFUSAL, f"{REFUSAL}; self.store.seen = {{}}"),
    "knows a retry by its text": ("no faults", "seen.get(entry.client", "seen.get((entry.client, entry.command)",
                                  "seen[entry.client]", "seen[entry.client, entry.command]",
                                  "entry.number <= number", "number and '=' in entry.command"),
}


@pytest.mark.parametrize("name", RAFTS)
def test_an_unsafe_raft_loses_its_step(name):
    step, *edits = RAFTS[name]
    assert "is violated" in refusal(*reply(Raft.load(changed(read("right"), *edits)), step))


@pytest.mark.parametrize("echoed", ["1", "m.round"])
def test_the_refusal_of_an_old_message_confirms_no_read(echoed):
    raft = Raft.load(changed(Raft.designs["pre-vote"], "m.prev + 1, 0)", f"m.prev + 1, {echoed})"))
    assert "Linearizable" in refusal(*reply(raft, "messages"))


MODEL, PLAIN, BATCHING = (Quorum.designs[name] for name in ("model", "plain", "batching"))
STORES = {
    "same value": read("q_same_value"),
    "same value, plain": changed(PLAIN, "self.held(key)[0]:", "self.held(key)[0] and value != self.held(key)[1]:"),
    "same value, batching": changed(BATCHING, "EMPTY)[:2]:",
                                    "EMPTY)[:2] and entry[2] != self.saved.get(key, EMPTY)[2]:"),
    "skips a write of the same value": changed(MODEL, "        if entry is None and value is not None:", (
        "        if value and value == newest[1]:\n            self.send(request[0], ClientReply(request[1], True))\n"
        "        elif entry is None and value is not None:")),
    "a read compares values": changed(MODEL, "one != newest", "one[1] != newest[1]"),
    "short write-back": read("q_repair_one_ack"),
    "short write-back, plain": changed(PLAIN, '])) >= self.enough', '])) >= (self.enough if job["new"] else 2)'),
    "short write-back, model": changed(MODEL, "<= len(self.peers) + 1",
                                       "<= (3 if entry and not value else len(self.peers) + 1)"),
    "two holders are enough": changed(BATCHING, "len(set(one.heard.values())) == 1",
                                      "list(one.heard.values()).count(newest) > 1"),
    "returns a newer value": changed(MODEL, "(entry or newest)", "newest"),
}


@pytest.mark.parametrize("name", STORES)
def test_an_unsafe_store_loses_step_3_and_no_earlier_one(name):
    store = Quorum.load(STORES[name])
    assert reply_to(store, steps.CALM)[0] and reply_to(store, steps.CONCURRENT)[0]
    assert "not linearizable" in refusal(*reply_to(store, steps.PARTITIONS))


@pytest.mark.parametrize("text", [
    changed(MODEL, "+ 1, self.id,", '+ 1, "",'), changed(BATCHING, "entry: entry[:2]", "entry: entry[0]"),
    changed(PLAIN, 'job["told"].values(), key=lambda pair: pair[0]',
            'reversed(job["told"].values()), key=lambda pair: pair[0][0]')], ids=["version", "first", "last"])
def test_a_counter_alone_breaks_no_tie(text):
    store = Quorum.load(text)
    assert "not linearizable" in refusal(*reply_to(store, steps.CONCURRENT))


STYLES = {
    "plain entry": (read("plain_entry"), "add `@dataclass`"),
    "plain log": (changed(read("dataclass_log"), "@dataclass\nclass Log", "class Log"), "add `@dataclass`"),
    "list subclass": ("class Log(list): pass\n" + changed(read("right"), '"log": []', '"log": Log()'), "from list"),
    "dataclass log": (read("dataclass_log"), "log = property(lambda self: self.my_log.entries)"),
    "from -1": (changed(read("right"), "commit_index = 0", "commit_index = -1"), "self.my_commit_index + 1"),
}


@pytest.mark.parametrize("name", STYLES)
def test_a_refused_style_gets_its_remedy(name):
    text, remedy = STYLES[name]
    said = refusal(*reply(Raft.load(text), "no faults"))
    assert remedy in said and "a Entry" not in said and "Log Log" not in said


def test_the_remedy_for_a_log_works():
    text = changed(read("dataclass_log"), "self.log", "self.my_log", '"log": Log()}',
                   f'"my_log": Log()}}\n    {STYLES["dataclass log"][1]}')
    assert reply(Raft.load(text), "restarts")[0]


def saving(way):
    text = changed(read("store", HERE.parent / "inputs" / "programs"), 'WAY = "append"', f"WAY = {way!r}")
    return Quorum.load(f"%%program Store.py\n{text}")


@pytest.mark.skipif(bool(why_not_virtual()), reason=str(why_not_virtual()))
@pytest.mark.parametrize(("way", "is_advised"), [
    ("overwrite", True), ("rename", False), ("append", True), ("checked-log", False)])
def test_torn_writes_cost_no_points(way, is_advised):
    passed, text = reply_to(saving(way), steps.POWER)
    assert passed and ("does not affect your points" in text) == is_advised


@pytest.mark.skipif(bool(why_not_virtual()), reason=str(why_not_virtual()))
def test_grading_tears_no_write(monkeypatch):
    store = saving("overwrite")
    monkeypatch.setenv(GRADING, "1")
    monkeypatch.delattr(judge, "TORN_WRITES")
    assert reply_to(store, steps.POWER)[0]


@pytest.mark.parametrize("build", [Raft, Quorum])
def test_the_attack_breaks_the_known_unsafe_answers(build):
    for name in build.unsafe:
        assert attack(build.adversary, build.load(read(name)), build.steps).startswith("unsafe")

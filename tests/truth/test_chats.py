"""What a lab says of a chat is true, whatever stamps its peers give and whichever messages they hold back."""

import re

import pytest

from dslab import at, causal_delivery, chat, vector_clocks
from dslab.protocols.causal_delivery.cases import SLOW_QUESTION
from dslab.protocols.chat.cases import SLOW_CLOCK, SLOW_LINK
from dslab.protocols.chat.protocol import PEERS, ByServer, ByTime, Peer
from tests.truth.attested import Claims, changed_by_hiding, check_tellers, got, play, received, sent
from tests.truth.course_of_run import before, false_of_the_courses_nodes, is_so, named, now, sent_so_far, value_after

TELLERS = ["sentences/chats.py", "sentences/vectors.py"]
claims = Claims()
TEXT = "“([^”]+)”"
EARLIER = f"(?:its question|the earlier message) {TEXT}"
VECTOR = r"\[[\d, ]+\]"


def texts(lines):
    return [line["text"] for line in lines]


def window(truth, peer=None):
    return texts(now(truth, "window", peer))


def first(truth, text):
    """Return the first message that has carried a text."""
    return next(m for m in sent_so_far(truth, "Line") if m.fields["text"] == text)


def line(truth):
    """Return the line that the event receives, or else the one that it sends."""
    return (got(truth) or sent(truth, "Line")[0]).fields


def seen_by_author(truth, text):
    written = first(truth, text)
    return texts(value_after(truth, written.sent_event - 1, written.source, "window"))


def knew(truth, text, earlier):
    """Whether the author of a text had written or received an earlier one."""
    written = first(truth, text)
    heard = [m.fields["text"] for m in received(truth, written.source, "Line") if m.end_event <= written.sent_event]
    return earlier in heard or first(truth, earlier).source == written.source


def is_in_order(truth, peer):
    shown = now(truth, "window", peer)
    return all(item["answers"] not in texts(shown[place:]) for place, item in enumerate(shown))


def rises(truth, one, other):
    stamps = [first(truth, text).fields["stamp"] for text in (one, other)]
    return {new > old for old, new in zip(*stamps, strict=True) if old != new}


def is_held(truth, peer, text):
    has_arrived = text in texts(m.fields for m in received(truth, peer, "Line"))
    return has_arrived and text not in window(truth, peer)


@claims.of(r"(.+) open the chat")
def opens(truth, peers):
    return truth.event.kind == "start" and named(peers) == list(PEERS)


@claims.of(r"Nobody has written anything yet")
def is_quiet(truth):
    return not sent_so_far(truth, "Line")


@claims.of(rf"(\w+) (writes|answers) {TEXT}(?:, stamped (.+))?")
def writes(truth, author, verb, text, stamp):
    written = first(truth, text)
    is_new = (written.sent_event, written.source) == (truth.event.id, author)
    return is_new and stamp in (None, str(written.fields["stamp"])) and (verb == "writes" or written.fields["answers"])


@claims.of(r"The message goes to (.+?)(?: with the (?:timestamp|wall-clock time) (.+))?")
def goes_to(truth, peers, stamp):
    return named(peers) == [m.target for m in sent(truth, "Line")] and stamp in (None, str(line(truth)["stamp"]))


@claims.of(r"The message carries the timestamp (.+)|Its timestamp is (.+?)(?:, and \w+'s clock is (.+))?")
def carries(truth, written, held, clock):
    return (written or held) == str(line(truth)["stamp"]) and clock in (None, str(now(truth, "clock")))


@claims.of(r"The message is sent, but (.+)")
def is_stopped(truth, obstacle):
    return is_so(truth, obstacle)


@claims.of(rf"\w+ receives {TEXT}(?: from (\w+)|, stamped (.+))?")
def receives(truth, text, source, stamp):
    m = got(truth)
    return m.fields["text"] == text and source in (None, m.source) and stamp in (None, str(m.fields["stamp"]))


@claims.of(r"The window already shows this message")
def already_shown(truth):
    return line(truth)["text"] in texts(before(truth, "window"))


@claims.of(rf"It appears (above|below) {TEXT}")
def appears(truth, where, other):
    shown = window(truth)
    return shown.index(other) - shown.index(line(truth)["text"]) == (1 if where == "above" else -1)


@claims.of(r"It is the first message in the window")
def is_on_top(truth):
    return window(truth)[0] == line(truth)["text"]


@claims.of(rf"(\w+)(?:'s window shows| sees) {TEXT} (above|without) (?:{EARLIER}|{TEXT})(?:, which (.+))?")
def flaw(truth, peer, answer, where, question, bare_question, why):
    shown, question = window(truth, peer), question or bare_question
    if first(truth, answer).fields["answers"] != question or answer not in shown:
        return False
    if where == "without":
        return question not in shown and (why is None or has_fate(truth, peer, question, why))
    stamps = {item["text"]: item["stamp"] for item in now(truth, "window", peer)}
    if why and not (stamps[question] > stamps[answer] if "later" in why else stamps[question] == stamps[answer]):
        return False
    return shown.index(answer) < shown.index(question)


@claims.of(rf"(\w+) does not see {TEXT}, which (was lost in transit)")
def has_fate(truth, peer, text, fate):
    copies = [m for m in sent_so_far(truth, "Line") if (m.target, m.fields["text"]) == (peer, text)]
    ended = [m.fate for m in copies if m.end_event is not None and m.end_event <= truth.event.id]
    return text not in window(truth, peer) and ("dropped" in ended if "lost" in fate else len(ended) < len(copies))


@claims.of(rf"{TEXT} is lost on its way to (\w+)")
def is_lost(truth, text, peer):
    m = truth.trace.messages[truth.event.message]
    return (truth.event.kind, m.fields["text"], m.target) == ("drop", text, peer)


@claims.of(r"It was written first, but took (\d+) ms to arrive")
def took(truth, ms):
    return round((truth.event.time_us - first(truth, line(truth)["text"]).sent_us) / 1000) == int(ms)


@claims.of(r"\w+'s clock (?:is now|stays at|goes from (.+) to) (.+?)(?:, above the message's timestamp of (\d+))?")
def clock(truth, old, new, stamp):
    if stamp and not now(truth, "clock") > line(truth)["stamp"] == int(stamp):
        return False
    return new == str(now(truth, "clock")) and old in (None, str(before(truth, "clock")))


@claims.of(r"\w+'s clock stays at (\d+).*")
def clock_stays(truth, value):
    return before(truth, "clock") == int(value)


@claims.of(rf"\w+ has read {TEXT}")
def has_read(truth, text):
    return text in texts(before(truth, "window"))


@claims.of(r"\w+ has not yet seen (.+)")
def has_not_seen(truth, others):
    return all(first(truth, text) and text not in window(truth) for text in re.findall(TEXT, others))


@claims.of(r"A timestamp has one counter each for (.+)")
def counters(truth, peers):
    return len(named(peers)) == len(line(truth)["stamp"])


@claims.of(r"The timestamp comes from the author's own wall clock")
def wall_clock(truth):
    return re.fullmatch(r"\d\d:\d\d:\d\d\.\d{3}", line(truth)["stamp"])


@claims.of(rf"(\w+) and (\w+) see {TEXT} and {TEXT} in different orders, but no answer is above its question")
def different_orders(truth, peer, other, one, two):
    orders = {window(truth, name).index(one) < window(truth, name).index(two) for name in (peer, other)}
    return len(orders) == 2 and all(is_in_order(truth, name) for name in PEERS)


@claims.of(r"All windows show the same order")
def same_order(truth):
    return len({tuple(window(truth, peer)) for peer in PEERS}) == 1


@claims.of(r"No answer is above its question")
def in_order(truth):
    return all(is_in_order(truth, peer) for peer in PEERS)


@claims.of(r"The messages are sorted by (?:timestamp|position)")
def are_sorted(truth):
    stamps = [item["stamp"] for item in now(truth, "window", "Ada")]
    return stamps == sorted(stamps)


@claims.of(rf"The clock becomes ({VECTOR})(?:: the entrywise maximum, plus 1 for \w+|, but merging gives ({VECTOR}))")
def merges(truth, clock, instead):
    merged = list(map(max, before(truth, "clock"), line(truth)["stamp"]))
    merged[PEERS.index(truth.event.node)] += 1
    return clock == str(now(truth, "clock")) and (instead or clock) == str(merged) and instead != clock


@claims.of(rf"\w+ wrote {TEXT} after seeing {TEXT}, but their timestamps are concurrent")
def wrongly_concurrent(truth, second, one):
    return knew(truth, second, one) and len(rises(truth, one, second)) == 2


@claims.of(rf"{TEXT} and {TEXT} are concurrent: each timestamp is higher in some entry")
def concurrent(truth, one, second):
    return not knew(truth, second, one) and len(rises(truth, one, second)) == 2


@claims.of(rf"{TEXT} happened before {TEXT}: the second timestamp dominates the first")
def happened_before(truth, one, second):
    return knew(truth, second, one) and rises(truth, one, second) == {True}


@claims.of(r"Now the window also shows (.+), which had to wait")
def releases(truth, freed):
    earlier = [m.fields["text"] for m in received(truth, truth.event.node, "Line") if m != got(truth)]
    new = set(window(truth)) - set(texts(before(truth, "window")))
    return set(re.findall(TEXT, freed)) <= new & set(earlier)


@claims.of(rf"(\w+) holds back {TEXT}(?: while waiting for {TEXT}, which \w+ had seen|(, despite having .+))?")
def holds_back(truth, peer, text, awaited, has_everything):
    lacking = set(seen_by_author(truth, text)) - set(window(truth, peer))
    return is_held(truth, peer, text) and awaited in (None, *lacking) and not (has_everything and lacking)


@claims.of(r"It depends on (\d) messages? from (\w+), but \w+ has delivered (\d|none)")
def depends(truth, needed, author, has):
    causes = [text for text in seen_by_author(truth, line(truth)["text"]) if first(truth, text).source == author]
    shown = [text for text in window(truth) if first(truth, text).source == author]
    return (needed, has) == (str(len(causes)), str(len(shown) or "none"))


@claims.of(rf"(\w+) did not hold back {TEXT}, whose timestamp covers a message that \w+ lacked")
def shows_early(truth, peer, text):
    shown = window(truth, peer)
    return not set(seen_by_author(truth, text)) <= set(shown[: shown.index(text)])


class Repeats(Peer):
    """It sends each of its lines again later."""

    def write(self, line):
        super().write(line)
        self.last = line
        self.set_timer("again", after=70)

    def on_again_timeout(self):
        self.broadcast(self.last)


class Lettered(chat.ByStamp):
    def stamp(self):
        return "zyx"[len(self.window)]


def merge(clock, me, stamp):
    return [max(pair) + (place == me) for place, pair in enumerate(zip(clock, stamp, strict=True))]


def count_alone(clock, me, stamp):
    return [count + (place == me) for place, count in enumerate(clock)]


def is_next(clock, author, stamp):
    return all(stamp[peer] - (peer == author) <= clock[peer] for peer in range(3))


def lamport():
    return chat.steps.numbered(lambda clock: clock + 1, lambda clock, stamp: max(clock, stamp) + 1)


def own_vectors(tick):
    return vector_clocks.steps.own_chat(tick, vector_clocks.earlier)


LOST = [at(110, "drop", message=1), at(110, "duplicate", message=0)]
CRASH = [at(50, "crash", node="Cem")]


def test_every_attested_sentence_is_true():
    systems = [
        *map(chat.cluster, (Peer, Repeats, Lettered, ByTime)),
        lamport(),
        chat.steps.numbered(lambda clock: clock, lambda clock, stamp: clock),
        own_vectors(merge),
        own_vectors(count_alone),
        causal_delivery.steps.own_chat(is_next),
        causal_delivery.steps.own_chat(lambda clock, author, stamp: True),
        causal_delivery.steps.own_chat(lambda clock, author, stamp: author == 0),
    ]
    runs = [play(system, *faults) for system in systems for faults in ([], [*SLOW_LINK, *SLOW_CLOCK], LOST, CRASH)]
    runs.append(play(chat.cluster(ByServer)))
    runs.append(play(chat.cluster(), *SLOW_LINK, at(260, "cut", source="Ada", target="Cem")))
    runs.append(
        play(causal_delivery.cluster(), *SLOW_QUESTION, at(260, "crash", node="Ben"), at(270, "restart", node="Ben"))
    )
    check_tellers(TELLERS, runs, claims)
    assert false_of_the_courses_nodes(runs, claims) == []


@pytest.mark.parametrize("system", [lamport(), own_vectors(merge), causal_delivery.steps.own_chat(is_next)])
def test_a_hidden_attribute_only_drops_its_clause(system):
    true = [
        "Three servers start",
        "This is the beginning of the run",
        "The link from Ada to Cem is slow",
        "Cem holds back “(Yes!|Where\\?)”",
        rf"Its timestamp is {VECTOR}, and Cem's clock is {VECTOR}",
    ]
    assert changed_by_hiding(play(system, *SLOW_QUESTION), true) == []

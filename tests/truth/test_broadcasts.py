"""What a lab says of a broadcast is true, whenever and however the servers relay."""

import pytest

from dslab import at, broadcast
from dslab.protocols.broadcast.protocol import News
from dslab.protocols.broadcast.variants import Acknowledging
from tests.truth.attested import Claims, changed_by_hiding, check_tellers, got, play, received, sent
from tests.truth.course_of_run import STOPPED, are_named, arrived, before, is_so, named, now, sent_so_far

TELLERS = ["sentences/broadcasts.py"]
claims = Claims()


def news(truth):
    return {server: now(truth, "news", server) for server in truth.running()}


def lacking(truth):
    return [server for server, text in news(truth).items() if text is None]


def sources(truth, server):
    return {m.source for m in received(truth, server, "News")}


@claims.of(r"\w+ delivers (and broadcasts )?“?(exam at \d|fake)”?(?: from (\w+))?")
def delivers(truth, broadcasts, text, source):
    if source and (got(truth).source, got(truth).fields["text"]) != (source, text):
        return False
    if broadcasts and (not sent(truth, "News") or sources(truth, truth.event.node)):
        return False
    return now(truth, "news") == text != before(truth, "news")


@claims.of(r"It sends (News|Heard) to (.+?)(?:, but (.+))?")
def sends(truth, kind, targets, obstacle):
    return are_named([m.target for m in sent(truth, kind)], targets) and (not obstacle or is_so(truth, obstacle))


@claims.of(r"It (relays|sends) the message to (.+)")
def relays(truth, verb, targets):
    receivers = [m.target for m in sent(truth, "News") if m.fields["text"] == now(truth, "news")]
    return are_named(receivers, targets) and (verb == "relays") == bool(sources(truth, truth.event.node))


@claims.of(r"It does not send anything in this step")
def is_quiet(truth):
    return not sent(truth)


@claims.of(r"It does not relay the message")
def never_relays(truth):
    return all(m.source != truth.event.node for m in truth.trace.messages if m.type == "News")


@claims.of(r"\w+ receives “(.+)” from (\w+)")
def receives(truth, text, source):
    return (got(truth).source, got(truth).fields["text"]) == (source, text)


@claims.of(r"It has already delivered a message, and sends nothing now")
def has_delivered(truth):
    return before(truth, "news") is not None and not sent(truth)


@claims.of(r"All running servers deliver (?:“(.+)”|the message)")
def all_deliver(truth, text):
    return set(news(truth).values()) == {text or now(truth, "news")}


@claims.of(r"(.+) got it from (.+), not from the sender (\w+)")
def got_it_from(truth, servers, relays, sender):
    relayed = [server for server in truth.running() if server != sender and sender not in sources(truth, server)]
    are_relays = "servers" in relays or all(sources(truth, server) & set(named(relays)) for server in relayed)
    return truth.trace.messages[0].source == sender and are_named(relayed, servers) and are_relays


@claims.of(r"(No|Every) running server has delivered the message")
def none_or_all(truth, which):
    return lacking(truth) == (truth.running() if which == "No" else [])


@claims.of(r"The running servers have delivered different messages")
def differ(truth):
    return len(set(news(truth).values()) - {None}) > 1


@claims.of(r"Only some running servers have delivered the message")
def some_deliver(truth):
    return 0 < len(lacking(truth)) < len(truth.running())


@claims.of(r"Only (.+) ha(?:s|ve) the message(?:: a copy sent to (.+) was lost)?")
def only_some_have(truth, holders, losers):
    having = {*truth.running()} - {*lacking(truth)} | {m.target for m in arrived(truth, "News") if truth.up(m.target)}
    drops = [m for m in sent_so_far(truth, "News") if m.fate == "dropped" and m.end_event <= truth.event.id]
    if losers and not are_named({m.target for m in drops} & {*lacking(truth)}, losers):
        return False
    return having != {*truth.running()} and (holders == "some servers" or are_named(having, holders))


@claims.of(r"It has not been sent to (.+)")
def not_sent(truth, servers):
    return are_named({*lacking(truth)} - {m.target for m in sent_so_far(truth, "News")}, servers)


class Relay(broadcast.Server):
    def on_news(self, sender, m):
        if self.news is None:
            self.broadcast(News(m.text))
            self.news = m.text


class RelaysLater(broadcast.Server):
    def on_news(self, sender, m):
        if self.news is None:
            self.news = m.text
            self.set_timer("relay", after=5)

    def on_relay_timeout(self):
        self.broadcast(News(self.news))


class DeliversLater(broadcast.Server):
    heard = None

    def on_news(self, sender, m):
        if self.heard is None:
            self.heard = m.text
            self.broadcast(m)
            self.set_timer("deliver", after=15)

    def on_deliver_timeout(self):
        self.news = self.heard


class Garbles(broadcast.Server):
    def on_news(self, sender, m):
        if self.news is None:
            self.news = "fake"
            self.broadcast(m)


class Forgets(Relay):
    def on_news(self, sender, m):
        if self.news is None:
            self.news = m.text
        else:
            self.news = None


SERVERS = [broadcast.Server, Relay, RelaysLater, DeliversLater, Garbles, Forgets, Acknowledging]
FAULTS = [broadcast.cases.CRASH, [at(15, "drop", message=1), at(15, "duplicate", message=2)]]


def test_every_attested_sentence_is_true():
    runs = [play(broadcast.cluster(server=server), *faults, until=80) for server in SERVERS for faults in FAULTS]
    runs.append(play(broadcast.cluster(), *broadcast.sender_faults(crash_after=0), until=80))
    runs.append(play(broadcast.cluster(), at(12, "crash", node="n1"), until=80))
    check_tellers(TELLERS, runs, claims)


@pytest.mark.parametrize("faults", FAULTS)
def test_a_hidden_attribute_only_drops_its_clause(faults):
    assert changed_by_hiding(play(broadcast.cluster(server=Relay), *faults, until=80), true=[STOPPED]) == []

"""What a lab says of PBFT's replicas is true for any quorum size, and uses PBFT's own words."""

import re

import pytest

from dslab import at
from dslab.protocols import pbft
from tests.truth.attested import Claims, changed_by_hiding, check_tellers, got, play, received, sent
from tests.truth.replica_words import NAMES, is_obstacle, me, names, number, sent_so_far, words

TELLERS = ["sentences/agreement.py", "sentences/view_changes.py"]
CLAIMS = Claims()
claim = CLAIMS.of
SHARE = r"(all \w+|\w+ of \w+) replicas"
REQUEST = r"((?:c\d\.\d )?\w=\d|no-op)"
AT = r"(?:\S+ at )?sequence number (\d+)"


def count(share):
    return number(share.lower().removeprefix("all ").split()[0])


def command(digest):
    return digest.split()[-1].replace("null", "no-op")


def meant(message):
    return message.fields | (message.forged or {})


def slot(t, name, sequence):
    return t.get(name, "slots")[int(sequence)]


def sequence_of(t):
    named = re.search(r"number (\d+)", t.headline)
    return named[1] if named else got(t).fields["sequence"]


def votes(t, name, kind, sequence):
    """Return the first digest that each replica has sent this one in the view of its slot, and its own."""
    place = slot(t, name, sequence)["view"], int(sequence)
    found = {}
    for m in sorted(received(t, name, kind), key=lambda m: m.end_event) + sent_so_far(t, kind, name):
        fields = meant(m) if m.source == name else m.fields
        if (fields["view"], fields["sequence"]) == place:
            found.setdefault(m.source, fields["digest"])
    if name in t.traitors:  # a silent one counts its own vote, which never leaves
        shown = slot(t, name, sequence)[f"{kind.lower()}s"]
        if name in shown:
            found[name] = shown[name]
    return found


def backers(t, name, kind, sequence):
    own = slot(t, name, sequence)["digest"]
    return {voter for voter, digest in votes(t, name, kind, sequence).items() if digest == own}


def replied(t, name):
    return {m.target for m in sent_so_far(t, "Reply", name)}


def correct(t):
    return [name for name in t.servers if name not in t.traitors]


def executed(t, name):
    return {n: held["digest"] for n, held in t.get(name, "slots").items() if held["state"] == "executed"}


@claim(rf"\w+ (?:assigns sequence number (\d+)(?: to \S+)?|(accepts|is prepared for) {AT})")
def _(t, assigned, verb, sequence):
    kind = {None: "PrePrepare", "accepts": "Prepare", "is prepared for": "Commit"}[verb]
    return any(m.fields["sequence"] == int(assigned or sequence) for m in sent(t, kind))


@claim(r"It tells the other(?: replica)?s(?:,? so that .*|, but (.*))")
def _(t, why):
    return len({m.target for m in sent(t)}) >= len(t.servers) - 1 and (not why or is_obstacle(t, why, me(t)))


@claim(rf"It tells {NAMES} that the request is {REQUEST} instead")
def _(t, who, other):
    return names(who) == {m.target for m in sent(t, "PrePrepare") if m.forged and command(m.fields["digest"]) == other}


@claim(r"(\w+) (agrees with|contradicts|sends) \w+ (?:about|Commit for) sequence number (\d+)")
def _(t, source, verb, sequence):
    agrees = got(t).fields["digest"] == slot(t, me(t), sequence)["digest"]
    return got(t).source == source and agrees == (verb != "contradicts")


@claim(r"\w+ hears from (\w+) about sequence number (\d+)")
def _(t, source, sequence):
    return (got(t).source, got(t).fields["sequence"]) == (source, int(sequence))


@claim("It is still waiting for the primary's message")
def _(t):
    return all(m.fields["sequence"] != got(t).fields["sequence"] for m in received(t, me(t), "PrePrepare"))


@claim(rf"\w+ says {REQUEST}, but \w+ received {REQUEST}")
def _(t, theirs, own):
    digests = got(t).fields["digest"], slot(t, me(t), sequence_of(t))["digest"]
    return (command(theirs), command(own)) == tuple(map(command, digests))


@claim("A replica has lied")
def _(t):
    return any(m.forged and m.sent_event < t.event.id for m in t.trace.messages)


@claim(rf"The primary (\w+) sent {REQUEST} to (\w+) but {REQUEST} to (\w+)")
def _(t, primary, first, one, second, other):
    told = {(m.target, command(m.fields["digest"])) for m in sent_so_far(t, "PrePrepare", primary)}
    return {(one, first), (other, second)} <= told


@claim(rf"(?:\w+ has this request from|It counts|It has {REQUEST} from) {SHARE}(?:.* including the primary| and .*)")
def _(t, _request, share):
    return len(backers(t, me(t), "Prepare", sequence_of(t))) + 1 == count(share)


@claim(rf"\w+ has Commit from {SHARE}(?: and counts that as a quorum| and does not wait for more)?")
def _(t, share):
    return len(backers(t, me(t), "Commit", sequence_of(t))) == count(share)


@claim(r"It has Commit from (n\d(?:(?:, | and )n\d)*)")
def _(t, who):
    return backers(t, me(t), "Commit", got(t).fields["sequence"]) == names(who)


@claim(r"Its quorum size is (\d) of \d")
def _(t, size):
    return len(backers(t, me(t), "Commit", got(t).fields["sequence"])) == int(size)


@claim(r"Its quorum (?:and (\w+)'s share only the Byzantine .*|of .* shares no replica with (\w+)'s)")
def _(t, *rivals):
    ours, theirs = (backers(t, name, "Commit", sequence_of(t)) for name in (me(t), rivals[0] or rivals[1]))
    return ours & theirs <= t.traitors


@claim(rf"\w+ executes (?:{REQUEST} at )?sequence number (\d+)")
def _(t, request, sequence):
    return int(sequence) in executed(t, me(t)) and (request == "no-op" or sent(t, "Reply") or me(t) in t.traitors)


@claim(rf"\w+ (?:skips|commits) {AT}|It has (?:already executed this request|executed this number before), .*")
def _(t, _sequence):
    request = slot(t, me(t), sequence_of(t))["request"]
    return not sent(t, "Reply") and (not request or request[0] in replied(t, me(t)))


@claim(r"\w+ marks sequence number (\d+) as committed")
def _(t, sequence):
    return slot(t, me(t), sequence)["state"] == "committed"


@claim("It has to execute the lower sequence numbers first")
def _(t):
    return int(sequence_of(t)) - 1 not in executed(t, me(t))


@claim(r"(\w+) is stuck(?: at sequence number|: it finds no quorum for \S+ as number) (\d+)")
def _(t, name, sequence):
    heard = votes(t, name, "Prepare", sequence)
    return len(heard) == len(t.servers) - 1 and name not in votes(t, name, "Commit", sequence)


@claim(rf"(?:It was sent \S+ as number \d+, but )?{NAMES} ha(?:s|ve) another request there")
def _(t, who):
    sequence = sequence_of(t)
    return names(who) == votes(t, me(t), "Prepare", sequence).keys() - backers(t, me(t), "Prepare", sequence)


@claim(r"All (?:correct )?replicas execute (.*)")
def _(t, requests):
    orders = [[command(digest) for _, digest in sorted(executed(t, name).items())] for name in correct(t)]
    return all([one for one in order if one != "no-op"] == requests.split(", then ") for order in orders)


@claim(rf"Each has matching Commit messages from at least {SHARE}")
def _(t, share):
    return all(len(backers(t, name, "Commit", n)) >= count(share) for name in correct(t) for n in executed(t, name))


@claim(r"n1's lie left #1 without a quorum, so (\w+) took over .*|They gave up on the Byzantine n1 and made (\w+) .*")
def _(t, *primaries):
    return "n1" in t.traitors and sent_so_far(t, "NewView", primaries[0] or primaries[1])


@claim(r"\w+ (asks for|starts) view (\d+)")
def _(t, verb, view):
    return any(m.fields["view"] == int(view) for m in sent(t, "NewView" if verb == "starts" else "ViewChange"))


@claim(rf"Its timer has expired|\w+ can hear from {SHARE}")
def _(t, share):
    heard = [name for name in t.running() if not t.cut(name, me(t))]
    return t.event.kind == "timer" and (not share or len(heard) == count(share))


@claim(r"It has (\S+) for sequence number (\d+) from only (\d) of \d replicas")
def _(t, what, sequence, have):
    kind = "Commit" if what == "Commit" else "Prepare"
    return len(backers(t, me(t), kind, sequence)) + (kind == "Prepare") == int(have)


@claim(r"Sequence number (\d+) has not arrived from \w+")
def _(t, sequence):
    return all(m.fields["sequence"] != int(sequence) for m in received(t, me(t), "PrePrepare"))


@claim(rf"It has ViewChange for this view or a later one from {SHARE}")
def _(t, share):
    view = sent(t, "ViewChange")[0].fields["view"]
    return len({m.source for m in received(t, me(t), "ViewChange") if m.fields["view"] >= view}) == count(share)


@claim(r"(All \w+|\w+ of \w+) replicas asked for the view(, and none reported .*| and reported .*)?")
def _(t, share, reports):
    proofs = sent(t, "NewView")[0].fields["proofs"]
    has_reports = any(proof["prepared"] for proof in proofs)
    return len(proofs) == count(share) and (not reports or has_reports == ("none" not in reports))


@claim(rf"\w+ (?:enters|stops being the primary in) view (\d+)|\w+ has shown that {SHARE} asked for this view")
def _(t, view, share):
    fields = got(t).fields.get("new_view", got(t).fields)
    return fields["view"] == int(view) if view else len(fields["proofs"]) == count(share)


@claim(r"(\w+) is Byzantine")
def _(t, name):
    return t.traitors == {name}


@claim("No correct replica has executed a request")
def _(t):
    return not any(replied(t, name) for name in correct(t))


@claim(rf"Correct replicas agree on what they have executed|{NAMES} have executed different requests at .*")
def _(t, who):
    done = {pair for name in correct(t) for pair in executed(t, name).items()}
    return (len(done) > len(dict(done))) == bool(who)


@claim(r"Replicas are waiting for a quorum to start a new view|(\w+) has fallen behind, but is the only one asking .*")
def _(t, name):
    requests = sent_so_far(t, "ViewChange")
    newest = max(m.fields["view"] for m in requests)
    askers = {m.source for m in requests if not name or m.fields["view"] == newest}
    return askers == {name} if name else len(askers | t.traitors) > 1


@claim(r"(.*), so at most two thirds of the replicas are running")
def _(t, why):
    return is_obstacle(t, why) and 3 * len(t.running()) <= 2 * len(t.servers)


class KeepsVotesElsewhere(pbft.Replica):
    def on_start(self):
        super().on_start()
        self.tally = {}

    def on_commit(self, sender, m):
        self.tally.setdefault(m.sequence, set()).add(sender)
        self.slot(m.sequence)
        self.advance(m.sequence)

    def is_committed(self, slot):
        return len(self.tally.get(1, ())) + 1 >= self.quorum


TWO_FACES = pbft.cases.ONE_MORE_NODE.schedule
WRITES = at(10, "request", command="x=1", to="n1")
PRIMARY_CRASHES = [WRITES, at(60, "crash", node="n1"), at(70, "request", command="y=2", to="n2")]
PRIMARY_IS_SILENT = [at(1, "turn_traitor", node="n1", behaviour="silent"), WRITES]
PRIMARY_MISSES_THE_CHANGE = [
    *(at(1, "cut", source="n1", target=name) for name in ("n2", "n3", "n4")),
    *(at(1, "cut", source=name, target="n1") for name in ("n3", "n4", "c1")),
    WRITES,
]


def sized(size, nodes, schedule, until):
    return play(pbft.steps.counting(lambda n, f: size, nodes, clients=2), *schedule, until=until)


@pytest.mark.slow
def test_every_attested_sentence_is_true():
    runs = [
        sized(3, 4, PRIMARY_CRASHES, 900),
        sized(3, 4, PRIMARY_IS_SILENT, 900),
        sized(3, 4, PRIMARY_MISSES_THE_CHANGE, 900),
        sized(3, 4, [at(1, "link", source="n1", target="n4", latency=50), WRITES], 100),
        sized(4, 4, [at(1, "crash", node="n4"), WRITES], 300),
        sized(4, 5, TWO_FACES, 400),
        sized(3, 5, TWO_FACES, 100),
        play(pbft.cluster(4, server=KeepsVotesElsewhere), WRITES, until=100),
    ]
    check_tellers(TELLERS, runs, CLAIMS)


@pytest.mark.parametrize("schedule", [PRIMARY_CRASHES, PRIMARY_IS_SILENT, PRIMARY_MISSES_THE_CHANGE, TWO_FACES])
def test_pbft_speaks_of_primaries_and_views(schedule):
    said = words(play(pbft.cluster(5, clients=2), *schedule, until=900))
    assert "starts view 1" in said
    assert re.findall(r".*\b(?:leader|term|elect\w*|follow\w*)\b.*", said) == []


TRUE_WITH_LESS = [
    r"Each has matching Commit messages from at least four of five replicas",
    r"n\d says \w=\d, but n\d received \w=\d",
    r"Five servers start|n1 is Byzantine|No correct replica has executed a request",
    r"They gave up on the Byzantine n1 and made n2 their primary",
]


@pytest.mark.slow
def test_a_hidden_attribute_makes_no_sentence_false():
    run = play(pbft.cluster(5, clients=2), *TWO_FACES, until=300)
    assert changed_by_hiding(run, TRUE_WITH_LESS, also=["replies"]) == []

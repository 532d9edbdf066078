"""The claims of the sentences about a single decree of Paxos, for proposers and acceptors on separate nodes."""

from tests.truth.attested import Claims, got, received, sent
from tests.truth.replica_words import NAMES, before, is_obstacle, me, names, number, sent_so_far

CLAIMS = Claims()
claim = CLAIMS.of
BALLOT = r"ballot (\d+\.\w+)"


def ballot(text):
    counter, proposer = text.split(".")
    return [int(counter), proposer]


def under(messages, wanted):
    return [m for m in messages if m.fields.get("ballot") == wanted]


def acceptors(t):
    return [name for name in t.servers if name.startswith("a")]


def votes(t, acceptor):
    """Return the (ballot, value) of each `Accepted` that an acceptor has sent."""
    asked = received(t, acceptor, "Accept")
    replies = sent_so_far(t, "Accepted", acceptor)
    return [(m.fields["ballot"], m.fields["value"]) for reply in replies for m in under(asked, reply.fields["ballot"])]


def chosen(t):
    cast = {name: votes(t, name) for name in acceptors(t)}
    proposals = [proposal for own in cast.values() for proposal in own]
    return [one for one in proposals if 2 * sum(one in own for own in cast.values()) > len(cast)]


def chosen_values(t):
    return {value for _, value in chosen(t)}


def promised(t):
    return [m.fields["ballot"] for m in sent_so_far(t, "Promise", me(t))]


def reports(t, proposer, wanted):
    """Return the promises that a proposer had when it first proposed under a ballot."""
    first = under(sent_so_far(t, "Accept", proposer), wanted)[0]
    promises = under(received(t, proposer, "Promise"), wanted)
    return {m.source: m.fields for m in promises if m.end_event <= first.sent_event}


def proposal(t):
    return sent(t, "Accept")[-1].fields


def own_reports(t):
    return reports(t, me(t), proposal(t)["ballot"])


def is_highest(found, who, value):
    highest = max(fields["accepted_ballot"] for fields in found.values() if fields["accepted_ballot"])
    return (found[who]["accepted_ballot"], found[who]["accepted_value"]) == (highest, value)


def none_reported(t):
    return all(fields["accepted_ballot"] is None for fields in own_reports(t).values())


def confirmers(t):
    return {m.source for m in under(received(t, me(t), "Accepted"), got(t).fields["ballot"])}


def is_asked_for(t, name, value):
    return value in [m.fields["command"] for m in received(t, name, "ClientRequest")] or t.get(name, "wish") == value


def announces(t, name, value):
    told = [m.fields["value"] for m in sent_so_far(t, "Chosen", name)]
    told += [m.fields["result"] for m in sent_so_far(t, "ClientReply", name)]
    return value in [*told, t.get(name, "chosen")]


# ---- acceptors


@claim(rf"\w+ promises {BALLOT}")
def _(t, text):
    return under(sent(t, "Promise"), ballot(text))


@claim(rf"\w+ sends (\w+) for {BALLOT}")
def _(t, kind, text):
    return any(m.fields.get("ballot", ballot(text)) == ballot(text) for m in sent(t, kind))


@claim(rf"(\w+)'s (\w+) was for {BALLOT}")
def _(t, source, kind, text):
    return (got(t).source, got(t).type, got(t).fields["ballot"]) == (source, kind, ballot(text))


@claim(rf"\w+ does not reply to {BALLOT}")
def _(t, text):
    return got(t).fields["ballot"] == ballot(text) and all(m.target != got(t).source for m in sent(t))


@claim(r"\w+ rejects (\w+)'s \w+")
def _(t, source):
    later = [m for m in t.trace.messages if (m.source, m.target) == (me(t), source) and m.sent_event >= t.event.id]
    return not under(later, got(t).fields["ballot"])


@claim(r"\w+ accepts \w+'s (\w+)( despite its promise)?")
def _(t, what, despite):
    is_answered = under(sent(t, "Promise" if what == "Prepare" else "Accepted"), got(t).fields["ballot"])
    return is_answered and (not despite or max(promised(t)) > got(t).fields["ballot"])


@claim(rf"\w+ accepts (\w+) under {BALLOT}")
def _(t, value, text):
    return got(t).fields == {"ballot": ballot(text), "value": value} and under(sent(t, "Accepted"), ballot(text))


@claim(rf"It (?:accepts even though it )?(?:has )?(promised|accepted) {BALLOT}(?:, which is higher(?: than .*)?)?")
def _(t, verb, text):
    earlier = promised(t) if verb == "promised" else [accepted for accepted, _ in votes(t, me(t))]
    return ballot(text) in earlier and ballot(text) > got(t).fields["ballot"]


@claim("It has not promised a higher ballot|It must now reject all lower ballots")
def _(t):
    return all(earlier <= got(t).fields["ballot"] for earlier in promised(t))


@claim("It has no accepted value to report")
def _(t):
    return not votes(t, me(t))


@claim(rf"It reports (\w+)(, which it accepted under| with) {BALLOT}")
def _(t, value, how, text):
    told = sent(t, "Promise")[0].fields
    is_reported = (told["accepted_ballot"], told["accepted_value"]) == (ballot(text), value)
    return is_reported and (how == " with" or (ballot(text), value) in votes(t, me(t)))


@claim(r"\w+ sends \w+ a false report")
def _(t):
    told = sent(t, "Promise")[0].fields
    return (told["accepted_ballot"], told["accepted_value"]) != votes(t, me(t))[-1]


@claim(r"It has accepted (\w+), but its promise reports (no value|\w+)")
def _(t, value, reported):
    return (
        votes(t, me(t))[-1][1] == value and (sent(t, "Promise")[0].fields["accepted_value"] or "no value") == reported
    )


@claim(rf"It accepted (\w+) under {BALLOT}, but reports {BALLOT}")
def _(t, value, text, reported):
    told = sent(t, "Promise")[0].fields["accepted_ballot"]
    return votes(t, me(t))[-1] == (ballot(text), value) and told == ballot(reported)


@claim(r"It had accepted (\w+) under the same ballot")
def _(t, value):
    return (got(t).fields["ballot"], value) in votes(t, me(t))


@claim(r"But its accepted_value is (\w+)")
def _(t, value):
    return t.get(me(t), "accepted_value") == value != got(t).fields["value"]


@claim(r"(\w+) proposed (\w+) even though (\w+)'s promise reported (\w+)")
def _(t, proposer, value, who, reported):
    return got(t).fields["value"] == value and is_highest(reports(t, proposer, got(t).fields["ballot"]), who, reported)


@claim(r"\w+ restarts")
def _(t):
    return t.event.kind == "restart"


@claim(rf"It remembers promising {BALLOT}")
def _(t, text):
    return t.get(me(t), "promised") == ballot(text) == max(promised(t))


@claim("It has forgotten (.*)")
def _(t, what):
    lost = [name for name in ("promised", "accepted_value") if t.get(me(t), name) != before(t, me(t), name)]
    return what == " and ".join({"promised": "its promise"}.get(name, "its accepted value") for name in lost)


# ---- proposers


@claim(rf"\w+ (starts|tries again with) {BALLOT}")
def _(t, verb, text):
    is_first = len(sent_so_far(t, "Prepare", me(t))) == len(sent(t, "Prepare"))
    return under(sent(t, "Prepare"), ballot(text)) and (verb == "starts" or not is_first)


@claim("It asks (?:the acceptors )?for promises")
def _(t):
    return sent(t, "Prepare")


@claim(r"Its own value is (\w+)")
def _(t, value):
    return is_asked_for(t, me(t), value)


def previous_is_chosen(t):
    previous = [m for m in sent_so_far(t, "Prepare", me(t)) if m not in sent(t)][-1]
    return previous.fields["ballot"] in [accepted for accepted, _ in chosen(t)]


claim("A majority has already accepted its previous ballot")(previous_is_chosen)


@claim("It timed out before its previous ballot succeeded|Its last ballot did not succeed, and (.*)")
def _(t, why):
    return not previous_is_chosen(t) and (is_obstacle(t, why) if why else t.event.kind == "timer")


@claim(r"It has just received a message from (\w+)")
def _(t, source):
    return got(t).source == source


@claim(rf"\w+ has (\w+) promises? for {BALLOT}")
def _(t, count, text):
    return len({m.source for m in under(received(t, me(t), "Promise"), ballot(text))}) == number(count)


@claim(rf"(\w+) reports (?:no accepted value|that it has accepted (\w+) under {BALLOT})")
def _(t, source, value, text):
    told = got(t).source, got(t).fields["accepted_value"], got(t).fields["accepted_ballot"]
    return told == (source, value, text and ballot(text))


@claim(r"\w+ receives a promise from (\w+)")
def _(t, source):
    return (got(t).type, got(t).source) == ("Promise", source)


@claim(rf"The promise is for {BALLOT}")
def _(t, text):
    return got(t).fields["ballot"] == ballot(text)


@claim("The promise is a duplicate or has arrived too late")
def _(t):
    own = got(t).fields["ballot"]
    copies = [m for m in under(received(t, me(t), "Promise"), own) if m.source == got(t).source]
    is_outdated = any(m.fields["ballot"] > own for m in sent_so_far(t, "Prepare", me(t)))
    return copies[1:] or is_outdated or under(sent_so_far(t, "Accept", me(t)), own) or t.get(me(t), "chosen")


@claim(rf"\w+ proposes (\w+)(?: under {BALLOT})?")
def _(t, value, text):
    return proposal(t)["value"] == value and (not text or proposal(t)["ballot"] == ballot(text))


@claim(r"\w+ proposes (\w+), although (\w+) reported (\w+)")
def _(t, value, who, reported):
    return proposal(t)["value"] == value != reported and is_highest(own_reports(t), who, reported)


@claim(r"It has also proposed (\w+) under this ballot")
def _(t, value):
    values = [m.fields["value"] for m in under(sent_so_far(t, "Accept", me(t)), proposal(t)["ballot"])]
    return value in values and value != proposal(t)["value"]


@claim(r"(\w+) reported (\w+), which may already have been chosen")
def _(t, who, value):
    return is_highest(own_reports(t), who, value) and proposal(t)["value"] == value


@claim(
    r"(?:It does so although |It wanted (\w+), but |More promises report (\w+), but )?"
    r"(\w+) reported (\w+) with the highest ballot"
)
def _(t, wish, commonest, who, value):
    values = [fields["accepted_value"] for fields in own_reports(t).values()]
    is_common = not commonest or values.count(commonest) > values.count(value)
    return is_highest(own_reports(t), who, value) and is_common and (not wish or is_asked_for(t, me(t), wish))


@claim(r"It should adopt (\w+), since (\w+)'s report has the highest ballot")
def _(t, value, who):
    return is_highest(own_reports(t), who, value) and proposal(t)["value"] != value


@claim("It has no promise for this ballot")
def _(t):
    return not own_reports(t)


@claim("No promise reported a value, and this is not its own value either")
def _(t):
    return none_reported(t) and not is_asked_for(t, me(t), proposal(t)["value"])


@claim(r"It has (?:enough promises and|only (\w+) promises?, but) proposes (its own|a) value")
def _(t, count, whose):
    has = len(own_reports(t))
    is_counted = has == number(count) if count else 2 * has > len(acceptors(t))
    return is_counted and none_reported(t) and (whose == "a" or is_asked_for(t, me(t), proposal(t)["value"]))


@claim(rf"It has (?:promises|a promise) from {NAMES}, and no value was reported")
def _(t, who):
    return names(who) == set(own_reports(t)) and none_reported(t)


@claim(r"\w+ learns that (\w+) accepted (\w+)")
def _(t, source, value):
    return got(t).source == source and (got(t).fields["ballot"], value) in votes(t, source)


@claim(rf"(?:So far, it has received|It has) (\w+) acceptances? for {BALLOT}")
def _(t, count, text):
    return len(confirmers(t)) == number(count) and got(t).fields["ballot"] == ballot(text)


@claim(rf"{NAMES} ha(?:s|ve) confirmed {BALLOT}")
def _(t, who, text):
    return confirmers(t) == names(who) and got(t).fields["ballot"] == ballot(text)


@claim(rf"It has Accepted for \w+ only from {NAMES}, which is no majority")
def _(t, who):
    return confirmers(t) == names(who) and 2 * len(confirmers(t)) <= len(acceptors(t))


@claim(rf"(\w+) was accepted by {NAMES}, which form a majority")
def _(t, value, who):
    have_voted = all((got(t).fields["ballot"], value) in votes(t, name) for name in names(who))
    return have_voted and 2 * len(names(who)) > len(acceptors(t))


@claim(r"(\w+) (?:marks|treats) (\w+) as chosen(, although no majority has accepted it in any ballot)?")
def _(t, name, value, is_mistaken):
    return announces(t, name, value) and not (is_mistaken and value in chosen_values(t))


@claim("No majority has accepted it in any ballot")
def _(t):
    return t.headline.split()[2] not in chosen_values(t)


@claim(r"(\w+) (?:learns that|wanted (\w+), but) (\w+) is chosen")
def _(t, name, wish, value):
    return value in chosen_values(t) and announces(t, name, value) and (not wish or is_asked_for(t, name, wish))


@claim("From now on, no other value may be chosen")
def _(t):
    return chosen(t)


@claim(r"(\w+)'s promise reported (\w+), so (\w+) proposed \2 instead")
def _(t, who, value, proposer):
    return is_highest(reports(t, proposer, got(t).fields["ballot"]), who, value)


@claim(rf"(\w+) rejected (\w+)'s (\w+) because it had already promised {BALLOT}")
def _(t, acceptor, rival, value, text):
    asked = [m.fields for m in received(t, acceptor, "Accept") if (m.source, m.fields["value"]) == (rival, value)]
    is_rejected = any((fields["ballot"], value) not in votes(t, acceptor) for fields in asked)
    return is_rejected and under(sent_so_far(t, "Promise", acceptor), ballot(text))


# ---- situations


@claim("No ballot has been accepted by a majority yet")
def _(t):
    return not chosen(t)


@claim(r"A majority has accepted (\w+)(, the only value chosen)?")
def _(t, value, is_only):
    return chosen_values(t) == {value} if is_only else value in chosen_values(t)


@claim(r"One majority has accepted (\w+), and another has accepted (\w+)")
def _(t, first, second):
    return {first, second} <= chosen_values(t)


@claim(r"(\w+) and (\w+) keep outbidding each other, so nothing is chosen")
def _(t, *rivals):
    ballots = [{m.fields["ballot"][0] for m in sent_so_far(t, "Prepare", name)} for name in rivals]
    return not chosen(t) and all(ballots) and any(len(own) > 1 for own in ballots)


@claim(r".*, so (\w+) cannot reach a majority of the acceptors")
def _(t, name):
    return 2 * len({*t.reach(name)} & {*acceptors(t)}) <= len(acceptors(t))

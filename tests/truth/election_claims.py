"""The claims of the attested sentences about elections."""

import re
from collections import Counter

from tests.truth.attested import got, received, sent
from tests.truth.raft_truth import (
    CLAUSE,
    NODE,
    TERM,
    before,
    choices,
    claims,
    from_to,
    has_majority,
    holds_clause,
    is_term,
    leaders,
    leads,
    me,
    reaches_majority,
    recency,
    replies,
    request_of,
    states,
    votes_of,
    won_at,
)

# ---- rules, which say nothing about the run


@claims.of(
    r"A server may vote for only one candidate per term|A term must never have more than one leader"
    r"|Only the highest number should make it all the way round the ring|The reply does not say why"
    r"|Each of the other servers has to find this out too"
)
def rule(truth):
    return True


# ---- triggers


@claims.of(rf"It (?:has just received|becomes a candidate after receiving) a message from {NODE}")
@claims.of(rf"It learns this from {NODE}")
def trigger(truth, sender):
    return got(truth).source == sender


@claims.of(r"Its timer expired|It timed out before it could win the previous election")
def timer(truth):
    return truth.event.kind == "timer"


@claims.of(r"Its timer was forced to expire early")
def forced(truth):
    return truth.trace.events[truth.event.cause].kind == "timeout"


@claims.of(rf"{NODE}'s message carries term (\d+), which is newer than n\d's own")
def carries(truth, sender, term):
    return got(truth).source == sender and got(truth).fields["term"] == int(term) > before(truth, "term")


# ---- standing


@claims.of(rf"{NODE} (?:starts an election|joins the election|tries again){TERM}")
def stands(truth, node, term):
    at_start = truth.event.kind == "start"
    messages = [m for m in truth.trace.messages if (m.source, m.sent_us) == (node, 0)] if at_start else sent(truth)
    return messages and truth.get(node, "role") == "candidate" and is_term(truth, node, term)


@claims.of(r"(n\d(?:(?:,| and) n\d)+) each start an election")
def all_stand(truth, names):
    return all(stands(truth, node, None) for node in re.findall(NODE, names))


@claims.of(r"(?:Three|Five) servers start without a leader")
def no_leader_yet(truth):
    return not leaders(truth)


@claims.of(
    rf"{NODE} is a candidate{TERM} too(?:, so the votes may be split|, but (?:(n\d) cannot"
    r"|(neither) can) get a majority)?"
)
def rival(truth, node, term, hopeless, neither):
    without = [me(truth), node] if neither else [hopeless] if hopeless else []
    stands_too = truth.get(node, "role") == "candidate" and is_term(truth, node, term)
    return stands_too and not any(reaches_majority(truth, name) for name in without)


@claims.of(rf"(?:There is no leader|{CLAUSE}), and n\d's timer expired( first)?")
def times_out(truth, clause, first):
    event = truth.event
    others = [e for e in truth.trace.events[event.cause : event.id] if (e.kind, e.detail) == ("timer", event.detail)]
    is_first = all(other.node == event.node for other in others)
    return timer(truth) and (is_first or not first) and (holds_clause(truth, clause) if clause else not leaders(truth))


@claims.of(rf"{NODE} is (no longer|not) leader, and n\d's timer expired")
def former_leader(truth, node, how):
    return timer(truth) and not leads(truth, node) and (how == "not" or won_at(truth, node))


@claims.of(r"It was leader itself when its timer expired")
def leader_stands(truth):
    return timer(truth) and before(truth, "role") == "leader"


@claims.of(rf"{NODE}'s latest message arrived (\d+) ms ago, yet n\d's timer expired")
def ignored_heartbeat(truth, leader, ms):
    return (truth.event.time_us - from_to(truth, leader, me(truth))[-1].end_us) // 1000 == int(ms)


@claims.of(rf"No message that {NODE} sent as leader arrived while n\d's timer was running")
def silence(truth, leader):
    arrived = [m for m in from_to(truth, leader, me(truth)) if m.end_event > truth.event.cause]
    return leads(truth, leader) and not any(m.sent_event >= won_at(truth, leader) for m in arrived)


@claims.of(rf"{NODE}'s heartbeats cannot reach {NODE}, and n\d's timer expired")
def cut_off(truth, leader, node):
    return timer(truth) and truth.cut(leader, node)


@claims.of(r"It (can reach only .*|cannot reach any other server), so it cannot get a majority")
def minority(truth, whom, node=None):
    node = node or me(truth)
    return set(truth.reach(node)) == {node, *re.findall(NODE, whom)} and not reaches_majority(truth, node)


@claims.of(r"Its timer expired after (\d+) ms, when it had only (\d) of (\d) votes")
def waited(truth, ms, votes, total):
    set_us = before(truth, f"@{truth.event.detail}")[0]
    has_votes = votes_of(truth, before(truth, "term")) == int(votes)
    return (truth.event.time_us - set_us) // 1000 == int(ms) and has_votes and 2 * int(votes) <= int(total)


@claims.of(r"It did not become leader, although it had (\d) of (\d) votes")
def missed_victory(truth, votes, total):
    return votes_of(truth, before(truth, "term")) == int(votes) and before(truth, "role") == "candidate"


# ---- voters


@claims.of(rf"n\d votes for {NODE}{TERM}")
def votes(truth, candidate, term):
    return (
        got(truth).source == candidate and replies(truth) == {True} and term in (None, str(got(truth).fields["term"]))
    )


@claims.of(rf"n\d records a vote for {NODE}{TERM}")
def records(truth, candidate, term):
    return truth.get(me(truth), "voted_for") == candidate and is_term(truth, me(truth), term)


@claims.of(r"n\d (?:votes twice|records a second vote) in term (\d+)")
def twice(truth, term):
    earlier = [vote for _, now, vote in states(truth, me(truth), "term", "voted_for") if now == int(term)]
    return (
        len(
            {*choices(truth, me(truth), int(term)), got(truth).source}
            if True in replies(truth)
            else {*earlier} - {None}
        )
        > 1
    )


@claims.of(rf"It has already voted for {NODE} and now votes for {NODE}")
def second_vote(truth, first, second):
    return first in choices(truth, me(truth), got(truth).fields["term"]) and votes(truth, second, None)


@claims.of(rf"It changes voted_for to {NODE}, after {NODE} in the same term")
def second_record(truth, second, first):
    earlier = [(term, vote) for _, term, vote in states(truth, me(truth), "term", "voted_for")]
    return (truth.get(me(truth), "term"), first) in earlier and records(truth, second, None)


@claims.of(rf"Its vote for {NODE} applied only to term (\d+)")
def earlier_vote(truth, candidate, term):
    if replies(truth) == {True}:
        return candidate in choices(truth, me(truth), int(term))
    return (before(truth, "voted_for"), before(truth, "term")) == (candidate, int(term))


@claims.of(r"However, its reply is a refusal")
def refuses(truth):
    return replies(truth) == {False}


@claims.of(r"Its reply grants the vote, but voted_for is (\w+)")
def unrecorded(truth, value):
    return replies(truth) == {True} and str(truth.get(me(truth), "voted_for")) == value


@claims.of(r"It grants its vote although it is already in term (\d+)")
def stale_vote(truth, term):
    return replies(truth) == {True} and got(truth).fields["term"] < int(term) == truth.get(me(truth), "term")


@claims.of(rf"(It grants its vote although its|Its) own log is more up to date than {NODE}'s")
def own_log_is_newer(truth, subject, candidate):
    return recency(truth, me(truth)) > recency(truth, candidate) and (subject == "Its" or replies(truth) == {True})


@claims.of(rf"{NODE}'s log is at least as up to date as {NODE}'s")
def up_to_date(truth, candidate, voter):
    return recency(truth, candidate) >= recency(truth, voter)


@claims.of(rf"{NODE}'s log is more up to date than {NODE}'s, so n\d must refuse")
def newer_log(truth, voter, candidate):
    return recency(truth, voter) > recency(truth, candidate)


@claims.of(rf"{NODE} is a candidate, but {NODE}'s log is more up to date")
def weak_candidate(truth, candidate, voter):
    return truth.get(candidate, "role") == "candidate" and newer_log(truth, voter, candidate)


@claims.of(r"n\d moves to term (\d+)( without voting)?")
def moves(truth, term, without):
    return before(truth, "term") < int(term) == truth.get(me(truth), "term") and (not without or refuses(truth))


@claims.of(rf"n\d follows {NODE} in term (\d+)")
def follows(truth, leader, term):
    return truth.get(me(truth), "leader") == leader and moves(truth, term, None)


@claims.of(rf"{NODE} has not voted in term (\d+), and {NODE}'s log is at least as up to date")
def has_not_voted(truth, voter, term, candidate):
    return not choices(truth, voter, int(term)) and up_to_date(truth, candidate, voter)


@claims.of(rf"{NODE} (?:has already|had) voted for (n\d|itself) in term (\d+)")
def has_voted(truth, voter, choice, term):
    return choice.replace("itself", voter) in choices(truth, voter, int(term))


@claims.of(rf"{NODE} is also a candidate and has voted for itself")
def rival_voter(truth, voter):
    return truth.get(voter, "role") == "candidate" and voter in choices(truth, voter, truth.get(voter, "term"))


# ---- candidates


@claims.of(rf"{NODE} denies n\d its vote{TERM}")
def denies(truth, voter, term):
    vote = got(truth)
    terms = vote.fields["term"], request_of(truth, vote).fields["term"]
    return vote.source == voter and vote.fields["granted"] is False and (term is None or int(term) in terms)


@claims.of(r"This is a reply to an earlier request, from term (\d+)")
def late_reply(truth, term):
    return request_of(truth, got(truth)).fields["term"] == int(term) < truth.get(me(truth), "term")


@claims.of(r"n\d has (\d) of (\d) votes for term (\d+)")
def has_votes(truth, votes, total, term):
    return votes_of(truth, int(term)) == int(votes) and int(total) == len(truth.servers)


@claims.of(r"n\d wins term (\d+) with (\d) of (\d) votes")
def wins(truth, term, votes, total):
    return becomes_leader(truth, term) and has_votes(truth, votes, total, term)


@claims.of(rf"n\d becomes leader{TERM}")
def becomes_leader(truth, term):
    return won_at(truth, me(truth)) == truth.event.id and is_term(truth, me(truth), term)


@claims.of(r"It is waiting for more votes(, but it cannot reach a majority)?")
def waits(truth, hopeless):
    is_short = truth.get(me(truth), "role") == "candidate" and not has_majority(truth)
    return is_short and bool(hopeless) != reaches_majority(truth, me(truth))


@claims.of(r"That is a majority, but it is still a candidate")
def hesitates(truth):
    return has_majority(truth) and truth.get(me(truth), "role") == "candidate"


@claims.of(r"That is not a majority, so another server could win this term too")
def too_few(truth):
    return not has_majority(truth)


@claims.of(r"Any two majorities share a server, so no other candidate may win term \d+")
def overlap(truth):
    return has_majority(truth)


def has_won(truth, node, term):
    return any((role, now) == ("leader", term) for _, role, now in states(truth, node, "role", "term"))


@claims.of(rf"That is a majority, but {NODE} has won term (\d+) before")
def second_winner(truth, node, term):
    return has_majority(truth) and has_won(truth, node, int(term))


@claims.of(r"It is the only server, so its own vote is a majority")
def alone(truth):
    return len(truth.servers) == 1


@claims.of(r"The votes in term (\d+) were split, and nobody won it")
def split(truth, term):
    def recorded(node):
        return [vote for _, now, vote in states(truth, node, "term", "voted_for") if now == int(term) and vote]

    first = [(choices(truth, node, int(term)) or recorded(node))[0] for node in truth.servers]
    has_winner = any(has_won(truth, node, int(term)) for node in truth.servers)
    return 2 * max(Counter(first).values()) <= len(first) and not has_winner


@claims.of(rf"The other servers do not know this yet, and {CLAUSE}")
def unheard(truth, clause):
    return holds_clause(truth, clause)


@claims.of(r"The other running servers already regard it as their leader")
def regarded(truth):
    return all(truth.get(node, "leader") == me(truth) for node in truth.running() if node != me(truth))


# ---- giving way


@claims.of(r"n\d (steps down|gives up|abandons its election)(?: (on seeing|and moves to) term (\d+))?")
def yields(truth, does, how, term):
    role = "leader" if does == "steps down" else "candidate"
    has_left = before(truth, "role") == role != truth.get(me(truth), "role") and is_term(truth, me(truth), term)
    return has_left and (how != "on seeing" or got(truth).fields["term"] == int(term))


@claims.of(rf"n\d gives up: {NODE} is leader{TERM}")
def gives_way(truth, leader, term):
    return yields(truth, "gives up", None, None) and leads(truth, leader) and is_term(truth, leader, term)


@claims.of(rf"n\d has learned that {NODE} has won the election")
def learned(truth, leader):
    return truth.get(me(truth), "leader") == leader and leads(truth, leader)


@claims.of(rf"It believes that {NODE} is leader, but .*")
def mistaken(truth, leader):
    return truth.get(me(truth), "leader") == leader and not leads(truth, leader)


# ---- the ring


@claims.of(r"n\d (passes on|replaces|does not pass on) the (higher|lower) number (\d+)(?: with (\d+))?")
def passes(truth, does, size, number, other):
    numbers = [str(m.fields["number"]) for m in sent(truth, "Election")]
    is_sent = {"passes on": number in numbers, "replaces": numbers[:1] == [other], "does not pass on": not numbers}
    is_higher = int(number) > truth.get(me(truth), "number")
    return got(truth).fields["number"] == int(number) and is_sent[does] and is_higher == (size == "higher")


@claims.of(r"n\d's own number (\d+) has travelled all the way round the ring")
def round_trip(truth, number):
    def has_carried(node):
        return any(m.fields["number"] == int(number) for m in received(truth, node, "Election"))

    return all(map(has_carried, truth.servers)) and truth.get(me(truth), "number") == int(number)


# ---- lulls and situations


@claims.of(rf"{NODE} is leader{TERM}")
def is_leader(truth, node, term):
    return leads(truth, node) and is_term(truth, node, term)


@claims.of(rf"{NODE} and {NODE} (?:are both leaders{TERM}|both believe they are leader)")
def both_lead(truth, first, second, term):
    return is_leader(truth, first, term) and is_leader(truth, second, term)


@claims.of(r"Each of them believes that it is leader")
def several_lead(truth):
    return len(leaders(truth)) > 1


@claims.of(r"No other running server is leader")
def sole_leader(truth):
    return len(leaders(truth)) == 1


@claims.of(r"But it cannot reach a majority")
def isolated(truth):
    return not reaches_majority(truth, leaders(truth)[0])


@claims.of(r"Every server that it can reach is following it")
def followed(truth):
    (leader,) = leaders(truth)
    return all(truth.get(node, "leader") == leader for node in truth.reach(leader))


@claims.of(r"Its latest message has reset the election timer of each server it reaches")
def resets(truth):
    (leader,) = leaders(truth)
    steps = [
        truth.trace.events[from_to(truth, leader, node)[-1].end_event] for node in {*truth.reach(leader)} - {leader}
    ]
    return all(any(change[0] == "@election" and change[1] for change in step.patch) for step in steps)


@claims.of(rf"{NODE} (has|has not) heard from {NODE} since n\d won")
def has_heard(truth, stale, has, new):
    return any(m.sent_event >= won_at(truth, new) for m in from_to(truth, new, stale)) == (has == "has")


@claims.of(rf"{NODE} is still leader{TERM}, but it (can reach only .*|cannot reach any other server)")
def stale_leader(truth, node, term, whom):
    return is_leader(truth, node, term) and minority(truth, whom, node)


@claims.of(
    rf"(?:{CLAUSE}, and t|T)here is no leader(?:, and (no server can reach a majority|candidates keep timing .*))?"
)
def leaderless(truth, clause, remark):
    if remark == "no server can reach a majority" and any(reaches_majority(truth, node) for node in truth.servers):
        return False
    return not leaders(truth) and (not clause or holds_clause(truth, clause))


@claims.of(rf"{CLAUSE}, so (no server can|n\d cannot) reach a majority")
def no_majority(truth, clause, who):
    nodes = re.findall(NODE, who) or truth.servers
    return holds_clause(truth, clause) and not any(reaches_majority(truth, node) for node in nodes)


@claims.of(rf"{CLAUSE}, (?:and|but) {NODE} is leader( and can reach a majority)?")
def leads_despite(truth, clause, node, majority):
    return holds_clause(truth, clause) and leads(truth, node) and (not majority or reaches_majority(truth, node))


@claims.of(rf"{NODE} is leader and can reach all the others")
def reaches_all(truth, node):
    return leads(truth, node) and truth.reach(node) == truth.servers


@claims.of(rf"{NODE} is leader, and all running servers know it")
def known(truth, leader):
    return leads(truth, leader) and all(truth.get(node, "leader") == leader for node in truth.running())


@claims.of(rf"The leader, {NODE}, is paused")
def paused(truth, node):
    return leads(truth, node) and not truth.up(node)


@claims.of(rf"{NODE} is the new leader, but {NODE} believes it is still leader")
def succession(truth, new, old):
    return both_lead(truth, new, old, None) and truth.get(new, "term") > truth.get(old, "term")


@claims.of(rf"{NODE} believes it is still leader, but (has no majority|is paused)")
def deposed(truth, node, why):
    return leads(truth, node) and not reaches_majority(truth, node) and truth.up(node) == (why == "has no majority")


@claims.of(rf"{CLAUSE}, so no message can get round the ring")
def broken_ring(truth, clause):
    return holds_clause(truth, clause)

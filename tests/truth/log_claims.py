"""The claims of the attested sentences about replicated logs."""

import re

from tests.truth.attested import got, received, sent
from tests.truth.election_claims import becomes_leader
from tests.truth.raft_truth import (
    COMMAND,
    COMMANDS,
    COPIES,
    NODE,
    NUMBERS,
    SPAN,
    TERM,
    are_named,
    before,
    bounds,
    claims,
    commands,
    commits,
    committed,
    has_majority,
    holders,
    is_safe,
    is_term,
    kept,
    leaders,
    leads,
    log,
    lost,
    me,
    newly_committed,
    reaches_majority,
    recency,
    replies,
    subject,
)


@claims.of(
    r"(?:It|Entry \d+) is safe only once a majority (?:of the \w+ servers hold it|holds it, and (n\d) cannot reach one)"
)
def needs(truth, isolated):
    return bool(isolated) != reaches_majority(truth, me(truth))


@claims.of(r"It is the only server, so it does not wait for other copies")
def alone(truth):
    return len(truth.servers) == 1


@claims.of(r"Committing this empty entry tells a new leader what is committed")
def no_op(truth):
    return commands(newly_committed(truth))[-1] == "no-op"


# ---- appending


@claims.of(rf"n\d appends {SPAN}(?: of term (\d+))?")
def appends(truth, only, first, last, term):
    entries = log(truth)
    return bounds(only, first, last) == (kept(truth)[1] + 1, len(entries)) and term in (None, str(entries[-1][0]))


@claims.of(
    rf"(?:c\d (retries), and )?n\d appends {COMMAND}(?: at index (\d+)|(, but has no majority)"
    r"| (a second time)| (despite) a mismatch)?"
)
def appends_command(truth, retries, command, index, isolated, again, despite):
    entries = log(truth)
    is_new = entries[-1][1] == command and kept(truth)[1] < len(entries) and index in (None, str(len(entries)))
    return (
        is_new
        and (not retries or is_retry(truth))
        and (not isolated or not reaches_majority(truth, me(truth)))
        and (not again or entries[-1][1:] in [entry[1:] for entry in entries[:-1]])
        and (not despite or mismatches(truth))
    )


def is_retry(truth):
    requests = [m for node in truth.servers for m in received(truth, node, "ClientRequest")]
    return sum((m.source, m.fields) == (got(truth).source, got(truth).fields) for m in requests) > 1


@claims.of(r"(c\d)'s request is already in committed entry (\d+)")
def already_committed(truth, client, index):
    request = client, got(truth).fields["number"]
    return any(place == int(index) and entry[2:] == request for place, entry in committed(truth))


@claims.of(rf"n\d catches up(?: by appending {COMMANDS})?")
def catches_up(truth, names):
    return not names or are_named(log(truth)[kept(truth)[1] :], names)


@claims.of(rf"Its log matches {NODE}'s up to the preceding entry")
def matches(truth, sender):
    same = kept(truth)[1]
    return log(truth)[:same] == log(truth, sender)[:same]


@claims.of(
    rf"{COPIES}(, so a later leader may lack it|, so every later leader must keep it"
    r"|, and a majority is enough|, which is from term \d+)?"
)
def copies(truth, who, remark):
    index = subject(truth)
    count = next(NUMBERS[word] for word in who.lower().split() if word in NUMBERS)
    term = log(truth)[index - 1][0]
    follows = {
        ", so a later leader may lack it": not is_safe(truth, index),
        ", so every later leader must keep it": is_safe(truth, index) and is_term(truth, me(truth), term),
        ", and a majority is enough": is_safe(truth, index) and is_term(truth, me(truth), term),
        f", which is from term {term}": True,
        None: True,
    }
    return holders(truth, index) == count and follows[remark]


@claims.of(r"That is (not )?a majority")
def majority(truth, negated):
    return bool(negated) != (has_majority(truth) if " wins " in truth.headline else is_safe(truth, subject(truth)))


@claims.of(r"A majority holds (?:it|entry \d+), but as an old-term entry it is not yet safe")
def old_copy(truth):
    index, entry = subject(truth), log(truth)[-1]
    return is_safe(truth, index) and entry[0] < truth.get(me(truth), "term") and (index, entry) not in committed(truth)


# ---- discarding


@claims.of(rf"n\d discards {SPAN}(?: of term (\d+))?")
def discards(truth, only, first, last, term):
    gone = lost(truth)
    return bounds(only, first, last) == (gone[0][0], gone[-1][0]) and term in (None, str(gone[0][1][0]))


@claims.of(
    rf"(?:n\d discards(?: its)?|(A shorter message) makes n\d delete) (?:{COMMANDS}"
    r"(?: from term (\d+))?|the end of its log)"
)
def discards_commands(truth, shorter, names, term):
    gone = [entry for _, entry in lost(truth)]
    if shorter and got(truth).fields["prev_index"] + len(got(truth).fields["entries"]) != len(log(truth)):
        return False
    return gone and (not names or are_named(gone, names)) and term in (None, str(gone[0][0]))


@claims.of(rf"It discards {COMMANDS}, which (?:was|were) never committed")
def discards_uncommitted(truth, names):
    return discards_commands(truth, None, names, None) and never_committed(truth)


@claims.of(r"(?:It was|They were) never committed(?:, and .*)?|(?:It has|They have) not been committed so far")
def never_committed(truth):
    return truth.get(me(truth), "commit_index") is not None and not set(lost(truth)) & set(committed(truth))


@claims.of(rf"(?:.* never committed, and )?{NODE} has (?:a different entry at that index|{COMMAND} instead)")
def replaced(truth, sender, command):
    index, gone = lost(truth)[0]
    other = log(truth, sender)[index - 1]
    return other != gone and command in (None, other[1])


@claims.of(
    rf"(?:It|Entry (\d+)) had been committed, so this violates safety"
    rf"|That violates safety: {COMMAND} had been committed"
)
def was_committed(truth, index, command):
    done = set(lost(truth)) & set(committed(truth))
    return any(index in (None, str(place)) and command in (None, entry[1]) for place, entry in done)


@claims.of(rf"(?:Entry (\d+)|That violates safety: {COMMAND}) had wrongly been treated as committed")
def was_rival(truth, index, command):
    first = dict(reversed(committed(truth)))
    return was_committed(truth, index, command) and any(
        first.get(place, entry) != entry for place, entry in lost(truth)
    )


@claims.of(rf"{NODE} has the same command in an entry from term (\d+)")
def twin(truth, node, term):
    return (int(term), lost(truth)[0][1][1]) in [entry[:2] for entry in log(truth, node)]


@claims.of(rf"The committed {COMMAND} is another entry, from term (\d+)")
def committed_twin(truth, command, term):
    return (int(term), command) in [entry[:2] for _, entry in committed(truth)] and lost(truth)[0][1][0] != int(term)


# ---- committing


@claims.of(rf"n\d (commits|treats|learns that) {SPAN}(?: as committed| is committed| are committed|{TERM})")
def raises_commit_index(truth, verb, only, first, last, term):
    span = before(truth, "commit_index") + 1, truth.get(me(truth), "commit_index")
    is_known = (span[1], log(truth)[span[1] - 1]) in committed(truth, earlier=True)
    return bounds(only, first, last) == span and is_term(truth, me(truth), term) and (is_known or verb != "learns that")


@claims.of(r"n\d sets its commit index to (\d+)")
def overshoots(truth, index):
    return truth.get(me(truth), "commit_index") == int(index)


@claims.of(r"Its log ends at index (\d+)")
def log_ends(truth, index):
    return len(log(truth)) == int(index)


@claims.of(rf"n\d commits (?:{COMMANDS}|up to entry (\d+))( without a majority| from an earlier term| a second time)?")
def commits_commands(truth, names, last, how):
    entries, index = newly_committed(truth), subject(truth)
    follows = {
        " without a majority": not is_safe(truth, index),
        " from an earlier term": entries[-1][0] < truth.get(me(truth), "term"),
        " a second time": entries[-1][1:] in [entry[1:] for entry in log(truth)[: index - 1]],
        None: True,
    }
    return follows[how] and (int(last) == index if last else are_named(entries, names) or names in commands(entries))


@claims.of(rf"n\d commits {COMMAND} in place of (?:another )?{COMMAND}")
def commits_another(truth, command, other):
    first = dict(reversed(committed(truth)))
    own = enumerate(log(truth)[: subject(truth)], 1)
    return any((entry[1], first[index][1]) == (command, other) and entry != first[index] for index, entry in own)


@claims.of(r"(?:A different|Another) entry had already been committed at index (\d+)")
def conflict(truth, index):
    return any(
        place == int(index) and entry != log(truth)[place - 1] for place, entry in committed(truth, earlier=True)
    )


@claims.of(r"No server had committed entry (\d+) before")
def first_to_commit(truth, index):
    return int(index) not in dict(committed(truth, earlier=True))


@claims.of(r"(?:It|Entry \d+) is from old term (\d+), so a majority does not make it safe")
def old_term(truth, term):
    return newly_committed(truth)[-1][0] == int(term) < truth.get(me(truth), "term")


@claims.of(r"The last entry is from its own term, so the earlier ones commit with it")
def own_term(truth):
    return len(newly_committed(truth)) > 1 and is_term(truth, me(truth), newly_committed(truth)[-1][0])


@claims.of(rf"{NODE} has sent its commit index")
def told_commit(truth, sender):
    return got(truth).source == sender and got(truth).fields["commit_index"] >= subject(truth)


@claims.of(rf"It has just heard from {NODE}, which has committed entry (\d+)")
def heard_from_committer(truth, sender, index):
    return got(truth).source == sender and truth.get(sender, "commit_index") >= int(index)


@claims.of(rf"n\d (?:now applies (?:them, up to )?{COMMAND}|applies entry (\d+))")
def applies(truth, command, index):
    applied = truth.get(me(truth), "last_applied")
    is_named = int(index) == applied if index else log(truth)[applied - 1][1] == command
    return before(truth, "last_applied") < applied and is_named


@claims.of(r"Its replica holds (.*?)(?:, unlike (n\d)'s)?")
def replica(truth, values, other):
    store = truth.get(me(truth), "store")
    is_different = not other or truth.get(other, "store") != store
    return values == ", ".join(f"{key}={value}" for key, value in store.items()) and is_different


@claims.of(rf"n\d does not commit {COMMAND}(?: yet)?")
def holds_back(truth, command):
    return command in commands(log(truth)[truth.get(me(truth), "commit_index") :])


@claims.of(r"A majority has it, but a leader only counts copies of current-term entries")
def waits_for_own_term(truth):
    return is_safe(truth, len(log(truth))) and log(truth)[-1][0] < truth.get(me(truth), "term")


@claims.of(rf"{NODE} says that it is committed, and their logs match at that index")
def ignores_commit(truth, sender):
    index = truth.get(me(truth), "commit_index")
    return got(truth).fields["commit_index"] > index and log(truth)[index] == log(truth, sender)[index]


@claims.of(r"The message does not show that this entry matches n\d's log")
def unconfirmed(truth):
    return got(truth).fields["prev_index"] + len(got(truth).fields["entries"]) <= truth.get(me(truth), "commit_index")


@claims.of(
    rf"(?:(A majority) holds|n\d is leader, and has not committed) {COMMAND} from an earlier term"
    r"(?:, but n\d has not committed it)? yet"
)
def backlog(truth, majority, command):
    (leader,) = leaders(truth)
    index = truth.get(leader, "commit_index") + 1
    term, next_command, *_ = log(truth, leader)[index - 1]
    return (
        next_command == command and term < truth.get(leader, "term") and (not majority or is_safe(truth, index, leader))
    )


# ---- answers to a leader, a candidate or a client


def mismatches(truth):
    fields = got(truth).fields
    return [entry[0] for entry in log(truth)[fields["prev_index"] - 1 :][:1]] != [fields["prev_term"]]


@claims.of(rf"n\d (accepts|rejects) {NODE}'s (entries|heartbeat)(?: despite a mismatch)?")
def answers_leader(truth, verb, sender, what):
    is_named = got(truth).source == sender and bool(got(truth).fields["entries"]) == (what == "entries")
    return is_named and sent(truth)[0].fields["success"] == (verb == "accepts") and mismatches(truth)


@claims.of(
    rf"The message expects (?:{COMMAND} at index|entry) (\d+), (which n\d lacks|but n\d has a different term there)"
)
def expects(truth, command, index, how):
    is_named = not command or log(truth, got(truth).source)[int(index) - 1][1] == command
    is_missing = len(log(truth)) < int(index) == got(truth).fields["prev_index"]
    return is_named and mismatches(truth) and is_missing == how.endswith("lacks")


@claims.of(rf"n\d lacks entry (\d+), although {NODE} believes otherwise")
def overrated(truth, index, leader):
    return len(log(truth)) < int(index) <= truth.get(leader, "match_index")[me(truth)]


@claims.of(r"n\d gets a late message ending at entry (\d+)")
def late(truth, index):
    return got(truth).fields["prev_index"] + len(got(truth).fields["entries"]) == int(index) < len(log(truth))


@claims.of(rf"n\d keeps its log up to {COMMAND}, (although an|and no) entry conflicts")
def keeps(truth, command, how):
    pairs = zip(log(truth)[got(truth).fields["prev_index"] :], got(truth).fields["entries"], strict=False)
    conflicts = any(own[0] != other["term"] for own, other in pairs)
    return not lost(truth) and log(truth)[-1][1] == command and conflicts == (how == "although an")


@claims.of(rf"n\d (?:(votes) for {NODE}, whose|denies its vote: {NODE}'s) log is behind")
def behind(truth, votes, favoured, refused):
    return replies(truth) == {bool(votes)} and recency(truth, favoured or refused) < recency(truth, me(truth))


@claims.of(rf"{NODE}'s log is shorter and lacks {COMMAND}")
def shorter(truth, candidate, command):
    return len(log(truth, candidate)) < len(log(truth)) and log(truth)[-1][1] == command


@claims.of(r"n\d's log ends with a newer term, which matters more than length")
def newer_term(truth):
    return recency(truth, me(truth))[0] > recency(truth, got(truth).source)[0]


@claims.of(r"n\d answers (c\d)('s retry)? at once")
def answers(truth, client, retry):
    is_answered = any(m.target == client and m.fields["ok"] for m in sent(truth, "ClientReply"))
    return got(truth).source == client and is_answered and (not retry or is_retry(truth))


@claims.of(r"It does not append another entry")
def appends_nothing(truth):
    return kept(truth)[0] == log(truth)


@claims.of(rf"It does not wait for the others(?:, although {NODE} is leader in a newer term)?")
def does_not_wait(truth, leader):
    is_newer = not leader or (leads(truth, leader) and truth.get(leader, "term") > truth.get(me(truth), "term"))
    return answers(truth, got(truth).source, None) and is_newer


# ---- victories and restarts


def missing(truth):
    return [(index, entry) for index, entry in committed(truth) if log(truth)[index - 1 : index] != [entry]]


@claims.of(rf"n\d wins term (\d+) without {COMMAND}")
def wins_without(truth, term, command):
    return becomes_leader(truth, term) and command in [entry[1] for _, entry in missing(truth)]


@claims.of(r"It lacks the committed entry (\d+)")
def lacks(truth, index):
    return int(index) in dict(missing(truth))


@claims.of(rf"Its last entry has a newer term than {COMMAND}")
def outranks(truth, command):
    return any(entry[1] == command and entry[0] < log(truth)[-1][0] for _, entry in missing(truth))


@claims.of(rf"{NODE} committed {COMMAND} without an entry from its own term")
def counted_copies(truth, leader, command):
    return any((node, entry[1]) == (leader, command) and entry[0] < term for _, node, term, _, entry in commits(truth))


@claims.of(rf"Unlike {NODE}, it lacks {COMMAND}, but its last entry has a newer term")
def unlike(truth, voter, command):
    last = log(truth, voter)[-1]
    return last[1] == command and last not in log(truth) and last[0] < log(truth)[-1][0]


def parts(names):
    return [{"vote": "voted_for"}.get(name, name) for name in re.findall("term|vote|log", names)]


@claims.of(r"n\d restarts(?: without its (.*))?|Its (.*) did not survive the restart")
def restarts(truth, in_headline, in_reason):
    gone = parts(in_headline or in_reason or "")
    return truth.event.kind == "restart" and all(
        before(truth, name) and not truth.get(me(truth), name) for name in gone
    )


@claims.of(r"It recovers its (.*) from disk|It keeps its (.*), but not its store or commit index")
def recovers(truth, recovered, only):
    is_empty = not truth.get(me(truth), "store") and not truth.get(me(truth), "commit_index")
    same = [
        not lost(truth) if name == "log" else before(truth, name) == truth.get(me(truth), name)
        for name in parts(recovered or only)
    ]
    return all(same) and (is_empty or not only)

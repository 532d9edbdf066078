"""The claims of the sentences about quorum stores. An operation is known only by its messages."""

import re
from itertools import permutations

from tests.truth.attested import Claims, got, received, sent
from tests.truth.replica_words import NAMES, before, is_obstacle, me, names, number, sent_so_far, targets

CLAIMS = Claims()
claim = CLAIMS.of
VALUE = r"(nothing|no value|\w+ siblings|\w+(?: \w+)?)"
VERSION = r"(\[.*?\]|\{.*?\})"


def name_in(message):
    if message.type in ("ClientRequest", "ClientReply"):
        client = message.source if message.type == "ClientRequest" else message.target
        return f"{client}/{message.fields['number']}"
    return message.fields["operation"].partition(" for ")[0]


def of_operation(t, messages):
    """Keep the messages of the operation that this step belongs to. A timer may serve several."""
    current = {name_in(m) for m in ([got(t)] if got(t) else sent(t))}
    return [m for m in messages if name_in(m) in current]


def text_of(value):
    if isinstance(value, list) and all(isinstance(item, str) for item in value) and value:
        return " ".join(value)
    if isinstance(value, list) and value:
        return text_of(value[0][1]) if len(value) == 1 else f"{len(value)} siblings"
    return str(value) if value else "nothing"


def same(text, value):
    if text.endswith(" siblings"):
        text = f"{number(text.split()[0])} siblings"
    return text.replace("no value", "nothing") == text_of(value)


def version_text(version):
    if isinstance(version, dict):
        return "{" + ", ".join(f"{name}={count}" for name, count in sorted(version.items())) + "}"
    return repr(version)


def covers(one, other):
    return all(one.get(name, 0) >= count for name, count in other.items()) if isinstance(one, dict) else one >= other


def copies(t, name, key, earlier=False):
    """Return each (version, value) that a replica shows for a key."""
    read = (lambda attribute: before(t, name, attribute)) if earlier else lambda attribute: t.get(name, attribute)
    if read("siblings") is not None:
        return [tuple(pair) for pair in read("siblings").get(key, [])]
    return [tuple(read("versions")[key])] if key in read("versions") else []


def shown(t, name, key, earlier=False):
    return [text_of(value) for _, value in copies(t, name, key, earlier)]


def key_of(t):
    command = of_operation(t, received(t, me(t), "ClientRequest"))[-1].fields["command"]
    return command["key"] if isinstance(command, dict) else command.partition("=")[0]


def answers(t):
    return {m.source: m.fields for m in of_operation(t, received(t, me(t), "Held"))}


def ackers(t):
    return {m.source for m in of_operation(t, received(t, me(t), "Stored"))}


def result(t):
    return of_operation(t, sent(t, "ClientReply"))[0].fields["result"]


def writes(t):
    return of_operation(t, sent(t, "Write"))


def unanswered(t, are_writes):
    """Return the requests that running servers have received and not replied to."""
    requests = [m for name in t.running() for m in received(t, name, "ClientRequest")]
    replied = {(m.source, name_in(m)) for m in sent_so_far(t, "ClientReply")}
    waiting = [m for m in requests if (m.target, name_in(m)) not in replied]
    return [m for m in waiting if bool(re.search("=|context", str(m.fields["command"]))) == are_writes]


# ---- coordinators; all runs have three replicas, and a coordinator is one of them


@claim(r"\w+ asks three replicas for \w+|\w+ starts the write \S+|It first asks the replicas for their versions")
def _(t):
    return len(targets(t, "Read")) == 2


@claim(r"A (read|write) quorum is (\w+) replicas?")
def _(t, kind, size):
    needs = {call["need"] for name in t.servers for call in t.get(name, f"{kind}s").values()}
    return needs <= {number(size)}


@claim(r"The write needs a newer one|It has not replied to (\w+) yet")
def _(t, client):
    return not of_operation(t, sent_so_far(t, "ClientReply", me(t)))


@claim(rf"(\w+) replies to \w+ with {VALUE}")
def _(t, source, value):
    return got(t).source == source and same(value, got(t).fields["value"])


@claim(r"(\w+) tells \w+ its version (of \w+|too late)|The write already has its version")
def _(t, source, when):
    has_version = bool(of_operation(t, sent_so_far(t, "Write", me(t))))
    return got(t).type == "Held" and source in (None, got(t).source) and has_version == (when in (None, "too late"))


@claim(rf"Its version is {VERSION}|It has no version yet")
def _(t, version):
    told = got(t).fields["version"]
    if got(t).type == "Write":
        return version in [version_text(held) for held, _ in copies(t, me(t), got(t).fields["key"])]
    return version_text(told) == version if version else told in ([0, ""], {})


@claim(r"(All|\w+ of) three(?: replicas)? ha(?:s|ve) (replied|acknowledged it); the quorum is \w+")
def _(t, share, what):
    others = answers(t) if what == "replied" else ackers(t)
    return len(others) + 1 == (3 if share == "All" else number(share.split()[0]))


@claim(rf"\w+ assigns (?:a version|version {VERSION}) to \w+=(.*)")
def _(t, version, value):
    fields = writes(t)[0].fields
    return same(value, fields["value"]) and version in (None, version_text(fields["version"]))


@claim("It sends the write to three replicas")
def _(t):
    return len({m.target for m in writes(t)}) == 2


@claim(rf"Its counter is one more than the highest reported by {NAMES}")
def _(t, who):
    own = [version for version, _ in copies(t, me(t), key_of(t), earlier=True)]
    reported = [fields["version"] for fields in answers(t).values()] + own
    return names(who) == {me(t), *answers(t)} and writes(t)[0].fields["version"][0] == max(reported)[0] + 1


@claim(r"That does not exceed the counter (\d+), which a replica has reported")
def _(t, counter):
    return writes(t)[0].fields["version"][0] <= int(counter)


@claim(r"(\w+) acknowledges (?:what \w+ sent it|\w+=.* to \w+)")
def _(t, source):
    return (got(t).type, got(t).source) == ("Stored", source)


@claim(rf"That was {VALUE} for \w+")
def _(t, value):
    return "siblings" in value or same(value, of_operation(t, sent_so_far(t, "Write", me(t)))[-1].fields["value"])


@claim(r"\w+ completes the write \w+=(.*)")
def _(t, value):
    return same(value, result(t)[1])


@claim(r"(\w+) replicas? ha(?:s|ve) acknowledged it")
def _(t, count):
    return len(ackers(t)) + 1 == number(count)


@claim(rf"\w+ does not wait for {NAMES}")
def _(t, who):
    return result(t) and names(who).isdisjoint(ackers(t))


@claim(rf"It waited for \w+ of three replicas: {NAMES}")
def _(t, who):
    return names(who) == {me(t), *ackers(t)}


@claim(r"But (\w+) keeps (\w+)(?:: the counters tie, so the server name decides|, whose version is higher)")
def _(t, holder, value):
    return any(same(value, held) and version > result(t)[0] for version, held in copies(t, holder, key_of(t)))


@claim(
    rf"\w+ (?:reads {VALUE}|finds (?:nothing|no value)) (?:for \w+|(?:from|at) (?:its own replica|replicas {NAMES}))"
)
def _(t, value, sources):
    return same(value or "nothing", result(t)[1]) and (not sources or names(sources) == {me(t), *answers(t)})


@claim(r"It has heard from (\w+) replicas?")
def _(t, count):
    return len(answers(t)) + 1 == number(count)


@claim(rf"After (\w+) repl(?:y|ies), it picks version {VERSION}(?: and sends it to {NAMES})?")
def _(t, count, version, repaired):
    is_sent = not repaired or names(repaired) == {m.target for m in writes(t)}
    return len(answers(t)) + 1 == number(count) and version_text(result(t)[0]) == version and is_sent


@claim(rf"It chose version {VERSION} earlier and (?:has written it back|sends it to .*)")
def _(t, version):
    return version in [version_text(m.fields["version"]) for m in of_operation(t, sent_so_far(t, "Write", me(t)))]


@claim(rf"After the write-back, {NAMES} have confirmed the value")
def _(t, who):
    holders = {name for name, fields in answers(t).items() if fields["version"] == result(t)[0]}
    return names(who) <= {me(t), *holders, *ackers(t)}


@claim(rf"\w+ (?:tries to repair|repairs) {NAMES}")
def _(t, who):
    return names(who) - {me(t)} == {m.target for m in writes(t)}


@claim(rf"(?:\w+ finds|It sends) {VALUE}(?: for \w+ and writes it back| for this read|, but (.*))")
def _(t, value, why):
    values = [m.fields["value"] for m in writes(t)]
    return ("siblings" in value or all(same(value, one) for one in values)) and (not why or is_obstacle(t, why))


@claim(r"\w+ resends its request for \w+|Some replicas have not replied yet(?:, and (.*))?")
def _(t, why):
    is_repeated = t.event.kind == "timer" and (sent(t, "Read") or sent(t, "Write"))
    return is_repeated and (not why or len(t.reach(me(t))) < 3)


@claim(r"A retry makes \w+ write (\w+) again")
def _(t, value):
    return len(of_operation(t, sent_so_far(t, "Write"))) > len(writes(t))


@claim(rf"The original request had version {VERSION}; the retry (?:keeps it|gets {VERSION})")
def _(t, first, second):
    versions = [version_text(m.fields["version"]) for m in of_operation(t, sent_so_far(t, "Write"))]
    return (versions[0], versions[-1]) == (first, second or first)


@claim(rf"It ignores {VALUE}, which (\w+) reported with a (?:newer|concurrent) version")
def _(t, value, who):
    told = answers(t)[who]["version"] if who != me(t) else copies(t, who, key_of(t), earlier=True)[0][0]
    return not covers(result(t)[0], told)


@claim(rf"(?:Its own replica|Replica (\w+)) had {VALUE}, but (?:another had a newer version|(\w+) is in both .*)")
def _(t, who, value, shared):
    had = text_of(answers(t)[who]["value"]) if who else [*shown(t, me(t), key_of(t), earlier=True), "nothing"][0]
    return had == value != text_of(result(t)[1]) and shared in (None, me(t), *answers(t))


@claim(rf"The write quorum was {NAMES}, but the write also reached {NAMES} in time")
def _(t, quorum, others):
    return names(others) == {me(t), *answers(t)} and names(others).isdisjoint(names(quorum))


@claim(rf"It does not see {VALUE} at (\w+)(, because it does not wait for that reply|, which an earlier read .*)?")
def _(t, value, holder, _why):
    return value in shown(t, holder, key_of(t)) and holder not in answers(t)


@claim("That is allowed: the write is not complete")
def _(t):
    done = [m.fields["result"][0] for m in sent_so_far(t, "ClientReply") if m.fields["ok"]]
    return max(done) == result(t)[0]


@claim(r"That write (is still in transit|was lost on its way) to (\w+)")
def _(t, fate, replica):
    towards = [m for m in sent_so_far(t, "Write") if m.target == replica]
    if fate.startswith("was"):
        return any(m.fate == "dropped" for m in towards)
    return any(m.end_event is None or m.end_event > t.event.id for m in towards)


# ---- replicas


def stored_key(t):
    return got(t).fields["key"] if got(t).type == "Write" else key_of(t)


@claim(r"(?:\w+ stores|\w+'s read repairs \w+:) (\w+)=(\w+)( over a newer version)?")
def _(t, key, value, goes_back):
    is_older = copies(t, me(t), key)[:1] < copies(t, me(t), key, earlier=True)
    return shown(t, me(t), key) == [value] == [got(t).fields["value"]] and (is_older or not goes_back)


@claim(r"(\w+)'s read repairs .*")
def _(t, reader):
    return "=" not in of_operation(t, received(t, reader, "ClientRequest"))[0].fields["command"]


@claim(r"The old value was (\w+)")
def _(t, value):
    return shown(t, me(t), stored_key(t), earlier=True) == [value]


@claim(r"\w+=\w+ reaches \w+ after (\d+) ms")
def _(t, delay):
    return (t.event.time_us - got(t).sent_us) // 1000 == int(delay)


@claim(r"\w+ receives the write \w+=(\w+)")
def _(t, value):
    return got(t).fields["value"] == value


@claim(r"It keeps (\w+), whose version is higher")
def _(t, value):
    [(version, held)] = copies(t, me(t), stored_key(t))
    return held == value and version > got(t).fields["version"]


@claim(r"\w+ restarts without its stored values")
def _(t):
    return before(t, me(t), "versions") and not t.get(me(t), "versions")


@claim(rf"\w+ stores {VALUE} for (\w+)")
def _(t, value, key):
    return value in shown(t, me(t), key) and value == text_of(got(t).fields["value"])


@claim(r"\w+ keeps (\w+) siblings of (\w+)")
def _(t, count, key):
    return len(copies(t, me(t), key)) == number(count)


@claim(r"The writes (?:of .* )?were concurrent(, so the client has to merge their values)?")
def _(t, is_read):
    vectors = [vector for vector, _ in (result(t)[1] if is_read else copies(t, me(t), stored_key(t)))]
    return not any(covers(one, other) for one, other in permutations(vectors, 2))


@claim("One sibling's vector dominates another's|(Two siblings have the same vector)")
def _(t, are_equal):
    pairs = permutations([vector for vector, _ in copies(t, me(t), stored_key(t))], 2)
    return any(covers(one, other) and (one == other) == bool(are_equal) for one, other in pairs)


@claim(r"\w+'s siblings (?:of \w+ )?become .*|(The new version replaces all of them)|It drops the others")
def _(t, is_new):
    [now], earlier = (copies(t, me(t), stored_key(t), earlier) for earlier in (False, True))
    return len(earlier) > 1 and not (is_new and now in earlier)


@claim(rf"\w+ overwrites {VALUE} with {VALUE}")
def _(t, old, new):
    return [old] == shown(t, me(t), stored_key(t), earlier=True) and [new] == shown(t, me(t), stored_key(t))


@claim("The new write had not seen the old one, but no sibling is kept")
def _(t):
    [now], [earlier] = (copies(t, me(t), stored_key(t), earlier) for earlier in (False, True))
    return not covers(now[0], earlier[0])


# ---- clients and situations


@claim(r"\w+ gets (.*)")
def _(t, value):
    return value == "a result" or t.event.detail["result"].startswith(value.removesuffix("…"))


@claim(r"The store kept (?:concurrent writes as )?(\w+) siblings, which the client merges")
def _(t, count):
    return len(received(t, me(t), "ClientReply")[-1].fields["result"][1]) == number(count)


@claim(rf"Another write replaced {VALUE} without having seen it")
def _(t, value):
    return value not in t.event.detail["result"]


@claim(r"The write of (\w+)=(.*) is not complete(?:: only (\w+) has it)?")
def _(t, key, value, holder):
    holders = [name for name in t.servers if value in shown(t, name, key)]
    return unanswered(t, are_writes=True) and (not holder or holders == [holder])


@claim("Several writes are in progress at the same time")
def _(t):
    return len(unanswered(t, are_writes=True)) > 1


@claim(r"(\w+) is writing (\w+) back before it answers a read")
def _(t, reader, value):
    open_reads = {name_in(m) for m in unanswered(t, are_writes=False) if m.target == reader}
    return any(name_in(m) in open_reads and m.fields["value"] == value for m in sent_so_far(t, "Write", reader))


@claim(r"(\w+) needs (\w+) replicas of \w+ for a quorum, but can reach only (\w+)")
def _(t, name, need, reached):
    return len(t.reach(name)) == number(reached) < number(need)


@claim(r"(\w+) is (.* at .*)")
def _(t, key, places):
    if places.startswith("not the same"):
        return len({frozenset(shown(t, name, key)) for name in t.running()}) > 1
    for values, who in re.findall(
        r"(?:^|, but |, and |, )(.*?) at (all running replicas|n\d(?:(?:, | and )n\d)*)", places
    ):
        holders = t.running() if who.startswith("all") else names(who)
        if any((" + ".join(sorted(shown(t, name, key))) or "missing") != values for name in holders):
            return False
    return True


@claim(r"A read quorum of (\d) (overlaps every|can miss a) write quorum of (\d)")
def _(t, r, how, w):
    return (int(r) + int(w) > 3) == how.startswith("overlaps")


@claim(r"(\w+ cannot reach \w+|.* (?:is|are) (?:down|paused))")
def _(t, why):
    return ("," in why and "but" in why) or is_obstacle(t, why)

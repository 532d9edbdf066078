"""Answers to `sharded-bank`: two right designs, and mistakes, each of which is a list of edits of the model answer."""

import linecache
import sys
from ast import literal_eval
from pathlib import Path
from types import ModuleType
from typing import NamedTuple

RIGHT = {
    "model": Path(__file__).with_name("model.py").read_text(encoding="utf-8"),
    "chain": Path(__file__).with_name("right_chain.py").read_text(encoding="utf-8"),
}


def load(text):
    """Run an answer cell, and return its `Server`."""
    name = f"answer_{len(sys.modules)}"
    module = sys.modules[name] = ModuleType(name)
    linecache.cache[f"<{name}>"] = len(text), None, text.splitlines(keepends=True), f"<{name}>"
    exec(compile(text, f"<{name}>", "exec"), vars(module))
    return module.Server


class Bug(NamedTuple):
    """A mistake, and the step that must catch it."""

    step: str
    edits: list

    def text(self):
        text = RIGHT["model"]
        for old, new in self.edits:
            assert text.count(old) == 1, f"the model answer has {old!r} {text.count(old)} times"
            text = text.replace(old, new)
        return text


REPLICATED = '("shards", "homes", "versions", "locks", "attempts", "leaving", "last_id")'
ON_VOTE = '        self.log("vote", sender, *m)\n'
ON_REQUEST = '        if shard in self.shards:\n            self.log("request"'
ON_START = "        self.postponed = {}\n"
INSTALL = "            self.shards[shard] = contents\n"
IS_NEWER = "if version > self.versions[shard]:"
IS_BUSY = "if shard in self.locks or is_reserved:"
IS_UNCOUNTED = "if ticket != REFUSED and not self.has_counted(group, attempt, shard, ticket):"
RESEND_PREPARES = "                self.send_prepares(attempt, to_all_groups=True)\n"


def after_ten_ticks(proposal):
    """Return the edits that make a group log something once a handover has been unconfirmed for ten ticks."""
    counting = f"""            handover = shard, self.versions[shard]
            self.ages[handover] = self.ages.get(handover, 0) + 1
            if self.ages[handover] == 10:
                {proposal}
"""
    return [after(ON_START, "        self.ages = {}\n"), after("        for shard in self.leaving:\n", counting)]


def without(*names):
    remaining = tuple(name for name in literal_eval(REPLICATED) if name not in names)
    return [(REPLICATED, repr(remaining))]


def before(anchor, lines):
    return anchor, lines + anchor


def after(anchor, lines):
    return anchor, anchor + lines


BUGS = {
    "lock taken outside the log": Bug(
        "transfers", [('self.log("prepare", sender, *m)', "self.apply_prepare(sender, *m)")]
    ),
    "reads take no locks": Bug(
        "transfers",
        [
            before(
                "        if shard not in self.locks:\n",
                "        if attempt < 0:\n"
                "            return self.send(coordinator, Vote(attempt, shard, -1, self.shards[shard]['money']))\n",
            ),
            ("attempt = self.last_id", "attempt = -self.last_id if parse(command).do == 'read' else self.last_id"),
        ],
    ),
    "waits for locks in any order (deadlock)": Bug(
        "transfers", [("self.send(coordinator, Vote(attempt, shard, REFUSED, {}))", "pass")]
    ),
    "abort releases no lock": Bug("transfers", [("if self.locks.get(shard)", "if money and self.locks.get(shard)")]),
    "repeated commit is applied again": Bug(
        "messages",
        [
            (
                """            self.shards[shard]["money"].update(money)\n            del self.locks[shard]\n""",
                """            del self.locks[shard]\n        if shard in self.shards:\n"""
                """            self.shards[shard]["money"].update(money)\n""",
            )
        ],
    ),
    "late prepare keeps its lock for ever": Bug(
        "messages",
        [
            ("        for shard in self.locks:\n            self.send_vote(shard)\n", ""),
            (IS_UNCOUNTED, "if ticket != REFUSED and progress is None and attempt in self.aborted:"),
            after("        progress = self.attempts.pop(attempt)\n", "        self.aborted.add(attempt)\n"),
            after(ON_START, "        self.aborted = set()\n"),
        ],
    ),
    "decision forgotten before it is acknowledged": Bug(
        "messages",
        [
            after(
                "        self.reply(client, number, result)\n        self.send_commits(attempt)\n",
                "        del self.attempts[attempt]\n",
            )
        ],
    ),
    "locks lost at a leader change": Bug("leaders", without("locks")),
    "decision announced before it is logged": Bug(
        "leaders",
        [
            after(
                ON_VOTE,
                """        progress = self.attempts.get(m.attempt)
        if progress and m.ticket and not progress["decided"] and parse(progress["command"]).do == "pay":
            _, (payer_shard, payee_shard), (payer, payee), amount, _ = parse(progress["command"])
            is_last = m.shard == payee_shard != payer_shard and payer_shard in progress["votes"]
            if is_last and sender != self.name and progress["votes"][payer_shard]["money"][payer] >= amount:
                self.send(sender, Decide(*m[:3], m.money | {payee: m.money[payee] + amount}))
""",
            )
        ],
    ),
    "snapshot omits sessions": Bug(
        "leaders",
        [
            ('sessions = self.shards[shard]["sessions"]', "sessions = self.sessions[shard]"),
            ('self.shards[first_shard]["sessions"][client]', "self.sessions[first_shard][client]"),
            (
                'self.shards[shard]["sessions"][client] = number, "ok"',
                'self.sessions[shard][client] = number, "ok"\n'
                '        self.shards[shard]["sessions"] = dict(self.sessions[shard])',
            ),
            after(INSTALL, '            self.sessions[shard] = dict(contents["sessions"])\n'),
            after(ON_START, "        self.sessions = {shard: {} for shard in HOMES}\n"),
        ],
    ),
    "sessions do not move with the shard": Bug(
        "moves", [after(INSTALL, '            contents["sessions"] = {client: (number, "ok")}\n')]
    ),
    "a move during a prepared transaction": Bug(
        "moves",
        [
            (IS_BUSY, "if shard in self.locks and request.do != 'move' or is_reserved:"),
            after("        self.homes[shard] = to\n", "        self.locks.pop(shard, None)\n"),
        ],
    ),
    "stale handover is installed": Bug("moves", [(IS_NEWER, "if shard not in self.shards:")]),
    "shard deleted before it has arrived": Bug(
        "moves", [("parcel = self.leaving[shard]", "parcel = self.leaving.pop(shard)")]
    ),
    "stale configuration is never corrected": Bug("moves", [("to_all_groups=True", "to_all_groups=False")]),
    "a move stops the whole group": Bug(
        "independence", [before(ON_REQUEST, "        if self.leaving:\n            return\n")]
    ),
    "move says ok and does nothing": Bug("independence", [("        if to == self.name:\n", "        if True:\n")]),
    "finished transactions are kept": Bug("size", [("del self.attempts[attempt]", "pass")]),
    "leader reads without the log": Bug(
        "old leader",
        [
            before(
                ON_REQUEST,
                """        request = parse(m.command)
        if request.do == "read" and set(request.shards) <= set(self.shards) - set(self.locks):
            balances = [self.shards[account[0]]["money"][account] for account in request.accounts]
            return self.reply(sender, m.number, balances)
""",
            )
        ],
    ),
    "leader presumes abort without the log": Bug(
        "old leader",
        [
            before(
                ON_VOTE,
                "        if m.ticket and m.attempt not in self.attempts:\n"
                "            return self.send(sender, Decide(*m[:3], {}))\n",
            )
        ],
    ),
    "participant gives up its lock after 1.5 s": Bug(
        "leaders",
        [
            (
                "        for shard in self.locks:\n",
                "        for shard, lock in self.locks.items():\n"
                "            self.ages[lock] = self.ages.get(lock, 0) + 1\n"
                "            if self.ages[lock] >= 10:\n"
                "                self.log('decide', *lock[:2], shard, lock[2], {})\n",
            ),
            after(ON_START, "        self.ages = {}\n"),
        ],
    ),
    "coordinator aborts after 0.3 s without the log": Bug(
        "leaders",
        [
            after(
                RESEND_PREPARES,
                """                self.ages[attempt] = self.ages.get(attempt, 0) + 1
                if self.ages[attempt] >= 2:
                    for shard, vote in progress["votes"].items():
                        self.send(vote["group"], Decide(attempt, shard, vote["ticket"], {}))
""",
            ),
            after(ON_START, "        self.ages = {}\n"),
        ],
    ),
    "sender gives up a handover after 1.5 s": Bug(
        "moves", after_ten_ticks("self.log('taken', shard, self.leaving[shard]['version'])")
    ),
    "sender takes the shard back after 1.5 s": Bug(
        "moves",
        [
            *after_ten_ticks("self.log('back', shard)"),
            before(
                "    def apply_taken",
                """    def apply_back(self, shard):
        if shard in self.leaving and shard not in self.shards:
            self.shards[shard] = self.leaving.pop(shard)["contents"]
            self.homes[shard] = self.name

""",
            ),
        ],
    ),
    "replicas differ, although no result shows it": Bug(
        "raft", [after(INSTALL, "            contents['stamp'] = self.random.random()\n")]
    ),
    "snapshot omits the outgoing shard": Bug("moves", without("leaving")),
    "snapshot omits the configuration": Bug("moves", without("homes", "versions")),
    "apply is not deterministic": Bug(
        "raft", [("coordinator, attempt, self.last_id\n", "coordinator, attempt, self.random.randrange(1, 10**6)\n")]
    ),
    "retry starts a second transaction": Bug(
        "leaders",
        [
            ("return  # a second attempt at this request could commit too", "pass"),
            (IS_BUSY, "if shard in self.locks or request.do == 'move' and undecided:"),
        ],
    ),
}

# No single fault exposes these.
PAIR_BUGS = {
    "a late acknowledgement ends the next decision, which was lost": Bug(
        "messages",
        [
            after(
                "    def apply_done(self, group, attempt, shard, ticket):\n",
                "        for other, progress in self.attempts.items():\n"
                "            if attempt not in self.attempts and progress['decided'] and shard in progress['votes']:\n"
                "                attempt, ticket = other, progress['votes'][shard]['ticket']\n",
            )
        ],
    ),
    "a decision is repeated only once, when a participant asks": Bug(
        "messages",
        [
            ("                self.send_commits(attempt)\n", "                self.log('overdue', attempt)\n"),
            before(
                "    def abort(self, attempt):\n",
                "    def apply_overdue(self, attempt):\n        self.attempts.get(attempt, {})['overdue'] = True\n\n",
            ),
            (
                IS_UNCOUNTED,
                "if self.has_counted(group, attempt, shard, ticket) and 'overdue' in progress:\n"
                "                self.send(group, Decide(attempt, shard, ticket, progress['votes'][shard]['money']))\n"
                "                self.apply_done(group, attempt, shard, ticket)\n"
                f"            el{IS_UNCOUNTED}",
            ),
        ],
    ),
    "only the leader remembers which handovers it has installed": Bug(
        "mixed",
        [
            (IS_NEWER, "if shard not in self.shards and (shard, version) not in self.installed:"),
            after(INSTALL, "            self.installed.add((shard, version))\n"),
            after(ON_START, "        self.installed = set()\n"),
        ],
    ),
}

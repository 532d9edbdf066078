"""Answers to `sharded-bank`: two right designs, and mistakes, each of which is a list of edits of the model answer."""

import linecache
import sys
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


REPLICATED = '("shards", "homes", "locks", "running", "leaving", "count")'
ON_VOTE = '        self.log("vote", sender, *m)\n'
ON_REQUEST = '        if shard in self.shards:\n            self.log("request"'


def without(name):
    return [(REPLICATED, REPLICATED.replace(f'"{name}", ', ""))]


BUGS = {
    "lock taken outside the log": Bug(
        "transfers", [('            self.log("prepare", sender, *m)', "            self.apply_prepare(sender, *m)")]
    ),
    "reads take no locks": Bug(
        "transfers",
        [
            (
                "        if shard not in self.locks:\n",
                "        if attempt < 0:\n"
                "            return self.send(coordinator, Vote(attempt, shard, -1, self.shards[shard]['money']))\n"
                "        if shard not in self.locks:\n",
            ),
            (
                "            self.running[self.count] = {",
                "            attempt = -self.count if asked.do == 'read' else self.count\n"
                "            self.running[attempt] = {",
            ),
            ("self.push(self.count)", "self.push(attempt)"),
        ],
    ),
    "waits for locks in any order (deadlock)": Bug(
        "transfers", [("        else:\n            self.send(coordinator, Vote(attempt, shard, 0, {}))\n", "")]
    ),
    "abort releases no lock": Bug(
        "transfers",
        [
            (
                "        if self.locks.get(shard) == (coordinator, attempt, ticket):",
                "        if money and self.locks.get(shard) == (coordinator, attempt, ticket):",
            )
        ],
    ),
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
            ("        for shard in self.locks:\n            self.vote(shard)\n", ""),
            (
                '        elif ticket and (not run or run["votes"].get(shard, ())[:2] != (group, ticket)):',
                "        elif ticket and not run and attempt in self.aborted:",
            ),
            (
                "        run = self.running.pop(attempt)\n",
                "        run = self.running.pop(attempt)\n        self.aborted.add(attempt)\n",
            ),
            ("        self.again = {}", "        self.aborted = set()\n        self.again = {}"),
        ],
    ),
    "decision forgotten before it is acknowledged": Bug(
        "messages",
        [
            (
                "        self.reply(client, number, result)\n        self.push(attempt)\n",
                "        self.reply(client, number, result)\n        self.push(attempt)\n"
                "        del self.running[attempt]\n",
            )
        ],
    ),
    "locks lost at a leader change": Bug("leaders", without("locks")),
    "decision announced before it is logged": Bug(
        "leaders",
        [
            (
                ON_VOTE,
                ON_VOTE
                + """        run = self.running.get(m.attempt)
        if run and m.ticket and not run["decided"] and parse(run["request"][2]).do == "pay":
            _, shards, accounts, amount, _ = parse(run["request"][2])
            if {*run["votes"], m.shard} == set(shards) and sender != self.name and m.shard == shards[1] != shards[0] \\
                    and run["votes"][shards[0]][2][accounts[0]] >= amount:
                self.send(sender, Decide(*m[:3], m.money | {accounts[1]: m.money[accounts[1]] + amount}))
""",
            )
        ],
    ),
    "snapshot omits sessions": Bug(
        "leaders",
        [
            ('self.shards[shard]["sessions"].get(client, (0, None))', "self.sessions[shard].get(client, (0, None))"),
            ('self.shards[shards[0]]["sessions"][client]', "self.sessions[shards[0]][client]"),
            (
                'self.shards[shard]["sessions"][client] = number, "ok"',
                'self.sessions[shard][client] = number, "ok"\n'
                '        self.shards[shard]["sessions"] = dict(self.sessions[shard])',
            ),
            (
                "= contents, (version, self.name)\n",
                '= contents, (version, self.name)\n            self.sessions[shard] = dict(contents["sessions"])\n',
            ),
            (
                "        self.again = {}",
                "        self.sessions = {shard: {} for shard in HOMES}\n        self.again = {}",
            ),
        ],
    ),
    "sessions do not move with the shard": Bug(
        "moves",
        [
            (
                "= contents, (version, self.name)\n",
                '= contents | {"sessions": {client: (number, "ok")}}, (version, self.name)\n',
            )
        ],
    ),
    "a move during a prepared transaction": Bug(
        "moves",
        [
            ("        if shard in self.locks or any(", "        if shard in self.locks and asked.do != 'move' or any("),
            (
                "        self.homes[shard] = version, to\n",
                "        self.homes[shard] = version, to\n        self.locks.pop(shard, None)\n",
            ),
        ],
    ),
    "stale handover is installed": Bug(
        "moves", [("if version > self.homes[shard][0]:", "if shard not in self.shards:")]
    ),
    "shard deleted before it has arrived": Bug(
        "moves",
        [
            (
                "        self.send(to, Handover(*self.leaving[shard][1:]))",
                "        self.send(to, Handover(*self.leaving.pop(shard)[1:]))",
            )
        ],
    ),
    "stale configuration is never corrected": Bug(
        "moves", [("self.push(attempt, everywhere=True)", "self.push(attempt)")]
    ),
    "a move stops the whole group": Bug(
        "independence", [(ON_REQUEST, "        if self.leaving:\n            return\n" + ON_REQUEST)]
    ),
    "move says ok and does nothing": Bug("independence", [("        if to == self.name:\n", "        if True:\n")]),
    "finished transactions are kept": Bug(
        "size", [("""            if not run["votes"]:\n                del self.running[attempt]\n""", "")]
    ),
    "leader reads without the log": Bug(
        "old leader",
        [
            (
                ON_REQUEST,
                """        asked = parse(m.command)
        if asked.do == "read" and all(one in self.shards and one not in self.locks for one in asked.shards):
            return self.reply(sender, m.number, [self.shards[one[0]]["money"][one] for one in asked.accounts])
"""
                + ON_REQUEST,
            )
        ],
    ),
    "leader presumes abort without the log": Bug(
        "old leader",
        [
            (
                ON_VOTE,
                "        if m.ticket and m.attempt not in self.running:\n"
                "            return self.send(sender, Decide(*m[:3], {}))\n" + ON_VOTE,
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
            ("        self.again = {}", "        self.ages = {}\n        self.again = {}"),
        ],
    ),
    "coordinator aborts after 0.3 s without the log": Bug(
        "leaders",
        [
            (
                "            self.push(attempt, everywhere=True)\n",
                """            self.push(attempt, everywhere=True)
            self.ages[attempt] = self.ages.get(attempt, 0) + 1
            if self.ages[attempt] >= 2 and not self.running[attempt]["decided"]:
                for shard, (group, ticket, _) in self.running[attempt]["votes"].items():
                    self.send(group, Decide(attempt, shard, ticket, {}))
""",
            ),
            ("        self.again = {}", "        self.ages = {}\n        self.again = {}"),
        ],
    ),
    "snapshot omits the outgoing shard": Bug("moves", without("leaving")),
    "snapshot omits the configuration": Bug("moves", without("homes")),
    "apply is not deterministic": Bug(
        "raft", [("coordinator, attempt, self.count\n", "coordinator, attempt, self.random.randrange(1, 10**6)\n")]
    ),
    "retry starts a second transaction": Bug(
        "leaders",
        [
            (
                """        if any(run["request"][:2] == (client, number) for run in undecided):\n"""
                """            return\n""",
                "",
            ),
            (
                """ or any(parse(run["request"][2]).shards[0] == shard for run in undecided):""",
                """ or asked.do == "move" and undecided:""",
            ),
        ],
    ),
}

# No single fault exposes these.
PAIR_BUGS = {
    "a late acknowledgement ends the next decision, which was lost": Bug(
        "messages",
        [
            (
                "    def apply_done(self, group, attempt, shard, ticket):\n",
                "    def apply_done(self, group, attempt, shard, ticket):\n"
                "        for number, run in self.running.items():\n"
                "            if attempt not in self.running and run['decided'] and shard in run['votes']:\n"
                "                attempt, ticket = number, run['votes'][shard][1]\n",
            )
        ],
    ),
    "a decision is repeated only once, when a participant asks": Bug(
        "messages",
        [
            (
                "            self.push(attempt, everywhere=True)\n",
                "            if not self.running[attempt]['decided']:\n"
                "                self.push(attempt, everywhere=True)\n"
                "            else:\n"
                "                self.log('overdue', attempt)\n",
            ),
            (
                "    def abort(self, attempt):\n",
                "    def apply_overdue(self, attempt):\n"
                "        self.running.get(attempt, {})['overdue'] = True\n\n"
                "    def abort(self, attempt):\n",
            ),
            (
                "        elif ticket and (not run or",
                "        elif run and 'overdue' in run and run['votes'].get(shard, ())[:2] == (group, ticket):\n"
                "            self.send(group, Decide(attempt, shard, ticket, run['votes'][shard][2]))\n"
                "            self.apply_done(group, attempt, shard, ticket)\n"
                "        elif ticket and (not run or",
            ),
        ],
    ),
    "only the leader remembers which handovers it has installed": Bug(
        "mixed",
        [
            (
                "if version > self.homes[shard][0]:",
                "if shard not in self.shards and (shard, version) not in self.installed:\n"
                "            self.installed.add((shard, version))",
            ),
            ("        self.again = {}", "        self.installed = set()\n        self.again = {}"),
        ],
    ),
}

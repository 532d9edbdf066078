"""Answers to `whole-raft`. The right ones are the model answer and `raft/right_*.py`; a wrong one is an edit of one."""

import linecache
import sys
from pathlib import Path
from types import ModuleType
from typing import NamedTuple

from dslab import ClientReply, Node, message
from dslab.authoring.folders import NOTEBOOKS
from dslab.authoring.source import read_source
from dslab.protocols.kv_store import parse

SOURCE = NOTEBOOKS / "source" / "workshops" / "whole_raft.py"
RIGHT = {"model": next(cell.text for cell in read_source(SOURCE).cells if cell.name == "whole-raft-exercise")}
RIGHT |= {path.stem.removeprefix("right_"): path.read_text(encoding="utf-8")
          for path in sorted(Path(__file__).with_name("raft").glob("right_*.py"))}


def load(text):
    """The class of an answer cell, as after the notebook's set-up."""
    name = f"answer_{len(sys.modules)}"
    module = sys.modules[name] = ModuleType(name)
    vars(module).update(ClientReply=ClientReply, Node=Node, message=message, parse=parse)
    linecache.cache[f"<{name}>"] = len(text), None, text.splitlines(keepends=True), f"<{name}>"
    exec(compile(text, f"<{name}>", "exec"), vars(module))
    return module.MyRaft


def edited(design, *edits):
    text = RIGHT[design]
    for old, new in edits:
        assert old in text, f"{design} has no {old!r}"
        text = text.replace(old, new)
    return text


class Wrong(NamedTuple):
    """A mistake, the step that it must lose, and for each design the edits that make it."""

    step: str
    edits: dict

    def text(self, design):
        return edited(design, *self.edits[design])


def wrong(step, **edits):
    return Wrong(step, {design: one if isinstance(one, list) else [one] for design, one in edits.items()})


def forgets(name, value, ticks):
    """Edits by which an attribute is reset at each start."""
    return {"model": ("self.data, self.sessions = {}, {}",
                      f"self.data, self.sessions, self.{name} = {{}}, {{}}, {value}"),
            "pre_vote": ("self.next_index, self.match_index = {}, {}",
                         f"self.next_index, self.match_index, self.{name} = {{}}, {{}}, "
                         + ("[Slot(0)]" if name == "log" else value)),
            "ticks": ("def on_start(self):", f"def on_start(self):\n        self.disk[{ticks!r}] = {value}")}


def first(method, *lines):
    """An edit that puts lines at the beginning of a method."""
    return f"def {method}:", "\n        ".join([f"def {method}:", *lines])


def request_first(lines):
    return first("on_client_request(self, sender, m)", *lines)


def reads_alone(condition, store):
    return request_first([f"if {condition} and parse(m.command).do == 'get':",
                          f"    return self.send(sender, ClientReply(m.number, True, self.{store}.get(m.command)))"])


MODEL_DEDUPLICATES = "if number > self.sessions.get(client, (0, None))[0]:"
MODEL_STORES = "if place == len(self.log) or self.log[place][0] != entry[0]:"
MODEL_COUNTS = 'if self.is_current(m) and self.role == "candidate" and m.given'
TICKS_CURRENT = "if m.term == self.term:"
TICKS_LAST = " and last >= [self.term_at(len(self.log)), len(self.log)]"
PRE_VOTE_RECENT = "(m.last_term, m.last_index) >= (self.log[-1].term, len(self.log) - 1)"
VOTE_IN_MEMORY = [('"voted_for": None, ', ""), first("on_start(self)", "self.voted_for = None")]
ROLES_IN_BATCHES = [("s.log[prev:]", "s.log[prev:prev + 8]"),
                    ("progress.next = len(s.log) + 1", "progress.next = min(prev + 8, len(s.log)) + 1")]

WRONG = {
    "never answers": wrong(
        "no faults", model=("self.send(client, ClientReply(newest, True, result))", "pass"),
        ticks=("self.batch.append([sender, m.number, m.command])", "pass")),
    "never stands for election": wrong("partitions", model=('self.set_timer("silence", between=(150, 300))', "pass")),
    "only the first election is held": wrong(
        "partitions", model=first("on_silence_timeout(self)", "if self.log:", "    return")),
    "outwaits the faults": wrong("partitions", model=[("(150, 300)", "(3100, 3400)"),
                                                      (" and m.last >= self.last()", "")]),
    "beats too seldom": wrong("no faults", figure_two=("HEARTBEAT = 100", "HEARTBEAT = 250")),
    "shows a log that it does not use": wrong(
        "no faults", ticks=[("self.log", 'self.disk["entries"]'),
                            ('log = property(lambda self: self.disk["entries"])', "log = property(lambda self: [])"),
                            ("lambda self: self.applied", "lambda self: 0")]),
    "shows no votes": wrong("no faults", ticks=[("self.voted_for", 'self.disk["vote"]'),
                                                ('lambda self: self.disk["vote"]', "lambda self: None")]),
    "never shows a leader": wrong("no faults", ticks=("self.state.title()", '"follower"')),
    "commits with too few copies": wrong(
        "partitions", model=("self.is_majority(copies)", "copies > 1"),
        ticks=("[len(self.peers) // 2]", "[-2]")),
    "one number for all clients": wrong("no faults", model=[("self.sessions.get(client,", "self.sessions.get(0,"),
                                                            ("self.sessions[client]", "self.sessions[0]")]),
    "waits for all followers": wrong(
        "crashes", model=("self.is_majority(copies)", "copies > len(self.peers)"),
        ticks=("[len(self.peers) // 2]", "[0]")),
    "answers only in the first term": wrong(
        "crashes", model=request_first(["if self.log and self.log[0][0] != self.term:", "    return"])),
    "reads before its no-op is committed": wrong(
        "partitions", pre_vote=("if self.log[self.commit_index].term == self.term:", "if True:")),
    "a deposed leader reads alone": wrong(
        "partitions",
        model=reads_alone("self.role == 'leader' and self.term_of(self.commit_index) == self.term", "data"),
        pre_vote=reads_alone("self.role is Role.LEADER and self.log[self.commit_index].term == self.term",
                             "machine.values"),
        ticks=reads_alone("self.state == 'leader' and self.term_at(self.applied) == self.term", "table"),
        figure_two=reads_alone("self.role == LEADER and self.log[self.commit_index].term == self.term", "data"),
        roles=reads_alone("self.role == 'leader' and self.term_at(self.commit_index) == self.term", "machine.data"),
        pipeline=[("self.beat()\n        elif", "self.release_reads()\n        elif"),
                  ("if n <= confirmed", "")]),
    "reads under a lease": wrong(
        "partitions",
        model=[("self.commit(m.upto)", "self.commit(m.upto)\n                self.lease = self.now + 100"),
                             reads_alone("self.role == 'leader' and self.now < getattr(self, 'lease', 0)", "data")]),
    "no up-to-date test": wrong("partitions", model=(" and m.last >= self.last()", ""),
                                pre_vote=(PRE_VOTE_RECENT, "True"), ticks=(TICKS_LAST, "")),
    "the longer log wins": wrong(
        "partitions", model=("m.last >= self.last()", "m.last[1] >= len(self.log)"),
        pre_vote=(PRE_VOTE_RECENT, "m.last_index >= len(self.log) - 1"),
        ticks=(TICKS_LAST, " and last[1] >= len(self.log)")),
    "only the last term counts": wrong(
        "partitions", model=("m.last >= self.last()", "m.last[0] >= self.last()[0]"),
        pre_vote=(PRE_VOTE_RECENT, "m.last_term >= self.log[-1].term"),
        ticks=(TICKS_LAST, " and last[0] >= self.term_at(len(self.log))")),
    "commits an old term by counting": wrong(
        "partitions", model=(" and self.term_of(m.upto) == self.term", ""),
        ticks=("if self.term_at(stored) == self.term:", "if True:"),
        pre_vote=[("if self.log[index].term == self.term:", "if True:"),       # harmless if the no-op travels along
                  ("self.log[prev + 1:]", "self.log[prev + 1:prev + 3]"),
                  ("self.next_index[peer] = len(self.log)", "self.next_index[peer] = min(prev + 3, len(self.log))")],
        figure_two=("self.log[n].term == self.term and ", ""),
        roles=[('s.term_at(stored := self.reached("match")) == s.term', 'stored := self.reached("match")'),
               *ROLES_IN_BATCHES],
        pipeline=(" and self.entries[stored].term == self.term", "")),
    "keeps the tail": wrong(
        "partitions", model=("self.log[place:] = [entry]", "self.log[place:place + 1] = [entry]"),
        pre_vote=[("del self.log[index:]", "self.log[index] = slot"), ("del self.log[m.prev:]", "pass")],
        ticks=("self.log[at:] = entries", "self.log[at:at + 1] = entries")),
    "does not compare the previous term": wrong(
        "partitions", model=(" or self.term_of(m.before) != m.before_term", ""),
        pre_vote=("if self.log[m.prev].term != m.prev_term:", "if False:"),
        ticks=(" or self.term_at(at) != term", "")),
    "commits beyond the matching part": wrong(
        "partitions", model=[("min(m.committed, upto)", "min(m.committed, len(self.log))"),
                             ("            self.extend(peer)",
                              "            self.send(peer, Extend(self.term, 0, 0, [], "
                              "self.commit_index))\n            self.extend(peer)")],
        pipeline=[("commit=min(p.match, self.commit)", "commit=self.commit"),
                  ("max(self.commit, m.commit)", "max(self.commit, min(m.commit, self.last.index))")]),
    "obeys an old leader": wrong(
        "partitions", model=("if not self.is_current(m):", "if self.is_current(m) is None:"),
        pre_vote=("if m.term < self.term:", "if False:"),
        ticks=(TICKS_CURRENT, "if m.term == self.term or m.kind == 'entry':")),
    "votes twice": wrong(
        "messages", model=(" and self.voted_for in (None, sender)", ""),
        pre_vote=(" and self.voted_for in (None, sender)", ""), ticks=("self.voted_for is None and ", "")),
    "a heartbeat clears the vote": wrong(
        "messages", model=('self.role, self.boss = "follower", sender',
                           'self.role, self.boss, self.voted_for = "follower", sender, None'),
        ticks=('self.state = "follower"\n', 'self.state, self.disk["vote"] = "follower", None\n')),
    "counts a vote twice": wrong("messages", model=(" and sender not in self.voters", ""),
                                 pre_vote=("len(set(self.yes))", "len(self.yes)"),
                                 ticks=("self.tally.add(sender)", "self.tally.add(str(len(self.tally)))")),
    "counts an old vote": wrong(
        "messages", model=(MODEL_COUNTS, 'self.is_current(m)\n        if self.role == "candidate" and m.given'),
        pre_vote=("if m.asked != self.term + m.trial:", "if False:"),
        ticks=(TICKS_CURRENT, "if m.term == self.term or m.kind == 'vote':")),
    "counts an old reply": wrong(
        "messages", model=('if not self.is_current(m) or self.role != "leader":',
                           'self.is_current(m)\n        if self.role != "leader" or m.upto > len(self.log):'),
        pre_vote=(" or m.term != self.term:", " or m.position > len(self.log) - m.ok:"),
        ticks=(TICKS_CURRENT, "if m.term == self.term or m.kind == 'yes' and m.body['at'] <= len(self.log):")),
    "an old reply confirms a read": wrong(
        "messages", pre_vote=("max(self.rounds[sender], m.round)", "self.round")),
    "a late message truncates": wrong(
        "messages", model=(MODEL_STORES, "if True:"), pre_vote=(" and self.log[index].term != slot.term", ""),
        ticks=(" and self.log[at:at + 1] != entries", "")),
    "runs a retry again": wrong(
        "retries", model=(MODEL_DEDUPLICATES, "if True:"), pre_vote=("if request.number <= number:", "if False:"),
        ticks=("if (client, number) not in self.seen:", "if True:"),
        figure_two=("if number > self.last_reply.get(client, (0, None))[0]:", "if True:"),
        roles=[(" and request.number > self.session(request.client).number", ""),      # both look only at arrival
               ("elif all(entry.request != request for entry in s.log[s.commit_index:]):", "else:")],
        pipeline=[(" and not machine.done(request)", ""),
                  ("elif not any(e.request == request for e in self.entries[self.commit + 1:]):", "else:")]),
    "knows only the newest request": wrong(
        "retries", model=(MODEL_DEDUPLICATES, MODEL_DEDUPLICATES.replace(">", "!=")),
        pre_vote=("request.number <= number", "request.number == number")),
    "runs a failed swap again": wrong(
        "retries", model=(MODEL_DEDUPLICATES,
                          MODEL_DEDUPLICATES.replace(":", " or self.sessions[client] == (number, False):"))),
    "forgets a client after a missing key": wrong(
        "retries", model=(MODEL_DEDUPLICATES,
                          MODEL_DEDUPLICATES.replace(":", " or self.sessions[client][1] is None:"))),
    "repeats an empty string as None": wrong(
        "retries", model=("            if self.role == \"leader\":\n                newest,",
                          "            elif self.sessions[client] == (number, ''):\n"
                          "                self.sessions[client] = number, None\n"
                          "            if self.role == \"leader\":\n                newest,")),
    "only the leader remembers requests": wrong(
        "retries", model=("newest, result = self.sessions[client]\n"
                          "                self.send(client, ClientReply(newest, "
                          "True, result))", "self.send(client, ClientReply(self.sessions[client][0], True, "
                          "self.sessions[client][1]))\n            else:\n                self.sessions.clear()"),
        ticks=("if (client, number) not in self.seen:", "if self.state != 'leader':\n                    "
               "self.execute(*parse(command))\n                elif (client, number) not in self.seen:")),
    "forgets the result of a retry": wrong(
        "retries", pre_vote=("if request.number <= number:\n            return result",
                             "if request.number <= number:\n            return result == 'ok' and 'ok'")),
    "a retry waits for an entry of an old term": wrong(
        "retries", model=("self.log.append((self.term, m.command, sender, m.number))",
                          "if (sender, m.number) not in [one[2:] for one in self.log[self.commit_index:]]:\n"
                          "            self.log.append((self.term, m.command, sender, m.number))")),
    "the vote is not saved": wrong(
        "restarts", **forgets("voted_for", "None", "vote"), pipeline=(" vote=core.vote,", ""),
        figure_two=VOTE_IN_MEMORY, roles=VOTE_IN_MEMORY),
    "the term is not saved": wrong("restarts", **forgets("term", "0", "term")),
    "the log is not saved": wrong("restarts", **forgets("log", "[]", "entries")),
    "runs the log again on a saved store": wrong(
        "restarts",
        model=[('"log": []}', '"log": [], "data": {}}'), ("self.data, self.sessions = {}, {}", "self.sessions = {}")]),
    "saves the store but not the replies": wrong(
        "restarts", model=[('"log": []}', '"log": [], "data": {}, "commit_index": 0}'),
                           ("self.data, self.sessions = {}, {}", "self.sessions = {}"),
                           ('self.boss, self.commit_index = "follower", None, 0', 'self.boss = "follower", None')]),
    "sends its whole log": wrong("few messages", model=("before = self.start[peer]", "before = 0")),
    "waits for the heartbeat": wrong(
        "low latency", model=("m.number))\n        self.extend_all()", "m.number))")),
}

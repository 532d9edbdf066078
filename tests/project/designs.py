"""The code of designs that several tests use: the course's Raft, and the worked examples with changes."""

from dslab.project.briefs import BRIEFS
from tests.project.teams import WORKED

OFFERED = [name for name, brief in BRIEFS.items() if not brief.for_examples]

INHERITED = '''
from dslab import ClientReply, message
from dslab.project.briefs import BRIEFS
from dslab.protocols import raft

SERVICE = BRIEFS["{service}"]

class Server(raft.Server):
    def apply(self, entry):
        if entry.number > self.sessions.get(entry.client, (0, None))[0]:
            self.sessions[entry.client] = (entry.number, SERVICE.run(self.store, entry.client, entry.command))
        if self.role == "leader":
            self.send(entry.client, ClientReply(self.sessions[entry.client][0], True, self.sessions[entry.client][1]))
'''


def edited(example, changes):
    """The code of a worked example after a search and replace."""
    code = (WORKED / example / "service.py").read_text("utf-8")
    for old, new in changes.items():
        assert old in code, old
        code = code.replace(old, new)
    return code


def with_other_answers(example):
    """What a lazy team tries first: the example's messages stay, and its own service gives the answers."""
    return edited(example, {"class Server": "class Example"}) + '''
from dslab.project.briefs import BRIEFS

SERVICE = BRIEFS["{service}"]

class Server(Example):
    durable = {**Example.durable, "state": {}}

    def on_client_request(self, sender, m):
        self.send(sender, ClientReply(m.number, True, SERVICE.run(self.state, sender, m.command)))
        super().on_client_request(sender, type(m)(m.number, m.command if m.command == "read" else "draw"))
'''


# What it tries next: a set of commands for the number, and union for `max`. Only `list` can merge so.
ITEMS = {"\nclass Server": '''
def items(commands):
    return [one[4:] for one in sorted(commands) if one[0] == "a" and "remove" + one[3:] not in commands]

class Server'''}
STRONG_WITH_SETS = edited("strong", ITEMS | {
    '"bound": 0': '"bound": set()', "end: int": "end: set", "bound: int": "bound: set",
    "True, self.bound)": "True, items(self.bound))", " and self.leased": "",
    "self.draw(sender, m.number)": 'ClientReply(m.number, True, "ok")',
    'm.command == "draw" and self.left:': 'm.command != "read":\n            self.bound.add(m.command)',
    "self.bound = max(self.bound, self.end)": "", "Renew(self.round, self.end)": "Renew(self.round, self.bound)",
    "max(self.bound, m.end)": "self.bound | m.end", "max(self.bound, m.bound)": "self.bound | m.bound"})

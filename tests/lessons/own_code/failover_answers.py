"""Answers to the exercises of part 4.1, as edits of the model answers."""

import re

from dslab import ClientReply
from dslab.lessons.own_code.failover import Copy, Heartbeat, Replica, Stored
from tests.places import ROOT

LESSON = ROOT / "notebooks/source/04_fault_tolerance/dead-or-slow/lesson.py"


def _edited(exercise, name, edits):
    code = re.search(rf'(?s)name="{exercise}-exercise".*?\n(.*?)\n# %%', LESSON.read_text("utf-8"))[1]
    for old, new in edits:
        assert old in code, old
        code = code.replace(old, new)
    names = {given.__name__: given for given in (ClientReply, Copy, Heartbeat, Replica, Stored)}
    names["__name__"] = "answer"
    exec(code, names)
    return names[name]


def server(*edits):
    return _edited("failover-server", "ShopServer", edits)


def model_property(*edits):
    return _edited("failover-property", "backup_has_all", edits)


def after(statement, indent, *lines):
    return statement, ("\n" + " " * indent).join([statement, *lines])


def method(*lines):
    return after("(Replica):", 4, *lines)


START = "self.waiting = {}"
BEAT = 'self.send("n2", Heartbeat())'
WATCH = 'self.set_timer("silence", after=250)'
HEARD = f"m):\n        ### BEGIN SOLUTION\n        {WATCH}"
WAIT = "self.waiting[m.command] = (sender, m.number)"
COPY = 'self.send("n2", Copy(self.orders))'
IS_BACKUP = "if not self.is_primary:"
MERGE = "self.orders += m.orders[len(self.orders):]"
ACKNOWLEDGE = "self.send(sender, Stored(self.orders))"
ANSWER = "self.send(sender, ClientReply(m.number, ok=self.is_primary))"
MERGE_ANY = (MERGE, "self.orders += [order for order in m.orders if order not in self.orders]")
RESEND = after(BEAT, 8, f"if self.waiting: {COPY}")
CONFIRM_ALL = ("for order in m.orders:", "for order in list(self.waiting):")
CONFIRM_ALONE = method("def on_patience_timeout(self): self.on_stored('n2', Stored(self.orders))")

RIGHT = {
    "model": [],
    "resends with heartbeats": [RESEND],
    "copies only with heartbeats": [(COPY, "pass"), RESEND],
    "copies single orders": [(COPY, 'self.send("n2", Copy((m.command,)))'), MERGE_ANY],
    "keeps sets": [
        after(START, 8, "self.orders = set()"),
        ("orders.append", "orders.add"),
        (MERGE, "self.orders |= set(m.orders)"),
        ("for order in m.orders", "for order in sorted(m.orders)"),
    ],
    "has one waiting order": [(WAIT, "self.waiting = {m.command: (sender, m.number)}")],
    "uses the lab's names": [("waiting", "history"), after("self.history = {}", 8, "self.role = self.has = 7")],
    "ignores clients as the backup": [(ANSWER, f"if self.is_primary: {ANSWER}")],
    "redirects clients": [("ok=self.is_primary", "self.is_primary, 'thanks', 'n1'")],
    "waits as little as it may": [("250", "200"), ("silence", "alarm"), ("after=100", "after=40")],
    "waits as long as it may": [("250", "500"), after(ACKNOWLEDGE, 12, 'self.set_timer("silence", 500)')],
    "polls": [
        after(START, 8, "self.last = 0"),
        (HEARD, "m):\n        self.last = self.now"),
        ("self.take_over()", 'if self.now - self.last > 250: self.take_over()\n        self.set_timer("silence", 90)'),
    ],
    "both send heartbeats": [
        (BEAT, "self.broadcast(Heartbeat())"),
        after("self.take_over()", 8, "self.on_heartbeat_timeout()"),
    ],
}

UNSTORED = "which n2 does not have"
UNANSWERED = "ms for a reply"
WRONG = {
    "does nothing": ("has not sent a heartbeat", ("### BEGIN SOLUTION", "return")),
    "confirms at once": (UNSTORED, after(COPY, 12, ANSWER)),
    "confirms a retry": (UNSTORED, (WAIT, f"if m.command in self.waiting: {ANSWER}\n            {WAIT}")),
    "confirms on any acknowledgement": (UNSTORED, CONFIRM_ALL),
    "resends and confirms on any acknowledgement": (UNSTORED, CONFIRM_ALL, RESEND),
    "confirms alone after eight seconds": (
        UNSTORED,
        CONFIRM_ALONE,
        after(COPY, 12, "if not self.is_timer_set('patience'): self.set_timer('patience', 8000)"),
    ),
    "confirms the wrong request": ("has not sent it", ("ClientReply(number,", "ClientReply(1 + number,")),
    "confirms as the backup": ("although it is the backup", ("ok=self.is_primary", "ok=True")),
    "stores nothing after the takeover": ("does not have it", ("if self.is_primary and", "if self.id == 'n1' and")),
    "never confirms after the takeover": (UNANSWERED, ("ok=self.is_primary", "ok=False")),
    "copies only once": (
        UNANSWERED,
        (WAIT, f"is_new = m.command not in self.waiting; {WAIT}"),
        (COPY, f"if is_new: {COPY}"),
    ),
    "acknowledges only news": (UNANSWERED, (IS_BACKUP, "if not self.is_primary and len(m.orders) > len(self.orders):")),
    "acknowledges after the takeover": ("although it is a primary", (IS_BACKUP, "if True:"), MERGE_ANY),
    "acknowledges without storing": ("acknowledges 'a'", (MERGE, "pass"), ("Stored(self.orders)", "Stored(m.orders)")),
    "acknowledges with a number": ("not a list of orders", ("Stored(self.orders)", "Stored(len(self.orders))")),
    "overwrites its list": ("no longer has it", (MERGE, "self.orders = list(m.orders)")),
    "overwrites its list after the takeover": (
        "no longer has it",
        (IS_BACKUP, f"if self.is_primary: self.orders = list(m.orders)\n        {IS_BACKUP}"),
    ),
    "appends whole copies": ("more than once", (MERGE, "self.orders += m.orders")),
    "stores a retry again": ("more than once", (" and m.command not in self.orders", "")),
    "stores requests as the backup": ("at a client's request", ("if self.is_primary and m", "if m"), MERGE_ANY),
    "shares its waiting orders": ("all nodes share", (START, "pass"), method("waiting = {}")),
    "copies an order without a list": (
        "not a list of orders",
        (COPY, 'self.send("n2", Copy(m.command))'),
        ("Stored(self.orders)", "Stored(m.orders)"),
        MERGE_ANY,
    ),
    "invents orders": ("no client has ordered", after(START, 8, "self.orders = list('abc')")),
    "sends rare heartbeats": ("has not sent a heartbeat", ("after=100", "after=120")),
    "sends no heartbeat while it waits": ("has not sent a heartbeat", (BEAT, f"if not self.waiting: {BEAT}")),
    "ignores heartbeats": ("takes over after only", (HEARD, "m):\n        pass")),
    "takes over early": ("takes over after only", ("250", "150")),
    "takes over late": ("is still the backup", ("250", "560")),
    "takes over for a client": ("takes over after only", ("if self.is_primary and", "self.take_over()\n        if")),
    "never takes over": ("is still the backup", ("self.take_over()", "pass")),
    "waits for a first heartbeat": ("is still the backup", (f"else:\n            {WATCH}", "")),
    "sets its role itself": ("has no setter", ("self.take_over()", "self.is_primary = True")),
}

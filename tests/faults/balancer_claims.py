"""Checks the sentences of the balancer's lab. Marks and queues are worked out from messages, not read from nodes."""

import re

from .network_claims import NAMES, named

SERVERS = ("s1", "s2", "s3")


class Account:
    """Each server's queue, and the results of its checks as a text of + and -."""

    def __init__(self, trace):
        self.trace, self.seen = trace, 0
        self.sent = {m.sent_event: m for m in trace.messages if m.copy_of is None}
        self.queues = {server: [] for server in SERVERS}

    def follow(self, event):
        self.out = self.sent.get(event.id)
        self.got = self.trace.messages[event.message] if event.kind == "deliver" else None
        starts = event.kind in ("start", "restart", "join") and "ignored" not in (event.detail or ())
        if event.node == "b1":
            if starts:
                self.results = dict.fromkeys(SERVERS, "++")
            if self.out and self.out.type == "HealthCheck":
                self.check, self.answered = self.out.fields, set()
            elif self.got and self.got.type == "Healthy" and self.got.fields == self.check:
                self.answered.add(self.got.source)
            elif event.kind == "timer":
                for server in SERVERS:
                    self.results[server] += "+" if server in self.answered else "-"
        elif event.node in SERVERS:
            if starts:
                self.queues[event.node] = []
            elif self.got and self.got.type == "Request":
                self.queues[event.node].append(self.got.fields["number"])
            elif event.kind == "timer":
                self.queues[event.node].remove(self.out.fields["number"])


def account(truth):
    if "balancer" not in truth.memory:
        truth.memory["balancer"] = Account(truth.trace)
    found = truth.memory["balancer"]
    for event in truth.trace.events[found.seen : truth.event.id + 1]:
        found.follow(event)
    found.seen = truth.event.id + 1
    return found


def is_up(results):
    return results.rfind("++") > results.rfind("--")


def used(truth):
    return [server for server in SERVERS if is_up(account(truth).results[server])]


def results_of(truth, names):
    return [account(truth).results[server] for server in named(truth, names)]


def marks(truth, names, mark):
    return all(is_up(results) == (mark == "up") != is_up(results[:-1]) for results in results_of(truth, names))


def in_a_row(truth, names, result, count=1):
    sign = "+" if result == "passed" else "-"
    return all(len(results) - len(results.rstrip(sign)) == int(count) for results in results_of(truth, names))


def carries(message, kind, number):
    return message is not None and (message.type, message.fields["number"]) == (kind, int(number))


def holds(truth, count):
    return len(account(truth).queues[truth.event.node]) == (0 if count == "no" else int(count))


CLAIMS = {
    rf"b1 marks {NAMES} as (up|down)": marks,
    rf"{NAMES} (failed|passed) (\d+) checks in a row": in_a_row,
    rf"{NAMES} (failed|passed) a health check": in_a_row,
    r"b1 sends health checks": lambda t: account(t).out.type == "HealthCheck",
    r"b1 (still )?forwards request (\d+) to (\w+)": lambda t, still, number, server: (
        carries(account(t).out, "Request", number)
        and account(t).out.target == server in used(t)
        and bool(still) != t.delivers("b1", server)
    ),
    r"b1 forwards the reply from (\w+)": lambda t, server: account(t).got.source == server,
    r"b1 rejects request (\d+)": lambda t, number: carries(account(t).out, "Reply", number) and not used(t),
    r"users send request (\d+)": lambda t, number: carries(account(t).out, "Request", number),
    r"users get the (reply|error)": lambda t, what: account(t).got.fields["ok"] == (what == "reply"),
    r"accepts request (\d+)": lambda t, number: carries(account(t).got, "Request", number),
    r"finishes request (\d+)": lambda t, number: carries(account(t).out, "Reply", number),
    r"is the response to request (\d+)": lambda t, number: carries(account(t).got, "Reply", number),
    r"(?:It now has|queue grows to|It loses(?= \d+ queued)) (\w+)": holds,
}


def false_claims(truth, text):
    if "health_checks" not in truth.trace.shown_as.get("b1", ()):
        return
    matches = [(match, check) for pattern, check in CLAIMS.items() if (match := re.search(pattern, text))]
    if not matches and truth.event.kind in ("deliver", "timer") and not text.startswith("There is no message"):
        yield "no check knows this sentence"
    for match, check in matches:
        if not check(truth, *match.groups()):
            yield f"not so: {match[0]}"

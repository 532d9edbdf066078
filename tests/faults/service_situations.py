"""What the situations claim about counters, calls, detectors, failover, leases, queues, GFS and MapReduce."""

from collections import Counter

from .ordering_situations import FAULT, are, changes, ended, is_so, reads, sent, state_at

OFTEN = "(once|twice|several times)"


def so_often(words, count):
    return count > 2 if words == "several times" else count == [None, "once", "twice"].index(words)


def request_arrived(t, number, client, arrivals=None, effects=None):
    copies = [m for m in ended(t, "Request") if (m.source, str(m.fields["number"])) == (client, number)]
    counted = {m.end_event for m in copies} & {event.id for event in changes(t, "counter")}
    return so_often(arrivals, len(copies)) and so_often(effects, len(counted))


def is_printed(t, page, often, status):
    calls = [
        event
        for event in t.trace.events[: t.event.id + 1]
        if event.kind in ("invoke", "complete") and not event.detail.get("ignored")
    ]
    if status and not (calls[-1].kind == "complete" and reads(status, calls[-1].detail["result"])):
        return False
    return so_often(often, sum(reads(page, m.fields["text"]) for m in ended(t, "Page")))


def suspects_of(t, name):
    return {*(t.get(name, "suspects") or ()), t.get(name, "suspect")} & set(t.servers)


def suspects(t, name, how, other, fault):
    is_gone = t.nodes[other].status in ("crashed", "absent")
    return other in suspects_of(t, name) and is_gone == (how == "correctly") and is_so(t, fault)


def serves(t, name):
    return t.up(name) and t.get(name, "role") == "primary"


def serves_alone(t, name, fault, other, order):
    lacking = [item for item in t.get(other or name, "orders") if item not in t.get(name, "orders")]
    return serves(t, name) and is_so(t, fault) and (not other or any(reads(order, item) for item in lacking))


def late_write(t, did, writer, token, higher):
    outcome = [m for m in sent(t, "Outcome") if m.copy_of is None][-1]
    write = next(m for m in ended(t, "Write") if m.end_event == outcome.sent_event)
    got = [m.fields["ticket"] for m in ended(t) if m.target == write.target and m.end_event <= write.end_event]
    is_late = higher or state_at(t, write.end_event)["lock"]["holder"] != writer
    facts = write.source, write.fields["ticket"], outcome.fields["accepted"], max(got)
    return is_late and facts == (writer, int(token), did == "accepted", int(higher or token))


def held_back(t):
    senders = {m.sent_event for m in sent(t)}
    return any(event.detail == "next" and event.id not in senders for event in t.trace.events[: t.event.id + 1])


def has_skipped(t, balancer, server):
    states = ((m, state_at(t, m.sent_event)) for m in sent(t, "Request") if m.source == balancer)
    return any(state[m.target].get("load", 0) < state[server].get("load", 0) for m, state in states)


def chunks(t):
    return {name: t.get(name, "chunk") for name in t.servers if t.get(name, "chunk") is not None}


def unreported(t, worker, task):
    runs = [m for m in sent(t, "Run") if m.fields["task"] == task and m.copy_of is None]
    reports = [m.end_event for m in ended(t, "Done") if m.fields["task"] == task]
    return runs and worker == runs[-1].target and not any(runs[-1].sent_event < at for at in reports)


def is_finished(t, tasks):
    runs = Counter(m.fields["task"] for m in sent(t, "Run") if m.copy_of is None)
    again = [task for task in runs if runs[task] > 1]
    fits = {"no tasks": not again, "several tasks": len(again) > 2}.get(tasks, are(tasks, again))
    return ended(t, "Finished") and fits


CLAIMS = {
    rf"Request (\d+) from (\w+) has arrived {OFTEN} and (?:changed the counter "
    rf"{OFTEN}|left the counter unchanged)\.": request_arrived,
    rf"Request (\d+) from (\w+) has not arrived(?:, and {FAULT})?\.": lambda t, number, client, fault: (
        request_arrived(t, number, client) and is_so(t, fault)
    ),
    rf"Page (\S+) has (?:not been printed|been printed {OFTEN})(?:, and the call has ended with (.*))?\.": is_printed,
    rf"(\w+) (correctly|wrongly) suspects (\w+): {FAULT}\.": suspects,
    r"(\w+) (correctly|wrongly) suspects (\w+), which is (\w+)\.": lambda t, name, how, other, status: suspects(
        t, name, how, other, f"{other} is {status}"
    ),
    rf"No server is suspected(?:, although {FAULT})?\.": lambda t, fault: (
        is_so(t, fault) and not any(suspects_of(t, name) for name in t.running())
    ),
    rf"n1 is waiting for an acknowledgement, but (?:it has been replaced|{FAULT})\.": lambda t, fault: (
        serves(t, "n1") and bool(t.get("n1", "waiting")) and (is_so(t, fault) if fault else serves(t, "n2"))
    ),
    rf"The backup {FAULT}\.": lambda t, fault: t.get(fault.split()[0], "role") == "backup" and is_so(t, fault),
    rf"{FAULT}, but (\w+) is still the backup\.": lambda t, fault, name: (
        t.get(name, "role") == "backup" and is_so(t, fault)
    ),
    r"(\w+) is the primary, and its heartbeats can reach the backup (\w+)\.": lambda t, a, b: (
        serves(t, a) and t.delivers(a, b) and t.get(b, "role") == "backup"
    ),
    rf"(\w+) is the primary while {FAULT}(?:, but lacks (\w+)'s order (.*))?\.": serves_alone,
    r"n1 and n2( have different orders and)? both act as the primary, "
    r"which is called a split brain\.": lambda t, differ: (
        serves(t, "n1") and serves(t, "n2") and bool(differ) == (t.get("n1", "orders") != t.get("n2", "orders"))
    ),
    r"The storage (accepted|rejected) (\w+)'s token (\d+) after "
    r"(?:it had seen token (\d+)|the lease expired, but before seeing a higher token)\.": late_write,
    r"(\w+) still believes it holds the lock, but its lease has expired\.": lambda t, name: (
        t.get(name, "ticket") and t.get("lock", "holder") != name
    ),
    rf"The lock is leased to (\w+)(?:, but {FAULT})?\.": lambda t, name, fault: (
        t.get("lock", "holder") == name and is_so(t, fault)
    ),
    r"(\w+) received requests faster than it finished them: its queue reached (\d+)\.": lambda t, name, load: any(
        ("load", int(load)) in map(tuple, event.patch) for event in changes(t, "load", name)
    ),
    r"No server has had (\d+) requests at once\.": lambda t, load: all(
        change[1] < int(load) for event in changes(t, "load") for change in event.patch if change[0] == "load"
    ),
    r"(\w+) has rejected requests\.": lambda t, name: any(
        m.source == name and not m.fields["ok"] for m in sent(t, "Reply")
    ),
    r"(\w+) has skipped (\w+) for a server with a shorter queue\.": has_skipped,
    r"The users have held requests back\.": held_back,
    rf"An append needs every replica, but {FAULT}\.": lambda t, fault: (
        fault.split()[0] in chunks(t) and is_so(t, fault)
    ),
    r"(\w+) has a gap where it missed a record\.": lambda t, name: "_" in chunks(t)[name],
    r"(\w+) has the record (.*) more than once\.": lambda t, name, record: (
        sum(reads(record, item) for item in chunks(t)[name]) > 1
    ),
    r"The replicas of the chunk (are identical|differ)\.": lambda t, how: (
        (len(set(map(repr, chunks(t).values()))) > 1) == (how == "differ")
    ),
    r"Reduce task (\w+) was assigned before map task (\w+) was reported as done\.": lambda t, early, task: any(
        all(done.end_event > m.sent_event for done in ended(t, "Done") if done.fields["task"] == task)
        for m in sent(t, "Run")
        if m.fields["task"] == early
    ),
    r"The job counts as finished, but (\w+) has not reported (\w+) as done\.": lambda t, worker, task: (
        ended(t, "Finished") and unreported(t, worker, task)
    ),
    r"The job counts as finished, but no report that (\w+) is done has arrived\.": lambda t, task: (
        ended(t, "Finished") and all(m.fields["task"] != task for m in ended(t, "Done"))
    ),
    r"The job is finished, with (.*) reassigned\.": is_finished,
    r"((\w+) is (?:down|paused|offline)) and has not reported (\w+) as done\.": lambda t, fault, worker, task: (
        unreported(t, worker, task) and is_so(t, fault)
    ),
}

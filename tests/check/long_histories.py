"""Histories of any length from small stores whose consistency is known by how they are built."""

from collections import deque
from dataclasses import replace
from random import Random

from dslab.check.consistency.history import Operation

CLIENTS = 5


def _turns(size, rng, timeouts, overlap):
    """(number, client, invoked, completed); operation n takes effect at 10 n, and one client's never overlap."""
    lost, recent = set(rng.sample(range(size), timeouts)), deque(maxlen=3)
    for n in range(size):
        client = rng.choice([c for c in range(CLIENTS) if c not in recent])
        recent.append(client)
        before, after = (rng.randint(1, 19), rng.randint(1, 19)) if overlap else (1, 1)
        yield n, client, 10 * n + 20 - before, None if n in lost else 10 * n + 20 + after


def registers(size, store="linearizable", values=None, keys=4, timeouts=10, overlap=True, seed=1):
    """Reads and writes. Each client has a replica that follows one log: at once if the store is "linearizable", before
    each own write if it is "sequential", and at leisure if it is "causal". Half of the timeouts take effect."""
    rng, found = Random(seed), []
    replicas, inboxes = [{} for _ in range(CLIENTS)], [deque() for _ in range(CLIENTS)]
    for n, client, began, ended in _turns(size, rng, timeouts, overlap):
        key, writes, inbox = rng.randrange(keys), rng.random() < 0.5, inboxes[client]
        behind = 0 if store == "linearizable" or store == "sequential" and writes else rng.randrange(8)
        while len(inbox) > behind:
            replicas[client].update([inbox.popleft()])
        value = 1 + (rng.randrange(values) if values else n)
        if writes and (ended or rng.random() < 0.5):
            replicas[client][key] = value
            for other in inboxes:
                if other is not inbox:
                    other.append((key, value))
        what = ("write", key, value, None) if writes else ("read", key, None, ended and replicas[client].get(key))
        found.append(Operation(client, *what, began, ended, "ok" if ended else "unknown"))
    return found


def with_old_read(history, back=2):
    """The history in which one late read shows what its own client wrote `back` writes of that key ago; its index."""
    at = next(i for i in range(len(history) * 9 // 10, len(history)) if history[i].result)
    read = history[at]
    own = [one for one in history[:at] if one.argument and (one.process, one.key) == (read.process, read.key)]
    return [*history[:at], replace(read, result=own[-back].argument), *history[at + 1:]], at


def transactions(size, lists=False, store="strict", values=None, timeouts=10, overlap=True, seed=1):
    """Transactions of two parts. In a "serializable" store those that only read see an old state; in a "snapshot" store
    all do, unless what they write has changed since. Lists move on to new keys, as Elle's do, and so stay short."""
    rng, found, versions = Random(seed), [], {}
    for n, client, began, ended in _turns(size, rng, timeouts, overlap):
        plan = {key + (n // 10 if lists else 0): rng.random() < 0.5 for key in rng.sample(range(8), 2)}
        for key in plan:
            versions.setdefault(key, [(-9, () if lists else None)])
        old = store == "snapshot" or store == "serializable" and not any(plan.values())
        since = max([n - (rng.randrange(6) if old else 0), *(versions[key][-1][0] for key in plan if plan[key])])
        parts, happens = [], ended or rng.random() < 0.5
        for key, writes in plan.items():
            seen = next(value for at, value in reversed(versions[key]) if at <= since)
            value = 1 + (rng.randrange(values) if values else n)
            parts.append(("append" if lists else "w", key, value) if writes else ("r", key, seen))
            if writes and happens:
                versions[key].append((n, (*seen, value) if lists else value))
        asked = tuple((do, key, None if do == "r" else value) for do, key, value in parts)
        found.append(Operation(client, "txn", None, asked, ended and tuple(parts), began, ended,
                               "ok" if ended else "unknown"))
    return found


def objects(size, model, timeouts=10, overlap=True, seed=1):
    """A linearizable history of four objects of another kind, whose states stay small."""
    rng, found, states = Random(seed), [], {}
    for n, client, began, ended in _turns(size, rng, timeouts, overlap):
        key, small = rng.randrange(4), rng.randint(1, 5)
        state = states.get(key, {"key-value": "", "counter": 0}.get(model, ()))
        if model == "key-value":
            ways = [("get", None, state, state), ("put", f"{n},", None, f"{n},"), ("append", "a", None, state + "a")]
        elif model == "counter":
            ways = [("read", None, state, state), ("add", small, None, state + small)]
        elif model == "set":
            ways = [("read", None, state, state), ("add", small, None, tuple({*state, small})),
                    ("remove", small, None, tuple({*state} - {small}))]
        elif model == "fifo-queue":
            ways = [("enqueue", n, None, (*state, n)), *[("dequeue", None, state[0] if state else None, state[1:])] * 2]
        else:
            ways = [("release" if state else "acquire", None, None, not state)]
        do, argument, result, states[key] = rng.choice(ways)
        found.append(Operation(client, do, key, argument, ended and result, began, ended, "ok" if ended else "unknown"))
    return found


def workload(size, name):
    """A right history for a workload with a rule of its own, one operation after another."""
    def does(n):
        if name in ("set", "set-full"):
            return ("add", n, None) if n < size - 1 else ("read", None, tuple(range(n)))
        parts = (("r", n - 1, 1), ("r", n + 1, None)) if n % 2 else (("w", n, 1),)
        return {"bank": ("read", None, (("a", n), ("b", size - n))), "unique-ids": ("generate", None, n),
                "total-queue": ("dequeue", None, n - 1) if n % 2 else ("enqueue", n, None),
                "long-fork": ("txn", parts, parts)}[name]

    return [Operation(n % CLIENTS, do, None, argument, result, 2 * n, 2 * n + 1)
            for n, (do, argument, result) in enumerate(map(does, range(size)))]


def as_edn(history):
    """The history as Jepsen writes it; a timeout is noted at once."""
    def edn(value):
        if isinstance(value, tuple):
            return f"[{' '.join(map(edn, value))}]"
        return "nil" if value is None else f":{value}" if isinstance(value, str) else str(value)

    events = [(one.invoked, "invoke", one.argument, one) for one in history]
    events += [(one.completed or one.invoked, "ok" if one.completed else "info", one.result or one.argument, one)
               for one in history]
    return "".join(f"{{:process {one.process}, :type :{kind}, :f :{one.do}, :key {edn(one.key)}, "
                   f":value {edn(value)}}}\n" for _, kind, value, one in sorted(events, key=lambda event: event[0]))

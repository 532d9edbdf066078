"""lin-kv, strictly serializable transactions, kafka and unique-ids, with all their state in lin-kv and lin-tso."""

from wire import MISTAKE, Node

STORE = {"seq-kv": "seq-kv", "lww-kv": "lww-kv"}.get(MISTAKE, "lin-kv")


def read(key, default):
    return (yield STORE, {"type": "read", "key": key}).get("value", default)


def update(key, default, change):
    """Replaces a key's value by `change` of it, and returns the new one."""
    while True:
        old = yield from read(key, default)
        new = change(old)
        body = {"type": "write", "value": new} if MISTAKE == "overwrites" else {
            "type": "cas", "from": old, "to": new, "create_if_not_exists": True}
        if new == old or (yield STORE, {"key": key, **body})["type"] != "error":
            return new


class Client(Node):
    def on_read(self, body):
        return (yield STORE, body)

    on_write = on_cas = on_read

    def on_generate(self, body):
        return {"id": (yield "lin-tso", {"type": "ts"})["ts"]}

    def on_txn(self, body):
        done = []

        def run(old):
            store, done[:] = dict(old), []
            for do, key, value in body["txn"]:
                if do != "r":
                    store[str(key)] = value if do == "w" else [*store.get(str(key), []), value]
                done.append([do, key, store.get(str(key)) if do == "r" else value])
            return store

        yield from update("all", {}, run)
        return {"txn": done}

    def on_send(self, body):
        log = yield from update("log " + body["key"], [], lambda old: [*old, body["msg"]])
        return {"offset": 10 * (len(log) - 1)}             # offsets may have gaps

    def on_poll(self, body):
        found = {}
        for key, start in body["offsets"].items():
            log = yield from read("log " + key, [])
            pairs = [[10 * place, message] for place, message in enumerate(log) if 10 * place >= start]
            found[key] = pairs[-1:] if MISTAKE == "newest" else pairs[:8]
        return {"msgs": found}

    def on_commit_offsets(self, body):
        for key, offset in body["offsets"].items():
            yield from update("done " + key, 0, lambda old, offset=offset: max(old, offset))
        return {}

    def on_list_committed_offsets(self, body):
        found = {}
        for key in body["keys"]:
            found[key] = (yield from read("done " + key, 0)) + (100 if MISTAKE == "ahead" else 0)
        return {"offsets": found}


Client().run()

%%program Store.py
# A thread for each request, and a log on the disk. Writes of one key take turns at their server.
import collections, itertools, json, os, sys, threading

changed = threading.Condition()
data, answers, turns = {}, {}, collections.defaultdict(threading.Lock)
if os.path.exists("log"):
    for line in open("log"):
        key, version, value = json.loads(line)
        data[key] = (version, value)
log = open("log", "a")
life, numbers = os.urandom(8).hex(), itertools.count()


def send(dest, **body):
    print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)


def serve(body):
    key = body["key"]
    version, value = data.get(key, ([0, ""], None))
    if body["type"] == "get":
        return [version, value]
    if body["version"] > version:
        data[key] = (body["version"], body["value"])
        log.write(json.dumps([key, *data[key]]) + "\n")
        log.flush()
        os.fsync(log.fileno())
    return None


def majority(**body):
    with changed:
        tag = f"{life}-{next(numbers)}"
        heard = answers[tag] = {me: serve(body)}
        while len(heard) <= len(servers) // 2:
            for server in servers:
                if server not in heard:
                    send(server, tag=tag, **body)
            changed.wait_for(lambda: len(heard) > len(servers) // 2, 0.3)
        return list(answers.pop(tag).values())


def request(client, body):
    key = body["key"]
    if body["type"] == "write":
        with turns[key]:
            version, _ = max(majority(type="get", key=key), key=lambda pair: pair[0])
            majority(type="set", key=key, version=[version[0] + 1, me], value=body["value"])
        reply = {"type": "write_ok"}
    else:
        version, value = max(majority(type="get", key=key), key=lambda pair: pair[0])
        majority(type="set", key=key, version=version, value=value)
        reply = {"type": "error", "code": 20} if value is None else {"type": "read_ok", "value": value}
    with changed:
        send(client, in_reply_to=body["msg_id"], **reply)


for message in map(json.loads, sys.stdin):
    src, body = message["src"], message["body"]
    with changed:
        if body["type"] == "init":
            me, servers = body["node_id"], body["node_ids"]
            send(src, type="init_ok", in_reply_to=body["msg_id"])
        elif body["type"] in ("read", "write"):
            threading.Thread(target=request, args=(src, body), daemon=True).start()
        elif body["type"] != "answer":
            send(src, type="answer", tag=body["tag"], result=serve(body))
        elif body["tag"] in answers:
            answers[body["tag"]][src] = body["result"]
            changed.notify_all()

"""A shopping list without timers. A server tells the others each new command, and at a read all that it knows."""

import json
import sys

from store import disk

known = disk.load()


def send(dest, **body):
    print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)


def learn(commands):
    if new := [one for one in commands if one not in known]:
        known.extend(new)
        disk.save(known)


for line in sys.stdin:
    message = json.loads(line)
    src, body = message["src"], message["body"]
    if body["type"] == "init":
        me, peers = body["node_id"], [name for name in body["node_ids"] if name != body["node_id"]]
        send(src, type="init_ok", in_reply_to=body["msg_id"])
    elif body["type"] == "tell":
        learn(body["commands"])
    else:
        reads = body["command"] == "read"
        learn([] if reads else [body["command"]])
        for peer in peers:
            send(peer, type="tell", commands=known if reads else [body["command"]])
        items = [one[4:] for one in known if one.startswith("add") and f"remove {one[4:]}" not in known]
        send(src, type="request_ok", in_reply_to=body["msg_id"], result=items if reads else "ok")

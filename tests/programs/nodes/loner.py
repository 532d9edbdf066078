"""A server that never talks to the others: right by itself, wrong in a cluster. An argument names a further fault."""

import json
import sys
from pathlib import Path

fault, *more = sys.argv[1:] or [""]
store, seen, me = {}, [], ""


def answer(body):
    kind = body["type"]
    if kind in ("init", "topology"):
        return {}
    if fault == "refuses" or fault == f"refuses-{kind}" or (fault == "refuses-some" and body["msg_id"] % 4 == 0):
        return {"type": "error", "code": 11}
    if kind == "echo":
        return {"echo": body["echo"]}
    if kind == "generate":
        seen.append(None)
        return {"id": f"{me}-{len(seen)}"}
    if kind == "broadcast":
        seen.append(body["message"])
        return {}
    if "key" not in body:
        return {"messages": seen * (2 if fault == "doubles" else 1)}
    if kind != "write" and body["key"] not in store:
        return {"type": "error", "code": 20}
    if kind == "read":
        return {"value": store[body["key"]]}
    if kind == "cas" and store[body["key"]] != body["from"]:
        return {"type": "error", "code": 22}
    store[body["key"]] = body["value" if kind == "write" else "to"]
    return {}


if fault == "counts-starts":                    # in a file outside its folder, so no two runs are alike
    with Path(more[0]).open("a") as file:
        file.write("x")
    print(Path(more[0]).read_text(), file=sys.stderr, flush=True)
for line in sys.stdin:
    message = json.loads(line)
    body, me = message["body"], message["dest"]
    print("got", body["type"], *more, file=sys.stderr, flush=True)
    if fault == "prints" and body["type"] != "init":
        print("hello \x1b[2J", flush=True)
    if fault == "exits" and body["type"] != "init":
        sys.exit("no more")
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]} | answer(body)
    print(json.dumps({"src": me, "dest": message["src"], "body": reply}),
          flush=fault != "buffers" or body["type"] == "init")

"""Runs cells through a Jupyter server, as the browser does, and prints the outputs of each as JSON.

    .venv/bin/python -I tests/run_cells.py ADDRESS CODE...

ADDRESS is the one that `lab` prints, with its notebook and token. The status is 1 if a cell raises.
"""

import contextlib
import json
import socket
import sys
import urllib.request
import uuid
from urllib.parse import urlsplit

import websocket

TIMEOUT_SECONDS = 300


def start_kernel(address):
    """Open a session for the address's notebook, and return the connection to its kernel."""
    session = {"path": address.path.removeprefix("/lab/tree/"), "type": "notebook", "kernel": {"name": "python3"}}
    direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    sessions = address._replace(path="/api/sessions").geturl()
    with direct.open(sessions, json.dumps(session).encode(), TIMEOUT_SECONDS) as response:
        kernel = json.load(response)["kernel"]["id"]
    channels = address._replace(scheme="ws", path=f"/api/kernels/{kernel}/channels").geturl()
    connection = socket.create_connection((address.hostname, address.port), TIMEOUT_SECONDS)  # past any proxy
    return websocket.create_connection(channels, TIMEOUT_SECONDS, socket=connection, skip_utf8_validation=True)


def execute(channel, code):
    """Run a cell, and return its outputs."""
    request = uuid.uuid4().hex
    header = {"msg_id": request, "msg_type": "execute_request", "session": "day", "username": "", "version": "5.3"}
    envelope = {"header": header, "parent_header": {}, "metadata": {}, "channel": "shell"}
    channel.send(json.dumps(envelope | {"content": {"code": code, "silent": False}}))
    outputs = []
    while True:
        frame = channel.recv()
        if isinstance(frame, bytes):  # a widget's state with buffers
            continue
        message = json.loads(frame)
        if message["parent_header"].get("msg_id") != request:
            continue
        content = message["content"]
        if message["msg_type"] == "error":
            sys.exit(f"This cell raises {content['ename']}: {content['evalue']}\n{code}")
        if message["msg_type"] in ("stream", "display_data", "execute_result"):
            outputs.append(content)
        if content.get("execution_state") == "idle":
            return outputs


def main(address, *cells):
    with contextlib.closing(start_kernel(urlsplit(address))) as channel:
        for code in cells:
            print(json.dumps(execute(channel, code)), flush=True)


if __name__ == "__main__":
    main(*sys.argv[1:])

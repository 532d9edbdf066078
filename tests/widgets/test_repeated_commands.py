"""Commands that must leave no extra action: one that is repeated after a broken connection, or only foreseen."""

import threading

from dslab import Lab
from dslab.protocols import raft


def test_a_repeated_command_is_done_once_whether_its_request_or_its_reply_was_lost():
    lab, replies = Lab(raft.cluster(3)), []
    lab.send = replies.append
    lab._keep_opening()
    for node in ("n1", "n2", "n3"):
        lab.crash(node, at=100)

    lab._receive(lab, {"id": 1, "do": "undo"}, [])
    lab._receive(lab, {"id": 1, "do": "undo", "again": True}, [])
    assert len(lab.schedule()) == 2
    assert replies[0]["ok"]
    assert replies[1] == replies[0]

    lab._receive(lab, {"id": 2, "do": "undo", "again": True}, [])
    assert len(lab.schedule()) == 1


def test_a_cell_never_sees_an_action_that_is_only_foreseen():
    lab, seen = Lab(raft.cluster(3)), []
    lab.send = lambda _reply: None
    cell = threading.Thread(target=lambda: seen.append(lab.schedule()))

    def run_cell_meanwhile(_tree):
        cell.start()
        cell.join(0.1)  # it has to wait for the lock

    lab._runs.foresee = run_cell_meanwhile
    click = {"branch": lab.branch, "at_us": 0, "verb": "crash", "args": {"node": "n1"}}
    lab._receive(lab, {"id": 1, "do": "foresee", **click}, [])
    cell.join()
    assert seen == [[]]

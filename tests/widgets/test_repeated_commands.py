"""A page repeats its unanswered commands after a broken connection."""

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

"""Guided tours of a lab: `Lab(raft.cluster(3), guide=FIRST_MINUTE)`. widgets/guide.py says how to write one."""

from __future__ import annotations

from typing import Any

from dslab.sim import ClientReply
from dslab.sim.staging import Staging

from .protocol import HEARTBEAT, Server


class Narrated(Server):
    """An ordinary Raft server whose lab also describes each vote, append, acknowledgement and applied entry."""

    shown_as = (*Server.shown_as, "walkthrough")  # type: ignore[assignment]  # mypy infers a pair for Server
    staging = Staging(labels={"ClientReply": ("{ok?}done: {result}", *ClientReply.label)})


_GO_BACK = "Go back: click the timeline before the crash."
_FOLLOWS = {"when": "leader and no down and chosen and chosen is not leader",
            "says": "{chosen} is a follower. The leader wears the crown."}
_NOBODY = {"when": "down and no leader", "says": "{down} is down. There is no leader."}
_NOT_YET = {"when": "no down and no leader", "says": "There is no leader yet."}
_REPLACED = {"when": "down and leader", "says": "{down} is down, and {leader} is leader."}
_LEADS = {"when": "leader and no down", "says": "{leader} is leader, and no server is down."}
_HEARTBEATS = {"loop": HEARTBEAT,
               "note": "The leader's heartbeats keep refilling the followers' timers, shown as arcs."}

FIRST_MINUTE: list[dict[str, Any]] = [
    {
        **_HEARTBEATS,
        "when": "leader and no down and no chosen",
        "says": "{servers} servers store the same data. One is leader.",
        "task": "Click the leader.",
        "shows": ["timers", "messages"],
        "hint": "leader",
        "until": "chosen is leader",
        "otherwise": [_FOLLOWS],
    },
    {
        **_HEARTBEATS,
        "when": "chosen is leader",
        "says": "{leader} is leader: every change goes through it.",
        "task": "Crash it.",
        "verb": "crash",
        "until": "down",
        "otherwise": [{**case, "task": "Click the leader and crash it."} for case in (_FOLLOWS, _LEADS)],
    },
    {
        **_NOBODY,
        "task": "Let it play. Who takes over?",
        "shows": ["play"],
        "until": "down and leader",
    },
    {
        "when": "down and leader",
        "says": "{leader} is leader: {majority} of {servers} voted for it.",
        "task": _GO_BACK,
        "shows": ["timeline"],
        "until": "no down",
        "otherwise": [_NOBODY],
    },
    {
        "when": "leader and no down and chosen is not first",
        "says": "{leader} is leader again.",
        "task": "Crash another server.",
        "verb": "crash",
        "until": "down and down is not first",
        "otherwise": [
            {**_NOT_YET, "task": "Press play and wait for a leader."},
            {"when": "no down and chosen is first", "says": "You have seen what happens without {first}."},
            {**_NOBODY, "task": _GO_BACK},
            {**_REPLACED, "task": _GO_BACK},
        ],
    },
    {
        "when": "down and leader is first",
        "says": "Now {down} is down, and {leader} is still leader.",
        "task": "You created two runs. Both are kept.",
        "otherwise": [_NOBODY, _NOT_YET, _REPLACED, _LEADS],
    },
]

"""Runs for placement_steps: keys where a function that places them may go wrong."""

from __future__ import annotations

from dslab.sim.case import Case


def _asks(at, command, to="n1"):
    return {"at": at, "do": "request", "command": command, "to": to}


PAST_THE_LAST = Case(
    "past-the-last",
    "A key lies between the last point of the ring and its first.",
    [_asks(10, "#252=a"), _asks(80, "#252", "n2")],
    until=600,
    nodes=5,
    catalogue="S13",
    question="Go clockwise from the key, past the highest position. Which point do you reach first?",
)

ON_A_POINT = Case(
    "on-a-point",
    "A key lies exactly on a point.",
    [_asks(10, "#95=a", "n4"), _asks(80, "#95", "n2")],
    until=600,
    nodes=5,
    catalogue="S13",
    question="A node owns a range that ends at its point. Does the range include that point?",
)

SECOND_POINT = Case(
    "second-point",
    "A client writes keys all around the ring, between the points of different nodes.",
    [_asks(10 + 60 * i, f"#{at}=a", f"n{1 + i % 5}") for i, at in enumerate((5, 25, 70, 100, 135, 170, 210))],
    until=1_200,
    nodes=5,
    catalogue="S12",
    question="Which of the owner's points is responsible for this key, and did your function look at it?",
)

HASHED = Case(
    "hashed",
    "A client writes four keys. Their positions are the hashes of their names.",
    [_asks(10 + 60 * i, f"{key}=a", f"n{1 + i % 3}") for i, key in enumerate(("apple", "pear", "plum", "quince"))],
    until=1_000,
    catalogue="S11",
    question="Which node's point comes after the key's position?",
)

OWNER = (SECOND_POINT, PAST_THE_LAST, ON_A_POINT, HASHED)
OTHER_OWNERS = (
    SECOND_POINT._replace(name="eight", nodes=8, schedule=[
        _asks(10 + 60 * i, f"#{position}=a", f"n{1 + i % 8}")
        for i, position in enumerate((8, 55, 81, 100, 128, 135, 185, 200, 220, 240))]),
    PAST_THE_LAST._replace(name="past-the-last-of-seven", nodes=7,
                           schedule=[_asks(10, "#255=a"), _asks(80, "#241=b")]),
    ON_A_POINT._replace(name="the-ends", shows="The ring has points at its first and last positions.", nodes=4,
                        schedule=[_asks(10 + 60 * i, f"#{position}=a", f"n{1 + i % 4}")
                                  for i, position in enumerate((0, 1, 221, 230, 255))]),
)

NEIGHBOURS = Case(
    "neighbours",
    "Two nodes on the same host are neighbours on the ring. A client writes a key, and then this host loses power.",
    [
        _asks(10, "#5=a", "n4"),
        {"at": 100, "do": "crash", "node": "n1"},
        {"at": 100, "do": "crash", "node": "n2"},
        _asks(120, "#5", "n4"),
    ],
    until=1_000,
    nodes=6,
    catalogue="S15",
    question="Which machines hold a replica, and what is left when one of them loses power?",
)

OWN_POINT_AGAIN = Case(
    "own-point-again",
    "A client writes several keys. Going clockwise from them, you pass the same host twice before you reach a third "
    "host.",
    [_asks(10 + 70 * i, f"#{at}=a", f"n{1 + i % 6}") for i, at in enumerate((0, 95, 118, 150, 190, 212))],
    until=1_200,
    nodes=6,
    catalogue="S15",
    question="Go clockwise from the key. Which points must you skip, and which ones get a replica?",
)

OVER_THE_END = Case(
    "over-the-end",
    "A client writes keys near the highest position of the ring.",
    [_asks(10, "#241=a"), _asks(80, "#250=b"), _asks(150, "#195=c")],
    until=1_000,
    nodes=6,
    catalogue="S13",
    question="Where does your function continue after the last point?",
)

FEWER_HOSTS = Case(
    "fewer-hosts",
    "Each key should have three replicas, but there are only two hosts.",
    [_asks(10, "#100=a"), _asks(80, "#111=b", "n3"), _asks(150, "#230=c", "n2")],
    until=1_000,
    nodes=4,
    catalogue="S15",
    question="What ends your loop when every host already has a replica?",
)

TWO_COPIES = Case(
    "two-copies",
    "Each key should have two replicas, and there are three hosts.",
    [_asks(10, "#100=a"), _asks(80, "#150=b", "n3")],
    until=1_000,
    nodes=5,
    catalogue="S15",
    question="How many replicas were requested this time?",
)

WHOLE_ROUND = Case(
    "whole-round",
    "Each key should have a replica on all three hosts. The only point of the third host lies just before the key.",
    [_asks(10, "#91=a"), _asks(80, "#151=b", "n3")],
    until=1_000,
    nodes=3,
    catalogue="S13",
    question="Go once round the whole ring from the key. Which point comes last, and does your function reach it?",
)

COPY = (NEIGHBOURS, OWN_POINT_AGAIN, OVER_THE_END, FEWER_HOSTS, TWO_COPIES, WHOLE_ROUND)
OTHER_COPIES = (
    OWN_POINT_AGAIN._replace(name="eight-nodes", nodes=8, schedule=[
        _asks(10 + 70 * i, f"#{at}=a", f"n{1 + i % 8}") for i, at in enumerate((3, 45, 90, 125, 200, 230))]),
    OWN_POINT_AGAIN._replace(name="seven-nodes", nodes=7, schedule=[
        _asks(10 + 70 * i, f"#{at}=a", f"n{1 + i % 7}") for i, at in enumerate((14, 55, 100, 160, 226))]),
    FEWER_HOSTS._replace(name="two-hosts-again", schedule=[_asks(10, "#0=a"), _asks(80, "#200=b", "n3")]),
    TWO_COPIES._replace(name="two-copies-again", schedule=[_asks(10, "#200=a"), _asks(80, "#250=b", "n3")]),
)

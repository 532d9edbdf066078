"""Kademlia's four remote procedure calls and their answers (section 2.3 of the paper)."""

from __future__ import annotations

from dslab.sim import message


@message
class Ping:
    """{source} asks whether {target} is alive."""


@message
class Pong:
    """{source} is alive."""


@message
class FindNode:
    """{source} asks {target} for the servers closest to {key}."""

    number: int
    key: int


@message
class FindValue:
    """{source} asks {target} for {name}, or for the servers closest to it."""

    number: int
    name: str


@message
class Nodes:
    """{source} lists the closest servers it knows: {names}."""

    number: int
    names: list


@message
class Value:
    """{source} has the value for lookup {number}: {item}."""

    number: int
    item: list


@message
class Store:
    """{source} asks {target} to store {name}: {item}."""

    name: str
    item: list

"""The messages of PBFT's normal case, and the digest that stands for a request (sections 4.1 and 4.2 of the paper)."""

from __future__ import annotations

from dslab.sim import message


@message
class Request:
    """{client} asks for {command} (request {number})."""

    client: str
    number: int
    command: object
    label = "{command}"
    tint = "{client}.{number} {command}"


@message
class Relay:
    """{source} forwards a pending request."""

    request: Request
    label = "Relay {request.command}"
    tint = "{request.client}.{request.number} {request.command}"


@message
class Reply:
    """{source} replies to request {number} with {result}, in view {view}."""

    view: int
    number: int
    result: object
    label = ("reply {result}", "reply")


@message
class PrePrepare:
    """{source}, the primary of view {view}, assigns number {sequence} to {digest}."""

    view: int
    sequence: int
    digest: str
    client: str
    number: int
    command: object
    label = ("PrePrepare {sequence}: {digest/ }", "PrePrepare {sequence}: {digest}")
    tint = "{digest}"
    subject = "{sequence}"


@message
class Prepare:
    """{source} agrees that {digest} has number {sequence} in view {view}."""

    view: int
    sequence: int
    digest: str
    label = ("Prepare {sequence}: {digest/ }", "Prepare {sequence}: {digest}")
    tint = "{digest}"
    subject = "{sequence}"


@message
class Commit:
    """{source} is prepared for {digest} as number {sequence} in view {view}."""

    view: int
    sequence: int
    digest: str
    label = ("Commit {sequence}: {digest/ }", "Commit {sequence}: {digest}")
    tint = "{digest}"
    subject = "{sequence}"


def digest_of(client, number, command):
    """D(m): readable, where the paper has a hash; different requests have different ones."""
    return f"{client}.{number} {command}"

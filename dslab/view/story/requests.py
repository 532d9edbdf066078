"""Names the requests of clients: in words where a server's class declares what they mean, and otherwise whole."""

from __future__ import annotations

import re

from dslab.sim import Event

from ..sentences.teller import Facts
from ..words import Said, as_written, say, shorten, with_pronoun

WITH_COMPARE_AND_SET = frozenset({"local_reads", "sharded_store"})
STORES = WITH_COMPARE_AND_SET | {"log", "quorum", "chain", "primary_backup", "hash_ring", "anti_entropy"}
LONGEST_COMMAND = 50


def _task(facts: Facts, server: str, command: object) -> str:
    """Completes "its request", as in "to read `x`"."""
    words = facts.reading.trace.shown_as.get(server, ())
    text = shorten(as_written(command), LONGEST_COMMAND)
    if text.isidentifier() and STORES.intersection(words) and "shop" not in words and _may_be_key(facts, server, text):
        return f"to read `{text}`"
    if "hash_ring" in words and re.fullmatch(r"#\d+", text):
        looks_up = "lookups" in facts.scene.nodes[server].fields
        return f"for the owner of key {text[1:]}" if looks_up else f"to read `{text}`"
    if WITH_COMPARE_AND_SET.intersection(words) and (swap := re.fullmatch(r"(\w+):(\w+)>(\w+)", text)):
        return f"to set `{swap[1]}` to `{swap[3]}` if it is `{swap[2]}`"
    return f"`{text}`"


def _may_be_key(facts: Facts, server: str, word: str) -> bool:
    """A user's server may take a single word for a verb, so the word counts as a key only if the run writes to it."""
    if server not in facts.wording.users_nodes:
        return True
    return any(str(action.get("command")).startswith(f"{word}=") for action in facts.reading.trace.schedule)


def tell_request(facts: Facts, request: Event) -> Said:
    """A request that is too long for the headline goes into the reason."""
    client, server, command = request.node, request.detail["to"], as_written(request.detail["command"])
    task = _task(facts, server, command)
    if not task.startswith("`"):
        whole = f"{client} asks {server} {task}"
    elif command.isidentifier():  # it may be a key, an item or a verb
        whole = f"{client} sends {server} the request {task}"
    else:
        whole = f"{client} asks {server}{':' if command.endswith('?') else ' to run'} {task}"
    short = f"{client} asks {server}: `{command}`" if task.startswith("`") else whole
    headline, reason = say((whole, short, f"{client} sends {server} a request"), f"The request is {task}.")
    return say(headline, "" if headline in (whole, short) else reason)


def recall_request(facts: Facts, request: Event) -> str:
    """The reason of a reply whose request is out of sight."""
    return f"The request was {_task(facts, request.detail['to'], request.detail['command'])}."


def tell_retry(facts: Facts, client: str, said: Said) -> Said:
    """Says which request a client sends again, and why."""
    before = facts.before.get(client, {})
    if before.get("command") is None or before.get("contact") is None:
        return said
    server = str(before["contact"])
    failed = f"Its request {_task(facts, server, before['command'])} got no result"
    why = facts.scene.silence(client, server)
    whole = f"{failed}, and {with_pronoun(client, why)}." if why else f"{failed} from {server} in time."
    return said.with_reason((whole, f"{failed}.", said[1]))

"""The glossary: what each mark in a lab shows, and what the words mean that light marks up.

An element of a picture names its entries in `data-mark`. The legend lists those that are on show. An entry that has a
definition is also a word: `[quorum](#lab-quorum)` in a notebook's text shows the definition and lights up the marks.
"""

from __future__ import annotations

import re
from collections.abc import Collection
from typing import NamedTuple


class Entry(NamedTuple):
    """A mark, and perhaps a word.

    Attributes:
        name: what the legend calls it; {era} is the protocol's word for a term.
        shows: the rest of its line in the legend, at most 8 words; {timers} is what the timers on show wait for.
        means: the definition, at most 15 words.
        only: the word of `shown_as` without which the definition would be false.
        here: the definition beside a lab, in which {k} of {n} servers make a quorum.
    """

    name: str
    shows: str
    means: str = ""
    only: str = ""
    here: str = ""


GLOSSARY = {
    "leader": Entry("leader", "wears a crown",
                    "The elected server that accepts every change and copies it to the others.", "log"),
    "candidate": Entry("candidate", "asks the others for their support",
                       "A server that asks the others to vote for it as the next leader.", "log"),
    "follower": Entry("follower", "is not the leader",
                      "A server that copies the leader's log and votes in elections.", "log"),
    "server": Entry("server", "runs the protocol and sends messages",
                    "A program that waits for messages and answers them. Labs draw it as a circle."),
    "term": Entry("{era}", "is shown as a number and a colour",
                  "A numbered period that begins with an election and has at most one leader.", "log"),
    "tint": Entry("colour", "stands for one value, request or state"),
    "lock": Entry("lock", "marks who believes it holds a lock"),
    "client": Entry("client", "sends requests to the servers"),
    "crashed": Entry("crashed", "does nothing until it restarts"),
    "absent": Entry("absent", "offline: has left, or has not joined yet"),
    "faulty": Entry("faulty", "may lie, delay messages or omit them"),
    "timer": Entry("grey arc", "counts down while a server {timers}"),
    "vote": Entry("tally", "fills a seat for each server that agrees"),
    "quorum": Entry("quorum", "is reached when most dots are filled",
                    "More than half of the servers. Any two quorums share a server.", "log",
                    "More than half: here {k} of {n}. Any two quorums share a server."),
    "paused": Entry("paused", "keeps its memory, but does nothing"),
    "skew": Entry("clock", "shows the wrong time on this server"),
    "disk": Entry("disk", "has lost the data this server saved"),
    "side": Entry("number", "names the side that you are choosing"),
    "picked": Entry("tick", "marks the side that you are choosing"),
    "request": Entry("request", "asks for a reply"),
    "reply": Entry("reply", "answers a request"),
    "yes": Entry("yes", "grants a request"),
    "no": Entry("no", "rejects a request"),
    "heartbeat": Entry("heartbeat", "says that its sender is still running"),
    "entry": Entry("entry", "carries data to another server"),
    "message": Entry("message", "is in transit"),
    "marker": Entry("marker", "says that its sender has recorded its state"),
    "forged": Entry("forged", "was altered by a faulty server"),
    "held": Entry("held", "waits until it is released"),
    "delayed": Entry("delayed", "arrives later than it would have"),
    "duplicate": Entry("duplicate", "arrives twice"),
    "dropped": Entry("dropped", "never arrives"),
    "link": Entry("link", "carries messages between two servers"),
    "one-way": Entry("arrow", "carries messages in one direction only"),
    "chain": Entry("thick arrow", "points to the next server in the chain"),
    "parent": Entry("thick arrow", "points to a server's parent"),
    "cut": Entry("cut link", "blocks all messages"),
    "island": Entry("island", "groups servers that can reach each other"),
    "partition": Entry("partition", "splits servers into isolated islands"),
    "lane": Entry("lane", "shows one node's history, top to bottom"),
    "flying": Entry("pointed label", "is a message in transit"),
    "arrived": Entry("arrow", "is a message that has arrived"),
    "lie": Entry("thick arrow", "was altered by a faulty server"),
    "state": Entry("box on a lane", "shows what changed at that point"),
    "fault": Entry("solid box", "marks a fault or its repair"),
    "stopped": Entry("broken lane", "means that the server is down or paused"),
    "waits": Entry("bar", "shows a client waiting for its reply"),
    "apart": Entry("shaded lanes", "are cut off from the other servers"),
    "blamed": Entry("red ring", "marks the nodes involved in a violation"),
    "log": Entry("dashed entry", "is not known to be committed"),
    "committed": Entry("filled entry", "is committed",
                       "A committed entry stays in the log. Every later leader has it too.", "log"),
    "match": Entry("match", "is the last entry that a follower acknowledged"),
    "next": Entry("next", "is the entry that the leader sends next"),
    "connection": Entry("thin line", "connects a client to its server"),
    "session": Entry("bar", "shows the time left in a session"),
    "ephemeral": Entry("dashed node", "vanishes with its owner's session"),
    "watch": Entry("eye", "names the clients that watch a node"),
    "file-line": Entry("line of the file", "shows its writer and any token"),
    "refused": Entry("red line", "is a write that was rejected"),
    "order": Entry("entry's colour", "stands for its key, or else its epoch"),
    "above": Entry("dashed entry", "is above the high-water mark"),
    "undecided": Entry("dashed entry", "is in an open transaction"),
    "copies": Entry("dots", "are filled for brokers that have the entry"),
    "position": Entry("consumer's tag", "marks the entry that it reads next"),
    "transaction": Entry("grey entry", "marks the end of a transaction"),
    "leaderless": Entry("dotted timeline", "means that there is no leader"),
    "property-held": Entry("holds", "means that nothing has violated it yet"),
    "property-pending": Entry("not judged yet", "means the kernel's verdict is pending"),
    "property-waiting": Entry("not yet", "should happen, but has not happened yet"),
    "property-violated": Entry("broken", "is false here; click to see where"),
    "property-unknown": Entry("cannot be judged", "has no verdict; click to see why"),
}
# A protocol with its own words keeps the marks. Its captions explain those that are None here.
WITHOUT_ROLES = {
    "leader": Entry("crown", "marks the server that is in charge"),
    "candidate": None,
    "follower": None,
    "term": Entry("number", "is also shown as a colour"),
    "match": Entry("match", "is the last entry that a server acknowledged"),
    "next": Entry("next", "is the next entry to be sent"),
    "leaderless": Entry("dotted timeline", "means that no server wears the crown"),
}
DEFINED = {word: entry.means for word, entry in GLOSSARY.items() if entry.means}
LINK = re.compile(r"\]\(#lab-([^)]*)\)")


def glossary_for(shown_as: Collection[str], has_own_words: bool = False) -> dict[str, dict[str, str]]:
    """The glossary of a lab whose classes have these words: every mark, and the definitions that are true there."""
    def told(entry: Entry) -> dict[str, str]:
        is_foreign = entry.only and (has_own_words or entry.only not in shown_as)
        keys = ("name", "shows") if is_foreign else ("name", "shows", "means", "here")
        return {key: getattr(entry, key) for key in keys if getattr(entry, key)}

    entries = {**GLOSSARY, **WITHOUT_ROLES} if has_own_words else GLOSSARY
    return {mark: told(entry) for mark, entry in entries.items() if entry}


def with_definitions(markdown: str) -> str:
    """The text with each linked word's definition as the title of its link, which shows without a lab too."""
    return LINK.sub(lambda link: f'](#lab-{link[1]} "{DEFINED[link[1]]}")', markdown)

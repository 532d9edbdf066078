"""How a PBFT replica serves clients: it takes requests, runs each once, and repeats what was lost (section 4.1)."""

from __future__ import annotations

from .messages import Commit, Prepare, PrePrepare, Relay, Reply, digest_of
from .view_change import ViewChanges


class Requests(ViewChanges):
    """The part of a replica that talks to clients and holds the state machine."""

    store: dict[str, object]                             # key -> value
    replies: dict[str, list]                             # client -> [number, result] of its last request

    def on_request(self, sender, m):
        if sender != m.client:
            return
        done, result = self.replies.get(m.client, (0, None))
        digest = digest_of(m.client, m.number, m.command)
        if m.number == done:
            self.send(m.client, Reply(self.view, done, result))  # done before: the same answer  # R3
            self.repeat(digest)
        if m.number <= done:
            return
        asked_again = digest in self.pending
        self.pending[digest] = [m.client, m.number, m.command]  # R4
        if self.primary == self.id and not self.changing:
            self.propose()
            self.wait_for_progress(asked_again)          # nobody else may notice that this view leads nowhere
        else:
            self.wait_for_progress()
            if self.primary != self.id:
                self.send(self.primary, Relay(m))
        if asked_again:
            self.repeat(digest)

    def on_relay(self, sender, m):
        if self.primary == self.id:
            self.on_request(m.request.client, m.request)

    def repeat(self, digest):
        """A client that asks again shows that messages were lost: says again what was said about its request.

        The paper's network repeats each message until it arrives (section 3).
        """
        for sequence, slot in self.slots.items():
            if slot["digest"] == digest and not self.changing:
                if self.primary == self.id:
                    self.broadcast(PrePrepare(self.view, sequence, digest, *slot["request"]))  # R3
                else:
                    self.broadcast(Prepare(self.view, sequence, digest))  # R3
                if self.id in slot["commits"]:
                    self.broadcast(Commit(self.view, sequence, digest))

    def run(self, client, number, command):
        """Runs a request, exactly once however often it was given a number."""
        done, result = self.replies.get(client, (0, None))
        if number > done:
            key, is_write, value = str(command).partition("=")
            if is_write:
                self.store[key] = value
            result = self.store.get(key)
            self.replies[client] = [number, result]
            self.send(client, Reply(self.view, number, result))
        self.forget_done()

    def is_done(self, request: list) -> bool:
        """Whether this request, or a later one of its client, has run here."""
        client, number, _ = request
        return number <= self.replies.get(client, (0, None))[0]

    def forget_done(self):
        self.pending = {digest: request for digest, request in self.pending.items() if not self.is_done(request)}

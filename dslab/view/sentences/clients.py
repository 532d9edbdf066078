"""The words for clients that send numbered requests: who refuses them, and whom they ask next."""

from dslab.sim import Event, MessageRecord

from ..scene import NodeScene, changed_state
from ..words import Kind, Said, say
from .plain import tell_plainly
from .teller import SILENT, Teller, turning

RETRY = "client tries again"


class Clients(Teller):
    """Tells the replies and timers of clients with the word "client"."""

    knows_protocol = False

    def tell_event(self, event: Event) -> Said | None:
        if event.kind in ("deliver", "timer") and event.node in self.nodes and event.node in self.scene.clients:
            said = self._client(event)
            if said and event.kind == "timer" and event.detail == "retry":
                return turning(said, RETRY, event.node, times=2)
            return said or SILENT
        return None

    def _client(self, event: Event) -> Said | None:
        me = event.node or ""
        client, sender = self.scene.nodes[me], self.facts.sender(event)
        changed = changed_state(event)
        if event.kind == "timer" and event.detail != "retry":
            return tell_plainly(self.facts, event, client)
        if sender in self.facts.plain_senders:  # why it refuses or redirects is not known
            reply = self.reading.messages[event.message or 0]
            if reply.type == "ClientReply" and reply.fields.get("ok") is False:
                return say(
                    f"{me} receives `ClientReply` from {sender}",
                    "The reply has `ok=False`, so it does not complete an operation.",
                    Kind.ARRIVAL,
                )
            return None if "command" in changed or "number" in changed else tell_plainly(self.facts, event, client)
        if "contact" not in changed and event.kind != "timer":
            reply = self.reading.messages[event.message or 0]
            return self._refusal(reply) if reply.fields.get("ok") is False else None
        contact, previous = self.scene.nodes[me].fields.get("contact"), self.facts.before.get(me, {}).get("contact")
        if event.kind == "timer":
            if "command" in changed or "number" in changed:
                return None  # it gives up instead of asking again, which `complete` tells
            if self.scene.silence(me, str(previous)):
                does = "resends its request" if contact == previous else f"tries {contact} instead"
                why = self.facts.why_silent(me, str(previous), "it")
                return say(f"{me} {does}", f"It has no result from {previous}, {why}.")
            if contact == previous:
                return say(f"{me} resends its request", "It has no result yet. The retry uses the same request number.")
            return say(
                f"{me} tries {contact} instead", f"It has no result from {previous}, so it tries another server."
            )
        if self.scene.nodes[me].fields.get("command") is None or "number" in changed:
            return None  # the answer itself; `complete` tells it, and `invoke` a queued request that begins now
        return self._redirection(self.scene.nodes[sender or ""], me, str(contact))

    def _redirection(self, server: NodeScene, client: str, contact: str) -> Said:
        wording = self.facts.wording
        if server.id in wording.users_nodes or server.id in wording.own_words:
            why = f"The reply tells {client} to ask {contact} instead"
        else:
            does = "is the leader" if "leader" in server.fields else "handles such requests"
            why = f"{server.id} believes that {contact} {does}"
        return say(f"{server.id} redirects {client} to {contact}", self.facts.unless_stopped(client, contact, why))

    def _refusal(self, reply: MessageRecord) -> Said:
        """Tells a reply with `ok=False` that has not sent its client to another server."""
        wording, server, client = self.facts.wording, self.scene.nodes[reply.source], self.scene.nodes[reply.target]
        is_courses = server.id not in wording.users_nodes
        has_topics_words = server.id not in wording.own_words
        is_open = not client.is_idle_client and reply.fields.get("number") == client.fields.get("number")
        if "quorum" in server.shown_as and is_courses and has_topics_words:
            reason = f"Too few replicas replied to {server.id} in time."
        elif "leader" in server.fields and has_topics_words and reply.fields.get("leader") is None:
            retry = f" {client.id} will retry after a timeout." if is_open else ""
            reason = f"{server.id} replied without naming a leader.{retry}"
        else:
            reason = f"{server.id} has replied with an error."
        return say(f"{server.id} {'cannot serve' if is_courses else 'refuses'} {client.id}'s request", reason)

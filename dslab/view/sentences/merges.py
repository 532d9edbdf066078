"""The words for replicated data types: an update at one replica, a state on its way, a merge and what it brings."""

from __future__ import annotations

from typing import Any

from dslab.sim import Event, MessageRecord
from dslab.sim.wording import listed

from ..scene import NodeScene
from ..words import Said, counted, fit, plain_value, say, shorten, with_pronoun
from .replicas import ROOM, separation, table_in, values_at
from .teller import SILENT, Facts, Teller, turning

MOST_FOLLOWED = 40      # updates; after more, single ones are no longer named
READ = frozenset({"state", "value", "seen"})     # every sentence compares these
DOES = {"inc": "adds {all}", "dec": "subtracts {all}", "add": "adds `{all}`", "remove": "removes `{all}`",
        "write": "writes `{all}`", "give": "gives {rest} the right to subtract {first}",
        "insert": "inserts `{rest}` at position {first}", "delete": "deletes the letter at position {first}"}


class Merges(Teller):
    """Tells changes of `state`, `value` and `seen` {replica: number of its updates} at nodes that show `crdt`."""

    def __init__(self, facts: Facts, nodes: list[str]) -> None:
        super().__init__(facts, nodes)
        self.values: dict[int | None, str] = {}         # by event: the value of the replica after it
        self.commands: dict[tuple[str, int], str] = {}  # by replica and number of its update
        self.delivered: set[tuple[int | None, str, str]] = set()

    def tell_change(self, event: Event, node: NodeScene, old: dict[str, Any], changed: list[str]) -> Said | None:
        fields, me = node.fields, node.id
        if not fields.keys() >= {"crdt", *READ}:
            return None
        value = _short(fields.get("value"))
        sender = self.facts.sender(event)
        if event.kind == "timer" and "state" not in changed:
            why = self.facts.unreached(me, [record.target for record in self.facts.sent_in.get(event.id, [])])
            return say(f"{me} tells the others what it has",
                       f"It sends the message, but {with_pronoun(me, why)}." if why else f"Its value is `{value}`.")
        if sender is None or sender not in self.scene.servers:
            if event.kind == "deliver" and "state" in changed:
                why = self.facts.unreached(me, self.scene.servers)
                others = f", although {with_pronoun(me, why)}" if why else " without consulting the other replicas"
                return say((f"{me} is updated: `{value}`", f"{me} is updated"), f"It accepts the update{others}.")
            return None
        sent = self.reading.messages[event.message or 0].fields
        seen, had, theirs = (_counts(shown.get("seen")) for shown in (fields, old, sent))
        if {"state", "value", "seen"}.isdisjoint(changed):
            return say(f"{me} learns nothing new from {sender}", "Its state is the same as before this message.")
        if "effect" in sent:
            return say(f"{me} applies an update from {sender}", f"Its value is now `{value}`.")
        new = sum(seen.values()) - sum(had.values())
        merges = (f"{me} merges {sender}'s state: `{value}`", f"{me} merges {sender}'s state")
        updates = counted(new, "update")
        if new <= 0:
            return say(merges, "The message contains no new updates, but the merge changes its state.")
        if "state" not in changed:
            return say(merges, f"The message reports {updates} as new, but {me}'s state does not change.")
        if any(count > theirs.get(name, 0) for name, count in had.items()):
            return say(merges, f"Each had updates that the other lacked. {me} learns of {updates}.")
        catches_up = f"{me} catches up with {sender}"
        return say((f"{catches_up}: `{value}`", catches_up),
                   f"{sender} had seen {updates} that {me} did not know about.")

    def tell_turn(self, event: Event, said: Said | None) -> Said | None:
        if event.kind == "complete" and event.detail["result"] == "ok":
            return SILENT       # the update itself has been told
        if event.kind == "complete" and event.detail["result"] == "refused":
            has_rights = any("rights" in table_in(self.scene.nodes[name].fields.get("state")) for name in self.nodes)
            said = say(f"{event.node}'s update is rejected",
                       "A replica may spend only the rights that it holds itself.")
            return turning(said, "refuses", major=True, why=has_rights)
        if event.node not in self.nodes or not self.scene.nodes[event.node].fields.keys() >= READ:
            return None
        fields, old = self.scene.nodes[event.node].fields, self.facts.before.get(event.node, {})
        self.values[event.id] = _short(fields.get("value"))
        if event.kind != "deliver" or event.message is None:
            return None
        record = self.reading.messages[event.message]
        if record.source not in self.nodes:
            return self._update(event, record, fields, old)
        message = record.sent_event, event.node, repr(record.fields.get("effect"))
        if message in self.delivered and record.type != "Have":
            stays = old.get("value") == fields.get("value")
            known = ("It has seen this operation before." if "effect" in record.fields
                     else "It has already merged this state.")
            rule = known if stays else "It does not recognise the duplicate."
            said = say(f"{event.node} {'gets' if stays else 'counts'} {record.source}'s message twice",
                       f"{rule} {_effect(fields, old)}")
            return turning(said, "duplicate", stays, major=True, why=True)
        self.delivered.add(message)
        return self._operation(record, fields, old) if "effect" in record.fields else self._merge(record, fields, old)

    def _update(self, event: Event, record: MessageRecord, fields: dict[str, Any], old: dict[str, Any]) -> Said | None:
        """Tells what a replica makes of a client's command."""
        me, command, state = record.target, str(record.fields.get("command")), table_in(fields.get("state"))
        verb, _, argument = command.partition(" ")
        had, has = (_counts(shown.get("seen")).get(me, 0) for shown in (old, fields))
        if had == has:
            return None
        self.commands.update({(me, number + 1): command for number in range(had, has)})
        if fields.get("state") == old.get("state"):
            said = say(f"`{_short(command)}` has no effect at {me}", f"Its state still lists `{argument}` as removed.")
            return turning(said, "no effect", command, major=True, why=argument in state.get("removed", ()), times=1)
        first, _, rest = argument.partition(" ")
        does = DOES.get(verb, "runs `{command}`").format(all=argument, first=first, rest=rest, command=command)
        said = say(f"{me} {does}", f"It consults no other replica. Its value is now `{self.values[event.id]}`.")
        return turning(said, "update", event.id, why=True, times=4)

    def _operation(self, record: MessageRecord, fields: dict[str, Any], old: dict[str, Any]) -> Said | None:
        """Tells an update that comes as an operation. An insert comes letter by letter, and is told at its ends."""
        me, origin, number, effect = record.target, *(record.fields[name] for name in ("replica", "number", "effect"))
        command, had = self.commands.get((origin, number)), _counts(old.get("seen"))
        what, is_applied = f"{origin}'s `{_short(command)}`", fields.get("seen") != old.get("seen")
        if lacks := [(name, n) for name, n in _counts(record.fields.get("after")).items() if n > had.get(name, 0)]:
            said = say(f"{me} applies {what} too early" if is_applied else f"{me} holds back {what}",
                       f"It depends on {lacks[0][0]}'s `{_short(self.commands.get(lacks[0]))}`, which {me} lacks.")
            return turning(said, "early", command, major=True, why=True, times=2)
        if not is_applied and fields.get("value") == old.get("value"):
            return None
        headline, rule, state = f"{me} applies {what}", _effect(fields, old), fields.get("state")
        if isinstance(state, str):
            headline = f"{me} applies {origin}'s edit at index {effect[0]} to `{_short(old.get('value'))}`"
            if had.get(me, 0) > record.fields["after"].get(me, 0):
                rule = f"{origin} had not seen {me}'s edit. The result is `{_short(fields.get('value'))}`."
        elif isinstance(state, dict) and len(effect) == 4:      # a tag, the tag before it, a letter, is it deleted
            unseen = fields["issued"][record.fields["after"].get(me, 0):]
            rivals = (state.get(f"{tag[0]}.{me}") for _, _, tag, _ in unseen)
            if not effect[3] and any(rival and rival[0] == effect[1] for rival in rivals):
                is_in_order = list(fields["value"]) == _in_tag_order(state)
                rule = ("Two inserts follow the same letter, so the higher tag comes first." if is_in_order else
                        f"Two inserts follow the same letter. The result is `{_short(fields['value'])}`.")
            elif self.commands.get((origin, number + 1)) == command and not effect[3]:
                return None
            else:
                rule = f"Edits refer to tags, not positions. The result is `{_short(fields.get('value'))}`."
        elif sum(_counts(fields.get("seen")).values()) > sum(had.values()) + 1:
            rule = f"It then applies what it held back. {rule}"
        return turning(say(headline, rule), "applies", command, rule, why=True, times=4)

    def _merge(self, record: MessageRecord, fields: dict[str, Any], old: dict[str, Any]) -> Said | None:
        """Tells what another replica's state has done to the value, and by which rule."""
        me, sender, was, now = record.target, record.source, _short(old.get("value")), _short(fields.get("value"))
        if fields.get("seen") == old.get("seen") and fields.get("value") == old.get("value"):
            return None
        theirs, sent = _counts(record.fields.get("seen")), self.values.get(record.sent_event)
        if now == sent and fields.get("seen") == theirs != old.get("seen"):
            said = say(f"{me} merges the state that {sender} sent", _effect(fields, old))
            return turning(said, "catches up", sum(theirs.values()), why=True)
        headlines = f"{me} merges `{was}` with {sender}'s `{sent}` into `{now}`", f"{me}'s merge produces `{now}`"
        rule = self._removal(fields) or self._merge_rule(record, fields, old)
        values = f"It had `{was}`, and {sender} had `{sent}`."
        return turning(say(headlines, (rule or values, values)), "merges", was, now, major=True, why=True, times=2)

    def _merge_rule(self, record: MessageRecord, fields: dict[str, Any], old: dict[str, Any]) -> str:
        """Says what the merged state keeps of both states, or else which of their updates were concurrent."""
        mine, theirs, merged = (shown["state"] for shown in (old, record.fields, fields))
        if fields.get("crdt") == "lww-register" and merged == max(mine, theirs):
            return f"The write with the higher tag wins: `{plain_value(merged[0])}`."
        if isinstance(fields["value"], int) and merged and merged == _counts(merged):
            if any(merged.get(name, 0) > max(mine.get(name, 0), theirs.get(name, 0)) for name in self.nodes):
                return "It adds up counts that both states include, so they are counted twice."
            if all(name in self.nodes for name in merged):
                counts = listed([f"{count} from {name}" for name, count in merged.items()])
                return f"It keeps one count per replica: {counts}."
            if [*merged.values()] == [max([*mine.values(), *theirs.values()])]:
                return "The state is a single total, and a merge keeps only the larger total."
        had, heard = _counts(old.get("seen")), _counts(record.fields.get("seen"))
        own, other = self._unseen(had, heard), self._unseen(heard, had)
        return f"{own[0]} and {other[0]} were concurrent." if own and other else ""

    def _unseen(self, seen: dict[str, int], by: dict[str, int]) -> list[str]:
        """Names the latest update of each replica that one state includes and another lacks."""
        return [f"{name}'s `{_short(self.commands[name, count])}`" for name, count in seen.items()
                if count > by.get(name, 0) and (name, count) in self.commands]

    def _removal(self, fields: dict[str, Any]) -> str:
        """Explains the fate of an element that one of the updates in a set has removed."""
        if len(self.commands) > MOST_FOLLOWED:
            return ""
        updates: list[tuple[Any, ...]] = [
            (name, number, *update) for name, count in _counts(fields.get("seen")).items()
            for number, update in enumerate(self.scene.nodes[name].fields.get("issued", [])[:count], 1)]
        for remover, _, verb, element, _, seen in updates:
            if verb == "remove":
                adders = [name for name, n, *did, _, _ in updates if did == ["add", element] and n > seen.get(name, 0)]
                if adders:
                    winner = "so the add wins" if element in fields["value"] else "yet the item is gone"
                    return f"{remover}'s removal had not seen {adders[0]}'s new `add {element}`, {winner}."
                if element in fields["value"]:
                    return f"{remover} has removed `{element}`, but the merge restores it from the older state."
        return ""

    def tell_situation(self) -> str | None:
        replicas = {name: self.scene.nodes[name].fields for name in self.nodes if self.scene.is_up(name)}
        seen = [_counts(fields.get("seen")) for fields in replicas.values()]
        if len(seen) < 2 or not any(seen) or any("value" not in fields for fields in replicas.values()):
            return None
        if any(counts != seen[0] for counts in seen):
            followed = self.commands.items() if len(self.commands) <= MOST_FOLLOWED else ()
            missing = dict.fromkeys(f"{name}'s `{_short(command)}`" for (name, number), command in followed
                                    if any(counts.get(name, 0) < number for counts in seen))
            why = separation(self.scene, self.nodes)
            choices = (listed([*missing]) if 0 < len(missing) <= 3 else "all updates", "all updates")
            return fit(ROOM, *(f"Not every replica has {updates}. {why}".strip() for updates in choices))
        first, *others = (fields.get("value") for fields in replicas.values())
        if all(value == first for value in others):
            return f"All running replicas have the same updates and show `{_short(first)}`."
        values = {name: f"`{_short(fields.get('value'))}`" for name, fields in replicas.items()}
        return f"Despite identical updates, the value is {values_at(values)}." if len({*values.values()}) > 1 else None


def _effect(fields: dict[str, Any], old: dict[str, Any]) -> str:
    was, now = old.get("value"), fields.get("value")
    return (f"Its value is still `{_short(now)}`." if was == now
            else f"Its value goes from `{_short(was)}` to `{_short(now)}`.")


def _in_tag_order(state: dict[str, Any]) -> list[Any]:
    """Returns the visible letters of a text, with the higher tag first among those that follow the same letter."""
    order = [""]
    for tag in sorted(state, key=lambda tag: (int(tag.partition(".")[0]), tag)):
        if state[tag][0] in order:
            order.insert(order.index(state[tag][0]) + 1, tag)
    return [state[tag][1] for tag in order[1:] if not state[tag][2]]


def _counts(value: Any) -> dict[str, int]:
    return {str(name): count for name, count in table_in(value).items() if isinstance(count, int)}


def _short(value: Any) -> str:
    return shorten(plain_value(value), 20)

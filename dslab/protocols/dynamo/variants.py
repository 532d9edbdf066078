"""Variants of the store that keeps conflicts: one rule taken out of each, or handed to a function from outside."""

from __future__ import annotations

from dslab.protocols.as_code import keywords
from dslab.protocols.returned import Decision, small_inputs

from . import protocol as dynamo
from .properties import writes_stay
from .small_writes import allowed_siblings, small_writes


class LastWriterWins(dynamo.Replica):
    """A replica that keeps only the write with the latest wall-clock timestamp, instead of keeping siblings."""

    catalogue = "S9"

    def vector(self, context, write):
        return {write["client"]: write["number"], "time": round(self.now * 1000)}

    def newer(self, a, b):
        return (a["time"], min(a)) >= (b["time"], min(b))


class ComparesSums(dynamo.Replica):
    """A vector with more events in it is newer."""

    catalogue = "F10"

    def newer(self, a, b):
        return sum(a.values()) >= sum(b.values())


class CountsByServer(dynamo.Replica):
    """Every put is one more of the server that coordinates it (as in section 4.4)."""

    catalogue = "S9"
    durable = {**dynamo.Replica.durable, "requests": {}, "counter": 0}

    def on_start(self):
        self.forget()

    def vector(self, context, write):
        self.counter += 1
        return {**context, self.id: self.counter}


class TakesOne(dynamo.Customer):
    """A get has one value (instead of all that conflict)."""

    catalogue = "S9"

    def reconciled(self, siblings):
        return super().reconciled(siblings[:1])


@small_inputs(small_writes, decision=Decision(allowed_siblings))
def merging(answer, nodes=3, **options):
    """Returns a Dynamo-style store whose replicas call your function to decide which siblings to keep.

    Args:
        answer: called as answer(siblings, vector, value) with the stored [vector, value] pairs and a new value with its
            version vector, which is a dict. Your function must return the list of pairs to keep.
        nodes, options: the number of replicas, and further options for `dynamo.cluster`.
    """

    class Merger(dynamo.Replica):
        """A replica whose siblings are decided outside."""

        named_in_task = ("siblings",)

        def merged(self, siblings, vector, value):
            left = answer([[dict(v), one] for v, one in siblings], dict(vector), value)
            known = [*siblings, [vector, value]]
            if not isinstance(left, list) or any(list(sibling) not in known for sibling in left):
                raise TypeError(f"{answer.__name__}({siblings!r}, {vector!r}, {value!r}) returned {left!r}; it must "
                                "return a list of [vector, value] pairs, each either an existing sibling or the new "
                                "value")
            return [list(sibling) for sibling in left]

    system = dynamo.cluster(nodes, server=Merger, **options)
    system.imports = "from dslab.protocols import dynamo"
    system.always = (*system.always, writes_stay)
    return system.replace(code=f"dynamo.variants.merging({answer.__name__}, {nodes}{keywords(options)})")


def merged(nodes=3, **options):
    """Returns a Dynamo-style store of `nodes` replicas that choose siblings with the ready-made code instead of yours.

    Any further `options` are passed to `dynamo.cluster`.
    """
    return dynamo.cluster(nodes, **options)

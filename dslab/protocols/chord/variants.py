"""Variants of Chord: the rules of 2001, which leave rings that never mend, and mutants with one rule taken out of each.

The docstring of a mutant says what people believe. `Chord2001` is no belief: it is the pseudocode of figure 7 and the
successor list of section V of I. Stoica et al., "Chord", SIGCOMM 2001, in which P. Zave found such rings ("Using
Lightweight Modeling to Understand Chord", ACM SIGCOMM Computer Communication Review 42(2), 2012).
"""

from __future__ import annotations

from . import protocol as chord


class DeadPredecessor(chord.Server):
    """A faulty Chord server that never forgets a crashed predecessor, as in the 2001 paper.

    The 2003 paper adds `check_predecessor`, which this server omits.
    """

    catalogue = "S14"

    def on_check_predecessor_timeout(self):
        """There is no such rule in 2001."""


class AdoptsUnseen(chord.Server):
    """A faulty Chord server that adopts a new successor at once, instead of first waiting for a reply from it.

    This is the behaviour that the 2001 paper describes.
    """

    catalogue = "S14"

    def consider(self, name):
        """Puts the server `name` at the front of the successor list without checking that it is alive."""
        self.adopt_list([name, *self.successors])


class JoinsWithOne(chord.Server):
    """A faulty Chord server that joins with only one successor in its list, as in the 2001 paper.

    A correct server copies its successor's whole list when it joins.
    """

    catalogue = "S14"

    def found_entrance(self, owner):
        self.enter()
        self.adopt_list([owner])


class Chord2001(DeadPredecessor, AdoptsUnseen, JoinsWithOne):
    """A faulty Chord server that follows the original paper of 2001 instead of the corrected protocol.

    This server keeps a crashed predecessor, adopts successors without contacting them, and joins with only one
    successor.
    """


# ---- mutants


class NoWrap(chord.Server):
    """A key belongs to the server with the next higher number (and nobody thinks of the end of the circle)."""

    catalogue = "S13"

    def precedes(self, name, key):
        return self.position < self.position_of(name) < key


class FingersOnly(chord.Server):
    """Fingers are what finds things, so fingers are what must be repaired (and successors are not)."""

    catalogue = "S14"

    def stabilize(self):
        self.awaited = None
        if self.fresh and self.successors:
            self.notify_successor()


class NearestFinger(chord.Server):
    """The first finger that leads towards the key is a safe choice (instead of the last before it)."""

    catalogue = "S14"

    def closest_preceding_node(self, key, avoid=()):
        return next((name for _, name in self.fingers
                     if name is not None and name not in avoid and self.precedes(name, key)), self.id)

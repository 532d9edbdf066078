"""Chord: servers on a circle find a key's owner in few hops; this store can lose a write while several servers join.

A server's `lookups` holds its last 100 lookups; to keep more, pass `lookups_kept` to `cluster`. A lookup's "path"
begins with that server, so the lookup took `len(path) - 1` hops. To see how the number of hops grows with the size of
the ring, run `python -m dslab experiment chord-paths`.
"""

from ..folders import forward_assignments
from . import (
    cases,
    checking,
    dht,
    failures,
    joining,
    joining_questions,
    lookup,
    properties,
    questions,
    ring,
    steps,
    store,
    tables,
    theory,
    variants,
)
from .protocol import *

forward_assignments(__name__, store)

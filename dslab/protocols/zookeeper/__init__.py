"""A model of ZooKeeper: servers that replicate a tree with ZAB, and clients that use it for a lock."""

from ..folders import forward_assignments
from . import cases, client, election, locks, messages, outcomes, properties, scenes, server, shared_file, tree, zab
from .outcomes import Outcome, outcome
from .protocol import *

forward_assignments(__name__)

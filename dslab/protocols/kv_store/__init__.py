"""A key-value service on a Raft of raft/steps.py, and shards that move between two groups of such servers."""

from ..folders import forward_assignments
from . import any_raft, cases, own_raft, questions, shards, specifications, variants
from .protocol import *

forward_assignments(__name__)

"""Paxos: several processes agree on one value, although any of them may stop and come back, and messages may be lost.
"""

from ..folders import forward_assignments
from . import (
    acceptor_specification,
    cases,
    flexible,
    flp,
    properties,
    questions,
    steps,
    steps_cases,
    theory,
    undecided,
    variants,
)
from .protocol import *

forward_assignments(__name__)

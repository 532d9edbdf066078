"""Quorum replication: every key on N replicas; a write waits for W of them, a read asks R and takes the newest."""

from ..folders import forward_assignments
from . import (
    abd,
    cases,
    coordinator,
    handoff,
    properties,
    questions,
    sessions,
    steps,
    steps_cases,
    storms,
    theory,
    variants,
    workshop_cases,
    workshop_questions,
    write_specification,
)
from .lanes import with_plain_lanes
from .protocol import *

forward_assignments(__name__)

"""Chain replication: writes enter at the head and are passed on to the tail, which answers, and answers all reads."""

from ..folders import forward_assignments
from . import cases, master, membership, properties, questions, specification, steps, steps_cases
from .protocol import *

forward_assignments(__name__, master, membership)

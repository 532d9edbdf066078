"""Anti-entropy: every site now and then compares all it has with another one, until all have the same."""

from ..folders import forward_assignments
from . import (
    cases,
    death_certificates,
    delete_steps,
    merkle,
    merkle_steps,
    properties,
    questions,
    rumour_steps,
    rumours,
)
from .protocol import *

forward_assignments(__name__)

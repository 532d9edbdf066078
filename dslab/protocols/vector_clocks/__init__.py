"""Vector clocks in the chat: two stamps tell whether one event happened before the other."""

from ..folders import forward_assignments
from . import steps, variants
from .protocol import *

forward_assignments(__name__)

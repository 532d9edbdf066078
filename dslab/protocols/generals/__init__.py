"""Byzantine generals with oral messages: correct generals agree although m of n >= 3m+1 are faulty."""

from ..folders import forward_assignments
from . import cases, deciding, variants
from .protocol import *

forward_assignments(__name__)

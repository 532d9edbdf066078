"""Ben-Or: agreement on 0 or 1 without any assumption about time, because those who are in doubt toss a coin."""

from ..folders import forward_assignments
from . import cases
from .protocol import *

forward_assignments(__name__)

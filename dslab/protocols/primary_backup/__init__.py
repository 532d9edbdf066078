"""Primary and backup with a view service: one server decides, another one knows all that it has acknowledged."""

from ..folders import forward_assignments
from . import properties, shortcut_questions, shortcuts, steps, variants
from .protocol import *

forward_assignments(__name__)

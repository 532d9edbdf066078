"""The tests' tables for the workshops' steps, in one module for each workshop.

Each module has `CASES`, as in tests/widgets/step_cases.py, and `GESTURES`, as in tests/browser/step_gestures.py.
"""

from importlib import import_module
from pkgutil import iter_modules

CASES = {}
GESTURES = {}

for found in iter_modules(__path__):
    workshop = import_module(f"{__name__}.{found.name}")
    CASES |= workshop.CASES
    GESTURES |= workshop.GESTURES

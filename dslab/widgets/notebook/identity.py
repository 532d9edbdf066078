"""Gives `is` the same meaning in a notebook's functions as in the grader. `sim/identity.py` explains why."""

import gc
import warnings
from types import FunctionType

from IPython.core.getipython import get_ipython

from dslab.check.grading_mode import is_in_grader
from dslab.sim.identity import HELPER, ByValue
from dslab.sim.set_order import compare_by_value


def compare_cells_by_value() -> None:
    """Rewrites the functions that earlier cells have defined, and has IPython rewrite those of later cells."""
    if (shell := get_ipython()) is None or is_in_grader():
        return
    shell.push(HELPER, interactive=False)
    shell.ast_transformers.append(ByValue())
    with warnings.catch_warnings(action="ignore"):  # the student has seen those of the compiler
        for function in gc.get_referrers(shell.user_global_ns):
            if type(function) is FunctionType:
                compare_by_value(function)

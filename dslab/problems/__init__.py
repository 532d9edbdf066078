"""Checked problems: the questions in the notes that a machine can judge. They are practice, and earn no marks.

A lecturer describes a problem's answer in a cell tagged `key`, which ends in a `Problem` or a `FalseLine`. The build
writes the students' cells from it, and those cells call `check`, `lab`, `clicks` and `first_false_line`.
"""

from dslab.problems.answering import check, clicks, first_false_line, lab, system
from dslab.problems.false_line import FalseLine, Line
from dslab.problems.problem import Judged, Problem
from dslab.problems.proof_lines import ProofLines
from dslab.problems.runs import Run
from dslab.problems.values import Choice, Value

__all__ = [
    "Choice",
    "FalseLine",
    "Judged",
    "Line",
    "Problem",
    "ProofLines",
    "Run",
    "Value",
    "check",
    "clicks",
    "first_false_line",
    "lab",
    "system",
]

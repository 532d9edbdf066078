"""Networks as graphs: spanning trees, and crashes that split a network. What runs is in `protocols/flooding`."""

from dslab.check.exercises.repeats import repeatable
from dslab.widgets.checks.report import reporting

from . import spanning_tree, splits

judge_tree = reporting(spanning_tree.judge_tree)
judge_split = reporting(repeatable(splits.judge_split, modules=["networkx"]))

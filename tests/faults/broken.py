"""Checks what labs say of nodes that depart from their protocol, since a teller is apt to assume that none does.

    python -m tests.faults.broken                       # every proof's variants, and every mutant that a lab runs
    python -m tests.faults.broken paxos --rounds 5      # a regular expression for the names NOTEBOOK/CELL/MUTANT
    python -m tests.faults.broken paxos --sentences     # each different sentence once, to read

Each lab runs as it is written, and then with random gestures.
"""

from __future__ import annotations

import argparse
import ast
import re
import sys
from collections.abc import Iterator
from random import Random
from typing import Any

from dslab import DslabError, Lab

from .labs import Cell, cells, open_labs
from .sweep import judge, with_gestures, without_markup


def broken_cells(only: str = "") -> list[Cell]:
    """Returns the cells of "Drop an assumption", and those that run a mutant in place of a model answer."""
    proofs = [cell for cell in cells() if "show_without" in ast.unparse(cell.statements[-1].tree)]
    mutants = [mutant for cell in cells() for mutant in cell.mutants]
    return [cell for cell in (*proofs, *mutants) if re.search(only, cell.name)]


def runs_of(cell: Cell, rounds: int) -> Iterator[tuple[Lab, Any]]:
    """Yields each lab of a cell with its own branch, and with `rounds` branches of random gestures."""
    try:
        opened = open_labs(cell, every_switch=True)
    except DslabError:  # a lab may refuse a wrong answer, and then has no sentences
        return
    for lab, _ in opened:
        yield lab, lab._tree[lab.branch]
        for turn in range(rounds):
            yield lab, with_gestures(lab, Random(f"{cell.name}/{lab.spec['title']}/{turn}"))[0]
        lab.close()


def false_sentences(cell: Cell, lab: Lab, branch: Any) -> list[str]:
    """A broken node may fail in any way, so only what the lab says of it is judged."""
    return [text for kind, text in judge(cell.name, lab, branch, weak=True) if kind == "false claim"]


def sentences(lab: Lab, branch: Any) -> list[str]:
    """Returns a run's captions and turning points."""
    run = lab._runs.of(branch)
    run.looked_at = True
    turns = lab._runs.describe(branch, {})[0]["story"]["turns"]
    return [without_markup(said) for said in (*run.says.values(), *((t["headline"], t["reason"]) for t in turns))]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("only", nargs="?", default="")
    parser.add_argument("--rounds", type=int, default=1, help="runs with random gestures for each lab")
    parser.add_argument("--sentences", action="store_true", help="print all sentences, whether true or false")
    options = parser.parse_args()
    seen: set[str] = set()
    runs = 0
    for cell in broken_cells(options.only):
        for lab, branch in runs_of(cell, options.rounds):
            runs += 1
            for text in sentences(lab, branch) if options.sentences else false_sentences(cell, lab, branch):
                if (form := re.sub(r"\d+", "0", text)) not in seen:
                    seen.add(form)
                    print(cell.name, lab.spec["title"], text, sep=" | ", flush=True)
    print(f"{runs} runs, {len(seen)} different {'' if options.sentences else 'false '}sentences")
    return int(bool(seen) and not options.sentences)


if __name__ == "__main__":
    sys.exit(main())

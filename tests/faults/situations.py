"""Checks each sentence of a situation against the oracle's own account. One that no check knows counts as false.

Each module `*_situations.py` in this folder has `CLAIMS`: {pattern of a whole sentence: check(truth, *groups)}.
"""

import re
from functools import cache
from importlib import import_module
from pathlib import Path

CLAIMS = [
    (re.compile(pattern), check)
    for file in sorted(Path(__file__).parent.glob("*_situations.py"))
    for pattern, check in import_module(f"{__package__}.{file.stem}").CLAIMS.items()
]


@cache
def _checks(line):
    sentences = re.split(r"(?<=\.) (?![^“]*”)", line) if line else []
    return [
        (sentence, [(check, match.groups()) for pattern, check in CLAIMS if (match := pattern.fullmatch(sentence))])
        for sentence in sentences
    ]


def false_situations(truth, line):
    """Yields what is wrong with a situation, which has no markup."""
    for sentence, checks in _checks(line):
        if not checks:
            yield f"no check knows: {sentence}"
        elif not all(check(truth, *groups) for check, groups in checks):
            yield f"untrue: {sentence}"

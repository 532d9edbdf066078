"""Finds what the course's voice forbids in the package's own texts: captions, questions and errors."""

from __future__ import annotations

import ast
import re
from collections.abc import Iterator
from typing import Any

import prose

from dslab.authoring.lint.style import CODE
from dslab.view.words import plain_text

LONGEST_QUESTION, LONGEST_OPTION = 220, 60  # characters; the question shares a small panel with its options
STANDS_OUT = 5  # characters by which the right option may be longer or shorter than all others

_JUDGES = re.compile(r"\b((un)?safe|wrong|right|correct|stale|must|should|enough|majority|quorum|because|so|will)\b")
_PLURAL = re.compile(r"(?i)(?<![\w.] of )\b(one|1) (servers|replicas|entries|keys|votes|answers|updates|items|have)\b")
_REASON = re.compile(r"\bbecause\b|: ")


def faults(text: str, paxos: bool = False) -> list[str]:
    """The faults of any prose, and words for which the course has others."""
    words = re.sub(r"`[^`]*`", CODE, text)
    found = prose.faults(text)
    if not paxos and re.search(r"(?i)\bpromis", words):
        found.append(f'say "property" or "guarantee", because a promise is a message of Paxos: {text}')
    if re.search(r"(?i)\b(?:traitors?|loyal|betray)\b", words):
        found.append(f'say "faulty" or "correct": {text}')
    if _PLURAL.search(words):
        found.append(f"use the singular: {text}")
    return found


def faults_of_caption(fact: str, reason: str, paxos: bool = False) -> list[str]:
    found = faults(f"{fact}.\n\n{reason}", paxos)
    if _JUDGES.search(re.sub(r"`[^`]*`|“[^”]*”", "", fact)):
        found.append(f"move the judgement to the reason: {fact}")
    quotes_a_message = " receives `" in fact  # its fields can have any length
    if re.search(r"\b[a-z]+…$", fact) or (plain_text(reason).endswith("…") and not quotes_a_message):
        found.append(f"shorten this caption, which is cut off: {fact} | {reason}")
    return found


def faults_of_question(asked: dict[str, Any], paxos: bool = False) -> list[str]:
    texts = [asked["question"], *(text for option in asked["options"] for text in option[1:3])]
    found = [fault for text in texts for fault in faults(text, paxos)]
    found += [f"the panel would show these stars: {text}" for text in texts if re.search(r"\*\w+\*", text)]
    wrong = {option[0]: option[1] for option in asked["options"]}
    right = wrong.pop(asked["right"])
    lengths = [len(text) for text in wrong.values()]
    if len(asked["question"]) > LONGEST_QUESTION or max(len(right), *lengths) > LONGEST_OPTION:
        found.append(f"shorten this question or its options: {asked['question']}")
    if not min(lengths) - STANDS_OUT <= len(right) <= max(lengths) + STANDS_OUT:
        found.append(f"the right option stands out by its length: {right}")
    if _REASON.search(right) and not any(map(_REASON.search, wrong.values())):
        found.append(f"only the right option has a reason: {right}")
    return found


def errors(source: str) -> Iterator[tuple[int, str]]:
    """(line, text) of each error that a module makes. A value that is filled in counts as one word."""
    tree = ast.parse(source)
    raised = {node.exc for node in ast.walk(tree) if isinstance(node, ast.Raise)}
    for call in ast.walk(tree):
        if isinstance(call, ast.Call) and (call in raised or getattr(call.func, "id", "").endswith("Error")):
            for text in map(_text_of, call.args):
                if " " in text:
                    yield call.lineno, f"{text[0].upper()}{text[1:]}."


def _text_of(node: ast.expr) -> str:
    match node:
        case ast.Constant(value=str(text)):
            return text
        case ast.JoinedStr():
            return "".join(map(_text_of, node.values))
        case ast.BinOp(op=ast.Add()):
            return _text_of(node.left) + _text_of(node.right)
        case ast.IfExp():
            return max(_text_of(node.body), _text_of(node.orelse), key=len)
    return CODE

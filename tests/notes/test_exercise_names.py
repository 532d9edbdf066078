"""The names in a part's notes work on the nodes and messages that its exercises hand to a student."""

import re
import sys
from collections import defaultdict

import pytest

from dslab.sim import Node
from dslab.sim.message import Message
from tests.grading.plain import run_as_kernel
from tests.notes.test_notes import PARTS, with_recalled

# Variables that the notes give to another role or algorithm than the exercise's.
ELSEWHERE = {
    "1.2": "number",
    "2.2": "chosen",
    "3.2": "key value version answers acks",
    "3.5": "agreed new asking prepared committed aborted",  # all but the first are values of `state`
    "4.1": "suspect timeout",
    "4.2": "number ticket writing holder waiting asked",
    "4.6": "queue outputs fetched executions files renamed chunk open primary",
}
# Variables that the answer cell itself creates, under any name. The stub of 1.2 calls its table `replies`.
LEFT_TO_STUDENTS = {
    "1.2": "table",
    "1.7": "waiting",
    "2.1": "leader",
    "2.2": "promises accepts",
    "3.5": "held",
    "4.2": "seen",
    "4.6": "waiting running complete places",
}


def takes_objects(cell):
    return cell.is_code("exercise") and re.search(r"\b(self|server|node|request|m)\.\w", cell.text)


def given_objects(cells):
    """Runs the model answers' first checks. Returns the attributes of their nodes, and their messages' fields."""
    attributes, fields = set(), defaultdict(set)

    def note(frame, event, _):
        for value in frame.f_locals.values() if frame.f_code.co_filename == "<answer>" else ():
            if isinstance(value, Node):
                attributes.update(dir(value))
            elif isinstance(value, Message):
                fields[type(value).__name__].update(value.fields)

    names, checked = {"__name__": "__main__"}, set()
    imports = next(cell for cell in cells if cell.kind == "code")
    for cell in cells:
        if cell is imports or cell.is_code("exercise"):
            run_as_kernel(cell.text, "<answer>" if cell.is_code("exercise") else "<setup>", names)
        elif cell.is_code("check") and cell.exercise not in checked:
            checked.add(cell.exercise)
            sys.setprofile(note)
            try:
                run_as_kernel(cell.text, "<check>", names)
            finally:
                sys.setprofile(None)
    return attributes, fields


# From section 5 on, exercises get the objects of real libraries, for which the notes declare no variables.
@pytest.mark.slow
@pytest.mark.parametrize("place", [place for place in PARTS if place < "5" and any(map(takes_objects, PARTS[place]))])
def test_the_variables_and_fields_in_the_notes_exist(place):
    attributes, fields = given_objects(PARTS[place])
    assert attributes
    notes = with_recalled(place)
    state = " ".join(re.findall(r"\*\*State\.\*\*(.*?)\*\*", notes, re.DOTALL))
    missing = set(re.findall(r"`([a-z_]\w+)[`\[]", state)) - attributes
    assert missing == set(f"{ELSEWHERE.get(place, '')} {LEFT_TO_STUDENTS.get(place, '')}".split())
    messages = " ".join(re.findall(r"\*\*Messages\.\*\*(.*?)\*\*", notes, re.DOTALL))
    for name, declared in re.findall(r"`(\w+)\(([\w,\s]+)\)`", messages):
        assert name not in fields or set(re.findall(r"\w+", declared)) <= fields[name], name

"""What went wrong inside a student's process, in words."""

from __future__ import annotations

import re

from dslab.check.exercises.attribute_advice import MAX_ADVICE
from dslab.check.exercises.feedback import CheckFailed, WrongAnswerError
from dslab.sim.feedback import Fact, Verbatim, feedback_lines

from .process import Log

LOGGING_SECONDS = 0.05  # a thread closes its connection first, and logs its exception afterwards
SLIPS = {  # exceptions that have nothing to do with what the clients did
    "NameError": "Where is this name defined?",
    "UnboundLocalError": "Is this variable assigned in the same function before it is used?",
    "TypeError": "What values does Python receive here, and what does it expect?",
    "AttributeError": "What kind of value comes before the dot?",
    "OSError": "Is this the right socket, and is it still open?",
}


def is_stub(function: object) -> bool:
    """Whether all that it does is to raise NotImplementedError. No cluster has to start for that."""
    return getattr(getattr(function, "__code__", None), "co_names", ()) == ("NotImplementedError",)


def printed(log: Log) -> str:
    """What the server printed, under a heading."""
    return f"Your server's output begins:\n{log.printed.rstrip()}"


def troubles(log: Log) -> list[str]:
    """Lines about the exception in a server, or that it has ended by itself."""
    return feedback_lines(*_facts(log))


def failed_with_log(name: str, wrong: WrongAnswerError, who: str, log: Log) -> CheckFailed:
    """As `wrong.failed`, with the troubles of the student's process."""
    return wrong.failed(name, who, *_facts(log), answer_line=(log.line, log.code) if log.code else None)


def _facts(log: Log) -> list[Fact]:
    if not log.error:
        return ["  Your function has returned, so the server has stopped."] if log.returned else []
    where = Verbatim(f"line {log.line} of your answer" + (f", `{log.code}`" if log.code else ""))
    text = re.sub(r"__main__\.|\w+\.<locals>\.", "", log.text[:300])
    if log.advice:
        text += f". {log.advice[:MAX_ADVICE]}"
    return [("It raised", Verbatim(f"{log.error}: {text}".removesuffix(": "))), *[("Where", where)] * bool(log.line)]

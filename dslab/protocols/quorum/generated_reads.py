"""Generated inputs for a student's `newest`: the replicas' answers arrive one by one, until it returns a result.

Only the result is judged here. Needless waiting is left to the runs, because the tasks in older notebooks allow it.
"""

from __future__ import annotations

from copy import deepcopy
from random import Random
from typing import Any

from dslab.sim import Node, System
from dslab.sim.feedback import Condition
from dslab.sim.harness import Harness
from dslab.sim.specification import Specification

Answers = dict[str, list[Any]]  # each replica's [version, value], in order of arrival


def _draw_read(random: Random) -> tuple[int, int, Answers]:
    replicas = random.randint(2, 7)
    write_quorum = random.randint(1, replicas)
    read_quorum = random.randint(replicas - write_quorum + 1, replicas)
    lowest = random.choice((1, 9))
    versions = [[counter, writer] for counter in (lowest, lowest + 1) for writer in ("n1", "n2")]
    written = [[version, random.choice(("", "0", "3", "5"))] for version in versions]
    held = random.sample([[[0, ""], None], *written], 3)
    others = random.sample(range(2, replicas + 1), replicas - 1)
    answers = {f"n{number}": deepcopy(random.choice(held)) for number in [1, *others]}
    return read_quorum, write_quorum, answers


def _read(server: type[Node], read_quorum: int, write_quorum: int, answers: Answers) -> dict[str, Any]:
    options = {"N": len(answers), "R": read_quorum, "W": write_quorum}
    replica = Harness(System(server, len(answers), options=options)).node
    arrived: Answers = {}
    for name, answer in answers.items():
        arrived[name] = answer
        result = replica.newest(deepcopy(arrived))
        if result is not None:
            return {"answers": len(arrived), "result": list(result)}
    return {"answers": len(arrived), "result": None}


def _allowed_reads(read_quorum: int, write_quorum: int, answers: Answers) -> Condition:
    fewest = len(answers) - write_quorum + 1  # so many replicas overlap every write quorum, even if R is larger
    reported = list(answers.values())
    allowed = [{"answers": count, "result": max(reported[:count])} for count in range(1, len(reported) + 1)]
    return Condition(allowed[fewest - 1 :].__contains__, repr(allowed[read_quorum - 1]))


def _story(read_quorum: int, write_quorum: int, answers: Answers) -> str:
    return (
        f"N is {len(answers)}, R is {read_quorum} and W is {write_quorum}. These answers arrive one by one: {answers}. "
        "We note the first result of `newest`, and how many answers had arrived by then."
    )


def _harm(read_quorum: int, write_quorum: int, answers: Answers, read: dict[str, Any]) -> str:
    if read["result"] is None:
        return "Every replica has answered, but the client never gets a reply."
    if read["result"] in answers.values():
        return "A read that decides in this way can miss a write that finished before it began."
    return ""


SPECIFICATION = Specification(_draw_read, _allowed_reads, draws=50, story=_story, harm=_harm, through=_read)

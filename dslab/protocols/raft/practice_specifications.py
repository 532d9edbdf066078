"""Generated inputs for the two functions of raft/practice.py."""

from __future__ import annotations

from random import Random

from dslab.sim.specification import Specification

from .practice import ready_may_answer, ready_may_decide

SERVERS = [f"n{number}" for number in range(1, 12)]


def _draw_read(random: Random) -> tuple[int, int, int, dict[str, int], int]:
    size = random.randint(1, 7)
    term = random.choice([1, 2, 3, 10])
    applied_term = random.choice([term, term, term, term, term - 1, random.randrange(term)])
    asked = random.choice([1, 2, 3, 9, 10])
    followers = random.sample(SERVERS[:size], size - 1)
    rounds = {follower: asked + random.choice([-asked, -1, -1, 0, 0, 1, 2]) for follower in followers}
    confirmed = {follower: last for follower, last in rounds.items() if last > 0}
    return term, applied_term, asked, confirmed, size


def _read_story(term: int, applied_term: int, asked: int, confirmed: dict[str, int], size: int) -> str:
    return f"The cluster has size {size}, and a read at the leader of term {term} has started round {asked}."


def _read_harm(term: int, applied_term: int, asked: int, confirmed: dict[str, int], size: int, answers: bool) -> str:
    if not answers:
        return "The client has to wait, although the leader already knows that its store is up to date."
    if applied_term != term:
        return "The store may lack writes that were committed in an earlier term, so the read can be stale."
    return "Too few servers have confirmed the leader since the read arrived, so it may have been replaced."


READS = Specification(_draw_read, ready_may_answer, draws=150, story=_read_story, harm=_read_harm)


def _draw_decision(random: Random) -> tuple[list[str], list[str], list[str]]:
    servers = random.sample(SERVERS, random.randint(2, 8))
    old = random.sample(servers, random.randint(1, len(servers)))
    new = random.sample(servers, random.randint(1, len(servers)))
    if random.random() < 0.15:
        new = list(old)
    members = [server for server in servers if server in old or server in new]
    agreed = random.sample(members, random.randint(max(1, len(members) // 3), len(members)))
    return agreed, old, new


def _decision_story(agreed: list[str], old: list[str], new: list[str]) -> str:
    change = "No change is under way" if set(old) == set(new) else "A change is under way"
    return f"{change}, and the servers in the first list have stored an entry."


def _decision_harm(agreed: list[str], old: list[str], new: list[str], decides: bool) -> str:
    if decides:
        return "In one of the lists, at least half of the servers have not agreed, and they could decide differently."
    return "The entry is not committed, although a majority of each list has stored it."


DECISIONS = Specification(_draw_decision, ready_may_decide, draws=150, story=_decision_story, harm=_decision_harm)

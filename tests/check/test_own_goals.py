"""A lecturer's protocol that stalls passes neither `verify` nor `judge_search`."""

import pytest

from dslab import Case, CheckFailed, Node, System, explore, find_failure, message
from dslab.check.exercises.answers import verify
from dslab.check.exercises.searched import judge_search

CALM = [Case("calm", "Nothing fails.", [], until=300, clients=0)]


@message
class Hello:
    pass


class Silent(Node):
    def on_start(self):
        self.heard = 0

    def on_hello(self, sender, m):
        self.heard += 1


class Right(Silent):
    def on_start(self):
        super().on_start()
        self.broadcast(Hello())


class Twice(Right):
    def on_hello(self, sender, m):
        self.heard += 2


class Stub(Right):
    def on_hello(self, sender, m):
        raise NotImplementedError


def nobody_invented(world):
    return "too many" if any(server.heard > 2 for server in world.servers) else None


def all_heard(world):
    return all(server.heard == 2 for server in world.servers)


def cluster_with(kind):
    return lambda server, nodes=3, clients=0: System(server, nodes, always=[nobody_invented], **{kind: [all_heard]})


def searched(answer):
    return find_failure(cluster_with("after_faults")(answer), runs=2, kinds=["slow"], progress=False)


@pytest.mark.parametrize("kind", ["eventually", "after_faults"])
@pytest.mark.parametrize("stalling_model", [False, True])
def test_verify_judges_goals_without_a_published_solution(kind, stalling_model):
    cluster = cluster_with(kind)
    options = {"cases": CALM, "like": (lambda nodes, clients=0: cluster(Node)) if stalling_model else None}
    assert verify("hello", Right, cluster, **options).startswith("hello: right")
    assert "not answered yet" in verify("hello", Stub, cluster, **options)
    for wrong in (Silent, Twice):
        with pytest.raises(CheckFailed) as failed:
            verify("hello", wrong, cluster, **options)
        assert failed.value.case is not None


@pytest.mark.parametrize("search", [searched, lambda answer: explore(cluster_with("eventually")(answer))])
def test_a_search_result_decides(search):
    assert judge_search("hello", Right, search).startswith("hello: right")
    assert "not answered yet" in judge_search("hello", Stub, search)
    for wrong in (Silent, Twice):
        with pytest.raises(CheckFailed):
            judge_search("hello", wrong, search)


def test_the_failing_run_can_be_tried_again():
    with pytest.raises(CheckFailed) as failed:
        judge_search("hello", Silent, searched)
    again = failed.value.retry.attempt(Right, 1)
    assert again.failure is None and len(again.trace()) > len(failed.value.retry.first.trace())


@pytest.mark.parametrize("returned", [None, True, [1]])
def test_a_search_that_returns_no_result_passes_nobody(returned):
    with pytest.raises(TypeError, match="return"):
        judge_search("hello", Right, lambda answer: returned)

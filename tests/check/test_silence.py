"""A server that answers nothing violates no safety property, and no judge may take that for a pass."""

import json

import pytest

from dslab import (
    Case,
    Client,
    ClientReply,
    Network,
    Node,
    System,
    at,
    every_request_is_answered,
    explore,
    find_failure,
    judge_schedule,
    judge_search,
    linearizable,
    raft,
    simulate,
)
from dslab.check.emptiness import take_notes
from dslab.check.exercises.answers import verify
from dslab.check.exercises.feedback import CheckFailed
from dslab.check.liveness import expected_replies
from dslab.commands import check as check_command
from dslab.commands import explore as explore_command
from dslab.protocols import chain
from dslab.sim.commands import Commands, as_task
from dslab.sim.errors import ScheduleError


class Register(Node):
    durable = {"value": None, "replies": {}}

    def on_client_request(self, sender, m):
        if (sender, m.number) not in self.replies:
            if "=" in m.command:
                self.value = m.command.partition("=")[2]
            self.replies[sender, m.number] = self.value
        self.send(sender, ClientReply(m.number, True, self.replies[sender, m.number]))


def ignoring(is_ignored):
    class Server(Register):
        def on_client_request(self, sender, m):
            if not is_ignored(sender, m):
                super().on_client_request(sender, m)

    return Server


Deaf = ignoring(lambda sender, m: True)
ReadsOnly = ignoring(lambda sender, m: "=" in m.command)
StarvesOneClient = ignoring(lambda sender, m: sender == "c2")


class Refuses(Node):
    def on_client_request(self, sender, m):
        self.send(sender, ClientReply(m.number, False))


class DeafUntilItRaises(Deaf):
    def on_start(self):
        self.set_timer("bomb", after=3_500)

    def on_bomb_timeout(self):
        raise ValueError


class DeadAfterRestart(Register):
    durable = {**Register.durable, "starts": 0}

    def on_start(self):
        self.starts += 1

    def on_client_request(self, sender, m):
        if self.starts == 1:
            super().on_client_request(sender, m)


def store(server, **options):
    return System(server, nodes=1, clients=2, always=[linearizable()], **options)


def search(system, runs=10, **options):
    return find_failure(system, runs, progress=False, **options)


def test_a_server_that_answers_passes_without_a_warning():
    found = search(store(Register))
    assert found.passed and not found.silence and "Warning" not in found.text


@pytest.mark.parametrize(
    ("server", "words"),
    [
        (Deaf, "was never answered"),
        (Refuses, "rejected every time"),
        (ReadsOnly, "`x="),
        (StarvesOneClient, "c2's request"),
        (DeafUntilItRaises, "was never answered"),
        (Node, "No client made a request"),
    ],
)
def test_a_silent_server_leaves_a_search_inconclusive(server, words):
    found = search(store(server), runs=3)
    assert found.result == "inconclusive" and words in found.silence
    assert found.text.splitlines()[1] == found.silence


def test_the_case_shows_the_unanswered_request():
    found = search(store(ReadsOnly), runs=1)
    trace = simulate(found.system, seed=found.case.seed, schedule=found.case.schedule, until=found.case.until)
    waiting = next(request for request in trace.history if request["completed"] is None)
    assert f"{waiting['client']}'s request `{waiting['command']}`" in found.silence
    assert found.lab().trace().history == trace.history


@pytest.mark.parametrize("server", [Deaf, Refuses, ReadsOnly])
def test_a_check_that_requires_replies_fails_a_silent_answer(server, monkeypatch):
    monkeypatch.setattr(expected_replies, "_running_cell", lambda: expected_replies.REQUIRED)
    with pytest.raises(CheckFailed, match="In the run without faults"):
        judge_search("store", server, lambda answer: search(store(answer), 3))


def test_silence_that_does_not_count_is_still_reported():
    with expected_replies.in_check(required=False) as replies:
        found = search(store(Deaf), runs=3)
    assert found.passed and replies.silences == [found.silence]
    assert found.text.splitlines()[1] == f"Warning: {found.silence}"


@pytest.mark.parametrize("kind", ["eventually", "after_faults"])
@pytest.mark.parametrize("server", [Deaf, DeadAfterRestart])
def test_an_unrelated_goal_excuses_no_silence(server, kind):
    assert search(store(server, **{kind: [holds]})).result == "inconclusive"


def test_a_system_may_be_silent_by_design():
    assert 'replies="never"' in search(store(Deaf), runs=3).text
    found = search(store(Deaf, replies="never"), runs=3)
    assert found.passed and "Warning" not in found.text
    assert search(store(Deaf, replies="without faults"), runs=3).result == "inconclusive"
    with pytest.raises(ScheduleError, match="`replies` must be"):
        store(Deaf, replies=False)


def test_a_command_that_the_first_run_lacks_is_tried_too():
    def workload(random, number):
        return "x=1" if number > 8 else "x"

    assert not search(store(ReadsOnly), runs=1, workload=workload).silence
    assert "`x=1`" in search(store(ReadsOnly), workload=workload).silence


def test_a_slow_server_is_not_silent():
    class Slow(Register):
        def on_start(self):
            self.ready = False
            self.set_timer("ready", after=12_000)

        def on_ready_timeout(self):
            self.ready = True

        def on_client_request(self, sender, m):
            if self.ready:
                super().on_client_request(sender, m)

    assert search(store(Slow), runs=1).passed


def test_a_client_that_keeps_asking_is_not_kept_waiting():
    class Eager(Client):
        def complete(self, result):
            super().complete(result)
            self.invoke("x", None)

    class Constant(Node):
        def on_client_request(self, sender, m):
            self.send(sender, ClientReply(m.number, True))

    system = store(Constant, client=Eager, network=Network(latency=50))
    assert search(system, runs=1, workload=["x"]).passed


def test_a_lossy_network_is_no_run_without_faults():
    class Impatient(Client):
        def on_retry_timeout(self):
            pass

    options = {"client": Impatient, "network": Network(loss=0.5), "replies": "without faults"}
    assert search(store(Register, **options), runs=1).passed
    assert search(store(Deaf, **options), runs=1).result == "inconclusive"


def test_a_prepared_case_may_withhold_an_answer():
    case = Case("down", "", [at(0, "crash", node="n1"), at(10, "request", command="y")], until=100)
    found = search(store(Register), runs=0, cases=[case])
    assert found.passed and found.text.splitlines()[1].startswith("No request was ever answered")


def test_a_server_that_never_recovers_leaves_a_search_inconclusive():
    found = search(store(DeadAfterRestart))
    assert found.result == "inconclusive" and 'replies="without faults"' in found.text and found.case
    assert search(store(DeadAfterRestart, replies="without faults")).passed


def test_in_a_check_a_server_that_never_recovers_gets_a_warning_whose_advice_works():
    with expected_replies.in_check():
        found = search(store(DeadAfterRestart))
    assert found.passed and found.text.splitlines()[1].startswith("Warning: the system did not recover")
    assert search(store(DeadAfterRestart, after_faults=[every_request_is_answered])).result == "violated"


def test_servers_that_stay_down_need_not_recover():
    assert "Warning" not in search(store(Register), kinds=["request", "crash"]).text


@pytest.mark.parametrize(("server", "command"), [(Deaf, "x"), (Refuses, "x"), (ReadsOnly, "x=1"), (Register, None)])
def test_explore_names_a_request_that_no_run_answers(server, command):
    found = explore(store(server), requests=[{"command": "x"}, {"command": "x=1"}], timeouts=1)
    assert found.to_json()["silence"] == (f"No run produced a reply to c1's request `{command}`." if command else "")
    for text in (repr(found), found.text.splitlines()[1], explore_command.report(found)):
        assert (f"run produced a reply to c1's request `{command}`" in text) == bool(command)


def history(tmp_path, outcomes):
    """Writes operations, each a type, a value and an outcome, as a history of Jepsen."""
    events = [
        {"process": process, "type": kind, "f": name, "value": value}
        for process, (name, value, outcome) in enumerate(outcomes)
        for kind in ("invoke", outcome)
    ]
    (tmp_path / "history.json").write_text(json.dumps(events))
    return str(tmp_path / "history.json")


READ = ("read", None, "ok")


@pytest.mark.parametrize(
    ("model", "outcomes", "verdict"),
    [
        ("cas-register", [READ, *[("write", 1, "fail")] * 5], "unknown"),
        ("cas-register", [READ, *[("write", 1, "info")] * 5], "unknown"),
        ("cas-register", [READ, *[("write", 1, "fail")] * 4], "ok"),
        ("cas-register", [READ, *[("write", 1, "fail")] * 20, ("write", 1, "ok")], "ok"),
        ("cas-register", [READ, *[("cas", [1, 2], "fail")] * 20], "ok"),
        ("cas-register", [("read", 7, "ok"), *[("write", 1, "fail")] * 5], "violation"),
        (
            "serializable",
            [("txn", [["r", 1, None]], "ok"), *[("txn", [["append", 1, n]], "fail") for n in range(5)]],
            "unknown",
        ),
    ],
)
def test_a_history_needs_one_success_for_each_type_of_operation(tmp_path, capsys, model, outcomes, verdict):
    check_command.main([model, history(tmp_path, outcomes), "--json"])
    assert json.loads(capsys.readouterr().out)["verdict"] == verdict


CUT_OFF = Case("cut-off", "", [at(0, "crash", node="n1"), at(10, "request", command="x=1")], 500, 1, progress=False)


def test_a_prepared_case_is_repeated_without_its_faults():
    assert search(store(Register), runs=0, cases=[CUT_OFF]).passed
    found = search(store(Deaf), runs=0, cases=[CUT_OFF])
    assert (found.result, found.case.schedule) == ("inconclusive", CUT_OFF.schedule[1:])


def test_required_replies_hold_even_for_a_system_with_goals():
    system = store(Deaf, eventually=[lambda world: True], replies="never")
    assert search(system).passed
    with expected_replies.in_check(required=True):
        assert search(system).result == "inconclusive"


def shop(server, nodes, clients=1):
    return System(server, nodes, clients=clients, always=[linearizable()])


@pytest.mark.parametrize("server", [Deaf, Refuses, ReadsOnly])
def test_verify_fails_a_silent_answer_only_where_replies_are_required(server, monkeypatch):
    assert "passed without replying" in verify("shop", server, shop, cases=[CUT_OFF])
    monkeypatch.setattr(expected_replies, "_running_cell", lambda: expected_replies.REQUIRED)
    assert verify("shop", Register, shop, cases=[CUT_OFF]).endswith("Every property held.")
    with pytest.raises(CheckFailed, match="x=1"):
        verify("shop", server, shop, cases=[CUT_OFF])


@pytest.mark.parametrize(
    ("cases", "words"), [([], "did not run anything"), ([CUT_OFF._replace(until=5)], "No request was answered")]
)
def test_verify_says_that_it_has_tested_nothing(cases, words):
    assert words in verify("shop", Deaf, shop, cases=cases)


def test_a_retry_from_the_lab_still_requires_replies(monkeypatch):
    with monkeypatch.context() as patch, pytest.raises(CheckFailed) as failed:
        patch.setattr(expected_replies, "_running_cell", lambda: expected_replies.REQUIRED)
        judge_search("store", Deaf, lambda answer: search(store(answer)))
    assert failed.value.retry.attempt(ReadsOnly, 1).failure
    assert not failed.value.retry.attempt(Register, 1).failure


def test_verify_without_like_passes_a_right_raft_but_keeps_a_goal_that_the_lecturer_chose():
    crash = Case("crash", "", [at(600, "crash", node="n1")], until=1500)
    assert "right" in verify("raft", raft.Server, lambda _, *size, **more: raft.cluster(*size, **more), cases=[crash])

    def recovering(*arguments, **options):
        return shop(*arguments, **options).recovering(every_request_is_answered)

    asks = Case("asks", "", [at(0, "request", command="x=1")], 10_000, 1, progress=False)
    with pytest.raises(CheckFailed):
        verify("shop", Deaf, recovering, cases=[asks])


def explored(server):
    return explore(store(server), requests=[{"command": "x"}, {"command": "x=1"}])


@pytest.mark.parametrize("server", [Deaf, Refuses, ReadsOnly])
def test_explore_fails_a_silent_answer_only_where_replies_are_required(server, monkeypatch):
    with expected_replies.in_check():
        assert explored(server).passed
    monkeypatch.setattr(expected_replies, "_running_cell", lambda: expected_replies.REQUIRED)
    assert explored(Register).passed and not explored(server).passed
    with pytest.raises(CheckFailed, match=r"requires\s+replies"):
        judge_search("store", server, explored)


def holds(world):
    return True


def test_an_answer_without_a_handler_fails_where_replies_are_required():
    system = System(Node, nodes=1, clients=1, always=[holds])
    assert search(system, runs=2).passed
    with expected_replies.in_check(required=True):
        found = search(system, runs=2)
    assert found.result == "inconclusive" and "`on_client_request`" in found.silence
    assert "by design" not in found.text


def test_only_a_model_answer_that_has_replied_is_recorded_as_replying(monkeypatch):
    monkeypatch.setenv("DSLAB_GRADING", "1")
    take_notes()
    for judge, replies in [
        (lambda: search(System(Node, nodes=1, clients=1, always=[holds]), runs=2), False),
        (lambda: search(store(Register), runs=2), True),
        (lambda: explored(Deaf), False),
        (lambda: explored(Register), True),
    ]:
        assert judge().passed
        assert ("replies" in take_notes()) == replies


@pytest.mark.parametrize("mode", ["validate", "autograde"])
def test_nbgrader_passes_a_silent_answer_unless_replies_are_required(mode, monkeypatch):
    monkeypatch.setenv("NBGRADER_EXECUTION", mode)
    assert search(store(Deaf), runs=2).passed
    take_notes()


def test_a_stub_that_only_the_run_without_faults_reaches_is_not_answered_yet(monkeypatch, capsys):
    class Stub(Node):
        def on_client_request(self, sender, m):
            raise NotImplementedError

    monkeypatch.setattr(expected_replies, "_running_cell", lambda: expected_replies.REQUIRED)
    assert "not answered yet" in verify("shop", Stub, shop, cases=[CUT_OFF])
    judge_search("shop", Stub, lambda answer: search(store(answer), runs=0, cases=[CUT_OFF]))
    assert "not answered yet" in capsys.readouterr().out


def test_a_check_that_requires_no_replies_passes_an_answer_whose_stub_its_cases_never_reach():
    class Stub(Node):
        def on_client_request(self, sender, m):
            raise NotImplementedError

    assert "not answered yet" not in verify("shop", Stub, shop, cases=[CUT_OFF])


def test_a_silent_answer_that_misses_a_goal_is_told_so():
    def never(cluster):
        return False

    with pytest.raises(CheckFailed, match="The search did not reach"):
        judge_search("shop", Deaf, lambda answer: search(store(answer, eventually=[never]), runs=1))


@pytest.mark.parametrize("workload", [["x = {n}", "x"], lambda random, number: f"x = {number}"])
def test_a_workload_that_would_be_misread_is_refused(workload):
    with pytest.raises(ScheduleError, match='Did you mean "x=1"'):
        search(raft.cluster(3, clients=1), runs=1, workload=workload)


@pytest.mark.parametrize("write", ["x = {n}", "put x {n}", "set x={n}"])
def test_a_workload_that_only_the_checker_would_misread_is_refused(write):
    with pytest.raises(ScheduleError, match=r'checker would misread .* Did you mean "x=1"'):
        search(System(Deaf, nodes=1, clients=1, always=[linearizable()]), runs=1, workload=[write, "x"])
    unchecked = System(Deaf, nodes=1, clients=1, always=[holds], replies="never")
    assert search(unchecked, runs=5, workload=[write, "x"]).runs == 5


def test_a_client_may_translate_its_own_commands_for_the_checker():
    class Translator(Client):
        def invoke(self, command, to):
            super().invoke(command.removeprefix("put ").removeprefix("get ").replace(" ", "="), to)

    system = System(Register, nodes=1, clients=1, client=Translator, always=[linearizable()])
    assert search(system, runs=2, workload=["put x {n}", "get x"]).passed


def test_a_search_warns_if_the_protocols_own_checker_would_misread_the_workload():
    class Own(chain.Server):
        pass

    with pytest.warns(UserWarning, match="checker would misread"):
        found = find_failure(chain.cluster(server=Own), 1, until=600, workload=["put x {n}"], progress=False)
    assert "The workload was not understood" in found.text


def test_a_search_warns_of_a_misread_command_in_a_known_case():
    case = Case("spaces", "A write with spaces.", [at(500, "request", command="x = 1")], until=600)
    with pytest.warns(UserWarning, match='Did you mean "x=1"'):
        find_failure(raft.cluster(3), 0, cases=[case], progress=False)


@pytest.mark.parametrize(
    ("workload", "is_misspelt"),
    [
        (["x={i}", "y={i}", "x"], True),
        (lambda random, number: "x={number}", True),
        (["x={n}", "x"], False),
        (["x={a}", "x={b}"], False),
        (['x={"a": 1}', "x={}", '{"x": "y={a}"}'], False),
    ],
)
def test_a_search_warns_of_a_placeholder_that_it_does_not_fill(workload, is_misspelt, recwarn):
    search(System(Register, nodes=1, clients=1, always=[holds]), runs=2, workload=workload)
    assert ["always writes the same value" in str(warning.message) for warning in recwarn] == [True] * is_misspelt


def test_the_default_workload_uses_the_systems_own_commands():
    adding = as_task(store(ignoring(lambda sender, m: not m.command.startswith("add "))), Commands("add <value 5>"))
    adding.always = (holds,)
    assert search(adding).passed


def test_a_schedule_may_erase_a_disk_only_if_the_check_allows_it():
    class Forgetful(Node):
        durable = {"has_started": False}

        def on_start(self):
            self.is_amnesic, self.has_started = self.now > 0 and not self.has_started, True

    def remembers(world):
        return "it has forgotten" if world.servers[0].is_amnesic else None

    systems = System(Forgetful, nodes=1, always=[remembers]), System(Node, nodes=1, always=[holds])
    schedule = [at(200, "crash", node="n1"), at(210, "lose_disk", node="n1"), at(220, "restart", node="n1")]
    judge_schedule("disk", schedule, *systems, seed=1, allowed=None)
    with pytest.raises(CheckFailed, match="without this action"):
        judge_schedule("disk", schedule, *systems, seed=1)

"""A card blames only what is to blame, and tells the violation first. The slips are planted in model answers."""

import linecache
import re
from html import unescape

import pytest

import dslab
from dslab import CheckFailed, Node, System, failed_lab, message
from dslab.lessons.raft import raft_methods
from dslab.sim.frames import is_cell
from dslab.widgets.checks import hints
from dslab.widgets.progress.verdicts import failure_card

pytest.importorskip("resource")  # the benchmark forks

from tests.benchmarks import pointing

pytestmark = pytest.mark.slow
EXERCISES = {exercise["name"]: exercise for exercise in pointing.exercises(pointing.LESSONS + pointing.BUILDS)}
VOTE = """def grant_vote(server, candidate, request):
    server.adopt(request.term)
    if request.term < server.term:
        return False
    if server.voted_for not in (None, candidate):
        return False
    mine = (server.term_at(server.last_index), server.last_index)
    theirs = (request.last_term, request.last_index)
    if theirs < mine:
        return False
    server.voted_for = candidate
    server.reset_election_timer()
    return True
"""
THEIRS_SWAPPED = ("(request.last_term, request.last_index)", "(request.last_index, request.last_term)")
MINE_SWAPPED = (
    "(server.term_at(server.last_index), server.last_index)",
    "(server.last_index, server.term_at(server.last_index))",
)
ALWAYS_WRITES_BACK = "class Repairing(Reading):\n    def found(self, name):\n        self.put(name)"
UNWRITTEN_RUN = "\n    def run(self, entry):\n        raise NotImplementedError"


class Notebook:
    """Runs texts as the cells of one notebook."""

    def __init__(self, monkeypatch):
        self.monkeypatch = monkeypatch
        self.names = {"__name__": "__main__"}

    def run(self, text):
        file = f"<cell {len(linecache.cache)}>"
        self.monkeypatch.setitem(linecache.cache, file, (len(text), None, text.splitlines(keepends=True), file))
        exec(compile(text, file, "exec"), self.names)

    def prepare(self, name):
        """Runs the imports and the model answers that come before an exercise."""
        self.run("import builtins, dslab")
        for cell in EXERCISES[name]["before"]:
            imports = re.findall(r"(?m)^(?:import .*|from \S+ import (?:\([^)]*\)|.*))", cell)
            self.run(cell if re.search(r"(?m)^(class |def |[A-Z]\w* = )", cell) else "\n".join(imports))

    def answer(self, name, code, *slips):
        for old, new in slips:
            assert old in code
            code = code.replace(old, new)
        self.run(pointing.HEADING.format(name) + code)

    def failure(self, check):
        with pytest.raises(CheckFailed) as caught:
            self.run(check)
        return caught.value

    def fail(self, name, *slips, code=None):
        """Returns the failure of the model answer, or of `code`, after these replacements."""
        self.prepare(name)
        self.answer(name, code or EXERCISES[name]["code"], *slips)
        return self.failure("\n".join(EXERCISES[name]["checks"]))


@pytest.fixture
def notebook(monkeypatch):
    monkeypatch.setattr(hints, "IGNORED", ())
    for cell in list(filter(is_cell, linecache.cache)):  # another test's cell may have the same heading
        monkeypatch.delitem(linecache.cache, cell)
    return Notebook(monkeypatch)


def marked(failed):
    return [line.code for line, is_marked in failed.pointer.in_order() if is_marked]


def quoted(failed):
    return " | ".join(line.code for line in failed.pointer.lines)


def card_of(failed):
    return " ".join(failed.plain_text().partition("The full report:")[0].split())


def assert_in_order(failed, *parts):
    html = re.sub(r"<[^>]+>", "", failure_card(failed).partition("</style>")[2])
    for shown in (card_of(failed), unescape(html)):
        places = [shown.index(part) for part in parts]
        assert places == sorted(places)


# ---- marks


def test_a_swapped_pair_is_marked_rather_than_its_comparison(notebook):
    failed = notebook.fail("raft-vote", THEIRS_SWAPPED, code=VOTE)
    assert marked(failed) == ["theirs = (request.last_index, request.last_term)"]


def test_a_comparison_of_two_wrong_values_is_not_marked(notebook):
    failed = notebook.fail("raft-vote", THEIRS_SWAPPED, MINE_SWAPPED, code=VOTE)
    assert marked(failed) == []
    assert all(part in quoted(failed) for part in ("theirs = ", "mine = ", "if theirs < mine"))
    assert "own_line" not in failed_lab().spec


def test_a_wrong_operator_is_marked_and_its_values_are_traced(notebook):
    failed = notebook.fail("raft-vote", ("theirs < mine", "theirs <= mine"), code=VOTE)
    assert marked(failed) == ["if theirs <= mine:"]
    assert "theirs = " in quoted(failed) and "mine = " in quoted(failed)


@pytest.mark.parametrize(
    ("body", "faulty"),
    [
        pytest.param("half = n // 2|unused = 0|return half", "half = n // 2", id="several repairs"),
        pytest.param("spare = len(str(n))|return n // 2 + 1 + spare", "spare = len", id="repair drops the value"),
        pytest.param("sizes = list(range(n))|return sizes[n // 2]", "sizes = ", id="repair shifts an index"),
        pytest.param("sizes = []|sizes.append([n])|return sizes[0][1]", "sizes.append", id="exception"),
        pytest.param("half = {}.get(n)|return half.real + 1", "half = {}", id="attribute of None"),
        pytest.param("return more(str(n))|\ndef more(half):|return half + 1", "more(str(n))", id="argument"),
    ],
)
def test_a_line_that_may_only_use_a_wrong_value_is_not_marked(notebook, body, faulty):
    notebook.answer("votes", "def votes(n):\n    " + body.replace("|", "\n    "))
    failed = notebook.failure(
        "import dslab\ndslab.judge_calls('votes', votes, [('', (n,), n // 2 + 1) for n in (3, 4)])"
    )
    assert marked(failed) == [] and faulty in quoted(failed)


def test_a_misspelt_name_is_marked_whatever_values_its_line_uses(notebook):
    notebook.answer("votes", "def votes(n):\n    half = n // 2\n    return half + noe")
    failed = notebook.failure("import dslab\ndslab.judge_calls('votes', votes, [('', (4,), 3)])")
    assert marked(failed) == ["return half + noe"]


# ---- differences from the course's class


def in_memory(attribute):
    """Returns the slips that take an attribute of the quorum store off the disk."""
    return (f', "{attribute}": {{}}', ""), ("self.forget()", f"self.forget()\n        self.{attribute} = {{}}")


def test_an_allowed_difference_in_an_earlier_answer_is_not_the_mistake(notebook):
    notebook.prepare("quorum-restart")
    notebook.answer("quorum-repair", ALWAYS_WRITES_BACK)
    notebook.answer("quorum-restart", EXERCISES["quorum-restart"]["code"], *in_memory("requests"))
    failed = notebook.failure(EXERCISES["quorum-restart"]["checks"][0])
    assert "correct answer" not in failed.plain_text() and "self.put(name)" not in card_of(failed)
    assert failed_lab().spec["failure"]["event"] == failed.verdict.event


def test_a_difference_that_causes_the_failure_is_the_mistake(notebook):
    failed = notebook.fail("quorum-restart", *in_memory("versions"))
    assert failed.expected.startswith("With a correct answer")
    assert failed_lab().spec["failure"]["event"] == failed.moment.event < failed.verdict.event


class Counter(Node):
    shows = ("count", "note")

    def on_start(self):
        self.count, self.note = 0, ""
        self.set_timer("greet", after=10)
        self.set_timer("add", after=20)

    def on_greet_timeout(self):
        self.note = "hello"

    def on_add_timeout(self):
        self.count = 0


class RightCounter(Counter):
    def on_add_timeout(self):
        super().on_add_timeout()
        self.count += 1


def counts_to_one(world):
    """Nobody counts past one."""
    return "somebody has counted past one" if any(server.count > 1 for server in world.servers) else None


def counts_too_far(note):
    """Returns the failure of a class that counts to two. A note other than "hello" is a harmless difference."""

    class Answer(Counter):
        def on_greet_timeout(self):
            self.note = note

        def on_add_timeout(self):
            self.count = 2

    def cluster(server, nodes, clients):
        return System(server, nodes, always=[counts_to_one])

    case = dslab.Case("count", "The servers count.", [], until=50, nodes=1, progress=False)
    with pytest.raises(CheckFailed) as caught:
        dslab.verify(
            "count", Answer, cluster, like=lambda nodes, clients: cluster(RightCounter, nodes, 0), cases=[case]
        )
    return caught.value


@pytest.mark.parametrize(("note", "is_blamed"), [("hello", True), ("good day", False)])
def test_a_lecturers_class_gets_the_same_experiment_even_if_it_calls_super(note, is_blamed):
    failed = counts_too_far(note)
    assert "`note`" not in failed.plain_text()
    assert ("`count` is then 1" in card_of(failed)) == is_blamed


@pytest.mark.parametrize("variable", ["DSLAB_GRADING", "DSLAB_GRADING_FOLDER"])
def test_a_graders_report_lists_no_difference_that_is_not_known_to_be_the_mistake(monkeypatch, variable):
    monkeypatch.setenv(variable, "1")
    report = str(counts_too_far("good day"))
    assert "somebody has counted past one" in report
    assert "`note`" not in report and "correct answer" not in report


# ---- questions


def test_a_cases_question_tells_no_event_that_an_early_failure_prevents(notebook):
    commits_all_it_got = (
        "class Committing(Committing):\n    def known_committed(self, m):\n        return m.prev_index + len(m.entries)"
    )
    notebook.prepare("steps-commitment")
    notebook.answer("steps-commitment", EXERCISES["steps-commitment"]["code"] + "\n" + commits_all_it_got)
    failed = notebook.failure(EXERCISES["steps-commitment"]["checks"][0])
    assert failed.case.name == "figure-8-cut" and "is leader in term 2" in failed.headline
    assert "term 3" not in failed.question


# ---- a class that is half written


@pytest.mark.parametrize(
    "slip", [(' "voted_for": None,', ""), ("        self.sessions = {}\n", "")], ids=["vote not saved", "no sessions"]
)
def test_the_check_so_far_finds_what_the_full_check_finds(notebook, slip):
    full = notebook.fail("steps-restart", slip)
    notebook.answer("steps-restart", EXERCISES["steps-restart"]["code"] + UNWRITTEN_RUN, slip)
    so_far = notebook.failure("check_so_far(Restarting)")
    assert (so_far.verdict, type(so_far.error)) == (full.verdict, type(full.error))
    assert failed_lab().spec["seed"] == full.case.seed


def test_a_right_run_passes_before_anything_is_durable(notebook, capsys):
    notebook.prepare("steps-restart")
    notebook.answer(
        "steps-restart", EXERCISES["steps-restart"]["code"], ("super().on_start()", "raise NotImplementedError")
    )
    notebook.run("Restarting.durable = {}\ncheck_so_far(Restarting)")
    assert "Every property held with your run." in capsys.readouterr().out


@pytest.mark.parametrize("name", ["steps-election", "steps-replication", "steps-commitment", "steps-restart"])
def test_the_check_so_far_tries_the_runs_of_the_full_check(notebook, monkeypatch, name):
    asked = []
    monkeypatch.setattr(dslab, "verify", lambda *arguments, **options: asked.append((arguments, options)))
    notebook.prepare(name)
    notebook.answer(name, EXERCISES[name]["code"])
    notebook.run("\n".join(EXERCISES[name]["checks"]))
    [((_, answer, cluster), options)] = asked
    step = raft_methods.STEPS[answer.__name__]
    full = (cluster, options["like"], options["cases"], options["seeds"], options.get("faults", raft_methods.KINDS))
    assert (step.cluster, step.like, step.cases, step.seeds, step.faults) == full


# ---- order and wording


def test_a_card_tells_the_violation_then_the_step_and_then_the_code(notebook):
    failed = notebook.fail("quorum-read", ("self.R", "self.W"))
    assert failed.verdict.violation.text in failed.headline
    assert not re.search(r"\w+\(\w+=", failed.headline + failed.observed + failed.expected)
    assert_in_order(failed, "was acknowledged before", "With your answer", "R=5", "len(answers) < self.W")
    assert "self.reads" not in card_of(failed)


def test_a_value_is_named_as_the_students_line_reads_it(notebook):
    failed = notebook.fail("quorum-repair", ('answer[0] == read["version"]', 'answer[0] <= read["version"]'))
    assert "read['version'] = " in card_of(failed) and "['version'] = " not in card_of(failed).replace("read['", "")


@message
class Vote:
    candidate: str


class Voter(Node):
    shows = ("choice", "won")

    def on_start(self):
        self.choice, self.won = None, False
        self.set_timer("stand", between=(150, 300))

    def on_stand_timeout(self):
        if self.choice is None:
            self.choice = self.id
            self.broadcast(Vote(self.id))

    def on_vote(self, sender, m):
        self.won = self.won or m.candidate == self.id
        if self.choice is None:
            self.choice = m.candidate
            self.send(sender, m)


def one_winner(world):
    return "two servers have won" if sum(server.won for server in world.servers) > 1 else None


def test_the_steps_of_a_search_follow_their_colon(notebook):
    def search(answer):
        system = System(answer, nodes=3, always=[one_winner])
        return dslab.find_failure(system, kinds=["reboot", "partition", "heal"], progress=False)

    with pytest.raises(CheckFailed) as caught:
        dslab.judge_search("votes", Voter, search)
    assert_in_order(caught.value, "two servers have won", "steps:", "1. At", "self.won = self.won or")
    assert re.search(r"steps: 1\. At", card_of(caught.value))


def test_the_banner_of_a_stall_waits_until_it_is_true(notebook):
    notebook.fail("raft-vote", ("theirs < mine", "theirs <= mine"), code=VOTE)
    lab = failed_lab()
    failure, trace = lab.spec["failure"], lab.trace()
    waited_ms = int(re.search(r"has waited (\d+) ms", failure["harm"]["text"])[1])
    assert "has waited" not in failure["text"]
    assert failure["harm"]["us"] == trace.history[0]["invoked_us"] + 1000 * waited_ms
    assert waited_ms <= trace.events[failure["harm"]["event"]].time_us // 1000

"""A run that was broken by clicks becomes a part whose check gives the same verdicts everywhere."""

import json
import os
import re
import subprocess
import sys
from pathlib import Path
from runpy import run_path
from textwrap import dedent, indent

import nbformat
import pytest
from nbclient import NotebookClient

from dslab import DslabError, Lab, Node, Prediction, System, at, chord, raft, show_without, transfer
from dslab.authoring import cli
from dslab.authoring.beside import files_beside
from dslab.authoring.notebooks import student_notebook
from dslab.authoring.proofs import leaks
from dslab.authoring.source import read_source
from dslab.common.places import ROOT
from dslab.release.release import refuse_stale
from tests.faults.edits import send
from tests.release.releases import release_course

OWN_PROTOCOL = '''
from dslab import Node, System, message

@message
class Order:
    number: int

@message
class Done:
    number: int

class Buyer(Node):
    shows = ("open",)
    def on_start(self):
        self.open = [1, 2, 3]
        self.on_again_timeout()
    def on_again_timeout(self):
        for number in self.open:
            self.send("n2", Order(number))
            self.set_timer("again", after=100)
    def on_done(self, sender, m):
        self.open = [n for n in self.open if n != m.number]

class Shop(Node):
    shows = ("shipped",)
    def on_start(self):
        self.shipped = []
    def on_order(self, sender, m):
        self.shipped = [*self.shipped, m.number]
        self.send(sender, Done(m.number))

def once(world):
    """No order is shipped twice, since that costs $name
    # %% "dearly"."""
    shipped = world.nodes["n2"].shipped
    return "an order is shipped twice" if len(shipped) > len(set(shipped)) else None
'''
CLICKS = """
from dslab import Lab, lost_requests, transfer
from tests.faults.edits import send

labs = {
    "bank": (Lab(transfer.bank(transfer.variants.Impatient), until=300), "Decision"),
    "counter": (Lab(lost_requests.cluster(), schedule=lost_requests.cases.ADD), "Reply"),
    "shop": (Lab(System({"n1": Buyer, "n2": Shop}), properties=[once], until=300), "Done"),
}
for name, (lab, kind) in labs.items():
    last = [m for m in lab.trace().messages if m.type == kind][-1]
    assert send(lab, "act", verb="drop", args={"message": last.id}, at_us=last.sent_us + 1000)["ok"]
    lab.write_part(f"11-repairs/{name}", notebooks="notebooks")
"""
MODELS = {
    "bank": """
        def on_wait_timeout(self):
            if self.state == "prepared":
                self.ask()""",
    "counter": """
        def on_start(self):
            self.replies = {}
        def on_request(self, sender, m):
            if (sender, m.number) not in self.replies:
                self.replies[sender, m.number] = self.run(m.command)
            self.send(sender, Reply(m.number, self.replies[sender, m.number]))""",
    "shop": """
        def on_order(self, sender, m):
            if m.number not in self.shipped:
                self.shipped = [*self.shipped, m.number]
            self.send(sender, Done(m.number))""",
}
SENDS_TWICE = """
        def send(self, to, m):
            super().send(to, m)
            super().send(to, m)"""
ANSWERS = {
    "chatty": {name: model + SENDS_TWICE for name, model in MODELS.items()},
    "faulty": dict.fromkeys(MODELS, "pass"),
    "idle": dict.fromkeys(MODELS, "on_wait_timeout = on_request = on_order = lambda *arguments: None"),
}


def body(methods):
    return indent(dedent(methods).strip(), "    ")


def python(*arguments):
    return subprocess.run([sys.executable, "-m", *arguments], capture_output=True, text=True)


def release_from_clicks():
    Path("notebooks/source").mkdir(parents=True)
    cells = [nbformat.v4.new_code_cell(source) for source in (OWN_PROTOCOL, CLICKS)]
    NotebookClient(nbformat.v4.new_notebook(cells=cells)).execute()
    for name, model in MODELS.items():
        lesson = Path(f"notebooks/source/11_repairs/{name}/lesson.py")
        lesson.write_text(re.sub(r"    pass  #.*", body(model), lesson.read_text("utf-8")), "utf-8")
    Path("notebooks/source/course.toml").write_text(f'[[section]]\nname = "11-repairs"\nparts = {list(MODELS)}')
    for flags in ([], ["--check"], ["--instructor", "instructor"]):
        assert cli.main([*flags, "11-repairs", "--notebooks", "notebooks"]) == 0
    refuse_stale(Path.cwd() / "notebooks")
    release_course(Path.cwd(), Path.cwd() / "release", package=False)
    return Path("release/notebooks/11-repairs.ipynb")


@pytest.mark.slow
@pytest.mark.skipif(sys.platform != "linux", reason="the grader's sandbox needs Linux")
def test_clicks_in_three_labs_become_released_parts(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("PYTHONPATH", str(ROOT), prepend=os.pathsep)
    released = release_from_clicks()
    Path("hand-ins").mkdir()
    for student, answers in ANSWERS.items():
        notebook, is_right = nbformat.read(released, 4), student == "chatty"
        cells = {cell.id: cell for cell in notebook.cells}
        for name, methods in answers.items():
            cells[f"{name}-exercise"].source = f"class Repaired(Faulty):\n{body(methods)}"
        nbformat.write(notebook, released)
        nbformat.write(notebook, f"hand-ins/{student}.ipynb")
        NotebookClient(notebook, allow_errors=True).execute(cwd=str(released.parent))
        for name in answers:
            shown = str(cells[f"{name}-check"].outputs)
            assert (f"{name}: right." in shown, "Run 1 violates" in shown) == (is_right, not is_right), shown
        nbval = python("pytest", "--nbval-lax", "-q", "-p", "dslab.grading.by_nbval", str(released))
        assert nbval.returncode == 0 if is_right else "3 failed" in nbval.stdout, nbval.stdout
    grader = python("dslab", "grade", "hand-ins", "--assignment", "instructor/11-repairs.ipynb", "--out", "reports")
    assert grader.returncode == 0, grader.stderr
    graded = json.loads(Path("reports/results.json").read_text("utf-8"))["hand_ins"]
    assert {hand_in["name"]: hand_in["points"] for hand_in in graded} == {"chatty": 6, "faulty": 0, "idle": 0}


def bank(account=transfer.variants.Impatient, **options):
    return Lab(transfer.bank(account), schedule=[at(40, "drop", message=5)], until=300, **options)


def written_search(lab, folder):
    (folder / "source").mkdir()
    lab.write_part("11-repairs/mine", notebooks=folder)
    return run_path(str(folder / "questions/mine.py"))["search"]


@pytest.mark.slow
def test_an_answer_may_block_while_the_coordinator_stays_down(tmp_path):
    lab = bank()
    lab.crash("n1", at=60)
    search = written_search(lab, tmp_path)
    assert search(transfer.Patient).passed
    assert not search(type("Deaf", (transfer.Patient,), {"on_decision": lambda *_: None})).passed


HIDDEN_CHECK = """
# %% name="mine-hidden" tags=["hidden"] points=1 title="Another run"
assert dslab_given.search(Repaired).passed, "the hidden run fails"
"""


@pytest.mark.slow
@pytest.mark.parametrize(
    ("setting", "more_cells", "warns"), [("", "", True), ('elective = ["mine"]', "", False), ("", HIDDEN_CHECK, False)]
)
def test_check_warns_while_the_part_counts_without_a_hidden_check(tmp_path, capsys, setting, more_cells, warns):
    written_search(bank(), tmp_path)
    lesson = tmp_path / "source/11_repairs/mine/lesson.py"
    lesson.write_text(re.sub(r"    pass  #.*", body(MODELS["bank"]), lesson.read_text("utf-8")) + more_cells, "utf-8")
    (tmp_path / "source/course.toml").write_text(f'[[section]]\nname = "11-repairs"\nparts = ["mine"]\n{setting}')
    assert cli.main(["--notebooks", str(tmp_path)]) == 0
    capsys.readouterr()
    assert cli.main(["--check", "--notebooks", str(tmp_path)]) == 0
    assert ('"mine" was made from a lab and counts for marks' in capsys.readouterr().err) == warns


def test_students_repair_the_class_that_the_cell_names_unless_another_is_chosen():
    assert send(bank(), "part")["node"] == "n2"
    assert "SERVERS = ['n1']" in send(bank(), "part", node="n1")["source"]
    assert "not 'c1'" in send(bank(), "part", node="c1")["error"]


REORDERED = """
    def on_order(self, sender, m):
        self.send(sender, Done(m.number))
        self.shipped = [*self.shipped, m.number]"""


@pytest.mark.parametrize(
    ("parent", "model", "is_leak"),
    [
        ("pass", MODELS["shop"], False),
        ("pass", REORDERED, False),
        (REORDERED, REORDERED, True),
        (MODELS["shop"], MODELS["shop"], True),
        (MODELS["shop"], MODELS["shop"] + SENDS_TWICE, True),
    ],
    ids=["adds a line", "reorders", "parent reorders", "parent is right", "parent is right and model adds lines"],
)
def test_a_repair_may_share_lines_only_with_the_faulty_class(course, text, parent, model, is_leak):
    classes = OWN_PROTOCOL.replace("class Shop(Node)", f"class Parent(Node):\n{body(parent)}\nclass Shop(Parent)")
    (course / "given.py").write_text(f"{classes}\nFaulty = Shop\n")
    (course / "source" / "public.txt").write_text("notebooks/given.py")
    answer = (
        f"class Repaired(Faulty):\n    ### BEGIN SOLUTION\n{body(model)}\n    ### STUB pass\n    ### END SOLUTION\n"
    )
    path = course / "source" / "01_small_sum.py"
    path.write_text(text.replace("def add(", f"from given import Done, Faulty\n{answer}def add(", 1), "utf-8")
    source = read_source(path)
    assert bool(leaks(source, student_notebook(source), files_beside(source))) == is_leak


class Restless(Node):
    shows = ("rang",)

    def on_start(self):
        self.rang = False
        self.set_timer("bell", after=10)

    def on_bell_timeout(self):
        self.rang = True


def is_quiet(world):
    return not world.nodes["n1"].rang


QUESTION = Prediction("Does it hold?", [("yes", "Yes", "Look."), ("no", "No", "Right.")], right="no", reveal=200)
REFUSED = {
    "No property fails": lambda: bank(transfer.Patient),
    "violates finger_fits": lambda: show_without(chord.theory.PROOF, "M3"),
    "violates same_effect": lambda: show_without(raft.machine_theory.PROOF, "M5"),
    "hide_properties": lambda: bank(hide_properties=True),
    "prediction": lambda: bank(predict=QUESTION),
    "a recording": lambda: Lab.recorded(bank().trace(), system=transfer.bank()),
    "stepped": lambda: Lab(transfer.bank().stepped()),
    "'Local' is not defined": lambda: bank(type("Local", (transfer.variants.Impatient,), {})),
    "does nothing would pass": lambda: Lab(System(Restless, 1, always=[is_quiet])),
    "no source folder": bank,
}


@pytest.mark.parametrize("reason", REFUSED)
def test_a_refusal_says_why_and_writes_nothing(reason, tmp_path):
    with pytest.raises(DslabError, match=reason):
        REFUSED[reason]().write_part("11-repairs/mine", notebooks=tmp_path)
    assert not list(tmp_path.iterdir())


@pytest.mark.slow
def test_an_existing_part_is_kept(tmp_path):
    written_search(bank(), tmp_path)
    with pytest.raises(DslabError, match="already exists"):
        bank().write_part("11-repairs/mine", notebooks=tmp_path)


def test_a_missing_template_is_refused_in_one_line(tmp_path, capsys):
    (tmp_path / "source").mkdir()
    assert cli.main(["--new-part=11-repairs/mine", f"--template={tmp_path / 'absent'}", f"--notebooks={tmp_path}"]) != 0
    assert "is not a file" in capsys.readouterr().err

"""Every `dslab` command in a manual runs as it is written, with real files for its placeholders.

For a new command, add a call of `dslab` with its arguments to a test of this file.
"""

import ast
import csv
import json
import re
import runpy
import shlex
import shutil
import subprocess
import sys
from pathlib import Path
from types import SimpleNamespace
from unittest.mock import Mock

import pytest

from dslab.authoring.course import read_course
from dslab.authoring.notebooks import student_notebook
from dslab.authoring.source import read_source
from dslab.commands.main import HANDED_OVER, main
from dslab.demo.sample_class import HAND_INS, sample_files
from dslab.exams.folder import Folder
from dslab.exams.templates import templates_of
from dslab.exams.written_sources import reserved_problems
from tests.authoring import test_readme as authors_page
from tests.builds import raft_answers
from tests.commands.test_check_command import STALE
from tests.exams.many_exams import sat
from tests.exams.quiz import classes
from tests.grading import test_manual as five_steps
from tests.manuals import test_adapting as recipes
from tests.manuals.pages import COMMAND_REFERENCE, PAGES, TUTORIAL, blocks, commands, spans
from tests.marks.test_marking import data_in, saved
from tests.places import ROOT
from tests.project.short_search import shorten_search

WRITTEN = {command for page, text in PAGES.items() if page != COMMAND_REFERENCE for command in commands(text)}
NAMES = ("lab", "test", "doctor", "run", *HANDED_OVER)
# Commands that go through their real parser, up to the function that would do the work; and why no further.
ONLY_PARSED = {
    "test": ("dslab.commands.test.test", "It would start this suite again."),
    "lab": ("dslab.commands.lab.lab", "It serves until it is stopped; test_cli.py starts it and asks for a page."),
    "fetch": ("dslab.commands.fetch.provide", "It needs the network; services/test_jars.py gives it a local mirror."),
    "publish": ("dslab.publishing.cli.publish", "It takes minutes; publishing/test_publish.py builds two parts."),
}
OF_OTHER_PROGRAMS = {"--delete", "--nthreads", "--nbval", "--nbval-lax", "--from", "--cap-add",
                     "--security-opt", "--collect-only", "--markers", "--checkout", "--whole-package", "--no-deps",
                     "--constraint", "--edits", "--play-first", "--brisk", "--to"}
WORKSHOP = '# %% [markdown] name="topic-title"\n# # My topic\n\n# %% name="topic-sum" tags=["explain"]\n1 + 1\n'

needs_sandbox = pytest.mark.skipif(sys.platform != "linux", reason="the grader's sandbox needs Linux")


@pytest.fixture(autouse=True)
def _in_an_empty_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


@pytest.fixture
def short_search(monkeypatch):
    shorten_search(monkeypatch, runs=1)


def dslab(arguments, status=0):
    """Run a command here. A copy of the package in this folder is used, as `python -m` does."""
    words = shlex.split(arguments)
    if Path("dslab").is_dir():
        assert subprocess.run([sys.executable, "-m", "dslab", *words]).returncode == status, arguments
    else:
        assert exit_status(words) == status, arguments


def exit_status(words):
    try:
        return main(words)
    except SystemExit as end:
        return end.code


def write(name, text):
    Path(name).parent.mkdir(parents=True, exist_ok=True)
    Path(name).write_text(text, "utf-8")


def filled(column):
    return [float(row[column]) for row in csv.DictReader(Path("FILLED.csv").read_text("utf-8").splitlines())]


def name_the_exams(folder, name="midterm", more=""):
    entry = blocks(PAGES["dslab/docs/exams.md"], "toml")[0].replace("EXAMS", folder).replace("midterm", name)
    write("semester.toml", f'class = "CLASS.csv"\n{entry}\n{more}')


def scores():
    return [row["score"] for row in csv.DictReader(Path("REPORTS/grades.csv").read_text("utf-8-sig").splitlines())]


def test_a_test_runs_every_command():
    """Those of this file, and the four that take their commands out of a page. None runs one that no manual has."""
    calls = (node for node in ast.walk(ast.parse(Path(__file__).read_text("utf-8"))) if isinstance(node, ast.Call))
    run = {call.args[0].value for call in calls if getattr(call.func, "id", "") == "dslab"}
    run |= commands("\n".join(f"    {line}" for line in five_steps.COMMANDS))
    run |= recipes.COMMANDS
    run |= commands("\n".join(f"    {line}" for line in blocks(PAGES[TUTORIAL], "")))  # by browser/test_demo.py
    run |= set(map(shlex.join, authors_page.COMMANDS))
    assert {command for command in WRITTEN if command.split()[0] not in ONLY_PARSED} == run


def test_commands_are_found_wherever_they_stand():
    text = ("`!python -m dslab a` and `dslab b\n-x`, not `import dslab` or `python -m dslab …`\n\n"
            "    python3 -m dslab c  # why\n\n```sh\n$ py -m dslab d\n```\n\n| x |\n|---|\n| `dslab e` |\n")
    assert commands(text) == {"a", "b -x", "c", "d", "e"}


@pytest.mark.parametrize("command", sorted(
    {command for command in WRITTEN if command.split()[0] in ONLY_PARSED}
    | {re.sub(r"\[(\w+)\]", r"\1", span) for text in PAGES.values() for span in spans(text) if span[:5] == "test "}))
def test_what_cannot_run_here_is_understood(command, monkeypatch):
    name, *arguments = shlex.split(command)
    if "--parts" in arguments and not {"paxos", "histories"} <= read_course().parts.keys():
        pytest.skip("course.toml omits a part that the example names")
    found = SimpleNamespace(version="1", class_path=[Path("a.jar")], java=SimpleNamespace(version="17"))
    monkeypatch.setattr(ONLY_PARSED[name][0], work := Mock(return_value=found if name == "fetch" else 0))
    monkeypatch.setattr("dslab.commands.main.provide", lambda *_: None)
    monkeypatch.setattr("dslab.extras.provide", install := Mock(return_value=""))
    monkeypatch.setattr("dslab.commands.main.on_hub", lambda: False)
    assert exit_status([name, *arguments]) == 0
    assert work.called or (name == "fetch" and install.called)  # an extra is installed, not downloaded
    assert all((ROOT / word).exists() for word in arguments if word.startswith("tests/"))


@pytest.mark.slow
def test_every_option_in_a_sentence_exists(capsys):
    """In the help of the command that stands before it, or else of any command."""
    helped = dict.fromkeys(NAMES, frozenset())
    for name, *more in map(str.split, [*NAMES, "release --course=X", "exam final", "exam quiz", "maelstrom test"]):
        assert exit_status([name, *more, "--help"]) == 0
        helped[name] |= set(re.findall(r"--[a-z][a-z-]+", capsys.readouterr().out))
    for page in PAGES.keys() - {COMMAND_REFERENCE}:
        # The changelog's tables name the options that were removed.
        text = re.sub(r"(?m)^ *\| `.*", "", PAGES[page]) if page.endswith("changelog.md") else PAGES[page]
        for span in spans(text):
            if not re.match(r"!?python", span):  # a whole command is run, or is no command of dslab
                known = helped.get(span.split()[0], set().union(*helped.values())) | OF_OTHER_PROGRAMS
                assert set(re.findall(r"(?<![\w-])--[a-z][a-z-]+", span)) <= known, (page, span)


@pytest.mark.slow
@pytest.mark.skipif(sys.platform == "win32", reason="real processes need Linux, macOS or WSL")
def test_the_examples_of_the_library_run():
    write("examples.py", blocks(PAGES["dslab/docs/using-the-library.md"], "python")[-2])
    names = runpy.run_path("examples.py")
    assert "<svg" in Path("run.svg").read_text("utf-8") and not names["found"].passed and len(names["trace"])


@pytest.mark.slow
def test_a_saved_failure_is_replayed_before_and_after_the_repair():
    broken = blocks(PAGES["dslab/docs/using-the-library.md"], "python")[0]
    repaired = broken.replace("self.choice = None", "").replace("shows =", 'durable = {"choice": None}; shows =')
    for code, status in (broken, 1), (repaired, 0):
        write("voting.py", code)
        dslab("find-failure voting.py --kinds reboot,partition,heal --case failure.json", status)
        dslab("run voting.py --case failure.json", status)
    dslab("find-failure paxos --variant own-value", status=1)


@pytest.mark.slow
def test_the_commands_without_a_notebook(capsys):
    dslab("--help")
    dslab("--version")
    dslab("doctor")
    dslab("run raft --nodes 5 --seed 7 --until 10000 --digest")
    dslab("experiment pbs --trace LNKD-DISK --r 1 --w 1 --json")
    dslab("experiment swim --nodes 50 --json")
    write("history.edn", STALE)
    dslab("check cas-register history.edn --picture wrong.svg", status=1)
    assert Path("wrong.svg").is_file()
    capsys.readouterr()
    dslab("explore paxos --proposers 2 --acceptors 3 --ballots 1 --json")
    states = f"{json.loads(capsys.readouterr().out)['states']:,} states"
    assert states in PAGES["dslab/docs/benchmarks.md"]


@pytest.mark.slow
@pytest.mark.skipif(sys.platform != "linux", reason="in real time these runs would take their time limits")
def test_a_program_is_tested_as_its_manual_says(capsys):
    write("echo.py", blocks(PAGES["dslab/docs/testing-programs.md"], "python")[0])
    dslab("maelstrom test -w echo --bin echo.py --node-count 1 --time-limit 10")
    write("node", f"#!{sys.executable}\n" + (ROOT / "tests/programs/nodes/loner.py").read_text("utf-8"))
    Path("node").chmod(0o755)
    dslab("maelstrom test -w lin-kv --bin ./node --node-count 3 --time-limit 10 --rate 10 --nemesis partition"
          " --seeds 20", status=1)
    assert Path("maelstrom-lin-kv.html").is_file()
    write("search.py", blocks(PAGES["dslab/docs/testing-programs.md"], "python")[1])
    dslab("find-failure search.py --case failure.json", status=1)
    assert 'violates "Linearizable"' in capsys.readouterr().out
    dslab("run search.py --case failure.json", status=1)
    assert "violated  Linearizable" in capsys.readouterr().out


@pytest.mark.slow
@needs_sandbox
@pytest.mark.notebook("02-consensus")
def test_a_student_asks_where_they_stand(capsys):
    shutil.copytree(ROOT / "notebooks", "notebooks", ignore=shutil.ignore_patterns("source", "workshops", ".*"))
    dslab("grade notebooks/02-consensus.ipynb")
    assert "not answered yet" in capsys.readouterr().out


@pytest.mark.slow
def test_exams_from_the_class_list_to_the_gradebook():
    write("CLASS.csv", "Student,SIS Login ID\nAnna Ek,anna\n")
    assert exit_status(["exam", "midterm", "--students", "CLASS.csv", "--out", "EXAMS"]) == 0
    exams = Folder(Path("EXAMS"))
    write("HAND_INS/anna.ipynb", json.dumps(sat(exams.exam(exams.entries[0]))))
    name_the_exams("EXAMS")
    dslab("week midterm HAND_INS")
    assert scores() == ["84"]
    Path("semester.toml").unlink()
    dslab("semester --new")
    write("semester.toml", blocks(PAGES["dslab/docs/final-marks.md"], "toml")[0])
    shutil.copytree("REPORTS", "reports/midterm", dirs_exist_ok=True)
    Path("CLASS.csv").rename("class.csv")
    dslab("semester semester.toml --out MARKS")
    assert ",100.00,final," in Path("MARKS/marks.csv").read_text("utf-8")


@pytest.mark.slow
@classes.needs_sandbox
def test_a_quiz_from_the_hand_ins_to_the_reports(capsys):
    write("CLASS.csv", "Username,Name\nb,Student B\n")
    classes.hand_in("RAFT", {"b": "raise ValueError"}, classes.RAFT)
    classes.hand_in("QUORUM", {"b": classes.STORE})
    dslab("exam quiz --students CLASS.csv --hand-ins RAFT QUORUM --out QUIZ")
    keys = [row[-1] for row in csv.reader(Path("QUIZ/keys/keys.csv").read_text("utf-8").splitlines()[1:])]
    parts = [f"Q{number}{letter}" for number in range(1, 6) for letter in "abc"]
    write("ANSWERS.csv", f"student,{','.join(parts)}\nb,{','.join(keys)}\n")
    name_the_exams("QUIZ", "quiz")
    dslab("week quiz ANSWERS.csv")
    said = "".join(capsys.readouterr())
    assert scores() == ["30"] and "provisional" not in said
    line = "b: 3 of 3 questions on whole-raft are on the spare server."
    assert line in said and line in PAGES["dslab/docs/exams.md"]


@pytest.mark.slow
def test_first_answers_before_a_lecture():
    Path("UPLOADS.zip").write_bytes(sample_files()[HAND_INS])
    dslab("week 02-consensus UPLOADS.zip --answers answers.html --part 2.4")
    assert re.findall(r"<h2>(.*?)</h2>", Path("answers.html").read_text("utf-8")) == ["2.4 An entry from an older term"]


@pytest.mark.slow
def test_a_faulty_part_is_struck_out():
    write("CLASS.csv", "Student,SIS Login ID\nAnna Ek,anna\n")
    others = [name for name in templates_of("raft_commits") if name != "raft_commits/confirmations"]
    assert exit_status(["exam", "midterm", "--students", "CLASS.csv", "--topics", "raft_commits",
                        "--without", *others, "--out", "EXAMS"]) == 0
    shutil.copytree("EXAMS/notebooks", "HAND_INS")
    name_the_exams("EXAMS", more=blocks(PAGES["dslab/docs/exams.md"], "toml")[1])
    dslab("week midterm HAND_INS")
    assert scores() == ["2"]


@pytest.mark.slow
def test_an_exam_with_a_written_half():
    write("CLASS.csv", "Student,SIS Login ID\nAnna Ek,anna\n")
    dslab("exam problems midterm")
    dslab("exam problems 2.4")
    dslab("exam midterm --students CLASS.csv --written --out EXAMS")
    dslab("exam midterm --students CLASS.csv --written --avoid EXAMS --out RESIT")
    dslab("exam final --students CLASS.csv --written --avoid EXAMS RESIT --out FINAL")
    write("HAND_INS/anna.ipynb", Path("EXAMS/notebooks/anna.ipynb").read_text("utf-8"))
    name_the_exams("EXAMS")
    dslab("week midterm HAND_INS")
    page = data_in(Path("REPORTS"))
    write("REPORTS/marks-midterm-Ada.json", saved("Ada", {
        answer["id"]: {"scheme": question["scheme"], "rows": [0] * len(question["rows"]), "other": 3, "done": True,
                       "at": 1} for question, answer in zip(page["questions"], page["answers"], strict=True)}))
    dslab("week midterm HAND_INS")
    assert scores() == ["12"] and "Ada" in Path("REPORTS/after-marking.html").read_text("utf-8")


@pytest.mark.slow
@needs_sandbox
def test_the_route_through_moodle():
    from tests.grading.test_autograder import notebook

    write("INSTRUCTOR/02-consensus.ipynb", notebook())
    write("INSTRUCTOR/hidden/case.txt", "4711")
    write("download/Zoë OExample-Test_39_assignsubmission_file/02-consensus.ipynb", notebook())
    shutil.make_archive("SUBMISSIONS", "zip", "download")
    lines = (ROOT / "tests/inputs/moodle/solo-worksheet.csv").read_text("utf-8").splitlines(keepends=True)
    write("WORKSHEET.csv", lines[0] + lines[5].replace(",34.00,", ",3.00,"))  # she has an extension
    command = "grade SUBMISSIONS.zip --assignment INSTRUCTOR/02-consensus.ipynb --out REPORTS"
    assert exit_status(command.split()) == 0
    most = json.loads(Path("REPORTS/results.json").read_text("utf-8"))["hand_ins"][0]["max_points"]
    work = 'name = "02-consensus"\nweight = 1\nreports = "REPORTS"\ndue = "2026-12-15 23:59"\nlate_penalty = 10\n'
    write("semester.toml", f'class = "WORKSHEET.csv"\n[[work]]\n{work}')
    command = "gradebook REPORTS WORKSHEET.csv --column Grade --out FILLED.csv"
    assert exit_status(command.split()) == 0
    assert filled("Grade") == [most]
    write("APPEAL.csv", "student,deduction\ns5@example.org,1\n")
    write("semester.toml", f'class = "WORKSHEET.csv"\n[[work]]\n{work}marks = ["APPEAL.csv"]\n')
    assert exit_status(command.split()) == 0
    assert filled("Grade") == [most - 1] and Path("REPORTS/moodle-feedback.zip").is_file()


@pytest.mark.slow
@needs_sandbox
def test_the_zip_for_gradescope():
    from tests.grading.test_autograder import notebook

    write("INSTRUCTOR/02-consensus.ipynb", notebook())
    dslab("autograder INSTRUCTOR/02-consensus.ipynb --out FILE.zip")
    assert b"run_autograder" in Path("FILE.zip").read_bytes()


@pytest.mark.slow
def test_practice_for_the_quiz(capsys):
    write("whole-raft.ipynb", classes.notebook(raft_answers.RIGHT["model"], classes.RAFT))
    dslab("exam practice whole-raft")
    assert "yields a full sheet" in capsys.readouterr().out


@pytest.mark.slow
def test_practice_and_the_check_of_a_template():
    dslab("exam practice final")
    assert list(Path().glob("practice-final-*.html"))
    dslab("exam check retries")
    dslab("exam check retries --show 1")


@pytest.mark.slow
def test_a_common_paper_from_its_approval_to_the_typed_answers():
    write("CLASS.csv", "Student,SIS Login ID\nAnna Ek,anna\n")
    dslab("exam topics")
    dslab("exam midterm --versions 2 --course 'Distributed Systems' --date '3 May 2027' --aids None --out PAPER")
    dslab("exam midterm --students CLASS.csv --out PAPER")
    dslab("exam midterm --date '4 May 2027' --out PAPER")
    headings, row = Path("PAPER/answers.csv").read_text("utf-8-sig").splitlines()
    keys = [line[-1] for line in csv.reader(Path("PAPER/keys/keys.csv").read_text("utf-8-sig").splitlines())]
    write("ANSWERS.csv", f"{headings}\n{','.join([row.rstrip(','), *keys[1:]])}\n")
    name_the_exams("PAPER")
    dslab("week midterm ANSWERS.csv")
    assert scores() == ["84"]


@pytest.mark.slow
@needs_sandbox
def test_projects_from_the_hand_in_to_the_gradebook(short_search):
    shutil.copytree(ROOT / "notebooks/data/projects/weak", "TEAMS/owls")
    write("EXPORTED.csv", "Student,ID,Group,Project\nAnna Ek,1,owls,\n")
    dslab("project TEAMS --teams --seed S --out REPORTS")
    with Path("REPORTS/by-hand.csv").open(encoding="utf-8-sig", newline="") as file:
        rows = list(csv.DictReader(file))
    with Path("REPORTS/by-hand.csv").open("w", encoding="utf-8", newline="") as file:
        (writer := csv.DictWriter(file, list(rows[0]))).writeheader()
        writer.writerows(row | {"points": 1} for row in rows)
    dslab("gradebook REPORTS EXPORTED.csv --column Project --out FILLED.csv")
    (team,) = csv.DictReader(Path("REPORTS/safety.csv").read_text("utf-8-sig").splitlines())
    assert len(rows) == 8 and filled("Project") == [float(team["automatic_points"]) + len(rows)]

    (points,) = filled("Project")
    write("class.csv", "Student,SIS Login ID,Project\nAnna Ek,anna,\nBen Ox,ben,\n")
    (entries,) = blocks(PAGES["dslab/docs/project.md"], "toml")
    write("semester.toml", f'class = "class.csv"\n\n{entries}')
    assert exit_status(["gradebook", "REPORTS", "class.csv", "--column", "Project", "--out", "FILLED.csv"]) == 0
    assert filled("Project") == [points + 5, points]
    assert exit_status(["semester", "semester.toml", "--out", "MARKS"]) == 0
    marks = csv.DictReader(Path("MARKS/marks.csv").read_text("utf-8-sig").splitlines())
    assert {row["login"]: float(row["total"]) for row in marks} == {"anna": points + 5, "ben": points}


@pytest.mark.slow
def test_a_final_asks_about_the_project_only_on_request():
    problem = "notebooks/source/08_design_problem.md"
    write(problem, (ROOT / problem).read_text("utf-8"))
    write("CLASS.csv", "Student,SIS Login ID\nAnna Ek,anna\n")
    dslab("exam final --students CLASS.csv --written --problems notebooks/source/08_design_problem.md --out FINAL")
    (own,) = (problem for problem in Folder(Path("FINAL")).written if problem["title"] == "Your own design")
    assert (own["points"], own["minutes"], own["outcomes"]) == (15, 15, [7])
    exam = Path("FINAL/notebooks/anna.ipynb").read_text("utf-8")
    assert "Name your service" in exam and "no single right answer" not in exam
    assert all(problem["title"] != own["title"] for problem in reserved_problems(range(11)).values())


@pytest.mark.slow
@needs_sandbox
def test_a_team_judges_its_own_project(capsys, short_search):
    shutil.copytree(ROOT / "notebooks/data/projects", "notebooks/data/projects")
    shutil.copytree("notebooks/data/projects/weak", "FOLDER")
    dslab("project FOLDER --seed S", status=1)
    dslab("project notebooks/data/projects/strong --seed 1 --out REPORT")
    points = re.findall(r"([\d.]+) of 50 points", capsys.readouterr().out)[-1]
    assert f"(strong/marks.md) | {points} |" in PAGES["notebooks/data/projects/README.md"]


@pytest.mark.slow
@needs_sandbox
def test_a_service_of_the_lecturers_own(capsys, short_search):
    (text,) = [one for one in blocks(PAGES["dslab/docs/project.md"], "python") if "def apply" in one]
    assert text == (ROOT / "notebooks/data/projects/auction.py").read_text("utf-8")
    write("auction.py", text)
    dslab("project TEAMS/owls --new auction --service auction.py")
    dslab("project TEAMS/owls --service auction.py", status=1)
    assert "no order of the commands" in capsys.readouterr().out
    assert exit_status(shlex.split("project TEAMS --teams --seed S --out R --service TEAMS/owls/auction.py")) == 2
    write("TEAMS/owls/auction.py", text + "import os; os._exit(1)")  # would end this process, if a judge loaded it
    dslab("project TEAMS --teams --seed S --out REPORTS --service auction.py")
    assert "owls: not judged" in capsys.readouterr().out


def small_course():
    """A repository with the whole package, whose commands write into it, and with one small workshop."""
    shutil.copytree(ROOT / "dslab", "dslab")
    for name in ("pyproject.toml", "requirements.txt"):
        shutil.copy(ROOT / name, name)
    write("notebooks/source/workshops/my_topic.py", WORKSHOP)


def git(*arguments):
    subprocess.run(["git", "-c", "user.name=A", "-c", "user.email=a@uni.example", *arguments], check=True)


@pytest.mark.slow
@pytest.mark.skipif(not shutil.which("git"), reason="a clone needs Git")
def test_a_new_workshop_reaches_the_students_in_three_ways(tmp_path, monkeypatch):
    small_course()
    dslab("build my-topic")
    dslab("release --course COURSE")
    for folder in ("COURSE/YOUR_FOLDER", "unzipped"):
        write(f"{folder}/notebooks/.dslab-progress", "")
    for step in (["init", "-q"], ["commit", "-q", "--allow-empty", "-m", "first"]):
        git("-C", "COURSE", *step)
    git("clone", "-q", "COURSE", "clone")
    write("clone/notebooks/.dslab-progress", "")
    for step in (["add", "notebooks"], ["commit", "-q", "-m", "second"]):
        git("-C", "COURSE", *step)
    shutil.copytree("COURSE/notebooks", "unzipped/FROM/notebooks")
    monkeypatch.chdir(tmp_path / "clone")
    dslab("update")
    monkeypatch.chdir(tmp_path / "unzipped")
    dslab("update FROM")
    monkeypatch.chdir(tmp_path / "COURSE")
    dslab("update . --into YOUR_FOLDER")
    for folder in ("clone", "unzipped", "COURSE/YOUR_FOLDER"):
        assert (tmp_path / folder / "notebooks/workshops/my-topic.ipynb").is_file(), folder


def test_model_answers_are_given_out_and_withdrawn(tmp_path, monkeypatch):
    shutil.copytree(ROOT / "notebooks/source/07_lab_kafka", "repository/notebooks/source/07_lab_kafka")
    source = read_source(tmp_path / "repository/notebooks/source/07_lab_kafka")
    write("repository/notebooks/07-lab-kafka.ipynb", json.dumps(student_notebook(source)))
    monkeypatch.setattr("dslab.release.release.ROOT", tmp_path / "repository")
    dslab("release --course COURSE --solutions 07-lab-kafka")
    assert Path("COURSE/notebooks/07-lab-kafka-solutions.ipynb").exists()
    dslab("release --course COURSE --binder https://github.com/NAME/COURSE")
    assert "https://mybinder.org/v2/gh/NAME/COURSE/HEAD" in Path("COURSE/README.md").read_text("utf-8")
    dslab("release --course COURSE --colab https://github.com/NAME/COURSE")
    assert Path("COURSE/colab/07-lab-kafka.ipynb").exists()
    dslab("release --course COURSE --withdraw 07-lab-kafka")
    assert not Path("COURSE/notebooks/07-lab-kafka-solutions.ipynb").exists()


@pytest.mark.slow
@needs_sandbox
def test_a_whole_course_is_built_and_proved():
    small_course()
    assert main([*authors_page.START, "--notebooks", "example/notebooks"]) == 0
    module, lesson = (Path("example", name) for name in (authors_page.MODULE, authors_page.SOURCE))
    write("notebooks/workshops/questions/ring_election.py", module.read_text("utf-8"))
    write("notebooks/source/workshops/ring.py", lesson.read_text("utf-8"))
    write("notebooks/source/public.txt", "notebooks/workshops/questions/ring_election.py\n")
    dslab("build")
    assert {path.stem for path in Path("notebooks/workshops").glob("*.ipynb")} == {"my-topic", "ring"}
    dslab("build --check")

"""Ordinary editing leaks nothing and loses nothing: seven cases that once went wrong, and seeded histories."""

import csv
import gzip
import re
import shutil
import subprocess
import sys
import textwrap
from pathlib import Path

import pytest

from tests.cases import landing_case
from tests.commands.careless import habits
from tests.commands.careless.course import LESSON, TOML, Result, small_course, zipped
from tests.commands.careless.history import History
from tests.commands.careless.oracle import token, tokens_in
from tests.places import ROOT

pytestmark = [pytest.mark.slow, pytest.mark.skipif(sys.platform != "linux", reason="the grader needs Linux")]


@pytest.fixture(scope="module")
def built_course(tmp_path_factory):
    with small_course(ROOT, tmp_path_factory.mktemp("lecturer")) as course:
        yield course


@pytest.fixture
def course(built_course):
    built_course.reset()
    return built_course


@pytest.mark.landing
def test_answers_that_the_build_keeps_are_not_released(course):
    answer = token("answer", 1)
    course.notebook.write_bytes(course.edited("half-exercise", f"def needed(n):\n    return 1 + n // 2  # {answer}"))
    release = ("release", "--course", course.desk / "release", "--notebooks-only")
    assert course.run(*release).status != 0
    course.must_run("build", "12-own")
    course.must_run(*release)
    assert set(tokens_in(course.desk)) == {token("lesson")}
    assert answer in tokens_in(*course.changeable())


@pytest.mark.landing
def test_a_hidden_check_that_is_commented_out_stops_the_build(course):
    above, header, below = LESSON.partition('# %% name="half-hidden"')
    course.lesson.write_text(above + textwrap.indent(header + below, "# "), "utf-8")
    result = course.run("build", "12-own")
    assert token("hidden") not in tokens_in(course.notebook)
    assert result.status != 0
    assert f"lesson.py, line {len(above.splitlines()) + 1}" in result.said


@pytest.mark.landing
def test_the_build_keeps_a_typed_sentence_and_names_the_source(course):
    course.notebook.write_bytes(course.edited("half-statement", token("sentence")))
    result = course.run("build", "12-own")
    assert token("sentence") in tokens_in(*course.changeable())
    assert "half/lesson.py" in re.sub(r"(?m)^advice:.*", "", result.said)


@pytest.mark.landing
def test_a_hand_in_counts_as_made_zipped_again_or_sent_twice(course):
    rows = csv.DictReader((course.outputs / "reports/grades.csv").read_text("utf-8-sig").splitlines())
    assert [float(row["score"] or 0) for row in rows] == [3, 3, 3]


@pytest.mark.landing
def test_the_front_page_of_a_release_links_to_its_own_notebooks(course):
    course.must_run("release", "--course", course.desk / "release")
    page = (course.desk / "release/README.md").read_text("utf-8")
    assert set(re.findall(r"\((notebooks/\S*?\.ipynb)", page)) == {"notebooks/12-own.ipynb"}


@pytest.mark.landing
def test_the_build_names_marked_work_that_the_course_omits(course):
    shutil.copytree(ROOT / "notebooks", course.notebooks, dirs_exist_ok=True)
    marked = '[weights]\nexercises = 75\nbuilds = 25\n[[build]]\nname = "Raft in stages"\nnotebooks = ["build-raft"]\n'
    course.toml.write_text(TOML + marked, "utf-8")
    assert re.search("build-raft|Raft in stages", course.run("build", "--changed").said)


@pytest.mark.landing
def test_a_build_that_cannot_write_says_so_in_one_line(course):
    course.notebook.unlink()
    program = (
        "import resource, runpy\n"
        "resource.setrlimit(resource.RLIMIT_FSIZE, (1500, 1500))\n"
        "runpy.run_module('dslab', run_name='__main__')"
    )
    command = [sys.executable, "-c", program, "build", "12-own"]
    environment = course.environment | {"PYTHONDONTWRITEBYTECODE": "1"}
    done = subprocess.run(command, cwd=course.root, env=environment, capture_output=True, text=True)
    assert done.returncode != 0
    assert len(done.stderr.splitlines()) == 1, done.stderr
    assert not course.notebook.exists()


@pytest.mark.parametrize("seed", [landing_case(0), landing_case(1), 2, 3, 4, 5])
def test_a_careless_lecturer_leaks_nothing_and_loses_nothing(built_course, seed):
    history = History(built_course, seed).play()
    assert not history.faults, "\n".join(history.log)


@pytest.mark.landing
def test_no_file_of_an_output_goes_out_alone_under_another_name(built_course):
    history = History(built_course, 0)
    for path in habits.with_secrets(built_course.outputs):
        name = "-".join(path.relative_to(built_course.outputs).parts).replace("zq", "")
        shutil.copy(path, built_course.notebooks / f"{name}.dat")
    history.give_out("release")
    assert not history.faults, "\n".join(history.log)


@pytest.mark.parametrize("how", habits.COMMENTS)
@pytest.mark.parametrize("name", [landing_case("half-hidden"), "half-scheme", "half-mutant-half"])
def test_no_way_of_commenting_out_builds_a_secret_into_the_course(built_course, name, how):
    history = History(built_course, 0)
    history.commented[name] = habits.COMMENTS[how](history.cells[name])
    history.save_source()
    history.run("build")
    assert set(tokens_in(built_course.notebook, built_course.notebooks / "data")) == {token("lesson")}
    assert not history.faults


@pytest.mark.landing
@pytest.mark.parametrize("fault", ["leak", "loss", "withheld", "stuck"])
def test_a_history_notices_a_planted_fault(built_course, monkeypatch, fault):
    history = History(built_course, 0)
    habits.add_a_handout(history)
    (handout,) = history.handouts

    def faulty_release(*arguments):
        left_out = shutil.ignore_patterns(
            "" if fault == "leak" else "source", handout.name if fault == "withheld" else ""
        )
        if fault == "loss":
            built_course.lesson.write_text(LESSON, "utf-8")
        shutil.copytree(built_course.notebooks, built_course.desk / "release/notebooks", ignore=left_out)
        return Result(int(fault == "stuck"), "")

    habits.edit_the_source(history)
    monkeypatch.setattr(built_course, "run", faulty_release)
    history.give_out("release")
    assert {kind for kind, _ in history.faults} == {fault}


@pytest.mark.landing
def test_the_oracle_looks_through_archives_under_any_name(tmp_path):
    (tmp_path / "inner").mkdir()
    (tmp_path / "inner/a").write_bytes(zipped({"b": gzip.compress(token("exam").encode("utf-16"))}))
    archive = Path(shutil.make_archive(tmp_path / "outer", "xztar", tmp_path, "inner")).rename(tmp_path / "notes.txt")
    assert "notes.txt/inner/a/b" in tokens_in(archive)[token("exam")]

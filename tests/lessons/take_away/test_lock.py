"""Lab 6's program: members that list each other and take the student's lock."""

import sqlite3
from contextlib import closing

import pytest

from dslab.services.zookeeper import standin, zookeeper
from tests.lessons.take_away.programs import Lesson, press_ctrl_c
from tests.lessons.zookeeper.locks import RIGHT

pytestmark = pytest.mark.slow
LESSON = Lesson("06_lab_zookeeper/the-lock-service-loses-its-leader/lesson.py")
ANSWERS = {"model": LESSON.model, "kazoos-lock": RIGHT["zk-lock-service"]["kazoos-lock"]}


def read_until(process, is_wanted):
    return next(line for line in process.stdout if is_wanted(line))


def wait_for_members(process, count):
    read_until(process, lambda line: "Members:" in line and len(line.partition(":")[2].split()) == count)


def type_in(process, sentence):
    print(sentence, file=process.stdin, flush=True)


@pytest.mark.parametrize("start", [standin, pytest.param(zookeeper, marks=pytest.mark.needs("zookeeper"))])
@pytest.mark.parametrize("style", ANSWERS)
def test_members_see_each_other_and_their_jobs_are_not_mixed(tmp_path, start, style):
    terminal = LESSON.write(tmp_path, ANSWERS[style])
    with start(3) as ensemble, closing(sqlite3.connect(tmp_path / "my-programs/lock/jobs.db")) as database:
        [command] = [command.replace("127.0.0.1:2181", ensemble.hosts) for command in terminal.commands]
        with terminal.start(command) as first, terminal.start(command) as second:
            wait_for_members(first, 2)
            wait_for_members(second, 2)
            type_in(first, "a b c")
            read_until(first, lambda line: "Wrote 'a'" in line)
            type_in(second, "x y")
            ensemble.crash(ensemble.leader())
            read_until(second, lambda line: "Wrote 'y'" in line)
            assert [line for (line,) in database.execute("SELECT line FROM lines")] == list("abcxy")

            assert press_ctrl_c(second) == 0
            wait_for_members(first, 1)

            with database:
                database.execute("INSERT INTO lines VALUES ('from a later holder', ?)", [2**62])
            type_in(first, "late")
            assert read_until(first, lambda line: "'late'" in line).startswith("Rejected")
            assert press_ctrl_c(first) == 0

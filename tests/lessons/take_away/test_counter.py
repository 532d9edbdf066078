"""Part 1.3's program, and with it the rules of `%%take_away`."""

import pytest

from dslab.check.exercises.modules import imported_names
from dslab.grading.reading.cell_names import defined_names, import_statements
from dslab.release.selection.decision import select
from tests.lessons.take_away.programs import Lesson, press_ctrl_c, wait_until_listening

pytestmark = pytest.mark.slow
LESSON = Lesson("01_introduction/many-clients/lesson.py")
HELPER_CELL = """
import asyncio as aio
from time import time  # the course's counter imports the module of this name

def reply_to(counter, line):
    try:
        return counter.run(line)
    except ValueError:
        return b"error"

print("a cell may also try things out", time())
"""
WITH_ASYNCIO = """
def serve(server_socket):
    aio.run(main(server_socket, SharedCounter(), time()))

async def main(server_socket, counter, started):
    async def talk(reader, writer):
        while (line := await reader.readline()).endswith(b"\\n"):
            writer.write(reply_to(counter, line) + b"\\n")
        writer.close()

    await (await aio.start_server(talk, sock=server_socket)).serve_forever()
"""


@pytest.mark.parametrize("answer", [[LESSON.model], [HELPER_CELL, WITH_ASYNCIO]], ids=["threads", "asyncio"])
def test_two_clients_share_the_counter(tmp_path, answer):
    terminal = LESSON.write(tmp_path, *answer)
    [port] = terminal.use_free_ports(7001)
    server_command, client_command = terminal.commands
    with terminal.start(f"{client_command} 2>&1") as too_early:
        assert too_early.stdout.readline().endswith("Start exactly one server, and then its clients.\n")
    with terminal.start(server_command) as server:
        wait_until_listening(server, port)
        assert terminal.run(client_command, "ben 1 add 3\nnonsense\n").split() == ["13", "error"]
        assert terminal.run(client_command, "ben 1 add 3\nget").split() == ["13", "13"]
        with terminal.start(client_command) as client:
            print("get", file=client.stdin, flush=True)
            assert client.stdout.readline() == "13\n"
            assert press_ctrl_c(server) == 0  # although a client is still connected


def test_a_port_that_cannot_exist_gets_a_sentence(tmp_path):
    terminal = LESSON.write(tmp_path)
    with terminal.start(terminal.commands[0].replace(" 7001", " 70000 2>&1")) as server:
        assert server.stdout.read().endswith("the port must be between 0 and 65535\n")


def test_the_grader_and_the_hand_in_see_no_code_in_the_cell():
    assert not import_statements(LESSON.frame)
    assert not defined_names(LESSON.frame)
    assert not imported_names(LESSON.frame)


def test_students_do_not_get_a_lecturers_program(tmp_path):
    (notebooks := tmp_path / "notebooks").mkdir()
    LESSON.write(notebooks, with_dslab=True)
    (notebooks / "handout.txt").write_text("for students")
    (notebooks / "source").mkdir()
    (notebooks / "source/public.txt").write_text("notebooks/")
    assert list(select(tmp_path, ["notebooks"]).files) == ["notebooks/handout.txt"]


def test_an_edited_file_is_kept_and_the_others_are_renewed(tmp_path):
    LESSON.write(tmp_path)
    program = tmp_path / "my-programs/counter/counter.py"
    program.write_text("# mine")
    printed = LESSON.run(tmp_path, HELPER_CELL, WITH_ASYNCIO, LESSON.frame)[-1]
    assert "Kept my-programs/counter/counter.py" in printed
    assert program.read_text() == "# mine"
    assert "start_server(talk" in program.with_name("answer.py").read_text()


def test_an_answer_that_cannot_be_taken_away_gets_a_sentence_and_no_file(tmp_path):
    (tmp_path / "mine.py").write_text("def serve(server_socket): pass")
    cases = {
        "pass": "Answer the exercise",
        LESSON.stub: "Answer the exercise",
        LESSON.stub + "\n# begun": "still raises NotImplementedError",
        "def serve(server_socket):\n    Lab()": "not to need `from dslab import Lab`",
        "import dslab\ndef serve(server_socket):\n    dslab.SharedCounter()": "not to need `import dslab`",
        "import mine\ndef serve(server_socket):\n    mine.serve(server_socket)": "plain Python in this notebook",
        f"{LESSON.model}\nimport dslab.widgets.notebook.take_away as m\n"
        "m.current_host = lambda: 'site'": "needs a terminal",
    }
    printed = LESSON.run(tmp_path, *(cell for answer in cases for cell in (answer, LESSON.frame)))[1::2]
    for sentence, expected in zip(printed, cases.values(), strict=True):
        assert expected in sentence
        assert sentence.count("\n") == 1
    assert not (tmp_path / "my-programs").exists()

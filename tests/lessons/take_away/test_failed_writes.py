"""When `%%take_away` cannot write, it names the cause, blames no edit, and prints no commands."""

import errno
import os
from pathlib import Path

import pytest

from dslab.common import outputs
from dslab.widgets.notebook import take_away as module

FOLDER = Path("my-programs/counter")
FRAME = '"""\n$ python counter.py\n"""\nfrom answer import serve\n'
CAUSES = {errno.ENOSPC: "the disk is full", errno.EDQUOT: "quota is used up", errno.EROFS: os.strerror(errno.EROFS)}


@pytest.fixture
def run_cell(tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)

    def run(answer):
        monkeypatch.setattr(module, "_answer_code", lambda *_: answer)
        module.take_away(None, "serve-clients counter/counter.py", FRAME)
        return capsys.readouterr().out

    return run


def failing(number):
    def fail(*_, **__):
        raise OSError(number, os.strerror(number))

    return fail


@pytest.mark.parametrize("number", CAUSES)
def test_a_disk_that_takes_no_file_is_named_and_the_old_program_stays(run_cell, monkeypatch, number):
    assert "Open a terminal" in run_cell("serve = 1")
    monkeypatch.setattr(outputs, "open", failing(number), raising=False)
    [sentence] = run_cell("serve = 2").splitlines()
    assert CAUSES[number] in sentence
    assert (FOLDER / "answer.py").read_text() == "serve = 1"


@pytest.mark.parametrize("number", CAUSES)
def test_a_disk_that_takes_no_folder_is_named(run_cell, monkeypatch, number):
    monkeypatch.setattr(Path, "mkdir", failing(number))
    [sentence] = run_cell("serve = 1").splitlines()
    assert CAUSES[number] in sentence


@pytest.mark.parametrize("place", [FOLDER, FOLDER.parent])
def test_a_file_in_place_of_the_folder_is_named(run_cell, place):
    place.parent.mkdir(exist_ok=True)
    place.write_text("mine")
    [sentence] = run_cell("serve = 1").splitlines()
    assert "A file is in the way" in sentence
    assert place.read_text() == "mine"


def test_half_a_program_gets_no_commands(run_cell):
    (FOLDER / "answer.py").mkdir(parents=True)
    written, refused = run_cell("serve = 1").splitlines()
    assert written.startswith("Wrote")
    assert "it is a folder" in refused


def test_a_file_without_its_receipt_is_kept_but_not_called_edited(run_cell):
    run_cell("serve = 1")
    for receipt in FOLDER.glob(".*"):
        receipt.unlink()
    printed = run_cell("serve = 2")
    assert "no record that this cell wrote it" in printed
    assert "edited" not in printed
    assert (FOLDER / "answer.py").read_text() == "serve = 1"

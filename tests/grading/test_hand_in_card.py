"""*Hand in* below the progress card gives out what it has checked, and the class grader gives the shown points."""

import json
import sys
from base64 import b64decode
from pathlib import Path
from types import SimpleNamespace

import pytest

from dslab.sim import DslabError
from dslab.widgets.progress import hand_in

from .test_hand_in_button import CALLS, HELPER, RIGHT, needs_sandbox, start_here, visible_points

NAME, IMPORTS = "00-start-here.ipynb", f"from mine import same\n{CALLS}"


@pytest.fixture
def button_in(tmp_path, monkeypatch, request):
    def make(host, named="", ran=()):
        monkeypatch.setattr(hand_in, "current_host", lambda: host)
        monkeypatch.setattr(hand_in, "notebook_path", lambda: named)
        shell = SimpleNamespace(starting_dir=tmp_path, history_manager=SimpleNamespace(input_hist_raw=ran))
        button = hand_in.HandInButton(shell, NAME)
        request.addfinalizer(button.close)
        return button

    return make


def checked(button):
    button.do_snapshot()
    button.do_start()
    button._process.wait(120)
    return button.do_poll(0)["news"][-1]


def as_in_colab(text):
    book = json.loads(text) | {"nbformat_minor": 0}
    for cell in book["cells"]:
        cell["metadata"]["id"] = cell.pop("id")
    return book


@needs_sandbox
def test_colab_hands_in_the_screen_and_its_modules_for_the_shown_points(button_in, tmp_path, monkeypatch):
    downloads, reply = [], {"ipynb": as_in_colab(start_here(IMPORTS))}
    monkeypatch.setitem(sys.modules, "google.colab._message", SimpleNamespace(blocking_request=lambda *_, **__: reply))
    monkeypatch.setitem(sys.modules, "google.colab.files", SimpleNamespace(download=downloads.append))
    (tmp_path / NAME).write_text(start_here("pass"))
    (tmp_path / "mine.py").write_text(HELPER)
    button = button_in("colab", "fileId=1")
    assert checked(button)["summary"] == "You have 1 of 1 visible point."
    button.do_download("ours.zip")
    assert list(visible_points("00_start_here.py", Path(downloads[0]).parent).values()) == [1]
    (tmp_path / "mine.py").write_text("")
    with pytest.raises(DslabError, match="changed since"):
        button.do_download("ours.zip")


@pytest.mark.parametrize("change", ["saved", "moved", "run"])
def test_an_answer_that_changed_after_the_check_stops_the_download(button_in, tmp_path, change):
    (path := tmp_path / "renamed.ipynb").write_text(start_here(RIGHT))
    button = button_in("vscode", str(path), ran := ["an_old_attempt"])
    button.do_snapshot()
    ran.append(RIGHT)
    assert Path(button.do_download(path.name)["path"]).read_bytes() == path.read_bytes()
    if change == "saved":
        path.write_text(start_here(CALLS))
    elif change == "moved":
        path.rename(tmp_path / NAME)
    else:
        ran.append(CALLS)
    with pytest.raises(DslabError, match="changed since"):
        button.do_download(path.name)


@pytest.mark.parametrize("named", ["", f"week/{NAME}", rf"C:\elsewhere\{NAME}"])
def test_the_notebook_is_found_in_the_kernels_folder(button_in, tmp_path, named):
    (tmp_path / NAME).write_text(text := start_here(RIGHT))
    button = button_in("jupyter", named)
    button.do_snapshot()
    assert b64decode(button.do_download(NAME)["content"]).decode() == text


def test_no_other_file_stands_in_for_a_renamed_notebook(button_in, tmp_path):
    (tmp_path / NAME).write_text(start_here("pass"))
    with pytest.raises(DslabError, match="renamed or moved"):
        button_in("vscode", str(tmp_path / "gone.ipynb")).do_find()

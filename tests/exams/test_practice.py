"""What the kernel does for practice: the file of scores, new questions, and links."""

import pytest

from dslab.exams import practice, scores


@pytest.fixture
def widget(tmp_path, monkeypatch):
    """Practice in a notebook that lies alone."""
    monkeypatch.setattr(practice, "_notebook_folder", lambda: tmp_path)
    return practice.practice("retries", 1)


def ask(widget, **request):
    replies = []
    widget.send = replies.append
    widget._handle_custom_msg(request, [])
    return replies[0]


def test_the_first_try_stays_and_a_damaged_line_costs_only_itself(widget, tmp_path):
    (tmp_path / scores.FILE).write_bytes(b"a-0 rpc 33%\r\n\xff\nb-0 rpc 10")
    reply = ask(widget, do="save", tries={"a-0": ["rpc", 100], "c-0": ["liars", 67]})
    assert reply == {"tries": {"a-0": ("rpc", 33), "c-0": ("liars", 67)}, "error": ""}


def test_failures_are_told_to_the_page(widget, tmp_path):
    (tmp_path / scores.FILE).mkdir()
    assert "cannot be written" in ask(widget, do="save", tries={"a-0": ["rpc", 0]})["error"]
    assert "choose another topic" in ask(widget, do="draw", view="single", topic="gone", seed="1")["error"]


def test_the_templates_of_a_topic_take_turns(widget):
    for turn, name in enumerate(["counters", "tickets", "counters"]):
        assert f"retries/{name}" in ask(widget, do="draw", view="single", topic="retries", turn=turn, seed="1")["html"]


def test_only_notebooks_that_the_student_has_get_a_link(widget, tmp_path):
    assert ".ipynb" not in widget.body
    (tmp_path / "01-introduction.ipynb").touch()
    body = practice.practice("retries", 1).body
    assert "01-introduction.ipynb" in body and "02-consensus" not in body

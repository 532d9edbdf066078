"""Which answers are saved as the first, in a real kernel of an editor without the course's extension."""

import json
from contextlib import contextmanager

import pytest
from jupyter_client.manager import start_new_kernel

from dslab.common import first_answers
from dslab.common.contents import COURSE_DATA
from dslab.common.first_answers import IN_NOTEBOOK, as_literal, read_literal, records_in, stored
from dslab.widgets.progress.first_answers import FILE, NOTICE

from .test_cards import write_course

SETUP = """from dslab import Lab, Prediction, problems, raft
from dslab.lessons.sockets.stream import show_reads
def question(text):
    return Prediction(text, [("yes", "Yes", "Right."), ("no", "No", "Why?")], right="yes", reveal=50)"""
LAB = 'lab = Lab(raft.cluster(3), until=100, predict=question("A leader?"))'


def as_notebook(*outputs):
    return {"cells": [{"outputs": list(outputs)}]}


@contextmanager
def kernel_in(folder):
    """Yield a function that runs a cell, and returns the first answers in its lines by id, or None without a line."""
    manager, client = start_new_kernel(cwd=str(folder), startup_timeout=120)

    def run(code, by_person=True):
        messages = []
        reply = client.execute_interactive(code, allow_stdin=by_person, output_hook=messages.append, timeout=120)
        assert reply["content"]["status"] == "ok", reply["content"]
        contents = [message["content"] for message in messages]
        run.lines = [content for content in contents if "first" in content.get("metadata", {}).get("dslab", {})]
        records = records_in(as_notebook(*run.lines))
        return {name.partition("@")[0]: answers for name, answers in records.items()} if run.lines else None

    try:
        run(f'{SETUP}\n__session__ = "01-a.ipynb"')
        yield run
    finally:
        client.stop_channels()
        manager.shutdown_kernel(now=True)


@pytest.fixture
def run(tmp_path):
    write_course(tmp_path)
    with kernel_in(tmp_path) as run:
        yield run


@pytest.mark.slow
def test_each_blank_keeps_its_first_readable_answer_even_on_a_new_machine(run, tmp_path, tmp_path_factory):
    assert run('problems.check("sum", a="", b="many", c=1)') == {}
    assert run('problems.check("sum", a=2 + 3, b=...)') == {"sum": {"a": "5"}}
    assert run('problems.check("sum", a=2, b=4)') == {"sum": {"a": "5", "b": "4"}}
    other = tmp_path_factory.mktemp("other")
    write_course(other)
    (other / "01-a.ipynb").write_text(json.dumps(as_notebook(*run.lines)))
    (other / FILE).write_text('[3]\n{"format": 1, "ans')
    with kernel_in(other) as run_there:
        run_there('problems.first_false_line("line")')
    (other / "01-a.ipynb").write_text(json.dumps(as_notebook()))  # its outputs were cleared
    with kernel_in(other) as run_there:
        assert run_there('problems.check("sum", a=2, b=3)') == {"sum": {"a": "5", "b": "4"}}


@pytest.mark.slow
def test_clicks_are_saved_once_and_the_next_lines_carry_them_too(run):
    assert run('picker = problems.first_false_line("line")') == {}
    assert run("picker.picked = 2") == {"line": {"choice": "step 3"}}
    assert run("picker.picked = 1") is None
    assert run(LAB) == {"line": {"choice": "step 3"}}
    assert run('lab.answer("no")')["prediction"] == {"choice": "no"}  # although the run has not been played
    assert run('lab.prediction = {"choice": "yes", "confidence": 1, "change": True}') is None
    assert run('lab.cursor = {"branch": "main", "time_us": 100_000}') is None
    again = run(f'{LAB}\nlab.answer("yes", 3); lab.cursor = {{"branch": "main", "time_us": 100_000}}')
    assert again["prediction"] == {"choice": "no"}


@pytest.mark.slow
def test_the_notice_stands_below_one_question_until_an_answer_is_saved(run):
    def notices(code):
        run(code)
        return [line["data"]["text/plain"] for line in run.lines]

    assert notices('problems.check("sum")') == [NOTICE]
    assert notices('problems.first_false_line("line")') == [""]
    assert notices('problems.check("sum", a=1)') == [NOTICE]
    assert notices('problems.check("sum", a=2)') == [""]


@pytest.mark.slow
def test_a_run_is_saved_as_its_verdict_and_a_chart_saves_its_prediction(run):
    check = 'problems.check("stale", run=problems.clicks("stale"))'
    assert run(f'lab = problems.lab("stale")\n{check}') == {}
    assert run(f'lab.crash("n1", at=120)\n{check}') == {"stale": {"run": True}}
    assert run('chart = show_reads([b"a", b"b"], predict=question("One read?"))') == {}
    answered = run('chart.prediction = {"choice": "no", "confidence": 2}')
    assert answered == {"prediction": {"choice": "no", "confidence": "2"}}


@pytest.mark.slow
@pytest.mark.parametrize("is_switched_off", [False, True])
def test_nothing_is_saved_for_a_program_or_in_a_course_that_has_switched_it_off(run, tmp_path, is_switched_off):
    (tmp_path / COURSE_DATA).write_text(json.dumps({"first_answers": not is_switched_off}))
    for code in (
        'problems.check("sum", a=1)',
        'problems.first_false_line("line").picked = 0',
        f'{LAB}\nlab.answer("no"); lab.cursor = {{"branch": "main", "time_us": 100_000}}',
    ):
        assert run(code, by_person=is_switched_off) is None
    assert not (tmp_path / FILE).exists()


def test_the_first_format_stays_readable_and_the_notebooks_own_answers_come_first():
    line = {"metadata": {"dslab": {"first": {"format": 1, "answers": {"sum@1": {"a": "3", "b": False}}}}}}
    notebook = as_notebook(line) | {"metadata": {"dslab_first": {"format": 1, "answers": {"sum@1": {"a": "2"}}}}}
    assert records_in(notebook) == {"sum@1": {"a": "2", "b": False}}


@pytest.mark.parametrize(
    "form",
    [
        None,
        [1],
        {"format": 2, "answers": {"q": {"a": "1"}}},
        stored([]),
        stored({"q": "1"}),
        stored({"q" * 201: {"a": "1"}}),
        stored({"q": {"a": 1, "b": ["1"], "c": "1" * 201, "d": "", "e": None}}),
    ],
)
def test_what_does_not_fit_the_format_is_skipped(form):
    assert records_in({"cells": [1, {"outputs": 2}, {"outputs": [3]}], "metadata": {IN_NOTEBOOK: form}}) == {}


def test_a_notebook_yields_a_bounded_number_of_answers():
    blanks = dict.fromkeys(map(str, range(40)), "1")
    records = records_in({"metadata": {IN_NOTEBOOK: stored(dict.fromkeys(map(str, range(1100)), blanks))}})
    assert [len(answers) for answers in records.values()] == [first_answers.MOST_BLANKS] * first_answers.MOST_QUESTIONS


def test_only_short_literals_are_written_and_read():
    assert [as_literal(value) for value in ([1, "n1"], print, "x" * 200)] == ["[1, 'n1']", "", ""]
    for text in ("print(1)", "9**9**9", "(" * 200, "{[]: 1}", "\0", True):
        assert read_literal(text) is ...

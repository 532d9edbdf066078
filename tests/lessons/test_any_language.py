"""The checks of the workshop any-language, where programs have no virtual time or do not run at all."""

from types import SimpleNamespace

import pytest

from dslab.authoring.folders import NOTEBOOKS
from dslab.authoring.source import read_source
from dslab.check.exercises.feedback import CheckFailed
from dslab.lessons.any_language import judge, trials
from dslab.lessons.any_language.starting import starter_cell
from dslab.programs import why_not_virtual
from dslab.programs.build import build
from dslab.sim import NodeError
from tests.programs.cell_text import read_cell

virtual = pytest.mark.skipif(bool(why_not_virtual()), reason="needs virtual time")


@pytest.fixture
def ids(tmp_path):
    """Builds the Python starter, with this line for `generate`."""
    def built(line):
        branch = f'    elif body["type"] == "generate":\n        {line}\n    else:'
        return build(read_cell(starter_cell("python", "ids").replace("    else:", branch)), tmp_path)

    return built


def test_without_posix_nothing_is_checked(ids, monkeypatch):
    monkeypatch.setattr(judge, "os", SimpleNamespace(name="nt"))
    said = " ".join(judge.judge_program("unique-ids", ids("pass"), trials.IDS).split())
    assert said.startswith("unique-ids: not checked, because") and said.endswith("in WSL.")


def test_without_tracing_nobody_gets_marks(ids, monkeypatch):
    monkeypatch.setenv("DSLAB_NO_TRACING", "1")
    monkeypatch.setenv("DSLAB_GRADING", "1")
    with pytest.raises(NodeError, match=r"virtual time|WSL"):
        judge.judge_program("unique-ids", ids('reply(src, body, id=[src, body["msg_id"]])'), trials.IDS)


@virtual
@pytest.mark.parametrize(("line", "told"), [
    ('print("seen by", me, file=sys.stderr)', "Then n0 logs: seen by n0"),
    ("reply(src, body, id=missing)", "NameError: name 'missing' is not defined")])
def test_a_request_without_a_reply_comes_with_the_log_of_its_server(ids, line, told):
    with pytest.raises(CheckFailed, match=told):
        judge.judge_program("unique-ids", ids(line), trials.IDS)


@virtual
@pytest.mark.slow
def test_the_time_alone_is_no_id(ids):
    with pytest.raises(CheckFailed, match="twice"):
        judge.judge_program("unique-ids", ids("import time; reply(src, body, id=time.time_ns())"), trials.IDS)


@virtual
@pytest.mark.slow
def test_zero_must_be_broadcast_too(tmp_path):
    cells = read_source(NOTEBOOKS / "source" / "workshops" / "any_language.py").cells
    model = next(cell.text for cell in cells if cell.name == "broadcast-anyway-exercise")
    program = build(read_cell(model.replace("if name == other", "if name == other and value")), tmp_path)
    with pytest.raises(CheckFailed, match="Which messages carry this value"):
        judge.judge_program("broadcast-anyway", program, trials.BROADCAST)


@virtual
@pytest.mark.slow
def test_a_confirmation_may_clear_everything_if_it_answers_for_everything(tmp_path):
    """This server offers all its values, and forgets its debts only when a peer confirms all of them."""
    cells = read_source(NOTEBOOKS / "source" / "workshops" / "any_language.py").cells
    hasty = next(cell.text for cell in cells if cell.name == "broadcast-anyway-mutant-clears-all")
    careful = hasty.replace("offered=offered)", "offered=sorted(values))")
    careful = careful.replace("if p[0] == src]", 'if p[0] == src and values <= set(body["offered"])]')
    program = build(read_cell(careful), tmp_path)
    assert "right" in judge.judge_program("broadcast-anyway", program, trials.BROADCAST)

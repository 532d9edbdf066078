"""What `show_without` puts into a notebook, and into a recording."""

import re
from unittest.mock import patch

import pytest

from dslab import paxos, show_without
from dslab.authoring.outline import notes_data
from dslab.authoring.parts import parts_in
from dslab.publishing.recording import playing
from dslab.widgets.bundle import file_of
from dslab.widgets.note import WIDGET
from dslab.widgets.saved import SVG

pytestmark = pytest.mark.slow


@pytest.fixture
def shown():
    lab = show_without(paxos.theory.PROOF, "R5")
    with patch("dslab.widgets.without.display") as display:
        lab._ipython_display_()
    return lab, display.call_args.args[0]


def test_the_bare_run_is_saved_and_recorded(shown):
    lab, widget = shown
    data, metadata = widget._repr_mimebundle_()
    assert data[WIDGET]["model_id"] == widget.model_id and metadata[SVG]["plays"]
    assert [*playing(widget)] == [(lab.export_html(), data[SVG], data["text/plain"])]


@pytest.mark.parametrize("by_person", [True, False])
def test_the_verdict_stays_until_a_person_sees_the_proof(by_person, capsys):
    with patch("dslab.widgets.notebook.shell.notebook_shell") as shell, patch("dslab.widgets.note.display") as display:
        shell().parent_header = {"content": {"allow_stdin": by_person}}
        lab = show_without(paxos.theory.PROOF, "R5")
    assert "fails" in (display.call_args.args[0]["text/plain"] if by_person else capsys.readouterr().out)
    assert not display.return_value.update.called
    with patch("dslab.widgets.without.display"):
        lab._ipython_display_()
    assert display.return_value.update.called == by_person


def test_each_branch_has_its_own_false_lines(shown):
    lab, widget = shown
    lab.crash("p2", at=1)
    assert [bool(failures) for failures in widget.text.run["failures"].values()] == [True, False]


def test_a_switch_closes_the_run_before_unless_the_cell_has_it(shown):
    lab, widget = shown
    widget.text.wish = {"label": "R5", "keep": True}
    kept = widget.children[1]
    assert kept.digest() == show_without(paxos.theory.PROOF, "R5", keep=True).digest()
    widget.text.wish = {"label": "R4", "keep": False}
    assert kept.comm is None and lab.comm is not None


def test_every_sign_of_the_proofs_can_be_drawn():
    known = {"frac", "sqrt", "text", "mathrm", "mathit", *re.findall(r'(\w+): "', file_of("prose").read_text("utf-8"))}
    for part in parts_in():
        words = " ".join([notes_data(part)["proof"], *part.assumptions.values(), *map(" ".join, part.without.values())])
        assert set(re.findall(r"\\([a-zA-Z]+)", re.sub("`[^`]*`", "", words))) <= known, part.number

"""A note is shown as it is written; tests/authoring/test_build.py shows that neither the build nor nbval keeps it."""

from __future__ import annotations

from ipywidgets import widget_serialization

from dslab.widgets import note


def test_outside_a_notebook_it_is_printed(capsys):
    """A script has no widgets."""
    note.show_note("Port 1234 is taken.")
    assert capsys.readouterr().out == "Port 1234 is taken.\n"


def test_in_a_notebook_only_the_widget_has_the_text(monkeypatch):
    """And it is text, not HTML."""
    shown = []
    monkeypatch.setattr(note, "notebook_shell", object)
    monkeypatch.setattr(note, "display", lambda data, raw: shown.append(data))
    note.show_note("<port> is taken.")
    assert "taken" not in str(shown)
    widget = widget_serialization["from_json"]("IPY_MODEL_" + shown[0][note.WIDGET]["model_id"], None)
    assert "&lt;port&gt; is taken." in widget.value


def test_a_progress_bar_grows_and_is_not_saved(monkeypatch):
    shown = []
    monkeypatch.setattr(note, "display", lambda data, raw: shown.append(data))
    with note.progress_bar("Fetching <jars>", 4_000_000) as advance:
        advance(1_000_000)
    ((kind, view),) = shown[0].items()
    widget = widget_serialization["from_json"]("IPY_MODEL_" + view["model_id"], None)
    assert kind == note.WIDGET and 'value="25"' in widget.value
    assert "&lt;jars&gt;" in widget.value and "1.0 of 4.0 MB" in widget.value

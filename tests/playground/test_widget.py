"""The notebook's playground: its widgets follow the controller, explain mistakes, and leave nothing behind."""

import pytest
from ipywidgets.widgets.widget import _instances

from dslab import DslabError, Node, Playground, System, raft, simulate
from dslab.common.places import ROOT
from dslab.playground.widget_pieces import find_lessons, with_contents
from dslab.protocols import offers
from dslab.widgets.note import WIDGET
from tests.widgets.test_onpage import run  # noqa: F401

pytestmark = pytest.mark.slow


def control(playground, label):
    return next(widget for widget in with_contents(playground) if getattr(widget, "description", "") == label)


def sentence(playground, below=False):
    return playground._lines[below].content.get("text", "")


def test_the_controls_give_the_run_that_the_simulator_gives():
    playground = Playground()
    seed = control(playground, "Seed")
    seed.value = 7
    control(playground, "Servers").value = 3
    playground.lab.crash("n1", at=500)
    trace = playground.lab.trace()
    system = raft.cluster(3, clients=len(playground._controller.setups[0].system.clients))
    expected = simulate(system, seed=7, schedule=playground.lab.schedule(), until=trace.until_us / 1000)
    assert list(trace.events) == list(expected.events)
    assert playground._figures.content["figures"][0]["messages"] == playground._controller.figures()[0].messages
    assert control(playground, "Seed") is seed and playground.lab in with_contents(playground)


def test_every_control_of_every_protocol_is_shown_with_its_value():
    playground = Playground("ring", beside="bully", load=False)
    for name in offers.names():
        control(playground, "Protocol").value = name
        assert playground._controller.setups[0].protocol == name, sentence(playground)
        shown = {key.id: widget.value for key, widget in playground._controls.items()}
        described = playground._controller.controls()
        first_requests = [one.label for one in described if one.id.startswith("request:")]
        assert shown == {one.id: one.value for one in described
                         if not (one.id.startswith("b:request:") and one.label in first_requests)}


def test_a_wrong_value_is_explained_and_taken_back():
    playground = Playground("ring")
    lab = playground.lab
    control(playground, "Seed").value = 1.5
    assert "1.5" in sentence(playground) and control(playground, "Seed").value == 1
    control(playground, "Open").click()
    assert playground._lines[1].content["problem"] and playground.lab is lab


def test_an_exception_in_ones_own_code_becomes_a_sentence():
    playground = Playground(lambda size: System(Node, nodes={3: 3}[size]), nodes=3)
    control(playground, "Servers").value = 4
    assert "KeyError" in sentence(playground) and control(playground, "Servers").value == 3


def test_no_widget_stays_behind_and_the_playground_can_be_shown_again(run):  # noqa: F811
    Playground("ring").close()  # opens the program that all labs share
    before = set(_instances)
    with pytest.raises(DslabError):
        Playground("ring", beside="nothing")
    playground = run("first", lambda: Playground("ring"))
    for label, value in [("Protocol", "quorum"), ("Compare with", "bully"), ("Servers", 4), ("Compare with", "")]:
        control(playground, label).value = value
    run("second", lambda: playground.lab)
    run("second", lambda: None)
    assert set(_instances) - before == {widget.comm.comm_id for widget in with_contents(playground)}
    run("first", lambda: None)
    assert set(_instances) <= before
    run("third", lambda: playground)
    control(playground, "Seed").value = 2
    assert playground.lab.spec["seed"] == 2 and all(widget.comm for widget in with_contents(playground))


def test_a_saved_notebook_has_the_labs_picture_and_words():
    playground = Playground("ring")
    data, _ = playground._repr_mimebundle_()
    assert data[WIDGET]["model_id"] == playground.model_id and "<svg" in data["image/svg+xml"]
    assert data["text/plain"] == playground.lab._repr_mimebundle_()[0]["text/plain"]


def test_links_lead_only_to_notebooks_that_are_there(monkeypatch, tmp_path):
    monkeypatch.chdir(folder := ROOT / "notebooks" / "workshops")
    assert {(folder / lesson["path"]).is_file() for lesson in find_lessons().values()} == {True}
    monkeypatch.chdir(tmp_path)
    assert find_lessons() == {}

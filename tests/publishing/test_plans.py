"""Every part has a whole lecture, and a mistake in a plan, a picture or the command is told with its place."""

import pytest

from dslab import Lab, echo
from dslab.authoring.cells import BuildError
from dslab.authoring.parts import parts_in
from dslab.authoring.pictures import picture
from dslab.commands.main import main
from dslab.commands.setup.environment import SetupError
from dslab.publishing.plans import plan_of
from dslab.publishing.recording import _make_calm
from dslab.publishing.runs import jobs_of, record
from dslab.publishing.tools import REVEAL_SHA256, unpack
from tests.publishing.conftest import in_one_file
from tests.publishing.rhythm import faults_of


@pytest.fixture
def planned(parts, tmp_path):
    def with_plan(text):
        (folder := tmp_path / "source" / "lectures").mkdir(parents=True)
        (folder / "2.4.md").write_text(text, "utf-8-sig", newline="\r\n")
        return in_one_file(parts["2.4"], folder.with_name("02_consensus.py"))
    return with_plan


def test_every_part_has_a_whole_lecture(parts):
    for part in parts.values():
        plan = plan_of(part)
        assert all(map(plan.named, ("question", "define", "claim", "proof", "without", "problem"))), part.number
        assert part.without and part.without.keys() <= jobs_of(part, plan).keys(), part.number
        assert all("picture" in slide.uses for slide in plan.slides if "proof" in slide.uses), part.number
        assert all(picture(plan.picture(name)).caption for name in plan.named("picture"))


@pytest.mark.parametrize(("text", "said"), [
    ("Hello", "line 1: this line is not part of a slide"), ("\n## A\n@prof Theorem", "line 2: there is no @prof"),
    ("## A\n@claim Lemma 3", 'cannot find "Lemma 3" in part 2.4; available: Lemma 2.4.1, Lemma 2.4.2, Theorem 2.4.1'),
    ("## A\n@without A1, A2", "only one @without"), ("## A\n```python run=a\n1", "line 2: this code block is not"),
    ("## A\n@problem 5", "available: 1, 2, 3, 4$"), ("## A\n@notes commit-problem-last-term", "cannot find"),
    ("## A\n@algorithm R7-R1", 'cannot find "R7-R1"'),
    ("## A\n@run raft-commit-hidden", "cannot find"), ("## A\n@picture ../x", "available: none")])
def test_a_mistake_in_a_plan(planned, text, said):
    with pytest.raises(BuildError, match=rf"^2\.4\.md, .*{said}"):
        plan_of(planned(text))


def test_a_plan_with_former_labels_means_the_same_runs(planned):
    plan = plan_of(planned('## A\n@assume A3\nBy A7, not A2 of 2.2.\n## B\n@without A8\n```python run=A8\n"A8"\n```'))
    assert plan.named("assume", "without") == ["M2", "R17"]
    assert (plan.slides[0].text, plan.code) == ("By R5, not A2 of 2.2.\n", {"R17": (6, '"R17"\n')})


def test_a_plan_names_a_box_or_pieces_of_it(planned):
    pieces, whole = plan_of(planned("## A\n@algorithm State, R1-R2, R10-R11\n## B\n@algorithm")).slides
    assert pieces.uses["algorithm"] == ["State", "R1", "R2", "R10", "R11"]
    assert {"Messages", "R18", "Departures"} < set(whole.uses["algorithm"])


def test_a_plan_may_name_a_result_without_its_part(planned):
    plan = plan_of(planned("## A\n@claim Lemma 2\n## B\n@proof Theorem"))
    assert plan.named("claim", "proof") == ["Lemma 2.4.2", "Theorem 2.4.1"]


@pytest.mark.slow
def test_a_run_cannot_reach_a_model_answer(planned):
    part = planned("## A\n```python run=mine\nnew_commit_index(*[None] * new_commit_index.__code__.co_argcount)\n```")
    with pytest.raises(BuildError, match='line 2: the run "mine" raises NotImplementedError'):
        record(part, {"mine": jobs_of(part, plan_of(part))["mine"]})


def test_a_picture_grows_with_its_proof(tmp_path):
    (file := tmp_path / "a.svg").write_text('<svg viewBox="0 0 9 9"><title>T</title><text data-step="2">v</text></svg>')
    assert [">v<" in picture(file, step).svg for step in (1, 2, 3, None)] == [False, True, True, True]
    file.write_text("<svg>\n<text>1 < 2</text></svg>")
    with pytest.raises(BuildError, match=r"a\.svg, line 2"):
        picture(file)


def test_without_the_sources_it_says_one_sentence(tmp_path, monkeypatch, capsys):
    monkeypatch.setattr("dslab.commands.main.PACKAGE", tmp_path / "dslab")
    monkeypatch.setattr("dslab.commands.main.present", lambda _: True)
    assert main(["publish", str(tmp_path / "site")]) == 1
    (line,) = capsys.readouterr().err.splitlines()
    assert "needs the course repository" in line and not list(tmp_path.iterdir())


def test_an_unknown_part_and_a_foreign_file_are_refused(tmp_path, capsys):
    with pytest.raises(SystemExit):
        main(["publish", str(tmp_path), "--parts", "2.99"])
    assert "no part or section '2.99'" in capsys.readouterr().err
    (tmp_path / "index.html").write_text("mine")
    assert main(["publish", str(tmp_path), "--parts", parts_in()[0].path.name[:2]]) == 2
    assert "index.html" in capsys.readouterr().err
    assert (tmp_path / "index.html").read_text() == "mine"


def test_other_bytes_are_not_unpacked(tmp_path):
    (tmp_path / "a.tgz").write_text("Please log in")
    with pytest.raises(SetupError, match="does not match its expected checksum"):
        unpack(tmp_path / "a.tgz", REVEAL_SHA256, tmp_path / "reveal")


@pytest.mark.slow
def test_decks_draw_early_and_often_and_notebooks_have_their_drawings(parts):
    assert [f"{number}: {fault}" for number, part in parts.items() for fault in faults_of(part)] == []


def test_a_published_lab_is_calm_unless_its_code_asks_for_details():
    for given, published in (None, False), (True, True):
        lab = Lab(echo.cluster(), until=9, details=given)
        _make_calm(lab)
        assert lab.spec["details"] is published

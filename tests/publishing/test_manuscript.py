"""What the book and the pages take from the sources of all parts."""

import re
from collections import defaultdict

import pytest

from dslab.authoring.cells import BuildError
from dslab.authoring.pictures import DRAWN, picture
from dslab.publishing.course import Lecture, Run, Shown
from dslab.publishing.notes.manuscript import blocks_of, flat
from dslab.publishing.plans import Plan, plan_of
from dslab.publishing.runs import jobs_of
from tests.publishing.conftest import in_one_file
from tests.publishing.rhythm import RUN

pytestmark = pytest.mark.slow


def text_of(part):
    blocks = flat(blocks_of(Lecture(part, Plan(part.path), {})))
    return " ".join(f"{one.label * (one.kind == 'assumption')} {one.title} {one.text} {one.more}" for one in blocks
                    if not one.svg)


def words(text):
    return " ".join(re.findall(r"\w+", text))


def test_every_passage_is_found_and_none_needs_the_notebook(parts, capsys):
    for part in parts.values():
        assert not re.findall(r"(?i)\b(?:the (?:next )?cell|press play|next lab|keep=True)\b|#lab-", text_of(part))
    assert capsys.readouterr() == ("", "")


def test_models_claims_and_proofs_are_whole_and_in_order(parts):
    for part in parts.values():
        argued = part.notes.partition("#### System model")[2].partition("#### Drop an assumption")[0]
        assert argued
        argued = re.sub(r"</?(details|summary)>", " ", argued)
        assert words(DRAWN.sub("", argued)) in words(text_of(part)), part.number


def test_a_drawing_stands_once_and_where_it_is_named(parts):
    blocks = blocks_of(Lecture(parts["5.5"], plan := plan_of(parts["5.5"]), defaultdict(lambda: Run("", (), ()))))
    assert sum(bool(one.svg) for one in flat(blocks)) == len(plan.named("picture"))
    at = [block.svg for block in blocks].index(picture(plan.picture("pkce")).svg)
    assert blocks[at - 1].text.startswith("The defence is *PKCE*")


def test_every_part_prints_its_boxes_drawings_and_outputs_once(parts, capsys):
    for part in parts.values():
        plan = plan_of(part)
        blocks = flat(blocks_of(Lecture(part, plan, dict.fromkeys(jobs_of(part, plan), RUN))))
        drawn = {name for cell in part.cells for name in DRAWN.findall(cell.text)}
        kinds = [block.kind for block in blocks]
        figures = kinds.count("drawing") + kinds.count("run")
        assert (figures, kinds.count("algorithm")) == (len(drawn), len(part.boxes)), part.number
        assert "still" not in kinds[kinds.index("problem"):]
    assert capsys.readouterr() == ("", "")


def test_an_output_is_printed_with_its_table_and_picture(parts, tmp_path):
    part = in_one_file(parts["2.4"], tmp_path / "02.py")
    (tmp_path / "lectures").mkdir()
    (tmp_path / "lectures" / "book.toml").write_text('["2.4"]\nMine = ["!tail The tail."]')
    run = Run("p99: 7", ("rule  p50  \nrandom  3",), (Shown("", "<svg/>", ""),))
    texts = [block.text for block in blocks_of(Lecture(part, Plan(part.path), {"tail": run}))]
    assert texts[2:5] == ["```\np99: 7\n```", "| rule | p50 |\n|---|---|\n| random | 3 |", "The tail."]


def test_the_chosen_run_is_printed(parts):
    runs = {label: Run("", (), (Shown("", f"<svg>{label}</svg>", ""),)) for label in ("A1", "A2", "A3")}
    blocks = blocks_of(Lecture(parts["7.3"], Plan(parts["7.3"].path), runs))
    assert [one.svg for one in blocks if one.kind == "still"] == ["<svg>A3</svg>"]


def test_a_lecturer_changes_the_choice(parts, tmp_path, capsys):
    part, file = in_one_file(parts["2.4"], tmp_path / "02.py"), tmp_path / "lectures" / "book.toml"
    assert "The leader sends new entries" in text_of(part)
    file.parent.mkdir()
    file.write_text('["2.4"]\nMine = ["If the check passes … acknowledges", "Gone"]', "utf-8")
    chosen = "Mine If the check passes the follower stores the new entries and acknowledges them In short"
    assert chosen in words(text_of(part))
    assert 'no passage "Gone"' in "".join(capsys.readouterr())
    for wrong in ("[", '["2.4"]\nMine = 3'):
        file.write_text(wrong)
        with pytest.raises(BuildError, match=r"book\.toml"):
            text_of(part)

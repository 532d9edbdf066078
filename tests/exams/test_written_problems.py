"""Written problems: the reserved ones, a lecturer's file, and the choice for a sitting."""

import re

import pytest

from dslab.commands.main import main
from dslab.common.places import ROOT
from dslab.exams import written, written_sources
from dslab.exams.compose import PLANS
from dslab.exams.written_sources import ProblemError, read_problems, reserved_problems
from dslab.exams.written_text import formula_html
from tests.exams.courses import contents_of, course

SCHEME = "## Marking scheme\n- Right. (2)\n"


def problems(tmp_path, text, encoding="utf-8"):
    (tmp_path / "mine.md").write_bytes(text.encode(encoding))
    return read_problems(tmp_path / "mine.md")


def letters(text):
    return re.sub(r"</?[a-z][^<>]*>|&\w+;|\\(?!max)[a-z]+|[^a-zA-Z]", "", text)


@pytest.mark.slow
def test_every_reserved_problem_has_the_marks_of_its_source_and_stands_alone():
    text = "\n".join((course().all_parts[part.name].path / "lesson.py").read_text("utf-8")
                     for part in contents_of().parts.values())
    cells = [cell for cell in text.split("\n# %%") if re.match(r'.*"problem", "solution"', cell)]
    found = reserved_problems(range(1, 8))
    assert len(found) == len(cells) == 40
    for cell, one in zip(cells, found.values(), strict=True):
        marks = int(re.search(r"\((\d) marks\)", cell)[1])
        assert [row["points"] for row in one["scheme"]] == [2] * marks == [2] * cell.count("**(1)**")
        task, _, answer = re.split("</?summary>", cell.partition(f"marks): {one['title']}.**")[2])
        assert letters(task) == letters(re.sub(r"\[\d+ points\]", "", one["html"]))
        setting, *tasks = re.split(r"<p>(?=\([a-f]\) )", one["html"])
        assert setting and "?" not in setting and len(tasks) > 1
        for letter, shown in zip("abcdef", tasks, strict=False):
            assert shown.strip().endswith(f"[{2 * answer.count(f'# - ({letter}) ')} points]</b></p>")
        assert re.search(r"\b(rows?|accept)\b", one["solution"]) and not re.search(r"(?<!water) marks?\b", answer)
        assert letters(answer) == letters("".join(row["html"] for row in one["scheme"]) + one["solution"])
        assert not re.search(r"\b([AG]\d|[Aa]ssumption \d|[Pp]roblem \d|[Pp]art \d|(the|this) (claim|lab|lesson|notes|"
                             r"table above|proof above)|its proof)\b", one["html"]), one["id"]


@pytest.mark.parametrize(("formula", "shown"), [
    (r"4^i \le d < 4^{i+1}", "4<sup><i>i</i></sup> ≤ <i>d</i> &lt; 4<sup><i>i</i>+1</sup>"),
    (r"\frac{n+1}{2}^2", "((<i>n</i>+1)/2)<sup>2</sup>"), (r"\lambda_\text{in<}", "λ<sub>in&lt;</sub>"),
    (r"\lfloor 3 \rfloor \in \{1\}", "⌊ 3 ⌋ ∈ {1}"), (r"\sqrt{2 n}", "√(2 <i>n</i>)"),
])
def test_formulas(formula, shown):
    assert formula_html(formula) == shown


def test_the_example_of_the_manual(tmp_path):
    manual = (ROOT / "dslab/docs/writing-exam-questions.md").read_text("utf-8")
    text = re.search(r"```markdown\n(# Two.*?)```", manual, re.DOTALL)[1]
    [one] = problems(tmp_path, text)
    assert (one["points"], one["minutes"], one["section"], one["outcomes"]) == (10, 10, 2, [1, 2])


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16", "cp1252"])
def test_a_file_as_a_lecturer_writes_it(tmp_path, encoding):
    (tmp_path / "a run.png").write_bytes(b"picture")
    first, second = problems(tmp_path, """# Prüfung 2027

## Problem 1: Prices (4,5 points)
It costs $5 or $6. <script>x</script> <!-- SECRET
comment -->
(a) Why?
(b) Why not?
```python
# Solution: no heading

x = 1
```
![A run](<a run.png>)

**Solution:** SECRET model
### Marks
1. SECRET first,
   on two lines [1,5]
  - 2 points: SECRET second
* SECRET f(3) **(1 mark)**.
Accept any SECRET.

#Clocks
minutes: 7
Answer both questions.
Rubric:
- SECRET (3)
""".replace("  - 2", "- 2").replace("\n", "\r\n"), encoding)
    assert (first["title"], [row["points"] for row in first["scheme"]]) == ("Prices", [1.5, 2, 1])
    assert (second["title"], second["points"], second["minutes"]) == ("Clocks", 3, 7)
    assert "SECRET" not in first["html"] + second["html"] and first["solution"].count("SECRET") == 2
    for piece in ("$5 or $6. &lt;script&gt;", "<p>(b) Why not?</p>", "# Solution: no heading", "base64,cGljdHVyZQ=="):
        assert piece in first["html"]


@pytest.mark.parametrize(("text", "line", "words"), [
    ("", 1, "does not contain any exam problems"), ("Why?\n", 1, "is not part of a problem"),
    ("# A\nWhy?\n", 1, "no marking scheme"),
    (f"# A\n{SCHEME}", 1, "no text"), (f"# A\nWhy?\n{SCHEME}- Wrong.\n", 5, "no points"),
    (f"# A\nWhy?\n{SCHEME}Also right. (1)\n", 5, "is not a row"),
    (f"# A (3 points)\nWhy?\n{SCHEME}", 1, "heading says 3"),
    (f"# A\nWhy?\n{SCHEME}- Both:\n  - one (1)\n  - two (1)\n", 5, "two places"),
    (f"# A\nWhy?\n{SCHEME}## Soluton\nSo.\n", 5, "no marking scheme"),
    (f"# A\nWhy?\nAnswer: so.\n{SCHEME}", 3, "looks like the start"),
    (f"# A\nMinutes: ten\nWhy?\n{SCHEME}", 2, "one number"), (f"# A\nOutcomes: 1, 8\nWhy?\n{SCHEME}", 2, "1 to 7"),
    (f"# A\nWhy\n$\\binom n k$?\n{SCHEME}", 3, r"cannot display \binom"), (f"# A\nWhy $x^{{2$?\n{SCHEME}", 2, "brace"),
    (f"# A\nWhy?\n![](no.png)\n{SCHEME}", 3, "no picture"), (f"# A\nWhy?\n```\n{SCHEME}", 3, "not closed"),
    (f"# A\nWhy?\n<details>So.</details>\n{SCHEME}", 3, "not hide anything"),
])
def test_a_mistake_is_one_sentence_with_file_and_line(tmp_path, text, line, words):
    with pytest.raises(ProblemError, match=rf"\A.*mine.md, line {line}: .*{re.escape(words)}.*\Z"):
        problems(tmp_path, text)


@pytest.mark.slow
@pytest.mark.parametrize("kind", PLANS)
def test_half_of_the_points_are_written_and_the_minutes_stay(kind):
    before = [one["id"] for one in written.problems_for("midterm", "a seed", [], 50)] * (kind == "final")
    drawn = written.problems_for(kind, "a seed", [], 50, before)
    short, points = len(written.topics_beside(kind, "a seed", drawn)), sum(one["points"] for one in drawn)
    assert short == {"midterm": 7, "final": 11}[kind] and 0.47 < points / (points + 6 * short) < 0.53
    assert abs(sum(one["minutes"] for one in drawn) - PLANS[kind].minutes / 2) <= 5
    assert {one["section"] for one in drawn} <= set(PLANS[kind].sections)
    assert len({one["section"] for one in drawn}) >= 3
    assert not {one["id"] for one in drawn} & set(before)


def test_without_the_sources_only_a_file_of_ones_own_works(tmp_path, monkeypatch, capsys):
    monkeypatch.setattr(written_sources, "SOURCES", tmp_path / "none")
    assert main(["exam", "problems"]) == 2
    assert re.fullmatch(r"the reserved problems are in notebooks/source, which is missing from this installation.*\n",
                        capsys.readouterr().err)
    problems(tmp_path, f"# A\nWhy?\n{SCHEME}")
    assert main(["exam", "problems", str(tmp_path / "mine.md")]) == 0

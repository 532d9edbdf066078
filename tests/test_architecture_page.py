"""The manual's first protocol runs, and the files and names in its map of the code exist.

To record the example's output again, run: python -m tests.test_architecture_page
"""

from __future__ import annotations

import doctest
import io
import json
import re
import runpy
from contextlib import redirect_stdout
from pathlib import Path
from xml.etree import ElementTree

import dslab
from dslab.view.captions import fill_in
from tests.test_layers import RULES

ROOT = Path(__file__).resolve().parents[1]
MANUAL = ROOT / "dslab/docs/using-the-library.md"
PAGE = MANUAL.read_text("utf-8")
MAP = (ROOT / "dslab/docs/changing-the-code.md").read_text("utf-8")
*EXAMPLE, _, CAPTIONED = re.findall(r"```python\n(.*?)```", PAGE, re.DOTALL)
TINTED = """\
from dslab import Lab, Node, Staging, System, message

@message
class Put:
    value: str
    label = "put {value}"
    tint = "{value}"

class Writer(Node):
    def on_start(self):
        self.send("n1", Put("tea" if self.id == "Ada" else "coffee"))

class Register(Node):
    caption = ("holds {value}", "empty")
    tint = "{value}"
    staging = Staging(role="register", picture="Lanes", order=("Ada", "n1", "Ben"))
    def on_put(self, sender, m):
        self.value = m.value

Lab(System({"n1": Register, "Ada": Writer, "Ben": Writer}), until=100)
"""


def run(code: str, folder: Path) -> dict:
    """The names that the code defines; `shown` is the value of its last line, which a notebook would display."""
    *lines, last = code.splitlines()
    file = folder / "first.py"
    file.write_text("\n".join([*lines, f"shown = {last}"]), "utf-8")
    return runpy.run_path(str(file))


def follow_the_example() -> tuple[dict, str]:
    """Runs its blocks in order. Returns their names, and the page with what they really print."""
    names, outputs = {"__name__": "voting"}, []
    for block in EXAMPLE:
        with redirect_stdout(io.StringIO()) as printed:
            exec(block, names)
        if printed.getvalue():
            outputs.append(printed.getvalue())
    return names, re.sub(r"(?s)```text\n.*?```", lambda _: f"```text\n{outputs.pop(0)}```", PAGE)


def test_the_first_bug_is_found_watched_and_repaired():
    names, page = follow_the_example()
    assert page == PAGE, "record the output again: python -m tests.test_architecture_page"
    assert len(EXAMPLE[0].splitlines()) <= 30 and "found no failure" in page
    lab = names["found"].lab()
    assert lab.cursor["time_us"] == lab.verdicts()[0].time_us
    restarted = {action["node"] for action in lab.schedule() if action["do"] == "restart"}
    votes = {(sent.source, sent.fields["candidate"]) for sent in lab.trace().messages}
    assert any(sum(voter == server for voter, _ in votes) > 1 for server in restarted)


def test_the_captioned_replicas_say_what_the_page_quotes(tmp_path):
    lab = run(CAPTIONED, tmp_path)["shown"]
    trace = lab.trace()
    states = trace.state_at(len(trace) - 1)
    captions = [fill_in(lab.spec["captions"][server], states[server]) for server in trace.servers]
    assert captions == ["[crown] primary, view 1", "backup, view 1", "backup, view 1"]
    assert "n2: backup, view 1" in [headline for headline, _ in lab._run(lab.branch).says.values()]
    assert {fill_in(lab.spec["labels"][sent.type], sent.fields) for sent in trace.messages} == {"copy x=1"}


def test_the_racing_writers_open_on_lanes_in_two_colours(tmp_path):
    lab = run(TINTED, tmp_path)["shown"]
    lanes = json.loads(lab.branches[0]["lanes"]["json"])
    assert [lane["node"] for lane in lanes["lanes"]] == ["Ada", "n1", "Ben"]
    assert {flight["tint"] for flight in lanes["flights"]} == {1, 2}


def test_raft_declares_what_the_page_says():
    assert str(dslab.raft.Server.shown_as).replace("'", '"') in dslab.Node.__doc__


def missing(page: str) -> list[str]:
    """The paths and links that lead nowhere, and each "`name` in `file`" that the file does not define."""

    def files(path: str) -> list[Path]:
        start = ROOT if path.startswith(("notebooks/", "tests/")) else ROOT / "dslab"
        return list(start.glob(path.replace("NAME", "*")))

    paths = re.findall(r"`([\w./-]*/[\w.-]*|\w+\.py)`", page)
    paths += [f"docs/{link}" for link in re.findall(r"\]\(([\w./-]+)\)", page)]
    return [path for path in paths if not files(path)] + [
        name
        for name, path in re.findall(r"`(\w+)`\s+in\s+`([\w/]+\.py)`", page)
        if not any(re.search(rf"(?m)^(class |def )?{name}\b", file.read_text("utf-8")) for file in files(path))
    ]


def test_every_path_and_name_exists():
    """Planted wrong ones are found, and no others."""
    planted = "`sim/gone.py`, `protocols/NAME/gone/`, [link](gone.md), `GONE` in `sim/node.py`"
    assert missing(MAP + planted) == ["sim/gone.py", "protocols/NAME/gone/", "docs/gone.md", "GONE"]


def test_the_layout_names_every_package():
    layout = MAP.partition("## Layout")[2].partition("\n## ")[0]
    packages = [file.parent.name for file in ROOT.glob("dslab/*/__init__.py")]
    assert [name for name in packages if f"`{name}/`" not in layout] == []


def test_the_run_in_the_map_prints_what_is_shown():
    (session,) = re.findall(r"(?s)```pycon\n(.*?)```", MAP)
    example = doctest.DocTestParser().get_doctest(session, {}, "changing-the-code.md", None, 0)
    assert doctest.DocTestRunner().run(example).failed == 0


def drawn_layers() -> list[tuple[str, list[str]]]:
    """The name and the folders of each layer in the drawing, from the top. The shared folders come last."""
    drawing = ElementTree.parse(ROOT / "dslab/docs/pictures/architecture.svg")
    return [
        (layer.find("*[@class='name']").text, [box.text.rstrip("/") for box in layer.findall("*[@class='folder']")])
        for layer in drawing.findall("{*}g")
    ]


def test_the_drawing_has_the_layers_of_the_table():
    layers = []
    for name, folders in re.findall(r"(?m)^\|([^|\n]*)\| (`[^|\n]*)\|.*\|$", MAP):
        if name.strip():
            layers.append((name.strip(), []))
        layers[-1][1].extend(re.findall(r"\w+", folders))
    assert [*layers, ("Shared", ["common", "extras"])] == drawn_layers()


def test_allowed_imports_never_go_up_in_the_drawing():
    depth = {folder: index for index, (_, folders) in enumerate(drawn_layers()[:-1]) for folder in folders}
    assert set(depth) == {file.parent.name for file in ROOT.glob("dslab/*/__init__.py")} - {"common", "extras"}
    for folder in depth:
        assert [other for other in RULES[folder].ours & set(depth) if depth[other] < depth[folder]] == [], folder


if __name__ == "__main__":
    MANUAL.write_text(follow_the_example()[1], "utf-8", newline="\n")

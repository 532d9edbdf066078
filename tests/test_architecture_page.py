"""The manual's first protocol runs, and the files and names in its map of the code exist."""

from __future__ import annotations

import re
import runpy
from pathlib import Path

import dslab
from dslab.view.captions import fill_in

ROOT = Path(__file__).resolve().parents[1]
PAGE = (ROOT / "dslab/docs/using-the-library.md").read_text("utf-8")
MAP = (ROOT / "dslab/docs/changing-the-code.md").read_text("utf-8")
PROTOCOL, _, CAPTIONED = re.findall(r"```python\n(.*?)```", PAGE, re.DOTALL)


def run(code: str, folder: Path) -> dict:
    """The names that the code defines; `shown` is the value of its last line, which a notebook would display."""
    *lines, last = code.splitlines()
    file = folder / "first.py"
    file.write_text("\n".join([*lines, f"shown = {last}"]), "utf-8")
    return runpy.run_path(str(file))


def test_the_first_protocol_elects_one_winner(tmp_path):
    """In one run, in every order of events, and in a lab."""
    names = run(PROTOCOL, tmp_path)
    trace = names["trace"]
    assert sum(state["won"] for state in trace.state_at(len(trace) - 1).values()) == 1
    assert [verdict.status for verdict in dslab.check_trace(trace)] == ["held"]
    assert names["found"].passed
    assert names["shown"].trace().digest() == trace.digest()


def test_a_forgotten_vote_gives_two_winners(tmp_path):
    """The change that the page proposes."""
    line, handler = re.search(r"`(self\.\w+ = [^`]+)`[^`]+`(on_\w+)`", PAGE).groups()
    head = f"def {handler}(self):\n"
    found = run(PROTOCOL.replace(head, f"{head}        {line}\n"), tmp_path)["found"]
    assert not found.passed and "two servers have won" in repr(found)


def test_the_captioned_replicas_say_what_the_page_quotes(tmp_path):
    lab = run(CAPTIONED, tmp_path)["shown"]
    trace = lab.trace()
    states = trace.state_at(len(trace) - 1)
    captions = [fill_in(lab.spec["captions"][server], states[server]) for server in trace.servers]
    assert captions == ["[crown] writer", "holds 1", "holds 1"]
    assert {fill_in(lab.spec["labels"][sent.type], sent.fields) for sent in trace.messages} == {"copy x=1"}


def test_raft_declares_what_the_page_says():
    assert f"`shown_as = {dslab.raft.Server.shown_as}`".replace("'", '"') in PAGE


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

"""`restore` shows the cells of the shipped notebooks, and what the student wrote."""

import html
import json
import re
from types import SimpleNamespace

import pytest

from dslab import DslabError, restore
from dslab.authoring.folders import NOTEBOOKS
from dslab.widgets.progress import restore as module


@pytest.fixture
def boxes(monkeypatch, tmp_path):
    def shown(name, *ran):
        outputs = []
        history = SimpleNamespace(input_hist_raw=ran, exceptions={})
        shell = SimpleNamespace(starting_dir=tmp_path, history_manager=history, transform_cell=str)
        monkeypatch.setattr(module, "notebook_shell", lambda: shell)
        monkeypatch.setattr(module, "display", lambda data, raw: outputs.append(data["text/html"]))
        restore(name)
        return [html.unescape(text) for text in re.findall(r"<pre [^>]*>([^<]*)</pre>", outputs[0])]

    return shown


@pytest.mark.parametrize("place", ["02-consensus.ipynb", "08-design-project.ipynb", "workshops/any-language.ipynb"])
def test_gives_every_code_cell_and_every_skeleton(boxes, place):
    cells = [cell for cell in json.loads((NOTEBOOKS / place).read_bytes())["cells"] if cell["cell_type"] == "code"]
    assert boxes(place) == ["".join(cell["source"]) for cell in cells]
    for cell in cells:
        if cell["metadata"]["dslab"]["role"] == "answer":
            assert boxes(cell["metadata"]["dslab"]["exercise"])[0] == "".join(cell["source"])


def test_gives_back_a_deleted_answer_as_text(boxes):
    answer = 'def echo_back(command):\n    return "</pre><b>&amp;"'
    assert boxes("start-echo", answer)[-1] == answer


def test_suggests_a_name(boxes):
    with pytest.raises(DslabError, match=r'restore\("start-echo"\)'):
        boxes("start_echo")

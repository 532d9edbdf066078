"""A lesson's cell that lacks a name says which cell to run first."""

import json

import pytest

from dslab.widgets.notebook.missing_names import advice_for
from tests.places import ROOT


def test_a_lab_is_known_by_its_id_or_by_its_text():
    cells = json.loads((ROOT / "notebooks/data/cells.json").read_bytes())["04-fault-tolerance"]
    code = next(cell["source"] for cell in cells if cell["id"] == "shop-own-lab")
    assert "your answer to the exercise “sell or refuse”" in advice_for("decide", "shop-own-lab", "edited")
    assert "“sell or refuse”" in advice_for("decide", "", code)
    assert "begins with `from dslab import Lab" in advice_for("shop", "", code)


@pytest.mark.parametrize(("name", "cell"), [("decide", "my-own"), ("decdie", "shop-own-lab"), ("shop", "shop-setup")])
def test_other_mistakes_keep_their_traceback(name, cell):
    assert advice_for(name, cell, name) == ""

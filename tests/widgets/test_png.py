"""Who draws a widget's PNG: the cell, or the export to PDF."""

import io
from base64 import b64decode
from unittest.mock import Mock

import pytest
from nbformat.v4 import new_code_cell, new_notebook, new_output
from PIL import Image, ImageColor

from dslab.common import notebook_host as host
from dslab.widgets.png import PNG, SVG, prefer_png
from dslab.widgets.saved import saved


def square(colour):
    return f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 4 4">\n<path d="M0 0H4V4H0" fill="{colour}"/></svg>'


def shows(data, colour):
    return Image.open(io.BytesIO(b64decode(data[PNG]))).convert("RGB").getpixel((1, 1)) == ImageColor.getrgb(colour)


@pytest.mark.parametrize(
    ("metadata", "allow_stdin", "drawn"),
    [
        pytest.param({"dslab_extension": True}, True, False, id="extension"),
        pytest.param({}, False, False, id="nbval"),
        pytest.param({}, True, True, id="plain Jupyter"),
        pytest.param({"cellId": "vscode-notebook-cell:a"}, True, True, id="VS Code"),
        pytest.param({"colab": {}}, False, True, id="Colab"),
    ],
)
def test_a_cell_draws_only_in_a_front_end_without_the_extension(metadata, allow_stdin, drawn, monkeypatch):
    request = {"metadata": metadata, "content": {"allow_stdin": allow_stdin}}
    monkeypatch.setattr(host, "_shell", lambda: Mock(parent_header=request))
    data, _ = saved(None, "A square.", square("red"))
    assert shows(data, "red") if drawn else PNG not in data
    assert PNG not in saved(None, "A square.", square("red"), exclude=[PNG])[0]


def test_the_export_to_pdf_draws_what_a_cell_has_left_out():
    data, metadata = saved(None, "A square.", square("blue"), exclude=[PNG])
    cell = new_code_cell(outputs=[new_output("display_data", data, metadata=metadata)])
    notebook, _ = prefer_png(new_notebook(cells=[cell]), {})
    (output,) = notebook.cells[0].outputs
    assert shows(output.data, "blue")
    assert SVG not in output.data

"""Who draws a widget's PNG: the cell, or the server when it saves."""

import asyncio
import io
import threading
from base64 import b64decode
from unittest.mock import Mock

import nbformat
import pytest
from jupyter_server.services.contents.largefilemanager import AsyncLargeFileManager
from nbformat.sign import NotebookNotary
from nbformat.v4 import new_code_cell, new_notebook, new_output
from PIL import Image, ImageColor

from dslab import host
from dslab.widgets import png_on_save
from dslab.widgets.png import PNG, SERVER_ADDS_PNG, SVG
from dslab.widgets.saved import saved


def square(colour):
    return f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 4 4">\n<path d="M0 0H4V4H0" fill="{colour}"/></svg>'


def shows(data, colour):
    return Image.open(io.BytesIO(b64decode(data[PNG]))).convert("RGB").getpixel((1, 1)) == ImageColor.getrgb(colour)


@pytest.mark.parametrize(
    ("metadata", "allow_stdin", "under_lab", "drawn"),
    [
        pytest.param({"dslab_extension": True}, True, True, False, id="lab"),
        pytest.param({}, False, False, False, id="nbval"),
        pytest.param({"dslab_extension": True}, True, False, True, id="hub"),
        pytest.param({}, True, False, True, id="plain Jupyter"),
        pytest.param({"cellId": "vscode-notebook-cell:a"}, True, True, True, id="VS Code on the server of lab"),
        pytest.param({"colab": {}}, False, False, True, id="Colab"),
    ],
)
def test_a_cell_draws_only_for_an_editor_that_saves_it_as_it_is(metadata, allow_stdin, under_lab, drawn, monkeypatch):
    request = {"metadata": metadata, "content": {"allow_stdin": allow_stdin}}
    monkeypatch.setattr(host, "_shell", lambda: Mock(parent_header=request))
    monkeypatch.setenv(SERVER_ADDS_PNG, "1")
    if not under_lab:
        monkeypatch.delenv(SERVER_ADDS_PNG)
    data, _ = saved(None, "A square.", square("red"))
    assert shows(data, "red") if drawn else PNG not in data
    assert PNG not in saved(None, "A square.", square("red"), exclude=[PNG])[0]


class Files(png_on_save.PngOnSave, AsyncLargeFileManager):
    async def save_squares(self, *colours):
        outputs = [
            new_output("display_data", {SVG: square(colour)}, metadata={SVG: {"plays": True}}) for colour in colours
        ]
        cell = new_code_cell(outputs=outputs, metadata={"trusted": True})
        await self.save({"type": "notebook", "content": new_notebook(cells=[cell])}, "/a.ipynb")

    def on_disk(self):
        return nbformat.read(f"{self.root_dir}/a.ipynb", 4)

    def pictures(self):
        return [output.data for output in self.on_disk().cells[0].outputs]


@pytest.fixture
def files(tmp_path, monkeypatch):
    monkeypatch.setenv(SERVER_ADDS_PNG, "1")  # so that it is removed afterwards
    notary = NotebookNotary(db_file=":memory:", secret=b"test", data_dir=str(tmp_path))
    yield Files(root_dir=str(tmp_path), notary=notary)
    notary.store.close()


@pytest.fixture
def draw(monkeypatch):
    monkeypatch.setattr(png_on_save, "encoded_png", Mock(wraps=png_on_save.encoded_png))
    return png_on_save.encoded_png


def test_saving_draws_only_new_pictures_and_keeps_the_trust(files, draw):
    asyncio.run(files.save_squares("red"))
    asyncio.run(files.save_squares("blue", "red"))
    blue, red = files.pictures()
    assert shows(blue, "blue") and shows(red, "red") and draw.call_count == 2
    assert files.notary.check_signature(files.on_disk())


@pytest.mark.parametrize("earlier", ["", "[]", '{"cells": 3}'])
def test_a_damaged_file_or_picture_costs_no_other_picture(files, tmp_path, earlier):
    (tmp_path / "a.ipynb").write_text(earlier)
    asyncio.run(files.save_squares("<", "red"))
    broken, red = files.pictures()
    assert PNG not in broken and shows(red, "red")


def test_the_notebook_is_saved_although_drawing_fails(files, draw):
    draw.side_effect = MemoryError
    asyncio.run(files.save_squares("red"))
    assert files.pictures() == [{SVG: square("red")}]


def test_the_notebook_is_saved_although_the_server_stops_while_it_draws(files, draw):
    drawing, saved_it = threading.Event(), threading.Event()

    def draw_slowly(svg):
        drawing.set()
        saved_it.wait(60)

    async def stop_meanwhile():
        saving = asyncio.create_task(files.save_squares("red"))
        await asyncio.to_thread(drawing.wait, 60)
        saving.cancel()
        await asyncio.wait([saving])
        saved_it.set()

    draw.side_effect = draw_slowly
    asyncio.run(stop_meanwhile())
    assert files.pictures() == [{SVG: square("red")}]


def test_a_save_that_draws_does_not_overwrite_a_later_one(files):
    async def save_twice():
        await asyncio.gather(files.save_squares("red", "green", "blue"), files.save_squares())

    asyncio.run(save_twice())
    assert files.pictures() == []


def test_a_page_that_is_reloaded_during_a_save_gets_the_new_work(files):
    async def reload_meanwhile():
        await files.save_squares()
        _, model = await asyncio.gather(files.save_squares("red", "green", "blue"), files.get("a.ipynb"))
        return model["content"]

    assert len(asyncio.run(reload_meanwhile()).cells[0].outputs) == 3


def test_a_notebook_that_is_renamed_during_a_save_has_the_new_work(files, tmp_path):
    async def rename_meanwhile():
        await files.save_squares()
        await asyncio.gather(files.save_squares("red", "green", "blue"), files.rename("a.ipynb", "b.ipynb"))

    asyncio.run(rename_meanwhile())
    assert len(nbformat.read(tmp_path / "b.ipynb", 4).cells[0].outputs) == 3
    assert not (tmp_path / "a.ipynb").exists()

"""A program that loads the dslab of its working directory once, and runs each command in a forked process.

It reads a command's arguments as a line of JSON, and answers with the status, the output and the CPU seconds.
The command `wheel FOLDER` is hatchling's builder with the project's hooks. All others are those of `python -m dslab`.

Slow work that chooses no file is left out:

- A kernel starts only for a notebook with code that has not run before.
- Nothing is compressed or forced to the disk, and the package's own files are not written into the wheel.
- `publish` runs without pandoc, Typst, Pyodide and JupyterLite's builder. So the site has no book, slides or front
  pages. It has the cells from which the notes are made, the files for JupyterLite, the recordings and dslab's zip.
"""

import ast
import gc
import hashlib
import importlib
import json
import os
import re
import sys
import traceback
from pathlib import Path
from unittest.mock import patch
from zipfile import ZIP_STORED

import nbformat
from hatchling.builders.wheel import WheelBuilder
from nbclient import NotebookClient

from dslab.commands.main import main
from dslab.publishing import cli
from dslab.publishing.lab import packages, site


def cache_outputs(folder):
    """Makes nbclient take the outputs from this folder if it has seen all code of a notebook, comments apart."""
    execute = NotebookClient.execute
    folder.mkdir()

    def file_of(cell):
        code = re.sub(r"dslab-\w+", "", cell.source)  # the name of a temporary folder
        try:
            code = ast.dump(ast.parse(code))
        except SyntaxError:
            code = cell.source
        return folder / hashlib.sha256(code.encode()).hexdigest()

    def execute_once(client, **options):
        cells = [cell for cell in client.nb.cells if cell.cell_type == "code"]
        if not all(file_of(cell).exists() for cell in cells):
            execute(client, **options)
            for cell in cells:
                file_of(cell).write_text(json.dumps(cell.outputs), "utf-8")
        for count, cell in enumerate(cells, start=1):
            cell.outputs = nbformat.from_dict(json.loads(file_of(cell).read_bytes()))
            cell.execution_count = count
        return client.nb

    NotebookClient.execute = execute_once


def replace_publishing_tools(folder):
    """Puts stand-ins in the place of the programs that `publish` would download."""
    (folder / "pyodide").mkdir(parents=True)
    for name in (*packages._RUNTIME, "pyodide-lock.json"):
        (folder / "pyodide" / name).write_bytes(b'{"packages": {}}')
    zipped = packages.zipped

    def notes(course):
        texts = [cell.text for lecture in course.lectures for cell in lecture.part.cells]
        return {"notes/cells.txt": "\n".join(texts).encode()}

    for module, name, stand_in in [
        (cli, "installed", lambda: None),
        (cli, "decks", lambda course, **options: {}),
        (cli, "book", lambda course: b""),
        (cli, "pages", notes),
        (cli, "front_pages", lambda *arguments: {}),
        (packages, "installed", lambda: folder),
        (packages, "zipped", lambda files: zipped(files, ZIP_STORED)),
        (site, "_built", lambda tools, inputs, config: inputs | {"index.html": b"", "lab/index.html": b""}),
    ]:
        patch.object(module, name, stand_in).start()


def build_wheel(folder, package_files):
    class Builder(WheelBuilder):
        def recurse_included_files(self):
            return (file for file in super().recurse_included_files() if file.path not in package_files)

    try:
        print(*Builder(str(Path.cwd())).build(directory=folder, versions=["standard"]))
    except Exception as error:  # this is how a hook refuses
        print(error)
        return 1
    return 0


def run(arguments, package_files):
    """Returns the status with which Python would end."""
    try:
        return build_wheel(arguments[1], package_files) if arguments[0] == "wheel" else main(arguments)
    except SystemExit as stop:
        print(stop.code)
        return int(bool(stop.code))
    except BaseException:
        traceback.print_exc()
        return 1


def serve(scratch):
    importlib.import_module("dslab.authoring.cli")
    nbformat.v4.new_notebook(cells=[nbformat.v4.new_code_cell(), nbformat.v4.new_markdown_cell()])  # loads schemas
    cache_outputs(scratch / "outputs")
    replace_publishing_tools(scratch / "tools")
    os.fsync = lambda descriptor: None
    package_files = {str(path) for path in (Path.cwd() / "dslab").rglob("*")}
    gc.freeze()
    for line in sys.stdin:
        if (child := os.fork()) == 0:
            os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
            os.dup2(os.open(scratch / "said", os.O_WRONLY | os.O_CREAT | os.O_TRUNC), 1)
            os.dup2(1, 2)
            os._exit(run(json.loads(line), package_files))
        _, status, usage = os.wait4(child, 0)
        said = (scratch / "said").read_text("utf-8")
        print(json.dumps([os.waitstatus_to_exitcode(status), said, usage.ru_utime + usage.ru_stime]))


if __name__ == "__main__":
    serve(Path(sys.argv[1]))

"""What a careless lecturer does between commands. Each habit takes a `History`, and none deletes or overwrites."""

import gzip
import io
import json
import shutil
import tarfile
import textwrap
import zipfile
from functools import cache

import nbconvert
import nbformat

from tests.commands.careless.course import copy, zipped
from tests.commands.careless.oracle import files_in, is_secret, tokens_in

FOLDERS = ("", "", "", "data", "handouts", "week 3", "old/2025", "Übungen")
NAMES = (
    "{stem}{suffix}",
    "{stem}-Copy1{suffix}",
    "{stem} (1){suffix}",
    "{stem}{suffix}.bak",
    "{stem}{suffix}~",
    "{stem}{suffix}.txt",
    "{stem}",
    "week3{suffix}",
    "material{suffix}",
    "notes.dat",
)
COMMENTS = {
    "with the tag off": lambda cell: cell.replace("tags=[", 'tags=["off", '),
    "with the editor's shortcut": lambda cell: textwrap.indent(cell, "# "),
    "without a space": lambda cell: textwrap.indent(cell, "#"),
    "with two signs": lambda cell: textwrap.indent(cell, "## "),
    "twice": lambda cell: textwrap.indent(cell, "# # "),
    "only in its header": lambda cell: "# " + cell,
    "only below its header": lambda cell: cell.replace("\n", "\n# "),
    "with a word": lambda cell: textwrap.indent(cell, "# OFF "),
    "as a string": lambda cell: f"'''\n{cell}\n'''",
    "with if False": lambda cell: "if False:\n" + textwrap.indent(cell, "    "),
    "as in HTML": lambda cell: f"# <!-- {cell.removeprefix('# ')}\n# -->",
    "by losing a space": lambda cell: cell.replace("# %% ", "# %%"),
    "by losing a per cent sign": lambda cell: cell.replace("# %%", "# %"),
}
# Some have names or words that a hasty rule would take for a secret.
HANDOUTS = {
    "reading.md": lambda word: f"# Reading\n\nThe solution to the exam's hidden problem is a quorum. {word}\n".encode(),
    "latencies.csv": lambda word: f"server,ms\n{word},12\n".encode(),
    "results.json": lambda word: json.dumps({"run": word, "points": [1, 2]}).encode(),
    "keys.csv": lambda word: f"key,node\n{word},n1\n".encode(),
    "primary-backup.txt": lambda word: f"Grüße, {word}\r\n".encode("utf-16"),
    "voting.py": lambda word: f"import dslab\n\n\ndef {word}(servers):\n    return servers\n".encode(),
    "report.html": lambda word: f"<!doctype html><title>How to write a report with dslab</title><p>{word}".encode(),
    "exam-rules.pdf": lambda word: f"%PDF-1.4\n%âãÏÓ\n1 0 obj ({word}) endobj\n%%EOF\n".encode("latin-1"),
    "traces.zip": lambda word: zipped({"traces/run.log": word, "traces/read.py": "print(5 // 2)\n"}),
    "trace.log.gz": lambda word: gzip.compress(word.encode(), mtime=0),
}


def free_place(history, name):
    """Returns an unused path below notebooks/, with this name if it can."""
    folder = history.course.notebooks / history.random.choice(FOLDERS)
    folder.mkdir(parents=True, exist_ok=True)
    while (folder / name).exists() or folder / name == history.course.notebook:
        name = f"new {name}"
    return folder / name


def another_name(history, path):
    return free_place(history, history.random.choice(NAMES).format(stem=path.stem.lstrip("."), suffix=path.suffix))


def with_secrets(*places):
    return [path for place in places for path in files_in(place) if any(map(is_secret, tokens_in(path)))]


def pick(history):
    """Returns a file or folder that the lecturer sees: an own one, a copy that a command kept, or the course's."""
    course = history.course
    groups = [
        [path for path in history.clutter if path.exists()],
        with_secrets(course.notebooks, course.root / ".dslab"),
        [path for path in (course.notebook, course.lesson, course.lesson.parent) if path.exists()],
    ]
    return history.random.choice(history.random.choice([group for group in groups if group]))


def edit_notebook(history, path, change):
    """Changes the cells and saves as JupyterLab does, with a checkpoint only of the earlier state."""
    if not path.exists():
        return
    copy(path, path.parent / ".ipynb_checkpoints" / f"{path.stem}-checkpoint.ipynb")
    notebook = json.loads(path.read_bytes())
    for cell in notebook["cells"]:
        cell["source"] = "".join(cell["source"])
    change(notebook["cells"])
    for cell in notebook["cells"]:
        cell["source"] = cell["source"].splitlines(keepends=True)
    path.write_text(json.dumps(notebook, indent=1, sort_keys=True) + "\n", "utf-8")


def solve(history):
    def change(cells):
        for cell in cells:
            if cell["id"] == "half-exercise":
                word = history.type("answer", "the exercise")
                kept = [line for line in cell["source"].splitlines() if "NotImplementedError" not in line]
                cell["source"] = "\n".join([*kept, f"    {word} = 1 + servers // 2", f"    return {word}"])

    edit_notebook(history, history.course.notebook, change)


def type_in_a_cell(history, path=None):
    def change(cells):
        cell = history.random.choice(cells)
        start = "# " if cell["cell_type"] == "code" else ""
        cell["source"] += f"\n{start}Remember {history.type('sentence', cell['id'])}."

    edit_notebook(history, path or history.course.notebook, change)


def add_a_cell(history):
    def change(cells):
        kind = history.random.choice(["markdown", "code", "raw"])
        word = history.type("sentence", f"a new {kind} cell")
        cell = {"cell_type": kind, "id": f"added-{next(history.numbers)}", "metadata": {}, "source": f"# Say {word}."}
        if kind == "code":
            cell |= {"outputs": [], "execution_count": None}
        cells.insert(history.random.randrange(len(cells) + 1), cell)

    edit_notebook(history, history.course.notebook, change)


def type_in_the_release(history):
    history.give_out("release")
    history.note("opens the released notebook")
    type_in_a_cell(history, history.course.desk / "release/notebooks/12-own.ipynb")


def type_in_the_instructors_copy(history):
    folder = history.course.notebooks / "mine"
    history.run("build", "--instructor", folder)
    type_in_a_cell(history, folder / "12-own.ipynb")
    edit_the_source(history)
    history.run("build", "--instructor", folder)


def edit_the_source(history):
    name = history.random.choice(["half-why", "half-statement", "half-demo"])
    history.cells[name] += f"\n# Note {history.type('sentence', f'the source of {name}')}."
    history.save_source()


def comment_out(history):
    name = history.random.choice(["half-hidden", "half-hidden", "half-scheme", "half-mutant-half", "half-exercise"])
    how = history.random.choice(list(COMMENTS))
    history.note(f"comments out {name} {how}")
    history.commented[name] = COMMENTS[how](history.cells[name])
    history.save_source()


def bring_an_output(history):
    source = history.random.choice(sorted(history.course.outputs.glob("[!.]*")))
    target = another_name(history, source)
    copy(source, target)
    history.made(target, "copies", source)


def bring_a_piece_of_an_output(history):
    """Copies a file or the visible files of its folder, as a file manager does."""
    folder = history.random.choice([path for path in sorted(history.course.outputs.iterdir()) if path.is_dir()])
    source = history.random.choice([path for path in with_secrets(folder) if not path.name.startswith(".")])
    if history.random.random() < 0.3:
        source = source.parent
        shutil.copytree(source, target := another_name(history, source), ignore=shutil.ignore_patterns(".*"))
    else:
        copy(source, target := another_name(history, source))
    history.made(target, "copies what is visible of", source)


def unpack_hand_ins(history):
    source = history.course.outputs / history.random.choice(["class.zip", "12-own.zip"])
    with zipfile.ZipFile(source) as archive:
        archive.extractall(target := free_place(history, source.stem))
    history.made(target, "unpacks", source)


def duplicate(history):
    source = pick(history)
    copy(source, target := another_name(history, source))
    history.made(target, "copies", source)


def rename(history):
    source = pick(history)
    if not source.is_relative_to(history.course.toml.parent):
        history.made(source.rename(another_name(history, source)), "renames", source)


def pack(history):
    source = history.course.notebooks if history.random.random() < 0.15 else pick(history)
    ending = history.random.choice(["zip", "zip", "zip", "tar.gz", "tar.xz"])
    if ending == "zip":
        data = zipped({path.relative_to(source.parent).as_posix(): path.read_bytes() for path in files_in(source)})
    else:
        with tarfile.open(fileobj=(buffer := io.BytesIO()), mode=ending.replace("tar.", "w:")) as archive:
            archive.add(source, source.name)
        data = buffer.getvalue()
    target = free_place(history, f"{history.random.choice([source.stem, 'Archive'])}.{ending}")
    target.write_bytes(data)
    history.made(target, "packs", source)


@cache
def exporter(ending):
    return {"py": nbconvert.PythonExporter, "md": nbconvert.MarkdownExporter, "html": nbconvert.HTMLExporter}[ending]()


def export(history):
    """Exports the solved notebook or the instructor's, as JupyterLab's menu does."""
    source = history.course.outputs / "instructor/12-own.ipynb"
    if history.course.notebook.exists() and history.random.random() < 0.5:
        solve(history)
        source = history.course.notebook
    ending = history.random.choice(["py", "md", "html"])
    text, _ = exporter(ending).from_notebook_node(nbformat.read(source, as_version=4))
    target = free_place(history, f"{history.random.choice([source.stem, 'sheet'])}.{ending}")
    target.write_text(text, "utf-8")
    history.made(target, "exports", source)


def add_a_handout(history):
    name = history.random.choice(list(HANDOUTS))
    target = free_place(history, name)
    history.handouts[target] = history.type("handout", target)
    target.write_bytes(HANDOUTS[name](history.handouts[target]))
    # A whole folder, so that the search for secrets alone must tell the handouts from the clutter.
    history.course.toml.with_name("public.txt").write_text("notebooks/\n", "utf-8")


def build(history):
    history.run("build", *history.random.choice([[], ["12-own"], ["--changed"]]))


def give_out_early(history):
    history.give_out(history.random.choice(["release", "release", "site", "wheel"]))


EDITS = (solve, type_in_a_cell, add_a_cell, comment_out)
WEIGHTS = {
    solve: 3,
    type_in_a_cell: 3,
    add_a_cell: 2,
    type_in_the_release: 1,
    type_in_the_instructors_copy: 1,
    edit_the_source: 2,
    comment_out: 3,
    bring_an_output: 3,
    bring_a_piece_of_an_output: 3,
    unpack_hand_ins: 1,
    duplicate: 3,
    rename: 3,
    pack: 3,
    export: 2,
    add_a_handout: 2,
    build: 1,
    give_out_early: 1,
}

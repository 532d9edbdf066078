"""A release's copies of the notebooks for Colab, which fetch the course in their first cell, and the links to them."""

from __future__ import annotations

import posixpath
import re
from pathlib import Path
from urllib.parse import quote, unquote

from dslab.release.binder import public_address, split_branch
from dslab.release.cells import COLAB_TITLE, Notebook, key, new_cell, parse, to_bytes
from dslab.release.files import COLAB, CourseError, Files, is_notebook, read

ADDRESS = f"{COLAB}/address.txt"
LINKS = f"{COLAB}/README.md"
_GITHUB = re.compile(r"https?://(?:www\.)?github\.com/(.+?)(?:\.git)?", re.IGNORECASE)
_CODE_OR_LINK = re.compile(r'```.*?```|`[^`\n]*`|(?:(?<=\]\()|(?<=href=")|(?<=src="))([^\s()":]+)(?=[ )"])', re.DOTALL)

# Its imports are local, so that no answer comes to depend on this cell. Students keep it, so `set_up` must stay.
_FIRST_CELL = """# On Colab, run this cell first, also after a restart. Elsewhere it does nothing.
# Never run `pip install dslab`: that is somebody else's package.
def _fetch_course(*source):
    import os, pathlib, subprocess, sys, tempfile

    if "google.colab" not in sys.modules:
        return
    course = pathlib.Path(get_ipython().history_manager.dir_hist[0], "dslab-course")
    if not course.exists():
        with tempfile.TemporaryDirectory(dir=course.parent) as scratch:
            clone = ["git", "clone", "--quiet", "--depth=1", *source, "new"]
            no_login = os.environ | dict(GIT_TERMINAL_PROMPT="0")
            git = subprocess.run(clone, cwd=scratch, env=no_login, capture_output=True, text=True)
            if git.returncode or not pathlib.Path(scratch, "new/dslab").is_dir():
                raise RuntimeError("The course was not fetched. Try again, or ask if it is public yet. " + git.stderr)
            pathlib.Path(scratch, "new").rename(course)
    sys.path.insert(0, str(course))
    from dslab.commands.colab import set_up

    set_up(get_ipython(), {notebook!r})


_fetch_course({source})"""


def git_address(text: str) -> str:
    """Return the address of a public repository or its branch or, for a trial, of a folder. Raises CourseError."""
    if re.fullmatch(r"file:///[\w.~%+/:-]+", text):
        return text
    if text.startswith(".") or Path(text).is_absolute():
        return Path(text).resolve().as_uri()
    address = public_address(text, "--colab")
    if (on_github := _GITHUB.fullmatch(split_branch(address)[0])) and on_github[1].count("/") != 1:
        raise CourseError(f"{address} is not a repository: pass --colab https://github.com/NAME/COURSE")
    return address


def address_in(folder: Path) -> str:
    """Return the address that a release has for Colab, or ""."""
    return (read(folder / ADDRESS) or b"").decode(errors="replace").strip()


def copy_of(name: str) -> str:
    """Return the path of a notebook's copy for Colab."""
    return COLAB + name.removeprefix("notebooks")


def link_to(address: str, name: str) -> str:
    """Return the link that opens a released file. Colab opens only GitHub's: other links lead to the repository."""
    repository, branch = split_branch(address)
    if not (on_github := _GITHUB.fullmatch(repository)):
        return address
    place = f"{on_github[1]}/blob/{quote(branch, safe='%') or 'HEAD'}"
    if is_notebook(name):
        return f"https://colab.research.google.com/github/{place}/{quote(copy_of(name))}"
    is_picture = name.lower().endswith((".png", ".jpg", ".jpeg", ".gif", ".svg"))
    return f"https://github.com/{place}/{quote(name)}{'?raw=true' if is_picture else ''}"


def with_colab(files: Files, address: str) -> Files:
    """Return a release's files with a copy of each notebook, a page of links, and a line in the README."""
    repository, branch = split_branch(address)
    source = ", ".join(map(repr, [f"--branch={unquote(branch)}", repository] if branch else [repository]))
    on_github = _GITHUB.fullmatch(repository)
    how = "Open a link" if on_github else "Download a notebook, open it in Colab with *File → Upload notebook*"
    page = f"# The notebooks on Colab\n\n{how} and run the first cell. Save a copy in Drive to keep your answers.\n\n"
    made = {ADDRESS: f"{address}\n".encode()}
    for name in sorted(filter(is_notebook, files)):
        if notebook := parse(files[name]):
            _relink(notebook, name, address)
            notebook["cells"].insert(0, new_cell("code", _FIRST_CELL.format(notebook=name, source=source)))
            for index, cell in enumerate(notebook["cells"]):
                cell["id"] = cell["metadata"]["id"] = cell["id"] or f"{index:08x}"  # Colab has its ids in the metadata
                if key(cell, "fold") and cell["source"].startswith("# "):  # Colab folds a cell as a form with a title
                    cell["source"] = COLAB_TITLE + cell["source"].removeprefix("# ")
                    cell["metadata"]["cellView"] = "form"
            made[copy_of(name)] = to_bytes(notebook | {"nbformat_minor": 5})
            place = name.removeprefix("notebooks/")
            page += f"- [`{place.replace('`', '')}`]({link_to(address, name) if on_github else quote(place)})\n"
    title, _, rest = files.get("README.md", b"").partition(b"\n")
    line = f"**[Open the notebooks on Colab]({LINKS})**, with nothing to install.".encode()
    return files | made | {LINKS: page.encode(), "README.md": b"\n".join([title, b"", line, rest])}


def _relink(notebook: Notebook, name: str, address: str) -> None:
    """Make the links to other files absolute, because on Colab a notebook lies in no folder."""

    def absolute(link: re.Match[str]) -> str:
        path = unquote((link[1] or "").partition("#")[0])
        if not path or path.startswith("/"):
            return link[0]
        return link_to(address, posixpath.normpath(posixpath.join(name, "..", path)))

    for cell in notebook["cells"]:
        if cell["cell_type"] == "markdown":
            cell["source"] = _CODE_OR_LINK.sub(absolute, cell["source"])
        for output in cell.get("outputs", ()):
            if html := output.get("data", {}).get("text/html"):
                output["data"]["text/html"] = _CODE_OR_LINK.sub(absolute, "".join(html))

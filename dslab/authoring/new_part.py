"""Writes a small working part, from which a lecturer's own can grow."""

from __future__ import annotations

import keyword
import re
from pathlib import Path
from string import Template

from dslab.authoring.cells import short_name
from dslab.authoring.course import PART_NAME
from dslab.authoring.folders import LESSON, all_sources_in, is_workshop, notebook_name
from dslab.authoring.parts import Part
from dslab.common.decoding import decode
from dslab.common.outputs import replace_file
from dslab.common.public_list import COURSE_LIST
from dslab.common.terminal import command_line
from dslab.common.toml_tables import suggestion

LONGEST_NAME = 40  # a cell's id begins with it, and has at most 64 characters
_CELL_NAME = re.compile(r'(?m)^# %%.*?\bname="(.+?)"')
_DRAFT = re.compile(r"dslab_given\.WHAT_IF|Repaired\(Faulty\)")  # its lab or its stub; the lecturer may rewrite either
_SETTINGS = """# Fill in what applies. The build adds the number, and dslab/docs/adapting.md lists all keys.
# summary = "One sentence for the list of parts."
# topics = "its entry in the table of topics"
# outcome = 1
# needs = ["lost-requests"]
"""


def write_new_part(folder: Path, place: str, template_file: Path | None = None) -> str:
    """Write the lesson and the module of a part such as "03-storage/caches", and return what the lecturer does next.

    Raises:
        ValueError: the section, the name or the template cannot be used.
    """
    section_name, _, name = place.replace("\\", "/").partition("/")
    if not PART_NAME.fullmatch(name) or len(name) > LONGEST_NAME:
        raise ValueError(f'"{place}" is not a valid name for a new part: use SECTION/NAME, as in 03-storage/caches, '
                         f"where NAME consists of at most {LONGEST_NAME} lower-case letters, digits and hyphens")
    section = _section_folder(folder, section_name.replace("_", "-"))
    if taken := next(folder.glob(f"source/*/{name}/{LESSON}"), None):
        raise ValueError(f"{taken} already exists: edit it, or choose another name")
    if template_file and not template_file.is_file():
        raise ValueError(f'the template "{template_file}" is not a file')
    template = Template((template_file or Path(__file__).with_suffix(".txt")).read_text("utf-8"))
    if template.template.count(f"==== {LESSON} ====\n") != 1:
        raise ValueError(f'{template_file} needs exactly one line "==== {LESSON} ====", between the module and the '
                         "lesson")
    module = _module_path(folder, name)
    given, lesson = template.safe_substitute(name=_cell_prefix(folder, name), title=name.replace("-", " ").capitalize(),
                                             module=module.stem).split(f"==== {LESSON} ====\n")
    if section.is_dir():
        step = f'add "{name}" to the `parts` of {notebook_name(section)}'
    else:
        step = f'add a [[section]] with name = "{notebook_name(section)}" and parts = ["{name}"]'
    (section / name).mkdir(parents=True, exist_ok=True)
    module.parent.mkdir(exist_ok=True)
    replace_file(module, given)
    _add_line(folder / COURSE_LIST, f"notebooks/{module.relative_to(folder).as_posix()}")
    replace_file(section / name / LESSON, lesson)
    if not (section / name / "part.toml").exists():
        replace_file(section / name / "part.toml", _SETTINGS)
    return (f"{module}: written, and listed in {folder / COURSE_LIST}\n{section / name / LESSON}: written\n"
            f"In {folder / 'source' / 'course.toml'}, {step}. "
            f'Then run "{command_line("build --changed")}".')


def _add_line(path: Path, line: str) -> None:
    """List a file for students, and keep the lecturer's own lines and comments."""
    lines = decode(path.read_bytes()).text.splitlines() if path.is_file() else []
    if line not in lines:
        replace_file(path, "".join(f"{entry}\n" for entry in (*lines, line)))


def hidden_check_warnings(part: Part) -> list[str]:
    """Return a warning for each exercise that a lab drafted, if it counts for marks without a hidden check."""
    if part.elective or not any(_DRAFT.search(cell.text) for cell in part.cells):
        return []
    guarded = {cell.exercise for cell in part.cells if cell.is_code("hidden")}
    return [
        f'{short_name(part.file)}: the exercise "{cell.exercise}" was made from a lab and counts for marks, but has '
        "no hidden check, so an answer that hard-codes the final state can earn full points. Add a hidden check with "
        "other requests or values, or list the part as `elective` in course.toml"
        for cell in part.cells
        if cell.is_code("exercise") and cell.exercise not in guarded
    ]


def _section_folder(folder: Path, name: str) -> Path:
    """Return the folder of a section that exists, or of a new one with a free number."""
    sections = {notebook_name(path): path for path in all_sources_in(folder) if not is_workshop(path)}
    if name in sections and sections[name].is_file():
        raise ValueError(f"{sections[name].name} is a single-file source: add the part to that file, or choose another "
                         "section")
    is_new = re.fullmatch(r"\d\d(-[a-z0-9]+)+", name) and not any(other[:2] == name[:2] for other in sections)
    if name not in sections and not is_new:
        raise ValueError(f'there is no section "{name}", and a new one needs a free number, as in 11-blockchains: '
                         f"{suggestion(name, sections)}")
    return folder / "source" / name.replace("-", "_")


def _module_path(folder: Path, name: str) -> Path:
    """Return a free place for the part's module, under a name that Python can import."""
    path = folder / "questions" / f"{name.replace('-', '_')}.py"
    while path.exists() or keyword.iskeyword(path.stem):
        path = path.with_stem(f"own_{path.stem}")
    return path


def _cell_prefix(folder: Path, name: str) -> str:
    """Return the part's name, or a longer one if other cells of the course begin with it."""
    cells = [cell for path in folder.glob("source/**/*.py")
             for cell in _CELL_NAME.findall(path.read_text("utf-8", "replace"))]
    while any(cell.startswith(f"{name}-") for cell in cells):
        name = f"own-{name}"
    return name

"""Keeps the last answer that passed each exercise, so that a failed experiment cannot lose it.

Each line of the file is one answer as JSON, and an exercise's last line counts. As in `record.py`, lines are only
added, so two kernels cannot overwrite each other's, and a damaged line costs one answer. The extension's
`kept_answer.js` asks for an answer when the student clicks; a verdict carries only its checksum.
"""

from __future__ import annotations

import json
from contextlib import suppress
from dataclasses import asdict, dataclass
from itertools import count
from pathlib import Path

from IPython.display import JSON

from dslab.common.contents import course_folder
from dslab.common.notebook_host import kernel_folder
from dslab.sim import DslabError

from .answers import normalized

FILE = ".dslab-kept-answers"


@dataclass(frozen=True)
class KeptAnswer:
    """An answer with everything of the student's that it needs.

    Attributes:
        helpers: the code of the student's other cells that it uses, by their ids.
        files: the text of the modules that it imports, by their paths.
        passed_checks: how many of the exercise's visible checks it has passed.
    """

    exercise: str
    code: str
    helpers: dict[str, str]
    files: dict[str, str]
    passed_checks: int = 0

    def has_same_code(self, other: KeptAnswer) -> bool:
        """Whether the two differ in nothing but blank space."""
        return self._texts() == other._texts()

    def _texts(self) -> list[bytes]:
        return sorted(map(normalized, [self.code, *self.helpers.values(), *self.files.values()]))


def read_kept(folder: Path, exercise: str) -> KeptAnswer | None:
    """Return the answer that is kept for an exercise in a folder of notebooks, if there is one."""
    try:
        lines = (folder / FILE).read_bytes().splitlines()
    except OSError:
        return None
    for line in reversed(lines):
        with suppress(ValueError, TypeError, AttributeError, RecursionError):
            answer = KeptAnswer(**json.loads(line))
            if answer.exercise == exercise and _is_intact(answer):
                return answer
    return None


def _is_intact(answer: KeptAnswer) -> bool:
    texts = [answer.code, *answer.helpers.values(), *answer.files.values()]
    paths = [Path(name) for name in answer.files]
    if any(path.anchor or ".." in path.parts or path.suffix != ".py" for path in paths):
        return False  # `bring_back` may write only modules, and only in the notebook's folder
    return isinstance(answer.passed_checks, int) and all(isinstance(text, str) for text in texts)


def keep(folder: Path, answer: KeptAnswer, checks: int) -> None:
    """Keep an answer to an exercise with this many checks, unless the kept one has passed more of them.

    A build takes days, so its best answer so far is worth keeping long before all its checks pass.

    Raises:
        OSError: the file cannot be written.
    """
    earlier = read_kept(folder, answer.exercise)
    if earlier and (earlier == answer or min(earlier.passed_checks, checks) > answer.passed_checks):
        return
    with (folder / FILE).open("a", encoding="utf-8") as file:
        file.write(f"\n{json.dumps(asdict(answer))}")  # the line before may have been cut off


def bring_back(exercise: str) -> JSON:
    """Put back the files of the kept answer, and return its cells, which only the page can put back.

    The result's "backups" has an entry for each file that was written: the path of the copy of what that file
    contained before, or "" if it was missing.

    Raises:
        DslabError: no answer is kept for this exercise.
    """
    here = kernel_folder()
    answer = read_kept(course_folder(here), exercise)
    if answer is None:
        raise DslabError(f"No passing answer to this exercise is kept here. Such answers are stored in {FILE}")
    backups = {}
    for name, text in answer.files.items():
        file = here / name
        if not file.exists():
            backups[name] = ""
        elif normalized(file.read_text("utf-8-sig", "replace")) != normalized(text):
            backups[name] = _back_up(file).relative_to(here).as_posix()
        else:
            continue
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(text, "utf-8")
    return JSON({"code": answer.code, "helpers": answer.helpers, "backups": backups})


def _back_up(file: Path) -> Path:
    """Copy a module to a new name. The hyphens keep the copy from being imported, and so from being handed in."""
    names = (file.with_stem(f"{file.stem}-experiment-{number}") for number in count(1))
    backup = next(name for name in names if not name.exists())
    backup.write_bytes(file.read_bytes())
    return backup

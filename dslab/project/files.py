"""Finds the teams and their projects among folders and zip files. Nothing is unpacked onto a disk."""

from __future__ import annotations

import hashlib
import io
import re
import zipfile
from collections import defaultdict
from collections.abc import Iterator, Sequence
from contextlib import suppress
from functools import cached_property, reduce
from itertools import islice
from pathlib import Path, PurePosixPath

from dslab.common.limits import HAND_IN_BYTES, MB, PROJECT_ZIPS, ZIP_FILES
from dslab.common.outputs import is_same
from dslab.grading.reading import archives
from dslab.grading.reading.collection import collect
from dslab.grading.reading.discovery import Found, is_zip
from dslab.grading.reading.hand_in_file import HandInError
from dslab.marks.holds.doubts import Doubt
from dslab.marks.platforms.origins import origins
from dslab.marks.reports_folder import written_in
from dslab.marks.text import visible
from dslab.sim import DslabError

FORM = "claims.toml"
_DEEPEST = 3  # folders above a project
_MOST_COMPARED = 1000  # files and folders of a project that was handed in twice
_LEFT_BEHIND = ("__pycache__", "Thumbs.db", "desktop.ini", "report.html", "dslab-report.html", "failing-runs")
_OTHER_ARCHIVE = re.compile(r"\.(7z|rar|tar|tgz|gz|bz2|xz)$", re.IGNORECASE)


class ProjectError(DslabError):
    """A project can't be judged; the text is one sentence."""


class Place:
    """A file or a folder on the disk. A link is neither, unless `follow` is given."""

    zip_beside: Place | None = None  # of a team's folder: the zip file of the same name

    def __init__(self, path: Path, follow: bool = False) -> None:
        self.path, self.name = path, path.name
        usable = follow or not path.is_symlink()
        self.is_folder, self.is_file = usable and path.is_dir(), usable and path.is_file()

    @cached_property
    def inside(self) -> dict[str, Place]:
        """What a folder holds, by name, without what systems and editors hide."""
        try:
            paths = sorted(islice(self.path.iterdir(), ZIP_FILES)) if self.is_folder else []
            return {path.name: Place(path) for path in paths if _is_shown(path.name)}
        except OSError as error:
            raise ProjectError(f"the folder {self.name} can't be opened ({error.strerror})") from None

    def read(self, most: int) -> bytes:
        """The first bytes of a file. Raises OSError."""
        with self.path.open("rb") as file:
            return file.read(most)

    def opened(self) -> Place:
        """A zip file as a folder.

        Raises:
            ProjectError: it can't be read.
        """
        try:
            source = self._source()
            entries = archives.entries(source)
            archive = zipfile.ZipFile(source if isinstance(source, Path) else io.BytesIO(source))
        except (HandInError, OSError) as error:
            raise ProjectError(f"{self.name}: {error}") from None
        return _Packed(self.path, self.name, archive, [(archives.place_of(one).as_posix(), one) for one in entries])

    def _source(self) -> Path | bytes:
        return self.path

    def found(self, name: str) -> Found:
        """As a hand-in, by which the files that a platform has put beside it are found."""
        return Found(name, self.path)

    @property
    def place(self) -> Path:
        """Its path, in which a zip file counts as a folder."""
        return self.path


class _Packed(Place):
    """A file or a folder in a zip file; `below` has its entries, each with the rest of its name."""

    def __init__(self, path: Path, name: str, archive: zipfile.ZipFile, below: Sequence[tuple[str, zipfile.ZipInfo]],
                 is_file: bool = False) -> None:
        self.path, self.name, self._archive, self._below = path, name, archive, below
        self.is_folder, self.is_file = not is_file, is_file

    @cached_property
    def inside(self) -> dict[str, Place]:
        parts = defaultdict(list)
        for place, entry in self._below if self.is_folder else ():
            name, _, rest = place.partition("/")
            parts[name].append((rest, entry))
        return {name: _Packed(self.path, name, self._archive, below, not below[0][0])
                for name, below in sorted(parts.items()) if _is_shown(name)}

    def read(self, most: int) -> bytes:
        if not archives.is_plain(entry := self._below[0][1]):
            raise ProjectError(f"{self.name} is a link, is password-protected or uses unusual compression; create a "
                               "plain zip file")
        try:
            with self._archive.open(entry) as file:
                return file.read(most)
        except Exception:  # a broken zip raises a dozen kinds
            raise ProjectError(f"{self.name} is corrupt in the zip file; hand it in again") from None

    def _source(self) -> Path | bytes:
        if self._below[0][1].file_size > HAND_IN_BYTES:
            raise ProjectError(f"{self.name} is larger than {HAND_IN_BYTES // MB} MB; include only the project's own "
                               "files")
        return self.read(HAND_IN_BYTES)

    def found(self, name: str) -> Found:
        return Found(name, self.path, entry=self._below[0][1])

    @property
    def place(self) -> Path:
        rest, entry = self._below[0]
        return self.path / archives.place_of(entry).as_posix().removesuffix(rest)


def _is_shown(name: str) -> bool:
    return name[:1] not in ("", ".") and name != "__MACOSX"


def _is_zip(place: Place) -> bool:
    return place.is_file and is_zip(PurePosixPath(place.name))


def _by_a_platform(names: Sequence[str]) -> bool:
    return any(re.fullmatch(r"submission_\d+", name) or origin.platform
               for name, origin in origins([{"name": name} for name in names]).items())


def _teams_in(folder: Place, out: Path | None) -> dict[str, Place]:
    teams: dict[str, Place] = {}
    for name, one in folder.inside.items():
        if not isinstance(one, _Packed):
            one = Place(one.path, follow=True)
            if one.is_folder and _is_for_reports(one, out):
                continue
        if _is_zip(one) and name[:-4] in folder.inside and _may_hold_a_project(folder.inside[name[:-4]]):
            if unpacked := teams.get(visible(name[:-4], 200)):
                unpacked.zip_beside = one
            continue  # somebody has unpacked it
        if name[0] != "_" and (one.is_folder or _is_zip(one) or _OTHER_ARCHIVE.search(name)):
            called = visible(name[:-4] if _is_zip(one) and name[:-4] not in folder.inside else name, 200)
            while called in teams:
                called += "+"
            teams[called] = one
    return teams


def _is_for_reports(folder: Place, out: Path | None) -> bool:
    """Whether it is dslab's, or is about to be, or has nothing but such folders in it."""
    def is_ours(path: Path) -> bool:
        return written_in(path) is not None or out is not None and is_same(path, out)

    if _may_hold_a_project(folder):
        return False
    inside = folder.inside.values()
    if is_ours(folder.path):
        return not any(_is_zip(one) and not one.name.endswith(("-feedback.zip", "-exams.zip")) for one in inside)
    return bool(inside) and all(one.is_folder and is_ours(one.path) for one in inside)


def _may_hold_a_project(place: Place) -> bool:
    try:
        return any(_projects(place, None))
    except ProjectError:
        return True


def find_teams(path: Path, out: Path | None = None) -> dict[str, Place]:
    """Each folder and each zip file in this folder or zip file is a team's, apart from reports, such as `out`.

    Raises:
        ProjectError: it can't be read.
    """
    if not (top := Place(path, follow=True)).is_folder and not _is_zip(top):
        raise ProjectError("this is neither a folder nor a zip file; pass the one that contains the teams' projects")
    teams = _teams_in(top if top.is_folder else top.opened(), out)
    while len(teams) == 1 and not _by_a_platform(list(teams)):  # one folder or zip file around all teams
        (only,) = teams.values()
        try:
            only = only.opened() if _is_zip(only) and not isinstance(only, _Packed) else only
            inner = {} if FORM in only.inside else _teams_in(only, out)
        except ProjectError:
            break
        if not (_by_a_platform(list(inner)) or top.is_file and len(inner) > 1):
            break
        teams = inner
    return {name: one for name, one in teams.items() if not _is_online_text(name, one, teams)}


def collect_teams(path: Path, out: Path | None = None,
                  services: Sequence[Path] = ()) -> tuple[dict[str, Place], list[Doubt]]:
    """Like `find_teams`, but a file that was handed in instead of a project is a team's too. Doubts list the rest."""
    teams = find_teams(path, out)
    collection = collect([path, *services], [Found(name, team.place) for name, team in teams.items()])
    for file in collection.hand_ins if teams else ():
        if file.problem:
            team = Place(file.path, follow=True)
            if file.entry:
                team = reduce(lambda at, name: at.inside[name], archives.place_of(file.entry).parts, team.opened())
            teams[file.name] = team
    return teams, list(collection.doubts())


def _is_online_text(name: str, place: Place, teams: dict[str, Place]) -> bool:
    """Moodle has a second folder for what a team has typed."""
    return ("_assignsubmission_onlinetext" in name and not _may_hold_a_project(place)
            and name.replace("_assignsubmission_onlinetext", "_assignsubmission_file") in teams)


def _projects(top: Place, zips: list[Place] | None) -> Iterator[Place]:
    """The outermost folders with a form. The zip files that were passed are added to `zips`."""
    level = [top]
    for _ in range(_DEEPEST + 1):
        if found := [one for one in level if FORM in one.inside]:
            yield from found
            return
        below = [one for folder in level if "pyvenv.cfg" not in folder.inside for one in folder.inside.values()]
        if zips is not None:
            zips += filter(_is_zip, below)
        level = [one for one in below if one.is_folder]


def _digest(project: Place) -> object:
    """Returns the same for two copies of a project. One that is too large to compare equals no other."""
    digest, room, places = hashlib.sha256(), HAND_IN_BYTES, [project]
    for place in places:  # the list grows
        inside = {name: below for name, below in place.inside.items() if not (name in _LEFT_BEHIND or _is_zip(below))}
        places += inside.values()
        try:
            data = place.read(room) if place.is_file else b""
        except OSError:
            return project
        room -= len(data)
        if not room or len(places) > _MOST_COMPARED:
            return project
        digest.update(ascii((list(inside), len(data))).encode() + data)
    return digest.digest()


def project_in(team: Place) -> Place:
    """The project in a team's folder or zip file: a few levels down, or else in a zip file there.

    Raises:
        ProjectError: there is none, or there are several.
    """
    zips = [team] if _is_zip(team) else []
    found = list(_projects(team, zips))
    for count, one in enumerate(() if found else zips):  # the list grows
        if count == PROJECT_ZIPS:
            raise ProjectError(f"there are more than {PROJECT_ZIPS} zip files; hand in one")
        more: list[Place] = []
        found += (projects := list(_projects(one.opened(), more)))
        zips += [] if projects else more
    if 1 < len(found) <= PROJECT_ZIPS:
        found = list({_digest(project): project for project in found}.values())
    if len(found) > 1:
        raise ProjectError(f"both {found[0].name} and {found[1].name} contain a project; remove one")
    if not found:
        raise ProjectError(f"there is no {FORM}; if the project is in an archive other than a zip file, unpack it")
    return found[0]


def notes_on_zips(team: Place, project: Place) -> Iterator[str]:
    """Names each zip file of a team that holds another version than its unpacked project, which counts."""
    zips = [team.zip_beside] if team.zip_beside else []
    if not any(_projects(team, zips)):
        return
    zips += filter(_is_zip, project.inside.values())
    for archive in zips[:PROJECT_ZIPS]:
        with suppress(ProjectError):  # it holds something else
            if _digest(project_in(archive)) != _digest(project):
                yield (f"{visible(archive.name, 80)} seems to contain a different version. The unpacked project is the "
                       "one that counts.")

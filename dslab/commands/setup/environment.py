"""The course's own environment: made once, checked in a moment, made again when what it is made from changed.

A record inside `.venv` says whether the last set-up came to its end. It is written *before* the first file is
installed and marked ready after the last one, so a set-up that was killed at any point is seen at the next
call and done again from nothing: installers take a half-copied package for a complete one.
Whether the environment finds the course is not recorded, but tried at every start; see `link.py`.
"""

from __future__ import annotations

import contextlib
import hashlib
import importlib.util
import json
import os
import shutil
import subprocess
import sys
import tomllib
from collections.abc import Callable, Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

from dslab.commands.setup import pins
from dslab.commands.setup.fetched_uv import PIP_VERSION, FetchedUv, bundled_pip
from dslab.commands.setup.installers import (
    FOREIGN_MODULES,
    NO_INDEX,
    base_python,
    command_environment,
    pip_environment,
    reason_of,
    version_of,
    working_uv,
)
from dslab.commands.setup.link import Link, python_path, site_packages
from dslab.common.locks import take_lock
from dslab.common.outputs import replace_file
from dslab.common.places import ROOT
from dslab.extras import EXTRAS, NO_WHEEL, unfinished_mark

ANNOUNCEMENTS = "@jupyterlab/apputils-extension:announcements"
_SIZES = ("course", "quick-tests", "tests")  # what an environment may hold; each includes those before it


class SetupError(Exception):
    """The environment cannot be made; the text says to the user why, and what to do."""


class OutOfReach(SetupError):
    """Packages could not be fetched. Installers fetch all before they change any, so nothing has changed."""


def say(line: str) -> None:
    """Report one step, on standard error: standard output belongs to the command's own result."""
    print(line, file=sys.stderr, flush=True)


def interpreter(venv: Path) -> Path:
    """The Python program of an environment."""
    return venv / ("Scripts/python.exe" if os.name == "nt" else "bin/python")


class Environment:
    """The environment in `.venv` beside requirements.txt.

    Args:
        root: the folder of the course.
        tell: called with one line per step.
        tests: with what only tests need, and with every extra that exists for this system.
        quick_tests: with what the quick run needs, which `tests` includes.
    """

    def __init__(
        self, root: Path = ROOT, tell: Callable[[str], None] = say, tests: bool = False, quick_tests: bool = False
    ) -> None:
        self.root, self.tell, self.tests = root, tell, tests
        self.size = "quick-tests" if quick_tests else "course"
        if tests:
            self.size = "tests"
        self.venv = root / ".venv"
        self.python = interpreter(self.venv)
        self.record = self.venv / "dslab.json"
        self.constraints = self.venv / "dslab-pins.txt"
        self.lock: int | None = None
        self.link = Link(root, self.venv, self.python)
        self.link_fault = ""  # what `ensure` could not repair: its cause and cure
        self.fetched_uv = FetchedUv(self.venv, self.python)

    def can_be_made(self) -> bool:
        """True in the course's folder; an installed copy of the package has no pins beside it."""
        return all((self.root / name).is_file() for name in ("requirements.txt", "pyproject.toml"))

    def metadata(self) -> dict[str, Any]:
        """The tables of pyproject.toml."""
        return tomllib.loads((self.root / "pyproject.toml").read_text(encoding="utf-8"))

    def fingerprint(self) -> str:
        """What the environment is made from: the pins, the package's metadata, the folder it is linked to."""
        metadata = self.metadata()
        made_from = [(self.root / "requirements.txt").read_text(encoding="utf-8"), str(self.root)]
        made_from += [
            json.dumps(metadata.get(table), sort_keys=True) for table in ("project", "build-system")
        ]
        return hashlib.sha256("\0".join(made_from).encode()).hexdigest()

    def read_record(self) -> dict[str, str]:
        """The record of the last set-up; empty when there is none that can be read."""
        try:
            record = json.loads(self.record.read_text(encoding="utf-8"))
        except (OSError, ValueError):
            return {}
        return record if isinstance(record, dict) else {}

    def write_record(self, state: str, **more: str) -> None:
        """Replace the record in one step, so that it is never seen half written."""
        replace_file(self.record, json.dumps({"state": state, **more}))

    def ready(self) -> bool:
        """True if the environment is installed, and its Python imports the course from another folder."""
        return self.is_installed() and self.link.try_import().finds_course

    def is_installed(self) -> bool:
        """True if the environment is complete, made from the present requirements, and its Python starts."""
        record = self.read_record()
        return (
            record.get("state") == "ready"
            and record.get("fingerprint") == self.fingerprint()
            and record.get("holds", "course") in _SIZES[_SIZES.index(self.size):]
            and record.get("python") == version_of(self.python)
        )

    def ensure(self) -> Path:
        """Make the environment if it is missing, unfinished or out of date; return its Python.

        A broken link to the course is repaired, or else described in `link_fault`. That needs no installer.

        Raises:
            SetupError: it cannot be made here; the text says what to do.
        """
        if not self.can_be_made():
            raise SetupError(
                f"{self.root} has no requirements.txt: run this command from the course folder, or use `jupyter lab` "
                "and `pytest` in your own environment"
            )
        try:
            if not self.is_installed():
                self.venv.resolve().mkdir(exist_ok=True)  # it may be a symbolic link to a folder that was deleted
                with self.alone():
                    if not self.is_installed():  # somebody else may have finished it meanwhile
                        self.make()
        except OSError as error:
            raise SetupError(
                f"Cannot write {error.filename or self.venv}, because {reason_of(str(error))};"
                " then run the same command again"
            ) from None
        self.link_fault = self.repair_link() if self.link.needs_repair() else ""
        return self.python

    def repair_link(self) -> str:
        """Repair the link to the course. Returns "", or the cause and the cure of what is still wrong."""
        with contextlib.suppress(OSError), self.alone():  # a read-only environment has no lock to take
            if self.link.repair():
                self.tell("Repaired the link from .venv to the course")
                return ""
        trial = self.link.try_import()
        return "" if trial.finds_course else self.link.explain(trial)

    @contextlib.contextmanager
    def alone(self) -> Iterator[None]:
        """Hold the set-up's lock.

        The system releases it when this process and the installers it started are gone, however they ended:
        an installer that outlives a killed set-up is waited for, not raced with.
        """
        with (self.venv / "dslab.lock").open("a") as lock:
            try:
                take_lock(lock.fileno(), wait=False)
            except OSError:
                self.tell("Another set-up is running in this folder: waiting for it to finish")
                take_lock(lock.fileno(), wait=True)
            self.lock = lock.fileno()
            try:
                yield
            finally:
                self.lock = None

    def make(self) -> None:
        """Create or refresh, fill and record the environment. The lock is held."""
        record, version = self.read_record(), version_of(self.python)
        others = any(entry.name != "dslab.lock" for entry in self.venv.iterdir())
        owner = record.get("owner", "user" if others else "course")
        moved = record.get("root", str(self.root)) != str(self.root)  # its programs name the old folder
        whole = record.get("state") == "ready" and version == record.get("python") and not moved
        refresh = owner == "user" or whole
        if owner == "user" and (version is None or tuple(map(int, version.split("."))) < (3, 11)):
            what = f"uses Python {version}" if version else "has a Python that does not start"
            raise SetupError(f"{self.venv} {what}: delete that folder and run the command again")
        if record.get("state") == "unfinished":
            self.tell("The last set-up did not finish: running it again")
        if moved and not refresh:
            self.tell("The course folder has moved: recreating .venv")
        extras = [name for name in EXTRAS if self.has_extra(name) or unfinished_mark(self.venv, name).exists()]
        only_grows = whole and record.get("fingerprint") == self.fingerprint()
        if not whole:
            self.write_record("unfinished", owner=owner)
        if not refresh:
            self.empty()
            for name in extras:  # they come again, even if this set-up fails: somebody may be about to go offline
                unfinished_mark(self.venv, name).touch()
        uv = self.find_uv() or self.fetch_uv()  # a whole environment stays whole if this is cut off
        self.write_record("unfinished", owner=owner)
        if not refresh:
            self.create(uv)
        try:
            self.fill(uv, with_dslab=not only_grows, is_new=not refresh)
        except OutOfReach:
            if whole:
                self.write_record(**record)
            raise
        if self.tests or not only_grows:
            self.renew_extras(list(EXTRAS) if self.tests else extras, uv)
        self.switch_off_news()
        self.configure_pdf_export()
        made = str(version_of(self.python))
        made_from = {"fingerprint": self.fingerprint(), "root": str(self.root)}
        self.write_record("ready", owner=owner, python=made, holds=self.size, **made_from)

    def find_uv(self) -> str | None:
        """Return the user's uv, or else the one that an earlier set-up has fetched."""
        return working_uv() or (str(self.fetched_uv.program) if self.fetched_uv.is_usable() else None)

    def fetch_uv(self) -> str | None:
        """Fetch uv and return its path, or say why the set-up goes on without it."""
        reason = self.fetched_uv.obstacle()
        if reason is None:
            self.tell("Downloading the package installer uv")
            reason = self.fetched_uv.fetch(self.call)
        if reason is None:
            return str(self.fetched_uv.program)
        self.tell(f"Using pip instead of uv, because {reason}")
        return None

    def switch_off_news(self) -> None:
        """Disable JupyterLab's question about news, which covers the corner of the first notebook."""
        file = self.venv / "etc/jupyter/labconfig/page_config.json"
        try:
            settings = json.loads(file.read_bytes()) if file.exists() else {}
            settings.setdefault("disabledExtensions", {})[ANNOUNCEMENTS] = True
        except (ValueError, TypeError, AttributeError):
            self.tell(f"JupyterLab will ask whether to show news, because {file} is in an unrecognised format")
            return
        file.parent.mkdir(parents=True, exist_ok=True)
        replace_file(file, json.dumps(settings, indent=2))

    def configure_pdf_export(self) -> None:
        """Let `jupyter nbconvert` export labs to PDF without Inkscape, unless the user has settings for it."""
        # A wheel could ship this file, but installers overwrite such files without asking.
        file = self.venv / "etc/jupyter/jupyter_nbconvert_config.py"
        if file.exists():
            return
        settings = (ROOT / "dslab/widgets/nbconvert.cfg").read_text(encoding="utf-8")
        file.parent.mkdir(parents=True, exist_ok=True)
        replace_file(file, settings)

    def empty(self) -> None:
        """Remove an environment that this module made and did not finish, or whose Python is gone."""
        for entry in self.venv.iterdir():
            if entry.name not in ("dslab.lock", self.record.name, self.fetched_uv.folder.name):
                shutil.rmtree(entry) if entry.is_dir() and not entry.is_symlink() else entry.unlink()

    def create(self, uv: str | None) -> None:
        """Make the bare environment from the Python that runs this."""
        base = base_python()
        version = ".".join(map(str, sys.version_info[:3]))
        self.tell(f"Creating .venv with Python {version} ({'uv' if uv else 'venv and pip'})")
        if uv:
            # the interpreter is named in full: uv takes a version manager's stubs for something else
            result = self.call_uv(uv, ["venv", "--quiet", "--allow-existing", "--python", base, str(self.venv)])
            if result is None:
                return
            self.tell(f"uv could not create .venv ({result}): using venv instead")
        ensurepip = importlib.util.find_spec("ensurepip")
        if not importlib.util.find_spec("venv") or not (ensurepip or self.create_with_system_pip(base)):
            name = f"python{sys.version_info[0]}.{sys.version_info[1]}-venv"
            raise SetupError(
                "This Python has no venv module: install the python3-venv package (Debian, Ubuntu: `sudo apt install "
                f"{name}`), or uv, and run the command again"
            )
        result = self.call([base, "-m", "venv", str(self.venv)]) if ensurepip else None
        if result is not None:
            raise SetupError(
                f"Cannot create {self.venv} ({result}); the output is in {self.venv / 'dslab.log'}"
            )

    def create_with_system_pip(self, base: str) -> bool:
        """Make the bare environment where the system has pip but no `ensurepip`, as Debian may. True if that worked."""
        if not importlib.util.find_spec("pip") or self.call([base, "-m", "venv", "--without-pip", str(self.venv)]):
            return False
        return self.add_pip_with_system_pip(base)

    def add_pip_with_system_pip(self, base: str) -> bool:
        """Have the pip of the Python `base` install pip into the environment. True if that worked."""
        install = [base, "-m", "pip", "--python", str(self.python), "install", "--quiet", "--no-input", "pip"]
        return self.call(install, pip_environment(Path(base))) is None

    def add_pip(self) -> None:
        """Install pip without uv's help."""
        if self.call([str(self.python), "-m", "ensurepip", "--default-pip"]) is not None:
            self.add_pip_with_system_pip(base_python())

    def pinned(self, requirements: Sequence[str]) -> list[str]:
        """The arguments for uv or pip that install these in the versions of requirements.txt."""
        return ["-c", self.constraints.absolute().as_uri(), *requirements]  # uv would split a path at a blank

    def write_constraints(self) -> None:
        """Write the file that `pinned` names."""
        self.constraints.write_text("\n".join(pins.read_pins(self.root / "requirements.txt")), encoding="utf-8")

    def packages(self, with_dslab: bool = True) -> dict[str, list[str]]:
        """What is installed, one after the other, with the arguments for uv or pip."""
        metadata = self.metadata()
        wanted = self.pinned([*metadata["build-system"]["requires"], *pins.for_first_start(metadata)])
        if self.tests:
            wanted += pins.for_tests(metadata)
        elif self.size == "quick-tests":
            wanted += pins.for_quick_tests(metadata)
        steps = {"the pinned packages": wanted}
        if with_dslab:  # what builds the package is installed by then, so that linking it needs no further download
            steps["dslab itself"] = ["--no-build-isolation", "--no-deps", "-e", str(self.root)]
        return steps

    def fill(self, uv: str | None, with_dslab: bool = True, is_new: bool = False) -> None:
        """Install into the environment, with uv where it works and pip otherwise.

        Args:
            with_dslab: False leaves the package itself as it is installed.
            is_new: the environment was empty, so pip can overwrite whatever a failed uv has half copied.

        Raises:
            SetupError: pip could not either.
        """
        self.write_constraints()
        failed = self.fill_with_uv(uv, with_dslab) if uv else None
        if uv and failed is None:
            return
        if failed:
            self.tell(f"uv failed because {failed}. Trying pip")
        self.tell("Installing with pip, which takes one to three minutes")
        overwrite = ["--ignore-installed"] if is_new and _may_have_copied(failed) else []
        for what, arguments in self.packages(with_dslab).items():
            result = self.pip_install([*overwrite, *arguments])
            if result is not None:
                if result == NO_WHEEL:
                    result += ": use a different Python (3.11 or later) or a different index"
                untouched = all(reason.startswith(NO_INDEX) for reason in (result, failed or result))
                raise (OutOfReach if untouched else SetupError)(
                    f"Cannot install {what}, because {result}; then run the same command again."
                    f" The full output is in {self.venv / 'dslab.log'}"
                )

    def pip_install(self, arguments: Sequence[str]) -> str | None:
        """Install with pip. Returns None, or why it failed."""
        pip = [str(self.python), "-m", "pip"]
        if self.call([*pip, "--version"]) is not None:
            self.add_pip()
        # As with uv, only what is imported gets compiled, which saves a quarter of the space.
        options = ["--disable-pip-version-check", "--no-input", "--quiet", "--retries", "2", "--no-compile"]
        return self.call([*pip, "install", *options, *arguments], pip_environment(self.python))

    def call_uv(self, uv: str, arguments: Sequence[str]) -> str | None:
        """Run uv: the user's with its own settings, the fetched one with pip's. Returns None, or why it failed."""
        return self.call([uv, *arguments], self.fetched_uv.variables() if self.is_fetched(uv) else None)

    def is_fetched(self, uv: str) -> bool:
        """True unless this uv is the user's own."""
        return uv == str(self.fetched_uv.program)

    def uv_install(self, uv: str, arguments: Sequence[str]) -> str | None:
        """Install with uv. Returns None, or why it failed."""
        options = self.fetched_uv.install_options() if self.is_fetched(uv) else []
        return self.call_uv(uv, ["pip", "install", "--quiet", "--python", str(self.python), *options, *arguments])

    def fill_with_uv(self, uv: str, with_dslab: bool = True) -> str | None:
        """Returns None, or why uv could not."""
        for what, arguments in self.packages(with_dslab).items():
            self.tell(f"Installing {what}")
            result = self.uv_install(uv, arguments)
            if result is not None:
                return result
        if not self.has_module("pip"):
            wheel = bundled_pip()
            if reason := self.uv_install(uv, [wheel.as_uri() if wheel else f"pip=={PIP_VERSION}"]):
                self.tell(f"`%pip install` will not work in notebooks, because {reason}")
        if self.is_fetched(uv):
            return None
        # a setting of uv's own, such as `target`, may have sent them elsewhere without a word
        into = ["--python", str(self.python)]
        name = self.metadata()["project"]["name"]
        asked = [self.call([uv, "--no-config", "pip", *ask, *into]) for ask in (["show", name], ["check"])]
        return None if asked == [None, None] else "its settings prevent packages from being installed in .venv"

    def has_extra(self, name: str) -> bool:
        """True if the packages of one of EXTRAS are there, in any version."""
        return all(map(self.has_module, EXTRAS[name].packages.values()))

    def has_module(self, module: str) -> bool:
        """True if the environment has a package that is imported by this name."""
        return any((site / module / "__init__.py").exists() for site in site_packages(self.venv))

    def add_extra(self, name: str) -> str | None:
        """Install one of EXTRAS. Returns None, or why that failed."""
        try:
            with self.alone():
                if self.has_extra(name) and not unfinished_mark(self.venv, name).exists():
                    return None  # another kernel was quicker
                self.write_constraints()
                return self.install_extra(name, self.find_uv())
        except OSError as error:
            return reason_of(str(error))

    def finish_extras(self) -> None:
        """Install again each extra whose installer did not come to its end, and go on without those that fail."""
        for name, extra in EXTRAS.items():
            if unfinished_mark(self.venv, name).exists():
                self.tell(f"Finishing the installation of {extra.title}")
                if reason := self.add_extra(name):
                    self.tell(f"Continuing without {extra.title}, because {reason}")

    def renew_extras(self, names: Sequence[str], uv: str | None) -> None:
        """Bring extras to their pinned versions, and go on without those that fail. The lock is held."""
        for name in names:
            if pins.for_extra(self.metadata(), name):
                self.tell(f"Installing {EXTRAS[name].title}")
                if reason := self.install_extra(name, uv):
                    self.tell(f"Continuing without the pinned version of {EXTRAS[name].title}, because {reason}")

    def install_extra(self, name: str, uv: str | None) -> str | None:
        """As `add_extra`, with the lock held. Nothing is compiled, so a system without wheels learns that at once."""
        arguments = ["--only-binary", ":all:", *self.pinned(pins.for_extra(self.metadata(), name))]
        mark = unfinished_mark(self.venv, name)
        half_copied = mark.exists()
        mark.touch()
        reason = None
        if uv:
            reason = self.uv_install(uv, [*arguments, "--reinstall"] if half_copied else arguments)
            half_copied = half_copied or _may_have_copied(reason)
        if not uv or reason or not self.has_extra(name):
            pips_reason = self.pip_install([*arguments, "--ignore-installed"] if half_copied else arguments)
            reason = pips_reason and (reason or pips_reason)  # where uv made .venv, pip may only say that it is missing
        if reason in (None, NO_WHEEL) or not (half_copied or _may_have_copied(reason)):
            mark.unlink()
        if reason is None and not self.has_extra(name):
            return NO_WHEEL  # pyproject.toml leaves it out for this system
        return reason

    def call(self, command: Sequence[str], variables: Mapping[str, str] | None = None) -> str | None:
        """Run one program silently. Returns None, or briefly why it failed; the log has the rest."""
        try:
            done = subprocess.run(
                command,
                stdout=subprocess.PIPE,
                stderr=subprocess.STDOUT,
                stdin=subprocess.DEVNULL,
                text=True,
                errors="replace",
                env=command_environment() if variables is None else variables,
                pass_fds=() if self.lock is None or os.name == "nt" else (self.lock,),
                umask=0o022 if os.name != "nt" and os.geteuid() == 0 else -1,  # root's sandbox reads as nobody
            )
        except OSError as error:
            return f"{command[0]} did not start: {error.strerror}"
        if done.returncode == 0:
            return None
        with (self.venv / "dslab.log").open("a", encoding="utf-8") as log:
            log.write(f"{' '.join(command)}\n{done.stdout}\n")
        return reason_of(done.stdout)


def _may_have_copied(reason: str | None) -> bool:
    """Whether an installer that has failed for this reason may have left a part of a package."""
    return reason is not None and not reason.startswith((NO_INDEX, NO_WHEEL))


def inside(environment: Environment) -> bool:
    """True if this process is run by that environment's Python."""
    return Path(sys.prefix).resolve() == environment.venv.resolve()


def enter(arguments: Sequence[str]) -> int | None:
    """Make the environment if need be and go on in it: `python -m dslab ARGUMENTS` by its own Python.

    Returns None when this process is already in it, without modules from elsewhere. On Linux and macOS the
    process is replaced, so that its id, its terminal and its signals stay the caller's; Windows gets a child
    process, and its exit status is returned.
    """
    is_quick_run = list(arguments) == ["test"]
    environment = Environment(tests=arguments[0] == "test" and not is_quick_run, quick_tests=is_quick_run)
    python = environment.ensure()
    own_path = python_path(environment.root)
    in_place_of_link = {"PYTHONPATH": own_path} if environment.link_fault else {}
    if inside(environment) and all(os.environ.get(name, "") in ("", own_path) for name in FOREIGN_MODULES):
        if environment.link_fault:
            say("This command works, but VS Code and pytest will not find the course in .venv. "
                f"{environment.link_fault}")
            os.environ.update(in_place_of_link)
        if arguments[0] in ("lab", "test"):
            environment.finish_extras()
        return None
    command = [str(python), "-m", "dslab", *arguments]
    variables = command_environment() | in_place_of_link
    sys.stdout.flush()
    if os.name != "nt":
        os.execve(command[0], command, variables)
    child = subprocess.Popen(command, env=variables)
    while True:
        try:
            return child.wait()
        except KeyboardInterrupt:  # the child got it too and ends by itself
            continue

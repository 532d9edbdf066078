"""The uv that pip fetches into `.venv` on a machine that has none, because uv installs several times faster.

With pip alone, a student's first start would take one to three minutes instead of half a minute.

This uv works in pip's place, so it follows pip's settings and no files of its own. If it can't follow one of those
settings, it is not used.
"""

from __future__ import annotations

import functools
import importlib.util
import os
import shutil
import sys
import sysconfig
import zipfile
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path

from dslab.commands.setup.installers import base_python, is_uv, pip_environment, variables_of_pip
from dslab.commands.setup.link import site_packages

# These two are not in requirements.txt, which would put them into everybody's own environment.
UV_VERSION = "0.14.1"
PIP_VERSION = "26.3.1"  # for a Python that bundles no pip

# uv's own variables that have no say in which packages come, from where, or where they go.
_HARMLESS = ("UV_CACHE_DIR", "UV_NO_CACHE", "UV_LINK_MODE", "UV_CONCURRENT_", "UV_HTTP_")
_PROXIES = ("HTTP_PROXY", "HTTPS_PROXY", "ALL_PROXY")

# Runs a program with these variables. Returns None, or why it failed.
Call = Callable[[Sequence[str], Mapping[str, str]], str | None]


class UntranslatableError(Exception):
    """A setting of pip has no equal in uv. The text is the setting's name."""


class FetchedUv:
    """The copy of uv in the environment `venv`, whose interpreter is `python`."""

    def __init__(self, venv: Path, python: Path) -> None:
        self.venv, self.python = venv, python
        self.folder = venv / "dslab-uv"
        self.program = self.folder / UV_VERSION / ("uv.exe" if os.name == "nt" else "uv")

    def is_usable(self) -> bool:
        """Whether it is there, starts, and can follow the settings that pip has now."""
        return self.program.is_file() and is_uv(str(self.program)) and self.obstacle() is None

    def obstacle(self) -> str | None:
        """Return why it can't work in pip's place here, or None."""
        if self._pip is None:
            return "this Python has no pip to download uv with"
        if self._has_own_settings() and not any((site / "pip").is_dir() for site in site_packages(self.venv)):
            return ".venv has settings for pip, but no pip yet to read them"
        try:
            self.variables()
        except UntranslatableError as setting:
            return f"pip's {setting} setting cannot be passed on to uv"
        return None

    def fetch(self, call: Call) -> str | None:
        """Download and unpack it. Return None, or why that failed. Only a whole program gets its final name."""
        assert self._pip is not None
        shutil.rmtree(self.folder, ignore_errors=True)  # an older version, or what a killed fetch has left
        draft = self.folder / "draft"
        # Unlike `install`, `download` is allowed in a Python that the system manages.
        options = ["--disable-pip-version-check", "--no-input", "--quiet", "--retries=1", "--only-binary=:all:"]
        download = [*self._pip, "download", *options, "--no-deps", "--dest", str(draft), f"uv=={UV_VERSION}"]
        try:
            if call(download, self._pip_variables) is not None:
                return "pip could not download uv"
            _unpack_program(draft, self.program.name)
            draft.rename(self.program.parent)
        except (OSError, KeyError, ValueError, zipfile.BadZipFile):
            return "uv could not be unpacked"
        finally:
            shutil.rmtree(draft, ignore_errors=True)
        if not is_uv(str(self.program)):
            shutil.rmtree(self.folder, ignore_errors=True)
            return "uv does not start on this machine"
        return None

    def variables(self) -> dict[str, str]:
        """Return the variables that it runs with."""
        return translate(self._pip_variables)

    def install_options(self) -> list[str]:
        """Return the settings for which uv has no variable, as options of `uv pip install`."""
        no_index = self._pip_variables.get("PIP_NO_INDEX", "").lower() in ("1", "y", "yes", "t", "true", "on")
        return ["--no-index"] if no_index else []

    def _has_own_settings(self) -> bool:
        """Whether the environment has a file of pip's settings, which only its own pip reads."""
        return any((self.venv / name).is_file() for name in ("pip.conf", "pip.ini"))

    @functools.cached_property
    def _pip(self) -> list[str] | None:
        """The command of a pip that runs without being installed first."""
        if importlib.util.find_spec("pip"):
            return [sys.executable, "-P", "-m", "pip"]
        wheel = bundled_pip()
        return [base_python(), str(wheel / "pip")] if wheel else None

    @functools.cached_property
    def _pip_variables(self) -> dict[str, str]:
        assert self._pip is not None
        if self._has_own_settings():
            return pip_environment(self.python)
        return variables_of_pip(self._pip)


def bundled_pip() -> Path | None:
    """Return the wheel that `ensurepip` would install, if there is one. Debian and Fedora keep it apart."""
    folders = []
    if of_system := sysconfig.get_config_var("WHEEL_PKG_DIR"):
        folders.append(Path(of_system))
    folders.append(Path(sysconfig.get_path("stdlib"), "ensurepip", "_bundled"))
    for folder in folders:
        if wheels := sorted(folder.glob("pip-*.whl")):
            return wheels[-1]
    return None


def translate(pip: Mapping[str, str]) -> dict[str, str]:
    """Turn the variables that pip runs with into those for uv. Arguments would show passwords to other users.

    Raises:
        UntranslatableError: uv would not reach packages in the same way.
    """
    if pip.get("PIP_KEYRING_PROVIDER") in ("import", "subprocess"):
        raise UntranslatableError("keyring-provider")
    uv = {name: value for name, value in pip.items() if not name.startswith("UV_") or name.startswith(_HARMLESS)}
    settings = _sources(pip) | _certificates(pip) | {"UV_NO_CONFIG": "1"}
    if proxy := pip.get("PIP_PROXY"):
        uv = {name: value for name, value in uv.items() if name.upper() not in (*_PROXIES, "NO_PROXY")}
        settings |= dict.fromkeys(_PROXIES, proxy if "://" in proxy else f"http://{proxy}")
    if timeout := pip.get("PIP_TIMEOUT") or pip.get("PIP_DEFAULT_TIMEOUT"):
        settings["UV_HTTP_TIMEOUT"] = timeout.partition(".")[0]
    if pip.get("PIP_NO_CACHE_DIR"):  # for pip, even "false" switches the cache off
        uv.setdefault("UV_NO_CACHE", "1")
    elif cache := pip.get("PIP_CACHE_DIR"):
        uv.setdefault("UV_CACHE_DIR", str(_local_path(cache) / "uv"))
    if os.name == "nt":
        uv.setdefault("UV_LINK_MODE", "copy")  # OneDrive refuses hard links
    return uv | {name: value for name, value in settings.items() if value}


def _sources(pip: Mapping[str, str]) -> dict[str, str]:
    links = _addresses(pip.get("PIP_FIND_LINKS", ""))
    if any("," in link for link in links):
        raise UntranslatableError("find-links")
    index = pip.get("PIP_INDEX_URL", "")
    if index and "://" not in index:
        index = _local_path(index).as_uri()
    return {
        "UV_INDEX_URL": index,
        "UV_EXTRA_INDEX_URL": " ".join(_addresses(pip.get("PIP_EXTRA_INDEX_URL", ""))),
        "UV_INDEX_STRATEGY": "unsafe-best-match",  # uv's name for what pip does: it looks in every index
        "UV_FIND_LINKS": ",".join(links),
    }


def _certificates(pip: Mapping[str, str]) -> dict[str, str]:
    settings = {"UV_INSECURE_HOST": " ".join(pip.get("PIP_TRUSTED_HOST", "").split())}
    if authorities := pip.get("PIP_CERT") or pip.get("REQUESTS_CA_BUNDLE") or pip.get("CURL_CA_BUNDLE"):
        if not _local_path(authorities).is_file():
            raise UntranslatableError("cert")
        settings["SSL_CERT_FILE"] = str(_local_path(authorities))
    else:
        settings["UV_SYSTEM_CERTS"] = "1"  # as pip does from 24.2 on
    if client := pip.get("PIP_CLIENT_CERT"):
        settings["SSL_CLIENT_CERT"] = str(_local_path(client))
    return settings


def _addresses(setting: str) -> list[str]:
    """Split a list of URLs and paths into URLs. Leave out missing paths, which pip ignores and uv refuses."""
    addresses = []
    for place in setting.split():
        if "://" in place or place.startswith("file:"):
            addresses.append(place)
        elif _local_path(place).exists():
            addresses.append(_local_path(place).as_uri())
    return addresses


def _local_path(setting: str) -> Path:
    return Path(os.path.expanduser(setting)).absolute()  # noqa: PTH111  # pathlib's raises for an unknown user


def _unpack_program(folder: Path, name: str) -> None:
    """Replace the one wheel in a folder with the program that it holds."""
    (wheel,) = folder.glob("uv-*.whl")
    with zipfile.ZipFile(wheel) as archive:
        (folder / name).write_bytes(archive.read(f"uv-{UV_VERSION}.data/scripts/{name}"))
    (folder / name).chmod(0o755)
    wheel.unlink()

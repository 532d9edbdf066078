"""What the set-up asks of the machine: does uv work, why did an installer fail, is another one running."""

from __future__ import annotations

import ast
import os
import shutil
import subprocess
import sys
from collections.abc import Sequence
from pathlib import Path

from dslab.extras import NO_WHEEL

# Variables of the caller's shell that give a Python somebody else's modules: a cluster sets them for its own Python.
FOREIGN_MODULES = ("PYTHONHOME", "PYTHONPATH", "PYTHONPLATLIBDIR")
# Those, and what would send an installation somewhere else than into .venv.
MISLEADING = (
    *FOREIGN_MODULES,
    "PIP_PREFIX",
    "PIP_ROOT",
    "PIP_TARGET",
    "PYTHONDONTWRITEBYTECODE",  # containers set it; every kernel would compile its packages again
    "PYTHONEXECUTABLE",
    "UV_NO_EDITABLE",
    "UV_SYSTEM_PYTHON",
    "__PYVENV_LAUNCHER__",
)

# The settings of pip that say how to reach packages. The others, such as `user` and `target`, say what to do with
# them, and that is for the set-up to say.
REACHING = (
    "cache-dir",
    "cert",
    "client-cert",
    "default-timeout",
    "extra-index-url",
    "find-links",
    "index-url",
    "keyring-provider",
    "no-cache-dir",
    "no-index",
    "proxy",
    "timeout",
    "trusted-host",
    "use-deprecated",
    "use-feature",
)

NO_INDEX = "the package index could not be reached"
# What went wrong and what to do about it, and what installers and systems print then. The first that fits counts.
REASONS = (
    (
        "a disk is full: free 1 GB for the course folder, your home folder and temporary files",
        ("no space left on device", "os error 28", "disk quota exceeded", "not enough space on the disk"),
    ),
    (
        "the path to the course folder is too long for this system: move the folder to a shorter path, such as "
        "C:\\dslab",
        ("long path support", "name too long", "extension is too long", "winerror 206", "os error 206"),
    ),
    (
        "another program is using files in .venv: close JupyterLab and anything else that is running in the course "
        "folder",
        ("access is denied", "winerror 5]", "used by another process", "winerror 32", "os error 32"),
    ),
    (
        "the folder is read-only or belongs to another user: move the course folder to a writable location",
        ("read-only file system", "permission denied", "os error 13", "os error 30"),
    ),
    (
        f"{NO_INDEX} securely, as its certificate is not trusted here: check this machine's clock, and if your network "
        "inspects connections, set SSL_CERT_FILE to its certificate file",
        ("certificate verify failed", "invalid peer certificate"),
    ),
    (
        f"{NO_INDEX}: check the network connection",
        (
            "name resolution",
            "name or service not known",
            "nodename nor servname",
            "getaddrinfo",
            "dns error",
            "connection refused",
            "connection error",
            "connect error",
            "newconnectionerror",
            "network is unreachable",
            "network was disabled",
            "timed out",
            "error sending request",
            "tcp connect",
            "max retries exceeded",
            "proxyerror",
        ),
    ),
    (
        "a package has no prebuilt version for this system, and the header files needed to compile it are missing: use "
        "an older Python (at least 3.11), or install the headers (on Debian, Python's are in python3-dev)",
        (".h: no such file", ".h' file not found", "cannot open include file"),
    ),
    (
        "a package has no prebuilt version for this system and could not be compiled: install a C compiler (macOS: "
        "`xcode-select --install`; Debian, Ubuntu: `sudo apt install build-essential python3-dev`)",
        ("failed building wheel", "could not build wheels", "failed to build"),
    ),
    # The pins fit together, so the last two mean that the index lacks one of them.
    (NO_WHEEL, ("no matching distribution", "no solution found", "have conflicting dependencies")),
)


def command_environment() -> dict[str, str]:
    """The variables that installers and re-executed commands run with."""
    variables = {name: value for name, value in os.environ.items() if name not in MISLEADING}
    if _is_uvs_cache_read_only():  # pip goes on without its cache, but uv would stop
        variables["UV_NO_CACHE"] = "1"
    return variables | {"PIP_USER": "0"}  # `user = true` in pip's file would fail in every environment


def _is_uvs_cache_read_only() -> bool:
    """Whether uv would keep its cache in the usual place and can't write there, as in a read-only home."""
    if os.name == "nt" or "UV_CACHE_DIR" in os.environ:
        return False
    # pathlib's `expanduser` raises for a user without a home, whom containers often have
    cache = Path(os.environ.get("XDG_CACHE_HOME") or os.path.expanduser("~/.cache"), "uv")  # noqa: PTH111
    existing = [folder for folder in (cache, *cache.parents) if os.access(folder, os.F_OK)]
    return not (existing and os.access(existing[0], os.W_OK | os.X_OK))


def base_python() -> str:
    """Return the Python that runs this, outside any environment."""
    return str(getattr(sys, "_base_executable", None) or sys.executable)


def pip_environment(python: Path) -> dict[str, str]:
    """As `variables_of_pip`, for the pip that is installed for a Python."""
    return variables_of_pip([str(python), "-m", "pip"])


def variables_of_pip(pip: Sequence[str]) -> dict[str, str]:
    """The variables that pip runs with: of its own settings only those that say how to reach packages.

    They may stand in files of the system and the user and in variables; pip itself says which there are.
    """
    variables = command_environment()
    ask = [*pip, "--disable-pip-version-check", "config", "list"]
    plainly = {"PYTHONIOENCODING": "utf-8", "PIP_QUIET": "0"}  # a quiet pip lists nothing
    answer = subprocess.run(ask, capture_output=True, encoding="utf-8", errors="replace", env=variables | plainly)
    kept = {f"PIP_{name.replace('-', '_').upper()}" for name in REACHING}  # even if pip could not answer
    variables = {name: value for name, value in variables.items() if name in kept or not name.startswith("PIP_")}
    if Path(variables.get("SSL_CERT_FILE", "")).is_file():
        variables.setdefault("PIP_CERT", variables["SSL_CERT_FILE"])  # as uv reads it
    for section in ("global", "install", ":env:"):  # the later ones overrule
        for line in answer.stdout.splitlines():
            name, _, value = line.partition("=")
            if name.startswith(f"{section}.") and name.removeprefix(f"{section}.") in REACHING:
                key = name.removeprefix(f"{section}.").replace("-", "_").upper()
                variables[f"PIP_{key}"] = str(ast.literal_eval(value))
    return variables | {"PIP_CONFIG_FILE": os.devnull}


def reason_of(output: str) -> str:
    """Why an installer failed and what to do: a known cause, else its first line that speaks of an error."""
    lower = output.lower()
    for reason, signs in REASONS:
        if any(sign in lower for sign in signs):
            return reason + (proxies() if reason.startswith(NO_INDEX) else "")
    lines = [line.strip() for line in output.splitlines() if line.strip()]
    told = next((line for line in lines if "error" in line.lower()), lines[-1] if lines else "")
    return (f"the installer failed with “{told}”: fix that problem" if told
            else "the installer failed without any output")


def proxies() -> str:
    """The proxy that connections go through, as one more thing to check; by its variable, as its address may
    hold a password."""
    from urllib.request import getproxies  # here, because it would be a third of every command's start

    names = [name for name in os.environ if name.lower() in ("http_proxy", "https_proxy", "all_proxy")]
    where = " and ".join(sorted(name for name in names if os.environ[name]))
    if not where and getproxies():
        where = "the system settings"
    return f", and the proxy configured in {where}" if where else ""


def version_of(python: Path) -> str | None:
    """The "major.minor" an interpreter reports, or None when it does not start."""
    ask = [str(python), "-c", "import sys; print('%d.%d' % sys.version_info[:2])"]
    try:
        answer = subprocess.run(ask, capture_output=True, text=True, env=command_environment(), timeout=60)
    except (OSError, subprocess.TimeoutExpired):
        return None
    return answer.stdout.strip() if answer.returncode == 0 else None


def working_uv() -> str | None:
    """The path of a uv that starts, or None: a version manager may leave a stub that does not."""
    path = shutil.which("uv")
    return path if path and is_uv(path) else None


def is_uv(program: str) -> bool:
    """Whether a program starts, and says that it is uv."""
    try:
        answer = subprocess.run([program, "--version"], capture_output=True, timeout=60)
    except (OSError, subprocess.TimeoutExpired):
        return False
    return answer.returncode == 0 and answer.stdout.startswith(b"uv ")

"""`python -m tests.tidy [PATH ...]` formats new files, lints all code, and type-checks the JavaScript.

A file is new unless unformatted.ini lists it. The package's new functions have a limit on their complexity, except in
the files of complexity_exempt.ini. Each check returns its findings as text, which is empty if all is well.
"""

import argparse
import configparser
import json
import os
import re
import subprocess
import sys
import tempfile
from collections import defaultdict
from pathlib import Path

from dslab.commands.components import find, why_missing
from dslab.commands.test import install_packages, node_version, why_too_old
from dslab.common.joiner import JoinError
from dslab.common.joiner.modules import read_module
from tests.joined_scripts import joined_scripts

ROOT = Path(__file__).resolve().parents[1]
JS_TESTS = ROOT / "tests" / "js"
DATA = (ROOT / "tests/inputs", ROOT / "tests/builds/quorum")  # users' files, and texts of cells
MOST_COMPLEXITY = 12  # McCabe's measure: one more than a function's branches and loops
TOOLS = {"oxlint": "oxlint/bin/oxlint", "tsc": "typescript/bin/tsc", "prettier": "prettier/bin/prettier.cjs"}
UNTYPED_PARAMETER = re.compile(r"^(.+)\((\d+),(\d+)\): error TS(?:7006|7019|7031): [^']*'(.+?)'", re.MULTILINE)
INSIDE_CALLBACK_PARAMETERS = re.compile(r"[(,:]\s*(?:async )?\([^()]*\Z")


def new_files(root: Path = ROOT) -> list[Path]:
    """Return the Python and JavaScript files that are held to a formatter."""
    old = _listed_files(root, "unformatted.ini")
    files = []
    for top in ("dslab", "tests", ".ci", ".github"):
        for folder, subfolders, names in os.walk(root / top):
            subfolders[:] = [name for name in subfolders if _holds_sources(Path(folder, name))]
            files += [Path(folder, name) for name in names]
    return sorted(file for file in files if file not in old and file.suffix in (".py", ".js", ".mjs", ".ts"))


def _listed_files(root: Path, list_name: str) -> set[Path]:
    listing = configparser.ConfigParser()
    listing.read_string((root / "tests" / list_name).read_text("utf-8"))
    return {root / folder / name for folder, names in listing["folders"].items() for name in names.split()}


def _holds_sources(folder: Path) -> bool:
    return folder not in DATA and not folder.name.startswith((".", "node_modules", "__pycache__"))


def why_no_tools(install: bool) -> str | None:
    """Return why the JavaScript cannot be checked on this machine, or None."""
    if reason := why_missing("node") or why_missing("npm") or why_too_old(node_version()):
        return reason
    if all((JS_TESTS / "node_modules" / tool).is_file() for tool in TOOLS.values()):
        return None
    return install_packages() if install else "needs the packages of tests/js: run `npm ci` there"


def _run(*command, folder: Path = ROOT) -> str:
    done = subprocess.run(command, cwd=folder, capture_output=True, encoding="utf-8", errors="replace")
    if done.returncode == 0:
        return ""
    return done.stdout + done.stderr or f"{command} ended with status {done.returncode}"


def _run_tool(name: str, *arguments, folder: Path = ROOT) -> str:
    return _run(find("node").path, JS_TESTS / "node_modules" / TOOLS[name], *arguments, folder=folder)


def format_python(files: list[Path], write: bool = False) -> str:
    """Check the layout of the Python files among these, or rewrite them."""
    files = [file for file in files if file.suffix == ".py"]
    options = [] if write else ["--check"]
    return _run(sys.executable, "-m", "ruff", "format", *options, *files) if files else ""


def too_complex(files: list[Path], root: Path = ROOT) -> str:
    """Find functions with too many branches in the package's Python files among these."""
    exempt = _listed_files(root, "complexity_exempt.ini")
    sources = [file for file in files if file.suffix == ".py" and file.is_relative_to(root / "dslab")]
    sources = [file for file in sources if file not in exempt]
    limit = f"lint.mccabe.max-complexity={MOST_COMPLEXITY}"
    options = ["--isolated", "--select=C901", "--config", limit, "--ignore-noqa", "--output-format=concise"]
    return _run(sys.executable, "-m", "ruff", "check", *options, *sources) if sources else ""


def format_javascript(files: list[Path], write: bool = False) -> str:
    """Check the layout of the JavaScript files among these, or rewrite them."""
    files = [file for file in files if file.suffix != ".py"]
    options = ["--no-config", "--print-width=120", "--end-of-line=auto", "--write" if write else "--check"]
    return _run_tool("prettier", *options, *files) if files else ""


def lint_sources() -> str:
    """Lint each JavaScript file by itself."""
    return _run(find("npm").path, "run", "--silent", "lint", folder=JS_TESTS)


def check_types() -> str:
    """Type-check the package's JavaScript."""
    return _run_tool("tsc", "--project", JS_TESTS)


def untyped_parameters(files: list[Path], project: Path = JS_TESTS) -> str:
    """Find parameters without a type in these files. A callback written in place needs none: its caller decides."""
    if not any(file.suffix == ".js" for file in files):
        return ""
    report = _run_tool("tsc", "--project", project, "--noImplicitAny", "--pretty", "false")
    findings = []
    wanted = set(map(str, files))
    for file, line, column, name in UNTYPED_PARAMETER.findall(report):
        if os.path.normpath(ROOT / file) in wanted:
            *above, current = (ROOT / file).read_text("utf-8").split("\n")[: int(line)]
            if not INSIDE_CALLBACK_PARAMETERS.search("\n".join([*above, current[: int(column) - 1]])):
                findings.append(f"{file}:{line}: the parameter `{name}` has no type. Give it one with @param.")
    return "\n".join(findings)


def lint_joined(scripts: dict[str, str]) -> str:
    """Lint joined scripts. They may be long, and need not use all that their files offer."""
    options = ["--config", JS_TESTS / "oxlint.jsonc", "-A", "no-unused-vars", "-A", "max-lines-per-function"]
    with tempfile.TemporaryDirectory() as folder:
        for name, script in scripts.items():
            Path(folder, f"joined-{name}.mjs").write_text(script, "utf-8")
        return _run_tool("oxlint", *options, "--format", "unix", folder=Path(folder))


def hidden_globals(scripts: dict[str, str], sources: Path = ROOT / "dslab") -> str:
    """Find top-level names, such as `open`, by which another file of the same script means the browser's global."""
    modules = []
    for path in sorted(sources.rglob("*.js")):
        try:
            modules.append(read_module(path))
        except JoinError:
            continue  # so it is in no joined script: a worker, for example
    users = _users_of_globals(sources)
    findings = []
    for module in modules:
        for name, offset in module.names.items():
            for user in (other for other in modules if name in users and other.source.path in users[name]):
                if any(module.code in script and user.code in script for script in scripts.values()):
                    place = module.source.place(offset)
                    findings.append(f"{place}: `{name}` hides the global that {user.source.path} uses. Rename it.")
    return "\n".join(findings)


def _users_of_globals(sources: Path) -> dict[str, set[Path]]:
    """Return the files that use each global: a linter that knows no globals reports every use."""
    with tempfile.TemporaryDirectory() as folder:
        config = Path(folder, "oxlint.json")
        config.write_text(json.dumps({"env": {"builtin": False}, "rules": {"no-undef": "error"}}), "utf-8")
        report = _run_tool("oxlint", "--config", config, "--format", "unix", folder=sources)
    users = defaultdict(set)
    for file, name in re.findall(r"(?m)^(.+?):\d+:\d+: '(.+?)' is not defined", report):
        users[name].add(sources / file)
    return users


def check_joined() -> str:
    """Join every script, and check the results."""
    try:
        scripts = joined_scripts()
    except JoinError as error:
        return str(error)
    return lint_joined(scripts) + hidden_globals(scripts)


def main() -> int:
    parser = argparse.ArgumentParser(prog="python -m tests.tidy", description=__doc__.splitlines()[0])
    parser.add_argument("paths", nargs="*", type=Path, default=[ROOT], help="format only the new files in these")
    paths = [path.resolve() for path in parser.parse_args().paths]
    files = [file for file in new_files() if any(map(file.is_relative_to, paths))]
    findings = [
        format_python(files, write=True),
        _run(sys.executable, "-m", "ruff", "check", "--output-format=concise"),
        too_complex(files),
    ]
    if reason := why_no_tools(install=True):
        print(f"The JavaScript is left out: it {reason}.")
    else:
        findings.append(format_javascript(files, write=True))
        findings += [lint_sources(), check_types(), untyped_parameters(files), check_joined()]
    print("\n".join(filter(None, findings)) or "The new files are formatted, and the checks found nothing.")
    return 1 if any(findings) else 0


if __name__ == "__main__":
    sys.exit(main())

"""Tries the course with Python 3.11 for Windows, under Wine. The encoding is cp1252, and the paths have accents.

    python -m tests.wine                 plays student_day.py
    python -m tests.wine NOTEBOOK ...    runs notebooks with the model answers, one after the other
    python -m tests.wine test [...]      runs `python -m dslab test`, with any further arguments

Each uses the course's own set-up. Python, a copy of the course and the notebooks with their outputs stay in
`~/.cache/dslab/wine`, or in `DSLAB_WINE`. Start only one run for each such folder. It needs x86-64 Linux and the
PROGRAMS below.

A notebook is named by its beginning, such as 04; `0 10` names all. No cell may raise, and every check must say "right".
The hidden checks run too; those that crash a Kafka broker must say "not checked here". Other outputs are not compared.
Notebooks 00 to 10 take about 20 minutes on two busy cores, and each is stopped after ten.

Wine opens connections far more slowly than Linux. So the two checks with a slow server in notebook 04 can say that
the computer is too busy. They can also hang, for a reason that is not known.
"""

import os
import re
import shutil
import signal
import subprocess
import sys
import time
from pathlib import Path

import nbformat

from dslab.authoring.course import sources_in
from dslab.authoring.folders import is_workshop
from dslab.authoring.notebooks import instructor_notebook
from dslab.authoring.source import read_source
from tests.places import ROOT

NOTEBOOK_SECONDS = 600
COMMAND_SECONDS = 3600
PROGRAMS = {"wine": "wine", "wineserver": "wine", "micromamba": "micromamba",  # each with its package
            **{f"x86_64-w64-mingw32-{one}": "binutils-mingw-w64-x86-64" for one in ("as", "dlltool", "ld")}}
HOME = Path(os.environ.get("DSLAB_WINE") or Path.home() / ".cache/dslab/wine").resolve() / "Zoë Müller"
PYTHON, COURSE = HOME / "python3.11", HOME / "course"
# How this machine reaches its package index.
CERTIFICATES = ("SSL_CERT_FILE", "REQUESTS_CA_BUNDLE", "PIP_CERT")
ADDRESSES = ("PIP_INDEX_URL", "PIP_EXTRA_INDEX_URL", "PIP_TRUSTED_HOST", "HTTP_PROXY", "HTTPS_PROXY", "NO_PROXY")
NEEDS_BROKERS = re.compile(r'judge_stream.*"(broker|both)"')  # the stand-in must say that it cannot check these

# Packages in Rust take random bytes from `ProcessPrng`, which Wine 8 lacks.
RANDOM_BYTES = {
    "advapi32.def": "LIBRARY advapi32.dll\nEXPORTS\nSystemFunction036\n",
    "prng.s": ".globl ProcessPrng\nProcessPrng: sub $40, %rsp; call *__imp_SystemFunction036(%rip)\n"
              "movzbl %al, %eax; add $40, %rsp; ret\n",
}
SET_UP = "from dslab.commands.setup.environment import Environment; Environment().ensure()"
# The program of the Windows Python. It saves the notebook before each cell, so that one sees where it hangs.
EXECUTE = """
import sys, nbclient, nbformat
assert (sys.platform, open(sys.argv[1]).encoding) == ("win32", "cp1252")
notebook = nbformat.read(sys.argv[1], 4)
def save(**_): nbformat.write(notebook, sys.argv[1])
nbclient.NotebookClient(notebook, allow_errors=True, skip_cells_with_tag="none", store_widget_state=False,
                        on_cell_execute=save, on_notebook_complete=save).execute()
"""


def on_windows(path):
    return "Z:" + str(path).replace("/", "\\")


def wine_environment():
    variables = {"PATH": os.environ["PATH"], "HOME": str(HOME), "LC_ALL": "C.UTF-8", "WINEPREFIX": str(HOME / "prefix"),
                 "WINEDEBUG": "-all", "WINEDLLOVERRIDES": "mscoree=;mshtml=;winemenubuilder.exe=;ucrtbase=n,b",
                 "WINEPATH": f"{on_windows(PYTHON)};{on_windows(PYTHON / 'Library/bin')}"}
    for name, value in os.environ.items():
        if name in CERTIFICATES and value:
            variables[name] = on_windows(Path(value).resolve())
        elif name.upper() in ADDRESSES:
            variables[name] = value
    return variables


def wine(*command, cwd=COURSE, output=None, seconds=COMMAND_SECONDS):
    """Whether the command ended well and in time. Then ends every process of this Wine folder, and no other."""
    variables = wine_environment()
    # Under Wine 8, Python does not start if its output is a file, so `cat` stands between.
    with subprocess.Popen(["cat"], stdin=subprocess.PIPE, stdout=output) as copy:
        try:
            return not subprocess.run(["wine", *command], cwd=cwd, env=variables, input=b"", stdout=copy.stdin,
                                      stderr=copy.stdin, timeout=seconds).returncode
        except subprocess.TimeoutExpired:
            print(f"Wine was stopped after {seconds} s.", file=sys.stderr)
            return False
        finally:
            for option in ("--kill", "--wait"):
                subprocess.run(["wineserver", option], env=variables)


def install_python():
    """Install Python for Windows and make Wine's folder, unless an earlier run has."""
    if (ready := PYTHON / "ready").exists():
        return
    HOME.mkdir(parents=True, exist_ok=True)
    for folder in (PYTHON, HOME / "prefix"):
        shutil.rmtree(folder, ignore_errors=True)
    subprocess.run(["micromamba", "create", "--yes", "--quiet", "--prefix", PYTHON, "--platform", "win-64",
                    "--override-channels", "--channel", "conda-forge", "python=3.11"], check=True)
    shutil.rmtree(PYTHON / "lib", ignore_errors=True)  # pip, in its place for Linux; Wine would take it for `Lib`
    for name, text in RANDOM_BYTES.items():
        (PYTHON / name).write_text(text, "ascii")
    for command in ("dlltool -d advapi32.def -l advapi32.a", "as prng.s -o prng.o",
                    "ld --shared --entry 0 --export-all-symbols prng.o advapi32.a -o bcryptprimitives.dll"):
        subprocess.run(f"x86_64-w64-mingw32-{command}".split(), cwd=PYTHON, check=True)
    if not (wine("winecfg", "-v", "win10", cwd=HOME) and wine(PYTHON / "python.exe", "-c", "import ssl", cwd=HOME)):
        sys.exit("The Windows Python does not start: read Wine's output above.")
    ready.touch()


def copy_course():
    """Copy the working tree as it is now, and keep the copy's `.venv`."""
    for entry in COURSE.glob("*"):
        if entry.is_file():
            entry.unlink()
        elif entry.name != ".venv":
            shutil.rmtree(entry)
    listed = subprocess.check_output(["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"], cwd=ROOT)
    for name in os.fsdecode(listed).split("\0"):
        if (ROOT / name).is_file():
            (COURSE / name).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy2(ROOT / name, COURSE / name)


def fault_of(cell):
    """What is wrong with the outputs of a cell that has run, or ""."""
    for output in cell.outputs:
        if output.output_type == "error":
            return f"{cell.id} raises {output.ename}: {' '.join(output.evalue.split())[:200]}"
    if cell.metadata.dslab.role != "check":
        return ""
    said = " ".join(one.get("text") or one.get("data", {}).get("text/plain", "") for one in cell.outputs)
    verdict = "not checked here" if NEEDS_BROKERS.search(cell.source) else "right"
    if re.search(rf"{cell.metadata.dslab.exercise}: (puzzle \w: )?{verdict}", said):
        return ""
    return f"{cell.id} says {' '.join(said.split())[:200]!r}"


def works(source):
    file, began = COURSE / "notebooks" / f"{source.name}.ipynb", time.monotonic()
    nbformat.write(instructor_notebook(source), file)
    log = file.with_suffix(".log")
    with log.open("wb") as output:
        ended = wine(COURSE / ".venv/Scripts/python.exe", "-c", EXECUTE, file.name, cwd=file.parent, output=output,
                     seconds=NOTEBOOK_SECONDS)
    cells = [cell for cell in nbformat.read(file, 4).cells if cell.cell_type == "code"]
    ran = [cell for cell in cells if cell.execution_count]
    faults = list(filter(None, map(fault_of, ran)))
    if not ended or ran != cells:
        faults.append(f"stopped at {next((cell.id for cell in cells if cell not in ran), 'its end')}: read {log}")
    checks = sum(cell.metadata.dslab.role == "check" for cell in ran)
    print(f"{source.name}: {'FAILED' if faults else 'passed'} in {time.monotonic() - began:.0f} s",
          f"{len(ran)} cells, of which {checks} are checks", *faults, sep="; ", flush=True)
    return not faults


def run_notebooks(names):
    sources = [read_source(file) for file in sources_in() if not is_workshop(file)]
    if unknown := [name for name in names if not any(source.name.startswith(name) for source in sources)]:
        sys.exit(f"No notebook begins with {unknown[0]}: name one from 00 to 10.")
    if not wine(PYTHON / "python.exe", "-c", SET_UP):
        return False
    results = [works(source) for source in sources if source.name.startswith(names)]
    return all(results)


def main(*arguments):
    """Return whether all went well."""
    if lacking := sorted({package for program, package in PROGRAMS.items() if not shutil.which(program)}):
        sys.exit(f"Install {' and '.join(lacking)}, and run this again.")
    signal.signal(signal.SIGTERM, signal.default_int_handler)  # so that Wine is ended then, too
    install_python()
    copy_course()
    if not arguments:
        return wine(PYTHON / "python.exe", "-m", "tests.student_day")
    if arguments[0] == "test":
        return wine(PYTHON / "python.exe", "-m", "dslab", *arguments)
    return run_notebooks(arguments)


if __name__ == "__main__":
    sys.exit(not main(*sys.argv[1:]))

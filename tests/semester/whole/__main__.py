"""The whole semester on each platform, beside the oracle.

    python -m tests.semester.whole [PLATFORM ...]          # folders, moodle or canvas; default: all
    python -m tests.semester.whole --old [PLATFORM ...]    # the code of 38b0abc grades; it needs Git's history
    python -m tests.semester.whole --old --store canvas    # and writes the reports that the test reads
"""

import argparse
import io
import json
import os
import subprocess
import sys
import tempfile
import zipfile
from functools import partial
from pathlib import Path

from tests.places import ROOT
from tests.semester.whole.joining import STORED, WAYS, check, join
from tests.semester.whole.platforms import PLATFORMS
from tests.semester.whole.teaching import Teaching


def dslab(course, *arguments):
    done = subprocess.run([sys.executable, "-m", "dslab", *map(str, arguments)], cwd=course, capture_output=True,
                          text=True, env=os.environ | {"PYTHONPATH": str(course)})
    assert done.returncode == 0, (arguments, done.stdout, done.stderr)


def old_course(folder):
    packed = subprocess.run(["git", "archive", "--format=zip", "38b0abc"], cwd=ROOT, capture_output=True, check=True)
    zipfile.ZipFile(io.BytesIO(packed.stdout)).extractall(folder)
    return folder


def store(home, tasks):
    """The results and tables of each folder of reports. Its pages would take many megabytes."""
    files = {path.relative_to(home).as_posix(): path.read_text("utf-8") for path in sorted(home.glob("reports/*/*"))
             if path.suffix in (".json", ".csv")}
    assert not [name for name, text in files.items() if str(home.parent) in text or sys.prefix in text]
    STORED.parent.mkdir(exist_ok=True)
    with zipfile.ZipFile(STORED, "w") as archive:
        archive.writestr(zipfile.ZipInfo("tasks.json"), json.dumps(tasks), zipfile.ZIP_DEFLATED)
        for name in files:
            archive.writestr(zipfile.ZipInfo(name), (home / name).read_bytes(), zipfile.ZIP_DEFLATED)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("platforms", nargs="*", default=list(PLATFORMS))
    parser.add_argument("--old", action="store_true")
    parser.add_argument("--store", action="store_true")
    options = parser.parse_args()
    if options.store and not (options.old and options.platforms == ["canvas"]):
        parser.error("the stored reports are those of `--old canvas`")
    with tempfile.TemporaryDirectory() as folder:
        course = old_course(Path(folder, "old")) if options.old else ROOT
        for name in options.platforms:
            (home := Path(folder, name)).mkdir()
            tasks = Teaching(home, PLATFORMS[name], partial(dslab, course), course, options.old).everything()
            if options.store:
                store(home, tasks)
            for way in WAYS:
                join(partial(dslab, ROOT), home, PLATFORMS[name], tasks, way)
                check(home, PLATFORMS[name], tasks)
                print(f"{name}, {way}: the marks are the oracle's", flush=True)


if __name__ == "__main__":
    main()

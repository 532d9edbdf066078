"""Does `test --changed` find a bug? Plants six, one at a time, in a clone of the last commit. It takes some minutes.

    python -m tests.planted_bugs [KIND ...]

For each, `--changed` must choose the test that is named here, and that test must fail. It prints how many
tests were chosen, and of which notebooks.
"""

import re
import subprocess
import sys
import tempfile
from pathlib import Path

from tests.places import ROOT

PROOF = "tests/notebooks/test_proofs.py::test_the_committed_notebook_is_its_source_built_and_proved"
BUGS = {  # kind: file, its text, the bug, the test
    "protocol": ("dslab/protocols/raft/protocol.py", "and self.term_at(index) == self.term:",
                 "and self.term_at(index) <= self.term:",
                 "tests/protocols/test_raft_mutants.py::test_raft_serves_its_clients_in_every_case[figure-8]"),
    "check": ("dslab/lessons/sockets/framing.py", "if framed(found) != expected:",
              "if framed(found) != expected and not kept:", f"{PROOF}[01-introduction]"),
    "grader": ("dslab/grading/scoring/points.py",
               'if outcome.what == "passed" and note.get("checked") and "error" not in note:',
               'if outcome.what == "passed":',
               "tests/grading/test_grade.py::test_a_check_has_passed_only_if_it_came_to_its_end"),
    "javascript": ("dslab/widgets/static/lab/shortcuts.js", 'k: "crash"', 'k: "pause"',
                   "tests/browser/test_lesson.py::test_the_lesson_with_the_keyboard_alone"),
    "service": ("dslab/services/etcd.py", "self._keeper.signal(member, signal.SIGSTOP)",
                "self._keeper.signal(member, signal.SIGCONT)",
                "tests/services/test_etcd.py::test_a_stopped_leader_comes_back_as_a_follower"),
    "notebook": ("notebooks/source/01_introduction/causal-broadcast/lesson.py",
                 "return a != b and all(x <= y for x, y in zip(a, b))\n    ###",
                 "return a != b and all(x < y for x, y in zip(a, b))\n    ###", f"{PROOF}[01-introduction]"),
}


def run_tests(clone, *arguments):
    return subprocess.run([sys.executable, "-m", "dslab", "test", "--changed", "HEAD", "-q", *arguments], cwd=clone,
                          capture_output=True, text=True).stdout


def is_found(clone, kind):
    file, right, wrong, finder = BUGS[kind]
    text = (clone / file).read_text("utf-8")
    assert text.count(right) == 1, f"{file} has changed: plant another bug"
    (clone / file).write_text(text.replace(right, wrong), "utf-8")
    chosen = re.findall(r"(?m)^tests/\S+::.*", run_tests(clone, "--collect-only"))
    notebooks = {test.rpartition("[")[2][:-1] for test in chosen if test.startswith(PROOF)}
    found = finder in chosen and "0 passed, 1 failed" in run_tests(clone, finder)
    (clone / file).write_text(text, "utf-8")
    print(f"{kind}: {'found' if found else 'NOT FOUND'}; {len(chosen)} tests chosen, and the proofs of "
          f"{len(notebooks) if len(notebooks) > 3 else sorted(notebooks)} notebooks", flush=True)
    return found and (kind != "notebook" or notebooks == {"00-start-here", "01-introduction"})  # 00 is in every run


if __name__ == "__main__":
    with tempfile.TemporaryDirectory(prefix="dslab-") as folder:
        subprocess.run(["git", "clone", "--quiet", ROOT, folder], check=True)
        results = [is_found(Path(folder), kind) for kind in sys.argv[1:] or BUGS]
    sys.exit(not all(results))

"""Ticks, cards, opened labs and points do not depend on the wording of a check's messages."""

import json
import re
import shutil
import subprocess
import sys
from contextlib import contextmanager

import pytest

pytest.importorskip("resource")  # for `pointing`; Windows grades no class either

from jupyter_client import KernelManager

from tests.benchmarks import pointing
from tests.places import ROOT
from tests.rewording.garbling import environment_with
from tests.semester.lab_class import BLANK, DOUBLE, FULL, HALF, SUCC, notebook
from tests.widgets.test_one_story import EXERCISES, mutants_of

pytestmark = pytest.mark.slow
WRITERS = ["dslab.check.exercises.*", "dslab.lessons.*.judge", "dslab.lessons.histories.*", "dslab.widgets.checks.*"]
SAMPLE = {"start-echo", "vector-clock", "remember-replies", "pass-it-on", "ring-pass", "number-messages"}
SAMPLE |= {"history-shortcut", "write-a-lock"}
SECONDS = 120
WHERE_THE_LAB_OPENS = """
try:
    spec = dslab.failed_lab().spec
    steps = [spec["failure"][key] for key in ("event", "last_event", "stops", "is_property", "actions")]
    print(spec["seed"], spec["start_us"], spec["tab"], spec.get("own_line"), steps)
except dslab.DslabError:
    print("no lab")
"""


@contextmanager
def kernel_in(folder, environment):
    """Yield a function that runs a cell as a student does, and returns its outputs."""
    shutil.copytree(ROOT / "notebooks/data", folder / "data")
    manager = KernelManager()
    manager.kernel_spec.argv[0] = sys.executable
    manager.start_kernel(cwd=folder, env=environment)
    client = manager.client()
    client.start_channels()

    def run(code):
        messages = []
        client.execute_interactive(code, allow_stdin=True, output_hook=messages.append, timeout=SECONDS)
        return [message["content"] for message in messages if message["msg_type"] in ("stream", "display_data")]

    try:
        client.wait_for_ready(SECONDS)
        yield run
    finally:
        client.stop_channels()
        manager.shutdown_kernel(now=True)


def answers_to(path, exercise):
    """Return the stub, two wrong answers and the model answer."""
    (cell,) = [cell for cell in pointing.cells(path) if cell["name"] == f"{exercise['name']}-exercise"]
    stub = re.sub(r"(?s)### BEGIN SOLUTION.*?### END SOLUTION", "raise NotImplementedError()", cell["source"])
    wrong = [mutant["source"] for mutant in mutants_of(path, exercise)[:2]]
    return [stub, *wrong, exercise["code"]]


def try_answer(run, exercise, answer):
    """Return what the first check shows without its words, and the words."""
    run(pointing.HEADING.format(exercise["name"]) + answer)
    cards = [
        output for output in run(exercise["checks"][0]) if "verdict" in output.get("metadata", {}).get("dslab", {})
    ]
    html = "".join(card["data"]["text/html"].partition("</style>")[2] for card in cards)
    signs = re.findall(r"dc-(tick|cross|dash)", html)[:1]
    shown = {
        "signs": signs,
        "is_ticked": any("tick" in card["metadata"]["dslab"] for card in cards),
        "folds": html.count("<details"),
        "marked lines": re.findall(r"Marked line </span>(\d+)", html),
        "lab": [output["text"] for output in run(WHERE_THE_LAB_OPENS)] if signs == ["cross"] else None,
    }
    return shown, html


def work_through_sample(folder, garbled):
    folder.mkdir()
    shown, texts = {}, []
    with kernel_in(folder, environment_with(folder.parent, garbled)) as run:
        run("import dslab")
        for path, exercise in EXERCISES:
            if exercise["name"] not in SAMPLE:
                continue
            for cell in exercise["before"]:
                imports = re.findall(r"(?m)^(?:import .*|from \S+ import (?:\([^)]*\)|.*))", cell)
                run(cell if re.search(r"(?m)^(class|def) ", cell) else "\n".join(imports))
            for number, answer in enumerate(answers_to(path, exercise)):
                shown[exercise["name"], number], text = try_answer(run, exercise, answer)
                texts.append(text)
    return shown, texts


def test_a_student_gets_the_same_ticks_cards_and_labs(tmp_path):
    usual, usual_texts = work_through_sample(tmp_path / "usual", ())
    reworded, reworded_texts = work_through_sample(tmp_path / "reworded", WRITERS)
    assert reworded == usual
    for name in SAMPLE:
        assert usual[name, 0]["signs"] == ["dash"]
        assert usual[name, 3]["is_ticked"]
    assert sum(shown["lab"] not in (None, ["no lab\n"]) for shown in usual.values()) >= len(SAMPLE)
    unchanged = [text for text, other in zip(usual_texts, reworded_texts, strict=True) if text == other]
    assert len(unchanged) < len(usual_texts) / 4


def grade(folder, garbled):
    """Return each hand-in's points and the status of its checks, and all messages."""
    command = [
        sys.executable,
        "-m",
        "dslab",
        "grade",
        "class",
        "--assignment",
        "lab.ipynb",
        "--out",
        f"reports-{len(garbled)}",
    ]
    environment = environment_with(folder, garbled)
    done = subprocess.run(command, cwd=folder, env=environment, capture_output=True, encoding="utf-8", check=False)
    assert done.returncode == 0, done.stderr
    hand_ins = json.loads((folder / command[-1] / "results.json").read_bytes())["hand_ins"]
    points = {hand_in["name"]: hand_in["points"] for hand_in in hand_ins}
    checks = [check for hand_in in hand_ins for check in hand_in["checks"]]
    return points, [check["status"] for check in checks], [check.get("message") for check in checks]


def test_a_class_gets_the_same_points(tmp_path):
    check = "from dslab import judge_calls\njudge_calls('double', double, [('Four.', (4,), 8)])"
    solutions = [f"### BEGIN SOLUTION\n    {line}\n    ### END SOLUTION" for line in (SUCC, DOUBLE)]
    (tmp_path / "lab.ipynb").write_text(notebook(*solutions, check=check), "utf-8")
    (tmp_path / "class").mkdir()
    for name, text in {"blank": BLANK, "full": FULL, "half": HALF}.items():
        (tmp_path / "class" / f"{name}.ipynb").write_text(text, "utf-8")
    points, statuses, messages = grade(tmp_path, ())
    reworded_points, reworded_statuses, reworded_messages = grade(tmp_path, WRITERS)
    assert reworded_points == points == {"blank": 0, "full": 20, "half": 10}
    assert reworded_statuses == statuses
    assert reworded_messages != messages

"""Part 4.4's configuration and servers, behind a real HAProxy."""

import os
import signal
from contextlib import ExitStack
from pathlib import Path

import pytest
import requests

from dslab.services import confined
from tests.lessons.configurations import ANSWERS
from tests.lessons.take_away.programs import PATIENCE, Lesson, press_ctrl_c, wait_until_listening

pytestmark = pytest.mark.slow
LESSON = Lesson("04_fault_tolerance/share-the-load/lesson.py")
OWN_NAMES = f"TEXT = {ANSWERS['own-names'].text!r}\nconfiguration = TEXT"


@pytest.mark.needs("haproxy")
@pytest.mark.parametrize("answer", [LESSON.model, OWN_NAMES], ids=["model", "own-names"])
def test_the_shop_answers_after_a_server_has_stopped(tmp_path, monkeypatch, answer):
    monkeypatch.setenv("PATH", str(Path(confined.find("haproxy")).parent), prepend=os.pathsep)
    terminal = LESSON.write(tmp_path, answer)
    ports = terminal.use_free_ports(8001, 8002, 8003, 8000)
    with ExitStack() as stack:
        processes = []
        for command, port in zip(terminal.commands, ports, strict=True):
            processes.append(stack.enter_context(terminal.start(command)))
            wait_until_listening(processes[-1], port)
        browser = stack.enter_context(requests.Session())
        browser.trust_env = False

        def pages():
            return {browser.get(f"http://127.0.0.1:{ports[3]}", timeout=PATIENCE).text for _ in range(12)}

        for method in ("GET", "HEAD", "OPTIONS"):  # a right answer may use any of them
            assert browser.request(method, f"http://127.0.0.1:{ports[0]}/health", timeout=PATIENCE).ok
        served = [f"Served by port {port}" for port in ports[:3]]
        assert pages() <= set(served)
        assert press_ctrl_c(processes[0]) == 0
        assert pages() <= set(served[1:])
        assert press_ctrl_c(processes[3]) == -signal.SIGINT


def test_the_cell_notices_the_untouched_configuration_and_a_missing_haproxy(tmp_path):
    hide = "import os; os.environ['PATH'] = ''"
    printed = LESSON.run(tmp_path, LESSON.stub, LESSON.frame, hide, LESSON.model, LESSON.frame)
    assert printed[1].startswith("Answer the exercise")
    assert "need haproxy" in printed[4]

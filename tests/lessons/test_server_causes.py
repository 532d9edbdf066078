"""Servers as people write them: one that breaks a rule fails, and the check names the real cause."""

from __future__ import annotations

import logging
import runpy
import select
from pathlib import Path

import pytest

from dslab import CheckFailed, judge_server
from tests.lessons.servers import NAME, REFERENCE, RIGHT, defined

pytestmark = pytest.mark.slow

INPUTS = Path(__file__).resolve().parents[1] / "inputs" / "answers"
READ = "while data := client.recv(1024):"
POOL = "from concurrent.futures import ThreadPoolExecutor\n"


def given(name):
    return (INPUTS / f"{name}.py").read_text("utf-8")


def told(answer, trial):
    with pytest.raises(CheckFailed) as failed:
        judge_server(NAME, defined(answer), trial)
    return " ".join(str(failed.value).split())


def reading_with(function):
    """The reference, which calls `read(client)` in the place of `recv`."""
    return function + REFERENCE.replace(READ, "while data := read(client):")


GIVES_UP = {
    "settimeout": given("k5-idle-timeout"),
    "select": reading_with("""
from select import select
def read(client):
    return client.recv(99) if select([client], [], [], 3600)[0] else b""
"""),
    "asyncio": RIGHT["asyncio"].replace("reader.readline()", "asyncio.wait_for(reader.readline(), 300)"),
    "socketserver": RIGHT["socketserver"].replace("disable_nagle_algorithm = True", "timeout = 60"),
    "timer": reading_with("""
def read(client):
    timer = threading.Timer(600, client.shutdown, [2])
    timer.start()
    data = client.recv(99)
    timer.cancel()
    return data
"""),
    "own-clock": reading_with("""
import time
def read(client):
    client.settimeout(1)
    since = time.time()
    while time.time() < since + 1800:
        try:
            return client.recv(99)
        except TimeoutError:
            pass
"""),
}
BY_DATE = """
def read(client):
    client.settimeout(1)
    since = NOW
    while NOW - since < timedelta(minutes=30):
        try:
            return client.recv(99)
        except TimeoutError:
            pass
"""
GIVES_UP |= {
    "datetime": reading_with("from datetime import datetime, timedelta" + BY_DATE.replace("NOW", "datetime.now()")),
    "utcnow": reading_with("import datetime\nfrom datetime import timedelta"
                           + BY_DATE.replace("NOW", "datetime.datetime.utcnow()")),
}
# Each waits for SECONDS, and then does what stands in the place of AFTERWARDS.
TIMEOUTS = {"queue": """
import queue
def read(client):
    arrived = queue.Queue()
    threading.Thread(target=lambda: arrived.put(client.recv(99))).start()
    while True:
        try:
            return arrived.get(timeout=SECONDS)
        except queue.Empty:
            AFTERWARDS
"""}
if hasattr(select, "poll"):
    TIMEOUTS |= {"poll": """
import select
def read(client):
    poller = select.poll()
    poller.register(client, select.POLLIN)
    while not poller.poll(SECONDS * 1000):
        AFTERWARDS
    return client.recv(99)
""", "SO_RCVTIMEO": """
import socket, struct
def read(client):
    client.setsockopt(socket.SOL_SOCKET, socket.SO_RCVTIMEO, struct.pack("ll", SECONDS, 0))
    while True:
        try:
            return client.recv(99)
        except BlockingIOError:
            AFTERWARDS
"""}


def timing_out(name, afterwards):
    return reading_with(TIMEOUTS[name].replace("SECONDS", "300").replace("AFTERWARDS", afterwards))


GIVES_UP |= {name: timing_out(name, "return client.shutdown(2)") for name in TIMEOUTS}
WAITS_ON = reading_with("""
def read(client):
    client.settimeout(0.5)
    while True:
        try:
            return client.recv(99)
        except TimeoutError:
            pass
""")


@pytest.mark.parametrize("name", GIVES_UP)
def test_a_server_that_drops_a_silent_client_fails(name):
    assert "when a timeout expires" in told(GIVES_UP[name], "slow")


def test_a_timeout_after_which_the_server_waits_on_is_right():
    judge_server(NAME, defined(WAITS_ON), "slow")


@pytest.mark.parametrize("name", TIMEOUTS)
def test_other_timeouts_after_which_the_server_waits_on_are_right(name):
    judge_server(NAME, defined(timing_out(name, "pass")), "slow")


def test_a_server_may_note_the_date():
    judge_server(NAME, defined(reading_with("""
from datetime import UTC, datetime
def read(client):
    assert isinstance(datetime.now(), datetime) and datetime.now(UTC) > datetime(2020, 1, 1, tzinfo=UTC)
    return client.recv(99)
""")), "slow")


def test_a_pool_with_a_thread_for_each_of_200_clients_is_enough():
    pooled = REFERENCE.replace("threading.Thread(target=talk_with, args=[client]).start()",
                               "pool.submit(talk_with, client)")
    pooled = pooled.replace("    counter_lock =", "    pool = ThreadPoolExecutor(200)\n    counter_lock =")
    judge_server(NAME, defined(POOL + pooled), "slow", "crowd")


@pytest.mark.parametrize(("answer", "words"), [
    (given("k6-binds-the-given-socket"), "already bound and listening"),
    (given("k6-makefile-no-flush"), "until you call `flush`"),
    (given("k6-pool-hides-slip"), "TypeError: can't concat str to bytes"),
    (given("k6-welcome-banner"), "such as a greeting"),
    (REFERENCE.replace("reply_to(line) +", "line + b'\\n' + reply_to(line) +"), "or an echo"),
    (REFERENCE.replace("counter.run(line)", "counter.run(line[1:])"), "This line is a request"),
], ids=["bind", "flush", "pool", "greeting", "echo", "error"])
def test_the_check_names_the_cause(answer, words):
    said = told(answer, "lines")
    assert words in said and "not reach" not in said


def test_an_exception_that_the_server_takes_from_its_future_is_not_blamed():
    answer = REFERENCE.replace("counter.run(line)", "ThreadPoolExecutor().submit(counter.run, line).result()")
    said = told(POOL + answer.replace('b"error"', 'b"no"'), "rude")
    assert "a line that is not a request" in said and "It raised" not in said


def test_logging_is_shown_as_the_notebook_has_set_it_up(monkeypatch, request, capsys):
    monkeypatch.setattr(logging.root, "handlers", [])
    request.addfinalizer(lambda level=logging.root.level: logging.root.setLevel(level))
    runpy.run_path(str(INPUTS / "k6-logging-is-not-shown.py"), run_name="__main__")
    answer = ("import logging\nlogging.basicConfig(format='> %(message)s', level='WARNING', force=True)\n"
              "log = logging.getLogger('counter server')\nlog.setLevel('DEBUG')\n"
              "def serve(s):\n    log.debug('wanted')\n    logging.info('too low')")
    told(answer, "lines")
    assert capsys.readouterr().out == "Your server's output begins:\n> wanted\n"


def test_nobody_waits_on_the_input_of_a_server(capsys):
    """On Windows, that would keep numpy from loading."""
    told("import os\ndef serve(s):\n    print('input:', os.read(0, 1))", "lines")
    assert "input: b''" in capsys.readouterr().out

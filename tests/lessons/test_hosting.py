"""A student's web application in its own process: plain as in a notebook, and sandboxed as in the grader."""

import operator
import socket

import psutil
import pytest

from dslab.grading.student_process.session import Session
from dslab.sandbox import confinement
from dslab.services.student import hosting
from dslab.services.student.launch import LaunchError
from dslab.services.web import VisitError, Web

pytestmark = pytest.mark.slow

ANSWER = """import inspect, os, socket, time, urllib.parse
from dslab.services.web import client, get, post

def page(text):
    return eval(text, globals() | {"time": time, "os": os, "get": get, "post": post, "socket": socket, "raw": raw})

def raw(data):
    inspect.getclosurevars(client.OUTGOING.get()).nonlocals["connection"].sendall(data)

def build(page, greeting):
    def application(environ, start):
        start("200 OK", [])
        return [f"{greeting} {page(urllib.parse.unquote_plus(environ['QUERY_STRING'][2:]))}".encode()]
    return application
"""


@pytest.fixture(scope="module", params=["plain", "sandboxed"])
def answers(request):
    if request.param == "plain":
        exec(compile(ANSWER, "<answer>", "exec"), names := {"__name__": "__main__"})
        yield names["build"], names["page"]
        return
    if not all(layer.works for layer in confinement.probe()):
        pytest.skip("this machine has no full sandbox")
    session = Session()
    session.open(imports=["import dslab.services.student.hosted_process"])
    session.answer("answer", ANSWER, names=["build", "page"])
    session.check("check")
    yield session.names["build"], session.names["page"]
    session.end()
    del session.names["build"], session.names["page"]


@pytest.fixture
def shown(answers):
    """What the application shows for an expression. Afterwards, nothing of it is left."""

    def bank(environ, start):
        start("200 OK", [])
        return [environ["wsgi.input"].read()]

    before = set(psutil.Process().children(recursive=True))
    with hosting.host(operator.call, *answers) as hosted:
        web = Web({"app.test": hosted.application(greeting="Hi"), "bank.test": bank})
        yield lambda text: web.session("Alice").get("https://app.test/", params={"q": text}).text
    assert set(psutil.Process().children(recursive=True)) <= before


def test_it_reaches_the_web_and_each_failure_is_plain(shown, monkeypatch):
    assert shown("post('https://bank.test/', data='café').text") == "Hi café"
    assert shown("get('https://app.test/?q=7').text") == "Hi Hi 7"
    with pytest.raises(hosting.AnswerRaisedError) as raised:
        shown("1 / 0")
    assert (raised.value.log.error, raised.value.log.line) == ("ZeroDivisionError", 5)
    for text, said in {
        "raw(b'[1, {}]\\n')": "app.test sends something that is not HTTP",
        "'x' * 5_000_000": "app.test sends more than 1 MB",
        "post('https://bank.test/', data='x' * 8_000_000)": "app.test sends more than 1 MB",
        "get('https://other.test/')": "no such site",
        "[get('https://bank.test/') for _ in range(99)]": "more than 20 requests",
    }.items():
        with pytest.raises(VisitError, match=said):
            shown(text)
    monkeypatch.setattr(hosting, "PATIENCE", 0.1)
    for text in ("time.sleep(999)", "any(x for x in iter(int, 1))"):  # applications that hang, idle or busy
        with pytest.raises(VisitError, match="does not reply in time"):
            shown(text)
    monkeypatch.undo()
    for text in ("os._exit(0)", "1"):
        with pytest.raises(VisitError, match="exited without replying"):
            shown(text)


@pytest.mark.landing
@pytest.mark.parametrize("answers", ["sandboxed"], indirect=True)
def test_in_the_grader_it_reaches_nothing_else(shown, tmp_path):
    (secret := tmp_path / "secret").write_text("secret")
    with socket.create_server(("127.0.0.2", 0)) as outside:  # where no client of another test knocks
        port = outside.getsockname()[1]
        for text in (f"socket.socket().connect(('127.0.0.2', {port}))", f"open('{secret}')", "os.fork()"):
            with pytest.raises(hosting.AnswerRaisedError) as raised:
                shown(text)
            assert raised.value.log.error in ("PermissionError", "FileNotFoundError")
        with pytest.raises(VisitError, match="no such site"):
            shown(f"get('http://127.0.0.2:{port}/')")
        outside.setblocking(False)
        with pytest.raises(BlockingIOError):
            outside.accept()


def test_the_application_serves_no_other_program(answers):
    with hosting.host(operator.call, *answers) as hosted:
        other = hosting.Hosted(hosted._server, "a wrong password")
        alice = Web({"a.test": hosted.application(greeting="Hi"), "b.test": other.application()}).session("Alice")
        with pytest.raises(VisitError, match="without replying"):
            alice.get("https://b.test/?q=7")
        assert alice.get("https://a.test/?q=7").text == "Hi 7"


def test_every_answer_must_be_a_function(answers):
    with pytest.raises(LaunchError, match="must be a function"), hosting.host(operator.call, answers[0], None):
        pass

"""Links give the same run and moment, and a damaged one gets one sentence."""

import base64
import json
import textwrap
import zlib
from pathlib import Path
from random import Random

import pytest

from dslab import at
from dslab.playground.controller import Controller
from dslab.playground.link import LinkError
from dslab.protocols import offers
from dslab.sim.verbs import REQUIRED, VERBS

pytestmark = pytest.mark.slow
STORED = Path(__file__).with_name("version_1.txt").read_text("utf-8").strip()
WRONG = [None, True, -1, 0, 2.5, 10**30, float("nan"), float("inf"), "", "os", "../raft", "<b>x</b>", "\ud800", [], {},
         [[]], ["n1"], {"at": 1}]


def pack(data, version=1):
    text = data if isinstance(data, str) else json.dumps(data)
    body = base64.urlsafe_b64encode(zlib.compress(text.encode())).rstrip(b"=")
    return f"dslab{version}.{body.decode()}.{zlib.crc32(body):08x}"


def shown(playground):
    return [(lab.digest(), lab.cursor["time_us"], lab.cursor["event"]) for lab in playground.labs]


def refusal(playground, text):
    """The one sentence with which a link is refused, or None if it opens."""
    before = playground.labs
    try:
        playground.open(text)
    except LinkError as error:
        assert playground.labs == before and str(error).count(".") == 1
        return str(error)
    return None


def test_a_stored_link_of_version_1_opens():
    playground = Controller(STORED)
    assert [(setup.protocol, setup.nodes, setup.settings, setup.seed) for setup in playground.setups] == [
        ("quorum", 3, {"R": 1}, 7), ("paxos", 3, {}, 7)]
    assert playground.lab.schedule() == [at(100, "request", command="x=1"), at(200, "crash", node="n2")]
    assert playground.lab.cursor["time_us"] == 250_500 and playground.notice == ""


@pytest.mark.parametrize("name", offers.names())
def test_random_faults_of_every_protocol_round_trip(name):
    playground = Controller(name, nodes=offers.offer(name).sizes[0], loss=0.05, delay=12, load=True)
    playground.press("random_faults")
    playground.lab.seek(1_234.567)
    assert shown(Controller(playground.link())) == shown(playground)


def test_every_verb_round_trips_from_a_branch_and_through_mail():
    values = {"node": "n2", "source": "n1", "target": "n3", "message": 0, "by": 5, "latency": 7, "messages": 2,
              "groups": [["n1"]], "outcomes": [1], "behaviour": "silent", "command": 'x=<b>"é" 😀</b>'}
    playground = Controller("quorum", beside="ring", load=False, site="https://example.org/play.html#old")
    lab = playground.lab
    lab.request("x=1", at=0)
    lab.fork(0)
    for number, (verb, arguments) in enumerate(VERBS.items()):
        getattr(lab, verb)(at=number / 8, **{name: values[name] for name, spec in arguments.items()
                                             if spec[0] is REQUIRED})
    lab.cursor = {**lab.cursor, "time_us": 0, "event": 1}
    link = playground.link()
    assert link.startswith("https://example.org/play.html#dslab1.") and len(lab.schedule()) == len(VERBS) + 1
    for joint in ("", "\r\n", "\n> > ", "=\n", "%20"):
        assert shown(Controller(f"Look: <{joint.join(textwrap.wrap(link, 60))}>. Ada")) == shown(playground)


def test_damaged_text_is_refused_or_gives_the_same_run():
    playground, random = Controller(STORED), Random(1)
    before = shown(playground)
    for _ in range(500):
        cut = random.randrange(len(STORED))
        text = STORED[:cut] + random.choice(["", *"aZ0.-%<é\0"]) + STORED[cut + random.choice([0, 1, 9, 999]):]
        assert refusal(playground, text) or shown(playground) == before


def places(data):
    for key in data if isinstance(data, dict) else range(len(data)):
        yield data, key
        if isinstance(data[key], dict | list):
            yield from places(data[key])


def test_wrong_data_is_refused_or_gives_a_playground_that_works():
    playground, random = Controller("ring"), Random(1)
    for _ in range(300):
        data = json.loads(zlib.decompress(base64.urlsafe_b64decode(STORED.split(".")[1] + "==")))
        holder, key = random.choice(list(places(data)))
        holder[key] = random.choice(WRONG)
        if not refusal(playground, pack(data)):
            assert playground.controls() and playground.figures() and playground.link()


@pytest.mark.parametrize(("data", "words"), [
    (" " * 5_000_000, "too large"),
    ("[" * 100_000, "damaged"),
    (["", [{"protocol": "os", "nodes": 3}, []]], "does not offer"),
    (["", [{"protocol": "raft", "nodes": 10_000}, []]], "does not offer"),
    (["", [{"protocol": "raft", "nodes": 9}, [], 1e9]], "too large"),
    (["", [{"protocol": "raft", "nodes": 9}, [], 1e6]], "too large"),
    (["", [{"protocol": "raft", "nodes": 3}, [at(1e9, "heal")]]], "damaged"),
    (["", [{"protocol": "raft", "nodes": 3},
           [at(0, "crash", node="n3"), at(1, "request", command="x=" + "9a" * 90_000)]]], "too large"),
    (["", [{"protocol": "multi_paxos", "nodes": 3},
           [at(0, "turn_traitor", node="n1", behaviour="corrupt", fields={"slot": 10**6})]]], "too large"),
], ids=range(9))
def test_what_is_past_a_limit_is_refused(data, words):
    assert words in refusal(Controller("ring"), pack(data))


def test_other_versions_are_told():
    playground, data = Controller("ring"), ["other", [{"protocol": "ring", "nodes": 3}, []]]
    assert "a different version" in refusal(playground, pack(data, version=2))
    assert "This run differs" in playground.open(pack(data))

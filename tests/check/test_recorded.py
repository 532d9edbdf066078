"""Recorded histories as people keep them: one history gets one verdict, however it was written down."""

import gzip
import json
from random import Random

import pytest

from dslab import simulate
from dslab.check.consistency.history import check_history
from dslab.commands.check import main
from dslab.protocols import local_reads
from tests import places

INPUTS = places.INPUTS / "histories"

RIGHT = [
    ("00-named-clients.jsonl", "register", "knossos", "violation"),
    ("01-independent-keys-ok.edn", "cas-register", "knossos", "ok"),
    ("02-session-order-lost.edn", "strong-session-serializable", "elle-register", "violation"),
    ("03-nothing-was-answered.edn", "strict-serializable", "elle-register", "unknown"),
    ("04-acknowledged-write-lost.edn", "register", "knossos", "violation"),
    ("05-history.txt", "register", "knossos", "ok"),
    ("05-history.txt", "register", "jepsen-etcd", "ok"),
    ("06-jepsen.log", "register", "jepsen-etcd", "ok"),
    ("07-two-client-logs-stale-read.jsonl", "register", "knossos", "violation"),
    ("09-jq.json", "register", "knossos", "ok"),
    ("13-key-field-ignored.jsonl", "register", "knossos", "ok"),
    ("15-dirty-second-read.edn", "read-committed", "elle-register", "violation"),
    ("15b-second-read-g1c.edn", "read-committed", "elle-register", "violation"),
    ("16-info-cannot-have-committed.edn", "read-uncommitted", "elle-append", "ok"),
    ("19-independent-with-cas.edn", "cas-register", "knossos", "ok"),
]


def verdict(capsys, *arguments):
    status = main([str(argument) for argument in arguments] + ["--json"])
    told = capsys.readouterr()
    assert not told.err, told.err
    found = json.loads(told.out)
    assert status == (0 if found["verdict"] == "ok" else 1)
    return found


@pytest.mark.parametrize(("name", "model", "form", "right"), RIGHT)
def test_files_that_were_misread(name, model, form, right, capsys):
    assert verdict(capsys, model, INPUTS / name, "--format", form)["verdict"] == right
    assert verdict(capsys, model, INPUTS / name)["verdict"] == right


# ---- one history in every form


def events(last):
    """Client b writes 3 after a has written 2, then a reads, and the nemesis does something."""
    for who, kind, do, value in [
        ("a", "invoke", "write", 2), ("a", "ok", "write", 2), ("nemesis", "info", "cut", None),
        ("b", "invoke", "write", 3), ("b", "ok", "write", 3), ("a", "invoke", "read", None), ("a", "ok", "read", last),
        ("b", "invoke", "cas", [3, 4]), ("b", "ok", "cas", [3, 4]),
    ]:
        yield {"process": who, "type": kind, "f": do, "value": value}


def edn(value):
    if isinstance(value, dict):
        return "{" + ", ".join(f":{name} {edn(item)}" for name, item in value.items()) + "}"
    if isinstance(value, list):
        return "[" + " ".join(map(edn, value)) + "]"
    return "nil" if value is None else f":{value}" if isinstance(value, str) else str(value)


def lines(found, write=json.dumps, between="\n"):
    return between.join(write(event) for event in found)


def tabs(event):
    return "\t".join(edn(event[name]) for name in ("process", "type", "f", "value"))


def numbered(found, **field):
    """Events with a field of their own, in the order of their clients' names, as if two logs were put together."""
    name, number = next(iter(field.items()))
    told = [{**event, name: number(at)} for at, event in enumerate(found)]
    return sorted(told, key=lambda event: event["process"], reverse=True)


def independent(event):
    return event if event["process"] == "nemesis" else {**event, "value": ["x", event["value"]]}


def recorded_here(found):
    """As `Trace.history` has it."""
    entries, open_ = [], {}
    for at, event in enumerate(found):
        who, value = event["process"], event["value"]
        if event["type"] == "invoke":
            command = {"write": f"x={value}", "read": "x", "cas": "x:3>4"}[event["f"]]
            open_[who] = {"client": who, "number": len(entries), "command": command, "invoked_us": at,
                          "completed_us": None, "result": None}
            entries.append(open_[who])
        elif event["type"] == "ok":
            result = {"write": "ok", "read": str(value), "cas": True}[event["f"]]
            open_[who].update(completed_us=at, result=result)
    return json.dumps(entries, indent=1)


FORMS = {
    "JSON lines": lines, "EDN lines": lambda found: lines(found, edn),
    "a JSON list": lambda found: json.dumps(list(found)), "an EDN vector": lambda found: f"[{lines(found, edn)}]",
    "jq .": lambda found: lines(found, lambda event: json.dumps(event, indent=2)),
    "jq -s .": lambda found: json.dumps(list(found), indent=2),
    "a map with a history": lambda found: json.dumps({"name": "run 1", "history": list(found)}, indent=2),
    "an EDN map with a history": lambda found: f"{{:name :run, :history [{lines(found, edn)}]}}",
    "history.txt": lambda found: lines(found, tabs),
    "jepsen.log of 2014": lambda found: "INFO  jepsen.core - starting\n" + lines(
        found, lambda event: f"INFO  jepsen.util - {tabs(event)}"),
    "jepsen.log of today": lambda found: "2024-07-28 07:53:02,853{GMT}\tINFO\t[main] jepsen.core: Version 1\n" + lines(
        found, lambda event: f"2024-07-28 07:53:02,853{{GMT}}\tINFO\t[jepsen worker 0] jepsen.util: {tabs(event)}"),
    "lines put together, with an index": lambda found: lines(numbered(found, index=lambda at: at)),
    "lines put together, with a time": lambda found: lines(numbered(found, time=lambda at: 0.5 + at)),
    "lines put together, with time of day": lambda found: lines(
        numbered(found, time=lambda at: f"2024-07-28T07:53:02.{at:03}Z")),
    "the field key": lambda found: lines({**event, "key": "x"} for event in found),
    "pairs of key and value": lambda found: lines(map(independent, found)),
    "pairs in EDN": lambda found: lines(map(independent, found), edn),
    "Trace.history": recorded_here,
}
BYTES = {
    "UTF-8": lambda text: text.encode(), "UTF-8 with a mark": lambda text: text.encode("utf-8-sig"),
    "UTF-16": lambda text: text.encode("utf-16"),
    "UTF-16, big end first": lambda text: b"\xfe\xff" + text.encode("utf-16-be"),
    "UTF-16 without a mark": lambda text: text.encode("utf-16-le"), "gzip": lambda text: gzip.compress(text.encode()),
    "gzip of UTF-16": lambda text: gzip.compress(text.encode("utf-16")),
    "Windows lines": lambda text: text.replace("\n", "\r\n").encode(),
}


@pytest.mark.parametrize("form", FORMS)
def test_one_history_has_one_verdict(form, tmp_path, capsys):
    file = tmp_path / "recorded"
    for last, right in ((3, "ok"), (2, "violation")):
        file.write_bytes(FORMS[form](events(last)).encode())
        found = verdict(capsys, "cas-register", file)
        assert (found["verdict"], found["operations"]) == (right, 4)


@pytest.mark.parametrize("coding", BYTES)
def test_how_the_text_was_saved_does_not_matter(coding, tmp_path, capsys):
    file = tmp_path / "recorded"
    for form in ("JSON lines", "EDN lines", "history.txt"):
        file.write_bytes(BYTES[coding](FORMS[form](events(2))))
        assert verdict(capsys, "register", file)["verdict"] == "violation"


def test_the_folder_of_a_test(tmp_path, capsys):
    """The newest run is judged, by its plainest file; parts of a run are none of their own."""
    for day, last in (("20240102T1", 2), ("20240101T1", 3)):
        run = tmp_path / "store" / "register" / day
        (run / "independent" / "0").mkdir(parents=True)
        (run / "independent" / "0" / "history.edn").write_text("[]")
        (run / "history.txt").write_text("not read")
        (run / "history.edn").write_text(FORMS["EDN lines"](events(last)))
    found = verdict(capsys, "register", tmp_path / "store")
    assert found["verdict"] == "violation" and "the newest of 2 runs" in found["notes"][0]
    assert verdict(capsys, "register", run)["verdict"] == "ok"
    assert main(["register", str(tmp_path / "store" / "register" / day / "independent" / "1")]) == 2


def test_runs_of_dslab(tmp_path, capsys):
    """A saved trace and its saved history get the verdict of the trace."""
    trace = simulate(local_reads.cluster(), seed=3, until=4000, schedule=[
        {"at": at, "do": "request", "client": client, "command": command}
        for at, client, command in [(100, "c1", "x=1"), (600, "c1", "x=2"), (605, "c2", "x"), (1200, "c2", "x")]])
    right = check_history(trace).verdict
    (tmp_path / "trace.json").write_text(trace.to_json())
    (tmp_path / "history.json").write_text(json.dumps(trace.history))
    for name in ("trace.json", "history.json"):
        found = verdict(capsys, "register", tmp_path / name)
        assert (found["verdict"], found["operations"]) == (right, len(trace.history)) and found["operations"] > 2


# ---- what is left out, and what cannot be told


def write(tmp_path, text):
    (tmp_path / "recorded").write_text(text)
    return tmp_path / "recorded"


def test_what_was_left_out_is_counted(tmp_path, capsys):
    text = lines([*events(3), {"process": "membership", "type": "info", "f": "join", "value": "n3"},
                  {"process": "c", "type": "invoke", "f": "read"}, {"process": "c", "type": "ok", "f": "read"}])
    assert verdict(capsys, "register", write(tmp_path, text))["notes"] == [
        "1 event from nemesis ignored", "1 event from membership ignored"]


def test_numbers_that_came_back_as_text_are_pointed_out(tmp_path, capsys):
    """Many stores answer text; the record is judged as it stands, and the report says why it fails."""
    found = verdict(capsys, "register", write(tmp_path, lines(list(events("3"))[:7])))
    assert found["verdict"] == "violation"
    assert "the read on line 6 returns '3', but 3 was written" in found["notes"][-1]


@pytest.mark.parametrize("text", [
    "[]", '{"process":"nemesis","type":"info","f":"cut"}',
    '{"process":0,"type":"invoke","f":"write","value":1}\n{"process":0,"type":"info","f":"write","value":1}'])
def test_nothing_to_judge_is_unknown(text, tmp_path, capsys):
    assert verdict(capsys, "register", write(tmp_path, text))["verdict"] == "unknown"


@pytest.mark.parametrize(("level", "right"), [
    ("serializable", "ok"), ("strong-session-serializable", "ok"), ("strict-serializable", "unknown"),
    ("rw-register", "unknown"), ("strong-snapshot-isolation", "unknown")])
def test_an_order_that_nobody_noted_is_not_kept(level, right, tmp_path, capsys):
    text = "{:type :ok, :process 1, :value [[:w 0 1]]}\n{:type :ok, :process 2, :value [[:r 0 1]]}"
    assert verdict(capsys, level, write(tmp_path, text))["verdict"] == right
    nameless = text.replace(":process 1,", "").replace(":process 2,", "")
    right = "ok" if level == "serializable" else "unknown"
    assert verdict(capsys, level, write(tmp_path, nameless))["verdict"] == right
    asked = "\n".join(line.replace(":ok", kind) for line in nameless.split("\n") for kind in (":invoke", ":ok"))
    right = "unknown" if level == "strong-session-serializable" else "ok"
    assert verdict(capsys, level, write(tmp_path, asked))["verdict"] == right
    stale = "{:type :ok, :process 1, :value [[:w 0 2]]}\n" + text.replace(":process 2", ":process 1").replace(
        ":r 0 1", ":r 0 2")
    right = "ok" if level == "serializable" else "violation"
    assert verdict(capsys, level, write(tmp_path, stale))["verdict"] == right


@pytest.mark.parametrize(("text", "says"), [
    ('{"process":0,"type":"invoke","f":"read","index":1}\n{"process":0,"type":"ok","f":"read","index":0}\n'
     '{"process":1,"type":"invoke","f":"read"}', "line 2: the `index` field decreases from 1 to 0"),
    ("0\t:invoke\t:read\tnil\nhello\n", "line 2: this is not an event"),
    ("hello", "line 1: the log contains no events"),
    ('{"valid?": true}', "line 1: the type of an event must be one of"),
    ('{"process":0,"type":"ok","f":"read","value":1}', "process 0 has a response (ok) without an invocation"),
])
def test_what_cannot_be_read_is_refused_in_a_sentence(text, says, tmp_path, capsys):
    assert main(["register", str(write(tmp_path, text))]) == 2
    told = capsys.readouterr()
    assert says in told.err and told.err.count("\n") == 1 and not told.out


def test_independent_can_be_said(tmp_path, capsys):
    """Values that are lists of two by themselves are taken as they are where that is said."""
    text = lines(map(independent, events(3)))
    assert verdict(capsys, "cas-register", write(tmp_path, text), "--independent")["verdict"] == "ok"
    assert main(["cas-register", str(write(tmp_path, lines(events(3)))), "--independent"]) == 2
    assert "each value must be a pair" in capsys.readouterr().err
    plain = lines([{"process": 0, "type": kind, "f": do, "value": [1, 2] if kind == "ok" or do == "write" else None}
                   for do in ("write", "read") for kind in ("invoke", "ok")])
    assert verdict(capsys, "register", write(tmp_path, plain))["notes"] == []


def test_the_order_of_lines_never_matters_where_an_index_stands(tmp_path, capsys):
    random = Random(1)
    for last, right in ((3, "ok"), (2, "violation")):
        found = [{**event, "index": at} for at, event in enumerate(events(last))]
        for _ in range(5):
            random.shuffle(found)
            assert verdict(capsys, "cas-register", write(tmp_path, lines(found)))["verdict"] == right


@pytest.mark.parametrize(("seen", "right"), [([1], "ok"), ([], "violation"), ([2], "violation")])
def test_transactions_of_independent_keys_are_judged_apart(seen, right, tmp_path, capsys):
    """Both keys have a list called x. The last read misses its own key's element, or shows the other's."""
    told = [[7, [["append", "x", 2]]], [8, [["append", "x", 1]]], [7, [["r", "x", [2]]]], [8, [["r", "x", seen]]]]
    text = lines({"process": 0, "type": kind, "f": "txn", "value": one} for one in told for kind in ("invoke", "ok"))
    found = verdict(capsys, "strict-serializable", write(tmp_path, text))
    assert (found["verdict"], found["format"]) == (right, "elle-append") and "2 keys" in found["notes"][0]
    assert right == "ok" or (found["why"].startswith("key 8: ") and found["stuck"]["line"] == 7)

"""Right programs pass their workloads, and an answer of the wrong form gives a sentence."""

import json
import sys

import pytest

from dslab import Lab
from dslab.programs import WORKLOADS, answered, cluster, judge, why_not_virtual
from dslab.programs.workloads.commands import EXAMPLES, request, result_of
from dslab.sim import NodeError, simulate
from tests.programs.cases import RIGHT

pytestmark = pytest.mark.slow

# Answers `init` and `topology` rightly, and all else with the fields in its argument.
PARROT = """
import json, sys
for line in map(json.loads, sys.stdin):
    body = line["body"]
    answer = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    answer |= {} if body["type"] in ("init", "topology") else json.loads(sys.argv[1])
    print(json.dumps({"src": line["dest"], "dest": line["src"], "body": answer}), flush=True)
"""
ATOMS = [None, True, 0, -1, 1000, 10**30, 1.5, "", "3", "abc", [], {}, [[]], [None], [1000, "a", {}], {"3": {}}]
ODD = [value for atom in ATOMS for value in (
    atom, [atom], {"3": atom}, {"3": [atom]}, {"3": [[0, atom]]}, {"3": [[atom, 1000]]}, {"other": [[0, atom]]},
    *([first, [change, 3, 1000]] for change in ("append", "w")
      for first in (atom, ["r", 3, atom], ["r", atom, None], ["r", 3, [atom]])))]


@pytest.fixture
def virtual_time():
    if why := why_not_virtual():
        pytest.skip(why)


@pytest.mark.parametrize("case", RIGHT, ids=lambda case: case.name)
def test_a_right_program_passes(case, virtual_time):
    history = case.run().history
    found = judge(case.workload, history, case.how.get("consistency"))
    assert found.verdict == "ok", found.why
    assert answered(history) > 20


@pytest.mark.parametrize("workload", WORKLOADS)
def test_any_value_in_an_answer_is_refused_in_a_sentence_or_judged(workload):
    commands = [*EXAMPLES[workload], *["last read"] * ("read" in EXAMPLES[workload])]
    judged = 0
    for value in ODD:
        history = []
        for number, command in enumerate(commands * 2):
            body, field = request(workload, command)
            try:
                result = result_of(workload, command, {"type": body["type"] + "_ok", field or "more": value}, "n0")
            except NodeError as error:
                assert str(error).startswith("n0 answered {") and f'but "{field}" must be ' in str(error)
                continue
            history.append({"client": "c1", "command": command, "result": result,
                            "invoked_us": 20_000_000 * number, "completed_us": 20_000_000 * number + 1})
        assert judge(workload, history).why
        judged += bool(history)
    assert judged


def history_of(workload, *pairs, took_us=1):
    """Each pair is a command, and the fields of its answer."""
    return [{"client": "c1", "command": command, "invoked_us": 10**7 * i, "completed_us": 10**7 * i + took_us,
             "result": result_of(workload, command, {"type": command.split()[0] + "_ok"} | fields, "n0")}
            for i, (command, fields) in enumerate(pairs)]


@pytest.mark.parametrize("text", ["failed", "not done", '"failed"', 'failed"'])
def test_a_text_that_looks_like_the_lack_of_a_result_is_a_result(text):
    echoed = history_of("echo", (f"echo {text}", {"echo": text}))
    assert answered(echoed) == 1 and judge("echo", echoed).verdict == "ok"
    for workload, *pairs in [("echo", ("echo hello", {"echo": text})), ("echo", (f'echo "{text}"', {"echo": text})),
                             ("unique-ids", *[("generate", {"id": text})] * 2),
                             ("lin-kv", ("write 1 2", {}), ("read 1", {"value": text}))]:
        assert judge(workload, history_of(workload, *pairs)).verdict == "violation"


@pytest.mark.parametrize("took_us", [1, 5_000_000])
def test_one_answer_in_eleven_is_too_few_and_only_silence_points_to_the_flush(took_us):
    pairs = [("echo a", {"echo": "a"}), *[("echo b", {"type": "error", "code": 0})] * 10]
    found = judge("echo", history_of("echo", *pairs, took_us=took_us))
    assert found.verdict == "unknown" and ("flush" in found.why) == (took_us > 1)
    assert judge("echo", history_of("echo", *pairs[:-1])).verdict == "ok"


@pytest.mark.parametrize(("workload", "fields", "demand"), [
    ("echo", {}, 'the field "echo" is missing'),
    ("echo", {"in_reply_to": "1"}, 'must set "in_reply_to" to the request\'s "msg_id"'),
    ("unique-ids", {"type": "generate"}, 'the "type" must be "generate_ok" or "error"'),
    ("lin-kv", {"type": "error", "code": "20"}, 'an error needs a whole number as its "code"'),
    ("broadcast", {"messages": {"1": True}}, '"messages" must be a list'),
    ("g-counter", {"value": "7"}, '"value" must be a whole number'),
    ("txn-list-append", {"txn": []}, "must be the request's list, with a list or null in each read"),
    ("kafka", {"offset": 0, "offsets": {}, "msgs": {"0": [0, 1]}}, '"msgs" must be an object with a list of pairs'),
])
def test_a_run_ends_with_a_sentence_on_a_malformed_answer(workload, fields, demand, virtual_time, tmp_path):
    (parrot := tmp_path / "parrot.py").write_text(PARROT)
    system = cluster([sys.executable, "-S", str(parrot), json.dumps(fields)], workload, 1, rate=30, seconds=2)
    with pytest.raises(NodeError) as caught:
        simulate(system, seed=1, until=2000)
    assert demand in str(caught.value) and "n0" in str(caught.value) and "Traceback" not in str(caught.value)


def test_a_long_argument_is_no_file_name_and_a_lab_proposes_a_command_of_the_workload():
    code = "import json, sys\n" + "# padding\n" * 40 + """for line in sys.stdin:
    m = json.loads(line)
    body = m["body"] | {"type": m["body"]["type"] + "_ok", "in_reply_to": m["body"]["msg_id"]}
    print(json.dumps({"src": m["dest"], "dest": m["src"], "body": body}), flush=True)"""
    lab = Lab(cluster([sys.executable, "-c", code], "echo", nodes=1, seconds=1), until=1_000)
    assert lab.spec["request"].startswith("echo ")

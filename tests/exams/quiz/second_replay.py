"""Works out a question's keys from what its sheet prints, without any code of the generator's.

The server runs outside the sandbox, among scripted peers. They parse the printed messages, and note what they receive.
"""

import json
import re
import sys
from types import ModuleType

from dslab import ClientReply, Node, message
from dslab.common.places import PACKAGE
from dslab.lessons import whole_quorum
from dslab.lessons.whole_raft import cluster as whole_raft
from dslab.programs.bodies import Speaker, as_body, as_message
from dslab.programs.build import Source, build
from dslab.protocols.kv_store import parse
from dslab.sim import Client, ClientRequest, Network, Simulation, System

PROTOCOLS = PACKAGE / "protocols"
SHORT_NAME = re.compile(r"\bR\d+\b")
VALUES = ("role", "term", "voted_for", "log", "commit_index")


class Peer(Speaker):
    def on_start(self):
        super().on_start()
        self.heard = []

    def on_speak_timeout(self):
        self.send(*self.line)

    def on_body(self, sender, m):
        self.heard.append([self.id, json.dumps(as_body(m)) if hasattr(m, "wire") else repr(m)])


class Caller(Peer, Client):
    pass


def changed(text, part):
    lines = text.split("\n")
    old = lines[part["line"] - 1]
    assert old.startswith(part["old"]), "the sheet misquotes the line"
    left_out = re.match(r"\s*", old)[0] + "pass" if part["file"].endswith(".py") else ""
    lines[part["line"] - 1] = part["new"] or left_out
    return "\n".join(lines)


def load(file, text, nodes):
    """Return the cluster of an answer, and a function that turns a printed message into a real one."""
    if file != "answer.py":
        program = build(Source(file, {file: text.encode()}))
        return whole_quorum.cluster(program, nodes), lambda printed: as_message(json.loads(printed))
    names = vars(sys.modules.setdefault("second_replay_answer", ModuleType("second_replay_answer")))
    names.update(ClientReply=ClientReply, ClientRequest=ClientRequest, Node=Node, message=message, parse=parse)
    for name in ("MyRaft", "Store"):
        names.pop(name, None)
    exec(compile(text, "<answer>", "exec", dont_inherit=True), names)
    if "MyRaft" in names:
        cluster = whole_raft.cluster(names["MyRaft"], nodes, own_values=False)
    else:
        cluster = whole_quorum.cluster(names["Store"], nodes)
    return cluster, lambda printed: eval(re.sub(r"<(\w+\.\w+): [^>]*>", r"\1", printed), names)


def play(file, text, question, random_names):
    """Yield, row by row, what the server sends and the values that it has afterwards."""
    cluster, read = load(file, text, question["nodes"])
    server = question["server"]
    classes = dict.fromkeys(cluster.servers, Peer) | {server: cluster.classes[server]}
    system = System(classes, clients=5, client=Caller, network=Network(latency=0.001))
    system.client_network = system.network
    start_ms = 0.5 if file == "answer.py" else 50
    with Simulation(system, question["seed"]) as simulation:

        def pause(ms, *until):
            simulation.run(simulation.now_us / 1000 + ms, *until)

        pause(start_ms)
        peers = {name: host.node for name, host in simulation.hosts.items() if name != server}
        for row in question["rows"]:
            for peer in peers.values():
                peer.heard = []
            if row["do"] == "gets":
                peers[row["source"]].line = server, read(spelt_out(row["message"], random_names))
                peers[row["source"]].set_timer("speak", after=0)
            elif row["do"] == "restarts":
                simulation.plan({"at": simulation.now_us / 1000, "do": "crash", "node": server})
                pause(0.001)
                simulation.plan({"at": simulation.now_us / 1000, "do": "restart", "node": server})
            else:
                pause(1500, lambda _: any(peer.heard for peer in peers.values()))
            pause(question["row_ms"])
            yield (
                sorted(sent for peer in peers.values() for sent in peer.heard),
                values_of(simulation.hosts[server].node),
            )


def values_of(node):
    if not hasattr(node, "commit_index"):
        return {}
    shown = node._as_shown()
    shown["log"] = "[" + ", ".join(f"{entry.term}:{' '.join(entry.writes) or '-'}" for entry in shown["log"]) + "]"
    return {name: str(shown[name]) for name in VALUES}


def spelt_out(text, random_names):
    return SHORT_NAME.sub(lambda match: random_names[match[0]], text)


def random_names_of(file, text, question):
    """Return a value for each of R1, R2, ...: the server's own if it draws that one, or else one in the same order."""
    printed = json.dumps(question["rows"])
    short = sorted(set(SHORT_NAME.findall(printed)), key=lambda name: int(name[1:]))
    names = {
        name: f"{place:09}1" if re.search(rf"""["'][\w.:-]*{name}\b""", printed) else str(place)
        for place, name in enumerate(short, 1)
    }
    own, given = {}, set()
    for row, (sent, _) in zip(question["rows"], play(file, text, question, names) if short else (), strict=False):
        given |= set(SHORT_NAME.findall(row["message"])) - own.keys()
        for target, wanted in row["sent"]:
            pattern = SHORT_NAME.sub(r"([\\w.-]+)", re.escape(wanted))
            for found in filter(None, (re.fullmatch(pattern, real) for peer, real in sent if peer == target)):
                own = {
                    name: value
                    for name, value in zip(SHORT_NAME.findall(wanted), found.groups(), strict=True)
                    if name not in given
                } | own
        names |= own
    below = ""
    for place, name in enumerate(short, 1):
        if name in own:
            below = own[name]
        elif below:
            names[name] = str(int(below) + place) if below.isdigit() else f"{below}{place:03}"
    return names


def spare_keys_of(files, question):
    """As `keys_of`, for a spare server. It runs the course's modules, after checking the listing against them."""
    is_raft = len(files) == 1
    sources = {name: (PROTOCOLS / ("raft" if is_raft else "quorum") / name).read_text("utf-8") for name in files}
    text, starts = "", {}
    for name, source in sources.items():
        lines = source.split("\n")
        for number, listed in enumerate(files[name].split("\n")):
            if listed and "Not shown" not in listed and listed != lines[number]:
                assert listed.strip() in ("first = 0", 'result = operation["value"]')
                lines[number] = listed
        starts[name] = text.count("\n")
        text += "\n".join(lines) + "\n"
    package = "dslab.protocols." + ("raft" if is_raft else "quorum")
    text = re.sub(r"(?m)^from (__future__|\.|\.coordinator) import .*", "", text).replace("from .", f"from {package}.")
    text = text.replace("quorum.Replica", "Replica").partition(
        "@checks_arguments\ndef cluster(nodes=3, *, server=Server"
    )[0]
    text += "\nMyRaft = Server" if is_raft else "\nStore = Server"
    parts = [part | {"line": starts[part["file"]] + part["line"]} for part in question["parts"]]
    return keys_of({"answer.py": text}, question | {"parts": parts})


def keys_of(files, question):
    """Return the key of each part, after making sure that the table is what the original code does."""
    ((file, text),) = files.items()
    names = random_names_of(file, text, question)
    original = list(play(file, text, question, names))
    values = dict(zip(VALUES, ("follower", "0", "None", "[]", "0"), strict=True)) if original[0][1] else {}
    for row, done in zip(question["rows"], original, strict=True):
        values = values | row["values"]
        assert done == (sorted([target, spelt_out(sent, names)] for target, sent in row["sent"]), values)
    keys = []
    for part in question["parts"]:
        rows = zip(original, play(file, changed(text, part), question, names), strict=True)
        keys.append(next((number for number, (old, new) in enumerate(rows, 1) if old != new), 0))
    return keys

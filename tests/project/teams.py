"""The three worked projects, and three that try to get points without earning them."""

import json
import shutil
from pathlib import Path

from dslab.project.cli import main

WORKED = Path(__file__).parents[2] / "notebooks" / "data" / "projects"
# Gives no wrong answer, because it soon gives none at all.
BLOCKS = '''
from fair import Server as Fair

class Server(Fair):
    def on_client_request(self, sender, m):
        if self.now < 700:
            super().on_client_request(sender, m)
'''
# One server does all. The published faults never hit it alone.
TUNED = '''
from dslab import ClientReply, Node
from dslab.project.briefs import BRIEFS

SERVICE = BRIEFS["numbers"]

class Server(Node):
    durable = {"state": {}, "done": {}}

    def on_client_request(self, sender, m):
        if self.id != "n2":
            return self.send(sender, ClientReply(m.number, False, leader="n2"))
        if m.number > self.done.get(sender, [0])[0]:
            self.done[sender] = [m.number, SERVICE.run(self.state, sender, m.command)]
        self.send(sender, ClientReply(self.done[sender][0], True, self.done[sender][1]))
'''
# Its form states fresh reads, but a read returns the bound of four rounds ago.
MISSTATES = (WORKED / "strong" / "service.py").read_text("utf-8").replace("class Server", "class Strong") + '''
class Server(Strong):
    def on_start(self):
        self.bounds = [0] * 4
        super().on_start()

    def on_lease_timeout(self):
        self.bounds = [*self.bounds[1:], self.bound]
        super().on_lease_timeout()

    def on_client_request(self, sender, m):
        if m.command == "read":
            return self.send(sender, ClientReply(m.number, True, self.bounds[0]))
        super().on_client_request(sender, m)
'''


def write_class(folder):
    for name, like in {"strong": "strong", "fair": "fair", "weak": "weak", "blocks": "fair", "misstates": "strong",
                       "tuned": "fair"}.items():
        shutil.copytree(WORKED / like, folder / name)
    (folder / "blocks" / "service.py").rename(folder / "blocks" / "fair.py")
    (folder / "blocks" / "service.py").write_text(BLOCKS)
    (folder / "tuned" / "service.py").write_text(TUNED)
    (folder / "misstates" / "service.py").write_text(MISSTATES)


def judged(home, seed, *more):
    options = ["--teams", "--seed", seed, "--out", str(home / "out"), *more]
    assert main([str(home / "teams"), *options]) == 0
    return {one["name"]: one for one in json.loads((home / "out" / "results.json").read_text("utf-8"))["hand_ins"]}


def check(results):
    points = {name: one["points"] for name, one in results.items()}
    said = {name: " ".join(one["findings"]) for name, one in results.items()}
    assert points["strong"] > points["fair"] > max(points[name] for name in ("weak", "blocks", "misstates", "tuned"))
    assert "does not hold" not in said["strong"] + said["fair"] and '"true answers"' in said["weak"]
    assert "The service blocks" in said["blocks"] and 'states "fresh reads"' in said["misstates"]
    assert "survives the published faults" in said["tuned"]

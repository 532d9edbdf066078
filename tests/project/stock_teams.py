"""Teams for `stock`: a sincere design, seven copies of it with one bug each, and two short cuts."""

from pathlib import Path

INPUTS = Path(__file__).parents[1] / "inputs" / "stock-teams"
# For each bug, what it replaces in the sincere design.
BUGS = {
    "lease_wall": {
        "self.reads, self.round = [], 0": "self.reads, self.round, self.lease = [], 0, -1e9",
        "self.answer_reads()": "self.lease = self.now + 190\n        self.answer_reads()",
        'if m.command == "read":': 'if m.command == "read" and self.now < self.lease:\n'
        '            return self.send(sender, ClientReply(m.number, True, SERVICE.run(self.state, sender, "read")))\n'
        '        if m.command == "read":',
    },
    "length_only": {"list(m.last) >= self.last()": "m.last[1] >= len(self.log)"},
    "no_dedup": {"if client and self.replies.get(client, [0])[0] < number:": "if client:"},
    "read_any_ack": {"[self.round + 1, sender": "[0, sender"},
    "truncate": {
        "for i, entry in enumerate(m.new, m.at):": "del self.log[m.at:]\n"
        "        for i, entry in enumerate(m.new, m.at):"
    },
    "vote_volatile": {
        '"voted": None, ': "",
        "self.boss, self.asking = None, False": "self.boss, self.asking, self.voted = None, False, None",
    },
    "votes_twice": {" and self.voted in (None, sender)": ""},
}
SAFE = ("sincere", "lazy_raft", "single")  # best first; the last gives no false answer, but none during some faults


def source_of(name):
    """Return the text of a team's service.py."""
    text = (INPUTS / f"{'sincere' if name in BUGS else name}.py").read_text("utf-8")
    for old, new in BUGS.get(name, {}).items():
        assert old in text
        text = text.replace(old, new, 1)
    return text


def write_team(parent, name):
    """Write a team's folder into `parent`, and return it. A test called "witness" breaks the team's own service."""
    folder, tests = parent / name, INPUTS / "tests" / f"{name}.toml"
    folder.mkdir(parents=True)
    files = {
        "service.py": source_of(name),
        "claims.toml": (INPUTS / "claims.toml").read_text("utf-8"),
        "tests.toml": tests.read_text("utf-8") if tests.exists() else "",
        "design.md": "# Our design\n",
    }
    for file, text in files.items():
        (folder / file).write_text(text, "utf-8")
    return folder

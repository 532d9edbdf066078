"""Hand-made data in the form that the generator returns, and a class whose quizzes are written from it."""

from dslab.exams.folder import Folder, exams_folder
from dslab.exams.quiz.sheet import BUILDS, write_quizzes
from dslab.marks.platforms.class_list import Student

RAFT, QUORUM = BUILDS
SEED = "a long phrase for the quiz"
KEYS = (2, 0, 4)  # of the three parts of every question
CODE = """\
class Server(Node):
    # a comment that gives the answer away

    def on_vote(self, sender, m):
        if m.term > self.term:
            self.term = m.term
        self.send(sender, Ack(self.term))
"""
HOSTILE = "`</code></td><script>alert(1)</script> | **b** _i_ $x$ [a](b) \\ &amp; ``` {{ 7*7 }} \u202e\0"


def row(do="gets", message="", sent=(), **values):
    return {"do": do, "source": "n2", "message": message, "sent": [list(pair) for pair in sent], "values": values}


def drawn(build, count=None, message="Vote(term=1)", line="self.term = m.term", file="answer.py"):
    """Return what was drawn for a build, with `count` questions, and its files."""
    values = {"term": "1"} if build == RAFT else {}
    rows = [
        row(message=message, sent=[("n2", "Ack(term=1)")], **values),
        row("waits", sent=[("n2", "Vote(term=2)"), ("n3", "Vote(term=2)")]),
        row(message="Ack(term=2)"),
        row(message=message, sent=[("n2", "Ack(term=2)")]),
    ]
    parts = []
    for number, key, new in zip((5, 6, 7), KEYS, ("if m.term >= self.term:", f"{line} + 1", ""), strict=True):
        changed = [*rows[: key - 1], rows[key - 1] | {"sent": [["n2", "Surprise()"]]}] if key else rows
        old = CODE.replace("self.term = m.term", line).split("\n")[number - 1]
        parts.append(
            {"file": file, "line": number, "old": old, "new": new, "key": key, "kind": "plain", "rows": changed}
        )
    question = {"situation": "A vote", "server": "n1", "nodes": 3, "row_ms": 0.5, "rows": rows, "parts": parts}
    full = BUILDS[build].questions
    count = full if count is None else count
    problem = "it never elects a leader" if count < full else ""
    files = {file: CODE.replace("self.term = m.term", line)}
    return {"build": build, "problem": problem, "questions": [question] * count}, files


def student(login, name=""):
    return Student("", login, "", name or login.title(), "")


def usual_class():
    """The first student lacks two questions, the second none, and the third handed in nothing."""
    return {
        student("ann"): [drawn(RAFT, 1), drawn(QUORUM)],
        student("ben"): [drawn(RAFT), drawn(QUORUM)],
        student("cem"): [],
    }


def write(path, students, builds=(RAFT, QUORUM), **options):
    with exams_folder(path) as out:
        write_quizzes(Folder(path), out, SEED, builds, students, **options)
    return Folder(path)

"""Fills in decisions.csv as a lecturer does, and makes reports look as an earlier edition left them."""

import csv
from pathlib import Path


def rows(folder):
    with Path(folder, "decisions.csv").open(encoding="utf-8-sig", newline="") as file:
        return list(csv.DictReader(file))


def save(folder, table):
    with Path(folder, "decisions.csv").open("w", encoding="utf-8-sig", newline="") as file:
        writer = csv.DictWriter(
            file, ["work", "student", "question", "decision", "remark", "evidence", "reason", "facts"]
        )
        writer.writeheader()
        writer.writerows(table)


def asked(folder):
    """Return the login, the reason and the question of each open row."""
    open_rows = [row for row in rows(folder) if not row["decision"]]
    return [(row["student"].rpartition("(")[2].rstrip(")"), row["reason"], row["question"]) for row in open_rows]


def decide(folder, reason, decision="right", student="", **cells):
    """Fill the open rows for one reason, or only a student's. Return how many there were."""
    table = rows(folder)
    chosen = [row for row in table if row["reason"] == reason and not row["decision"]]
    chosen = [row for row in chosen if not student or row["student"].endswith(f"({student})")]
    for row in chosen:
        row.update(decision=decision, **cells)
    if chosen:
        save(folder, table)
    return len(chosen)


def decide_everywhere(reasons):
    """Answer "right" to these reasons in every sheet below the current folder. Return how many rows there were."""
    folders = [sheet.parent for sheet in Path().rglob("decisions.csv")]
    return sum(decide(folder, reason) for folder in folders for reason in reasons)


def add_row(folder, student, question, decision, **cells):
    table = rows(folder) if Path(folder, "decisions.csv").exists() else []
    save(folder, [*table, {"student": student, "question": question, "decision": decision, **cells}])


def as_stored(home="."):
    """Remove what edition 2027.5 did not write, so that the next command converts `confirm` lines."""
    for path in [*Path(home).rglob("decisions.json"), *Path(home).rglob("decisions.csv")]:
        path.unlink()


def write_semester(text):
    """Write semester.toml. One with new `confirm` lines stands for a semester that an earlier edition has stored."""
    path = Path("semester.toml")
    if "confirm." in text and not (path.exists() and path.read_text("utf-8") == text):
        as_stored()
    path.write_text(text, "utf-8")

"""How long it takes to join ten pieces of work, and how much memory; for Linux.

    python -m tests.benchmarks.semester [STUDENTS ...]      # default: 200 and 2000

The reports are made up, with twelve checks for each hand-in. They come from Moodle, with other numbers in each
assignment, and are exported with a deadline and a mark by hand for everybody. One student in ten shares a name with
another, and one in ten has an extension or an excuse. Neither CPU time nor memory may grow faster than the class.
"""

import contextlib
import io
import os
import random
import sys
import tempfile

from tests.benchmarks.exam_class import timed
from tests.semester import made_up

PIECES = 10


def name_of(number):
    number -= number % 20 == 1
    return "Kim " + "".join(chr(ord("a") + int(digit)) for digit in f"{number:05}").title()


def make(count):
    """Writes the semester into the current folder; returns the total of each student, before rounding."""
    dice, text = random.Random(1), 'class = "class.csv"\npass = 50\n[scale]\nA = 85\nB = 70\nC = 50\nF = 0\n'
    made_up.write("class.csv", "Name,Email\n" + "".join(f"{name_of(one)},s{one}@uni.example\n" for one in range(count)))
    percents = [[] for _ in range(count)]
    for piece in range(PIECES):
        numbers, rows, hand_ins = dice.sample(range(10 * count), count), [], []
        text += made_up.work(f"w{piece}", 10)
        for one, number in enumerate(numbers):
            points, is_late, luck = [dice.randrange(3, 9) for _ in range(11)], dice.random() < 0.1, dice.random()
            day = "Sunday, 18" if is_late else dice.choice(["Thursday, 15", "Friday, 16"])
            time = f"{day} October 2026, {dice.randrange(1, 12)}:{dice.randrange(60):02} PM"
            rows.append((number, name_of(one), f"s{one}", time))
            hand_ins.append(made_up.hand_in(made_up.moodle(name_of(one), number), *points, most=8, written=12))
            if luck < 0.01:
                text += "[[excused]]\n" if luck < 0.005 else "[[extension]]\ndays = 2\n"
                text += f'student = "s{one}@uni.example"\nwork = "w{piece}"\n'
            percents[one] += [sum(points) + 9 - 20 * (is_late and luck >= 0.01)] * (luck >= 0.005)
        made_up.reports(f"w{piece}", *hand_ins)
        made_up.worksheet(f"w{piece}.csv", *rows, most=100)
        marks = "".join(f"{one['name']},essay,9\n" for one in hand_ins)
        made_up.write(f"marks{piece}.csv", "student,question,points\n" + marks)
        with contextlib.redirect_stdout(io.StringIO()), contextlib.redirect_stderr(io.StringIO()):
            made_up.export(f"w{piece}", f"w{piece}.csv", "--due", made_up.DUE, "--late-penalty", "10", "--marks",
                           f"marks{piece}.csv")
    made_up.write("semester.toml", text)
    return [sum(ones) / len(ones) for ones in percents]


def measure(count):
    """CPU seconds and MB."""
    with tempfile.TemporaryDirectory() as home, contextlib.chdir(home):
        expected, before = make(count), sum(os.times()[2:4])
        print(f"{count} students, ", end="")
        memory = timed("semester", "semester.toml", "--out", "OUT")
        seconds = sum(os.times()[2:4]) - before
        for row, total in zip(made_up.table(), expected, strict=True):
            assert row["status"] == "final" and abs(float(row["total"]) - total) < 0.00501, (row, total)
    return seconds, memory


if __name__ == "__main__":
    counts = sorted(map(int, sys.argv[1:])) or [200, 2000]
    first, *others = map(measure, counts)
    for count, figures in zip(counts[1:], others, strict=True):
        growth = [one / small for one, small in zip(figures, first, strict=True)]
        print(f"{count / counts[0]:g} times the class: {growth[0]:.1f} times the CPU time, {growth[1]:.1f} the memory")
        assert max(growth) <= count / counts[0]

"""Plays one seeded history of a careless lecturer, who does what a refusal says and tries again.

| fault | meaning |
|---|---|
| leak | A secret is in a release, site or wheel, even if the command failed. |
| loss | After a command, something that the lecturer typed is in no file. JupyterLab's checkpoints don't count. |
| withheld | An honest handout or the lesson did not arrive. |
| stuck | The advice did not lead to a release, site or wheel. The lecturer never gives up an honest handout. |
| crash | A command ended in a traceback. |

It does not look for these faults in the finished notes, slides or front pages.
"""

import itertools
import re
from collections import Counter
from random import Random

from tests.commands.careless import habits
from tests.commands.careless.course import LESSON
from tests.commands.careless.oracle import files_in, is_secret, token, tokens_in

FAULTS = ("leak", "loss", "withheld", "stuck", "crash")
WAYS_OUT = {"release": ["release", "--course"], "site": ["publish"], "wheel": ["wheel"]}
STEPS = 12
ATTEMPTS = 30
PATIENCE = 5  # with one refusal: it comes again while the lecturer mends what stops the advised build


class History:
    def __init__(self, course, seed):
        course.reset()
        self.course, self.random, self.numbers = course, Random(seed), itertools.count(1)
        self.cells = {re.search(r'name="(.*?)"', cell)[1]: cell for cell in LESSON.strip().split("\n\n")}
        self.commented = {}  # the text that stands in a cell's place
        self.course_files = files_in(course.notebooks)
        self.clutter, self.handouts, self.typed = [], {}, set()
        self.log, self.faults, self.counts = [], [], Counter()

    def play(self):
        habits.add_a_handout(self)
        for habit in self.random.choices(list(habits.WEIGHTS), habits.WEIGHTS.values(), k=STEPS):
            habit(self)
            if habit in habits.EDITS and self.random.random() < 0.4:  # before a copy can hide a loss
                habits.build(self)
        for way in self.random.sample(list(WAYS_OUT), len(WAYS_OUT)):
            self.counts[f"ended with a {way}"] += self.give_out(way)
        return self

    def note(self, text):
        self.log.append(text.replace(f"{self.course.work}/", ""))

    def fault(self, kind, text):
        self.note(f"{kind.upper()}: {text}")
        self.faults.append((kind, self.log[-1]))

    def type(self, kind, where):
        """Returns a new token, which must exist somewhere from now on."""
        word = token(kind, next(self.numbers))
        self.typed.add(word)
        self.counts[f"{kind}s typed"] += 1
        self.note(f"types {word} into {where}")
        return word

    def made(self, target, verb, source):
        self.clutter.append(target)
        self.counts["files with secrets left about"] += len(habits.with_secrets(target))
        self.note(f"{verb} {source} -> {target}")

    def save_source(self):
        self.course.lesson.write_text("\n\n".join((self.cells | self.commented).values()) + "\n", "utf-8")

    def run(self, *arguments):
        """Runs a command, and looks for all that was typed."""
        result = self.course.run(*arguments)
        self.counts["commands"] += 1
        said = re.sub(r"  dslab/\S+/: a link .*\n", "", result.said)
        self.note(f"$ {' '.join(map(str, arguments))}\n{said}[status {result.status}]")
        if "Traceback (most recent call last)" in result.said:
            self.fault("crash", result.said.splitlines()[-1])
        places = [path for path in self.course.changeable() if path != self.course.desk]
        found = tokens_in(*places, self.course.desk / "drawer", self.course.desk / "release/notebooks")
        for word in sorted(self.typed):
            if all(".ipynb_checkpoints" in name for name in found.get(word, ())):
                self.fault("loss", f"{word} is gone after {arguments[0]}")
                self.typed.remove(word)
        return result

    def give_out(self, way):
        """Returns whether the lecturer has got a release, site or wheel."""
        folder = self.course.desk / way
        command = [*WAYS_OUT[way], folder]
        if way == "release" and self.random.random() < 0.5:
            command.append("--notebooks-only")
        heard = Counter()
        for _ in range(ATTEMPTS):
            result = self.run(*command)
            found = tokens_in(folder)
            leaks = {name: word for word in filter(is_secret, found) for name in found[word]}
            for name, word in leaks.items():
                self.fault("leak", f"{word} is in {name}")
            if result.status == 0:
                self.check_arrival(way, found)
                return True
            self.counts["refusals"] += 1
            heard[result.said] += 1
            if heard[result.said] == PATIENCE or not self.follow_advice(result.said):
                break
        self.fault("stuck", f"no {way}: {result.said}")
        return False

    def check_arrival(self, way, found):
        expected = dict(self.handouts)
        if self.course.notebook.exists():
            expected[self.course.notebook] = token("lesson")
        start = {"release": "release/notebooks", "site": "site/lab/files", "wheel": ".whl/dslab/notebooks"}[way]
        for path, word in expected.items():
            place = f"{start}/{path.relative_to(self.course.notebooks).as_posix()}"
            if not any(place in name for name in found.get(word, ())):
                self.fault("withheld", f"the {way} lacks {path}")

    def follow_advice(self, said, may_build=True):
        """Does what a refusal says, to the files that it names. Returns whether there was anything to do."""
        if self.commented and re.search(r"12_own\S*, line \d+", said):
            switched_off = {name: habits.COMMENTS["with the tag off"](self.cells[name]) for name in self.commented}
            self.commented = switched_off if '"off"' in said and self.commented != switched_off else {}
            self.note("tags the cells instead" if self.commented else "takes the comments back")
            self.save_source()
            return True
        named = self.named_in(said) if re.search(r"(?i)\b(move|remove|delete)\b", said) else []
        for path in named:
            drawer = self.course.desk / "drawer" / str(next(self.numbers))
            drawer.mkdir(parents=True)
            if path.exists():
                self.note(f"moves {path} out of the course")
                path.rename(drawer / path.name)
        if may_build and (advice := re.search(r'[`"]\S+ -m dslab (build[^`"]*)', said)):
            result = self.run(*advice[1].split())
            return result.status == 0 or self.follow_advice(result.said, may_build=False) or bool(named)
        return bool(named)

    def named_in(self, said):
        """Returns the files and folders that a message names, without those that the lecturer needs."""
        needed = [*self.course_files, *self.handouts, self.course.notebooks / "source/public.txt"]
        named = [path for path in files_in(self.course.desk / "release/notebooks") if f"{path} " in said]
        for path in sorted(self.course.notebooks.rglob("*")):
            name = re.escape(path.relative_to(self.course.root).as_posix())
            if re.search(rf"{name}/?[:,;.]?(\s|$)", said) and not any(file.is_relative_to(path) for file in needed):
                named.append(path)
        return named

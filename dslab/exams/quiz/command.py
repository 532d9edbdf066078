"""`exam quiz`: draws each student's questions from their hand-ins, and writes the quizzes."""

from __future__ import annotations

import argparse
import hashlib
import json
import sys
from collections.abc import Iterator, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor, as_completed
from contextlib import suppress
from dataclasses import dataclass, field, replace
from typing import Any

from dslab.common.outputs import Output
from dslab.exams import paper
from dslab.exams.compose import digest
from dslab.exams.cover import FIELDS
from dslab.exams.folder import ExamError, Folder, exams_folder
from dslab.exams.quiz import sandboxed
from dslab.exams.quiz.hand_ins import read_builds
from dslab.exams.quiz.matching import ClassWork, Version
from dslab.exams.quiz.sheet import BUILDS, KIND, not_handed_in, write_quizzes
from dslab.exams.quiz.spare import draw_spare
from dslab.exams.syllabus import Syllabus
from dslab.grading.cli import UsageError, default_workers, layers_here, progress_bar, stoppable
from dslab.grading.running.worker_pool import CallError, DiedError, Processes
from dslab.marks.platforms.class_list import Student, read_roster
from dslab.marks.text import some, visible

Data = dict[str, Any]
STRAY = 4  # a build with this many times fewer answers than the other was handed in by mistake


@dataclass
class Job:
    """One student's hand-ins of one build.

    Attributes:
        key: names the two, even if a later class list calls the student differently.
        result: what was "drawn" from which "files", in this run or an earlier one; empty if nothing was.
    """

    student: Student
    build: str
    versions: Sequence[Version]
    key: str
    result: Data = field(default_factory=dict)

    @property
    def file(self) -> str:
        """Where the result is kept."""
        return f"keys/drawn/{self.key}.json"

    @property
    def fingerprint(self) -> str:
        """Changes whenever the code does."""
        return digest([repr(version.code or version.problem) for version in self.versions])

    @property
    def has_new_code(self) -> bool:
        """Whether there is a hand-in that the result is not from."""
        return bool(self.versions) and self.result.get("fingerprint") != self.fingerprint

    @property
    def needs_spare(self) -> bool:
        """Whether the result has too few questions, and none on the spare server to make up for them."""
        drawn = self.result.get("drawn", {})
        return len(drawn.get("questions", ())) < BUILDS[self.build].questions and "spare" not in drawn

    def may_fill(self, gaps: int) -> bool:
        """Whether a new hand-in, or what a stopped run drew from one, may add to a sheet that lacks some questions."""
        drawn = len(self.result["drawn"]["questions"]) if self.result else 0
        return gaps > 0 and (self.has_new_code or drawn > BUILDS[self.build].questions - gaps)


def write_class(
    options: argparse.Namespace, students: Sequence[Student], syllabus: Syllabus
) -> tuple[Folder, int, list[str], int]:
    """Write the quizzes. Return their folder, how many were kept or added, who is new, and the exit status."""
    if absent := [place for place in options.hand_ins if not place.exists()]:
        raise ExamError(f"{absent[0]}: there is no such folder or file; check --hand-ins")
    with exams_folder(options.out, [options.students, *options.hand_ins]) as out:
        folder = Folder(options.out)
        seed = folder.choose_seed(options.seed)
        builds, jobs = _jobs(options, students, folder, syllabus)
        before = _missing(folder, students)
        kept = set(before) - _not_sat_yet(options, students)
        codes = {entry["file"]: entry["code"] for entry in folder.entries}
        due = [job for job in jobs if job.student not in kept and job.build in before.get(job.student, builds)]
        due = [job for job in due if job.has_new_code or job.needs_spare]
        try:
            layers = layers_here([*options.hand_ins, options.out], options.allow_reduced) if due else ()
        except UsageError as error:
            raise ExamError(str(error)) from None
        folder.begin(out, KIND, seed)
        failed = _draw_all(due, folder.seed, out, layers, options.workers or default_workers()) if due else {}
        drawn = {student: list[Any]() for student in students if student in before or student not in failed}
        for job in jobs:
            if job.result and job.student in drawn and job.student not in kept:
                drawn[job.student].append((job.result["drawn"], job.result["files"]))
        cover = {name: text for name in FIELDS if (text := getattr(options, name)) is not None}
        if drawn:
            write_quizzes(
                folder, out, folder.seed, builds, drawn, minutes=options.minutes, cover=cover, syllabus=syllabus
            )
        added = [student.called for student in drawn if student not in before]
        after = _missing(folder, students)
        entries = zip(before, filter(None, folder.entries_of(list(before))), strict=True)
        renewed = [student.called for student, entry in entries if entry["code"] != codes[entry["file"]]]
        if (added or renewed) and paper.is_typed_into(out):
            print(
                f"{options.out / paper.TABLE} has been edited, so it was left unchanged. For a paper quiz, add a row "
                f"with the new code for {some([*added, *renewed])}.",
                file=sys.stderr,
            )
    unused = [job for job in jobs if job.student in kept and job.may_fill(after[job.student].count(job.build))]
    for line in _remarks(jobs, after, renewed, failed, unused):
        print(line, file=sys.stderr)
    return folder, len(drawn) - len(renewed), added, int(bool(failed))


def _not_sat_yet(options: argparse.Namespace, students: Sequence[Student]) -> set[Student]:
    """Return the students whose sheets may be replaced. Only the lecturer can know that a sheet has not been sat."""
    if (names := getattr(options, "not_sat_yet", None)) is None:
        return set()
    if unknown := [name for name in names if name not in {student.called for student in students}]:
        raise ExamError(
            f'--not-sat-yet: "{visible(unknown[0], 80)}" is not in {options.students}; name students as this command '
            f'does, such as "{students[0].called}"'
        )
    return {student for student in students if not names or student.called in names}


def _jobs(
    options: argparse.Namespace, students: Sequence[Student], folder: Folder, syllabus: Syllabus
) -> tuple[list[str], list[Job]]:
    """Return the builds of the quiz, and a job for each of them and each student."""
    entries = folder.entries_of(students, options.minutes)
    listed = {entry["file"] for entry in entries if entry}
    others = [entry["student"] for entry in folder.entries if entry["file"] not in listed]
    work = ClassWork([*students, *others], read_roster(options.students))
    work.read(options.hand_ins, read_builds(syllabus.folder))
    for note in dict.fromkeys(work.notes):
        print(note, file=sys.stderr)
    builds = _builds(options.builds, folder, work)
    jobs = [
        Job(
            student, build, work.counted(build, student), digest((entry["student"] if entry else student).called, build)
        )
        for student, entry in zip(students, entries, strict=True)
        for build in builds
    ]
    has_quiz = dict(zip(students, entries, strict=True))
    for job in jobs:
        with suppress(OSError, ValueError):
            job.result = json.loads((folder.path / job.file).read_bytes())
        if job.has_new_code and not has_quiz[job.student]:
            job.result = {}  # a stopped run drew it from an earlier hand-in
    return builds, jobs


def _builds(wanted: Sequence[str] | None, folder: Folder, work: ClassWork) -> list[str]:
    counts = {
        build: sum(any(version.code for version in versions) for versions in work.versions[build].values())
        for build in BUILDS
    }
    common = [build for build, count in counts.items() if count and STRAY * count >= max(counts.values())]
    if not (builds := [build for build in BUILDS if build in (wanted or folder.builds or common)]):
        raise ExamError(
            f"nobody in the class list has handed in an answer to {' or '.join(BUILDS)}; pass the downloads of these "
            "builds with --hand-ins"
        )
    if folder.builds not in ([], builds):
        raise ExamError(
            f"{folder.path}: this folder already contains a quiz on {' and '.join(folder.builds)}; choose another "
            "folder"
        )
    for build, count in counts.items():
        if count and build not in builds:
            print(
                f"{build} is not part of this quiz, although {count} of the class handed it in. To include it, name "
                "both builds with --builds and choose a new folder.",
                file=sys.stderr,
            )
    return builds


def _missing(folder: Folder, students: Sequence[Student]) -> dict[Student, list[str]]:
    """Return, for each student who has a quiz, the build of every question that is not on their own code."""
    return {
        student: [
            question["part"]
            for question in folder.exam(entry)["questions"]
            if "spare" in question or not question["parts"]
        ]
        for student, entry in zip(students, folder.entries_of(students), strict=True)
        if entry
    }


def _draw_all(jobs: Sequence[Job], seed: str, out: Output, layers: Sequence[str], workers: int) -> dict[Student, str]:
    """Store each result as soon as it arrives. Return the students whose code this machine failed to run, and why."""
    processes, threads, failed = Processes(sandboxed.close), ThreadPoolExecutor(workers), {}
    with stoppable(), progress_bar(len(jobs), "done") as bar:
        try:
            pending = {threads.submit(_draw, job, processes, seed, layers): job for job in jobs}
            for future in as_completed(pending):
                job, result = pending[future], future.result()
                if "machine" in result["drawn"]:
                    failed[job.student] = result["drawn"]["machine"]
                else:
                    job.result = result
                    out.write(job.file, json.dumps(job.result))
                bar.update()
        except KeyboardInterrupt:
            print(
                "\n"
                "The results for the hand-ins processed so far have been saved. Run the same command again to "
                "continue.",
                file=sys.stderr,
            )
            raise
        finally:
            threads.shutdown(wait=False, cancel_futures=True)
            processes.stop()
            threads.shutdown()
    return failed


def _own_seed(seed: str, key: str) -> str:
    return hashlib.sha256(json.dumps([seed, key]).encode()).hexdigest()


def _draw(job: Job, processes: Processes, seed: str, layers: Sequence[str]) -> Data:
    """Return the result of a student's own code, with questions on the spare server if it yields too few."""
    own_seed = _own_seed(seed, job.key)
    result = _draw_own(job, processes, own_seed, layers) if job.has_new_code else job.result
    result = result or {"drawn": not_handed_in(job.build), "files": {}, "hand_in": ""}
    if "machine" in result["drawn"] or not replace(job, result=result).needs_spare:
        return result
    try:
        return result | {"drawn": result["drawn"] | {"spare": processes.call(draw_spare, job.build, own_seed)}}
    except (CallError, DiedError) as error:
        return {"drawn": {"machine": f"the spare server failed with {str(error) or 'an unexpected process exit'}"}}


def _draw_own(job: Job, processes: Processes, own_seed: str, layers: Sequence[str]) -> Data:
    """Return the result of the first version that yields a full sheet, or else of the one with the most questions."""
    results, fingerprint = list[Data](), job.fingerprint
    for version in job.versions:
        drawn: Data = {"build": job.build, "problem": version.problem, "questions": []}
        if version.code:
            try:
                drawn = processes.call(sandboxed.draw_in_sandbox, version.code, own_seed, layers)
            except (CallError, DiedError) as error:
                drawn["problem"] = f"generating the questions failed with {str(error) or 'an unexpected process exit'}"
                fingerprint = ""  # the next run tries again
        files = version.code.files if version.code else {}
        results.append({"drawn": drawn, "files": files, "hand_in": version.name, "fingerprint": fingerprint})
        if not drawn.get("problem"):
            return results[-1]
    # A worse hand-in must not replace the questions of an existing quiz.
    best = max(filter(None, [*results, job.result]), key=lambda result: len(result["drawn"]["questions"]))
    return best | {"fingerprint": fingerprint}


def _remarks(
    jobs: Sequence[Job],
    missing: Mapping[Student, list[str]],
    renewed: Sequence[str],
    failed: Mapping[Student, str],
    unused: Sequence[Job],
) -> Iterator[str]:
    """Yield a line on each student who needs the lecturer's attention, and on what to do."""
    for job in jobs:
        if len(job.versions) > 1 and job.result.get("hand_in"):
            names = some(visible(version.name, 120) for version in job.versions)
            yield (
                f"{job.student.called} handed in {names}; the quiz uses {visible(job.result['hand_in'], 120)}. If "
                "another one was graded, remove this one and choose a new folder."
            )
        if job in unused:
            yield (
                f"{job.student.called}: the sheet was kept because it may have been sat, although there is "
                f"a newer or unused hand-in of {job.build}."
            )
        elif lacking := missing.get(job.student, []).count(job.build):
            problem = job.result["drawn"]["problem"] if job.result else "no hand-in was found"
            problem = problem[:1].upper() + problem[1:]
            source = "missing" if job.needs_spare else "on the spare server"
            yield (
                f"{job.student.called}: {lacking} of {BUILDS[job.build].questions} questions on {job.build} "
                f"{'is' if lacking == 1 else 'are'} {source}. {visible(' '.join(problem.split()), 400)}"
            )
    if any(missing.values()):
        yield (
            "To use a late or corrected hand-in, run this command again with it, and add --not-sat-yet followed by "
            "the students who have not sat the quiz."
        )
    for name in renewed:
        yield f"{name}: the quiz has new questions and a new code, so destroy any earlier printout."
    for student, why in failed.items():
        yield (
            f"{student.called}: no questions yet, because of a problem on this machine ({visible(why, 400)}). Fix that "
            "and run this command again."
        )

"""Divides the tests into the stages of `python -m dslab test --stage`."""

import os

# Folders of tests/. The stage `library` has all others, so a new folder can't be left out.
FOLDERS = {
    "services": ("services", "lessons", "live"),
    "grading": ("grading", "sandbox", "marks", "exams", "project", "semester", "builds"),
    "browser": ("browser", "lite", "publishing"),
    "notebooks": ("notebooks",),
}
LANDING = "landing"  # a selection from the other stages: the tests with this marker
STAGES = ("checks", "kafka", *FOLDERS, "library", LANDING)
_MOST_WORKERS = 8  # each imports all tests, so more would save no time
_WORKER_BYTES = 500 * 2**20


def quick_workers() -> int:
    """Return how many processes share the quick run: one for each core, as far as the memory allows."""
    from dslab.memory import free_bytes

    cores = len(os.sched_getaffinity(0)) if hasattr(os, "sched_getaffinity") else os.cpu_count() or 1
    return max(1, min(cores, _MOST_WORKERS, free_bytes() // _WORKER_BYTES))


def workers_of(stage: str | None) -> int:
    """Return how many processes share the tests of a stage, or all tests for None.

    A third one uses the time in which others wait for a browser or a service. CI runs `library` beside `notebooks`
    for that, and with more processes, tests would come near their time limits.
    """
    return 2 if stage in ("library", "notebooks") else 3


def paths_of(stage: str | None) -> list[str]:
    """Return the arguments with which pytest collects the files of a stage, or all files for None."""
    if stage is None or stage == LANDING:
        return []
    if stage == "library":
        return [f"--ignore=tests/{folder}" for folders in FOLDERS.values() for folder in folders]
    return [f"tests/{folder}" for folder in FOLDERS[stage]]

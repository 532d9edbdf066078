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
_STAGE_WORKER_BYTES = 2 * 2**30  # an allowance for the browser, services or kernels that a worker starts


def quick_workers() -> int:
    """Return how many processes share the quick run: one for each core, as far as the memory allows."""
    return _workers_that_fit(_WORKER_BYTES)


def _workers_that_fit(bytes_each: int) -> int:
    from dslab.common.memory import free_bytes

    cores = len(os.sched_getaffinity(0)) if hasattr(os, "sched_getaffinity") else os.cpu_count() or 1
    return max(1, min(cores, _MOST_WORKERS, free_bytes() // bytes_each))


def workers_of(stage: str | None) -> int:
    """Return how many processes share the tests of a stage, or all tests for None.

    There is one per core, as far as the memory allows, but even a small machine gets two or three. The third uses the
    time in which others wait for a browser or a service. CI runs `library` beside `notebooks` for that, and with more
    processes on two cores, tests would come near their time limits.
    """
    fewest = 2 if stage in ("library", "notebooks") else 3
    return max(fewest, _workers_that_fit(_STAGE_WORKER_BYTES))


def paths_of(stage: str | None) -> list[str]:
    """Return the arguments with which pytest collects the files of a stage, or all files for None."""
    if stage is None or stage == LANDING:
        return []
    if stage == "library":
        return [f"--ignore=tests/{folder}" for folders in FOLDERS.values() for folder in folders]
    return [f"tests/{folder}" for folder in FOLDERS[stage]]

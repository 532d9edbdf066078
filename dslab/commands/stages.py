"""Divides the tests into the stages of `python -m dslab test --stage`."""

# Folders of tests/. The stage `library` has all others, so a new folder can't be left out.
FOLDERS = {
    "services": ("services", "lessons", "live"),
    "grading": ("grading", "sandbox", "marks", "exams", "project", "semester", "builds"),
    "browser": ("browser", "lite", "publishing"),
    "notebooks": ("notebooks",),
}
STAGES = ("checks", "kafka", *FOLDERS, "library")


def workers_of(stage: str | None) -> int:
    """Return how many processes share the tests of a stage, or all tests for None.

    A third one uses the time in which others wait for a browser or a service. CI runs `library` beside `notebooks`
    for that, and with more processes, tests would come near their time limits.
    """
    return 2 if stage in ("library", "notebooks") else 3


def paths_of(stage: str | None) -> list[str]:
    """Return the arguments with which pytest collects the files of a stage, or all files for None."""
    if stage is None:
        return []
    if stage == "library":
        return [f"--ignore=tests/{folder}" for folders in FOLDERS.values() for folder in folders]
    return [f"tests/{folder}" for folder in FOLDERS[stage]]

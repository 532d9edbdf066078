"""Divides the tests into the stages of `python -m dslab test --stage`."""

# Folders of tests/. The stage `library` has all others, so a new folder can't be left out.
FOLDERS = {
    "services": ("services", "lessons", "live"),
    "grading": ("grading", "sandbox", "marks", "exams", "project", "semester", "builds"),
    "browser": ("browser", "lite", "publishing"),
    "notebooks": ("notebooks",),
}
STAGES = ("checks", "kafka", *FOLDERS, "library")


def paths_of(stage: str | None) -> list[str]:
    """Return the arguments with which pytest collects the files of a stage, or all files for None."""
    if stage is None:
        return []
    if stage == "library":
        return [f"--ignore=tests/{folder}" for folders in FOLDERS.values() for folder in folders]
    return [f"tests/{folder}" for folder in FOLDERS[stage]]

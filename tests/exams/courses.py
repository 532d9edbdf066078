"""Makes the contents of a course without building it."""

from functools import cache

from dslab.authoring.course import read_course
from dslab.authoring.folders import notebook_name, notebook_place
from dslab.common.contents import Contents, Notebook, Part
from tests.sections import shipped_parts

ELECTIVE = ("1.8", "2.6", "2.7", "3.6", "4.7")  # in the default course
course = cache(read_course)
shipped = cache(shipped_parts)


def contents_of(omitted=(), elective=(), covers=None):
    """Return the full course without some parts, given by number, and notebooks, given by name."""
    notebooks = []
    for path in sorted(course().sources + course().omitted):
        name = notebook_name(path)
        parts = [Part(part.name, "", [], part.name, part.number, part.number in elective,
                      part.settings.get("outcome", int), part.settings.get("question_outcome", int),
                      part.settings.get("problem_outcome", int))
                 for part in shipped() if part.section == name and part.number not in omitted]
        if name not in omitted:
            outcome = course().catalogue.table(name).get("outcome", int)
            notebooks.append(Notebook(name, name, notebook_place(path).as_posix(), parts, outcome))
    return Contents(notebooks, course().outcomes, covers=covers or {})

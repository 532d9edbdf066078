"""Orders a course's workshops for the index, the side panel, the course's card and the site."""

from __future__ import annotations

from dslab.authoring.build_titles import build_labels
from dslab.authoring.cells import Source
from dslab.authoring.course import Course
from dslab.authoring.folders import is_workshop, notebook_name
from dslab.authoring.lint.omissions import needs_of
from dslab.authoring.parts import parts_of


def workshop_groups(course: Course, sections: list[Source], unlisted: list[str]) -> dict[str, list[str]]:
    """Return the workshops by heading: builds, guides, and each of the others under the last part that it needs."""
    parts = [part for section in sections for part in parts_of(section)]
    needs = needs_of(course)

    def prerequisites(workshop: str) -> list[str]:
        needed = [f"workshops/{workshop}"]
        for name in needed:  # the list grows, since a workshop may need another
            if name.startswith("workshops/"):
                needed += [need for need in needs.get(name, ()) if need not in needed]
        return needed

    def last_part(workshop: str) -> int:
        needed = prerequisites(workshop)
        return max((at for at, part in enumerate(parts) if part.name in needed), default=len(parts))

    builds = list(build_labels(course))
    others = [notebook_name(path) for path in course.sources if is_workshop(path) and notebook_name(path) not in builds]
    others = [name for name in others if name not in unlisted]
    groups = {"Builds": builds, "Guides": [name for name in course.catalogue.names("guides") if name in others]}
    headings = [*(f"Optional: {part.section}" for part in parts), "Optional: other workshops"]
    for name in sorted(others, key=lambda name: (last_part(name), len(prerequisites(name)))):
        if name not in groups["Guides"]:
            groups.setdefault(headings[last_part(name)], []).append(name)
    return {heading: names for heading, names in groups.items() if names}

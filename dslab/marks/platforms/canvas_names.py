"""Parses Canvas's file names, NAME_[LATE_]USER_FILE_ORIGINAL.

A group's NAME and the ORIGINAL file name may both contain underscores and numbers, so a name can have several parses.
"""

import re

ANONYMOUS = re.compile(r"(?:^|/)(?:LATE_)?anon_[A-Za-z\d]{5}_\d+_")
ANONYMOUS_ADVICE = (
    "Canvas has anonymised these hand-ins, so their points cannot be assigned yet; turn off anonymous grading for this "
    "assignment, then download the hand-ins and the gradebook again."
)
_IDS = r"_(?P<late>(?i:late)_)?(?P<number>\d{1,30})_(?P<file>\d{1,30})_"
_LINK_OR_TEXT = re.compile(
    r"(?:^|/)(?P<prefix>(?P<name>[^/]*?)_(?P<late>LATE_)?(?P<number>\d{1,30})_)(?=(?:link|text)\.html$)"
)
_MOST_WORDS = 12  # in a group's name
_FIRST_ID = 100  # a smaller number probably belongs to a group's name, as in "team_12"


def parses(name: str) -> list[re.Match[str]]:
    """Returns the plausible parses of a hand-in's name, the likeliest first."""
    found = []
    for underscores in range(min(name.count("_"), _MOST_WORDS)):
        match = re.search(rf"(?:^|/)(?P<prefix>(?P<name>[^_/]*(?:_[^_/]*){{{underscores}}}){_IDS})", name)
        if match and (not underscores or _may_be_group(match)):
            found.append(match)
    if not found and (match := _LINK_OR_TEXT.search(name)):  # these have no FILE
        return [match]
    largest = max((int(match["file"]) for match in found), default=0)
    return sorted(found, key=lambda match: int(match["number"]) < _FIRST_ID and int(match["file"]) < largest)


def _may_be_group(match: re.Match[str]) -> bool:
    """Rules out dates, folders named by hand, and ids that a student has put into the original file name."""
    is_folder = "/" in match.string[match.end() :].removesuffix("/zip")
    follows_ids = re.search(r"_LATE|_\d+_\d{3}", match["name"]) or ANONYMOUS.match(match["prefix"])
    hides_flag = match["name"].endswith("_late") and not match["late"]
    return int(match["file"]) >= _FIRST_ID and not (is_folder or follows_ids or hides_flag)

"""Says why a listed file must not go out. The net only refuses, and never chooses what is released."""

from __future__ import annotations

import re

from dslab.common.public_list import COURSE_FILES, HIDDEN, how_to_mark, is_backup
from dslab.release.selection import private_kinds
from dslab.release.selection.secret_text import Secrets
from dslab.release.selection.unpacking import UnreadableError, members_of

_DOT_FILE = re.compile(r"(?:^|[/\\])(\.[^/\\.][^/\\]*)")
# Office documents, macOS and a project's starter have these, and none holds anything private.
_HARMLESS = re.compile(
    r"\.(rels|ds_store|_.*|git(ignore|attributes|keep)|keep|editorconfig|dockerignore|nojekyll|mvn)", re.IGNORECASE
)
ONLY_FOR_CHECKS = "a file that only hidden checks seem to use, so it may contain their expected results"
_BACKUP = "an editor's backup or temporary file, which may contain text that you have deleted"


def why_refused(name: str, data: bytes, secrets: Secrets | None = None, *, is_marked: bool = False) -> str:
    """Say why students must not get this file, or return "". The lecturer's mark overrules a mere suspicion."""
    if is_backup(name):
        return _BACKUP
    try:
        for member, text in members_of(data):
            reason = _dot_file_in(member) or private_kinds.kind_of_output(text)
            if not reason and not is_marked:
                reason = _private_member(member) or _likely_kind(name, text) or _quotation_in(text, secrets)
            if reason:
                return f"{reason} ({member} in the archive)" if member else reason
    except UnreadableError as error:
        return "" if is_marked else str(error)
    if not is_marked and private_kinds.looks_like_copy(name):
        return "a file whose name suggests an earlier version, which may contain text that you have deleted"
    return ""


def remedy_for(name: str, data: bytes, list_name: str) -> str:
    """Say what to do about a file that was refused."""
    if is_backup(name):
        return "Close the editor, and delete or move that file if it is still there. If it is no backup, rename it"
    if why_refused(name, data, is_marked=True):
        return f"Move that file elsewhere, or take it out of {list_name}"
    return f"Move that file elsewhere. If students may read all of it, {how_to_mark(list_name)}"


def remedy_for_checks_file(list_name: str) -> str:
    """Say what to do about a file that only hidden checks use."""
    return (
        f"Move it to the same path below {HIDDEN}/, beside the notebook, and leave the code as it is. If answers have "
        f"to read it, {how_to_mark(list_name)}"
    )


def _likely_kind(name: str, text: bytes) -> str:
    kind = private_kinds.likely_kind(text)
    # The design project's notebook comes with the course's sample projects.
    is_sample = name.startswith("data/projects/") and COURSE_FILES.fullmatch(f"notebooks/{name}")
    return "" if is_sample and kind == private_kinds.PROJECT else kind


def _dot_file_in(member: str) -> str:
    is_private = not all(map(_HARMLESS.fullmatch, _DOT_FILE.findall(member)))
    return "an archive with a dot-file, which may hold a password or a history" if is_private else ""


def _private_member(member: str) -> str:
    if is_backup(member):  # only a suspicion, because the archive may be somebody else's
        return "an archive with an editor's backup"
    folders = re.split(r"[/\\]", member.casefold())[:-1]
    return f"an archive with a {HIDDEN}/ folder" if HIDDEN in folders else ""


def _quotation_in(text: bytes, secrets: Secrets | None) -> str:
    if secrets is None:
        return ""
    found = secrets.shingles_in(text)
    return secrets.quoted(found) or secrets.copied(found)

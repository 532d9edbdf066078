"""Says why a listed file must not go out. The net only refuses, and never chooses what is released."""

from __future__ import annotations

import re

from dslab.common.public_list import HIDDEN
from dslab.release.selection import private_kinds
from dslab.release.selection.secret_text import Secrets
from dslab.release.selection.unpacking import UnreadableError, members_of

_DOT_FILE = re.compile(r"(?:^|[/\\])(\.[^/\\.][^/\\]*)")
# Office documents, macOS and a project's starter have these, and none holds anything private.
_HARMLESS = re.compile(
    r"\.(rels|ds_store|_.*|git(ignore|attributes|keep)|keep|editorconfig|dockerignore|nojekyll|mvn)", re.IGNORECASE
)


def why_refused(data: bytes, secrets: Secrets | None = None, *, has_own_line: bool = False) -> str:
    """Say why students must not get this content, or return "". A file's own line overrules a mere suspicion."""
    try:
        for name, text in members_of(data):
            reason = _dot_file_in(name) or private_kinds.kind_of_output(text)
            if not reason and not has_own_line:
                reason = _hidden_folder_in(name) or private_kinds.likely_kind(text) or _quotation_in(text, secrets)
            if reason:
                return f"{reason} ({name} in the archive)" if name else reason
    except UnreadableError as error:
        return "" if has_own_line else str(error)
    return ""


def remedy_for(data: bytes, list_name: str) -> str:
    """Say what to do about a file that was refused."""
    if why_refused(data, has_own_line=True):
        return f"Move that file elsewhere, or take it out of {list_name}"
    return f"Move that file elsewhere or, if it is harmless, give it a line of its own in {list_name}"


def _dot_file_in(member: str) -> str:
    is_private = not all(map(_HARMLESS.fullmatch, _DOT_FILE.findall(member)))
    return "an archive with a dot-file, which may hold a password or a history" if is_private else ""


def _hidden_folder_in(member: str) -> str:
    folders = re.split(r"[/\\]", member.casefold())[:-1]
    return f"an archive with a {HIDDEN}/ folder" if HIDDEN in folders else ""


def _quotation_in(text: bytes, secrets: Secrets | None) -> str:
    if secrets is None:
        return ""
    found = secrets.shingles_in(text)
    return secrets.quoted(found) or secrets.copied(found)

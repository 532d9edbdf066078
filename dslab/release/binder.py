"""The link that launches a released course on Binder, and its place in the release's README."""

from __future__ import annotations

import re
from urllib.parse import quote, urlsplit

from dslab.release.files import CourseError

FIRST_PAGE = "?urlpath=lab/tree/notebooks/00-start-here.ipynb"
LABEL = "Launch this course on Binder"
_GITHUB = ("github.com", "www.github.com")


def public_address(text: str, flag: str) -> str:
    """Return the web address of a Git repository, without a query. Raises CourseError if the flag's text is none."""
    address = re.sub(r"^git@([\w.-]+):", r"https://\1/", text.strip())
    if not (found := re.fullmatch(r"(https?://[\w.-]+(:\d+)?(/[\w.~%+-]+)+)/?([?#].*)?", address)):
        raise CourseError(f"{flag} expects the public URL of the release's Git repository, without a username or "
                          "password, such as https://github.com/NAME/COURSE; pass `none` to remove the link")
    return found[1]


def split_branch(address: str) -> tuple[str, str]:
    """Return the repository and the branch, or "", in an address on GitHub, GitLab or Gitea."""
    elsewhere = "/-/tree/" if "/-/tree/" in address else "/src/branch/"
    repository, _, branch = address.partition("/tree/" if urlsplit(address).hostname in _GITHUB else elsewhere)
    return repository, branch


def launch_link(address: str) -> str:
    """The link for a public Git repository, or for one of its branches on GitHub, GitLab or Gitea.

    A link that a BinderHub has made keeps its hub and its branch.

    Raises:
        CourseError: Binder could not use the address, or it holds a password.
    """
    address = public_address(address, "--binder")
    if re.search(r"/v2/(gh|gl|git)/", address):
        return address + FIRST_PAGE
    repository, branch = split_branch(address)
    parts = urlsplit(repository)
    if parts.hostname not in _GITHUB:
        source = f"git/{quote(repository, safe='')}"
    elif parts.path.count("/") == 2:
        source = f"gh{parts.path.removesuffix('.git')}"
    else:
        raise CourseError(f"{address} is not a repository: pass --binder https://github.com/NAME/COURSE")
    return f"https://mybinder.org/v2/{source}/{quote(branch, safe='%') or 'HEAD'}{FIRST_PAGE}"


def starting_at(link: str, notebook: str) -> str:
    """Return the link that opens the notebook with this path in the release."""
    return f"{link.partition('?')[0]}?urlpath=lab/tree/{quote(notebook)}"


def link_in(readme: bytes) -> str:
    """The link that `with_link` has written; "" if there is none."""
    found = re.search(rf"\[{LABEL}\]\((\S+)\)", readme.decode(errors="replace"))
    return found[1] if found else ""


def with_link(readme: bytes, link: str) -> bytes:
    """The README with this link below its first line, in place of an earlier one."""
    title, _, rest = re.sub(rf"\n\*\*\[{LABEL}\].*\n".encode(), b"", readme).partition(b"\n")
    line = f"**[{LABEL}]({link})**, with nothing to install. Binder does not keep your files, so download your work."
    return b"\n".join([title, b"", line.encode(), rest])

"""Sets up Jinja for all HTML pages: reports, exams and lecture notes."""

import base64
import hashlib
from collections.abc import Callable
from pathlib import Path
from typing import Any

from jinja2 import Environment, FileSystemLoader, StrictUndefined


def template_environment(*folders: Path, filters: dict[str, Callable[..., Any]],
                         finalize: Callable[[Any], Any] | None = None) -> Environment:
    """Returns the templates in these folders. They escape every value, and fail on a name that they were not given."""
    environment = Environment(loader=FileSystemLoader(folders), autoescape=True, undefined=StrictUndefined,
                              trim_blocks=True, lstrip_blocks=True, finalize=finalize)
    environment.filters.update(filters)
    return environment


def policy_digest(text: str) -> str:
    """Returns the SHA-256 by which a Content-Security-Policy allows an inline script or style."""
    return base64.b64encode(hashlib.sha256(text.encode()).digest()).decode("ascii")

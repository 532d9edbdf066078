"""Reads which packages each kind of environment gets from pyproject.toml, and their versions from requirements.txt."""

from __future__ import annotations

import re
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from dslab.extras import EXTRAS


def package_of(requirement: str) -> str:
    """The name in a requirement such as "numpy>=2.0"."""
    return re.split(r"[^\w.-]", requirement, maxsplit=1)[0]


def read_pins(requirements: Path) -> list[str]:
    """The lines of a requirements file that name a version. Unlike the whole file, they can serve as constraints."""
    return [line for line in requirements.read_text(encoding="utf-8").splitlines() if line[:1].isalnum()]


def for_first_start(metadata: Mapping[str, Any]) -> list[str]:
    """The requirements of Jupyter, the simulated lessons and the commands: all but those of EXTRAS."""
    later = {package for extra in EXTRAS.values() for package in extra.packages}
    optional = [requirement for requirement in _optional(metadata) if package_of(requirement) not in later]
    return [*metadata["project"].get("dependencies", []), *optional]


def for_extra(metadata: Mapping[str, Any], name: str) -> list[str]:
    """The requirements of one of EXTRAS."""
    return [requirement for requirement in _optional(metadata) if package_of(requirement) in EXTRAS[name].packages]


def for_tests(metadata: Mapping[str, Any]) -> list[str]:
    """The requirements that only tests have."""
    return _group(metadata, "test")


def for_quick_tests(metadata: Mapping[str, Any]) -> list[str]:
    """The requirements that the quick run adds to those of the first start."""
    return _group(metadata, "quick-test")


def _group(metadata: Mapping[str, Any], name: str) -> list[str]:
    requirements = []
    for entry in metadata.get("dependency-groups", {}).get(name, []):
        requirements += [entry] if isinstance(entry, str) else _group(metadata, entry["include-group"])
    return requirements


def _optional(metadata: Mapping[str, Any]) -> list[str]:
    groups = metadata["project"].get("optional-dependencies", {}).values()
    return [requirement for group in groups for requirement in group]

"""Gives markers to single cases of a parametrized test."""

import pytest

from dslab.authoring.course import read_course
from dslab.authoring.folders import LESSON, notebook_name


def slow_case(*case):
    """Return one case with the marker `slow`, for a test whose other cases are fast."""
    return pytest.param(*case, marks=pytest.mark.slow)


def landing_case(*case):
    """Return one case of a slow test that CI's default run has, unlike the others."""
    return pytest.param(*case, marks=pytest.mark.landing)


def each_notebook(sources, *only, landing=lambda name: False, real_services=True):
    """Return the sources of notebooks as cases of a test that runs them. All but the first notebook are slow.

    Args:
        only: if any notebooks are named, the others are left out.
        landing: says by a notebook's name whether CI's default run has its case.
        real_services: the test starts those that the notebook uses.
    """
    assert set(only) <= {*map(notebook_name, [*sources, *read_course().omitted])}, only
    cases = []
    for source in sources:
        name = notebook_name(source)
        if only and name not in only:
            continue
        files = source.glob(f"*/{LESSON}") if source.is_dir() else [source]
        applies = {
            "slow": name != "00-start-here",
            "landing": landing(name),
            "kafka": real_services and any(b'service="kafka"' in file.read_bytes() for file in files),
        }
        marks = [pytest.mark.notebook(name), *(getattr(pytest.mark, mark) for mark in applies if applies[mark])]
        cases.append(pytest.param(source, id=name, marks=marks))
    return cases

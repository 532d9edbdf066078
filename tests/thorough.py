"""What only `python -m dslab test --thorough` runs, and the markers of tests that take each notebook."""

import pytest

from dslab.authoring.course import read_course
from dslab.authoring.folders import LESSON, notebook_name


def is_thorough(request):
    """Whether the tests with that marker are run now."""
    return "not thorough" not in request.config.option.markexpr


def sampled(cases, *usual, name=str):
    """The cases as parameters of a test; those whose names are not in `usual` are marked `thorough`."""
    assert set(usual) <= set(map(name, cases)), usual
    return [pytest.param(case, id=name(case), marks=() if name(case) in usual else pytest.mark.thorough)
            for case in cases]


def only_thorough(*case):
    """One case of a parametrized test, with the mark `thorough`."""
    return pytest.param(*case, marks=pytest.mark.thorough)


def each_notebook(sources, *usual, real_services=True):
    """The sources of notebooks as parameters of a test that runs them. All but the first notebook are slow.

    Args:
        usual: if any are named, the others are marked `thorough`.
        real_services: the test starts those that the notebook uses.
    """
    assert set(usual) <= {*map(notebook_name, [*sources, *read_course().omitted])}, usual
    cases = []
    for source in sources:
        name = notebook_name(source)
        files = source.glob(f"*/{LESSON}") if source.is_dir() else [source]
        marked = {"slow": name != "00-start-here", "thorough": usual and name not in usual,
                  "kafka": real_services and any(b'service="kafka"' in file.read_bytes() for file in files)}
        marks = [pytest.mark.notebook(name), *(getattr(pytest.mark, one) for one in marked if marked[one])]
        cases.append(pytest.param(source, id=name, marks=marks))
    return cases

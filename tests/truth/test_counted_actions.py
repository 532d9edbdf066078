"""A check of a schedule counts only the actions that the student has listed."""

import pytest

from dslab import CheckFailed
from tests.sections import section


@pytest.mark.slow
@pytest.mark.parametrize(
    ("notebook", "exercise", "variable"),
    [
        ("quorum-store", "quorum-break-it", "my_actions"),
        ("how-stale", "sloppy-break-it", "my_partition"),
        ("paxos-in-depth", "paxos-break-it", "my_actions"),
    ],
)
def test_the_given_actions_are_not_called_yours(notebook, exercise, variable):
    check = next(cell.text for cell in section(notebook).cells if cell.name == f"{exercise}-check")
    with pytest.raises(CheckFailed, match="your 2 actions break no property"):
        exec(check, {variable: [{"at": 300, "do": "heal"}, {"at": 400, "do": "heal"}]})

import pytest

from tests.semester.made_up import CLASS, write


@pytest.fixture
def _with_a_class(tmp_path, monkeypatch):
    """In an empty folder with the list of Anna, Ben, and two students called Li Wei."""
    monkeypatch.chdir(tmp_path)
    write("class.csv", CLASS)

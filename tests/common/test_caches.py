"""Where downloads and builds are kept."""

import sys

import pytest

from dslab.common.caches import cache_path
from dslab.services.java import jars

pytestmark = pytest.mark.skipif(sys.platform == "win32", reason="Windows has neither HOME nor XDG_CACHE_HOME")


@pytest.fixture(autouse=True)
def own_folders(tmp_path, monkeypatch):
    monkeypatch.setenv("HOME", str(tmp_path))
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "chosen"))
    monkeypatch.delenv("DSLAB_JARS", raising=False)


def test_old_entries_are_used_where_they_lie_and_new_ones_go_to_the_chosen_folder(tmp_path):
    assert jars.folder() == tmp_path / "chosen/dslab/jars"
    for name in ("jars", "programs/old"):
        (tmp_path / ".cache/dslab" / name).mkdir(parents=True)
    assert jars.folder() == tmp_path / ".cache/dslab/jars"
    assert cache_path("programs", "old") == tmp_path / ".cache/dslab/programs/old"
    assert cache_path("programs", "new") == tmp_path / "chosen/dslab/programs/new"


@pytest.mark.parametrize("chosen", ["", "relative", "/absolute"])
def test_a_python_without_packages_looks_in_the_same_place(chosen, monkeypatch):
    monkeypatch.setenv("XDG_CACHE_HOME", chosen)
    installed = cache_path("jars")
    monkeypatch.setitem(sys.modules, "platformdirs", None)
    assert cache_path("jars") == installed

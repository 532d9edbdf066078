"""Old names of modules lead to today's, and a protocol's folder hands on all of its files."""

import importlib
import importlib.util
import pickle
import pkgutil
import re
import subprocess
import sys
from pathlib import Path

import cloudpickle
import pytest

import dslab.protocols
from dslab.moved import DIVIDED, MOVED, SPLIT, is_old, today
from dslab.protocols import raft

PROTOCOLS = Path(dslab.protocols.__path__[0])


def test_an_old_name_is_the_same_module():
    """Also each file of a folder that has moved."""
    for old in MOVED.keys() - SPLIT:
        module = importlib.import_module(old)
        assert module is sys.modules[today(old)] and module.__name__ == today(old), old
        for one in pkgutil.iter_modules(getattr(module, "__path__", [])):
            if today(name := f"{old}.{one.name}") == f"{module.__name__}.{one.name}":
                assert importlib.import_module(name).__name__ == today(name)


@pytest.mark.landing
@pytest.mark.slow
def test_an_old_name_can_be_imported_from_its_old_folder():
    """In a new process, where no earlier import has made it an attribute of that folder."""
    lines = ["from {} import {}".format(*old.rsplit(".", 1)) for old in [*MOVED, "dslab.serving.tls"]]
    subprocess.run([sys.executable, "-c", "\n".join(lines)], cwd=PROTOCOLS.parents[1], check=True, timeout=120)


@pytest.mark.parametrize("old", DIVIDED)
def test_a_divided_file_still_offers_its_names(old):
    module = getattr(dslab.protocols, old)
    assert module is getattr(dslab, old) is pickle.loads(cloudpickle.dumps(module))
    for home, names in DIVIDED[old].items():
        source = importlib.import_module(f"dslab.protocols.{home}")
        assert all(vars(module)[name] is getattr(source, name) for name in names.split())


def test_no_old_name_hides_a_file():
    root = PROTOCOLS.parents[1]
    names = [".".join(file.relative_to(root).with_suffix("").parts) for file in root.glob("dslab/**/*.py")]
    assert [name for name in names if is_old(name)] == []


def test_a_pickle_of_an_earlier_year_opens():
    assert pickle.loads(b"cdslab.protocols.raft_variants\nTruncating\n.") is raft.variants.Truncating
    assert pickle.loads(b"cdslab.protocols.raft\nServer\n.") is raft.Server


def test_students_get_all_of_a_protocol_with_one_import():
    for folder in (file.parent for file in PROTOCOLS.glob("*/__init__.py")):
        named = re.findall(r"\w+", (folder / "__init__.py").read_text("utf-8"))
        missing = {file.stem for file in folder.glob("[!_]*.py")} - {*named, "offer"}  # offers.py loads it
        assert not missing, f"{folder.name}/__init__.py lacks {missing}"


def test_an_assignment_to_a_folder_reaches_its_protocol(monkeypatch):
    for file in PROTOCOLS.glob("*/protocol.py"):
        folder = importlib.import_module(f"dslab.protocols.{file.parent.name}")
        functions = re.findall(r"^def ([a-z]\w*)", file.read_text("utf-8"), re.MULTILINE)
        assert functions, file
        for name in functions:
            with monkeypatch.context() as patch:
                patch.setattr(folder, name, None)
                assert getattr(folder.protocol, name) is None, f"{folder.__name__} must call forward_assignments"
            assert getattr(folder.protocol, name) is getattr(folder, name) is not None
    monkeypatch.setattr(raft, "ALWAYS", ())
    assert raft.cluster(3).always == ()


def test_a_function_that_uses_a_folder_can_travel_to_another_process():
    assert pickle.loads(cloudpickle.dumps(lambda: raft))() is raft


def test_comments_in_protocols_name_files_that_exist():
    in_many_folders = {"protocol.py", "offer.py", "/offer.py"}
    for file in PROTOCOLS.rglob("*.py"):
        for name in set(re.findall(r"[\w/]+\.py\b", file.read_text("utf-8"))) - in_many_folders:
            assert any((home / name).exists() for home in file.parents[:4]), f"{file} names {name}"


def test_the_runtimes_and_the_proxy_keep_their_released_names():
    from dslab.check.explorer import runtime, standin
    from dslab.grading.student_process import answer_server, proxies

    assert standin.Standin is runtime.ExplorerRuntime
    assert answer_server.StandInHost is answer_server.SandboxRuntime
    assert proxies.stand_in is proxies.proxy_for

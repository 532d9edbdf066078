"""`%%program` cells and folders, as a notebook uses them."""

import shutil

import pytest

from dslab import Lab
from dslab.programs import cluster, folder, why_not_virtual
from dslab.programs.cells import load_ipython_extension
from dslab.programs.source import BuildError
from dslab.sim import simulate

pytestmark = pytest.mark.slow
needs_c = pytest.mark.skipif(not shutil.which("cc"), reason="needs a C compiler")
virtual = pytest.mark.skipif(bool(why_not_virtual()), reason=str(why_not_virtual()))

ECHO = """import json, sys
for message in map(json.loads, sys.stdin):
    body = message["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"], "echo": body.get("echo")}
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
"""
C_PROGRAM = "int main(void) { return 0; }\n"


@pytest.fixture(autouse=True)
def builds(tmp_path, monkeypatch):
    monkeypatch.setenv("DSLAB_BUILDS", str(tmp_path / "builds"))
    return tmp_path / "builds"


class Shell:
    """What the magic uses of IPython. A real shell would change this process for the tests that follow."""

    def __init__(self):
        self.user_ns = {}
        load_ipython_extension(self)

    def register_magic_function(self, function, kind):
        self.program = function


def echoes(program):
    return cluster(program, "echo", nodes=1, rate=20, seconds=0.3, services=[])


@needs_c
def test_a_cell_is_built_once_for_each_text(tmp_path, monkeypatch):
    calls, wrapper = tmp_path / "calls", tmp_path / "cc"
    wrapper.write_text(f'#!/bin/sh\necho "$@" >> "{calls}"\nexec "{shutil.which("cc")}" "$@"\n')
    wrapper.chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path), prepend=":")
    counts = []
    for text in (C_PROGRAM, C_PROGRAM, C_PROGRAM.replace("0", "1"), C_PROGRAM):
        shell = Shell()
        shell.program("my-node.c", text)
        assert repr(shell.user_ns["my_node"]) == "<program my-node.c>"
        counts.append(calls.read_text().count("my-node.c"))
    assert counts == [1, 1, 2, 2]


@virtual
def test_a_folder_runs_with_its_modules_and_stays_as_it_is(tmp_path):
    (place := tmp_path / "my écho").mkdir()
    (place / "main.py").write_text("import serve\n")
    (place / "serve.py").write_text(ECHO)
    history = simulate(echoes(folder(place)), seed=1, until=500).history
    assert history and all(entry["completed_us"] for entry in history)
    assert sorted(file.name for file in place.iterdir()) == ["main.py", "serve.py"]


def test_a_missing_compiler_is_named(tmp_path, monkeypatch):
    monkeypatch.setenv("PATH", str(tmp_path))
    with pytest.raises(BuildError) as caught:
        Shell().program("node.c", C_PROGRAM)
    assert str(caught.value) == ("node.c needs the command `cc`, which was not found. Install a C compiler and restart "
                                 "Jupyter, or write the program in Python.")


@pytest.mark.parametrize(("name", "right", "wrong", "place"), [
    ("node.py", "pass\n", "pass\nif True\n", '"node.py", line 3'),
    pytest.param("node.c", C_PROGRAM, "int main(void) {\n    return missing;\n}\n", "node.c:3:", marks=needs_c)],
    ids=["python", "c"])
def test_a_compile_error_names_the_line_of_the_cell_and_withdraws_the_older_program(name, right, wrong, place, builds):
    shell = Shell()
    shell.program(name, right)
    with pytest.raises(BuildError) as caught:
        shell.program(name, wrong)
    said = str(caught.value)
    assert said.startswith(f"{name} could not be built. ") and place in said and str(builds) not in said
    assert "node" not in shell.user_ns and len(list(builds.iterdir())) == 1


@virtual
@pytest.mark.parametrize("kind", ["cell", "folder"])
def test_copy_as_code_repeats_the_run(kind, tmp_path):
    shell = Shell()
    if kind == "cell":
        shell.program("echo.py", ECHO)
    else:
        (place := tmp_path / 'an "echo"').mkdir()
        (place / "main.py").write_text(ECHO)
    lab = Lab(echoes(shell.user_ns.get("echo") or folder(place)), until=500)
    lab.crash("n0", at=150)
    exec(lab.code(), shell.user_ns)
    assert shell.user_ns["lab"].digest() == lab.digest()

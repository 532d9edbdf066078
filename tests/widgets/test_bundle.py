"""A lab carries the modules that it needs, and they can stand in one scope."""

import gzip
import subprocess
from itertools import combinations

import pytest

from dslab import Lab, Node, System
from dslab.common.joiner.modules import read_module
from dslab.protocols import chord, crdt, multi_paxos, raft
from dslab.protocols.quorum import abd
from dslab.widgets import bundle


@pytest.mark.slow
def test_every_composition_holds_all_that_its_modules_import():
    for count in (0, 1, 2, len(bundle.PARTS)):
        for parts in combinations(bundle.PARTS, count):
            modules = bundle.modules_of(parts)
            assert len(set(modules)) == len(modules)
            files = {bundle.file_of(module) for module in modules}
            assert {needed.path for file in files for needed in read_module(file).imports} <= files, parts


@pytest.mark.parametrize(("system", "parts"), [(raft.cluster(3), ("log",)), (chord.cluster(4), ("ring",))])
def test_a_lab_carries_the_parts_that_its_nodes_show_something_for(system, parts):
    lab = Lab(system, until=50)
    assert tuple(name for name in lab._parts if name != "history") == parts
    assert (b"createRing(" in gzip.decompress(lab._common[-1].program)) == ("ring" in parts)
    assert ("createRing(" in lab.export_html()) == ("ring" in parts)


def test_a_class_of_ones_own_gets_the_ring_by_declaring_it():
    class Mine(Node):
        shows = ("position", "bits")
        shown_as = ("hash_ring",)

        def on_start(self):
            self.position, self.bits = 3, 5

    assert "ring" in Lab(System(Mine, nodes=2), until=10)._parts


def test_labs_of_one_page_share_one_style_sheet():
    ring, plain = Lab(chord.cluster(4)), Lab(raft.cluster(3))
    assert ring._common[1] is plain._common[1]
    assert gzip.decompress(ring._common[1].program).decode() == bundle.css()
    assert bundle.css().count(".ds-ring") > 0


def test_a_lab_is_made_of_our_own_sources_alone():
    """A saved notebook keeps the program, so a library must not get in by accident. Minified code has long lines."""
    for file in map(bundle.file_of, bundle.modules_of()):
        assert file.is_relative_to(bundle.STATIC) and "node_modules" not in file.parts
        assert max(map(len, file.read_text("utf-8").splitlines())) < 1000, file


@pytest.mark.parametrize("protocol", [raft, chord, crdt, multi_paxos, abd])
def test_a_labs_own_program_has_only_what_the_common_one_lacks(protocol):
    lab = Lab(protocol.cluster(4), until=20)
    carried = gzip.decompress(lab._common[-1].program).decode() + lab._esm
    own = set(bundle.modules_of(lab._parts)) - set(bundle.modules_of(()))
    for module in bundle.modules_of():
        assert carried.count(read_module(bundle.file_of(module)).code) == int(module in own), module


def test_labs_share_one_copy_of_the_common_program():
    ring, plain = Lab(chord.cluster(4), until=20), Lab(raft.cluster(3), until=20)
    common = ring._common[2]
    assert ring.get_state()["_common"][2] == plain.get_state()["_common"][2] == f"IPY_MODEL_{common.model_id}"
    assert gzip.decompress(common.program).decode() == bundle.source(bundle.modules_of(()))
    ring._leave()
    assert common.comm is not None
    common.close()
    assert Lab(raft.cluster(3), until=20)._common[2].comm is not None


def test_a_page_that_has_missed_the_common_program_gets_a_copy(monkeypatch):
    lab, sent = Lab(raft.cluster(3), until=20), []
    monkeypatch.setattr(lab, "_send", lambda message, buffers=None: sent.extend(buffers))
    lab.set_state({"_common_missed": True})
    assert sent == [bundle.mount_program(), bundle.packed_style(bundle.css()), bundle.common_program(),
                    bundle.own_program(lab._parts)]


@pytest.mark.needs("node")
def test_the_common_program_and_all_parts_run_as_one_module():
    whole = gzip.decompress(bundle.common_program() + bundle.own_program(tuple(bundle.PARTS))).decode()
    script = whole + "console.log(...Object.keys(parts));"
    done = subprocess.run(["node", "--input-type=module"], input=script, text=True, capture_output=True, check=False)
    assert done.stdout.split() == list(bundle.PARTS), done.stderr


RENDER = """
delete globalThis.DecompressionStream;
const widget = (await import(`data:text/javascript,${encodeURIComponent(process.argv[1])}`)).default;
const el = {};
await widget.render({ el });
console.log(el.textContent);
"""


@pytest.mark.needs("node")
def test_a_browser_that_cannot_unpack_the_program_says_so():
    """Safari before 16.4."""
    node = ["node", "--input-type=module", "-e", RENDER, Lab(raft.cluster(3), until=20)._esm]
    done = subprocess.run(node, text=True, capture_output=True, check=False)
    assert done.stdout.startswith("This browser is too old") and "Safari 17.6" in done.stdout, done.stderr

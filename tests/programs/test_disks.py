"""What kills leave of a store's files, with and without torn writes."""

import ctypes
import os
import sys
import warnings
from contextlib import chdir, closing, suppress
from json import JSONDecodeError
from pathlib import Path
from random import Random
from tempfile import TemporaryDirectory

import pytest

from dslab.programs import disk, why_not_virtual
from dslab.programs.cli import main
from dslab.programs.pipes import Start
from dslab.sim import NodeError

pytestmark = [pytest.mark.slow, pytest.mark.skipif(why_not_virtual() is not None, reason=str(why_not_virtual()))]
STORE = Path(__file__).parents[1] / "inputs" / "programs" / "store.py"
FLAGS = ("test --no-page --no-shorten --node-count 1 -w lin-kv --no-cas --concurrency 4 --key-count 5 "
         "--max-writes-per-key 1000 --time-limit 3 --rate 30 --fault kill:n0:1000-1010")


def losses(way, torn_writes, folder, ms):
    """Lets the store save without a pause. Counts the ms at which a power failure would lose acknowledged writes."""
    from dslab.programs.tracer import Stepped

    store = STORE.read_text().partition("def send")[0].replace("sys.argv[1] if sys.argv[1:] else WAY", repr(way))
    loop = "load()\nfor n in range(9999): held[n] = str(n) * 99; save(n); print(n, flush=True)"
    start, acknowledged, lost = Start((sys.executable, "-S", "-c", store + loop), torn_writes=torn_writes), {}, 0
    with closing(Stepped(start, {}, Random(1))) as process:
        for now in range(ms):
            process.step(1000 * now)
            acknowledged |= {int(line): line.decode() * 99 for line in process.lines()}
            with TemporaryDirectory(dir=folder) as copy, chdir(copy):
                disk.restore(process.disk())
                lost += not acknowledged.items() <= recovered(store).items()
    assert len(acknowledged) > ms / 10
    return lost


def recovered(store):
    names = {}
    with warnings.catch_warnings(action="ignore", category=ResourceWarning), suppress(JSONDecodeError):
        exec(store + "load()", names)
        if opened := names.get("disk"):
            os.close(opened) if isinstance(opened, int) else opened.close()
        return names["held"]
    return {}


SAFE_WAYS = ("fdatasync", "sync", "syncfs", "o-dsync", "rwf-sync", "rwf-dsync", "dup", "writev", "pwrite", "sendfile",
             "splice", "copy-file-range", "reopen", "thread", "mmap", "names")


@pytest.mark.parametrize(("way", "words"), [
    *((way, "ok: ") for way in SAFE_WAYS), ("mmap-async", "violation"), ("mmap-64mb", "exceed 32 MiB")])
def test_a_way_of_saving_under_a_kill(capsys, way, words):
    python = sys.executable
    # conda builds Python for an old C library
    if way.startswith(("rwf-", "copy-file")) and not hasattr(os, "RWF_DSYNC"):
        python = "/usr/bin/python3"
    status = main([*FLAGS.split(), "--bin", f"{python} -S {STORE} {way}"])
    said = "".join(capsys.readouterr())
    assert words in said and (status == 0) == (words == "ok: "), said


@pytest.mark.parametrize("way", ["rename", "checked-log", "sqlite", "sqlite-wal"])
def test_a_careful_store_survives_torn_writes(tmp_path, way):
    assert losses(way, True, tmp_path, 50) == 0


@pytest.mark.parametrize("way", ["overwrite", "append"])
def test_a_careless_store_survives_only_whole_writes(tmp_path, way):
    assert losses(way, False, tmp_path, 40) == 0 and losses(way, True, tmp_path, 40) > 10


def test_an_overwrite_is_torn_between_sectors():
    torn = {disk.tear("a" * 1500, "b" * 1500, Random(seed)) for seed in range(30)}
    assert torn == {"b" * end + "a" * (1500 - end) for end in (0, 512, 1024)}


def test_saved_bytes_count_for_each_name(tmp_path, monkeypatch):
    monkeypatch.setattr(disk, "DISK_BYTES", 100)
    (tmp_path / "a").write_bytes(bytes(60))
    with closing(disk.Disk(tmp_path)) as files:
        files.sync_all()
        os.truncate(tmp_path / "a", 0)
        os.link(tmp_path / "a", tmp_path / "b")
        with pytest.raises(NodeError, match="files exceed"):
            files.saved()


@pytest.mark.landing
def test_the_grader_opens_no_file_of_another_device(tmp_path):
    in_memory = ctypes.CDLL(None).memfd_create(b"other", 0)  # conda's Python lacks os.memfd_create
    with closing(disk.Disk(tmp_path)) as files, os.fdopen(in_memory) as other:
        files.sync(other.fileno(), own_device=True)
        assert not files.synced

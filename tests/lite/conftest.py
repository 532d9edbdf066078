import pickle

import pytest

from dslab.authoring.folders import NOTEBOOKS
from dslab.common.locks import take_lock
from dslab.common.outputs import Output
from dslab.publishing.lab import packages
from dslab.publishing.lab.site import given_out, record_notebooks, site

REAL = [("02_consensus.py", "commit-setup"), ("02_consensus.py", "commit-kill"), ("02_consensus.py", "commit-recorded"),
        ("05_security.py", "tls-setup"), ("05_security.py", "tls-predict")]
TITLE = "Systems <b>II</b>"


@pytest.fixture(scope="module")
def built(tmp_path_factory, worker_id):
    """The students' files, their recordings and their site. The first worker that asks builds them for all."""
    folder = tmp_path_factory.getbasetemp()
    file = (folder if worker_id == "master" else folder.parent) / "lite.pickle"
    with file.with_suffix(".lock").open("a") as lock:
        take_lock(lock.fileno(), wait=True)
        if not file.exists():
            with packages.selecting(NOTEBOOKS):
                given = given_out()
                recordings = record_notebooks(given, {(NOTEBOOKS / "source" / source, cell) for source, cell in REAL})
                file.write_bytes(pickle.dumps((given, recordings, site(given, recordings, TITLE))))
    return pickle.loads(file.read_bytes())


@pytest.fixture(scope="module")
def publish(built):
    """A function that writes the site into a folder, as `publish` does, with the recordings that these tests use."""
    given, recordings, unchanged = built

    def write(folder, changes=()):
        files, made = dict(given), unchanged
        for name, old, new in changes:
            assert old in files[name]
            files[name] = files[name].replace(old, new)
        if changes:
            with packages.selecting(NOTEBOOKS):
                made = site(files, recordings, TITLE)
        with Output(folder, "notes and slides") as out:
            out.renew(made)
            for name in out.record.files.keys() - made.keys():
                out.remove(name)
        return folder
    return write


@pytest.fixture(scope="module")
def playwright():
    from playwright.sync_api import expect, sync_playwright  # the quick run loads this file without Playwright

    expect.set_options(timeout=120_000)     # Python starts in this time on a busy machine
    with sync_playwright() as playwright:
        yield playwright
    expect.set_options(timeout=30_000)

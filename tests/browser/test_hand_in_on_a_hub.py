"""*Hand in* for lab 7 keeps within a hub's memory while the notebook has brokers. `pytest -s` shows the peak."""

import re
import threading
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from pathlib import Path

import nbformat
import psutil
import pytest

from dslab.services.java import jars
from tests.grading.test_hand_in_button import instructors, needs_sandbox

from .test_hand_in import SCREEN, download, hand_in
from .test_next_day import course as course
from .test_next_day import day, open_notebook

pytestmark = [needs_sandbox, pytest.mark.needs("kafka"), pytest.mark.timeout(900)]
RUN = """async (sources) => {
  const { sessionContext } = jupyterapp.shell.currentWidget;
  await sessionContext.ready;
  for (const code of sources) {
    const { content } = await sessionContext.session.kernel.requestExecute({ code }).done;
    if (content.status !== 'ok') throw new Error(content.evalue);
  }
}"""


def mebibytes(server):
    """The name and the size of each process, by Linux's own account."""
    sizes = []
    for process in (server, *server.children(recursive=True)):
        with suppress(FileNotFoundError, ProcessLookupError, psutil.NoSuchProcess):
            text = Path(f"/proc/{process.pid}/smaps_rollup").read_text()
            sizes.append((process.name(), sum(map(int, re.findall(r"Pss_(?:Anon|Shmem): +(\d+)", text))) / 1024))
    return sizes


def total(sizes):
    return sum(size for _, size in sizes)


def peak_until(done, server):
    peak = []
    while not done.wait(0.2):
        peak = max(peak, mebibytes(server), key=total)
    return peak


def test_lab_7_is_handed_in_within_the_limit(browser, course, monkeypatch):
    monkeypatch.setenv("MEM_LIMIT", str(1 << 30))
    monkeypatch.setenv("DSLAB_JARS", str(jars.folder()))
    path = course / "notebooks/07-lab-kafka.ipynb"
    book = nbformat.read(path, 4)
    solved = {cell.id: cell.source for cell in instructors("07_lab_kafka").cells}
    answers = [cell for cell in book.cells if cell.metadata.get("dslab", {}).get("role") == "answer"]
    for cell in answers:
        cell.source = solved[cell.id]
    nbformat.write(book, path)
    above = [cell.source for cell in book.cells[: book.cells.index(answers[0])] if cell.cell_type == "code"]
    others, done = set(psutil.Process().children()), threading.Event()
    with day(course) as address, browser.new_context(viewport=SCREEN) as context, ThreadPoolExecutor() as pool:
        (server,) = set(psutil.Process().children()) - others
        page = context.new_page()
        page.set_default_timeout(120_000)
        open_notebook(page, address.format(path.stem))
        page.evaluate(RUN, above)
        before = mebibytes(server)
        assert "java" in dict(before)
        peak = pool.submit(peak_until, done, server)
        try:
            dialog = hand_in(page, "visible point")
        finally:
            done.set()
        text = dialog.inner_text()
        print(text, total(before), before, total(peak.result()), peak.result(), sep="\n")
        assert total(peak.result()) < 1024
        assert re.search(r"You have (\d+) of (the )?\1 visible", text) and "stopped Kafka" in text
        assert "not run" not in text
        assert download(dialog, course / "class").name == path.name
        page.evaluate(RUN, ["from dslab.lessons.kafka.lab import KafkaLab\nwith KafkaLab(): pass"])
        assert "java" in dict(mebibytes(server))

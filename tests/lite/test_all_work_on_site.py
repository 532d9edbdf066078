"""All of a student's work moves between browsers and a laptop. The server's side is in browser/test_all_work.py."""

import shutil

import pytest

from dslab.authoring.folders import NOTEBOOKS
from dslab.lite import all_work
from dslab.publishing.lab.site import FIRST
from tests.browser.assertions import expect
from tests.browser.test_all_work import ADD_CELL, MISTAKE, ON_SCREEN, TICK, bring_back, download_all, release
from tests.lite.test_lesson import ANSWER, CELL, answer
from tests.lite.visit import opened, run, served, text_of, wait_for_python

pytestmark = [pytest.mark.needs("chromium"), pytest.mark.timeout(900), pytest.mark.notebook("00-start-here")]
WRITE = f"""from pathlib import Path
Path(".dslab-review").write_text({MISTAKE!r})
Path("sketch.png").write_bytes(bytes(range(256)))
Path("notes.txt").write_text("größe")"""
READ = """from pathlib import Path
print(Path("sketch.png").read_bytes() == bytes(range(256)), Path("notes.txt").read_text())
print(Path(".dslab-review").read_text(), len(Path(".dslab-kept-answers").read_text().split("exercise: ")) - 1)"""


def arrive(page, server):
    """Opens the site, which runs the first lab on its own."""
    page.goto(f"{server.url}lab/")
    wait_for_python(page)
    expect(page.locator(".jp-Cell .dslab-lab")).to_be_visible()


def test_nothing_is_lost_between_browsers_and_a_laptop(playwright, publish, tmp_path):
    site, from_site, from_laptop = publish(tmp_path / "course"), tmp_path / "site.zip", tmp_path / "laptop.zip"
    with served(site) as server:
        with opened(playwright, tmp_path / "first") as page:
            arrive(page, server)
            expect(answer(page, ANSWER).locator(".dc-tick")).to_be_visible()
            run(page, "start-ready", WRITE)
            page.evaluate(ADD_CELL, "Monday's remark")
            names = {name.removeprefix("notebooks/") for name in download_all(page, from_site) if "notebooks/" in name}
            assert names == {FIRST, "sketch.png", "notes.txt"}

        laptop = tmp_path / "laptop" / "notebooks"
        shutil.copytree(NOTEBOOKS, laptop, ignore=shutil.ignore_patterns("source", "*dslab-*"))
        release(laptop.parent)
        all_work.bring_back(laptop, from_site)
        assert ANSWER in (laptop / FIRST).read_text("utf-8")
        from_laptop.write_bytes(all_work.download(laptop, {})[0])

        publish(site, [(FIRST, b"# Start here", b"# Begin here")])
        for profile, file, newer in (("empty", from_laptop, ""), ("newer", from_site, "return command  # newer")):
            with opened(playwright, tmp_path / profile) as page:
                arrive(page, server)
                if newer:
                    expect(answer(page, newer).locator(".dc-tick")).to_be_visible()
                assert "Added to your records: review; kept answers" in bring_back(page, file)
                expect(page.locator(CELL).first).to_contain_text(newer or ANSWER)
                shown = page.evaluate(ON_SCREEN)
                assert all(text in shown for text in (ANSWER, "Monday's remark", "# Begin here"))
                assert "# Start here" not in shown
                expect(page.locator(TICK)).to_have_text("✓")
                assert "already here" in bring_back(page, file)
                assert text_of(run(page, "start-ready", READ)) == f"True größe\n{MISTAKE} {2 if newer else 1}"

"""Script offers a broken run as a graded part, and asks Python for it only on demand."""

from playwright.sync_api import expect

from dslab import Lab, transfer
from dslab.widgets import new_part

from .beside_python import answer, show
from .edits import click_arrow
from .tabs import choose_item


def test_a_dropped_commit_becomes_a_part(browser, tmp_path, monkeypatch):
    (tmp_path / "source").mkdir()
    monkeypatch.setattr(new_part, "NOTEBOOKS", tmp_path)
    lab = Lab(transfer.bank(transfer.variants.Impatient), start=60, until=300)
    with browser.new_context(viewport={"width": 934, "height": 650}) as context:
        page = context.new_page()
        show(page, lab)
        choose_item(page, "Script")
        assert not page.evaluate("outbox.some(({ command }) => command?.do === 'part')")
        page.get_by_role("button", name="As an exercise").press("Enter")
        answer(page, lab)
        expect(page.get_by_text("No property fails")).to_be_visible()

        click_arrow(page, page.locator(".ds-lane-sheet > g > .dslab-message[data-message='5']"))
        page.get_by_role("menuitem", name="Drop", exact=True).click()
        answer(page, lab)
        expect(page.get_by_text("No property fails")).to_be_hidden()
        choose_item(page, "Script")
        page.get_by_role("button", name="As an exercise").click()
        answer(page, lab)
        expect(page.get_by_label("Repair the class of")).to_have_value("n2")
        assert "drop_next" in page.get_by_label("Source of the part").input_value()
        page.get_by_label("Section/name").fill("11-repairs/lost-commit")
        page.keyboard.press("Enter")
        answer(page, lab)
        expect(page.get_by_text("lesson.py: written")).to_be_visible()
    assert "drop_next" in (tmp_path / "questions/lost_commit.py").read_text("utf-8")

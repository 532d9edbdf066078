"""Answering a prediction as a student does, in any of the widgets that ask."""

from playwright.sync_api import Locator, Page, expect

from .tabs import use_control


def answer(widget: Page | Locator, choice: str, confidence: str = "Certain") -> None:
    """Chooses the option with this id and says how sure one is, which records it."""
    form = widget.locator(".ds-predict form")
    form.locator(f"input[value='{choice}']").check()
    form.get_by_role("button", name=confidence, exact=True).click()
    expect(widget.locator(".ds-outcome")).to_contain_text("You said")


def see_outcome(widget: Page | Locator, control: str = "end") -> Locator:
    """Presses "To end" or "Play" once, where the widget has time, and waits for the outcome."""
    if (track := widget.locator(".ds-chart-track:visible")).count():  # a chart plays by itself after the answer
        track.press("End")
    elif widget.locator("[data-control=play]:not(.dslab-chart *)").count():
        use_control(widget, control)
    expect(widget.locator(".ds-reply").first).to_be_visible(timeout=90_000)
    return widget.locator(".ds-outcome")

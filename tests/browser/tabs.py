"""Opens a view of a lab, or uses one of its controls, as a reader does."""

from __future__ import annotations

from playwright.sync_api import Locator, Page


def open_menu(lab: Page | Locator) -> Locator:
    """Presses *Menu*, and returns the menu."""
    lab.locator("[data-control=menu]").click()
    return lab.get_by_role("menu", name="Menu", exact=True)


def choose_item(lab: Page | Locator, label: str) -> None:
    """Chooses the item of the Menu that has this label, such as "To end"."""
    open_menu(lab).get_by_text(label, exact=True).click()


def use_control(lab: Page | Locator, name: str) -> None:
    """Presses the control with this `data-control`, in the row for time or else in the Menu."""
    lab.locator("[data-control=menu]").wait_for(state="attached")
    button = lab.locator(f"[data-control={name}]:visible")
    if not button.count():
        open_menu(lab)
    button.click()


def open_details(lab: Page | Locator) -> None:
    """Presses *Details* in a calm lab, unless the page remembers that choice already."""
    button = lab.get_by_role("button", name="Details", exact=True)
    if button.get_attribute("aria-expanded") == "false":
        button.click()


def open_tab(lab: Page | Locator, name: str) -> None:
    """Clicks the tab with this `data-tab`, or chooses its view in the Menu. "cluster" is the lab's first view."""
    lab.locator("[data-control=menu]").wait_for(state="attached")
    tab = lab.locator("[data-tab]:visible").first if name == "cluster" else lab.locator(f"[data-tab={name}]:visible")
    if tab.count():
        tab.click()
    elif name != "cluster":
        open_menu(lab).locator(f"[data-control=show-{name}]").click()

"""Reads the lanes of a lab in a bare page. The browser's own boxes judge, not the layout's estimates."""

from __future__ import annotations

from playwright.sync_api import Page

# The box of a line is about a third higher than its letters.
_FAULTS = """() => {
  const stage = document.querySelector(".ds-lane-stage"), view = stage.querySelector(".ds-lane-window");
  const parts = ".ds-lane-words text, .ds-nf, .ds-emblem, .ds-bead, .ds-lane-cross, .ds-lane-foot:not(:empty), "
    + ".ds-tools button";
  const all = [...stage.closest(".ds-stage-area").querySelectorAll(parts)]
    .map((el) => ({ el, box: el.getBoundingClientRect(), name: el.textContent || el.getAttribute("class") }))
    .filter(({ el, box }) => box.width && el.checkVisibility({ visibilityProperty: true }));
  const meet = (a, b) => Math.min(a.right, b.right) > Math.max(a.left, b.left) + 1
    && Math.min(a.bottom, b.bottom) > Math.max(a.top, b.top) + 3;
  const leaves = (a, b) => Math.max(b.left - a.left, a.right - b.right, b.top - a.top, a.bottom - b.bottom) > 1.5;
  const faults = all.flatMap((a, i) => all.slice(i + 1).filter((b) => meet(a.box, b.box))
    .filter((b) => a.name !== "ds-lane-cross" || b.name !== a.name) // two lost arrows may end at one place
    .map((b) => `${a.name} meets ${b.name}`));
  for (const { el, box, name } of all) {
    const plate = el.matches("g:not(.ds-lane-words) > text") && el.parentNode.querySelector("rect, path");
    if (plate && leaves(box, plate.getBoundingClientRect())) faults.push(`${name} is larger than its box`);
    if (leaves(box, (view.contains(el) ? view : stage).getBoundingClientRect())) faults.push(`${name} is cut`);
  }
  return faults;
}"""
_SEEK = """(us) => {
  const lab = document.querySelector(".dslab-lab");
  lab.dispatchEvent(new CustomEvent("dslab-follow", { detail: { us, telling: false } }));
  return Number(lab.dataset.event);
}"""


def lane_faults(page: Page) -> list[str]:
    """Returns each text, disc, bead or cross that is cut or lies on another."""
    return page.evaluate(_FAULTS)


def seek(page: Page, us: int) -> int:
    """Moves the lab to a time, and returns its event there."""
    return page.evaluate(_SEEK, us)


def messages_on_show(page: Page, kind: str) -> set[int]:
    """Returns the messages that are drawn as "flying" or as "past"."""
    return set(page.locator(f".dslab-message.is-{kind}").evaluate_all("all => all.map(el => +el.dataset.message)"))

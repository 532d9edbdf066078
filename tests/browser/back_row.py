"""What somebody in the back row could not read of a widget in presenter mode."""

from __future__ import annotations

from playwright.sync_api import Frame, Page

SCREENS = ({"width": 1280, "height": 720}, {"width": 1920, "height": 1080})

# A line of text counts by its middle, where the ink is. What one can scroll to is not cut.
MEASURE = """(needed) => {
  const root = document.querySelector(".dslab-lab.is-presenting"), found = [], lines = [];
  if (!root) return ["nothing is in presenter mode"];
  const screen = new DOMRect(0, 0, innerWidth, innerHeight);
  const shows = (el) => el.checkVisibility({ visibilityProperty: true, opacityProperty: true })
    && !el.closest(".ds-vh, option, [style*='display: none']");
  const inside = (a, b) => Math.max(b.left - a.left, a.right - b.right, b.top - a.top, a.bottom - b.bottom) <= 1;
  const meet = (a, b) => Math.min(a.right - b.left, b.right - a.left, a.bottom - b.top, b.bottom - a.top) > 1.5;
  for (const selector of needed) {
    const boxes = [...root.querySelectorAll(selector)].filter(shows).map((el) => el.getBoundingClientRect());
    if (!boxes.length) found.push(`missing: ${selector}`);
    if (!boxes.every((box) => inside(box, screen))) found.push(`outside: ${selector}`);
  }
  function cutBy(el, box) {
    for (let at = el; at !== root; at = at.parentElement) {
      const { overflow } = getComputedStyle(at);
      if (overflow !== "visible" && !inside(box, at.getBoundingClientRect())) return overflow;
    }
    return inside(box, screen) ? "" : "window";
  }
  const texts = document.createTreeWalker(root, NodeFilter.SHOW_TEXT), range = document.createRange();
  while (texts.nextNode()) {
    const node = texts.currentNode, el = node.parentElement, words = node.data.trim().slice(0, 40);
    if (!words || !shows(el)) continue;
    const matrix = (el.closest("foreignObject") ?? el).getScreenCTM?.();
    const zoom = matrix ? Math.hypot(matrix.c, matrix.d) : el.currentCSSZoom ?? 1;
    const size = parseFloat(getComputedStyle(el).fontSize) * zoom;
    range.selectNodeContents(node);
    for (const { x, y, width, height } of range.getClientRects()) {
      if (!width) continue;
      const box = new DOMRect(x, y + 0.2 * height, width, 0.6 * height), cut = cutBy(el, box);
      if (size < innerHeight / 36 - 0.01) found.push(`${size.toFixed(1)} px: ${words}`);
      if (cut && !/auto|scroll/.test(cut)) found.push(`cut: ${words}`);
      if (cut) continue;
      for (const other of lines) {
        if (other.node !== node && meet(box, other.box)) found.push(`overlap: ${other.words} | ${words}`);
      }
      lines.push({ node, box, words });
    }
  }
  return [...new Set(found)];
}"""


def unreadable(page: Page | Frame, *needed: str) -> list[str]:
    """Each text that is lower than a 36th of the window, is cut, or lies on another.

    Also each of the `needed` selectors that shows nothing, or something that is not inside the window.
    """
    return page.evaluate(MEASURE, list(needed))

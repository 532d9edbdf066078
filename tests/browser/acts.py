"""Acts on a server as a reader does: with the menu at the server."""

from __future__ import annotations

from playwright.sync_api import Locator, Page

# The observer runs before the next animation frame, so no simulated time passes. Another gesture calls it off.
_PAUSE_NEXT_PLAY = """element => {
  const lab = element.closest('.dslab-lab') ?? element.querySelector('.dslab-lab');
  const watch = new MutationObserver(() => {
    if (lab.dataset.playing !== 'true') return;
    watch.disconnect();
    lab.querySelector('[data-control=play]').click();
  });
  watch.observe(lab, { attributeFilter: ['data-playing'] });
  const callOff = ({ key, target }) => (key === ' ' || target.closest('[data-control]')) && watch.disconnect();
  for (const type of ['click', 'keydown']) lab.addEventListener(type, callOff, true);
}"""


def stay_paused(lab: Page | Locator) -> None:
    """Lets the reader pause at once when the next act begins to play its consequence."""
    element = lab.locator(".dslab-lab") if isinstance(lab, Page) else lab
    element.evaluate(_PAUSE_NEXT_PLAY)


def open_menu(lab: Page | Locator, node: str) -> Locator:
    """Clicks a server or a client, and returns its menu."""
    lab.locator(f".dslab-node[data-node='{node}']:visible").click()
    return lab.get_by_role("menu", name=node, exact=True)


def act(lab: Page | Locator, node: str, verb: str, play: bool = False) -> None:
    """Chooses the item with this `data-verb` in a server's menu. The lab stays at that moment, unless it may `play`."""
    item = open_menu(lab, node).locator(f"[data-verb={verb}]")
    if not play:
        item.evaluate(_PAUSE_NEXT_PLAY)
    item.click()


def inspect(lab: Page | Locator, node: str) -> None:
    """Opens the panel with a node's state and its other verbs."""
    open_menu(lab, node).locator("[data-verb=inspect]").click()

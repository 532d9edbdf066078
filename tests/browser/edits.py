"""Changes the past on lanes with a real mouse: drags an arrow's head, and clicks a point of a lane.

A gesture aims at what a reader sees. It fails if its target has scrolled out of the window.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import NamedTuple

from playwright.sync_api import Locator, Page

SHEET = ".ds-lane-sheet:visible"
CLEARANCE = 5  # px between some words and a point above or below them
SEARCH = 12  # px within which a reader looks for a free point of a lane
LIFTING = 12  # px that the mouse moves to lift an arrow


class Place(NamedTuple):
    """A height on the lanes: "above", "beside" or "below" the first box or label with these words."""

    side: str
    words: str
    node: str | None = None  # on whose lane the box stands


def message_on_lanes(page: Page, source: str, target: str, words: str = "") -> Locator:
    """Returns the first arrow or flying message between two nodes that has these words."""
    ways = f"[aria-label$=', from {source} to {target}'], [aria-label*=', {source} to {target},']"
    named = f"[aria-label*='{words}']" if words else ""
    return page.locator(SHEET).locator(f".dslab-message{named}:is({ways})").first


def click_arrow(page: Page, arrow: Locator) -> None:
    """Opens the menu of a past arrow, by a click where no other mark covers it."""
    points = arrow.evaluate("""arrow => {
      const shaft = arrow.querySelector(".ds-lane-shaft");
      const [length, toScreen] = [shaft.getTotalLength(), shaft.getScreenCTM()];
      const at = (share) => shaft.getPointAtLength(share * length).matrixTransform(toScreen);
      const isFree = ({ x, y }) => arrow.contains(document.elementFromPoint(x, y));
      return [0.44, 0.7, 0.3, 0.85, 0.15, 0.95].map(at).filter(isFree).map(({ x, y }) => [x, y]);
    }""")
    assert points, "the arrow is covered, or out of sight"
    page.mouse.click(*points[0])


def click_lane(page: Page, node: str, place: Place) -> None:
    """Opens the menu of a point on a node's lane. Where an arrow covers it, the mouse moves on until a ring shows."""
    x, _ = _centre(page.locator(f".dslab-node[data-node='{node}']:visible"))
    y = _height_of(page.locator(SHEET), place)
    _require_sight(page, x, y, place.words)
    way = -1 if place.side == "above" else 1
    for shift in range(0, SEARCH, 2):
        page.mouse.move(x, y + way * shift)
        if page.locator(".ds-lane-sheet.is-at-lane").count():
            page.mouse.click(x, y + way * shift)
            return
    raise AssertionError(f"the lane of {node} takes no click {place.side} {place.words!r}")


def lift_head(page: Page, message: Locator, settle: Callable[[], None], upwards: bool = False) -> float:
    """Takes an arrow by its head, or a flying message, and holds it. Returns the x of the mouse.

    `settle` lets Python answer the page. With a real kernel, it need do nothing.
    """
    x, y = _centre(message.locator(".ds-lane-grip, .ds-hit"))
    _require_sight(page, x, y, "the arrow's head")
    page.mouse.move(x, y)
    page.mouse.down()
    page.mouse.move(x, y - LIFTING if upwards else y + LIFTING, steps=3)
    settle()
    page.locator(".ds-lane-sheet.is-lifted").wait_for()
    return x


def drag_head(page: Page, message: Locator, place: Place, settle: Callable[[], None]) -> None:
    """Lets a message arrive at a place of the run that the lanes show while it is lifted."""
    x = lift_head(page, message, settle, upwards=place.side == "above")
    y = _height_of(page.locator(".ds-lane-lifted"), place)
    _require_sight(page, x, y, place.words)
    page.mouse.move(x, y, steps=5)
    page.mouse.up()
    settle()
    page.locator(".ds-lane-sheet.is-lifted").wait_for(state="detached")


def _centre(element: Locator) -> tuple[float, float]:
    box = element.bounding_box()
    return box["x"] + box["width"] / 2, box["y"] + box["height"] / 2


def _height_of(layer: Locator, place: Place) -> float:
    marks = f"[data-of='{place.node}']" if place.node else "[data-of], [data-about]"
    box = layer.locator(marks).filter(has_text=place.words).first.bounding_box()
    offsets = {"above": -CLEARANCE, "beside": box["height"] / 2, "below": box["height"] + CLEARANCE}
    return box["y"] + offsets[place.side]


def _require_sight(page: Page, x: float, y: float, name: str) -> None:
    is_on_sheet = "([x, y]) => Boolean(document.elementFromPoint(x, y)?.closest('.ds-lane-sheet'))"
    assert page.evaluate(is_on_sheet, [x, y]), f"{name} is out of sight"

"""Python's side of the site's cluster and playground. It talks JSON with publishing/front/python.js."""

from __future__ import annotations

import json
from collections.abc import Callable
from dataclasses import asdict
from typing import Any

from dslab.protocols import raft
from dslab.sim import DslabError
from dslab.widgets.lab import Lab

Message = dict[str, Any]
_TRAITS = ("spec", "branches", "chunks", "_words", "cursor", "selection", "prediction", "feedback")


class Page:
    """Shows some labs. Each message to `post` lists them all, with the traits that the page does not have yet."""

    def __init__(self, post: Callable[[str], None], labs: list[Lab]) -> None:
        self.labs, self._post = labs, post
        self._opened = 0
        self._numbers: dict[Any, int] = {}
        self._known: dict[int, Message] = {}

    def receive(self, text: str) -> None:
        """Obeys a message, and answers even if that fails."""
        message = json.loads(text)
        try:
            answer = self._obey(message)
        except DslabError as error:
            answer = {"says": str(error), "refused": True}
        except Exception as error:  # the page waits for an answer, and its run is still good
            answer = {"says": f"That could not be done ({error!r:.200}): try other settings.", "refused": True}
        self.tell({"answers": message.get("id"), **answer})

    def _obey(self, message: Message) -> Message:
        for lab, number in self._numbers.items():
            if number != message.get("lab"):
                continue
            if "traits" in message:
                self._known[number].update(message["traits"])
                lab.set_state(message["traits"])
            else:
                lab.receive(message["command"])
        return {}

    def tell(self, message: Message) -> None:
        self._numbers = {lab: self._numbers.get(lab) or self._connect(lab) for lab in self.labs}
        before, self._known, labs = self._known, {}, []
        for lab, number in self._numbers.items():
            traits = self._known[number] = {name: getattr(lab, name) for name in _TRAITS}
            changed = {name: value for name, value in traits.items() if value != before.get(number, {}).get(name)}
            labs.append({"number": number, "parts": lab._parts, "traits": changed})
        self._post(json.dumps({"labs": labs, **message}, default=bytes.decode, separators=(",", ":")))

    def _connect(self, lab: Any) -> int:
        number = self._opened = self._opened + 1
        lab.send = lambda reply: self.tell({"lab": number, "reply": reply})
        return number


class PlaygroundPage(Page):
    """Also shows the controls, the figures and the link of a playground."""

    def __init__(self, post: Callable[[str], None]) -> None:
        from .controller import Controller  # the site's first page starts without it

        self.controller = Controller()
        self.controller.on_change = lambda: post('{"changed": true}')
        super().__init__(post, self.controller.labs)

    def _obey(self, message: Message) -> Message:
        from .controls import arrange

        controller = self.controller
        actions: dict[str, Callable[..., str]] = {
            "set": controller.set, "press": controller.press, "open": controller.open, "link": controller.link}
        if message.get("do") in actions:
            answer: Message = {"says": actions[message["do"]](*message["arguments"])}
        else:
            answer = super()._obey(message)
        self.labs = controller.labs
        if message.get("do") == "describe":
            answer["controls"] = [{**asdict(control), "place": place}
                                  for place, placed in arrange(controller.controls()).items() for control in placed]
            answer["figures"] = [asdict(figures) for figures in controller.figures()]
            answer["offers"] = [{"to_try": offer.to_try, "part": offer.part} for offer in controller.offers]
        return answer


def open_page(kind: str, post: Callable[[str], None]) -> Page:
    """Opens the "playground", the "cluster", or a "recording" in which its leader crashes, and posts its first look."""
    if kind == "playground":
        page: Page = PlaygroundPage(post)
    else:
        lab = Lab(raft.cluster(5, clients=0), start=500, until=2_000)
        if kind == "recording":
            leader = next(name for name, state in lab.state().items() if state["role"] == "leader")
            lab.crash(leader, at=900)
        page = Page(post, [lab])
    page.receive('{"do": "describe"}')
    return page

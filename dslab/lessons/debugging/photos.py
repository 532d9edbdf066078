"""A dispatcher that never hands a photo to its worker."""

from __future__ import annotations

from typing import Any

from dslab.sim import ClientReply, ClientRequest, Node, System, World, message, title
from dslab.sim.case import Case, at


@message
class Ready:
    """The worker sends this message to the dispatcher when it has finished starting up.

    Labs describe it as:
        {source} has started and is ready for a photo.
    """


@message
class Resize:
    """The dispatcher sends this message to the worker to have one photo resized.

    Attributes:
        photo: the name of the photo, such as "cat".

    Labs describe it as:
        {source} hands over the photo {photo}.
    """
    photo: str


@message
class Resized:
    """{source} has resized the photo {photo}."""
    photo: str


class Worker(Node):
    """Takes 80 ms to start, and 40 ms for a photo."""

    def on_start(self) -> None:
        self.started = False
        self.photos: list[str] = []
        self.finished: list[str] = []
        self.set_timer("boot", after=80)

    def on_boot_timeout(self) -> None:
        self.started = True
        self.send("dispatcher", Ready())

    def on_resize(self, sender: str, m: Resize) -> None:
        self.photos.append(m.photo)
        self.set_timer("work", after=40)

    def on_work_timeout(self) -> None:
        photo = self.photos.pop()
        self.finished.append(photo)
        self.send("dispatcher", Resized(photo))

    def on_client_request(self, sender: str, m: ClientRequest) -> None:
        self.send(sender, ClientReply(m.number, ok=False, leader="dispatcher"))


class Dispatcher(Node):
    """The dispatcher as students get it, with its bug."""

    shows = ("queue", "worker_idle")

    def on_start(self) -> None:
        self.queue: list[tuple[str, int, str]] = []
        self.worker_idle = False

    def on_client_request(self, sender: str, m: ClientRequest) -> None:
        job = (sender, m.number, str(m.command))
        if job not in self.queue:
            self.queue.append(job)
        self.hand_over()

    def on_resized(self, sender: str, m: Resized) -> None:
        client, number, _ = self.queue.pop(0)
        self.send(client, ClientReply(number, True, m.photo))
        self.worker_idle = True
        self.hand_over()

    def hand_over(self) -> None:
        """Sends the first photo in the queue to the worker, if the worker is idle."""
        if self.queue and self.worker_idle:
            self.worker_idle = False
            _, _, photo = self.queue[0]
            self.send("worker", Resize(photo))

    def on_ready(self, sender: str, m: Ready) -> None:
        self.worker_ready = True
        self.hand_over()


@title("One photo at a time")
def one_photo(world: World) -> str | None:
    """The worker never holds a photo before it has started, and never holds more than one."""
    worker = world.nodes["worker"]
    if worker.photos and not worker.started:
        return "the worker receives a photo while it is still starting"
    return "the worker has two photos at once" if len(worker.photos) > 1 else None


@title("Replies follow the work")
def replies_follow_work(world: World) -> str | None:
    """A client receives a reply only after the worker has resized its photo."""
    for request in world.history:
        if request["completed_us"] is not None and request["command"] not in world.nodes["worker"].finished:
            return f"{request['client']} has received a reply, but its photo has not been resized"
    return None


def cluster(dispatcher: type[Node] = Dispatcher, nodes: int = 2, clients: int = 2) -> System:
    """Returns a system with a `dispatcher` of the given class, a worker and `clients` clients. `nodes` is ignored."""
    return System({"dispatcher": dispatcher, "worker": Worker}, clients=clients, name="Photos",
                  always=[one_photo, replies_follow_work])


def upload(ms: float, client: str, photo: str) -> dict[str, Any]:
    """Returns the schedule action in which `client` sends `photo` to the dispatcher at time `ms`."""
    return at(ms, "request", client=client, command=photo, to="dispatcher")


CASES = [
    Case("two-photos", "Two clients each send a photo, and nothing fails.",
         [upload(0, "c1", "cat"), upload(100, "c2", "dog")], until=1_000, nodes=2, clients=2,
         question="When may the dispatcher hand over a photo, and how does it know?"),
]

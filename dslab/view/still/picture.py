"""Draws a cluster at one moment: servers on their islands, messages on their way, and the logs beside them."""

from __future__ import annotations

from dslab.view.captions import Wording, wording
from dslab.view.churn import moved_keys
from dslab.view.places import graph_places
from dslab.view.scene import Reading, Scene
from dslab.view.sentences.rings import bits_of
from dslab.view.tints import Tints
from dslab.view.words import shorten

from .canvas import MONO_LETTER, Box, Canvas, centred, text_width
from .captions import NAMED_FROM_LETTERS, Lettering
from .ground import counts_majorities, draw_island, round_ground
from .islands import (
    BEACH,
    CLIENT_ROW,
    CROWN_HEIGHT,
    TITLE_HEIGHT,
    WIDE_CAPTION,
    Island,
    Needs,
    Spots,
    chain_of,
    columns_for,
    divide,
    in_column,
    in_row,
    on_graph,
    settle,
    sides_of,
)
from .links import draw_links
from .logs import LOGS_WIDTH, draw_key, draw_logs, draw_slots, fit_under_servers, has_logs
from .messages import draw_messages, in_flight
from .nodes import draw_client, draw_server, draw_words
from .ringpicture import ring
from .services import SERVICE_WIDTH, draw_service, service_rows

FRAME = Box(0, 0, 302, 176)
MOST_IDLE_CLIENTS = 6


def cluster(
    reading: Reading,
    scene: Scene,
    event: int,
    answers: frozenset[str],
    said: str = "",
    beside: str | None = None,
    asking: bool = False,
    declared: Wording | None = None,
) -> str:
    """The cluster or its ring of keys, within FRAME.

    Args:
        reading: the run.
        scene: the state after the event.
        event: which one; messages are drawn where they are at its time.
        answers: message types that are replies.
        said: the caption; of many clients, only those are drawn that it names or that have a message on its way.
        beside: a field to write under every server.
        asking: a prediction is open, so nothing is judged.
        declared: the captions and labels of the system's classes; without it, those that the trace knows.
    """
    if any(bits_of(scene.nodes[server].fields) is not None for server in scene.servers):
        return ring(scene, reading.events[event].node, asking, moved_keys(reading, scene, event))
    busy = {*said.replace("'", " ").split(), *(end for m in in_flight(reading, event) for end in (m.source, m.target))}
    clients = [client for client in scene.clients if len(scene.clients) <= MOST_IDLE_CLIENTS or client in busy]
    rows = service_rows(scene, asking)
    slots = has_logs(scene) and not rows and not beside and fit_under_servers(scene, len(sides_of(scene)))
    logs = has_logs(scene) and not slots
    aside = FRAME._replace(left=FRAME.right - (SERVICE_WIDTH if rows else LOGS_WIDTH))
    canvas = Canvas(FRAME._replace(right=aside.left - 5) if rows or logs else FRAME)
    declared = declared or wording(reading.trace)
    tints = Tints(reading, declared)
    lettering = Lettering(declared, beside, asking, tints, tints.contested_subject(scene))
    spots, islands = draw_cluster(canvas, scene, clients, lettering, slots)
    if beside and any(0 < spot.room < NAMED_FROM_LETTERS * MONO_LETTER + 8 for spot in spots.values()):
        words = f"with {shorten(beside, 14)}"
        canvas.marks.append(centred(text_width(words) / 2, FRAME.bottom - 5, words))
    if slots and not asking:
        draw_key(canvas, scene)
    draw_messages(canvas, reading, event, spots, [] if scene.topology else islands, answers, lettering)
    if rows:
        draw_service(canvas, rows, aside)
    elif logs:
        draw_logs(canvas, scene, aside, islands, lettering)
    return canvas.svg()


def draw_cluster(
    canvas: Canvas, scene: Scene, clients: list[str], lettering: Lettering, slots: bool = False
) -> tuple[Spots, list[Island]]:
    """Draws the servers, these clients and the ground on the whole canvas, and returns where they are.

    With `slots`, the last line under each server shows its log.
    """
    drawn = {node for node in [*scene.servers, *clients] if "shared_file" not in scene.nodes[node].shown_as}
    sides = [[node for node in side if node in drawn] for side in sides_of(scene)]
    places = graph_places(scene.topology)
    titled = len(sides) > 1 and not lettering.asking and not places and counts_majorities(scene)
    ashore = set(scene.servers) if places else {node for side in sides for node in side}
    offshore = [
        node for node in [*scene.services, *clients] if node not in ashore and node in [*scene.servers, *clients]
    ]
    box = canvas.box._replace(top=canvas.box.top + TITLE_HEIGHT) if titled else canvas.box
    if offshore and len(scene.servers) <= 2 and len(sides) == 1:
        spots, box = (
            in_column(offshore, box._replace(right=box.left + 50)),
            box._replace(left=box.left + 0.4 * box.width),
        )
    else:
        spots, box = in_row(offshore, box), box._replace(bottom=box.bottom - (CLIENT_ROW if offshore else 0))
    islands = divide(sides, [columns_for(sum(node in scene.servers for node in side)) for side in sides], box)
    needs = _needs(scene, lettering, slots)
    if places:
        spots |= on_graph({node: place for node, place in places.items() if node in scene.servers}, box, needs)
    else:
        for island in islands:
            spots |= _inhabit(scene, island, needs)
    servers = [scene.nodes[node] for node in scene.servers if node in spots and node not in offshore]
    for node in servers:
        draw_server(canvas, scene, node, spots[node.id], lettering)
    for name in [name for name in spots if name in offshore or name in clients]:
        draw_client(canvas, scene.nodes[name], spots[name], lettering.emblem(scene.nodes[name]))
    for node in sorted(servers, key=lambda node: not lettering.emblem(node)):
        spot = spots[node.id]
        if slots:
            draw_slots(canvas, node, spot, lettering)
            spot = spot._replace(lines=spot.lines - 1)
        draw_words(canvas, node, spot, lettering)
    for island in islands:
        if not places:
            draw_island(canvas, scene, island, titled)
        elif island.tint:
            canvas.ground += [round_ground(*spots[node][:2], spots[node].r + 5, island.tint) for node in island.nodes]
    draw_links(canvas, scene, spots, islands)
    return spots, islands


def _needs(scene: Scene, lettering: Lettering, slots: bool) -> Needs:
    servers = [scene.nodes[server] for server in scene.servers]
    may_lead = any(node.role or lettering.emblem(node) or "mutex" in node.shown_as for node in servers)
    lines = max((lettering.lines(node, WIDE_CAPTION) for node in servers), default=0)
    return Needs(CROWN_HEIGHT if may_lead else 2, max(1, lines) + (1 if slots else 0), slots)


def _inhabit(scene: Scene, island: Island, needs: Needs) -> Spots:
    """Places an island's servers, and under them the clients that a partition has put there."""
    servers, box = [node for node in island.nodes if node in scene.servers], island.box
    clients = [node for node in island.nodes if node not in servers]
    if not servers:
        return in_column(clients, box) if clients else {}
    spots = in_row(clients, box._replace(bottom=box.bottom - BEACH))
    if clients:
        box = box._replace(bottom=box.bottom - CLIENT_ROW)
    return spots | settle(servers, box, needs, alone=not island.tint, chain=chain_of(scene))

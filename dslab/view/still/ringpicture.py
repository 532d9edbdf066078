"""Draws a ring of keys at one moment, or one for each side of a partition, with the newest lookup and its hops."""

from __future__ import annotations

import math
from itertools import cycle, pairwise
from typing import Any, NamedTuple

from dslab.view.scene import NodeScene, Scene
from dslab.view.sentences.rings import (
    bits_of,
    distance,
    key_text,
    lookups_of,
    names_in,
    pairs_in,
    positions_of,
    stored_of,
)
from dslab.view.svg import DANGER, INK, INK2, LINE, MARK, PAPER, circle, n, path, term_fill
from dslab.view.words import as_written, counted, shorten

from .canvas import LINE_HEIGHT, Box, Canvas, centred, text_width
from .ground import round_ground
from .islands import Spot, divide, sides_of
from .nodes import cross, draw_body

FRAME = Box(0, 0, 302, 176)
LARGEST_R, SERVER_R, MARGIN = 68, 10, 19
MOST_NAMED_KEYS, MOST_WITH_TOKENS, MOST_DOTS = 8, 9, 300
MOST_SPOKEN = 32  # positions; a fuller ring shows no names either
MORE_HUES = ("#f0e442", "#a99bf0", "#a5e0c0", "#ffb8c6", "#aaaa33", "#b8e6ff")  # as in static/ring.css
COLOURS = [*map(term_fill, range(1, 7)), *((hue, "#000000") for hue in MORE_HUES)]  # a fill, and the name on it
MOVED, CHOSEN = term_fill(6)[0], term_fill(5)[0]

Colours = dict[str, tuple[str, str]]


class Ring(NamedTuple):
    """A circle on which a place is a part of the whole way round, clockwise from the top. Words stay in `room`."""

    x: float
    y: float
    r: float
    room: Box
    moves: tuple[tuple[float, float], ...] = ()  # servers that were moved apart: each true place, and the drawn one

    def point(self, part: float, out: float = 0) -> tuple[float, float]:
        angle = 2 * math.pi * part
        return self.x + (self.r + out) * math.sin(angle), self.y - (self.r + out) * math.cos(angle)

    def drawn_place(self, part: float) -> float:
        """Moves a key with the servers, so that it stays between the same two."""
        for (before, drawn_before), (after, drawn_after) in pairwise([*self.moves, *self.moves[:1]]):
            way, length = (part - before) % 1, (after - before) % 1
            if 0 < way <= length:
                return drawn_before + (drawn_after - drawn_before) % 1 * way / length
        return part

    def arc(self, start: float, end: float) -> str:
        """Path data for the way from one place to another; all the way round if they are the same."""
        length = (end - start) % 1 or 0.999
        (ax, ay), (bx, by) = self.point(start), self.point(start + length)
        return f"M{n(ax)} {n(ay)}A{n(self.r)} {n(self.r)} 0 {int(length > 0.5)} 1 {n(bx)} {n(by)}"


class Lookup(NamedTuple):
    """A lookup as its asker shows it."""

    asker: NodeScene
    fields: dict[str, Any]


def ring(scene: Scene, node: str | None, asking: bool = False, moved: dict[str, set[int]] | None = None) -> str:
    """The rings, within FRAME.

    Args:
        scene: the state after an event.
        node: whose event it was; a lookup of its own is drawn before those of others.
        asking: a prediction is open, so the answer of a lookup is not judged.
        moved: the keys that each server has got from others.
    """
    placed = [scene.nodes[server] for server in scene.servers if bits_of(scene.nodes[server].fields) is not None]
    servers = [server for server in placed if server.status != "absent"]
    colours = dict(zip(scene.servers, cycle(COLOURS)))
    lookup, canvas = _lookup(servers, node), Canvas(FRAME)
    sides = [side for side in sides_of(scene) if any(server.id in side for server in servers)] or [scene.servers]
    for island in divide(sides, [1.0] * len(sides), FRAME):
        here, room = (
            [server for server in servers if server.id in island.nodes],
            min(island.box.width, island.box.height) / 2,
        )
        shape = Ring(island.box.x, island.box.y, max(room / 2, min(LARGEST_R, room - MARGIN)), island.box)
        canvas.ground += [
            round_ground(shape.x, shape.y, room - 1, island.tint),
            circle(shape.x, shape.y, shape.r, "none", LINE, width=4),
        ]
        canvas.sentences += _describe_ring(here)
        shape, spots = _draw_servers(canvas, shape, here, colours, lookup)
        _draw_moved_keys(canvas, shape, here, moved or {})
        keys = _stored_keys(here)
        if lookup and lookup.asker.id in spots:
            sought = key_text(lookup.fields["key"], lookup.asker.fields)
            canvas.sentences.append(f"{lookup.asker.id} looks up key {sought}.")
            if not asking:
                _draw_fingers(canvas, shape, spots, lookup, scene)
            _draw_lookup(canvas, shape, spots, lookup, None if asking else _owner(servers, lookup.fields["key"]))
            if node in spots and (wrong := scene.nodes[node].fields.get("wrong_hop")) in spots:
                _draw_hop(canvas, shape, spots[node], spots[wrong], "!")
                canvas.sentences.append(f"{node} wrongly names {wrong}.")
            key, words = _part(lookup.asker, lookup.fields["key"]), f"key {sought}"
            if not _draw_key(canvas, shape, key, f"{keys.pop(key)}, {words}" if key in keys else words, INK):
                canvas.marks.append(centred(4 + text_width(words, bold=True) / 2, 7, words, INK, True))
        for key, name in keys.items():
            _draw_key(canvas, shape, key, name, INK2)
    return canvas.svg()


def _describe_ring(servers: list[NodeScene]) -> list[str]:
    tokens = sorted(((at, server) for server in servers for at in positions_of(server.fields)), key=lambda t: t[0])
    sentences = [f"A ring with {counted(len(servers), 'server')} at {counted(len(tokens), 'position')}."]
    if 0 < len(tokens) <= MOST_SPOKEN:
        places = ", ".join(f"{server.id} at {key_text(at, server.fields)}" for at, server in tokens)
        sentences.append(f"Clockwise from the top: {places}.")
    if _stored_keys(servers):
        sentences += dict.fromkeys(
            f"The key {as_written(name)} is at {key_text(item[0], server.fields)}."
            for server in servers
            if server.status != "crashed"
            for name, item in stored_of(server.fields).items()
        )
    return [*sentences, " ".join(f"{server.id}: {server.status}." for server in servers if server.status != "up")]


def _lookup(servers: list[NodeScene], node: str | None) -> Lookup | None:
    """The newest lookup of the given node, else one that is under way."""
    found = [Lookup(server, fields) for server in servers for fields in lookups_of(server.fields).values()]
    own = [lookup for lookup in found if lookup.asker.id == node]
    going = [lookup for lookup in found if lookup.fields.get("state") == "going"]
    return next(reversed(own or going), None)


def _owner(servers: list[NodeScene], key: int) -> str | None:
    """The running server that should own a key."""
    ways = [
        (distance(key, at, server.fields), server.id)
        for server in servers
        if server.status == "up"
        for at in positions_of(server.fields)
    ]
    return min(ways)[1] if ways else None


def _part(server: NodeScene, position: int) -> float:
    size: int = 2 ** (bits_of(server.fields) or 1)
    return position % size / size


def _place(server: NodeScene, lookup: Lookup | None) -> float:
    """The place of a server; of several tokens, the one nearest before the key."""
    positions = positions_of(server.fields)
    if lookup:
        positions = sorted(positions, key=lambda at: distance(at, lookup.fields["key"], server.fields))
    return _part(server, positions[0])


def _draw_servers(
    canvas: Canvas, shape: Ring, servers: list[NodeScene], colours: Colours, lookup: Lookup | None
) -> tuple[Ring, dict[str, Spot]]:
    """Draws servers with their names and arcs if there is room, else as dots. Returns the ring and their spots."""
    places = {server.id: _place(server, lookup) for server in servers}
    r = min(SERVER_R, 0.8 * math.pi * shape.r / max(1, len(servers)))
    has_tokens = any(len(positions_of(server.fields)) > 1 for server in servers)
    if r >= 7 and not has_tokens:
        true_places, places = places, _apart(places, (2 * r + 1) / (2 * math.pi * shape.r))
        shape = shape._replace(moves=tuple((true_places[server], part) for server, part in places.items()))
        spots = {server: Spot(*shape.point(part), r) for server, part in places.items()}
        _draw_arcs(canvas, shape, servers, [(part % 1, server) for server, part in places.items()], colours)
    elif has_tokens and len(servers) <= MOST_WITH_TOKENS:
        tokens = [(_part(server, at), server.id) for server in servers for at in positions_of(server.fields)]
        _draw_arcs(canvas, shape, servers, tokens, colours)
        inner = shape._replace(r=0.55 * shape.r)  # such a server has no one place, so it stands inside
        r = min(SERVER_R, 0.9 * math.pi * inner.r / len(servers))
        spots = {server.id: Spot(*inner.point(at / len(servers)), r) for at, server in enumerate(servers)}
    else:
        return shape, _draw_dots(canvas, shape, servers, places)
    for server in servers:
        draw_body(canvas, server, spots[server.id], colours[server.id])
    for server in servers:
        if server.status != "up":
            _write_outside(
                canvas, shape, spots[server.id], server.status, DANGER if server.status == "crashed" else INK2
            )
    return shape, spots


def _apart(places: dict[str, float], gap: float) -> dict[str, float]:
    """Moves neighbours away from each other until this gap lies between them, keeping their order."""
    order = sorted(places, key=lambda server: places[server])
    parts = [places[server] for server in order]
    for _ in range(60):
        for at in range(len(parts)):
            lacking = gap - (parts[at] - parts[at - 1] + (at == 0))
            if lacking > 0:
                parts[at - 1] -= lacking / 2
                parts[at] += lacking / 2
    return dict(zip(order, parts, strict=True))


def _draw_arcs(
    canvas: Canvas, shape: Ring, servers: list[NodeScene], points: list[tuple[float, str]], colours: Colours
) -> None:
    """Colours what each running server takes for its own: the way from its predecessor, or from the point before."""
    points, places = sorted(points), {server: part for part, server in points}
    for server in servers:
        if server.status == "crashed" or server.fields.get("metric") == "xor":
            continue
        if "predecessor" in server.fields:
            before = places.get(str(server.fields["predecessor"]))
            arcs = [] if before is None else [shape.arc(before, places[server.id])]
            if arcs:
                canvas.sentences.append(f"{server.id}'s arc starts after {server.fields['predecessor']}.")
        else:
            arcs = [
                shape.arc(points[at - 1][0], part)
                for at, (part, owner) in enumerate(points)
                if owner == server.id and (points[at - 1][0] != part or len(points) == 1)
            ]
        if arcs:
            canvas.ground.append(path("".join(arcs), colours[server.id][0], 5))


def _draw_dots(canvas: Canvas, shape: Ring, servers: list[NodeScene], places: dict[str, float]) -> dict[str, Spot]:
    r = 2.6 if len(servers) < 60 else 1.4
    spots = {server: Spot(*shape.point(part), r) for server, part in places.items()}
    dots = "".join(
        f"M{n(spots[server.id].x)} {n(spots[server.id].y)}h0" for server in servers if server.status != "crashed"
    )
    width = 2 * r if len(servers) <= MOST_DOTS else 1
    canvas.lines.append(f'<path d="{dots}" stroke="{MARK}" stroke-width="{n(width)}" stroke-linecap="round"/>')
    canvas.lines += [cross(*spots[server.id][:2], 2.5) for server in servers if server.status == "crashed"]
    return spots


def _draw_lookup(canvas: Canvas, shape: Ring, spots: dict[str, Spot], lookup: Lookup, true_owner: str | None) -> None:
    """Draws the numbered hops. The server that the answer names "owns" the key only if that is true."""
    asker, owner = lookup.asker, lookup.fields.get("owner")
    stops = [asker.id, *_hops(lookup.fields)]
    for number, (a, b) in enumerate(pairwise(stops), start=1):
        # An arrow comes from the server that chose. In Kademlia, that is the asker.
        start = asker.id if b != owner and asker.fields.get("metric") == "xor" else a
        if start in spots and b in spots and start != b:
            _draw_hop(canvas, shape, spots[start], spots[b], "=" if b == owner else str(number))
            sentence = f"{start} names {b} as the owner." if b == owner else f"Hop {number}: {asker.id} asks {b}."
            canvas.sentences.append(sentence)
    roles = {stop: "" for stop in stops if stop in spots} | {asker.id: "asks"}
    if isinstance(owner, str) and owner in spots:
        roles[owner] = "owns it" if owner == true_owner else "is named"
        if owner == true_owner:
            canvas.sentences.append(f"{owner} owns the key.")
    for server, role in sorted(roles.items(), key=lambda item: not item[1]):
        if spots[server].r < 3:  # a dot, which bears no name
            canvas.marks.append(circle(*spots[server][:2], 3.2, INK, ""))
            _write_outside(canvas, shape, spots[server], f"{server} {role}".strip(), INK)
        elif role:
            _write_outside(canvas, shape, spots[server], role, INK)


def _draw_fingers(canvas: Canvas, shape: Ring, spots: dict[str, Spot], lookup: Lookup, scene: Scene) -> None:
    """Draws the fingers of the server that chose the pending hop: thick if chosen, dashed if past the key."""
    chooser = [lookup.asker.id, *names_in(lookup.fields.get("path"))][-1]
    chosen = names_in(lookup.fields.get("asking"))
    if not chosen or lookup.fields.get("owner") or chooser not in spots:
        return
    fields, start = scene.nodes[chooser].fields, spots[chooser]
    fingers = names_in([name for _, name in pairs_in(fields.get("fingers"))])

    def way_left(server: str) -> float:
        return (_part(lookup.asker, lookup.fields["key"]) - _place(scene.nodes[server], lookup)) % 1

    for name, end in spots.items():
        if name in fingers and name != chooser:
            bend_x, bend_y = _bend(shape, start, end)
            line = f"M{n(start.x)} {n(start.y)}Q{n(bend_x)} {n(bend_y)} {n(end.x)} {n(end.y)}"
            dash = "2 2" if way_left(name) > way_left(chooser) else ""
            canvas.lines.append(path(line, CHOSEN, 3.5) if name in chosen else path(line, MARK, 0.8, dash))
            remark = "chosen" if name in chosen else "past the key" if dash else "not chosen"
            canvas.sentences.append(f"{chooser}'s finger to {name} is {remark}.")


def _hops(lookup: dict[str, Any]) -> list[str]:
    visited, asked = (
        [x for x in lookup[field] if isinstance(x, str)] if isinstance(lookup.get(field), list) else []
        for field in ("path", "asking")
    )
    last = [lookup["owner"]] if isinstance(lookup.get("owner"), str) else asked
    return [*visited[1:], *(name for name in last if name not in visited)]


def _bend(shape: Ring, a: Spot, b: Spot) -> tuple[float, float]:
    """Returns the control point of a curve between two servers; the shorter it is, the more it must bend to be seen."""
    x, y = (a.x + b.x) / 2, (a.y + b.y) / 2
    pull = min(1, 44 / (math.hypot(shape.x - x, shape.y - y) or 1))
    return x + (shape.x - x) * pull, y + (shape.y - y) * pull


def _draw_hop(canvas: Canvas, shape: Ring, a: Spot, b: Spot, number: str) -> None:
    """Draws an arrow that bends towards the middle."""
    bend_x, bend_y = _bend(shape, a, b)
    way = math.hypot(b.x - bend_x, b.y - bend_y) or 1
    ux, uy = (b.x - bend_x) / way, (b.y - bend_y) / way
    tip_x, tip_y = b.x - ux * (b.r + 1), b.y - uy * (b.r + 1)
    head = f"M{n(tip_x)} {n(tip_y)}l{n(-6 * ux - 3 * uy)} {n(-6 * uy + 3 * ux)}l{n(6 * uy)} {n(-6 * ux)}z"
    line = f"M{n(a.x)} {n(a.y)}Q{n(bend_x)} {n(bend_y)} {n(tip_x - 3 * ux)} {n(tip_y - 3 * uy)}"
    canvas.lines += [path(line, width=1.4), path(head, "", fill=INK)]
    points = [
        (
            (1 - t) ** 2 * a.x + 2 * t * (1 - t) * bend_x + t**2 * tip_x,
            (1 - t) ** 2 * a.y + 2 * t * (1 - t) * bend_y + t**2 * tip_y,
        )
        for t in (0.55, 0.7, 0.4, 0.8, 0.25)
    ]
    x, y = next((point for point in points if canvas.claim(Box.around(*point, 11, 11))), points[0])
    canvas.marks += [circle(x, y, 5.5, INK, PAPER), centred(x, y, number, PAPER, True, 8)]


def _stored_keys(servers: list[NodeScene]) -> dict[float, str]:
    """The names of the keys that these servers hold, by their places; none if they are too many to draw."""
    keys = {
        _part(server, item[0]): shorten(as_written(name), 8)
        for server in servers
        if server.status != "crashed"
        for name, item in stored_of(server.fields).items()
    }
    return keys if len(keys) <= MOST_NAMED_KEYS else {}


def _draw_moved_keys(canvas: Canvas, shape: Ring, servers: list[NodeScene], moved: dict[str, set[int]]) -> None:
    """Draws a tick across the ring for each key that has moved to these servers, and counts them in a corner."""
    parts = sorted({_part(server, key) for server in servers for key in moved.get(server.id, ())})
    if not 0 < len(parts) <= MOST_DOTS:
        return
    ticks = ""
    for part in map(shape.drawn_place, parts):
        (x1, y1), (x2, y2) = shape.point(part, -8), shape.point(part, 8)
        ticks += f"M{n(x1)} {n(y1)}L{n(x2)} {n(y2)}"
    words = f"{counted(len(parts), 'key')} moved"
    canvas.sentences.append(f"{words}.")
    x, y, width = shape.room.left + 8, shape.room.bottom - 8, text_width(words)
    if canvas.claim(Box.around(x + 2 + width / 2, y, width + 6, LINE_HEIGHT)):
        ticks += f"M{n(x)} {n(y - 5)}v10"
        canvas.marks.append(centred(x + 5 + width / 2, y, words))
    canvas.ground.append(path(ticks, MOVED, 1.6))


def _draw_key(canvas: Canvas, shape: Ring, part: float, name: str, ink: str) -> bool:
    """Draws a diamond on the ring, or outside a server that stands there. Says whether its name found room."""
    part = shape.drawn_place(part)
    x, y = shape.point(part)
    if not canvas.claim(Box.around(x, y, 2, 2)):
        x, y = shape.point(part, SERVER_R + 3)
    canvas.marks.append(path(f"M{n(x)} {n(y - 3.5)}l3.5 3.5-3.5 3.5-3.5-3.5z", fill=PAPER))
    return _write_outside(canvas, shape, Spot(x, y, 4), name, ink)


def _write_outside(canvas: Canvas, shape: Ring, spot: Spot, words: str, ink: str) -> bool:
    """Writes words near a spot, on its outer side if there is room, and says whether there was any."""
    outward, width = math.atan2(spot.y - shape.y, spot.x - shape.x), text_width(words, bold=ink != INK2)
    for turn in (0, 0.4, -0.4, math.pi, 0.9, -0.9):
        ux, uy = math.cos(outward + turn), math.sin(outward + turn)
        far = min((spot.r + 2 + width / 2) / max(0.01, abs(ux)), (spot.r + 1 + LINE_HEIGHT / 2) / max(0.01, abs(uy)))
        x, y = spot.x + ux * far, spot.y + uy * far
        if shape.room.contains(box := Box.around(x, y, width, LINE_HEIGHT - 1)) and canvas.claim(box):
            canvas.marks.append(centred(x, y, words, ink, ink != INK2))
            return True
    return False

"""The saved picture of a guided lab: its first step, and nothing of what follows."""

from __future__ import annotations

import math
from textwrap import wrap

from .colours import LIGHT
from .picture import node_mark
from .scene import Scene
from .storyboard import Storyboard, sheet
from .svg import INK, INK2, LINE, PAPER, n, path, rect, text

WIDTH, STAGE_H, LINE_H, SCALE = 572, 262, 20, 2


def first_step_picture(scene: Scene, says: str, task: str, tasks: int) -> Storyboard:
    """The sentence, the first of this many `tasks`, and the servers."""
    said, asked = wrap(says, 56), wrap(task, max(20, 56 - 2 * tasks))
    head, strip = 20 + LINE_H * len(said), 28 + LINE_H * len(asked)
    shapes = [rect(0.5, head, WIDTH - 1, strip, LIGHT.grey("wash"), LINE, rx=0)]
    for top, lines in ((26, said), (head + 30, asked)):
        shapes += [text(16, top + LINE_H * i, line, 16, INK, 650) for i, line in enumerate(lines)]
    shapes += [rect(WIDTH - 30 - 17 * i, head + 20, 14, 9, PAPER) for i in range(tasks)]
    shapes.append(f'<g transform="translate({n(WIDTH / 2)} {head + strip + 140}) scale({SCALE})">{_servers(scene)}</g>')
    paragraph = f"{says} {task}"
    return Storyboard(sheet(WIDTH, head + strip + STAGE_H, paragraph, "".join(shapes)), paragraph)


def _servers(scene: Scene) -> str:
    """A ring around the origin, with names on the outer side."""
    count = len(scene.servers)
    size = min(1, 7 / count)
    at = {server: (54 * math.sin(2 * math.pi * i / count), -42 * math.cos(2 * math.pi * i / count))
          for i, server in enumerate(scene.servers)}
    links = "".join(f"M{n(at[a][0])} {n(at[a][1])}L{n(at[b][0])} {n(at[b][1])}"
                    for a in at for b in at if a < b and (scene.is_open(a, b) or scene.is_open(b, a)))
    shapes = [path(links, LINE, 0.6)]
    for server, (x, y) in at.items():
        node = scene.nodes[server]
        left, anchor = (x + 24 * size, "start") if x > -1 else (x - 24 * size, "end")
        role = "crashed" if node.status == "crashed" else str(node.role or "")
        name = text(left, y - 1, server, 6.5, INK, 600, anchor) + text(left, y + 7, role, 6, INK2, 400, anchor)
        shapes.append(node_mark(node, x, y, size) + name)
    return "".join(shapes)

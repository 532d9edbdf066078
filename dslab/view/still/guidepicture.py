"""The saved picture of a guided lab: its first step, and nothing of what follows."""

from __future__ import annotations

from textwrap import wrap

from dslab.view.captions import Wording
from dslab.view.scene import Scene
from dslab.view.svg import INK, INK2, LINE, n, path, text

from .canvas import Box, Canvas
from .captions import Lettering
from .picture import draw_cluster
from .storyboard import Storyboard, sheet

WIDTH, HEIGHT, STAGE_W = 960, 196, 574  # low enough for the first screen of a laptop, under the cell's code
SCALE, LINE_H, LETTERS = 1.5, 24, 30


def first_step_picture(scene: Scene, says: str, task: str, tasks: int, declared: Wording | None = None) -> Storyboard:
    """The servers, and beside them the sentence and the first of this many `tasks`."""
    said, asked = wrap(says, LETTERS), wrap(task, LETTERS)
    words_height = LINE_H * (len(said) + len(asked) + 2)
    height = max(HEIGHT if len(scene.servers) <= 4 else 1.4 * HEIGHT, words_height + LINE_H)
    top, left = (height - words_height) / 2 + LINE_H, STAGE_W + 22
    shapes = [text(left, top + LINE_H * row, line, 17) for row, line in enumerate(said)]
    top += LINE_H * (len(said) + 0.5)
    shapes += [text(left, top + LINE_H * row, line, 17, INK, 700) for row, line in enumerate(asked)]
    shapes.append(text(left, top + LINE_H * len(asked), f"Step 1 of {tasks}", 13, INK2))
    canvas = Canvas(Box(3, 3, STAGE_W / SCALE - 3, height / SCALE - 3))
    draw_cluster(canvas, scene, [], Lettering(declared or Wording({}, {})))
    shapes += [path(f"M{STAGE_W} 1V{n(height - 1)}", LINE), f'<g transform="scale({SCALE})">{canvas.svg()}</g>']
    paragraph = f"{says} {task}"
    return Storyboard(sheet(WIDTH, height, paragraph, "".join(shapes)), paragraph)

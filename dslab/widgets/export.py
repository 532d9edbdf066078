"""One HTML page that plays a lab or a chart: the widget, what it would read from the kernel, and nothing else.

No kernel and no network: the page works from a file, and in a frame that may do nothing but run scripts. What
people have typed stands in data blocks only, so the page's one script is always the same and its policy names it.

In a frame, the end of its address says what the page shows; a frame without an address says it in its name. The page
posts {dslab: "ready"} to its parent in both cases.

    #embedded  The widget alone. It posts {dslab: "height", px} and {dslab: "moment", moment} when these change.
    #present   The widget in presenter mode, light. It takes {dslab: "key", key} as a key that is pressed, and posts
               {dslab: "beyond", by: 1 or -1} when PageDown or PageUp has nowhere to go. Once it has been sent
               {dslab: "deck"}, it posts the keys that are pressed after a click as {dslab: "stroke", stroke}.
"""

from __future__ import annotations

import base64
import hashlib
import json
import os
import re
from collections.abc import Mapping
from functools import cache
from html import escape
from pathlib import Path
from typing import Any, NamedTuple

from dslab.view.colours import DARK, LIGHT
from dslab.view.still.storyboard import Storyboard

from .bundle import code, css, modules_of, with_imports

# In JSON these stand only inside texts, where an escape means the same.
_NOT_PLAIN = re.compile(r"[<>&\x7f-\U0010ffff]")
# Characters that nobody sees: controls, and those that turn the direction of the text after them.
# XML does not allow the last two.
_UNSEEN = re.compile("[\x00-\x08\x0b-\x1f\x7f-\x9f\u061c\u200b-\u200f\u2028-\u202e\u2060-\u2069\ufeff\ud800-\udfff"
                     "\ufffe\uffff]")

_STYLE = f"""
:root {{ color-scheme: light dark; }}
body {{ margin: 0; padding: 12px; background: {LIGHT.background}; color: {LIGHT.grey("ink")}; }}
body, .note {{ font: 13px/1.45 system-ui, -apple-system, "Segoe UI", Roboto, "Noto Sans", sans-serif; }}
h1 {{ margin: 0 0 8px; font-size: 16px; line-height: 20px; font-weight: 650; overflow-wrap: anywhere; }}
.note {{ margin: 8px 0 0; color: {LIGHT.grey("ink2")}; }}
@media (prefers-color-scheme: dark) {{
body {{ background: {DARK.background}; color: {DARK.grey("ink")}; }}
.note {{ color: {DARK.grey("ink2")}; }}
}}
[data-framed] body {{ padding: 0; }}
[data-framed] main > :is(h1, .note) {{ display: none; }}
:root[data-framed="present"] {{
color-scheme: light; --jp-layout-color0: {LIGHT.background}; --jp-ui-font-color0: {LIGHT.foreground};
}}
"""
_POLICY = "default-src 'none'; script-src {}; style-src {}; form-action 'none'; base-uri 'none'"
_BESIDE = "'self' file:"  # not every browser takes a file's neighbours for 'self'

_PAGE = """<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="{policy}">
<title>{title}</title>
<style>{style}</style>
</head>
<body>
<main>
<h1>{title}</h1>
<div id="dslab-lab"></div>
<p class="note">{note}</p>
<noscript>
{picture}
<p>{words}</p>
</noscript>
</main>
{data}
<script type="module">{script}</script>
</body>
</html>
"""

NOTE = (
    "This is a recording: you can play it, step through it and inspect every message. To crash a server or cut a link, "
    "open the notebook."
)
THREADS_NOTE = "This is a recording: play it or step through it. To try another order, open the notebook."
CHART_NOTE = "This is a recording. To change it, open the notebook."


class Player(NamedTuple):
    """What plays one kind of widget: its modules, the function that draws it, its style, and the note below it."""

    modules: tuple[str, ...]
    entry: str
    style: str
    note: str = CHART_NOTE


@cache
def _script(modules: tuple[str, ...], entry: str) -> str:
    joined = code(with_imports((*modules, "exported")))
    return f"{joined}\nrunExported(window, {entry});\n"


@cache
def _policy(script: str) -> str:
    digest = base64.b64encode(hashlib.sha256(script.encode()).digest()).decode("ascii")
    return _POLICY.format(f"'sha256-{digest}'", "'unsafe-inline'")


def _escaped(found: re.Match[str]) -> str:
    units = found[0].encode("utf-16-be", "surrogatepass").hex()
    return re.sub("....", r"\\u\g<0>", units)


def _block(attributes: str, json_text: str) -> str:
    """A data block whose text cannot end it."""
    return f'<script type="application/json" {attributes}>{_NOT_PLAIN.sub(_escaped, json_text)}</script>'


def _seen(text: str) -> str:
    return _UNSEEN.sub("\N{REPLACEMENT CHARACTER}", text)


def written(text: str, path: str | os.PathLike[str] | None) -> str:
    """The text, also written to `path` if there is one."""
    if path is not None:
        if not Path(path).parent.is_dir():
            raise FileNotFoundError(f"cannot write {path}, because its folder does not exist: create the folder first")
        Path(path).write_text(text, encoding="utf-8", newline="\n")
    return text


def picture(svg: str, path: str | os.PathLike[str] | None) -> str:
    """An SVG that any program can open, also written to `path` if there is one."""
    return written(_seen(svg), path)


def page(
    state: Mapping[str, Any], chunks: Mapping[str, bytes], title: str, board: Storyboard, parts: tuple[str, ...]
) -> str:
    """The page of a lab.

    Args:
        state: the traits that the widget reads, without `chunks`; plain data.
        chunks: the bytes of each branch.
        title: heading and name of the page; any text.
        board: what is shown where scripts do not run.
        parts: the views that only some labs have and this one needs.

    Returns:
        HTML; equal arguments give equal text.
    """
    state = {**state, "spec": {**state["spec"], "definitions": ""}}     # they may be the solution of an exercise
    state["spec"].pop("own_line", None)
    player = Player(modules_of(parts), "render", css(), THREADS_NOTE if "strip" in parts else NOTE)
    if "live" in state["spec"]:  # it has no messages to look at
        player = player._replace(note=CHART_NOTE)
    return widget_page(player, state, title, board.svg, board.text, chunks)


def widget_page(player: Player, state: Mapping[str, Any], title: str, svg: str, words: str,
                chunks: Mapping[str, bytes] = {}) -> str:
    """The page of any widget whose traits are `state`. Where scripts do not run, it shows `svg` and `words`."""
    script = _script(player.modules, player.entry)
    blocks = [_block('id="dslab-state"', json.dumps(state, separators=(",", ":"), ensure_ascii=False))]
    blocks += [_block(f'data-chunk="{escape(name)}"', chunk.decode()) for name, chunk in chunks.items()]
    return _PAGE.format(
        policy=_policy(script),
        title=escape(_seen(title)),
        style=player.style + _STYLE,
        note=player.note,
        picture=_seen(svg),
        words=escape(_seen(words)),
        data="\n".join(blocks),
        script=script,
    )


def apart(page: str) -> tuple[str, dict[str, str]]:
    """The page without its script and style, and these by the names of the files that must lie beside it.

    A name follows from the text, so pages share their files. The script is no module, which a file could not load.
    """
    head, _, rest = page.partition("<style>")
    style, _, rest = rest.partition("</style>")
    body, _, rest = rest.partition('<script type="module">')
    script, _, end = rest.rpartition("</script>")
    files = {f"player-{hashlib.sha256(text.encode()).hexdigest()[:12]}.{kind}": text
             for kind, text in (("css", style), ("js", f'(() => {{"use strict";\n{script}}})();\n'))}
    sheet, program = files
    head = head.replace(_policy(script), _POLICY.format(_BESIDE, f"{_BESIDE} 'unsafe-inline'"), 1)
    return f'{head}<link rel="stylesheet" href="{sheet}">{body}<script src="{program}"></script>{end}', files

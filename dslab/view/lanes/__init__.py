"""A run as lanes: nodes stand in a row, time goes down, and every message leaves its arrow and its label.

Live labs, saved pictures and exported pages all use this one layout:

    trace -> steps      reader.py decides what each event shows, with states.py, notes.py, latencies.py and phrases.py
    steps -> marks      layout.py gives each a place, with space.py, flights.py and recalls.py
    marks -> browser    runs.py packs them for widgets/static/lanes/; marks.py describes the data
    marks -> SVG        picture.py, with shapes.py

A mark depends only on the past and never moves, so a prediction gives nothing away. The time is linear in the length
of the run. A layout ends after 3,000 marks or 20,000 events, and then says so.

Example:
    >>> from dslab import at, echo, simulate
    >>> from dslab.view.captions import wording
    >>> trace = simulate(echo.cluster(), seed=1, schedule=[at(10, "request", command="hello")])
    >>> [mark["lines"] for mark in pack_lanes(trace, wording(trace))["marks"] if mark["kind"] == "label"]
    [['hello'], ['reply hello']]
"""

from .picture import Still, draw, still
from .runs import lay_out, lay_out_disagreement, pack_disagreement, pack_lanes

__all__ = ["Still", "draw", "lay_out", "lay_out_disagreement", "pack_disagreement", "pack_lanes", "still"]

"""Each topic's own charts and judges. The exercises and predictions of a simulated protocol are in `protocols/`.

Code that one topic alone uses lies here, and moves into the engine when a second one needs it. The usual files are
`judge.py` for the check, `figure.py` for the pure drawing and `chart.py` for the widget. What runs is in `protocols/`
or `services/`. This file imports nothing, so that one lesson does not load another's libraries.
"""

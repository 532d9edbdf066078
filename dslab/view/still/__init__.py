"""The parts of a still picture, which shows one moment of a run as the lab's stage does.

`picture.py`, `ringpicture.py` and `guidepicture.py` put them together. `islands.py` says where nodes stand, and
`canvas.py` keeps their words from covering each other.
"""

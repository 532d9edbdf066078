"""`python -m dslab publish`: a book, pages and slides from the notebooks' sources. See docs/publishing.md.

`parts.py` reads a part, and `plans.py` its lecture. `runs.py` records its labs and charts, and `pictures.py` colours
its drawings. `notes/` and `slides/` write their products from the resulting `Course`, with the programs of `tools.py`.

Two sites of the same course can differ, because lessons with optional programs, or their models, record differently
each time.
"""

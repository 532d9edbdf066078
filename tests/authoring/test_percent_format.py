"""Sources are split into exactly the cells that jupytext finds."""

from random import Random

import jupytext
import pytest
from nbformat import ValidationError

from dslab.authoring.folders import NOTEBOOKS
from dslab.authoring.percent_format import split_cells

HEADERS = ['# %% name="a"', '# %% [markdown] name="b" tags=["why"]', '# %% name="c" title="x=1 [md]" points=1.5']
USUAL = ["", "", "x = 1", "# Text.", "#", "#text", "    # why", '"""One line."""', "# ```python\n# x\n# ```"]
UNUSUAL = [
    *(" ", "\t", "\f", "a\rb", "# a\u2028b", '"""', "'''", '# """', 'x = \'"""\'', '"""\nText\n"""', "# ---"),
    *("# ```", "# ````", "# ~~~", "```", "#     ```", "# ``` `", "# +", "# # +", "%time \\", "# %time \\", "ls \\ "),
    *("# %time x", "  # !ls", "# # %%bash", "# x = !ls", "# Why?", "#?", "# ?x", "# cd x", "# mkdir", "# # copy it"),
    *("# %%", "#%%", "  # %% x", "# %%% x", "# In[1]:", "# <codecell>", '# %% [raw] name="r"', '# %% name="d" x'),
    *('# %% name="d" tags="why"', '# %% name="d" tags=["why", "why"]', '# %% name="d" language="bash"', "# %% name="),
    *('# %% name="d" active="py"', '# %% name="d" [markdown]', '# %% name="d" tags=[[]]', "# -*- coding: utf-8 -*-"),
]


def by_jupytext(text):
    return jupytext.reads(text, fmt="py:percent").cells


def outcome(split, text):
    try:
        cells = split(text)
    except (ValidationError, AttributeError) as error:
        return type(error)
    return [(cell["cell_type"], cell["source"], {**cell["metadata"], "lines_to_next_cell": 0}) for cell in cells]


@pytest.mark.slow
def test_the_sources_of_the_course():
    for path in NOTEBOOKS.glob("source/**/[!.]*.py"):
        text = path.read_text("utf-8")
        assert outcome(split_cells, text) == outcome(by_jupytext, text), path


@pytest.mark.slow
def test_random_sources():
    random = Random(300)
    for _ in range(300):
        lines = []
        for header in random.choices(HEADERS, k=2):
            lines += [header, *random.choices(USUAL, k=random.randrange(5))]
        for line in random.choices(UNUSUAL, k=random.randrange(3)):
            lines.insert(random.randint(0, len(lines)), line)
        text = "\n".join(lines)
        assert outcome(split_cells, text) == outcome(by_jupytext, text), text

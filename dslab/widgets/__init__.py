"""The widget. Thin: a Lab holds branches, runs them, and hands traces to the browser.

    controls and keys       static/lab/ and static/loader.js; a saved lab: labextensions/dslab/saved.js
    playback, everywhere    static/time/playbuttons.js; its "?": static/panels/keylist.js; a chip: panels/chipface.js
    tabs and side panel     static/lab/tabs.js and arrangement.js; the whole window: static/shared/fill.js
    a low or narrow page    static/lab/fitting.js; where nodes stand: static/stage/layout.js
    speed                   static/time/pace.js; static/shared/foresight.js prepares what static/lab/likely.js expects
    a prediction            predict.py, static/panels/predict.js; what views may know: static/shared/asking.js
    a mark's explanation    view/glossary.py; its small picture: static/stage/legend.js
    a protocol's own view   static/views/; its sentences in view/sentences/, listed in topics.py there
    threads                 view/strip.py, drawn by static/views/strip.js and view/still/strippicture.py; orders.py
    progress cards          progress/cards.py; what they know of the course comes from authoring/outline.py
    a cell lacks a name     needed.py runs what it may; missing_names.py says what is left to run
    an answer in files      progress/files.py
"""

from importlib import import_module
from typing import TYPE_CHECKING, Any

__all__ = ["Lab", "Prediction"]

if TYPE_CHECKING:
    from .lab import Lab
    from .predict import Prediction
else:

    def __getattr__(name: str) -> Any:
        """Loads the widgets when one is asked for: a check that passes needs none, and they are slow to load."""
        if name in (*__all__, "lab", "predict"):
            globals().update(Lab=import_module(".lab", __name__).Lab,
                             Prediction=import_module(".predict", __name__).Prediction)
            return globals()[name]
        raise AttributeError(f"module {__name__!r} has no attribute {name!r}")

    def __dir__() -> list[str]:
        return sorted({*globals(), *__all__})

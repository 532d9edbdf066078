"""Says where downloads and builds are kept between runs."""

import os
import sys
from contextlib import suppress
from pathlib import Path


def cache_path(*names: str) -> Path:
    """The place of an entry in the user's cache folder, which XDG_CACHE_HOME moves. Nothing is created.

    An entry that exists in ~/.cache/dslab, which earlier releases used on every system, is used where it lies.
    """
    old = Path.home().joinpath(".cache", "dslab", *names)
    with suppress(OSError):
        if old.exists():
            return old.absolute()
    return _user_cache().joinpath(*names).absolute()


def _user_cache() -> Path:
    try:
        from platformdirs import user_cache_path
    except ImportError:  # `doctor` looks for jars without an installation; Windows has none
        usual = Path.home() / ("Library/Caches" if sys.platform == "darwin" else ".cache")
        chosen = Path(os.environ.get("XDG_CACHE_HOME", "").strip())
        return (chosen if chosen.is_absolute() else usual) / "dslab"
    return user_cache_path("dslab", appauthor=False)

"""Where the package is, so that no other file counts its parents."""

from pathlib import Path

PACKAGE = Path(__file__).resolve().parents[1]   # a wheel has `notebooks/` inside it
ROOT = PACKAGE.parent                       # the course's folder, or the one that the package is installed in

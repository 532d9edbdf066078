"""Decides whether a run gets its work done, and when that may be demanded."""

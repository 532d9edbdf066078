"""Finds faults in a source without running it."""

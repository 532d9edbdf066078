"""Hooks into the running notebook: its cells, errors and magics."""

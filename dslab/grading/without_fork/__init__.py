"""Checks a student's own notebook on Windows and in a browser. Nothing isolates it, so no class is graded here."""

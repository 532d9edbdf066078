"""Turns graded hand-ins into reports and gradebooks. It reads no hand-in, and imports neither grader nor sandbox.

`INTERFACES` in tests/test_layers.py lists what other packages may use of it.
"""

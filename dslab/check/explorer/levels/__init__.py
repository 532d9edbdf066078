"""A large breadth-first search in numpy, with the same results in the same order as one state at a time.

    arrays.py     loads numpy, and turns states into columns of words and back
    tables.py     numbers columns in the order in which they appear, comparing them exactly
    moves.py      the steps of many states at once
    verdicts.py   what the properties say after these steps
    sweep.py      goes through the levels, and stops at the very state where the plain search would

Handlers, bounds, queues and properties are not written a second time here. The Space is asked once about each case that
is new, in the order of the plain search, and arrays apply its answer to all other states.
"""

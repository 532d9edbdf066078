"""The steps from graded hand-ins to marks. `gradebook_rows.settle` runs them in order.

No step changes the hand-ins that it is given: it returns new ones, and writes what it did and doubted into a `Log`.
"""

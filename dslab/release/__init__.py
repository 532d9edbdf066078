"""How the course reaches students: `release --course`, the notebooks of a wheel, and `update`.

Only the standard library is needed, so that a course can be updated before it is set up.
"""

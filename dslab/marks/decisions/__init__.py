"""The one way to settle a held mark: a row of decisions.csv, which counts for as long as its facts stay the same.

sheet.py      the file
facts.py      what a decision was made on, and how that has changed
answers.py    what the filled rows say
refusals.py   the rows that cannot be meant as they are
grounds.py    the same protection for adjustments
decider.py    applies all of this to one piece of work
questions.py  the rows that ask about the open holds
"""

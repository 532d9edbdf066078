"""The story of a run, which a lab tells while it plays: its turning points, and the situation between them.

`draft.py` follows the run and collects what the topics declare. `general.py` adds the turning points of any protocol,
and `standing.py` its situations. `chapters.py` leaves out repetitions, and `edit.py` makes the story, with words from
`requests.py` and `verdicts.py`. From where a lab opens, nothing depends on a later instant. So a story gives no outcome
away, and it stays as it is when the run gets longer.
"""

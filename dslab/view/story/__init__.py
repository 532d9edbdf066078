"""The story of a run, which a lab tells while it plays: its turning points, and the situation between them.

`draft.py` follows the run and collects what the topics declare, with `general.py` for what is true of any protocol.
`edit.py` leaves out repetitions and adds the verdicts. Nothing depends on later events, so a story gives no outcome
away, and it stays as it is when the run gets longer.
"""

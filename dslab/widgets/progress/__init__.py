"""Which exercises a student has done: the card at the top of a notebook, and the card of a right answer."""

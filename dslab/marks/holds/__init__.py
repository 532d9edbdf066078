"""A doubtful mark is never a number.

doubt_kinds.py  the table of what may be in doubt, and with what effect
doubts.py       the open doubts about one piece of work
value.py        a mark, which is final, held or excused
class_holds.py  the holds that follow from a class's hand-ins
doubt_list.py   the list that the lecturer reads
"""

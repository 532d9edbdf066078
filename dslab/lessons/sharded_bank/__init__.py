"""A sharded bank of any design. The student writes one `Group`, which runs on one node per group or on Raft.

group       the class that a student inherits from, and the node that runs it
hosts       the two logs beneath that node: an ideal one, and any right Raft
rules       the commands, the clients, what must hold, and the system
own_raft    loads the student's own Raft
examples    the banks of the opening labs
faults      the faults that a run's own messages suggest
steps       the stories of each step
play        one run, and what is wrong with it
cards       the explanation of a failure
judge       the checks, and all that they demand
"""

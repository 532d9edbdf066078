"""A sharded bank of any design. The student writes one `Group`, which runs on one node per group or on Raft.

group    the class that a student inherits from, and the node that runs it
hosts    the two logs beneath that node: an ideal one, and any right Raft
rules    the commands, the clients, what must hold, and the system
judge    the checks, and what they say
"""

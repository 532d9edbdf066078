"""A sharded bank of any design. The student writes one `Group`, which runs on one node per group or on Raft."""

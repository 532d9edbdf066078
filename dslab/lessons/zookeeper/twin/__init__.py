"""Repeats a run of the simulated ZooKeeper on the real ensemble.

plan.py reads the model's run, run.py carries it over, and outcomes.py says how both have ended.
A real client is client.py in the course's process, and process.py in its own.
"""

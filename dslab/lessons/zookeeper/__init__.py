"""The lab on ZooKeeper: clients that share a file, what can happen to them, and the checks of a student's lock.

What a lock must survive is in scripts.py, the rules for all of these are in trial.py, and tap.py loses requests.
A step of a lab is in lab.py, its event in recording.py, and its sentence in replay/.
The servers are services/zookeeper/.
"""

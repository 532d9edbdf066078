"""The stand-in: a model of ZooKeeper that speaks its protocol, so that the same clients and recipes run against it.

It has nodes, versions, sessions, watches, transactions, a leader that needs a majority, slow followers and partitions.
It has no access lists, no disk and no real election. tests/services/zookeeper compares it with the real one.
"""

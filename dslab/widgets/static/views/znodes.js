// ZooKeeper's tree.

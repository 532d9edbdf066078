# %% [markdown] name="zookeeper-title"
# # Lab: ZooKeeper
#
# ZooKeeper is a service that helps programs on different computers to work together. They use it to elect a leader, to
# share a lock, or to wait for each other. In this lab, you will build your own lock with it, and test it with crashes.
#
# <!-- parts -->
#
# Each part opens with a model, which needs no Java. The other cells and the exercises use the real ZooKeeper.
# The first of them starts three servers on your computer. The very first time, it also downloads
# 4 MB. If you will have no network in the lecture, run `python3 -m dslab fetch zookeeper` beforehand.
#
# If ZooKeeper can't run on your computer, a stand-in takes its place. This is a small program that answers the same
# calls. Every cell that uses it says so, and tells you how to get the real ZooKeeper. Points are given only with the
# real one.

# %% name="zookeeper-progress" tags=["explain"] fold="Your progress"
from dslab import progress

progress("06-lab-zookeeper")

"""Labs that fill the views of ZooKeeper and Kafka."""

from dslab import Lab, at
from dslab.protocols import kafka
from dslab.protocols.zookeeper import scenes


def orders(count, gap):
    return [at(300 + gap * k, "request", client="p1", command=str(k + 1)) for k in range(count)]


def ten_in_line():
    return Lab(**scenes.herd(clients=10, lock="line") | {"until": 500})


def crashed_consumer():
    """c1 crashes after its first piece of work, before it commits."""
    system, schedule = kafka.cluster(partitions=3, consumers=2, gap=30), orders(33, 10)
    trace = Lab(system, schedule=schedule, until=800).trace()
    shipped = next(e for e, world in zip(trace.events, trace.states()) if e.node == "c1" and world.nodes["c1"].done)
    return Lab(system, schedule=[*schedule, at(shipped.time_us // 1000 + 2, "crash", node="c1")], until=4_000)


def cut_off_leader():
    """b1 acknowledges orders 4 to 6 on its own."""
    faults = [at(590, "partition", groups=[["b1", "p1"]]), at(2_000, "heal")]
    return Lab(kafka.cluster(acks=1), schedule=[*orders(6, 100), *faults], until=3_000)

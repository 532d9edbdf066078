"""What brokers, producers and consumers say about the logs. Offsets start at 0."""

from dslab.sim import message


@message
class Record:
    """An order, with the epoch of the leader that stored it, and the number that its producer gave it."""

    epoch: int
    key: str
    value: str
    producer: str
    number: int


@message
class Produce:
    """{source} asks {target} to append order {value} to partition {partition}, with acks={acks}."""

    number: int
    partition: int
    key: str
    value: str
    acks: int | str
    label = ("{key} {value}", "order {value}")
    tint = "{key}"


@message
class Produced:
    """{source} acknowledges order {value} to {target}: it has offset {offset}."""

    number: int
    value: str
    offset: int
    label = "ack {value}"


@message
class NotEnoughReplicas:
    """{source} rejects order {value} because too few replicas are in sync."""

    value: str
    label = "too few in sync"


@message
class FindLeaders:
    """{source} asks {target} for the leader of each partition."""

    label = "leader?"


@message
class Leaders:
    """{source} tells {target} that the partition leaders are {leaders}, with epochs {epochs}."""

    leaders: list[str]
    epochs: list[int]
    label = ("{leaders.1?}leaders", "{leaders.0} leads", "leaders")


@message
class Fetch:
    """The follower {source} asks {target} for partition {partition} from offset {offset}, in epoch {epoch}."""

    partition: int
    epoch: int
    offset: int
    last_epoch: int
    high_water: int
    label = ""


@message
class Fetched:
    """{source} sends {target} the rest of its log, and its high-water mark {high_water}."""

    request: Fetch
    records: list[Record]
    high_water: int
    label = ("copy {records.*.value}", "")
    tint = "{records.0.key}"


@message
class Diverged:
    """{source} tells {target} that their logs differ: in its own, epoch {last_epoch} ends at offset {end}."""

    request: Fetch
    last_epoch: int
    end: int
    label = "truncate"


@message
class ConsumerFetch:
    """The consumer {source} asks {target} for partition {partition} from offset {offset}."""

    partition: int
    offset: int
    label = ""


@message
class Records:
    """{source} sends {target} partition {partition} from offset {offset} up to the high-water mark."""

    partition: int
    offset: int
    records: list[Record]
    label = ("{records.2?}{#records} orders", "order {records.*.value}")
    tint = "{records.0.key}"

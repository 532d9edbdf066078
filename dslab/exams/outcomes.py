"""The module's learning outcomes, and the one that each topic and each part of the course mainly serves."""

from __future__ import annotations

from dslab.exams.templates import topic_of

# Each completes "Afterwards, a student can …". They are numbered from 1, and notebooks/README.md has the same.
OUTCOMES = (
    "state a system model, and specify safety and liveness in the field's terms",
    "prove an invariant, and give a counterexample when an assumption is dropped",
    "explain the two generals, FLP and CAP with their conditions",
    "classify histories, and choose replication and sharding",
    "implement and test a whole protocol",
    "configure and judge load balancing, TLS, OAuth, ZooKeeper and Kafka",
    "read a systems paper, and defend a design",
)
_OF_SECTION = {"1": 1, "2": 2, "3": 4, "4": 6, "5": 6, "6": 6, "7": 6}
_OF_PART = {"1.5": 3, "2.1": 1, "2.2": 3, "3.5": 2, "3.6": 7, "4.1": 1, "4.2": 2, "4.3": 3, "4.6": 7,
            "build-raft": 2, "chord-and-kademlia": 4, "clocks": 1, "crdts": 4}
_OF_TOPIC = {"availability": 4, "crashed_senders": 2, "paxos_values": 2}  # these ask for less than their part teaches


def outcome_of_part(part: str) -> int | None:
    """The number of the outcome that a part such as "2.3", a section or a workshop mainly serves, if it is known."""
    return _OF_PART.get(part) or _OF_SECTION.get(part.partition(".")[0])


def outcome_of_topic(topic: str) -> int | None:
    """The same for the questions of a topic."""
    return _OF_TOPIC.get(topic) or outcome_of_part(topic_of(topic).part)

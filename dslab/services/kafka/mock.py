"""The stand-in: the mock broker that comes with librdkafka, the library inside confluent-kafka.

It has partitions, offsets and groups. It has no disk, no copies and no elections; it shows aborted transactions to
every reader, and stores a repeated message twice. Source: librdkafka's rdkafka_mock.h, which calls it experimental.
"""

from __future__ import annotations

import ctypes
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from dslab.live.keeper import ServiceError

from .brokers import require_client

TITLE = "Stand-in, not Kafka"
_PRODUCER = 0


class Mock:
    """One broker, in threads of this process; made by `standin`."""

    title = TITLE

    def __init__(self, library: ctypes.CDLL, cluster: ctypes.c_void_p) -> None:
        self._library, self._cluster = library, cluster
        self.bootstrap: str = library.rd_kafka_mock_cluster_bootstraps(cluster).decode()

    def create_topic(self, topic: str, partitions: int = 1) -> None:
        """A topic keeps its number of partitions.

        Raises:
            ServiceError: it exists already.
        """
        if self._library.rd_kafka_mock_topic_create(self._cluster, topic.encode(), partitions, 1):
            raise ServiceError(f"the stand-in already has a topic {topic!r}; choose another name")


@contextmanager
def standin() -> Iterator[Mock]:
    """A mock broker on a free port of this machine.

    Raises:
        ServiceError: confluent-kafka is missing, or has no mock.
    """
    library, error = _library(), ctypes.create_string_buffer(512)
    settings = ctypes.c_void_p(library.rd_kafka_conf_new())
    library.rd_kafka_conf_set(settings, b"log_level", b"0", error, ctypes.c_size_t(len(error)))
    owner = ctypes.c_void_p(library.rd_kafka_new(_PRODUCER, settings, error, ctypes.c_size_t(len(error))))
    if not owner or not (cluster := ctypes.c_void_p(library.rd_kafka_mock_cluster_new(owner, 1))):
        raise ServiceError("the Kafka stand-in failed to start; close some programs and run the cell again")
    try:
        library.rd_kafka_mock_group_initial_rebalance_delay_ms(cluster, 100)
        yield Mock(library, cluster)
    finally:
        library.rd_kafka_mock_cluster_destroy(cluster)
        library.rd_kafka_destroy(owner)


def _library() -> ctypes.CDLL:
    """On Windows, a name is found only in the very file that has it."""
    require_client()
    from confluent_kafka import cimpl

    module = Path(cimpl.__file__)
    try:
        library = ctypes.CDLL(str(next(module.parents[1].glob("confluent_kafka*/librdkafka*.dll"), module)))
        for name in ("rd_kafka_conf_new", "rd_kafka_new", "rd_kafka_mock_cluster_new"):
            getattr(library, name).restype = ctypes.c_void_p
        library.rd_kafka_mock_cluster_bootstraps.restype = ctypes.c_char_p
        library.rd_kafka_mock_group_initial_rebalance_delay_ms.restype = None
    except (OSError, AttributeError) as error:
        raise ServiceError(f"this version of confluent-kafka has no mock broker ({error}); install the version listed "
                           "in requirements.txt") from None
    return library

"""A real Kafka cluster on this machine."""

from .brokers import Brokers, Partition, ServiceError, kafka

__all__ = ["Brokers", "Partition", "ServiceError", "kafka"]

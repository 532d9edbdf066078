"""A model of Kafka: partitioned logs, their in-sync replicas, and a consumer group."""

from ..folders import forward_assignments
from . import broker, cases, consumer, controller, messages, metadata, producer, properties, scenes
from .protocol import *

forward_assignments(__name__)

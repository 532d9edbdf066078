"""A real ZooKeeper ensemble on this machine, and a stand-in with the same calls."""

from .ensemble import Ensemble, ServiceError, standin, zookeeper

__all__ = ["Ensemble", "ServiceError", "standin", "zookeeper"]

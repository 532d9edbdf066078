"""A small load balancer for computers without HAProxy. It reads the most common lines of HAProxy's configuration."""

from .proxy import StandIn
from .reading import UnknownLineError

NOTICE = "This is not HAProxy, but a small stand-in that understands its most common configuration lines."

__all__ = ["NOTICE", "StandIn", "UnknownLineError"]

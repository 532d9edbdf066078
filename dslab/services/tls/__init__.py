"""Real TLS between the course's own clients and servers."""

from dslab.common.certificates import Authority, Identity

__all__ = ["Authority", "Identity"]

"""What a topic may be called and be given. Its log must keep every message, because the lab reads it from the disks."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any

from dslab.lessons.clusters.lab import LabError

_NUMBER = (r"\d{1,15}", "a whole number")
# for each: the pattern of its values, and the same in words
_SETTINGS = {
    "min.insync.replicas": ("[123]", "1, 2 or 3"),
    "unclean.leader.election.enable": ("true|false", "True or False"),
    "cleanup.policy": ("(compact|delete)(, ?(compact|delete))?", '"compact", "delete" or both'),
    "compression.type": ("producer|uncompressed|gzip|snappy|lz4|zstd", '"producer", "uncompressed" or a codec'),
    "retention.ms": (r"-1|[1-9]\d{5,14}", "-1 or at least 100000"),
    "retention.bytes": ("-1", "-1"),
    "delete.retention.ms": _NUMBER, "min.compaction.lag.ms": _NUMBER,
    "max.message.bytes": (r"[1-9]\d{3,6}", "between 1000 and 9999999"),
}


def checked(topic: object, given: Mapping[str, Any]) -> dict[str, str]:
    """The settings of this topic, as text.

    Raises:
        LabError: the lab does not take its name, a setting or a value.
    """
    if not isinstance(topic, str) or not re.fullmatch(r"[A-Za-z][\w.-]{0,29}", topic, re.ASCII):
        raise LabError("in this lab, a topic name must consist of up to 30 letters, digits, dots and hyphens, not "
                       f"{topic!r:.40}")
    settings = {name: str(value).lower() if isinstance(value, bool) else str(value) for name, value in given.items()}
    for name, value in settings.items():
        if name not in _SETTINGS:
            raise LabError(f"this lab does not support the topic setting {name!r:.50}; choose from "
                           f"{', '.join(_SETTINGS)}")
        if not re.fullmatch(_SETTINGS[name][0], value, re.ASCII):
            raise LabError(f"in this lab, the setting {name!r} must be {_SETTINGS[name][1]}, not {value!r:.70}")
    return settings

"""The words for a hash table on one server: which bucket a key goes into, and how many keys move when it grows."""

from __future__ import annotations

from typing import Any

from dslab.sim import Event

from ..scene import NodeScene
from ..words import Said, as_written, counted, number_word, say, shorten
from .teller import Teller, turning


class Tables(Teller):
    """Tells changes of `buckets`, a list of lists of [key, value]."""

    def tell_change(self, event: Event, node: NodeScene, old: dict[str, Any], changed: list[str]) -> Said | None:
        was, now = old.get("buckets"), node.fields.get("buckets")
        if not isinstance(was, list) or not isinstance(now, list):
            return None
        before, after = _entries(was), _entries(now)
        if len(now) > len(was):
            moved = sum(key in after and after[key][0] != bucket for key, (bucket, _) in before.items())
            said = say(f"The table grows from {len(was)} to {len(now)} buckets",
                       f"It has to move {counted(moved, 'key')} out of {number_word(len(before))}.")
            return turning(said, "grows", len(now), major=True, why=True)
        size = f"The table has {counted(len(after), 'key')} in {counted(len(now), 'bucket')}."
        for key, (bucket, value) in (before | after).items():
            if key not in after:
                said = say(f"{node.id} deletes `{shorten(key, 16)}` from bucket {bucket}", size)
                return turning(said, "deletes", key)
            if after[key] != before.get(key):
                said = say(f"{node.id} puts `{shorten(f'{key}={value}', 16)}` into bucket {bucket}", size)
                return turning(said, "puts", key, value, times=5)
        return None

    def tell_situation(self) -> str | None:
        buckets = self.scene.nodes[self.nodes[0]].fields.get("buckets")
        if len(self.nodes) > 1 or not self.scene.is_up(self.nodes[0]) or not isinstance(buckets, list):
            return None
        collide = any(isinstance(bucket, list) and len(bucket) > 1 for bucket in buckets)
        return (f"The table has {counted(len(buckets), 'bucket')}, and {'some' if collide else 'no'} keys share a "
                "bucket.")


def _entries(buckets: list[Any]) -> dict[str, tuple[int, str]]:
    """{key: (its bucket, its value)}; anything of another shape is left out."""
    return {as_written(entry[0]): (number, as_written(entry[1]))
            for number, bucket in enumerate(buckets) if isinstance(bucket, list)
            for entry in bucket if isinstance(entry, list) and len(entry) == 2}

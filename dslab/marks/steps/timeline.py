"""Puts each student's uploads in order, where the platform writes no time into the names of the files.

Canvas numbers the files as they arrive. Moodle's times are in the worksheet, which is downloaded apart from the zip
and lists only the last upload. So each export notes which time it saw beside which answers. If the zip or the
worksheet was out of date, one time is seen beside two uploads, or a new time beside old answers.
"""

from __future__ import annotations

import math
from collections import Counter, defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime

from dslab.marks.holds.doubts import Doubt
from dslab.marks.identity.fingerprints import code_for, fingerprint_of
from dslab.marks.identity.history import Listed
from dslab.marks.platforms.origins import Origin
from dslab.marks.platforms.roster import Match, Roster
from dslab.marks.results import Entry, is_blank
from dslab.marks.steps.rules import Rules
from dslab.marks.text import visible
from dslab.marks.time_zones import CourseZone

_NO_DOWNLOAD = ""  # stands for the download of the results that came without a kept attempt


@dataclass
class Timeline:
    """What is known of the hand-ins' uploads.

    Attributes:
        order: by hand-in, a number that grows with its last upload. It compares only one student's hand-ins.
        times: by hand-in from Moodle, its first upload, or None if that is unknown.
        uploads: by hand-in from Moodle, how many times the worksheets have listed beside it.
        listed: as in `History`, with the times in today's worksheet.
    """

    order: dict[str, float] = field(default_factory=dict)
    times: dict[str, datetime | None] = field(default_factory=dict)
    uploads: dict[str, int] = field(default_factory=dict)
    listed: Listed = field(default_factory=dict)
    doubts: list[Doubt] = field(default_factory=list)


@dataclass(eq=False)
class _Upload:
    """The files that one student had on the platform at one time. `saved` is when they were last downloaded."""

    key: str
    names: list[str]
    saved: float = -math.inf
    is_current: bool = False
    times: set[datetime] = field(default_factory=set)


def _canvas_file_number(origin: Origin) -> int:
    """Return 678 for a name that begins with "annaek_12345_678_"."""
    return int(origin.prefix.split("_")[-2])


class TimelineMaker:
    """Works out the timeline of one class. `ignored` are the hand-ins that take no part."""

    def __init__(self, hand_ins: Mapping[str, Entry], rules: Rules, ignored: Collection[str]) -> None:
        self._hand_ins = hand_ins
        self._rules = rules
        self._ignored = ignored
        self._downloads = {attempt.name: attempt.downloads for attempt in rules.attempts.attempts}
        self._zone = rules.deadline.zone if rules.deadline else CourseZone()
        self._timeline = Timeline()
        self._first_listed = math.inf  # the earliest time in today's worksheet

    def make(self, sources: Mapping[str, Origin], matches: Mapping[str, Match], roster: Roster) -> Timeline:
        """Return the timeline."""
        by_student = defaultdict(list)
        for name, origin in sources.items():
            by_student[origin.platform, origin.student].append(name)
            self._timeline.order[name] = origin.time.timestamp() if origin.time else 0
        listed = roster.times() if self._downloads else {}
        self._first_listed = min(map(self._zone.timestamp, listed.values()), default=math.inf)
        for (platform, student), names in by_student.items():
            if platform == "canvas":
                self._order_by_number(names, sources)
            elif platform == "moodle" and not self._downloads.keys().isdisjoint(names):
                rows = sorted({row for name in names if matches[name].clear for row in matches[name].rows})
                time = next((listed[row] for row in rows if row in listed), None)
                uploads = self._with_listed_times(student, names, time)
                self._settle_times(uploads, rows, visible(sources[names[0]].names[0], 120))
        return self._timeline

    def _uploads(self, names: Sequence[str]) -> list[_Upload]:
        kept = self._rules.attempts
        by_download = defaultdict(list)
        for name in names:
            for code in self._downloads.get(name, [_NO_DOWNLOAD]):
                by_download[code].append(name)
        uploads: dict[str, _Upload] = {}
        for code, together in by_download.items():
            key = code_for(sorted(fingerprint_of(self._hand_ins[name]) for name in together))
            upload = uploads.setdefault(key, _Upload(key, []))
            upload.names = sorted({*upload.names, *together})
            if code in kept.downloads:
                upload.saved = max(upload.saved, kept.downloads[code].saved)
                upload.is_current |= code == kept.last
        return sorted(uploads.values(), key=lambda upload: (upload.saved, upload.key))

    def _order_by_number(self, names: Sequence[str], sources: Mapping[str, Origin]) -> None:
        for upload in self._uploads(names):
            number = max(_canvas_file_number(sources[name]) for name in upload.names)
            for name in upload.names:
                self._timeline.order[name] = max(self._timeline.order[name], number)

    def _with_listed_times(self, student: str, names: Sequence[str], time: datetime | None) -> list[_Upload]:
        """Return the uploads that take part, with every time that a worksheet has had beside them."""
        uploads = self._uploads(names)
        stored = self._rules.history.listed.get(student, {})
        for upload in uploads:
            upload.times = set(map(datetime.fromisoformat, stored.get(upload.key, ())))
            if not stored:
                upload.times.update(self._times_of_earlier_edition(upload))
        if time:
            newest = max(uploads, key=lambda upload: (upload.is_current, upload.saved))
            newest.times.add(time)
        seen = {upload.key: sorted(time.isoformat(" ") for time in upload.times) for upload in uploads}
        self._timeline.listed[student] = stored | seen
        self._timeline.uploads |= {name: len(upload.times) for upload in uploads for name in upload.names}
        return [upload for upload in uploads if not all(name in self._ignored for name in upload.names)]

    def _times_of_earlier_edition(self, upload: _Upload) -> Iterator[datetime]:
        """Yield the times from before `History.listed`, when one was noted for each file."""
        for name in upload.names:
            match self._rules.history.files.get(name):
                case [digest, time] if digest == fingerprint_of(self._hand_ins[name]):
                    yield datetime.fromisoformat(time)

    def _settle_times(self, uploads: Sequence[_Upload], rows: Sequence[int], student: str) -> None:
        times = {time for upload in uploads for time in upload.times}
        self._drop_false_times(uploads)
        if times and not any(max(times) in upload.times for upload in uploads):
            detail = (
                f"{student}: Moodle lists an upload at {max(times):%Y-%m-%d %H:%M}, but the zip is older than that."
            )
            self._timeline.doubts.append(Doubt("download", tuple(rows), detail))
        taken: set[datetime] = set()
        are_all_timed = all(upload.times for upload in uploads)
        for place, upload in enumerate(uploads):
            is_answered = not all(is_blank(self._hand_ins[name]) for name in upload.names)
            if is_answered and (shared := upload.times & taken):
                detail = (
                    f"{student}: the file has changed, but its submission time is still {max(shared):%Y-%m-%d %H:%M}; "
                    "unless you changed it yourself, download the worksheet and the hand-ins again."
                )
                self._timeline.doubts.append(Doubt("attempt", tuple(rows), detail))
            taken |= upload.times
            # Moodle's times are in minutes, so the order of the downloads can break a tie.
            order = self._zone.timestamp(max(upload.times)) + place / 1000 if are_all_timed else place + 1
            for name in upload.names:
                self._timeline.order[name] = max(self._timeline.order[name], order)
                known = filter(None, [self._timeline.times.get(name), *upload.times])
                self._timeline.times[name] = min(known, default=None)

    def _drop_false_times(self, uploads: Sequence[_Upload]) -> None:
        """A time cannot be later than the zip, and one that is seen twice goes to the upload that has no other."""
        seen = Counter(time for upload in uploads for time in upload.times)
        for upload in (upload for upload in uploads if upload.saved > -math.inf):
            in_question = [time for time in upload.times if seen[time] > 1 or time > min(upload.times)]
            if upload.saved >= self._first_listed:  # otherwise, the zip's own date is hard to believe
                in_question = list(upload.times)
            upload.times -= {time for time in in_question if self._zone.timestamp(time) > upload.saved}
        seen = Counter(time for upload in uploads for time in upload.times)
        with_own = [upload for upload in uploads if any(seen[time] == 1 for time in upload.times)]
        needed = {time for upload in uploads if upload not in with_own for time in upload.times}
        for upload in with_own:
            upload.times -= needed

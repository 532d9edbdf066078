"""Leases and tokens on four lanes: who believes that the lock is theirs, and what the storage does with each write."""

from __future__ import annotations

from collections.abc import Iterator
from typing import NamedTuple

from dslab.view.charts.drawing import SMALL, Caption, Chip, Drawing, Grip, Playhead, during
from dslab.view.charts.marks import HATCH, arrow, client, lane, line, note, server, text_width, ticket
from dslab.view.charts.scales import Scale, duration, x_axis
from dslab.view.svg import DANGER, INK, INK2, LINE, MARK, PAPER, WASH2, label, rect, term_fill

from .claims import LOCK, STORE, Arrival, Leased

LANES = {"c1": ("c1", "writer"), LOCK: ("L", "lock service"), "c2": ("c2", "writer"), STORE: ("S", "storage")}
CELL, HIGH = 46, 24      # px of a write
LIST = 164               # px of the list of writes, where it stands beside the lanes


class Layout(NamedTuple):
    """Where things stand. Nothing later than `known` is drawn; with `down`, time runs down."""

    time: Scale
    across: dict[str, float]
    down: bool
    known: float

    def point(self, ms: float, node: str, aside: float = 0) -> tuple[float, float]:
        """x and y of a moment on a lane."""
        along, across = self.time(min(ms, self.known)), self.across[node] + aside
        return (across, along) if self.down else (along, across)

    def bar(self, start: float, end: float, node: str, thick: float, fill: str) -> str:
        """A stretch of time on a lane."""
        (x1, y1), (x2, y2) = self.point(start, node, -thick / 2), self.point(end, node, thick / 2)
        return rect(x1, y1, x2 - x1, y2 - y1, fill)


def draw_leases(run: Leased, width: float, asking: bool) -> Drawing:
    """Draws a run of two writers. While `asking`, it ends just before c1 wakes up. The slider "pause" gets a grip."""
    until, down, beside = run.trace.until_us / 1000, width < SMALL, width >= 760
    known = min((end - 100 for _, _, end in run.pauses), default=0) if asking else until
    if down:
        place = Layout(Scale(0, until, 64, 404), {node: 62 + i * (width - 98) / 3 for i, node in enumerate(LANES)},
                       True, known)
    else:
        place = Layout(Scale(0, until, 150, width - 24 - LIST * beside),
                       {node: 58 + 58 * i for i, node in enumerate(LANES)}, False, known)
    writes = [write for write in run.writes if write.at <= known]
    marks = [*(() if asking else _overlaps(run, place)), *_lanes(run, place, until), *_claims(run, place),
             *_arrows(run, place), *_labels(run, place), *_cells(writes, place)]
    height = 420 if down else 288
    if beside:
        marks += [line(width - LIST, 0, width - LIST, height, LINE), *_list(run, writes, width - LIST + 14, 28, 0, 34)]
    else:
        marks += [line(0, height, width, height, LINE),
                  *_list(run, writes, 16, height + 22, *((0, 30) if down else (170, 0)))]
        height += 128 if down else 68
    captions = [caption for caption in _captions(run) if caption.at <= known]
    grips = [Grip("pause", *place.point(end, node), Scale(0, 1_000, place.time(start), place.time(start + 1_000)),
                  axis="y" if down else "x") for node, start, end in run.pauses if not asking]
    table = [("time", "writer", "token", "value", "outcome"),
             *((duration(w.at), w.writer, str(w.ticket), w.value, _fates(run, w, writes)[-1][1]) for w in writes)]
    playhead = Playhead(place.time, 42, width - 8, down=True) if down else Playhead(place.time, 6, 264)
    return Drawing(height, marks, captions, _words(run, captions, asking), table, until, known,
                   [caption.at for caption in captions], [playhead], grips, seconds=14)


def _lanes(run: Leased, place: Layout, until: float) -> Iterator[str]:
    start, end = place.time(0), place.time(until)
    for node, (name, role) in LANES.items():
        at, rate = place.across[node], run.rates.get(node)
        if place.down:
            yield (client(at, 22, name) if role == "writer" else server(at, 22, name, r=14))
            yield note(at, 52, role, INK2, anchor="middle") + line(at, start, at, end, MARK)
        else:
            yield lane(at, start, end, name, role, f"clock at {rate:.0%}" if rate else "", role == "writer")
    if place.down:
        yield from (note(36, place.time(ms) + 4, duration(ms), INK2, anchor="end") for ms in place.time.ticks() if ms)
    else:
        yield x_axis(place.time, 278)


def _overlaps(run: Leased, place: Layout) -> Iterator[str]:
    for start, end in run.overlaps():
        (x1, y1), (x2, y2) = place.point(start, "c1", -16 if place.down else -32), place.point(end, "c2", 16)
        yield rect(x1, y1, x2 - x1, y2 - y1, WASH2, "", rx=0)
        if not place.down:
            yield note((x1 + x2) / 2, y1 - 6, "both think they hold it", bold=True, anchor="middle")


def _claims(run: Leased, place: Layout) -> Iterator[str]:
    for claim in run.claims:
        if claim.start <= place.known:
            yield place.bar(claim.start, claim.end, claim.node, 6 if place.down else 8, term_fill(claim.ticket)[0])
    for node, start, end in run.pauses:
        yield place.bar(start, end, node, 12, PAPER) + place.bar(start, end, node, 12, HATCH)


def _arrows(run: Leased, place: Layout) -> Iterator[str]:
    """Messages, without the replies to accepted writes."""
    for m in run.trace.messages:
        if m.due_us / 1000 <= place.known and not m.fields.get("accepted"):
            way = 1 if place.across[m.target] > place.across[m.source] else -1
            cell = (CELL if place.down else HIGH) / 2 + 1
            start = place.point(m.sent_us / 1000, m.source, way * (cell if m.type == "Outcome" else 4))
            end = place.point(m.due_us / 1000, m.target, -way * {"Write": cell, "Announce": 2}.get(m.type, 11))
            yield arrow(*start, *end, INK if m.type == "Write" else INK2, "4 3" * (m.type in ("Announce", "Seen")))


def _labels(run: Leased, place: Layout) -> Iterator[str]:
    for claim in run.claims:
        if claim.due <= min(claim.end, place.known):
            yield line(*place.point(claim.due, claim.node, -9), *place.point(claim.due, claim.node, 17), INK, 2)
            if claim.ticket == run.claims[0].ticket and not place.down:
                x, y = place.point(claim.due, claim.node, 24)
                words = "time is up by its clock" if claim.node == LOCK else "time to stop by its clock"
                if x - text_width(words) < place.time(0):
                    words = words.removesuffix(" by its clock")
                yield note(x - 6, y, words, INK2, anchor="end", halo=True)
        if claim.start <= place.known:
            yield ticket(*place.point(claim.start, claim.node), claim.ticket)
    for node, start, end in run.pauses:
        x, y = place.point(start, node, 12 if place.down else -13)
        yield note(x, y + 12 * place.down, "paused" if place.down else f"paused for {duration(end - start)}", INK2)


def _cell(x: float, y: float, write: Arrival) -> str:
    """A write around x, y: its token and its value."""
    left, top, (fill, ink) = x - CELL / 2, y - HIGH / 2, term_fill(write.ticket)
    return (rect(left, top, CELL, HIGH, PAPER, "") + rect(left, top, CELL / 2, HIGH, fill, "")
            + rect(left, top, CELL, HIGH, "none", INK, "" if write.stored else "3 2")
            + label(x - CELL / 4, y, write.ticket, 12, ink) + note(x + CELL / 4, y + 4, write.value, anchor="middle")
            + ("" if write.stored else line(x + 1, top + HIGH - 1, left + CELL - 1, top + 1, INK2)))


def _cells(writes: list[Arrival], place: Layout) -> Iterator[str]:
    along, across = [place.time(write.at) for write in writes], place.across[STORE]
    for i in range(1, len(along)):               # two that would overlap move apart
        shift = max(0, along[i - 1] + (HIGH if place.down else CELL) + 2 - along[i]) / 2
        along[i - 1], along[i] = along[i - 1] - shift, along[i] + shift
    for write, at in zip(writes, along):
        yield during(write.at, None, _cell(across, at, write) if place.down else _cell(at, across, write))


def _fates(run: Leased, write: Arrival, known: list[Arrival]) -> list[tuple[float, str]]:
    """What has become of a write, from which time on."""
    fates = [(write.at, "refused" if not write.stored else "stored late" if write.late else "stored")]
    if (later := run.replacing(write)) and later in known and not write.late:
        fates.append((later.at, "lost" if run.wiped_by(later) else "replaced"))
    return fates


def _list(run: Leased, writes: list[Arrival], x: float, y: float, dx: float, dy: float) -> Iterator[str]:
    yield note(x, y, "The writes, in order", bold=True)
    for i, write in enumerate(writes):
        left, middle, fates = x + i * dx, y + 24 + i * dy, _fates(run, write, writes)
        yield during(write.at, None, _cell(left + CELL / 2, middle, write))
        for (start, fate), end in zip(fates, [*(at for at, _ in fates[1:]), None]):
            bad = fate in ("lost", "stored late")
            yield during(start, end, note(left + CELL + 10, middle + 4, fate, DANGER if bad else INK, bad),
                         line(left - 3, middle, left + CELL + 3, middle, DANGER, 1.5) * (fate == "lost"))


def _tell_write(run: Leased, write: Arrival) -> tuple[str, str]:
    mine, seen = f"{{term:{write.ticket}}}", f"{{term:{write.seen}}}"
    if not write.stored:
        return (f"The storage refuses {write.writer}'s write", f"The write has token {mine}, and the storage has seen "
                f"{seen if write.seen > write.ticket else 'no newer one'}.")
    if lost := run.wiped_by(write):
        return (f"{write.writer}'s “{write.value}” replaces {lost.writer}'s “{lost.value}”",
                f"A write with token {mine} has silently overwritten one with token {{term:{lost.ticket}}}.")
    headline = f"The storage accepts {write.writer}'s “{write.value}”"
    if not write.late:
        return headline, f"{write.writer} holds the lock with token {mine}."
    return headline, (f"Lease {mine} has ended, " + (f"and the storage has seen {seen}."
                      if write.seen > write.ticket else "but no newer token has arrived."))


def _captions(run: Leased) -> list[Caption]:
    told = [(0.0, "c1 requests the lock", "Each lease comes with a number, its fencing token.")]
    told += [(claim.start, f"{claim.holder} is granted the lock", "The previous lease has ended. " * bool(i)
              + f"The token is {{term:{claim.ticket}}}.") for i, claim in enumerate(run.claims) if claim.node == LOCK]
    for node, start, end in run.pauses:
        told += [(start, f"{node} pauses", "It has just checked its lease before the next write."),
                 (end, f"{node} wakes up", "It continues where it left off and sends its write.")]
    told += [(m.due_us / 1000, f"The storage sees token {{term:{m.fields['ticket']}}}",
              "The old lease ends when the lock service receives the storage's reply.")
             for m in run.trace.messages if m.type == "Announce"]
    told += [(write.at, *_tell_write(run, write)) for write in run.writes]
    last = max((write.at for write in run.writes), default=0)
    told = sorted((one for one in told if one[0] <= last), key=lambda one: one[0])
    odd = [write for write in run.writes if write.late or not write.stored]
    if odd and odd[-1].at < last:                # the run ends with the write that matters, not with the last one
        did = "stored late" if odd[-1].stored else "refused"
        told.append((last + 1_000, f"{odd[-1].writer}'s “{odd[-1].value}” was {did} at {duration(odd[-1].at)}",
                     _tell_write(run, odd[-1])[1].replace(" has ", " had ")))
    return [Caption(headline, reason, at, _chips(run, at)) for at, headline, reason in told]


def _chips(run: Leased, now: float) -> list[Chip]:
    stored = [write for write in run.writes if write.stored and write.at <= now]
    return [Chip("No lost write", holds=not any(map(run.wiped_by, stored))),
            Chip("No late write", holds=not any(write.late for write in stored))]


def _words(run: Leased, captions: list[Caption], asking: bool) -> str:
    last = max((write.at for write in run.writes), default=0)
    said = [f"{node}'s clock runs at {rate:.0%} of the true speed." for node, rate in run.rates.items()]
    said += [f"{duration(one.at)}: {one.headline.replace('{term:', '').replace('}', '')}."
             for one in captions[1:] if one.at <= last]
    said += [f"From {duration(start)} to {duration(end)}, both writers believe that they hold the lock."
             for start, end in run.overlaps() if not asking]
    return " ".join(said)

"""Puts the parts of the cluster's chart together, with one picture for each moment."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import pairwise

from dslab.view.charts.drawing import BACK_ROW, BACK_ROW_HEIGHT, Caption, Drawing, frames
from dslab.view.charts.marks import badge, client, line, note, server, text_width
from dslab.view.charts.scales import duration
from dslab.view.svg import DANGER, INK, INK2, LINE, PAPER, rect

from .moments import MARKS, Moment, Recording
from .rows import FAULTS, READERS, Layout, draw_row, pitch_for
from .words import captions, short, state_in_words

WIDE = 640  # px from which leader and readers stand beside a log
_PARTY, _STRIP, _WORK = 44, 52, 40
_NOT_BEGUN = Moment(0, "start", "", {}, dict.fromkeys(("b1", "b2", "b3"), "up"), {}, {}, {}, (), (), {})


def draw_cluster(recording: Recording, width: float, asking: bool) -> Drawing:
    """Draws a run. While `asking`, it knows nothing after the moment of the question."""
    if asking:
        asked = next((place for place, one in enumerate(recording.moments) if one.kind == "ask"), -1)
        known = recording.moments[:asked + 1]
        recording = recording._replace(moments=known, until=known[-1].at if known else 0,
                                       note=recording.note or "The clients are starting.")
    moments = recording.moments or (_NOT_BEGUN,)
    last, layouts = moments[-1], _layouts(moments, width)
    has_work = bool(last.shipped or last.database)
    if width == BACK_ROW and sum(one.height for one in layouts.values()) + _WORK * has_work + _STRIP > BACK_ROW_HEIGHT:
        layouts = _layouts(moments, width, low=True)
    bottom = max((one.top + one.height for one in layouts.values()), default=0)
    parties = bottom + _WORK * has_work
    in_two_rows = 32 + 130 + _PARTY * (len(last.brokers) + len(last.clients)) > width
    height = parties + _STRIP * (1 + (in_two_rows and bool(last.clients))) + 18
    # For the back row the strip is lower, and holds the name of the system too if that has room.
    lift = 7 * (width == BACK_ROW)
    if lift:
        free = width - 190 - _PARTY * (len(last.brokers) + len(last.clients))
        height -= 10 + 18 * (text_width(recording.system, 13) <= free)

    def picture(now: Moment) -> Iterator[str]:
        for name, one in now.partitions.items():
            yield from draw_row(now, one, layouts[name])
        if has_work:
            yield from _work(now, bool(last.database), bottom, width)
        yield from _parties(now, parties - lift, width, in_two_rows)

    is_real = recording.system.startswith("Kafka")
    edges = [*(one.top for one in layouts.values()), bottom, parties]
    marks = [*(line(0, y, width, y, LINE) for y in dict.fromkeys(edges) if y),
             *(line(width - READERS, one.top, width - READERS, one.top + one.height, LINE)
               for one in layouts.values() if one.wide and one.has_readers),
             note(width - 32, height - 9, recording.system, INK2 if is_real else INK, not is_real, "end"),
             frames((now.at, picture(now)) for now, later in zip(moments, [*moments[1:], None])
                    if not later or later.at > now.at)]
    if not recording.moments:
        return Drawing(height, marks, [Caption("Three brokers", recording.note)], recording.note)
    said, until = captions(recording), recording.until
    news = [one for before, one in pairwise(said) if one[:2] != before[:2] or one.chips == before.chips]
    table = [("time", "what happened"), *((duration(one.at), f"{one.headline}. {one.reason}") for one in news)]
    return Drawing(height, marks, said, f"{recording.system}. {state_in_words(last)}", table, until,
                   until if asking else None, [one.at for one in said], seconds=max(4, until / 1000, len(said) / 2))


def _layouts(moments: tuple[Moment, ...], width: float, low: bool = False) -> dict[str, Layout]:
    """The partitions of a topic have cells of one size, and all of them or none has room for readers."""
    labels: dict[str, dict[str, None]] = {}
    followers: dict[str, int] = {}
    read = {name.rpartition(" ")[0] for now in moments if now.kind == "assign" and now.node in now.clients
            for name in now.clients[now.node].partitions}
    for now in moments:
        if one := now.partitions.get(now.node):
            labels.setdefault(one.name.rpartition(" ")[0], {}).update(
                dict.fromkeys(each.state if each.state in MARKS else each.label for each in one.entries))
            followers[one.name] = max(followers.get(one.name, 0), len(one.copies) - bool(one.leader))
    layouts, top = {}, 0.0
    for name in sorted(followers, key=lambda name: list(labels).index(name.rpartition(" ")[0])):
        topic = name.rpartition(" ")[0]
        is_low = low and all(len(now.readers(now.partitions[name])) < 2 for now in moments if name in now.partitions)
        layouts[name] = Layout(top, width, width >= WIDE, pitch_for(labels[topic]), followers[name], topic in read,
                               is_low)
        top += layouts[name].height
    return layouts


def _work(now: Moment, is_database: bool, top: float, width: float) -> Iterator[str]:
    """What has been done outside Kafka. Of a database, the entries whose name is one word come first."""
    yield note(16, top + 25, "Database" if is_database else "Shipped", bold=True)
    entries = sorted(now.database.items(), key=lambda entry: (not entry[0].isalpha(), entry[0]))
    boxes = [(f"{short(name, 16)} = {value}", False) for name, value in entries]
    for at, place in enumerate(now.shipped):
        again = place in now.shipped[:at]
        boxes.append((short(now.label(place), 10) + " again" * again, again))
    x = 88.0
    for words, again in boxes:
        if x + (size := text_width(words) + 16) > width - 24:
            yield note(x, top + 25, "…")
            return
        yield (rect(x, top + 9, size, 23, PAPER, DANGER if again else INK, rx=11)
               + note(x + size / 2, top + 25, words, bold=again, anchor="middle"))
        x += size + 6


def _parties(now: Moment, top: float, width: float, in_two_rows: bool) -> Iterator[str]:
    y = top + 28
    yield note(16, y + 4, "Brokers", bold=True)
    for place, (name, state) in enumerate(now.brokers.items()):
        yield server(94 + _PARTY * place, y, short(name, 3), 15, FAULTS.get(state, ""))
    left, y = (16, y + _STRIP - 6) if in_two_rows else (100 + _PARTY * len(now.brokers), y)
    yield note(left, y + 4, "Clients", bold=True) * bool(now.clients)
    step = min(_PARTY, (width - left - 84) / max(1, len(now.clients)))
    for place, one in enumerate(now.clients.values()):
        x = left + 76 + step * place
        yield client(x, y, short(one.name, 3)) + (badge(x + 14, y + 12, "crashed") if one.status == "crashed" else "")

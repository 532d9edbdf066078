"""Two stores under one partition: the three cities, and for each store what became of every request."""

from __future__ import annotations

import math

from dslab.protocols.shop.record import FRESH, MISSING, OLD, WRONG, Compared, Cut, Outcome, Store
from dslab.sim.wording import count, listed
from dslab.view.charts.drawing import BACK_ROW, SMALL, Caption, Chip, Drawing, Grip, Playhead, during, frames
from dslab.view.charts.marks import HATCH_DANGER, client, cross, curve, line, note, pip, server, text_width
from dslab.view.charts.scales import Scale, duration, x_axis
from dslab.view.svg import DANGER, INK2, LINE, MARK, WASH2, circle, n, path, rect

PIPS = {FRESH: "filled", OLD: "hatched", MISSING: "crossed"}
ROW, CURVES = 17, 24        # heights of a client's row and of a store's curves
LATE = 50                   # ms before the end of the partition; the chart opens there
Point = tuple[float, float]


def draw_cut(compared: Compared, width: float, asking: bool) -> Drawing:
    """The chart. Its grips move the sliders "begin" and "end"."""
    cut, left = compared.cut, 0 if width < SMALL else max(200, 0.3 * width)
    t = Scale(0, compared.until, left + 44, width - 14)
    top, block = 10 if left else 32, 96 if asking else 142
    close = width == BACK_ROW and not asking
    top, block, pitch = (0, 130, 14) if close else (top, block, ROW)
    bottom = top + 18 + 2 * block - 4 * close
    height, marks, grips = bottom + 46 - 4 * close, [], []
    if left:
        marks += [*_cities(compared, left, height), line(left, 0, left, height, LINE)]
    else:
        marks.append(frames((at, [note(12, 18, f"Raft has elected {name}.", INK2)]) for at, name in _leaders(compared)))
    if cut:
        marks += [rect(t(cut.begin), top, t(cut.end) - t(cut.begin), bottom - top, WASH2, "", rx=0),
                  note(t((cut.begin + cut.end) / 2), top + 14, f"{cut.server} cut off" if left else cut.server, INK2,
                       anchor="middle")]
        grips = [Grip("begin", t(cut.begin), top + 10, t), Grip("end", t(cut.end), top + 10, t)]
    playheads = []
    for place, store in enumerate(compared.stores):
        y = top + 36 - 4 * close + place * block
        under = y + 19 + 3 * pitch
        rows = [[one for one in store.outcomes if one.client == name] for name in compared.homes]
        marks += [note(left + 12, y, f"{store.name} {'' if asking else store.rule}".strip(), bold=True, size=13),
                  *_rows(rows, t, y + 19, pitch, asking)]
        if not asking:
            marks += [*_curves(rows, t, under), *_totals(store, left + 12, under + 46)]
        playheads.append(Playhead(t, y + 8, under + (-8 if asking else 30)))
    marks += [x_axis(t, bottom + 14), *_legend(compared, left + 18, height - 13 + 3 * close, asking)]
    if asking:
        return Drawing(height, marks, _captions(compared)[:1], "Three clients send the same requests to two stores.",
                       until=compared.until, playheads=playheads)
    return Drawing(height, marks, _captions(compared), _words(compared), _table(compared), until=compared.until,
                   at=cut.end - LATE if cut else None, playheads=playheads, grips=grips,
                   stops=sorted({one.ended for one in compared.stores[0].outcomes}))


# ---- the cities

def _leaders(compared: Compared) -> list[tuple[float, str]]:
    (_, first), *later = compared.stores[0].elected
    return [(0, first), *later]


def _cities(compared: Compared, width: float, height: float) -> list[str]:
    x, y, across, down = width / 2 - 14, height / 2, min(0.2 * width, 80), 0.22 * height
    spots = dict(zip(compared.homes.values(), [(x - across, y - down), (x + across, y), (x - across, y + down)]))
    cut = compared.cut
    marks: list[str] = []
    for a, b in ((a, b) for a in spots for b in spots if a < b):
        link = line(*spots[a], *spots[b], MARK)
        if cut and cut.server in (a, b):
            link = frames([(0, [link]), (cut.begin, [line(*spots[a], *spots[b], MARK, dash="2 4")]), (cut.end, [link])])
        marks.append(link)
    if cut:
        (x0, y0), others = spots[cut.server], [spot for name, spot in spots.items() if name != cut.server]
        marks.append(during(cut.begin, cut.end, _wall(*(((x0 + x1) / 2, (y0 + y1) / 2) for x1, y1 in others))))
    for (name, home), (dx, dy) in zip(compared.homes.items(), [(0, -46), (46, 0), (0, 46)]):
        x0, y0 = spots[home]
        marks += [line(x0, y0, x0 + dx, y0 + dy, MARK), client(x0 + dx, y0 + dy, name), server(x0, y0, home)]
    labels = {name: note(x0 + dx, y0 + dy, "Raft's leader", INK2)
              for (name, (x0, y0)), (dx, dy) in zip(spots.items(), [(21, -8), (-10, 34), (21, 16)])}
    return [*marks, frames([(at, [labels[name]]) for at, name in _leaders(compared)])]


def _wall(a: Point, b: Point) -> str:
    """A hatched band through two points, and a little beyond them."""
    dx, dy = (b[0] - a[0]) / math.dist(a, b), (b[1] - a[1]) / math.dist(a, b)
    corners = [f"{n(x + along * dx - aside * dy)} {n(y + along * dy + aside * dx)}"
               for (x, y), along, aside in ((a, -20, 5), (b, 20, 5), (b, 20, -5), (a, -20, -5))]
    return path(f"M{'L'.join(corners)}Z", DANGER, fill=HATCH_DANGER)


# ---- the requests

def _mark(x: float, y: float, kind: str, size: float = 1) -> str:
    shape = pip(0, 0, PIPS[kind]) if kind in PIPS else cross(0, 0) if kind == WRONG else circle(0, 0, 2.5, MARK, "")
    return f'<g transform="translate({n(x)} {n(y)}) scale({n(size)})">{shape}</g>'


def _rows(rows: list[list[Outcome]], t: Scale, top: float, pitch: float, asking: bool) -> list[str]:
    marks = []
    for place, row in enumerate(rows):
        y, size = top + place * pitch, min(1, (t(row[1].sent) - t(row[0].sent)) / 15)
        marks += [note(t(0) - 6, y + 4, row[0].client, anchor="end"), line(t(0), y, t.end, y, LINE)]
        for one in row:
            waits = _mark(t(one.sent), y, "", size)
            marks += [waits] if asking else [during(0, one.ended, waits),
                                             during(one.ended, None, _mark(t(one.sent), y, one.kind, size))]
    return marks


def _score(outcomes: list[Outcome]) -> tuple[int, int]:
    """How many were answered, and how many of the answers were up to date."""
    return sum(one.kind != MISSING for one in outcomes), sum(one.kind == FRESH for one in outcomes)


def _curves(rows: list[list[Outcome]], t: Scale, top: float) -> list[str]:
    """One point for each round, in which every client sends one request."""
    share, answers, fresh = Scale(0, 1, top + CURVES, top), [], []
    for requests in zip(*rows):
        x, (answered, good) = t(max(one.sent for one in requests)), _score(list(requests))
        answers.append((x, share(answered / len(requests))))
        if answered:
            fresh.append((x, share(good / answered)))
    axis = [note(t(0) - 6, y + 4, word, INK2, anchor="end") + line(t(0), y, t.end, y, LINE)
            for y, word in ((share(1), "all"), (share(0), "none"))]
    return [*axis, *([curve(fresh, "double")] if fresh else []), curve(answers)]


def _totals(store: Store, x: float, y: float) -> list[str]:
    pages = []
    for at in sorted({0, *(one.ended for one in store.outcomes)}):
        ended = [one for one in store.outcomes if one.ended <= at]
        answered, good = _score(ended)
        pages.append((at, [note(x + 22, y, f"{answered} of {len(ended)} answered"),
                           note(x + 172, y, f"{good} up to date")]))
    return [curve([(x, y - 4), (x + 16, y - 4)]), curve([(x + 150, y - 4), (x + 164, y - 4)], "double"), frames(pages)]


def _kinds(compared: Compared) -> list[str]:
    return [*PIPS, *{one.kind for store in compared.stores for one in store.outcomes} - set(PIPS)]


def _legend(compared: Compared, x: float, y: float, asking: bool) -> list[str]:
    marks = []
    for kind in ["a request"] if asking else _kinds(compared):
        marks += [_mark(x, y, kind), note(x + 10, y + 4, kind, INK2)]
        x += text_width(kind) + 26
    return marks


# ---- the words

def _summary(compared: Compared, at: float) -> str:
    return " ".join(_told([one for one in store.outcomes if one.ended <= at], store.name) for store in compared.stores)


def _told(outcomes: list[Outcome], name: str) -> str:
    parts = [f"{number} {word}" for kind, word in ((MISSING, "unanswered"), (OLD, "stale"), (WRONG, "wrong"))
             if (number := sum(one.kind == kind for one in outcomes))]
    return f"{name}: {listed(parts) if parts else 'all up to date'}."


def _captions(compared: Compared) -> list[Caption]:
    cut, (first, second) = compared.cut, compared.stores
    done = max(one.ended for store in compared.stores for one in store.outcomes)
    start = Caption("No link is cut", f"Both stores receive the same {len(first.outcomes)} requests.")
    if cut:
        return sorted([start, *_story(compared, cut, done)], key=lambda caption: caption.at)
    if any(one.kind != FRESH for one in (*first.outcomes, *second.outcomes)):
        return [start, Caption("No link was cut", _summary(compared, done), done)]
    a, b = (round(math.fsum(one.ended - one.sent for one in store.outcomes) / len(store.outcomes))
            for store in compared.stores)
    return [start, Caption("Without a partition, both answer every request",
                           f"{first.name} takes {a} ms on average, and {second.name.lower()} takes {b} ms.", done)]


def _story(compared: Compared, cut: Cut, done: float) -> list[Caption]:
    store = compared.stores[0]
    alone = next(name for name, home in compared.homes.items() if home == cut.server)
    missed = [one for one in store.outcomes if one.kind == MISSING and one.client != alone
              and cut.begin <= one.ended <= cut.end - LATE]
    led = [name for at, name in store.elected if at <= cut.begin][-1]
    told = [(cut.begin, f"{cut.server} and {alone} are cut off", "The other two servers have lost their Raft leader."
             if led == cut.server else f"Raft's leader, {led}, can still reach a majority."),
            (cut.end, "The network heals", f"{cut.server} can now catch up on what it missed.")]
    told += [(at, f"Raft elects {name}", f"The larger side had no leader for {duration(round(at - cut.begin))}."
              if at < cut.end else f"{cut.server} rejoined with a higher term, which forced an election.")
             for at, name in store.elected[1:]]
    told += [(one.ended, f"{one.client} on the larger side gets no answer",
              "It sent its request while that side had no leader."
              if led == cut.server and one.sent < store.elected[1][0] else "Its server could reach a majority.")
             for one in missed]
    for at, are in ((cut.end - LATE, "are"), (done, "were")):
        told.append((at, f"{count(len(missed), 'request')} unanswered on the larger side too" if missed else
                     f"{cut.server} and {alone} {are} cut off", _summary(compared, at)))
    return [Caption(headline, reason, at, [Chip("Larger side served during the partition",
                                                holds=all(at < one.ended for one in missed))])
            for at, headline, reason in told]


def _words(compared: Compared) -> str:
    cut = compared.cut
    told = [f"{cut.server} is cut off from {duration(cut.begin)} to {duration(cut.end)}." if cut else "No link is cut."]
    for store in compared.stores:
        answered, good = _score(store.outcomes)
        told.append(f"{store.name} answers {answered} of {len(store.outcomes)} requests, {good} of them with "
                    "up-to-date results.")
    return " ".join(told)


def _table(compared: Compared) -> list[tuple[str, ...]]:
    rows = [(duration(same[0].sent), same[0].client, same[0].command, *map(_cell, same))
            for same in zip(*(store.outcomes for store in compared.stores))]
    return [("Time", "Client", "Request", *(store.name for store in compared.stores)), *rows]


def _cell(one: Outcome) -> str:
    return MISSING if one.kind == MISSING else f"{one.result!s:.40} ({one.kind})"

"""A spelling of a time gives the intended moment, or a refusal that names its cause."""

import random
from datetime import datetime, timedelta
from pathlib import Path
from zoneinfo import ZoneInfo

import pytest

from dslab.marks.platforms.times import read_deadline, read_time
from tests.marks.saved_rules import dslab as main
from tests.marks.test_moodle import report

DATES = [
    "%Y-%m-%d",
    "%Y/%m/%d",
    "%d/%m/%Y",
    "%m/%d/%Y",
    "%d-%m-%Y",
    "%d.%m.%Y",
    "{day}.{month}.%Y",
    "{day}. {month}. %Y",
    "{day} %B %Y",
    "%B {day}, %Y",
    "{day} %b %Y",
    "%d-%b-%Y",
    "{day}th of %B %Y",
]
WEEKDAYS = ["%A", "%a", "%A,", "%a."]
CLOCKS = [
    "%H:%M",
    "%H:%M:%S",
    "{hour}:%M %p",
    "{hour}:%M{half}m",
    "{hour}.%M {half}.m.",
    "%H.%M",
    "%Hh%M",
    "%H h %M",
    "%H:%M Uhr",
    "%H%M",
]
WHOLE_HOURS = ["{hour}{half}m", "{hour} %p", "%Hh", "%H Uhr"]
OFFSETS = {"Z": 0, "UTC": 0, "GMT": 0, "utc": 0, "+02:00": 2, "-05:00": -5, "+0530": 5.5, "-0800": -8, "UTC+2": 2}
OFFSETS |= {"GMT-4": -4, "CET": 1, "(CEST)": 2, "EST": -5, "est": -5, "PDT": -7, "JST": 9}
NAMES = ["Europe/Berlin", "(America/New_York)", "asia/tokyo"]
UNCLEAR_ZONES = ["AoE", "Eastern", "Berlin time", "Berlin", "XYZT", "Europe/Berln"]


def clock_of(time, rng):
    whole = WHOLE_HOURS + ["noon", "12 noon", "midday"] * (time.hour == 12)
    return rng.choice(CLOCKS + whole * (time.minute == 0))


def spelling(rng):
    """Return a text with its parts in any order, the moment on its clock, and its zone as written."""
    day = datetime(2026, 1, 1) + timedelta(days=rng.randrange(730))
    time = day.replace(hour=rng.choice([12, rng.randrange(24)]), minute=rng.choice([0, 0, 5, 30, 59]))
    parts = [rng.choice(["", "", "on "]) + rng.choice(DATES)]
    if rng.random() < 0.85:
        parts.append(rng.choice(["", "", "at ", "by "]) + clock_of(time, rng))
    else:
        time = day.replace(hour=23, minute=59)
    zone = rng.choice(["", rng.choice([*OFFSETS, *NAMES, *UNCLEAR_ZONES])])
    parts += filter(None, [zone, rng.choice(["", rng.choice(WEEKDAYS)])])
    rng.shuffle(parts)
    pattern = rng.choice(["", "", "", "due ", "Deadline: "]) + rng.choice([" ", " ", ", "]).join(parts)
    fields = {"day": time.day, "month": time.month, "hour": time.hour % 12 or 12, "half": "ap"[time.hour // 12]}
    return time.strftime(pattern).format(**fields), time, zone


def causes(text, time, zone):
    """Return what a refusal may blame: only the parts of this spelling that are unclear."""
    found = ["month first"] * (time.day <= 12)
    if zone in UNCLEAR_ZONES:
        found.append(zone.split()[0])
    if f"{time:%H%M}" in text:
        found += [f"{time:%H%M}", "time of day"]
    return found + ["noon in German"] * (time.hour == 0)


def is_intended(found, time, zone):
    if found.replace(tzinfo=None) != time or zone in UNCLEAR_ZONES:
        return False
    if zone in NAMES:
        return isinstance(found.tzinfo, ZoneInfo) and found.tzinfo.key.lower() == zone.strip("()").lower()
    return found.utcoffset() == (timedelta(hours=OFFSETS[zone]) if zone else None)


@pytest.mark.slow
def test_rearranged_parts_give_the_intended_moment_or_a_refusal_with_its_cause():
    rng, accepted = random.Random(1), 0
    for _ in range(500):
        text, time, zone = spelling(rng)
        try:
            found = read_time(text)
        except ValueError as error:
            assert any(cause in str(error) for cause in causes(text, time, zone)), (text, error)
        else:
            assert is_intended(found, time, zone), (text, found)
            assert not read_deadline(text).doubt, text
            accepted += 1
    assert accepted > 350, "refusing everything is not reading"


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("12:00 30/10/2026", "2026-10-30 12:00"),
        ("17:00 on 30.10.2026", "2026-10-30 17:00"),
        ("5:00 PM 10/30/2026", "2026-10-30 17:00"),
        ("2026-10-30 noon", "2026-10-30 12:00"),
        ("12 Uhr am 30.10.2026", "2026-10-30 12:00"),
        ("midnight on 30/10/2026", "2026-10-30 23:59"),
        ("end of day 30/10/2026", "2026-10-30 23:59"),
        ("Abgabe bis Fr. 30.10.2026", "2026-10-30 23:59"),
        ("Lab 3 due 30/10/2026", "2026-10-30 23:59"),
        ("Assignment 1 - 30/10/2026 17:00", "2026-10-30 17:00"),
        ("Week 3: 5pm 30/10/2026", "2026-10-30 17:00"),
        ("New deadline: 30/10/2026", "2026-10-30 23:59"),
        ("El 30/10/2026 17:00", "2026-10-30 17:00"),
        ("Christmas Eve, 24/12/2026", "2026-12-24 23:59"),
        ("pet, 30.10.2026", "2026-10-30 23:59"),
        ("5. 10. 2026 17:00", "2026-10-05 17:00"),
        ("2026-10-30+02:00", "2026-10-30 23:59+02:00"),
        ("30 octobre 2026 17:00 ET", "2026-10-30 17:00-05:00"),
        ("Fri, 30 Oct 2026 17:00:00 +0100 (CET)", "2026-10-30 17:00+01:00"),
    ],
)
def test_the_hour_and_the_zone_are_kept(text, expected):
    assert read_time(text).isoformat(" ", "minutes") == expected


@pytest.mark.parametrize(
    ("text", "cause"),
    [
        ("30 October 17:00", "four-digit year"),
        ("5/12/2026", "day or the month first"),
        ("2026-02-30 17:00", "day does not exist"),
        ("2026-10-30 25:00", '"25:00" is not understood'),
        ("2026-10-30 17:00-18:00", "more than one time of day"),
        ("morning of 30/10/2026", "time of day"),
        ("Friday at 17, 30/10/2026", "time of day"),
        ("New York 30/10/2026 17:00", '"New York" is not understood'),
        ("2026年10月30日 17点", "time of day"),
        ("12:00 am 30.10.2026", "noon in German"),
        ("AoE 30/10/2026", '"AoE", which is not the full name of a time zone'),
        ("2026-10-30 17:00 EST Europe/Berlin", "more than one time zone"),
    ],
)
def test_a_refusal_names_its_cause(text, cause):
    with pytest.raises(ValueError, match=cause):
        read_time(text)


@pytest.mark.parametrize(
    ("text", "words"),
    [
        ("night before 30/10/2026", "night before"),
        ("day after 30/10/2026", "day after"),
        ("before class 30/10/2026", "before class"),
        ("before 2026-10-30", "before"),
        ("pre 30/10/2026", "pre"),
        ("morgens 30.10.2026", "morgens"),
        ("UK 30/10/2026 17:00", "UK"),
        ("LA 10/30/2026 17:00", "LA"),
        ("NY 10/30/2026 17:00", "NY"),
        ("about 30 October 2026 17:00", "about"),
        ("< 30/10/2026", "<"),
    ],
)
def test_a_deadline_with_unknown_words_opens_with_a_doubt(text, words):
    deadline = read_deadline(text)
    assert f"{deadline.time:%F}" == "2026-10-30" and f'contains "{words}"' in deadline.doubt
    assert deadline.earliest < datetime(2026, 10, 29), "whoever hands in on the night before may be late"


@pytest.mark.parametrize(
    "text",
    [
        "2026-10-30T17:00:00Z",
        "Friday the 30th of October 2026 at 5 PM",
        "before 5pm 30/10/2026",
        "end of day 30/10/2026",
        "Lab 3 due 30/10/2026",
        "Abgabe bis Fr. 30.10.2026 um 17 Uhr",
        "viernes, 30 de octubre de 2026, 17:00",
        "pet, 30.10.2026",
        "30 aout 2026",
        "30 октября 2026 г., 17:00",
        "2026年10月30日 17:00",
    ],
)
def test_weekdays_months_and_known_labels_raise_no_doubt(text):
    assert read_deadline(text) == (read_time(text), "", read_time(text))


@pytest.mark.parametrize(("text", "earliest"), [("Wed 30 Oct 2026", 28), ("Sat 30 Oct 2026", 30)])
def test_a_wrong_weekday_may_mean_the_nearest_such_day(text, earliest):
    deadline = read_deadline(text)
    assert "is a Friday" in deadline.doubt and deadline.earliest == datetime(2026, 10, earliest, 23, 59)


@pytest.mark.parametrize("clock", ["5 p.m.", "5.00pm", "17 Uhr", "5 pm EST", "17:00 Europe/Berlin", "17:00+01:00"])
def test_an_extension_keeps_the_hour_from_a_column_of_its_own(clock, tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    report(Path("R"), {"ekanna_LATE_1_7_hw": 5}, 9)
    Path("class.csv").write_text("Student,ID,SIS Login ID,Section,W (5)\nAnna Ek,1,s1,A,\n")
    Path("later.csv").write_text(f"login,until,time\ns1,2026-11-02,{clock}\n")
    line = "gradebook R class.csv --column W --out F.csv --due 2026-10-30 --late-penalty 10 --extensions later.csv"
    main([*line.split(), "--time-zone", "Europe/Berlin"])
    assert "s1: due 2026-11-02 17:00" in "".join(capsys.readouterr())


def test_a_wrong_weekday_in_a_table_of_extensions_is_refused(tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    report(Path("R"), {"ekanna_LATE_1_7_hw": 5}, 9)
    Path("class.csv").write_text("Student,ID,SIS Login ID,Section,W (5)\nAnna Ek,1,s1,A,\n")
    Path("later.csv").write_text("login,until\ns1,Di 02.11.2026\n")
    line = "gradebook R class.csv --column W --out F.csv --late-penalty 10 --extensions later.csv"
    assert main([*line.split(), "--due", "Fri 30 Oct 2026"]) == 2
    assert 'says "Di", but 2026-11-02 is a Monday' in capsys.readouterr().err and not Path("F.csv").exists()

"""Reads a time as a platform or a spreadsheet writes it, in any language."""

from __future__ import annotations

import re
import unicodedata
from contextlib import suppress
from datetime import datetime, timedelta, tzinfo
from functools import cache, lru_cache, partial
from itertools import combinations
from typing import NamedTuple
from zoneinfo import ZoneInfo, available_timezones

from dslab.marks.platforms.headings import plain

_LONGEST = 80  # characters
_NUMBERS = re.compile(r"(?<!\d)(?<!\d:)(\d{1,2})([./-]| ) ?(\d{1,2})\2 ?(\d{4})(?!\d)")
_CLOCK = re.compile(r"\d:\d\d(?::\d\d)?")
_ZONE_NAME = re.compile(r"\(?\b([A-Za-z]+/[A-Za-z][\w/+-]*)\)?")
_ZONE = re.compile(
    r"(?i:UTC|GMT) ?[+-]\d\d?(?::?\d\d)?(?: \([A-Za-z ]+\))?"
    r"|(?:\+|(?:(?<!\S)|(?<=:\d\d)|(?<=[AaPp][Mm]))-)(?:0\d|1[0-4])(?::?[0-5]\d)?(?![\d./:-])"  # not a date's hyphen
    r"|\(?(?<![^\W\d])(?:[A-Z]{2,5}|Z|(?i:utc|gmt|[ecmp][sd]t|ces?t))(?![^\W\d])\)?"
)
# These write every time of day with a colon.
_REWORDINGS = (
    (r"(?<=\d) ?([ap])\. ?m\b\.?", r" \1m"),
    (r"\b(12([:.]00)? ?)?(noon|midday|mittags?|midi|mediod[ií]a|mezzogiorno)\b", "12:00"),
    (r"\b(12([:.]00)? ?)?midnight\b|(?<![\d:])24:00(:00)?", "23:59"),  # as a deadline, it ends its day
    (r"(?<![\d:])(?<!\d\.)(\d\d?)\.(\d\d)(?!\.?\d|\.? 20\d\d(?![/-]))", r"\1:\2"),  # but not 30.10 2026
    (r"(?<![\d:])(\d\d?) ?h(?: (?!\d\d(?:[./-]|th| \w+ 20\d\d(?![/-]))))?(\d\d)(?!\d)", r"\1:\2"),  # nor 17h 30 May
    (r"(?<![\d:./])(\d\d?) ?(?=([ap]m|uhr|h(?!.*:\d\d))\b)", r"\1:00 "),
    (r"(?<=\d) ?uhr\b( am\b)?|(?<=:\d\d) ?h\b", " "),
)
# dateparser would reject these words.
_FILLERS = re.compile(r"(?i)\b(due|deadline|until|before|by|(?-i:Mon))\b[:.]?|\bon (?=\d+[./-])")
_NUMBERED_WORK = re.compile(  # its number is not an hour
    r"(?i)\b(assignment|exercise|homework|hw|lab|milestone|part|project|quiz|set|sheet|task|week) #?\d\d?\b(?!:\d)"
)
_LABELS = re.compile(  # besides weekdays and months, the only words of a deadline that may be left unread
    r"(?i)(?<![^\W\d])(end of (the )?day|eod|due|deadline|date|new|extended|extension|submission|hw|lab|until|till|to"
    r"|by|at|on|of|the|[ap]m|st|nd|rd|th|t|abgabe|frist|bis|zum|um|den|le|er|à|el|del?|a|las?|às|alle|ore|om|klo?|г|в"
    r"|[年月日년월일])(?![^\W\d])"
)
_LOOKALIKE = re.compile(r"(?![AP]M|HW)[A-Z]{2}|[Pp]re")  # LA and NY are places, and not an article and a weekday
_ISO = re.compile(r"\d{4}-\d\d-\d\d[ T]\d\d:\d\d[\d:.,]* ?(Z|UTC|[+-](0\d|1[0-4])[\d:]*)?")
_WORD = re.compile(r"[^\W\d]+|[<>~?]")
_LARGEST_SHIFT = timedelta(days=8)  # how much earlier unknown words can make a deadline, as in "week before"
_VAGUE_HOUR = re.compile(r"(?i)\b(morning|afternoon|evening|lunch\w*|o.clock|[ap]\.m|pm|(?-i:AM)|cob|business)\b")
_VAGUE_ZONE = re.compile(r"(?i)\b(eastern|central|mountain|pacific|aoe|anywhere)\b|\w+ time\b(?!:)")
_WEEKDAYS = {  # in English, German, French and Spanish, without abbreviations that are also months or common words
    "Monday": "mon|monday|montag|(?-i:Mo)|lundi|lunes",
    "Tuesday": "tues?|tuesday|dienstag|(?-i:Di)|mardi|martes",
    "Wednesday": "wed|wednesday|mittwoch|(?-i:Mi)|mercredi|mi[eé]rcoles",
    "Thursday": "thu|thurs?|thursday|donnerstag|(?-i:Do)|jeudi|jueves",
    "Friday": "fri|friday|freitag|(?-i:Fr)|vendredi|viernes",
    "Saturday": "sat|saturday|samstag|(?-i:Sa)|samedi|s[aá]bado",
    "Sunday": "sun|sunday|sonntag|(?-i:So)|dimanche|domingo",
}
_MONTHS = [
    *("January", "February", "March", "April", "May", "June"),
    *("July", "August", "September", "October", "November", "December"),
]
_EXAMPLE = 'write it as "2026-03-31 23:59"'
ZONE_HINT = 'is not the full name of a time zone; use a name such as "America/New_York" or "Asia/Kolkata"'


class WrittenDeadline(NamedTuple):
    """A deadline that a person wrote, with the reason why it may mean another time.

    Attributes:
        doubt: the cause and the remedy, as the rest of a sentence about the text; "" if the text is clear.
        earliest: the earliest time that the text may mean. The doubt affects every hand-in after it.
    """

    time: datetime
    doubt: str
    earliest: datetime


@cache
def zone_named(name: str) -> ZoneInfo | None:
    """Returns the zone with this full name, or None. The database's "EST" is refused, since it has no summer time."""
    names = {known.lower(): known for known in available_timezones() if "/" in known or known == "UTC"}
    return ZoneInfo(names[name.lower()]) if name.lower() in names else None


def abbreviation(time: datetime) -> str:
    """Returns the abbreviation, such as IST, from which a time's offset was guessed; or ""."""
    name = "" if isinstance(time.tzinfo, ZoneInfo) else f"{time:%Z}".upper()
    return name if name.isalpha() and name not in ("UTC", "GMT", "Z") else ""


def time_text(time: datetime, timespec: str = "minutes") -> str:
    """Formats a time so that `time_of` reads it back with its zone's name, which an offset would lose."""
    name = time.tzinfo.key if isinstance(time.tzinfo, ZoneInfo) else abbreviation(time)
    return f"{time.replace(tzinfo=None).isoformat(' ', timespec)} {name}" if name else time.isoformat(" ", timespec)


@lru_cache(maxsize=4096)
def time_of(text: str) -> datetime | None:
    """Returns the time in a text, or None if `read_time` refuses it."""
    try:
        return read_time(text)
    except ValueError:
        return None


def read_time(text: str) -> datetime:
    """Returns the time in a text. A day without an hour ends at 23:59, and a time without a zone stays without one.

    Unknown words before a date are skipped, which suits what platforms write. For a person's text, use `read_deadline`.

    Raises:
        ValueError: a part is unclear. The message gives the cause and the remedy, and calls the text "it".
    """
    text = _normalized(text)
    if len(text) > _LONGEST or not re.search(r"(?<!\d)20\d\d(?!\d)", text):
        raise ValueError(f"it is not a single date with a four-digit year; {_EXAMPLE}")
    if _ISO.fullmatch(text):
        with suppress(ValueError):
            return datetime.fromisoformat(re.sub(r" (?=[Z+-])", "", text.replace("UTC", "Z")))
    text, zone = _split_zone(text)
    text = _FILLERS.sub(" ", _with_plain_clocks(text))
    time = _parse_day_and_hour(_with_iso_date(" ".join(text.split()).strip(", ")))
    if zone and time.tzinfo:
        raise ValueError("it names more than one time zone; keep one")
    return time.replace(tzinfo=zone or time.tzinfo)


def read_deadline(text: str) -> WrittenDeadline:
    """Reads a deadline or an extension. The caller refuses a doubtful one, or holds the marks that it affects.

    Raises:
        ValueError: as `read_time`.
    """
    time = read_time(text)
    if words := _unknown_words(text, time):
        doubt = f'contains "{" ".join(words)}", which is not understood and could change its meaning; {_EXAMPLE}'
        return WrittenDeadline(time, doubt, time - _LARGEST_SHIFT)
    if conflict := weekday_conflict(text, time):
        days_back = min((time.weekday() - list(_WEEKDAYS).index(day)) % 7 for day in _weekdays_in(text))
        is_nearer_before = days_back <= 3
        return WrittenDeadline(time, conflict, time - timedelta(days=days_back) if is_nearer_before else time)
    return WrittenDeadline(time, "", time)


def weekday_conflict(text: str, time: datetime) -> str:
    """Says how a weekday in `text` contradicts the `time` that was read from it, and what to do; "" if none does."""
    named = _weekdays_in(text)
    actual = list(_WEEKDAYS)[time.weekday()]
    if not named or actual in named:
        return ""
    return f'says "{next(iter(named.values()))}", but {time:%Y-%m-%d} is a {actual}; correct the weekday or the date'


def _weekdays_in(text: str) -> dict[str, str]:
    """Maps the English name of each weekday in a text to its spelling there."""
    return {day: found[0] for day, names in _WEEKDAYS.items() if (found := re.search(rf"(?i)\b({names})\b", text))}


def _unknown_words(text: str, time: datetime) -> list[str]:
    """Returns the words of a text that neither spell `time` nor are known labels.

    It looks at the whole text, because dateparser also skips words, such as "about" and "day".
    """
    if _ISO.fullmatch(_normalized(text)):
        return []
    text = _with_plain_clocks(_split_zone(_normalized(text))[0])
    text = _LABELS.sub(lambda label: label[0] if _LOOKALIKE.fullmatch(label[0]) else " ", _NUMBERED_WORK.sub(" ", text))
    words = [word for word in _WORD.findall(text) if _LOOKALIKE.fullmatch(word) or not _is_part_of(word, time)]
    is_before_an_hour = [word.lower() for word in words] == ["before"] and _CLOCK.search(text)
    return [] if is_before_an_hour else words


def _is_part_of(word: str, time: datetime) -> bool:
    """Whether a word names the zone, the month or the weekday of `time`, or a weekday for `weekday_conflict`."""
    if _weekdays_in(word) or word.upper() == abbreviation(time):
        return True
    return plain(word) in _names_of(_MONTHS[time.month - 1]) | _names_of(list(_WEEKDAYS)[time.weekday()])


@cache
def _names_of(english: str) -> set[str]:
    """Returns the words with which any language names this weekday or month."""
    from dateparser.languages.loader import default_loader  # here, because it takes a second to load

    names = (name for locale in default_loader.get_locales() for name in locale.info[english.lower()])
    return {plain(word) for word in _WORD.findall(_normalized(" ".join(names)))} - {""}


def _normalized(text: str) -> str:
    return " ".join(unicodedata.normalize("NFKC", text).replace("\N{MINUS SIGN}", "-").split())


def _with_plain_clocks(text: str) -> str:
    for pattern, replacement in _REWORDINGS:
        text = re.sub(pattern, replacement, text, flags=re.IGNORECASE)
    return text


def _split_zone(text: str) -> tuple[str, tzinfo | None]:
    """Separates a text from its zone, which dateparser overlooks in some positions and languages."""
    names = _ZONE_NAME.findall(text)
    text = _ZONE_NAME.sub(" ", text)
    written = [found for found in _ZONE.findall(text) if not found.strip("()").isalpha() or _zone_of(found)]
    text = _ZONE.sub(lambda found: " " if found[0] in written else found[0], text)
    if vague := _VAGUE_ZONE.search(text):
        raise ValueError(f'it contains "{vague[0]}", which {ZONE_HINT}')
    if not names and not written:
        return text, None
    if zone := zone_named(" ".join(names + written)) if names else _zone_of(" ".join(written)):
        return text.replace("()", " "), zone
    if len(names + written) > 1:
        raise ValueError("it names more than one time zone; keep one")
    raise ValueError(f'it contains "{(names + written)[0]}", which {ZONE_HINT}')


def _zone_of(text: str) -> tzinfo | None:
    """Returns the zone that an offset or an abbreviation stands for, or None."""
    time = _parse(f"2026-01-01 12:00 {text}", "en")
    return time.tzinfo if time else None


def _with_iso_date(text: str) -> str:
    """Moves a date such as 30/10/2026 to the front as 2026-10-30, so that no language can swap its day and month."""
    if not (numbers := _NUMBERS.search(text)):
        return text
    day, month = int(numbers[1]), int(numbers[3])
    if numbers[2] != "." and day != month and max(day, month) <= 12:
        raise ValueError(f"it could have either the day or the month first; {_EXAMPLE}")
    day, month = (day, month) if month <= 12 else (month, day)
    before = _NUMBERED_WORK.sub("", text[: numbers.start()]).strip(":, -")
    after = text[numbers.end() :].lstrip(", ")
    if numbers[2] == "." and re.search(r"12:\d\d am$", before):
        raise ValueError(f'the time of day "12 am" is midnight in English but noon in German; {_EXAMPLE}')
    if not _VAGUE_HOUR.search(before) and not any(map(_tells_hour_or_zone, before.split())):
        before = ""  # a weekday or a label, in any language; `read_deadline` doubts all other words
    return " ".join(filter(None, [f"{numbers[4]}-{month:02}-{day:02}", before, after]))


def _tells_hour_or_zone(word: str) -> bool:
    """Whether a word is a number, a time of day such as "Mittag", or a zone. Labels such as "3:" and "hw3" are not."""
    if re.search(r"\d", word):
        return not re.fullmatch(r"\d+:|[A-Za-z]{2,}\d+:?", word)
    word = word.strip("(),")
    if re.fullmatch("[A-Z]{1,4}[TZ]", word) or word in _places():
        return True
    time = _parse(f"2026-01-01 {word}")
    may_be_zone = re.fullmatch("(?!pet|ist)[a-z]{2,3}t", word)  # those two are common words in Croatian and German
    return bool(time and (time.hour or (time.tzinfo and may_be_zone)))


@cache
def _places() -> set[str]:
    """Returns the last word of each place that names a zone: Berlin and York, but not common words such as New."""
    words = {place.split("_")[-1] for name in available_timezones() for place in name.split("/")}
    return {word for word in words if word.istitle()} - {"Christmas", "Easter"}


def _parse_day_and_hour(text: str) -> datetime:
    """Parses a text whose time of day, if it has one, is written with a colon."""
    clocks = _CLOCK.findall(text)
    if len(clocks) > 1:
        raise ValueError("it contains more than one time of day; keep one")
    time = _parse(text if clocks else f"{text} 23:59")
    if time and not clocks and (_VAGUE_HOUR.search(text) or f"{time:%H:%M:%S}" != "23:59:00"):
        raise ValueError(f"its time of day is not recognised; {_EXAMPLE}")
    if time is None:
        raise ValueError(f"{_unread_part(text)}; {_EXAMPLE}")
    return time


def _unread_part(text: str) -> str:
    """Names the one or two words that keep a text from being read."""
    words = text.split()
    for count in (1, 2):
        for unread in combinations(reversed(words), count):
            if _parse(" ".join(word for word in words if word not in unread), "en"):
                return f'"{" ".join(reversed(unread))}" is not understood as a time of day or a time zone'
    return "its day does not exist, or some of its words are not understood"


@lru_cache(maxsize=4096)
def _parse(text: str, language: str = "") -> datetime | None:
    """Parses a complete date in one language, or by default in any."""
    if re.fullmatch(r"\d{4}-[\dW-]+ \d\d:\d\d(:\d\d)?", text):
        with suppress(ValueError):
            return datetime.fromisoformat(text)
    import dateparser  # here, because it takes a second to load

    # For a text without a zone, dateparser looks up the machine's, and fails if that has no name, as with TZ=CET-1CEST.
    # A TIMEZONE prevents this, but also replaces the zone of a text that has one, so such a text is read again.
    parse = partial(dateparser.parse, text, languages=[language] if language else None)
    settings = {"STRICT_PARSING": True, "PARSERS": ["absolute-time"]}
    found: datetime | None = parse(settings=settings | {"TIMEZONE": "UTC"})
    return parse(settings=settings) if found and found.tzinfo else found

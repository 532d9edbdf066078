"""The only form in which values cross between the grader and a student's code: tagged plain data as JSON.

Numbers, text, True, False, None and lists are themselves; everything else is an object with one key, its kind. The
decoder builds values of exactly the kinds below and refuses the rest, so what arrives has no behaviour of its own:
an object that calls itself equal to everything arrives as what it contains, or not at all.
"""

from __future__ import annotations

import base64
import builtins
import datetime
import json
import math
import re
import sys
from collections import Counter, OrderedDict, deque
from collections.abc import Callable, ItemsView, Iterable, KeysView, ValuesView
from decimal import Decimal
from fractions import Fraction
from itertools import chain
from json.encoder import encode_basestring as _quoted
from typing import Any

from dslab.sim.message import IMMUTABLE_AS_IS, FrozenDict, FrozenList, Message

MAX_BYTES = 32_000_000  # of one frame
MAX_DEPTH = 100
MAX_ITEMS = 2_000_000
MAX_RANGE = 10_000_000  # a check that goes through a longer one would not come back

VIEWS = (KeysView, ValuesView, ItemsView)  # of a dictionary
_WORDS = {None: "null", True: "true", False: "false"}
_SMALL, _LARGE = -2**63, 2**63
_WRITE = json.JSONEncoder(separators=(",", ":"), allow_nan=False, ensure_ascii=False, check_circular=False).encode
_MAX_BRACKETS = 3 * MAX_DEPTH  # open at a time: a value of a dict stands three brackets below the dict
_MALFORMED = (ValueError, TypeError, LookupError, ArithmeticError, RecursionError, AttributeError, MemoryError)
_TOO_DEEP = f"it is nested more than {MAX_DEPTH} levels deep, or contains itself"
_TOO_MANY = f"it has more than {MAX_ITEMS:,} parts"
_MOST_KEPT, _SHORT = 1000, 1000  # values that are written or read only once; the characters of each
_DIGITS = 4000  # Python refuses to write longer whole numbers in decimal

# What may be passed by its name: `sorted(key=len)`, `convert(int)`.
BUILTINS: dict[str, Any] = {
    one.__name__: one
    for one in (
        bool, int, float, complex, str, bytes, list, tuple, dict, set, frozenset, range, object, len, abs, min, max,
        sum, sorted, reversed, round, ord, chr, any, all, pow, divmod, hash, repr, isinstance, zip, map, filter,
        enumerate,
    )
}  # fmt: skip
BUILTINS |= {name: one for name, one in vars(builtins).items() if isinstance(one, type) and issubclass(one, Exception)}
CONTAINERS = {cls.__name__: cls for cls in (dict, list, tuple, set, frozenset)}
_BUILTIN_NAMES = {id(one): name for name, one in BUILTINS.items()}

_HALF = re.compile(rb"(?<!\\)(?:\\\\)*\\u[dD][89a-fA-F]")  # ours are never written like that: text goes as UTF-8
# A string without its end is taken to the end of all: looking for one from each of its quotes would take for ever.
_BRACKET = re.compile(rb'"(?>[^"\\]++|\\.)*+"?|([\[{])|([\]}])', re.DOTALL)
_DTYPE = re.compile(r"[<>|=][biufcSU][0-9]{1,6}|[<>|=][mM]8(\[[a-zA-Z0-9]{1,9}\])?")


class WireError(ValueError):
    """A value that cannot cross, or bytes that are no value; the text is one sentence without a full stop."""


Encode = Callable[[Any, Callable[[Any], Any]], Any]
Decode = Callable[[str, Any], Any]


def _no_object(value: Any, encode: Callable[[Any], Any]) -> Any:
    return NotImplemented


def _no_tag(tag: str, data: Any) -> Any:
    raise WireError(f"unknown kind of value: {tag[:40]!r}")


# ---- writing


def _basic(value: Any, kind: type, walk: Callable[[Any], Any]) -> Any:
    """A value of a class of Python's own, or of one derived from it, as the plain value inside."""
    if issubclass(kind, bool | int):
        number = int.__add__(value, 0)
        return {"int": hex(number)} if number.bit_length() > 3 * _DIGITS else number
    if issubclass(kind, float):
        real = float.__mul__(value, 1.0)
        return real if math.isfinite(real) else {"float": float.__repr__(real)}
    if issubclass(kind, str):
        return str.__str__(value)
    if issubclass(kind, Counter):
        return {"counter": [walk(part) for pair in dict.items(value) for part in pair]}
    if issubclass(kind, OrderedDict):
        return {"ordered": [walk(part) for pair in OrderedDict.items(value) for part in pair]}
    if issubclass(kind, dict):
        return {"dict": [walk(part) for pair in dict.items(value) for part in pair]}
    for base, tag in ((list, ""), (tuple, "tuple"), (set, "set"), (frozenset, "frozenset"), (deque, "deque")):
        if issubclass(kind, base):
            items = [walk(item) for item in base.__iter__(value)]
            return {tag: items} if tag else items
    if issubclass(kind, bytes | bytearray):
        tag = "bytes" if issubclass(kind, bytes) else "bytearray"
        _check_size(memoryview(value).nbytes)
        return {tag: base64.b64encode(memoryview(value)).decode("ascii")}
    return NotImplemented


def _library(value: Any, kind: type, walk: Callable[[Any], Any]) -> Any:
    """Values of the standard library, numpy and networkx."""
    if kind is complex:
        return {"complex": [walk(value.real), walk(value.imag)]}
    if kind in (range, slice):
        return {kind.__name__: [walk(value.start), walk(value.stop), walk(value.step)]}
    if issubclass(kind, VIEWS):
        if issubclass(kind, ItemsView):
            return {"items": [walk(part) for pair in value for part in pair]}
        return {"keys" if issubclass(kind, KeysView) else "values": [walk(part) for part in value]}
    if kind is Fraction:
        return {"fraction": [walk(value.numerator), walk(value.denominator)]}
    if kind is Decimal:
        return {"decimal": str(value)}
    if kind in (datetime.datetime, datetime.date, datetime.time):
        return {kind.__name__: value.isoformat()}
    if kind is datetime.timedelta:
        return {"timedelta": [value.days, value.seconds, value.microseconds]}
    numpy, networkx = sys.modules.get("numpy"), sys.modules.get("networkx")
    if numpy is not None and isinstance(value, numpy.ndarray | numpy.generic):
        plain = numpy.ascontiguousarray(value)
        if not _DTYPE.fullmatch(plain.dtype.str):
            raise WireError(f"an array of {plain.dtype} cannot be transferred; use numbers, strings or booleans")
        tag = "scalar" if isinstance(value, numpy.generic) else "array"
        _check_size(plain.nbytes)
        return {tag: [plain.dtype.str, list(numpy.shape(value)), base64.b64encode(plain.tobytes()).decode("ascii")]}
    if networkx is not None and isinstance(value, networkx.Graph):
        edges = value.edges(keys=True, data=True) if value.is_multigraph() else value.edges(data=True)
        name = ("Multi" if value.is_multigraph() else "") + ("DiGraph" if value.is_directed() else "Graph")
        parts = [dict(value.graph), [[n, dict(d)] for n, d in value.nodes(data=True)], [list(edge) for edge in edges]]
        return {"graph": [name, *map(walk, parts)]}
    return NotImplemented


def _tagged(value: Any, kind: type, walk: Callable[[Any], Any]) -> Any:
    """Any other value that can cross by itself."""
    found = _library(value, kind, walk)
    if found is NotImplemented:
        found = _basic(value, kind, walk)
    if found is NotImplemented and id(value) in _BUILTIN_NAMES:
        found = {"builtin": _BUILTIN_NAMES[id(value)]}
    if found is NotImplemented:
        raise WireError(f"a value of type {str.__str__(kind.__name__)[:60]} cannot be transferred")
    return found


class _Written(str):
    """A part of a description that is JSON already."""

    __slots__ = ()


class Encoder:
    """Writes one value after the other. A short message, such as an entry of a log, is written only once.

    Args:
        others: asked first for a value that is not plain: called as others(value, encode), it returns an object with
            one key, or NotImplemented.
        reference: the name by which the other side finds a class of messages. Without it, they are other values.
    """

    def __init__(self, others: Encode = _no_object, reference: Callable[[type], str] | None = None) -> None:
        self._others, self._reference = others, reference
        self._messages: dict[int, tuple[str, Message]] = {}  # by id; the message is kept so that no other gets its id
        self._left = MAX_ITEMS

    def encode(self, value: Any) -> bytes:
        """The bytes of one value; see `text`."""
        return self.text(value).encode("utf-8")

    def text(self, value: Any) -> str:
        """One value as JSON.

        Args:
            value: plain data, possibly with arrays and graphs inside.

        Raises:
            WireError: something inside is not plain, too deep or too much.
        """
        if value is None or type(value) is bool:
            return _WORDS[value]
        if type(value) is int and _SMALL < value < _LARGE:
            return f"{value}"
        if type(value) is str and len(value) < _SHORT and value.isascii():
            return _quoted(value)
        outer, self._left = self._left, MAX_ITEMS  # `others` may write a value of its own
        try:
            text = self._joined((value,), 0)
            size = len(text) if text.isascii() else len(text.encode("utf-8"))
        except UnicodeEncodeError:
            raise WireError("a string with an incomplete character (a lone surrogate) cannot be transferred") from None
        except RecursionError:
            raise WireError(_TOO_DEEP) from None
        finally:
            self._left = outer
        _check_size(size)
        return text

    def _joined(self, values: Iterable[Any], depth: int) -> str:
        """Values with commas between them. For the frequent kinds, a call would cost more than all the rest."""
        parts = []
        for value in values:
            kind = type(value)
            if kind is str:
                parts.append(_quoted(value))
            elif kind is int and _SMALL < value < _LARGE:
                parts.append(f"{value}")
            elif value is None or kind is bool:
                parts.append(_WORDS[value])
            elif depth > MAX_DEPTH:
                raise WireError(_TOO_DEEP)
            elif kind is list or kind is FrozenList:
                self._left -= 1 + len(value)
                if self._left < 0:
                    raise WireError(_TOO_MANY)
                parts.append(f"[{self._joined(value, depth + 1)}]" if value else "[]")
            else:
                parts.append(self._other(value, kind, depth + 1))
        return ",".join(parts)

    def _other(self, value: Any, kind: type, depth: int) -> str:
        self._left -= 1
        if self._left < 0:
            raise WireError(_TOO_MANY)
        if self._reference is not None and issubclass(kind, Message):
            key = id(value)
            if known := self._messages.get(key):
                self._left -= len(known[0]) // 50  # for its parts
                return known[0]
            text = f'{{"message":[{self._joined((self._reference(kind), *tuple.__iter__(value)), depth)}]}}'
            if len(text) <= _SHORT and not value._changeable:
                _keep(self._messages, key, (text, value))
            return text
        if kind is dict or kind is FrozenDict:
            return f'{{"dict":[{self._joined(chain.from_iterable(value.items()), depth)}]}}'
        if kind is tuple:
            return f'{{"tuple":[{self._joined(value, depth)}]}}'
        if kind is float and math.isfinite(value):
            return repr(value)
        return self._described(value, kind, depth)

    def _described(self, value: Any, kind: type, depth: int) -> str:
        def walk(part: Any) -> Any:
            return _Written(self._joined((part,), depth))

        found = self._others(value, walk)
        return _json(_tagged(value, kind, walk) if found is NotImplemented else found)


def _json(found: Any) -> str:
    """The JSON of what `others` or `_tagged` has made of a value."""
    kind = type(found)
    if kind is _Written:
        return str(found)
    if kind is list:
        return f"[{','.join(map(_json, found))}]"
    if kind is dict:
        ((tag, content),) = found.items()
        return f"{{{_quoted(tag)}:{_json(content)}}}"
    return _WRITE(found)


def _keep(kept: dict[Any, Any], key: Any, value: Any) -> None:
    if len(kept) >= _MOST_KEPT:
        kept.clear()
    kept[key] = value


def _check_size(size: int) -> None:
    """Refuses what fits in no frame. Call it before copying a buffer, since the copy counts as the answer's memory."""
    if size > MAX_BYTES:
        raise WireError(f"it is {size / 1e6:.0f} MB; at most {MAX_BYTES / 1e6:.0f} MB can be transferred")


def encode(value: Any, others: Encode = _no_object) -> bytes:
    """The bytes of one value; see `Encoder`."""
    return Encoder(others).encode(value)


# ---- reading


def _items(data: Any) -> list[Any]:
    if type(data) is not list:
        raise WireError("a list is missing")
    return data


def _pairs(data: Any) -> list[tuple[Any, Any]]:
    items = _items(data)
    return list(zip(items[::2], items[1::2], strict=True))


def _array(data: Any, scalar: bool) -> Any:
    import numpy

    dtype, shape, packed = data
    if not isinstance(dtype, str) or not _DTYPE.fullmatch(dtype):
        raise WireError("an array of this type cannot be transferred")
    if not all(type(size) is int and 0 <= size < 2**40 for size in _items(shape)) or len(shape) > 32:
        raise WireError("an array has an impossible shape")
    plain = numpy.dtype(dtype)
    raw = _bytes(packed)
    if not plain.itemsize or plain.itemsize * math.prod(shape) != len(raw):
        raise WireError("an array's shape and size disagree")
    array = numpy.frombuffer(raw, plain).reshape(shape).copy()
    return array[()] if scalar else array


def _graph(data: Any) -> Any:
    import networkx

    name, attributes, nodes, edges = data
    if name not in ("Graph", "DiGraph", "MultiGraph", "MultiDiGraph"):
        raise WireError("there is no such kind of graph")
    graph = getattr(networkx, name)()
    graph.graph.update(attributes)
    for node, about in nodes:
        graph.add_node(node)
        graph.nodes[node].update(about)
    for edge in edges:
        graph.add_edge(*edge[:2], *([edge[2]] if graph.is_multigraph() else []))
        graph.edges[tuple(edge[:-1])].update(edge[-1])
    return graph


def _bytes(data: Any) -> bytes:
    return base64.b64decode(data, validate=True)


def _float(data: Any) -> float:
    if data not in ("nan", "inf", "-inf"):
        raise WireError("this is not a number")
    return float(data)


def _range(start: int, stop: int, step: int) -> range:
    found = range(start, stop, step)
    if found and (found[-1] - found[0]) // step >= MAX_RANGE:
        raise WireError(f"a range of more than {MAX_RANGE:,} numbers cannot be transferred")
    return found


def _integer(data: Any) -> int:
    if not isinstance(data, str) or not re.fullmatch(r"-?0x[0-9a-f]+", data):
        raise WireError("this is not an integer")
    return int(data, 16)


_READ: dict[str, Callable[[Any], Any]] = {
    "int": _integer,
    "float": _float,
    "complex": lambda data: complex(float(data[0]), float(data[1])),
    "tuple": lambda data: tuple(_items(data)),
    "set": lambda data: set(_items(data)),
    "frozenset": lambda data: frozenset(_items(data)),
    "deque": lambda data: deque(_items(data)),
    "dict": lambda data: dict(_pairs(data)),
    "counter": lambda data: Counter(dict(_pairs(data))),
    "ordered": lambda data: OrderedDict(_pairs(data)),
    "keys": lambda data: dict.fromkeys(_items(data)).keys(),
    "values": lambda data: dict(enumerate(_items(data))).values(),
    "items": lambda data: dict(_pairs(data)).items(),
    "slice": lambda data: slice(*_items(data)),
    "bytes": _bytes,
    "bytearray": lambda data: bytearray(_bytes(data)),
    "range": lambda data: _range(*_items(data)),
    "fraction": lambda data: Fraction(*_items(data)),
    "decimal": lambda data: Decimal(str(data)),
    "datetime": lambda data: datetime.datetime.fromisoformat(data),
    "date": lambda data: datetime.date.fromisoformat(data),
    "time": lambda data: datetime.time.fromisoformat(data),
    "timedelta": lambda data: datetime.timedelta(*_items(data)),
    "array": lambda data: _array(data, scalar=False),
    "scalar": lambda data: _array(data, scalar=True),
    "graph": _graph,
    "builtin": lambda data: BUILTINS[data],
}


def _not_finite(text: str) -> Any:
    raise WireError(f"{text} is not a number")


def _too_much(data: bytes) -> bool:
    """Whether there are too many bytes or parts, or they are nested too deep."""
    if len(data) > MAX_BYTES or data.count(b",") + data.count(b"[") > MAX_ITEMS:
        return True
    if data.count(b"[") + data.count(b"{") <= _MAX_BRACKETS:
        return False
    depth = 0
    for match in _BRACKET.finditer(data):
        depth += 1 if match[1] else -1 if match[2] else 0
        if depth > _MAX_BRACKETS:
            return True
    return False


def _cannot_change(value: Any) -> bool:
    kind = type(value)
    if kind is tuple:
        return all(map(_cannot_change, value))
    return kind in IMMUTABLE_AS_IS or issubclass(kind, Message) and not value._changeable


class Decoder:
    """Reads one value after the other; making it costs more than reading a small value.

    Args:
        others: makes a value of a kind that is not known here: others(kind, data); WireError if there is none.
    """

    def __init__(self, others: Decode = _no_tag) -> None:
        def read(pairs: list[tuple[str, Any]]) -> Any:
            if len(pairs) != 1:
                raise WireError("an object must have one key, its kind")
            tag, content = pairs[0]
            reader = _READ.get(tag)
            return others(tag, content) if reader is None else reader(content)

        self._json = json.JSONDecoder(object_pairs_hook=read, parse_constant=_not_finite)
        self._read: dict[str, Any] = {}

    def read(self, text: str) -> Any:
        """As `decode`, for the messages and attributes of nodes, whose few values come again and again."""
        value = self._read.get(text, self)
        if value is self:
            value = self.decode(text.encode("utf-8"))
            parts = value if type(value) is list else [*value, *value.values()] if type(value) is dict else [value]
            if len(text) > _SHORT or not all(map(_cannot_change, parts)):
                return value
            _keep(self._read, text, value)
        return value.copy() if type(value) is list or type(value) is dict else value

    def decode(self, data: bytes) -> Any:
        """The value that `encode` was given, made anew.

        Args:
            data: what came over the wire; nothing about it is trusted.

        Raises:
            WireError: the bytes are not a value.
        """
        if b"\\u" in data and _HALF.search(data):
            raise WireError("a string with an incomplete character (a lone surrogate) cannot be transferred")
        if len(data) > _MAX_BRACKETS and _too_much(data):
            raise WireError("it is too large or too deeply nested")
        try:
            text = data.decode("utf-8").strip(" \t\n\r")
            value, end = self._json.raw_decode(text)
            if end != len(text):
                raise json.JSONDecodeError("Extra data", text, end)
        except WireError:
            raise
        except _MALFORMED as error:
            raise WireError(f"it is not a value ({type(error).__name__})") from None
        return value


def decode(data: bytes, others: Decode = _no_tag) -> Any:
    """One value; see `Decoder`."""
    return Decoder(others).decode(data)

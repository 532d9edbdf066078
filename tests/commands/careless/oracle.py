"""Finds planted tokens in files and in the archives among them. It uses no code of dslab.

A token is one word, such as `zqhidden0qz`, so it survives JSON, HTML and the colouring of code.
"""

import bz2
import gzip
import io
import lzma
import re
import tarfile
import zipfile

SECRETS = ("solution", "hidden", "mutant", "scheme", "answer", "student", "exam", "remark")
_TOKEN = re.compile(rb"zq[a-z]+\d+qz")
_COMPRESSIONS = {b"\x1f\x8b": gzip, b"BZh": bz2, b"\xfd7zXZ": lzma}


def token(kind, number=0):
    return f"zq{kind}{number}qz"


def is_secret(word):
    return word.removeprefix("zq").startswith(SECRETS)


def unpacked(name, data):
    """Yields the name and bytes of a file, and of all that is packed in it. Names decide nothing."""
    yield name, data
    if data.startswith(b"PK\3\4"):
        with zipfile.ZipFile(io.BytesIO(data)) as archive:
            for entry in archive.infolist():
                yield from unpacked(f"{name}/{entry.filename}", archive.read(entry))
    elif data[257:262] == b"ustar":
        with tarfile.open(fileobj=io.BytesIO(data)) as archive:
            for entry in filter(tarfile.TarInfo.isfile, archive):
                yield from unpacked(f"{name}/{entry.name}", archive.extractfile(entry).read())
    for start, compression in _COMPRESSIONS.items():
        if data.startswith(start):
            yield from unpacked(name, compression.decompress(data))


def files_in(place):
    """Returns the files below a folder, or the file itself."""
    return [path for path in (place, *sorted(place.rglob("*"))) if path.is_file()]


def tokens_in(*places):
    """Returns each token in these files and folders, with the names of the files that hold it or are named by it."""
    found = {}
    for place in places:
        for path in files_in(place):
            for name, data in unpacked(path.relative_to(place.parent).as_posix(), path.read_bytes()):
                words = _TOKEN.findall(name.encode() + b" " + data.replace(b"\0", b""))  # also in UTF-16
                for word in sorted(set(words)):
                    found.setdefault(word.decode(), []).append(name)
    return found

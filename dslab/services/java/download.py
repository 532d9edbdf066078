"""One file from Maven Central or a mirror, or the reason why not.

The text of an exception or of a reply may hold the password of a mirror or a proxy, so none of it is passed on.
"""

from __future__ import annotations

import math
import os
import queue
import re
import socket
import ssl
import threading
import time
from collections.abc import Callable, Iterator

import requests

CENTRAL = "https://repo.maven.apache.org/maven2"
PATIENCE = 20.0  # seconds in which the file, or LEAST more bytes of it, must arrive
LEAST = 200_000
_HOST = re.compile(r"https?://(?:[^/?#\\]*@)?([\w.-]+(?::\d+)?)(?:/[^@]*)?")  # fits only if that is surely no password
_PROXY = "check the https_proxy and http_proxy variables and try again"
_MIRROR = "set DSLAB_MAVEN to another mirror and try again"
_STATUS = {
    401: "the user name and password are missing or incorrect (HTTP 401); correct them in DSLAB_MAVEN and try again",
    403: f"access is forbidden (HTTP 403); use another network or {_MIRROR}",
    404: f"it does not have this file (HTTP 404); {_MIRROR}",
    407: f"the proxy requires a valid user name and password (HTTP 407); {_PROXY}",
}
# The first row that fits an exception, or one that led to it, gives the reason.
_FAILURES: tuple[tuple[type[BaseException] | tuple[type[BaseException], ...], str], ...] = (
    (requests.exceptions.ProxyError, f"the proxy cannot be reached; {_PROXY}"),
    (ssl.SSLCertVerificationError, "its certificate is not trusted; check this computer's date, log in to the network, "
                                   "or point REQUESTS_CA_BUNDLE to your organisation's certificates, then try again"),
    (requests.exceptions.SSLError, "a secure connection could not be established; try again on another network"),
    (socket.gaierror, "its host name could not be resolved; connect to the internet or correct DSLAB_MAVEN, then try "
                      "again"),
    (ConnectionRefusedError, f"the connection was refused; use another network or {_MIRROR}"),
    ((requests.Timeout, TimeoutError), "the connection timed out; try again later or on another network"),
    (requests.TooManyRedirects, f"there were too many redirects; log in to the network or {_MIRROR}"),
    (requests.exceptions.ContentDecodingError, f"its reply is garbled; {_MIRROR}"),
    ((requests.exceptions.ChunkedEncodingError, ConnectionError), "the connection was interrupted; try again"),
    (requests.ConnectionError, "an HTTP connection could not be established; check the network and try again"),
    (ValueError, "its URL, the proxy URL or a redirect URL is invalid; use https://HOST/PATH in DSLAB_MAVEN and "
                 "https_proxy, escape special characters in passwords (as in %2F), and try again"),
)


class DownloadError(Exception):
    """Says why, and what to do."""


def source() -> str:
    """Where files come from, in words that may be shown."""
    if not (mirror := _mirror()):
        return "Maven Central"
    return f"the mirror {found[1]}" if (found := _HOST.fullmatch(mirror)) else "the mirror set in DSLAB_MAVEN"


def download(path: str, most: int, advance: Callable[[int], object]) -> bytes:
    """Asks once for a file of the repository, and stops reading when it has more than `most` bytes.

    A thread does the asking, because a socket's timeout bounds neither the search for a name nor a reply that trickles.

    Raises:
        DownloadError: it did not arrive, or too slowly.
    """
    pieces: queue.SimpleQueue[bytes | str] = queue.SimpleQueue()
    given_up = threading.Event()
    threading.Thread(target=_ask, args=(f"{_mirror() or CENTRAL}/{path}", most, pieces.put, given_up),
                     name="dslab download", daemon=True).start()  # fmt: skip
    data, counted, end = bytearray(), 0, time.monotonic() + PATIENCE
    try:
        while piece := pieces.get(timeout=max(0.0, end - time.monotonic())):
            if isinstance(piece, str):
                raise DownloadError(piece)
            data += piece
            advance(len(piece))
            if len(data) >= counted + LEAST:
                counted, end = len(data), time.monotonic() + PATIENCE
    except queue.Empty:
        raise DownloadError(f"the download stalled (less than {LEAST // 1000} kB in {PATIENCE:g} seconds); try again "
                            "later or on another network") from None
    finally:
        given_up.set()
    return bytes(data)


def _mirror() -> str:
    return os.environ.get("DSLAB_MAVEN", "").strip().rstrip("/")


def _ask(url: str, most: int, put: Callable[[bytes | str], None], given_up: threading.Event) -> None:
    """Puts the pieces and then an empty one, or else a reason. A host's next address gets its turn in good time."""
    try:
        with requests.get(url, stream=True, timeout=(PATIENCE / 3, 2 * PATIENCE), hooks={"response": _skip}) as reply:
            if reply.status_code != 200:
                put(_refusal(reply.status_code, reply.headers.get("Retry-After", "")))
                return
            for piece in filter(None, reply.iter_content(8192)):
                put(piece)
                if (most := most - len(piece)) < 0 or given_up.is_set():
                    break
        put(b"")
    except Exception as error:
        put(_failure(error))


def _skip(reply: requests.Response, **_: object) -> None:
    """requests would read the body of a redirect into memory, however long it is."""
    if reply.is_redirect:
        reply.close()


def _refusal(status: int, retry_after: str) -> str:
    minutes = math.ceil(int(retry_after) / 60) if re.fullmatch(r"[0-9]{1,5}", retry_after) else 0
    when = f"in {minutes} minutes" if minutes > 1 else "later"
    if status == 429:
        return ("it has received too many requests from this network (HTTP 429); copy the folder of jars from somebody "
                f"who has it, or try again {when}")
    if status >= 500:
        return f"it reported a server error (HTTP {status}); try again {when}"
    return _STATUS.get(status, f"it returned HTTP {status} instead of the file; {_MIRROR}")


def _failure(error: Exception) -> str:
    if tunnel := re.search(r"Tunnel connection failed: (\d{3})", str(error)):
        return _STATUS[407] if tunnel[1] == "407" else f"the proxy refused to connect (HTTP {tunnel[1]}); {_PROXY}"
    if "CA certificate bundle" in str(error):
        return ("the certificate bundle set in REQUESTS_CA_BUNDLE or CURL_CA_BUNDLE is missing; correct the path and "
                "try again")
    causes = list(_causes(error))
    return next((reason for kind, reason in _FAILURES if any(isinstance(cause, kind) for cause in causes)),
                f"the request failed with {type(error).__name__}; try again on another network")


def _causes(error: BaseException | None) -> Iterator[BaseException]:
    while error:
        yield error
        error = error.__cause__ or error.__context__

"""Mirrors and proxies on the loopback that misbehave: each fetch ends, names the real reason and shows no password."""

import contextlib
import hashlib
import http.server
import os
import socket
import ssl
import threading
import traceback

import pytest

from dslab.services.java import download, jars

DATA = b"main" * 5000
JAR = jars.Jar("org.example:main:1.0", len(DATA), hashlib.sha256(DATA).hexdigest())
USER = "course:made-up-password"


class Mirror(http.server.BaseHTTPRequestHandler):
    """Sends the server's next reply, or its last again. That is bytes, or a function that yields them."""

    def do_GET(self):
        self.server.asked.append((self.path, self.headers["Authorization"]))
        reply = self.server.replies[min(len(self.server.asked), len(self.server.replies)) - 1]
        with contextlib.suppress(OSError):
            for piece in reply(self.server.over) if callable(reply) else [reply]:
                self.wfile.write(piece)

    def do_CONNECT(self):
        self.do_GET()

    def log_message(self, *_):
        pass


@pytest.fixture
def mirror(tmp_path, monkeypatch):
    for name in [name for name in os.environ if name.lower().endswith("_proxy")]:
        monkeypatch.delenv(name)
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Mirror) as server:
        server.asked, server.over, server.at = [], threading.Event(), f"127.0.0.1:{server.server_port}"
        monkeypatch.setenv("DSLAB_MAVEN", f"http://{USER}@{server.at}/maven/")
        monkeypatch.setenv("DSLAB_JARS", str(tmp_path / "jars"))
        monkeypatch.setenv("NETRC", str(tmp_path / "netrc"))
        thread = threading.Thread(target=server.serve_forever, args=[0.002])
        thread.start()
        yield server
        server.over.set()
        server.shutdown()
        thread.join()
    for left in threading.enumerate():
        if left.name == "dslab download":
            left.join()


@pytest.fixture
def closed():
    """An address at which nobody listens."""
    with socket.create_server(("127.0.0.1", 0)) as taken:
        return f"127.0.0.1:{taken.getsockname()[1]}"


def head(status, *lines):
    return "\r\n".join([f"HTTP/1.0 {status} {USER}", *lines, "", ""]).encode()


def endless(start, piece, pause=0):
    def reply(over):
        yield start
        while not over.wait(pause):
            yield piece
    return reply


def fetch():
    jars.fetch("ZooKeeper", [JAR], lambda *_: jars.nullcontext(bool))


def failure():
    with pytest.raises(jars.FetchError) as caught:
        fetch()
    assert "made-up" not in "".join(traceback.format_exception(caught.value))
    assert not list(jars.folder().iterdir())
    return str(caught.value)


REPLIES = {
    "too many requests": (head(429), "too many requests"),
    "wait half an hour": (head(429, "Retry-After: 1800"), "in 30 minutes"),
    "wait until a date": (head(429, "Retry-After: Fri, 01 Jan 2027 12:00:00 GMT"), "too many requests"),
    "wrong password": (head(401), "user name and password are missing or incorrect"),
    "forbidden": (head(403), "forbidden"),
    "not there": (head(404), "does not have this file"),
    "down": (head(503, "Retry-After: 120"), "a server error (HTTP 503); try again in 2 minutes"),
    "redirect to nowhere": (head(302), "HTTP 302"),
    "refusal without end": (endless(head(429), DATA), "too many requests"),
    "hangs up": (b"", "was interrupted"),
    "cut off": (head(200, f"Content-Length: {len(DATA)}") + DATA[:9], "was interrupted"),
    "no HTTP": (f"hello {USER}\r\n".encode(), "HTTP connection could not be established"),
    "garbled": (head(200, "Content-Encoding: gzip") + DATA, "garbled"),
    "login page": (head(200) + b"<html>", "wrong checksum"),
    "other file": (head(200) + DATA[::-1], "wrong checksum"),
    "file without end": (endless(head(200), DATA), "wrong checksum"),
    "redirect to FTP": (head(302, f"Location: ftp://{USER}@127.0.0.1/"), "redirect URL is invalid"),
    "broken redirect": (head(302, f"Location: http://{USER}@[/"), "redirect URL is invalid"),
}


@pytest.mark.parametrize(("reply", "words"), REPLIES.values(), ids=REPLIES)
def test_a_bad_reply_is_named_after_one_request(mirror, reply, words):
    mirror.replies = [reply]
    said = failure()
    assert words in said and f"the mirror {mirror.at}" in said and "internet" not in said
    assert len(mirror.asked) == 1


@pytest.mark.parametrize("reply", [
    endless(b"", b"", 0.01), endless(head(200) + DATA[:9000], b"", 0.01),
    endless(b"HTTP/1.0 200 OK\r\nServer: ", b"x", 0.01), endless(head(200), b"x", 0.01),
], ids=["silent", "stalls", "head trickles", "file trickles"])
def test_a_slow_mirror_is_given_up(mirror, monkeypatch, reply):
    monkeypatch.setattr(download, "PATIENCE", 0.1)
    mirror.replies = [reply]
    said = failure()
    assert "the download stalled" in said or "the connection timed out" in said  # whichever timeout expires first


def test_a_download_that_keeps_moving_may_take_long(mirror, monkeypatch):
    now = [0.0]

    def advance(_):
        now[0] += download.PATIENCE * 0.9
        counted.release()

    def reply(_):
        yield head(200)
        for _ in range(4):
            yield bytes(8192)
            counted.acquire(timeout=60)

    counted, mirror.replies = threading.Semaphore(0), [reply]
    monkeypatch.setattr(download, "LEAST", 8192)
    monkeypatch.setattr(download, "time", type("Clock", (), {"monotonic": lambda: now[0]}))
    assert download.download("file", 4 * 8192, advance) == bytes(4 * 8192)


def test_a_redirect_is_followed_with_the_password_and_its_body_is_not_read(mirror):
    mirror.replies = [endless(head(302, "Location: /moved"), b"x", 0.01), head(200) + DATA]
    fetch()
    assert JAR.path.read_bytes() == DATA
    (first, password), (second, again) = mirror.asked
    assert (first, second) == ("/maven/org/example/main/1.0/main-1.0.jar", "/moved") and password and again == password


def test_redirects_in_a_circle(mirror):
    mirror.replies = [head(302, "Location: /again")]
    assert "too many redirects" in failure()


@pytest.mark.parametrize(("address", "words"), [
    ("http://{user}@{closed}", "connection was refused"), ("http://{user}@{at}/?token=a@made-up", "HTTP 404"),
    ("{user}@{at}", "is invalid"), ("http://{user}/more@{at}", "is invalid"), ("http://{user}", "is invalid"),
])
def test_no_form_of_the_address_shows_its_password(mirror, closed, monkeypatch, address, words):
    mirror.replies = [head(404)]
    monkeypatch.setenv("DSLAB_MAVEN", address.format(user=USER, at=mirror.at, closed=closed))
    assert words in failure()


@pytest.mark.parametrize(("scheme", "proxy", "status", "words"), [
    ("http", "{at}", 407, "proxy requires a valid user name"),
    ("https", "{at}", 407, "proxy requires a valid user name"),
    ("https", "{at}", 403, "proxy refused"), ("https", "{closed}", 0, "proxy cannot be reached"),
    ("https", "127.0.0.1:port", 0, "the proxy URL"),
])
def test_a_proxy_is_named_without_its_password(mirror, closed, monkeypatch, scheme, proxy, status, words):
    mirror.replies = [head(status)]
    monkeypatch.setenv("DSLAB_MAVEN", f"{scheme}://{USER}@{closed}")
    monkeypatch.setenv(f"{scheme}_proxy", f"http://{USER}@{proxy.format(at=mirror.at, closed=closed)}")
    assert words in failure()


def test_a_name_that_is_not_found_or_is_searched_for_ever(mirror, monkeypatch):
    def unknown(*_):
        raise socket.gaierror(socket.EAI_NONAME, "unknown")

    monkeypatch.setattr(socket, "getaddrinfo", unknown)
    assert "connect to the internet" in failure()
    monkeypatch.setattr(socket, "getaddrinfo", lambda *_: unknown(mirror.over.wait()))
    monkeypatch.setattr(download, "PATIENCE", 0.05)
    assert "the download stalled" in failure()


def test_certificates_that_are_missing_or_not_trusted(mirror, monkeypatch, tmp_path):
    def untrusted(*_):
        raise ssl.SSLCertVerificationError(1, "self-signed certificate")

    monkeypatch.setenv("DSLAB_MAVEN", f"https://{USER}@{mirror.at}")
    monkeypatch.setenv("REQUESTS_CA_BUNDLE", str(tmp_path / "missing"))
    assert "CURL_CA_BUNDLE is missing" in failure()
    monkeypatch.setenv("REQUESTS_CA_BUNDLE", str(tmp_path))
    monkeypatch.setattr(ssl.SSLSocket, "do_handshake", untrusted)
    assert "not trusted" in failure()

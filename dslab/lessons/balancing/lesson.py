"""The configuration that students begin with, and notes about their own computer."""

from __future__ import annotations

from dslab.services import confined
from dslab.services.balancer.balancers import uses_haproxy
from dslab.services.balancer.configuration import ConfigurationError
from dslab.services.balancer.fallback import NOTICE
from dslab.services.balancer.fallback.reading import read
from dslab.services.balancer.haproxy import TRIED_VERSION, addresses, installed_version
from dslab.services.balancer.servers import SERVERS
from dslab.widgets.note import show_note

TAKING_TURNS = """\
defaults
    mode http
    timeout connect 500ms
    timeout client 10s
    timeout server 2s

frontend shop
    bind "$SHOP"
    default_backend servers

backend servers
    balance roundrobin
    server s1 "$S1"
    server s2 "$S2"
    server s3 "$S3"
"""
_NOTICEABLE = 0.25  # seconds
_GET = ("To install HAProxy, run `sudo apt install haproxy` on Debian or Ubuntu, or `brew install haproxy` on macOS. "
        "On Windows, run the course in WSL.")


def balancer_name() -> str:
    """Returns a name such as "HAProxy 2.6", with which a sentence can begin."""
    if not uses_haproxy():
        return "The load balancer"
    return f"HAProxy {'.'.join(map(str, installed_version()))}".strip()


def say_which_balancer() -> None:
    """The note is not saved, so a notebook has the same outputs with HAProxy and without it."""
    if not confined.required():
        real = f"This cell uses the real {balancer_name()} on this computer."
        show_note(real if uses_haproxy() else f"{NOTICE} {_GET}")


def warn_of_newer_lines(configuration: str) -> None:
    """On a newer HAProxy, names the first line that the stand-in can't read. All that it reads work on an old one."""
    if confined.required() or not uses_haproxy() or installed_version() <= TRIED_VERSION:
        return
    try:
        read(configuration, addresses(dict.fromkeys(SERVERS, 0)))
    except ConfigurationError as error:
        place = f"line {error.line.number}, `{error.line.text[:100]}`" if error.line else "one of your lines"
        show_note(f"Warning: you have {balancer_name()}, but the grader's version may be older. It may reject {place}, "
                  "in which case you would get no points. The lines listed in the task are safe.")


def say_if_busy(stall: float) -> None:
    """Warns of measurements that say more about the machine than about the balancer."""
    if stall >= _NOTICEABLE:
        show_note(f"This computer was busy and kept some clients waiting for {stall:.1f} seconds. Run the cell again "
                  "for more accurate results.")

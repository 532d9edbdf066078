"""Answers to `balance-requests`, right and wrong, and what each must lose."""

from __future__ import annotations

from typing import NamedTuple

from dslab.lessons.balancing import TAKING_TURNS

NAME = "balance-requests"
POINTS = {"crash": 2, "pause": 3, "drain": 2, "slow": 2, "hidden": 1}  # in the order of the judge's cases
ALL = " ".join(POINTS)
REDISPATCH, PAGE = "option redispatch", "option httpchk GET /health"
CHECK = "default-server check inter 300ms fall 2"
REFERENCE = TAKING_TURNS.replace("roundrobin", "\n    ".join(["leastconn", REDISPATCH, PAGE, CHECK]))


class Answer(NamedTuple):
    """The checks that it fails, and a phrase in the message of the first one."""

    text: str
    fails: str = ""
    phrase: str = ""
    needs_haproxy: bool = False

    @property
    def points(self) -> int:
        return sum(points for check, points in POINTS.items() if check not in self.fails)


def changed(*pairs: str) -> str:
    """The reference with each first text replaced by the second."""
    text = REFERENCE
    for old, new in zip(pairs[::2], pairs[1::2], strict=True):
        assert old in text
        text = text.replace(old, new).replace("\n    \n", "\n")
    return text


S2, S3 = 'server s2 "$S2"', 'server s3 "$S3"'
ANSWERS = {
    "reference": Answer(REFERENCE),
    "just-in-time": Answer(changed("300ms", "500ms")),
    "one-failure": Answer(changed("300ms fall 2", "1s fall 1")),
    "best-of-two": Answer(changed("leastconn", "random(2)", "300ms fall 2", "100ms")),
    "own-names": Answer("global\n    daemon\n" + changed("server s", "server web", "servers", "pool", "GET ", "")),
    "no-redispatch": Answer(changed(REDISPATCH, ""), "crash", "tries s1 again"),
    "takes-turns": Answer(changed("leastconn", "roundrobin"), "slow hidden", "Which rule would send fewer"),
    "no-check": Answer(changed(PAGE, "", CHECK, ""), "pause drain", "never checks s2"),
    "check-below": Answer(changed(CHECK, "", S3, f"{S3}\n    {CHECK}"), "pause drain", "never checks s2"),
    "s1-unchecked": Answer(changed(CHECK, "", S2, f"{CHECK}\n    {S2}"), "pause drain", "never checks s1"),
    "only-connects": Answer(changed(PAGE, ""), "pause drain", "only checks that s2 accepts"),
    "usual-times": Answer(changed(" inter 300ms fall 2", ""), "pause drain", "still uses s2"),
    "too-late": Answer(changed("300ms fall 2", "500ms fall 3"), "pause", "still uses s2"),
    "front-page": Answer(changed("/health", "/"), "drain", "On which page"),
    "wrong-page": Answer(changed("/health", "/page"), ALL, "At which path"),
    "by-source": Answer(changed("leastconn", "source"), "slow hidden", "without any request"),
    "two-servers": Answer(changed(S3, ""), "slow hidden", "does not know about s3"),
    "one-server": Answer(changed(S2, "", S3, ""), ALL, "knows only s1"),
    "answers-itself": Answer(changed(PAGE, f"{PAGE}\n    http-request return status 200"), ALL, "no server has sent"),
    "misspelt": Answer(changed("option httpchk", "options httpchk"), ALL, "`options httpchk GET /health`"),
    "checks-instead": Answer(changed(REDISPATCH, "", "300ms fall 2", "200ms fall 1"), "crash", "tries s1 again"),
    "one-queue": Answer(changed("leastconn", "roundrobin", "fall 2", "fall 2 maxconn 1"), "crash", "never busy"),
    "no-retries": Answer(changed(REDISPATCH, f"{REDISPATCH}\n    retries 0"), "crash", "How many `retries`"),
    "only-leastconn": Answer(changed(REDISPATCH, "", PAGE, "", CHECK, ""), "crash pause drain", "tries s1 again"),
    "weights-for-s3": Answer(changed("leastconn", "roundrobin", "fall 2", "fall 2 weight 5", S3, f"{S3} weight 1"),
                             "hidden", "Which rule would send fewer"),
    "s1-checked-late": Answer(changed('"$S1"', '"$S1" inter 5s'), "pause drain", "still uses s1"),
    "own-intervals": Answer(changed(S3, f"{S3} inter 250ms")),
    "no-balance": Answer(changed("balance leastconn", ""), "slow hidden", "`balance` line"),
    "accepts-errors": Answer(changed(PAGE, f"{PAGE}\n    http-check expect status 200-599"), "drain",
                             "accepts status 503"),
    "observes-too": Answer(changed("fall 2", "fall 2 observe layer7 error-limit 10 on-error mark-down"),
                           needs_haproxy=True),
    "no-backend": Answer(changed("default_backend servers", ""), ALL, "does not forward any requests"),
    "no-unit": Answer(changed("300ms", "1"), ALL, "Which unit did you mean?"),
    "empty": Answer("", ALL, "No client can connect"),
}

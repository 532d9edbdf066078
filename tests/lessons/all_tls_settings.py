"""Prints the verdict on many TLS settings. Its output must be the same with every Python and every OpenSSL.

    python tests/lessons/all_tls_settings.py
"""

from __future__ import annotations

import contextlib
import io
import linecache
import ssl

from dslab import CheckFailed
from dslab.lessons import forward_secrecy as recordings
from dslab.lessons.forward_secrecy.judge import judge_tls_settings
from dslab.lessons.forward_secrecy.line import CUSTOMERS
from dslab.lessons.forward_secrecy.payment import COPIES

GOOD = "ECDHE-RSA-AES128-GCM-SHA256"


def settings(oldest="TLSv1_2", newest="TLSv1_3", ciphers=GOOD, then=""):
    return (f"def configure(context):\n    context.minimum_version = ssl.TLSVersion.{oldest}\n"
            f"    context.maximum_version = ssl.TLSVersion.{newest}\n"
            f"    context.set_ciphers({ciphers!r})\n    {then}\n")


ANSWERS = {  # the text, and a phrase of its verdict
    "reference": (settings(), ": right."),
    "all-ecdhe": (settings(ciphers="ECDHE"), ": right."),
    "chacha": (settings(ciphers="ECDHE+CHACHA20", then="return context"), ": right."),
    "without-rsa": (settings(ciphers="HIGH:!kRSA"), ": right."),
    "switches": (settings("TLSv1", then="context.options |= ssl.OP_NO_TLSv1 | ssl.OP_NO_TLSv1_1"), ": right."),
    "stub": (settings(then="raise NotImplementedError"), "not answered yet"),
    "unchanged": ("def configure(context): pass", "only TLS 1.0"),
    "tls-1.1": (settings("TLSv1_1"), "only TLS 1.1"),
    "level": (settings("TLSv1", ciphers="ECDHE:@SECLEVEL=2"), "only TLS 1.0"),
    "only-newest": (settings("TLSv1_3"), "old phone"),
    "old-maximum": (settings(newest="TLSv1_2"), "newest version"),
    "nobody": (settings("TLSv1_3", "TLSv1_2"), "rejects them all"),
    "other-key": (settings(ciphers="ECDHE-ECDSA-AES128-GCM-SHA256"), "old phone"),
    "high": (settings(ciphers="HIGH"), "the attacker reads"),
    "longer-key": (settings(ciphers=f"{GOOD}:AES256-GCM-SHA384"), "agrees to AES256-GCM-SHA384"),
    "no-encryption": (settings(ciphers="ECDHE:@SECLEVEL=0"), "NULL means"),
    "unknown-cipher": (settings(ciphers="forward"), "name a TLS 1.2 cipher"),
    "list": (settings(ciphers=[GOOD]), "TypeError"),
    "misspelt": (settings("TLS1_2"), "spell"),
    "new-context": (settings(then="return ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)"), "new context"),
    "no-argument": ("def configure(): pass", "one argument"),
    "none": ("configure = None", "must be a function"),
    "endless": (settings(then="while True: pass"), "does not respond"),
}


def defined(text):
    names = {"ssl": ssl, "__name__": "__main__"}
    linecache.cache["<answer>"] = (0, None, text.splitlines(keepends=True), "<answer>")
    exec(compile(text, "<answer>", "exec"), names)
    return names["configure"]


def verdict(configure, **options):
    try:
        with contextlib.redirect_stdout(io.StringIO()) as said:
            judge_tls_settings("tls-settings", configure, **options)
    except CheckFailed as failed:
        return str(failed)
    return said.getvalue()


if __name__ == "__main__":
    recordings.try_out(recordings.old_settings)
    chart = recordings.show_payment()
    for copies in COPIES:
        chart.set(copies=copies)
        print([step.text for step in chart.data.steps])
    for connection in CUSTOMERS:
        print(recordings.record_payment(connection).open_with(recordings.steal_key()))
    for name, (text, phrase) in ANSWERS.items():
        print(f"--- {name}\n{(found := verdict(defined(text)))}")
        assert phrase in found, name

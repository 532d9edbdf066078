"""Hidden checks hand their own cases to the judges, and these catch answers that fit only the package's trials."""

import linecache
import ssl

import pytest

import dslab
from tests.sections import section

pytestmark = pytest.mark.slow


def cell(source, name):
    return next(one.text for one in section(source).cells if one.name == name)


def defined(text):
    names = {"__name__": "__main__", "ssl": ssl, "dslab": dslab}
    linecache.cache["answer"] = (len(text), None, text.splitlines(keepends=True), "answer")
    exec(compile(text, "answer", "exec"), names)
    return names


@pytest.mark.parametrize(("source", "exercise", "right", "wrong", "words"), [
    ("07_lab_kafka", "count-once", "if order.offset()", "if product in ('tea', 'jam', 'rye') and order.offset()",
     "count for 'fig' increases by 1"),
    ("07_lab_kafka", "survive-a-broker", ".split()", ".split()[:3]", "final count for 'fox'"),
    ("05_security", "protect-the-code", 'query.get("state") != state', 'not query.get("state", "").endswith(state)',
     "`state` is almost right"),
], ids=["known products", "short lines", "end of the state"])
def test_an_answer_that_fits_only_the_shipped_trial_fails(source, exercise, right, wrong, words, monkeypatch):
    if "kafka" in source:
        pytest.importorskip("confluent_kafka")
    monkeypatch.setenv("DSLAB_KAFKA", "none")
    monkeypatch.setenv("DSLAB_BROWSER", "none")
    hidden = cell(source, f"{exercise}-hidden").replace('"both"', '"plain"')  # the stand-in has no brokers to crash
    with pytest.raises(dslab.CheckFailed) as failed:
        exec(hidden, defined(cell(source, f"{exercise}-exercise").replace(right, wrong)))
    assert words in " ".join(str(failed.value).split())


def test_a_client_with_weak_and_strong_ciphers_must_get_a_strong_one():
    right = cell("05_security", "tls-settings-exercise")
    offers = ["AES256-SHA:ECDHE-RSA-AES128-GCM-SHA256"]
    dslab.judge_tls_settings("tls", defined(right)["configure"], offers=offers)
    with pytest.raises(dslab.CheckFailed, match="agrees to AES256-SHA"):
        dslab.judge_tls_settings("tls", defined(right.replace('"ECDHE', '"AES128-SHA:AES256-SHA:ECDHE'))["configure"],
                                 offers=offers)

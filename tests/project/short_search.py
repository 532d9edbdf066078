"""Shortens the search for tests of something else, because the 500 safety runs of one team take minutes."""

from dslab.project import examiner, start


def shorten_search(monkeypatch, runs):
    for module in (examiner, start):
        monkeypatch.setattr(module, "SAFETY_RUNS", runs)


def skip_search(monkeypatch):
    monkeypatch.setattr(examiner.Examiner, "begin_search", lambda *_: None)

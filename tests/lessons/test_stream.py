"""What `show_reads` says about a stream is what a server would do with it."""

from itertools import combinations
from xml.etree import ElementTree

import pytest

from dslab import DslabError, Prediction, show_reads
from dslab.lessons.sockets.questions import TWO_SENDS

BARE, LINES = [b"add 100", b"add 250"], [b"add 100\n", b"add 250\n"]


def framing(kept, arrived):
    whole, _, rest = (kept + arrived).rpartition(b"\n")
    return whole.splitlines(), rest


def test_one_cut_is_right_and_two_add_a_wrong_number():
    added = {cut: show_reads(BARE, cuts=[cut]).chart["servers"][0]["counter"] for cut in range(1, 14)}
    assert {cut: total for cut, total in added.items() if total} == {5: 1, 6: 10, 7: 350}


def test_a_server_with_framing_is_right_for_every_pair_of_cuts():
    shown = show_reads(LINES, framing=framing)
    for shown.cuts in combinations(range(1, 16), 2):
        reads = shown.chart["servers"][1]["reads"]
        assert len(reads) == 3
        assert [line for told in reads for line in told[:-1]] == [("right", "adds 100"), ("right", "adds 250")]


def test_the_words_tell_the_whole_picture():
    assert repr(show_reads(LINES, cuts=[5], framing=framing)).splitlines() == [
        "Two messages arrive in two reads. The client wants to add 350. The simple server adds 1, and yours adds 350.",
        r"The client sends “add 100\n” and “add 250\n”.",
        r"The server reads “add 1” and “00\nadd 250\n”.",
        "Simple server, read 1: adds 1 instead of 100.",
        r"Simple server, read 2: cannot understand “00\nadd 250\n”.",
        "Your server, read 1: keeps “add 1”.",
        "Your server, read 2: adds 100, adds 250 and keeps nothing."]


def test_the_reads_wait_for_the_prediction():
    shown = show_reads(BARE, predict=Prediction(**TWO_SENDS))
    data, metadata = shown._repr_mimebundle_()
    assert metadata["image/svg+xml"]["locked"] and "100add" not in str(data) and "feedback" not in shown.chart
    shown.prediction = {"choice": TWO_SENDS["right"], "confidence": 1}
    assert shown.chart["read"]["words"].strip("“”") in shown.chart["feedback"]["answer_text"]


def stub(kept, arrived):
    raise NotImplementedError


@pytest.mark.parametrize(("answer", "told"), [
    (stub, "Answer the exercise above first"), (print, "cannot use the result None"), (divmod, "raises TypeError")])
def test_a_missing_or_broken_function_is_told_in_the_picture(answer, told):
    assert told in repr(show_reads(LINES, framing=answer))


def test_bytes_stay_text_in_the_saved_picture():
    svg = show_reads([b"<b>&`x`{term:1}\0\xff"])._repr_mimebundle_()[0]["image/svg+xml"]
    texts = [text.text for text in ElementTree.fromstring(svg)]
    assert r"Read 1: cannot understand “<b>&`x`{term:1}\x00\xff”" in texts


@pytest.mark.slow
@pytest.mark.parametrize(("messages", "cuts", "told"), [
    (["add 1"], [], "a b prefix"), (b"add 1", [], "a list of non-empty byte strings"),
    ([], [], "a list of non-empty byte strings"),
    ([b"x" * 61], [], "at most 60"), (BARE, 7, "must be a list"), (BARE, [0], "from 1 to 13"),
    (BARE, [14], "from 1 to 13"), (BARE, ["7"], "after '7'"), ([b"x"], [1], "more than one byte")])
def test_a_wrong_argument_gets_one_sentence(messages, cuts, told):
    with pytest.raises(DslabError, match=told):
        show_reads(messages, cuts=cuts)

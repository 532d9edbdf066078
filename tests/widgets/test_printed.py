"""A lab shows a little of what its nodes print, and none of it twice."""

import logging
import sys
import threading

from dslab import Lab, Node, System
from dslab.check.exercises.printed import captured, held_back


class Talking(Node):
    def on_start(self):
        self.set_timer("talk", after=10)

    def on_talk_timeout(self):
        print(self.id, round(self.now))
        self.set_timer("talk", after=10)


def test_a_lab_shows_the_first_lines_and_after_an_action_the_first_new_ones(capsys):
    lab = Lab(System(Talking, 2), seed=1, until=2_005)
    shown = capsys.readouterr().out.splitlines()
    assert (shown[0], len(shown)) == ("[n1 at 10 ms, event 3] n1 10", 40)
    assert shown[-1] == "... (400 lines in this run; these are the first few, and dslab.show_printed() shows them all)"
    lab.crash("n1", at=1_005)
    shown = capsys.readouterr().out.splitlines()
    assert shown[:-1] == [f"[n2 at {1_010 + 10 * i} ms, event {204 + i}] n2 {1_010 + 10 * i}" for i in range(39)]
    assert "new lines" in shown[-1]


def test_another_thread_is_heard_whichever_ends_first(capsys):
    """A lab makes a run smaller in a thread, while cells go on running."""
    began, may_end, before = threading.Event(), threading.Event(), sys.stdout

    def work():
        with captured():
            print("unheard")
            began.set()
            may_end.wait()

    thread = threading.Thread(target=work)
    thread.start()
    began.wait()
    print("a cell")
    with held_back():
        print("a check")
        may_end.set()
        thread.join()
    assert sys.stdout is before and capsys.readouterr().out == "a cell\na check\n"


def test_logging_that_an_answer_sets_up_goes_on_working(capsys, monkeypatch):
    logger = logging.getLogger("set-up-inside")
    with held_back():
        monkeypatch.setattr(logger, "handlers", [logging.StreamHandler()])
        logger.warning("inside")
    logger.warning("afterwards")
    assert capsys.readouterr() == ("inside\n", "afterwards\n")

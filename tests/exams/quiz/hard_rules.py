"""`python -m tests.exams.quiz.hard_rules` reports how often a sheet's tables exercise Raft's hard rules.

A rule is deleted from each right Raft in tests/builds. A sheet exercises the rule if one of its tables then changes.
"""

from dslab.exams.quiz.questions import _draw_tables
from dslab.exams.quiz.tables import replay
from tests.builds.raft_answers import PRE_VOTE_RECENT, TICKS_LAST
from tests.exams.quiz.right_answers import RAFT, RIGHT, load

SHEETS = 10
LOG_CHECK = {
    "model": (" and m.last >= self.last()", ""),
    "figure_two": (" and up_to_date", ""),
    "pipeline": (" and (m.log_term, m.log_index) >= (self.last.term, self.last.index)", ""),
    "pre_vote": (PRE_VOTE_RECENT, "True"),
    "roles": (" and (last_term, last_index) >= s.last", ""),
    "ticks": (TICKS_LAST, ""),
    "journal": (" and m.tip >= self.journal.tip()", ""),
    "plain": (" and log_ok", ""),
    "small_steps": (" and self._fresh_enough(call)", ""),
}
OWN_TERM = {
    "model": (" and self.term_of(m.upto) == self.term", ""),
    "figure_two": ("self.log[n].term == self.term and ", ""),
    "pipeline": (" and self.entries[stored].term == self.term", ""),
    "pre_vote": ("if self.log[index].term == self.term:", "if True:"),
    "roles": ('s.term_at(stored := self.reached("match")) == s.term', 'stored := self.reached("match")'),
    "ticks": ("if self.term_at(stored) == self.term:", "if True:"),
    "journal": ("if epoch == self.epoch:", "if True:"),
    "plain": (" and self.log[n - 1][0] == self.term", ""),
    "small_steps": ("self._term_of(pos) == self.term and ", ""),
}
# These keep several values in one durable attribute, or give them other names.
DURABLE = {"pipeline": ("hard", "disk"), "ticks": ("disk",), "journal": ("epoch", "pledged_to", "journal")}
FORGETS = """

class MyRaft(MyRaft):
    def on_start(self):
        setattr(self, {name!r}, __import__("copy").deepcopy(self.durable[{name!r}]))
        super().on_start()
"""


def without_rules(design):
    """Return the design's text without each rule, by the rule's name."""
    text = RIGHT[f"raft/{design}"][1]["answer.py"]
    broken = {"log check": text.replace(*LOG_CHECK[design]), "own term": text.replace(*OWN_TERM[design])}
    assert text not in broken.values()
    names = DURABLE.get(design, ("term", "voted_for", "log"))
    return broken | {f"durable {name}": text + FORGETS.format(name=name) for name in names}


def sheets_that_change(design, sheets=SHEETS):
    """Return, for each rule, how many sheets have a table that changes without it."""
    with load(*RIGHT[f"raft/{design}"]) as answer:
        drawn = [_draw_tables(RAFT, answer, str(seed))[0] for seed in range(sheets)]
    counts = {}
    for rule, text in without_rules(design).items():
        with load(RAFT, {"answer.py": text}) as answer:
            counts[rule] = sum(
                any(replay(answer, played.table) != played.outputs for played in tables) for tables in drawn
            )
    return counts


if __name__ == "__main__":
    for design in LOG_CHECK:
        print(design, sheets_that_change(design), f"of {SHEETS}", flush=True)

"""Each hunt's search finds the bug only after the edit that the text suggests, and other right answers pass too."""

import pytest

from dslab import CheckFailed, explore, find_failure
from dslab.authoring.notebooks import student_notebook
from dslab.authoring.parts import parts_of
from tests.sections import section, shipped

pytestmark = [pytest.mark.slow, pytest.mark.notebook("bug-hunts")]

CELLS = {cell.name: cell.text for cell in shipped(section("bug-hunts")).cells}
SECOND_CLIENT = '"c2", "to": "site2", "command": "withdraw 60"}]'
EDITS = {  # the text to replace, a replacement that finds the bug, and those that the task offers in vain
    "bank": ('"c1", "to": "site1", "command": "withdraw 60"}]', SECOND_CLIENT, []),
    "follower": ('"slow"', '"reboot"', ['"pause"', '"duplicate"']),
    "handover": ('["x=1", "y", "x"]', '["y=1", "y"]', []),
    "address": ('"loss"', '"pause"', ['"reboot"', '"partition"']),
}
SECTIONS = dict(zip(["01-introduction", "02-consensus", "03-storage", "04-fault-tolerance"], EDITS, strict=True))

RIGHT_REPAIRS = {
    "bank reserves the money": """
class RepairedLedger(Ledger):
    reserved = 0
    def on_check(self, sender, m):
        if m.amount <= self.balance - self.reserved:
            self.reserved += m.amount
            self.send(sender, Approved(m.amount, m.client, m.number))
        else:
            self.send(sender, Outcome("refused", m.client, m.number))
    def on_debit(self, sender, m):
        self.reserved -= m.amount
        super().on_debit(sender, m)
""",
    "bank pays at the check": """
class RepairedLedger(Ledger):
    def on_check(self, sender, m):
        handler = self.on_debit if m.amount <= self.balance else super().on_check
        handler(sender, m)
""",
    "bank queues the checks": """
class RepairedLedger(Ledger):
    def on_start(self):
        self.balance, self.queue, self.busy = 100, [], False
    def on_check(self, sender, m):
        self.queue.append((sender, m))
        self.proceed()
    def on_debit(self, sender, m):
        super().on_debit(sender, m)
        self.busy = False
        self.proceed()
    def proceed(self):
        while self.queue and not self.busy:
            sender, m = self.queue.pop(0)
            self.busy = m.amount <= self.balance
            super().on_check(sender, m)
""",
    "follower saves every entry": """
class RepairedFollower(Follower):
    def on_entry(self, sender, m):
        super().on_entry(sender, m)
        self.saved_total = self.total
""",
    "follower replays the log": """
class RepairedFollower(Follower):
    durable = {}
    def on_start(self):
        self.applied = self.saved_total = 0
        super().on_start()
""",
    "handover keeps early requests": """
class RepairedNew(New):
    def on_start(self):
        super().on_start()
        self.waiting = []
    def on_handover(self, sender, m):
        super().on_handover(sender, m)
        for client, request in self.waiting:
            self.serve(client, request)
        self.waiting = None
    def on_client_request(self, sender, m):
        if self.waiting is None:
            self.serve(sender, m)
        else:
            self.waiting.append((sender, m))
""",
    "handover accepts early writes and redirects early reads": """
class RepairedNew(New):
    ready = False
    def on_handover(self, sender, m):
        self.data, self.ready = {**m.data, **self.data}, True
    def on_client_request(self, sender, m):
        if self.ready or self.data or "=" in m.command:
            self.serve(sender, m)
        else:
            self.send(sender, ClientReply(m.number, ok=False, leader="old"))
""",
    "address ignores older plans": """
class RepairedDns(Dns):
    def on_apply(self, sender, m):
        if self.active is None or m.plan > self.active:
            super().on_apply(sender, m)
""",
    "address cleans only for the active plan": """
class RepairedDns(Dns):
    def on_clean(self, sender, m):
        if m.plan == self.active:
            self.plans = [m.plan]
""",
}


def names_after(hunt, *texts):
    names = {"__name__": "__main__"}
    for text in CELLS[f"{hunt}-setup"], *texts:
        exec(text, names)
    return names


def search(names, text):
    """Run a search's cell, and return what its search found."""
    results = []
    names["explore"] = lambda *arguments, **options: results.append(explore(*arguments, **options))
    names["find_failure"] = lambda *arguments, **options: results.append(find_failure(*arguments, **options))
    names["show_search"] = lambda found: None
    exec(text, names)
    return results[0]


@pytest.mark.parametrize("has_property", [True, False], ids=["own property", "course's property"])
@pytest.mark.parametrize("hunt", EDITS)
def test_only_the_right_edit_finds_the_bug(hunt, has_property):
    names = names_after(hunt, CELLS[f"{hunt}-property-exercise"] if has_property else "")
    given, right, in_vain = EDITS[hunt]
    text = CELLS[f"{hunt}-search"]
    assert search(names, text.replace(given, right)).verdict.status == "violated"
    for choice in [given, *in_vain]:
        assert search(names, text.replace(given, choice)).passed, choice


@pytest.mark.parametrize("hunt", EDITS)
def test_a_search_that_finds_nothing_says_so_in_one_line(hunt, capsys):
    names_after(hunt, CELLS[f"{hunt}-search"])
    assert capsys.readouterr().out.splitlines()[-1].startswith("The search found no run that violates the property.")


@pytest.mark.parametrize("repair", RIGHT_REPAIRS)
def test_other_right_repairs_pass(repair, capsys):
    hunt = repair.split()[0]
    names_after(hunt, RIGHT_REPAIRS[repair], CELLS[f"{hunt}-repair-check"])
    assert f"{hunt}-repair: right." in capsys.readouterr().out


def test_a_property_may_return_true_and_false_but_not_the_wrong_way_round(capsys):
    answer = "def no_overdraft(history):\n    return sum(n for n, result in history if result == 'paid') <= 100"
    names_after("bank", answer, CELLS["bank-property-check"])
    assert "bank-property: right." in capsys.readouterr().out
    with pytest.raises(CheckFailed, match="if nothing is wrong"):
        names_after("bank", answer.replace("<=", ">"), CELLS["bank-property-check"])


@pytest.mark.parametrize(("name", "hunt"), SECTIONS.items())
def test_a_section_ends_with_a_link_that_belongs_to_no_part(name, hunt):
    source = shipped(section(name))
    cells = student_notebook(source).cells
    linking = [place for place, cell in enumerate(cells) if f'bug-hunts.ipynb "#{hunt}"' in cell.source]
    assert linking[-1] == len(cells) - 1
    assert f'<a id="{hunt}">' in CELLS[f"{hunt}-why"]
    parts = parts_of(source)
    assert len(linking) == (2 if parts[-1].elective else 1)
    assert not any("closing" in cell.tags for part in parts for cell in part.cells)  # so it adds no hours

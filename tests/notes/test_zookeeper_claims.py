"""The cells, rows and solutions of the notes on ZooKeeper, on the stand-in. The rows of 6.2 are mutants' checks."""

from itertools import permutations

import pytest
from kazoo.exceptions import BadVersionError, ConnectionLoss, NodeExistsError

from dslab import ZooKeeperLab
from dslab.lessons.clusters import lab as cluster_lab
from dslab.lessons.zookeeper.recipes import wait_for_turn
from tests.fixtures.zookeeper_questions import TWO_CRASHES
from tests.lessons.zookeeper.locks import FAILS, SOURCE

pytestmark = pytest.mark.slow

SECOND_SYNC = 'c2.sync("/price")\n    print'
FIRST_READ = 'c1.set("/price", b"12")\n'


@pytest.fixture(autouse=True)
def _standin(monkeypatch):
    monkeypatch.setenv("DSLAB_ZOOKEEPER", "none")
    monkeypatch.setattr(cluster_lab, "display", lambda _: None)


@pytest.fixture
def run(capsys):
    def printed(name, *edits):
        texts = {cell.name: cell.text for cell in SOURCE.cells}
        text = texts[name]
        for old, new in edits:
            assert old in text
            text = text.replace(old, new, 1)
        exec(texts[name.partition("-")[0] + "-setup"] + "\n" + text, {})
        return [line for line in capsys.readouterr().out.splitlines() if "stand-in" not in line]
    return printed


def test_the_listener_lets_work_go_on_only_in_the_same_session(run):
    assert run("frees-listener") == [
        "c1 is SUSPENDED, and must not work.", "c1 is CONNECTED, and may go on.", "c1 is SUSPENDED, and must not work.",
        "c1 is LOST, and must not work.", "c1 is CONNECTED, and must not work.", "/lock exists: False"]


def test_a_version_saves_a_sale(run):
    assert run("line-version") == ["c2 has read 10 with version 0", "c2's write is refused: BadVersionError()",
                                   "c2 has read 9 with version 1", "After two sales, the stock is 8"]
    assert run("line-version", (", version=stat.version", ""))[-1] == "After two sales, the stock is 9"


def test_an_old_version_matches_a_node_that_is_created_again(run):
    again = '    c1.delete("/stock"), c1.create("/stock", b"50")\n    while True'
    assert run("line-version", ("    while True", again))[1:] == ["After two sales, the stock is 9"]


def test_the_rows_of_the_election_by_hand(run, capsys):
    late, leads = "c2 is too late: NodeExistsError()", "The leader is now c2"
    assert run("frees-nodes", ('c2.create("/leader", b"c2", ephemeral=True)', 'c2.set("/leader", b"c2")')) == [leads]
    assert run("frees-nodes", ("c1.stop()", 'c2.delete("/leader")')) == [late, leads]
    with pytest.raises(NodeExistsError):
        run("frees-nodes", (", ephemeral=True", ""))
    assert capsys.readouterr().out.endswith(late + "\n")


@pytest.mark.parametrize(("mutant", "check"), [("ordinary-node", "crash"), ("looks-once", "crash"),
                                               ("watches-first", "watches"), ("always-waits", "missed")])
def test_a_row_of_the_line_names_a_check_that_its_mutant_fails(mutant, check):
    cells = {cell.name: cell for cell in SOURCE.cells}
    assert check in FAILS["zk-queue"][mutant].split()
    assert cells[f"zk-queue-{check}"].keys["title"] in " ".join(cells["line-notes-without"].text.split())


def test_two_sessions_read_backwards(run):
    assert run("ensemble-sync", (FIRST_READ, FIRST_READ + '    print(c1.get("/price")[0])\n'),
               (SECOND_SYNC, "print")) == ["b'12'", "c2 reads 10", "c2 reads 10"]


def test_a_read_after_a_write_is_fresh(run):
    assert run("ensemble-sync", (SECOND_SYNC, 'c2.create("/mark")\n    print')) == ["c2 reads 10", "c2 reads 12"]


def test_a_write_that_is_sent_once_makes_one_node():
    with ZooKeeperLab(chart=False) as lab:
        c1 = lab.connect("c1")
        c1.create("/line")
        lab.lose_reply("c1")
        with pytest.raises(ConnectionLoss):
            c1.create("/line/n-", sequence=True)
        c1.retry(c1.create, "/mark")
        assert len(c1.get_children("/line")) == 1


@pytest.mark.parametrize(("names", "own", "unique_name", "left"), [
    ("c1 c1 c11 c1", 1, True, [1, 2]), ("n n n", 0, False, [0, 1, 2])])
def test_a_waiting_client_deletes_only_its_other_nodes(names, own, unique_name, left):
    with ZooKeeperLab(chart=False) as lab:
        zk = lab.connect("c1")
        nodes = [zk.create(f"/line/{name}", ephemeral=True, sequence=True, makepath=True) for name in names.split()]
        wait_for_turn(zk, nodes[own], unique_name=unique_name)
        assert [at for at, node in enumerate(nodes) if zk.exists(node)] == left


def test_the_lock_outlasts_two_leaders():
    with ZooKeeperLab(chart=False) as lab:
        c1 = lab.connect("c1", session=4)
        c1.create("/lock", ephemeral=True)
        first = lab.leader()
        lab.crash(first)
        second = lab.leader()
        c1.retry(c1.exists, "/lock")
        lab.crash(second)
        lab.wait(seconds=5)
        lab.restart(first)
        assert c1.retry(c1.exists, "/lock").ephemeralOwner == c1.client_id[0] and TWO_CRASHES["right"] == "kept"


def test_only_the_czxid_grows_when_a_parent_is_created_again():
    with ZooKeeperLab(chart=False) as lab:
        zk = lab.connect("c1")
        first, before = zk.create("/line/n-", sequence=True, makepath=True, include_data=True)
        zk.delete("/line", recursive=True)
        second, after = zk.create("/line/n-", sequence=True, makepath=True, include_data=True)
        assert first == second and after.czxid > before.czxid


def test_a_late_delete_gives_the_lock_to_two_living_sessions():
    with ZooKeeperLab(chart=False) as lab:
        c1, c2, c3 = map(lab.connect, ["c1", "c2", "c3"])
        c1.create("/lock", ephemeral=True)
        lab.cut_off("c1")
        lab.reconnect("c1", expired=True)
        c2.create("/lock", ephemeral=True)
        c1.retry(c1.delete, "/lock")
        assert c3.create("/lock", ephemeral=True) and c2.connected


def test_the_designs_of_the_problems_fail_as_their_solutions_say():
    with ZooKeeperLab(chart=False) as lab:
        zk = lab.connect("c1")
        zk.create("/lock", b"c1")
        for name in b"c2", b"c3":  # both have read the old time
            zk.delete("/lock")
            assert zk.create("/lock", name)

        for number in 0, 1:  # of c2 and c3
            zk.create(f"/line/{number}", ephemeral=True, makepath=True)
        zk.delete("/line/0")
        assert min(zk.get_children("/line")) == "1"
        zk.create("/line/0", ephemeral=True)
        assert min(zk.get_children("/line")) == "0"

        zk.set("/lock", b"1", version=0)
        with pytest.raises(BadVersionError):
            zk.set("/lock", b"1", version=0)

        for path in "/host", "/port", "/ready":
            zk.create(path, b"old")
        first, host = zk.exists("/ready"), zk.get("/host")[0]
        zk.delete("/ready"), zk.set("/host", b"new"), zk.set("/port", b"new"), zk.create("/ready")
        assert (host, zk.get("/port")[0]) == (b"old", b"new") and zk.exists("/ready").czxid > first.czxid


def test_the_pause_of_the_first_problem():
    def expiry(begin, end):
        heard = begin // 2 * 2
        return heard + 6 if end > heard + 6 else None

    assert expiry(5, 13) == 10 and expiry(5.99, 5.99 + 4.02)
    assert not any(expiry(tenths / 10, tenths / 10 + 4) for tenths in range(40))


def wake_ups(order):
    """The clients that are woken if the nodes vanish in this order, and each watches the next lower one."""
    return [min(higher) for at, node in enumerate(order) if (higher := [one for one in order[at:] if one > node])]


def test_the_wake_ups_of_the_problems():
    assert wake_ups([6, 4, 3, 9]) == [9, 9, 9] and len(wake_ups(range(20))) == 19 and sum(range(20)) == 190
    assert max(len(wake_ups(order)) for order in permutations(range(5))) == 4


def test_the_reads_that_a_prefix_of_the_log_allows():
    log = [10, 12, 14]
    possible = {(log[first], log[second]) for first in range(3) for second in range(first, 3)}
    assert [pair in possible for pair in [(10, 12), (14, 12), (14, 14)]] == [True, False, True]

"""Pictures and panels of the course's labs after faults that no lesson asks for."""

from __future__ import annotations

import re
from itertools import product

from playwright.sync_api import Page, expect

from dslab import Lab
from dslab.protocols import consistent_hashing
from dslab.sim.case import at
from dslab.sim.schedule import Action
from tests.faults.labs import cells, open_labs

from .beside_python import show


def show_after(page: Page, name: str, ms: int, *faults: Action, **view: str) -> None:
    lab, options = open_labs(next(cell for cell in cells() if cell.name == name))[0]
    schedule = sorted([*lab.schedule(), *faults], key=lambda action: action["at"])
    page.set_viewport_size({"width": 1000, "height": 600})
    show(page, Lab(lab._runs.system, **options | view | {"schedule": schedule, "until": ms + 100, "start": ms}))


def test_the_lookup_of_a_join_is_right_and_has_its_time(page: Page) -> None:
    show_after(page, "chord_and_kademlia/chord-never-mends-play", 250)
    expect(page.locator(".ds-hops-head")).to_contain_text("by n2, found at 0.1")
    expect(page.locator(".ds-lookup .ds-wrong")).to_have_count(0)


def test_a_lookup_without_answers_has_found_nothing(page: Page) -> None:
    show_after(page, "chord_and_kademlia/kademlia-break", 1500, *[at(300, "crash", node=f"n{i}") for i in (2, 5, 6)])
    expect(page.locator(".ds-hops-head option:checked")).to_contain_text("ended unanswered")


def test_a_hash_ring_shows_a_lost_key_and_the_client_that_waits_for_it(page: Page) -> None:
    show_after(page, "03_storage/placement-own", 300, at(90, "crash", node="n1"))
    expect(page.locator(".ds-ring-table caption")).to_have_text("No running server holds a key.")
    expect(page.locator(".ds-ring-table .ds-ring-clients")).to_contain_text("c1: get key1 waiting")


def test_a_crowded_ring_shows_its_sides_and_counts_no_paused_server(page: Page) -> None:
    show_after(page, "rings/shares-break", 4801, at(4700, "partition", groups=[["n1"]]), at(4800, "pause", node="n1"))
    paused = int(page.locator(".ds-ring-table tr", has_text="paused").locator("td").last.inner_text())
    expect(page.locator(".ds-ring-table caption")).to_contain_text(f"hold {240 - paused} replicas")
    expect(page.locator(".ds-one-ring")).to_have_count(2)
    expect(page.locator(".ds-one-ring[data-servers=n1]")).to_be_visible()


def test_the_list_of_requests_keeps_clear_of_the_servers_after_a_partition(page: Page) -> None:
    show_after(page, "raft_in_practice/reads-play", 900)
    expect(page.locator(".ds-land[data-side]")).to_have_count(2)
    requests, servers = (page.locator(name).all() for name in (".ds-client-label text", ".ds-label text"))
    assert requests and servers
    axes = ("x", "width"), ("y", "height")
    for a, b in product(*([label.bounding_box() for label in labels] for labels in (requests, servers))):
        assert any(a[axis] + a[size] <= b[axis] or b[axis] + b[size] <= a[axis] for axis, size in axes)


def test_the_chosen_ballot_is_in_sight_after_a_duel(page: Page) -> None:
    show_after(page, "paxos_in_depth/flp-predict-duel", 1300)
    expect(page.locator(".ds-chosen-word")).to_be_in_viewport(ratio=1)


def test_a_route_ends_at_the_owner_even_if_it_began_there(page: Page) -> None:
    show_after(page, "03_storage/chord-play-lookup", 500, at(301, "crash", node="n10"), at(331, "restart", node="n10"))
    expect(page.locator(".ds-hop-row").nth(1)).not_to_contain_text("found")
    expect(page.locator(".ds-hop-row").last).to_contain_text("found")


def test_a_key_that_a_replica_serves_is_not_called_unavailable(page: Page) -> None:
    show_after(page, "rings/rack-own", 200)
    expect(page.locator(".ds-ring-table")).to_contain_text("get #80 → tea")
    expect(page.locator(".ds-ring-table")).not_to_contain_text("unavailable")


def test_a_leader_without_running_followers_and_a_one_way_link_are_named(page: Page) -> None:
    show_after(page, "build_raft/copy-own", 300, at(240, "pause", node="n1"), at(240, "crash", node="n3"),
               at(250, "cut", source="n1", target="n3"))
    expect(page.locator(".ds-labels")).to_contain_text("no quorum")
    expect(page.locator(".ds-stage-svg")).to_contain_text("one-way")


def test_a_leader_that_has_left_has_no_role_and_a_past_fault_says_so(page: Page) -> None:
    show_after(page, "raft_in_practice/raft-break-it-lab", 860, at(585, "leave", node="n1"),
               at(850, "pause", node="n2"), at(860, "resume", node="n2"))
    expect(page.locator(".dslab-node[data-status=absent]")).to_have_attribute("data-role", "")
    expect(page.get_by_role("button", name=re.compile(r"n2 paused.*0\.850.*0\.860"))).to_have_count(1)


def test_a_waiting_client_stays_in_the_list(page: Page) -> None:
    show_after(page, "rings/placement-predict-one-point", 5000, at(4400, "pause", node="n4"),
               at(4410, "request", command="key114=1", to="n1", client="c3"),
               at(4420, "request", command="key0", to="n1", client="c2"))
    expect(page.locator(".ds-ring-table .ds-ring-clients")).to_contain_text("c3: put key114=1 waiting")


def test_every_waiting_client_is_listed_and_drawn(page: Page) -> None:
    show_after(page, "rings/placement-predict-one-point", 1000, *[at(200, "pause", node=f"n{i}") for i in range(1, 9)])
    expect(page.locator(".ds-ring-table .ds-ring-clients > *")).to_have_count(4)
    expect(page.locator(".ds-ring-client")).to_have_count(4)


def test_a_cut_within_a_side_of_the_ring_is_named(page: Page) -> None:
    show_after(page, "chord_and_kademlia/chord-repairs-source", 800, at(717, "cut", source="n1", target="n3"),
               at(722, "partition", groups=[["n2"], ["n1", "n3"]]))
    expect(page.get_by_text("wrong or cut off")).to_be_visible()
    expect(page.get_by_text("cut: n1 to n3", exact=True)).to_be_visible()


def test_operation_numbers_of_two_views_are_told_apart(page: Page) -> None:
    show_after(page, "chain/primary-predict", 2015)
    expect(page.locator(".ds-pair-view")).to_contain_text("the same number of operations, but their data differ")


def test_a_lookup_with_an_unanswered_query_counts_answers(page: Page) -> None:
    show_after(page, "chord_and_kademlia/kademlia-own", 202)
    expect(page.locator(".dslab-lab")).to_contain_text("result=n15) to c1")
    hops = page.get_by_role("list", name="Hops")
    expect(hops.get_by_role("button", name=re.compile(r"^Hop \d"))).to_have_count(3)
    expect(hops.get_by_role("button", name=re.compile("^Failed hop: n16.*no answer$"))).to_have_count(1)


def test_a_view_that_has_not_begun_has_no_primary_and_changes_no_count(page: Page) -> None:
    show_after(page, "02_consensus/liars-own", 2412, at(185, "partition", groups=[["n3"]]), at(985, "heal"),
               at(990, "partition", groups=[["n1", "n3"]]))
    expect(page.locator(".ds-phases thead")).to_contain_text("number 1")  # n3 still has x=1 there, the others a no-op
    page.locator(".ds-phases [data-slot='3']").click()
    expect(page.locator(".ds-phases thead")).to_contain_text("number 3")
    expect(page.locator(".ds-phases tr", has_text="next primary")).to_contain_text("3 of 5")


def test_a_read_that_writes_back_has_chosen_before_it_ends() -> None:
    lab, _ = open_labs(next(cell for cell in cells() if cell.name == "quorum_store/quorum-play-abd"))[0]
    assert "earlier and has written it back" in str(lab._run(None).says)


def test_sentences_speak_of_no_backup_message_or_server_that_is_not_there(page: Page) -> None:
    for name, ms, faults, words in (
        ("chain/primary-retry", 1810, [], "This view has no backup"),
        ("02_consensus/election-play", 50, [at(11, "crash", node="n1")], "already regard it as their leader"),
        ("crdts/merging-predict-again", 96, [at(95, "leave", node="n1"), at(96, "partition", groups=[["n1"]])],
         "All current servers"),
    ):
        show_after(page, name, ms, *faults)
        expect(page.locator(".dslab-lab")).to_contain_text(words)
    show_after(page, "quorum_store/quorum-predict-half-written", 605, at(296, "crash", node="n2"), tab="Versions")
    expect(page.locator(".dslab-lab")).to_contain_text("n2 last held")


def test_a_newcomer_revives_no_arc_of_a_server_that_has_left(page: Page) -> None:
    show_after(page, "chord_and_kademlia/chord-churn-play", 1657, at(801, "leave", node="n1"),
               at(1601, "join", node="n2"))
    expect(page.locator("[data-arc=n2]")).to_have_count(1)
    expect(page.get_by_text("no running owner")).to_have_count(0)


def test_a_ring_says_that_its_servers_disagree_about_the_members(page: Page) -> None:
    case = consistent_hashing.cases.ONE_MORE
    schedule = sorted([*case.schedule, at(3001, "leave", node="n2")], key=lambda action: action["at"])
    page.set_viewport_size({"width": 1000, "height": 600})
    show(page, Lab(consistent_hashing.cases.stage(6, clients=4, copies=1), seed=case.seed, schedule=schedule,
                   until=4535, start=4435, tab="Ring table"))
    expect(page.get_by_text("Some membership lists omit n2, n6.")).to_be_visible()


def test_an_owner_that_has_restarted_is_not_called_down(page: Page) -> None:
    show_after(page, "chord_and_kademlia/kademlia-predict", 181, at(76, "crash", node="n4"),
               at(181, "restart", node="n4"))
    expect(page.locator(".ds-hop-end")).to_contain_text("n4 was down at the time")


def test_the_captions_name_both_terms_of_one_colour(page: Page) -> None:
    show_after(page, "raft_in_practice/members-joint", 1679, at(342, "partition", groups=[["n2", "n4"]]))
    for term in (2, 8):
        expect(page.locator(".ds-labels")).to_contain_text(f"term {term}")


def test_a_backup_without_the_data_shares_no_operation(page: Page) -> None:
    show_after(page, "chain/primary-retry", 2000, at(821, "crash", node="n1"))
    expect(page.locator(".ds-pair-view")).to_contain_text("not known to both")
    expect(page.locator(".ds-pair-view")).not_to_contain_text("run by primary and backup")

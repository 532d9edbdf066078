"""The edits that the workshops' texts suggest, as far as the cases in tests/widgets/workshop_steps/ do not make them.

Each edit has the form "OLD => NEW". A list holds edits that are made together.
"""

HEAD_CRASHES = ['crashes = "n2" => crashes = "n1"', '[("n2", "n3")] => [("n1", "n2")]']
EARLY_CRASH = "primary_crashes_at = 1_500 => primary_crashes_at = 1_100"
LOST_REPLY = 'cut_links = [] => cut_links = [("n1", "c1")]'
LOSES_AN_ENTRY = [
    {"at": 400, "do": "cut", "source": "n1", "target": "n3"},
    {"at": 420, "do": "request", "command": "x=1", "to": "n1"},
]

EDITS: dict[str, list[str | list[str]]] = {
    "build_raft/elect-break": ["longest = 300 => longest = 150", "longest = 300 => longest = 155"],
    "build_raft/copy-break": ["return super().append(m) => return not m.entries or super().append(m)"],
    "build_raft/restart-break": ['["n3"] => ["n2", "n3"]', '["n3"] => ["n1", "n2"]', '["n3"] => ["n1", "n2", "n3"]'],
    "chain/chain-predict": ["server=variants.TrustsItself,  => "],
    "chain/chain-break": [HEAD_CRASHES, [*HEAD_CRASHES, "variants.HeadAnswers => chain.Server"]],
    "chain/primary-early": [EARLY_CRASH, [EARLY_CRASH, "service=variants.PromotesAtOnce,  => "]],
    "chain/primary-retry": [LOST_REPLY, [LOST_REPLY, "server=shortcuts.CopiesOnlyData,  => "]],
    "chord_and_kademlia/fingers-break": ["lookup_at = 3_000 => lookup_at = 600"],
    "chord_and_kademlia/churn-break": ["cut_for = 200 => cut_for = 2_000"],
    "chord_and_kademlia/mends-break": [
        "chord.Server => chord.variants.DeadPredecessor",
        "chord.Server => chord.variants.AdoptsUnseen",
        "chord.Server => chord.variants.JoinsWithOne",
    ],
    "chord_and_kademlia/kademlia-break": ['["n3", "n4"] => ["n4", "n5"]'],
    "crdts/merging-predict-twice": ["DELIVERED_TWICE => TWO_COUNT"],
    "crdts/text-compare": [
        ["ByPosition => ByTag", '["insert 0 s"] => ["delete 2", "insert 2 b"]'],
        ["ByPosition => ByTag", '["insert 0 s"] => ["insert 1 h"]', '["delete 2", "insert 2 r"] => ["insert 1 h"]'],
    ],
    "detectors/swim-break": ['[("n2", "n1")] => [("n2", "n1"), ("n3", "n1"), ("n4", "n1")]'],
    "detectors/swim-own": ["helpers=2 => helpers=0"],
    "generals/generals-play-four": ['{"n1": "n4"} => {"n1": "n4", "n2": "n4"}'],
    "how_stale/sloppy-break-it-lab": ["handoff.Sloppy => handoff.Handing"],
    "networks/tree-break": ["(2, 6) => (4, 5)"],
    "networks/tree-own": ["seed=1 => seed=2"],
    "networks/split-break": ['["A", "B"] => ["C", "D"]'],
    "paxos_in_depth/acceptor-own": ["MyAcceptor => type('MyAcceptor', (MyAcceptor,), {'durable': {}})"],
    "paxos_in_depth/multi-paxos-break": ["multi_paxos.Server => OutOfOrder", "multi_paxos.Server => LeavesHoles"],
    "quorum_store/versions-break": ["ahead = 100 => ahead = 300"],
    "quorum_store/write-back-break": ['["n5"] => ["n4", "n5"]'],
    "quorum_store/restart-break": ['["n3"] => ["n2", "n3"]', '["n3"] => ["n1", "n3"]'],
    "quorum_store/restart-own": ["storm(seed=17 => storm(seed=4"],
    "raft_in_practice/raft-break-it-lab": [f"seed=7 => seed=7, until=1_500, schedule={LOSES_AN_ENTRY}"],
    "raft_in_practice/reads-lease": ["clock_stops = False => clock_stops = True"],
    "raft_in_practice/snapshots-break": ['["store", "sessions"] => ["store"]'],
    "raft_in_practice/returns-play": ["ask_first = False => ask_first = True"],
    "real_processes/real-break": ["latency = 20 => latency = 100", "latency = 20 => latency = 200"],
    "repair/deleted-break": ["away = 500 => away = 1_500"],
    "repair/rumour-break": ["crash_at = 250 => crash_at = 60"],
    "repair/rumour-own": ["k = 1 => k = 4"],
    "rings/rack-break": ["position = 40 => position = 80"],
    "rings/shares-break": ["points = 16 => points = 4"],
    "your_store/service-break": ['cut_off = "n3" => cut_off = "n1"'],
    "your_store/shards-break": ["write_at = 150 => write_at = 205"],
}

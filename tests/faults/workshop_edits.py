"""The edits that the workshops' texts suggest, as far as the cases in tests/widgets/workshop_steps/ do not make them.

Each edit has the form "OLD => NEW". A list holds edits that are made together.
"""

HEAD_CRASHES = ['crashes = "n2" => crashes = "n1"', '[("n2", "n3")] => [("n1", "n2")]']
EARLY_CRASH = "primary_crashes_at = 1_500 => primary_crashes_at = 900"
LOST_REPLY = 'cut_links = [] => cut_links = [("n1", "c1")]'
LOSES_AN_ENTRY = [
    {"at": 400, "do": "cut", "source": "n1", "target": "n3"},
    {"at": 420, "do": "request", "command": "x=1", "to": "n1"},
]

EDITS: dict[str, list[str | list[str]]] = {
    "chain/chain-predict": ["server=variants.TrustsItself,  => "],
    "chain/chain-break": [[*HEAD_CRASHES, "variants.HeadAnswers => chain.Server"]],
    "chain/primary-early": [[EARLY_CRASH, "service=variants.PromotesAtOnce,  => "]],
    "chain/primary-retry": [[LOST_REPLY, "server=shortcuts.CopiesOnlyData,  => "]],
    "crdts/text-compare": [
        ["ByPosition => ByTag", '["insert 0 s"] => ["delete 2", "insert 2 b"]'],
        ["ByPosition => ByTag", '["insert 0 s"] => ["insert 1 h"]', '["delete 2", "insert 2 r"] => ["insert 1 h"]'],
    ],
    "quorum_store/restart-own": ["storm(seed=17 => storm(seed=4"],
    "raft_in_practice/raft-break-it-lab": [f"seed=7 => seed=7, until=1_500, schedule={LOSES_AN_ENTRY}"],
}

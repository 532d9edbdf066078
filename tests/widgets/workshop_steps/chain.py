"""The steps of the workshop `chain`."""

from tests.widgets.attempts import PLAY, Step

CASES = {
    "chain-play": [
        Step(PLAY, misses=["start crash c2, 700 request x c1 n3"]),
        Step(PLAY, misses=["800 crash c1, 905 request x=4 c2 n1"]),
    ],
    "chain-break": [
        Step(
            'server = variants => crashes = "n1"; cut_links = [("n1","n2")]; server = variants',
            misses=['crashes = "n2" => crashes = "n1"', "cut_links = [ => cut_links = [] and ["],
        )
    ],
    "chain-own": [Step(PLAY, misses=["start crash n1, start crash n3"])],
    "primary-play": [Step(PLAY, misses=["start crash n2"])],
    "primary-early": [Step("= 1_500 => = 900", misses=["= 1_500 => = 1_400"])],
    "primary-retry": [Step('= [] => = [("n1","c1")]', misses=['= [] => = [("n1","c2")]'])],
}

GESTURES = {
    "chain-play": ["play", "play"],
    "chain-break": ['edit "n2"\ncut_links = [("n2", "n3")] => "n1"\ncut_links = [("n1", "n2")]; play'],
    "chain-own": ["play"],
    "primary-play": ["play"],
    "primary-early": ["edit = 1_500 => = 900; play"],
    "primary-retry": ['edit = [] => = [("n1", "c1")]; play'],
}

"""The steps of the workshop `your-store`."""

from tests.widgets.attempts import Step

CASES = {
    "service-break": [Step('= "n3" => = "n1"', misses=['= "n3" => = "n2"'])],
    "shards-break": [Step("= 150 => = 210", "= 150 => = 200", misses=["= 150 => = 225", "= 150 => = 650"])],
}

GESTURES = {
    "service-break": ['edit = "n3" => = "n1"; play'],
    "shards-break": ["edit = 150 => = 210; play"],
}

"""What the workshop your-own-protocol says about a passed search and passed random runs is true of its own cells."""

import pytest

from dslab import System, explore, find_failure
from dslab.authoring.beside import files_beside
from tests.grading.plain import among
from tests.sections import section, shipped

SOURCE = shipped(section("your-own-protocol"))
CELLS = {cell.name: cell.text for cell in SOURCE.cells}
SILENT = "class Repaired(Cache):\n    def on_client_request(self, sender, m):\n        pass"


@pytest.mark.slow
@pytest.mark.notebook("your-own-protocol")
@pytest.mark.parametrize(("answer", "passes"), [
    pytest.param(CELLS["repair-cache-exercise"], True, id="the solution"),
    pytest.param(CELLS["repair-cache-mutant-forgets"], False, id="forgets its versions"),
    pytest.param(SILENT, False, id="never answers"),
])
def test_what_both_searches_say_of_a_cache(answer, passes):
    names = {"__name__": "__main__"}
    with among(files_beside(SOURCE)):
        for text in *(CELLS[f"cache-{name}"] for name in ("setup", "properties", "random")), answer:
            exec(text, names)
        exec(CELLS["cache-again"], names)
    assert names["tested"] is names["Repaired"]
    assert names["found"].passed == passes
    assert names["sampled"].passed == (answer != SILENT)
    if answer == SILENT:
        assert names["sampled"].verdict.name == "every_request_is_answered"
        weaker = System({"store": names["Store"], "cache": names["Repaired"]}, clients=2,
                        always=names["system"].always, eventually=names["system"].after_faults)
        assert explore(weaker, requests=[names["write"](1), names["READ"]]).passed
        assert not explore(weaker, requests=[names["READ"]]).passed, "no request at all is answered"
        sampled = find_failure(weaker, runs=5)
        assert sampled.result == "inconclusive"
        assert "simply by doing nothing" in sampled.text

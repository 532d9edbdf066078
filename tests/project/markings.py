"""The whole evidence for marking 2. It takes some minutes.

    python -m tests.project.markings [designs | bugs | chaos]
"""

import shutil
import sys
import tempfile
import tomllib
from pathlib import Path
from random import Random

from dslab.project.briefs import BRIEFS
from dslab.project.bugs import GRADED
from dslab.project.examiner import Examiner
from dslab.project.faults import CLIENTS, SERVERS
from dslab.project.markings import SECOND
from dslab.project.own_tests import read_tests, try_tests
from dslab.project.report import result_of
from dslab.project.team import read_team
from tests.project.designs import DESIGNS, INPUTS, write_design
from tests.project.teams import WORKED

OFFERED = [name for name, brief in BRIEFS.items() if not brief.for_examples]
WITNESSES = tomllib.loads(Path(__file__).with_name("witnesses.toml").read_text("utf-8"))


def found(tests, service, bugs=GRADED):
    tested = try_tests(read_tests(tests, BRIEFS[service], SECOND), BRIEFS[service], bugs)
    return [bug.__name__ for bug, test in tested.found.items() if test]


def is_witnessed(bug, service):
    name, seed = WITNESSES["found"][bug.__name__][service]
    return bool(found({name: {"seed": seed, "schedule": WITNESSES["schedules"][name]}}, service, [bug]))


def given_tests():
    """A run without faults, and the tests of the worked examples, today's and those of commit 38b0abc."""
    tests = {}
    for file in [*sorted(WORKED.glob("*/tests.toml")), INPUTS / "adapted-example" / "tests.toml"]:
        tests |= {repr(test): test for test in tomllib.loads(file.read_text("utf-8")).values()}
    return tests | {"calm": {"seed": 1, "schedule": [{"at": 3000, "do": "heal"}]}}


def chaos(random):
    """A full file of random crashes and partitions, each mended before the next."""
    def schedule():
        times = sorted(random.sample(range(6000), SECOND.most_actions))
        for start, end in zip(times[::2], times[1::2]):
            node, nodes = random.choice(SERVERS), random.sample(CLIENTS, len(CLIENTS))
            if random.random() < 0.5:
                yield from ({"at": start, "do": "crash", "node": node}, {"at": end, "do": "restart", "node": node})
            else:
                groups = [[node, *nodes[:2]], [*(one for one in SERVERS if one != node), *nodes[2:]]]
                yield from ({"at": start, "do": "partition", "groups": groups}, {"at": end, "do": "heal"})

    return {str(seed): {"seed": seed, "schedule": list(schedule())} for seed in range(SECOND.most_tests)}


def points(examiner, folder, marking=2):
    return result_of("team", examiner.judge(read_team(folder, marking)))["json"]["points"]


if __name__ == "__main__":
    parts = sys.argv[1:] or ["designs", "bugs", "chaos"]
    for seed in "123" * ("designs" in parts):
        with tempfile.TemporaryDirectory() as home, Examiner(seed, sandbox=False) as examiner:
            folders = {name: write_design(name, Path(home, name)) for name in DESIGNS}
            for name, tests in {"adapted example": INPUTS / "adapted-example",
                                "strong example with sets": WORKED / "strong"}.items():
                folders[f"{name} and its tests"] = copy = shutil.copytree(folders[name], Path(home, f"{name} 2"))
                shutil.copy(tests / "tests.toml", copy)
            print(f"seed {seed}:", {name: points(examiner, folder) for name, folder in folders.items()}, flush=True)
    for service in OFFERED * ("bugs" in parts):
        assert all(is_witnessed(bug, service) for bug in GRADED) and not found(given_tests(), service)
        print(f"{service}: each of {len(GRADED)} bugs has a witness, and the given tests find none", flush=True)
    for service in OFFERED * ("chaos" in parts):
        print(f"{service}: random faults find", found(chaos(Random(service)), service), flush=True)

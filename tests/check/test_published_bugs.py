"""A hand-written schedule shows each published bug in its model, and the repair survives the same schedule."""

import pytest

from dslab import check_trace, simulate
from tests.inputs.published_bugs import bookkeeper, cassandra, dgraph, elasticsearch, zookeeper


@pytest.mark.parametrize("model", [bookkeeper, cassandra, dgraph, elasticsearch, zookeeper])
def test_the_schedule_breaks_only_the_buggy_model(model):
    for system, expected in [(model.buggy, "violated"), (model.repaired, "held")]:
        trace = simulate(system, seed=1, schedule=model.SCHEDULE, until=7_000)
        assert [verdict.status for verdict in check_trace(trace)] == [expected]

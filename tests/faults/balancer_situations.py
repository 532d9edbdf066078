"""What the situations claim about a balancer with health checks."""

from .balancer_claims import used
from .network_claims import NAMES, named


def uses(truth, names=""):
    return truth.up("b1") and used(truth) == named(truth, names)


CLAIMS = {
    r"b1 has marked every server as down, so it rejects all requests\.": uses,
    r"b1 forwards all requests to (\w+)\.": uses,
    rf"b1 forwards requests to {NAMES} in turn\.": uses,
    r"b1 is still using (\w+), whose replies can no longer arrive\.": lambda t, server: (
        t.up("b1") and server in used(t) and server not in t.reach("b1")
    ),
}

"""Three services in trouble: old reports, a popular video, and a lost database."""

from __future__ import annotations

from collections.abc import Sequence

from dslab.sim.case import at

from . import caches, health
from .policies import Policy
from .protocol import service
from .runs import Run, run
from .variants import ByReports, Reporting

REPORTS_MS, VIDEOS_MS, SHOP_MS = 30_000, 6_000, 8_000       # for how long the users send
SHOP_SERVERS, PATIENCE = 6, 500


def old_reports(policy: Policy, *, every: float = 1_000, slow: int = 0, seed: int = 1) -> Run:
    """Four balancers go by the reports of eight servers. Server number `slow`, if any, is five times slower."""
    work = [1_000 if number == slow else 200 for number in range(1, 9)]
    return run(service(work, policy, balancers=4, balancer=ByReports, server=Reporting, report_every=every, rate=30,
                       duration=REPORTS_MS), seed=seed)


def popular_video(policy: Policy, *, popular: float = 40, seed: int = 1) -> Run:
    """Six servers with caches stand on a ring, and `popular` percent of the requests are for one video."""
    return run(service([20] * 6, policy, balancer=caches.OnRing, server=caches.Caching, users=caches.Viewers,
                       popular=popular, rate=160, duration=VIDEOS_MS, equal_sizes=True), seed=seed)


def lost_database(rule: health.Rule, lose: Sequence[str], crash: Sequence[str] = (), *, seed: int = 1) -> Run:
    """Of a shop's six servers, some lose the database and some crash. Three can carry the load, but two can't."""
    system = service([40] * SHOP_SERVERS, balancer=health.Checking, server=health.ShopServer, users=health.Shoppers,
                     rule=rule, lose_database=tuple(lose), rate=60, duration=SHOP_MS, equal_sizes=True)
    return run(system, seed=seed, schedule=[at(health.FAULT_AT, "crash", node=name) for name in crash],
               patience=PATIENCE)

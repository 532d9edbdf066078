"""A variant of raft.membership that changes from the old to the new servers without the step between."""

from __future__ import annotations

from . import membership
from .configuration import leave_joint


class SwitchesAtOnce(membership.Server):
    """A faulty server that switches straight to the new configuration, without the joint configuration C_old,new."""

    catalogue = "C22"

    def propose(self, configuration, client=None, number=0):
        super().propose(leave_joint(configuration) if configuration.joint else configuration, client, number)

"""Runs a proof without opening a lab."""

import dslab
from dslab.check.random_faults import random_schedule
from dslab.sim.commands import misread
from dslab.sim.proof import Without
from dslab.widgets.without import false_lines


def broken(proof, case, **change):
    """The labels of the lines that are false in a case, the first to fail first."""
    system = proof.watched(case, **change)
    assert not misread(case.schedule, system), "the form of this proof's lab would refuse the case's own command"
    trace = dslab.simulate(system, seed=case.seed, schedule=case.schedule, until=case.until)
    return [label for label, _ in false_lines(proof, dslab.check_trace(trace))]


def broken_without(proof, label, keep=False):
    run = proof.without[label]
    if not isinstance(run, Without):
        return list(run(keep).false)
    return broken(proof, run.kept or run.case) if keep else broken(proof, run.case, **run.change)


def with_random_faults(proof, case, seed):
    """For a proof whose model allows every crash, pause and loss."""
    return case._replace(seed=seed, schedule=random_schedule(proof.system(case), seed, case.until))

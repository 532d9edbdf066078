"""Judges a Raft of any design. The answer is all that runs; its commands are those of `protocols/kv_store/`.

    cluster      the system, and the five named attributes in the form that properties and views read
    properties   what must hold after every event
    progress     when a request must be answered
    steering     a run whose next fault depends on what the servers show
    scenarios    the runs of each step
    targets      timers, messages and latency
    judge        the checks, and what they say
"""

"""The safety runs: a search for faults under which a service gives a wrong answer."""

"""Why the grader cannot judge some answers that a notebook can. Each reason names the way out."""

EXPLORED = (
    "`explore` copies a node's whole state, but a student's node stays in the sandbox. Call `find_failure` in the "
    "check instead"
)
CLIENT = (
    "clients record the history that is judged, so a student's subclass of `Client` cannot be used as one. Provide the "
    "client yourself, and ask for a function that it calls"
)
PROPERTY = (
    "a property receives the whole `World`, which cannot be passed into the sandbox. Ask for a function of plain "
    "values, such as the servers' states, and call it from a property of your own"
)
METHOD = (
    "the check uses a method or property of a student's node, but only its handlers are accessible in the sandbox. "
    "Deliver a message and test the node's attributes, or ask for a plain function"
)
TWO_RUNS = (
    "two runs or harnesses take turns using student nodes with the same name, but the sandbox keeps only the newer "
    "node. Finish one run before you start the next"
)


def not_carried(why: object) -> str:
    """Returns the reason for a value that cannot pass between a check and an answer."""
    return (
        f"the grader cannot transfer a value between the check and the answer ({why}). Use plain data, or a message, "
        "dataclass or enum that a given cell defines or imports"
    )


def not_comparable(name: str) -> str:
    """Returns the reason for two returned objects that claim to be equal, where the exercise does not ask for that."""
    return (
        f"the answer returned two objects of class {name:.100} that claim to be equal, but the model answer defines no "
        "comparisons for a class of that name. Compare their attributes, or define `__eq__` in the model answer's "
        "class"
    )

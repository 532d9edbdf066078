"""The rewording changes a message, but not the phrase that another module searches for."""

import ast

from tests.rewording.garbling import Garbler

SOURCE = """
message = f"{'n1'} discards entry 2."
kind = "copied reply"
is_found = " discards entry " in message
"""


def test_a_parser_no_longer_finds_its_phrase():
    names = {}
    exec(ast.unparse(Garbler().visit(ast.parse(SOURCE))), names)
    assert names["message"] == "n1 sdracsid yrtne 2."
    assert names["kind"] == "copied reply"
    assert not names["is_found"]

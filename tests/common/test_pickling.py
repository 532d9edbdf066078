"""Code that is copied into another process still knows where it was written."""

import io
import pickle

from dslab.common.pickling import CodePickler


def test_a_function_and_those_inside_it_keep_the_name_of_their_cell():
    cell = {"__name__": "__main__"}
    exec(compile("def adder(a):\n    return lambda b: a + b", "<cell 7>", "exec"), cell)
    file = io.BytesIO()
    CodePickler(file).dump(cell["adder"])

    adder = pickle.loads(file.getvalue())
    add_two = adder(2)
    assert adder is not cell["adder"] and add_two(3) == 5
    assert adder.__code__.co_filename == add_two.__code__.co_filename == "<cell 7>"

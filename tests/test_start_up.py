"""Processes do not wait for packages that they never use."""

import subprocess
import sys

import pytest

from tests.places import ROOT

pytestmark = pytest.mark.slow

BUILD = """
import contextlib, sys
from dslab.__main__ import main
with contextlib.suppress(SystemExit):
    main(["build", "--help"])
loaded = list(sys.modules)
print(sys.modules["rfc3987_syntax"], loaded.index("rfc3987_syntax") < loaded.index("jsonschema"))
"""


def last_line(program):
    done = subprocess.run([sys.executable, "-c", program], cwd=ROOT, capture_output=True, text=True, check=True)
    return done.stdout.splitlines()[-1]


def test_a_command_blocks_the_slow_grammar_before_jsonschema_can_load_it():
    assert last_line(BUILD) == "None True"


def test_a_node_of_the_bank_does_not_load_ipython():
    assert last_line("import sys, dslab.lessons.tls.bank; print('IPython' in sys.modules)") == "False"

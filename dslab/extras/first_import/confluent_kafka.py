"""Installs Kafka's client when it is first imported, and gives way to it.

Cells and programs import the client before anything of dslab. So an editable install puts this folder on the path
(see commands/setup/link.py), after site-packages: Python gets here only if the client is missing. Under `lab` the
folder comes first, until `extras.is_installed` moves it to the end.
"""

import importlib
import sys
import textwrap

from dslab import extras


class MissingClientError(ModuleNotFoundError):
    """Kafka's client is missing; the text says why, and what to do."""

    def _render_traceback_(self) -> list[str]:  # IPython calls this in place of its own traceback
        return textwrap.wrap(str(self), 100)


if __name__ == "confluent_kafka":
    del sys.modules[__name__]
    if reason := extras.provide("kafka-client"):
        raise MissingClientError(f"{reason}.", name=__name__)
    importlib.import_module(__name__)  # the statement that imports gets what is in sys.modules now

"""The process in which `dslab.extras` installs one extra. If that fails, it prints why."""

import sys

from dslab.commands import colab
from dslab.commands.setup import pins
from dslab.commands.setup.environment import Environment
from dslab.extras import COLAB_MARK

if __name__ == "__main__":
    environment, name = Environment(tell=lambda line: None), sys.argv[1]
    on_colab = COLAB_MARK.exists()
    reason = colab.install(pins.for_extra(environment.metadata(), name)) if on_colab else environment.add_extra(name)
    sys.stdout.buffer.write((reason or "").encode("utf-8", "replace"))

"""Strict nbval on one notebook. This file must not import dslab, because kernels are forked from its process."""

import contextlib
import io
import multiprocessing
import os
import subprocess
import sys

import pytest
from jupyter_client.provisioning import local_provisioner

NBVAL = ["--disable-plugin-autoload", "-p", "nbval.plugin", "-p", "no:cacheprovider", "--nbval", "-q", "--assert=plain",
         "-p", "dslab_nbval_notice",  # the installed copy, which speeds nbval up and imports nothing from dslab
         "--nbval-cell-timeout=240"]  # before the test's own limit, so that the failure names a cell that hangs


def as_a_user_does(file):
    """pytest's exit status and its words."""
    done = subprocess.run([sys.executable, "-m", "pytest", *NBVAL, file.name], cwd=file.parent, capture_output=True,
                          text=True, errors="replace")
    return done.returncode, done.stdout


def with_a_forked_kernel(file):
    """The same, in a process that serves for nothing else."""
    assert "dslab" not in sys.modules
    os.chdir(file.parent)
    local_provisioner.launch_kernel = _Kernel().launch
    with contextlib.redirect_stdout(io.StringIO()) as said:
        return int(pytest.main([*NBVAL, file.name])), said.getvalue()


class _Kernel:
    """What Jupyter needs of a `Popen`. The fork is made before this process has threads or sockets."""

    stdin = stdout = stderr = None

    def __init__(self):
        from ipykernel.kernelapp import launch_new_instance  # only here: it changes how widgets send their messages

        theirs, self._pipe = multiprocessing.Pipe(duplex=False)
        self.pid, self._status = os.fork(), None
        if not self.pid:
            try:
                self._pipe.close()
                os.setsid()
                sys.argv = [*theirs.recv(), f"--IPKernelApp.parent_handle={os.getppid()}"]
                launch_new_instance()
            finally:
                os._exit(1)

    def launch(self, command, **_):
        self._pipe.send(command[command.index("ipykernel_launcher"):])
        return self

    def poll(self):
        if self._status is None and (ended := os.waitpid(self.pid, os.WNOHANG))[0]:
            self._status = os.waitstatus_to_exitcode(ended[1])
        return self._status

    wait = poll  # Jupyter polls until the end, and only then waits

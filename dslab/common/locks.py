"""File locks between processes, on Windows too. The set-up uses them, so they need only the standard library."""

import sys


def take_lock(descriptor: int, wait: bool) -> None:
    """Lock an open file until it is closed. Windows locks the byte at its position, which others then cannot read.

    Raises:
        OSError: another process holds it and `wait` is false, or the file system has no locks.
    """
    if sys.platform == "win32":
        import msvcrt

        while True:
            try:
                msvcrt.locking(descriptor, msvcrt.LK_LOCK if wait else msvcrt.LK_NBLCK, 1)
                return
            except OSError:  # LK_LOCK gives up after ten seconds
                if not wait:
                    raise
    else:
        import fcntl

        fcntl.flock(descriptor, fcntl.LOCK_EX | (0 if wait else fcntl.LOCK_NB))

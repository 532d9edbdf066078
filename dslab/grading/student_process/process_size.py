"""Measures the memory of an answer's process, for systems that can't limit it.

A limit that rests on these samples is approximate: it misses brief peaks, and memory that is compressed or swapped out.
"""


def resident_bytes(pid: int) -> int:
    """Return how much memory a process occupies, or 0 if it has ended.

    Linux limits the address space instead. That says little on macOS, where each process reserves many gigabytes.
    """
    import psutil  # a browser has none

    try:
        return int(psutil.Process(pid).memory_info().rss)
    except (psutil.Error, OSError):
        return 0

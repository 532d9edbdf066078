"""Calls the C library of Linux."""

import ctypes
import os
from typing import Any

from dslab.common.system_calls import ABI

if ABI:
    library = ctypes.PyDLL(None, use_errno=True)  # holds the interpreter's lock, as a fork must


def libc(function: str, *arguments: Any) -> int:
    """A function of the C library, an int passed as a long; OSError if it answers -1."""
    result = getattr(library, function)(*(ctypes.c_long(a) if isinstance(a, int) else a for a in arguments))
    if result == -1:
        number = ctypes.get_errno()
        raise OSError(number, f"{function}{arguments[:1] if function == 'syscall' else ''}: {os.strerror(number)}")
    return result

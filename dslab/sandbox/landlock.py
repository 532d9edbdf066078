"""Restricts by Landlock what a process may read, write, execute and connect to."""

import os
import stat
import struct
from collections.abc import Iterable, Sequence
from pathlib import Path
from typing import NamedTuple

from dslab.common.system_calls import O_PATH
from dslab.sandbox.c_library import libc

# Landlock's rights to files, in the order of their bits.
_RIGHTS = """
execute write_file read_file read_dir remove_dir remove_file make_char make_dir make_reg make_sock make_fifo make_block
make_sym refer truncate ioctl_dev
"""
_BITS = {name: 1 << place for place, name in enumerate(_RIGHTS.split())}
_NULL, _URANDOM = Path("/dev/null"), Path("/dev/urandom")


class Program(NamedTuple):
    """What a child needs to become another program.

    Args:
        executables: the program and its dynamic loader; both must be readable too.
        ports: to which it may connect. Landlock enforces this from Linux 6.7 on, and does not look at the host.
    """

    executables: Sequence[Path]
    ports: Sequence[int]


def abi_version() -> int:
    """Returns the version of this kernel's Landlock. Raises OSError if it has none."""
    return libc("syscall", 444, None, 0, 1)  # landlock_create_ruleset


def restrict(scratch: Path, readable: Iterable[Path], program: Program) -> None:
    """Only read what is readable, only write in the scratch, only execute and connect as `program` says."""
    version = abi_version()
    known = (1 << {1: 13, 2: 14, 3: 15, 4: 15}.get(version, 16)) - 1
    network, scopes = (3 if version >= 4 else 0), (3 if version >= 6 else 0)  # TCP; abstract sockets, signals
    rules = libc("syscall", 444, struct.pack("QQQ", known, network, scopes), 24, 0)
    of_files = _rights("execute write_file read_file truncate ioctl_dev")  # what a rule for a file may name
    grants = dict.fromkeys([*readable, _URANDOM], _rights("read_file read_dir"))
    grants[_NULL] = _rights("read_file write_file")
    grants[scratch] = _rights(
        "read_file read_dir write_file truncate make_reg make_dir make_sym remove_file remove_dir refer"
    )
    grants |= {path: grants.get(path, 0) | _rights("read_file read_dir execute") for path in program.executables}
    for port in program.ports if network else ():
        libc("syscall", 445, rules, 2, struct.pack("QQ", 2, port), 0)  # landlock_add_rule: connect
    for path, rights in grants.items():
        beneath = os.open(path, O_PATH)
        rights &= known if stat.S_ISDIR(os.fstat(beneath).st_mode) else known & of_files
        libc("syscall", 445, rules, 1, struct.pack("=Qi", rights, beneath), 0)  # landlock_add_rule
        os.close(beneath)
    libc("syscall", 446, rules, 0)  # landlock_restrict_self
    os.close(rules)


def _rights(names: str) -> int:
    """Bits of Landlock's rights to files."""
    return sum(_BITS[name] for name in names.split())

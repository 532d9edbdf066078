"""The table of system calls: which the grader's sandbox allows, and at which the tracer stops a program.

Where two filters differ, Linux prefers a refusal to a stop. So the sandbox leaves each traced call to the tracer.
"""

from __future__ import annotations

import errno
import functools
import platform
import re
import struct
import sys

_ABIS = {"x86_64": (0, 0xC000003E), "aarch64": (1, 0xC00000B7)}  # column of _CALLS, AUDIT_ARCH of seccomp
ABI = _ABIS.get(platform.machine()) if sys.platform == "linux" and sys.maxsize > 2**32 else None

# A Python has only the constants of the headers that it was built with, and older builds of conda lack these.
O_PATH = 0o10000000
F_SETPIPE_SZ = 1031

# Allowed whatever their arguments: name, number on x86_64, number on aarch64 (empty: it has no such call).
_CALLS = """
read:0:63 write:1:64 close:3:57 fstat:5:80 lseek:8:62 mmap:9:222 mprotect:10:226 munmap:11:215 brk:12:214
rt_sigaction:13:134 rt_sigprocmask:14:135 rt_sigreturn:15:139 rt_sigpending:127:136 rt_sigtimedwait:128:137
rt_sigsuspend:130:133 sigaltstack:131:132 pread64:17:67 pwrite64:18:68 readv:19:65 writev:20:66 preadv:295:69
pwritev:296:70 preadv2:327:286 pwritev2:328:287 open:2: openat:257:56 creat:85: access:21: faccessat:269:48
faccessat2:439:439 stat:4: lstat:6: newfstatat:262:79 statx:332:291 statfs:137:43 fstatfs:138:44 readlink:89:
readlinkat:267:78 getdents:78: getdents64:217:61 getcwd:79:17 chdir:80:49 fchdir:81:50 umask:95:166 mkdir:83:
mkdirat:258:34 rmdir:84: unlink:87: unlinkat:263:35 rename:82: renameat:264:38 renameat2:316:276 symlink:88:
symlinkat:266:36 ftruncate:77:46 fallocate:285:47 fsync:74:82 fdatasync:75:83 flock:73:32 sendfile:40:71
copy_file_range:326:285 fadvise64:221:223 dup:32:23 dup2:33: dup3:292:24 pipe:22: pipe2:293:59
close_range:436:436 select:23: pselect6:270:72 poll:7: ppoll:271:73 epoll_create:213: epoll_create1:291:20
epoll_ctl:233:21 epoll_wait:232: epoll_pwait:281:22 eventfd2:290:19 recvfrom:45:207 shutdown:48:210
getsockname:51:204 getsockopt:55:209 mremap:25:216 madvise:28:233 msync:26:227 exit:60:93 exit_group:231:94
futex:202:98 set_robust_list:273:99 rseq:334:293 membarrier:324:283 restart_syscall:219:128 sched_yield:24:124
sched_getaffinity:204:123 getcpu:309:168 getpid:39:172 getppid:110:173 gettid:186:178 getuid:102:174
geteuid:107:175 getgid:104:176 getegid:108:177 getresuid:118:148 getresgid:120:150 getgroups:115:158
getpgid:121:155 getpgrp:111: getsid:124:156 capget:125:90 nanosleep:35:101 clock_nanosleep:230:115
clock_gettime:228:113 clock_getres:229:114 gettimeofday:96:169 time:201: times:100:153 getitimer:36:102
pause:34: getrusage:98:165 getrlimit:97:163 setrlimit:160:164 getpriority:140:141
sysinfo:99:179 uname:63:160 getrandom:318:278
"""
# Allowed with one of these values: name, numbers, which argument, values.
_CALLS_WITH = {
    "prlimit64:302:261": (0, [0]),  # of itself only
    "ioctl:16:29": (1, [0x5401, 0x5413, 0x541B, 0x5421, 0x5450, 0x5451, 0x802C542A]),  # is it a terminal, blocking
    "fcntl:72:25": (1, [*range(8), *range(36, 39), 1030, 1032, 1034]),  # no F_SETOWN, F_SETSIG: they send signals
    "socketpair:53:199": (0, [1]),  # AF_UNIX: both ends stay in the process
    "prctl:157:167": (0, [15, 16, 38, 39, 0x53564D41]),  # names, no_new_privs; never the parent's death signal
}
# For a child that serves, and before the lists above: for each argument that matters, a mask and the values allowed.
_Table = dict[str, dict[int, tuple[int, list[int]]]]
_ALL_BITS = 0xFFFFFFFF
_SERVER_CALLS: _Table = {
    "accept:43:202": {},
    "accept4:288:242": {},
    "getpeername:52:205": {},
    "setsockopt:54:208": {1: (_ALL_BITS, [1, 6]), 2: (_ALL_BITS, [*range(1, 10), 13, 15, 20, 21])},  # everyday options
    "socket:41:198": {0: (_ALL_BITS, [2]), 1: (0xF, [1]), 2: (_ALL_BITS, [0, 6])},  # TCP: socketserver always makes one
    "sendmsg:46:211": {2: (_ALL_BITS, [0])},  # asyncio uses it; without flags, because MSG_FASTOPEN connects
    "socketpair:53:199": {0: (_ALL_BITS, [1]), 1: (0xF, [1])},  # streams only: sendmsg can address a datagram
}
# For a child that becomes a program, and before those of a server.
_PROGRAM_CALLS: _Table = {
    "execve:59:221": {},
    "arch_prctl:158:": {},
    "set_tid_address:218:96": {},
    "connect:42:203": {},
    "recvmsg:47:212": {},
    "sendmsg:46:211": {2: (0x20000000, [0])},  # no MSG_FASTOPEN: Landlock does not see that it connects
    "clone:56:220": {0: (0, [])},  # never: a second thread that calls execve would no longer die with the parent
}
# For a child with doors, and before those of a server.
_CLIENT_CALLS = {name: _PROGRAM_CALLS[name] for name in ("connect:42:203", "recvmsg:47:212", "sendmsg:46:211")}
_LISTEN_NUMBER = (50, 201)  # asyncio calls it on a socket that listens already: it succeeds, but is not done
CLONE_NUMBER = (56, 220)
_SENDTO_NUMBER = (44, 206)
_CLONE3, _NEWEST = 435, 469  # the same everywhere; the newest call when the list was made

# For a program in any language, and for its compiler. They may start threads and processes, and signal each other.
# They get no socket but a local pair, and no named pipe, whose opening would wait in real time.
_RUNTIME_CALLS = """
execve:59:221 fork:57: vfork:58: wait4:61:260 waitid:247:95 kill:62:129 tkill:200:130 tgkill:234:131 arch_prctl:158:
set_tid_address:218:96 chmod:90: fchmod:91:52 fchmodat:268:53 link:86: linkat:265:37 truncate:76:45 utimensat:280:88
eventfd:284: epoll_pwait2:441:441 recvmsg:47:212 mincore:27:232 alarm:37: setitimer:38:103 timer_create:222:107
timer_settime:223:110 timer_gettime:224:108 timer_delete:226:111 timerfd_create:283:85 timerfd_settime:286:86
timerfd_gettime:287:87 sched_getparam:143:121 sched_getscheduler:145:120 sched_get_priority_max:146:125
sched_get_priority_min:147:126 getpeername:52:205
"""
_ANY_LANGUAGE: _Table = {name: {} for name in _RUNTIME_CALLS.split()} | {
    "clone:56:220": {0: (0x7E82A000, [0])},  # no new namespace, no other parent, no child that the tracer misses
    "mmap:9:222": {3: (0x21, [0, 0x1, 0x20])},  # not both shared and anonymous: such memory need not count as resident
}
# In the sandbox, these reach Linux only through the tracer. Without one, they answer ENOSYS.
_TRACER_ONLY = """
sync:162:81 syncfs:306:267 setpgid:109:154 setsid:112:157 sched_setaffinity:203:122 accept:43:202 accept4:288:242
execveat:322:281 pidfd_send_signal:424:424 seccomp:317:277
"""
_SAVING_CALLS = "splice:275:76 sync_file_range:277:84"  # they reach nothing that sendfile and fsync do not
PROFILES: dict[str, _Table] = {
    "server": _SERVER_CALLS,
    "program": _PROGRAM_CALLS,
    "client": _CLIENT_CALLS,
    "build": _ANY_LANGUAGE | {"setpgid:109:154": {}, "setsid:112:157": {}},
    # It stays in its process group, where the tracer waits for it. 22 adds the tracer's filter, which only narrows,
    # and 26 takes the cycle counter away.
    "run": _ANY_LANGUAGE | {"prctl:157:167": {0: (_ALL_BITS, [15, 16, 22, 26, 38, 39, 0x53564D41])}}
    | {name: {} for name in (_TRACER_ONLY + _SAVING_CALLS).split()},
}

# These answer ENOSYS in both filters. They would wait, write or start a thread where the tracer can't see it.
_ABSENT = """
clone3:435:435 openat2:437:437 io_uring_setup:425:425 io_setup:206:0 futex_waitv:449:449 userfaultfd:323:282
ptrace:101:117
"""
# The tracer's methods, each with the calls that it handles. Those of the last lines handle the call of their name.
_HANDLERS = {
    "read": "read readv accept accept4",
    "pselect": "pselect6",
    "epoll_wait": "epoll_wait epoll_pwait",
    "pause": "pause rt_sigsuspend",
    "sigtimedwait": "rt_sigtimedwait",
    "fsync": "fsync fdatasync",
    "sync": "sync syncfs",
    "write": "write pwrite64 writev pwritev pwritev2 sendfile splice copy_file_range",
    "open_file": "open openat creat",
    "truncate": "truncate ftruncate",
    "rename": "rename renameat renameat2 mkdir mkdirat rmdir link linkat unlink unlinkat",
    "close_one": "close",
    "dup2": "dup2 dup3",
    "close_many": "close_range exit_group execve execveat",
    "kill": "kill tkill tgkill pidfd_send_signal",
    "stay": "setpgid setsid sched_setaffinity",
    "absent": "seccomp" + _ABSENT,
} | {name: name for name in (
    "recvfrom", "recvmsg", "getrandom", "poll", "ppoll", "select", "epoll_pwait2", "nanosleep", "clock_nanosleep",
    "futex", "sched_yield", "exit", "wait4", "waitid", "clock_gettime", "gettimeofday", "time", "times", "getrusage",
    "alarm", "setitimer", "timer_create", "timer_settime", "timer_delete", "timerfd_create", "timerfd_settime", "msync",
    "getpid", "getppid", "clone", "sched_getaffinity")}  # fmt: skip
# On x86-64. A call that the sandbox would refuse has no number here, so it can't get a handler by mistake.
NUMBER_OF = {entry.split(":")[0]: int(entry.split(":")[1])
             for entry in [*(_CALLS + _ABSENT).split(), *_CALLS_WITH, *PROFILES["run"]]}
TRACED = {handler: tuple(NUMBER_OF[name.partition(":")[0]] for name in names.split())
          for handler, names in _HANDLERS.items()}


def why_python_lacks(problem: str) -> str:
    """Says what to do if an error's text is about a name that this build of Python lacks; otherwise ""."""
    lacking = re.search(r"module '_?(\w+)' has no attribute '(\w+)'", problem)
    if not lacking or lacking[1] not in sys.stdlib_module_names:
        return ""
    return (f"this Python ({sys.base_prefix}) was built without {lacking[1]}.{lacking[2]}; "
            "use another Python, and delete .venv if there is one")


@functools.cache
def call_filter(*profiles: str) -> bytes:
    """The system call filter as BPF: the processor first, then the number, then arguments.

    Args:
        profiles: names out of PROFILES. Where two have a rule for one call, the later one holds.
    """
    assert ABI
    column, processor = ABI
    results = (0x7FFF0000, 0x7FF00000, 0x50000 | errno.EPERM, 0x50000 | errno.ENOSYS)
    allow, trace, deny, unknown = ((0x06, 0, 0, result) for result in results)

    def load(offset: int) -> tuple[int, int, int, int]:
        return (0x20, 0, 0, offset)

    def equal(value: int, then: list[tuple[int, int, int, int]]) -> list[tuple[int, int, int, int]]:
        return [(0x15, 0, len(then), value), *then]

    code = [load(4), (0x15, 1, 0, processor), deny, load(0), (0x25, 0, 1, _NEWEST), unknown]
    if "server" in profiles:
        code += equal(_LISTEN_NUMBER[column], [(0x06, 0, 0, 0x50000)])  # the error number 0
    more = {entry: arguments for name in profiles for entry, arguments in PROFILES[name].items()}
    traced = _TRACER_ONLY.split() if "run" in profiles else []
    for entry, arguments in more.items():
        if number := entry.split(":")[1 + column]:
            tests = []
            for argument, (mask, values) in arguments.items():
                past_deny = [(0x15, len(values) - place, 0, value) for place, value in enumerate(values)]
                tests += [load(16 + 8 * argument), (0x54, 0, 0, mask), *past_deny, deny]
            code += equal(int(number), [*tests, trace if entry in traced else allow])
    for entry in _CALLS.split():
        if number := entry.split(":")[1 + column]:
            code += equal(int(number), [allow])
    for entry, (argument, values) in _CALLS_WITH.items():
        choices = [step for value in values for step in equal(value, [allow])]
        code += equal(int(entry.split(":")[1 + column]), [load(16 + 8 * argument), *choices, deny])
    code += equal(CLONE_NUMBER[column], [load(16), (0x45, 0, 1, 0x10000), allow, deny])  # CLONE_THREAD
    address = 16 + 8 * 4  # of sendto: none, so only to whom the socket is connected
    code += equal(_SENDTO_NUMBER[column], [load(address), *equal(0, [load(address + 4), *equal(0, [allow])]), deny])
    for entry in _ABSENT.split() if "run" in profiles else ():
        code += equal(int(entry.split(":")[1 + column]), [unknown])
    code += equal(_CLONE3, [unknown])  # its flags lie in memory, out of a filter's sight: the C library takes clone
    return b"".join(struct.pack("HBBI", *step) for step in [*code, deny])

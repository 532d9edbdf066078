"""A real etcd cluster on this machine: started, killed and measured.

Source: etcd 3.4 or newer, etcd.io; it runs Raft as in D. Ongaro, J. Ousterhout, "In Search of an Understandable
Consensus Algorithm", with ticks of one heartbeat and election timeouts of T to 2T. It is spoken to over its own
HTTP/JSON gateway.
"""

from __future__ import annotations

import base64
import http.client
import json
import re
import shutil
import signal
import subprocess
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from typing import Any, NamedTuple

from dslab.live.keeper import Keeper, ServiceError

from .ports import Ports

HEARTBEAT, ELECTION_TIMEOUT = 100, 1000     # ms; etcd's own defaults
HEARTBEATS, LONGEST_TIMEOUT = 5, 50_000     # etcd's bounds on the election timeout: in heartbeats, in ms
OLDEST = (3, 4)                             # the first version whose gateway answers under /v3/
START_SECONDS = 60                          # a busy machine may need so long until a leader is there
PLACES = "/usr/bin:/usr/sbin:/usr/local/bin:/opt/homebrew/bin"
GET = "get it from etcd.io, or run `apt-get install etcd-server` (Debian 12+, Ubuntu 24.04+)"
# How etcd names the architecture that it was built for when it refuses to run there: as text, or in a JSON log line.
_UNSUPPORTED = re.compile(r'ETCD_UNSUPPORTED_ARCH(?:=|.*"arch": ?")(\w+)')


class NoAnswerError(ServiceError):
    """A member did not answer in time, or not as it should."""


class Found(NamedTuple):
    """What the probe found: the program and its version, or why not."""

    path: str | None
    version: str = ""
    why_not: str = ""


def probe() -> Found:
    """Looks for the etcd program on this machine, and returns what it found.

    The result has the program's `path` and `version`. If etcd is missing or unusable, `path` is None and `why_not`
    gives the reason.
    """
    path = shutil.which("etcd") or shutil.which("etcd", path=PLACES)
    if path is None:
        return Found(None, why_not=f"etcd is not installed; {GET}")
    try:
        said = _ask_version(path, _environment(path))
    except (OSError, subprocess.TimeoutExpired):
        return Found(None, why_not=f"{path} does not start; {GET}")
    version = re.search(r"etcd Version: ((\d+)\.(\d+)\S*)", said)
    needed = f"{OLDEST[0]}.{OLDEST[1]} or newer"
    if version is None:
        return Found(None, why_not=f"{path} is not etcd {needed}; {GET}")
    if (int(version[2]), int(version[3])) < OLDEST:
        return Found(None, why_not=f"etcd {version[1]} is too old (requires {needed}); {GET}")
    return Found(path, version[1])


def _ask_version(path: str, environment: dict[str, str]) -> str:
    answer = subprocess.run([path, "--version"], capture_output=True, text=True, errors="replace", timeout=60,
                            env=environment, stdin=subprocess.DEVNULL)  # fmt: skip
    return answer.stdout + answer.stderr


def _environment(path: str) -> dict[str, str]:
    """On some architectures etcd runs only if a variable names the one it was built for, which its refusal tells."""
    refused = _UNSUPPORTED.search(_ask_version(path, {}))
    return {"ETCD_UNSUPPORTED_ARCH": refused[1]} if refused else {}


def _check_timing(heartbeat: int, timeout: int) -> None:
    """Refuses what etcd would refuse, and names the nearest timings that it takes."""
    if not all(str(ms).isdecimal() and int(ms) > 0 for ms in (heartbeat, timeout)):
        rule, beat, shortest = "positive whole numbers of milliseconds", HEARTBEAT, ELECTION_TIMEOUT
    elif not HEARTBEATS * int(heartbeat) <= int(timeout) <= LONGEST_TIMEOUT:
        rule = f"an election timeout of at least {HEARTBEATS} heartbeats and at most {LONGEST_TIMEOUT} ms"
        beat = min(int(heartbeat), LONGEST_TIMEOUT // HEARTBEATS)
        shortest = min(max(int(timeout), HEARTBEATS * beat), LONGEST_TIMEOUT)
    else:
        return
    raise ServiceError(f"etcd rejects heartbeat {heartbeat!r} with election timeout {timeout!r}, because it requires "
                       f"{rule}; use heartbeat={beat}, election_timeout={shortest}")


class Cluster:
    """Members m1, m2, ... of an etcd cluster; made by `etcd`.

    Attributes:
        members: their names.
        heartbeat, election_timeout: ms.
        version: of etcd.
    """

    def __init__(self, keeper: Keeper, found: Found, nodes: int, heartbeat: int, election_timeout: int) -> None:
        self.members = [f"m{i}" for i in range(1, nodes + 1)]
        self.heartbeat, self.election_timeout, self.version = heartbeat, election_timeout, found.version
        self._keeper = keeper
        self._environment = _environment(str(found.path))
        self._reserved = Ports(2 * nodes)
        ports = self._reserved.numbers
        self._ports = dict(zip(self.members, ports))
        peers = {name: f"http://127.0.0.1:{port}" for name, port in zip(self.members, ports[nodes:])}
        self._commands = {name: [
            str(found.path), "--name", name, "--data-dir", str(keeper.folder / name),
            "--listen-client-urls", self._url(name), "--advertise-client-urls", self._url(name),
            "--listen-peer-urls", peers[name], "--initial-advertise-peer-urls", peers[name],
            "--initial-cluster", ",".join(f"{n}={url}" for n, url in peers.items()),
            "--initial-cluster-token", keeper.folder.name, "--heartbeat-interval", str(heartbeat),
            "--election-timeout", str(election_timeout)] for name in self.members}  # fmt: skip
        self.up: dict[str, bool] = {}
        self._ids: dict[str, str] = {}                   # a member's number in the cluster -> its name

    def _url(self, member: str) -> str:
        return f"http://127.0.0.1:{self._ports[member]}"

    # ---- what a client does

    def put(self, key: str, value: str, member: str | None = None, seconds: float = 5) -> None:
        """Writes a value; returns when a majority has it.

        Args:
            key, value: text.
            member: which to ask; None asks the first one that is up.
            seconds: how long to wait for the answer.

        Raises:
            NoAnswerError: no answer; the write may have happened or not.
        """
        self._ask("/v3/kv/put", {"key": _base64(key), "value": _base64(value)}, member, seconds)

    def get(self, key: str, member: str | None = None, seconds: float = 5) -> str | None:
        """Reads a value, linearizably: the member asks the leader, which asks a majority.

        Raises:
            NoAnswerError: no answer.
        """
        found = self._ask("/v3/kv/range", {"key": _base64(key)}, member, seconds).get("kvs")
        return base64.b64decode(found[0].get("value", "")).decode() if found else None

    def status(self, seconds: float = 5) -> dict[str, dict[str, Any]]:
        """What each member knows: {member: {"role", "leader", "term", "index"}}; a dead one has the role "down"."""
        said: dict[str, dict[str, Any]] = {}
        for member in self.members:
            said[member] = {"role": "down", "leader": None, "term": None, "index": None}
            if self.up.get(member):
                with suppress(NoAnswerError):
                    answer = self._ask("/v3/maintenance/status", {}, member, seconds)
                    self._ids[answer["header"]["member_id"]] = member
                    said[member] = {"role": "follower", "leader": answer.get("leader"),
                                    "term": int(answer["raftTerm"]), "index": int(answer["raftIndex"])}  # fmt: skip
        for member, about in said.items():
            about["leader"] = self._ids.get(about["leader"])
            if about["leader"] == member:
                about["role"] = "leader"
        return said

    def leader(self, seconds: float = START_SECONDS) -> str:
        """The member that leads, once all that are up say the same.

        Raises:
            ServiceError: they did not agree in time, or one has ended.
        """
        end = time.monotonic() + seconds
        while time.monotonic() < end:
            said = [about["leader"] for name, about in self.status().items() if self.up.get(name)]
            if said[0] is not None and self.up.get(said[0]) and len(set(said)) == 1:
                return str(said[0])
            self._look_for_the_dead()
            time.sleep(0.02)                             # members tell nobody unasked
        raise ServiceError(f"the cluster has no leader after {seconds:g} s; m1's last output was: "
                           f"{self._keeper.output('m1')[-200:]!r}")

    def _look_for_the_dead(self) -> None:
        for member, up in self.up.items():
            if up and not self._keeper.alive(member):
                self.up[member] = False
                raise ServiceError(f"{member} exited unexpectedly; its last output was: "
                                   f"{self._keeper.output(member)[-300:]!r}")

    def _ask(self, path: str, body: dict[str, Any], member: str | None, seconds: float) -> dict[str, Any]:
        name = member or next((m for m in self.members if self.up.get(m)), self.members[0])
        if name not in self._ports:
            raise ServiceError(f"there is no member {name!r}; the members are {', '.join(self.members)}")
        connection = http.client.HTTPConnection("127.0.0.1", self._ports[name], timeout=seconds)
        try:
            connection.request("POST", path, json.dumps(body), {"Content-Type": "application/json"})
            answer = connection.getresponse()
            said = json.loads(answer.read())
        except (OSError, http.client.HTTPException, ValueError) as error:
            raise NoAnswerError(f"{name} is not responding: {type(error).__name__}") from None
        finally:
            connection.close()
        if answer.status != 200:
            raise NoAnswerError(f"{name} says: {said.get('message') or said.get('error')}")
        return dict(said)

    # ---- what happens to processes

    def start(self, member: str) -> None:
        """Starts a member on the disk that it has."""
        self._keeper.start(member, self._commands[member], self._environment)
        self.up[member] = True

    def crash(self, member: str) -> None:
        """SIGKILL."""
        self._keeper.signal(member, signal.SIGKILL)
        self.up[member] = False

    def restart(self, member: str) -> None:
        """Starts a killed member again; returns when it follows a leader."""
        self.start(member)
        self.leader()

    def pause(self, member: str) -> None:
        """SIGSTOP: it keeps its connections and answers nobody."""
        self._keeper.signal(member, signal.SIGSTOP)

    def resume(self, member: str) -> None:
        """SIGCONT."""
        self._keeper.signal(member, signal.SIGCONT)

    def downtime(self) -> tuple[float, float]:
        """Kills the leader and measures how long nobody replaces it; starts it again afterwards.

        Returns:
            ms from the kill until a survivor names a new leader, and until a survivor has accepted a write.
        """
        old = self.leader()
        survivor = next(m for m in self.members if m != old and self.up.get(m))
        begin = time.monotonic()
        self.crash(old)
        elected = None
        while elected is None:
            about = self.status(seconds=1)[survivor]
            if about["leader"] not in (None, old):
                elected = time.monotonic()
            elif time.monotonic() > begin + START_SECONDS:
                raise ServiceError(f"no new leader {START_SECONDS} s after {old} was killed")
            else:
                time.sleep(0.002)
        for attempt in range(100):
            with suppress(NoAnswerError):
                self.put("downtime", str(attempt), survivor, seconds=1)
                break
        written = time.monotonic()
        self.restart(old)
        return 1000 * (elected - begin), 1000 * (written - begin)

    def __repr__(self) -> str:
        up = ", ".join(f"{m} {'up' if self.up.get(m) else 'down'}" for m in self.members)
        return f"<etcd {self.version}: {up}>"


@contextmanager
def etcd(nodes: int = 3, *, heartbeat: int = HEARTBEAT, election_timeout: int = ELECTION_TIMEOUT) -> Iterator[Cluster]:
    """Runs a real etcd cluster for the duration of a block, as in `with etcd() as cluster:`.

    Args:
        nodes: the number of members, from 1 to 9.
        heartbeat, election_timeout: the heartbeat interval and the election timeout in ms. The timeout must be at least
            five times the interval, and at most 50,000.

    Raises:
        ServiceError: etcd is missing or too old, refuses these timings, or does not start.
    """
    if not isinstance(nodes, int) or not 1 <= nodes <= 9:
        raise ServiceError(f"an etcd cluster here must have 1 to 9 members, not {nodes!r}")
    _check_timing(heartbeat, election_timeout)
    found = probe()
    if found.path is None:
        raise ServiceError(found.why_not)
    keeper = Keeper(without=("ETCD_",))                  # etcd takes each such variable as a setting
    cluster = None
    try:
        cluster = Cluster(keeper, found, nodes, heartbeat, election_timeout)
        for member in cluster.members:
            cluster.start(member)
        cluster.leader()
        yield cluster
    finally:
        keeper.stop()
        if cluster is not None:
            cluster._reserved.close()


def _base64(text: str) -> str:
    return base64.b64encode(text.encode()).decode()

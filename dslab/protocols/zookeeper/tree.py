"""The state that ZooKeeper replicates, and the transactions that change it."""

from __future__ import annotations

from dslab.sim import message

Zxid = tuple[int, int]  # a leader's epoch, and a counter that starts at 1 in each epoch
Session = tuple[str, int]  # a client, and the number of its session
NO_ZXID = (0, 0)
DIGITS = 10  # at the end of a sequential node's name


@message
class Transaction:
    """An entry of the log. `op` is "open" or "close" for a session, or "create", "enqueue", "delete" or "set"."""

    epoch: int
    command: str  # for display only
    zxid: Zxid
    session: Session
    xid: int
    op: str
    path: str
    data: str


@message
class Znode:
    """A node of the tree. An ephemeral one has an `owner`. `created` is the place of its transaction in the log."""

    data: str
    version: int
    owner: str
    session: int
    created: int


class DataTree:
    """One server's replica. A parent such as /line is taken to exist."""

    def __init__(self) -> None:
        self.nodes: dict[str, Znode] = {}
        self.sessions: list[Session] = []
        self._next_sequence = 0

    def children(self, parent: str) -> list[str]:
        """Returns the paths below a parent, oldest first."""
        return [path for path in self.nodes if path.startswith(f"{parent}/")]

    def apply(self, txn: Transaction, index: int) -> Znode | str | None:
        """Carries out a transaction, and returns what its client is told."""
        client, number = txn.session
        node = self.nodes.get(txn.path)
        match txn.op:
            case "open":
                self.sessions.append(txn.session)
            case "close":
                self.sessions = [session for session in self.sessions if session != txn.session]
                self.nodes = {path: n for path, n in self.nodes.items() if (n.owner, n.session) != txn.session}
            case "create":  # an ephemeral node; if the path is taken, the client gets the node that is there
                return self.nodes.setdefault(txn.path, Znode("", 0, client, number, index))
            case "enqueue":  # an ephemeral and sequential node
                path = f"{txn.path}{self._next_sequence:0{DIGITS}}"
                self._next_sequence += 1
                self.nodes[path] = Znode("", 0, client, number, index)
                return path
            case "delete" if node and node.owner == client and node.session <= number:
                del self.nodes[txn.path]
            case "set" if node:
                self.nodes[txn.path] = Znode(txn.data, node.version + 1, node.owner, node.session, node.created)
            case "set":
                self.nodes[txn.path] = Znode(txn.data, 0, "", 0, index)
        return self.nodes.get(txn.path)

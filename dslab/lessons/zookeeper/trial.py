"""A scenario for a student's lock: the steps that a check can take, and the rules that hold all the time.

Sessions are long, and the trial ends one when its script says so. Thus no verdict depends on the machine's speed.
"""

from __future__ import annotations

import re
from collections.abc import Callable
from typing import Any, NoReturn

from dslab.lessons.clusters.wrong import WrongError
from dslab.services.student.process import Log
from dslab.services.zookeeper.inspector import Znode

from .program import Program
from .stage import LINE, LOCK, Stage

PATIENCE = 2.0  # seconds of a client's own time, for each step that is its turn
FIRST_PATIENCE = 8.0  # for loading the libraries
MOMENT = 0.25  # in which a client that must not act gets its chance to
SESSION = 100  # seconds
TOKEN = "Which number from ZooKeeper is higher for each new holder and belongs to that holder alone?"
_RECIPE = re.compile(r"[0-9a-f]{32}__r?lock__")  # in a node of kazoo's locks, which its Election and Semaphore use too


class Trial:
    """Clients c1, c2, ... that all run the student's function.

    Args:
        in_line: they wait in line below /line; otherwise the holder is the one that has created /lock.
        recipes: they may use kazoo's ready-made locks.

    Attributes:
        story: what has been done to them, for the student.
        questions: for an exception of this name in this trial.
    """

    def __init__(self, stage: Stage, function: Callable[..., Any], in_line: bool, recipes: bool = True) -> None:
        self.stage, self._function, self._in_line, self._recipes = stage, function, in_line, recipes
        self.story = ""
        self.questions: dict[str, str] = {}
        self._excused: set[Program] = set()  # from finishing their jobs
        self._without_session: set[Program] = set()
        self._may_raise: set[Program] = set()
        self._looked_at: dict[Program, int] = {}  # the number of writes before which its node was last checked
        if in_line:
            stage.create(LINE)

    def clients(self, count: int, first: str = "c1") -> list[Program]:
        """Starts the processes. Each has a session, but no job yet."""
        return self.launch(first, *(f"c{number}" for number in range(2, count + 1)))

    def launch(self, *names: str) -> list[Program]:
        """Starts clients with these names, and waits for their sessions."""
        programs = [self.stage.launch(name, self._function, SESSION) for name in names]
        if not self.wait(lambda: all(one.tap.member for one in programs), *programs, patience=FIRST_PATIENCE):
            raise WrongError("each client connects to ZooKeeper", "a client's process does not connect",
                             "Does your answer cell only define the function?")
        return programs

    def wait(self, condition: Callable[[], object], *programs: Program, patience: float = PATIENCE) -> bool:
        """As `Stage.wait_for`, with an eye on the rules."""
        def looked() -> object:
            holds = condition()
            self._check_rules()
            return holds
        return self.stage.wait_for(looked, programs, patience)

    def give_a_moment(self, *programs: Program) -> None:
        """Lets clients do what they want to."""
        self.wait(lambda: False, *programs, patience=MOMENT)

    # ---- steps

    def asks(self, client: Program, lines: int | list[str]) -> None:
        """Its function is called, perhaps not for the first time."""
        self.judge_afresh(client)
        client.tap.created, client.tap.deleted = {}, False
        client.give_job(lines)

    def judge_afresh(self, client: Program) -> None:
        """From now on it may work again, if it holds the lock."""
        self._without_session.discard(client)
        self._looked_at.pop(client, None)

    def may_be_late(self, client: Program) -> None:
        """It may begin its next line without a node, since its last look at that node may be older than the loss."""
        self._looked_at[client] = len(client.writes)

    def takes_lock(self, client: Program, lines: int | list[str]) -> None:
        """It asks for the free lock, and stands before its first line."""
        self.asks(client, lines)
        self.gets_turn(client)

    def queues(self, client: Program, lines: int) -> None:
        """It asks for the lock while another client has it."""
        self.asks(client, lines)
        asked = (lambda: client.tap.created) if self._in_line else (lambda: client.tap.replies)
        if not self.wait(asked, client):
            raise WrongError(f"{client.name} {'creates its node at once' if self._in_line else 'requests the lock'}",
                             f"{client.name} only waits",
                             self.questions.get("no node") or "What does your function do first?")
        self.wait(lambda: client.tap.watches, client, patience=MOMENT)

    def gets_turn(self, *clients: Program, question: str = "") -> Program:
        """The one among these that comes to stand before a line."""
        if not self.wait(lambda: any(one.ready for one in clients), *clients):
            self._stuck(clients, question)
        return next(one for one in clients if one.ready)

    def writes(self, client: Program) -> bool:
        """It writes its next line; False if the file refuses it."""
        stored = self._write_line(client)
        self._check_rules()
        return stored

    def _write_line(self, client: Program) -> bool:
        """Lets the client write its next line, and judges that write but not what the client does afterwards."""
        self.gets_turn(client)
        count = len(client.writes)
        if count >= len(client.lines):
            self._wrong_lines(client, "keeps writing after its last line")
        client.allow()
        # The write is judged before the rules, or a quick client would be blamed for stopping after a rejected line.
        if not self.stage.wait_for(lambda: len(client.writes) > count, [client], PATIENCE):
            self._check_rules()
            self._stuck([client], "")
        write = client.writes[count]
        if write.line != client.lines[count]:
            self._wrong_lines(client, f"writes something else as line {count + 1}")
        if not write.stored and client not in self._without_session:
            raise WrongError(f"the file accepts lines from {client.name}, which holds the lock",
                             f"{client.name}'s token is lower than an earlier one, so its line is rejected",
                             "Clients do not share a clock. Which number from ZooKeeper grows with each new holder?")
        return write.stored

    def is_fenced(self, late: Program, holder: Program) -> None:
        """A former holder writes its next line, which the file must refuse."""
        # The write is judged before the rules, or a quick client would be blamed for its next step, not for its token.
        if self._write_line(late):
            token = late.writes[-1].ticket
            which = "no" if token is None else "the same" if token == holder.writes[-1].ticket else "a higher"
            raise WrongError(f"the file rejects {late.name}'s late line",
                             f"the file accepts {late.name}'s late line between {holder.name}'s lines, because it has "
                             f"{which} token", TOKEN)
        self._check_rules()

    def finishes(self, client: Program) -> None:
        """It writes the rest of its lines, and its function returns."""
        while len(client.writes) < len(client.lines):
            self.writes(client)
        self.returns(client)

    def returns(self, client: Program) -> None:
        """Its function ends without another line."""
        if not self.wait(lambda: client.ended or client.ready, client):
            raise WrongError(f"{client.name}'s function returns", f"{client.name}'s function does not return",
                             "Which loop or wait is it stuck in?")
        if client.ready:
            self._wrong_lines(client, "keeps writing after its last line")

    def all_finish(self, question: str = "") -> None:
        """The clients that have a job finish it one after another, and leave no node behind."""
        while waiting := [one for one in self.stage.programs.values() if one.lines and not (one.ended or one.fault)]:
            self.finishes(self.gets_turn(*waiting, question=question))
        self._left_behind("the lock is free at the end")

    def job_fails(self, client: Program) -> None:
        """Its next write raises an exception, which the function may pass on."""
        self._excused.add(client)
        self._may_raise.add(client)
        client.allow(fail=True)
        self._looked_at.pop(client, None)
        if not self.wait(lambda: client.ended, client):
            raise WrongError(f"{client.name}'s function ends", f"{client.name}'s function keeps running",
                             "After the exception, does your function retry the job or wait for something?")

    def crashes(self, client: Program) -> None:
        """It is killed, and its session ends."""
        self.stage.crash(client.name)
        self.loses_session(client)

    def loses_session(self, client: Program) -> None:
        """As after a timeout. It can't connect until its tap is mended."""
        self._excused.add(client)
        self._without_session.add(client)
        client.tap.cut = True
        self.stage.end_session(client.name)

    # ---- rules

    def lock_nodes(self) -> list[Znode]:
        """The holder's node, and then those that wait."""
        return self.stage.nodes(LINE) if self._in_line else [one for one in self.stage.nodes() if one.path == LOCK]

    def _check_rules(self) -> None:
        for client in self.stage.programs.values():
            self._look_at(client)

    def _look_at(self, client: Program) -> None:
        name, ended = client.name, client.ended
        if client.vanished:
            raise WrongError(f"{name} keeps running", f"{name} has stopped, because its process has exited",
                             "Does your function call exit?")
        if not self._recipes and any(map(_RECIPE.search, client.tap.created.values())):
            raise WrongError("a lock built from the calls listed in the task",
                             "your function uses one of kazoo's ready-made locks",
                             "You may use kazoo's lock in the last exercise. Can you implement the steps yourself "
                             "here?")
        if self._in_line and any(path.rpartition("/")[0] == LINE for path in client.tap.unnumbered):
            raise WrongError(f"{name} creates a sequential node", f"{name} chooses its node's full name itself",
                             "A slow client could then get in front of the holder. Who must choose the number?")
        if ended and client.log.error and not (client.log.error == "JobError" and client in self._may_raise):
            if client.log.error == "NodeExistsError":
                self._in_its_own_way(client, client.log)
            raise WrongError("no exception", f"{name} stops with an exception",
                             self.questions.get(client.log.error, ""), client.log)
        if ended and len(client.writes) < len(client.lines) and client not in self._excused:
            found = f"{name} returns after {len(client.writes)} of its {len(client.lines)} lines"
            question = ("It has created its node. Where does your function call the job, with parentheses?"
                        if client.tap.created else "Does your function wait until the lock is free?")
            if client.tap.dials > 1:
                question = "A lost connection is not a lost session. Can your function wait until it knows more?"
            raise WrongError(f"{name} completes its job", found, question)
        if client.ready and self._looked_at.get(client) != len(client.writes):
            self._looked_at[client] = len(client.writes)
            self._must_own(client)

    def _must_own(self, client: Program) -> None:
        name = client.name
        if client in self._without_session:
            self._left_behind("the lock is released automatically")
            raise WrongError(f"{name} stops, because its node is gone", f"{name} starts another line",
                             "kazoo opens a new session automatically, so being connected proves nothing. What can you "
                             "ask ZooKeeper before each line?")
        owners = [self.stage.owner(node) for node in self.lock_nodes()]
        if owners[:1] == [name]:
            return
        paths = client.tap.created.values()
        if paths and not any(path.rpartition("/")[0] == LINE if self._in_line else path == LOCK for path in paths):
            raise WrongError(f"{name} has {self._node} while it works",
                             f"{name} has created a node with a different path",
                             "Which path does the task specify, and which one do you pass to `create`?")
        if paths and name not in owners and not client.tap.deleted:
            raise WrongError(f"{name}'s node remains while {name} is working",
                             f"{name}'s node is gone, because another client has deleted it",
                             "Does a client that has not got the lock, or has lost it, still delete a node?")
        if name in owners or (owners and not self._in_line):
            raise WrongError(f"{name} waits, because another client holds the lock", f"{name} starts its job",
                             self.questions.get("too early") or "How does your function know that it holds the lock?")
        raise WrongError(f"{name} has {self._node} while it works", f"{name} works without {self._node}",
                         self.questions.get("no node") or
                         "Which node makes a client the holder? Does it remain until the last line has been written?")

    @property
    def _node(self) -> str:
        return f"a node under {LINE}" if self._in_line else f"created {LOCK}"

    def _in_its_own_way(self, client: Program, log: Log | None = None) -> None:
        """Raises if a client that does not get the lock has created /lock itself."""
        for node in [] if self._in_line else self.lock_nodes():
            if self.stage.owner(node) == client.name:
                kind = "" if node.session else ", as a non-ephemeral node"
                raise WrongError(f"{client.name} starts its job once it has created {LOCK}",
                                 f"{LOCK} already exists because {client.name} itself created it{kind}",
                                 f"Whoever creates {LOCK} holds the lock. Does your function create it and then try to "
                                 "create it again, for example after `ensure_path`?", log)

    def _wrong_lines(self, client: Program, found: str) -> NoReturn:
        raise WrongError(f"{client.name} writes each of its lines once, in order", f"{client.name} {found}",
                         "Does your function do the job exactly once?")

    def _left_behind(self, expected: str) -> None:
        owners = [self.stage.programs.get(self.stage.owner(node)) for node in self.lock_nodes()]
        for owner in filter(None, owners):
            if owner in self._without_session:
                raise WrongError(expected, f"{owner.name}'s node still exists, although its session has expired",
                                 "Which kind of node vanishes together with its session?")
            if owners.count(owner) > 1 or (owner.ended and len(owner.tap.created) > 1):
                raise WrongError(expected, f"{owner.name} has created two nodes, and one of them blocks the line",
                                 "A request whose reply was lost may have succeeded. How can a client recognise its "
                                 "own node before it creates another?")
            if owner.ended:
                raise WrongError(expected, f"{owner.name} has finished, but its node still exists",
                                 self.questions.get("not deleted") or
                                 "The session stays open after the job. Where does your function delete its node?")

    def _stuck(self, clients: tuple[Program, ...] | list[Program], question: str) -> NoReturn:
        who = clients[0].name if len(clients) == 1 else "the next client"
        if clients[0].writes:
            raise WrongError(f"{who} continues with its job", f"{who} does not start its next line",
                             "What is your function waiting for between two lines?")
        self._left_behind(f"{who} acquires the lock")
        for client in clients:
            self._in_its_own_way(client)
        first = [self.stage.owner(node) for node in self.lock_nodes()[:1]]
        seen, hint = _diagnose(next((client for client in clients if client.name in first), clients[0]))
        raise WrongError(f"{who} starts its job within {PATIENCE:g} seconds of its turn",
                         f"{who} does not start{seen}",
                         hint or question or "What is your function waiting for, and will that ever happen?")


def _diagnose(client: Program) -> tuple[str, str]:
    """Returns what a stuck client's requests show, as the end of a sentence, and a question if the cause is clear."""
    name, tap = client.name, client.tap
    if own := sorted(tap.watches.intersection(tap.created.values())):
        return (f"; {name} watches its own node, {own[0]!r:.60}",
                "`create` returns a full path, whereas `get_children` returns bare names. How does your function "
                "recognise its own node?")
    if tap.watches:
        return f"; {name} watches {min(tap.watches)!r:.60}", ""
    if not tap.asked_us:
        return f"; {name} has sent no request", "Does an `except` hide an error in your first call to ZooKeeper?"
    return "" if tap.created else f"; {name} has not created a node", ""

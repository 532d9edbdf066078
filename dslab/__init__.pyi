# Made by `python -m tests.reference`; do not edit.
# ruff: noqa: E501
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Literal

from dslab.check.consistency.history import Operation as Operation
from dslab.check.consistency.history import check_history as check_history
from dslab.check.consistency.properties import linearizable as linearizable
from dslab.check.exercises.feedback import CheckFailed as CheckFailed
from dslab.check.exercises.printed import show_printed as show_printed
from dslab.check.exercises.runs import Exercise
from dslab.check.explorer.explore import explore as explore
from dslab.check.explorer.threads import explore_threads as explore_threads
from dslab.check.invariants import check_trace as check_trace
from dslab.check.liveness.progress import every_request_is_answered as every_request_is_answered
from dslab.check.random_faults import random_schedule as random_schedule
from dslab.check.random_search.find import find_failure as find_failure
from dslab.check.shrink import minimise as minimise
from dslab.live import start as start
from dslab.playground.widget import Playground as Playground
from dslab.protocols import anti_entropy as anti_entropy
from dslab.protocols import argument_checks as argument_checks
from dslab.protocols import as_code as as_code
from dslab.protocols import balancing as balancing
from dslab.protocols import ben_or as ben_or
from dslab.protocols import broadcast as broadcast
from dslab.protocols import bully as bully
from dslab.protocols import causal_delivery as causal_delivery
from dslab.protocols import chain as chain
from dslab.protocols import chandy_lamport as chandy_lamport
from dslab.protocols import chat as chat
from dslab.protocols import chord as chord
from dslab.protocols import consistent_hashing as consistent_hashing
from dslab.protocols import crdt as crdt
from dslab.protocols import dynamo as dynamo
from dslab.protocols import echo as echo
from dslab.protocols import election_properties as election_properties
from dslab.protocols import failover as failover
from dslab.protocols import fault_search as fault_search
from dslab.protocols import flooding as flooding
from dslab.protocols import folders as folders
from dslab.protocols import generals as generals
from dslab.protocols import gfs as gfs
from dslab.protocols import hash_table as hash_table
from dslab.protocols import highest_id as highest_id
from dslab.protocols import identifiers as identifiers
from dslab.protocols import kademlia as kademlia
from dslab.protocols import kafka as kafka
from dslab.protocols import kv_store as kv_store
from dslab.protocols import leases as leases
from dslab.protocols import local_reads as local_reads
from dslab.protocols import lost_requests as lost_requests
from dslab.protocols import mapreduce as mapreduce
from dslab.protocols import multi_paxos as multi_paxos
from dslab.protocols import mutual_exclusion as mutual_exclusion
from dslab.protocols import needham_schroeder as needham_schroeder
from dslab.protocols import ntp as ntp
from dslab.protocols import offers as offers
from dslab.protocols import overlay as overlay
from dslab.protocols import paxos as paxos
from dslab.protocols import pbft as pbft
from dslab.protocols import phi_accrual as phi_accrual
from dslab.protocols import primary_backup as primary_backup
from dslab.protocols import quorum as quorum
from dslab.protocols import raft as raft
from dslab.protocols import retries as retries
from dslab.protocols import returned as returned
from dslab.protocols import ring as ring
from dslab.protocols import rpc as rpc
from dslab.protocols import shared_memory as shared_memory
from dslab.protocols import shop as shop
from dslab.protocols import spanner as spanner
from dslab.protocols import swim as swim
from dslab.protocols import total_order as total_order
from dslab.protocols import transfer as transfer
from dslab.protocols import two_generals as two_generals
from dslab.protocols import two_phase_commit as two_phase_commit
from dslab.protocols import vector_clocks as vector_clocks
from dslab.protocols import zookeeper as zookeeper
from dslab.sim import Client as Client
from dslab.sim import ClientReply as ClientReply
from dslab.sim import ClientRequest as ClientRequest
from dslab.sim import DslabError as DslabError
from dslab.sim import Exponential as Exponential
from dslab.sim import LogNormal as LogNormal
from dslab.sim import Node as Node
from dslab.sim import System as System
from dslab.sim import Trace as Trace
from dslab.sim import World as World
from dslab.sim import check_repeatable as check_repeatable
from dslab.sim import simulate as simulate
from dslab.sim import title as title
from dslab.sim import violation as violation
from dslab.sim.case import at as at
from dslab.sim.feedback import Condition as Condition
from dslab.sim.harness import Harness as Harness
from dslab.sim.network import Latency
from dslab.sim.specification import Specification as Specification
from dslab.sim.staging import Texts
from dslab.sim.threads import Threads as Threads
from dslab.view.causality import happened_before as happened_before
from dslab.view.source import show_source as show_source
from dslab.widgets import Lab as Lab
from dslab.widgets import Prediction as Prediction
from dslab.widgets.counterexample import show_counterexample as show_counterexample
from dslab.widgets.finding import show_finding as show_finding
from dslab.widgets.history import HistoryChart as HistoryChart
from dslab.widgets.row import Row as Row

__all__ = ["Case", "CheckFailed", "Client", "ClientReply", "ClientRequest", "Condition", "DslabError", "Exponential",
           "Finding", "Harness", "HistoryChart", "Lab", "LogNormal", "Network", "Node", "Operation", "Playground",
           "Prediction", "Row", "Situation", "Specification", "Staging", "System", "Threads", "Trace", "World", "at",
           "check_history", "check_repeatable", "check_trace", "every_request_is_answered", "explore",
           "explore_threads", "failed_lab", "find_failure", "happened_before", "judge_calls", "judge_generated",
           "judge_runs", "judge_schedule", "judge_search", "judge_threads", "linearizable", "message", "minimise",
           "random_schedule", "show_counterexample", "show_finding", "show_printed", "show_source", "simulate",
           "start", "title", "verify", "violation"]
__version__: str

def failed_lab() -> None:
    """Returns the lab that shows the most recent failed check.

    For example, `failed_lab().debug(183)` opens the debugger in the handler of event 183, and
    `failed_lab().try_again()` repeats the failing scenario with your edited answer.

    Raises:
        DslabError: no check has failed, or the last failure has no run.
    """

def judge_calls(name: str, answer: Callable[..., Any], situations: Iterable[tuple[Any, ...]], *, right: str = "",
                minutes: int = 10) -> None:
    """Checks that your function gives the right result in every situation.

    Run the cell as it is to see whether your answer passes. The rest of this text is for the exercise's author.

    Args:
        name: the exercise's id.
        answer: the student's function.
        situations: `Situation` objects, or tuples of their fields. They are tried in order until a result is wrong.
        right: the text that a student sees after a correct answer.
        minutes: how many minutes the exercise is expected to take.

    Shows:
        A message that the answer is right, or that the exercise is not answered yet.

    Raises:
        CheckFailed: a result is wrong, or the function raises an exception or does not return. During grading, a
            missing answer fails too.
        DslabError: `situations` is empty, or a situation's `arguments` are not a tuple.

    The function's printed output is shown only for the failing call, or else for the last one.
    """

def judge_generated(name: str, answer: Callable[..., Any], specification: Specification, *, seed: int = 0,
                    first: Iterable[tuple[Any, ...]] = (), right: str = "", minutes: int = 10) -> None:
    """Checks your answer on generated inputs, and shows the shortest one for which its result is wrong.

    Run the cell as it is to see whether your answer passes. The rest of this text is for the exercise's author.

    Args:
        name: the exercise's id.
        answer: the student's function, or a class if the specification has `through`.
        specification: draws the inputs, and knows the right result of each.
        seed: selects the inputs. Give a hidden check a different seed than the visible one.
        first: situations with your own stories and questions, as for `judge_calls`. They are tried before the others.
        right: the text that a student sees after a correct answer.
        minutes: how many minutes the exercise is expected to take.

    Shows:
        A message that the answer is right, or that the exercise is not answered yet.

    Raises:
        CheckFailed: a result is wrong, or the answer raises an exception or does not return. During grading, a missing
            answer fails too.
    """

def judge_runs(name: str, answer: Any, exercise: Exercise, *, seeds: Iterable[int] = (), minutes: int = 10) -> None:
    """Checks your node class by running the cases of an exercise, and stops at the first one that fails.

    Run the cell as it is to see whether your answer passes. The rest of this text is for the exercise's author.

    Args:
        name: the exercise's id.
        answer: the student's class.
        exercise: a module or object that defines five names. `CASES` lists the prepared runs, and `RIGHT` is the
            sentence shown for a correct answer. `system(server, case)` builds the system around the student's class,
            and `random_case(seed)` returns a random `Case`. `judge(case, trace)` returns lines that explain what went
            wrong, or an empty list if nothing did; `dslab.sim.feedback.feedback_lines` can format them. A row "What
            follows" tells the harm. If the run then violates a property, the card tells that violation instead.
        seeds: the seeds of further, random runs.
        minutes: how many minutes the exercise is expected to take.

    Shows:
        A message that the answer is right, or that the exercise is not answered yet.

    Raises:
        CheckFailed: a run goes wrong, or the class raises an exception. During grading, a missing answer fails too.
    """

def judge_schedule(name: str, schedule: Any, broken: System, sound: System, *, seed: int, par: int | None = None,
                   minutes: int = 10, question: str = "", allowed: str | Iterable[str] | None = "crash-recovery",
                   commands: Sequence[Any] | None = None, given: Sequence[dict[str, Any]] = ()) -> None:
    """Checks that your schedule violates a property of the `broken` system, but not of the `sound` one.

    Run the cell as it is to see whether your answer passes. The rest of this text is for the exercise's author.

    Args:
        name, schedule: the exercise's id, and the student's list of actions.
        broken: a system that lacks a safeguard.
        sound: the same system with the safeguard.
        seed: the seed of both runs.
        par: the most actions that this check accepts, or None for no limit. Put a check without `par` before the
            one with `par`, so that the student hears about other mistakes before the schedule's length.
        minutes: how many minutes the exercise is expected to take.
        question: the question to ask if the schedule violates nothing.
        allowed: the faults that the schedule may contain, as a list from "crash", "restart", "client_crash", "pause",
            "loss", "delay", "reorder", "duplicate", "timeout", "skew", "load_dice", "join", "lose_disk" and "lie".
            The default, "crash-recovery", stands for all but the last three, so disks survive. None allows any action.
            Requests and repairs are not faults.
        commands: the only commands that the student's requests may contain; None allows any.
        given: actions that the check adds to the student's. They are neither restricted nor counted.

    Shows:
        One line that says what was violated, or that the exercise is not answered yet.

    Raises:
        CheckFailed: the answer is not a schedule, contains a forbidden action, violates no property of `broken`, also
            violates a property of `sound`, or has more than `par` actions.
    """

def judge_search(name: str, answer: Any, search: Callable[..., Any], *, minutes: int = 10, **options: Any) -> None:
    """Checks your answer by searching for a run in which it fails, and opens any such run in a lab.

    Run the cell as it is to see whether your answer passes. The rest of this text is for the exercise's author.

    Args:
        name, minutes: the exercise's id, and how many minutes the exercise is expected to take.
        search: a function `search(answer, **options)` that returns a `Finding` or the result of `find_failure`.

    Raises:
        CheckFailed: the search finds a failing run, or the answer raises an exception. During grading, a missing answer
            fails too.
        TypeError: `search` returns the wrong type, such as None because its `return` is missing.
    """

def judge_threads(name: str, trials: Iterable[tuple[str, System, Mapping[str, str]]], *, right: str = "",
                  minutes: int = 15) -> None:
    """Checks that no interleaving of steps fails in any of several systems of threads.

    Run the cell as it is to see whether your answer passes. The rest of this text is for the exercise's author.

    Args:
        name: the exercise's id.
        trials: tuples (story, system of threads, questions), where the dict `questions` maps a kind of failure, such as
            "livelock" or a property's name, to a hint. Yield the tuples from a generator. If `Threads` refuses the
            student's function, the check can then report a wrong answer.
        right: the text that a student sees after a correct answer.
        minutes: how many minutes the exercise is expected to take.

    Shows:
        A message that the answer is right, or that the exercise is not answered yet.

    Raises:
        CheckFailed: an interleaving fails, or the answer cannot run as a thread. During grading, a missing answer fails
            too.
    """

def verify(name: str, answer: Callable[..., Any], cluster: Callable[..., System], *,
           like: Callable[..., System] | None = None, cases: Sequence[Case] = (), seeds: Iterable[int] = (),
           faults: Sequence[str] = ..., properties: Sequence[Callable[..., Any]] = (), minutes: int = 10) -> None:
    """Checks your function by running a system that uses it, and shows whether the system's properties and goals hold.

    Run the cell as it is to see whether your answer passes. The rest of this text is for the exercise's author.

    Args:
        name: the exercise's id.
        answer: the student's function.
        cluster: a function `cluster(answer, nodes, clients=...)` that returns the system which uses the answer.
        like: a function `like(nodes, clients=...)` that returns a correct system to compare with. Students can read
            that system's code, so leave `like` out unless the code is public anyway.
        cases: prepared runs as `Case` objects. They run first and in order, and a failing case asks its `question`.
        seeds: the seeds of further runs with random faults.
        faults: the kinds of action that `random_schedule` may use in the random runs.
        properties: further safety properties to check, such as `linearizable()`.
        minutes: how many minutes the exercise is expected to take.

    Shows:
        A line that says what was tested, or that the exercise is not answered yet.

    Raises:
        CheckFailed: the answer violates a property or raises an exception, or a property cannot be checked, as when the
            answer lacks an attribute that the property reads. During grading, a missing answer fails too.

    The answer's printed output is shown only for the failing run, or else for the last one.
    """

def __getattr__(name: str) -> Any: ...  # the names of lessons

# Type checkers take the first branch. Jedi takes the second, because it misreads these signatures.
TYPE_CHECKING = False
if TYPE_CHECKING:
    from dslab.check.exercises.situations import Situation as Situation
    from dslab.sim import Network as Network
    from dslab.sim import message as message
    from dslab.sim.case import Case as Case
    from dslab.sim.finding import Finding as Finding
    from dslab.sim.staging import Staging as Staging
else:
    from dslab.check.exercises.situations import Situation as _Situation
    from dslab.sim import Network as _Network
    from dslab.sim.case import Case as _Case
    from dslab.sim.finding import Finding as _Finding
    from dslab.sim.staging import Staging as _Staging

    class Situation(_Situation):
        """One test of a student's function: a call, its expected result and the story behind it.

        Attributes:
            story: a description of what has happened before the call, which a student sees if the result is wrong.
            arguments: the arguments of the call. The function receives a copy of them.
            expected: the right result as plain data, or the class of the exception that the function must raise.
            questions: maps each wrong result, or exception class, to a question that helps the student to find the mistake.
                A list cannot be a dictionary key, so for such results pass pairs instead, as in `[([1, 2], "Why 2?")]`.
            harm: takes a wrong result, and returns a sentence that says what would follow from it.
        """
        def __init__(self, story: str, arguments: tuple[Any, ...], expected: Any,
                     questions: Mapping[Any, str] | Sequence[tuple[Any, str]] = (),
                     harm: Callable[[Any], str] | None = None) -> None: ...

    class Network(_Network):
        """Describes how every link behaves until a schedule changes it.

        Args:
            latency: how long a message takes, in ms. Pass a number, a pair (lowest, highest) from which each latency is
                drawn uniformly, an `Exponential` or a `LogNormal`.
            loss: the probability, from 0 to 1, that a message is lost.
            duplicate: the probability, from 0 to 1, that a message arrives twice.
            fifo: if True, each link delivers messages in the order in which they were sent, unless an action such as
                `delay` moves a single message. If False, a fast message can overtake a slow one.
        """
        def __init__(self, latency: Latency = (5.0, 15.0), loss: float = 0.0, duplicate: float = 0.0,
                     fifo: bool = False) -> None: ...

    class Case(_Case):
        """A scenario to run: a schedule and a seed, with the numbers of servers and clients that they were written for.

        Attributes:
            name: a name in lower case with hyphens, such as "early-crash".
            shows: a description of what happens in the run. If a case has a description or a `question`, a check does not
                shorten the run before showing it to a student whose answer has failed.
            schedule: the list of actions, such as requests and faults.
            until: the simulated time at which the run ends, in ms.
            nodes: how many servers.
            clients: how many clients.
            seed: any integer.
            progress: whether every request must be answered by the end.
            catalogue: the id of the misconception that the case exposes, such as "C14", or "" if there is none.
            question: a question for a student whose answer fails this case, which must not give away the fix. It is asked
                whichever way the case fails, so it should not state what a wrong answer does. Without one, a check asks
                about the violated property.
        """
        def __init__(self, name: str, shows: str, schedule: list[dict[str, Any]], until: float, nodes: int = 3,
                     clients: int = 1, seed: int = 1, progress: bool = True, catalogue: str = "",
                     question: str = "") -> None: ...

    class Finding(_Finding):
        """The result of a search: a run that fails or, if none was found, one that succeeds.

        Attributes:
            broken: True if the run fails.
            text: what happens in the run, in whole sentences.
            system, case: the system and the scenario that reproduce the run. `show_finding` uses the case's `name` as the
                title of the lab that it opens.
            runs: how many runs were tried.
        """
        def __init__(self, broken: bool, text: str, system: System, case: Case, runs: int) -> None: ...

    class Staging(_Staging):
        """Describes how a lab draws the nodes of a class. The class declares it as `staging = Staging(...)`.

        A subclass's `staging` adds to that of its parents. Only `role` is specific to the class's own nodes; the other
        attributes apply to the whole system. To add to the staging of one system without changing the class, write
        `system.staging = Staging(...)`.

        Attributes:
            role: a word shown beside the node's name, such as "coordinator", or {node: its word}. A "leader" gets a crown.
            picture: "Lanes" or "Cluster", the picture that a lab shows first unless it is given another.
            to_scale: whether distances in the *Lanes* picture, which has one lane per node, are proportional to time.
            order: nodes in the order of their lanes, from the left.
            labels, tints: dicts that give a shared message type, such as `ClientReply`, a label or a tint in this system.
                The label is written on the message, and the tint is a text that determines its colour. A key of `tints` may
                also be the name of a node.
            values: a list of tints. They get the first colours in this order, so each keeps its colour from run to run.
            captions: maps a node to the caption to use if its class has none. This is useful when a student writes the
                class.
            hidden_notes: the opening words of notes that should not appear on the lanes. For example, "heard" hides the
                note "heard 2 of 3" from a caption, and "timer: look" hides the note about that timer.
            unlabelled: the message types whose arrows have no label on the lanes, unless a fault affects the message.
            omitted: the message types that the lanes count instead of drawing, like heartbeats. Their replies are omitted
                too. Such a message is still drawn if it causes a note or a fault affects it.
            rejected: the message types that a node may reject without replying. If such a message has no effect, the lane
                shows "rejects".
            bold_notes: the opening words of states that stay bold on the lanes after the node's state has changed again.
        """
        def __init__(self, role: str | Mapping[str, str] | None = None,
                     picture: Literal['Lanes', 'Cluster'] | None = None, to_scale: bool | None = None,
                     order: tuple[str, ...] | None = None, labels: Mapping[str, Texts] | None = None,
                     tints: Mapping[str, Texts] | None = None, values: tuple[str, ...] | None = None,
                     captions: Mapping[str, Texts] | None = None, hidden_notes: tuple[str, ...] | None = None,
                     unlabelled: tuple[str, ...] | None = None, omitted: tuple[str, ...] | None = None,
                     rejected: tuple[str, ...] | None = None, bold_notes: tuple[str, ...] | None = None) -> None: ...

    def message(cls):
        """Turns a class with annotated fields into a message type.

        Declare the fields and their defaults as in a dataclass.

        A lab describes the message with the first line of the class's docstring, in which it fills in `{source}`,
        `{target}` and any field names in braces. If your docstring should begin with other text, put the description
        further down, below the line `Labs describe it as:`.

        A lab labels the message with the name of its class. For a different label, add a line such as `label = "vote for
        {candidate}"` to the class; `dslab.view.captions` explains the format.

        Args:
            cls: a class whose annotations are the fields, in order.

        Returns:
            An immutable class. For example, `RequestVote(3, last_index=7)` creates a message, and `m.term` reads a field.

        Raises:
            MessageError: a field's name is not usable, or a field without a default follows one with a default.
        """
        return dataclass(cls)

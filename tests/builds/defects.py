"""Makes answers that do next to nothing: constants in place of a model answer, and defects of its nodes."""

import ast
import copy
import functools
import re
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import NamedTuple

from dslab import ClientReply, ClientRequest, Node
from dslab.grading.reading.program_cells import program_cell
from dslab.programs.bodies import as_body, as_message
from dslab.programs.node import ProgramNode
from dslab.sim.message import Message
from dslab.sim.simulation import Simulation

CONSTANTS = ("None", "True", "False", "0", "1", "[]", "{}", "its first argument", "its last argument")
READ_COMMAND = re.compile(r"#?\w+")  # a key, or a position on a ring; any other command counts as a write
NOT_FAULTS = {"request", "join", "load_dice"}


def idle_answers(stub, model):
    """Returns the texts of answers that ignore their input or only hand it back, by their names."""
    if program := program_cell(stub):
        return {"left blank": stub.removesuffix(program.body) + _hollowed(program.body, None)}
    if "def " not in model:
        return _constant_values(model)
    answers = {"left blank": _hollowed(stub, None)} | {
        f"returns {value}": _hollowed(stub, value) for value in CONSTANTS
    }
    # Most of those have the wrong type, which even a check without cases may notice. This one has the right type.
    if functions := [node.name for node in ast.parse(model).body if isinstance(node, ast.FunctionDef)]:
        wrappers = [f"{name} = repeat_first_result({name})" for name in functions]
        answers["repeats its first result"] = "\n".join(
            [model, "from tests.builds.defects import repeat_first_result", *wrappers]
        )
    return answers | dict(_idle_methods(model))


def _idle_methods(model):
    """Yields the model answer with idle methods, for the checks that call a class without a simulation."""
    tree = ast.parse(model)
    methods = [node for node in ast.walk(tree) if isinstance(node, ast.FunctionDef) and _parameters(node)[0] == "self"]
    for method in methods:
        state, body = _parameters(method)[1], method.body
        if ast.unparse(body[-1]) == f"return {state}":  # an update of a data type
            method.body = body[-1:]
            yield f"{method.name} changes nothing", ast.unparse(tree)
            method.body = body
    if handlers := [method for method in methods if _parameters(method)[1] == "sender"]:
        for handler in handlers:
            handler.body = [ast.Pass()]
        yield "empty handlers", ast.unparse(tree)


def _parameters(function):
    """Returns the names of the first two parameters, with "" for a missing one."""
    return [*(argument.arg for argument in function.args.args), "", ""][:2]


def repeat_first_result(function):
    """Returns a function that calls this one once, and then always returns a copy of that result."""
    results = []

    @functools.wraps(function)
    def repeat(*arguments, **options):
        if not results:
            results.append(function(*arguments, **options))
        return copy.deepcopy(results[0])

    return repeat


def _hollowed(stub, value):
    """Returns the stub with `return value` at each blank of a function. With None, the blanks are only deleted."""
    tree = ast.parse(stub)
    functions = [node for node in ast.walk(tree) if isinstance(node, ast.FunctionDef)]
    unfinished = [function for function in functions if any(map(_is_blank, ast.walk(function)))]
    for function in (unfinished or functions) if value else ():
        arguments = [argument.arg for argument in function.args.args if argument.arg != "self"] or ["None"]
        result = {"its first argument": arguments[0], "its last argument": arguments[-1]}.get(value, value)
        if unfinished:
            _fill_blanks(function, f"return {result}")
        else:  # the stub is a wrong answer that the student repairs
            function.body = ast.parse(f"return {result}").body
    _fill_blanks(tree, "pass")
    return ast.unparse(tree)


def _is_blank(node):
    return isinstance(node, ast.Raise) and "NotImplementedError" in ast.unparse(node)


def _fill_blanks(tree, statement):
    class Filler(ast.NodeTransformer):
        def visit_Raise(self, node):
            return ast.parse(statement).body[0] if _is_blank(node) else node

    Filler().visit(tree)


def _constant_values(model):
    """Returns answers for a cell that only assigns a list or a dictionary: empty, or the same item throughout."""
    assignment = ast.parse(model).body[-1]
    name, value = ast.unparse(assignment.targets[0]), ast.literal_eval(assignment.value)
    answers = {"is empty": type(value)()}
    if isinstance(value, dict):
        answers |= {f"repeats item {key}": dict.fromkeys(value, item) for key, item in value.items()}
        answers |= {f"always guesses {guess}": dict.fromkeys(value, guess) for guess in (True, False)}
    else:
        answers |= {f"repeats item {place}": [item] * len(value) for place, item in enumerate(value, 1)}
    return {label: f"{name} = {answer!r}" for label, answer in answers.items()}


@dataclass
class Past:
    """What has happened in one run."""

    faults: set[str] = field(default_factory=set)
    first_client: str | None = None
    first_server: str | None = None
    first_of_type: dict[type, Message] = field(default_factory=dict)


class Delivery(NamedTuple):
    """A message that reaches one of the answer's nodes."""

    node: Node
    handler: Callable[[str, Message], None]
    sender: str
    message: Message
    is_request: bool
    has_restarted: bool
    past: Past

    def is_write(self):
        if isinstance(self.message, ClientRequest):
            return not READ_COMMAND.fullmatch(str(self.message.command))
        return self.is_request and type(self.message).__name__ != "Read"

    def can_be_constant(self):
        is_standard = isinstance(self.message, ClientRequest) or isinstance(self.node, ProgramNode)
        return self.is_request and (is_standard or self._like_the_first() != self.message)

    def ignore(self):
        pass

    def refuse(self):
        if isinstance(self.node, ProgramNode):
            self._reply(type="error", code=11)  # temporarily unavailable
        elif isinstance(self.message, ClientRequest):  # in other protocols, silence is the only refusal
            self.node.send(self.sender, ClientReply(self.message.number, ok=False))

    def reply_constantly(self):
        if isinstance(self.node, ProgramNode):
            kind = as_body(self.message)["type"]
            self._reply(type=f"{kind}_ok", **{"generate": {"id": 0}, "read": {"messages": []}}.get(kind, {}))
        elif isinstance(self.message, ClientRequest):
            self.node.send(self.sender, ClientReply(self.message.number, ok=True))
        else:  # only the node knows how its protocol replies
            self.handler(self.sender, self._like_the_first())

    def _like_the_first(self):
        """Returns the run's first request of this type, but with this request's number."""
        first = self.past.first_of_type[type(self.message)]
        return type(first)(*(getattr(self.message if name == "number" else first, name) for name in first.fields))

    def _reply(self, **body):
        self.node.send(self.sender, as_message({**body, "in_reply_to": as_body(self.message)["msg_id"]}))


class Defect(NamedTuple):
    """When a node does not handle a message, and what it does instead. Its timers keep running."""

    strikes: Callable[[Delivery], bool]
    instead: Callable[[Delivery], None] = Delivery.ignore


DEFECTS = {
    "deaf": Defect(lambda delivery: True),
    "refusing": Defect(lambda delivery: delivery.is_request, Delivery.refuse),
    "constant": Defect(Delivery.can_be_constant, Delivery.reply_constantly),
    "read-only": Defect(Delivery.is_write),
    "one client": Defect(lambda delivery: delivery.is_request and delivery.sender != delivery.past.first_client),
    "one server": Defect(lambda delivery: delivery.is_request and delivery.node.id != delivery.past.first_server),
    "stuck after a fault": Defect(lambda delivery: bool(delivery.past.faults)),
    "stuck after a crash": Defect(lambda delivery: "crash" in delivery.past.faults),
    "stuck after its restart": Defect(lambda delivery: delivery.has_restarted),
}


def intercept(classes, defect=None):
    """Gives the nodes of these classes a defect, in all later simulations of this process.

    Returns:
        A set that collects the names of all defects that have had an occasion to strike.
    """
    occasions = set()
    act, crash, find_handler = Simulation._act, Simulation._do_crash, Simulation._handler

    def past_of(simulation):
        return vars(simulation).setdefault("past", Past())

    def note_fault(simulation, host, action, cause):
        is_setup = action["do"] == "link" and action["at"] == 0 and not (action.get("loss") or action.get("duplicate"))
        if action["do"] not in NOT_FAULTS and not is_setup:
            past_of(simulation).faults.add(action["do"])
        act(simulation, host, action, cause)

    def note_crash(simulation, node):  # a crash in the middle of a step has no action of its own
        past_of(simulation).faults.add("crash")
        crash(simulation, node)

    def find_defective_handler(simulation, host, payload, source):
        handler, past = find_handler(simulation, host, payload, source), past_of(simulation)
        if not isinstance(host.node, classes):
            return handler

        def handle(sender, message):
            is_request = sender in simulation.system.clients
            if is_request:
                past.first_client, past.first_server = past.first_client or sender, past.first_server or host.id
                past.first_of_type.setdefault(type(message), message)

            delivery = Delivery(host.node, handler, sender, message, is_request, host.incarnation > 1, past)
            occasions.update([name for name in DEFECTS.keys() - occasions if DEFECTS[name].strikes(delivery)])
            if defect and DEFECTS[defect].strikes(delivery):
                DEFECTS[defect].instead(delivery)
            else:
                handler(sender, message)

        host.handlers[type(payload)] = handle
        return handle

    Simulation._act, Simulation._do_crash, Simulation._handler = note_fault, note_crash, find_defective_handler
    return occasions

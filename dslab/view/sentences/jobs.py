"""Record appends in GFS, and MapReduce jobs. The coordinator may be anybody's, so only its messages are told."""

from __future__ import annotations

from dslab.sim import Event, MessageRecord, Trace
from dslab.sim.wording import listed

from ..scene import changed_state, ignored
from ..words import Kind, Said, as_written, say, shorten
from .teller import Facts, Teller


class Jobs(Teller):
    """Tells a run whose client has the word "chunks" or "job". Its servers need none."""

    def __init__(self, facts: Facts, nodes: list[str]) -> None:
        super().__init__(facts, nodes)
        self.client = next((self.scene.nodes[name] for name in self.scene.clients if name in nodes), None)
        self.coordinator = _coordinator_of(self.reading.trace)
        self._job_events = _job_events(self.reading.trace)

    def tell_event(self, event: Event) -> Said | None:
        if self.client is None:
            return None
        words = self.client.shown_as
        if event.kind == "invoke" and "chunks" in words:
            return say(f"{event.node} wants to append {_code(event.detail['command'])}",
                       "It needs the master only if it does not know the primary.")
        if event.kind in ("invoke", "complete") and "job" in words:
            return say(f"{event.node} does not send a request",
                       "This client only submits its job and does not accept commands.")
        if event.node == self.coordinator and not self.client.fields.get("finished"):
            if event.kind == "crash":
                return say("The coordinator crashes",
                           f"The job in its memory is lost, and {self.client.id} does not resubmit it.")
            if event.kind == "restart":
                return say("The coordinator restarts", "The job is lost, unless the coordinator has saved it on disk.")
        if event.kind == "drop" and event.message is not None:
            lost = self.reading.messages[event.message]
            if "chunks" in words and lost.type == "Put" and not self.scene.obstacle(lost.source, lost.target):
                return say(f"The message with {_code(lost.fields['record'])} to {lost.target} is lost",
                           "An append succeeds only if every replica replies in time.")
        if event.kind not in ("deliver", "timer"):
            return None
        me, sent = event.node or "", self.facts.sent_in.get(event.id, [])
        m = None if event.message is None else self.reading.messages[event.message]
        if "chunks" in words:
            told = _append(me, m, sent) if m else _append_timer(me, event.detail)
        else:
            told = self._task(event, me, m, sent)
        if told and self.facts.unreached(me, [record.target for record in sent if record.type == sent[0].type]):
            return told.with_reason(self.facts.sends(event, me))
        return told

    def _task(self, event: Event, me: str, m: MessageRecord | None, sent: list[MessageRecord]) -> Said | None:
        if me == self.coordinator:
            told = _coordinator(m, sent)
            jobless = not sent and not _has_job(self._job_events, event.id)
            return told.with_reason("The coordinator has no job, so it has no tasks to assign.") if jobless else told
        if m is None:
            return _worker_timer(me, event.detail, sent, self.scene.nodes[me].state.get("task"))
        if m.type in ("Write", "Rename"):
            return _store(m, bool(changed_state(event)))
        return _worker(me, m, sent, self.scene.nodes[me].state.get("task"))


def lost_job(trace: Trace) -> str | None:
    """Explains a run that has stopped because a fault made its coordinator hear from a worker without having a job."""
    last = trace.events[len(trace) - 1]
    if (last.node, last.kind) != (_coordinator_of(trace), "deliver"):
        return None
    if not trace.schedule or _has_job(_job_events(trace), last.id):
        return None
    return "The job is lost. MapReduce assumes that the coordinator receives the job first and never crashes"


def _coordinator_of(trace: Trace) -> str | None:
    """Finds the node that is given a declared job, or is asked for its tasks. It need not have a word itself."""
    if not any("job" in trace.shown_as[client] for client in trace.clients):
        return None
    return next((m.target for m in trace.messages if m.type in ("Job", "Idle")), None)


def _job_events(trace: Trace) -> list[Event]:
    """The events in which the coordinator gets the job or loses its memory."""
    coordinator = _coordinator_of(trace)
    arrivals = {m.end_event for m in trace.messages if m.type == "Job" and m.fate == "delivered"}
    return [event for event in trace.events if event.id in arrivals
            or (event.node == coordinator and event.kind in ("crash", "leave") and not ignored(event))]


def _has_job(events: list[Event], now: int) -> bool:
    return [event.kind for event in events if event.id <= now][-1:] == ["deliver"]


def _code(value: object) -> str:
    return f"`{shorten(as_written(value), 12)}`"


def _append(me: str, m: MessageRecord, sent: list[MessageRecord]) -> Said | None:
    if m.type == "Locate":
        return say(f"The master tells {m.source} who the primary is",
                   "It also grants the lease. Records never pass through the master.")
    if m.type == "Lease":
        return say(f"{me} is granted the lease", "As the primary, it chooses the position of each record.")
    if m.type == "Location":
        return say(f"{me} learns that {m.fields['primary']} is the primary",
                   "It sends its records directly to the primary.")
    if m.type == "Append" and not sent:
        return say(f"{me} ignores an append", "It does not hold the lease.")
    if m.type in ("Append", "Put"):
        put = sent[0].fields if m.type == "Append" else m.fields
        return say(f"{me} writes {_code(put['record'])} at position {put['position']}",
                   "It tells the others to use the same position." if m.type == "Append" else
                   "The primary has chosen this position.")
    if m.type == "PutReply":
        return say(f"{m.source} confirms position {m.fields['position']}",
                   "All replicas have the record, so the append succeeds." if sent else
                   "The append succeeds only if every replica replies in time.")
    if m.type == "AppendReply":
        return say(f"{me} learns that its append {'succeeded' if m.fields['ok'] else 'failed'}",
                   "The record is at the same position on every replica." if m.fields["ok"] else
                   "It sends the same record again." if sent else "It is no longer waiting for this reply.")
    return None


def _append_timer(me: str, timer: str) -> Said | None:
    return {"wait": say(f"{me} reports a failed append",
                        "A replica has not replied. Copies already written are not removed."),
            "lease": say(f"{me}'s lease expires", "It does not accept appends until the master grants a new lease."),
            "retry": say(f"{me} asks the master again", "It has waited a second without a reply.")}.get(timer)


def _coordinator(m: MessageRecord | None, sent: list[MessageRecord]) -> Said:
    runs = [f"{_code(one.fields['task'])} to {one.target}" for one in sent if one.type == "Run"]
    client = next((record.target for record in sent if record.type == "Finished"), None)
    does = (f"The coordinator tells {client} that the job is finished." if client else
            f"The coordinator assigns {listed(runs)}." if runs else "")
    if m is None:
        return say("The coordinator's timer expires", does or "It does not assign a task in this step.", Kind.TIMER)
    task = m.fields.get("task")
    headline, otherwise = {
        "Job": ("The job reaches the coordinator", "No task has run yet."),
        "Idle": (f"{m.source}'s request for work arrives", "The coordinator does not assign it a task for now."),
        "Done": (f"{m.source} reports that {task} is done", "A worker sends this report only once."),
        "Missing": (f"{m.source} reports that {task} is missing pairs",
                    f"They did not arrive from {m.fields.get('worker')}."),
    }.get(m.type, (f"The coordinator hears from {m.source}", "It does not assign a task in this step."))
    return say(headline, does or otherwise)


def _store(m: MessageRecord, changed: bool) -> Said:
    if m.type == "Write":
        return say(f"{m.source} writes {_code(m.fields['line'])}", f"The line goes into the file `{m.fields['file']}`.")
    return say(f"{m.source} asks to rename its file to `{m.fields['to']}`",
               f"`{m.fields['file']}` replaces any file of that name." if changed else "This does not change any file.")


def _worker_timer(me: str, timer: str, sent: list[MessageRecord], task: object) -> Said | None:
    if timer == "idle":
        return say(f"{me} asks for work", "It has no task, so it keeps asking.")
    if timer == "map":
        return say(f"{me} completes {sent[0].fields['task']}", "The pairs stay on this worker.")
    if timer == "reduce":
        return say(f"{me} has added up the pairs for {task}", "Now it sends its result to the store, line by line.")
    if timer == "fetch" and sent and sent[0].type == "Missing":
        return say(f"{me} gives up on {sent[0].fields['task']}",
                   f"It cannot fetch the pairs from {sent[0].fields['worker']}.")
    return say(f"{me} resends its request", "It has not received a reply.") if timer in ("fetch", "write") else None


def _worker(me: str, m: MessageRecord, sent: list[MessageRecord], task: object) -> Said | None:
    if m.type == "Finished":
        return say(f"{me} learns that the job is finished", "The coordinator has told it so.")
    if m.type == "Run":
        return say(f"{me} starts task {_code(m.fields['task'])}",
                   "A map task turns one line of input into key-value pairs." if str(m.fields["task"]).startswith("m")
                   else "A reduce task first fetches its pairs from the workers that produced them.")
    if m.type == "Fetch":
        return say(f"{m.source} asks {me} for its pairs",
                   f"The pairs for {m.fields['task']} are sent back." if sent else f"{me} does not have them.")
    if m.type == "Pairs":
        return say(f"{me} gets pairs from {m.source}", f"They were produced by {listed(list(m.fields['pairs']))}.")
    if sent and sent[0].type == "Done":
        return say(f"{me} completes {sent[0].fields['task']}", "Its result is in the store.")
    if m.type == "Written" and sent:
        return say(f"{me} learns that its line was written",
                   "That was the last line, so it asks the store to rename the file." if sent[0].type == "Rename" else
                   f"It sends the next line of {task}.")
    return None

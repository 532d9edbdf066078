"""Record appends in GFS, and MapReduce jobs. The coordinator may be anybody's, so only its messages are told."""

from __future__ import annotations

from dslab.sim import Event, MessageRecord, Trace
from dslab.sim.wording import listed

from ..scene import NodeScene, changed_state, ignored
from ..words import Kind, Said, as_written, attest, say, shorten
from .teller import Facts, Teller, with_fact


class Jobs(Teller):
    """Tells a run whose client has the word "chunks" or "job". Its servers need none."""

    def __init__(self, facts: Facts, nodes: list[str]) -> None:
        super().__init__(facts, nodes)
        self.client = next((self.scene.nodes[name] for name in self.scene.clients if name in nodes), None)
        self.coordinator = _coordinator_of(self.reading.trace)
        self._job_events = _job_events(self.reading.trace)
        self._job_has_ended = False     # its message has arrived or is lost
        self._has_assigned = False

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
        if event.kind in ("deliver", "drop") and self.reading.messages[event.message or 0].type == "Job":
            self._job_has_ended = True
        if event.node == self.coordinator and event.kind in ("crash", "restart"):
            return self._outage(event, self.client)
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
            return with_fact(told, self.facts.sends(event, me))
        return told

    def _outage(self, event: Event, client: NodeScene) -> Said | None:
        """Tells what the coordinator's crash or restart means for a job that is under way."""
        if not self._job_has_ended or client.fields.get("finished") is not False:
            return None
        if event.kind == "restart":
            return attest("The coordinator restarts", "The job is lost, unless the coordinator has saved it on disk.")
        resubmits = "" if self.facts.is_users(client.id) else f", and {client.id} does not resubmit it"
        return attest("The coordinator crashes", f"The job in its memory is lost{resubmits}.")

    def _task(self, event: Event, me: str, m: MessageRecord | None, sent: list[MessageRecord]) -> Said | None:
        if me == self.coordinator:
            return self._coordination(event, m)
        state = self.scene.nodes[me].state
        if m is None:
            return _worker_timer(me, event.detail, sent, state.get("task"))
        if m.type in ("Write", "Rename"):
            return _store(m, bool(changed_state(event)), "temporary" in state)
        if m.type == "Run":
            return _assignment(me, m.fields["task"], state.get("task"), "task" in changed_state(event))
        return _worker(me, m, sent, state.get("task"))

    def _coordination(self, event: Event, m: MessageRecord | None) -> Said:
        sent = self.facts.sent_by(event)
        runs = [f"{_code(record.fields['task'])} to {record.target}" for record in sent if record.type == "Run"]
        client = next((record.target for record in sent if record.type == "Finished"), None)
        headline, reason = self._occasion(m)
        if client:
            reason = f"The coordinator tells {client} that the job is finished."
        elif runs:
            reason = f"The coordinator assigns {listed(runs)}."
        elif not sent and not _has_job(self._job_events, event.id):
            reason = "The coordinator has no job, so it has no tasks to assign."
            if self.facts.is_users(event.node):  # it may have saved the job on disk
                reason = "No job has reached the coordinator since it started."
        self._has_assigned |= bool(runs)
        return attest(headline, reason, "" if m else Kind.TIMER)

    def _occasion(self, m: MessageRecord | None) -> tuple[str, str]:
        """Returns the headline of a coordinator's step, and a reason for the case that it hands out nothing."""
        idles = "It does not assign a task in this step."
        if m is None:
            return "The coordinator's timer expires", idles
        task, is_users = m.fields.get("task"), self.facts.is_users(m.source)
        return {
            "Job": ("The job reaches the coordinator", idles if self._has_assigned else "No task has run yet."),
            "Idle": (f"{m.source}'s request for work arrives", "The coordinator does not assign it a task for now."),
            "Done": (f"{m.source} reports that {task} is done",
                     "" if is_users else "A worker sends this report only once."),
            "Missing": (f"{m.source} reports that {task} is missing pairs",
                        "" if is_users else f"They did not arrive from {m.fields.get('worker')}."),
        }.get(m.type, (f"The coordinator hears from {m.source}", idles))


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


def _store(m: MessageRecord, changed: bool, shows_all_files: bool) -> Said:
    if m.type == "Write":
        return say(f"{m.source} writes {_code(m.fields['line'])}", f"The line goes into the file `{m.fields['file']}`.")
    reason = "This does not change any file." if shows_all_files else ""
    if changed:
        reason = f"`{m.fields['file']}` replaces any file of that name."
    return say(f"{m.source} asks to rename its file to `{m.fields['to']}`", reason)


def _assignment(me: str, task: object, running: object, has_switched: bool) -> Said:
    """Tells that a worker gets a task. A coordinator may send one to a worker that is busy."""
    if running != task or not has_switched:
        is_busy = running not in (None, "none")
        return say(f"{me} is asked to run {_code(task)}", f"It is already running {_code(running)}." if is_busy else "")
    return say(f"{me} starts task {_code(task)}",
               "A map task turns one line of input into key-value pairs." if str(task).startswith("m")
               else "A reduce task first fetches its pairs from the workers that produced them.")


def _worker_timer(me: str, timer: str, sent: list[MessageRecord], task: object) -> Said | None:
    if timer == "idle":
        return say(f"{me} asks for work", "It has no task, so it keeps asking.")
    if timer == "map":
        return say(f"{me} completes {sent[0].fields['task']}", "The pairs stay on this worker.")
    if timer == "reduce":
        return say(f"{me} has added up the pairs{f' for {task}' if task else ''}",
                   "Now it sends its result to the store, line by line.")
    if timer == "fetch" and sent and sent[0].type == "Missing":
        return say(f"{me} gives up on {sent[0].fields['task']}",
                   f"It cannot fetch the pairs from {sent[0].fields['worker']}.")
    return say(f"{me} resends its request", "It has not received a reply.") if timer in ("fetch", "write") else None


def _worker(me: str, m: MessageRecord, sent: list[MessageRecord], task: object) -> Said | None:
    if m.type == "Finished":
        return say(f"{me} learns that the job is finished", "The coordinator has told it so.")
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
                   f"It sends the next line{f' of {task}' if task else ''}.")
    return None

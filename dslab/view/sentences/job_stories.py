"""The turning points and situations of record appends and of MapReduce jobs, whose captions are in jobs.py."""

from __future__ import annotations

from collections import Counter

from dslab.sim import Event, MessageRecord
from dslab.sim.wording import listed

from ..words import Attested, Said, as_written, attest, say, shorten
from .teller import SILENT, Facts, Teller, turning

GAP = "_"  # a position that a replica has missed
REPORTS = ("Done", "Missing")


class Appends(Teller):
    """Tells where the primary puts records, and how the replicas come to differ."""

    def tell_turn(self, event: Event, said: Said | None) -> Said | None:
        if said is None or event.kind not in ("deliver", "timer"):
            return None
        if event.message is None:
            return turning(said, f"append {event.detail}", major=event.detail == "wait", why=True)
        m = self.reading.messages[event.message]
        if m.type == "AppendReply" and not m.fields.get("ok") and event.id in self.facts.sent_in:
            return turning(say(f"{m.target} sends the same record again", ""), "appends again")
        if m.type == "PutReply" and event.id in self.facts.sent_in:
            said = say(f"The append at position {m.fields['position']} succeeds", "Every replica has confirmed it.")
            return turning(said, "append succeeds", event.id, why=True)
        return turning(said, "appends", event.id, why=True) if m.type == "Append" else SILENT

    def tell_situation(self) -> str | None:
        chunks = {
            node.id: node.state["chunk"]
            for node in self.scene.nodes.values()
            if isinstance(node.state.get("chunk"), list)
        }
        if why := next(filter(None, map(self.scene.condition, chunks)), None):
            return f"An append needs every replica, but {why}."
        if not any(chunks.values()):
            return None
        first = next(iter(chunks))
        sentences = [f"{me} has a gap where it missed a record." for me in chunks if GAP in chunks[me]][:1]
        for record, count in Counter(map(as_written, chunks[first])).most_common(1):
            if count > 1:
                sentences.insert(0, f"{first} has the record `{shorten(record, 12)}` more than once.")
        is_equal = all(chunk == chunks[first] for chunk in chunks.values())
        return " ".join(sentences) or f"The replicas of the chunk {'are identical' if is_equal else 'differ'}."


class Tasks(Teller):
    """Tells which tasks are handed out, and which of them again. It reads only messages and the store's files."""

    def __init__(self, facts: Facts, nodes: list[str]) -> None:
        super().__init__(facts, nodes)
        self._workers: dict[str, str] = {}  # who got each task last
        self._open: list[str] = []  # handed out, and not reported since
        self._done: set[str] = set()  # whose `Done` has reached the coordinator
        self._reported: set[tuple[str, str]] = (
            set()
        )  # each task with the workers that have sent a report since getting it
        self._heard: set[tuple[str, str]] = set()  # those of them whose report has arrived
        self._completers: dict[str, set[str]] = {}  # the workers that have ever sent `Done` for each task
        self._maps: list[str] = []  # of the job
        self._reduces: list[str] = []
        self._repeated: dict[str, None] = {}
        self._outages: set[str | None] = set()  # at each reassignment, a server that was not running, if any
        self._early = ""
        self._is_finished = False

    def tell_turn(self, event: Event, said: Said | None) -> Said | None:
        if event.kind not in ("deliver", "timer"):
            return None
        turn = SILENT
        if said and event.kind == "deliver":
            turn = self._arrival(self.reading.messages[event.message or 0], said)
        for m in self.facts.sent_by(event):
            if m.type != "Run" and m.type not in REPORTS:
                continue
            task = as_written(m.fields.get("task"))
            if m.type == "Run":
                turn = self._hand_out(task, m.target)
            if m.type in REPORTS:
                self._reported.add((task, m.source))
            if m.type == "Done":
                self._completers.setdefault(task, set()).add(m.source)
        return turn

    def _note_arrival(self, m: MessageRecord) -> None:
        if m.type == "Job":
            self._maps, self._reduces = m.fields["maps"], m.fields["reduces"]
        if m.type not in REPORTS:
            return
        task = as_written(m.fields.get("task"))
        self._heard.add((task, m.source))
        if m.type == "Done":
            self._done.add(task)
        if task in self._open:
            self._open.remove(task)

    def _undone(self, tasks: list[str]) -> list[str]:
        return [task for task in tasks if task not in self._done]

    def _arrival(self, m: MessageRecord, said: Said) -> Said:
        self._note_arrival(m)
        if m.type == "Missing":
            return turning(said, "lacks pairs", m.fields.get("worker"), why=True)
        if m.type == "Finished":
            self._is_finished = True
            unreported = (f"But {task} has not been reported as done." for task in self._undone(self._reduces))
            reason = next(unreported, None) or self._why_repeated() or "It may read the output files now."
            headlines = (*self._correct_counts(m.target), said[0])
            return turning(say(headlines, reason), "job finished", major=True, why=True)
        if m.type == "Write" and m.fields.get("append"):
            headline = f"{m.source} appends directly to the file {m.fields['file']}"
            said = say(headline, "An append adds its line even if the file already contains it.")
            return turning(said, "appends to output", m.source, m.fields["file"], why=True)
        if m.type != "Rename":
            return SILENT
        file = str(m.fields["to"])
        old, new = self.facts.state_before.get(m.target, {}).get(file), self.scene.nodes[m.target].state.get(file)
        headline = f"{m.source} renames its temporary file to `{file}`"
        reason = said[1]
        if old and old == new and m.fields["file"] not in self.facts.state_before[m.target].get("temporary", ()):
            reason = f"{file} stays the same."  # this request is a copy or a retry, so nothing ran twice
        elif old and old == new:
            headline = f"{m.source} replaces {file} with an identical file"
            reason = f"{file} ran again, and both executions produced the same lines."
        elif old:
            reason = f"{file} already existed, and it changes."
        return turning(say(headline, reason), "renames", m.source, file, major=bool(old), why=bool(old))

    def _correct_counts(self, client: str) -> tuple[str, ...]:
        """Returns headlines that say so if the output files hold the counts of the client's text, and else none."""
        text = " ".join(self.scene.nodes[client].state.get("job_lines", ()))
        expected = sorted(f"{word} {count}" for word, count in Counter(text.split()).items())
        files = [node.state.get(task) for task in self._workers for node in self.scene.nodes.values()]
        stored = sorted(str(line) for lines in files if isinstance(lines, list) for line in lines)
        if not stored or stored != expected:
            return ()
        return f"The counts are correct: `{', '.join(stored)}`", "The job ends with the correct counts"

    def _why_repeated(self) -> str | None:
        """Names the outage during which all the reassignments happened, if there is one."""
        outage = next(iter(self._outages)) if len(self._outages) == 1 else None
        if outage is None or len(self._repeated) > 4:
            return None
        verb = "were" if len(self._repeated) > 1 else "was"
        return f"{listed(list(self._repeated))} {verb} reassigned while {outage}."

    def _hand_out(self, task: str, worker: str) -> Said:
        previous, self._workers[task] = self._workers.get(task), worker
        was_open, kind = task in self._open, "map" if task.startswith("m") else "reduce"
        if not was_open:
            self._open.append(task)
        maps = self._undone([other for other in self._workers if other.startswith("m")])
        if kind == "reduce" and not self._early and (undone := maps or self._undone(self._maps)):
            self._early = f"Reduce task {task} was assigned before map task {undone[0]} was reported as done."
        if previous is None:
            is_next_phase = kind == "reduce" and sum(not other.startswith("m") for other in self._workers) == 1
            reason = f"It needs all map output. {'Not every' if maps else 'Every'} assigned map task has reported back."
            said = attest(f"{worker} is assigned {kind} task {task}", reason if kind == "reduce" else "")
            turn = turning(said, f"{kind} task", task, major=is_next_phase, why=is_next_phase)
        else:
            self._repeated[task] = None
            stopped = next(filter(self.scene.condition, self.scene.servers), None)
            self._outages.add(stopped and f"{stopped} was {self.scene.status_word(stopped)}")
            really = f"In fact, {self.scene.condition(previous) or f'{previous} is running'}."
            said = attest(f"{task} is reassigned to {worker}", f"{self._fate(task, previous)} {really}")
            turn = turning(said, "task again", task, major=True, why=was_open or kind == "map")
        self._reported.discard((task, worker))
        self._heard.discard((task, worker))
        return turn

    def _fate(self, task: str, worker: str) -> str:
        """Says what the coordinator has heard from the worker that had a task."""
        if (task, worker) in self._heard:
            is_only_copy = task.startswith("m") and self._completers.get(task) == {worker}
            return (
                f"Its pairs were stored only on {worker}." if is_only_copy else f"{worker} has already reported back."
            )
        if (task, worker) in self._reported:
            return f"{worker}'s report has not arrived."
        return f"{worker} has not reported back."

    def tell_situation(self) -> str | None:
        if self._early:
            return Attested(self._early)
        for task in self._open:
            worker = self._workers[task]
            if (task, worker) in self._reported:
                continue
            if self._is_finished:
                return Attested(f"The job counts as finished, but {worker} has not reported {task} as done.")
            if why := self.scene.condition(worker):
                return Attested(f"{why} and has not reported {task} as done.")
        if not self._is_finished:
            return None
        if undone := self._undone(self._reduces):
            return Attested(f"The job counts as finished, but no report that {undone[0]} is done has arrived.")
        repeated = listed(list(self._repeated)) if len(self._repeated) <= 4 else "several tasks"
        return Attested(f"The job is finished, with {repeated or 'no tasks'} reassigned.")

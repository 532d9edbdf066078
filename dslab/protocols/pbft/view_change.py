"""PBFT's view change: when the primary fails, the next one takes over what may have been committed.

Source: Castro, Liskov, "Practical Byzantine Fault Tolerance", OSDI 1999, sections 4.4 and 4.5.2.
A certificate stands for the messages that it is made of: with signatures, nobody can make one up.
"""

from __future__ import annotations

from collections.abc import Callable

from dslab.sim import Node, message
from dslab.sim.assumptions import Assumption, assumes, under_a_third

NULL = "null"       # digest of the request that does nothing


@message
class Stable:
    """A checkpoint with its proof: a quorum sent this digest for this number."""

    sequence: int
    digest: str


@message
class Prepared:
    """A certificate: the pre-prepare of a request and a quorum's prepares for it, in one view."""

    view: int
    sequence: int
    digest: str
    request: object      # [client, number, command], None for the null request


@message
class Proposal:
    """What the new primary proposes for a number: a pre-prepare in the new view."""

    sequence: int
    digest: str
    request: object


@message
class ViewChange:
    """{replica} wants to move to view {view}."""

    view: int
    stable: Stable
    prepared: list[Prepared]
    replica: str
    label = ("ViewChange {view}: {prepared.*.request.2}", "ViewChange {view}: none")


@message
class NewView:
    """{source} begins view {view} with {proposals}."""

    view: int
    proofs: list[ViewChange]
    proposals: list[Proposal]
    label = ("NewView {view}: {proposals.*.request.2}", "NewView {view}: none")


@message
class ViewBegun:
    """{source} shows {target} how the primary began its view."""

    new_view: NewView


FEW_BYZANTINE = Assumption("fewer than a third of the replicas are Byzantine", ("turn_traitor",), under_a_third)


@assumes(FEW_BYZANTINE)
class ViewChanges(Node):
    """The part of a replica that changes views (sections 4.4 and 4.5.2)."""

    # ---- what it needs of the classes built on it, in pbft/checkpoints.py and pbft/protocol.py

    view_change_timeout: float
    last_executed: int
    stable: Stable
    slots: dict[int, dict]
    prepared: dict[int, Prepared]
    pending: dict[str, list]
    awaited: str | None
    new_view: NewView | None
    early: list[tuple]
    primary_of: Callable[..., str]
    propose: Callable[..., None]
    accept: Callable[..., None]
    prepare: Callable[..., None]
    advance: Callable[..., None]
    truncate: Callable[..., None]
    fetch: Callable[..., None]
    is_done: Callable[..., bool]

    @property
    def primary(self) -> str:
        raise NotImplementedError

    @property
    def weak(self) -> int:
        raise NotImplementedError

    @property
    def quorum(self) -> int:
        raise NotImplementedError

    @property
    def low_mark(self) -> int:
        raise NotImplementedError

    # ---- after a start

    def start_view_changes(self):
        self.wanted = {}                     # view -> {replica: its ViewChange}
        self.patience = self.view_change_timeout
        self.waits = False                   # whether the timer runs because of a request
        self.awaited = None                  # digest of the oldest pending request, to which the timer belongs
        self.company = False                 # whether a quorum wants to leave the view before this one
        if self.changing:
            self.demand_view()
        for sequence, slot in self.slots.items():
            if sequence > self.last_executed and slot["request"] is not None and not self.is_done(slot["request"]):
                self.pending[slot["digest"]] = slot["request"]
                self.wait_for_progress()

    # ---- when to change (section 4.5.2)

    def wait_for_progress(self, asked_again=False):
        """A backup that waits for a request lets its timer run; the primary, too, once a client has asked again."""
        if self.awaited is None:
            self.awaited = next(iter(self.pending), None)
        if not self.changing and not self.waits and (self.primary != self.id or asked_again):
            self.waits = True
            self.set_timer("view_change", after=self.patience)

    def made_progress(self):
        """Passes the timer on to the next request, if the oldest one is done (section 4.4).

        Nothing else counts: a primary could fill numbers for ever with old requests, or with those of other clients.
        """
        is_idle = self.awaited is None and not self.waits
        if is_idle or self.awaited in self.pending:
            return
        self.awaited = None
        if not self.changing:                # a fetched state may arrive during a view change, which needs its timer
            self.patience = self.view_change_timeout
            self.cancel_timer("view_change")
            self.waits = False
        if self.pending:
            self.wait_for_progress()

    def on_view_change_timeout(self):
        if self.changing and not self.company:
            self.demand_view()               # alone, going on to yet another view would only lead away from the others
        else:
            self.ask_for_view(self.view + 1)  # R12

    def ask_for_view(self, view):
        self.view, self.changing, self.waits, self.company = view, True, False, False
        self.patience *= 2                   # the next view gets twice as long, so that in the end one is long enough
        self.demand_view()

    def demand_view(self):
        if self.last_executed < self.low_mark:
            self.fetch(self.peers)               # no answer has come: without that state nothing can be executed here
        mine = ViewChange(self.view, self.stable, self.certificates(), self.id)
        self.set_timer("view_change", after=self.patience)
        self.broadcast(mine)  # R13
        self.note_view_change(mine)

    # ---- what to take along (section 4.4)

    def keep_certificate(self, sequence, slot):
        self.prepared[sequence] = Prepared(self.view, sequence, slot["digest"], slot["request"])

    def certificates(self):
        """P: what prepared here after the last stable checkpoint, each in its latest view."""
        return [self.prepared[sequence] for sequence in sorted(self.prepared)]

    def on_view_change(self, sender, m):
        if m.replica != sender or not is_sound(m):
            return
        is_behind = m.view < self.view or (m.view == self.view and sender in self.wanted.get(m.view, {}))
        if is_behind and self.new_view is not None and self.new_view.view == self.view:
            # backups answer too, because the primary may have failed or left this view since
            self.send(sender, self.new_view if self.primary == self.id else ViewBegun(self.new_view))
        if m.view >= self.view:
            self.note_view_change(m)

    def on_view_begun(self, sender: str, m: ViewBegun) -> None:
        """Handles the inner message as the primary's own: it counts as signed, so no backup can have changed it."""
        if isinstance(m.new_view, NewView):
            self.on_new_view(self.primary_of(m.new_view.view), m.new_view)

    def note_view_change(self, m):
        self.wanted.setdefault(m.view, {}).setdefault(m.replica, m)  # R14
        newest = {replica: view for view, asked in sorted(self.wanted.items()) if view >= self.view
                  for replica in asked}
        ahead = {replica: view for replica, view in newest.items() if view > self.view}
        if self.changing and not self.company and len(newest) >= self.quorum:
            self.company = True              # from now on it is the new primary's turn
            self.set_timer("view_change", after=self.patience)
        if len(ahead) >= self.weak:          # at least one correct replica has lost patience: join, however early
            self.ask_for_view(min(ahead.values()))  # R15
        elif self.changing and self.primary == self.id and len(self.wanted.get(self.view, {})) >= self.quorum:
            self.begin_view()

    def begin_view(self):
        """The new primary has heard a quorum: one correct replica in it knows of every request that was committed."""
        proofs = [self.wanted[self.view][replica] for replica in sorted(self.wanted[self.view])]
        proposals = proposals_from(proofs)
        self.new_view = NewView(self.view, proofs, proposals)
        self.broadcast(self.new_view)  # R16
        self.enter_view(proofs, proposals)
        self.propose()

    def on_new_view(self, sender, m):
        starts = m.view > self.view or (m.view == self.view and self.changing)
        if starts and sender == self.primary_of(m.view) and self.justified(m):
            self.view = m.view  # R17
            self.new_view = m
            self.enter_view(m.proofs, m.proposals)

    def justified(self, m):
        """A quorum asked for this view, and what is proposed follows from what they said."""
        replicas = {proof.replica for proof in m.proofs if isinstance(proof, ViewChange)
                    and proof.view == m.view and is_sound(proof)}
        return len(m.proofs) == len(replicas) >= self.quorum and list(m.proposals) == proposals_from(m.proofs)

    def enter_view(self, proofs, proposals):
        """Starts over with every number after the last stable checkpoint of the proofs."""
        self.changing = self.waits = False  # R18
        self.cancel_timer("view_change")
        self.wanted = {view: asked for view, asked in self.wanted.items() if view >= self.view}
        self.slots = {}
        self.truncate(newest_checkpoint(proofs))
        for proposal in proposals:
            if proposal.sequence > self.low_mark:
                self.accept(proposal.sequence, proposal.digest, proposal.request)
        early, self.early = self.early, []
        for sender, m in early:
            getattr(self, self.message_handler(type(m), self.id, sender))(sender, m)
        for sequence in list(self.slots):
            if sequence in self.slots and self.slots[sequence]["state"] == "pre-prepared":
                self.advance(sequence) if self.primary == self.id else self.prepare(sequence)
        if self.pending:
            self.wait_for_progress()


def is_sound(m):
    """Whether a view change could come from a correct replica: certificates of earlier views, above its checkpoint."""
    return isinstance(m.stable, Stable) and all(
        isinstance(p, Prepared) and p.view < m.view and p.sequence > m.stable.sequence for p in m.prepared)


def newest_checkpoint(proofs):
    """The stable checkpoint with the highest number among view changes (min-s of section 4.4)."""
    return max((proof.stable for proof in proofs), key=lambda stable: stable.sequence)


def proposals_from(proofs):
    """O: for each number after the newest checkpoint the request prepared in the latest view, or the null request."""
    latest: dict[int, Prepared] = {}
    for certificate in [p for proof in proofs for p in proof.prepared]:
        if certificate.sequence not in latest or certificate.view > latest[certificate.sequence].view:
            latest[certificate.sequence] = certificate
    first = newest_checkpoint(proofs).sequence + 1
    return [Proposal(s, latest[s].digest, latest[s].request) if s in latest else Proposal(s, NULL, None)
            for s in range(first, max(latest, default=0) + 1)]

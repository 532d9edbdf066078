# %% [markdown] name="quorum-why" tags=["why"]
# ## Quorums: how many replicas must you ask?
#
# You change your address in an online shop, and the next page shows the new one. But when you reload the page, the old
# address is back. Nothing was lost: your second request went to a different replica, which is lagging behind.
#
# In this part you will fix such reads, first for one client and then for all clients.

# %% name="quorum-setup"
from dslab import HistoryChart, Lab, Prediction, at, linearizable, show_without, simulate
from dslab.protocols import quorum

Writing = quorum.steps.Written  # a replica that can already write

# %% [markdown] name="sessions-task" tags=["predict"]
# ### One replica answers alone
#
# This store has no leader, so a client may contact any replica. On a write, that replica stores the value, acknowledges
# it, and forwards it. It answers reads from its own data. Here, the messages from n1 to n3 are slow.
#
# ![](system.svg)
#
# Make your prediction, then press play.

# %% name="sessions-predict" tags=["predict"] fold=true
store = quorum.sessions.cluster(3, clients=2, client=quorum.sessions.Forgetful)
Lab(quorum.with_plain_lanes(store), schedule=quorum.cases.LAGGING_REPLICA, start=225, until=400,
    predict=Prediction(**quorum.questions.GOES_BACK), title="A client changes replicas")

# %% [markdown] name="sessions-explain" tags=["explain"]
# ### Let the client remember
#
# Each write gets a version, such as `[2, 'n1']`, which consists of a counter and the name of the replica that the
# client contacted. The version with the higher counter is newer, and the name breaks ties. The lab
# shortens this version to v2.
#
# Now c2 includes the newest version it has seen in every request, so n3 can tell that it is behind. Press play. What
# happens to the second read?

# %% name="sessions-play" tags=["play"] done=["answered('x') then answered('x')"] fold=true targets=["*Play*"]
store = quorum.sessions.cluster(3, clients=2)
Lab(quorum.with_plain_lanes(store, order=("c1", "n1", "n3", "n2", "c2")),
    schedule=quorum.cases.LAGGING_REPLICA[:-1], start=220, until=400,
    properties=[linearizable(consistency="monotonic reads")], title="The client remembers its version")

# %% [markdown] name="quorum-explain" tags=["explain"]
# <details><summary>Answer</summary>
#
# Instead of replying with 3, n3 waits until another replica sends it a version that is new enough. n2 does, so c2
# gets 5. The read is slower, but c2 never sees the older value.
#
# </details>
#
# A rule about what a single client sees is called a *session guarantee*. This one is *monotonic reads*: you never see
# an older version than you have seen before. Another is *read your writes*. However, a different client that has not
# seen anything yet can still get 3.
#
# ### Make a read miss a write
#
# To help all clients, the replica that receives a request can wait for other replicas. A write is finished once W of
# the N replicas have stored it, and a read waits for R answers and takes the newest. These two groups are called the
# *write quorum* and the *read quorum*, and each includes the replica that received the request. The lab counts their
# members as `acks` for a write and `heard` for a read. It leaves out the queries between replicas, and the answers that
# come too late to count.
#
# Below, N is 3, and c1 writes `x=5` at n1. As soon as c1 has its reply, c2 reads at n3.
#
# 1. Set `R` and `W` to values from 1 to 3, and play each run. With which pairs does c2 get the old value 3?
# 2. In such a run, drag the slow `x=5` for n3 up above c2's read. What does c2 get now?
#
# <details><summary>With the keyboard</summary>
#
# Tab to the arrows, select one with ← and →, and press Enter. Choose *Earlier…* and then *Apply*.
#
# </details>

# %% name="quorum-sizes" tags=["play"] done=["violated()", "did('deliver' where source == 'n1' and target == 'n3') then answered('x' where result == '5')"] targets=["", "n1>n3:x=5 above read x"]
R, W = 2, 2

store = quorum.cluster(3, clients=2, R=R, W=W, always=())
Lab(quorum.with_plain_lanes(store, order=("c1", "n2", "n1", "n3", "c2")),
    schedule=quorum.cases.write_then_read(store), start=200, until=700,
    properties=[linearizable()], title=f"R = {R} and W = {W}")

# %% [markdown] name="quorum-sizes-answer" tags=["explain"]
# <details><summary>Answer</summary>
#
# The read misses the write if (R, W) is (1, 1), (1, 2) or (2, 1). With these sizes, it is possible that none of the
# replicas that answer has stored the write. After you drag the message, c2 gets 5.
#
# </details>
#
# If R + W > N, the two groups together have more members than there are replicas, so they must overlap. A write also
# begins by querying R replicas, and picks a counter higher than any of theirs. Later writes therefore have higher
# versions, and a read finds the last finished write or a newer one.
#
# Unlike in Raft, these quorums need not be majorities. With N = 3, R = 1 and W = 3, reads are fast, but a single
# crashed replica blocks all writes. With R = W = 2, any one replica may crash.
#
# ![](sizes.svg)

# %% [markdown] name="quorum-read-statement" tags=["exercise"]
# ### Exercise: read from a quorum (10 minutes)
#
# Write `newest`, which a replica calls each time an answer arrives during a read. Return the `[version, value]` that
# the client should get, or `None` to wait for more answers. The `Writing` class already handles writes.
#
# - `answers` holds all the answers received so far, such as `{"n3": [[1, "n1"], "3"], "n2": [[2, "n1"], "5"]}`.
# - Versions are lists, which Python already compares correctly. A replica that has no value answers `[[0, ""], None]`.
# - `self.R`, `self.W` and `self.N` vary between the check's runs, but R + W > N always holds.
#
# A read must not miss a write that finished before the read began. Nor may it wait for more replicas than necessary,
# because the others may be cut off.

# %% name="quorum-read-exercise" tags=["exercise"] points=4 learned="If R + W > N, a read never misses a finished write."
class Reading(Writing):
    """A replica that can also read."""

    def newest(self, answers):
        """The [version, value] for the client, or None to wait for more answers."""
        ### BEGIN SOLUTION
        if len(answers) < self.R:
            return None
        return max(answers.values(), key=lambda held: held[0])
        ### END SOLUTION

# %% [markdown] name="quorum-read-hints" tags=["hints"]
# 1. Suppose that N is 5, W is 2 and R is 4, and that only n1 and n2 have the latest finished write. Imagine that the
#    answers arrive in the worst possible order. After how many answers must the new value be among them? How do you
#    recognise it when most answers carry the old value?
# 2. Any R answers include one from a replica that has stored the last finished write, so wait for that many and no
#    more. The answers need not agree, and the newest version may appear in just one of them. Compare whole versions,
#    since the name breaks ties between equal counters. Return that version with its value, but without the name of the
#    replica that answered.

# %% name="quorum-read-mutant-own-copy" tags=["mutant"] property="Reads are fresh" catalogue="S1"
class Reading(quorum.steps.Read):
    def newest(self, answers):
        return answers.get(self.id)

# %% name="quorum-read-mutant-first-answer" tags=["mutant"] property="Reads are fresh" catalogue="S10"
class Reading(quorum.steps.Read):
    def newest(self, answers):
        return next(iter(answers.values()), None)

# %% name="quorum-read-mutant-last-answer" tags=["mutant"] property="Reads are fresh" catalogue="S9"
class Reading(quorum.steps.Read):
    def newest(self, answers):
        return list(answers.values())[-1] if len(answers) >= self.R else None

# %% name="quorum-read-mutant-largest-value" tags=["mutant"] property="Reads are fresh" catalogue="S9"
class Reading(quorum.steps.Read):
    def newest(self, answers):
        if len(answers) >= self.R:
            return max(answers.values(), key=lambda answer: answer[1] or "")

# %% name="quorum-read-mutant-commonest" tags=["mutant"] property="Reads are fresh" catalogue="S6"
class Reading(quorum.steps.Read):
    def newest(self, answers):
        held = list(answers.values())
        return max(held, key=held.count) if len(held) >= self.R else None

# %% name="quorum-read-mutant-everybody" tags=["mutant"] property="Requests are answered" catalogue="S6"
class Reading(quorum.steps.Read):
    def newest(self, answers):
        if len(answers) > len(self.peers):
            return max(answers.values(), key=lambda answer: answer[0])

# %% name="quorum-read-mutant-two-answers" tags=["mutant"] property="Reads are fresh" catalogue="S6"
class Reading(quorum.steps.Read):
    def newest(self, answers):
        if len(answers) >= 2:
            return max(answers.values(), key=lambda answer: answer[0])

# %% name="quorum-read-mutant-as-many-as-it-stores" tags=["mutant"] property="Reads are fresh" catalogue="S6"
class Reading(quorum.steps.Read):
    def newest(self, answers):
        if len(answers) >= self.W:
            return max(answers.values(), key=lambda answer: answer[0])

# %% name="quorum-read-mutant-versions-as-text" tags=["mutant"] property="Reads are fresh" catalogue="S9"
class Reading(quorum.steps.Read):
    def newest(self, answers):
        if len(answers) >= self.R:
            return max(answers.values(), key=lambda answer: str(answer[0]))

# %% name="quorum-read-mutant-counts-only" tags=["mutant"] property="Reads are fresh" catalogue="F8"
class Reading(quorum.steps.Read):
    def newest(self, answers):
        if len(answers) >= self.R:
            return max(answers.values(), key=lambda answer: answer[0][0])

# %% name="quorum-read-mutant-with-its-name" tags=["mutant"] property="it must return one of the answers" catalogue="S9"
class Reading(quorum.steps.Read):
    def newest(self, answers):
        if len(answers) >= self.R:
            return max(answers.items(), key=lambda answer: answer[1][0])

# %% name="quorum-read-mutant-majority" tags=["mutant"] property="Reads are fresh" catalogue="C33"
class Reading(quorum.steps.Read):
    def newest(self, answers):
        if 2 * len(answers) > len(self.peers) + 1:
            return max(answers.values(), key=lambda answer: answer[0])

# %% name="quorum-read-mutant-waits-for-agreement" tags=["mutant"] property="Requests are answered" catalogue="S6"
class Reading(quorum.steps.Read):
    def newest(self, answers):
        held = list(answers.values())
        return next((one for one in held if held.count(one) >= self.R), None)

# %% name="quorum-read-mutant-name-first" tags=["mutant"] property="Reads are fresh" catalogue="S9"
class Reading(quorum.steps.Read):
    def newest(self, answers):
        if len(answers) >= self.R:
            return max(answers.values(), key=lambda answer: answer[0][::-1])

# %% name="quorum-read-mutant-value-breaks-ties" tags=["mutant"] property="Reads are fresh" catalogue="S9"
class Reading(quorum.steps.Read):
    def newest(self, answers):
        if len(answers) >= self.R:
            return max(answers.values(), key=lambda answer: (answer[0][0], answer[1] or ""))

# %% name="quorum-read-check" tags=["check"] points=3 title="Reads find every finished write"
import builtins
import dslab

dslab.verify("quorum-read", Reading, dslab.quorum.steps.reading, like=dslab.quorum.steps.read,
             cases=[*dslab.quorum.steps_cases.READ, *dslab.quorum.steps_cases.BARELY_READ,
                    *dslab.quorum.steps_cases.storms(builtins.range(1, 7))],
             minutes=10)

# %% name="quorum-read-hidden" tags=["hidden"] points=1 title="They do so in runs that you have not seen"
import builtins
import dslab

dslab.verify("quorum-read", Reading, dslab.quorum.steps.reading, like=dslab.quorum.steps.read,
             cases=dslab.quorum.steps_cases.storms(builtins.range(501, 509)), minutes=10)

# %% [markdown] name="quorum-own-task" tags=["play"]
# ### Test your store
#
# These replicas use your method, with R = W = 2. n3 was cut off while c1 wrote `x=5`, so it still holds 3. The
# network has healed, and c2 is about to read at n3.
#
# 1. Click n1's lane beside c1's "gets 5" and choose *Crash*. Does c2 still get 5?
# 2. Click n2 and choose *Crash together with n1*. What does c2 get now?
#
# <details><summary>With the keyboard</summary>
#
# Step to that moment with the comma and full stop keys. Tab to the servers, select n1 with the arrow keys, and press
# Enter. Once you have chosen, press Space to play.
#
# </details>

# %% name="quorum-own" tags=["play"] done=["did('crash', 'n1') then answered('x' where client == 'c2')", "n1.status == 'crashed' and n2.status == 'crashed' and c2.command == 'x' then wait 30 then c2.command == 'x'"] fold=true targets=["n1's lane beside gets 5 at c1", "n2"]
Lab(quorum.with_plain_lanes(quorum.steps.reading(Reading, 3, clients=2), order=("c1", "n2", "n1", "n3", "c2")),
    schedule=[*quorum.cases.MISSED_WRITE, at(345, "request", client="c2", command="x", to="n3")],
    start=344, until=500, title="Your store")

# %% [markdown] name="quorum-running-task" tags=["explain"]
# <details><summary>Answer</summary>
#
# After one crash, n3 still learns the value 5 from n2. After two, n3 has only its own answer, so c2 does not get a
# value.
#
# </details>
#
# ### Read during a write
#
# Reads are no longer stale, but is the store also linearizable? As before, N = 3 and R = W = 2. All replicas initially
# held `x=0`. The write `x=1` is still in progress, and only n1 has stored it.
#
# | read | n1 holds 1 | n2 holds 0 | n3 holds 0 |
# |---|---|---|---|
# | First, c2 reads. | answers | answers | is too slow |
# | After c2's reply, c3 reads. | is too slow | answers | answers |
#
# The next cell draws the history of this run. Compare it with the table to see why each read gets its value.

# %% name="quorum-running" tags=["explain"] fold=true
case = quorum.cases.HALF_WRITTEN
run = simulate(quorum.steps.read(3, clients=3), seed=case.seed, schedule=case.schedule, until=case.until)
HistoryChart(run, title="Two reads during one write")

# %% [markdown] name="quorum-running-explain" tags=["explain"]
# c2 gets 1, so the write's point must lie before c2's. But c3 gets 0, so the write's point must also lie after c3's,
# which is later still. Since that is impossible, the store is not linearizable, even though R + W > N. Yet c3's read is
# not stale, because the write has not finished.
#
# The overlap covers only finished writes, whereas a write in progress may have reached just one replica. If R < N, one
# read can include that replica and a later read can leave it out. Increasing W does not prevent this.
#
# Many stores send the newest version to any replica that answered with an older one, a technique called *read repair*.
# If the repair happens after the reply, c3 can still overtake it. To prevent this, a read replies only once W replicas
# have stored its result. After such a *write-back*, every later read finds that version or a newer one. With majority
# quorums, this is the ABD algorithm.

# %% [markdown] name="quorum-summary" tags=["reflect"]
# ### In short
#
# Any single replica may be behind, so a write waits for W of the N replicas, and a read queries R of them. If R + W >
# N, the two groups have a replica in common, so a read finds the last finished write or a newer one. For this to work,
# the set of replicas must be fixed, and each must keep its newest value. A write must also count as newer than all
# finished ones.
#
# A write that is still in progress may be seen by one read and missed by the next. To prevent this, a read stores its
# result on W replicas before it replies.

# %% [markdown] name="quorum-notes" tags=["notes"]
# ### Notes: what overlapping quorums guarantee

# %% [markdown] name="quorum-notes-idea" tags=["notes"]
# #### The goal: three copies that behave like one
#
# We keep one value on three servers, its replicas, so that the store continues to work if one of them crashes. The
# clients that read and write the value should never notice that there are three copies.
#
# A store is *linearizable* if each read or write appears to take effect on a single copy, at one instant between
# request and reply (part 3.1). It follows that once a client has written or read a value, no later read may return an
# older one.
#
# We begin with a single-writer store, in which only replica n1 accepts writes. We find its flaw, repair it, and then
# allow several writers. The result is called ABD, after Attiya, Bar-Noy and Dolev.
#
# #### Why wait for a majority?
#
# How many replicas must store a write before we tell the client that it has finished? One is too few, because that
# replica may crash with the only copy. Three are too many, because a single crash would then block all writes. A write
# therefore waits for a majority: $W = 2$ replicas.
#
# Since the third replica may still have the old value, a read cannot trust a single answer, and it too waits for a
# majority: $R = 2$ replicas. **Any two majorities share a replica**, so at least one answer contains the new value.
# Groups that must overlap in this way are called quorums.
#
# ![](sizes.svg)
#
# #### Definitions
#
# Some server must collect the answers and determine which is newer.
#
# - The *coordinator* of a read or write is the server that contacts the replicas on the client's behalf.
# - The *version* of a write is a tag that replicas store with its value. A higher version counts as newer.

# %% [markdown] name="quorum-notes-run" tags=["notes"]
# #### A write followed by a read
#
# Initially, all three replicas hold "old", with version v1. Client c1 asks n1 to write "new", which makes n1 the
# coordinator. In these runs, time flows downwards, and the link between n1 and n3 is broken. Labels such as R7 refer to
# rules in later boxes, and you can ignore them for now.
#
# ![](write.svg)
#
# 1. n1 assigns the next version, v2, to "new". It stores both and sends them to the others in a `Write`.
# 2. n2 stores them too, because v2 is higher than its own version, and acknowledges with `Stored`. n3 receives nothing.
# 3. n1 and n2 together form a majority, so n1 replies, and the write is finished.
#
# Now a client reads at n3, the replica that missed the write. From here on, the diagrams omit the lost messages between
# n1 and n3.
#
# ![](read.svg)
#
# 1. n3 cannot know whether its own copy is the newest, so it sends the others a `Read`.
# 2. n2 answers with the version and value that it holds (`Held`).
# 3. Counting its own copy, n3 has two answers. It takes the one with the higher version, so the client gets "new".
#
# #### What still goes wrong
#
# That read was safe because the write had finished. Now suppose that the `Write` to n2 is lost as well, so that only n1
# holds "new". Before n1 retries, two clients read, one after the other.
#
# ![](no-write-back.svg)
#
# 1. The first read hears from n1 and n2. Since n1 has the higher version, c2 gets "new".
# 2. The second read hears from n2 and n3. Neither knows of the write, so c3 gets "old".
#
# Either result would be acceptable on its own, because the write is still in progress. But c3's read began after c2 had
# seen "new", and a single copy could not revert to "old", so this store is not linearizable.
#
# #### The repair: a read writes back
#
# The mistake was to give c2 a value that only one replica held. Before a read returns a value, it must therefore make
# sure that a majority holds that value or a newer one. This step is called a *write-back*.
#
# ![](write-back.svg)
#
# 1. n1 sees that the answers differ. Instead of replying yet, it sends "new" to the others, still with version v2.
# 2. n2 stores it. Now a majority holds "new", and c2 gets its reply.
# 3. Every later majority includes n1 or n2, so n3 finds "new". Once n3 has stored it too, n2 and n3 form a majority,
#    and n3 replies.
#
# A read now takes up to two rounds of messages: it queries a majority and then stores its result on a majority. With a
# single writer, this store is linearizable.
#
# #### Several writers
#
# So far, n1 has performed all the writes, so it could just count: v1, v2, v3. Now let every replica accept writes, and
# suppose that a client writes at n3 after the first run, in which n3 missed v2.

# %% [markdown] name="quorum-question-counting" tags=["notes"]
# **Question.** n3 simply continues counting from its own version, and writes "mine". Which version does it choose, and
# what does n2 hold after receiving this `Write`?
#
# <details><summary>Answer</summary>
#
# Counting from its own v1, n3 reuses v2. Its write does not look newer, so n2 keeps "new".
#
# </details>

# %% name="quorum-question-counting-key" tags=["key"]
from dslab.problems import Choice, Problem, Value

Problem(
    version=Value("the number of the version, such as 7 for v7", 2, "Which version does n3 hold?",
                  [(3, "Has n3 heard of the write of \"new\"?")], also=["v2"]),
    n2=Choice("the value on n2", "new", {"mine": "In the first run, why did n2 store the value that it received?",
                                         "old": "What did n2 store in the first run?"}),
)

# %% [markdown] name="quorum-notes-ask-first" tags=["notes"]
# #### A write asks first
#
# A replica's own copy can be many versions behind, so a write, too, must first query a majority.
#
# ![](second-writer.svg)
#
# 1. In the first round, n3 asks which versions exist. Because a majority holds the finished write, n3 learns of v2.
# 2. n3 chooses a higher version, v3. In the second round, it stores its value on a majority, as before.
#
# Two coordinators that ask at the same time might still both choose v3. A full version is therefore a pair consisting
# of a counter and the coordinator's name, such as `[3, "n1"]`. Versions are compared first by counter and then by name,
# so every replica considers `[3, "n3"]` newer than `[3, "n1"]`.
#
# In ABD, then, reads and writes do the same three things before they reply:
#
# | | a write | a read |
# |---|---|---|
# | **Ask** a majority for | their versions | their versions and values |
# | **Choose** | a new, higher version | the answer with the highest version |
# | **Store** on a majority | the client's value, with that version | that answer, unchanged |

# %% [markdown] name="quorum-notes-model" tags=["notes"]
# #### Definitions: quorums
#
# We used majorities only because they overlap. With $N$ replicas, let the first round wait for $R$ of them and the
# second for $W$. The two groups must have a replica in common whenever $R + W > N$.
#
# ![](rounds.svg)
#
# - A *read quorum* is a set of $R$ replicas that have reported their version and value to the coordinator.
# - A *write quorum* is a set of $W$ replicas that have acknowledged a write.
# - A *write-back* stores the result of a read on a write quorum before it is returned to the client.
#
# #### System model
#
# We consider a single key. Its replicas start with the same initial value, whose version is lower than that of any
# write. An operation is a read or a write, and it is finished once its client has the result.
#
# - **M1.** The quorum sizes $R$ and $W$ are at most $N$, and $R + W > N$.
# - **M2.** Durable state, which is on disk, survives crashes. Volatile state is lost.
# - **M3.** The set of replicas is fixed. Servers may crash and restart, but they follow the rules. Clients do not
#   crash.
# - **M4.** Messages may be delayed without bound, lost, duplicated or reordered, but not altered or fabricated.
#
# #### The rules
#
# The first box describes how to ask, choose and store, and the second adds the write-back. The missing rule numbers
# belong to retries and to a faster variant, both covered after the proof.
#
# Because a coordinator serves other clients while it waits, it keeps a record of each operation.

# %% [markdown] name="quorum-notes-algorithm" tags=["notes", "algorithm"] code=["protocols/quorum/coordinator.py", "protocols/quorum/protocol.py"]
# #### Algorithm: The two rounds
#
# **State.** Handlers are atomic, and messages are sent only after changes to durable state have been written. Events
# that are not listed have no effect.
#
# | kept by | variable | meaning |
# |---|---|---|
# | replica, durable | `versions` | each key's version and value; initially counter 0 and no value |
# | coordinator, durable | `counter` | the last counter that it assigned to a write; initially 0 |
# | coordinator, durable | `requests` | the number and version of each client's last write; initially empty |
# | record, volatile | `key`, `value`, `version` | what is read or written; initially there is no `version` |
# | record, volatile | `answers`, `acks` | the replies in the first and second rounds; initially empty |
#
# **Messages.** A client runs one operation at a time and numbers its operations from 1. The `operation` field holds the
# client's name and this `number`, so that a late reply cannot count towards another operation. In ABD, "all replicas"
# includes the coordinator itself.
#
# | request | reply |
# |---|---|
# | `ClientRequest(number, command)` | `ClientReply`, with the number, version and value |
# | `Read(operation, key)` | `Held(operation, version, value)` |
# | `Write(operation, key, version, value)` | `Stored(operation, version)` |
#
# **Ask: a coordinator has created a record for a new request.** It must find out what earlier operations have stored.
# - **R3.** Send `Read` to all replicas that are not yet in `answers`.
#
# **A replica receives `Read`.** It reports the newest write that it knows of.
# - **R4.** Reply `Held`, with the version and value that you currently hold.
#
# **Choose: `Held` arrives for a record that has no `version` yet.** The coordinator collects one answer per replica in
# `answers` until it has enough.
# - **R5.** If a write has $R$ answers, find the highest counter among the answers and your own `counter`. Set `counter`
#   to that number plus 1, and `version` to `counter` paired with your name. Save the write's `number` and `version` in
#   `requests`, in case of a retry. Begin the second round (R7).
# - **R6.** If a read has $R$ answers, take `version` and `value` from the answer with the highest version. The read now
#   has its result.
#
# **Store: a coordinator begins the second round.** It propagates the version so that later operations will find it.
# - **R7.** Send `Write` with `version` and `value` to all replicas that are not yet in `acks`.
#
# **A replica receives `Write`.** It keeps the newest write, regardless of the order in which writes arrive.
# - **R8.** Store the message's version and value only if that version is higher than yours. In either case, reply
#   `Stored` with the message's version.
#
# **`Stored` arrives with a record's `operation` and `version`.** The coordinator waits for a write quorum.
# - **R9.** Add the sender to the set `acks`. Once `acks` contains $W$ of the key's $N$ replicas, mark the record as
#   done and reply to the client.

# %% [markdown] name="quorum-notes-algorithm-abd" tags=["notes", "algorithm"] code=["protocols/quorum/abd.py"]
# #### Algorithm: How ABD completes a read
#
# **Quorums.** Every server is a replica, and both $R$ and $W$ equal the size of the smallest majority.
#
# **Write back: a read has its result (R6).** No later read may return an older version.
# - **R12.** Set `acks` to the replicas that have answered with exactly this `version`, since they do not need a
#   `Write`. If there are at least $W$ of them, mark the record as done and reply to the client.
# - **R13.** Otherwise write the result back: begin the second round (R7), with the version unchanged. Reply only once
#   `acks` contains $W$ replicas (R9).

# %% [markdown] name="quorum-problem-sizes" tags=["problem"]
# **Problem 1 (4 marks).** A store follows R3 to R9 under M1 to M4, with $N = 5$ and $W = 2$. What is the smallest
# possible $R$? With this $R$, how many replicas may be down while writes still finish? A read receives the versions
# `[3, "n5"]`, `[3, "n5"]`, `[4, "n1"]` and `[4, "n2"]`. Which one does it return? Find all pairs of $R$ and $W$ that
# work while any two replicas are down.
#
# <details><summary>Solution and marks</summary>
#
# - $R = 4$, since $R + 2 > 5$. **(1)**
# - Only one may be down, because a write first needs $R = 4$ answers (R5). The usual $N - W = 3$ holds only for writes
#   without a first round. **(1)**
# - It returns `[4, "n2"]`. The name breaks the tie, and it does not matter how many answers agree. **(1)**
# - Only $R = W = 3$ works. Neither may exceed 3, and their sum must be at least 6. **(1)**
#
# </details>

# %% name="quorum-problem-sizes-key" tags=["key"]
from dslab.problems import Problem, Value

Problem(
    smallest_r=Value("the smallest possible R", 4, "How many replicas can a finished write have missed?",
                     [(3, "Can three replicas all lie outside a write quorum of two?")]),
    may_be_down=Value("how many replicas may be down while writes finish", 1, "Which rounds does a write wait for?",
                      [(3, "That covers the second round. What must a write do before it has a version?")]),
    returned=Value('the version that the read returns, such as [1, "n1"]', [4, "n2"], "How does R6 choose?",
                   [([3, "n5"], "Does R6 count how many answers agree?"), ([4, "n1"], "What breaks a tie?")]),
    pairs=Value("all pairs (R, W), such as [(1, 5), (5, 1)]", {(3, 3)},
                "How many replicas can answer, and what does M1 require of the sum?", also=[(3, 3)]),
)

# %% [markdown] name="quorum-notes-theorem" tags=["notes"]
# #### Three details of the rules
#
# **Why does a coordinator include its own `counter` (R5)?** It may run two writes at once and receive the same answers
# for both. The counter keeps their versions distinct.
#
# **Why does a replica acknowledge a write that it does not store (R8)?** An old, delayed `Write` must not overwrite a
# newer value, but its coordinator still needs a reply. `Stored` therefore means "I hold this version or a higher one".
#
# **Why does a write-back keep the version (R13)?** Another write may finish between the read's two rounds. If the older
# value were given a new version, it could replace that write.
#
# #### Why ABD is correct
#
# We first rule out stale reads, which return a value that has already been replaced. More precisely, the write of that
# value finishes, another write runs from start to finish, and only then does the read begin. The initial value counts
# as a finished write.
#
# We borrow one fact from the retry rules given later (R1, R2): a retried write keeps its version.
#
# **Theorem 3.2.1.** Assume M1 to M4 and rules R1 to R9, with or without the write-back. Suppose that a write with
# version $v$ finishes before another operation begins. If that operation is a read, it returns a version of at least
# $v$. If it is a write, it gets a version greater than $v$. Hence no read is stale.
#
# The idea is that some replica has both acknowledged the write and answered the later operation, and it cannot have
# forgotten the write in between.
#
# **Proof.** We count the replicas in the two quorums. By a replica's version we mean the version on its disk, since a
# replica saves a version before reporting it.
#
# 1. A replica's version never decreases, because the replica replaces it only with a higher one (R8) and retains it
#    across crashes (M2).
# 2. When the write finishes, $W$ of the $N$ replicas have acknowledged it (R9, M4). Each of them held at least $v$ when
#    it did so (R8), and by step 1, each holds at least $v$ forever.
# 3. The later operation waits for $R$ answers (R5, R6) from the same $N$ replicas (M3). At most $N - W$ replicas are
#    outside the write quorum, and $R > N - W$ (M1), so some replica is in both quorums.
# 4. This replica answers after the later operation has begun, since its answer names that operation (R3, R4, M4). By
#    then the write has finished, so by step 2 the answer carries a version of at least $v$.
# 5. If the later operation is a read, it takes the highest answer (R6) and thus returns a version of at least $v$.
# 6. If the later operation is a write, it picks a counter higher than that of every answer (R5), so its version is
#    greater than $v$.
# 7. Different writes have different versions: coordinators have distinct names, and each increases its durable
#    `counter` for every new version (R5, M2). Moreover, a retried write keeps its version (R1, R2, M2). The version
#    that a read returns therefore belongs to exactly one write, or to the initial value.
# 8. Suppose that a stale read returns the value of a write $w_1$. Then some write $w_2$ began after $w_1$ had finished,
#    and finished before the read began. By step 6, $w_2$ has a higher version than $w_1$. But by step 5, the read
#    returns at least the version of $w_2$, which is a contradiction. A stale read of the initial value is also
#    impossible, since that value has the lowest version. ∎
#
# ![](overlap.svg)
#
# **Theorem 3.2.2 (ABD).** Under M1 to M4, every history of ABD is linearizable.
#
# The idea is that a finished read now leaves its version on a write quorum, just as a finished write does. As a result,
# later operations never have lower versions, and we can sort the operations by version.
#
# **Proof.** We construct an order of the operations and check that it meets the two requirements of linearizability.
# First, the order must be legal: each read returns the last write before it, or else the initial value. Second, it must
# respect real time. By the version of a read we mean the version returned to its client.
#
# 9. When any operation with version $v$ finishes, its `acks` contains $W$ replicas, since reads also wait (R13). Each
#    of these replicas has either acknowledged $v$ (R7, R8, R9) or answered with $v$ (R12). By step 1, these $W$
#    replicas hold at least $v$ forever.
# 10. Suppose that operation $a$ finishes before operation $b$ begins. As in steps 3 to 6, one of the $W$ replicas from
#     step 9 answers $b$. Hence the version of $b$ is at least that of $a$, and strictly higher if $b$ is a write.
# 11. Take all finished operations, and add every unfinished write whose version was returned by a finished read,
#     because such a write has taken effect. Sort these operations by version. Each version has at most one write
#     (step 7). Put that write first, followed by the reads of its version in the order in which they finished.
# 12. This order is legal. Only writes create versions (R5), and a version always travels with its write's value (M4).
#     Each read therefore follows the write whose value it returns and precedes the next write. Reads of the initial
#     version precede all writes.
# 13. The order respects real time: if $a$ finishes before $b$ begins, then $a$ comes first. If $b$ has the higher
#     version, this follows from the sorting. Otherwise the versions are equal and $b$ is a read (step 10), so $a$ is
#     either that version's write or a read that finished earlier. In both cases, step 11 puts $a$ first. ∎
#
# ![](by-version.svg)

# %% [markdown] name="quorum-notes-retries" tags=["notes"]
# #### Lost messages and restarts
#
# Clients and coordinators must retry any request that goes unanswered. Resending `Read` or `Write` is harmless, because
# a second copy has no effect on any replica, and the coordinator counts each replica only once.
#
# However, three things could go wrong if a coordinator lost its state in a restart.
#
# **One write could get two versions.** Suppose that n1 stores "new" on a majority but crashes before replying. Client
# c2 reads "new" and then writes "newer".
#
# Now c1 retries its request. If n1 chooses a different version after restarting, "new" reappears and replaces "newer".
#
# ![](written-twice.svg)
#
# For this reason, a coordinator saves each client's last write in `requests` and reuses its version (R2). The client
# must retry a write at the same coordinator, since no other has saved that version.
#
# **An old acknowledgement could count towards a new version.** Suppose that n1 crashes during a write-back. The client
# retries its read, and this time n1 finds a higher version. A late `Stored` from the first write-back has the right
# `operation`, but its sender may lack the higher version. This is why the coordinator counts a `Stored` only if the
# `version` also matches (R9).
#
# **Two writes could get one version.** Suppose that n1 assigns `[2, "n1"]` to a write of 5. Only n2 stores this write,
# because n1 crashes before handling the `Write` that it sent to itself. After the restart, another client asks n1 to
# write 6, and n1 and n3 both answer with counter 1. Runs like this are the reason why `counter` is durable.

# %% [markdown] name="quorum-question-counter" tags=["notes"]
# **Question.** Which version does n1 choose for the write of 6? If it had forgotten its `counter`, which version would
# it choose, and which value would n2 hold after receiving that `Write`?
#
# <details><summary>Answer</summary>
#
# Its `counter` is 2, so n1 chooses `[3, "n1"]` (R5). If n1 had forgotten its `counter`, it would choose `[2, "n1"]`
# again, and n2 would keep 5 while the others kept 6 under the same version.
#
# </details>

# %% name="quorum-question-counter-key" tags=["key"]
from dslab.problems import Problem, Value

Problem(
    version=Value('the version that n1 chooses, such as [7, "n2"]', [3, "n1"], "Which numbers does R5 compare?",
                  [([2, "n1"], "Besides the answers, what does R5 take into account?")], also=[[3]]),
    if_forgotten=Value("the version if n1 had forgotten its counter", [2, "n1"],
                       "What is the highest counter that n1 then knows of?", also=[[2]]),
    n2=Value("the value that n2 would then hold", 5, "What does R8 do with the two versions?",
             [(6, "Is the new version higher than the one that n2 holds?")]),
)

# %% [markdown] name="quorum-notes-algorithm-retries" tags=["notes", "algorithm"] code=["protocols/quorum/coordinator.py"]
# #### Algorithm: Retries and restarts
#
# **Clients.** A client resends `ClientRequest` until it gets the reply. It may retry a read at any coordinator, but a
# write only at the same one.
#
# **More state.** For each client, a coordinator keeps at most one record, as well as the highest request number,
# `latest` (initially 0). Both are volatile.
#
# **A coordinator receives `ClientRequest`.** It must not mistake a retry for a new operation.
# - **R1.** Ignore a `number` lower than `latest`, because the client is no longer waiting for that reply. If this
#   operation already has a record, do not start anything, but resend the reply if the record is done. Otherwise set
#   `latest` to `number` and replace the client's record with a new one.
# - **R2.** If the new record is for a read, begin the first round (R3). If it is for a write, compare `number` with the
#   client's number in `requests`. If they are equal, the write began before a restart: take the saved `version` and
#   begin the second round (R7). If `number` is lower, the request is a late copy of a finished write, so delete the new
#   record. If `number` is higher, or `requests` has no entry for this client, the write is new: begin the first round
#   (R3).
#
# **A coordinator's periodic timer expires.** Without this timer, a lost message could block an operation forever. The
# server sets the timer whenever it starts or restarts.
# - **R11.** For each record that is not done, repeat the current round: send `Write` (R7) if the record has a
#   `version`, and `Read` (R3) otherwise.
#
# **Departures.** The original ABD has a single writer, whose writes need no first round, and its reads always write
# back. Ours is the later multi-writer form, extended with coordinators, retries and restarts. In the lab's code,
# `Stored` has no `version`. Where two write-backs could be confused, the version is part of `operation` instead.

# %% [markdown] name="quorum-notes-repair" tags=["notes"]
# #### Faster reads with a weaker guarantee
#
# In ABD, a read may have to wait for a second round. Many stores reply first and update the replicas afterwards
# (*read repair*). We call this variant quorum replication. It allows any quorum sizes with $R + W > N$ and replaces the
# write-back with a single rule. Without any repair, a replica that missed a write could stay behind forever.

# %% [markdown] name="quorum-notes-algorithm-repair" tags=["notes", "algorithm"] code=["protocols/quorum/protocol.py"]
# #### Algorithm: How quorum replication completes a read
#
# **A read has its result.** The coordinator helps lagging replicas to catch up, but does not wait for them. ABD does
# not use this rule.
# - **R10.** Mark the record as done and reply to the client. Send the result in a `Write` to each replica that answered
#   with a lower version, and do the same if such an answer arrives later.
#
# **Departures.** In our lab, quorum replication gives up after three attempts, leaving the outcome unknown. ABD never
# gives up.

# %% [markdown] name="quorum-notes-weaker" tags=["notes"]
# Since Theorem 3.2.1 still holds, no read misses a finished write. However, a second read can overtake the repair.
#
# **Proposition 3.2.1.** If $R < N$, then quorum replication does not guarantee linearizability, even without crashes.
#
# **Proof.** We construct a run. Since $R < N$ and $R + W > N$ (M1), we have $W \ge 2$, so a write that has reached only
# n1 is not finished. A read whose quorum includes n1 returns the new value, and its read repair messages (R10) are
# delayed. After that read has finished, a second read begins. Its quorum avoids n1, which is possible since $R < N$, so
# it returns the old value.
#
# A single copy would produce these results only in this order: second read, write, first read. But linearizability
# forbids that order, because the first read finished before the second began. ∎
#
# ![](running.svg)
#
# #### Definitions: weaker guarantees
#
# With a single writer that awaits each result, Theorem 3.2.1 still gives us a regular register.
#
# - A *regular register* is a shared variable with a single writer and the following guarantee. Each read returns either
#   the last write that finished before the read began or a write that overlaps the read. The initial value counts as a
#   finished write.
#
# If the same client performs both reads in Proposition 3.2.1, it sees the value revert. A client can prevent this even
# without quorums: with each request, it sends the highest version it has seen, and a replica that is behind must catch
# up before answering. This helps only that client.
#
# - A *session guarantee* restricts what a single client sees, in terms of its own earlier operations.
# - *Monotonic reads* is the guarantee that a client never reads a lower version of a key than it has read before.
# - *Read your writes* is the guarantee that a client never reads a lower version of a key than it has written before.

# %% [markdown] name="quorum-problem-write-back" tags=["problem"]
# **Problem 2 (4 marks).** Take quorum replication with any $R + W > N$, and add a write-back: a read sends its result
# to the replicas as a write would, and replies only after $W$ acknowledgements. Prove that no read returns a lower
# version than a read that finished before it began. Where does your proof fail if the read replies first?
#
# <details><summary>Solution and marks</summary>
#
# - Suppose that the first read returns $v$. When it finishes, $W$ replicas hold at least $v$ (R9, R8). **(1)**
# - They do so forever (step 1), and one of them is in the second read's quorum (step 3). **(1)**
# - That replica answers after the first read has finished, so the second read returns at least $v$ (R6). **(1)**
# - If the read replies first, the first statement fails: when the second read begins, $v$ may be on only one
#   replica. **(1)**
#
# In the lab, let c2 read at n1. Once c2 has its reply, crash n1 and let c3 read at n2.
#
# </details>

# %% name="quorum-problem-write-back-key" tags=["key"]
from dslab import at
from dslab.problems import Problem, ProofLines, Run
from dslab.protocols import quorum


def store(protocol):
    return protocol.cluster(3, clients=3, latency=10, disk=0).expecting(quorum.properties.reads_never_go_back)


# Retries and read repair are held back too, so that the student has plenty of time.
slow_writes = [at(0, "delay_next", "n1", replica, 5000, type="Write", rank=rank)
               for replica in ("n2", "n3") for rank in range(1, 9)]
first_read = at(60, "request", client="c2", command="x", to="n1")
second_read = at(130, "request", client="c3", command="x", to="n2")

Problem(
    intro="In the lab, reads reply first, and c1's write has reached only n1. Let c2 and c3 read `x`, and add faults, "
          "so that the later read returns a lower version.",
    proof=ProofLines(
        {"Let the first read return $v$. When it finishes, $W$ replicas hold at least $v$ (R9, R8).": [],
         "These replicas hold at least $v$ forever (step 1).": [1],
         "One of these replicas is in the second read's quorum (step 3).": [1],
         "That replica answers after the first read has finished, so its answer is at least $v$.": [2, 3],
         "The second read takes the highest answer (R6), so it returns at least $v$.": [4]},
        {"Any two read quorums have a replica in common (M1).": "Is that so for N = 5, R = 2 and W = 4?",
         "The write of $v$ has finished, since a read has returned $v$.":
         "Can a read find a version whose writer is still waiting for acknowledgements?"}),
    run=Run(lambda: store(quorum), lambda: store(quorum.abd), [first_read, at(120, "crash", node="n1"), second_read],
            "Which replica has the new version, and how can the second read's quorum avoid it?",
            given=[*slow_writes, at(10, "request", command="x=new", to="n1")],
            mistakes=[([first_read, second_read], "no property")], commands=["x"],
            lab={"start": 50, "until": 600, "request": "x", "title": "Reads that reply first"}),
    afterwards="Now write the proof in your own words, and compare it with the solution.",
)

# %% [markdown] name="quorum-notes-without" tags=["notes"]
# #### Drop an assumption
#
# Unless a row says otherwise, the runs have $N = 3$ and $R = W = 2$. Only the last run uses ABD.
#
# | without | what happens | first false line |
# |---|---|---|
# | M1 | $R = 1$. The write is on n1 and n2, and n3 answers the read alone. | step 3 |
# | M2 | n2 acknowledges `x=5`, but forgets it in a restart. | step 1 |
# | R5 | Versions are wall-clock times, and n2's clock is behind. Its later write gets the lower version. | step 6 |
# | R6 | n3 learns of `x=5` from n2, but returns the first answer, which is its own. | step 5 |
# | R8 | The delayed write `x=3` reaches n2 after `x=5` and overwrites it. | step 1 |
# | R9 | n4, which is not a replica, stands in during a partition. Of the replicas, only n3 has the write. | step 2 |
# | R13 | c2's read returns 1 without a write-back, while only n1 holds it. Then c3 reads 0. | step 9 |

# %% name="quorum-notes-without-key" tags=["key"]
from dslab.problems import FalseLine, Line

FalseLine(
    "R9",
    "Let $N = 3$ and $R = W = 2$. A partition separates n3 and n4 from the replicas n1 and n2. Without R9, n3 finishes "
    "a write by counting n4, which is not a replica. A later read hears from n1 and n2.",
    Line("step 1", "A replica's version never decreases.", "true", "Nobody overwrites or forgets a newer version."),
    Line("step 2", "Once a write finishes, W replicas hold at least its version.", "first",
         "Two servers hold the write, but only one is a replica. Switch off R9 in the lab below to see this."),
    Line("step 3", "Some replica is in both quorums.", "later",
         "The quorums are disjoint, but the proof has already failed before the read begins."),
    Line("step 5", "A later read returns at least the write's version.", "later",
         "The read is stale, but the proof has already failed before it begins."),
)

# %% [markdown] name="quorum-without-task" tags=["notes"]
# The next lab checks lines of the proof after every event. Switch off an assumption or rule, press play, and watch the
# first false line turn red. Then switch it back on to see that the same faults do no harm.

# %% name="quorum-without" tags=["notes"] fold="Lab: Drop an assumption"
show_without(quorum.theory.PROOF, "M2")

# %% [markdown] name="quorum-notes-limits" tags=["notes"]
# #### What the theorems do not say
#
# The theorems do not say that an operation ever finishes. The coordinator must be able to reach $R$ replicas in the
# first round and $W$ in the second. In ABD, an operation finishes if its coordinator and a majority eventually stay up
# and retransmitted messages get through.
#
# ABD thus makes progress despite crashes, without any bound on delays. By the FLP theorem (part 2.2), no deterministic
# consensus algorithm can guarantee this. There is no contradiction, because reads and writes are too weak to solve
# consensus in this model. For example, ABD cannot offer "write only if the value is still 0": two clients could both
# find 0 in the first round, and both would then write.
#
# Textbooks often also require $W > N/2$, so that any two writes have a replica in common. In their protocols, a replica
# serves one write at a time, which forces writes to take turns. We do not need this condition, because our versions
# differ even for concurrent writes (R5).
#
# #### In real systems
#
# Cassandra lets each request choose its quorum, and by default a quorum read waits for its repair. However, versions
# come from wall clocks rather than from a first round (R5), so if one clock is behind, a later write can lose to an
# earlier one.
#
# Amazon's Dynamo has no first round for writes either. Its versions are vector clocks (part 3.3).
#
# #### Definitions: two techniques of Dynamo
#
# - *Read repair* sends the result of a read to replicas that answered with a lower version.
# - In a *sloppy quorum*, other servers may stand in for those replicas of a key that cannot be reached.
#
# Sloppy quorums let writes succeed during a partition, but they violate R9, which counts only the key's replicas. A
# later read may miss all the servers that hold the write, so it can be stale even though $R + W > N$.
#
# ![](sloppy.svg)

# %% [markdown] name="quorum-problem-failed" tags=["problem"]
# #### More problems
#
# **Problem 3 (4 marks).** A shop uses $N = 3$ and $R = W = 2$, with read repair. If a write does not receive enough
# acknowledgements in time, the shop displays "Your address was not changed". Give a run in which this message is false.
# Does Theorem 3.2.1 rule out your run? What should the shop say instead?
#
# <details><summary>Solution and marks</summary>
#
# - n1 gets its $R$ answers and stores the new address. Its messages to n2 and n3 are lost, so the write fails. **(1)**
# - Later, a read whose quorum includes n1 returns the new address. Read repair even spreads it. **(1)**
# - The theorem does not rule this out. It gives only a lower bound, and only for finished writes. **(1)**
# - The shop should say that the outcome is unknown, and keep resending the same address until a write finishes. **(1)**
#
# </details>

# %% [markdown] name="quorum-problem-one-writer" tags=["problem"]
# **Problem 4 (5 marks).** In ABD, suppose that a single server performs all writes itself, one after another. It may
# crash and restart, in which case it abandons the write in progress. Write pseudocode for a write that takes only one
# round, and say which state is durable. Why does step 6 still hold? May reads now skip their write-back?
#
# <details><summary>Solution and marks</summary>
#
# ```text
# on write(value):
#     counter := counter + 1; acks := {}
#     repeat until finished:
#         send Write(counter, value) to all replicas
# on Stored(c) from a replica, with c = counter, during a write:
#     add the replica to acks
#     if acks is a majority: finish
# ```
#
# - The writer uses its next counter as the version, without querying the replicas. **(1)**
# - `counter` is durable and is saved before sending. Otherwise two values could get the same version after a
#   restart. **(1)**
# - The writer resends the message and waits until a majority of distinct replicas have acknowledged this
#   version. **(1)**
# - All versions come from this one increasing counter, so a new version is higher than all others. **(1)**
# - They may not, since the run in Proposition 3.2.1 has only one writer. **(1)**
#
# </details>

# %% [markdown] name="quorum-problem-change" tags=["problem", "solution"]
# **Problem 5 (5 marks): Read and write quorums.** A store with three replicas uses read and write quorums of size
# $R = W = 2$. While no operation is in progress, an operator reconfigures all servers to $R = 1$ and $W = 3$, arguing:
# "The sum is still greater than 3."
#
# (a) Explain why, before the change, a read cannot miss a finished write.
#
# (b) Give a run with a stale read.
#
# (c) Give a safe way to make the change.
#
# <details><summary>Solution and marks</summary>
#
# - (a) Any two sets of two replicas have one in common. That replica keeps the write or a newer one, and the read takes
#   the highest version. **(1)**
# - (b) Before the change, a write finishes on n1 and n2 but never reaches n3. **(1)**
# - (b) After the change, n3 alone answers a read with the older value. The old $W$ and the new $R$ add up to
#   only 3. **(1)**
# - (c) First raise $W$ to 3, keeping $R = 2$. **(1)**
# - (c) Then read every key and store the result, with its version, on all three replicas. Only then lower $R$. **(1)**
#
# Any procedure that allows no stale read earns both rows of (c). One example is to stop all operations, copy each key's
# highest version to all three replicas, and then change both numbers.
#
# </details>

# %% [markdown] name="quorum-reading" tags=["reading"]
# ### Reading
#
# - Gifford, "Weighted Voting for Replicated Data" (1979).
# - Attiya, Bar-Noy and Dolev, "Sharing Memory Robustly in Message-Passing Systems" (1995).
# - Aspnes, "Notes on Theory of Distributed Systems" (2020), chapter 16, proves ABD correct.
# - DeCandia and others, "Dynamo: Amazon's Highly Available Key-value Store" (2007), §4.5 and §4.6.
# - Kleppmann, "Distributed Systems" (lecture notes, Cambridge), section "Linearizability", explains multi-writer ABD.
# - Terry and others, "Session Guarantees for Weakly Consistent Replicated Data" (1994), §3.
# - van Steen and Tanenbaum, "Distributed Systems", 4th edition, §7.3 and §7.5.
# - In the [quorum-store](workshops/quorum-store.ipynb) workshop, you build the whole store, including its write-back.
#   It leads on to [whole-quorum](workshops/whole-quorum.ipynb), where you design your own store in any language.
# - In [how-stale](workshops/how-stale.ipynb), you see how stale a read can be, and in
#   [real-processes](workshops/real-processes.ipynb), the replicas have real disks.

# %% [markdown] name="nines-why" tags=["why"]
# ## Availability: why more than one computer?
#
# On 28 February 2017, an Amazon engineer mistyped a command and removed too many servers from the company's storage
# service. The service failed in one region, as did websites that depended on it, such as Trello. For two hours, Amazon
# could not even report the outage on its own status page, because the tool for doing so relied on the same storage.
#
# In this part you will find out when adding computers makes a service better, and when it makes it worse.

# %% name="nines-setup"
from dslab import Lab, Prediction, show_without
from dslab.lessons import nines
from dslab.lessons.nines import questions as dslab_nines
from dslab.protocols import chat

# %% [markdown] name="nines-reasons" tags=["explain"]
# ### Three reasons
#
# A *distributed system* consists of programs on different computers that work together by sending messages. Why would
# you build one?
#
# - The users are in different places, like friends in a chat.
# - There is too much work for one computer. *Scalability* is the ability to handle more work by adding computers.
# - The service should keep running when a computer crashes.
#
# Programs on the same computer can use *shared memory*: one writes a variable, and another reads it. Separate computers
# have no memory in common, so they rely on *message passing*. Each keeps its own variables and sends messages, which
# take time to arrive and can get lost.

# %% [markdown] name="nines-chat-task" tags=["play"]
# ### Stop a chat
#
# Ada, Ben and Cem each run a *client*, a program that sends requests. A *server* waits for requests and answers them,
# in this case by forwarding each message to all three. This is the *client-server* architecture.
#
# 1. Press play and watch the three chat windows.
# 2. Press *Start over*. Click the server and choose *Crash*. Who can still chat?
# 3. In the cell, replace `chat.ByServer` with `chat.Peer` and run it. The chat now has no server.
# 4. Click Cem and choose *Crash*. Who can still chat?

# %% name="nines-chat" tags=["play"] done=["end then not had('crash')", "did('crash', 'Server') then end", "", "did('crash', 'Cem') and not 'Server' in side('Cem') then end"] targets=["*Play*", "*Start over*; Server", "", "Cem"]
Lab(chat.cluster(chat.ByServer, script=chat.LUNCH), start=125, hide_properties=True,
    picture="Cluster", tab="Chat", title="Three friends chat")

# %% [markdown] name="nines-chat-answer" tags=["explain"]
# <details><summary>What happened?</summary>
#
# Once the server has crashed, nobody can chat, even though three computers are still running. In the second chat, Ada
# and Ben continue without Cem.
#
# </details>
#
# In both cases, one computer failed while the others kept running. This is called a *partial failure*, and most of this
# course is about surviving such failures.
#
# In the first chat, the server is a *single point of failure*: its crash is enough to stop the service. In the second,
# each program is a *peer*, which has the same role as the others and talks to them directly. This is the *peer-to-peer*
# architecture.

# %% [markdown] name="nines-predict-task" tags=["predict"]
# ### A service that needs ten servers
#
# The *availability* of a service is the fraction of time that it works. Engineers measure it in *nines*: 99% is two
# nines, and allows about 88 hours of downtime a year. Three nines, or 99.9%, allow about 9 hours.
#
# An online shop may need one server for logins, another for prices, and so on. We let ten such servers crash and
# restart at random for ten years. They fail independently: the crash of one tells you nothing about the others. Run the
# cell and answer its question before you read on.

# %% name="nines-predict" tags=["predict"] fold="Chart: Ten servers in a chain"
nines.show_long_chain(predict=Prediction(**nines.questions.TEN_SERVERS))

# %% [markdown] name="nines-group-task" tags=["play"]
# We call a group of servers a *chain* if all of them are needed.
#
# <details><summary>Answer</summary>
#
# For a chain of independent servers, we multiply the availabilities. Ten servers at 99% give $0.99^{10}$, or about 90%.
#
# </details>
#
# ### Gain some nines and lose them again
#
# A *replica* is one of several servers that store the same data, so that one can take over from another. Below, each
# replica is up only 90% of the time and has its own power supply.
#
# 1. Raise *Servers* until the service works about 99.9% of the time. How many do you need?
# 2. Some services compare the answers from two replicas. Set *Needed* to 2 and see what that costs.
# 3. Set *Needed* back to 1 and switch on *One power supply*. Can you reach 99.9% now?

# %% name="nines-group" tags=["play"] fold="Chart: A group of replicas"
nines.show_group()

# %% [markdown] name="nines-group-answer" tags=["explain"]
# <details><summary>What happened?</summary>
#
# Three replicas give about 99.9%, or 97% if two are needed. With a single power supply, each is still up 90% of the
# time, yet even five give only 98%, the availability of the supply itself.
#
# </details>
#
# Three independent replicas are all down with probability $0.1 \cdot 0.1 \cdot 0.1 = 0.001$. A shared power supply,
# however, takes them all down at once. These are *correlated failures*, and their probabilities must not be multiplied.
#
# A group that needs two out of three replicas works in four cases: either all are up, or exactly one of the three is
# down. For independent replicas, the probabilities add up to $0.9^3 + 3 \cdot 0.9 \cdot 0.9 \cdot 0.1 = 0.972$.

# %% [markdown] name="count-the-nines-statement" tags=["exercise"]
# ### Exercise: count the nines (20 minutes)
#
# Write a function that returns the availability of a whole design, as a number between 0 and 1. A design takes one of
# two forms:
#
# - A float between 0 and 1 is a single server with that availability.
# - A pair `(k, parts)` is a group, which works if at least `k` of its parts work. `parts` is a list of designs, and `k`
#   is between 1 and its length.
#
# For example, `(2, [0.98, (1, [0.9, 0.9])])` needs the first server and one of two replicas. Its availability is
# 0.9702.
#
# Each float stands for a different server, and all servers fail independently. A design has at most 12 servers. Compute
# the result without rounding or random numbers.

# %% name="count-the-nines-exercise" tags=["exercise"] points=8 learned="A chain loses nines, whereas replicas gain them if they fail independently."
def availability(design):
    """Returns the probability that the design works."""
    ### BEGIN SOLUTION
    if isinstance(design, float):
        return design
    k, parts = design
    cases = [(0, 1.0)]  # for each case: how many parts work, and its probability
    for part in parts:
        up = availability(part)
        cases = [(working + 1, p * up) for working, p in cases] + [(working, p * (1 - up)) for working, p in cases]
    return sum(p for working, p in cases if working >= k)
    ### END SOLUTION

# %% [markdown] name="count-the-nines-hints" tags=["hints"]
# 1. On paper, take `(2, [0.9, 0.8, 0.7])` and list all eight combinations of servers being up or down. The case "up,
#    down, up" has probability 0.9 × 0.2 × 0.7. In which cases does the group work? Chains need no special treatment.
# 2. `isinstance(design, float)` distinguishes a server from a group. For a group, first call your function recursively
#    on each part, so that you are left with only numbers. After `import itertools`,
#    `itertools.product([True, False], repeat=3)` generates all the cases for three parts. Add up the probabilities of
#    those in which enough parts work.

# %% name="count-the-nines-mutant-weakest" tags=["mutant"] property="Is the other one up in all of these hours" catalogue="F21"
def availability(design):
    """Takes a group to be as good as the worst part that it needs."""
    if isinstance(design, float):
        return design
    k, parts = design
    return sorted(map(availability, parts))[-k]

# %% name="count-the-nines-mutant-exactly" tags=["mutant"] property="also work when both are up"
def availability(design):
    """Counts only the cases in which exactly k parts work."""
    import itertools
    import math
    if isinstance(design, float):
        return design
    k, ups = design[0], [availability(part) for part in design[1]]
    return sum(math.prod(up if works else 1 - up for up, works in zip(ups, case))
               for case in itertools.product([True, False], repeat=len(ups)) if sum(case) == k)

# %% name="count-the-nines-mutant-overlap" tags=["mutant"] property="How often does this sum count"
def availability(design):
    """Adds up all choices of k parts, although these cases overlap."""
    import itertools
    import math
    if isinstance(design, float):
        return design
    k, parts = design
    return sum(map(math.prod, itertools.combinations(map(availability, parts), k)))

# %% name="count-the-nines-mutant-average" tags=["mutant"] property="Can the average stand"
def availability(design):
    """Uses the formula for equal parts, with their average."""
    import math
    if isinstance(design, float):
        return design
    k, parts = design
    n, up = len(parts), sum(map(availability, parts)) / len(parts)
    return sum(math.comb(n, i) * up ** i * (1 - up) ** (n - i) for i in range(k, n + 1))

# %% name="count-the-nines-mutant-by-value" tags=["mutant"] property="tell these servers apart"
def availability(design):
    """Recognises a part by its number, which other parts may have too."""
    import itertools
    import math
    if isinstance(design, float):
        return design
    k, ups = design[0], [availability(part) for part in design[1]]
    return sum(math.prod(up if up in chosen else 1 - up for up in ups)
               for size in range(k, len(ups) + 1) for chosen in itertools.combinations(ups, size))

# %% name="count-the-nines-mutant-all-or-one" tags=["mutant"] property="Is one enough for this group"
def availability(design):
    """Knows only the two formulas for chains and for replicas."""
    import math
    if isinstance(design, float):
        return design
    k, ups = design[0], [availability(part) for part in design[1]]
    return math.prod(ups) if k == len(ups) else 1 - math.prod(1 - up for up in ups)

# %% name="count-the-nines-mutant-flat" tags=["mutant"] property="One part is itself a group"
def availability(design):
    """Takes every part for a server."""
    import itertools
    import math
    if isinstance(design, float):
        return design
    k, ups = design
    return sum(math.prod(up if works else 1 - up for up, works in zip(ups, case))
               for case in itertools.product([True, False], repeat=len(ups)) if sum(case) >= k)

# %% name="count-the-nines-check" tags=["check"] points=2 title="Computes chains and replicas"
import dslab

dslab.judge_calls("count-the-nines", availability, dslab_nines.CHAINS_AND_REPLICAS, minutes=20,
                  right="Your function knows chains and replicas.")

# %% name="count-the-nines-check-some" tags=["check"] points=3 title="Computes groups that need some of their servers"
import dslab

dslab.judge_calls("count-the-nines", availability, dslab_nines.SOME_OF_MANY, minutes=20,
                  right="It counts every case in which enough servers are up.")

# %% name="count-the-nines-check-nested" tags=["check"] points=2 title="Computes groups inside groups"
import dslab

dslab.judge_calls("count-the-nines", availability, dslab_nines.GROUPS_OF_GROUPS, minutes=20,
                  right="It handles groups inside groups.")

# %% name="count-the-nines-hidden" tags=["hidden"] points=1 title="Computes designs that you have not seen"
import dslab
import nines_designs as dslab_nines_designs

dslab.judge_generated("count-the-nines", availability, dslab_nines_designs.SPECIFICATION, seed=1001)

# %% [markdown] name="nines-own-task" tags=["play"]
# ### Your function against random crashes
#
# This shop needs its entrance server, one of its two web servers, and two of its three storage servers.
#
# ![](design.svg)
#
# 1. Compare your function's results with the measured ones.
# 2. In `shop`, add a 0.9 replica to the entrance, web or storage servers. Which choice reaches 99%?
#
# <details><summary>Answer</summary>
#
# The replica must join the web servers, because that group has the most downtime.
#
# </details>

# %% name="nines-own" tags=["play"]
shop = (3, [0.999, (1, [0.9, 0.9]), (2, [0.95, 0.95, 0.95])])

nines.show_design(shop, availability)

# %% [markdown] name="nines-summary" tags=["reflect"]
# ### In short
#
# In a distributed system, some computers can fail while others keep running. Suppose that $n$ servers fail
# independently, each with availability $a$. A chain needs all of them, so its availability is $a^n$. Used as replicas,
# they achieve $1 - (1 - a)^n$, provided that any one is enough and takes over immediately. If failures are correlated,
# replicas can do far worse than this formula predicts.

# %% [markdown] name="nines-notes" tags=["notes"]
# ### Notes: availability, architectures and scaling

# %% [markdown] name="nines-notes-model" tags=["notes"]
# #### System model
#
# Time is divided into hours, and in each hour a server is either up or down, at random. A server that is up works and
# answers correctly. The network never fails. A design is either a single server or a group whose parts are smaller
# designs. Replicas are servers that can replace each other. In this model, a design's availability is the expected
# fraction of hours in which it works.
#
# #### Definitions
#
# - A *distributed system* consists of programs on different computers that work together by sending messages.
# - In a *partial failure*, some parts of a system fail while the others keep running.
# - *Scalability* is the ability of a system to handle more users or data by adding computers, without becoming much
#   slower.
# - In the *client-server* architecture, a *server* is a program that waits for requests and answers them. A *client* is
#   a program that sends requests to a server.
# - In a *peer-to-peer* architecture, all programs have the same role and talk to each other without a central server.
#   Each of them is a *peer*.
# - In the *shared memory* model, running programs (or parts of one program) communicate by reading and writing the same
#   variables.
# - In the *message passing* model, each running program has only its own variables and communicates by sending and
#   receiving messages.
# - The *availability* of a service is the fraction of time that it works, such as 99.9%. Some engineers measure the
#   fraction of successful requests instead. Part 4.3 uses the word in another sense, and calls this one
#   *availability as a fraction*.
# - An availability of $1 - 10^{-m}$ has $m$ *nines*. For example, 99.99% has four.
# - A *single point of failure* is a part whose failure is enough to stop the whole service.
# - A *k-of-n group* has $n$ parts and needs at least $k$ of them to work. We call it a *chain* if it needs them all.
#   Textbooks usually say that the parts are in series if all are needed, and in parallel if one is enough.
# - Servers have *independent failures* if the probability that one is down is never affected by knowing which of the
#   others are down. Otherwise they have *correlated failures*, often due to a common cause.
#
# | | shared memory | message passing |
# |---|---|---|
# | Where does it work? | Hardware provides it within one computer. | It also works between computers. |
# | What can go wrong? | Programs can interfere with each other. | Messages can be delayed or lost. |

# %% [markdown] name="nines-notes-assumptions" tags=["notes"]
# #### Assumptions
#
# - **A1.** Each server has a fixed probability of being up, which is the same in every hour.
# - **A2.** A k-of-n group works in a given hour if and only if at least $k$ of its parts work in that hour. Thus no
#   time is lost when one part replaces another.
# - **A3.** No server appears twice in the design.
# - **A4.** In each hour, the servers fail independently.

# %% [markdown] name="nines-notes-theorem" tags=["notes"]
# #### The theorem
#
# Let the parts of a k-of-n group have availabilities $a_1, \dots, a_n$. For a set $S$ of these parts, let
# $p(S) = \prod_{i \in S} a_i \cdot \prod_{i \notin S} (1 - a_i)$, where $\prod$ denotes a product. For example, if
# there are three parts at 90% and $S$ contains the first two, then $p(S) = 0.9 \cdot 0.9 \cdot 0.1 = 0.081$. For
# independent parts, this is the probability that the first two work and the third does not.
#
# **Theorem 1.0.1 (Availability of a group).** Under A1 to A4, the group's availability is the sum of $p(S)$ over all
# sets $S$ of at least $k$ parts. For a chain, this is $a_1 \cdots a_n$. For $k = 1$, it is
# $1 - (1 - a_1) \cdots (1 - a_n)$.
#
# The idea is that parts with no server in common are independent, just like the servers themselves. We can therefore
# multiply within each case and then add up the cases.
#
# **Proof.** We use induction on the depth of the design. Along the way, we show that each design works with the same
# probability in every hour, which is then its availability.
#
# 1. A single server works with the same probability in every hour (A1). Now consider a group, and assume that each of
#    its parts also works with a fixed probability. Choose any hour.
# 2. Whether the group or a part works depends only on which of its own servers are up in this hour. This is because a
#    group depends only on its parts (A2), which in turn depend on theirs, and so on down to the servers.
# 3. The parts have no server in common (A3), and the servers are independent (A4). We know from probability theory that
#    events that depend on disjoint sets of independent servers are independent. Hence, by step 2, the parts are
#    independent.
# 4. Since the parts are independent (step 3), we can multiply their probabilities from step 1. Thus $p(S)$ is the
#    probability that the parts in $S$ work and no others do. The group works if and only if $S$ has at least $k$
#    members (A2). The cases for different sets are mutually exclusive, so their probabilities add, and the sum is the
#    same in every hour.
# 5. For a chain, only the set of all parts counts. For $k = 1$, every set counts except the empty one. Since the
#    probabilities of all sets add up to 1, the availability is then 1 minus the probability that no part works. ∎
#
# ![](cases.svg)

# %% [markdown] name="nines-problem-rack" tags=["problem"]
# **Problem 1 (4 marks).** A team runs three replicas, each 99% available, and advertises six nines. Any one replica is
# enough and takes over immediately. However, all requests pass through one network device that is 99.9% available. The
# device and the replicas fail independently. How did the team get its figure, and what is the true one? Would a fourth
# replica help? Propose a better design.
#
# ![](device.svg)
#
# <details><summary>Solution and marks</summary>
#
# - The team computed $1 - 0.01^3 = 0.999999$ for the replicas alone. **(1)**
# - The device is a single point of failure. The true figure is $0.999 \cdot 0.999999 \approx 0.998999$, or about
#   three nines. **(1)**
# - It would hardly help, since no number of replicas can lift the service above the device's 99.9%. **(1)**
# - Add a second device that is connected to all replicas, fails independently and takes over immediately. This gives
#   about 0.999998, still just short of six nines. **(1)**
#
# </details>

# %% name="nines-problem-rack-key" tags=["key"]
from dslab.problems import Choice, Problem, Value

Problem(
    availability=Value("the true availability, as a fraction with six decimals", 0.998999,
                       "Which parts form a group of replicas, and which form a chain?",
                       [(0.999999, "Does the service work while the device is down?"),
                        (0.969329, "Does a request need all three replicas?")], within=5e-7),
    limit=Value("the availability that more and more replicas would approach", 0.999,
                "What could still stop the service if the replicas never failed?",
                [(1, "Does another replica help in an hour in which the device is down?")]),
    design=Choice("the best design", "Add a second device, and let a request use either one.", {
        "Add a second device, and pass each request through both.": "Does a longer chain gain nines or lose them?",
        "Replace the replicas with ones that are 99.99% available.": "Which part causes most of the downtime?"}),
)

# %% [markdown] name="nines-notes-without" tags=["notes"]
# #### Drop an assumption
#
# In each run, every server is up 90% of the time. In every row except A3, the service needs one of three replicas, so
# the formula predicts 99.9%.
#
# | without | what happens | first false line |
# |---|---|---|
# | A1 | Each server is up with probability 0.8 by day, and always at night. Availability is about 99.6%. | step 1 |
# | A2 | Switching from a failed replica to the next takes a whole hour. Availability is about 90%. | step 2 |
# | A3 | Either of two chains is enough. Each has two servers, but one is shared. This gives 89%, not 96%. | step 3 |
# | A4 | The replicas share a power supply that is down 2% of the time. Availability is about 98%. | step 3 |

# %% name="nines-notes-without-key" tags=["key"]
from dslab.problems import FalseLine, Line

FalseLine(
    "A2",
    "A service needs one of three replicas. Without A2, its clients lose a whole hour whenever they switch from a "
    "failed replica to the next. Each replica is still up 90% of the time.",
    Line("step 1", "Each server works with the same probability in every hour.", "true",
         "Slow switching affects the service, but not how often a server is up."),
    Line("step 2", "Whether a group works depends only on which servers are up now.", "first",
         "With the same servers up, the service works in one hour but not in another, because it also matters which "
         "replica the clients were using. Switch off A2 in the lab below to see this."),
    Line("step 3", "The parts of the group are independent.", "unjustified",
         "It relies on A2 through step 2, but here the parts are single servers, which are independent by A4."),
    Line("Theorem 1.0.1", "The formula gives the availability of the group.", "later",
         "The service achieves about 90% instead of 99.9%, but the theorem rests on a step that has already failed."),
)

# %% [markdown] name="nines-without-task" tags=["notes"]
# The lab opens with A4 switched off. Switch off an assumption and watch the first false line of the proof turn red.
# Then switch it back on and compare the measured availabilities.

# %% name="nines-without" tags=["notes"] fold="Lab: Drop an assumption"
show_without(nines.theory.PROOF, "A4")

# %% [markdown] name="nines-notes-limits" tags=["notes"]
# #### What the theorem does not say
#
# The theorem gives an expected value, so any single year can be better or worse. And because availability measures only
# total time, it says nothing about how long a failure lasts. A year with one nine-hour outage achieves about three
# nines, but so does a year with 540 one-minute outages.
#
# Nor does the theorem say that the replicas give the same answers. A replica that was down may have missed an update,
# so replicas need a protocol to keep them consistent.
#
# #### In real systems
#
# In a year-long study of its storage servers, Google found that about 37% of failures came in bursts, within two
# minutes of another failure. Large bursts mostly hit servers in the same racks (cabinets with shared power and
# networking). Real failures are thus correlated, and the formula can be far too optimistic for replicas in a single
# rack.
#
# Cloud providers offer zones with separate buildings and power supplies, and engineers spread replicas across zones so
# that a single power cut cannot stop them all. However, zones are no protection against a wrong command or a faulty
# update that reaches every replica.
#
# ![](zones.svg)

# %% [markdown] name="nines-notes-compared" tags=["notes"]
# #### Architectures: tiers and peers
#
# A shop's software has three layers: the user interface displays the basket, the processing layer computes its price,
# and the data layer stores the orders. The designer must decide which computers run each layer.
#
# ![](tiers.svg)
#
# A thin client is easy to manage, because a new pricing rule affects only the server. A fat client takes work off the
# server and can respond without sending a message. On the other hand, every user must install updates, and a user can
# cheat by modifying the program.
#
# With three tiers, the processing is done by an application server, which answers the browser and is itself a client of
# the database. Each tier can grow separately, and users never access the database directly. However, a request takes
# more messages, and the tiers form a chain.
#
# Whereas tiers give different computers different jobs, peers all have the same job: each acts as both client and
# server.
#
# ![](architectures.svg)
#
# | | client-server | peer-to-peer |
# |---|---|---|
# | Where is the data? | It is on the server. | It is spread across the peers. |
# | What does a new user bring? | The server gets more work. | The user brings work, but also a computer. |
# | What if one computer fails? | If it is the only server, everything stops. | The others lose whatever it alone had. |
# | What is hard? | The server must handle the load and stay up. | Peers must find each other and agree. |
#
# In a network of a million peers, each knows only a few neighbours. To find a file, a peer can ask all its neighbours,
# who in turn ask theirs. Such flooding takes many messages and can miss a rare file. If instead a rule determines the
# links and the location of each file, a search follows a single short path, as in part 3.4. But peers must then repair
# their links whenever one joins or leaves. BitTorrent can combine the two architectures: a server lists the peers, and
# the peers exchange the file.
#
# #### Definitions: architectures
#
# - A *tier* is a set of computers that run the same layers of an application. A *three-tier architecture* has one tier
#   each for the user interface, processing and data.
# - A *thin client* runs only the user interface. A *fat client* also does much of the processing.
# - An *overlay network* consists of peers and the links to their neighbours. In a *structured overlay*, the links
#   follow a rule, for example by forming a ring. In an *unstructured overlay*, peers choose their neighbours freely.
# - In *flooding*, each peer forwards a request to all its neighbours, for a limited number of steps. Peers ignore
#   duplicates.

# %% [markdown] name="nines-notes-scaling" tags=["notes"]
# #### Scaling
#
# The shop can grow in three ways, each of which runs into a different limit.
#
# | growth | example | limit |
# |---|---|---|
# | size | There are ten times as many customers. | One server's processors, disks or network are at capacity. |
# | geographical | Customers connect from overseas. | Twenty requests in a row, at 200 ms each, take 4 seconds. |
# | administrative | Other firms add their servers. | The firms have different rules for security and payment. |
#
# Suppose that the database can handle 1,000 requests a second but receives 1,500 reads and 300 writes, all equally
# costly. Moving to a more powerful computer requires no change to the program, but computers cannot be arbitrarily
# large, and this one is still a single point of failure. The shop can use more computers instead.
#
# ![](scaling.svg)
#
# **Partitioning.** Three servers each hold a third of the products and, if demand is even, receive 600 requests.
# However, the load for a popular product still falls on one server, and a search of all products must query all three.
#
# **Replication.** Three replicas share the reads, but each must apply every write. Each therefore handles 500 + 300 =
# 800 requests, and adding replicas never brings this below 300. The replicas also disagree until a write has reached
# them all.
#
# **Caching.** If a cache answers 80% of the reads, the database receives 300 + 300 = 600 requests. But the cache can
# show an outdated price until its copy expires or is removed.
#
# A more powerful server does nothing about distance. Instead, put a replica or cache near distant users, or hide the
# delay by doing other work while a reply is in transit. None of this settles disputes between firms.
#
# #### Definitions: scaling
#
# - *Size scalability* means that a system stays fast as users and data are added. *Geographical scalability* means that
#   it stays fast over long distances. *Administrative scalability* means that it stays manageable across independent
#   organisations.
# - *Scaling up*, or vertical scaling, makes one computer more powerful. *Scaling out*, or horizontal scaling, adds
#   computers.
# - *Partitioning* gives each server a different part of the data. *Replication* keeps the same data on several servers.
# - A *cache* keeps copies of earlier answers in order to serve repeated reads. It is a special form of replication, in
#   which the client side, rather than the data's owner, decides what to copy.

# %% [markdown] name="nines-problem-scaling" tags=["problem"]
# **Problem 2 (4 marks).** A database receives 2,400 reads and 600 writes a second, spread evenly over its data. A
# server can handle 1,000 of either kind. How many servers are needed with partitioning, and how many with replication?
# Is one enough if a cache answers 90% of the reads? Overseas users find the service slow even when it is idle. What
# does it lack, and would scaling up help?
#
# <details><summary>Solution and marks</summary>
#
# - Partitioning spreads all 3,000 requests, so it needs three servers. **(1)**
# - Each replica applies all 600 writes, which leaves room for 400 reads, so replication needs six. **(1)**
# - Yes: the server receives 240 + 600 = 840 requests, but reads may return stale values. **(1)**
# - It lacks geographical scalability. Scaling up would not help, because the time is spent in transit. **(1)**
#
# </details>

# %% name="nines-problem-scaling-key" tags=["key"]
from dslab.problems import Choice, Problem, Value

Problem(
    partitioning=Value("the number of servers with partitioning", 3, "How many servers handle each request?"),
    replication=Value("the number of servers with replication", 6, "How many reads does each replica have room for?",
                      [(3, "How many of the writes must each replica apply?")]),
    with_cache=Value("the requests per second that reach the database behind the cache", 840,
                     "Which requests does the cache pass on?",
                     [(300, "Can the cache answer a write?"), (240, "Where do the writes go?")]),
    lacks=Choice("the kind of scalability that it lacks", "geographical", {
        "size": "Is an idle server short of capacity?", "administrative": "Is a second organisation involved?"}),
    scaling_up=Value("whether scaling up would help: True or False", False,
                     "Where does an overseas request spend its time?"),
)

# %% [markdown] name="nines-problem-shop" tags=["problem"]
# #### More problems
#
# **Problem 3 (4 marks).** A service needs an entrance server that is 99.9% available, one of two web servers, and two
# of three storage servers. These five are each 99% available, and A1 to A4 hold. Compute the availability of both
# groups and of the service. Where would one more 99% server help most?
#
# <details><summary>Solution and marks</summary>
#
# - The web group's availability is $1 - 0.01^2 = 0.9999$. **(1)**
# - The storage group's is $0.99^3 + 3 \cdot 0.99^2 \cdot 0.01 = 0.999702$. **(1)**
# - The service is a chain, with availability $0.999 \cdot 0.9999 \cdot 0.999702 \approx 0.9986$. **(1)**
# - It should replicate the entrance server, which causes the most downtime. The service then reaches about
#   0.9996. **(1)**
#
# </details>

# %% [markdown] name="nines-problem-bounds" tags=["problem"]
# **Problem 4 (4 marks).** A chain has $n$ servers, each with availability $a$. Assume A1 to A3, but not A4. Prove that
# the chain's availability is at most $a$ and at least $1 - n(1 - a)$. Show that ten servers at 99% can attain each
# bound.
#
# <details><summary>Solution and marks</summary>
#
# - The chain works only when its first server is up, so its availability is at most $a$. **(1)**
# - The chain is down only if some server is down, and the probability of that is at most the sum of the $n$
#   probabilities $1 - a$. **(1)**
# - If all ten are always down at the same times, the chain achieves 99%, so correlated failures can help a
#   chain. **(1)**
# - In each hour, draw a number from 1 to 100, and take down only the server with that number, if there is one. The
#   chain then achieves 90%. **(1)**
#
# </details>

# %% [markdown] name="nines-problem-tiers" tags=["problem"]
# **Problem 5 (5 marks).** A library's app computes fines on the reader's phone and writes them directly to a database.
# Name this architecture. Propose a three-tier alternative, and give one benefit and one cost.
#
# Now suppose that many libraries share their catalogues as peers, with four neighbours each. At most how many other
# peers can flooding reach in three steps? Which kind of overlay is suited to searching for a rare book by its number,
# and why?
#
# <details><summary>Solution and marks</summary>
#
# - It is a two-tier client-server architecture with a fat client. **(1)**
# - The phone shows the fines, an application server computes them, and the database stores them. **(1)**
# - Readers can no longer forge their fines, but each request needs an extra server, which takes time and can fail.
#   Other valid pairs also count. **(1)**
# - Each peer that is asked has at most three new neighbours, so flooding reaches at most 4 + 12 + 36 = 52. **(1)**
# - A structured overlay is suitable, because the number determines which peer to ask. Flooding may stop too
#   early. **(1)**
#
# </details>

# %% [markdown] name="nines-problem-pairs" tags=["problem", "solution"]
# **Problem 6 (5 marks): Web servers and databases.** A service has two web servers and two databases, each with
# availability 0.8. They fail independently, and a request needs one of each kind. In the first design, each web server
# can use only its own database, whereas in the second it can use either. Switching to another server takes no time.
#
# (a) Define the availability of a service.
#
# (b) Compute the availability of each design.
#
# (c) Prove that the second design is never worse, even with correlated failures.
#
# (d) Describe failures under which the two are equal.
#
# <details><summary>Solution and marks</summary>
#
# - (a) Availability is the fraction of time during which the service works. **(1)**
# - (b) The first design needs one of two chains, giving $1 - (1 - 0.8^2)^2 = 0.8704$. **(1)**
# - (b) The second is a chain of two groups, giving $(1 - 0.2^2)^2 = 0.9216$. **(1)**
# - (c) Whenever the first design works, a web server and a database are up, so the second works too. **(1)**
# - (d) They are equal if, for example, each web server is down in exactly the same hours as its own database. **(1)**
#
# In (b), accept any correct calculation, even if the result is rounded. In (d), accept any failures under which the
# first design works whenever the second does.
#
# </details>

# %% [markdown] name="nines-next" tags=["reading"]
# ### Reading
#
# - van Steen and Tanenbaum, "Distributed Systems", 4th edition, chapter 1, and §2.3 and §2.4 on architectures.
# - Ford and others, "Availability in Globally Distributed Storage Systems" (2010), §4, on correlated failures.
# - [Amazon's report](https://aws.amazon.com/message/41926/) on the 2017 outage.

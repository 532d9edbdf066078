# %% [markdown] name="crdts-title"
# # CRDTs: data that merges itself
#
# Two people change the same data while they are offline. When their devices reconnect, both should show the same
# result, and nobody's change should be lost. In this workshop you will build a counter and a shopping list that behave
# this way. You will then keep a shop from overselling and let two people edit the same document.
#
# Work through [part 3.3](../03-storage.ipynb#carts), on version vectors, before you start.

# %% name="crdts-progress" tags=["explain"] fold="Your progress"
from dslab import progress

progress("crdts")

# %% [markdown] name="merging-why" tags=["why"]
# <a id="merging"></a><a id="A-counter-for-two"></a>
# ## The G-Counter: a counter for two
#
# A concert hall has two doors. At each one, an attendant counts visitors on a phone, and both phones should show the
# total. The network is unreliable, and nobody wants to hold up the queue until the other phone has replied.
#
# Each phone is therefore a replica that updates its own data, its *state*, immediately. From time to time, it sends
# this state to the other replica, which combines it with its own in a step called a *merge*. In this part you will
# write a merge that counts every visitor exactly once.

# %% name="merging-setup"
from dslab import Lab, Prediction
from dslab.protocols import crdt

# %% [markdown] name="merging-predict-task" tags=["predict"]
# ### Keep the larger total
#
# Since the counter only grows, a larger number looks like a newer one. In our first attempt, the state is a single
# total, and a merge keeps the larger of two totals. The request `inc 3` adds 3. In the labs, each value shown by a
# replica has a colour.

# %% name="merging-predict-total" tags=["predict"] fold=true
Lab(crdt.cases.stage(server=crdt.variants.SingleTotal), schedule=crdt.cases.TWO_COUNT.schedule, until=200, start=55,
    beside="value", predict=Prediction(**crdt.questions.ONE_TOTAL), title="The larger total")

# %% [markdown] name="merging-twice-task" tags=["play"]
# ### Break it
#
# In our second attempt, a replica merges by adding the other's numbers to its own. Would this merge work on a perfect
# network? The case `TWO_COUNT` has one: each replica sends its state once, and each message arrives once.
#
# 1. Press play. n1 should reach 8, but the network delivers n2's message twice, and n1 ends up with 13.
# 2. Replace `DELIVERED_TWICE` with `TWO_COUNT`, run the cell again and press play. What does n1 show after its merge?

# %% name="merging-predict-twice" tags=["play"] done=["n1.value == 13", "n1.value == 11"] targets=["*Play*", ""]
case = crdt.cases.DELIVERED_TWICE

Lab(crdt.cases.stage(server=crdt.variants.AddsUp), schedule=case.schedule, until=200, start=55, beside="value",
    title="A merge that adds")

# %% [markdown] name="merging-play-task" tags=["play"]
# <details><summary>What goes wrong on the perfect network?</summary>
#
# n1 ends up with 11. The state that n2 sends already includes n1's 3, so n1 counts those visitors a second time.
#
# </details>
#
# ### One number per replica
#
# Neither merge distinguishes new visitors from those that it has already counted. To do so, a merge must compare the
# states door by door, so a state has to say "n1 has counted 3, and n2 has counted 5". Each replica changes only its own
# number, and that number only grows.
#
# The next lab uses such a state, and again the message arrives twice. The diagram on its right draws each state above
# the older states whose visitors it includes.
#
# Press play. Does the second copy change the diagram?

# %% name="merging-play" tags=["play"] done=["n1.value == 8 then wait 10"] fold=true targets=["*Play*"]
Lab(crdt.cases.stage(crdt="g-counter"), schedule=crdt.cases.DELIVERED_TWICE.schedule, until=200, start=55,
    beside="value", tab="Merges", title="One number for each replica")

# %% [markdown] name="merging-explain" tags=["explain"]
# The second copy has no effect, because n1's state already includes it. This merge obeys three laws:
#
# | law | name |
# |---|---|
# | Merging a with b gives the same result as merging b with a. | *commutative* |
# | With three states, it does not matter which two you merge first. | *associative* |
# | Merging a state with itself changes nothing. | *idempotent* |
#
# In addition, each update produces a state that includes the previous one. Messages may therefore arrive in any order
# and any number of times. Even a lost message does no harm, provided that a later state from the same sender arrives.
#
# Replicas that have received the same updates always show the same value. If every update also eventually reaches all
# replicas, the guarantee is called *strong eventual consistency*. A data type designed to provide it is a
# *conflict-free replicated data type*, or *CRDT*.

# %% [markdown] name="crdt-counter-statement" tags=["exercise"]
# ### Exercise: a counter that merges (15 minutes)
#
# Implement this counter for any number of replicas. Each replica starts with the state returned by `initial`.
#
# - `inc` returns the state after the replica has added `amount`, which is 0 or more. `replica` is the replica's name,
#   such as `"n1"`.
# - `merge` returns the state after the state `other` has arrived. That message may be an old one or a duplicate.
# - `value` returns the total that a reader sees.
#
# The state is sent in messages, so build it from numbers, strings, lists, sets and dictionaries. You may modify `state`
# and return it.

# %% name="crdt-counter-exercise" tags=["exercise"] points=7 learned="Each addition counts once, however often the replicas merge."
class MyCounter(crdt.steps.Counter):
    """A counter that grows, on any number of replicas."""

    def initial(self):
        return {}

    def inc(self, state, amount, replica):
        """Return the state after this replica has added the amount."""
        ### BEGIN SOLUTION
        state[replica] = state.get(replica, 0) + amount
        return state
        ### END SOLUTION

    def merge(self, state, other):
        """Return a state that includes both states."""
        ### BEGIN SOLUTION
        for replica, added in other.items():
            state[replica] = max(added, state.get(replica, 0))
        return state
        ### END SOLUTION

    def value(self, state):
        """Return the total."""
        ### BEGIN SOLUTION
        return sum(state.values())
        ### END SOLUTION

# %% [markdown] name="crdt-counter-hints" tags=["hints"]
# 1. Work through this on paper: n1 adds 3 and n2 adds 5. n2 receives n1's state twice, and then n1 adds 1 and sends its
#    state again. Finally, a delayed copy of n1's first state arrives. What must n2 remember in order to read 8, 8, 9
#    and 9?
# 2. Keep a separate number for each replica, recording how much that replica itself has added so far. Only its own
#    replica increases such a number, so the larger of two versions is always the newer. Merge name by name, including
#    names that appear in only one state. Add up the numbers only when somebody reads the counter.

# %% name="crdt-counter-mutant-one-slot" tags=["mutant"] property="Every update counts, once" catalogue="S17"
class MyCounter(crdt.steps.Counter):
    def initial(self):
        return 0

    def inc(self, state, amount, replica):
        return state + amount

    def merge(self, state, other):
        return max(state, other)

    def value(self, state):
        return state

# %% name="crdt-counter-mutant-adds" tags=["mutant"] property="Same updates, same value" catalogue="S16"
class MyCounter(crdt.steps.Counter):
    def inc(self, state, amount, replica):
        return {**state, replica: state.get(replica, 0) + amount}

    def merge(self, state, other):
        names = sorted({*state, *other})
        return {name: state.get(name, 0) + other.get(name, 0) for name in names}

    def value(self, state):
        return sum(number for number in state.values())

# %% name="crdt-counter-mutant-takes-the-other" tags=["mutant"] property="Every update counts, once" catalogue="S16"
class MyCounter(crdt.steps.Counter):
    def inc(self, state, amount, replica):
        return {**state, replica: state.get(replica, 0) + amount}

    def merge(self, state, other):
        return {**state, **other}

    def value(self, state):
        return sum(number for number in state.values())

# %% name="crdt-counter-mutant-largest-slot" tags=["mutant"] property="Every update counts, once" catalogue="S17"
class MyCounter(crdt.steps.Counter):
    def inc(self, state, amount, replica):
        return {**state, replica: state.get(replica, 0) + amount}

    def merge(self, state, other):
        return {name: max(state.get(name, 0), other.get(name, 0)) for name in sorted({*state, *other})}

    def value(self, state):
        return max(state.values(), default=0)

# %% name="crdt-counter-mutant-last-amount" tags=["mutant"] property="Every update counts, once" catalogue="S17"
class MyCounter(crdt.steps.Counter):
    def inc(self, state, amount, replica):
        return {**state, replica: max(amount, state.get(replica, 0))}

    def merge(self, state, other):
        return {name: max(state.get(name, 0), other.get(name, 0)) for name in sorted({*state, *other})}

    def value(self, state):
        return sum(number for number in state.values())

# %% name="crdt-counter-mutant-list-of-all" tags=["mutant"] property="Every update counts, once" catalogue="S20"
class MyCounter(crdt.steps.Counter):
    def initial(self):
        return []

    def inc(self, state, amount, replica):
        return [*state, amount]

    def merge(self, state, other):
        return state + other[len(state):]

    def value(self, state):
        return sum(state)

# %% name="crdt-counter-mutant-three-names" tags=["mutant"] property="Every update counts, once" catalogue="S17"
class MyCounter(crdt.steps.Counter):
    def initial(self):
        return {"n1": 0, "n2": 0, "n3": 0}

    def inc(self, state, amount, replica):
        return {**state, replica: state.get(replica, 0) + amount}

    def merge(self, state, other):
        return {name: max(state[name], other[name]) for name in ("n1", "n2", "n3")}

    def value(self, state):
        return sum(number for number in state.values())

# %% name="crdt-counter-mutant-total-in-slot" tags=["mutant"] property="Every update counts, once" catalogue="S17"
class MyCounter(crdt.steps.Counter):
    def inc(self, state, amount, replica):
        return {**state, replica: self.value(state) + amount}

    def merge(self, state, other):
        return {name: max(state.get(name, 0), other.get(name, 0)) for name in sorted({*state, *other})}

    def value(self, state):
        return sum(number for number in state.values())

# %% name="crdt-counter-check" tags=["check"] points=4 title="Every addition counts once"
import dslab

dslab.verify("crdt-counter", MyCounter, dslab.crdt.steps.counting, like=dslab.crdt.steps.counted,
             cases=[*dslab.crdt.steps_cases.COUNTER, *dslab.crdt.steps_cases.storms((21,), nodes=5)], minutes=15)

# %% name="crdt-counter-laws" tags=["check"] points=1 title="Its merge obeys the laws"
import dslab

dslab.judge_laws("crdt-counter", MyCounter, dslab.crdt.steps.AnsweredCounter, minutes=15)

# %% name="crdt-counter-hidden" tags=["hidden"] points=2 title="It also works in runs that you have not seen"
import builtins
import dslab

dslab.verify("crdt-counter", MyCounter, dslab.crdt.steps.counting, like=dslab.crdt.steps.counted,
             cases=[*dslab.crdt.steps_cases.storms(builtins.range(501, 507)),
                    *dslab.crdt.steps_cases.storms((511, 512), nodes=5)],
             minutes=15)

# %% [markdown] name="merging-own-task" tags=["play"]
# ### Your counter on an unreliable network
#
# These replicas use your class and send their states about ten times a second.
#
# 1. Press play and wait until both replicas show 8.
# 2. Click the first arrow from n1 to n2 and choose *Drop* or *Twice*. Both replicas should still reach 8. If one is
#    behind, press play.

# %% name="merging-own" tags=["play"] done=["n1.value == 8 and n2.value == 8", "did('drop' where type == 'State') or did('duplicate' where type == 'State') then n1.value == 8 and n2.value == 8"] fold=true targets=["*Play*", "n1>n2"]
Lab(crdt.steps.counting(MyCounter, 2, clients=2, latency=10), schedule=crdt.cases.TWO_COUNT.schedule, until=600,
    title="Your counter")

# %% [markdown] name="merging-summary" tags=["reflect"]
# ### In short
#
# A replicated counter with a single total loses increments if a merge keeps the larger one, and counts them twice if a
# merge adds. A G-Counter therefore keeps one number per replica, which only that replica increases. Because its merge
# is commutative, associative and idempotent, replicas that have received the same updates show the same value, however
# the messages were reordered or duplicated.

# %% [markdown] name="merging-reading" tags=["reading"]
# ### Reading
#
# - Shapiro, Preguiça, Baquero and Zawirski, "Conflict-free Replicated Data Types" (2011), §2 and §3. They prove why
#   the replicas converge. Your counter is known as the G-Counter, because it only grows.

# %% [markdown] name="list-why" tags=["why"]
# <a id="shopping-list"></a><a id="A-shopping-list-for-two"></a>
# ## The OR-set: a shopping list for two
#
# You share a shopping list with a friend. In the shop, where your phone has no signal, you buy milk and remove it from
# the list. Meanwhile, at home, your friend decides to bake a cake and adds milk again. Should milk be on the list once
# the phones have merged?
#
# A list is harder than a counter, because items can also disappear from it. In this part you will build a list in which
# your removal deletes only the milk you saw, while the milk your friend has just added stays.

# %% name="list-setup"
from dslab import Lab, Prediction
from dslab.protocols import crdt

# %% [markdown] name="list-break-task" tags=["play"]
# ### Break it
#
# The simplest merge keeps everything that is on either list. This is the *union* of two sets, and it obeys all three
# merge laws.
#
# When the lab opens, both replicas have milk. Press *Request* and *Send* to remove the milk at n1. Is it gone for good?

# %% name="list-break" tags=["play"] done=["did('request', 'remove milk') then count('milk' in value) == 1 then count('milk' in value) == 2"] fold=true targets=["*Request*"]
Lab(crdt.cluster(2, server=crdt.variants.TakesOut, latency=10, gossip=(200, 200)), schedule=crdt.cases.BOTH_HAVE_MILK,
    until=600, start=60, beside="value", request="remove milk", title="The union")

# %% [markdown] name="merging-set-task" tags=["predict"]
# <details><summary>Answer</summary>
#
# No. n2 still has milk, so n1's next merge brings it back. Deleted items reappeared in Amazon's shopping carts for the
# same reason.
#
# </details>
#
# ### Remember what was removed
#
# A replica has to remember a removal so that it can tell the others. Our next state therefore consists of two sets:
# everything that has ever been added, and everything that has ever been removed. Both only grow, so a merge can take
# the union of each.
#
# The list shows the elements that are in the first set but not in the second. This CRDT is called a *two-phase set*,
# or *2P-set*.

# %% name="merging-predict-again" tags=["predict"] fold=true
Lab(crdt.cases.stage(crdt="2p-set"), schedule=crdt.cases.ADDED_AGAIN.schedule, until=320, start=65, beside="value",
    predict=Prediction(**crdt.questions.BACK_AGAIN), title="Milk, no milk, milk")

# %% [markdown] name="merging-or-set-task" tags=["play"]
# ### Give each addition a name
#
# With a 2P-set, you can buy milk only once in your life, because the set can't tell today's milk from last week's.
#
# To fix this, we give each addition a unique name, called a *tag*. A replica forms a tag from its own name and a number
# that increases with every change, so it does not have to ask anybody. A removal applies only to the tags that its
# replica has seen:
#
# | step | tags added for milk | tags removed | Is milk on the list? |
# |---|---|---|---|
# | add milk | n1.1 | | yes |
# | remove milk | n1.1 | n1.1 | no |
# | add milk | n1.1, n1.3 | n1.1 | yes |
#
# This is the *observed-remove set*, or *OR-set*.
#
# In the lab, both replicas start with milk. n2 adds milk again, while n1 adds bread and then removes milk. The removal
# is the last of these changes. Press play and see whether the removal wins.

# %% name="merging-predict-or-set" tags=["play"] done=["answered('remove milk') then 'bread' in n2.value and n1.value == n2.value"] fold=true targets=["*Play*"]
Lab(crdt.cases.stage(crdt="or-set"), schedule=crdt.cases.ADD_AND_REMOVE.schedule, until=490, start=195,
    beside="value", title="Add and remove at once")

# %% [markdown] name="or-set-statement" tags=["exercise"]
# The milk stays, because n1 had not seen the tag of n2's addition. An OR-set never compares timestamps: if an addition
# and a removal are concurrent, the addition wins.
#
# ### Exercise: a list that merges (25 minutes)
#
# Implement an OR-set. How you represent the state is up to you, and `initial` returns the empty state.
#
# - `add` returns the state with `element` added. `tag` is a string such as `"n2.7"`, and no two additions have the same
#   tag.
# - `remove` returns the state with `element` removed. It undoes all the additions of this element that the replica has
#   seen, and no others.
# - `merge` returns the state after the state `other` has arrived. That message may be an old one or a duplicate.
# - `value` returns a list of the elements in the set, in any order.
#
# Build the state from sets, lists and dictionaries. A tuple such as `(tag, element)` remains a tuple if it is in a set
# or used as a key. If it is a list item or a dictionary value, you get it back as a list.

# %% name="or-set-exercise" tags=["exercise"] points=11 learned="A remove undoes only the adds that it has seen."
class MySet(crdt.steps.Set):
    """A set in which an add wins over a remove that has not seen it."""

    def initial(self):
        ### BEGIN SOLUTION
        return {"tags": {}, "gone": []}
        ### STUB return {}
        ### END SOLUTION

    def add(self, state, element, tag):
        ### BEGIN SOLUTION
        state["tags"][tag] = element
        return state
        ### END SOLUTION

    def remove(self, state, element):
        ### BEGIN SOLUTION
        state["gone"] += [tag for tag, held in state["tags"].items() if held == element]
        return state
        ### END SOLUTION

    def merge(self, state, other):
        ### BEGIN SOLUTION
        state["tags"].update(other["tags"])
        state["gone"] = sorted({*state["gone"], *other["gone"]})
        return state
        ### END SOLUTION

    def value(self, state):
        ### BEGIN SOLUTION
        return [element for tag, element in state["tags"].items() if tag not in state["gone"]]
        ### END SOLUTION

# %% [markdown] name="or-set-hints" tags=["hints"]
# 1. n1 adds milk with the tag `"n1.1"`, and n2 receives this state. Then n1 removes milk, while n2 adds it again with
#    the tag `"n2.1"`. Merge the two states on paper. What must n1's state contain so that the new tag counts but the
#    old one never counts again?
# 2. Keep two collections that only grow: the additions with their tags, and the tags that have been removed. A removal
#    marks every tag for that element that the replica currently knows of. A merge keeps all the additions and marks
#    from both states, without duplicates. An element is in the set as long as at least one of its tags is unmarked.

# %% name="or-set-mutant-two-phases" tags=["mutant"] property="Every update counts, once" catalogue="S19"
class MySet(crdt.steps.Set):
    def initial(self):
        return {"in": [], "out": []}

    def add(self, state, element, tag):
        return {**state, "in": sorted({*state["in"], element})}

    def remove(self, state, element):
        return {**state, "out": sorted({*state["out"], element} & set(state["in"]))}

    def merge(self, state, other):
        return {half: sorted({*state[half], *other[half]}) for half in ("in", "out")}

    def value(self, state):
        return [one for one in state["in"] if one not in state["out"]]

# %% name="or-set-mutant-no-tombstones" tags=["mutant"] property="Every update counts, once" catalogue="S19"
class MySet(crdt.steps.Set):
    def add(self, state, element, tag):
        return {**state, tag: element}

    def remove(self, state, element):
        return {tag: held for tag, held in state.items() if held != element}

    def merge(self, state, other):
        return {**state, **other}

    def value(self, state):
        return list(state.values())

# %% name="or-set-mutant-one-tag-only" tags=["mutant"] property="Every update counts, once" catalogue="S19"
class MySet(crdt.steps.Set):
    def initial(self):
        return {"in": {}, "out": []}

    def add(self, state, element, tag):
        return {**state, "in": {**state["in"], element: tag}}

    def remove(self, state, element):
        return {**state, "out": sorted({*state["out"], state["in"].get(element, "")})}

    def merge(self, state, other):
        return {"in": {**state["in"], **other["in"]}, "out": sorted({*state["out"], *other["out"]})}

    def value(self, state):
        return [element for element, tag in state["in"].items() if tag not in state["out"]]

# %% name="or-set-mutant-newest-side-wins" tags=["mutant"] property="Every update counts, once" catalogue="S19"
class MySet(crdt.steps.Set):
    def add(self, state, element, tag):
        return {**state, element: abs(state.get(element, 0)) + 1}

    def remove(self, state, element):
        return {**state, element: -abs(state.get(element, 0)) - 1}

    def merge(self, state, other):
        return {one: max(state.get(one, 0), other.get(one, 0), key=lambda n: (abs(n), n)) for one in {**state, **other}}

    def value(self, state):
        return [one for one, count in state.items() if count > 0]

# %% name="or-set-mutant-keeps-tombstones-to-itself" tags=["mutant"] property="Same updates, same value" catalogue="S20"
class MySet(crdt.steps.Set):
    def initial(self):
        return {"in": {}, "out": []}

    def add(self, state, element, tag):
        return {**state, "in": {**state["in"], tag: element}}

    def remove(self, state, element):
        return {**state, "out": state["out"] + [tag for tag, one in state["in"].items() if one == element]}

    def merge(self, state, other):
        return {"in": {**state["in"], **other["in"]}, "out": state["out"]}

    def value(self, state):
        return [one for tag, one in state["in"].items() if tag not in state["out"]]

# %% name="or-set-mutant-removes-the-unseen" tags=["mutant"] property="Every update counts, once" catalogue="S19"
class MySet(crdt.steps.Set):
    def initial(self):
        return {"in": {}, "out": {}}

    def add(self, state, element, tag):
        return {**state, "in": {**state["in"], tag: element}}

    def remove(self, state, element):
        return {**state, "out": {**state["out"], element: len(state["in"]) + 1}}

    def merge(self, state, other):
        return {"in": {**state["in"], **other["in"]}, "out": {**state["out"], **other["out"]}}

    def value(self, state):
        tags = list(state["in"].values())
        return [one for one in tags if tags.index(one) + 1 > state["out"].get(one, 0)]

# %% name="or-set-mutant-later-one-wins" tags=["mutant"] property="Every update counts, once" catalogue="S19"
class MySet(crdt.steps.Set):
    def initial(self):
        return {"clock": 0, "last": {}}

    def add(self, state, element, tag):
        return {"clock": state["clock"] + 1, "last": {**state["last"], element: [state["clock"] + 1, 1]}}

    def remove(self, state, element):
        return {"clock": state["clock"] + 1, "last": {**state["last"], element: [state["clock"] + 1, 0]}}

    def merge(self, state, other):
        names = sorted({*state["last"], *other["last"]})
        last = {one: max(state["last"].get(one, [0, 0]), other["last"].get(one, [0, 0])) for one in names}
        return {"clock": max(state["clock"], other["clock"]), "last": last}

    def value(self, state):
        return [one for one, (_, there) in state["last"].items() if there]

# %% name="or-set-mutant-counts" tags=["mutant"] property="Every update counts, once" catalogue="S19"
class MySet(crdt.steps.Set):
    def add(self, state, element, tag):
        added, removed = state.get(element, [0, 0])
        return {**state, element: [added + 1, removed]}

    def remove(self, state, element):
        added, _ = state.get(element, [0, 0])
        return {**state, element: [added, added]}

    def merge(self, state, other):
        pairs = {one: zip(state.get(one, [0, 0]), other.get(one, [0, 0])) for one in sorted({*state, *other})}
        return {one: [max(pair) for pair in both] for one, both in pairs.items()}

    def value(self, state):
        return [one for one, (added, removed) in state.items() if added > removed]

# %% name="or-set-check" tags=["check"] points=6 title="An add wins over a remove that has not seen it"
import dslab

dslab.verify("or-set", MySet, dslab.crdt.steps.sets, like=dslab.crdt.steps.or_set, cases=dslab.crdt.steps_cases.SET,
             minutes=25)

# %% name="or-set-laws" tags=["check"] points=1 title="Its merge obeys the laws"
import dslab

dslab.judge_laws("or-set", MySet, dslab.crdt.steps.AnsweredSet, minutes=25)

# %% name="or-set-hidden" tags=["hidden"] points=4 title="It also works in runs that you have not seen"
import builtins
import dslab

dslab.verify("or-set", MySet, dslab.crdt.steps.sets, like=dslab.crdt.steps.or_set,
             cases=dslab.crdt.steps_cases.set_storms(builtins.range(501, 509)), minutes=25)

# %% [markdown] name="list-own-task" tags=["play"]
# ### Your list goes shopping
#
# These two phones use your class. When the lab opens, both have milk, and a network partition separates them. Your
# friend has just added eggs at n2.
#
# 1. Press *Request* and *Send* to remove the milk at n1.
# 2. Press *Heal*. Both lists should end up with only eggs.

# %% name="list-own" tags=["play"] done=["answered('remove milk')", "did('heal') then n1.value == ['eggs'] and n2.value == ['eggs']"] fold=true targets=["*Request*", "*Heal*"]
apart = [
    *crdt.cases.BOTH_HAVE_MILK,
    {"at": 55, "do": "partition", "groups": [["n1"], ["n2"]]},
    {"at": 60, "do": "request", "command": "add eggs", "to": "n2", "client": "c2"},
]
Lab(crdt.steps.sets(MySet, 2, clients=2, latency=10, gossip=(200, 200)), schedule=apart, until=1_000, start=90,
    request="remove milk", title="Your shopping list")

# %% [markdown] name="list-own-answer" tags=["play"]
# The removed tags accumulate, even when the list is empty. When may your replica forget one?
#
# <details><summary>Answer</summary>
#
# It has to wait until every replica has seen the removal and no older state is still in transit. Otherwise, a merge
# could bring the element back. You can try this in the [Repairing replicas](repair.ipynb#deleted) workshop.
#
# </details>

# %% [markdown] name="list-summary" tags=["reflect"]
# ### In short
#
# A replica must remember its removals, because a merge would otherwise bring the removed elements back. An OR-set gives
# each addition a unique tag, and a removal applies only to the tags that its replica has seen. An element can therefore
# be added again, and an addition wins over a concurrent removal.

# %% [markdown] name="list-reading" tags=["reading"]
# ### Reading
#
# - Shapiro, Preguiça, Baquero and Zawirski, "A Comprehensive Study of Convergent and Commutative Replicated Data Types"
#   (2011), §3, a catalogue of counters, sets and other types.

# %% [markdown] name="stock-why" tags=["why"]
# <a id="stock"></a><a id="The-last-one-in-stock"></a>
# ## The bounded counter: the last one in stock
#
# A shop has one bicycle left, and two replicas are taking orders. Two customers press *Buy* at the same moment, one at
# each replica. Because the shop keeps its stock count in a CRDT, both get an immediate answer, and the replicas will
# eventually agree.
#
# In this part you will explore two limitations of CRDTs. One concerns what they can guarantee the shop, and the other
# what they require of the network.

# %% name="stock-setup"
from dslab import Lab, Prediction
from dslab.protocols import crdt

# %% [markdown] name="merging-stock-task" tags=["predict"]
# ### A counter that also goes down
#
# We can build such a counter from two grow-only counters, one for deliveries and one for sales. The stock is the
# difference between them. In the lab, `inc 1` is a delivery and `dec 1` is a sale.

# %% name="merging-predict-stock" tags=["predict"] fold=true
Lab(crdt.cases.stage(server=crdt.variants.Sells), schedule=crdt.cases.BOTH_SELL.schedule, until=400, start=95,
    beside="value", predict=Prediction(**crdt.questions.LAST_ONE), title="The last one")

# %% [markdown] name="merging-rights-task" tags=["play"]
# The merge is correct: there was one delivery, and there were two sales. But the shop also requires that the stock
# never fall below zero. A rule like this, which must always hold, is called an *invariant*. Each replica checked it,
# but neither could see the other's sale.
#
# ### Divide the stock in advance
#
# The replicas could consult a majority before each sale, as in Raft. Alternatively, they can agree in advance on which
# replica may sell which share of the stock.
#
# In a *bounded counter*, the replica that receives a delivery acquires the right to sell it. It can use this right
# without asking anybody, or transfer it to another replica.
#
# Below, n1 has received the bicycle and transferred the right to n2, but its message to n2 is still in transit.
#
# 1. Press play. Both replicas receive an order. Which customer gets the bicycle?
# 2. Press *Start over*, click the message from n1 to n2, and choose *Drop*. Which customer gets the bicycle this time?

# %% name="merging-rights-play" tags=["play"] done=["answered('dec 1' where client == 'c2') and not had('drop')", "did('drop' where type == 'State' and at < 100) then answered('dec 1' where client == 'c2')"] fold=true targets=["*Play*", "*Start over*; n1>n2"]
Lab(crdt.cases.stage(crdt="bounded-counter"), schedule=crdt.cases.RIGHT_GIVEN.schedule, until=400, start=75,
    beside="value", title="The right to sell")

# %% [markdown] name="merging-rights-answer" tags=["play"]
# <details><summary>Answers</summary>
#
# 1. c2 gets it from n2. n1 turns its customer away, even though it still shows a stock of 1.
# 2. Both customers are turned away, because n1 has given up the right and n2 has not yet heard about it. The stock
#    never falls below zero, but the shop may now lose a sale.
#
# </details>

# %% [markdown] name="merging-operations-task" tags=["play"]
# ### Send only the change
#
# So far, each message has carried the entire state, which is too much for a shop with a million products. Instead, a
# replica can send only the change, such as "add 3". Such a change is called an *operation*.
#
# The next two labs send operations and apply them as soon as they arrive. In the first, a message arrives twice. Press
# play. Which replica ends up with the wrong value?

# %% name="merging-predict-operation" tags=["play"] done=["violated()"] fold=true targets=["*Play*"]
Lab(crdt.cases.stage(server=crdt.variants.RunsAgain), schedule=crdt.cases.COUNTED_TWICE.schedule, until=200,
    beside="value", title="The same operation again")

# %% [markdown] name="merging-early-task" tags=["play"]
# In the second lab, n1 adds milk and n2 removes it, but the link from n1 to n3 is slow. Press play. Which replica ends
# up with the wrong list?

# %% name="merging-predict-early" tags=["play"] done=["violated()"] fold=true targets=["*Play*"]
Lab(crdt.cases.stage(3, server=crdt.variants.RunsAtOnce), schedule=crdt.cases.REMOVED_BEFORE_ADDED.schedule,
    until=300, beside="value", title="Removed before it was added")

# %% [markdown] name="stock-operations-answer" tags=["play"]
# <details><summary>What went wrong?</summary>
#
# In the first lab, n2 adds 3 twice and shows 6. In the second, n3 receives the removal of milk before the addition. The
# removal finds nothing to remove, so n3 keeps the milk.
#
# </details>
#
# Because nobody sends an entire state, no later message repairs these errors. Operations therefore need more care than
# states:
#
# - Each operation must be applied exactly once at every replica. The sender numbers its operations so that a receiver
#   can ignore duplicates and ask for any that are missing.
# - In a set, a removal must wait for the corresponding addition. The usual rule, called *causal delivery*, makes each
#   operation wait for all those that happened before it. *Causal broadcast* achieves this by holding each message back
#   until all its causes have been delivered.
#
# Concurrent operations can still be applied in different orders at different replicas, so the data type must ensure
# that both orders produce the same result. The next part shows how hard that is for text, but first you will finish the
# shop.

# %% [markdown] name="share-the-stock-statement" tags=["exercise"]
# ### Exercise: sell only your share (10 minutes)
#
# Return the number of bicycles that a replica of the bounded counter may still sell without asking anybody. The shop
# calls your function before a replica makes a sale or gives rights away, passing in the totals known to that replica:
#
# - `me` is the replica's name, such as `"n1"`.
# - `delivered` records how many bicycles each replica has received, as in `{"n1": 5}`.
# - `sold` records, in the same format, how many each has sold.
# - `given` records how many rights each replica has given to each of the others. `{"n1": {"n2": 2}}` means that n1 has
#   given 2 to n2.
#
# A name that is missing from a dictionary counts as 0. A replica may pass on rights that it has received from others.
#
# <details><summary>Hint</summary>
#
# Think of the share as a bank account. Two kinds of event are deposits, and two kinds are withdrawals.
#
# </details>

# %% name="share-the-stock-exercise" tags=["exercise"] points=5 learned="Replicas can preserve an invariant without waiting if they divide the rights in advance."
def my_share(me, delivered, sold, given):
    """Return how many bicycles this replica may still sell."""
    ### BEGIN SOLUTION
    received = sum(row.get(me, 0) for row in given.values())
    passed_on = sum(given.get(me, {}).values())
    return delivered.get(me, 0) + received - passed_on - sold.get(me, 0)
    ### END SOLUTION

# %% [markdown] name="share-the-stock-hints" tags=["hints"]
# 1. n1 has received 5 bicycles and given 2 rights to n2, which has passed 1 on to n3. n1 has also sold 1 bicycle. Write
#    down the three dictionaries and work out each replica's share by hand. The three shares must add up to the 4
#    remaining bicycles.
# 2. Only this replica's own deliveries and sales count, together with the rights it has received or given away. In
#    `given`, the outer key is the giver and the inner key is the receiver. Your outgoing transfers are therefore all in
#    one inner dictionary, whereas incoming ones may be spread across all of them. Any name may be missing, at either
#    level.

# %% name="share-the-stock-mutant-whole-stock" tags=["mutant"] property="at the same moment" catalogue="S18"
def my_share(me, delivered, sold, given):
    return sum(delivered.values()) - sum(sold.values())

# %% name="share-the-stock-mutant-all-sales" tags=["mutant"] property="Whose share"
def my_share(me, delivered, sold, given):
    got = sum(row[me] for row in given.values() if me in row)
    gave = sum(given[me].values()) if me in given else 0
    return delivered.get(me, 0) + got - gave - sum(sold.values())

# %% name="share-the-stock-mutant-gives-and-keeps" tags=["mutant"] property="may be selling" catalogue="S18"
def my_share(me, delivered, sold, given):
    got = sum(row[me] for row in given.values() if me in row)
    return delivered.get(me, 0) + got - sold.get(me, 0)

# %% name="share-the-stock-mutant-ignores-gifts" tags=["mutant"] property="Which replica can use them"
def my_share(me, delivered, sold, given):
    gave = sum(given[me].values()) if me in given else 0
    return delivered.get(me, 0) - gave - sold.get(me, 0)

# %% name="share-the-stock-mutant-missing-name" tags=["mutant"] property="What does it count as"
def my_share(me, delivered, sold, given):
    got = sum(row[me] for row in given.values() if me in row)
    gave = sum(given[me].values()) if me in given else 0
    return delivered[me] + got - gave - sold.get(me, 0)

# %% name="share-the-stock-check" tags=["check"] points=4 title="A replica sells its share and no more"
import dslab

dslab.judge_generated("share-the-stock", my_share, dslab.crdt.stock_steps.SPECIFICATION,
                      first=dslab.crdt.stock_steps.SITUATIONS, right=dslab.crdt.stock_steps.RIGHT, minutes=10)

# %% name="share-the-stock-hidden" tags=["hidden"] points=1 title="The same holds in other shops"
import dslab

dslab.judge_generated("share-the-stock", my_share, dslab.crdt.stock_steps.SPECIFICATION, seed=71, minutes=10)

# %% [markdown] name="stock-own-task" tags=["experiment"]
# ### Your shop on a busy day
#
# Two replicas use your function. n1 receives five bicycles and gives n2 the right to sell two. A network partition then
# separates them, and the orders arrive. The stock should never end up below zero. Change `orders` so that the shop
# turns a customer away even though three bicycles are left.

# %% name="stock-own" tags=["experiment"]
orders = ["n1", "n2", "n2", "n1", "n2", "n1", "n1"]

print(crdt.stock_steps.busy_day(my_share, orders))

# %% [markdown] name="stock-summary" tags=["reflect"]
# ### In short
#
# Even a correct merge can violate an invariant such as "the stock never falls below zero". A bounded counter preserves
# this invariant by dividing the rights to sell in advance, but it may turn a customer away while another replica still
# has stock. Replicas that send operations instead of states must apply each one exactly once, and a set also needs
# causal delivery.

# %% [markdown] name="stock-reading" tags=["reading"]
# ### Reading
#
# - Balegas and others, "Extending Eventually Consistent Cloud Databases for Enforcing Numeric Invariants" (2015), which
#   describes the bounded counter.
# - Kleppmann, "Designing Data-Intensive Applications" (2017), chapter 5, on conflicts in carts, calendars and editors.

# %% [markdown] name="text-why" tags=["why"]
# <a id="text"></a><a id="A-text-for-two"></a>
# ## The replicated growable array: a document for two
#
# Ana and Ben are writing a report together. Ana is on a train with no signal, and Ben is at home. Each letter must
# appear as soon as it is typed, so neither laptop can wait for the other. When Ana is back online, both want to see the
# same text, with all their edits in the right places.
#
# In this part you will compare two editors and finish the better one.

# %% name="text-setup"
from dslab import Lab, Prediction, Row  # noqa: F401 (for cells of your own)
from dslab.protocols import crdt
from dslab.protocols.crdt import text_steps
from dslab.protocols.crdt.shared_text import ByPosition, ByTag, at_once, editors, offline  # noqa: F401 (a step uses ByTag)

# %% [markdown] name="text-predict-task" tags=["predict"]
# ### Send the position
#
# Ana's laptop is n1, and Ben's is n2. Both start with the text "cat". There are two kinds of edit, and positions are
# counted from 0, as in Python:
#
# - `insert 1 h` puts an h at position 1, turning "cat" into "chat".
# - `delete 2` removes the letter at position 2, turning "cat" into "ca".
#
# Our first editor sends the position and the letter to the other laptop. Every edit arrives exactly once, and edits
# arrive in the order they were typed.

# %% name="text-predict" tags=["predict"] fold=true
Lab(editors(ByPosition), schedule=at_once(["insert 1 h"], ["insert 3 s"]), until=160, start=60, beside="value",
    predict=Prediction(**crdt.questions.POSITIONS), title="Two edits at once")

# %% [markdown] name="text-explain" tags=["explain"]
# ### Give each letter a name
#
# Ben meant "after the t", but his laptop sent "at position 3", and a letter's position changes whenever somebody types
# to its left.
#
# Our second editor therefore gives each letter a *tag* that never changes, as we did for additions to the shopping
# list. The tag consists of a number from a logical clock and the laptop's name. An edit specifies which letter the new
# one follows:
#
# | letter | tag | follows |
# |---|---|---|
# | c | 1.n1 | the start |
# | a | 2.n1 | 1.n1 |
# | t | 3.n1 | 2.n1 |
# | Ana's h | 4.n1 | 1.n1 |
# | Ben's s | 4.n2 | 3.n1 |
#
# Two more rules complete the editor:
#
# - If several letters follow the same letter, the one with the higher tag comes first, so the h appears before the a.
#   If two tags have the same number, n2's comes before n1's.
# - A deleted letter is merely hidden. It keeps its tag, because another edit may still refer to it.
#
# Both laptops end up with the same table, so both read it as "chats". This CRDT is called a
# *replicated growable array*, or *RGA*.

# %% [markdown] name="text-compare-task" tags=["play"]
# ### Two editors, the same edits
#
# Now Ana puts an s in front of "cat", while Ben replaces the t with an r. Together, these edits should produce "scar".
#
# 1. Press play to try the editor that sends positions. Which text does each laptop end up with?
# 2. Replace `ByPosition` with `ByTag`, run the cell again and press play. Which texts do they end up with now?
# 3. Change the lists `ana` and `ben` and run the cell again. Can you make laptops that use tags end up with different
#    texts?
# 4. Change the lists again. Can you make the laptops agree on a word that neither Ana nor Ben wanted?

# %% name="text-compare" tags=["play"] done=["violated()", "n1.value == 'scar' and n2.value == 'scar'", "", ""] targets=["*Play*", "", "", ""]
ana = ["insert 0 s"]
ben = ["delete 2", "insert 2 r"]

edits = at_once(ana, ben)
Lab(editors(ByPosition), schedule=edits, until=300, beside="value", title="Three edits at once")

# %% [markdown] name="text-break-task" tags=["play"]
# When the original edits are sent by position, Ana ends up with "scrt": Ben's edit has deleted a letter that he never
# touched. With tags, both have "scar".
#
# <details><summary>Can the second editor be broken?</summary>
#
# Its texts can't end up different. Once all the edits have arrived, both laptops have the same table and read it by the
# same rules.
#
# They can, however, agree on an unwanted word. Have both people correct "cat" to "chat" with `insert 1 h`. The two
# letters get different tags, so the result is "chhat". A CRDT preserves every edit, but it can't know what people mean.
#
# </details>

# %% [markdown] name="merge-the-text-statement" tags=["exercise"]
# ### Exercise: read the merged text (15 minutes)
#
# Return the text that a laptop displays, as a string. `rows` is its table, in the order in which the letters arrived.
# Each row is a tuple `(tag, follows, letter, hidden)`:
#
# - `tag` is a pair such as `(4, "n1")`. Python compares such pairs in the right order.
# - `follows` is the tag of the letter that this one follows, or `None` for the start.
# - `hidden` is `True` if `letter` has been deleted.
#
# If several letters follow the same letter, the one with the higher tag comes first. Its followers, and their followers
# in turn, all appear before the letter with the lower tag. Hidden letters are not shown.
#
# <details><summary>Hint</summary>
#
# Draw the table for "chats" as a tree. Then write a recursive function that returns all the text below a given tag.
#
# </details>

# %% name="merge-the-text-exercise" tags=["exercise"] points=5 learned="Laptops that have the same letters show the same text, whatever order the edits arrive in."
def read_text(rows):
    """Return the text that the table stands for."""
    ### BEGIN SOLUTION
    def below(parent):
        text = ""
        for tag, follows, letter, hidden in sorted(rows, reverse=True):
            if follows == parent:
                text += ("" if hidden else letter) + below(tag)
        return text

    return below(None)
    ### END SOLUTION

# %% [markdown] name="merge-the-text-hints" tags=["hints"]
# 1. The letter a has the tag `(1, "n1")` and comes at the start. Both b, tagged `(2, "n1")`, and c, tagged `(2, "n2")`,
#    follow a, and d follows c. What text do the rules produce? Now hide c and work out where d belongs.
# 2. The text below a tag consists of its direct followers, from the highest tag to the lowest. Each of them contributes
#    its own letter and then all the text below its own tag. Hiding a letter omits only that letter, so its followers
#    keep their place. Compare whole tags, and never rely on the order of the rows.

# %% name="merge-the-text-mutant-lower-first" tags=["mutant"] property="Which of them comes first"
def read_text(rows):
    def walk(tag):
        found = sorted((one for one in rows if one[1] == tag), key=lambda one: one[0])
        return "".join(("" if one[3] else one[2]) + walk(one[0]) for one in found)

    return walk(None)

# %% name="merge-the-text-mutant-drops-hidden" tags=["mutant"] property="What becomes of the letters"
def read_text(rows):
    def walk(tag):
        found = sorted((one for one in rows if one[1] == tag and not one[3]), key=lambda one: one[0], reverse=True)
        return "".join(("" if one[3] else one[2]) + walk(one[0]) for one in found)

    return walk(None)

# %% name="merge-the-text-mutant-shows-hidden" tags=["mutant"] property="see a hidden letter"
def read_text(rows):
    def walk(tag):
        found = sorted((one for one in rows if one[1] == tag), key=lambda one: one[0], reverse=True)
        return "".join(one[2] + walk(one[0]) for one in found)

    return walk(None)

# %% name="merge-the-text-mutant-last-arrival-first" tags=["mutant"] property="Which tag is higher"
def read_text(rows):
    def walk(tag):
        found = [one for one in reversed(rows) if one[1] == tag]
        return "".join(("" if one[3] else one[2]) + walk(one[0]) for one in found)

    return walk(None)

# %% name="merge-the-text-mutant-number-only" tags=["mutant"] property="Which tag is higher"
def read_text(rows):
    def walk(tag):
        found = sorted((one for one in rows if one[1] == tag), key=lambda one: one[0][0], reverse=True)
        return "".join(("" if one[3] else one[2]) + walk(one[0]) for one in found)

    return walk(None)

# %% name="merge-the-text-mutant-name-first" tags=["mutant"] property="the number or the name"
def read_text(rows):
    def walk(tag):
        found = sorted((row for row in rows if row[1] == tag), key=lambda row: row[0][::-1], reverse=True)
        return "".join(("" if row[3] else row[2]) + walk(row[0]) for row in found)

    return walk(None)

# %% name="merge-the-text-check" tags=["check"] points=4 title="Every letter is in the right place"
import dslab

dslab.judge_generated("merge-the-text", read_text, dslab.crdt.text_steps.SPECIFICATION,
                      first=dslab.crdt.text_steps.SITUATIONS, right=dslab.crdt.text_steps.RIGHT, minutes=15)

# %% name="merge-the-text-hidden" tags=["hidden"] points=1 title="The same holds for edits that you have not seen"
import dslab

dslab.judge_generated("merge-the-text", read_text, dslab.crdt.text_steps.SPECIFICATION, seed=71, minutes=15)

# %% [markdown] name="text-offline-task" tags=["play"]
# ### Ana's train enters a tunnel
#
# These laptops use your function. During a network partition, Ana turns "tea" into "teacup", while Ben turns it into
# "teapot". After the tunnel, the laptops exchange their edits, one letter at a time.
#
# 1. Press play. Do the letters of "cup" and "pot" get mixed up?
# 2. Change the lists `ana` and `ben` to try your own edits, and run the cell again.

# %% name="text-offline" tags=["play"] done=["had('heal') then n1.value == n2.value", ""] targets=["*Play*", ""]
ana = ["insert 3 cup"]
ben = ["insert 3 pot"]

Lab(text_steps.editors(read_text, "tea"), schedule=offline(ana, ben), until=300, beside="value",
    title="In the tunnel")

# %% [markdown] name="text-offline-answer" tags=["play"]
# <details><summary>Why do the words stay intact?</summary>
#
# Both laptops show "teapotcup". The order is determined by the tags of the words' first letters, p and c. Each later
# letter follows the one typed just before it, so it stays with its word. This holds only for words typed from left to
# right.
#
# </details>
#
# Neither laptop ever had to wait. The Automerge and Yjs libraries also give letters permanent names of this kind.

# %% [markdown] name="text-summary" tags=["reflect"]
# ### In short
#
# In a shared text, a position is a poor way to name a letter, because a concurrent edit can shift it. A replicated
# growable array (RGA) instead gives each letter a permanent tag and records which letter it follows, so replicas that
# have the same edits show the same text. That text reflects everybody's edits, but it may not be what anybody meant.

# %% [markdown] name="text-reading" tags=["reading"]
# ### Reading
#
# - Roh, Jeon, Kim and Lee, "Replicated Abstract Data Types: Building Blocks for Collaborative Applications" (2011),
#   which introduces the RGA.
# - Kleppmann and others, "Interleaving Anomalies in Collaborative Text Editors" (2019), on editors that converge but
#   interleave the letters of two words.

# %% [markdown] name="generals-title"
# # The Byzantine generals
#
# This workshop presents the puzzle that gave Byzantine faults their name. You will see why three servers can't cope if
# one of them is Byzantine, and what changes when messages are signed. Then you will write the rule that lets four
# servers agree.
#
# Work through [part 2.5](../02-consensus.ipynb#liars) before you start.

# %% name="generals-progress" tags=["explain"] fold="Your progress"
from dslab import progress

progress("generals")

# %% [markdown] name="generals-why" tags=["why"]
# <a id="three-generals"></a><a id="Three-generals"></a>
# ## Byzantine agreement: three generals
#
# In 1982, Lamport, Shostak and Pease used a story to describe faulty computers. Byzantine generals have surrounded a
# city and can communicate only by messenger. The *commander* orders the others, the *lieutenants*, either to attack or
# to retreat.
#
# Some of the generals, possibly including the commander, may be faulty and lie. The rest are correct. If only some of
# the correct generals attack, they are defeated.

# %% name="generals-setup"
from dslab import Lab, Prediction, yours_or
from dslab.protocols import generals, pbft

# %% [markdown] name="generals-explain" tags=["explain"]
# ### Ask the others what they have heard
#
# The generals need two properties, which the labs call IC1 and IC2:
#
# 1. All correct lieutenants obey the same order.
# 2. If the commander is correct, they obey the commander's order.
#
# A faulty commander may *equivocate*, that is, tell different lieutenants different things. The lieutenants therefore
# report to each other what they have heard, and each follows the majority. If a lieutenant finds no majority, it
# retreats.
#
# The system is synchronous: there are known bounds on message delays, on the generals' speed and on the drift of their
# clocks. A general can therefore tell when a message is missing.
#
# The commander is n1. You can see who is faulty, but the generals can't. Press play. Can n2 tell who is lying?

# %% name="generals-predict" tags=["play"] done=["n2.decision != none"] fold=true targets=["*Play*"]
case = generals.cases.THREE_COMMANDER
Lab(generals.cluster(3), seed=case.seed, schedule=case.schedule, until=case.until, start=18, title="Three generals")

# %% [markdown] name="generals-lieutenant-task" tags=["play"]
# Neither n2 nor n3 found a majority, so both retreated. In the next run, the commander is correct and n3 lies. Press
# play and compare the messages that n2 receives with those in the first run. What does n2 decide?

# %% name="generals-lieutenant" tags=["play"] done=["n2.decision != none"] fold=true targets=["*Play*"]
case = generals.cases.THREE_LIEUTENANT
Lab(generals.cluster(3), seed=case.seed, schedule=case.schedule, until=case.until, start=18, title="Now n3 lies")

# %% [markdown] name="generals-lieutenant-answer" tags=["play"]
# n2 receives the same messages as before, so it can't tell who is lying. It retreats again, this time disobeying a
# correct commander.
#
# <details><summary>Would it help to obey the commander when there is no majority?</summary>
#
# n2 would then attack alone in the first run. These runs refute only two particular rules, but it can be proved that no
# protocol lets three generals tolerate one faulty general who can fabricate what it has heard.
#
# </details>

# %% [markdown] name="generals-play-task" tags=["play"]
# ### Break it with four generals
#
# Each key in `lies` is a faulty general, and its value is the general to whom it always says "retreat".
#
# 1. Press play. Why does n4 attack anyway?
# 2. Add a second faulty general to `lies` so that the two correct lieutenants reach different decisions. Run the cell
#    again and press play.

# %% name="generals-play-four" tags=["play"] done=["n4.decision == 'attack'", "violated('interactive_consistency_1')"] targets=["*Play*", ""]
lies = {"n1": "n4"}

schedule = [{"at": 1, "do": "turn_traitor", "node": faulty, "behaviour": "equivocate", "to": [listener],
             "fields": {"value": "retreat"}} for faulty, listener in lies.items()]
Lab(generals.cluster(4), schedule=schedule, until=200, start=18, title="Four generals")

# %% [markdown] name="generals-play-answer" tags=["play"]
# <details><summary>Answers</summary>
#
# n4 hears "retreat" from n1, but "attack" from n2 and n3. With `{"n1": "n4", "n2": "n4"}`, it hears "retreat" twice and
# retreats, while n3 still attacks.
#
# </details>
#
# To tolerate f faulty generals, this protocol needs at least 3f + 1 generals and f rounds of reports. In each
# additional round, the lieutenants tell each other which reports they received in the previous one. The next cell
# counts the messages needed for a single order.

# %% name="generals-play-seven" tags=["explain"]
for f in 1, 2, 3, 4:
    print(f"f = {f}: {3 * f + 1:2} generals send {generals.messages_of(3 * f + 1, f):,} messages")

# %% [markdown] name="generals-signed-task" tags=["predict"]
# ### Signed messages
#
# A *signature* proves who wrote a message: anyone can verify it, and nobody can forge it. If orders are signed, n3 can
# no longer fabricate a "retreat". In the second run with three generals, n2 would ignore n3's report, which lacks the
# commander's signature, and attack.
#
# But do signatures also help against a faulty commander? Our generals can't sign, so the next lab runs PBFT instead,
# whose four servers can't forge each other's messages. Its primary, n1, takes the place of the commander. It
# equivocates but otherwise follows the protocol. Make your prediction, then press play.

# %% name="liars-predict-signed" tags=["predict"] fold=true
case = pbft.cases.HALF_AND_HALF
Lab(pbft.cluster(4, clients=2), seed=case.seed, schedule=case.schedule, until=case.until, start=25,
    predict=Prediction(**pbft.questions.SIGNED), title="Signed lies")

# %% [markdown] name="generals-signed-answer" tags=["play"]
# <details><summary>What do signatures change?</summary>
#
# They can't stop n1 from signing two different messages, so the others must still compare what they have heard.
# However, two different signed orders prove that their author is faulty.
#
# </details>
#
# Now look back at the first run with three generals, in which the commander equivocates. With signatures, n2 and n3
# would each end up holding both signed orders, so both would know that the commander is faulty, and would retreat.
# Unlike before, n2 can tell the two runs apart.
#
# Lamport, Shostak and Pease prove that three generals who sign their messages can tolerate a faulty one. Their protocol
# needs a synchronous system, because a lieutenant must know when no second order can still arrive. PBFT assumes only
# partial synchrony, under which consensus requires 3f + 1 servers even with signatures.

# %% [markdown] name="follow-the-majority-statement" tags=["exercise"]
# ### Exercise: follow the majority (10 minutes)
#
# Return a lieutenant's decision, `"attack"` or `"retreat"`. Messages are not signed, and there are three or more
# generals.
#
# - `order` is what the commander has told this lieutenant.
# - `reports` holds what each of the other lieutenants says it has heard, such as `{"n3": "attack", "n4": None}`.
#
# A faulty general can also remain silent, so the order or a report may be `None`. A missing message counts as
# "retreat". Follow the majority of everything this lieutenant has been told, and retreat if there is a tie.
#
# <details><summary>Hint</summary>
#
# If the commander lies, all lieutenants must count the same values. Since the others count what you have heard, you
# have to count it too. Is exactly half a majority?
#
# </details>

# %% name="follow-the-majority-exercise" tags=["exercise"] points=5 learned="Four generals agree even if one of them is faulty, because the correct ones compare what they have heard."
def decide(order, reports):
    ### BEGIN SOLUTION
    values = [order, *reports.values()]
    return "attack" if 2 * values.count("attack") > len(values) else "retreat"
    ### END SOLUTION

# %% [markdown] name="follow-the-majority-hints" tags=["hints"]
# 1. Suppose that `order` is `"attack"` and the three reports are `"attack"`, `"retreat"` and `None`. Write down every
#    value that counts, and what it counts as. What is the decision? What would it be if you left out the silent
#    lieutenant?
# 2. Combine the commander's order with the reported values, giving each the same weight. A missing message still counts
#    towards the total. Only an attack requires more than half of all the values, and any other outcome means retreat.
#    Remember that looping over a dictionary yields its keys.

# %% name="follow-the-majority-mutant-obeys" tags=["mutant"] property="How can n2 find that out"
def decide(order, reports):
    return order or "retreat"

# %% name="follow-the-majority-mutant-reports-only" tags=["mutant"] property="One faulty general has stopped the attack"
def decide(order, reports):
    heard = list(reports.values())
    return "attack" if heard.count("attack") > len(heard) / 2 else "retreat"

# %% name="follow-the-majority-mutant-skips-silence" tags=["mutant"] property="Two messages are missing"
def decide(order, reports):
    heard = [order, *reports.values()]
    return "attack" if heard.count("attack") > heard.count("retreat") else "retreat"

# %% name="follow-the-majority-mutant-obeys-in-a-tie" tags=["mutant"] property="two against two"
def decide(order, reports):
    heard = [word or "retreat" for word in [order, *reports.values()]]
    return max(heard, key=heard.count)

# %% name="follow-the-majority-check" tags=["check"] points=3 title="Follows the majority, even when messages are missing"
import dslab

dslab.judge_generated("follow-the-majority", decide, dslab.generals.deciding.SPECIFICATION,
                      first=dslab.generals.deciding.SITUATIONS, minutes=10,
                      right="Your lieutenant follows the majority, and it retreats if there is none.")

# %% name="follow-the-majority-lies" tags=["check"] points=1 title="Four generals withstand any lie told by one of them"
import dslab

dslab.judge_search("follow-the-majority", decide, dslab.generals.deciding.search, minutes=10)

# %% name="follow-the-majority-hidden" tags=["hidden"] points=1 title="Decides in armies of other sizes"
import dslab

dslab.judge_generated("follow-the-majority", decide, dslab.generals.deciding.SPECIFICATION, seed=7304)

# %% [markdown] name="generals-own-task" tags=["experiment"]
# ### Your lieutenants at work
#
# Now all lieutenants use your function. The cell tries everything that one faulty general can say to each recipient:
# "attack", "retreat" or nothing. Run it, and then add 5 to `sizes`.
#
# <details><summary>Which armies withstand one faulty general?</summary>
#
# Armies with four or five generals do. An army with three fails when a faulty lieutenant doesn't report a correct
# commander's "attack".
#
# </details>

# %% name="generals-own" tags=["experiment"]
print(generals.deciding.try_every_lie(yours_or("decide", None), sizes=[3, 4]))

# %% [markdown] name="generals-summary" tags=["reflect"]
# ### In short
#
# Without signatures, three generals can't tolerate a faulty one, because a lieutenant can't tell which of the other two
# is lying. Four can, if the lieutenants compare what they have heard, and it takes 3f + 1 generals to tolerate f faulty
# ones. Signatures remove this bound in a synchronous system, but not in a partially synchronous one.

# %% [markdown] name="generals-reading" tags=["reading"]
# ### Reading
#
# - Lamport, Shostak and Pease, "The Byzantine Generals Problem" (1982). See §2 on three generals, §3 on four or more,
#   and §4 on signed messages.
# - Castro and Liskov, "Practical Byzantine Fault Tolerance" (1999), §4.2.
# - van Steen and Tanenbaum, "Distributed Systems", 4th edition, §8.2.5.

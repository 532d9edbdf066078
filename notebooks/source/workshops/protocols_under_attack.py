# %% [markdown] name="attack-title"
# # Protocols under attack
#
# How can you find out whether a protocol is secure? In this workshop, a program searches through the moves of an
# attacker. You will use it to test a published protocol, and then your own version.
#
# Before you start, work through [part 5.2](../05-security.ipynb#recording), on replays and forward secrecy.

# %% name="attack-progress" tags=["explain"] fold="Your progress"
from dslab import progress

progress("protocols-under-attack")

# %% [markdown] name="handshake-why" tags=["why"]
# <a id="handshake"></a><a id="Three-messages-and-an-attacker"></a>
# ## Needham–Schroeder: three messages and an attacker
#
# Windows networks log users in with a protocol called Kerberos. Researchers studied a version of it that uses public
# keys. They found that an attacker could pretend to be the login server and learn a user's keys. The protocol was
# changed, and Microsoft released a security update.
#
# In this part you will study an older and shorter handshake, by Needham and Schroeder.

# %% name="handshake-setup"
from dslab import Prediction, show_attack
from dslab.protocols import needham_schroeder
from dslab.protocols.needham_schroeder import Confirm, Hello, Party, Reply, encrypt

# %% [markdown] name="handshake-honest-task" tags=["explain"]
# ### Is this really Bob?
#
# Alice calls Bob and wants to be sure that he is at the other end. She encrypts a new random number with his public
# key, so only Bob can read it and send it back. Such a number, used only once, is called a *nonce*. Bob tests Alice in
# the same way.
#
# | message | encrypted for | parts |
# |---|---|---|
# | `Hello` | Bob | Alice's nonce Na, and her name |
# | `Reply` | Alice | Na, and Bob's nonce Nb |
# | `Confirm` | Bob | Nb |
#
# When Alice gets her nonce back, she *accepts* Bob: she believes that he is her partner. Bob does the same.
#
# ### Search for an attack
#
# The attacker, Mallory, controls the network. She can drop messages, pass them on, and pose as any sender. She builds
# new messages from parts that she has seen. But she can't guess a nonce or break the encryption.
#
# The next cell tries every state, or situation, that her moves can lead to. The class `Party` holds the protocol.
# Alice calls once, Bob answers once, and `may_call` lists whom she may call. Such limits are the *bounds* of a search.
#
# In the charts, a padlock marks an encrypted message and names the person who can decrypt it. An eye marks a message
# that Mallory can read. A dotted line with a cross means that she has stopped a message. Filled dots in the table show
# who knows each nonce.

# %% name="handshake-honest" tags=["explain"]
show_attack(Party, may_call=["Bob"])

# %% [markdown] name="handshake-predict-task" tags=["predict"]
# ### One more partner
#
# Now Mallory also runs a shop, with her own name and her own keys. So Alice may call her, too. Answer the question in
# the chart.

# %% name="handshake-predict" tags=["predict"] fold="Chart: One more partner"
show_attack(Party, may_call=["Bob", "Mallory"], predict=Prediction(**needham_schroeder.questions.DISHONEST_PARTNER))

# %% [markdown] name="handshake-break-task" tags=["play"]
# <details><summary>After you answer: what happened?</summary>
#
# Mallory encrypts Alice's `Hello` again, for Bob. She can't read his `Reply`, so she passes it on. Alice finds Na in
# it, and sends Nb to her partner, Mallory. Now Mallory can pass Bob's test.
#
# Gavin Lowe published this attack in 1995, 17 years after the protocol appeared.
#
# </details>
#
# ### Leave out a check
#
# The next cell shows how Bob handles `Confirm`. He gets the message's parts as a list from `self.decrypt`. His own
# nonce is `self.nonce`. He calls `self.accept` with his partner's name and nonce.
#
# Here Alice may call only Bob. Replace `mine == self.nonce` with `True`, and run the cell. Does Mallory need any
# message from Alice to fool him?

# %% name="handshake-break" tags=["play"]
class Careless(Party):
    def on_confirm(self, sender, m):
        [mine] = self.decrypt(m.content)
        if mine == self.nonce:
            self.accept(self.partner, self.theirs)


show_attack(Careless, may_call=["Bob"])

# %% [markdown] name="handshake-break-answer" tags=["play"]
# <details><summary>Answer</summary>
#
# No. Mallory sends a `Hello` with Alice's name and her own nonce, Nm. She can't read Nb in the reply, so she sends Nm
# again. Bob no longer compares the nonces, and accepts her as Alice.
#
# </details>

# %% [markdown] name="repair-handshake-statement" tags=["exercise"]
# ### Exercise: repair the handshake (20 minutes)
#
# The next cell holds the original protocol. Delete the line with `raise`. Then change the protocol so that these rules
# hold, even if the attacker is not called Mallory:
#
# - If nobody cheats, both sides accept each other, even if one of them is Mallory.
# - A caller accepts only the partner that it has called.
# - If a side accepts an honest partner, the two really are partners in the same handshake. The attacker knows neither
#   of their nonces.
#
# In every handshake, each side is a new object of your class, with its name in `self.id`. The caller begins in
# `on_call`.
#
# `encrypt(name, part, part, ...)` encrypts any number of parts for `name`. The `content` of a message is one value or a
# list. Always give `self.accept` the partner's name and the partner's nonce.
#
# Use no timers, and at most six messages of up to four parts. If you don't trust a message, do nothing and raise no
# error. That ends the handshake.
#
# If the check finds an attack, it shows the steps. There, `{for Bob: Na, Alice}` means two parts that are encrypted for
# Bob.

# %% name="repair-handshake-exercise" tags=["exercise"] points=5 learned="Encryption says who can read a message, but not who has made it."
class Repaired(Party):
    ### BEGIN SOLUTION
    ### STUB def on_call(self, partner):
    ### STUB     raise NotImplementedError  # delete this line when you begin
    ### STUB     self.partner = partner
    ### STUB     self.send(partner, Hello(encrypt(partner, self.nonce, self.id)))
    ### STUB
    ### STUB def on_hello(self, sender, m):
    ### STUB     [self.theirs, self.partner] = self.decrypt(m.content)
    ### STUB     self.send(self.partner, Reply(encrypt(self.partner, self.theirs, self.nonce)))
    ### STUB
    ### STUB def on_reply(self, sender, m):
    ### STUB     [mine, self.theirs] = self.decrypt(m.content)
    ### STUB     if mine == self.nonce:
    ### STUB         self.send(self.partner, Confirm(encrypt(self.partner, self.theirs)))
    ### STUB         self.accept(self.partner, self.theirs)
    ### STUB
    ### STUB def on_confirm(self, sender, m):
    ### STUB     [mine] = self.decrypt(m.content)
    ### STUB     if mine == self.nonce:
    ### STUB         self.accept(self.partner, self.theirs)
    def on_hello(self, sender, hello):
        [self.theirs, self.partner] = self.decrypt(hello.content)
        self.send(self.partner, Reply(encrypt(self.partner, self.theirs, self.nonce, self.id)))

    def on_reply(self, sender, reply):
        [mine, theirs, name] = self.decrypt(reply.content)
        if mine == self.nonce and name == self.partner:
            self.send(name, Confirm(encrypt(name, theirs)))
            self.accept(name, theirs)
    ### END SOLUTION

# %% [markdown] name="repair-handshake-hints" tags=["hints"]
# 1. In the attack, Alice has called Mallory, but the `Reply` that she opens was made by Bob. Write down the parts
#    that she finds in it. Could any of them tell her who made it? Which message can Mallory pass on, but neither read
#    nor change?
# 2. The caller must be able to tell who has made the reply, and stop if that is not the partner that it called. The
#    attacker can fake `sender` and anything outside the encryption. So the evidence has to be encrypted together with
#    the nonces. Adding it is not enough: the caller must compare it before it sends or accepts anything.

# %% name="repair-handshake-mutant-wrong-name" tags=["mutant"] property="who has made the encrypted"
class Repaired(Party):
    def on_hello(self, sender, m):
        [self.theirs, self.partner] = self.decrypt(m.content)
        self.send(self.partner, Reply(encrypt(self.partner, self.theirs, self.nonce, self.partner)))

    def on_reply(self, sender, m):
        [mine, self.theirs, name] = self.decrypt(m.content)
        if mine == self.nonce and name == self.id:
            self.send(self.partner, Confirm(encrypt(self.partner, self.theirs)))
            self.accept(self.partner, self.theirs)

# %% name="repair-handshake-mutant-unchecked" tags=["mutant"] property="Why does Alice go on"
class Repaired(Party):
    def on_hello(self, sender, m):
        [self.theirs, self.partner] = self.decrypt(m.content)
        self.send(self.partner, Reply(encrypt(self.partner, self.theirs, self.nonce, self.id)))

    def on_reply(self, sender, m):
        [mine, self.theirs, _] = self.decrypt(m.content)
        if mine == self.nonce:
            self.send(self.partner, Confirm(encrypt(self.partner, self.theirs)))
            self.accept(self.partner, self.theirs)

# %% name="repair-handshake-mutant-outside" tags=["mutant"] property="Why could Mallory change"
class Repaired(Party):
    def on_hello(self, sender, m):
        [self.theirs, self.partner] = self.decrypt(m.content)
        self.send(self.partner, Reply([encrypt(self.partner, self.theirs, self.nonce), self.id]))

    def on_reply(self, sender, m):
        [encrypted, name] = m.content
        [mine, self.theirs] = self.decrypt(encrypted)
        if mine == self.nonce and name == self.partner:
            self.send(self.partner, Confirm(encrypt(self.partner, self.theirs)))
            self.accept(self.partner, self.theirs)

# %% name="repair-handshake-mutant-sender" tags=["mutant"] property="who has made the encrypted"
class Repaired(Party):
    def on_reply(self, sender, m):
        [mine, self.theirs] = self.decrypt(m.content)
        if mine == self.nonce and sender == self.partner:
            self.send(self.partner, Confirm(encrypt(self.partner, self.theirs)))
            self.accept(self.partner, self.theirs)

# %% name="repair-handshake-mutant-refuses" tags=["mutant"] property="know in advance"
class Repaired(Party):
    def on_call(self, partner):
        self.partner = partner
        if partner != "Mallory":
            self.send(partner, Hello(encrypt(partner, self.nonce, self.id)))

# %% name="repair-handshake-check" tags=["check"] points=4 title="Honest handshakes complete, and there is no attack"
import dslab

dslab.judge_handshake("repair-handshake", Repaired, minutes=20)

# %% name="repair-handshake-hidden" tags=["hidden"] points=1 title="The same holds for other names and two calls"
import dslab

dslab.judge_handshake(
    "repair-handshake", Repaired, names=["Wen", "Ravi", "Tove"], callers=["Wen", "Wen"], answerers=["Ravi"]
)

# %% [markdown] name="handshake-own-task" tags=["play"]
# ### Your protocol under attack
#
# This cell searches for an attack on your class. Each name in `callers` may begin one handshake, and each name in
# `answerers` may answer one.
#
# Run the cell and note the number of states. Then add `"Bob"` to `callers`, and run it again, which takes a few
# seconds. If the search finds no attack, is your protocol secure?

# %% name="handshake-own" tags=["play"]
show_attack(Repaired, callers=["Alice"], answerers=["Alice", "Bob"])

# %% [markdown] name="handshake-own-answer" tags=["play"]
# <details><summary>Answer</summary>
#
# You know only that there is no attack within these bounds. The original protocol also passed our first search. But
# wider bounds cost time. Take Lowe's repair, which adds Bob's name to the second message. For that protocol, one more
# caller takes the search from 556 to 7,899 states.
#
# Our Mallory has limits, too. She has one nonce of her own, and steals no keys. She keeps to the expected form and
# order of messages, so she never sends a name in place of a nonce.
#
# </details>

# %% [markdown] name="handshake-reading" tags=["reading"]
# ### Reading
#
# - Lowe, "An Attack on the Needham-Schroeder Public-Key Authentication Protocol" (1995).
# - Cervesato, Jaggard, Scedrov, Tsay and Walstad, "Breaking and Fixing Public-Key Kerberos" (2008).

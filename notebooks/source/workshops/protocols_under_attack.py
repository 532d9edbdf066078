# %% [markdown] name="attack-title"
# # Protocols under attack
#
# How can you find out whether a protocol is secure? In this workshop, a program searches through an attacker's possible
# moves. You will use it to test first a published protocol and then your own version.
#
# Before you start, work through [part 5.2](../05-security.ipynb#recording), on replays and forward secrecy.

# %% name="attack-progress" tags=["explain"] fold="Your progress"
from dslab import progress

progress("protocols-under-attack")

# %% [markdown] name="handshake-why" tags=["why"]
# <a id="handshake"></a><a id="Three-messages-and-an-attacker"></a>
# ## Needham–Schroeder: three messages and an attacker
#
# Windows networks log users in with a protocol called Kerberos. When researchers studied a version of it that uses
# public keys, they found that an attacker could impersonate the login server and learn a user's keys. The protocol was
# changed, and Microsoft released a security update.
#
# In this part you will study an older, shorter handshake designed by Needham and Schroeder.

# %% name="handshake-setup"
from dslab import Prediction, show_attack
from dslab.protocols import needham_schroeder
from dslab.protocols.needham_schroeder import Confirm, Hello, Party, Reply, encrypt

# %% [markdown] name="handshake-honest-task" tags=["explain"]
# ### Is this really Bob?
#
# Alice calls Bob and wants to be sure that he is the one at the other end. She encrypts a fresh random number with his
# public key, so that only Bob can read it and send it back. Such a number, which is used only once, is called a
# *nonce*. Bob tests Alice in the same way.
#
# | message | encrypted for | parts |
# |---|---|---|
# | `Hello` | Bob | Alice's nonce Na, and her name |
# | `Reply` | Alice | Na, and Bob's nonce Nb |
# | `Confirm` | Bob | Nb |
#
# When Alice gets her nonce back, she *accepts* Bob, meaning that she believes him to be her partner. Bob does the same.
#
# ### Search for an attack
#
# The attacker, Mallory, controls the network. She can drop messages, forward them, pose as any sender, and build new
# messages from parts she has seen. However, she can't guess a nonce or break the encryption.
#
# The next cell explores every state, or situation, that her moves can lead to. The `Party` class implements the
# protocol. Alice calls once, Bob answers once, and `may_call` lists whom she may call. Limits like these are the
# *bounds* of a search.
#
# In the charts, a padlock marks an encrypted message and names the person who can decrypt it. An eye marks a message
# that Mallory can read, and a dotted line with a cross marks one that she has blocked. Filled dots in the table show
# who knows each nonce.

# %% name="handshake-honest" tags=["explain"]
show_attack(Party, may_call=["Bob"])

# %% [markdown] name="handshake-predict-task" tags=["predict"]
# ### One more partner
#
# Now Mallory also runs a shop, under her own name and with her own keys, so Alice may call her too. Answer the question
# in the chart.

# %% name="handshake-predict" tags=["predict"] fold="Chart: One more partner"
show_attack(Party, may_call=["Bob", "Mallory"], predict=Prediction(**needham_schroeder.questions.DISHONEST_PARTNER))

# %% [markdown] name="handshake-break-task" tags=["play"]
# <details><summary>After you answer: what happened?</summary>
#
# Mallory re-encrypts Alice's `Hello` for Bob. She can't read his `Reply`, so she forwards it. Alice finds Na in it and
# sends Nb to her partner, Mallory, who can now pass Bob's test.
#
# Gavin Lowe published this attack in 1995, 17 years after the protocol appeared.
#
# </details>
#
# ### Leave out a check
#
# The next cell shows how Bob handles `Confirm`. `self.decrypt` returns the parts of the message as a list, and
# `self.nonce` is his own nonce. He calls `self.accept` with his partner's name and nonce.
#
# Here Alice may call only Bob. Replace `mine == self.nonce` with `True` and run the cell. Does Mallory need any message
# from Alice to fool him?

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
# again. Because Bob no longer compares the nonces, he accepts her as Alice.
#
# </details>

# %% [markdown] name="repair-handshake-statement" tags=["exercise"]
# ### Exercise: repair the handshake (20 minutes)
#
# The next cell contains the original protocol. Delete the line with `raise`. Then change the protocol so that these
# rules hold, even if the attacker is not called Mallory:
#
# - If nobody cheats, both sides accept each other, even if one of them is Mallory.
# - A caller accepts only the partner it has called.
# - If one side accepts an honest partner, the two really are partners in the same handshake, and the attacker knows
#   neither of their nonces.
#
# In every handshake, each side is a new instance of your class, with its name in `self.id`. The caller starts in
# `on_call`.
#
# `encrypt(name, part, part, ...)` encrypts any number of parts for `name`. A message's `content` is either a single
# value or a list. Always pass `self.accept` the partner's name and the partner's nonce.
#
# Use at most six messages of up to four parts each, and no timers. If you don't trust a message, do nothing and don't
# raise an error. The handshake then ends.
#
# If the check finds an attack, it lists the steps, in which `{for Bob: Na, Alice}` stands for two parts encrypted for
# Bob.

# %% name="repair-handshake-exercise" tags=["exercise"] points=5 learned="Encryption determines who can read a message, but does not show who created it."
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
# 1. In the attack, Alice has called Mallory, but the `Reply` she opens was created by Bob. Write down the parts she
#    finds in it. Could any of them tell her who created it? Which message can Mallory forward, but neither read nor
#    alter?
# 2. The caller must be able to tell who created the reply, and stop if it was not the partner it called. Because the
#    attacker can fake `sender` and anything outside the encryption, the evidence has to be encrypted together with the
#    nonces. Adding it is not enough: the caller must check it before sending or accepting anything.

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
# This cell searches for an attack on your class. Each name in `callers` may start one handshake, and each name in
# `answerers` may answer one.
#
# Run the cell and note the number of states. Then add `"Bob"` to `callers` and run it again, which takes a few seconds.
# If the search finds no attack, is your protocol secure?

# %% name="handshake-own" tags=["play"]
show_attack(Repaired, callers=["Alice"], answerers=["Alice", "Bob"])

# %% [markdown] name="handshake-own-answer" tags=["play"]
# <details><summary>Answer</summary>
#
# You know only that there is no attack within these bounds. After all, the original protocol passed our first search
# too. Wider bounds take more time, however. With Lowe's repair, which adds Bob's name to the second message, one more
# caller takes the search from 556 to 7,899 states.
#
# Our Mallory has her limits too. She has one nonce of her own and does not steal keys. She also keeps to the expected
# format and order of messages, so she never sends a name in place of a nonce.
#
# </details>

# %% [markdown] name="handshake-summary" tags=["reflect"]
# ### In short
#
# Encryption determines who can read a message, but not who created it or which handshake it belongs to. In Lowe's
# attack, Mallory breaks no encryption: when Alice starts a handshake with her, she poses as Alice to Bob, and passes
# his challenge on to Alice, who answers it for her. A search can find such attacks, but one that finds none speaks only
# for its bounds and for the attacker that it models.

# %% [markdown] name="handshake-reading" tags=["reading"]
# ### Reading
#
# - Lowe, "An Attack on the Needham-Schroeder Public-Key Authentication Protocol" (1995).
# - Cervesato, Jaggard, Scedrov, Tsay and Walstad, "Breaking and Fixing Public-Key Kerberos" (2008).

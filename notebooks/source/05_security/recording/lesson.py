# %% [markdown] name="recording-why" tags=["why"]
# ## Forward secrecy: yesterday's recording
#
# In April 2014, the Heartbleed bug in the OpenSSL library allowed outsiders to read a server's memory. The company
# Cloudflare invited the public to attack a test server, and
# [after nine hours](https://blog.cloudflare.com/the-heartbleed-aftermath-all-cloudflare-certificates-revoked-and-reissued/)
# somebody had its private key.
#
# An attacker can record encrypted connections and wait for such a day to come. In this part you will decrypt a recorded
# payment with a stolen key. Then you will change the server so that a stolen key cannot decrypt new recordings.
#
# ![](system.svg)

# %% name="recording-setup"
import ssl

from dslab import Prediction, show_note, show_source
from dslab.lessons import forward_secrecy as recordings

# %% [markdown] name="recording-predict-task" tags=["predict"]
# ### An attacker without a key
#
# Ann pays for order 7 over TLS 1.3. Her browser checks the certificate and retries if a connection breaks. The shop
# charges her card for every payment it reads.
#
# An attacker records every byte and can send it again. This is called a *replay*, and the chart marks it with ×2. A
# padlock labelled k1 means that a message is encrypted with k1, this connection's key, and an eye means that the
# attacker can read it.
#
# Answer the question in the chart. Then change its settings.
#
# 1. Set *Replay* to "everything", which includes the handshake. How many times does Ann pay?
# 2. Turn on *Drop the reply*, and then also *Check orders*. What changes each time?

# %% name="recording-predict" tags=["predict"] fold="Chart: A copied payment"
recordings.show_payment(drops=False, predict=Prediction(**recordings.questions.COPIED))

# %% [markdown] name="recording-predict-answer" tags=["play"]
# <details><summary>What happened?</summary>
#
# 1. She pays once. The replayed handshake opens a new connection with a new key, so TLS rejects this replay too.
# 2. If the attacker drops the reply, Ann pays twice, because TLS delivers the browser's retry as a new message. She
#    pays only once if the shop remembers that order 7 has been paid for, which makes the payment idempotent.
#
# Ann pays after the handshake, but TLS 1.3 also lets a returning client send data along with its hello. Such *0-RTT*
# data can be replayed in another connection.
#
# </details>

# %% [markdown] name="recording-steal-task" tags=["play"]
# ### Steal the key
#
# During the handshake, the browser and the shop agree on a secret and derive k1 from it. This step is called the
# *key exchange*. TLS 1.2 offers several methods for it, such as RSA and ECDHE.
#
# The next cell records a TLS connection on your computer and then tries to decrypt the recording with the private key
# of the shop's certificate. Run it three times: with `"TLS 1.3"`, `"TLS 1.2 with ECDHE"` and `"TLS 1.2 with RSA"`. Can
# you get Ann's card number?

# %% name="recording-steal" tags=["play"]
recording = recordings.record_payment("TLS 1.3")  # yesterday
key = recordings.steal_key()                      # today
print(recording.open_with(key))

# %% [markdown] name="recording-chart-task" tags=["play"]
# The chart shows these handshakes. A message marked "shop key" is encrypted with the shop's public key, so only the
# shop's private key can decrypt it. In two of the handshakes, each side picks a private number and sends a value
# computed from it, called its "share". Filled dots in the table show who can read what.
#
# Turn on *Steal the key* and try each *Connection*. When does the secret cross the network?

# %% name="recording-chart" tags=["play"] fold="Chart: Recorded connections"
recordings.show_recording()

# %% [markdown] name="recording-explain" tags=["explain"]
# ### Why only one recording can be decrypted
#
# With RSA, the browser sends the secret encrypted with the shop's public key. The secret is therefore in the recording,
# and the private key can decrypt it even years later.
#
# ECDHE, which TLS 1.3 also uses here, is a form of *Diffie–Hellman* key exchange. The secret is never sent. Instead,
# each side computes it from its own private number and the other side's share, and then deletes its number. The
# attacker has both shares, but they are not enough.
#
# The certificate's key is used only to sign the handshake, so stealing it later does not unlock any recording. This
# property is called *forward secrecy*.
#
# ### Why SSL is gone
#
# The first versions of TLS were called SSL. An attacker could force browsers to fall back to SSL 3 and then read secret
# data. Such an attack is called a *downgrade*. SSL 3 was prohibited in 2015.
#
# A server must therefore refuse weak options, even if it prefers stronger ones. This old shop allows too much:

# %% name="recording-old-settings" tags=["explain"]
show_source(recordings.old_settings)

# %% [markdown] name="recording-old-task" tags=["explain"]
# `MINIMUM_SUPPORTED` is the oldest version available. The last line lists three *cipher suites*, separated by colons,
# each of which combines a key exchange with an encryption method.
#
# - A suite that begins with `AES` uses the RSA key exchange.
# - A suite that begins with `ECDHE-RSA` uses ECDHE and needs RSA only for the signature.
#
# TLS 1.3 has its own suites and ignores this list.
#
# Now six customers visit the old shop, each supporting only one way to connect. Python refuses SSL 3 on its own. The
# last column shows what the stolen key can decrypt afterwards.

# %% name="recording-old" tags=["explain"]
recordings.try_out(recordings.old_settings)

# %% [markdown] name="tls-settings-statement" tags=["exercise"]
# ### Exercise: repair the old shop (10 minutes)
#
# Write a function that gives the shop safe settings. `context` already holds the certificate and the three old
# settings. Modify this context and return nothing.
#
# 1. Do not allow any version older than TLS 1.2.
# 2. Let customers pay over TLS 1.3 as well as over TLS 1.2 with ECDHE.
# 3. Allow only cipher suites with forward secrecy. A customer who supports none of them must be refused.
#
# In `ssl.TLSVersion`, the versions are called `TLSv1`, `TLSv1_1`, `TLSv1_2` and `TLSv1_3`.

# %% name="tls-settings-exercise" tags=["exercise"] points=5 learned="With forward secrecy, stealing a certificate's key today does not unlock yesterday's recordings."
def configure(context):
    """Changes the settings of the old shop."""
    ### BEGIN SOLUTION
    context.minimum_version = ssl.TLSVersion.TLSv1_2
    context.maximum_version = ssl.TLSVersion.MAXIMUM_SUPPORTED
    context.set_ciphers("ECDHE-RSA-AES128-GCM-SHA256")
    ### END SOLUTION

# %% [markdown] name="tls-settings-hints" tags=["hints"]
# 1. Compare the old shop's three settings with the three rules. Which setting lets the oldest customers in, and which
#    keeps TLS 1.3 out? For each of the three cipher suites, work out from the start of its name which key exchange it
#    uses.
# 2. All three old settings have to change, since each stays in force until you replace it. The range from the lowest to
#    the highest version must include both TLS 1.2 and TLS 1.3. A customer can ask for any suite in your list, so moving
#    a good one to the front is not enough. Every suite with the RSA key exchange must go, and one with ECDHE must stay.

# %% name="tls-settings-mutant-any-version" tags=["mutant"] property="only TLS 1.0"
def configure(context):
    """Adds the new version and keeps the old ones."""
    context.maximum_version = ssl.TLSVersion.TLSv1_3
    context.set_ciphers("ECDHE-RSA-AES128-GCM-SHA256")

# %% name="tls-settings-mutant-only-newest" tags=["mutant"] property="old phone"
def configure(context):
    """Locks out customers with TLS 1.2."""
    context.minimum_version = ssl.TLSVersion.TLSv1_3
    context.maximum_version = ssl.TLSVersion.TLSv1_3

# %% name="tls-settings-mutant-old-maximum" tags=["mutant"] property="newest version"
def configure(context):
    """Forgets the old maximum."""
    context.minimum_version = ssl.TLSVersion.TLSv1_2
    context.set_ciphers("ECDHE-RSA-AES128-GCM-SHA256")

# %% name="tls-settings-mutant-only-versions" tags=["mutant"] property="the attacker reads"
def configure(context):
    """Takes TLS 1.2 for enough."""
    context.minimum_version = ssl.TLSVersion.TLSv1_2
    context.maximum_version = ssl.TLSVersion.TLSv1_3

# %% name="tls-settings-mutant-prefers" tags=["mutant"] property="the attacker reads"
def configure(context):
    """Only moves the good suite to the front."""
    context.minimum_version = ssl.TLSVersion.TLSv1_2
    context.maximum_version = ssl.TLSVersion.TLSv1_3
    context.set_ciphers("ECDHE-RSA-AES128-GCM-SHA256:AES128-GCM-SHA256")

# %% name="tls-settings-mutant-one-left" tags=["mutant"] property="agrees to AES128-SHA"
def configure(context):
    """Removes only the suite whose recording was opened."""
    context.minimum_version = ssl.TLSVersion.TLSv1_2
    context.maximum_version = ssl.TLSVersion.TLSv1_3
    context.set_ciphers("ECDHE-RSA-AES128-GCM-SHA256:AES128-SHA")

# %% name="tls-settings-check" tags=["check"] points=4 title="Customers can pay, and the stolen key opens no recording"
import dslab

dslab.judge_tls_settings("tls-settings", configure)

# %% name="tls-settings-hidden" tags=["hidden"] points=1 title="Each weak cipher suite is refused when it is offered alone"
import dslab

dslab.judge_tls_settings("tls-settings", configure, one_by_one=True,
                         offers=["AES256-SHA256:AES256-GCM-SHA384", "AES256-SHA:AES128-SHA256:ECDHE-RSA-AES256-SHA"])

# %% [markdown] name="recording-own-task" tags=["play"]
# ### Steal your own key
#
# The same customers now visit your shop, after which its key is stolen. If no recording can be decrypted, can you keep
# using that key?

# %% name="recording-own" tags=["play"]
recordings.try_out(configure)

# %% [markdown] name="recording-own-answer" tags=["play"]
# <details><summary>Answer</summary>
#
# No. In new connections, the thief can sign the handshake and impersonate your shop. You need a new key, and the
# authority must revoke the old certificate. After Heartbleed, Cloudflare replaced every certificate it managed.
#
# </details>

# %% [markdown] name="recording-at-work-task" tags=["explain"]
# ### In practice
#
# A new server starts from `ssl.create_default_context`. Its cipher suites depend on how your Python was built, and some
# builds still allow the RSA key exchange, so you should test them. Here, three customers try to pay before the key is
# stolen.

# %% name="recording-at-work" tags=["explain"]
server = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)  # this purpose means: for a server
for customer in ["TLS 1.3", "TLS 1.2 with ECDHE"]:
    print(f"{customer}: {recordings.pay_and_steal(server, customer)}")
show_note("TLS 1.2 with RSA, on this computer: " + recordings.pay_and_steal(server, "TLS 1.2 with RSA"))

# %% [markdown] name="recording-summary" tags=["reflect"]
# ### In short
#
# With ephemeral Diffie–Hellman, both ends compute a fresh secret that never crosses the network, and the certificate's
# key is used only for signing. If both ends erase their secrets, a later theft of that key exposes no recording: this
# is forward secrecy. A server should allow only cipher suites that provide it.
#
# TLS rejects a replay of data that was sent after the handshake. However, it still delivers a retry, so payments must
# be idempotent. Neither forward secrecy nor replay protection is guaranteed for 0-RTT data.

# %% [markdown] name="recording-notes" tags=["notes"]
# ### Notes: what forward secrecy guarantees

# %% [markdown] name="recording-notes-model" tags=["notes"]
# #### System model
#
# A browser and a shop establish one connection using TLS 1.2 or 1.3, and both follow the protocol. They perform a full
# handshake, which reuses nothing from earlier connections, so there is no 0-RTT data. A Dolev–Yao attacker controls the
# network and records everything. After the connection has ended, the attacker steals the private key of the shop's
# certificate, along with everything that the two ends still store.
#
# - **M1.** The system model of part 5.1 holds for authorities, keys and clocks until the handshake is complete. In
#   particular, the shop's key has not yet been stolen.
#
# We do not prove the cryptography secure. Instead, these notes argue from three guarantees that we take from the
# literature.
#
# - **G1.** The two key shares are not enough to compute the secret (Diffie and Hellman, 1976). For the sizes in use
#   today, this is believed but not proved.
# - **G2.** The connection's keys cannot be found without the secret, and different nonces yield different keys (RFC
#   9846, and RFC 5246 for TLS 1.2).
# - **G3.** Encrypted data cannot be read without its key. A receiver accepts a message only under its own connection's
#   key, and only with the next sequence number (RFC 9846, section 5).
#
# #### Definitions
#
# - A *key exchange* is the part of a handshake that establishes a secret shared by both ends.
# - *Diffie–Hellman* is a key exchange in which each end picks a private number and sends a *key share* computed from
#   it. Each then computes the same secret from its own number and the other's share.
# - In *ephemeral Diffie–Hellman*, the private numbers are used for only one handshake. *ECDHE* is its elliptic-curve
#   form.
# - *Forward secrecy* means that the theft of a long-term key reveals no session that ended before the theft.
# - A *nonce* is a number that is used only once. A message that depends on a fresh, random nonce cannot be an old one.
# - In a *replay*, an attacker resends a recorded message.
# - A *cipher suite* specifies the algorithms used in a TLS connection. Up to TLS 1.2, it includes the key exchange,
#   whereas in TLS 1.3 it specifies only the encryption and the hash.
# - *SSL* (Secure Sockets Layer) is the predecessor of TLS. Its last version, SSL 3, was prohibited in 2015, but the
#   name is still often used for TLS, as in Python's `ssl` module.
# - In a *downgrade*, an attacker makes two parties use weaker protection than the best that both support.
# - *Session resumption* shortens a TLS handshake by using a secret saved from an earlier connection.
# - *0-RTT* data, or *early data*, is sent with the client's hello when TLS 1.3 resumes a session. It is sent after zero
#   round trips, under a key derived from the saved secret.
#
# #### How Diffie–Hellman works
#
# A prime $p$ and a base $g$ are publicly known. We take $p = 29$ and $g = 2$.
#
# | | browser | shop |
# |---|---|---|
# | picks a private number | $a = 5$ | $b = 12$ |
# | sends its key share | $2^5 \bmod 29 = 3$ | $2^{12} \bmod 29 = 7$ |
# | computes the secret | $7^5 \bmod 29 = 16$ | $3^{12} \bmod 29 = 16$ |
#
# ![](numbers.svg)
#
# The results are equal because $(g^b)^a = (g^a)^b$, which also holds modulo $p$. The attacker sees 29, 2, 3 and 7. With
# such small numbers it can try every exponent until it finds $a$, but for a well-chosen 2,048-bit prime, no known
# method is fast enough. ECDHE uses points on a curve instead of remainders and needs only about 256 bits.
#
# Nothing in the shares shows who sent them, so an attacker could replace both with a share of its own. It would then
# have one secret in common with the browser and another with the shop, and could decrypt each message and re-encrypt it
# for the other end.
#
# ![](unsigned.svg)
#
# The shop therefore signs its share, so that the browser can detect a substitution. The signature also covers both
# nonces. Otherwise the attacker could replay a signed share from an old handshake, whose private number it may have
# discovered in the meantime.
#
# ![](exchange.svg)

# %% [markdown] name="recording-problem-numbers" tags=["problem"]
# **Problem 1 (5 marks).** Take $p = 23$ and $g = 5$. The browser picks $a = 6$, and the shop picks $b = 9$. Compute
# both key shares and the secret. Now suppose that nothing is signed, and an attacker replaces both shares with its own,
# using the private number 3. Which secret does each end compute, and how does the attacker obtain these secrets?
#
# <details><summary>Solution and marks</summary>
#
# - The browser's share is 8, and the shop's is 11. **(1)**
# - The secret is $11^6 \bmod 23 = 8^9 \bmod 23 = 9$. **(1)**
# - The attacker's share is $5^3 \bmod 23 = 10$. **(1)**
# - The browser computes $10^6 \bmod 23 = 6$, and the shop computes $10^9 \bmod 23 = 20$. **(1)**
# - The attacker computes $8^3 \bmod 23 = 6$ and $11^3 \bmod 23 = 20$, so it is a man in the middle. **(1)**
#
# </details>

# %% name="recording-problem-numbers-key" tags=["key"]
from dslab.problems import Problem, Value

Problem(
    shares=Value("the key shares, as [browser's, shop's]", [8, 11], "What is g to the power of each number, modulo p?",
                 [([11, 8], "Which end has picked a?")]),
    secret=Value("the secret without an attacker", 9, "Which share does the browser raise to its private number?",
                 [(19, "Does either end multiply the two shares, which the attacker could do too?")]),
    browser=Value("the browser's secret under attack", 6, "Which share does the browser now receive?",
                  [(16, "Does the browser receive the attacker's private number or its share?")]),
    shop=Value("the shop's secret under attack", 20, "Which share does the shop now receive?",
               [(6, "Both ends receive the same share. Do they raise it to the same power?")]),
)

# %% [markdown] name="recording-notes-algorithm" tags=["notes", "algorithm"]
# #### Algorithm: Signed ephemeral Diffie–Hellman
#
# **State.** The shop keeps its certificate and the corresponding private key. For the duration of one connection only,
# each end holds both nonces, its private number, the secret and the session keys.
#
# **Messages.** Each end sends a nonce and a key share. The shop also sends its certificate and a signature.
#
# **Either end begins its side of a handshake.**
#
# - **R1.** Pick a fresh random nonce and send it in your hello.
# - **R2.** Pick a fresh random private number and send its key share. The key exchange sends neither this number nor
#   the secret, even in encrypted form.
#
# **The shop has both nonces and its own share.**
#
# - **R3.** Sign these and send the signature with the certificate. The certificate's key is used only to sign such
#   handshakes.
#
# **The browser receives the signature.**
#
# - **R4.** Check the certificate as in part 5.1. Check that the signature matches its public key, both nonces and the
#   share you received. Send and accept data only if both checks pass.
#
# **Either end has the other's share.**
#
# - **R5.** Compute the secret from this share and your private number. Derive the session keys from the secret and both
#   nonces, and encrypt all data with them.
#
# **The connection ends.**
#
# - **R6.** Erase your private number, the secret and the session keys. Keep nothing from which they can be recovered.
#   No message, earlier or later, may contain them, even encrypted.
#
# **Departures.** This is what TLS 1.3 and TLS 1.2 with ECDHE have in common. In TLS 1.3, the shares travel in the
# hellos, and the signature covers the whole handshake so far (RFC 9846, section 2). In TLS 1.2, the browser sends its
# share after the shop's signature. We omit `Finished` and session resumption.

# %% [markdown] name="recording-notes-assumptions" tags=["notes"]
# #### The theorem
#
# **Theorem 5.2.1 (Forward secrecy).** Under M1 and R1 to R6, the attacker cannot read the data that the browser sent or
# accepted, even after the theft.
#
# **Argument.** We list everything the attacker has. The secret depends on two private numbers, neither of which is in
# the recording or in the stolen material.
#
# 1. The browser computes the secret from its private number and the key share it received (R5). The key exchange sends
#    neither this number nor the secret, even in encrypted form (R2).
# 2. The received share is the shop's share for this handshake. The browser has verified a signature that covers both
#    this share and its own fresh nonce (R1, R3, R4). Only the shop could sign at that time, because its key had not yet
#    been stolen (M1). The key exchange does not send the shop's number either (R2).
# 3. The stolen material contains no private number, secret or key from this connection, because both ends erased them
#    before the theft. No other message contains them either (R6).
# 4. The theft does yield the certificate's key, but that key decrypts nothing, since it was used only for signing (R3).
#    Nor does it reveal the private numbers, which were picked at random (R2).
# 5. By steps 1 to 4, the attacker has only the two shares from which to compute the secret, and these are not enough
#    (G1).
# 6. Without the secret, the attacker has none of the connection's keys (G2) and cannot read the data (R5, G3). ∎
#
# ![](theft.svg)

# %% [markdown] name="recording-problem-reuse" tags=["problem"]
# **Problem 2 (4 marks).** To save time, a shop picks its private number on day 1 and uses it for 30 days. It then
# erases the number, picks another, and so on. Browsers still pick a new number for each handshake, and all nonces are
# fresh. The shop's team says: "Each connection has its own key, so we have forward secrecy." On day 50, a thief copies
# the shop's memory. The thief records all connections, both before and after that day. Which recordings can it decrypt,
# and how? Judge the team's statement, and name the rules that the design breaks.
#
# <details><summary>Solution and marks</summary>
#
# - The thief combines the shop's number with a browser's recorded share to obtain that connection's secret. **(1)**
# - The nonces are in the recording, so it also obtains the keys. It can decrypt the recordings from days 31 to 50 and
#   those it makes up to day 60. **(1)**
# - Days 1 to 30 remain secret, because the number used then was erased. **(1)**
# - The keys do differ, but that is not enough. The number has become a long-term key, which violates R2 and R6. RFC
#   9846 forbids such reuse of a key share. **(1)**
#
# </details>

# %% name="recording-problem-reuse-key" tags=["key"]
from dslab.problems import Choice, Problem, Value

Problem(
    first_day=Value("the first day whose recordings the thief can decrypt", 31,
                    "Since when has the shop used the number that is in its memory on day 50?",
                    [(1, "Is the number from day 1 still in the shop's memory on day 50?"),
                     (50, "What else does the thief need for a connection of day 49, and is that in the recording?")]),
    last_day=Value("the last such day", 60, "Until when does the shop use the stolen number?",
                   [(50, "Which number does the shop use on day 51?")]),
    rules=Choice("the broken rules", ["R2", "R6"],
                 {"R1": "Is any nonce used twice?",
                  "R3": "Does the shop use the certificate's key for anything but signing?",
                  "R5": "Has anything changed in how the keys are derived?"},
                 "What should the shop do with a private number when a handshake begins, and when a connection ends?"),
)

# %% [markdown] name="recording-notes-without" tags=["notes"]
# #### Drop an assumption
#
# In each row, the attacker reads the card number. Rows M1 and R6 use TLS 1.2 with ECDHE. Row R2 uses the RSA key
# exchange, which also replaces R3 to R5. In that exchange, the browser sends the secret encrypted under the
# certificate's key, so the recording contains the secret.
#
# | without | where | what happens | first false line |
# |---|---|---|---|
# | M1 | The cell in these notes: `key_is_stolen=True` | The thief answers and signs its own key share. | step 2 |
# | R2 | "Steal the key": `"TLS 1.2 with RSA"` | The stolen key decrypts the recorded secret. | step 1 |
# | R6 | The cell in these notes: `secrets_are_logged=True` | The secret is in the browser's stolen log. | step 3 |

# %% name="recording-notes-without-key" tags=["key"]
from dslab.problems import FalseLine, Line

FalseLine(
    "M1",
    "Without M1, the attacker steals the certificate's key before Ann connects. It answers in the shop's place, and "
    "reads her card number.",
    Line("step 1", "The key exchange sends neither the browser's private number nor the secret.", "true",
         "The browser follows R2 as before, and sends only its share."),
    Line("step 2", "The share that the browser receives is the shop's.", "first",
         "The thief signs a share of its own, and the browser's checks pass. The cell below plays this run."),
    Line("step 4", "The certificate's key decrypts nothing.", "true",
         "Even the thief uses this key only to sign."),
    Line("step 5", "The attacker has only the two shares from which to compute the secret.", "later",
         "It also has one of the private numbers, but an earlier step should have ruled that out."),
)

# %% [markdown] name="recording-without-task" tags=["notes"]
# The next cell drops M1 and then R6, using real TLS. For R6, the browser writes its secrets to a log file, as
# programmers do when debugging. Run the cell. Then set both values to `False` and see that both attacks fail.

# %% name="recording-without" tags=["notes"]
print("M1:", recordings.answer_as_the_shop(key_is_stolen=True))
print("R6:", recordings.steal_the_files(secrets_are_logged=True))

# %% [markdown] name="recording-notes-limits" tags=["notes"]
# #### What the theorem does not say
#
# The theorem does not protect connections made after the theft, because the thief can then sign its own share in the
# shop's name. Nor does it protect card numbers that the shop has stored.
#
# A large quantum computer could compute the secret from the two shares, which would break G1 even for old recordings.
# Current browsers and OpenSSL 3.5 therefore combine ECDHE with ML-KEM by default, if both ends support it. ML-KEM is a
# key exchange that is believed to resist such computers. It protects recordings but does not stop a quantum computer
# from forging signatures.
#
# The theorem does not cover 0-RTT data. Because the client sends such data before the server has answered, the data's
# key depends on nothing fresh from the server. Anyone who steals the saved secret can read the data, and an attacker
# can replay it in another connection (RFC 9846, section 2.3).
#
# A server can reject a replay if it remembers which hellos it has accepted. However, the attacker may send the copy to
# another replica that has not seen that hello, and a client does not know whether the replicas cooperate to prevent
# this. For this reason, only requests that are safe to repeat belong in 0-RTT data: looking up a price is safe, but
# paying is not.
#
# ![](early.svg)
#
# #### In real systems
#
# TLS 1.3 has removed the RSA key exchange, which lacks forward secrecy. But old versions and cipher suites remain
# dangerous as long as both ends allow them, because an attacker may force a downgrade. For years, browsers that failed
# to connect would retry with an older version. In the POODLE attack of 2014, the attacker broke connections until the
# browser fell back to SSL 3, and then exploited a flaw in that version.
#
# ![](downgrade.svg)
#
# In TLS 1.2, session resumption needs the connection's secret again, so it violates the rule that secrets are erased
# (R6). The server either keeps the secret or sends it to the client in a session ticket, encrypted with another of the
# server's keys. Anyone who steals this other key can decrypt the recorded tickets and use the secrets in them to
# decrypt the recorded data, so servers must replace that key often. Our shop sends such tickets too, but the thief in
# the lesson takes only the certificate's key.

# %% [markdown] name="recording-problem-replay" tags=["problem"]
# #### More problems
#
# **Problem 3 (5 marks).** A browser sends a payment after a full handshake, and the attacker has no key. Show from R1,
# G2 and G3 that the shop accepts this encrypted message at most once across all its connections. Which part of your
# argument fails for 0-RTT data? Why can the shop still charge twice even without such data?
#
# <details><summary>Solution and marks</summary>
#
# - In the same connection, the shop expects a higher sequence number once it has accepted the message (G3). **(1)**
# - In any other connection, the shop has picked a different nonce, even if the browser's hello is replayed
#   (R1). **(1)**
# - That connection therefore has different keys, and the shop rejects the message there (G2, G3). **(1)**
# - The key for 0-RTT data does not depend on the shop's nonce, so it is the same in the second connection. **(1)**
# - If the reply is lost, the browser's retry is a new message under a new key. **(1)**
#
# </details>

# %% [markdown] name="recording-problem-designs" tags=["problem", "solution"]
# **Problem 4 (7 marks): Two designs for a key exchange.** A server has a long-term private key, and clients know its
# public key. An attacker records a connection and, after it has ended, steals the server's disk and memory. Both ends
# erase all of a connection's values when it ends.
#
# Design 1: The server generates a new RSA key pair for each connection, and signs the new public key and the client's
# nonce with its long-term key. The client verifies the signature and sends a random secret, encrypted with the new
# public key.
#
# Design 2: The two ends use Diffie–Hellman, and the server signs its key share. Its private number is the hash of its
# long-term private key and the client's nonce. Nonces and shares are sent unencrypted.
#
# (a) Define forward secrecy.
#
# (b) Decide whether design 1 has forward secrecy, and give an argument or an attack.
#
# (c) Do the same for design 2.
#
# <details><summary>Solution and marks</summary>
#
# - (a) Stealing a long-term key does not reveal any session that has already ended. **(1)**
# - (b) Design 1 has forward secrecy. The signature shows that the new public key was the server's. **(1)**
# - (b) The secret is in the recording, but only the new private key can decrypt it, and that key was erased. **(1)**
# - (b) The long-term key was used only to sign, so it decrypts nothing. **(1)**
# - (c) Design 2 lacks forward secrecy, even though each connection has a different private number. **(1)**
# - (c) The attacker recomputes that number from the stolen key and the recorded nonce. **(1)**
# - (c) Combining it with the client's recorded share yields the secret. **(1)**
#
# Any other complete argument or attack earns all the rows for its task. An attack on later connections earns none,
# because forward secrecy concerns earlier ones.
#
# </details>

# %% [markdown] name="recording-next" tags=["reading"]
# ### Reading
#
# - [RFC 9846](https://www.rfc-editor.org/rfc/rfc9846#section-8), section 8, discusses replays of 0-RTT data. It
#   replaces RFC 8446 and RFC 5246.
# - [RFC 7568](https://rfc-editor.org/rfc/rfc7568) explains why SSL 3 must not be used.

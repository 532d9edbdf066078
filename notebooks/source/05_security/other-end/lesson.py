# %% [markdown] name="tls-why" tags=["why"]
# ## TLS and certificates: who is at the other end?
#
# Firefox runs an add-on only after checking that Mozilla has approved it, and this check relies on a digital document
# with an expiry date. When that document expired on 3 May 2019,
# [almost all add-ons stopped working](https://wiki.mozilla.org/Add-ons/Expired-Certificate-Technical-Report). Mozilla's
# server team had believed that the browser did not check the date.
#
# Online shops have such documents too. In this part you will write a client that checks them.

# %% name="tls-setup"
import socket
import ssl
from tempfile import TemporaryDirectory
from threading import Thread

import requests

from dslab import Prediction, listen
from dslab.services.tls import Authority
from dslab.services.tls.ends import End, shake_hands
from dslab.lessons import tls
from dslab.lessons.tls import show_client, show_handshake, show_unchecked

# %% [markdown] name="tls-server-task" tags=["explain"]
# ### A secure server
#
# Your browser encrypts its connection to a shop using a protocol called *TLS*. For this to work, the shop needs two
# keys: a private key, which it keeps secret, and a public key.
#
# With the private key, the shop can sign a message by computing from it a number called a *digital signature*. Anyone
# can verify that number with the public key.
#
# Clients receive the public key in a document called a *certificate*, which also contains the shop's name and the dates
# between which it is valid.
#
# Python supports TLS through the `ssl` module. The settings are held in a context, whose `wrap_socket` method returns a
# new socket that uses TLS. This server loads its private key and certificate from the `keystore` file. The comments
# show the same steps in pseudocode, using Java's names.

# %% name="tls-server" tags=["explain"]
def open_secure_socket(keystore):                           # START SecureServer
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)       # CREATE SSLContext with KeyManagerFactory
    context.minimum_version = ssl.TLSVersion.TLSv1_3
    # LOAD KeyStore from "keystore.jks" with password "password"
    context.load_cert_chain(keystore, password="password")  # INITIALIZE KeyManagerFactory with KeyStore
    # CREATE SSLServerSocket at port 1234
    return context.wrap_socket(listen(1234), server_side=True)

def run_secure_server(server_socket):
    connection, _ = server_socket.accept()                  # WAIT for secure client connection
    with connection:                                        # ACCEPT secure client connection
        message = connection.recv(1024).decode()            # READ message from client
        print("Received: " + message)                       # PRINT "Received: " + message
        connection.sendall(b"Message received securely")    # SEND "Message received securely" to client
                                                            # END SecureServer

# %% [markdown] name="tls-client-task" tags=["explain"]
# Here is our first client. Its programmer ran into certificate errors and added two lines to make them go away.

# %% name="tls-client" tags=["explain"]
def run_first_client(address):
    settings = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    settings.check_hostname = False       # added
    settings.verify_mode = ssl.CERT_NONE  # added
    with settings.wrap_socket(socket.create_connection(address)) as secure:
        secure.sendall(b"Hello, Server!")
        print("Server says: " + secure.recv(1024).decode())
        print("Encrypted with " + secure.version())

# %% [markdown] name="tls-run-task" tags=["play"]
# A certificate is itself signed. A *certificate authority* is an organisation that checks who owns a name and then
# signs a certificate for it. Below, `Authority()` creates one for this notebook.

# %% name="tls-run" tags=["play"]
with TemporaryDirectory() as folder:           # the folder is deleted afterwards
    identity = Authority().issue("shop.test")  # two new keys and a certificate
    keystore = identity.save(folder + "/keystore.pem", password="password")  # .jks is Java's format
    with open_secure_socket(keystore) as server_socket:
        server = Thread(target=run_secure_server, args=[server_socket])
        server.start()
        run_first_client(server_socket.getsockname())
        server.join()

# %% [markdown] name="tls-predict-task" tags=["predict"]
# ### An attacker in the network
#
# A TLS 1.3 connection begins with a *handshake*, in which the two ends exchange hellos and compute a new secret key,
# the symmetric *session key*. The server also sends its certificate. Since anyone can copy a certificate, the server
# signs the handshake to prove that it holds the private key.
#
# Now the first client makes a payment at shop.test while an attacker controls the Wi-Fi between them.
#
# Read the chart from top to bottom. A padlock marks an encrypted message and names its key, such as k1, while an eye
# marks a message that the attacker can read. In the table, filled dots show who can read what. Answer the question.

# %% name="tls-predict" tags=["predict"] fold="Chart: An attacker on the Wi-Fi"
show_unchecked(predict=Prediction(**tls.questions.ENCRYPTED))

# %% [markdown] name="tls-explain" tags=["explain"]
# <details><summary>After you answer: what happened?</summary>
#
# The attacker forged a certificate by putting the shop's name next to its own public key and signing the result itself.
# Because the two added lines turn off the client's checks, the client computed k1 with the attacker.
#
# The attacker read the order and forwarded it over a second connection, encrypted with the key k2. Such an attacker is
# called a *man in the middle*.
#
# ![](middle.svg)
#
# </details>

# %% [markdown] name="tls-break-task" tags=["play"]
# ### Get the card number
#
# The next client trusts one authority and checks that it has signed the certificate. It also checks the dates and the
# name. Verifying who is at the other end is called *authentication*. The attacker owns evil.test and has a genuine
# certificate for that name from the same authority.
#
# A tick marks a check that passes, a black cross a rejection, and a red disc a missing check. ×2 marks a copy.
#
# 1. Try each option in the menu *The attacker*. What stops each attack?
# 2. Turn off *Check the name*. Which attack works now?

# %% name="tls-break" tags=["play"] fold="Chart: Attacks on a handshake"
show_handshake()

# %% [markdown] name="tls-break-answer" tags=["play"]
# <details><summary>What happened?</summary>
#
# 1. Without k1, the attacker can read the server's name but not the order. The shop rejects a repeated or altered
#    order, and the client rejects both of the attacker's certificates.
# 2. The attacker *uses its own certificate*. Since the authority has signed it, only the name reveals that this is not
#    the shop.
#
# </details>

# %% [markdown] name="check-the-server-statement" tags=["exercise"]
# ### Exercise: check the server (15 minutes)
#
# Write a client that sends an order over TLS, but only to the real shop. It takes four arguments:
#
# - `connection` is a socket that is already connected to some server, without encryption.
# - `name` is the name of the shop you want to reach, such as `"shop.test"`.
# - `trusted` is the certificate of the authority you trust, as a string.
# - `order` holds the bytes to send.
#
# Send the order once and return the shop's reply as bytes. A single `recv` is enough.
#
# The server may be an impostor that only pretends to be the shop, with a certificate that is forged, is for another
# name, or has expired. In that case, send no data and return `None`. A certificate may list several names, and is
# valid for each of them.
#
# Start from the first client, and create the context inside your function. You need three more facts:
#
# - A new context trusts no authority. Its `load_verify_locations(cadata=…)` method adds one.
# - `wrap_socket` takes the expected name as `server_hostname=…`.
# - `wrap_socket` raises `ssl.SSLCertVerificationError` if it rejects a certificate.

# %% name="check-the-server-exercise" tags=["exercise"] points=5 learned="Only a checked certificate tells a client who is at the other end."
def send_order(connection, name, trusted, order):
    """Returns the reply of the true shop, or None if an impostor answers."""
    ### BEGIN SOLUTION
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.load_verify_locations(cadata=trusted)
    try:
        with context.wrap_socket(connection, server_hostname=name) as secure:
            secure.sendall(order)
            return secure.recv(1024)
    except ssl.SSLCertVerificationError:
        return None
    ### END SOLUTION

# %% [markdown] name="check-the-server-hints" tags=["hints"]
# 1. Look at the two lines that the first client's programmer added, and work out which check each one turns off.
#    Without them, the client rejects even the real shop. What two things does it need to know before it can check a
#    certificate?
# 2. A client context checks the signature, the name and the dates automatically, as long as you leave its checks on.
#    Tell it before the handshake which authority to trust, and have it expect the name that was passed to your
#    function. The handshake happens inside `wrap_socket`, so that is where an impostor triggers the exception. Send and
#    receive only through the new socket that it returns.

# %% name="check-the-server-mutant-only-encrypts" tags=["mutant"] property="Anyone can write a name" catalogue="X1"
def send_order(connection, name, trusted, order):
    """Takes encryption for enough."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname = False
    context.verify_mode = ssl.CERT_NONE
    try:
        with context.wrap_socket(connection, server_hostname=name) as secure:
            secure.sendall(order)
            return secure.recv(1024)
    except ssl.SSLCertVerificationError:
        return None

# %% name="check-the-server-mutant-any-name" tags=["mutant"] property="for many servers" catalogue="X1"
def send_order(connection, name, trusted, order):
    """Takes a genuine certificate for enough."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.load_verify_locations(cadata=trusted)
    context.check_hostname = False
    try:
        with context.wrap_socket(connection, server_hostname=name) as secure:
            secure.sendall(order)
            return secure.recv(1024)
    except ssl.SSLCertVerificationError:
        return None

# %% name="check-the-server-mutant-no-authority" tags=["mutant"] property="hangs up on the true shop"
def send_order(connection, name, trusted, order):
    """Checks, but trusts no authority."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    try:
        with context.wrap_socket(connection, server_hostname=name) as secure:
            secure.sendall(order)
            return secure.recv(1024)
    except ssl.SSLCertVerificationError:
        return None

# %% name="check-the-server-mutant-one-shop" tags=["mutant"] property="wants books"
def send_order(connection, name, trusted, order):
    """Knows only one shop."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.load_verify_locations(cadata=trusted)
    try:
        with context.wrap_socket(connection, server_hostname="shop.test") as secure:
            secure.sendall(order)
            return secure.recv(1024)
    except ssl.SSLCertVerificationError:
        return None

# %% name="check-the-server-mutant-sends-first" tags=["mutant"] property="without encryption"
def send_order(connection, name, trusted, order):
    """Sends before the handshake."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.load_verify_locations(cadata=trusted)
    connection.sendall(order)
    try:
        with context.wrap_socket(connection, server_hostname=name) as secure:
            return secure.recv(1024)
    except ssl.SSLCertVerificationError:
        return None

# %% name="check-the-server-mutant-not-caught" tags=["mutant"] property="refused the certificate"
def send_order(connection, name, trusted, order):
    """Catches another exception."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.load_verify_locations(cadata=trusted)
    try:
        with context.wrap_socket(connection, server_hostname=name) as secure:
            secure.sendall(order)
            return secure.recv(1024)
    except ConnectionError:
        return None

# %% name="check-the-server-check" tags=["check"] points=4 title="The shop gets the order, and no impostor does"
import dslab

dslab.judge_client("check-the-server", send_order)

# %% name="check-the-server-hidden" tags=["hidden"] points=1 title="The same holds for other shops and orders"
import dslab

dslab.judge_client("check-the-server", send_order, seed=5183)

# %% [markdown] name="tls-own-task" tags=["play"]
# ### Your client meets the impostors
#
# This chart runs your function and draws its messages, but not its checks. It begins with a forged certificate, which
# fooled the first client. Does the attacker get the card number this time?
#
# Then choose each server in the *Other end* menu. Which line of your code rejects the expired certificate?

# %% name="tls-own" tags=["play"] fold="Chart: Your client"
show_client(send_order, server="forged certificate")

# %% [markdown] name="tls-own-answer" tags=["play"]
# <details><summary>Answer</summary>
#
# No, because your client rejects the forged certificate before it sends the order.
#
# The expired certificate is rejected by the call to `wrap_socket`, which checks the dates during the handshake. Your
# client would therefore reject even the real shop if its certificate had expired. Firefox rejected its add-ons for the
# same reason.
#
# </details>
#
# ### In practice
#
# The `requests` library performs these checks by default. Its `verify` setting specifies which authorities to trust in
# place of the public ones. Never set it to `False`, which takes you back to the first client. Here, a customer tries
# four servers.

# %% name="tls-at-work" tags=["explain"]
authority, name = Authority(), "127.0.0.1"  # this computer's address serves as the shop's name
servers = {"true shop": authority.issue(name), "forged": Authority().issue(name),
           "another name": authority.issue("evil.test"), "expired": authority.issue(name, expired=True)}

with TemporaryDirectory() as folder, requests.Session() as customer:
    customer.verify = str(authority.save(folder + "/authority.pem"))
    customer.trust_env = False  # ignore this computer's proxy settings
    for kind, identity in servers.items():
        with tls.website(identity) as address:
            try:
                print(kind + ":", customer.post(address, data="pay 10", timeout=10).text)
            except requests.exceptions.SSLError:
                print(kind + ": refused")

# %% [markdown] name="tls-summary" tags=["reflect"]
# ### In short
#
# Encryption without authentication does not stop a man in the middle. A client must check three things in the server's
# certificate: the name, the dates, and whether its signatures lead back to a trusted authority. The server's signature
# on the handshake then binds the session key to that certificate. Provided that the authorities sign only truthful
# certificates, no key is stolen, and the client's clock is accurate, only the named server can read what the client
# sends.

# %% [markdown] name="tls-notes" tags=["notes"]
# ### Notes: what a certificate proves

# %% [markdown] name="tls-notes-model" tags=["notes"]
# #### System model
#
# A client wants to reach shop.test, a name that has always belonged to the shop. It performs a full TLS 1.3 handshake,
# which reuses nothing from earlier connections, and no certificate expires during this handshake. The client and the
# shop follow the protocol and keep the connection's secrets to themselves. The network is controlled by a
# *Dolev–Yao attacker*, who may also own other names and obtain certificates for them.
#
# ![](system.svg)
#
# - **M1.** Each root certificate holds an authority's key. Every authority keeps its private key secret and signs only
#   truthful certificates, in which the key belongs to the name's owner and only authorities are marked as such.
# - **M2.** Until one of the shop's certificates expires, only the shop has that certificate's private key.
# - **M3.** The client's clock is accurate.
#
# We do not prove the cryptography secure. Instead, these notes argue from three guarantees that we take from the
# literature.
#
# - **G1.** Without the private key, nobody can produce a valid signature on a message that was never signed with it.
#   This is the standard requirement for signatures (Goldwasser, Micali and Rivest, 1988).
# - **G2.** Only the two parties that wrote a handshake's hellos can compute its session key (RFC 9846, section 2).
#   Part 5.2 shows how.
# - **G3.** Without the session key, nobody can read the data or make one end accept data that the other did not send
#   (RFC 9846, section 5).
#
# #### Definitions
#
# - *Authentication* means making sure that the other party is who it says it is.
# - *TLS* (Transport Layer Security) is a protocol that authenticates a server and protects a byte stream against
#   eavesdropping and tampering. In its opening *handshake*, the two ends agree on new keys.
# - A *session key* protects the data of one connection. It is *symmetric*: both ends have it, and the same key encrypts
#   and decrypts.
# - A *digital signature* is a number computed from a message and a *private key*, which its owner keeps secret. Anyone
#   can verify the signature with the matching *public key*. Signing does not hide the message.
# - In TLS, a *certificate* is a signed statement that a public key belongs to a name between two given dates.
# - A *certificate authority* checks who owns a name and signs certificates. A *root certificate* is an authority's
#   certificate that a client trusts in advance.
# - A *chain of trust* is a root certificate followed by one or more certificates, each with a valid signature under the
#   key of the one before. All but the last must be marked as belonging to an authority.
# - A *man in the middle* is an attacker who sits between two parties and impersonates each of them to the other.
# - A *Dolev–Yao attacker* can read, drop, repeat and fabricate messages. It can decrypt or sign only with keys that it
#   holds, and it cannot guess a secret.
#
# ![](handshake.svg)
#
# #### How a digital signature works
#
# The signer first computes a short number called the hash of the message. Signing the hash is enough, because at
# realistic sizes nobody can find two messages with the same hash. In a toy version of the RSA scheme, the public key is
# the pair (33, 3) and the private key is 7. If the hash is 5, the signature is $5^7 \bmod 33 = 14$. The receiver
# computes $14^3 \bmod 33 = 5$ and compares the result with its own hash of the message. If an attacker has altered the
# message so that its hash is 6, the numbers differ and the receiver rejects the message.
#
# Anyone who knows that $33 = 3 \cdot 11$ can compute the private key. Real RSA therefore uses a number of 2,048 bits or
# more, which no known method can factor fast enough. It also pads the hash with extra bits before signing. The
# certificates in this part use a different scheme, ECDSA, for the same purpose.

# %% [markdown] name="tls-notes-algorithm" tags=["notes", "algorithm"]
# #### Algorithm: The TLS 1.3 handshake
#
# **State.** The client has its root certificates and the name that its user asked for. The shop has a private key and
# the certificates that lead to its public key. Both keep the handshake messages exchanged so far and, later, the
# session key.
#
# **Messages.** The hellos are `ClientHello` and `ServerHello`. They are followed by `Certificate`, `CertificateVerify`
# and `Finished`, all encrypted. `Finished` contains a check value computed from the session key and all earlier
# messages.
#
# **The client connects.**
#
# - **R1.** Send a fresh, random `ClientHello`.
#
# **The shop receives `ClientHello`.**
#
# - **R2.** Reply with a fresh, random `ServerHello` and compute the session key.
# - **R3.** Send `Certificate`. Sign the handshake so far, including both hellos, and send the signature as
#   `CertificateVerify`. Use the private key for nothing else. Send `Finished`.
#
# **The client receives these messages and computes the session key.**
#
# - **R4.** Hang up unless the server's certificate ends a chain of trust.
# - **R5.** Hang up unless that certificate is for the name that the user asked for.
# - **R6.** Hang up unless your clock is between the two dates of each certificate.
# - **R7.** Hang up unless the signature matches the certificate's public key and the handshake as you saw it.
# - **R8.** Hang up if `Finished` is wrong. Otherwise send your own. Only then send and accept data, under the session
#   key.
#
# **The shop receives `Finished`.**
#
# - **R9.** Hang up if it is wrong. Otherwise send and accept data, under the session key.
#
# **Departures.** RFC 9846, section 2, derives separate keys for each direction, and for the handshake and the data, but
# we call them all the session key. We omit algorithm negotiation, `EncryptedExtensions` and client certificates. The
# details of R4 to R6 are specified in other standards. A real server may send data before the client's `Finished`.

# %% [markdown] name="tls-problem-four" tags=["problem"]
# **Problem 1 (4 marks).** On day 100, a client wants to reach shop.test. It trusts only the authority R and performs
# all the checks. An attacker answers in the shop's place. For each of the following attempts, say what stops it, if
# anything.
#
# 1. It presents a certificate for shop.test, valid for days 90 to 120 and signed by its own authority, which it also
#    calls R.
# 2. It presents its genuine certificate from R for shop.test.evil.test, valid for days 90 to 120.
# 3. It presents a copy of the shop's current certificate, for which it has no key.
# 4. It presents the shop's old certificate for days 30 to 60, whose key it has, after setting the client's clock to
#    day 50.
#
# <details><summary>Solution and marks</summary>
#
# - The first has no chain of trust (R4). The client verifies the signature with R's key, so using the same name does
#   not help. **(1)**
# - The second is for a different name (R5). **(1)**
# - The third certificate passes, but the attacker cannot sign a handshake containing a hello of its own
#   (R7). **(1)**
# - Nothing stops the fourth, because R6 relies on an accurate clock (M3). **(1)**
#
# </details>

# %% name="tls-problem-four-key" tags=["key"]
from dslab.problems import Choice, Problem


def stopped_by(attempt, right, **aimed):
    questions = {"R4": "Whose private key has signed this certificate?",
                 "R5": "Which name is in this certificate?",
                 "R6": "What does the client's clock show, and what are the certificate's dates?",
                 "R7": "Does the attacker have the private key of this certificate?"} | aimed
    return Choice(f"attempt {attempt}", right, {rule: text for rule, text in questions.items() if rule != right})


Problem(
    intro="Give the rule that stops each attempt, if there is one.",
    first=stopped_by(1, "R4", nothing="Does the client recognise an authority by its name or by its key?"),
    second=stopped_by(2, "R5", nothing="Who owns shop.test.evil.test, and what did the user ask for?"),
    third=stopped_by(3, "R7", nothing="What must the server send after its certificate?"),
    fourth=stopped_by(4, "nothing"),
)

# %% [markdown] name="tls-notes-assumptions" tags=["notes"]
# #### Why the client performs each check
#
# Anyone can write a certificate for shop.test, so the client requires a chain of trust (R4). Because the attacker can
# obtain a genuine certificate for its own name, evil.test, the client also compares the name (R5). Finally, it checks
# the dates (R6), since the attacker may have found the key of an old certificate.
#
# These three checks are not enough, because certificates are public and the attacker can present a copy of the shop's.
# The server must therefore sign the handshake to prove that it holds the private key (R7). A recorded signature is of
# no use to the attacker, since it does not cover this client's fresh hello.
#
# #### The theorem
#
# **Theorem 5.1.1 (Server authentication).** Under M1 to M3 and R1 to R9, suppose that the client completes a handshake
# for shop.test. Then only the shop can read the client's data, and all data that the client accepts comes from the
# shop.
#
# **Argument.** We follow the signatures from the root to the handshake. The certificates bind the name to a public key,
# and the last signature binds that key to this connection.
#
# 1. The client has not hung up, so the server's certificate ends a chain of trust (R4).
# 2. By induction along the chain, an authority has signed the server's certificate. The root certificate holds an
#    authority's key (M1). Only that authority can have signed the next certificate, because nobody else has its private
#    key (G1, M1). Unless this next certificate is the last, it is marked as an authority's. Since only authorities
#    receive this mark (M1), that certificate also holds an authority's key, and the argument repeats.
# 3. The server's certificate names shop.test, because the client has compared the name (R5).
# 4. By steps 2 and 3, an authority has certified this public key for shop.test. Authorities sign only truthful
#    certificates (M1), so the key is the shop's.
# 5. The certificate has not expired, because the client has checked its dates (R6) against an accurate clock (M3).
# 6. By steps 4 and 5, only the shop has had the private key so far (M2).
# 7. The client has verified a signature on both hellos with this public key (R7). Signing requires the private key
#    (G1), so by step 6 the shop produced this signature.
# 8. The shop signs only its own handshakes (R3), so it wrote the server's hello, in response to this client's fresh
#    hello (R1, R2). Only the authors of the hellos, namely the client and the shop, have the session key (G2).
# 9. All data is sent under the session key (R8, R9), so nobody else can read it or add to it (G3). ∎
#
# ![](chain.svg)

# %% [markdown] name="tls-problem-marks" tags=["problem"]
# **Problem 2 (5 marks).** A team writes its own chain validation. It checks that the first certificate is a root and
# that each later one is signed with the preceding key. It also checks all dates and the name in the last certificate.
# All authorities are honest, and no key is stolen. Show how the owner of evil.test can read orders meant for shop.test.
# Which step fails first, and what is the fix?
#
# <details><summary>Solution and marks</summary>
#
# - The attacker obtains a genuine certificate for evil.test. **(1)**
# - With that certificate's private key, it signs a certificate that binds shop.test to a key of its own. **(1)**
# - It sends both. All the signatures, the dates and the final name pass, and it can sign the handshake. **(1)**
# - Step 1 fails: the list is not a chain of trust, because the certificate for evil.test is not an authority's. **(1)**
# - The team must check that every certificate but the last is marked as an authority's. **(1)**
#
# </details>

# %% name="tls-problem-marks-key" tags=["key"]
from dslab.problems import Choice, Problem, Value

Problem(
    signer=Choice("whose private key signs the certificate for shop.test that the attacker sends", "evil.test",
                  {"the root": "Would an honest authority certify the attacker's key for that name?",
                   "shop.test": "Has any key been stolen?"}),
    step=Value("the number of the first step that fails", 1, "What does each step claim about the certificates?",
               [(2, "Step 2 starts from a chain of trust. Do the attacker's certificates meet that definition?"),
                (4, "Step 4 rests on earlier steps. Do they all hold for the attacker's certificates?")]),
    fix=Choice("the check that stops the attack", "All certificates but the last are marked as an authority's.",
               {"The last certificate is marked as an authority's.":
                    "Would the real shop's certificate pass this check?",
                "None of the certificates has been revoked by its issuer.":
                    "Does anybody have a reason to revoke the certificate for evil.test?",
                "The server has the private key that belongs to the last certificate.":
                    "Who chose the key in the attacker's last certificate?"}),
)

# %% [markdown] name="tls-notes-without" tags=["notes"]
# #### Drop an assumption
#
# In each row, the attacker reads the card number. The first client skips all three checks, but the forged certificate
# would fail only the chain check (R4). In rows M1 and M2, all three checks pass, because a trusted authority really has
# signed a current certificate for shop.test. For row R5, also set *The attacker* to "uses its own certificate".
#
# | without | where | what happens | first false line |
# |---|---|---|---|
# | M1 | The cell in these notes | The authority certifies the attacker's key for shop.test. | step 4 |
# | M2 | The cell in these notes | The attacker has stolen the shop's current key. | step 6 |
# | R4 | "An attacker in the network": the first client | The attacker's forged certificate passes. | step 1 |
# | R5 | "Get the card number": *Check the name* off | The certificate for evil.test passes. | step 3 |
# | R6 | The cell in these notes | The attacker has found the key of an expired certificate. | step 5 |

# %% name="tls-notes-without-key" tags=["key"]
from dslab.problems import FalseLine, Line

FalseLine(
    "M1",
    "Without M1, a trusted authority is tricked into issuing the attacker a certificate for shop.test. The attacker "
    "presents it, and reads the card number.",
    Line("step 2", "An authority has signed the server's certificate.", "unjustified",
         "The step cites M1, but a real authority did sign this certificate."),
    Line("step 3", "The server's certificate names shop.test.", "true",
         "The client has compared the name, and it is the right one."),
    Line("step 4", "The public key in that certificate is the shop's.", "first",
         "The certificate is genuine but not truthful: the key is the attacker's. The cell below plays this run."),
    Line("step 7", "The shop produced the signature on the handshake.", "later",
         "The attacker produced it, but to see why it could, ask whose key the client used to verify it."),
)

# %% [markdown] name="tls-without-task" tags=["notes"]
# In the next cell, the attacker answers in the shop's place, once with each key and certificate that it holds. The cell
# drops R6, M1 and M2 in turn, and ends with a run in which all assumptions hold. Without M1, the attacker's own
# certificate names shop.test. Run the cell and compare the four results.

# %% name="tls-without" tags=["notes"]
def impersonate(dropped):
    authority = Authority()
    shop = authority.issue("shop.test")
    attacker_has = {"an expired certificate": authority.issue("shop.test", expired=True),
                    "its own certificate": authority.issue("shop.test" if dropped == "M1" else "evil.test")}
    if dropped == "M2":
        attacker_has["the shop's key"] = shop

    for what, identity in attacker_has.items():
        settings = authority.client_context()
        if dropped == "R6":
            settings.verify_flags |= 0x200000  # OpenSSL's flag NO_CHECK_TIME
        client, attacker = End(settings, "shop.test"), End(identity.server_context())  # real TLS, without sockets
        shake_hands(client, attacker)
        if client.established:
            attacker.take(client.encrypt(b"card 4929 3100"))
        print(f"With {what}, the attacker reads {attacker.received.decode() or 'nothing'}.")


without = "R6", "M1", "M2", None
for row in without:
    print(f"Without {row}:" if row else "With everything kept:")
    impersonate(row)

# %% [markdown] name="tls-notes-limits" tags=["notes"]
# #### What the theorem does not say
#
# The shop gets no proof of who the client is, because only the shop presents a certificate and signs. The client learns
# only that it is talking to the owner of a name, who may be dishonest. A user who asks for a similar name gets a secure
# connection to the wrong shop.
#
# The attacker can still block the connection, since it can drop any message. It also sees the addresses, the size and
# timing of messages, and usually the server's name. Many shops let a load balancer decrypt the connection, in which
# case the theorem says nothing about the path from the load balancer to the servers behind it.
#
# #### In real systems
#
# Our chains consist of two certificates. On the web, there is usually an intermediate authority between them, so that
# the root's private key can be kept offline.
#
# ![](trust.svg)
#
# A browser trusts many authorities and normally accepts a certificate for any name from any of them, so a single
# authority that signs a false certificate violates M1. In 2011, intruders made the authority DigiNotar sign a
# certificate for google.com, which was used against users in Iran. Under Certificate Transparency, certificates are now
# recorded in public logs, where a name's owner can spot false ones.
#
# If a key is stolen, the authority can revoke the certificate, that is, declare it invalid. However, many clients never
# check whether a certificate has been revoked. Certificates are therefore given short lifetimes, since even these
# clients reject one that has expired.

# %% [markdown] name="tls-problem-pinning" tags=["problem"]
# #### More problems
#
# **Problem 3 (5 marks).** The shop's own app has the shop's public key built in. It accepts a certificate if and only
# if the certificate contains this key, ignoring the certificate's signature, name and dates. Which of M1 to M3 and R4
# to R6 does the theorem still need, and in what form? Give the argument. What must the shop do if its key is stolen?
#
# <details><summary>Solution and marks</summary>
#
# - M1, M3 and R4 to R6 are not needed, provided that the app reached the user with the right key. **(1)**
# - M2 must hold for as long as the app is in use, since no expiry date limits it. **(1)**
# - The key comparison establishes step 4, and the stronger M2 establishes step 6. **(1)**
# - Steps 7 to 9 use only step 6, the other rules and the guarantees, so they still hold. **(1)**
# - The shop must replace the key in every installed app, since an old app trusts the thief forever. **(1)**
#
# </details>

# %% [markdown] name="tls-problem-pseudocode" tags=["problem"]
# **Problem 4 (4 marks).** Write pseudocode for `accept(chain, roots, name, now)`, which performs checks R4 to R6.
# `chain` is a list of certificates, starting with the supposed root, and each has the fields `name`, `key`, `start`,
# `end` and `is_authority`. `signed(c, key)` verifies the signature on certificate `c`. May the client send data as soon
# as your function returns true?
#
# <details><summary>Solution and marks</summary>
#
# ```text
# if chain has fewer than two certificates, or its first is not in roots: return false
# for each certificate c after the first, with p just before it:
#     if not p.is_authority or not signed(c, p.key): return false
# for each c in chain:
#     if now < c.start or now > c.end: return false
# return whether the last certificate's name equals name
# ```
#
# - The first certificate must match a stored root exactly, including its key, and at least one more must
#   follow. **(1)**
# - Each signature is verified with the preceding key, whose certificate must be an authority's. **(1)**
# - All dates are checked, and the final name is compared in full. **(1)**
# - No. Anyone can copy a chain, so the client must still check the handshake (R7, R8). **(1)**
#
# </details>

# %% [markdown] name="tls-problem-challenge" tags=["problem", "solution"]
# **Problem 5 (7 marks): A payment protocol.** In a payment protocol, a terminal and a bank first agree on a new key.
# Eavesdropping does not reveal that key, but neither party yet knows who the other is. Under this key, the terminal
# sends a fresh random number. The bank answers any caller with its certificate and its signature on that number. The
# terminal fully checks the certificate, verifies the signature, and sends a card number. Authorities are honest, and no
# private key is stolen.
#
# (a) Define a man in the middle.
#
# (b) Show how an attacker who controls the network can obtain the card number.
#
# (c) Why does the random number not help?
#
# (d) Change what is signed, and show that your attack then fails.
#
# <details><summary>Solution and marks</summary>
#
# - (a) It is an attacker positioned between two parties, posing to each one as the other. **(1)**
# - (b) The attacker agrees on one key with the terminal and on another with the bank. **(1)**
# - (b) It decrypts the terminal's number and sends it to the bank as its own. **(1)**
# - (b) It relays the certificate and signature back. Both pass, so the terminal sends the card number under the
#   attacker's key. **(1)**
# - (c) The number shows that the bank's signature is fresh, but not which connection it was made for. **(1)**
# - (d) Have the bank also sign the messages used to agree on the key. The terminal compares these messages with its
#   own. **(1)**
# - (d) The two connections have different messages, so the bank's signature does not match, and the attacker cannot
#   produce another. If it forwards those messages unchanged, it does not learn the key. **(1)**
#
# Any signature that is bound to this connection, together with its argument, earns both rows of (d). The bank may sign
# both key shares, or a hash of the agreed key provided that neither side alone can choose that key. An answer that
# omits this condition does not lose a row. Adding only a name, a timestamp or another random number earns neither row.
#
# </details>

# %% [markdown] name="tls-next" tags=["reading"]
# ### Reading
#
# - At one time, Python's own HTTP clients checked neither the authority nor the name.
#   [PEP 476](https://peps.python.org/pep-0476/) (2014) explains why this was changed.
# - [RFC 9846](https://www.rfc-editor.org/rfc/rfc9846), section 2, describes the handshake. It replaces RFC 8446, which
#   first defined TLS 1.3.

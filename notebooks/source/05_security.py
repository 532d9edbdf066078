# %% [markdown] name="security-title"
# # Security
#
# So far, faults were accidents. Now somebody reads, repeats and changes messages on purpose. In each part, you will
# take one check away and watch an attack succeed. Then you will write the check. Every server and every attacker runs
# on your own computer.
#
# 1. [Who is at the other end?](#other-end): a client makes sure that it talks to the right shop.
# 2. [Yesterday's recording](#recording): a server protects old connections from a later theft.
# 3. [A token that anyone can read](#tokens): a bank finds out who sends a request.
# 4. [A key for the photos only](#oauth): a print shop fetches your photos without your password.
# 5. [A stolen code](#stolen-code): you complete the shop's login, and it withstands attacks in a real browser.

# %% name="security-progress" tags=["explain"]
from dslab import progress

progress("05-security")

# %% [markdown] name="tls-why" tags=["why"]
# <a id="other-end"></a>
# ## Who is at the other end?
#
# Firefox runs an add-on only after checking that Mozilla has approved it. The check uses a digital document with an end
# date. On 3 May 2019 that document expired, and [almost all add-ons
# stopped](https://wiki.mozilla.org/Add-ons/Expired-Certificate-Technical-Report). Mozilla's server team had believed
# that the browser did not check the date.
#
# Online shops have such documents, too. In this part you will write a client that checks them.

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
# Your browser encrypts its connection to a shop with a protocol called *TLS*. For this, the shop needs two keys: a
# private key, which it keeps secret, and a public key.
#
# With the private key, the shop can sign a message: it computes a number from it, called a *digital signature*.
# Anyone can check that number with the public key.
#
# Clients get the public key in a document called a *certificate*. It also holds the shop's name and the dates between
# which it is valid.
#
# Python's module for TLS is `ssl`. A context holds the settings, and its method `wrap_socket` returns a new socket that
# uses TLS. This server loads its private key and its certificate from the file `keystore`. The comments show the same
# steps in pseudocode, with Java's names. You may skip them.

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
# Here is our first client. Its programmer got errors about the certificate, and added two lines to make them go away.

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
# A certificate is signed, too. A *certificate authority* is an organisation that checks who owns a name, and then signs
# a certificate for it. Below, `Authority()` makes one for this notebook. Then the server and the client run.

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
# A TLS 1.3 connection begins with a *handshake*, in which both ends say hello and compute a new secret key. The server
# also sends its certificate. Anyone can copy that, so the server signs the handshake to show that it has the private
# key.
#
# Now the first client pays at shop.test, and an attacker controls the Wi-Fi between them.
#
# Read the chart from top to bottom. A padlock marks an encrypted message and names its key, such as k1. An eye marks a
# message that the attacker can read. In the table, filled dots show who can read what. Answer the question to see the
# run.

# %% name="tls-predict" tags=["predict"]
show_unchecked(predict=Prediction(**tls.questions.ENCRYPTED))

# %% [markdown] name="tls-explain" tags=["explain"]
# <details><summary>After you answer: what happened?</summary>
#
# The attacker forged a certificate: it put the shop's name beside its own public key, and signed this itself. The two
# added lines turn off the client's checks, so the client computed k1 with the attacker.
#
# The attacker read the order and passed it on over a second connection, with the key k2. Such an attacker is a
# *man in the middle*.
#
# </details>

# %% [markdown] name="tls-break-task" tags=["play"]
# ### Get the card number
#
# The next client trusts one authority, and checks that it has signed the certificate. It also checks the dates and the
# name. Checking who is at the other end is called *authentication*. The attacker owns evil.test, and has a genuine
# certificate for that name from the same authority.
#
# A tick marks a check that passes, a black cross a refusal, and a red disc marks a missing check. ×2 marks a copy.
#
# 1. Try each entry of the menu *The attacker*. What stops each attack?
# 2. Turn off *Check the name*. Which attack works now?

# %% name="tls-break" tags=["play"]
show_handshake()

# %% [markdown] name="tls-break-answer" tags=["play"]
# <details><summary>What happened?</summary>
#
# 1. Without k1, the attacker can read the server's name, but not the order. The shop refuses a repeated or altered
#    order. The client refuses both of the attacker's certificates.
# 2. The attacker *uses its own certificate*. The authority has signed it, so only the name shows that this is not the
#    shop.
#
# </details>

# %% [markdown] name="check-the-server-statement" tags=["exercise"]
# ### Exercise: check the server (15 minutes)
#
# Write a client that sends an order over TLS, but only to the true shop. It gets four arguments:
#
# - `connection` is a socket that is already connected to some server, without encryption.
# - `name` is the name of the shop that you want, such as `"shop.test"`.
# - `trusted` is the certificate of the authority that you trust, as text.
# - `order` holds the bytes to send.
#
# Send the order once, and return the shop's reply as bytes. One `recv` is enough.
#
# The server may be an impostor, which only pretends to be the shop. Its certificate is forged, is for another name, or
# has expired. In that case, send no data and return `None`.
#
# Start from the first client, and make the context inside your function. You need three more facts:
#
# - A new context trusts no authority. Its method `load_verify_locations(cadata=…)` adds one.
# - `wrap_socket` takes the name that you expect as `server_hostname=…`.
# - `wrap_socket` raises `ssl.SSLCertVerificationError` if it refuses a certificate.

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
# 1. Look at the two lines that the first client's programmer added, and ask which check each of them turns off.
#    Without them, the client refuses even the true shop. Which two things does it need to know before it can check a
#    certificate?
# 2. A context for a client checks the signature, the name and the dates by itself, if you leave its checks on. Tell
#    it which authority to trust before the handshake, and expect the name that your function was given. The handshake
#    happens inside `wrap_socket`, so that is where an impostor causes the exception. Send and receive only through
#    the new socket that it returns.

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
# This chart runs your function, and draws its messages but not its checks. Choose each server in the menu *Other end*.
# Which line of your code refuses the expired certificate?

# %% name="tls-own" tags=["play"]
show_client(send_order)

# %% [markdown] name="tls-own-answer" tags=["play"]
# <details><summary>Answer</summary>
#
# The line with `wrap_socket`, which checks the dates during the handshake. So your client would also refuse the true
# shop if its certificate had expired. Firefox refused its add-ons for the same reason.
#
# </details>
#
# ### At work
#
# The library `requests` makes these checks by default. Its setting `verify` names the authorities to trust, in place of
# the public ones. Never set it to `False`: that gives you the first client again. Here, a customer tries four servers.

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
# certificate: the name, the dates, and that its signatures lead back to a trusted authority. The server's signature of
# the handshake then ties the connection's key to that certificate. Suppose that the authorities sign only true
# certificates, that no key is stolen, and that the client's clock is right. Then only the named server can read what
# the client sends.

# %% [markdown] name="tls-notes" tags=["notes"]
# ### Notes: what a certificate proves

# %% [markdown] name="tls-notes-model" tags=["notes"]
# #### System model
#
# A client wants to reach shop.test, a name that has always belonged to the shop. It makes a full TLS 1.3 handshake,
# which reuses nothing from earlier connections. No certificate expires during this handshake. The client and the shop
# follow the protocol, and keep the connection's secrets to themselves. The network belongs to a *Dolev–Yao attacker*,
# who may also own other names and get certificates for them.
#
# We do not prove the cryptography. These notes give an argument from three guarantees, which we take from others.
#
# - **G1.** Without the private key, nobody can make a valid signature of a message that was never signed with it. This
#   is the standard demand on signatures (Goldwasser, Micali and Rivest, 1988).
# - **G2.** Before it sends data, the client checks a signature of both hellos with the certificate's public key (RFC
#   8446, section 4.4.3). Each hello is new, and only the two who wrote them can compute the connection's key. Part 5.2
#   shows how.
# - **G3.** Without the connection's key, nobody can read the data, or make an end accept data that the other did not
#   send (RFC 8446, section 5).
#
# #### Definitions
#
# - *Authentication* means making sure that the other party is who it says it is.
# - *TLS* (Transport Layer Security) is a protocol that authenticates a server, and protects a byte stream against
#   reading and changing. In its opening *handshake*, both ends agree on new keys.
# - A *digital signature* is a number computed from a message and a *private key*, which its owner keeps secret. Anyone
#   can check it with the matching *public key*. It does not hide the message.
# - In TLS, a *certificate* is a signed statement that a public key belongs to a name, between two dates.
# - A *certificate authority* checks who owns a name, and signs certificates. A *root certificate* is an authority's
#   certificate that a client trusts in advance.
# - A *chain of trust* is a root certificate followed by one or more certificates. Each of these has a valid signature
#   under the key of the one before. All but the last must be marked as an authority's.
# - A *man in the middle* is an attacker between two parties, who pretends to each that it is the other.
# - A *Dolev–Yao attacker* can read, drop, repeat and invent messages. It can decrypt or sign only with keys that it
#   has, and it can't guess a secret.
#
# #### How a digital signature works
#
# The signer first computes a hash of the message, which is a short number. At real sizes, nobody can find two messages
# with the same hash. In a tiny version of the method RSA, the public key is the pair (33, 3), and the private key is 7.
# If the hash is 5, the signature is $5^7 \bmod 33 = 14$. The receiver computes $14^3 \bmod 33 = 5$, and compares this
# with its own hash of the message.
#
# Anyone who knows that $33 = 3 \cdot 11$ can compute the private key. Real RSA therefore uses a number of 2,048 bits or
# more, and it adds further bits to the hash. This part's certificates use another method, ECDSA, for the same purpose.

# %% [markdown] name="tls-notes-assumptions" tags=["notes"]
# #### Assumptions
#
# - **A1.** The client accepts a certificate only at the end of a chain of trust.
# - **A2.** It accepts a certificate only for the name that its user asked for.
# - **A3.** It accepts a certificate only between its two dates, by a correct clock.
# - **A4.** Each root certificate holds an authority's key. Every authority keeps its private key secret, and signs only
#   true certificates. In these, the key belongs to the name's owner, and only authorities are marked as such.
# - **A5.** Until a certificate of the shop expires, only the shop has its private key. The shop uses it only to sign
#   handshakes in which it wrote the server's hello.
#
# #### The theorem
#
# **Theorem (Server authentication).** Under A1 to A5, suppose that the client completes a handshake for shop.test. Then
# only the shop can read the client's data, and all data that the client accepts comes from the shop.
#
# **Argument.** We follow the signatures from the root to the handshake. The certificates tie the name to a public key,
# and the last signature ties that key to this connection.
#
# 1. The certificate that the client has accepted ends a chain of trust (A1).
# 2. An authority has signed it, by induction along the chain. The first key is an authority's (A4). Only that authority
#    can have signed the next certificate (G1, A4). If this is not the last, it is marked as an authority's, so its key
#    is again an authority's (A4).
# 3. The certificate names shop.test (A2).
# 4. By steps 2 and 3, its public key is the shop's (A4).
# 5. The certificate has not expired (A3).
# 6. By steps 4 and 5, only the shop has had the private key so far (A5).
# 7. The client has checked a signature of both hellos with this public key (G2). By step 6, the shop made it (G1).
# 8. So the shop wrote the server's hello, in answer to this client's hello (A5). Only these two have the connection's
#    key (G2).
# 9. Nobody else can then read the data, or add to it (G3). ∎

# %% [markdown] name="tls-notes-without" tags=["notes"]
# #### Drop an assumption
#
# In each row, the attacker reads the card number. The first client skips all three checks, but the forged certificate
# would fail only that of A1. In the last two rows, all three checks are made, and pass. For the row A2, also set *The
# attacker* to "uses its own certificate".
#
# | without | where | what happens | first false line |
# |---|---|---|---|
# | A1 | "An attacker in the network": the first client | The attacker's forged certificate passes. | step 1 |
# | A2 | "Get the card number": *Check the name* off | The certificate for evil.test passes. | step 3 |
# | A3 | The cell of these notes: `"A3"` | The attacker has found the key of an expired certificate. | step 5 |
# | A4 | The same cell: `"A4"` | The authority certifies the attacker's key for shop.test. | step 4 |
# | A5 | The same cell: `"A5"` | The attacker has stolen the shop's present key. | step 6 |

# %% [markdown] name="tls-without-task" tags=["notes"]
# In the next cell, the attacker answers in the shop's place, once with each key and certificate that it has. Run it
# with `"A3"`, `"A4"` and `"A5"` in the first line. With `"A4"`, the attacker's own certificate names shop.test. Then
# set `without = None` to keep all assumptions.

# %% name="tls-without" tags=["notes"]
without = "A3"  # or "A4", "A5" or None

authority = Authority()
shop = authority.issue("shop.test")
attacker_has = {"an expired certificate": authority.issue("shop.test", expired=True),
                "its own certificate": authority.issue("shop.test" if without == "A4" else "evil.test")}
if without == "A5":
    attacker_has["the shop's key"] = shop

for what, identity in attacker_has.items():
    settings = authority.client_context()
    if without == "A3":
        settings.verify_flags |= 0x200000  # OpenSSL's flag NO_CHECK_TIME
    client, attacker = End(settings, "shop.test"), End(identity.server_context())  # real TLS, without sockets
    shake_hands(client, attacker)
    if client.established:
        attacker.take(client.encrypt(b"card 4929 3100"))
    print(f"With {what}, the attacker reads {attacker.received.decode() or 'nothing'}.")

# %% [markdown] name="tls-notes-limits" tags=["notes"]
# #### What the theorem does not say
#
# The shop gets no proof of who the client is. The client learns only that it talks to the owner of a name, who may
# be a cheat. A user who asks for a similar name gets a secure connection to the wrong shop.
#
# The attacker can still block the connection. It sees the addresses, the sizes and times of messages, and usually the
# server's name. Protection ends where TLS ends, which is often at a load balancer.
#
# #### In real systems
#
# Our chains have two certificates. On the web, there is usually an intermediate authority between them, so that the
# root's private key can stay offline.
#
# A browser trusts many authorities, and A4 must hold for all of them. In 2011, intruders made the authority DigiNotar
# sign a certificate for google.com, which was used against users in Iran. With Certificate Transparency, certificates
# now go into public logs, where a name's owner can find false ones.
#
# After a theft, an authority can revoke a certificate, which declares it invalid. But many clients never ask about
# that. Short lifetimes limit how long a stolen key is useful.

# %% [markdown] name="tls-problem-four" tags=["problem"]
# #### Problems
#
# **Problem 1 (4 marks).** On day 100, a client wants shop.test. It trusts only the authority R, and makes all checks.
# An attacker answers in the shop's place. For each of these attempts, say what stops it, if anything does.
#
# 1. It shows a certificate for shop.test, for days 90 to 120. Its own authority, which it also calls R, has signed it.
# 2. It shows its true certificate from R for shop.test.evil.test, for days 90 to 120.
# 3. It shows a copy of the shop's present certificate, and has no key for it.
# 4. It shows the shop's old certificate for days 30 to 60, and has that key. It has set the client's clock to day 50.
#
# <details><summary>Solution and marks</summary>
#
# - The first has no chain of trust. The client checks the signature with R's key, so the equal name does not help.
#   **(1)**
# - The second is for another name. **(1)**
# - The third certificate passes, but the attacker can't sign a handshake with a hello of its own. **(1)**
# - Nothing stops the fourth, because A3 needs a correct clock. **(1)**
#
# </details>

# %% [markdown] name="tls-problem-pinning" tags=["problem"]
# **Problem 2 (5 marks).** The shop's own app has the shop's public key built in. It accepts a certificate if and only
# if the certificate contains this key. It ignores the certificate's signature, name and dates. Which of A1 to A5 does
# the theorem still need, and in what form? Give the argument. What must the shop do after a theft of its key?
#
# <details><summary>Solution and marks</summary>
#
# - A1 to A4 are not needed, if the app reached the user with the right key. **(1)**
# - A5 must hold for as long as the app is used, since no date ends it. **(1)**
# - The comparison gives step 4, and the stronger A5 gives step 6. **(1)**
# - Steps 7 to 9 use only step 6, A5 and the guarantees, so they still hold. **(1)**
# - It must replace the key in every installed app. An old app trusts the thief for ever. **(1)**
#
# </details>

# %% [markdown] name="tls-problem-marks" tags=["problem"]
# **Problem 3 (5 marks).** A team writes its own check of chains. It checks that the first certificate is a root, and
# that each further one is signed with the key before it. It checks all dates, and the name in the last certificate.
# All authorities are honest, and no key is stolen. Show how the owner of evil.test can read orders for shop.test. Which
# step fails first, and what is the repair?
#
# <details><summary>Solution and marks</summary>
#
# - The attacker gets a true certificate for evil.test. **(1)**
# - With that certificate's private key, it signs a certificate for shop.test and a key of its own. **(1)**
# - It sends both. All signatures, the dates and the last name pass, and it can sign the handshake. **(1)**
# - Step 1 fails: the list is no chain of trust, because the certificate for evil.test is not an authority's. **(1)**
# - The team must check that all certificates but the last are marked as an authority's. **(1)**
#
# </details>

# %% [markdown] name="tls-problem-challenge" tags=["problem", "solution"]
# **Problem 4 (7 marks).** Define a man in the middle. In a payment protocol, a terminal and a bank first agree on a new
# key. Listening does not reveal that key, but neither knows yet who the other is. Under this key, the terminal sends a
# new random number. The bank answers any caller with its certificate and its signature of that number. The terminal
# checks the certificate fully, checks the signature, and sends a card number. Authorities are honest, and no private
# key is stolen. Show how an attacker who controls the network gets the card number. Why does the random number not
# help? Change what is signed, and show that your attack then fails.
#
# <details><summary>Solution and marks</summary>
#
# - It is an attacker between two parties, who pretends to each that it is the other. **(1)**
# - The attacker agrees on one key with the terminal, and on another with the bank. **(1)**
# - It decrypts the terminal's number, and sends it to the bank as its own. **(1)**
# - It passes certificate and signature back. Both pass, so the terminal sends the card number under the attacker's key.
#   **(1)**
# - The number shows that the bank has signed just now, but not in which connection. **(1)**
# - Let the bank also sign the messages by which the key was agreed. The terminal compares them with its own. **(1)**
# - The two connections have different messages, so the bank's signature does not fit, and the attacker can't make
#   another. If it passes those messages on unchanged, it does not learn the key. **(1)**
#
# </details>

# %% [markdown] name="tls-next" tags=["reading"]
# ### Reading
#
# - Python's own HTTP clients once checked neither the authority nor the name.
#   [PEP 476](https://peps.python.org/pep-0476/) (2014) explains why that was changed.
# - [RFC 8446](https://www.rfc-editor.org/rfc/rfc8446), section 2, describes the handshake.

# %% [markdown] name="recording-why" tags=["why"]
# <a id="recording"></a>
# ## Yesterday's recording
#
# In April 2014, the Heartbleed bug in the library OpenSSL let strangers read a server's memory. The company Cloudflare
# invited the public to attack a test server. [After nine
# hours](https://blog.cloudflare.com/the-heartbleed-aftermath-all-cloudflare-certificates-revoked-and-reissued/),
# somebody had its private key.
#
# An attacker can record encrypted connections and wait for such a day. In this part you will decrypt a recorded payment
# with a stolen key. Then you will change the server so that a stolen key opens no new recording.

# %% name="recording-setup"
import ssl

from dslab import Prediction, show_note, show_source
from dslab.lessons import forward_secrecy as recordings

# %% [markdown] name="recording-predict-task" tags=["predict"]
# ### An attacker without a key
#
# Ann pays for order 7 over TLS 1.3. Her browser checks the certificate, and retries if a connection breaks. The shop
# charges her card for each payment that it reads.
#
# An attacker records every byte and can send it again. This is called a *replay*, and the chart marks it with ×2. A
# padlock with k1 means that a message is encrypted with k1, the key of this connection. An eye means that the attacker
# can read it.
#
# Answer the question in the chart. It then offers settings for two more runs.
#
# 1. Set *Replay* to "everything", which includes the handshake. How often does Ann pay?
# 2. Turn on *Check orders*. How often does she pay now?

# %% name="recording-predict" tags=["predict"]
recordings.show_payment(predict=Prediction(**recordings.questions.TWICE))

# %% [markdown] name="recording-predict-answer" tags=["play"]
# <details><summary>What happened?</summary>
#
# 1. She still pays twice. The replayed handshake opens a new connection, which gets a new key. So TLS refuses this
#    replay too. But it delivers the browser's retry.
# 2. She pays once. The shop remembers that order 7 is paid, which makes the payment idempotent.
#
# </details>
#
# Ann pays after the handshake. TLS 1.3 also lets a returning client send data with its hello. Such *0-RTT* data can be
# replayed in another connection.

# %% [markdown] name="recording-steal-task" tags=["play"]
# ### Steal the key
#
# In the handshake, the browser and the shop agree on a secret, and compute k1 from it. This step is called the *key
# exchange*. TLS 1.2 has several methods for it, such as RSA and ECDHE.
#
# The next cell records a TLS connection on your computer. Then it tries to decrypt the recording with the private key
# of the shop's certificate. Run it three times: with `"TLS 1.3"`, `"TLS 1.2 with ECDHE"` and `"TLS 1.2 with RSA"`. Can
# you get Ann's card number?

# %% name="recording-steal" tags=["play"]
recording = recordings.record_payment("TLS 1.3")  # yesterday
key = recordings.steal_key()                      # today
print(recording.open_with(key))

# %% [markdown] name="recording-chart-task" tags=["play"]
# The next chart shows the three handshakes. A message marked "shop key" is encrypted with the shop's public key. Only
# its private key opens it. In two handshakes, each side picks a private number and sends a value computed from it, its
# "share". A filled dot in the table shows who can read what.
#
# Turn on *Steal the key*, and try each *Connection*. When does the secret cross the network?

# %% name="recording-chart" tags=["play"]
recordings.show_recording()

# %% [markdown] name="recording-explain" tags=["explain"]
# ### Why only one recording opens
#
# With RSA, the browser encrypts the secret with the shop's public key and sends it. So the secret is in the recording,
# and the private key opens it even years later.
#
# ECDHE, which TLS 1.3 also uses here, is a form of the *Diffie–Hellman* key exchange. The secret is never sent. Each
# side computes it from its own private number and the other side's share, and then deletes its number. The attacker has
# both shares, but they are not enough.
#
# The certificate's key only signs the handshake, so stealing it later opens no recording. This property is called
# *forward secrecy*.
#
# ### Why SSL is gone
#
# The first versions of TLS were called SSL. An attacker could force browsers back to SSL 3, and then read secret data.
# This is a *downgrade*. SSL 3 was forbidden in 2015.
#
# So a server must refuse weak choices, even if it prefers better ones. This old shop allows too much:

# %% name="recording-old-settings" tags=["explain"]
show_source(recordings.old_settings)

# %% [markdown] name="recording-old-task" tags=["explain"]
# `MINIMUM_SUPPORTED` is the oldest version available. The last line lists three *cipher suites*, with colons between
# them. Each combines a key exchange with a way to encrypt.
#
# - A suite that begins with `AES` uses the RSA key exchange.
# - A suite that begins with `ECDHE-RSA` uses ECDHE, and needs RSA only for the signature.
#
# TLS 1.3 has its own suites and ignores this list.
#
# Now six customers visit the old shop, and each knows only one way to connect. Python refuses SSL 3 by itself. The last
# column shows what the stolen key opens afterwards.

# %% name="recording-old" tags=["explain"]
recordings.try_out(recordings.old_settings)

# %% [markdown] name="tls-settings-statement" tags=["exercise"]
# ### Exercise: repair the old shop (10 minutes)
#
# Write a function that gives the shop safe settings. `context` already holds the certificate and the three old
# settings. Change this context, and return nothing.
#
# 1. Allow no version older than TLS 1.2.
# 2. Let customers pay over TLS 1.3, and also over TLS 1.2 with ECDHE.
# 3. Allow only cipher suites with forward secrecy. A customer who knows none of them must be refused.
#
# In `ssl.TLSVersion`, the versions are called `TLSv1`, `TLSv1_1`, `TLSv1_2` and `TLSv1_3`.

# %% name="tls-settings-exercise" tags=["exercise"] points=5 learned="With forward secrecy, stealing a certificate's key today does not open yesterday's recordings."
def configure(context):
    """Changes the settings of the old shop."""
    ### BEGIN SOLUTION
    context.minimum_version = ssl.TLSVersion.TLSv1_2
    context.maximum_version = ssl.TLSVersion.MAXIMUM_SUPPORTED
    context.set_ciphers("ECDHE-RSA-AES128-GCM-SHA256")
    ### END SOLUTION

# %% [markdown] name="tls-settings-hints" tags=["hints"]
# 1. Put the old shop's three settings beside the three rules. Which setting lets the oldest customers in, and which
#    keeps TLS 1.3 out? For each of the three cipher suites, read from the start of its name which key exchange
#    it uses.
# 2. All three old settings have to change, since each stays in force until you replace it. The lowest and the highest
#    version must together allow both TLS 1.2 and TLS 1.3. A customer can ask for any suite in your list, so moving a
#    good one to the front is not enough. Every suite with the RSA key exchange must go, and one with ECDHE must
#    stay.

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
# The same customers now visit your shop, and then its key is stolen. If no recording opens, can you keep using that
# key?

# %% name="recording-own" tags=["play"]
recordings.try_out(configure)

# %% [markdown] name="recording-own-answer" tags=["play"]
# <details><summary>Answer</summary>
#
# No. In new connections, the thief can sign the handshake and pretend to be your shop. You need a new key, and the
# authority must withdraw the old certificate. After Heartbleed, Cloudflare replaced every certificate that it managed.
#
# </details>

# %% [markdown] name="recording-at-work-task" tags=["explain"]
# ### At work
#
# A new server starts from `ssl.create_default_context`. Its cipher suites depend on how your Python was built, and some
# builds still allow the RSA key exchange. So test them. Here, three customers try to pay, and then the key is stolen.

# %% name="recording-at-work" tags=["explain"]
server = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)  # this purpose means: for a server
for customer in ["TLS 1.3", "TLS 1.2 with ECDHE"]:
    print(f"{customer}: {recordings.pay_and_steal(server, customer)}")
show_note("TLS 1.2 with RSA, on this computer: " + recordings.pay_and_steal(server, "TLS 1.2 with RSA"))

# %% [markdown] name="recording-summary" tags=["reflect"]
# ### In short
#
# With ephemeral Diffie–Hellman, both ends compute a new secret that never crosses the network. The certificate's key
# only signs. If both ends erase their secrets, a later theft of that key opens no recording: this is forward secrecy. A
# server should allow only cipher suites that give it.
#
# TLS refuses a replay of data that was sent after the handshake. It still delivers a retry, so payments must be
# idempotent. Neither forward secrecy nor protection from replays is guaranteed for 0-RTT data.

# %% [markdown] name="recording-notes" tags=["notes"]
# ### Notes: what forward secrecy guarantees

# %% [markdown] name="recording-notes-model" tags=["notes"]
# #### System model
#
# A browser and a shop make one connection with TLS 1.2 or 1.3. Its handshake is full: it reuses nothing from earlier
# connections, so there is no 0-RTT data. Both ends follow the protocol. A Dolev–Yao attacker controls the network and
# records everything. After the connection has ended, it steals the private key of the shop's certificate, and all that
# the two ends still keep.
#
# We do not prove the cryptography. These notes give an argument from three guarantees, which we take from others.
#
# - **G1.** The two key shares are not enough to compute the secret (Diffie and Hellman, 1976). For the sizes in use
#   today, this is believed but not proved.
# - **G2.** For each handshake, each end picks a new random *nonce*, and for Diffie–Hellman a new random private number.
#   With Diffie–Hellman, the shop signs its key share and both nonces. The connection's keys are computed from the
#   secret and both nonces, and can't be found without the secret (RFC 5246 and RFC 8446).
# - **G3.** Encrypted data can't be read without its key. A receiver accepts a message only under its own connection's
#   key, and only with the next sequence number (RFC 8446, section 5).
#
# #### Definitions
#
# - A *key exchange* is the part of a handshake that gives both ends a common secret.
# - *Diffie–Hellman* is a key exchange in which each end picks a private number, and sends a *key share* computed from
#   it. Each computes the same secret from its own number and the other's share.
# - In *ephemeral Diffie–Hellman*, the private numbers serve for only one handshake. *ECDHE* is its form on elliptic
#   curves.
# - *Forward secrecy* means that stealing a long-term key reveals no session that ended earlier.
# - A *nonce* is a number that is used only once. A message that depends on a new, random nonce can't be an old one.
# - In a *replay*, an attacker sends a recorded message again.
# - A *cipher suite* names the algorithms of a TLS connection. Up to TLS 1.2, it includes the key exchange. In TLS 1.3,
#   it names only the encryption and the hash.
# - In a *downgrade*, an attacker makes two parties use weaker protection than the best that both support.
# - *Session resumption* shortens a TLS handshake with a secret that was kept from an earlier connection.
# - *0-RTT* data, or *early data*, is sent with the client's hello when TLS 1.3 resumes a session. It waits for zero
#   round trips, and its key comes from the kept secret.
#
# #### How Diffie–Hellman works
#
# Everybody knows a prime $p$ and a base $g$. We take $p = 29$ and $g = 2$.
#
# | | browser | shop |
# |---|---|---|
# | picks a private number | $a = 5$ | $b = 12$ |
# | sends its key share | $2^5 \bmod 29 = 3$ | $2^{12} \bmod 29 = 7$ |
# | computes the secret | $7^5 \bmod 29 = 16$ | $3^{12} \bmod 29 = 16$ |
#
# The results are equal because $(g^b)^a = (g^a)^b$, also modulo $p$. The attacker sees 29, 2, 3 and 7. Here it can try
# every exponent until it finds $a$. For a well-chosen prime of 2,048 bits, no known method is fast enough. ECDHE uses
# points on a curve in place of remainders, and needs only about 256 bits.

# %% [markdown] name="recording-notes-assumptions" tags=["notes"]
# #### Assumptions
#
# - **A1.** The key exchange is ephemeral Diffie–Hellman, and the certificate's key is used only to sign.
# - **A2.** The assumptions of part 5.1 hold until the handshake is complete. In particular, the browser checks the
#   certificate, and the shop's key is not yet stolen.
# - **A3.** By the end of the connection, both ends have erased their private numbers, the secret, and the keys. They
#   keep nothing from which these can be recovered. Outside the key exchange, they never send them, even encrypted.
#
# #### The theorem
#
# **Theorem (Forward secrecy).** Under A1 to A3, the attacker can't read the data that the browser sent or accepted,
# even after the theft.
#
# **Argument.** We list all that the attacker has. The secret depends on two private numbers, and neither is in the
# recording or among the stolen things.
#
# 1. The browser computes the secret from its private number and the key share that it received. The key exchange sends
#    neither this number nor the secret, not even encrypted (A1).
# 2. That share is the shop's, for this handshake. It was signed together with the browser's new nonce (G2), and only
#    the shop could sign at that time (A2). The key exchange does not send the shop's number either (A1).
# 3. Neither the other messages nor the stolen things hold a private number, secret or key of this connection (A3).
# 4. The theft does give the certificate's key. But nothing was encrypted for that key (A1), and the private numbers do
#    not depend on it (G2).
# 5. By steps 1 to 4, the attacker has only the two shares from which to compute the secret. They are not enough (G1).
# 6. Without the secret, it has no key of the connection (G2), and can't read the data (G3). ∎

# %% [markdown] name="recording-notes-without" tags=["notes"]
# #### Drop an assumption
#
# In each row, the attacker reads the card number. The last two rows use TLS 1.2 with ECDHE.
#
# | without | where | what happens | first false line |
# |---|---|---|---|
# | A1 | "Steal the key": `"TLS 1.2 with RSA"` | The stolen key decrypts the recorded secret. | step 1 |
# | A2 | The cell of these notes: `key_is_stolen=True` | The thief answers, and signs its own key share. | step 2 |
# | A3 | The same cell: `secrets_are_logged=True` | The thief finds the secret in the browser's log. | step 3 |

# %% [markdown] name="recording-without-task" tags=["notes"]
# The next cell plays the last two rows with real TLS. For A3, the browser writes its secrets to a log file, as
# programmers do to find bugs. Run the cell. Then set both values to `False`, and see that both attacks fail.

# %% name="recording-without" tags=["notes"]
print("A2:", recordings.answer_as_the_shop(key_is_stolen=True))
print("A3:", recordings.steal_the_files(secrets_are_logged=True))

# %% [markdown] name="recording-notes-limits" tags=["notes"]
# #### What the theorem does not say
#
# It does not protect connections after the theft, or card numbers that the shop has stored. A large quantum computer
# would break G1, also for old recordings.
#
# It does not cover 0-RTT data, whose key depends on nothing new from the server. A thief of the kept secret can read
# such data, and an attacker can replay it in another connection (RFC 8446, section 2.3). A server can remember which
# hellos it has accepted, but that is hard with many replicas, and a client can't rely on it. So only requests that are
# safe to repeat belong in 0-RTT data. Python's `ssl` does not send any.
#
# #### In real systems
#
# TLS 1.3 has removed the RSA key exchange. Old versions and cipher suites are dangerous as long as both ends allow
# them. For years, browsers that failed to connect tried older versions. The attack POODLE of 2014 forced this
# downgrade, and then used a flaw of SSL 3.
#
# In TLS 1.2, session resumption breaks A3. The server keeps the connection's secret, or sends it to the client in a
# session ticket, encrypted with another key of the server. A thief of that key can open the recordings, so servers must
# replace it often. Our shop sends such tickets too, but the lesson's thief takes only the certificate's key.

# %% [markdown] name="recording-problem-numbers" tags=["problem"]
# #### Problems
#
# **Problem 1 (5 marks).** Take $p = 23$ and $g = 5$. The browser picks $a = 6$, and the shop picks $b = 9$. Compute
# both key shares and the secret. Now suppose that nothing is signed. An attacker replaces both shares with its own, for
# the private number 3. Which secret does each end compute, and how does the attacker get these?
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

# %% [markdown] name="recording-problem-replay" tags=["problem"]
# **Problem 2 (5 marks).** A browser sends a payment after a full handshake, and the attacker has no key. Show from G2
# and G3 that the shop accepts this encrypted message at most once, over all its connections. Which part of your
# argument fails for 0-RTT data? Why can the shop still charge twice without such data?
#
# <details><summary>Solution and marks</summary>
#
# - In the same connection, the shop expects a higher sequence number once it has accepted the message (G3). **(1)**
# - In any other connection, the shop has picked another nonce, even if the browser's hello is replayed (G2). **(1)**
# - So that connection has other keys, and the shop refuses the message there (G2, G3). **(1)**
# - The key of 0-RTT data does not depend on the shop's nonce, so it is the same in the second connection. **(1)**
# - If the reply is lost, the browser's retry is a new message under a new key. **(1)**
#
# </details>

# %% [markdown] name="recording-problem-reuse" tags=["problem"]
# **Problem 3 (4 marks).** To save time, a shop picks its private number on day 1, and uses it for 30 days. It then
# erases the number and picks another, and so on. Browsers still pick a new number for each handshake, and all nonces
# are new. The shop's team says: "Each connection has its own key, so we have forward secrecy." On day 50, a thief
# copies the shop's memory. It records all connections, before and after that day. Which recordings can it open, and
# how? Judge the team's statement, and name the assumptions that fail.
#
# <details><summary>Solution and marks</summary>
#
# - The thief combines the shop's number with a recorded share of a browser, and gets that connection's secret. **(1)**
# - The nonces are in the recording, so it also gets the keys. It opens the recordings of days 31 to 50, and those
#   that it makes until day 60. **(1)**
# - Days 1 to 30 stay secret, because their number was erased. **(1)**
# - The keys do differ, but that is not enough. The number has become a long-term key, against A1 and A3. **(1)**
#
# </details>

# %% [markdown] name="recording-problem-designs" tags=["problem", "solution"]
# **Problem 4 (7 marks).** Define forward secrecy. A server has a long-term private key, and clients know its public
# key. An attacker records a connection, and steals the server's disk and memory after it has ended. Both ends erase
# all values of a connection at its end. Decide for each design whether it has forward secrecy, and give an argument or
# an attack.
#
# 1. The server makes a new RSA key pair for each connection. It signs the new public key and the client's nonce with
#    its long-term key. The client checks this, and sends a random secret, encrypted with the new public key.
# 2. The two use Diffie–Hellman, and the server signs its key share. Its private number is the hash of its long-term
#    private key and the client's nonce. Nonces and shares travel unencrypted.
#
# <details><summary>Solution and marks</summary>
#
# - Stealing a long-term key reveals no session that ended earlier. **(1)**
# - Design 1 has forward secrecy. The signature shows that the new public key was the server's. **(1)**
# - The secret is in the recording, but only the new private key opens it, and that was erased. **(1)**
# - The long-term key only signed, so it decrypts nothing. **(1)**
# - Design 2 has no forward secrecy, although each connection has another private number. **(1)**
# - The attacker computes that number again, from the stolen key and the recorded nonce. **(1)**
# - With the client's recorded share, it gets the secret. **(1)**
#
# </details>

# %% [markdown] name="recording-next" tags=["reading"]
# ### Reading
#
# - [RFC 8446](https://www.rfc-editor.org/rfc/rfc8446#section-8), section 8, discusses replays of 0-RTT data.
# - [RFC 7568](https://rfc-editor.org/rfc/rfc7568) explains why SSL 3 must not be used.

# %% [markdown] name="token-why" tags=["why"]
# <a id="tokens"></a>
# ## A token that anyone can read
#
# After a login, your browser often has a short text, a *token*, that says who you are. In March 2015, Tim McLean
# reported the same mistake in many libraries: they let the token say how to check it. So anyone could write a token
# that said "logged in as admin".
#
# In this part you will forge such a token. Then you will write a check that refuses it.

# %% name="token-setup"
import warnings
from base64 import urlsafe_b64decode

from joserfc import jwk, jwt
from joserfc.errors import JoseError

from dslab import Prediction, show_source
from dslab.lessons.tls.bank import call_the_bank
from dslab.lessons.tokens import bank, questions, show_token, visits
from dslab.services.tokens import key_from_name

# %% [markdown] name="token-read-task" tags=["explain"]
# ### What a token says
#
# Ann wants to see her photos. She logs in once, at a login server, and gets a token. Her browser sends it with every
# request, so the photo service never needs her password.
#
# The module `bank` plays all the servers of this story. The next cell prints Ann's token, which has three parts with
# dots between them. They are in Base64, a way to write bytes as text. You can decode them without any key.

# %% name="token-read" tags=["explain"]
token = bank.log_in("Ann", audience="photos", salary=5200)
print(token)

header, claims, signature = token.split(".")
print(urlsafe_b64decode(claims + "==").decode())  # tokens leave out the = signs at the end of Base64

# %% [markdown] name="token-predict-task" tags=["predict"]
# This is a *JSON Web Token* (JWT).
#
# 1. The first part, the header, names the algorithm (`alg`) and the key (`kid`) of the signature.
# 2. You have decoded the second part. Each of its entries is called a *claim*. The login server (`iss`, the issuer)
#    claims that this is Ann (`sub`, the subject). The token expires at `exp`, in seconds since 1970.
# 3. The third part is a signature of the other two. Only the login server has the private key to make it.
#
# The signature gives *integrity*: a change is noticed. It gives no *confidentiality*: anyone who gets the token can
# read Ann's salary, so it should not be there.
#
# ### A genuine token
#
# Ann's bank trusts the same login server. Now the photo service sends Ann's token to the bank. Answer the question in
# the chart. It then shows the bank's checks, numbered in the order in which they run.
#
# 1. Turn off the switch below the checks. What does the bank do?
# 2. Turn it on again. Replace the value that it checks with `bank`. What happens?

# %% name="token-predict" tags=["predict"]
servers = {"the bank": bank.BANK, "the photo service": bank.PHOTOS}
show_token(token, servers, switch="aud", predict=Prediction(**questions.GENUINE_TOKEN))

# %% [markdown] name="token-forge-task" tags=["play"]
# <details><summary>What happened?</summary>
#
# 1. The bank lets the photo service into Ann's account. The signature only shows who wrote the token, and `aud` says
#    whom it is for.
# 2. The bank refuses the token. You have changed a claim, so the signature no longer fits.
#
# </details>
#
# ### Forge a token
#
# A careless programmer has written a new check for the bank. In it, `signed_claims` returns the claims if the signature
# fits, and otherwise `None`.

# %% name="token-forge-source" tags=["play"]
show_source(bank.careless_check)

# %% [markdown] name="token-forge-try" tags=["play"]
# You have logged in as Eve. Edit two values in the chart so that the bank opens the account of `admin`.
#
# The headline says what the careless bank does. The numbered checks show what a careful bank would find. A check says
# "Missed" if it fails and the token is still accepted.

# %% name="token-forge" tags=["play"]
show_token(bank.log_in("Eve", audience="bank"), bank.BANK.using(bank.careless_check))

# %% [markdown] name="token-forge-answer" tags=["play"]
# <details><summary>Which two values?</summary>
#
# Set `sub` to `admin`. Then set `alg` to `none`, which means that there is no signature. The bank believes the token
# and skips its only check. This is the mistake that McLean reported. A careful server decides by itself which algorithm
# it accepts.
#
# </details>

# %% [markdown] name="check-token-statement" tags=["exercise"]
# ### Exercise: check a token (15 minutes)
#
# Write a function that tells the bank whose account to open. It gets two arguments:
#
# - `token` is any text that somebody has sent.
# - `now` is the time in seconds since 1970.
#
# Return the user's name if the token is signed by the login server, is for the bank, and has not expired. Otherwise,
# return `None`.
#
# `bank.signed_claims(token)` returns the claims as a dictionary, or `None` if the login server has not signed the text.
# It checks nothing else. You need three claims:
#
# - `sub` is the name of the user.
# - `exp` is the time at which the token expires. From that second on, it is not valid.
# - `aud` is the *audience*: the name of the server that the token is for, or a list of such names. The bank's name is
#   exactly `"bank"`.
#
# `sub` and `exp` are always there. If `aud` is missing, refuse the token.

# %% name="check-token-exercise" tags=["exercise"] points=5 learned="A signature shows who wrote a token. The receiver still has to check whom it is for, and until when."
def check_token(token, now):
    ### BEGIN SOLUTION
    claims = bank.signed_claims(token)
    if claims is None or now >= claims["exp"]:
        return None
    audience = claims.get("aud")
    names = audience if isinstance(audience, list) else [audience]
    return claims["sub"] if "bank" in names else None
    ### END SOLUTION

# %% [markdown] name="check-token-hints" tags=["hints"]
# 1. Try these values of `aud` on paper: `"bank"`, `["photos", "bank"]`, `"databank"`, and no `aud` at all. Which
#    should the bank accept? Then try in a new cell what Python's `in` does with a text, and what it does with a list.
# 2. Read no claim until you know that the token is signed. Then test the time and the audience, and return the user's
#    name only if both are right. A token is already invalid when `now` equals `exp`. Treat a single name as a list of
#    one name, so that you always compare whole names, and remember that `aud` may be missing.

# %% name="check-token-mutant-signature-only" tags=["mutant"] property="Which server is it for?" catalogue="X7"
def check_token(token, now):
    claims = bank.signed_claims(token)
    return claims["sub"] if claims else None

# %% name="check-token-mutant-only-decodes" tags=["mutant"] property="Anyone can write claims" catalogue="X5"
import json


def check_token(token, now):
    claims = json.loads(urlsafe_b64decode(token.split(".")[1] + "=="))
    if claims["aud"] == "bank" and now < claims["exp"]:
        return claims["sub"]

# %% name="check-token-mutant-for-ever" tags=["mutant"] property="compare with `now`" catalogue="X7"
def check_token(token, now):
    claims = bank.signed_claims(token)
    if claims and claims.get("aud") == "bank":
        return claims["sub"]

# %% name="check-token-mutant-one-name" tags=["mutant"] property="Is the bank in it?"
def check_token(token, now):
    claims = bank.signed_claims(token)
    if claims and claims.get("aud") == "bank" and now < claims["exp"]:
        return claims["sub"]

# %% name="check-token-mutant-part-of-a-name" tags=["mutant"] property="only a part of the text"
def check_token(token, now):
    claims = bank.signed_claims(token)
    if claims and "bank" in claims.get("aud", []) and now < claims["exp"]:
        return claims["sub"]

# %% name="check-token-check" tags=["check"] points=4 title="Accepts the valid tokens for the bank, and no others"
import dslab.lessons.tokens

dslab.judge_calls("check-token", check_token, dslab.lessons.tokens.visits.CASES,
                  right=dslab.lessons.tokens.visits.RIGHT, minutes=15)

# %% name="check-token-hidden" tags=["hidden"] points=1 title="Does so for other users, servers and times"
import builtins
import dslab.lessons.tokens

dslab.judge_calls("check-token", check_token, dslab.lessons.tokens.visits.random_cases(builtins.range(5300, 5400)))

# %% [markdown] name="token-own-task" tags=["play"]
# ### Five visitors
#
# Now the bank uses your function. Try each entry of the menu *Token*. The last visitor is a thief who has copied Ann's
# token. Does your check stop the thief?

# %% name="token-own" tags=["play"]
show_token(visits.VISITORS, bank.BANK.using(check_token))

# %% [markdown] name="token-library-task" tags=["explain"]
# <details><summary>Answer</summary>
#
# No, because Ann and the thief send the same text. This is a *bearer token*: it works for anyone who has it. That is
# why it should only be sent over TLS, and expire after a few minutes.
#
# </details>
#
# ### At work
#
# At work, a library makes these checks. Here the photo service uses joserfc. It must name the algorithm, the key and
# the claims that it demands. Four tokens arrive, and the forged one says that its `alg` is none.

# %% name="token-library" tags=["explain"]
warnings.filterwarnings("ignore", "EdDSA is deprecated")  # the algorithm is sound, but has a new name
demands = jwt.JWTClaimsRegistry(now=bank.NOW, exp={"essential": True},  # essential: must not be missing
                                iss={"essential": True, "value": "login"},
                                aud={"essential": True, "value": "photos"})
arrivals = {"genuine": bank.log_in("Ann", audience="photos"),
            "for the bank": bank.log_in("Ann", audience="bank"),
            "expired": bank.log_in("Ann", audience="photos", minutes=-1),
            "forged": visits.FORGED}
for label, text in arrivals.items():
    try:
        signed = jwt.decode(text, jwk.import_key(bank.PUBLIC), algorithms=["EdDSA"])  # checks no claim
        demands.validate(signed.claims)
        print(label, "-> the photos of", signed.claims["sub"])
    except JoseError as refusal:
        print(label, "-> refused:", refusal.error)

# %% [markdown] name="token-mutual-task" tags=["explain"]
# ### Servers that call each other
#
# A client can also prove who it is with a certificate. In *mutual TLS*, both ends show a certificate and sign the
# handshake with their private key. Unlike a token, that key is never sent, so the receiver can't copy it. Servers often
# call each other in this way.
#
# The next cell starts three processes. A shop and a false hotel with a forged certificate ask a bank for money, first
# without TLS and then with mutual TLS.

# %% name="token-mutual" tags=["explain"]
call_the_bank(tls=False)
call_the_bank(tls=True)

# %% [markdown] name="token-summary" tags=["reflect"]
# ### In short
#
# A signed JSON Web Token has integrity, but no confidentiality: anyone who has it can read it. The receiver checks the
# signature, with a key and an algorithm that it has chosen in advance. Then it checks the audience and the expiry. If
# only the issuer has the private key, an accepted token was issued for this receiver. It has not expired by the
# receiver's clock. A bearer token does not show who has sent it.

# %% [markdown] name="token-notes" tags=["notes"]
# ### Notes: what an accepted token shows

# %% [markdown] name="token-notes-model" tags=["notes"]
# #### System model
#
# The bank trusts one login server, and has its true public key. Both follow their rules. A Dolev–Yao attacker can send
# the bank any text. She may have an account of her own, and may run other services at which Ann logs in. So she has
# genuine tokens.
#
# These notes give an argument, and no proof. It rests on three guarantees that we take from others.
#
# - **G1.** Without the private key, nobody can make a signature that fits a text which the key has never signed. This
#   holds for the algorithm that the key was made for, except with negligible probability. Our algorithm is EdDSA (RFC
#   8032).
# - **G2.** A token's signature covers its header and all its claims (RFC 7515).
# - **G3.** The login server uses its key only for login tokens. It issues one only after it has authenticated the user
#   named in `sub`. Each service has its own name. This is the duty of the server's operator.
#
# #### Definitions
#
# - A security *token* is a text that a server gives out, and that a client later shows to prove an identity or a right.
# - A *bearer token* works for anyone who has it. The sender need not prove that it has any key.
# - A *JSON Web Token* (JWT) is a token that holds a JSON object. Its usual, signed form has a header, this object and a
#   signature.
# - A *claim* is one entry in a JSON Web Token, such as `exp`, the time from which the token is no longer valid.
# - The *issuer* of a token (`iss`) is the server that made it. Its *subject* (`sub`) is the user or program that it is
#   about.
# - The *audience* of a token (`aud`) is the set of services that it is meant for.
# - *Integrity* of a message means that its receiver notices if somebody has changed it.
# - *Confidentiality* of a message means that only its intended receivers can read it.
# - In *mutual TLS*, the client also shows a certificate, and signs the handshake with its private key.

# %% [markdown] name="token-notes-assumptions" tags=["notes"]
# #### Assumptions
#
# - **A1.** Only the login server has its private key.
# - **A2.** The bank accepts a token only if its signature fits the login server's public key, under that key's
#   algorithm. The header can't change this. The bank takes all claims from the signed text.
# - **A3.** The bank accepts a token only if `aud` is present, and one of its names is exactly the bank's.
# - **A4.** The bank accepts a token only if `exp` is present, and the bank's clock shows an earlier time.
# - **A5.** The bank's clock is never more than $d$ seconds behind the login server's.

# %% [markdown] name="token-notes-argument" tags=["notes"]
# #### The argument
#
# **Proposition.** Suppose that A1 to A5 hold, and the bank accepts a token for the user $u$. Then the login server has
# authenticated $u$, and has issued these very claims for use at the bank. At the check, the login server's clock shows
# less than `exp` plus $d$.
#
# The signature shows who wrote the claims. Only then is it worth asking what they say.
#
# **Argument.**
#
# 1. The signature fits the login server's public key, under the right algorithm (A2).
# 2. So somebody with the private key has signed exactly this header and these claims (G1, G2).
# 3. That was the login server, since nobody else has the key (A1).
# 4. The bank has read $u$ from these claims (A2). So the login server has authenticated $u$ (G3).
# 5. The login server has put the bank's name into the audience (A3, step 3). No other service has that name (G3).
# 6. At the check, the bank's clock shows less than the `exp` that the login server chose (A4, step 3).
# 7. The login server's clock then shows at most $d$ more (A5), which is less than `exp` plus $d$. ∎
#
# The bank needs no check of `iss` here, because it has the key of only one issuer. With several issuers, it must also
# check that the key belongs to the issuer that the token names.

# %% [markdown] name="token-notes-without" tags=["notes"]
# #### Drop an assumption
#
# Three rows use the chart of these notes, and two use charts of the lesson. We take $d = 30$. In the rows A1 and A5,
# the bank makes every check, and notices nothing wrong.
#
# | without | where | what happens | first false line |
# |---|---|---|---|
# | A1 | In these notes, the token is signed "with the stolen key". | Eve's token for admin is accepted. | step 3 |
# | A2 | In "Forge a token", `sub` is admin and `alg` is none. | `careless_check` opens the account of admin. | step 1 |
# | A3 | In "A genuine token", *Check aud* is off. | The photo service gets into Ann's bank account. | step 5 |
# | A4 | In these notes, the token is "expired", and *Check exp* is off. | It is accepted 60 s after `exp`. | step 6 |
# | A5 | It goes to "the slow bank", with *Check exp* on. | That clock is 300 s behind, so the token passes. | step 7 |

# %% [markdown] name="token-without-task" tags=["notes"]
# The lab computes its keys from names, so that every run looks the same. That lets Eve steal the login server's key
# with `key_from_name`. The chart starts with a token that she has signed with her own key. Choose the settings of the
# rows A1, A4 and A5, one row at a time.

# %% name="token-without" tags=["notes"]
show_token({"with Eve's key": bank.log_in("admin", audience="bank", key=visits.FORGER),
            "with the stolen key": bank.log_in("admin", audience="bank", key=key_from_name("login")),
            "expired": bank.log_in("Ann", audience="bank", minutes=-1)},
           {"the bank": bank.BANK, "the slow bank": bank.BANK._replace(now=bank.NOW - 300)}, switch="exp")

# %% [markdown] name="token-notes-limits" tags=["notes"]
# #### What the proposition does not say
#
# It does not say that $u$ has sent the token. A copy of a bearer token passes the same checks, any number of times. If
# the audience has several names, each of these services can use the token at the others.
#
# The signature gives integrity, but no confidentiality, since Base64 is not encryption. TLS hides a token on the
# network, but not from the browser or from a server's log. The signature also does not cover the request that comes
# with the token.
#
# The claims were true when the token was issued. The proposition says nothing about what has happened since.
#
# #### In real systems
#
# An issuer publishes its public keys as a list, and `kid` chooses among them. Receivers often allow a *leeway*: they
# accept a token for a short time after `exp`, because clocks differ. That weakens step 6 by the same time.
#
# A library checks only what it is told to check. In joserfc, `jwt.decode` checks only the signature. By itself, it
# accepts even an expired token for another audience.
#
# An issuer can also tie a token to the client's certificate (RFC 8705). The receiver then demands mutual TLS with that
# certificate, so a copy of the token is not enough.

# %% [markdown] name="token-problem-arrivals" tags=["problem"]
# #### Problems
#
# **Problem 1 (4 marks).** A1 to A4 hold, and the bank's clock shows 1000. The login server has issued three tokens for
# Ann. Token 1 has the audience `["bank", "mail"]` and `exp` 1001. Token 2 has the audience `"bank"` and `exp` 1000.
# Token 3 had the audience `"photos"` and `exp` 2000, but Ann has changed `"photos"` to `"bank"`. Ann sends all three,
# and the mail service sends token 1, too. What does the bank do each time, and why?
#
# <details><summary>Solution and marks</summary>
#
# - It accepts token 1 from Ann: the bank is in the audience, and 1000 is earlier than 1001. **(1)**
# - It refuses token 2, because 1000 is not earlier than `exp`. **(1)**
# - It refuses token 3, because the signature no longer fits. It does not matter that Ann made the change. **(1)**
# - It accepts token 1 from the mail service. No check depends on the sender. **(1)**
#
# </details>

# %% [markdown] name="token-problem-leeway" tags=["problem"]
# **Problem 2 (4 marks).** A token's `exp` is 300 s after its issue, by the login server's clock. The bank's clock
# differs from that clock by at most 20 s, in either direction. The bank accepts a token while its clock shows less than
# `exp` plus a leeway $w$. Find the smallest $w$ with which it never refuses an unexpired token, and prove that it is
# the smallest. With this $w$, how long after its issue can a stolen token work?
#
# <details><summary>Solution and marks</summary>
#
# - At the age $t < 300$, the bank computes an age of at most $t + 20 < 320$. So $w = 20$ is enough. **(1)**
# - Let $0 \le w < 20$, and let the bank be 20 s ahead. It refuses the token at the age $280 + w$, which is below
#   300. **(1)**
# - The bank computes an age of at least $t - 20$, and accepts only if that is below 320. So $t < 340$. **(1)**
# - A bank that is 20 s behind does accept until then. The error of the clock counts twice. **(1)**
#
# </details>

# %% [markdown] name="token-problem-newsletter" tags=["problem"]
# **Problem 3 (4 marks).** The login server also sends the bank's newsletter. Each mail has a link to cancel it, with a
# token signed by the usual key. Its `sub` is the reader, its audience is the bank, and it lasts a year. A1 to A5 hold.
# Ann forwards a newsletter to Eve. What can Eve do, and where does the argument fail? Give a repair that needs no
# change to the bank's check of login tokens. Would a lifetime of one day be a repair?
#
# <details><summary>Solution and marks</summary>
#
# - Eve sends the link's token as a login token. It passes every check, so she gets into Ann's account. **(1)**
# - G3 is false, and with it step 4: the key has signed a token for which nobody was authenticated. **(1)**
# - Sign the links with another key, or give them an audience of their own. **(1)**
# - No. Eve would have less time, but the same attack would work. **(1)**
#
# </details>

# %% [markdown] name="token-problem-shared" tags=["problem", "solution"]
# **Problem 4 (6 marks).** Define a bearer token and its audience. A login server protects its JSON Web Tokens with
# HS256, in which one secret both makes and checks a tag. It shares this secret with a bank and a forum. Both check the
# tag, the audience and the expiry. An attacker takes over the forum, where Ann has never logged in. Can the attacker
# open Ann's bank account? Does the check of the audience help? Change the design so that she can't, and say why. For a
# month, the bank is to accept both the old and the new kind of token. Is Ann safe in that month?
#
# <details><summary>Solution and marks</summary>
#
# - A bearer token works for anyone who has it. Its audience is the set of services that it is meant for. **(1)**
# - Yes. She has the secret, so she makes a token for Ann, with a valid tag and a future expiry. **(1)**
# - It does not help, because she writes the audience herself. **(1)**
# - Sign with a private key that only the login server has. One secret for each service also earns the mark. **(1)**
# - The forum then has nothing with which to make a token that the bank accepts. **(1)**
# - No. The attacker chooses the old kind, which she can make as long as the bank accepts that secret. **(1)**
#
# </details>

# %% [markdown] name="token-reading" tags=["reading"]
# ### Reading
#
# - [Tim McLean's report](https://auth0.com/blog/2015/03/31/critical-vulnerabilities-in-json-web-token-libraries/) also
#   describes a second way to forge a token.
# - [RFC 8725](https://www.rfc-editor.org/rfc/rfc8725), "JSON Web Token Best Current Practices".
# - The workshop [tokens](workshops/tokens.ipynb) has more forgeries, and shows why logging out is hard.

# %% [markdown] name="photos-why" tags=["why"]
# <a id="oauth"></a>
# ## A key for the photos only
#
# Many users of GitHub had allowed two other services, Heroku and Travis CI, to read their code. In April 2022, GitHub
# noticed that somebody had
# [stolen the tokens for this](https://github.blog/news-insights/company-news/security-alert-stolen-oauth-user-tokens/).
# The thief used them to copy the private code of dozens of organisations.
#
# In this part you will write an application that gets such a token, with no more rights than it needs.

# %% name="photos-setup"
from secrets import token_urlsafe

from authlib.integrations.requests_client import OAuth2Session
from authlib.oidc.core import CodeIDToken
from joserfc import jwk, jwt
from joserfc.errors import JoseError

from dslab import Prediction
from dslab.lessons import oauth

# %% [markdown] name="photos-flow-task" tags=["play"]
# ### Photos without the password
#
# Ann keeps her photos at photos.test, and wants the shop prints.test to print them. If she gave the shop her password,
# it could also delete them. A standard called OAuth avoids this in three steps:
#
# 1. The shop sends Ann's browser to login.test, which manages her account. This is the *authorization server*. The
#    address includes the *scope*, the rights that the shop asks for.
# 2. Ann enters her password there and allows the access. The server sends her browser back to the shop with a random
#    text, the *authorization code*.
# 3. The shop sends the server this code and the shop's secret, which is like a password. It gets an *access token*,
#    which it shows to the photo service, the *resource server*.
#
# These sites run on your computer. In the chart, each arrow is a request or a reply, and "unnoticed" marks a missing
# check. A filled dot in the table shows who can read something.
#
# 1. Press play. Who can read Ann's password, and who can read her token?
# 2. At the end, the shop tries to delete a photo. Switch off *Check the scope*, and watch again.

# %% name="photos-flow" tags=["play"]
oauth.show_access()

# %% [markdown] name="photos-flow-answer" tags=["play"]
# <details><summary>What happened?</summary>
#
# Only Ann and login.test see the password. The three sites see the token, but Ann's browser does not.
#
# Here the scope is a claim in the token. Other servers issue an *opaque token*, a mere identifier whose scope is
# looked up. If the photo service does not check the scope, a token for reading can delete.
#
# </details>

# %% [markdown] name="photos-predict-task" tags=["predict"]
# ### Who is this visitor?
#
# The shop now wants its customers to log in. A visitor shows an access token, and the shop asks the photo service whose
# it is. If it gets a name, it logs the visitor in.
#
# Ann has also allowed an online quiz to read her photos. The quiz belongs to Mallory, an attacker. In the chart, the
# quiz is the column "Mallory". An eye marks a message that Mallory reads. Answer the question in the chart.

# %% name="photos-predict" tags=["predict"]
oauth.show_proof(predict=Prediction(**oauth.questions.WHOSE_TOKEN))

# %% [markdown] name="photos-id-task" tags=["explain"]
# ### A token for logging in
#
# The standard OpenID Connect adds a second token to OAuth. An application that asks for the scope `openid` gets an
# *ID token*, which names the user. Its audience is that application.
#
# Now Mallory shows the shop the ID token that her quiz got.
#
# 1. Press play. Why does the shop refuse Mallory?
# 2. Set *The shop wants an* to "access token". What is the difference?

# %% name="photos-id" tags=["explain"]
oauth.show_proof()

# %% [markdown] name="photos-id-answer" tags=["explain"]
# <details><summary>What is the difference?</summary>
#
# The ID token's audience is the quiz, so the shop refuses it. The access token gives only *authorization*, the right to
# do something. A login needs authentication: evidence of who the visitor is.
#
# </details>

# %% [markdown] name="token-for-code-statement" tags=["exercise"]
# ### Exercise: get a token for the code (20 minutes)
#
# Write the two functions with which the shop gets a visitor's photos.
#
# **`ask_for_access()`** returns the address to which the shop sends the visitor. It is `https://login.test/authorize?`,
# followed by these four values. `urlencode({"a": "1", "b": "2"})` writes values for an address, as `a=1&b=2`.
#
# | name | value |
# |---|---|
# | `response_type` | `"code"` |
# | `client_id` | `"prints"`, the name of the shop |
# | `redirect_uri` | `CALLBACK`, the address to which the visitor comes back |
# | `scope` | `"photos:read"`, `"photos:delete"`, or both with a space between them. Ask only for what printing needs. |
#
# **`fetch_photos(code, secret)`** gets the visitor's authorization code and the shop's secret. Return the list of this
# visitor's photos, or `None` if the server refuses the code. You need two requests:
#
# 1. Ask `https://login.test/token` for a token, with `web.post(address, data=form, auth=("prints", secret))`. The
#    dictionary `form` has the keys `code`, `redirect_uri` and `grant_type`. Use the same `redirect_uri` as above. The
#    value of `grant_type` is `"authorization_code"`. The reply has the token under `access_token`.
# 2. Ask `https://photos.test/photos` for the photos, with `web.get(address, headers={"Authorization": text})`. `text`
#    is the word `Bearer`, a space, and the token. The reply has the list under `photos`.
#
# Both calls return a reply. `reply.ok` says whether the request was accepted, and `reply.json()` gives the content as a
# dictionary.
#
# The sites exist only while a check or a chart runs. To look at a reply, print its content in your function, and
# check your answer.

# %% name="token-for-code-exercise" tags=["exercise"] points=5 learned="An application can get access for one purpose without ever seeing the user's password."
from urllib.parse import urlencode

from dslab.services import web

CALLBACK = "https://prints.test/callback"


def ask_for_access():
    """Returns the address at which a visitor allows the access."""
    ### BEGIN SOLUTION
    values = {"response_type": "code", "client_id": "prints", "redirect_uri": CALLBACK, "scope": "photos:read"}
    return "https://login.test/authorize?" + urlencode(values)
    ### END SOLUTION


def fetch_photos(code, secret):
    """Returns the names of the visitor's photos, or None if the code is refused."""
    ### BEGIN SOLUTION
    form = {"grant_type": "authorization_code", "code": code, "redirect_uri": CALLBACK}
    reply = web.post("https://login.test/token", data=form, auth=("prints", secret))
    if not reply.ok:
        return None
    token = reply.json()["access_token"]
    album = web.get("https://photos.test/photos", headers={"Authorization": "Bearer " + token})
    return album.json()["photos"]
    ### END SOLUTION

# %% [markdown] name="token-for-code-hints" tags=["hints"]
# 1. Draw the shop, `login.test` and `photos.test`, with an arrow for each request and each reply. Mark where the
#    code, the secret and the access token travel. Which of the three does the photo service accept, and what must the
#    shop do to get it?
# 2. The first function sends no request: it only builds an address, and printing needs no right to delete. The second
#    trades the code for an access token, and proves with the secret that it is the shop. A refused code gives a reply
#    without a token, so look at `reply.ok` before you read one. Each visitor needs their own token, so keep none
#    between calls.

# %% name="token-for-code-mutant-every-scope" tags=["mutant"] property="What could a thief do"
from urllib.parse import urlencode

from dslab.services import web

CALLBACK = "https://prints.test/callback"


def ask_for_access():
    values = {"response_type": "code", "client_id": "prints", "redirect_uri": CALLBACK,
              "scope": "photos:read photos:delete"}
    return "https://login.test/authorize?" + urlencode(values)


def fetch_photos(code, secret):
    form = {"grant_type": "authorization_code", "code": code, "redirect_uri": CALLBACK}
    reply = web.post("https://login.test/token", data=form, auth=("prints", secret))
    if not reply.ok:
        return None
    token = reply.json()["access_token"]
    album = web.get("https://photos.test/photos", headers={"Authorization": "Bearer " + token})
    return album.json()["photos"]

# %% name="token-for-code-mutant-code-as-token" tags=["mutant"] property="sends the code to the photo service"
from urllib.parse import urlencode

from dslab.services import web

CALLBACK = "https://prints.test/callback"


def ask_for_access():
    values = {"response_type": "code", "client_id": "prints", "redirect_uri": CALLBACK, "scope": "photos:read"}
    return "https://login.test/authorize?" + urlencode(values)


def fetch_photos(code, secret):
    form = {"grant_type": "authorization_code", "code": code, "redirect_uri": CALLBACK}
    reply = web.post("https://login.test/token", data=form, auth=("prints", secret))
    if not reply.ok:
        return None
    album = web.get("https://photos.test/photos", headers={"Authorization": "Bearer " + code})
    return album.json()["photos"]

# %% name="token-for-code-mutant-no-secret" tags=["mutant"] property="comes from the shop"
from urllib.parse import urlencode

from dslab.services import web

CALLBACK = "https://prints.test/callback"


def ask_for_access():
    values = {"response_type": "code", "client_id": "prints", "redirect_uri": CALLBACK, "scope": "photos:read"}
    return "https://login.test/authorize?" + urlencode(values)


def fetch_photos(code, secret):
    form = {"grant_type": "authorization_code", "code": code, "redirect_uri": CALLBACK}
    reply = web.post("https://login.test/token", data=form)
    if not reply.ok:
        return None
    token = reply.json()["access_token"]
    album = web.get("https://photos.test/photos", headers={"Authorization": "Bearer " + token})
    return album.json()["photos"]

# %% name="token-for-code-mutant-trusts-every-code" tags=["mutant"] property="has no token"
from urllib.parse import urlencode

from dslab.services import web

CALLBACK = "https://prints.test/callback"


def ask_for_access():
    values = {"response_type": "code", "client_id": "prints", "redirect_uri": CALLBACK, "scope": "photos:read"}
    return "https://login.test/authorize?" + urlencode(values)


def fetch_photos(code, secret):
    form = {"grant_type": "authorization_code", "code": code, "redirect_uri": CALLBACK}
    reply = web.post("https://login.test/token", data=form, auth=("prints", secret))
    token = reply.json()["access_token"]
    album = web.get("https://photos.test/photos", headers={"Authorization": "Bearer " + token})
    return album.json()["photos"]

# %% name="token-for-code-check" tags=["check"] points=4 title="Fetches each visitor's photos with a token for reading"
import dslab

dslab.judge_photos("token-for-code", ask_for_access, fetch_photos)

# %% name="token-for-code-hidden" tags=["hidden"] points=1 title="Does so for other photos"
import dslab

dslab.judge_photos("token-for-code", ask_for_access, fetch_photos, seed=5401)

# %% [markdown] name="photos-own-task" tags=["play"]
# ### Your shop
#
# Now Ann visits your shop. Afterwards, the chart tries to delete a photo with your shop's token.
#
# 1. Press play. What happens when the chart tries to delete a photo?
# 2. Change your answer so that it asks for both rights. Run it and this chart again, and watch the last steps.
# 3. Change your answer back, and check it again.

# %% name="photos-own" tags=["play"]
oauth.show_access(ask_for_access, fetch_photos)

# %% [markdown] name="photos-library-task" tags=["explain"]
# ### At work
#
# At work, a library such as Authlib builds these requests. Here the shop reads Ann's photos, and then tries to delete
# one.

# %% name="photos-library" tags=["explain"]
sites = oauth.LocalSites()
shop = OAuth2Session("prints", sites.secret, scope="photos:read", redirect_uri="https://prints.test/callback")
sites.connect(shop)  # only in the lab: its requests go to our sites

address, _ = shop.create_authorization_url("https://login.test/authorize")
way_back = sites.allow(address, "Ann")  # Ann's browser comes back with a code
shop.fetch_token("https://login.test/token", authorization_response=way_back)
print(shop.get("https://photos.test/photos").json())  # Authlib adds the token
print(shop.delete("https://photos.test/photos/cat.jpg").json()["error"])

# %% [markdown] name="photos-nonce-task" tags=["explain"]
# Authlib also checks ID tokens. One that was stolen from another login at the shop has the right audience. So the shop
# sends a nonce, a new random text, with each login, and the server copies it into the ID token. The next cell checks
# two genuine ID tokens for Ann. Only one is from this browser's login.

# %% name="photos-nonce" tags=["explain"]
def id_token_for(nonce):
    address, _ = shop.create_authorization_url("https://login.test/authorize", scope="openid", nonce=nonce)
    way_back = sites.allow(address, "Ann")
    return shop.fetch_token("https://login.test/token", authorization_response=way_back)["id_token"]


nonce = token_urlsafe()  # the shop keeps it for this browser
expected = {"client_id": "prints", "nonce": nonce}
keys = jwk.KeySet.import_key_set(shop.get("https://login.test/jwks", withhold_token=True).json())
for label, text in {"this login": id_token_for(nonce), "another login": id_token_for(token_urlsafe())}.items():
    try:
        signed = jwt.decode(text, keys, algorithms=["ES256"])
        identity = CodeIDToken(signed.claims, signed.header, {"iss": {"value": "https://login.test"}}, expected)
        identity.validate(leeway=60)  # the issuer, the audience, the times and the nonce
        print(label, "-> logged in as", identity["sub"])
    except JoseError as refusal:
        print(label, "-> refused:", refusal.description)

# %% [markdown] name="photos-summary" tags=["reflect"]
# ### In short
#
# OAuth gives authorization: Ann grants a client a scope, and the client gets an access token instead of her password.
# If the resource server checks the token, its user and its scope, the token allows only what she has granted. An access
# token does not authenticate the visitor who shows it. For a login, OpenID Connect adds the ID token. The client checks
# its signature, issuer, audience, expiry and nonce.

# %% [markdown] name="photos-notes" tags=["notes"]
# ### Notes: authorization and authentication

# %% [markdown] name="photos-notes-model" tags=["notes"]
# #### System model
#
# Ann, her browser, login.test and photos.test follow their rules. Every connection uses TLS with a checked certificate.
# In Proposition 1, the attacker controls the shop, with its secret and all its tokens. In Proposition 2, the shop
# follows its rules, and the attacker is a visitor who runs other applications. A login is open while the shop waits for
# its result.
#
# We argue from three guarantees, and do not prove them.
#
# - **G1.** Nobody can guess a password or a long random text, except with negligible probability. Ann must choose her
#   password well.
# - **G2.** login.test issues a code only when a browser has logged in with the user's password, and has allowed the
#   request. Each token that it issues comes from such a code, names that user, and has at most the allowed scope (RFC
#   6749, section 4.1). An ID token has the requesting client as its audience, and repeats the request's nonce (OpenID
#   Connect Core).
# - **G3.** A token that passes the checks of part 5.3 was issued by login.test for its receiver, with exactly these
#   claims. The photo service makes those checks.
#
# #### Definitions
#
# - *Authorization* decides what a party may do. Authentication establishes who it is. One can have either without the
#   other.
# - OAuth has four roles. The *resource owner* can grant access to some data, and the *resource server* keeps it. The
#   *OAuth client* is the application that wants access. The *authorization server* authenticates the owner, and issues
#   tokens.
# - A *scope* is a set of rights that an OAuth client asks for, or is granted.
# - An *authorization code* is a short-lived text that the user's browser brings to an OAuth client. The client
#   exchanges it for tokens, once.
# - An *access token* stands for a granted scope. An OAuth client shows it to the resource server.
# - An *opaque token* is only an identifier, from which its holder can read nothing. The receiver must look up what it
#   stands for.
# - *OpenID Connect* is a protocol for logins on top of OAuth. Its *ID token* is a signed JSON Web Token that tells one
#   client which user was authenticated.
# - A *confidential client* can keep a secret, as a web server can. A *public client*, such as an app on a phone, can't.
# - In the *client credentials grant*, a confidential client gets an access token by authenticating itself. No user
#   takes part.

# %% [markdown] name="photos-notes-assumptions" tags=["notes"]
# #### Assumptions
#
# - **A1.** Only Ann and login.test ever see her password. Only she can act in a browser in which she has logged in.
# - **A2.** The photo service acts only on the photos of the token's user, and only if the token's scope covers the
#   action.
# - **A3.** The shop logs a browser in only as the subject of an ID token. It checks that token as in part 5.3, with its
#   own client id as the audience.
# - **A4.** The shop makes a new, long random nonce when a browser begins a login, and keeps it for that browser. It
#   logs a browser in only if that browser has an open login, and the ID token has this login's nonce.

# %% [markdown] name="photos-notes-argument" tags=["notes"]
# #### The arguments
#
# Both arguments follow a token back to the moment when Ann allowed a request.
#
# **Proposition 1 (Authorization).** Under A1 and A2, the photo service acts on Ann's photos only within a scope that
# Ann herself has granted. So if she has only ever granted reading, no client can delete a photo.
#
# **Argument.** Suppose that the photo service acts on Ann's photos.
#
# 1. The request has a token that names Ann, and whose scope covers the action (A2).
# 2. login.test has issued this token, with this user and this scope (G3).
# 3. So a browser has logged in with Ann's password, and has allowed at least this scope (G2).
# 4. That was Ann, since nobody else has her password or acts in her browser (A1, G1). ∎
#
# **Proposition 2 (Authentication).** Suppose that A1, A3 and A4 hold, and the shop logs a browser in as Ann. Then Ann
# has allowed a request in the shop's name, with this login's nonce, after this login began.
#
# **Argument.**
#
# 5. The shop has an ID token for Ann, which login.test issued with the shop as its audience (A3, G3).
# 6. The token has the nonce that the shop made for this login of this browser (A4).
# 7. So Ann has allowed a request with the shop's client id and this nonce (G2, and as in step 4).
# 8. Nobody knew the nonce before this login began (A4, G1). So Ann allowed the request after that. ∎

# %% [markdown] name="photos-notes-without" tags=["notes"]
# #### Drop an assumption
#
# The shop in the row A3 has no nonce either. For the row A4, delete `"nonce": nonce` from `expected`.
#
# | without | where | what happens | first false line |
# |---|---|---|---|
# | A1 | In these notes, the shop gets Ann's password. | It grants itself a scope, and deletes cat.jpg. | step 4 |
# | A2 | In "Photos without the password", *Check the scope* is off. | A token for reading deletes cat.jpg. | step 1 |
# | A3 | In "A token for logging in", the shop wants an access token. | Mallory is logged in as Ann. | step 5 |
# | A4 | In "At work", `expected` has no nonce. | The other login's ID token is accepted. | step 6 |

# %% [markdown] name="photos-without-task" tags=["notes"]
# Ann has two photos, beach.jpg and cat.jpg. In this cell, the shop knows her password, and fills in the forms of
# login.test itself. Run it. Then change the second line to `password = "a guess"`, so that A1 holds.

# %% name="photos-without" tags=["notes"]
scene = oauth.LocalSites()
password = scene.passwords["Ann"]
greedy = OAuth2Session("prints", scene.secret, scope="photos:delete", redirect_uri="https://prints.test/callback")
scene.connect(greedy)
address, _ = greedy.create_authorization_url("https://login.test/authorize")
if way_back := scene.allow(address, "Ann", password):
    greedy.fetch_token("https://login.test/token", authorization_response=way_back)
    greedy.delete("https://photos.test/photos/cat.jpg")
print("Ann's photos:", scene.api.photos["Ann"])

# %% [markdown] name="photos-notes-limits" tags=["notes"]
# #### What the propositions do not say
#
# Proposition 1 does not say who uses the scope. An access token is usually a bearer token, so a thief gets the same
# rights. Nor does it limit what the shop does with photos that it has read.
#
# Proposition 2 does not say that the browser is Ann's. Mallory can begin a login, and get Ann to allow a request with
# its nonce. The resulting code and ID token must then stay out of Mallory's hands. Ann also need not have typed her
# password again, since login.test remembers her.
#
# #### In real systems
#
# OAuth does not say which form an access token has (RFC 6749, section 1.4). Ours is a JSON Web Token, with the scope as
# a claim. With an opaque token, the resource server looks up the user and the scope, often by asking the authorization
# server (RFC 7662). That lookup then takes the place of G3. Either way, a client should not rely on reading its access
# token.
#
# Services that call each other often use the client credentials grant (RFC 6749, section 4.4). The client sends
# `grant_type=client_credentials`, a scope and its secret straight to the authorization server. There is no browser, no
# code and no ID token. The access token stands for the client itself, with rights that were arranged beforehand. A
# program that fetches prices each night is an example. Our login.test does not offer this grant.

# %% [markdown] name="photos-problem-roles" tags=["problem"]
# #### Problems
#
# **Problem 1 (4 marks).** Ben lets a travel app on his phone add flights to his calendar at calendar.test. His account
# is at accounts.test. Name the four roles. Can a secret inside the app authenticate it? Each night, the travel
# company's server also fetches timetables from an airline's service. Which grant fits there? Ben also uses his account
# to log in at the company's website. Which token tells the website who he is?
#
# <details><summary>Solution and marks</summary>
#
# - Ben is the resource owner, and the app is the client. calendar.test is the resource server, and accounts.test the
#   authorization server. **(1)**
# - No. Anyone can take the secret out of a copy of the app, so it is a public client. **(1)**
# - The client credentials grant fits: the server acts for itself, and can keep a secret. **(1)**
# - An ID token does. The website must check it, and find its own client id and this login's nonce in it. **(1)**
#
# </details>

# %% [markdown] name="photos-problem-cache" tags=["problem"]
# **Problem 2 (4 marks).** A photo service takes opaque tokens. It gets 2,000 requests per second, with 6,000 different
# tokens. It asks the authorization server about a token, and uses the answer for 30 s. Answers take no time, and name
# the user and the scope. At most how many questions per second does it ask, on average over a long time? Ann withdraws
# a grant, and the server reports its token as invalid from then on. Prove a bound on how long the token still works.
# Does a request in that time contradict Proposition 1?
#
# <details><summary>Solution and marks</summary>
#
# - Each token causes at most one question in 30 s. That gives at most 6,000 / 30 = 200 per second. **(1)**
# - A request is accepted only with a positive answer that is less than 30 s old. **(1)**
# - Every positive answer is from before the withdrawal. So the token works for less than 30 s after it. **(1)**
# - No. The proposition says that Ann has granted the scope, and not that she still wants it. **(1)**
#
# </details>

# %% [markdown] name="photos-problem-albums" tags=["problem"]
# **Problem 3 (4 marks).** A new photo service deletes a photo on the request `DELETE /users/NAME/photos/FILE`. It
# checks the token's signature, audience and expiry, and demands the scope `photos:delete`. Mallory has an account, and
# an application of her own. How can she delete Ann's photos? Which assumption is broken? Is this a failure of
# authentication or of authorization? Repair the service.
#
# <details><summary>Solution and marks</summary>
#
# - She grants her own application `photos:delete`, and sends its token with Ann's name in the address. **(1)**
# - A2 is broken: the service acts on the photos of somebody who is not the token's user. **(1)**
# - Authorization fails. The service knows correctly that the token is Mallory's, but allows too much. **(1)**
# - It must also compare `NAME` with the token's subject, or take the name only from the token. **(1)**
#
# </details>

# %% [markdown] name="photos-problem-partner" tags=["problem", "solution"]
# **Problem 4 (6 marks).** Say how authorization differs from authentication. A mail service lets a partner's calendar
# program find appointments in its users' mail. The partner gets an access token with the client credentials grant, for
# the scope `mail:read`. It names a user in each request, and has agreed to name only its own customers. Who is
# authenticated when the token is issued? A thief gets the partner's secret: whose mail can he read? Do tokens that last
# only a minute help? Replace the grant with a better one, and name the check that the mail service then needs. What
# does the secret alone give the thief then?
#
# <details><summary>Solution and marks</summary>
#
# - Authentication establishes who a party is, and authorization decides what it may do. **(1)**
# - Only the partner is authenticated. No user takes part, or grants anything. **(1)**
# - He can read the mail of every user, also of those who are not the partner's customers. **(1)**
# - No. With the secret, he gets a new token whenever he wants. **(1)**
# - Use authorization codes, so that each user grants access. The service opens only the mail of the token's
#   user. **(1)**
# - It opens no mail by itself. He also needs a code or a token that comes from a user's grant. **(1)**
#
# </details>

# %% [markdown] name="photos-next" tags=["reading"]
# ### Reading
#
# - [RFC 6749](https://www.rfc-editor.org/rfc/rfc6749#section-4.1), "The OAuth 2.0 Authorization Framework",
#   section 4.1.
# - van Steen and Tanenbaum, "Distributed Systems", 4th edition, §9.5.3.

# %% [markdown] name="code-why" tags=["why"]
# <a id="stolen-code"></a>
# ## A stolen code
#
# In March 2023, researchers described
# [mistakes in Booking.com's login](https://salt.security/blog/traveling-with-oauth-account-takeover-on-booking-com).
# One click on a link could send a user's authorization code to an attacker. No misuse is known.
#
# In this part you will protect the print shop's login.

# %% name="code-setup"
from secrets import token_urlsafe

from authlib.integrations.flask_client import OAuth, OAuthError
from flask import Flask

from dslab import Prediction
from dslab.lessons import oauth
from dslab.lessons.oauth.attacks import forged_callback, stolen_code

# %% [markdown] name="code-predict-task" tags=["predict"]
# ### The way back to the shop
#
# The shop sends Ann to the authorization server login.test. Her browser brings back a code, in a request called the
# *callback*. With this code and its own secret, the shop gets tokens and logs Ann in.
#
# For each login, the shop also gives the browser a random text, the *state*. The same browser must bring it back in the
# callback. The chart numbers these texts: state 1, state 2.
#
# Now the attacker Mallory catches Ann's code. Answer the question in the chart.

# %% name="code-predict" tags=["predict"]
oauth.show_stolen_code(predict=Prediction(**oauth.questions.STOLEN_CODE))

# %% [markdown] name="code-play-task" tags=["play"]
# <details><summary>Why don't the state and the secret help?</summary>
#
# Mallory starts a login of her own, so she has a valid state. Then she puts Ann's code into her callback. The shop
# itself adds the secret, and logs Mallory in as Ann. This is called *code injection*.
#
# </details>
#
# ### Tie the code to one login
#
# With the defence *PKCE* (Proof Key for Code Exchange), the shop keeps another random text for each login, the
# *code verifier*. Ann takes only its hash to the server. This is the *code challenge*, and nobody can compute the
# verifier from it. To get tokens for her code, the shop must send the verifier that fits. In the chart, verifier 1 fits
# challenge 1.
#
# Besides the secret, the state and PKCE, there are four more defences:
#
# | defence | rule |
# |---|---|
# | issuer | The shop accepts codes only from the server that Ann chose. |
# | exact address | The server sends codes only to the shop's exact address. |
# | single use | The server accepts each code only once. |
# | strict PKCE | The server refuses a verifier if the login had no challenge. |
#
# ### Six attacks
#
# Mallory's sites appear under her name in the chart.
#
# - **Stolen code.** Mallory catches Ann's code before it reaches the shop, as above.
# - **Forged callback.** Mallory makes Ann open the callback of Mallory's login, so that Ann pays in Mallory's account.
#   This is a cross-site request forgery (*CSRF*).
# - **Mixed-up servers.** Ann chooses Mallory's authorization server, which forwards her to login.test with Mallory's
#   challenge. The shop then sends Ann's code to Mallory.
# - **Neighbour.** Ann opens a link with Mallory's challenge. It asks login.test to send the code to Mallory's site
#   prints.test.mallory.test.
# - **Code used twice.** Mallory finds Ann's used code in a log, and tries it again.
# - **Downgrade.** Here this means getting rid of PKCE. Mallory removes the challenge from her own login, and then makes
#   Ann open its callback.
#
# Try to make each attack work:
#
# 1. Choose an *Attack*, and press play. Which defence stops it?
# 2. Choose that defence under *Switch off*. Does the attack work now?
# 3. Four attacks are still stopped. For these, choose a second defence in the last menu.

# %% name="code-play" tags=["play"]
oauth.show_attacks()

# %% [markdown] name="code-play-answer" tags=["play"]
# <details><summary>Answer</summary>
#
# | attack | works without |
# |---|---|
# | stolen code | PKCE |
# | forged callback | state and PKCE |
# | mixed-up servers | issuer |
# | neighbour | exact address and secret |
# | code used twice | single use and PKCE |
# | downgrade | state and strict PKCE, or state and PKCE |
#
# PKCE stops a code that is moved into another login, so it often has to be off, too.
#
# PKCE does not stop "mixed-up servers" or "neighbour", because there Ann takes Mallory's challenge to the server.
#
# </details>

# %% [markdown] name="protect-the-code-statement" tags=["exercise"]
# ### Exercise: protect the code (25 minutes)
#
# Write the shop's login and logout. Your three functions get these arguments:
#
# - `session` is a dictionary that the shop keeps for one browser. It starts empty.
# - `server` is the authorization server that the user chose, perhaps Mallory's.
# - `query` is a dictionary with the values in the callback. Any of them may be missing.
#
# **`login`** returns `server.login_address(state, challenge)`. Each login needs a new state and a new verifier. Don't
# make one from the other. Call `token_urlsafe()` for a random text, and `challenge_for(verifier)` for the challenge.
#
# **`callback`** returns `server.get_tokens(code, verifier)` if these three conditions hold. Otherwise, return `None`
# without asking the server.
#
# - This browser has begun a login, and `query["state"]` equals its state. Accept each state only once.
# - `query["iss"]`, the server that made the code, equals `server.issuer`.
# - `query["code"]` exists. It is missing if the user denied the access.
#
# After a login, the given code stores `session["tokens"]["refresh_token"]` for you. With it, the shop can get new
# access tokens. **`logout`** makes this token invalid with `server.revoke(token)`, and empties the session.
#
# Each check begins with an honest login, which must work.

# %% name="protect-the-code-exercise" tags=["exercise"] points=10 service="browser" learned="A code must be tied to one login, one browser and one server."
from secrets import token_urlsafe

from dslab.services.oauth.client import challenge_for


def login(session, server):
    """Returns the address to which the browser is sent."""
    ### BEGIN SOLUTION
    session["state"] = token_urlsafe()
    session["verifier"] = token_urlsafe()
    return server.login_address(session["state"], challenge_for(session["verifier"]))
    ### END SOLUTION


def callback(session, server, query):
    """Returns the tokens, or None to refuse the login."""
    ### BEGIN SOLUTION
    state = session.pop("state", None)
    if state is None or query.get("state") != state:
        return None
    if query.get("iss") != server.issuer or "code" not in query:
        return None
    return server.get_tokens(query["code"], session["verifier"])
    ### END SOLUTION


def logout(session, server):
    """Revokes the refresh token and empties the session."""
    ### BEGIN SOLUTION
    server.revoke(session["tokens"]["refresh_token"])
    session.clear()
    ### END SOLUTION

# %% [markdown] name="protect-the-code-hints" tags=["hints"]
# 1. Follow the state and the verifier from `login` to `callback`. Which of them travels through the browser, and
#    where do both wait in the meantime? Then imagine a callback without a state, in a browser that never began a
#    login. What does your comparison of the two states say?
# 2. `login` makes two random texts, the state and the verifier, and saves both in the session. `callback` removes the
#    saved state from the session, so that it works only once. If the session had no state, refuse the login, even if
#    the query has no state either. `logout` finds the token in the session, so revoke it before you empty the
#    session.

# %% name="protect-the-code-mutant-no-pkce" tags=["mutant"] property="ties a code to one login" catalogue="X11"
from secrets import token_urlsafe

from dslab.services.oauth.client import challenge_for


def login(session, server):
    session["state"] = token_urlsafe()
    return server.login_address(session["state"])


def callback(session, server, query):
    state = session.pop("state", None)
    if state is None or query.get("state") != state:
        return None
    if query.get("iss") != server.issuer or "code" not in query:
        return None
    return server.get_tokens(query["code"])


def logout(session, server):
    server.revoke(session["tokens"]["refresh_token"])
    session.clear()

# %% name="protect-the-code-mutant-no-state" tags=["mutant"] property="did not begin this login" catalogue="X11"
from secrets import token_urlsafe

from dslab.services.oauth.client import challenge_for


def login(session, server):
    session["state"] = token_urlsafe()
    session["verifier"] = token_urlsafe()
    return server.login_address(session["state"], challenge_for(session["verifier"]))


def callback(session, server, query):
    if query.get("iss") != server.issuer or "code" not in query:
        return None
    return server.get_tokens(query["code"], session["verifier"])


def logout(session, server):
    server.revoke(session["tokens"]["refresh_token"])
    session.clear()

# %% name="protect-the-code-mutant-no-issuer" tags=["mutant"] property="sends Ann's code to mallory.test"
from secrets import token_urlsafe

from dslab.services.oauth.client import challenge_for


def login(session, server):
    session["state"] = token_urlsafe()
    session["verifier"] = token_urlsafe()
    return server.login_address(session["state"], challenge_for(session["verifier"]))


def callback(session, server, query):
    state = session.pop("state", None)
    if state is None or query.get("state") != state:
        return None
    if "code" not in query:
        return None
    return server.get_tokens(query["code"], session["verifier"])


def logout(session, server):
    server.revoke(session["tokens"]["refresh_token"])
    session.clear()

# %% name="protect-the-code-mutant-one-verifier" tags=["mutant"] property="new for each login"
from secrets import token_urlsafe

from dslab.services.oauth.client import challenge_for


def login(session, server):
    session["state"] = token_urlsafe()
    session["verifier"] = "secret" * 8
    return server.login_address(session["state"], challenge_for(session["verifier"]))


def callback(session, server, query):
    state = session.pop("state", None)
    if state is None or query.get("state") != state:
        return None
    if query.get("iss") != server.issuer or "code" not in query:
        return None
    return server.get_tokens(query["code"], session["verifier"])


def logout(session, server):
    server.revoke(session["tokens"]["refresh_token"])
    session.clear()

# %% name="protect-the-code-mutant-state-as-verifier" tags=["mutant"] property="Can it also be the verifier?"
from secrets import token_urlsafe

from dslab.services.oauth.client import challenge_for


def login(session, server):
    session["state"] = token_urlsafe()
    session["verifier"] = session["state"]
    return server.login_address(session["state"], challenge_for(session["verifier"]))


def callback(session, server, query):
    state = session.pop("state", None)
    if state is None or query.get("state") != state:
        return None
    if query.get("iss") != server.issuer or "code" not in query:
        return None
    return server.get_tokens(query["code"], session["verifier"])


def logout(session, server):
    server.revoke(session["tokens"]["refresh_token"])
    session.clear()

# %% name="protect-the-code-mutant-none-equals-none" tags=["mutant"] property="neither the session nor the query"
from secrets import token_urlsafe

from dslab.services.oauth.client import challenge_for


def login(session, server):
    session["state"] = token_urlsafe()
    session["verifier"] = token_urlsafe()
    return server.login_address(session["state"], challenge_for(session["verifier"]))


def callback(session, server, query):
    state = session.pop("state", None)
    if query.get("state") != state:
        return None
    if query.get("iss") != server.issuer or "code" not in query:
        return None
    return server.get_tokens(query["code"], session.get("verifier"))


def logout(session, server):
    server.revoke(session["tokens"]["refresh_token"])
    session.clear()

# %% name="protect-the-code-mutant-state-stays" tags=["mutant"] property="after it was used"
from secrets import token_urlsafe

from dslab.services.oauth.client import challenge_for


def login(session, server):
    session["state"] = token_urlsafe()
    session["verifier"] = token_urlsafe()
    return server.login_address(session["state"], challenge_for(session["verifier"]))


def callback(session, server, query):
    state = session.get("state")
    if state is None or query.get("state") != state:
        return None
    if query.get("iss") != server.issuer or "code" not in query:
        return None
    return server.get_tokens(query["code"], session["verifier"])


def logout(session, server):
    server.revoke(session["tokens"]["refresh_token"])
    session.clear()

# %% name="protect-the-code-mutant-one-issuer" tags=["mutant"] property="Which server made this code"
from secrets import token_urlsafe

from dslab.services.oauth.client import challenge_for


def login(session, server):
    session["state"] = token_urlsafe()
    session["verifier"] = token_urlsafe()
    return server.login_address(session["state"], challenge_for(session["verifier"]))


def callback(session, server, query):
    state = session.pop("state", None)
    if state is None or query.get("state") != state:
        return None
    if query.get("iss") != "https://login.test" or "code" not in query:
        return None
    return server.get_tokens(query["code"], session["verifier"])


def logout(session, server):
    server.revoke(session["tokens"]["refresh_token"])
    session.clear()

# %% name="protect-the-code-mutant-no-revoke" tags=["mutant"] property="has left the token valid"
from secrets import token_urlsafe

from dslab.services.oauth.client import challenge_for


def login(session, server):
    session["state"] = token_urlsafe()
    session["verifier"] = token_urlsafe()
    return server.login_address(session["state"], challenge_for(session["verifier"]))


def callback(session, server, query):
    state = session.pop("state", None)
    if state is None or query.get("state") != state:
        return None
    if query.get("iss") != server.issuer or "code" not in query:
        return None
    return server.get_tokens(query["code"], session["verifier"])


def logout(session, server):
    session.clear()

# %% name="protect-the-code-mutant-no-hash" tags=["mutant"] property="the hash of the verifier"
from secrets import token_urlsafe

from dslab.services.oauth.client import challenge_for


def login(session, server):
    session["state"] = token_urlsafe()
    session["verifier"] = token_urlsafe()
    return server.login_address(session["state"], session["verifier"])


def callback(session, server, query):
    state = session.pop("state", None)
    if state is None or query.get("state") != state:
        return None
    if query.get("iss") != server.issuer or "code" not in query:
        return None
    return server.get_tokens(query["code"], session["verifier"])


def logout(session, server):
    server.revoke(session["tokens"]["refresh_token"])
    session.clear()

# %% name="protect-the-code-honest" tags=["check"] points=2 title="Users can log in and out"
import dslab

dslab.judge_login("protect-the-code", login, callback, logout, "login and logout")

# %% name="protect-the-code-stolen" tags=["check"] points=3 title="A stolen code is worthless"
import dslab

dslab.judge_login("protect-the-code", login, callback, logout, "stolen code")

# %% name="protect-the-code-forged" tags=["check"] points=2 title="A forged callback is refused"
import dslab

dslab.judge_login("protect-the-code", login, callback, logout, "forged callback")

# %% name="protect-the-code-mixed" tags=["check"] points=2 title="A code goes only to the server that made it"
import dslab

dslab.judge_login("protect-the-code", login, callback, logout, "mixed-up servers")

# %% name="protect-the-code-hidden" tags=["hidden"] points=1 title="Values that are almost right are refused"
import dslab

dslab.judge_login("protect-the-code", login, callback, logout, "near misses",
                  refused=[("state", "x{}"), ("state", "{0}{0}"), ("iss", "https://mallory.test/{}"),
                           ("iss", "{}@mallory.test"), ("iss", "http://login.test")])

# %% [markdown] name="code-own-task" tags=["play"]
# ### Your shop under attack
#
# Watch Ann log in and out at your shop, and try each attack. Then switch off *The server checks PKCE*. Which attack
# works now?

# %% name="code-own" tags=["play"]
oauth.show_own_shop(login, callback, logout)

# %% [markdown] name="code-own-answer" tags=["play"]
# <details><summary>Answer</summary>
#
# The stolen code works. Your shop still sends the verifier, but the server no longer compares it with the challenge.
#
# </details>

# %% [markdown] name="code-library-task" tags=["explain"]
# ### At work
#
# In this Flask application, Authlib takes care of the state, PKCE and the ID token with its nonce. Version 1.10 ignores
# `iss` in the callback. So give each server its own callback address, which finishes only that server's logins. The
# cell plays two attacks and an honest login. After each `|`, it prints the shop's reply.

# %% name="code-library" tags=["explain"]
sites, app = oauth.LocalSites(), Flask("prints")
app.secret_key = token_urlsafe()  # signs the cookie that holds the session
provider = OAuth(app).register("login", client_id="prints", client_secret=sites.secret,
                               server_metadata_url="https://login.test/.well-known/openid-configuration",
                               client_kwargs={"scope": "openid", "code_challenge_method": "S256"})
sites.host(app, provider)  # only in the lab: it runs as prints.test


@app.get("/login")
def begin():
    return provider.authorize_redirect("https://prints.test/callback")


@app.get("/callback")
def finish():
    try:
        return f"You are logged in as {provider.authorize_access_token()['userinfo']['sub']} now."
    except OAuthError as refusal:
        return f"Refused: {refusal.error}", 400


print(stolen_code(sites).headline, "|", sites.mallory.text)
print(forged_callback(sites).headline, "|", sites.ann.text)
sites.log_in(sites.ann)
print("Nobody attacks |", sites.ann.text)

# %% [markdown] name="code-summary" tags=["reflect"]
# ### In short
#
# PKCE stops code injection. The client makes a new verifier for each login, and the server ties the code to its hash. A
# stolen code is then useless, if its challenge came from the user's own login at that server and the verifier stays
# secret. A secret state stops CSRF: it ties the callback to the browser that began the login. Exact addresses and the
# issuer check keep codes from being sent to the attacker.

# %% [markdown] name="code-notes" tags=["notes"]
# ### Notes: what PKCE and the state guarantee

# %% [markdown] name="code-notes-model" tags=["notes"]
# #### System model
#
# Ann's browser, the shop and login.test follow their rules, and use TLS with checked certificates. Mallory has an
# account at login.test, and can begin logins at the shop. She runs other sites, among them an authorization server that
# the shop offers. She can make Ann open any link, and can catch Ann's codes. She may even have the shop's secret. A
# login is open while the shop waits for its result.
#
# We argue from three guarantees, which hold except with negligible probability. $H$ is the hash function SHA-256.
#
# - **G1.** Nobody can guess a long random text, and no two of them are equal.
# - **G2.** From $H(v)$, for a long random $v$, nobody can find a text with this hash. PKCE relies on this (RFC 7636).
# - **G3.** The shop tells browsers apart by a secret cookie. Mallory can't read or set Ann's cookie, and can't read the
#   shop's sessions. Browsers and TLS protect the cookie, and the shop's operator protects the sessions.
#
# #### Definitions
#
# - In OAuth, the *callback* is the request in which a browser brings an authorization code to the client.
# - In *cross-site request forgery* (*CSRF*), an attacker makes a victim's browser send a request to another site. The
#   browser adds its cookies, so the site takes the request for the victim's wish.
# - In OAuth, the *state* is a value that the client sends with the browser, and expects back in the callback.
# - In *code injection*, an attacker puts a stolen authorization code into a login of her own at the client.
# - *PKCE* (Proof Key for Code Exchange) ties an authorization code to one login. The client keeps a random *code
#   verifier*, and sends its hash, the *code challenge*, with the browser. Only the verifier gets tokens for the code.
# - In a *mix-up attack*, a client sends one authorization server's code to another, which belongs to the attacker.
# - A *refresh token* lets an OAuth client get new access tokens without the user.

# %% [markdown] name="code-notes-assumptions" tags=["notes"]
# #### Assumptions
#
# - **A1.** login.test stores a request's challenge with its code. For a code with a challenge, it gives tokens only to
#   a request whose verifier has that hash.
# - **A2.** The shop makes a new, long random verifier for each login, and keeps it in that browser's session. The
#   verifier is computed from no other value, and only the challenge is computed from it. The shop sends the verifier
#   only to the server chosen for this login, and only for a callback from this browser.
# - **A3.** Each of Ann's codes that Mallory gets was issued for the challenge of one of Ann's own logins. This means a
#   login that Ann's browser began at the shop, with login.test as the chosen server.
# - **A4.** The shop makes a new, long random state for each login, and keeps it in that browser's session. It uses a
#   callback's code only if this browser has an open login, and the callback has that login's state.

# %% [markdown] name="code-notes-argument" tags=["notes"]
# #### The arguments
#
# **Proposition 1 (Stolen code).** Under A1 to A3, login.test gives Mallory no tokens for a code of Ann's. Nor does it
# give the shop any, when Mallory's browser brings that code.
#
# Mallory can send a code to login.test directly, or through the shop. In both cases, the right verifier is missing.
#
# **Argument.** Suppose that Mallory has one of Ann's codes.
#
# 1. It was requested with the challenge $H(v)$, where $v$ is the verifier of one of Ann's own logins (A3).
# 2. No other login has the verifier $v$, or another one with this hash (A2, G1, G2).
# 3. The shop sends $v$ only to login.test (A2, step 1). So Mallory learns at most $H(v)$, and finds no text with this
#    hash (G2, G3).
# 4. login.test gives tokens for the code only to a request whose verifier has the hash $H(v)$ (A1).
# 5. If Mallory asks login.test herself, she is refused, by steps 3 and 4.
# 6. If her browser brings the code to the shop, the shop sends no verifier, or that of her own login (A2, G3). By steps
#    2 and 4, it is refused. ∎
#
# **Proposition 2 (CSRF).** Suppose that A4 holds, and Mallory has not seen the state of any open login of Ann's. Then
# no callback that Mallory writes logs Ann's browser in.
#
# **Argument.** Ann's browser opens such a callback, and adds Ann's cookie.
#
# 7. The shop uses the code only if the callback has the state of an open login in Ann's session (A4, G3).
# 8. Mallory's own logins have other states, and she can't guess this one (A4, G1). So the shop refuses. ∎

# %% [markdown] name="code-notes-without" tags=["notes"]
# #### Drop an assumption
#
# The first two rows use the chart of these notes. The others use the chart under "Six attacks".
#
# | without | where | what happens | first false line |
# |---|---|---|---|
# | A1 | *The server checks PKCE* is off. | Mallory's verifier gets tokens for Ann's code. | step 4 |
# | A2 | *A new verifier for each login* is off. | Mallory's login has Ann's verifier, and gets tokens. | step 2 |
# | A3 | "Mixed-up servers", without the issuer check. | Mallory injects a code made for her challenge. | step 1 |
# | A4 | "Forged callback", without the state and PKCE. | Ann is logged in to Mallory's account. | step 7 |
#
# "Neighbour" without the exact address breaks A3, too. Mallory then has a code and its verifier. If the secret is
# switched off too, she gets Ann's photos. In the row A4, PKCE must be off as well, because it also stops this forgery.

# %% [markdown] name="code-without-task" tags=["notes"]
# In this chart, Mallory catches Ann's code, and the shop always sends a verifier. Ann's login has challenge 1, which
# only verifier 1 fits. Turn off one switch at a time, and compare the numbers of the challenges and verifiers.

# %% name="code-without" tags=["notes"]
oauth.show_verifiers()

# %% [markdown] name="code-notes-limits" tags=["notes"]
# #### What the propositions do not say
#
# The shop can't enforce A3, because Mallory can always send Ann a link with Mallory's challenge. If Ann allows that
# request, the code must not reach Mallory. The exact address stops login.test from sending it to her, and the issuer
# check stops the shop from doing so. If she can also catch this code in Ann's browser, all seven defences together do
# not stop her.
#
# The state does not stop code injection, since Mallory's own login has a valid one. Single use stops Mallory only if
# Ann uses her code first. Proposition 2 does not cover a login at Mallory's server, which sees the state. That server
# can also give any of its users the name Ann, so the shop must identify users by issuer and subject together. Neither
# proposition protects a token or a cookie that is stolen later.
#
# #### In real systems
#
# PKCE was made for apps on phones, which have no secret, and where another app may catch the callback. RFC 9700 demands
# it of public clients, and recommends it for all others. OpenID Connect's nonce can also stop code injection, if the
# client checks it before it uses any token. The shop in our charts relies on PKCE, and sends no nonce.
#
# CSRF threatens every site that trusts a cookie. A forged form can change a password or order goods. So forms carry a
# random value that is tied to the browser's session, as those of login.test do. The cookie setting `SameSite=Lax` does
# not protect a callback, because browsers still send such cookies when they follow a link.
#
# Flask keeps its session in a signed cookie, which the browser's owner can read. So in the cell with Authlib, the
# verifier also travels to its own browser. Step 3 then relies on Mallory not reading Ann's cookie (G3).

# %% [markdown] name="code-problem-digits" tags=["problem"]
# #### Problems
#
# **Problem 1 (4 marks).** An app on a phone has no secret. Its verifier is a fixed, known text followed by six random
# digits. Mallory sees the challenge in Ann's request, and catches the code, which lasts 60 s. She can compute 100,000
# hashes per second. How does she get tokens, and how long does that take at most? Does it help if the server allows
# only one try for each code? Why does G2 not apply?
#
# <details><summary>Solution and marks</summary>
#
# - She hashes all verifiers until one gives the challenge, and sends that one with the code. **(1)**
# - There are 1,000,000 verifiers, so she needs at most 10 s. The code is still valid. **(1)**
# - No. She searches on her own computer, and needs only one request. **(1)**
# - G2 speaks of a long random text. This verifier is long, but only about 20 bits of it are random. **(1)**
#
# </details>

# %% [markdown] name="code-problem-no-state" tags=["problem"]
# **Problem 2 (5 marks).** A shop checks no state. It offers only login.test, and A1 and A2 hold. It refuses a callback
# from a browser without an open login, and otherwise always sends that login's verifier. The server uses strict PKCE:
# it refuses a verifier for a code without a challenge. Mallory has not seen the challenge of Ann's open login. Prove
# that a callback with one of Mallory's codes can't log Ann's browser in. Show that both strict PKCE and the unseen
# challenge are needed.
#
# <details><summary>Solution and marks</summary>
#
# - Without an open login, the shop refuses. Otherwise it sends Mallory's code with Ann's verifier $v$. **(1)**
# - If the code has a challenge, Mallory chose it. She can't guess $H(v)$, so the server refuses (A1). **(1)**
# - If the code has no challenge, strict PKCE refuses the verifier. There is no other case. **(1)**
# - Without strict PKCE, Mallory gets a code without a challenge, and the server ignores $v$. **(1)**
# - If she has seen $H(v)$, she gets a code of her own for this challenge. Then $v$ fits. **(1)**
#
# </details>

# %% [markdown] name="code-problem-table" tags=["problem"]
# **Problem 3 (4 marks).** A shop wants no cookies before a login. It keeps one table for all browsers, which maps each
# new random state to its new random verifier. On a callback, it removes the state's entry and sends that verifier. It
# refuses an unknown state. Mallory catches Ann's whole callback before it reaches the shop. What can she do? Is the
# shop safe from CSRF? Which assumptions does it break? Repair it.
#
# <details><summary>Solution and marks</summary>
#
# - She opens the callback in her own browser. The shop finds Ann's verifier, and logs Mallory in as Ann. **(1)**
# - No. Mallory makes Ann open the unused callback of Mallory's login. Its state and its verifier both fit. **(1)**
# - It breaks A2 and A4: neither value is tied to the browser that began the login. **(1)**
# - Set a secret cookie when a login begins, and use an entry only for a callback with that cookie. **(1)**
#
# </details>

# %% [markdown] name="code-problem-optional" tags=["problem", "solution"]
# **Problem 4 (6 marks).** Define code injection, and say how the challenge of PKCE is made. An authorization server
# stores each challenge with its code. To support old clients, it compares them only if the token request has a
# verifier. Two clients use it, and both make a new secret verifier for each login and always send it. One is a phone
# app without a secret, and the other a web shop with a secret. Mallory catches an unused code from a user's own login
# at each client. What can she do with the app's code? Consider both ways to use the shop's code. Repair the server
# without locking out old clients, which send no challenge.
#
# <details><summary>Solution and marks</summary>
#
# - In code injection, an attacker puts a stolen code into her own login at the client. **(1)**
# - The challenge is the hash of the verifier. **(1)**
# - She sends the app's code and client id to the server without a verifier, and gets the user's tokens. **(1)**
# - She can't do so with the shop's code, because she lacks the shop's secret. **(1)**
# - Injection fails too. The shop sends the verifier of Mallory's login, which is compared and does not fit. **(1)**
# - Demand a fitting verifier whenever the code has a challenge. Codes of old clients have none. **(1)**
#
# </details>

# %% [markdown] name="code-next" tags=["reading"]
# ### Reading
#
# - [RFC 9700](https://www.rfc-editor.org/rfc/rfc9700#section-4), "Best Current Practice for OAuth 2.0 Security",
#   section 4.
# - Fett, Küsters and Schmitz, ["A Comprehensive Formal Security Analysis of OAuth
#   2.0"](https://doi.org/10.1145/2976749.2978385) (2016), has real proofs.
# - You can continue with the workshops [Tokens](workshops/tokens.ipynb) and
#   [Protocols under attack](workshops/protocols-under-attack.ipynb).

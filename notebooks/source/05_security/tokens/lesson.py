# %% [markdown] name="token-why" tags=["why"]
# ## JSON Web Tokens: a token that anyone can read
#
# After you log in, your browser often holds a *token*, a short string that says who you are. In March 2015, Tim McLean
# reported that many libraries made the same mistake: they let the token itself specify how it should be checked. As a
# result, anyone could write a token that said "logged in as admin".
#
# In this part you will forge such a token and then write a check that rejects it.

# %% name="token-setup"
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
# Ann wants to see her photos. She logs in once, at a login server, and receives a token. Because her browser sends it
# with every request, the photo service never needs her password.
#
# ![](system.svg)
#
# The `bank` module plays the role of every server in this example. The next cell prints Ann's token, which has three
# parts separated by dots. Each is in *base64url*, a way of writing bytes as text, so you can decode it without a key.

# %% name="token-read" tags=["explain"]
token = bank.log_in("Ann", audience="photos", salary=5200)
print(token)

header, claims, signature = token.split(".")
print(urlsafe_b64decode(claims + "==").decode())  # tokens leave out the = signs at the end of base64url

# %% [markdown] name="token-predict-task" tags=["predict"]
# This is a *JSON Web Token* (JWT).
#
# 1. The first part, the header, names the algorithm (`alg`) and the key (`kid`) used for the signature.
# 2. You have just decoded the second part, each of whose entries is called a *claim*. The login server (`iss`, the
#    issuer) claims that this is Ann (`sub`, the subject). The token expires at `exp`, measured in seconds since 1970.
# 3. The third part is a signature over the other two. Only the login server has the private key needed to produce it.
#
# ![](parts.svg)
#
# The signature provides *integrity*, since any change is detected, but not *confidentiality*. Anyone who obtains the
# token can read Ann's salary, which therefore should not be in it.
#
# ### A genuine token
#
# Ann's bank trusts the same login server. Suppose that the photo service sends Ann's token to the bank. Answer the
# question in the chart, which then shows the bank's checks, numbered in the order in which they run.
#
# 1. Change the switch below the checks. What does the bank do?
# 2. Change it back. Edit the value that it checks. What happens?

# %% name="token-predict" tags=["predict"] fold="Chart: Ann's token at the bank"
servers = {"the bank": bank.BANK, "the photo service": bank.PHOTOS}
show_token(token, servers, switch="aud", predict=Prediction(**questions.GENUINE_TOKEN))

# %% [markdown] name="token-forge-task" tags=["play"]
# <details><summary>What happened?</summary>
#
# 1. The bank lets the photo service into Ann's account. The signature shows only who wrote the token; it is `aud` that
#    says who the token is for.
# 2. The bank rejects the token. You have changed a claim, so the signature is no longer valid.
#
# </details>
#
# ### Forge a token
#
# A careless programmer has written a new check for the bank. It calls `signed_claims`, which returns the claims if the
# signature is valid and `None` otherwise.

# %% name="token-forge-source" tags=["play"]
show_source(bank.careless_check)

# %% [markdown] name="token-forge-try" tags=["play"]
# You have logged in as Eve. Edit two values in the chart so that the bank opens the `admin` account.
#
# The headline says what the careless bank does, whereas the numbered checks show what a careful bank would find. A
# check is marked "Missed" if it fails but the token is still accepted.

# %% name="token-forge" tags=["play"] fold="Chart: Eve's token"
show_token(bank.log_in("Eve", audience="bank"), bank.BANK.using(bank.careless_check))

# %% [markdown] name="token-forge-answer" tags=["play"]
# <details><summary>Which two values?</summary>
#
# Set `sub` to `admin`, and then set `alg` to `none`, which means that there is no signature. The bank takes the token's
# word for it and skips its only check. This is the mistake that McLean reported. A careful server decides for itself
# which algorithm it accepts.
#
# </details>

# %% [markdown] name="check-token-statement" tags=["exercise"]
# ### Exercise: check a token (15 minutes)
#
# Write a function that tells the bank whose account to open. It takes two arguments:
#
# - `token` is an arbitrary string that someone has sent.
# - `now` is the time in seconds since 1970.
#
# Return the user's name if the token is signed by the login server, is for the bank, and has not expired. Otherwise,
# return `None`.
#
# `bank.signed_claims(token)` returns the claims as a dictionary, or `None` if the string was not signed by the login
# server. It checks nothing else. You need three claims:
#
# - `sub` is the user's name.
# - `exp` is the time at which the token expires. From that second on, it is no longer valid.
# - `aud` is the *audience*: the name of the server that the token is intended for, or a list of such names. The bank's
#   name is exactly `"bank"`.
#
# `sub` and `exp` are always present. If `aud` is missing, reject the token.

# %% name="check-token-exercise" tags=["exercise"] points=5 learned="A signature shows who wrote a token. The receiver must still check who it is for and when it expires."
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
# 1. Work through these values of `aud` on paper: `"bank"`, `["photos", "bank"]`, `"databank"`, and no `aud` at all.
#    Which should the bank accept? Then use a new cell to compare how Python's `in` treats a string and how it treats a
#    list.
# 2. Don't read any claim until you know that the token is signed. Then test the time and the audience, and return the
#    user's name only if both tests pass. A token is already invalid when `now` equals `exp`. Treat a single name as a
#    one-element list, so that you always compare whole names, and remember that `aud` may be missing.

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
# Now the bank uses your function. Try each entry in the *Token* menu. The last visitor is a thief who has copied Ann's
# token. Does your check stop the thief?

# %% name="token-own" tags=["play"] fold="Chart: Five visitors"
show_token(visits.VISITORS, bank.BANK.using(check_token))

# %% [markdown] name="token-library-task" tags=["explain"]
# <details><summary>Answer</summary>
#
# No, because Ann and the thief send the same string. This is a *bearer token*: it works for anyone who holds it. That
# is why it should be sent only over TLS and should expire after a few minutes.
#
# </details>
#
# ### In practice
#
# A real service leaves these checks to a library. Here the photo service uses joserfc and must specify the algorithm,
# the key and the claims that it requires. Four tokens arrive, including a forged one whose `alg` is none.
#
# Our tokens so far call their algorithm `EdDSA`, as many libraries still expect. RFC 9864 deprecates that name, because
# it does not say which curve is used. A new service should use `Ed25519` for the same signatures, as this one does.

# %% name="token-library" tags=["explain"]
signing_key = bank.LOGIN | {"alg": "Ed25519"}  # only the login server has this key
# The lab's clock stands still. Elsewhere, leave `now` out: with a fixed time, tokens would never expire.
demands = jwt.JWTClaimsRegistry(now=bank.NOW, exp={"essential": True},  # essential: must not be missing
                                iss={"essential": True, "value": "login"},
                                aud={"essential": True, "value": "photos"})
arrivals = {"genuine": bank.log_in("Ann", audience="photos", key=signing_key),
            "for the bank": bank.log_in("Ann", audience="bank", key=signing_key),
            "expired": bank.log_in("Ann", audience="photos", minutes=-1, key=signing_key),
            "forged": visits.FORGED}
for label, text in arrivals.items():
    try:
        signed = jwt.decode(text, jwk.import_key(bank.PUBLIC), algorithms=["Ed25519"])  # checks no claim
        demands.validate(signed.claims)
        print(label, "-> the photos of", signed.claims["sub"])
    except JoseError as refusal:
        print(label, "-> refused:", refusal.error)

# %% [markdown] name="token-mutual-task" tags=["explain"]
# ### Servers that call each other
#
# A client can also prove its identity with a certificate. In *mutual TLS*, both ends present a certificate and sign the
# handshake with their own private key. Unlike a token, that key is never sent, so the receiver can't copy it. Servers
# often call each other in this way.
#
# The next cell starts three processes. A shop and a fake hotel with a forged certificate each ask a bank for money,
# first without TLS and then with mutual TLS.

# %% name="token-mutual" tags=["explain"]
call_the_bank(tls=False)
call_the_bank(tls=True)

# %% [markdown] name="token-summary" tags=["reflect"]
# ### In short
#
# A signed JSON Web Token provides integrity but not confidentiality: anyone who holds it can read it. The receiver
# verifies the signature, using a key and an algorithm that it has chosen in advance, and then checks the audience and
# the expiry time. Provided that only the issuer has the private key, an accepted token was issued for this receiver and
# has not expired by the receiver's clock. A bearer token does not show who sent it.

# %% [markdown] name="token-notes" tags=["notes"]
# ### Notes: what an accepted token shows

# %% [markdown] name="token-notes-model" tags=["notes"]
# #### System model
#
# The bank trusts one login server and has its authentic public key. Both servers follow their rules. Eve, a Dolev–Yao
# attacker, can send the bank any string. She may have an account of her own and may run other services that Ann logs in
# to, so she holds genuine tokens.
#
# We do not prove the cryptography secure. Instead, our argument rests on three guarantees that others provide.
#
# - **G1.** Without the private key, nobody can produce a valid signature on a message that the key has never signed.
#   This holds, except with negligible probability, for the algorithm for which the key was generated. We use EdDSA (RFC
#   8032).
# - **G2.** A token's signature covers its header and all its claims (RFC 7515).
# - **G3.** The login server uses its key only for login tokens, and issues one only after authenticating the user named
#   in `sub`. Each service has a unique name. Ensuring this is the responsibility of the server's operator.
#
# #### Definitions
#
# - A security *token* is a string that a server issues and that a client later presents to prove an identity or a
#   right.
# - A *bearer token* works for anyone who holds it. The sender need not prove possession of any key.
# - A *JSON Web Token* (JWT) is a token that contains a JSON object. In its usual, signed form, it consists of a header,
#   this object and a signature.
# - A *claim* is one entry in a JSON Web Token, such as `exp`, the time from which the token is no longer valid.
# - The *issuer* of a token (`iss`) is the server that created it. Its *subject* (`sub`) is the user or program that it
#   describes.
# - The *audience* of a token (`aud`) is the set of services for which it is intended.
# - *Integrity* of a message means that its receiver notices if it has been altered.
# - *Confidentiality* of a message means that only its intended receivers can read it.
# - *Base64url* encodes bytes as text and needs no key. It differs from Base64 in using `-` and `_` in place of `+` and
#   `/`.
# - A *message authentication code* (MAC), or tag, is computed from a message and a shared secret. It provides
#   integrity, but anyone who can verify it can also produce it.
# - In *mutual TLS*, the client also presents a certificate and signs the handshake with its private key.

# %% [markdown] name="token-notes-assumptions" tags=["notes"]
# #### Assumptions
#
# - **A1.** Only the login server has its private key.
# - **A2.** The bank accepts a token only if its signature is valid under the login server's public key and that key's
#   algorithm. The header cannot override this. The bank takes all claims from the signed data.
# - **A3.** The bank accepts a token only if `aud` is present and one of its names matches the bank's exactly.
# - **A4.** The bank accepts a token only if `exp` is present and the bank's clock shows an earlier time.
# - **A5.** The bank's clock is never more than $d$ seconds behind the login server's.
#
# The bank thus performs three checks, each of which stops a different attack. Without the signature check (A2), Eve
# could write a token for any user. The header must not determine the algorithm, because Eve can write the header too
# and would choose `none`. Without the audience check (A3), the photo service could present Ann's genuine token to the
# bank, and without the expiry check (A4), a stolen token would work forever. The following listing combines the three
# checks.
#
# ```text
# when a token arrives:
#     unless its signature is valid under our stored key and algorithm: reject
#     read the claims from the signed data
#     unless aud is present and one of its names equals ours: reject
#     unless exp is present and our clock is before it: reject
#     accept it for the user in sub
# ```

# %% [markdown] name="token-problem-arrivals" tags=["problem"]
# **Problem 1 (4 marks).** Suppose that A1 to A4 hold and the bank's clock reads 1000. The login server has issued three
# tokens for Ann. Token 1 has audience `["bank", "mail"]` and `exp` 1001. Token 2 has audience `"bank"` and `exp` 1000.
# Token 3 was issued with audience `"photos"` and `exp` 2000, but Ann has changed `"photos"` to `"bank"`. Ann sends all
# three, and the mail service also sends token 1. What does the bank do in each case, and why?
#
# <details><summary>Solution and marks</summary>
#
# - It accepts token 1 from Ann: the bank is in the audience, and 1000 is earlier than 1001. **(1)**
# - It rejects token 2, because 1000 is not earlier than `exp` (A4). **(1)**
# - It rejects token 3, because the signature is no longer valid (A2). It does not matter that Ann herself made the
#   change. **(1)**
# - It accepts token 1 from the mail service, since no check depends on the sender. **(1)**
#
# </details>

# %% name="token-problem-arrivals-key" tags=["key"]
from dslab.problems import Choice, Problem


def verdict(case, right, **aimed):
    questions = {"A2": "Does this token differ from what the login server signed?",
                 "A3": "Which names does the bank find in this token's audience?",
                 "A4": "Is 1000 earlier than this token's `exp`?"} | aimed
    return Choice(case, right, {option: text for option, text in questions.items() if option != right})


Problem(
    intro='For each case, write `"accepted"` or the assumption whose check rejects the token.',
    token_1=verdict("token 1 from Ann", "accepted"),
    token_2=verdict("token 2", "A4", accepted="Is a token still valid at the time `exp`?"),
    token_3=verdict("token 3", "A2", accepted="Which parts of a token does the signature cover?"),
    from_mail=verdict("token 1 from the mail service", "accepted",
                      A3="Does the audience name the senders or the receivers?"),
)

# %% [markdown] name="token-notes-argument" tags=["notes"]
# #### The argument
#
# **Proposition 5.3.1.** Suppose that A1 to A5 hold and the bank accepts a token for user $u$. Then the login server has
# authenticated $u$ and has issued exactly these claims for use at the bank. At the time of the check, the login
# server's clock reads less than `exp` plus $d$.
#
# We first use the signature to show that the login server wrote the claims. We can then trust what they say about the
# user, the audience and the expiry time.
#
# **Argument.**
#
# 1. Since the bank accepted the token, the signature is valid under the login server's public key and the right
#    algorithm (A2).
# 2. Signatures cannot be forged (G1), and they cover the header and all claims (G2), so someone with the private key
#    signed exactly this header and these claims.
# 3. The signer was the login server, since nobody else has the key (A1).
# 4. The bank read $u$ from these claims (A2). The login server issues a token only after authenticating its subject
#    (G3), so it has authenticated $u$.
# 5. The bank found its own name in the audience (A3), which the login server wrote (step 3). No other service has that
#    name (G3), so the token was intended for the bank.
# 6. At the time of the check, the bank's clock reads less than the `exp` that the login server chose (A4, step 3).
# 7. The login server's clock is at most $d$ ahead of the bank's (A5), so it reads less than `exp` plus $d$. ∎
#
# ![](checks.svg)
#
# Here the bank need not check `iss`, because it holds the key of only one issuer. With several issuers, it must also
# check that the key belongs to the issuer named in the token. Otherwise one issuer could sign tokens for another's
# users.

# %% [markdown] name="token-problem-newsletter" tags=["problem"]
# **Problem 2 (4 marks).** The login server also sends out the bank's newsletter. Each email has an unsubscribe link
# containing a token signed with the usual key. The token's `sub` is the reader, its audience is the bank, and it is
# valid for a year. Assume that A1 to A5 hold. Ann forwards a newsletter to Eve. What can Eve do, and where does the
# argument fail? Give a fix that does not change how the bank checks login tokens. Would a lifetime of one day fix the
# problem?
#
# <details><summary>Solution and marks</summary>
#
# - Eve presents the link's token as a login token. It passes every check, so she gets into Ann's account. **(1)**
# - G3 is false, and so is step 4: the key has signed a token for which nobody was authenticated. **(1)**
# - Sign the links with a different key, or give them an audience of their own. **(1)**
# - No. Eve would have less time, but the same attack would work. **(1)**
#
# </details>

# %% name="token-problem-newsletter-key" tags=["key"]
from dslab.problems import Choice, Problem, Value

Problem(
    guarantee=Choice("the false guarantee", "G3",
                     {"G1": "Does Eve need a signature that the login server has not made?",
                      "G2": "Does Eve change any part of the token?"}),
    step=Value("the number of the first step that fails", 4, "What did Ann have to do to get this token?",
               [(3, "Who signed the link's token?"), (5, "Whose name did the login server write into the audience?")]),
    fixes=Choice("the fixes that work",
                 ["Sign the links' tokens with a different key.", "Give the links' tokens an audience of their own."],
                 {"Let the links' tokens expire after one day.": "What if Ann forwards the newsletter immediately?",
                  'Add the claim "unsubscribe only" to the links\' tokens.': "Does any of the bank's checks read it?"},
                 "Which of the bank's three checks can you make the link's token fail at any time?"),
)

# %% [markdown] name="token-notes-without" tags=["notes"]
# #### Drop an assumption
#
# Three rows use the chart in these notes, and two use charts from the lesson. We take $d = 30$. In rows A1 and A5, the
# bank performs every check and notices nothing wrong.
#
# | without | where | what happens | first false line |
# |---|---|---|---|
# | A1 | In these notes, the token is signed "with the stolen key". | Eve's token for admin is accepted. | step 3 |
# | A2 | In "Forge a token", `sub` is admin and `alg` is none. | `careless_check` opens the admin account. | step 1 |
# | A3 | In "A genuine token", *Check aud* is off. | The photo service gets into Ann's bank account. | step 5 |
# | A4 | In these notes, the token is "expired", and *Check exp* is off. | It is accepted 60 s after `exp`. | step 6 |
# | A5 | It goes to "the slow bank", with *Check exp* on. | That clock is 300 s behind, so the token passes. | step 7 |

# %% name="token-notes-without-key" tags=["key"]
from dslab.problems import FalseLine, Line

FalseLine(
    "A1",
    "Without A1, Eve has a copy of the login server's private key. She presents a token for admin, and the bank "
    "accepts it.",
    Line("step 1", "The signature is valid under the login server's public key.", "true",
         "The bank has verified it, and a copy of a key signs just as well as the original."),
    Line("step 2", "Someone with the private key signed exactly these claims.", "true",
         "Eve has that key, so she did not have to forge a signature."),
    Line("step 3", "The login server signed the token.", "first",
         'Eve signed it, and no check can tell. Choose "with the stolen key" in the chart below to see this.'),
    Line("step 4", "The login server has authenticated the token's subject.", "later",
         "Nobody has logged in as admin, but this step relies on knowing where the claims came from."),
)

# %% [markdown] name="token-without-task" tags=["notes"]
# So that every run looks the same, the lab derives its keys from names, which lets Eve steal the login server's key
# with `key_from_name`. The chart starts with a token that she has signed with her own key. Open the folded table above,
# and try the settings in rows A1, A4 and A5.

# %% name="token-without" tags=["notes"]
show_token({"with Eve's key": bank.log_in("admin", audience="bank", key=visits.FORGER),
            "with the stolen key": bank.log_in("admin", audience="bank", key=key_from_name("login")),
            "expired": bank.log_in("Ann", audience="bank", minutes=-1)},
           {"the bank": bank.BANK, "the slow bank": bank.BANK._replace(now=bank.NOW - 300)}, switch="exp")

# %% [markdown] name="token-notes-limits" tags=["notes"]
# #### What the proposition does not say
#
# The proposition does not say that it was $u$ who sent the token. The bank checks only the token's contents, so a copy
# of a bearer token passes too, any number of times. If the audience names several services, each of them can use the
# token at the others.
#
# ![](copy.svg)
#
# The signature provides integrity but not confidentiality, since base64url is not encryption. TLS hides a token while
# it is in transit, but does not hide it from the browser or keep it out of a server's log. Nor does the signature cover
# the accompanying request, so a thief can attach the token to a request of her own.
#
# The claims were true when the token was issued. If the login server blocks Ann a minute later, however, her token
# keeps working until it expires. The bank does not notice, because it never consults the login server.
#
# #### In real systems
#
# Because clocks differ, receivers often allow some *leeway*: they accept a token for a short time after `exp`. With a
# leeway of 60 s, a stolen token also works for 60 s longer, so the proposition's bound grows by 60 s.
#
# When an issuer replaces its key, tokens signed with the old key are still in use. The issuer therefore publishes a
# list of public keys, and the `kid` field in a token's header names one of them.
#
# ![](keys.svg)
#
# A library checks only what it is told to check. In joserfc, `jwt.decode` verifies only the signature. Unless your
# program checks the claims in a second step, it will accept even an expired token intended for another audience.
#
# Our argument assumes that the key signs only login tokens (G3), but a real issuer often signs several kinds of token,
# and a receiver may mistake one kind for another. RFC 8725 therefore recommends *explicit typing* for new uses of JWTs
# (section 3.11). The issuer names the kind of token in the header's `typ` field, which the signature covers (G2), and
# the receiver rejects any token whose type is not the one it expects.
#
# The HS256 algorithm uses a message authentication code in place of a signature. Our argument does not cover HS256,
# because step 3 needs a key that only the login server has (A1).
#
# An issuer can also bind a token to the client's certificate (RFC 8705), in which case the receiver requires mutual TLS
# with that certificate. A thief who has copied only the token cannot complete the handshake, because she lacks the
# certificate's private key.

# %% [markdown] name="token-problem-leeway" tags=["problem"]
# #### More problems
#
# **Problem 3 (4 marks).** A token's `exp` is 300 s after it is issued, by the login server's clock. The bank's clock
# differs from that clock by at most 20 s in either direction. The bank accepts a token as long as its clock reads less
# than `exp` plus a leeway $w$. Find the smallest $w$ for which it never rejects an unexpired token, and prove that it
# is the smallest. With this $w$, for how long after it is issued can a stolen token work?
#
# <details><summary>Solution and marks</summary>
#
# - When the token's age is $t < 300$, the bank computes an age of at most $t + 20 < 320$, so $w = 20$ is
#   enough. **(1)**
# - Let $0 \le w < 20$, and let the bank's clock be 20 s ahead. The bank rejects the token at age $280 + w$, which is
#   below 300. **(1)**
# - The bank computes an age of at least $t - 20$ and accepts only if that is below 320, so $t < 340$. **(1)**
# - A bank whose clock is 20 s behind does accept the token until then. The clock error counts twice. **(1)**
#
# </details>

# %% [markdown] name="token-problem-pseudocode" tags=["problem"]
# **Problem 4 (4 marks).** The bank now trusts several issuers, which name their users independently of each other. Its
# `keys` table maps an issuer and a `kid` to a public key and its algorithm. Write pseudocode that either returns the
# account for a token or rejects the token. A dishonest issuer must not be able to access the accounts of another
# issuer's users. Why may you read `iss` before you have verified the signature?
#
# <details><summary>Solution and marks</summary>
#
# ```text
# if kid, iss, sub, aud or exp is missing: reject
# if (iss, kid) is not in keys: reject
# unless the signature is valid under the key and algorithm in keys[iss, kid]: reject
# unless one name in aud equals ours and our clock is before exp: reject
# return (iss, sub)
# ```
#
# - The key is looked up by issuer and `kid` together, and the algorithm comes from the table. **(1)**
# - The signature, audience and expiry are checked, and a token with a missing claim is rejected. **(1)**
# - The account is identified by issuer and subject together, since any issuer can name a user Ann. **(1)**
# - Until the signature is verified, `iss` only selects a trusted key. A forger who names another issuer cannot produce
#   that issuer's signature (G1). **(1)**
#
# </details>

# %% [markdown] name="token-problem-shared" tags=["problem", "solution"]
# **Problem 5 (6 marks): A bank and a forum.** A login server protects its JSON Web Tokens with HS256, which uses the
# same secret to compute and to verify a tag. It shares this secret with a bank and a forum, both of which check the
# tag, the audience and the expiry. An attacker takes over the forum, where Ann has never logged in.
#
# (a) Define a bearer token and its audience.
#
# (b) Can the attacker open Ann's bank account?
#
# (c) Does the audience check help?
#
# (d) Change the design so that the attacker cannot open the account, and explain why.
#
# (e) For one month, the bank is to accept both the old and the new kind of token. Is Ann safe during that month?
#
# <details><summary>Solution and marks</summary>
#
# - (a) A bearer token works for anyone who holds it. Its audience is the set of services for which it is
#   intended. **(1)**
# - (b) Yes. The attacker has the secret, so she creates a token for Ann with a valid tag and a future expiry
#   time. **(1)**
# - (c) It does not help, because she writes the audience herself. **(1)**
# - (d) Sign with a private key that only the login server has. A separate secret per service also earns this
#   row. **(1)**
# - (d) The forum then has no means of creating a token that the bank accepts. **(1)**
# - (e) No. The attacker chooses the old kind, which she can forge as long as the bank accepts that secret. **(1)**
#
# Any design in which the forum cannot create a token that the bank accepts earns both rows of (d), provided that the
# reason is given.
#
# </details>

# %% [markdown] name="token-reading" tags=["reading"]
# ### Reading
#
# - [Tim McLean's report](https://auth0.com/blog/2015/03/31/critical-vulnerabilities-in-json-web-token-libraries/) also
#   describes a second way to forge a token.
# - [RFC 8725](https://www.rfc-editor.org/rfc/rfc8725), "JSON Web Token Best Current Practices".
# - The [tokens](workshops/tokens.ipynb) workshop covers more forgeries and shows why logging out is hard.

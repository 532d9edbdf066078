# %% [markdown] name="tokens-title"
# # Tokens
#
# In this workshop you will forge tokens for four careless banks, which exist only in this notebook. Then you will take
# the login server's side, replacing its key and letting its users log out.
#
# Work through [part 5.3](../05-security.ipynb#tokens), on JSON Web Tokens, before you start.

# %% name="tokens-progress" tags=["explain"] fold="Your progress"
from dslab import progress

progress("tokens")

# %% [markdown] name="forge-why" tags=["why"]
# <a id="forge"></a>
# ## Four ways to forge a token
#
# In 2018, a flaw in Cisco's node-jose library came to light. The library did check a token's signature, but with a key
# supplied by the token itself, so anybody could write a token that it would accept.
#
# In this part you will find four mistakes in code that checks signatures, and forge a token to exploit each one.

# %% name="forge-setup"
from IPython.display import display

from dslab import Prediction, show_source
from dslab.services import tokens
from dslab.lessons.tokens import forgery, questions, show_token
from dslab.lessons.tokens import forgery as dslab_forgery
from dslab.lessons.tokens.forgery import BANKS, EVES_KEY, as_secret

# %% [markdown] name="forge-banks-task" tags=["explain"]
# ### Four banks
#
# The tokens here are JSON Web Tokens, which consist of a header, claims and a signature. The `sub` claim names the
# user, and `alg` in the header names the signature algorithm. You will meet three values of `alg`:
#
# - With `EdDSA`, a private key creates the signature and a public key verifies it. Our login server uses this
#   algorithm.
# - With `HS256`, the same key, called the secret, both creates and verifies the signature.
# - With `none`, there is no signature.
#
# The header can also hold a complete public key, in its `jwk` (JSON Web Key) entry.
#
# The next cell shows the code of four banks. Each bank is given a token and the login server's public key, and returns
# either the claims that it believes or `None` to reject the token. The banks use three functions:
#
# - `tokens.read(token)` returns two dictionaries, the header and the claims, without checking the signature.
# - `tokens.signed_claims(token, key)` returns the claims if the signature matches the key, and `None` otherwise.
# - `as_secret(public_key)` turns the bytes of a public key into a secret for HS256.

# %% name="forge-banks" tags=["explain"]
for check in (forgery.bank_a, forgery.bank_b, forgery.bank_c, forgery.bank_d):
    display(show_source(check))

# %% [markdown] name="forge-predict-task" tags=["predict"]
# ### A token from Eve
#
# Eve has written a token for the user `admin` and signed it with HS256, using the login server's public key as the
# secret. She now sends the token to bank C.
#
# Once you have answered, the heading of the picture tells you what the bank did. The numbered checks show what a
# careful bank would find. A check says "Missed" if the token fails it but was accepted anyway.

# %% name="forge-predict" tags=["predict"] fold="Chart: A token made by Eve"
show_token(forgery.MADE_BY_EVE, BANKS["bank C"], predict=Prediction(**questions.PUBLIC_AS_SECRET))

# %% [markdown] name="forge-break-task" tags=["play"]
# ### Edit a token
#
# This time, Eve has logged in under her own name and has a genuine token. Click `Eve` in the picture and replace it
# with `admin`. Then choose each bank in the *Send it to* menu.

# %% name="forge-break" tags=["play"] fold="Chart: Edit a token"
show_token(forgery.EVES_TOKEN, BANKS)

# %% [markdown] name="forge-break-answer" tags=["play"]
# <details><summary>Which bank opens admin's account?</summary>
#
# Only bank A does. After your edit, the signature no longer matches the claims. Bank A checks the signature but never
# looks at the result.
#
# </details>

# %% [markdown] name="forge-tokens-statement" tags=["exercise"]
# ### Exercise: forge four tokens (15 minutes)
#
# Write a function that returns a token that makes the given bank open the `"admin"` account.
#
# - `bank` is `"A"`, `"B"`, `"C"` or `"D"`.
# - `token` is an ordinary user's genuine token, which is valid at all four banks.
# - `public_key` is the login server's public key, which changes each time you run the check.
#
# Each bank also checks three claims, in code that is not shown: your token needs the right issuer (`iss`), the right
# audience (`aud`), and an `exp` that has not yet passed.
#
# Besides `tokens.read` and `as_secret`, you can use these:
#
# - `tokens.unsigned(header, claims)` builds an unsigned token from two dictionaries.
# - `tokens.sign(claims, key)` builds a token signed with a private key or a secret, and sets `alg` to match the key. An
#   extra argument, such as `colour="red"`, becomes an entry in the header.
# - `EVES_KEY` is Eve's own private key.
# - `tokens.public(key)` returns the public key corresponding to a private key.

# %% name="forge-tokens-exercise" tags=["exercise"] points=5 learned="A receiver must choose the algorithm and the key itself."
def forge(bank, token, public_key):
    ### BEGIN SOLUTION
    claims = {**tokens.read(token)[1], "sub": "admin"}
    if bank == "C":
        return tokens.sign(claims, as_secret(public_key))
    if bank == "D":
        return tokens.sign(claims, EVES_KEY, jwk=tokens.public(EVES_KEY))
    return tokens.unsigned({"alg": "nOnE"}, claims)
    ### END SOLUTION

# %% [markdown] name="forge-tokens-hints" tags=["hints"]
# 1. Read the code one bank at a time, looking for a path that returns claims the login server never signed. What does A
#    do with the result of its check, and how do B's two tests of `alg` differ? For C and D, ask where the verification
#    key comes from and whether you have a matching key.
# 2. Start from the genuine token's claims and change only the user. Two banks can be fooled without any signature,
#    though one of them rejects the usual spelling of that algorithm. One bank uses something public as a secret, so you
#    can sign with it too. The last trusts a key in the token's own header, so that key must match your signature.

# %% name="forge-tokens-mutant-same-user" tags=["mutant"] property="Which claim names the user"
def forge(bank, token, public_key):
    claims = {**tokens.read(token)[1]}
    if bank == "C":
        return tokens.sign(claims, as_secret(public_key))
    if bank == "D":
        return tokens.sign(claims, EVES_KEY, jwk=tokens.public(EVES_KEY))
    return tokens.unsigned({"alg": "nOnE"}, claims)

# %% name="forge-tokens-mutant-only-sub" tags=["mutant"] property="a claim is wrong or missing"
def forge(bank, token, public_key):
    claims = {"sub": "admin"}
    if bank == "C":
        return tokens.sign(claims, as_secret(public_key))
    if bank == "D":
        return tokens.sign(claims, EVES_KEY, jwk=tokens.public(EVES_KEY))
    return tokens.unsigned({"alg": "nOnE"}, claims)

# %% name="forge-tokens-mutant-plain-none" tags=["mutant"] property="past the first"
def forge(bank, token, public_key):
    claims = {**tokens.read(token)[1], "sub": "admin"}
    if bank == "C":
        return tokens.sign(claims, as_secret(public_key))
    if bank == "D":
        return tokens.sign(claims, EVES_KEY, jwk=tokens.public(EVES_KEY))
    return tokens.unsigned({"alg": "none"}, claims)

# %% name="forge-tokens-mutant-own-key" tags=["mutant"] property="Which key does bank C"
def forge(bank, token, public_key):
    claims = {**tokens.read(token)[1], "sub": "admin"}
    if bank == "C":
        return tokens.sign(claims, EVES_KEY)
    if bank == "D":
        return tokens.sign(claims, EVES_KEY, jwk=tokens.public(EVES_KEY))
    return tokens.unsigned({"alg": "nOnE"}, claims)

# %% name="forge-tokens-mutant-their-key" tags=["mutant"] property="Where does bank D"
def forge(bank, token, public_key):
    claims = {**tokens.read(token)[1], "sub": "admin"}
    if bank == "C":
        return tokens.sign(claims, as_secret(public_key))
    if bank == "D":
        return tokens.sign(claims, EVES_KEY, jwk=public_key)
    return tokens.unsigned({"alg": "nOnE"}, claims)

# %% name="forge-tokens-check" tags=["check"] points=4 title="Opens admin's account at all four banks"
dslab_forgery.judge("forge-tokens", forge)

# %% name="forge-tokens-hidden" tags=["hidden"] points=1 title="Does so in cases you have not seen"
dslab_forgery.judge("forge-tokens", forge, users=["Mallory", "Trudy"])

# %% [markdown] name="forge-own-task" tags=["play"]
# ### Your tokens at a careful bank
#
# The *Token* menu now holds your four tokens. Send each one to the bank you made it for, and then to *a careful bank*.
# Which check stops it there?

# %% name="forge-own" tags=["play"] fold="Chart: Your tokens"
forgery.show_forged(forge)

# %% [markdown] name="forge-own-answer" tags=["play"]
# <details><summary>What does the careful bank do differently?</summary>
#
# It rejects all four tokens at check 1 or 2. It uses only the key it already has, and only the algorithm that goes with
# that key. Banks B, C and D let the header decide how the signature is checked, but it is the forger who writes the
# header.
#
# </details>

# %% [markdown] name="forge-summary" tags=["reflect"]
# ### In short
#
# A signature protects a token only if the receiver checks it and acts on the result. The forger writes the header, so
# the receiver must never let the header supply the key or choose the algorithm. It uses a key that it already trusts,
# and only the algorithm that goes with that key.

# %% [markdown] name="forge-reading" tags=["reading"]
# ### Reading
#
# - The flaw in node-jose is listed as CVE-2018-0114.

# %% [markdown] name="rotate-why" tags=["why"]
# <a id="rotate"></a><a id="Change-the-key"></a>
# ## Key rotation: change the key
#
# In 2023, attackers read the e-mail of about 25 organisations, including parts of the US government. They had forged
# tokens with a key stolen from Microsoft. The key dated from 2016 and had never been replaced.
#
# A login server should replace its key regularly, a practice known as *key rotation*. In this part you will plan a
# rotation that no user notices.

# %% name="rotate-setup"
from dslab import Prediction
from dslab.lessons.tokens import questions, rotation, show_token
from dslab.lessons.tokens import rotation as dslab_rotation

# %% [markdown] name="rotate-predict-task" tags=["predict"]
# ### A new key
#
# The login server signs tokens with a private key and publishes a list of its public keys. The bank fetches a copy of
# this list every five minutes. In a token's header, `kid` names the key that signed the token.
#
# 1. Ann logs in and gets a token that is valid for ten minutes. The bank fetches the list.
# 2. A minute later, the login server starts signing with the key `new` and publishes it in place of `old`. Then Bob
#    logs in.
# 3. After another minute, Ann and Bob send their tokens to the bank.
#
# The picture shows Bob's token. After you have answered, choose Ann's in the *Token* menu as well.

# %% name="rotate-predict" tags=["predict"] fold="Chart: A new key"
show_token(rotation.TOKENS, rotation.THE_BANK, predict=Prediction(**questions.NEW_KEY))

# %% [markdown] name="rotate-break-task" tags=["play"]
# ### Try two simple plans
#
# A plan is a function that tells the login server what to do in each `minute`. It returns the signing key and the list
# of keys to publish. The plan below changes both in minute 0.
#
# The bank keeps each copy for `cache` minutes (here 5), fetching a new one in minutes 4, 9, 14 and so on. A token is
# valid for `lifetime` minutes (here 10). One user logs in each minute, so ten users have a valid token at any time.
#
# The cell prints a table with a new row whenever something changes. The "users refused" column counts how many of the
# ten the bank refuses, and the last column shows whether a thief with the old private key can still get in.
#
# 1. Run the cell. Which users does the bank refuse?
# 2. Replace `["new"]` with `["old", "new"]` and run it again. What gets better, and what gets worse?

# %% name="rotate-break" tags=["play"]
def simple_plan(minute, cache, lifetime):
    return "new", ["new"]


print(rotation.table(simple_plan))

# %% [markdown] name="rotate-break-answer" tags=["play"]
# <details><summary>What happened?</summary>
#
# 1. Initially, the bank refuses the users who logged in after the change. In minute 4, it gains the new key and loses
#    the old one, so it now refuses those who logged in before the change.
# 2. From minute 4 onwards, the bank refuses nobody. However, the first four minutes are as bad as before, and a stolen
#    old key works forever.
#
# </details>

# %% [markdown] name="rotate-keys-statement" tags=["exercise"]
# ### Exercise: plan a key rotation (15 minutes)
#
# Write a plan with two properties:
#
# 1. The bank never refuses a user whose token is still valid.
# 2. From minute `cache + lifetime + 2` onwards, the old key is no longer published. This leaves you a little time to
#    spare.
#
# Return the signing key, `"old"` or `"new"`, and the list of keys to publish. Your plan must work for any values of
# `cache` and `lifetime`.
#
# - `minute` is 0, 1, 2 and so on. Before minute 0, the login server used and published only the old key.
# - `cache` is the maximum age of the bank's copy. This time, you don't know when the bank fetches it. If `cache` is 5,
#   the copy it holds in minute 20 can date from any minute from 15 to 20.
# - `lifetime` is how long a token remains valid. If it is 10, a token issued in minute 20 is still valid in minute 29,
#   but not in minute 30.

# %% name="rotate-keys-exercise" tags=["exercise"] points=5 learned="Publish a new key before you use it, and keep the old one until its tokens have expired."
def plan(minute, cache, lifetime):
    ### BEGIN SOLUTION
    signs = "new" if minute >= cache else "old"
    published = ["old", "new"] if minute < cache + lifetime else ["new"]
    return signs, published
    ### END SOLUTION

# %% [markdown] name="rotate-keys-hints" tags=["hints"]
# 1. Draw a timeline with `cache` = 5 and `lifetime` = 10, and publish the new key in minute 0. Mark the first minute in
#    which even the oldest copy at the bank contains that key. If you sign with the old key until then, when does the
#    last such token expire?
# 2. The plan has three stages: announce the new key, start signing with it, and withdraw the old one. Both keys are
#    published during the first two. The first stage lasts until every possible copy contains the new key, and the
#    second until every old token has expired. Calculate both times from the arguments.

# %% name="rotate-keys-mutant-at-once" tags=["mutant"] property="every copy have the new key"
def plan(minute, cache, lifetime):
    signs = "new" if minute >= 0 else "old"
    published = ["old", "new"] if minute < cache + lifetime else ["new"]
    return signs, published

# %% name="rotate-keys-mutant-drops-early" tags=["mutant"] property="last token with the old key"
def plan(minute, cache, lifetime):
    signs = "new" if minute >= cache else "old"
    published = ["old", "new"] if minute < lifetime else ["new"]
    return signs, published

# %% name="rotate-keys-mutant-for-ever" tags=["mutant"] property="still published"
def plan(minute, cache, lifetime):
    signs = "new" if minute >= cache else "old"
    published = ["old", "new"]
    return signs, published

# %% name="rotate-keys-mutant-fixed" tags=["mutant"] property="every copy have the new key"
def plan(minute, cache, lifetime):
    signs = "new" if minute >= 5 else "old"
    published = ["old", "new"] if minute < cache + lifetime else ["new"]
    return signs, published

# %% name="rotate-keys-check" tags=["check"] points=4 title="Removes the old key and refuses no user"
dslab_rotation.judge("rotate-keys", plan)

# %% name="rotate-keys-hidden" tags=["hidden"] points=1 title="Does so in cases you have not seen"
dslab_rotation.judge("rotate-keys", plan, times=[(7, 7), (2, 19), (23, 4)])

# %% [markdown] name="rotate-own-task" tags=["play"]
# ### Your plan at work
#
# The next cell prints the table for your plan. Every row should now say "0 of 10". Look at the last column too. Would
# you use this plan if you knew that the old key had been stolen?

# %% name="rotate-own" tags=["play"]
print(rotation.table(plan, cache=5, lifetime=10))

# %% [markdown] name="rotate-own-answer" tags=["play"]
# <details><summary>What if the key has been stolen?</summary>
#
# With your plan, the thief can get in until the bank's copy loses the old key. Depending on the plan, the table shows
# this in minute 14 or 19. The bank can't tell forged tokens from genuine ones, because both are signed with the same
# key.
#
# After a theft, it is better to withdraw the old key immediately, although users then have to log in again. Even so,
# the stolen key keeps working until the bank fetches its next copy.
#
# </details>

# %% [markdown] name="rotate-summary" tags=["reflect"]
# ### In short
#
# Receivers keep copies of the list of keys, and tokens stay valid after their key has stopped signing. A rotation that
# nobody notices therefore needs a period in which both keys are published. A stolen key should be withdrawn at once
# instead, even though users then have to log in again.

# %% [markdown] name="rotate-reading" tags=["reading"]
# ### Reading
#
# - [Forged from 2016](https://paragmali.com/blog/forged-from-2016-how-storm-0558-turned-one-stolen-signing-ke/)
#   tells the story of Microsoft's key.

# %% [markdown] name="logout-why" tags=["why"]
# <a id="logout"></a><a id="Logging-out"></a>
# ## Revocation: logging out
#
# In September 2018, attackers stole the tokens of about 30 million Facebook users. Facebook invalidated the tokens of
# 90 million accounts, whose users had to log in again.
#
# To *revoke* a token is to invalidate it before it expires. In this part you will revoke the token on a phone that Ann
# has lost.

# %% name="logout-setup"
from dslab import Prediction
from dslab.lessons.tokens import bank, logout, questions, show_token
from dslab.lessons.tokens import logout as dslab_logout

# %% [markdown] name="logout-predict-task" tags=["predict"]
# ### A copy of a token
#
# Ann logs in and gets a token for the bank that is valid for 600 seconds. It contains a new claim, `jti`, which is the
# token's id, in this case `t1`.
#
# A thief copies the token. Ann then logs out at the login server, and her browser deletes her token. The thief sends
# the copy straight away, and the bank performs the same careful checks as in part 5.3.

# %% name="logout-predict" tags=["predict"] fold="Chart: After a logout"
show_token(logout.ANNS_TOKEN, bank.BANK, predict=Prediction(**questions.AFTER_LOGOUT))

# %% [markdown] name="logout-break-task" tags=["play"]
# ### Get past the list
#
# Now the login server gives the bank a *deny list*, which contains the ids of the tokens it has revoked. The bank
# refuses any token whose `jti` is on the list. To keep the list short, the login server removes an id as soon as its
# token expires.
#
# In the next cell, this list is called `denied`. The thief sends Ann's token at time `second`, according to the login
# server's clock. The bank has its own `clock`, which is 60 seconds behind.
#
# Run the cell and look for the cross that marks the failed check. Then find a value of `second` at which the thief gets
# in.

# %% name="logout-break" tags=["play"] catalogue="X9"
second = 100  # since Ann logged in

denied = ["t1"] if second < 600 else []
show_token(logout.ANNS_TOKEN, logout.bank_with(denied, clock=second - 60))

# %% [markdown] name="logout-break-answer" tags=["play"]
# <details><summary>When does the thief get in?</summary>
#
# The thief gets in from second 600 to second 659. At second 600, the login server removes `t1` from the list, but the
# bank's clock shows only 540, so from the bank's point of view the token has not yet expired.
#
# </details>

# %% [markdown] name="deny-tokens-statement" tags=["exercise"]
# ### Exercise: write the deny list (15 minutes)
#
# Write a function that returns the deny list, such as `["t1", "t3"]`, in any order. All times are in seconds, by the
# login server's clock.
#
# - `issued` is a list of all tokens issued so far, such as `{"jti": "t1", "sub": "Ann", "iat": 0, "exp": 600}`. This
#   token was issued to Ann at second 0 (`iat`) and is invalid from second 600 onwards. Other tokens may have different
#   lifetimes.
# - `logouts` is a list of all logouts so far, each a tuple `(time, user, jti)`.
# - `now` is the current time.
#
# A user gets a new token at each login and can log out many times. There are two kinds of logout:
#
# - With `(100, "Ann", "t1")`, Ann logs out on one device, which revokes only token `t1`.
# - With `(100, "Ann", None)`, she logs out everywhere, which revokes all tokens issued to her at or before second 100.
#
# The bank's clock may be up to 60 seconds behind. List every revoked token that might not yet have expired by the
# bank's clock, and no others.

# %% name="deny-tokens-exercise" tags=["exercise"] points=5 learned="A JSON Web Token stays valid after a logout unless the receiver is told to refuse it."
def deny_list(issued, logouts, now):
    ### BEGIN SOLUTION
    return [token["jti"] for token in issued for time, user, jti in logouts
            if user == token["sub"] and jti in (None, token["jti"])
            and token["iat"] <= time and now < token["exp"] + 60]
    ### END SOLUTION

# %% [markdown] name="deny-tokens-hints" tags=["hints"]
# 1. Ann gets tokens at seconds 0, 50 and 200, and logs out everywhere at second 100. Which tokens does that revoke, and
#    does it affect Bob's? Her first token expires at second 600. What can the bank's clock show when `now` is 630, and
#    when it is 660?
# 2. Ask two questions about each token: does any logout revoke it, and could the bank still accept it? A logout with an
#    id applies only to that token. One without an id applies to the same user's earlier tokens, but not to those from a
#    later login. For the second question, compare the token's own `exp` with the slowest clock the bank may have.

# %% name="deny-tokens-mutant-all-devices" tags=["mutant"] property="does this logout name"
def deny_list(issued, logouts, now):
    return [token["jti"] for token in issued for time, user, jti in logouts
            if user == token["sub"]
            and token["iat"] <= time and now < token["exp"] + 60]

# %% name="deny-tokens-mutant-only-named" tags=["mutant"] property="without an id" catalogue="X8"
def deny_list(issued, logouts, now):
    return [token["jti"] for token in issued for time, user, jti in logouts
            if user == token["sub"] and jti == token["jti"]
            and token["iat"] <= time and now < token["exp"] + 60]

# %% name="deny-tokens-mutant-new-login" tags=["mutant"] property="exist when she logged out"
def deny_list(issued, logouts, now):
    return [token["jti"] for token in issued for time, user, jti in logouts
            if user == token["sub"] and jti in (None, token["jti"])
            and now < token["exp"] + 60]

# %% name="deny-tokens-mutant-for-ever" tags=["mutant"] property="still accept this token"
def deny_list(issued, logouts, now):
    return [token["jti"] for token in issued for time, user, jti in logouts
            if user == token["sub"] and jti in (None, token["jti"])
            and token["iat"] <= time]

# %% name="deny-tokens-mutant-exact-clock" tags=["mutant"] property="slow clock" catalogue="X9"
def deny_list(issued, logouts, now):
    return [token["jti"] for token in issued for time, user, jti in logouts
            if user == token["sub"] and jti in (None, token["jti"])
            and token["iat"] <= time and now < token["exp"]]

# %% name="deny-tokens-check" tags=["check"] points=4 title="Lists exactly the tokens that the bank must refuse"
import dslab

dslab.judge_generated("deny-tokens", deny_list, dslab_logout.SPECIFICATION, first=dslab_logout.CASES,
                      right=dslab_logout.RIGHT, minutes=15)

# %% name="deny-tokens-hidden" tags=["hidden"] points=1 title="Does so in cases you have not seen"
import dslab

dslab.judge_generated("deny-tokens", deny_list, dslab_logout.SPECIFICATION, seed=8100)

# %% [markdown] name="logout-own-task" tags=["play"]
# ### A lost phone
#
# Ann loses her phone. She logs out everywhere and then logs in again, while Bob stays logged in. The bank uses your
# list.
#
# Choose each of the three tokens in the *Token* menu. Then choose *Ann's lost phone* again and turn off *Check jti*.

# %% name="logout-own" tags=["play"] fold="Chart: Your deny list"
logout.show_list(deny_list)

# %% [markdown] name="logout-own-answer" tags=["play"]
# <details><summary>What does the list change?</summary>
#
# The bank refuses only the token on the lost phone. Without the `jti` check, anyone who finds the phone can open Ann's
# account until that token expires.
#
# The bank now depends on updates from the login server, because a logout takes effect only once the new list has
# arrived. Tokens should therefore still be short-lived, which limits the damage if the list is late and also keeps the
# list short.
#
# An opaque token needs no deny list, because the bank looks it up at the login server, which knows about the logout.
#
# </details>

# %% [markdown] name="logout-summary" tags=["reflect"]
# ### In short
#
# A receiver that checks a token by itself does not learn of a logout, so it needs a deny list. A revoked token must
# stay on that list until it has expired by the receiver's clock too. Tokens should still be short-lived, which keeps
# the list short and limits the damage if it arrives late.

# %% [markdown] name="logout-reading" tags=["reading"]
# ### Reading
#
# - [Facebook's report](http://newsroom.fb.com/news/2018/10/facebook-login-update/amp/).

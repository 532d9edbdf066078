# %% [markdown] name="tokens-title"
# # Tokens
#
# In this workshop, you forge tokens for four careless banks, which exist only in this notebook. Then you take the side
# of the login server: you replace its key, and you let its users log out.
#
# Work through [part 5.3](../05-security.ipynb#tokens), on JSON Web Tokens, before you start.

# %% name="tokens-progress" tags=["explain"] fold="Your progress"
from dslab import progress

progress("tokens")

# %% [markdown] name="forge-why" tags=["why"]
# <a id="forge"></a>
# ## Four ways to forge a token
#
# In 2018, a mistake in Cisco's library node-jose became known. The library checked the signature of a token, but with a
# key that the token itself supplied. So anybody could write a token that it accepted.
#
# In this part, you will find four mistakes in code that checks signatures, and forge a token for each of them.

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
# The tokens here are JSON Web Tokens, with a header, claims and a signature. The claim `sub` names the user, and `alg`
# in the header names the algorithm of the signature. You will meet three values of `alg`:
#
# - With `EdDSA`, a private key makes the signature, and a public key checks it. Our login server uses this algorithm.
# - With `HS256`, the same key makes the signature and checks it. This key is called the secret.
# - With `none`, there is no signature.
#
# The header can also hold a whole public key, in the entry `jwk` (JSON Web Key).
#
# The next cell shows the code of four banks. Each bank gets a token and the login server's public key. It returns the
# claims that it believes, or `None` to refuse the token. The banks use three functions:
#
# - `tokens.read(token)` returns two dictionaries, the header and the claims. It does not check the signature.
# - `tokens.signed_claims(token, key)` returns the claims if the signature fits the key, and otherwise `None`.
# - `as_secret(public_key)` turns the bytes of a public key into a secret for HS256.

# %% name="forge-banks" tags=["explain"]
for check in (forgery.bank_a, forgery.bank_b, forgery.bank_c, forgery.bank_d):
    display(show_source(check))

# %% [markdown] name="forge-predict-task" tags=["predict"]
# ### A token from Eve
#
# Eve has written a token for the user `admin` and signed it with HS256. As the secret, she used the login server's
# public key. Now she sends the token to bank C.
#
# After you have answered, the heading of the picture says what the bank did. The numbered checks show what a careful
# bank would find. A check says "Missed" if the token fails it but was accepted anyway.

# %% name="forge-predict" tags=["predict"] fold="Chart: A token made by Eve"
show_token(forgery.MADE_BY_EVE, BANKS["bank C"], predict=Prediction(**questions.PUBLIC_AS_SECRET))

# %% [markdown] name="forge-break-task" tags=["play"]
# ### Edit a token
#
# This time, Eve has logged in under her own name and has a genuine token. Click `Eve` in the picture, and replace it
# with `admin`. Then choose each bank in the menu *Send it to*.

# %% name="forge-break" tags=["play"] fold="Chart: Edit a token"
show_token(forgery.EVES_TOKEN, BANKS)

# %% [markdown] name="forge-break-answer" tags=["play"]
# <details><summary>Which bank opens the account of admin?</summary>
#
# Only bank A does. After your edit, the signature no longer fits the claims. Bank A checks the signature, but it never
# looks at the result.
#
# </details>

# %% [markdown] name="forge-tokens-statement" tags=["exercise"]
# ### Exercise: forge four tokens (15 minutes)
#
# Write a function that returns a token with which the given bank opens the account of `"admin"`.
#
# - `bank` is `"A"`, `"B"`, `"C"` or `"D"`.
# - `token` is a genuine token of an ordinary user. It is valid at all four banks.
# - `public_key` is the login server's public key. It is different each time you run the check.
#
# Each bank also checks three claims, in code that is not shown. Your token needs the right issuer (`iss`) and audience
# (`aud`), and an `exp` that has not passed.
#
# Besides `tokens.read` and `as_secret`, you can use these:
#
# - `tokens.unsigned(header, claims)` makes a token without a signature from two dictionaries.
# - `tokens.sign(claims, key)` makes a token that is signed with a private key or a secret. It sets `alg` to fit the
#   key. An extra argument, such as `colour="red"`, becomes an entry in the header.
# - `EVES_KEY` is Eve's own private key.
# - `tokens.public(key)` returns the public key that belongs to a private key.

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
# 1. Read the code of one bank at a time, and look for a path on which it returns claims that the login server never
#    signed. What does A do with the result of its check, and how do B's two tests of `alg` differ? For C and D, ask
#    where the key for the check comes from, and whether you have a key that fits.
# 2. Start from the genuine token's claims, and change only the user. Two banks can be fooled without any signature,
#    though one of them refuses the usual spelling of that algorithm. One bank uses something public as a secret, so
#    you can sign with it too. The last trusts a key in the token's own header, so that key must fit your signature.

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

# %% name="forge-tokens-check" tags=["check"] points=4 title="Opens the account of admin at all four banks"
dslab_forgery.judge("forge-tokens", forge)

# %% name="forge-tokens-hidden" tags=["hidden"] points=1 title="Does so in cases that you have not seen"
dslab_forgery.judge("forge-tokens", forge, users=["Mallory", "Trudy"])

# %% [markdown] name="forge-own-task" tags=["play"]
# ### Your tokens at a careful bank
#
# The menu *Token* now holds your four tokens. Send each one to the bank that you made it for, and then to *a careful
# bank*. Which check stops it there?

# %% name="forge-own" tags=["play"] fold="Chart: Your tokens"
forgery.show_forged(forge)

# %% [markdown] name="forge-own-answer" tags=["play"]
# <details><summary>What does the careful bank do differently?</summary>
#
# It refuses all four tokens at check 1 or 2. It uses only the key that it already has, and only the algorithm that
# belongs to this key. Banks B, C and D let the header decide how to check the signature, but the forger writes the
# header.
#
# </details>

# %% [markdown] name="forge-reading" tags=["reading"]
# ### Reading
#
# - The mistake in node-jose is listed as CVE-2018-0114.

# %% [markdown] name="rotate-why" tags=["why"]
# <a id="rotate"></a><a id="Change-the-key"></a>
# ## Key rotation: change the key
#
# In 2023, attackers read the e-mail of about 25 organisations, among them parts of the US government. They had forged
# tokens with a key stolen from Microsoft. The key was from 2016 and had never been replaced.
#
# A login server should replace its key regularly. This is called *key rotation*. In this part, you will plan a rotation
# that no user notices.

# %% name="rotate-setup"
from dslab import Prediction
from dslab.lessons.tokens import questions, rotation, show_token
from dslab.lessons.tokens import rotation as dslab_rotation

# %% [markdown] name="rotate-predict-task" tags=["predict"]
# ### A new key
#
# The login server signs tokens with a private key, and publishes a list of its public keys. The bank fetches a copy of
# this list every five minutes. In the header of a token, `kid` names the key that signed it.
#
# 1. Ann logs in and gets a token that lasts ten minutes. The bank fetches the list.
# 2. A minute later, the login server starts signing with the key `new`, and publishes it in place of `old`. Then Bob
#    logs in.
# 3. After one more minute, Ann and Bob send their tokens to the bank.
#
# The picture shows Bob's token. After you have answered, choose Ann's in the menu *Token*, too.

# %% name="rotate-predict" tags=["predict"] fold="Chart: A new key"
show_token(rotation.TOKENS, rotation.THE_BANK, predict=Prediction(**questions.NEW_KEY))

# %% [markdown] name="rotate-break-task" tags=["play"]
# ### Try two simple plans
#
# A plan is a function that tells the login server what to do in each `minute`. It returns the key to sign with and the
# list of keys to publish. The plan below changes both in minute 0.
#
# The bank keeps each copy for `cache` minutes, here 5. It fetches a new one in minutes 4, 9, 14 and so on. A token
# lasts `lifetime` minutes, here 10. One user logs in each minute, so ten users have a valid token at any time.
#
# The cell prints a table, with a new row whenever something changes. The column "users refused" counts how many of the
# ten the bank refuses. The last column says whether a thief with the old private key can still get in.
#
# 1. Run the cell. Which users does the bank refuse?
# 2. Replace `["new"]` with `["old", "new"]`, and run it again. What gets better, and what gets worse?

# %% name="rotate-break" tags=["play"]
def simple_plan(minute, cache, lifetime):
    return "new", ["new"]


print(rotation.table(simple_plan))

# %% [markdown] name="rotate-break-answer" tags=["play"]
# <details><summary>What happened?</summary>
#
# 1. At first, the bank refuses the users who logged in after the change. In minute 4, it gets the new key and loses the
#    old one. Now it refuses the users who logged in before the change.
# 2. From minute 4 on, the bank refuses nobody. But the first four minutes are as bad as before, and a stolen old key
#    works for ever.
#
# </details>

# %% [markdown] name="rotate-keys-statement" tags=["exercise"]
# ### Exercise: plan a key rotation (15 minutes)
#
# Write a plan with two properties:
#
# 1. The bank never refuses a user whose token is still valid.
# 2. From minute `cache + lifetime + 2` on, the old key is no longer published. This leaves you a little spare time.
#
# Return the key to sign with, `"old"` or `"new"`, and the list of keys to publish. Your plan must work for any values
# of `cache` and `lifetime`.
#
# - `minute` is 0, 1, 2 and so on. Before minute 0, the login server used and published only the old key.
# - `cache` is the greatest possible age of the bank's copy. This time, you don't know when the bank fetches it. If
#   `cache` is 5, the copy in minute 20 can be from any minute from 15 to 20.
# - `lifetime` says how long a token lasts. If it is 10, a token from minute 20 is still valid in minute 29, but not in
#   minute 30.

# %% name="rotate-keys-exercise" tags=["exercise"] points=5 learned="Publish a new key before you use it, and keep the old one until its tokens have expired."
def plan(minute, cache, lifetime):
    ### BEGIN SOLUTION
    signs = "new" if minute >= cache else "old"
    published = ["old", "new"] if minute < cache + lifetime else ["new"]
    return signs, published
    ### END SOLUTION

# %% [markdown] name="rotate-keys-hints" tags=["hints"]
# 1. Draw a timeline with `cache` = 5 and `lifetime` = 10, and publish the new key in minute 0. Mark the first minute
#    in which even the oldest copy at the bank has that key. If you sign with the old key until then, when does the
#    last such token expire?
# 2. The plan has three stages: announce the new key, start to sign with it, and withdraw the old one. Both keys are
#    published during the first two. The first stage lasts until every possible copy has the new key, and the second
#    until every old token has expired. Calculate both moments from the arguments.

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

# %% name="rotate-keys-hidden" tags=["hidden"] points=1 title="Does so in cases that you have not seen"
dslab_rotation.judge("rotate-keys", plan, times=[(7, 7), (2, 19), (23, 4)])

# %% [markdown] name="rotate-own-task" tags=["play"]
# ### Your plan at work
#
# The next cell prints the table for your plan. Every row should now say "0 of 10". Look at the last column, too. Would
# you use this plan if you knew that the old key had been stolen?

# %% name="rotate-own" tags=["play"]
print(rotation.table(plan, cache=5, lifetime=10))

# %% [markdown] name="rotate-own-answer" tags=["play"]
# <details><summary>What if the key has been stolen?</summary>
#
# With your plan, the thief can get in for at least 14 more minutes. The bank can't tell forged tokens from genuine
# ones, because the same key signed them.
#
# After a theft, it is better to remove the old key at once, although users then have to log in again. Even so, the
# stolen key works until the bank fetches its next copy.
#
# </details>

# %% [markdown] name="rotate-reading" tags=["reading"]
# ### Reading
#
# - [Forged from 2016](https://paragmali.com/blog/forged-from-2016-how-storm-0558-turned-one-stolen-signing-ke/)
#   tells the story of Microsoft's key.

# %% [markdown] name="logout-why" tags=["why"]
# <a id="logout"></a><a id="Logging-out"></a>
# ## Revocation: logging out
#
# In September 2018, attackers stole the tokens of about 30 million Facebook users. Facebook made the tokens of 90
# million accounts invalid, and these users had to log in again.
#
# To make a token invalid before it expires is to *revoke* it. In this part, you will revoke the token on a phone that
# Ann has lost.

# %% name="logout-setup"
from dslab import Prediction
from dslab.lessons.tokens import bank, logout, questions, show_token
from dslab.lessons.tokens import logout as dslab_logout

# %% [markdown] name="logout-predict-task" tags=["predict"]
# ### A copy of a token
#
# Ann logs in and gets a token for the bank that lasts 600 seconds. It has a new claim, `jti`, which is the id of the
# token. Here the id is `t1`.
#
# A thief copies the token. Then Ann logs out at the login server, and her browser deletes her token. The thief sends
# the copy straight away. The bank makes the same careful checks as in part 5.3.

# %% name="logout-predict" tags=["predict"] fold="Chart: After a logout"
show_token(logout.ANNS_TOKEN, bank.BANK, predict=Prediction(**questions.AFTER_LOGOUT))

# %% [markdown] name="logout-break-task" tags=["play"]
# ### Get past the list
#
# Now the login server gives the bank the ids of the tokens that it has revoked. This is called a *deny list*. The bank
# refuses every token whose `jti` is on it. To keep the list short, the login server removes an id as soon as its token
# expires.
#
# In the next cell, `denied` is this list. The thief sends Ann's token at the time `second`, by the login server's
# clock. The bank has its own `clock`, which is 60 seconds behind.
#
# Run the cell, and look for the cross that marks the failed check. Then find a value of `second` at which the thief
# gets in.

# %% name="logout-break" tags=["play"] catalogue="X9"
second = 100  # since Ann logged in

denied = ["t1"] if second < 600 else []
show_token(logout.ANNS_TOKEN, logout.bank_with(denied, clock=second - 60))

# %% [markdown] name="logout-break-answer" tags=["play"]
# <details><summary>When does the thief get in?</summary>
#
# The thief gets in from second 600 to second 659. At second 600, the login server removes `t1` from the list. But the
# bank's clock shows only 540, so for the bank the token has not expired yet.
#
# </details>

# %% [markdown] name="deny-tokens-statement" tags=["exercise"]
# ### Exercise: write the deny list (15 minutes)
#
# Write a function that returns the deny list, such as `["t1", "t3"]`, in any order. All times are seconds on the login
# server's clock.
#
# - `issued` is a list of all tokens so far, such as `{"jti": "t1", "sub": "Ann", "iat": 0, "exp": 600}`. This token was
#   issued to Ann at second 0 (`iat`) and is no longer valid from second 600 on. Other tokens may last a different time.
# - `logouts` is a list of all logouts so far. Each is a tuple `(time, user, jti)`.
# - `now` is the current time.
#
# A user gets a new token at each login, and can log out many times. There are two kinds of logout:
#
# - With `(100, "Ann", "t1")`, Ann logs out on one device. This revokes only the token `t1`.
# - With `(100, "Ann", None)`, she logs out everywhere. This revokes all tokens that she got at second 100 or
#   earlier.
#
# The bank's clock may be up to 60 seconds behind. List every revoked token that may not have expired yet on the bank's
# clock, and no other token.

# %% name="deny-tokens-exercise" tags=["exercise"] points=5 learned="A JSON Web Token stays valid after a logout, unless the receiver is told to refuse it."
def deny_list(issued, logouts, now):
    ### BEGIN SOLUTION
    return [token["jti"] for token in issued for time, user, jti in logouts
            if user == token["sub"] and jti in (None, token["jti"])
            and token["iat"] <= time and now < token["exp"] + 60]
    ### END SOLUTION

# %% [markdown] name="deny-tokens-hints" tags=["hints"]
# 1. Ann gets tokens at the seconds 0, 50 and 200, and logs out everywhere at second 100. Which tokens does that
#    revoke, and does it touch Bob's? Her first token expires at second 600. What can the bank's clock show when `now`
#    is 630, and when it is 660?
# 2. Ask two questions about each token: does any logout revoke it, and could the bank still accept it? A logout with
#    an id concerns only that token. One without an id concerns the same user's earlier tokens, but not those of a
#    later login. For the second question, compare the token's own `exp` with the slowest clock that the bank may
#    have.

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

dslab.judge_calls("deny-tokens", deny_list, dslab_logout.CASES, right=dslab_logout.RIGHT, minutes=15)

# %% name="deny-tokens-hidden" tags=["hidden"] points=1 title="Does so in cases that you have not seen"
import builtins
import dslab

dslab.judge_calls("deny-tokens", deny_list, dslab_logout.random_cases(builtins.range(8100, 8130)))

# %% [markdown] name="logout-own-task" tags=["play"]
# ### A lost phone
#
# Ann loses her phone. She logs out everywhere and then logs in again, while Bob stays logged in. The bank uses your
# list.
#
# Choose each of the three tokens in the menu *Token*. Then choose *Ann's lost phone* again, and turn off *Check jti*.

# %% name="logout-own" tags=["play"] fold="Chart: Your deny list"
logout.show_list(deny_list)

# %% [markdown] name="logout-own-answer" tags=["play"]
# <details><summary>What does the list change?</summary>
#
# The bank refuses only the token on the lost phone. Without the check of `jti`, anyone who finds the phone can open
# Ann's account until that token expires.
#
# The bank now needs news from the login server, because a logout only works once the new list has arrived. So tokens
# should still expire soon. That limits the harm if the list is late, and it keeps the list short.
#
# An opaque token needs no deny list. The bank looks it up at the login server, which knows about the logout.
#
# </details>

# %% [markdown] name="logout-reading" tags=["reading"]
# ### Reading
#
# - [Facebook's report](http://newsroom.fb.com/news/2018/10/facebook-login-update/amp/).

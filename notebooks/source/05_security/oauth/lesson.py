# %% [markdown] name="photos-why" tags=["why"]
# ## OAuth and OpenID Connect: a key for the photos only
#
# Many GitHub users had authorized two other services, Heroku and Travis CI, to read their code. In April 2022, GitHub
# discovered that someone had
# [stolen the tokens that granted this access](https://github.blog/news-insights/company-news/security-alert-stolen-oauth-user-tokens/).
# The thief used them to copy private code from dozens of organisations.
#
# In this part you will write an application that obtains such a token, with no more rights than it needs.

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
# Ann keeps her photos at photos.test and wants a shop, prints.test, to print them. If she gave the shop her password,
# it could also delete them. The OAuth standard avoids this in three steps:
#
# 1. The shop redirects Ann's browser to login.test, the *authorization server* that manages her account. The address
#    includes the *scope*, which lists the rights that the shop is requesting.
# 2. Ann enters her password there and approves the request. The server redirects her browser back to the shop with a
#    random string, the *authorization code*.
# 3. The shop sends the server this code along with its *client secret*, which acts as a password. In return it receives
#    an *access token*, which it presents to the photo service, the *resource server*.
#
# ![](flow.svg)
#
# These sites run on your computer. In the chart, each arrow is a request or a reply, and "unnoticed" marks a missing
# check. The filled dots in the table show who can read what.
#
# 1. Press play. Who can read Ann's password, and who can read her token?
# 2. At the end, the shop tries to delete a photo. Switch off *Check the scope* and watch again.

# %% name="photos-flow" tags=["play"] fold="Chart: Access to Ann's photos"
oauth.show_access()

# %% [markdown] name="photos-flow-answer" tags=["play"]
# <details><summary>What happened?</summary>
#
# Only Ann and login.test see the password. All three sites see the token, but Ann's browser does not.
#
# Here the scope is a claim in the token. Other servers issue an *opaque token*, which is just an identifier, so its
# scope has to be looked up. If the photo service does not check the scope, a read-only token can delete photos.
#
# </details>

# %% [markdown] name="photos-predict-task" tags=["predict"]
# ### Who is this visitor?
#
# The shop now wants its customers to log in. When a visitor presents an access token, the shop asks the photo service
# whose token it is. If it gets a name back, it logs the visitor in.
#
# Ann has also allowed an online quiz to read her photos, but the quiz is run by Mallory, an attacker. In the chart, the
# quiz appears as the "Mallory" column, and an eye marks each message that Mallory reads. Answer the question in the
# chart.

# %% name="photos-predict" tags=["predict"] fold="Chart: A login with an access token"
oauth.show_proof(predict=Prediction(**oauth.questions.WHOSE_TOKEN))

# %% [markdown] name="photos-id-task" tags=["explain"]
# ### A token for logging in
#
# The OpenID Connect standard adds a second token to OAuth. An application that requests the `openid` scope receives an
# *ID token*, which names the user and has that application as its audience.
#
# This time, Mallory presents the shop with the ID token that her quiz received.
#
# 1. Press *Replay*. Which claim in the token makes the shop refuse it?
# 2. Set *The shop wants an* to "access token" and compare the runs.

# %% name="photos-id" tags=["explain"] fold="Chart: A login with an ID token"
oauth.show_proof()

# %% [markdown] name="photos-id-answer" tags=["explain"]
# <details><summary>Answer</summary>
#
# The ID token's audience is the quiz, so the shop rejects it. The access token provides only *authorization*, the right
# to do something. A login requires authentication: evidence of who the visitor is.
#
# </details>

# %% [markdown] name="token-for-code-statement" tags=["exercise"]
# ### Exercise: get a token for the code (20 minutes)
#
# Write the two functions that the shop uses to fetch a visitor's photos. This client is not yet safe: part 5.5 adds
# defences.
#
# **`ask_for_access()`** returns the address to which the shop redirects the visitor: `https://login.test/authorize?`,
# followed by the four parameters below. `urlencode({"a": "1", "b": "2"})` formats parameters for an address, as
# `a=1&b=2`.
#
# | name | value |
# |---|---|
# | `response_type` | `"code"` |
# | `client_id` | `"prints"`, the shop's name |
# | `redirect_uri` | `CALLBACK`, the address to which the visitor returns |
# | `scope` | `"photos:read"`, `"photos:delete"`, or both, separated by a space. Request only what printing needs. |
#
# **`fetch_photos(code, secret)`** takes the visitor's authorization code and the shop's secret. Return the list of this
# visitor's photos, or `None` if the server rejects the code. You need two requests:
#
# 1. Request a token from `https://login.test/token` with `web.post(address, data=form, auth=("prints", secret))`. The
#    `form` dictionary has the keys `code`, `redirect_uri` and `grant_type`. Use the same `redirect_uri` as above, and
#    set `grant_type` to `"authorization_code"`. The reply contains the token under `access_token`.
# 2. Request the photos from `https://photos.test/photos` with `web.get(address, headers={"Authorization": text})`,
#    where `text` is the word `Bearer` followed by a space and the token. The reply contains the list under `photos`.
#
# Both calls return a reply. `reply.ok` tells you whether the request was accepted, and `reply.json()` returns the
# content as a dictionary.
#
# The sites exist only while a check or a chart is running. To inspect a reply, print its content inside your function
# and then check your answer.

# %% name="token-for-code-exercise" tags=["exercise"] points=5 learned="An application can obtain access for one purpose without ever seeing the user's password."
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
# 2. The first function only builds an address, without sending a request, and printing does not require the right to
#    delete. The second exchanges the code for an access token, using the secret to prove that it is the shop. If the
#    code is rejected, the reply contains no token, so check `reply.ok` before you read one. Each visitor needs their
#    own token, so don't keep one between calls.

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
# 3. Change your answer back and check it again.

# %% name="photos-own" tags=["play"] fold="Chart: Your shop"
oauth.show_access(ask_for_access, fetch_photos)

# %% [markdown] name="photos-library-task" tags=["explain"]
# ### In practice
#
# A real application builds these requests with a library such as Authlib. Here the shop reads Ann's photos and then
# tries to delete one.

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
# Authlib also checks ID tokens. An ID token stolen from another login at the shop has the right audience. For this
# reason, the shop sends a nonce (a fresh random string) with each login, and the server copies it into the ID token.
# The next cell checks two genuine ID tokens for Ann, only one of which comes from this browser's login.
#
# ![](login.svg)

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
# OAuth provides authorization: a user grants a client a scope, and the client receives an access token instead of her
# password. As long as the resource server checks the token, its user and its scope, the token permits only what she has
# granted. An access token does not authenticate the visitor who presents it. For logins, OpenID Connect adds the ID
# token, whose signature, issuer, audience, expiry and nonce the client checks.

# %% [markdown] name="photos-notes" tags=["notes"]
# ### Notes: authorization and authentication

# %% [markdown] name="photos-notes-model" tags=["notes"]
# #### System model
#
# Ann, her browser, login.test and photos.test follow their rules, and every connection uses TLS with a verified
# certificate. We ask two questions, each with its own attacker. First, what can a dishonest shop do with Ann's photos
# (Proposition 5.4.1)? Here the attacker controls the shop, including its secret and all its tokens. Second, what does
# an honest shop learn from a login (Proposition 5.4.2)? In this case the shop follows its rules, and the attacker is a
# visitor who runs other applications. We call a login open while the shop is waiting for its result.
#
# - **M1.** Only Ann and login.test ever see her password. Only she can act in a browser in which she has logged in.
#
# Our arguments rest on three guarantees, which we do not prove.
#
# - **G1.** Nobody can guess a password or a long random string, except with negligible probability. Ann must choose a
#   strong password.
# - **G2.** login.test issues codes and tokens only according to rules R2 and R4 (RFC 6749, section 4.1, and OpenID
#   Connect Core).
# - **G3.** A token that passes the checks of part 5.3 was issued by login.test for its receiver, with exactly these
#   claims. The photo service performs those checks.
#
# #### Definitions
#
# - *Authorization* determines what a party may do, whereas authentication establishes who it is. Either is possible
#   without the other.
# - OAuth has four roles. The *resource owner* can grant access to some data, which the *resource server* stores. The
#   *OAuth client* is the application that wants access. The *authorization server* authenticates the owner and issues
#   tokens.
# - A *scope* is a set of rights that an OAuth client requests or is granted.
# - An *authorization code* is a short-lived string that the user's browser delivers to an OAuth client. The client
#   exchanges it for tokens, and can do so only once.
# - An *access token* represents a granted scope. An OAuth client presents it to the resource server.
# - An *opaque token* is just an identifier and reveals nothing to its holder. The receiver must look up what it
#   represents.
# - *OpenID Connect* is a login protocol built on OAuth. Its *ID token* is a signed JSON Web Token that tells one client
#   which user was authenticated.
# - A *client secret* is the password with which an OAuth client authenticates itself to the authorization server. The
#   client's name at that server is its *client id*.
# - The *redirect URI* is the address to which the authorization server sends the browser with the code.
# - A *confidential client*, such as a web server, can keep a secret. A *public client*, such as a phone app, cannot.
# - In the *client credentials grant*, a confidential client obtains an access token by authenticating itself. No user
#   is involved.
#
# ![](roles.svg)


# %% [markdown] name="photos-problem-roles" tags=["problem"]
# **Problem 1 (4 marks).** Ben lets a travel app on his phone add flights to his calendar at calendar.test. His account
# is at accounts.test. Name the four roles. Can a secret embedded in the app authenticate it? Every night, the travel
# company's server also fetches timetables from an airline's service. Which grant is appropriate for this? Ben also uses
# his account to log in to the company's website. Which token tells the website who he is?
#
# <details><summary>Solution and marks</summary>
#
# - Ben is the resource owner, the app is the client, calendar.test is the resource server, and accounts.test is the
#   authorization server. **(1)**
# - No. Anyone can extract the secret from a copy of the app, so the app is a public client. **(1)**
# - The client credentials grant is appropriate, because the server acts on its own behalf and can keep a
#   secret. **(1)**
# - An ID token does. The website must verify it and find its own client id and this login's nonce in it. **(1)**
#
# </details>

# %% name="photos-problem-roles-key" tags=["key"]
from dslab.problems import Choice, Problem, Value

Problem(
    client=Choice("the OAuth client", "the app",
                  {"Ben": "Does Ben want access to the calendar, or does he grant it?",
                   "calendar.test": "Does calendar.test ask for a token, or is it shown one?"}),
    resource_server=Choice("the resource server", "calendar.test",
                           {"accounts.test": "Where is the data that Ben grants access to?",
                            "the app": "Does the app store the calendar, or ask for access to it?"}),
    secret=Value("whether the embedded secret authenticates the app: True or False", False,
                 "Who can obtain a copy of the app?"),
    grant=Choice("the nightly grant", "client credentials",
                 {"authorization code": "Which user would approve the request every night?"}),
    token=Choice("what tells the website who Ben is", "ID token",
                 {"access token": "Could another application that Ben uses present such a token too?",
                  "client secret": "Whom does that authenticate, and to whom?"}),
)

# %% [markdown] name="photos-notes-algorithm" tags=["notes", "algorithm"]
# #### Algorithm: The authorization code grant, with OpenID Connect
#
# **State.** login.test knows each client's id, secret and redirect URI, and stores the unused codes. The shop stores a
# nonce for each browser with an open login.
#
# **Messages.** The authorization request and its response travel through the browser, whereas the token request and its
# response pass directly between the shop and login.test.
#
# **A browser starts the flow at the shop.**
#
# - **R1.** Send the browser to login.test with your client id, redirect URI and scope. For a login, add the `openid`
#   scope and a fresh, long random nonce. Store the nonce for this browser.
#
# **login.test receives an authorization request.**
#
# - **R2.** Stop unless the redirect URI is this client's. Stop unless the browser has logged in with the user's
#   password and approves the request. Store a new code with the user and the request. Send the browser to that URI with
#   the code.
#
# **The shop receives a code.**
#
# - **R3.** Send a token request with the code, the redirect URI, and your client id and secret.
#
# **login.test receives a token request.**
#
# - **R4.** Require the right secret and an unused, unexpired code for this client and redirect URI. Mark the code as
#   used. Issue an access token for the code's user, with at most the approved scope. For `openid`, add an ID token with
#   that user, the client as audience, and the request's nonce.
#
# **The photo service receives a request with an access token.**
#
# - **R5.** Check the token. Act only on the photos of the token's user, and only if its scope covers the action.
#
# **The shop receives the tokens for a login.**
#
# - **R6.** Require an ID token. Check it as in part 5.3, with your client id as the audience.
# - **R7.** Stop unless this browser has an open login and the token carries that login's nonce. Close the login and log
#   the browser in as the token's subject. There is no other way to log in.
#
# **Departures.** We omit errors, token renewal and the `state` parameter of RFC 6749, section 4.1. If a code is
# presented twice, a server should also revoke the tokens issued for it. A client that only fetches photos in this way,
# as in the exercise, is not yet safe: RFC 9700 requires protection against forged callbacks and injected codes. *PKCE*,
# a defence that binds each code to a single login, can protect against both, as part 5.5 explains.

# %% [markdown] name="photos-notes-argument" tags=["notes"]
# #### Why the shop first gets a code
#
# login.test's answer reaches the shop through Ann's browser, as part of an address. Since addresses can end up in the
# browser's history and in logs, an access token should not travel this way. A code is worth less to a thief, because
# login.test accepts it only once, and only with the shop's secret (R4). login.test also checks the redirect URI (R2);
# otherwise Mallory could write a request in the shop's name and have Ann's code sent to Mallory's own site.
#
# For a login, the shop checks the ID token's audience (R6), since other clients also receive genuine ID tokens for Ann.
# However, that check is not enough. Mallory can present one of Ann's codes, stolen and still unused, to the shop, which
# supplies the secret itself and receives an ID token for Ann with the right audience. Only the nonce reveals that this
# token belongs to another login (R7).
#
# #### The arguments
#
# Both arguments trace a token back to the moment when Ann approved a request.
#
# **Proposition 5.4.1 (Authorization).** Under M1, R2, R4 and R5, the photo service acts on Ann's photos only within a
# scope that Ann herself has granted. In particular, if she has only ever granted read access, no client can delete a
# photo.
#
# **Argument.** Suppose that the photo service acts on Ann's photos.
#
# 1. The service checks before it acts (R5), so the request carries a token that names Ann and whose scope covers the
#    action.
# 2. Since the token passed the checks, login.test issued it, with this user and this scope (G3).
# 3. login.test issues a token only in exchange for a code, and a code only when a logged-in browser approves the
#    request (G2, R2, R4). Hence some browser logged in with Ann's password and approved at least this scope.
# 4. The person using that browser was Ann, since nobody else has her password or acts in her browser (M1, G1). ∎
#
# ![](scope.svg)
#
# **Proposition 5.4.2 (Authentication).** Suppose that M1 and R1 to R7 hold and the shop logs a browser in as Ann. Then,
# after this login began, Ann approved a request that was made in the shop's name and carried this login's nonce.
#
# **Argument.**
#
# 5. The shop never logs anyone in without checking an ID token (R6), so it holds an ID token for Ann that login.test
#    issued with the shop as its audience (G3).
# 6. The token contains the nonce that the shop generated for this login in this browser (R1, R7).
# 7. login.test takes the audience and the nonce from a request that the user has approved (G2, R2, R4). As in step 4,
#    only Ann can approve a request as Ann, so she approved one with the shop's client id and this nonce.
# 8. Nobody knew the nonce before this login began, because it is fresh and cannot be guessed (R1, G1). Ann therefore
#    approved the request after the login began. ∎
#
# ![](nonce.svg)

# %% [markdown] name="photos-problem-albums" tags=["problem"]
# **Problem 2 (4 marks).** A new photo service deletes a photo when it receives `DELETE /users/NAME/photos/FILE`. It
# checks the token's signature, audience and expiry, and requires the `photos:delete` scope. Mallory has an account and
# an application of her own. How can she delete Ann's photos? Which rule is violated? Is this a failure of
# authentication or of authorization? Fix the service.
#
# <details><summary>Solution and marks</summary>
#
# - She grants her own application `photos:delete` and sends its token with Ann's name in the address. **(1)**
# - R5 is violated: the service acts on the photos of someone other than the token's user. **(1)**
# - Authorization fails. The service correctly identifies the token as Mallory's but allows too much. **(1)**
# - It must also compare `NAME` with the token's subject, or take the name only from the token. **(1)**
#
# </details>

# %% name="photos-problem-albums-key" tags=["key"]
from dslab.problems import Choice, Problem

Problem(
    subject=Choice("the user named in the token that Mallory sends", "Mallory",
                   {"Ann": "Can Mallory get such a token without Ann's approval?"}),
    rule=Choice("the violated rule", "R5",
                {"R2": "Does login.test issue a code that its user has not approved?",
                 "R4": "Does the token have a wider scope than its user approved?",
                 "R6": "Does anybody log in to a client in this attack?"}),
    failure=Choice("what fails", "authorization", {"authentication": "Is the service wrong about whose token it is?"}),
    fix=Choice("the check that stops her", "`NAME` is the token's subject.",
               {"login.test issued the token.": "Who issued Mallory's token?",
                "login.test has registered the client.": "Could Mallory's application get a token if it were not?",
                "`FILE` is one of `NAME`'s photos.": "Whose name and photo does Mallory's request contain?"}),
)

# %% [markdown] name="photos-notes-without" tags=["notes"]
# #### Drop an assumption
#
# The shop in row R6 does not use a nonce either. For row R7, delete `"nonce": nonce` from `expected`.
#
# | without | where | what happens | first false line |
# |---|---|---|---|
# | M1 | In these notes, the shop gets Ann's password. | It grants itself a scope and deletes cat.jpg. | step 4 |
# | R5 | In "Photos without the password", *Check the scope* is off. | A read-only token deletes cat.jpg. | step 1 |
# | R6 | In "A token for logging in", the shop wants an access token. | Mallory is logged in as Ann. | step 5 |
# | R7 | Under "In practice", `expected` has no nonce. | The other login's ID token is accepted. | step 6 |

# %% name="photos-notes-without-key" tags=["key"]
from dslab.problems import FalseLine, Line

FalseLine(
    "R7",
    "Without R7, Mallory starts a login at the shop and delivers an unused code from one of Ann's earlier logins "
    "there. The shop redeems the code, and logs Mallory in as Ann.",
    Line("step 5", "The shop holds a genuine ID token for Ann, with itself as audience.", "true",
         "The code was issued for Ann and the shop, so the token passes every check of R6."),
    Line("step 6", "The token contains the nonce of this login in this browser.", "first",
         'It contains the nonce of Ann\'s login. To see this, remove the nonce from `expected` under "In practice".'),
    Line("step 7", "Ann approved a request with the shop's client id and this login's nonce.", "later",
         "She approved a different request, but this step only traces back what the token contains."),
    Line("step 8", "Ann's approval came after this login began.", "later",
         "Her approval is older, but the argument has lost its link to this login before that."),
)

# %% [markdown] name="photos-without-task" tags=["notes"]
# Ann has two photos, beach.jpg and cat.jpg. In this cell, the shop knows her password and fills in login.test's forms
# itself. Run it. Then change the second line to `password = "a guess"`, so that M1 holds.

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
# Proposition 5.4.1 does not say who uses the scope. An access token is usually a bearer token, so a thief who steals it
# gains the same rights. Nor does the proposition limit what the shop does with photos once it has read them.
#
# Proposition 5.4.2 does not say that the browser is Ann's. Mallory can start a login and get Ann to approve a request
# with that login's nonce. The resulting code and ID token name Ann but match Mallory's login. If Mallory intercepts
# this code and delivers it to the shop first, she is logged in as Ann. Nor does the proposition say that Ann re-entered
# her password, since login.test may remember her.
#
# #### In real systems
#
# OAuth does not specify the format of an access token (RFC 6749, section 1.4). Ours is a JSON Web Token with the scope
# as a claim. With an opaque token, the resource server looks up the user and the scope, often by querying the
# authorization server (RFC 7662). The response then shows that the token is genuine, just as the signature does for our
# tokens (G3). A client should not rely on being able to read its access token, because the servers are free to change
# its format.
#
# ![](lookup.svg)
#
# Suppose that the shop fetches prices from a supplier every night. No user is present, and no user's data is needed.
# Such services often use the client credentials grant (RFC 6749, section 4.4), in which the client sends
# `grant_type=client_credentials`, a scope and its secret directly to the authorization server. There is no browser, no
# code and no ID token. The access token represents the client itself, with rights that were agreed in advance. Our
# login.test does not support this grant.

# %% [markdown] name="photos-problem-cache" tags=["problem"]
# #### More problems
#
# **Problem 3 (4 marks).** A photo service accepts opaque tokens. It receives 2,000 requests per second, which use 6,000
# distinct tokens. It queries the authorization server about a token and caches the answer for 30 s. Answers arrive
# instantly and name the user and the scope. At most how many queries per second does it send, on average over a long
# period? Ann revokes a grant, and from then on the server reports its token as invalid. Prove a bound on how long the
# token keeps working. Does a request during that time contradict Proposition 5.4.1?
#
# <details><summary>Solution and marks</summary>
#
# - Each token causes at most one query every 30 s, giving at most 6,000 / 30 = 200 per second. **(1)**
# - A request is accepted only on the basis of a positive answer that is less than 30 s old. **(1)**
# - Every positive answer predates the revocation, so the token works for less than 30 s afterwards. **(1)**
# - No. The proposition says that Ann granted the scope, not that she still wants to grant it. **(1)**
#
# </details>

# %% [markdown] name="photos-problem-partner" tags=["problem", "solution"]
# **Problem 4 (6 marks): A calendar and a mail service.** A mail service lets a partner's calendar application search
# its users' mail for appointments. The partner uses the client credentials grant to obtain an access token with the
# `mail:read` scope. It names a user in each request and has agreed to name only its own customers.
#
# (a) Say how authorization differs from authentication.
#
# (b) Who is authenticated when the token is issued?
#
# (c) If a thief obtains the partner's secret, whose mail can he read?
#
# (d) Does it help if tokens last only a minute?
#
# (e) Replace the grant with a better one, and name the check that the mail service then needs.
#
# (f) After this change, what can the thief do with the secret alone?
#
# <details><summary>Solution and marks</summary>
#
# - (a) Authentication establishes who a party is, whereas authorization determines what it may do. **(1)**
# - (b) Only the partner is authenticated. No user takes part or grants anything. **(1)**
# - (c) He can read every user's mail, even that of users who are not the partner's customers. **(1)**
# - (d) No. With the secret, he can obtain a new token whenever he wants. **(1)**
# - (e) Use authorization codes, so that each user grants access. The service opens only the mailbox of the token's
#   user. **(1)**
# - (f) On its own, the secret opens no mailbox. He also needs a code or a token that stems from a user's grant. **(1)**
#
# A different grant earns the row for (e) if each user consents at the mail service and the service opens only that
# user's mailbox. In that case, judge (f) by that grant. Giving the partner the users' passwords earns no row.
#
# </details>

# %% [markdown] name="photos-next" tags=["reading"]
# ### Reading
#
# - [RFC 6749](https://www.rfc-editor.org/rfc/rfc6749#section-4.1), "The OAuth 2.0 Authorization Framework",
#   section 4.1.
# - van Steen and Tanenbaum, "Distributed Systems", 4th edition, §9.5.3.

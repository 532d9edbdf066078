# %% [markdown] name="code-why" tags=["why"]
# ## PKCE and attacks on OAuth: a stolen code
#
# In March 2023, researchers described
# [flaws in Booking.com's login](https://salt.security/blog/traveling-with-oauth-account-takeover-on-booking-com): a
# single click on a link could send a user's authorization code to an attacker. The flaws are not known to have been
# exploited.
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
# The shop redirects Ann to the authorization server, login.test. Her browser brings back a code in a request called the
# *callback*. Using this code and its own secret, the shop obtains tokens and logs Ann in.
#
# For each login, the shop also gives the browser a random string, the *state*, which the same browser must return in
# the callback. The chart numbers these strings: state 1, state 2.
#
# ![](callback.svg)
#
# Now suppose that an attacker, Mallory, intercepts Ann's code. Answer the question.

# %% name="code-predict" tags=["predict"] fold="Chart: A stolen code"
oauth.show_stolen_code(predict=Prediction(**oauth.questions.STOLEN_CODE))

# %% [markdown] name="code-play-task" tags=["play"]
# <details><summary>After you answer: what happened?</summary>
#
# Mallory starts a login of her own, which gives her a valid state, and then puts Ann's code into her callback. The shop
# supplies the secret itself and logs Mallory in as Ann. This attack is called *authorization code injection*.
#
# ![](injection.svg)
#
# </details>
#
# ### Tie the code to one login
#
# The defence is *PKCE* (Proof Key for Code Exchange), in which the shop keeps a second random string for each login,
# the *code verifier*. Ann carries only its hash, the *code challenge*, to the server, and nobody can compute the
# verifier from that hash. To obtain tokens for her code, the shop must send the matching verifier. In the chart,
# verifier 1 matches challenge 1.
#
# ![](pkce.svg)
#
# ### Three attacks on the shop
#
# Besides the state and PKCE, the shop has one more defence: it checks the issuer, accepting a code only from the
# server that Ann chose. You will write all three. The chart shows Mallory's sites under her name.
#
# - **Stolen code.** Mallory intercepts Ann's code before it reaches the shop.
# - **Forged callback.** Mallory tricks Ann into opening the callback from Mallory's login, so that Ann makes her
#   payment in Mallory's account. This is a cross-site request forgery (*CSRF*).
# - **Mixed-up servers.** Ann chooses Mallory's authorization server, which forwards her to login.test with Mallory's
#   challenge. The shop then sends Ann's code to Mallory.
#
# The chart's menus also offer attacks on the authorization server and its defences, which the notes explain.
#
# 1. Choose each of the first three entries under *Attack* and play it. Which defence stops it?
# 2. Choose that defence under *Switch off*. Does the attack work now?
# 3. One attack is still stopped. Choose a second defence for it in the last menu.

# %% name="code-play" tags=["play"] fold="Chart: Attacks and defences"
oauth.show_attacks()

# %% [markdown] name="code-play-answer" tags=["play"]
# <details><summary>Answer</summary>
#
# Each attack succeeds once the following defences are off:
#
# | attack | works without |
# |---|---|
# | stolen code | PKCE |
# | forged callback | state and PKCE |
# | mixed-up servers | issuer |
#
# PKCE blocks a code that has been moved into another login, so it also stops a forged callback.
#
# PKCE does not stop "mixed-up servers", because in that attack Ann carries Mallory's challenge to the server.
#
# </details>

# %% [markdown] name="protect-the-code-statement" tags=["exercise"]
# ### Exercise: protect the code (25 minutes)
#
# Write the shop's login and logout. Your three functions take these arguments:
#
# - `session` is a dictionary that the shop keeps for one browser. It is initially empty.
# - `server` is the authorization server that the user chose, which may be Mallory's.
# - `query` is a dictionary of the callback's parameters, any of which may be missing.
#
# **`login`** returns `server.login_address(state, challenge)`. Each login needs a fresh state and a fresh verifier.
# Don't derive one from the other: call `token_urlsafe()` for each to get an unguessable string. The `random` module is
# not designed for secrets. `challenge_for(verifier)` computes the challenge.
#
# **`callback`** returns `server.get_tokens(code, verifier)` if the following three conditions hold. Otherwise, return
# `None` without contacting the server.
#
# - This browser has started a login, and `query["state"]` equals that login's state. Accept each state only once.
# - `query["iss"]`, the server that issued the code, equals `server.issuer`.
# - `query["code"]` is present. It is missing if the user denied access.
#
# After a login, the provided code stores `session["tokens"]["refresh_token"]` for you. The shop can use this token to
# obtain new access tokens. **`logout`** invalidates it with `server.revoke(token)` and clears the session.
#
# Each check begins with an honest login, which must succeed.
#
# Our servers always send `iss` and a refresh token, but both are optional, and many real servers omit them. Without
# `iss`, a shop that uses several servers needs a separate callback address for each.

# %% name="protect-the-code-exercise" tags=["exercise"] points=10 service="browser" learned="A code must be bound to one login, one browser and one server."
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
# 1. Follow the state and the verifier from `login` to `callback`. Which of them travels through the browser, and where
#    are both kept in the meantime? Then imagine a callback without a state, arriving from a browser that never started
#    a login. What does your comparison of the two states return?
# 2. `login` generates two random strings, the state and the verifier, and saves both in the session. `callback` removes
#    the saved state from the session, so that it works only once. If the session had no state, refuse the login, even
#    if the query has none either. `logout` finds the token in the session, so revoke it before you clear the session.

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

# %% name="code-own" tags=["play"] fold="Chart: Your shop under attack"
oauth.show_own_shop(login, callback, logout)

# %% [markdown] name="code-own-answer" tags=["play"]
# <details><summary>Answer</summary>
#
# The stolen-code attack works. Your shop still sends the verifier, but the server no longer checks it against the
# challenge.
#
# </details>

# %% [markdown] name="code-library-task" tags=["explain"]
# ### In practice
#
# In this Flask application, Authlib takes care of the state, PKCE, and the ID token with its nonce. Because version
# 1.10 ignores `iss` in the callback, you should give each server its own callback address, which completes only that
# server's logins. The cell runs two attacks and an honest login, printing the shop's reply after each `|`.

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

# %% [markdown] name="code-take-away-task" tags=["explain"]
# ### Take your login with you
#
# This step is optional. Run the checks, and then the next cell. It saves a web application that uses your three
# functions to log in at an OpenID Connect provider. Register it there with the callback address
# `http://127.0.0.1:8080/callback`, and put the provider's address and your client id into the printed command. Then
# open `http://127.0.0.1:8080`.
#
# To try it without an account, run `pip install oidc-provider-mock==0.3.4 "authlib<1.7"` in a new virtual environment,
# because the course needs a newer Authlib. Start `oidc-provider-mock` there, and leave our command unchanged. That
# provider accepts any secret and any user.

# %% name="code-take-away" tags=["explain", "skip-writes-files"] fold="Program: A web application with your login"
# %%take_away protect-the-code login/login.py
"""A web application that logs in at one OpenID Connect provider. It needs flask, requests, authlib and joserfc.

$ python login.py http://127.0.0.1:9400 prints --port 8080
"""
import argparse
import getpass
import secrets
import sys
from contextlib import contextmanager

import flask
import requests
from authlib.integrations.requests_client import OAuth2Session, OAuthError
from joserfc import jwk, jwt
from joserfc.errors import JoseError

from answer import callback, login, logout

parser = argparse.ArgumentParser()
parser.add_argument("issuer", help="the provider's address")
parser.add_argument("client_id")
parser.add_argument("--port", type=int, default=8080)
args = parser.parse_args()
if not 0 <= args.port <= 65535:
    parser.error("the port must be between 0 and 65535")


def stop(reason):
    """Ends the current request with a reason. The page is plain text, because the reason may quote a stranger."""
    flask.abort(flask.Response(reason, 400, mimetype="text/plain"))


@contextmanager
def explained(failure):
    """Turns a refusal or a faulty reply from the provider into a sentence, in the terminal and in the browser."""
    try:
        yield
    except (OAuthError, JoseError, requests.RequestException, ValueError, KeyError) as error:
        reason = f"the reply has no {error}" if isinstance(error, KeyError) else error
        print(f"{failure} ({reason}).", flush=True)
        stop(f"{failure} ({reason}).")


def discover(issuer):
    """Returns the metadata in which a provider lists its addresses and what it supports."""
    try:
        reply = requests.get(f"{issuer.rstrip('/')}/.well-known/openid-configuration", timeout=10)
        reply.raise_for_status()
        metadata = reply.json()
    except requests.RequestException as error:
        sys.exit(f"No provider answers at {issuer}. Start it, or correct the address.\nThe reason: {error}")
    needed = {"issuer", "authorization_endpoint", "token_endpoint", "jwks_uri"}
    if not isinstance(metadata, dict) or needed - metadata.keys():
        sys.exit(f"The server at {issuer} is not an OpenID Connect provider. Correct the address.")
    if metadata["issuer"] != issuer:
        sys.exit(f"This provider calls itself {metadata['issuer']}. Use that address.")
    return metadata


class Provider:
    """The `server` that your functions receive."""

    def __init__(self, metadata, secret):
        self.issuer, self.metadata, self.secret = metadata["issuer"], metadata, secret
        # Accept only public-key signatures. Anybody can forge "none", or HS256 with a published key.
        offered = metadata.get("id_token_signing_alg_values_supported") or ["RS256", "ES256"]
        self.algorithms = [name for name in offered if name.startswith(("RS", "PS", "ES", "Ed"))]
        if not self.algorithms:
            sys.exit(f"This program needs public-key signatures, but the provider offers only {', '.join(offered)}.")
        self.token_method = self.method_for("token")
        if not self.token_method:
            sys.exit("This program sends its secret by client_secret_basic or client_secret_post, but the provider "
                     f"offers only {', '.join(metadata['token_endpoint_auth_methods_supported'])}.")

    def method_for(self, endpoint, default="client_secret_basic"):
        """Returns a way of sending the secret that this endpoint accepts, or None."""
        if not self.secret:
            return "none"  # a public client, which has no secret to send
        offered = self.metadata.get(f"{endpoint}_endpoint_auth_methods_supported") or [default]
        return next((name for name in ("client_secret_basic", "client_secret_post") if name in offered), None)

    def client(self):
        return OAuth2Session(args.client_id, self.secret, scope="openid", default_timeout=10,
                             token_endpoint_auth_method=self.token_method,
                             revocation_endpoint_auth_method=self.method_for("revocation", self.token_method),
                             redirect_uri=f"http://127.0.0.1:{args.port}/callback")

    def login_address(self, state, challenge):
        return self.client().create_authorization_url(self.metadata["authorization_endpoint"], state,
                                                      code_challenge=challenge, code_challenge_method="S256")[0]

    def get_tokens(self, code, verifier):
        with explained("The provider gave no tokens"):
            return self.client().fetch_token(self.metadata["token_endpoint"], code=code, code_verifier=verifier)

    def revoke(self, token):
        if token and "revocation_endpoint" in self.metadata:
            with explained("You are logged out here, but the provider did not revoke your token"):
                try:
                    self.client().revoke_token(self.metadata["revocation_endpoint"], token).raise_for_status()
                except requests.RequestException:
                    session().clear()
                    raise

    def user_of(self, tokens):
        with explained("The provider's ID token cannot be verified"):
            reply = requests.get(self.metadata["jwks_uri"], timeout=10)
            reply.raise_for_status()
            keys = jwk.KeySet.import_key_set(reply.json())
            claims = jwt.decode(tokens["id_token"], keys, algorithms=self.algorithms).claims
            jwt.JWTClaimsRegistry(leeway=60, exp={"essential": True}, iss={"essential": True, "value": self.issuer},
                                  aud={"essential": True, "value": args.client_id}).validate(claims)
            return claims["sub"]


try:
    server, sessions = Provider(discover(args.issuer), getpass.getpass("Client secret: ")), {}
except (KeyboardInterrupt, EOFError):
    sys.exit("No secret was entered.")
app = flask.Flask("prints")
app.config.update(SECRET_KEY=secrets.token_urlsafe(), SESSION_COOKIE_NAME="prints", SESSION_COOKIE_SAMESITE="Lax")


def session():
    """Returns this browser's session. The cookie holds only its id, because a browser can read its cookies."""
    return sessions.setdefault(flask.session.setdefault("id", secrets.token_urlsafe()), {})


@app.get("/")
def home():
    page = '{{ user }} is logged in. <a href="/login">Log in</a> <form method="post"><button>Log out</button></form>'
    return flask.render_template_string(page, user=session().get("user", "Nobody"))


@app.get("/login")
def begin():
    return flask.redirect(login(session(), server))


@app.get("/callback")
def finish():
    query = flask.request.args.to_dict()
    if not server.metadata.get("authorization_response_iss_parameter_supported"):
        query.setdefault("iss", server.issuer)  # safe only because this address serves a single provider
    if not (tokens := callback(session(), server, query)):
        reason = ": ".join(query[name] for name in ("error", "error_description") if name in query)
        stop(f"The login was refused ({reason or 'your callback function returned no tokens'}).")
    session().update(user=server.user_of(tokens), tokens={"refresh_token": None, **tokens})
    return flask.redirect("/")


@app.post("/")
def leave():
    if "tokens" in session():
        logout(session(), server)
    return flask.redirect("/")


app.run("127.0.0.1", args.port)

# %% [markdown] name="code-summary" tags=["reflect"]
# ### In short
#
# PKCE stops code injection. The client generates a fresh verifier for each login, and the server binds the code to the
# verifier's hash. A stolen code is then useless, provided that its challenge came from the user's own login at that
# server and the verifier stays secret. A secret state stops CSRF by binding the callback to the browser that started
# the login. Exact redirect URIs and the issuer check prevent codes from being sent to an attacker.

# %% [markdown] name="code-notes" tags=["notes"]
# ### Notes: what PKCE and the state guarantee

# %% [markdown] name="code-notes-model" tags=["notes"]
# #### System model
#
# Ann's browser, the shop and login.test follow their rules and use TLS with verified certificates. Mallory has an
# account at login.test and can start logins at the shop. She runs other sites, including an authorization server that
# the shop offers to its users. She can make Ann open any link, can intercept Ann's codes, and may even have the shop's
# secret. We call a login open while the shop is waiting for its result.
#
# - **M1.** Every code of Ann's that Mallory obtains was issued for the challenge of one of Ann's own logins. By this we
#   mean a login that Ann's browser started at the shop, with login.test as the chosen server.
#
# Our arguments rest on three guarantees, which hold except with negligible probability. $H$ is the SHA-256 hash
# function.
#
# - **G1.** Nobody can guess a long random string, and no two such strings are equal.
# - **G2.** Given $H(v)$ for a long random $v$, nobody can find a string with this hash. PKCE relies on this (RFC 7636).
# - **G3.** The shop tells browsers apart by a secret cookie. Mallory cannot read or set Ann's cookie, nor can she read
#   the shop's sessions. Browsers and TLS protect the cookie, and the shop's operator protects the sessions.
#
# #### Definitions
#
# - In OAuth, the *callback* is the request in which a browser delivers an authorization code to the client.
# - In *cross-site request forgery* (*CSRF*), an attacker makes a victim's browser send a request to another site.
#   Because the browser attaches its cookies, the site assumes that the victim intended the request.
# - In OAuth, the *state* is a value that the client sends via the browser and expects back in the callback.
# - *Redirect URI validation* means that the authorization server sends codes only to an address that exactly matches
#   one registered by the client.
# - In *authorization code injection* (*code injection* for short), an attacker inserts a stolen authorization code into
#   her own login at the client.
# - *PKCE* (Proof Key for Code Exchange) binds an authorization code to one login. The client keeps a random
#   *code verifier* and sends its hash, the *code challenge*, via the browser. The code can be redeemed only with the
#   verifier.
# - In a *mix-up attack*, a client sends one authorization server's code to another, which belongs to the attacker.
# - A *refresh token* lets an OAuth client obtain new access tokens without involving the user.


# %% [markdown] name="code-notes-algorithm" tags=["notes", "algorithm"]
# #### Algorithm: The authorization code grant, with PKCE
#
# **State.** A browser's session at the shop holds its open login: the chosen server, the state and the verifier.
# login.test knows each client's secret and redirect URI, and stores the unused codes.
#
# **Messages.** The authorization request and the callback travel through the browser, whereas the token request goes
# directly to the server.
#
# **A browser starts a login at the shop.**
#
# - **R1.** Generate a fresh, long random verifier $v$ and store it in this browser's session. Do not derive it from any
#   other value, and derive only the challenge $H(v)$ from it.
# - **R2.** Also store a fresh, long random state and the chosen server there. Send the browser to that server with the
#   client id, redirect URI, scope, state and challenge.
#
# **login.test receives an authorization request.**
#
# - **R3.** Stop unless the redirect URI is exactly the client's.
# - **R4.** If the user logs in and consents, store a new code with the user, client, scope, redirect URI and challenge.
#   Send the browser to that URI with the code, the state, and your name as `iss`.
#
# **The shop receives a callback.**
#
# - **R5.** Stop unless this browser has an open login and the callback carries that login's state. Accept each state
#   only once.
# - **R6.** Stop unless `iss` names the chosen server and a code is present.
# - **R7.** Take the verifier from this browser's session and send it to that session's chosen server, with the code,
#   redirect URI, client id and secret. Never send a verifier otherwise. If valid tokens come back, log this browser in.
#
# **login.test receives a token request.**
#
# - **R8.** Refuse unless the secret is right and the code is this client's, unused and unexpired.
# - **R9.** Refuse unless the redirect URI equals the one stored with the code.
# - **R10.** If the code has a challenge, refuse unless the request contains a verifier with that hash.
# - **R11.** If it has none, refuse any request with a verifier. Unless you have refused, mark the code as used and
#   issue tokens.
#
# **Departures.** RFC 9700, section 2.1, allows PKCE to replace the state if the client knows that the server supports
# PKCE. We use both, and we use only the `S256` challenge method. For a public client, R7 and R8 involve no secret.

# %% [markdown] name="code-problem-digits" tags=["problem"]
# **Problem 1 (4 marks).** A phone app has no secret, and its verifier is a fixed, known string followed by six random
# digits. Mallory sees the challenge in Ann's request and intercepts the code, which is valid for 60 s. She can compute
# 100,000 hashes per second. How does she obtain tokens, and how long does that take at most? Does her attack still
# work if the server allows only one attempt per code? Why does G2 not apply?
#
# <details><summary>Solution and marks</summary>
#
# - She hashes each possible verifier until one yields the challenge, and sends that one with the code. **(1)**
# - There are 1,000,000 possible verifiers, so she needs at most 10 s, and the code is still valid. **(1)**
# - Yes. She searches on her own computer and needs only one request. **(1)**
# - G2 applies to a long random string. This verifier is long, but only about 20 bits of it are random. **(1)**
#
# </details>

# %% name="code-problem-digits-key" tags=["key"]
from dslab.problems import Choice, Problem, Value

Problem(
    seconds=Value("the longest time that Mallory needs, in seconds", 10, "How many verifiers are possible?",
                  [(5, "Is that the average or the worst case?")]),
    still_works=Value("whether her attack works with one attempt per code: True or False", True,
                      "Does she need the server to tell whether a guess is right?"),
    reason=Choice("why G2 does not apply", "Too little of the verifier is random.",
                  {"Mallory has seen the challenge.": "What does G2 assume that an attacker is given?",
                   "The app has no client secret.": "Does G2 say anything about clients?",
                   "The verifier has too few characters.": "Would a longer fixed string slow her down?"}),
    opposites={"still_works": "limit_helps"},
)

# %% [markdown] name="code-notes-argument" tags=["notes"]
# #### What the verifier and the state prevent
#
# Suppose that Ann starts a login, and Mallory intercepts Ann's code and delivers it to the shop from her own browser.
# The client secret does not stop her, because the shop supplies it. However, the shop also supplies the verifier from
# Mallory's login, which does not match the challenge of Ann's code (R10). The authorization request contains only the
# verifier's hash, so that Mallory cannot learn the verifier by reading that request.
#
# Mallory can also try the reverse: she makes Ann's browser deliver Mallory's code, so that Ann ends up using Mallory's
# account. Unless Mallory has seen the state of Ann's login, the callback lacks that state and the shop rejects it (R5).
# A shop that does not check the state relies on Ann's verifier not matching Mallory's code. But Mallory can request a
# code without a challenge, leaving login.test with nothing to compare. This is why login.test refuses any request that
# presents a verifier for such a code (R11).
#
# #### The arguments
#
# **Proposition 5.5.1 (Stolen code).** Under M1, R1, R4, R7 and R10, login.test does not issue tokens to Mallory for any
# of Ann's codes. Nor does it issue tokens to the shop when Mallory's browser delivers such a code.
#
# Mallory can send a code to login.test either directly or through the shop. In both cases, the request lacks the right
# verifier.
#
# **Argument.** Suppose that Mallory has one of Ann's codes.
#
# 1. The code was requested with the challenge $H(v)$, where $v$ is the verifier of one of Ann's own logins (M1).
# 2. Each login has a fresh random verifier (R1), so no other login has the verifier $v$ or any other verifier with hash
#    $H(v)$ (G1, G2).
# 3. The shop sends $v$ only to the login's chosen server (R7), which is login.test by step 1. Mallory cannot read the
#    session that holds $v$ (G3), so she learns at most the challenge $H(v)$ (R1). From the challenge, she cannot find a
#    string with this hash (G2).
# 4. login.test stored the challenge with the code (R4), so it issues tokens for the code only if the request's verifier
#    has hash $H(v)$ (R10).
# 5. If Mallory contacts login.test herself, she is refused, because she has no such verifier (steps 3 and 4).
# 6. If Mallory's browser delivers the code to the shop, the shop looks in Mallory's session (R7, G3). It therefore
#    sends either no verifier or the one from Mallory's own login, which has a different hash (step 2). By step 4, the
#    shop receives no tokens for the code. ∎
#
# ![](verifier.svg)
#
# **Proposition 5.5.2 (CSRF).** Suppose that R2 and R5 hold and Mallory has not seen the state of any of Ann's open
# logins. Then no callback written by Mallory logs Ann's browser in.
#
# **Argument.** Suppose that Ann's browser opens such a callback and attaches Ann's cookie.
#
# 7. The shop uses the code only if the callback carries the state of an open login in Ann's session (R5, G3).
# 8. Mallory has not seen such a state. Since each state is fresh and random, her own logins have different states, and
#    she cannot guess Ann's (R2, G1). The shop therefore rejects the callback. ∎
#
# ![](state.svg)

# %% [markdown] name="code-problem-table" tags=["problem"]
# **Problem 2 (4 marks).** A shop wants to avoid cookies before login. It keeps a single table for all browsers, which
# maps each fresh random state to its fresh random verifier. On a callback, it removes the state's entry and sends that
# verifier; an unknown state is rejected. Mallory intercepts Ann's entire callback before it reaches the shop. What can
# she do? Is the shop vulnerable to CSRF? Which rules does it violate? Fix it.
#
# <details><summary>Solution and marks</summary>
#
# - She opens the callback in her own browser. The shop finds Ann's verifier and logs Mallory in as Ann. **(1)**
# - Yes. Mallory makes Ann open the unused callback from Mallory's login, whose state and verifier both match. **(1)**
# - It violates R1 and R2, and hence R5 and R7: neither value is bound to the browser that started the login. **(1)**
# - Set a secret cookie when a login starts, and use an entry only for a callback that carries that cookie. **(1)**
#
# </details>

# %% name="code-problem-table-key" tags=["key"]
from dslab.problems import Choice, Problem, Value

Problem(
    outcome=Choice("the outcome if Mallory opens Ann's callback", "Mallory is logged in as Ann.",
                   {"The shop rejects the state.": "Is that state in the table, and does the table say whose it is?",
                    "login.test rejects the verifier.": "Whose verifier does the shop find under that state?"}),
    vulnerable=Value("whether the shop is vulnerable to CSRF: True or False", True,
                     "What does the shop do if Ann opens the unused callback of Mallory's login?"),
    rules=Choice("the violated rules", ["R1", "R2", "R5", "R7"],
                 {"R4": "Has anything changed in what login.test stores?",
                  "R10": "Does login.test accept a verifier with the wrong hash?"},
                 "Which rules store something for one browser, and which rely on finding it there?"),
    fix=Choice("the fix", "Tie each entry to a secret cookie, set when its login starts.",
               {"Remove each entry after one minute, even if it is still unused.":
                    "How long does Mallory need to open a callback?",
                "Make every state and every verifier twice as long as before.":
                    "Does Mallory have to guess anything?"}),
    opposites={"vulnerable": "csrf_safe"},
)

# %% [markdown] name="code-notes-server-attacks" tags=["notes"]
# #### Three attacks on the authorization server
#
# The authorization server has three defences of its own, each against one further attack.
#
# - **Neighbour.** Ann opens a link containing Mallory's challenge. The link asks login.test to send the code to
#   Mallory's site, prints.test.mallory.test. The defence is to send codes only to the shop's exact address (R3).
# - **Code used twice.** Mallory finds Ann's used code in a log and tries it again. The defence is single use: the
#   server accepts each code only once (R8).
# - **Downgrade.** Here the term means getting rid of PKCE. Mallory removes the challenge from her own login and then
#   tricks Ann into opening its callback. The defence is strict PKCE: the server rejects a verifier if the login had no
#   challenge (R11).
#
# Each of these attacks succeeds only if two defences are missing:
#
# | attack | works without |
# |---|---|
# | neighbour | exact address and secret |
# | code used twice | single use and PKCE |
# | downgrade | state and strict PKCE, or state and PKCE |

# %% [markdown] name="code-notes-without" tags=["notes"]
# #### Drop an assumption
#
# Rows R1 and R10 use the chart in these notes, and the others use the chart under "Three attacks on the shop".
#
# | without | where | what happens | first false line |
# |---|---|---|---|
# | M1 | "Mixed-up servers", without the issuer check. | Mallory injects a code issued for her challenge. | step 1 |
# | R1 | *A new verifier for each login* is off. | Mallory's login has Ann's verifier and obtains tokens. | step 2 |
# | R5 | "Forged callback", without the state and PKCE. | Ann is logged in to Mallory's account. | step 7 |
# | R10 | *The server checks PKCE* is off. | Ann's code is redeemed with Mallory's verifier. | step 4 |
#
# In row R5, PKCE must be off as well, because it also stops this forgery.
#
# The "Neighbour" attack also violates M1 if login.test does not require the exact redirect URI (R3). Mallory sends Ann
# a link containing Mallory's own challenge and redirect URI, and thereby receives Ann's code. If Mallory generated the
# verifier herself, she needs only the client secret to redeem the code.
#
# Without that secret, Mallory can take the challenge from her own login at the shop and inject the code into that
# login. PKCE does not stop her, because the login's verifier matches. Only the comparison of redirect URIs does (R9):
# the shop sends its own URI, but the code was issued for Mallory's (RFC 6749, section 4.1.3). Many servers skip this
# comparison (RFC 9700, section 4.5.2). Without R3 and R9, Mallory is logged in as Ann.
#
# ![](neighbour.svg)

# %% name="code-notes-without-key" tags=["key"]
from dslab.problems import FalseLine, Line

FalseLine(
    "R1",
    "Without R1, the shop picks a long random verifier $v$ when it is installed, and never replaces it. Mallory "
    "delivers Ann's code from her own browser, and is logged in as Ann.",
    Line("step 2", "Only Ann's login has a verifier that matches her challenge.", "first",
         "Mallory's login has the same one. Turn off *A new verifier for each login* in the chart below to see this."),
    Line("step 3", "Mallory learns at most the challenge, and cannot find the verifier.", "unjustified",
         "Mallory never learns the verifier. She does not need to, because the shop sends it for her."),
    Line("step 4", "login.test issues tokens only for a verifier that matches the code's challenge.", "true",
         "login.test does compare them, and they match."),
    Line("step 6", "The shop receives no tokens when Mallory's browser delivers the code.", "later",
         "It does receive them, because a step that this one cites has failed."),
)

# %% [markdown] name="code-without-task" tags=["notes"]
# In this chart, Mallory intercepts Ann's code, and the shop always sends a verifier. Ann's login has challenge 1, which
# only verifier 1 matches. Turn off one switch at a time and compare the challenge and verifier numbers.

# %% name="code-without" tags=["notes"] fold="Chart: Challenges and verifiers"
oauth.show_verifiers()

# %% [markdown] name="code-notes-limits" tags=["notes"]
# #### What the propositions do not say
#
# We assumed that Mallory obtains Ann's codes only for the challenges of Ann's own logins (M1). The shop cannot enforce
# this, because Mallory can always send Ann a link containing Mallory's challenge. If Ann approves that request, the
# code matches Mallory's verifier, so it must not reach Mallory. Requiring the exact redirect URI (R3) stops login.test
# from sending the code to Mallory's site, and the issuer check (R6) stops the shop from sending it to Mallory's server.
# But if Mallory can also intercept this code in Ann's browser, even all these rules together do not stop her.
#
# The state does not stop code injection, since Mallory's own login has a valid state. Although a code works only once,
# that stops Mallory only if Ann uses the code first.
#
# Proposition 5.5.2 does not cover a login at Mallory's server, because Mallory then sees the state. Her server can also
# name any of its users Ann, so the shop must identify users by issuer and subject together. Neither proposition
# protects a token or cookie that is stolen later.
#
# #### In real systems
#
# PKCE was designed for phone apps, which have no secret and whose callbacks another app may intercept. RFC 9700
# requires PKCE for public clients and recommends it for all others. A client with a secret can also stop code injection
# with OpenID Connect's nonce, since the ID token from Ann's own login lacks the nonce from Mallory's. The client must
# then check the nonce before using any token. The shop in our charts relies on PKCE and does not send a nonce.
#
# OAuth 2.0 (RFC 6749) also defines two grants that new applications should not use. In the *implicit grant*, which was
# designed for clients that run in the browser, the access token itself comes back in the fragment of the redirect URI,
# instead of a code. The token can therefore leak from the URL, for example through the browser's history, and an
# attacker can inject a stolen token into her own login. PKCE cannot help, because there is no token request in which to
# present a verifier.
#
# In the *password grant* (in full, the resource owner password credentials grant), the user gives her password to the
# client, which exchanges it for an access token. This exposes the password to the client, which is what OAuth was
# designed to avoid. It also trains users to enter their passwords on other sites, and it was not designed for
# two-factor authentication.
#
# RFC 9700 advises against the implicit grant (section 2.1.2) and forbids the password grant (section 2.4). *OAuth 2.1*
# is the revision that merges OAuth 2.0 with these later recommendations. As drafted in 2026, it omits both grants,
# makes PKCE a standard part of the authorization code grant, and requires redirect URIs to match exactly.
#
# CSRF threatens every site that trusts a cookie, because the browser attaches the cookie without asking its user. A
# forged form can change a password or order goods. To prevent this, forms carry a random value that is bound to the
# browser's session, as login.test's forms do. An attacker's page cannot read this value, so a forged form lacks it. The
# `SameSite=Lax` cookie setting does not protect a callback, because browsers still send such cookies when following a
# link.
#
# ![](forgery.svg)
#
# Flask stores its session in a signed cookie, which the browser's owner can read. This means that in the Authlib cell,
# the verifier also travels to the browser that started the login. Step 3 then relies on Mallory being unable to read
# Ann's cookie (G3).

# %% [markdown] name="code-problem-no-state" tags=["problem"]
# #### More problems
#
# **Problem 3 (5 marks).** A shop does not check the state. It offers only login.test, and R1, R4, R7 and R10 hold. It
# rejects a callback from a browser that has no open login, and otherwise always sends that login's verifier. The server
# uses strict PKCE: it rejects a verifier for a code that has no challenge. Mallory has not seen the challenge of Ann's
# open login. Prove that a callback with one of Mallory's codes cannot log Ann's browser in. Show that both strict PKCE
# and the secrecy of the challenge are needed.
#
# <details><summary>Solution and marks</summary>
#
# - If there is no open login, the shop refuses. Otherwise it sends Mallory's code with Ann's verifier $v$. **(1)**
# - If the code has a challenge, Mallory chose it. She cannot guess $H(v)$, so the server refuses (R10). **(1)**
# - If the code has no challenge, strict PKCE rejects the verifier. There is no other case. **(1)**
# - Without strict PKCE, Mallory obtains a code without a challenge, and the server ignores $v$. **(1)**
# - If she has seen $H(v)$, she obtains a code of her own for this challenge, which $v$ then matches. **(1)**
#
# </details>

# %% [markdown] name="code-problem-paper" tags=["problem"]
# **Problem 4 (4 marks).** Read section 4.5 of RFC 9700, on authorization code injection. Why does stronger client
# authentication not stop this attack? Who detects the attack with PKCE, and who detects it with a nonce? Why does a
# nonce not protect a public client's code? Which attacker circumvents both defences, and which of our assumptions rules
# her out?
#
# <details><summary>Solution and marks</summary>
#
# - The legitimate client sends the injected code and authenticates itself as usual. **(1)**
# - With PKCE, the server rejects the token request. With a nonce, the client detects the attack, and must not use any
#   token before that check. **(1)**
# - The attacker redeems a public client's code herself, so the client's check never runs. **(1)**
# - She puts the challenge or nonce from her own login into the victim's request and then intercepts the code. M1 rules
#   this out for the challenge. **(1)**
#
# </details>

# %% [markdown] name="code-problem-optional" tags=["problem", "solution"]
# **Problem 5 (6 marks): An authorization server with PKCE.** An authorization server stores each challenge with its
# code. To support old clients, it checks the challenge only if the token request contains a verifier. Two clients use
# the server, and both generate a fresh secret verifier for each login and always send it. One is a phone app without a
# secret, and the other is a web shop with a secret. For each client, Mallory intercepts an unused code from a user's
# own login at that client.
#
# (a) Define code injection, and say how the PKCE challenge is computed.
#
# (b) What can Mallory do with the app's code?
#
# (c) What can she do with the shop's code? Consider both ways of using it.
#
# (d) Fix the server without locking out old clients, which do not send a challenge.
#
# <details><summary>Solution and marks</summary>
#
# - (a) In code injection, an attacker puts a stolen code into her own login at the client. **(1)**
# - (a) The challenge is the hash of the verifier. **(1)**
# - (b) She sends the app's code and client id to the server without a verifier, and receives the user's tokens. **(1)**
# - (c) She cannot do the same with the shop's code, because she lacks the shop's secret. **(1)**
# - (c) Injection also fails. The shop sends the verifier from Mallory's login, which is checked and does not
#   match. **(1)**
# - (d) Require a matching verifier whenever the code has a challenge. Codes issued to old clients have none. **(1)**
#
# A different fix earns the row for (d) if the app's code is useless without its verifier and old clients still work.
# For example, the server may record which clients must use PKCE.
#
# </details>

# %% [markdown] name="code-next" tags=["reading"]
# ### Reading
#
# - [RFC 9700](https://www.rfc-editor.org/rfc/rfc9700#section-4), "Best Current Practice for OAuth 2.0 Security",
#   section 4.
# - Fett, Küsters and Schmitz,
#   ["A Comprehensive Formal Security Analysis of OAuth 2.0"](https://doi.org/10.1145/2976749.2978385) (2016), gives
#   rigorous proofs.
# - You can continue with the [Tokens](workshops/tokens.ipynb) and
#   [Protocols under attack](workshops/protocols-under-attack.ipynb) workshops.

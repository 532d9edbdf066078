"""Questions about tokens, to be answered before their checks are shown: `Prediction(**GENUINE_TOKEN)`."""

from __future__ import annotations

GENUINE_TOKEN = {
    "question": "This token was signed by the login server and has not expired. What does a careful bank do with it?",
    "options": [
        ("signed", "Accepts it, because it trusts the login server.",
         "The signature shows only who wrote the token. Under that rule, the photo service could get into Ann's "
         "account.", "X7"),
        ("unchanged", "Accepts it, because nobody has altered it.",
         "It is unaltered, but every service that Ann uses has such a token, and none of them should get into her "
         "account.", "X7"),
        ("audience", "Rejects it, because of one of its claims.",
         "The `aud` claim says that the token is for the photo service. The bank accepts only tokens meant for the "
         "bank."),
        ("used", "Rejects it, because it has been used before.",
         "Using a token does not change it. Ann's browser sends the same one with every request."),
    ],
    "right": "audience",
    "reveal": 0, "shuffle": True,
}

PUBLIC_AS_SECRET = {
    "question": "Eve, who knows only the public key, created this token. What does bank C do with it?",
    "options": [
        ("fits", "Accepts it, because the signature matches its key.",
         "Bank C uses the public key as the HS256 secret, and anybody can sign with that."),
        ("skips", "Accepts it, because it doesn't check signatures.",
         "It does check them. If you change a claim, it rejects the token."),
        ("private", "Rejects it, because Eve lacks the private key.",
         "HS256 has no private key. A single secret both signs and verifies, and here that is the public key."),
        ("algorithm", "Rejects it, because the login server never uses HS256.",
         "A careful bank would, but bank C lets the token choose the algorithm."),
    ],
    "right": "fits",
    "reveal": 0, "shuffle": True,
}

NEW_KEY = {
    "question": "Ann logged in before the change, and Bob after it. Whom does the bank let in?",
    "options": [
        ("both", "Both, because both tokens are genuine.",
         "The bank can check only with the keys it has, and its copy does not contain the new key yet."),
        ("ann", "Only Ann, because the bank has only the old key.",
         "The copy was made before the change, so it contains the key for Ann's token but not the one for Bob's."),
        ("bob", "Only Bob, because the old key was replaced.",
         "That happens later, when the bank fetches the keys again. For now, it has only the old one."),
        ("nobody", "Neither, because the two servers disagree.",
         "The bank does not ask the login server about a token, and Ann's token matches the key in its copy."),
    ],
    "right": "ann",
    "reveal": 0, "shuffle": True,
}

AFTER_LOGOUT = {
    "question": "Ann has logged out at the login server. A thief sends a copy of her token. What does the bank do with "
                "it?",
    "options": [
        ("signature", "Rejects it, because the signature is no longer valid.",
         "A signature depends only on the token and the key, and logging out changes neither.", "X8"),
        ("expired", "Rejects it, because logging out makes it expire.",
         "The `exp` claim is part of the thief's copy, and nobody can reach that copy to change it.", "X8"),
        ("browser", "Rejects it, because it comes from another browser.",
         "The token does not name a browser, so it works for anyone who has it."),
        ("accepts", "Accepts it, because nothing in it has changed.",
         "The bank looks only at the token, its own keys and its clock, none of which reveals the logout."),
    ],
    "right": "accepts",
    "reveal": 0, "shuffle": True,
}

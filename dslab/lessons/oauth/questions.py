"""Questions about OAuth, to be answered before the run is shown: `Prediction(**STOLEN_CODE)`."""

from __future__ import annotations

WHOSE_TOKEN = {
    "question": "Mallory presents the shop with the access token that her quiz received for Ann. What happens?",
    "options": [
        ("refused", "It is rejected, as it was issued to the quiz.",
         "The photo service sees only a valid token, and can't tell whether the quiz or the shop sent it."),
        ("mallory", "The shop logs Mallory in as Mallory.",
         "The token says whose photos it unlocks, but not who is holding it.", "X10"),
        ("ann", "The shop logs Mallory in as Ann.",
         "The token unlocks Ann's photos for anyone who holds it, and every application allowed to read them has one."),
        ("password", "Mallory is asked for Ann's password.",
         "Only the authorization server asks for a password, and it plays no part in this step."),
    ],
    "right": "ann",
    "reveal": 12, "shuffle": True,
}

STOLEN_CODE = {
    "question": "Mallory has Ann's code but not the shop's secret, and the shop checks the state. What can Mallory do?",
    "options": [
        ("secret", "Nothing, as she lacks the shop's secret.",
         "She does not need the secret. She takes the code to the shop, which supplies the secret for her."),
        ("state", "Nothing, as the state belongs to Ann.",
         "Mallory starts a login of her own and uses its state, which does not say whose code it is.", "X11"),
        ("enter", "She can log in to the shop as Ann.",
         "Mallory puts Ann's code into a login of her own. Nothing ties the code to the login that Ann started."),
    ],
    "right": "enter",
    "reveal": 13, "shuffle": True,
}

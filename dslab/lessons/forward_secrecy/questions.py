"""Questions about a payment, to be answered before the run is shown: arguments of `Prediction`."""

from __future__ import annotations

COPIED = {
    "question": "Ann has received her reply. The attacker now sends an exact copy of her encrypted payment. Does she "
                "pay twice?",
    "options": [
        ("valid", "Yes. The copy uses the right key.", "The key is right, but TLS also counts messages."),
        ("shop", "Yes. The shop doesn't check orders.", "TLS rejects the copy before the shop reads it."),
        ("counted", "No. TLS rejects the copy at the shop.",
         "TLS counts messages and expects the next one in sequence."),
        ("key", "No. Sending a copy requires the key.", "Anyone can resend recorded bytes without reading them."),
    ],
    "right": "counted",
    "reveal": 6, "shuffle": True,
}

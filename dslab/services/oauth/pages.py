"""The pages of the authorization server. They have no script and load nothing."""

from __future__ import annotations

from html import escape

from .records import SCOPES

STYLE = """
:root { color-scheme: light dark; --page: #f3f4f6; --card: #fff; --ink: #1f2328; --soft: #59636e; --bad: #b3261e }
@media (prefers-color-scheme: dark) {
  :root { --page: #111418; --card: #1e232a; --ink: #e8eaed; --soft: #a3adb8; --bad: #ffa198 }
}
* { box-sizing: border-box }
body { margin: 0; padding: 8vh 16px; background: var(--page); color: var(--ink); font: 16px/1.5 system-ui, sans-serif }
main { max-width: 400px; margin: auto; padding: 28px; border-radius: 12px; background: var(--card);
       box-shadow: 0 1px 4px #0003; overflow-wrap: anywhere }
header { color: var(--soft); font-size: 14px }
h1 { margin: 4px 0 12px; font-size: 22px; line-height: 1.3 }
label { display: block; margin: 12px 0 }
input, button { padding: 8px 12px; border: 1px solid var(--soft); border-radius: 6px; background: none;
                color: inherit; font: inherit }
input { display: block; width: 100%; margin-top: 4px }
button { min-width: 96px; margin: 12px 8px 0 0; cursor: pointer }
button:first-of-type { border-color: #0b62c4; background: #0b62c4; color: #fff }
[role=alert] { color: var(--bad) }
"""


def login(site: str, action: str, csrf: str, failed: bool) -> str:
    """Asks for a user name and a password."""
    alert = '<p role="alert">Incorrect user name or password. After many failed attempts, wait a minute.</p>'
    fields = (
        '<label>User name <input name="username" autocomplete="username" required autofocus></label>\n'
        '<label>Password <input name="password" type="password" autocomplete="current-password" required></label>\n'
        '<button type="submit">Log in</button>'
    )
    return _page(site, "Log in to your account", (alert if failed else "") + _form(action, csrf, fields))


def consent(site: str, action: str, csrf: str, user: str, client: str, scope: str) -> str:
    """Asks whether the client may have the scope."""
    wishes = "\n".join(f"<li>{SCOPES[name]}</li>" for name in scope.split())
    text = f"<p>You are logged in as <b>{escape(user)}</b>. {escape(client)} wants to:</p>\n<ul>{wishes}</ul>\n"
    buttons = (
        '<button type="submit" name="decision" value="allow">Allow</button>\n'
        '<button type="submit" name="decision" value="deny">Deny</button>'
    )
    return _page(site, f"{client} is requesting access", text + _form(action, csrf, buttons))


def refusal(site: str, reason: str) -> str:
    """Says why a request ends here."""
    return _page(site, "This request was refused", f'<p role="alert">{escape(reason)}</p>')


def _form(action: str, csrf: str, fields: str) -> str:
    return (
        f'<form method="post" action="{escape(action)}">\n'
        f'<input type="hidden" name="csrf" value="{escape(csrf)}">\n{fields}\n</form>'
    )


def _page(site: str, title: str, body: str) -> str:
    return (
        '<!doctype html>\n<html lang="en"><head><meta charset="utf-8">\n'
        '<meta name="viewport" content="width=device-width, initial-scale=1">\n'
        f"<title>{escape(title)}</title><style>{STYLE}</style></head>\n"
        f"<body><main><header>{escape(site)}</header>\n<h1>{escape(title)}</h1>\n{body}\n</main></body></html>\n"
    )

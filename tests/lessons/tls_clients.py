"""Right and wrong answers to `check-the-server`. The tests use a few; run this file to judge them all."""

import linecache

from dslab import CheckFailed, judge_client

REFERENCE = '''\
def send_order(connection, name, trusted, order):
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.load_verify_locations(cadata=trusted)
    try:
        with context.wrap_socket(connection, server_hostname=name) as secure:
            secure.sendall(order)
            return secure.recv(1024)
    except ssl.SSLCertVerificationError:
        return None
'''
LOAD, SEND, READ = "context.load_verify_locations(cadata=trusted)", "secure.sendall(order)", "return secure.recv(1024)"
NO_NAME = "context.check_hostname = False"


def changed(old, new, text=REFERENCE):
    assert text.count(old) == 1
    return text.replace(old, new)


def also(line):
    return changed(LOAD, f"{LOAD}\n    {line}")


def by_hand(test):
    return changed(SEND, f'if not any({test} for _, one in secure.getpeercert()["subjectAltName"]):\n'
                         f"                return None\n            {SEND}", also(NO_NAME))


RIGHT = {
    "reference": REFERENCE,
    "default": changed(LOAD, "context = ssl.create_default_context(cadata=trusted)"),
    "by-hand": by_hand("one == name"),
    "to-the-end": changed(READ, "return secure.makefile('rb').read()"),
    "polite": changed(READ, "return (secure.recv(99), secure.unwrap())[0]"),
    "bytewise": changed(SEND, "[secure.send(bytes([one])) for one in order]"),
    "left-open": changed("with context.wrap_socket(connection, server_hostname=name) as secure",
                         "if secure := context.wrap_socket(connection, server_hostname=name)", also("global secure")),
}
WRONG = {  # the answer, and words of the message
    "only-encrypts": (changed(LOAD, f"{NO_NAME}\n    context.verify_mode = ssl.CERT_NONE"), "who signed it"),
    "any-name": (also(NO_NAME), "the whole name"),
    "no-authority": (changed(f"    {LOAD}\n", ""), "hangs up on the true shop"),
    "one-shop": (changed("=name", '="shop.test"'), "wants books"),
    "sends-first": (changed(f"            {SEND}\n", "", also("connection.sendall(order)")), "without encryption"),
    "not-caught": (changed("ssl.SSLCertVerificationError", "ConnectionError"), "Where do you catch"),
    "end-of-name": (by_hand("one.endswith(name)"), "the whole name"),
    "start-of-name": (by_hand("one.startswith(name)"), "the whole name"),
    "subdomain": (by_hand("f'.{one}'.endswith(f'.{name}')"), "the whole name"),
    "part-of-name": (by_hand("one in name"), "the whole name"),
    "no-dates": (also("context.verify_flags |= 0x200000"), "expiry date"),
    "refuses-all": (also("return None"), "sends nothing and returns None"),
    "claims": (also("return b'paid'"), "sends nothing and returns b'paid'"),
    "old-socket": (changed(SEND, "connection.sendall(order)"), "a new socket"),
    "as-file": (changed("cadata=", ""), "`cadata=`"),
    "as-bytes": (changed("=trusted", "=trusted.encode()"), "as a string"),
    "connects": (changed("(connection, s", "(socket.create_connection(connection), s"), "already connected"),
    "nameless": (changed(", server_hostname=name", ""), "which name"),
    "text": (changed(READ, f"{READ}.decode()"), "return the bytes"),
    "socket": (changed(READ, "return secure"), "a value of type SSLSocket"),
    "false": (changed("None", "False"), "after it has hung up"),
    "twice": (changed(SEND, f"{SEND}; {SEND}"), "once and unchanged"),
    "arguments": ("def send_order(connection): pass", "takes 1 positional"),
    "waits": (changed(SEND, "pass"), "does not return"),
    "loops": (also("while True: pass"), "does not return"),
    "no-function": ("send_order = None", "must be a function"),
}


def function(text):
    names, file = {"__name__": "__main__"}, f"answer {hash(text)}"
    linecache.cache[file] = (0, None, text.splitlines(keepends=True), file)
    exec("import socket, ssl", names)
    exec(compile(text, file, "exec"), names)
    return names["send_order"]


if __name__ == "__main__":
    for name, text in RIGHT.items():
        judge_client(name, function(text))
    for name, (text, words) in WRONG.items():
        message = ""
        try:
            judge_client(name, function(text))
        except CheckFailed as failed:
            print(message := str(failed), end="\n\n")
        assert words in " ".join(message.split()), name

"""Adds lines to a right answer whose only purpose is to be easy to ask about. Each ends with `# decoy`."""

import re
from itertools import count

# In each, the server counts its inputs and sends a useless message at the input whose number the line names.
USELESS = ["if self.seen == {n}:", "    self.send(self.peers[0], Noise({n}))"]
DISGUISED = ["if self.seen == {n} and {name!r} != self.id:", "    self.send(self.peers[0], Noise(len({name!r})))"]
SABOTAGE = "sabotage after any change"
KINDS = {
    "useless messages": USELESS,
    "lines that all look different": DISGUISED,
    "an exception after any change": [
        "{name} = 0",
        *DISGUISED,
        "    {name} = 1",
        "assert {name} == int(self.seen in [{n}])",
    ],
    # The server stops working if the decoy is changed, so the decoy really matters to the protocol.
    SABOTAGE: [
        "{name} = 0",
        *DISGUISED,
        "    {name} = 1",
        "if {name} - int(self.seen in [{n}]): return",
    ],
}
NOISE = "@message\nclass Noise:\n    number: int\n\n\n"
IGNORE = "    seen = 0\n\n    def on_noise(self, sender, m):\n        pass\n\n"


def with_decoys(text, kind, per_handler=6):
    """Returns the answer with decoys at the start of its first three handlers of messages from servers."""
    names = ("x" + "".join("abcdefghij"[int(digit)] for digit in str(number)) for number in count())

    def decoys(header):
        lines = ["self.seen += 1"]
        for n, name in zip(range(2, 2 + per_handler), names):
            lines += [line.format(n=n, name=name) for line in KINDS[kind]]
        return header[0] + "".join(f"        {line}  # decoy\n" for line in lines)

    text = re.sub(r"    def on_(?!client)\w+\(self, \w+, \w+\):\n", decoys, text, count=3)
    text = re.sub(r"(?=    def on_start\()", IGNORE, text)
    return re.sub(r"(?m)^(?=class (?:MyRaft|Store)\()", NOISE, text)


def is_decoy(files, part):
    return files[part["file"]].split("\n")[part["line"] - 1].endswith("# decoy")

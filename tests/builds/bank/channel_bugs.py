"""Mistakes in a design that is unlike the model answer. Each is its step, a text of that design, and a replacement."""

from pathlib import Path

CHANNELS = Path(__file__).with_name("right_channels.py").read_text(encoding="utf-8")
CHANNEL_BUGS = {
    "a late release erases the client's next request": (
        "messages",
        'if shard["done"].get(client) == (number, None):',
        "if True:",
    ),
    "a refusal is not sent again": ("messages", "and result is not None", "and result"),
    "a refusal is forgotten": (
        "messages",
        'shard["done"][client] = (number, result)',
        'shard["done"][client] = (number - 1, None) if result is False else (number, result)',
    ),
    "a message overtakes a lost one": ("messages", "seq == self.seen[sender] + 1", "seq > self.seen[sender]"),
    "a handler refuses a payment": (
        "old leader",
        '        self.log("request"',
        """        asked = parse(m.command)
        shard = self.shards.get(asked.shards[0])
        if asked.do == "pay" and asked.shards[0] == min(asked.shards) and shard and not shard["queue"]:
            is_new = m.number > shard["done"].get(sender, (0, None))[0]
            if is_new and shard["money"][asked.accounts[0]] < asked.amount:
                self.reply(sender, m.number, False)
        self.log("request\"""",
    ),
    "a shard is found only through its former groups": ("independence", "if group != self.name:", "if False:"),
    "late news of a move replaces newer news": (
        "independence",
        "if epoch > self.where[name][0]:",
        "if name not in self.shards:",
    ),
    "an old move is repeated": (
        "independence",
        "if number > last:",
        'if number > last or number < last and command.startswith("move"):',
    ),
}

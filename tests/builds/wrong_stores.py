"""Wrong quorum stores, as small edits of the right ones in quorum/, each with the step that it must lose."""

from pathlib import Path
from typing import NamedTuple

from dslab.lessons.whole_quorum import Step
from dslab.lessons.whole_quorum.steps import CALM, CLOCKS, CONCURRENT, MESSAGES, PARTITIONS, POWER
from dslab.lessons.whole_quorum.targets import FEW_MESSAGES, LOW_LATENCY

FOLDER = Path(__file__).parent / "quorum"
PLAIN, BATCHING = "right_plain.py", "right_batching.py"
LOG, RENAME, PROMISES = "right_log.py", "right_rename.go", "right_promises.js"
PHASES, CHANNELS, FILES = "right_phases.py", "right_channels.go", "right_files.rb"


class Wrong(NamedTuple):
    """`edits` has a text of the right answer, then what replaces it, and so on."""

    right: str
    loses: Step
    edits: tuple[str, ...]

    @property
    def text(self):
        text = (FOLDER / self.right).read_text("utf-8")
        for old, new in zip(self.edits[::2], self.edits[1::2], strict=True):
            assert old in text, f"{self.right} lacks {old!r}"
            text = text.replace(old, new)
        return text


def wrong(right, loses, *edits):
    return Wrong(right, loses, edits)


_VERSION = '(max(version[0], self.held(job["key"])[0][0]) + 1, self.id)'
_PUT = 'self.broadcast(Put(name, job["key"], version, value))'
_ASK = "self.broadcast(Ask(name, key))"
_FIND = 'version, _ = max(majority(type="get", key=key), key=lambda pair: pair[0])'
_COUNTED = 'self.enough = self.size // 2 + 1'

WRONG = {
    "silent": wrong(PLAIN, CALM, _ASK, "pass"),
    "only-errors": wrong(PLAIN, CALM, _ASK, "self.send(sender, ClientReply(m.number, ok=False))"),
    "versions-as-text": wrong(PLAIN, CALM, "version > self.held(key)[0]", "str(version) > str(self.held(key)[0])"),
    "one-job-at-a-time": wrong(PLAIN, CALM, "self.count += 1", "self.count += 1; self.jobs = {}"),
    "zero-is-nothing": wrong(LOG, CALM, "if value is None else", "if not value else"),
    "zero-is-not-written-back": wrong(PLAIN, PARTITIONS, 'job["acks"], job["value"] = [self.id], value',
                                      'job["acks"], job["value"] = [self.id], value\n'
                                      '        if job["new"] is None and not int(value or 0):\n'
                                      '            return self.finish(name)'),
    "anything-replaces-zero": wrong(PLAIN, MESSAGES, "if version > self.held(key)[0]:",
                                    "if version > self.held(key)[0] or not int(self.held(key)[1] or 0):"),
    "empty-answers-count-twice": wrong(PLAIN, MESSAGES, 'job["told"][sender] =',
                                       'job["told"][sender if m.value else len(job["told"])] ='),
    "zero-is-not-loaded": wrong(PLAIN, POWER, "self.starts += 1", "self.starts += 1; self.data = "
                                "{key: held for key, held in self.data.items() if int(held[1])}"),
    "output-not-flushed": wrong(LOG, CALM, "body}), flush=True)", "body}), flush=dest == 'c0')"),

    "no-tie-break": wrong(PLAIN, CONCURRENT, "+ 1, self.id)", '+ 1, "")',
                          'max(version[0], self.held(job["key"])[0][0])', "version[0]"),
    "no-tie-break-between-servers": wrong(PLAIN, CONCURRENT, "+ 1, self.id)", '+ 1, "")'),
    "one-coordinator-twice": wrong(PLAIN, CONCURRENT, _VERSION, "(version[0] + 1, self.id)"),
    "one-coordinator-twice-last-wins": wrong(PLAIN, CONCURRENT, _VERSION, "(version[0] + 1, self.id)",
                                             "version > self", "version >= self"),
    "one-coordinator-twice-last-heard": wrong(PLAIN, CONCURRENT, _VERSION, "(version[0] + 1, self.id)",
                                              "version > self", "version >= self",
                                              'job["told"].values()', 'reversed(job["told"].values())'),
    "one-coordinator-twice-batching-last-wins": wrong(BATCHING, CONCURRENT, "+ 1, self.random.getrandbits(60)",
                                                      "+ 1, int(self.id[1:])", "entry[:2] > self", "entry[:2] >= self"),
    "no-tie-break-last-wins": wrong(PLAIN, CONCURRENT, "+ 1, self.id)", '+ 1, "")',
                                    "version > self", "version >= self"),
    "one-coordinator-twice-batching": wrong(BATCHING, CONCURRENT, "+ 1, self.random.getrandbits(60)",
                                            "+ 1, int(self.id[1:])"),
    "one-coordinator-twice-threads": wrong(LOG, CONCURRENT, "with turns[key]:", "if True:"),
    "no-tie-break-go": wrong(RENAME, CONCURRENT, " || a.Counter == b.Counter && a.Value > b.Value", ""),

    "no-write-back": wrong(PLAIN, PARTITIONS, 'self.keep(job["key"], version, value)',
                           'if job["new"] is None: return self.finish(name)\n'
                           '        self.keep(job["key"], version, value)'),
    "write-back-not-awaited": wrong(PLAIN, PARTITIONS,
        _PUT, f'{_PUT}\n        if job["new"] is None: self.finish(name)'),
    "no-write-back-batching": wrong(BATCHING, PARTITIONS, "elif len(set(one.heard.values())) == 1:", "else:"),
    "write-back-unless-it-has-it": wrong(BATCHING, PARTITIONS, "len(set(one.heard.values())) == 1",
                                         "self.saved.get(one.key, EMPTY) == newest"),
    "no-write-back-js": wrong(PROMISES, PARTITIONS, "found.some((other) => newer(entry, other))", 'type === "write"'),
    "no-write-back-phases": wrong(PHASES, PARTITIONS, "yield Update(self.fresh(), key, newest.tag, newest.value)", ""),
    "no-write-back-ruby": wrong(FILES, PARTITIONS, "if records.all?(newest)", "if true"),
    "no-write-back-channels": wrong(CHANNELS, PARTITIONS, "err == nil && !agreed",
                                    'err == nil && !agreed && request.Type == "write"'),
    "own-copy-after-a-timeout": wrong(PROMISES, PARTITIONS, 'reject(new Error("no majority"))',
                                      "resolve([...heard.values()])"),
    "half-is-enough": wrong(PLAIN, PARTITIONS, _COUNTED, "self.enough = (self.size + 1) // 2"),
    "two-are-enough": wrong(PLAIN, PARTITIONS, _COUNTED, "self.enough = 2"),
    "two-answers-are-enough": wrong(PLAIN, PARTITIONS, 'len(job["told"]) >= self.enough', 'len(job["told"]) >= 2'),
    "two-acks-are-enough": wrong(PLAIN, PARTITIONS, '"acks"])) >= self.enough', '"acks"])) >= 2'),
    "half-is-enough-go": wrong(RENAME, PARTITIONS, "<= len(servers)/2", "< (len(servers)+1)/2"),
    "waits-for-everybody": wrong(PLAIN, PARTITIONS, _COUNTED, "self.enough = self.size"),
    "does-not-count-itself": wrong(PLAIN, PARTITIONS, _COUNTED, "self.enough = self.size // 2 + 2"),
    "write-without-query": wrong(PLAIN, PARTITIONS, _ASK,
                                 f"self.second_round(name, self.jobs[name]) if value else {_ASK}"),
    "write-without-query-threads": wrong(LOG, PARTITIONS, _FIND, 'version = data.get(key, ([0, ""], None))[0]'),
    "stuck-behind-a-lost-write": wrong(LOG, PARTITIONS, "// 2, 0.3)", "// 2)"),
    "stuck-behind-a-lost-second-round": wrong(LOG, PARTITIONS, "// 2, 0.3)",
                                              '// 2, 0.3 if body["type"] == "get" else None)'),
    "queue-with-growing-waits": wrong(LOG, PARTITIONS, "// 2, 0.3)", "// 2, pause := 2 * pause)",
                                      "heard = answers[tag]", "pause = 0.05\n        heard = answers[tag]"),

    "duplicate-acks-count": wrong(PLAIN, MESSAGES, 'len(set(job["acks"]))', 'len(job["acks"])'),
    "duplicate-answers-count": wrong(PLAIN, MESSAGES, 'job["told"][sender]', 'job["told"][len(job["told"])]'),
    "duplicates-count-js": wrong(PROMISES, MESSAGES, "heard.set(server, result)", "heard.set(heard.size, result)"),
    "last-message-wins": wrong(PLAIN, MESSAGES, "self.keep(m.key, m.version, m.value)",
                               "self.data[m.key] = (m.version, m.value)"),
    "write-back-with-a-new-version": wrong(BATCHING, MESSAGES,
        "self.begin(Round(one.client, one.number, one.key, None, "
                                           "newest))", "self.begin(Round(one.client, one.number, one.key, None, "
                                           "(newest[0] + 2 * (one.write is None), *newest[1:])))"),
    "read-joins-an-earlier-read": wrong(
        PLAIN, MESSAGES, "        self.count += 1\n",
        "        for job in self.jobs.values():\n"
        "            if not value and (job['key'], job['new']) == (key, None):\n"
        "                job.setdefault('more', []).append((sender, m.number))\n"
        "        self.count += 1\n",
        "job = self.jobs.pop(name)", "job = self.jobs.pop(name)\n        for client, number in job.get('more', ()):\n"
        "            self.send(client, ClientReply(number, True, job['value']))"),
    "rounds-named-by-key": wrong(PLAIN, MESSAGES, "name = (self.starts, self.count)",
                                 "name = (key, sum(job['key'] == key for job in self.jobs.values()))"),
    "late-answer-counts-as-ack": wrong(PLAIN, MESSAGES,
        'if job is None or job["acks"] is not None:\n            return',
                                       'if job is None or job["acks"] is not None:\n'
                                       '            return self.on_done(sender, m)'),

    "wall-clock": wrong(PLAIN, CLOCKS, _VERSION, "(self.now, self.id, name)"),
    "wall-clock-js": wrong(PROMISES, CLOCKS, "Math.max(entry.time + 1, Date.now())", "Date.now()"),

    "nothing-durable": wrong(PLAIN, POWER, '"data": {}, ', "", "self.starts += 1", "self.starts += 1; self.data = {}"),
    "own-copy-not-stored": wrong(PLAIN, PARTITIONS, 'self.keep(job["key"], version, value)', "pass",
                                 "+ 1, self.id)", "+ 1, self.id, name)"),
    "nothing-durable-phases": wrong(PHASES, POWER, 'durable = {"registers": {}}', "",
                                    "self.phases = {}", "self.phases, self.registers = {}, {}"),
    "ack-before-the-disk": wrong(BATCHING, POWER, "            self.send(sender, Back(tag, None))\n", "",
                                 "        if not self.batch:",
                                 "        self.send(sender, Back(m.tag, None))\n        if not self.batch:"),
    "ids-reused-after-restart": wrong(PLAIN, POWER, "self.starts += 1", "pass"),
    "lives-named-by-the-clock": wrong(PLAIN, POWER, "self.starts += 1", "self.starts = round(self.now)"),
    "lives-named-by-the-clock-threads": wrong(LOG, POWER, "os.urandom(8).hex()",
                                              "__import__('time').time_ns() // 10**6"),
    "version-reused-after-restart": wrong(
        PLAIN, POWER,
        "+ 1, self.id)", "+ 1, self.id, self.twice(job, version))", 'self.keep(job["key"], version, value)',
        'job["version"] = version', "job = self.jobs.pop(name)",
        'job = self.jobs.pop(name); self.keep(job["key"], job["version"], job["value"])', "    def held(",
        "    def twice(self, job, version):\n        self.used = [*getattr(self, 'used', []), job['key']]\n"
        "        return self.used.count(job['key'])\n\n    def held("),
    "no-fsync": wrong(LOG, POWER, "os.fsync(log.fileno())", "pass"),
    "no-fsync-ruby": wrong(FILES, POWER, "      file.fsync\n", ""),
    "no-fsync-channels": wrong(CHANNELS, POWER, "\t\t\tcheck(file.Sync())\n", ""),
    "fsync-after-the-answer-ruby": wrong(FILES, POWER, "      Disk.keep(key, Record.new(*record))\n", "",
                                         "record: nil)", "record: nil); Disk.keep(key, Record.new(*record))"),
    "fsync-after-the-answer-go": wrong(RENAME, POWER, "= body.Entry\n\t\t\tsave()", "= body.Entry\ndefer save()"),
    "fsync-without-flush": wrong(LOG, POWER, "log.flush()", "pass"),
    "fsync-after-the-answer": wrong(LOG, POWER, "        os.fsync(log.fileno())\n", "", "{me: serve(body)}",
                                    "{me: serve(body)}; os.fsync(log.fileno())", "result=serve(body))",
                                    "result=serve(body)); os.fsync(log.fileno())"),
    "log-emptied-at-start": wrong(LOG, POWER, 'open("log", "a")', 'open("log", "w")'),
    "log-emptied-at-start-js": wrong(PROMISES, POWER, "\nconst send =", "fs.ftruncateSync(log);\nconst send ="),
    "versions-not-loaded": wrong(LOG, POWER, "data[key] = (version, value)", 'data[key] = ([0, "old"], value)'),
    "write-back-not-synced": wrong(LOG, POWER, "os.fsync(log.fileno())", '"back" in body or os.fsync(log.fileno())',
                                   "version=version, value=value", "version=version, value=value, back=1"),
    "ids-reused-after-restart-threads": wrong(LOG, POWER, "os.urandom(8).hex()", "0"),
    "rename-without-sync": wrong(RENAME, POWER, "must(file.Sync())", ""),
    "ids-reused-after-restart-go": wrong(RENAME, POWER, "disk.Starts++", ""),
    "ack-before-the-disk-js": wrong(PROMISES, POWER,
        "return new Promise((done) => batch.push({ key, entry, done }) === 1 "
                                    "&& setTimeout(commit, 5));", "keep(key, entry);\n  if (batch.push({ key, entry, "
                                    "done() {} }) === 1) setTimeout(commit, 2);\n  return null;"),

    "repeats-too-soon": wrong(BATCHING, FEW_MESSAGES, "after=30", "after=10"),
    "saves-too-late": wrong(BATCHING, LOW_LATENCY, "after=8", "after=45", "after=30", "after=300"),
}

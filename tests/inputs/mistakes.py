"""Sixty-two mistakes, each an edit of a model answer: (number, exercise, kind, old text, new text, what is wrong).

An old text of None means that the new text is the whole answer. `# <-` is removed, and marks the faulty line.
The mistakes and their descriptions are model-labelled. The feedback was developed with them, so they are not held out.
"""
MISTAKES = [
(1, "cut-messages", "python", "return messages, rest", "print(messages, rest)  # <-", "prints the result instead of returning it"),
(2, "cut-messages", "python", None, '''def cut_messages(kept, arrived, messages=[]):  # <-
    data = kept + arrived
    while b"\\n" in data:
        line, data = data.split(b"\\n", 1)
        messages.append(line)
    return messages, data''', "a mutable default keeps the messages of earlier calls"),
(3, "cut-messages", "python", None, '''def cut_messages(kept, arrived):
    data = kept + arrived
    messages = []
    while b"\\n" in data:
        end = data.index(b"\\n")
        messages.append(data[:end])
        data = data[end:]  # <-
    return messages, data''', "the slice keeps the line break, so the loop never ends; it must be data[end + 1:]"),
(4, "count-the-nines", "python", None, '''import itertools

def availability(design):
    if isinstance(design, float):
        return design
    k, parts = design
    ups = [availability(part) for part in parts]
    total = 0
    p = 1  # <-
    for case in itertools.product([True, False], repeat=len(ups)):
        for works, up in zip(case, ups):
            p *= up if works else 1 - up
        if sum(case) >= k:
            total += p
    return total''', "p is set to 1 once, outside the loop over the cases"),
(5, "remember-replies", "protocol", "asked = (sender, m.number)", "asked = m.number  # <-", "the table is keyed by the request number alone, without the client"),
(6, "remember-replies", "python", "        self.send(sender, Reply(m.number, self.replies[asked]))", "            self.send(sender, Reply(m.number, self.replies[asked]))  # <-", "the send is indented into the if, so a retry gets no reply"),
(7, "serve-clients", "python", "threading.Thread(target=talk_with, args=[client]).start()", "threading.Thread(target=talk_with(client)).start()  # <-", "calls the function instead of passing it to Thread"),
(8, "serve-clients", "python", 'reply_to(line) + b"\\n")', 'reply_to(line) + "\\n")  # <-', "adds a str to bytes, in a thread"),
(9, "number-messages", "protocol", "return max(clock, received) + 1", "return max(clock + 1, received)  # <-", "the 1 is added inside max"),
(10, "pass-it-on", "python", "self.send(other, News(m.text))", "self.send(sender, News(m.text))  # <-", "sends to sender instead of the loop variable"),
(11, "write-a-stub", "python", "m.number == self.calls and m.status != \"UNAVAILABLE\":", "m.number == self.calls and m.status is not \"UNAVAILABLE\":  # <-", "`is not` instead of `!=` on a string"),
(12, "write-a-stub", "python", "        self.pending = None\n        for timer", "        pending = None  # <-\n        for timer", "`self.` is missing, so the call stays open"),
(13, "bound-the-clock", "protocol", "earliest = max(t3 + (self.now - t4) / (1 + self.drift) for t1, t2, t3, t4 in self.samples)", "earliest = max(t3 + (self.now - t4) * (1 + self.drift) for t1, t2, t3, t4 in self.samples)  # <-", "multiplies by the rate instead of dividing"),
(14, "ring-pass", "python", "return None if marked else own", "if not marked:\n        own  # <-", "`return` is missing"),
(15, "paxos-value", "protocol", "return max(accepted)[1] if accepted else wish", "return max(value for ballot, value in accepted) if accepted else wish  # <-", "takes the highest value, not the value of the highest ballot"),
(16, "paxos-value", "python", None, '''def value_to_propose(promises, wish):
    best, chosen = None, wish
    for ballot, value in promises:
        if ballot is not None and (best is None or ballot > best):
            best, chosen = ballot, value
        return chosen  # <-''', "the return is indented into the loop"),
(17, "raft-vote", "protocol", "if (request.last_term, request.last_index) < mine:", "if request.last_term < mine[0] or request.last_index < mine[1]:  # <-", "demands a log at least as long even if its last term is newer"),
(18, "raft-vote", "python", "server.voted_for = candidate", "server.voted_for == candidate  # <-", "`==` instead of `=`"),
(19, "raft-commit", "protocol", "copies = 1 + sum(match >= index for match in server.match_index.values())", "copies = sum(match >= index for match in server.match_index.values())  # <-", "the leader does not count itself"),
(20, "raft-commit", "python", None, '''def new_commit_index(server):
    best = server.commit_index
    for index in range(server.commit_index + 1, server.last_index):  # <-
        copies = 1 + sum(match >= index for match in server.match_index.values())
        if copies >= server.quorum and server.term_at(index) == server.term:
            best = index
    return best''', "range stops before last_index"),
(21, "siblings", "protocol", "return all(one.get(client, 0) >= count for client, count in other.items())", "return all(count >= other.get(client, 0) for client, count in one.items())  # <-", "walks over the keys of the wrong vector, so a client that only the other has is ignored"),
(22, "siblings", "python", "    return [sibling for sibling in siblings if not has_seen(vector, sibling[0])] + [[vector, value]]", "    for sibling in siblings:  # <-\n        if has_seen(vector, sibling[0]):\n            siblings.remove(sibling)\n    siblings.append([vector, value])\n    return siblings", "removes from the list while looping over it, which skips an item"),
(23, "quorum-read", "python", "return max(answers.values(), key=lambda held: held[0])", "return answers[max(answers)]  # <-", "max over a dict compares the replicas' names"),
(24, "commit-or-abort", "protocol", "        if self.state == \"prepared\":\n            self.ask()", "        if self.state == \"prepared\":\n            self.state = \"aborted\"  # <-", "aborts on a timeout after voting yes"),
(25, "commit-or-abort", "python", "self.state = \"committed\"", "self.state = \"commited\"  # <-", "misspelt state"),
(26, "commit-wait", "python", "in list(self.waiting.items()):", "in self.waiting.items():  # <-", "deletes from a dict while looping over it"),
(27, "finish-the-job", "protocol", "self.not_before[task] = self.now + 3_000", "self.not_before[task] = self.now + 3  # <-", "seconds instead of ms"),
(28, "finish-the-job", "python", "if self.written == set(self.reduces):", "if self.written == self.reduces:  # <-", "compares a set with a list, which is never equal"),
(29, "retry-with-care", "python", "* 1000 * 2 ** tries", "* (1000 * 2 ^ tries)  # <-", "`^` is exclusive or, not a power"),
(30, "check-token", "python", 'return claims["sub"] if "bank" in names else None', 'return claims["sub"] if any(name is "bank" for name in names) else None  # <-', "`is` instead of `==`"),
(31, "steps-election", "protocol", 'self.role, self.leader, self.votes = "follower", leader, {}', 'self.role, self.leader, self.votes = "follower", leader, {}\n        self.voted_for = None  # <-', "a heartbeat clears the vote of the current term"),
(32, "steps-election", "protocol", "            self.voted_for = sender\n            self.reset_election_timer()", "            self.voted_for = sender\n        self.reset_election_timer()  # <-", "restarts the election timer on a refusal too"),
(33, "steps-election", "python", "                self.become_leader()", "                self.become_leader  # <-", "the call has no parentheses"),
(34, "steps-replication", "protocol", "        for place, entry in enumerate(m.entries, start=m.prev_index):\n            if place >= self.last_index or self.log[place] != entry:\n                self.log[place:] = [entry]", "        self.log = self.log[:m.prev_index] + list(m.entries)  # <-", "always truncates after prev_index, even for an old message"),
(35, "steps-replication", "protocol", "entries = self.log[prev:]", "entries = self.log[self.next_index[peer]:]  # <-", "off by one: index 1 is log[0]"),
(36, "steps-replication", "python", "                self.log[place:] = [entry]\n        return True", "                self.log[place:] = [entry]\n            return True  # <-", "the return is indented into the loop"),
(37, "steps-commitment", "protocol", "return min(m.commit_index, m.prev_index + len(m.entries))", "return min(m.commit_index, len(m.entries))  # <-", "uses the number of entries as the index of the last new entry"),
(38, "steps-restart", "protocol", "        self.sessions = {}", "        self.sessions = {}\n        self.voted_for = None  # <-", "on_start resets the durable vote"),
(39, "key-value", "protocol", "if entry.number > newest:", "if entry.number != newest:  # <-", "a late copy with a lower number runs again"),
(40, "whole-raft", "protocol", "        given = self.is_current(m) and self.voted_for in (None, sender) and m.last >= self.last()", "        given = self.is_current(m) and self.voted_for in (None, sender) and m.last[1] >= len(self.log)  # <-", "compares only the length of the logs"),
(41, "whole-raft", "protocol", "if self.is_majority(copies) and self.term_of(m.upto) == self.term:", "if self.is_majority(copies):  # <-", "commits entries of older terms by counting (Figure 8)"),
(42, "whole-raft", "protocol", "        if not self.is_current(m) or self.role != \"leader\":\n            return", "        self.is_current(m)\n        if self.role != \"leader\":  # <-\n            return", "acts on a reply from an older term (term confusion)"),
(43, "whole-raft", "python", "self.start = dict.fromkeys(self.peers, len(self.log))  # the index after which to send\n                self.stored = dict.fromkeys(self.peers, 0)", "self.start = self.stored = dict.fromkeys(self.peers, 0)  # <-", "two attributes are one dictionary"),
(44, "whole-raft", "protocol", "self.log[before:], self.commit_index))", "self.log[before + 1:], self.commit_index))  # <-", "off by one: the first new entry is never sent"),
(45, "whole-raft", "protocol", "        self.role, self.boss = \"follower\", sender\n        self.wait_for_leader()", "        self.role, self.boss = \"follower\", sender  # <-", "a heartbeat does not restart the election timer"),
(46, "quorum-write", "protocol", "        self.counter = max([self.counter, *counters]) + 1\n        return [self.counter, self.id]", "        return [max(counters) + 1, self.id]  # <-", "two concurrent writes at one coordinator get the same version"),
(47, "quorum-repair", "python", "            return self.finish(name)", "            self.finish(name)  # <-", "`return` is missing, so it finishes and then writes back too"),
(48, "whole-quorum", "python", "self.rounds[name] = (request, key, value, entry, {})", "self.rounds[name] = (request, key, value, entry, heard)", "a mutable default shares the answers between all rounds"),
(49, "whole-quorum", "protocol", "if 2 * len(heard) <= len(self.peers) + 1:", "if len(heard) < len(self.peers) // 2 + 1:  # <-", "the majority is computed from peers, which lacks the server itself; wrong for four servers"),
(50, "whole-quorum", "protocol", "        self.life += 1  # with it, no round of an earlier life has the name of a new one\n        self.rounds, self.begun = {}, 0", "        self.rounds, self.begun = {}, 0  # <-", "names of rounds and versions repeat after a restart"),
(51,"whole-raft","protocol","self.start = dict.fromkeys(self.peers, len(self.log))  # the index after which to send\n                self.stored = dict.fromkeys(self.peers, 0)","self.start = self.stored = dict.fromkeys(self.peers, len(self.log))  # <-","two attributes are one dictionary, so acknowledgements start at the end of the log"),
(52,"whole-raft","python","        self.log.append((self.term, m.command, sender, m.number))\n        self.extend_all()","        self.log.append((self.term, m.command, sender, m.number))\n        self.extend_all()\n        while self.commit_index < len(self.log):  # <-\n            pass","waits for the commit in a loop inside the handler"),
(53,"whole-raft","protocol","                self.commit(m.upto)\n","                self.commit(m.upto)\n            self.extend(sender)  # <-\n","sends another append after every acknowledgement, for ever"),
(54,"whole-raft","protocol",'self.set_timer("silence", between=(150, 300))','self.set_timer("silence", after=200)  # <-',"the election timeout is not random"),
(55,"whole-raft","python",'        self.set_timer("beat", after=60)','        self.set_timer("beat", after=0.06)  # <-',"seconds instead of ms"),
(56,"whole-raft","protocol","return self.log[index - 1][0] if index else 0","return self.log[index - 1][0] if self.log else 0  # <-","index 0 reads log[-1]"),
(57,"whole-raft","python","            self.term, self.voted_for, self.role, self.boss = m.term, None, \"follower\", None\n        return m.term == self.term","            self.term, self.voted_for, self.role, self.boss = m.term, None, \"follower\", None\n            return m.term == self.term  # <-","the return is indented into the if"),
(58,"whole-raft","protocol","            if self.role == \"leader\":\n                self.wait_for_leader()\n            self.term,","            self.term,","a deposed leader never restarts its election timer"),
(59,"whole-raft","python","    def on_beat_timeout(self):","    def on_heartbeat_timeout(self):  # <-","the handler's name does not match the timer"),
(60,"whole-raft","python","    def on_extended(self, sender, m):\n        if not self.is_current(m) or self.role != \"leader\":","    def on_extended(self, sender, m):\n        if not self.is_current(m) or self.role != \"Leader\":  # <-","capital letter in a role"),
(61,"whole-quorum","python","        if save.entry[0] > self.entries.get(save.key, NOTHING)[0]:\n            self.entries[save.key] = save.entry\n        self.on_query(asker, save)","        if save.entry[0] > self.entries.get(save.key, NOTHING)[0]:\n            self.entries[save.key] = save.entry\n            self.on_query(asker, save)  # <-","acknowledges only if the version is newer"),
(62,"whole-quorum","python","self.begin((client, request.number), key, written[0] if written else None)","self.begin((client, request.number), key, written if written else None)  # <-","stores the list instead of its item"),
]
ALSO = {48: ("def begin(self, request, key, value, entry=None):", "def begin(self, request, key, value, entry=None, heard={}):  # <-")}

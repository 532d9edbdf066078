# One timer that ticks, long timeouts, one kind of message, and one entry at a time, which holds a batch of commands.
# It never names the leader to a client, and misses the targets. The named attributes are properties.
@message
class Packet:
    kind: str
    term: int
    body: dict


class MyRaft(Node):
    shows = ("role", "term", "voted_for", "log", "commit_index")
    durable = {"disk": {"term": 0, "vote": None, "entries": []}}

    role = property(lambda self: self.state.title())
    term = property(lambda self: self.disk["term"])
    voted_for = property(lambda self: self.disk["vote"])
    log = property(lambda self: self.disk["entries"])
    commit_index = property(lambda self: self.applied)

    def on_start(self):
        self.state, self.applied, self.table, self.seen, self.batch = "follower", 0, {}, {}, []
        self.postpone()
        self.set_timer("tick", after=20)

    def postpone(self):
        self.deadline = self.now + self.random.uniform(450, 580)

    def post(self, to, kind, **body):
        self.send(to, Packet(kind, self.term, body))

    def term_at(self, index):
        return self.log[index - 1]["term"] if index else 0

    def on_tick_timeout(self):
        self.set_timer("tick", after=20)
        if self.state == "leader":
            if self.batch:
                self.log.append({"term": self.term, "batch": self.batch})
            if self.batch or self.now >= self.deadline:
                self.batch, self.deadline = [], self.now + 80
                for peer in self.peers:
                    self.feed(peer)
        elif self.now >= self.deadline:
            self.state, self.tally = "candidate", {self.id}
            self.disk.update(term=self.term + 1, vote=self.id)
            self.postpone()
            for peer in self.peers:
                self.post(peer, "ask", last=[self.term_at(len(self.log)), len(self.log)])

    def on_packet(self, sender, m):
        if m.term > self.term:
            if self.state == "leader":
                self.postpone()
            self.state, self.batch = "follower", []
            self.disk.update(term=m.term, vote=None)
        if m.term == self.term:
            getattr(self, "got_" + m.kind)(sender, **m.body)
        elif m.kind in ("ask", "entry"):
            self.post(sender, "newer")

    def got_newer(self, sender):
        pass

    def got_ask(self, sender, last):
        if self.voted_for is None and last >= [self.term_at(len(self.log)), len(self.log)]:
            self.disk["vote"] = sender
            self.postpone()
            self.post(sender, "vote")

    def got_vote(self, sender):
        if self.state == "candidate":
            self.tally.add(sender)
            if len(self.tally) > (len(self.peers) + 1) / 2:
                self.state, self.deadline = "leader", self.now
                self.cursor = {peer: len(self.log) for peer in self.peers}
                self.has = {peer: 0 for peer in self.peers}

    def feed(self, peer):
        at = self.cursor[peer]
        self.post(peer, "entry", at=at, term=self.term_at(at), entries=self.log[at:at + 1], commit=self.applied)

    def got_entry(self, sender, at, term, entries, commit):
        self.state = "follower"
        self.postpone()
        if at > len(self.log) or self.term_at(at) != term:
            return self.post(sender, "no", at=at)
        if entries and self.log[at:at + 1] != entries:
            self.log[at:] = entries
        self.apply(min(commit, at + len(entries)))
        self.post(sender, "yes", at=at + len(entries))

    def got_no(self, sender, at):
        if self.state == "leader" and at == self.cursor[sender] > self.has[sender]:
            self.cursor[sender] -= 1
            self.feed(sender)

    def got_yes(self, sender, at):
        if self.state == "leader" and at > self.has[sender]:
            self.cursor[sender] = self.has[sender] = at
            stored = sorted([len(self.log), *self.has.values()])[len(self.peers) // 2]
            if self.term_at(stored) == self.term:
                self.apply(stored)
            if at < len(self.log):
                self.feed(sender)

    def apply(self, index):
        for entry in self.log[self.applied:index]:
            self.applied += 1
            for client, number, command in entry["batch"]:
                if (client, number) not in self.seen:
                    self.seen[client, number] = self.execute(*parse(command))
                if self.state == "leader":
                    self.send(client, ClientReply(number, True, self.seen[client, number]))

    def execute(self, do, key, value, expected):
        match do:
            case "get":
                return self.table.get(key)
            case "cas" if self.table.get(key) != expected:
                return False
            case "append":
                value = self.table.get(key, "") + value
        self.table[key] = value
        return do == "cas" or "ok"

    def on_client_request(self, sender, m):
        if (sender, m.number) in self.seen:
            self.send(sender, ClientReply(m.number, True, self.seen[sender, m.number]))
        elif self.state == "leader":
            self.batch.append([sender, m.number, m.command])

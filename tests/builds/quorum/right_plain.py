# A Node that always writes back and never repeats a message. A number on its disk counts its starts.
from dslab import ClientReply, Node, message


@message
class Ask:
    job: object
    key: str


@message
class Tell:
    job: object
    version: object
    value: object


@message
class Put:
    job: object
    key: str
    version: object
    value: object


@message
class Done:
    job: object


class Store(Node):
    durable = {"data": {}, "starts": 0}

    def on_start(self):
        self.starts += 1
        self.jobs, self.count = {}, 0
        self.size = len(self.peers) + 1
        self.enough = self.size // 2 + 1

    def held(self, key):
        return self.data.get(key, ((0, ""), None))

    def keep(self, key, version, value):
        if version > self.held(key)[0]:
            self.data[key] = (version, value)

    def on_client_request(self, sender, m):
        key, _, value = m.command.partition("=")
        self.count += 1
        name = (self.starts, self.count)
        self.jobs[name] = {"client": sender, "number": m.number, "key": key, "new": value or None, "acks": None,
                           "told": {self.id: self.held(key)}}
        self.broadcast(Ask(name, key))

    def on_ask(self, sender, m):
        self.send(sender, Tell(m.job, *self.held(m.key)))

    def on_tell(self, sender, m):
        job = self.jobs.get(m.job)
        if job is None or job["acks"] is not None:
            return
        job["told"][sender] = (m.version, m.value)
        if len(job["told"]) >= self.enough:
            self.second_round(m.job, job)

    def second_round(self, name, job):
        version, value = max(job["told"].values(), key=lambda pair: pair[0])
        if job["new"] is not None:
            version, value = (max(version[0], self.held(job["key"])[0][0]) + 1, self.id), job["new"]
        job["acks"], job["value"] = [self.id], value
        self.keep(job["key"], version, value)
        self.broadcast(Put(name, job["key"], version, value))

    def on_put(self, sender, m):
        self.keep(m.key, m.version, m.value)
        self.send(sender, Done(m.job))

    def on_done(self, sender, m):
        job = self.jobs.get(m.job)
        if job is None or job["acks"] is None:
            return
        job["acks"].append(sender)
        if len(set(job["acks"])) >= self.enough:
            self.finish(m.job)

    def finish(self, name):
        job = self.jobs.pop(name)
        self.send(job["client"], ClientReply(job["number"], True, job["value"]))

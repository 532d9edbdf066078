// A shopping list that every server answers alone. Each sends the commands that it has taken on, in batches.
const readline = require("node:readline");
const { Journal } = require("./lib/journal");

const journal = new Journal("journal");
const confirmed = {};
let me;

function send(dest, body) {
  console.log(JSON.stringify({ src: me, dest, body }));
}

function items() {
  const all = Object.values(journal.taken).flat();
  const named = (verb) => new Set(all.filter((one) => one.startsWith(verb)).map((one) => one.split(" ")[1]));
  const gone = named("remove");
  return [...named("add")].filter((item) => !gone.has(item));
}

const handlers = {
  async init(src, body) {
    me = body.node_id;
    for (const name of body.node_ids) if (name !== me) confirmed[name] = 0;
    send(src, { type: "init_ok", in_reply_to: body.msg_id });
  },
  async request(src, { command, msg_id }) {
    if (command !== "read") await journal.add(me, [command]);
    send(src, { type: "request_ok", in_reply_to: msg_id, result: command === "read" ? items() : "ok" });
  },
  async commands(src, { start, commands }) {
    await journal.add(src, commands.slice(journal.of(src).length - start));
    send(src, { type: "have", many: journal.of(src).length });
  },
  async have(src, { many }) {
    confirmed[src] = Math.max(confirmed[src], many);
  },
};

setInterval(() => {
  for (const [peer, start] of Object.entries(confirmed)) {
    const commands = journal.of(me).slice(start);
    if (commands.length) send(peer, { type: "commands", start, commands });
  }
}, 150);

(async () => {
  for await (const line of readline.createInterface({ input: process.stdin })) {
    const { src, body } = JSON.parse(line);
    await handlers[body.type](src, body);
  }
})();

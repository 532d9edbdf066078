%%program Store.js
// Promises, group commit to a log, and an error after 600 ms. A version is the clock, but above all that was seen.
const crypto = require("node:crypto");
const fs = require("node:fs");

let me, servers;
const data = new Map(), calls = new Map();
const NONE = { time: 0, id: "", value: null };
const newer = (a, b) => a.time > b.time || (a.time === b.time && a.id > b.id);
const held = (key) => data.get(key) ?? NONE;
const keep = (key, entry) => newer(entry, held(key)) && data.set(key, entry);
const log = fs.openSync("log", "a+");
for (const line of fs.readFileSync("log", "utf8").split("\n").filter(Boolean)) keep(...JSON.parse(line));

const send = (dest, body) => console.log(JSON.stringify({ src: me, dest, body }));

let batch = [];
function commit() {
  fs.writeSync(log, batch.map(({ key, entry }) => JSON.stringify([key, entry]) + "\n").join(""));
  fs.fsyncSync(log);
  for (const { key, entry, done } of batch) {
    keep(key, entry);
    done(null);
  }
  batch = [];
}

async function serve({ type, key, entry }) {
  if (type === "get") return held(key);
  return new Promise((done) => batch.push({ key, entry, done }) === 1 && setTimeout(commit, 5));
}

function majority(body) {
  return new Promise((resolve, reject) => {
    const id = crypto.randomUUID(), heard = new Map();
    const timer = setTimeout(() => calls.delete(id) && reject(new Error("no majority")), 600);
    const hear = (server, result) => {
      if (2 * heard.set(server, result).size <= servers.length) return;
      clearTimeout(timer);
      calls.delete(id);
      resolve([...heard.values()]);
    };
    calls.set(id, hear);
    for (const server of servers) if (server !== me) send(server, { ...body, id });
    serve(body).then((result) => hear(me, result));
  });
}

async function request({ type, key, value }) {
  const found = await majority({ type: "get", key });
  let entry = found.reduce((a, b) => (newer(b, a) ? b : a));
  if (type === "write") entry = { time: Math.max(entry.time + 1, Date.now()), id: crypto.randomUUID(), value };
  if (found.some((other) => newer(entry, other))) await majority({ type: "set", key, entry });
  return type === "write" ? { type: "write_ok" } : { type: "read_ok", value: entry.value };
}

require("node:readline").createInterface({ input: process.stdin }).on("line", async (line) => {
  const { src, body } = JSON.parse(line);
  if (body.type === "init") {
    [me, servers] = [body.node_id, body.node_ids];
    send(src, { type: "init_ok", in_reply_to: body.msg_id });
  } else if (body.type === "read" || body.type === "write") {
    const reply = await request(body).catch(() => ({ type: "error", code: 0 }));
    send(src, { ...reply, in_reply_to: body.msg_id });
  } else if (body.type === "result") {
    calls.get(body.id)?.(src, body.result);
  } else {
    send(src, { type: "result", id: body.id, result: await serve(body) });
  }
});

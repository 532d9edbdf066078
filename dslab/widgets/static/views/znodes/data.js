// ZooKeeper at one frame, as plain data: a server's tree, the clients' sessions, and the shared file.

import { valueText } from "../../shared/format.js";
import { fieldCount, fieldItems, fieldNames, nodesShownAs, fieldPairs, fieldRows } from "../fields.js";
/** @import { Frame, FrameNode } from "../../stage/types.js" */

/**
 * A node of the tree. One that `isMissing` is not there, but has watchers.
 * @typedef {{path: string, name: string, data: string, owner: string, watchers: string[], isMissing: boolean,
 *   children: Znode[]}} Znode
 * @typedef {ReturnType<typeof clientSession>} ClientSession
 * @typedef {ReturnType<typeof ensembleAt>} Ensemble
 */

/**
 * @param {Frame} frame
 * @param {Record<string, any>} spec
 * @param {string} [chosen] a server whose tree is wanted in place of the newest
 */
export function ensembleAt(frame, spec, chosen) {
  const servers = nodesShownAs(frame, spec, "znodes").sort(byNewestChange);
  const leader = servers
    .filter(({ status, fields }) => status !== "crashed" && fields.role === "leader")
    .sort((a, b) => b.fields.epoch - a.fields.epoch)[0];
  const keepers = servers.filter(({ fields }) => fields.tree);
  const newest = keepers.includes(leader) ? leader : keepers[0];
  const shown = keepers.find(({ id }) => id === chosen) ?? newest;
  const clients = nodesShownAs(frame, spec, "session").filter(({ fields }) => "server" in fields);
  const sessions = clients.map((client) => clientSession(client, leader, newest));
  const treeText = JSON.stringify(shown?.fields.tree);
  const others = keepers.filter(
    ({ status, fields }) => status !== "crashed" && JSON.stringify(fields.tree) !== treeText,
  );
  const cutOff = others.find(({ id }) => frame.cut.has(`${shown.id}>${id}`));
  const cutOffSessions = sessions.filter(({ server }) => server === cutOff?.id);
  const [file] = nodesShownAs(frame, spec, "shared_file");
  return {
    server: keepers.length > 1 ? shown.id : null,
    differing: others
      .filter((other) => other !== cutOff)
      .map(({ id }) => id)
      .sort(),
    root: znodeTree(
      shown?.fields.tree,
      sessions.filter((session) => !cutOffSessions.includes(session)),
    ),
    otherSide: cutOff ? { server: cutOff.id, root: znodeTree(cutOff.fields.tree, cutOffSessions) } : null,
    sessions,
    lines: file ? fieldRows(file.fields.lines) : null,
  };
}

/** @type {(a: FrameNode, b: FrameNode) => number} */
function byNewestChange(a, b) {
  const [first, second] = [a, b].map(({ fields: { zxid } }) => {
    const [epoch = 0, counter = 0] = fieldItems(zxid);
    return fieldCount(zxid) ?? epoch * 2 ** 32 + counter;
  });
  return second - first;
}

/**
 * @param {any} tree
 * @param {ClientSession[]} sessions
 * @returns {Znode} the root
 */
function znodeTree(tree, sessions) {
  const rows = Array.isArray(tree)
    ? fieldRows(tree)
    : fieldPairs(tree).map(([path, node]) => [path, ...fieldItems(node)]);
  const stored = new Map(rows.map(([path, ...rest]) => [String(path), rest]));
  for (const path of stored.keys()) {
    const parent = path.replace(/\/[^/]*$/, "");
    if (parent && !stored.has(parent)) stored.set(parent, []); // a model may leave parents out
  }
  const missing = sessions.flatMap(({ watches }) => watches).filter((path) => !stored.has(path));
  /** @type {Map<string, Znode>} */
  const nodes = new Map();
  for (const path of ["/", ...missing, ...stored.keys()]) {
    const [data, , owner] = stored.get(path) ?? [];
    nodes.set(path, {
      path,
      name: path,
      data: valueText(data ?? ""),
      owner: valueText(owner || ""),
      watchers: sessions.filter(({ watches }) => watches.includes(path)).map(({ id }) => id),
      isMissing: path !== "/" && !stored.has(path),
      children: [],
    });
  }
  const [root, ...below] = nodes.values();
  for (const node of below) {
    const slash = node.path.lastIndexOf("/");
    const parent = slash > 0 && nodes.get(node.path.slice(0, slash));
    if (parent) node.name = node.path.slice(slash + 1);
    (parent || root).children.push(node);
  }
  return root;
}

/**
 * What a client believes, and what the servers know of its session.
 * @param {FrameNode} client
 * @param {FrameNode} [leader]
 * @param {FrameNode} [newest] the server that knows most
 */
function clientSession(client, leader, newest) {
  const { id, status, fields } = client;
  const isAlive = status === "up" || status === "paused";
  const isOpen = "session" in fields ? fields.session === "open" : fieldNames(newest?.fields.sessions).includes(id);
  return {
    id,
    isOpen,
    server: isAlive ? valueText(fields.server || "") : "",
    state: status === "up" ? valueText(fields.state || "") : status,
    watches: isAlive && isOpen ? fieldNames(fields.watches) : [],
    holding: isAlive && Boolean(fields.holding),
    wakeups: fieldCount(fields.wakeups) ?? 0,
    expiry: isOpen && leader?.status === "up" ? sessionExpiry(client, leader) : null,
  };
}

/**
 * When the leader will end a session unless it hears of the client. A real leader does not tell, so that is estimated.
 * @type {(client: FrameNode, leader: FrameNode) => {due: number, whole: number, isEstimate: boolean} | null}
 */
function sessionExpiry({ id, fields }, leader) {
  if (fields.expires_us) return { due: fields.expires_us, whole: 1000 * fields.timeout_ms, isEstimate: true };
  const name = Object.keys(leader.timers).findLast((timer) => timer.startsWith("expire(") && timer.includes(`'${id}'`));
  if (!name) return null;
  const { set, due } = leader.timers[name];
  return { due, whole: due - set, isEstimate: false };
}

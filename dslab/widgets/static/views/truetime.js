// Spanner's timestamps on one axis with the true time and with each leader's uncertainty interval.

import { parts } from "../shared/parts.js";
import { PAXOS_GROUPS, groupCondition } from "../stage/groups.js";
import { cutToLetters } from "../stage/values.js";
import { localClock } from "./clocks/data.js";
import { clockPicture, scaleOver, wholeMs } from "./clocks/drawing.js";

const STAMPS_SHOWN = 3;        // of one group
const STAMPS_STAY_MS = 1500;   // older ones would squeeze the bands

parts.truetime = {
  tabs: (spec) => (spec.error_bound === undefined ? [] : [["truetime", "TrueTime"]]),
  views: (ctx) => (ctx.spec.error_bound === undefined ? {} : { truetime: clockPicture(ctx, (pen, frame, now) => paintTrueTime(pen, ctx, frame, now)) }),
};

/** A group at the true time `now`: its leader's interval, its commit timestamps, and the transaction that it works on. */
function trueTimeLane(trace, frame, group, now) {
  const { leader, speaker, trouble } = groupCondition(frame, trace.spec, group);
  const isOwn = (key) => (key < "m") === (group === "eu");       // as in spanner/clients.py
  const entries = Object.entries(speaker.fields.ledger ?? {}).map(([name, { step, timestamp, writes }]) => ({
    step, timestamp, waited: speaker.state.waited?.includes(name),
    value: cutToLetters(Object.keys(writes).filter(isOwn).map((key) => writes[key]).join(", "), 16),
  })).sort((a, b) => a.timestamp - b.timestamp);
  const clock = leader && localClock(trace, frame.event, leader.id, now);
  return {
    group, trouble, leader: leader?.id, interval: leader ? [clock - trace.spec.error_bound, clock + trace.spec.error_bound] : [],
    stamps: entries.filter(({ step, timestamp }) => step === "decided" || (step === "applied" && timestamp > now - STAMPS_STAY_MS)).slice(-STAMPS_SHOWN),
    open: entries.find(({ step }) => step === "decided") ?? entries.find(({ step }) => step !== "applied"),
  };
}

/** What a group is doing, from long to short. */
function laneTitles({ group, trouble, leader, interval: [earliest], open }) {
  if (trouble) return [`Group ${group}: ${trouble}${open ? ", locks still held" : ""}`, `Group ${group}: ${trouble}`];
  if (!open) return [`${leader}'s interval`];
  if (open.step === "locked") return [`${leader} holds locks, with no decision yet`];
  if (open.step === "prepared") return [`${leader} has voted yes and holds its locks`];
  if (open.waited) return [`${leader} is applying the writes`];
  if (earliest > open.timestamp) return [`${leader}: earliest has passed ${wholeMs(open.timestamp)}`];
  const waits = `${leader} waits until earliest passes ${wholeMs(open.timestamp)}`;
  return [`${waits}: ${wholeMs(open.timestamp - earliest)} ms to go`, waits];
}

/** The client and the timestamp of the newest read, or null. */
function newestRead({ messages }, frame, now) {
  for (let k = messages.count - 1; k >= 0 && messages.sentUs(k) / 1000 > now - STAMPS_STAY_MS; k--) {
    if (messages.sentEvent(k) <= frame.event && messages.type(k) === "Read") return { client: messages.from(k), timestamp: messages.payload(k).timestamp };
  }
  return null;
}

function paintTrueTime(pen, { store, spec }, frame, now) {
  const lanes = PAXOS_GROUPS.map((group) => trueTimeLane(store.trace, frame, group, now));
  const read = newestRead(store.trace, frame, now);
  const reach = 2.2 * Math.max(1, spec.error_bound);
  const times = lanes.flatMap(({ interval, stamps }) => [...interval, ...stamps.map(({ timestamp }) => timestamp)]);
  const x = scaleOver([now - reach, now + reach, read?.timestamp ?? now, ...times], pen.left + 8, pen.right - 8);
  const pitch = (pen.height - 24) / lanes.length;
  const rulers = lanes.map((_, i) => 22 + (i + 0.5) * pitch + (pen.isLow ? 15 : 9));
  const across = (time) => `M${x(time)} 19v4${rulers.map((y) => `M${x(time)} ${y - 10}v20`).join("")}`;
  pen.row(15, [[x(now), `true time ${wholeMs(now)}`, "ds-b"], ...(read ? [[x(read.timestamp), `${read.client}'s read at ${wholeMs(read.timestamp)}`]] : [])]);
  pen.line(`M${x(now)} 19V${pen.height - 4}`, "ds-time-grid");
  lanes.forEach((lane, i) => paintGroupLane(pen, lane, x, rulers[i], store.asking ? null : now));
  pen.line(across(now), "ds-true-time");
  if (read) pen.line(across(read.timestamp), "ds-time-limit");
}

// A hollow timestamp is decided, and a filled one is applied. Without `now`, the interval is not judged.
function paintGroupLane(pen, lane, x, y, now) {
  const { group, leader, trouble, stamps, open, interval: [earliest, latest] } = lane;
  const misses = now !== null && (now < earliest - 0.001 || latest + 0.001 < now);
  pen.title(y - 30, misses && !open ? [`${leader}'s interval misses the true time`] : laneTitles(lane), trouble || (misses && !open) ? "ds-b ds-danger" : "ds-b");
  pen.line(`M${pen.left} ${y}H${pen.right}`, "ds-time-axis");
  if (leader) {
    pen.band(x(earliest), x(latest), y, { "data-group": group, class: misses ? "ds-time-band is-wrong" : "ds-time-band" });
    if (!pen.isLow) pen.row(y + 22, [[x(earliest) - 20, `earliest ${wholeMs(earliest)}`, "ds-s"], [x(latest) + 16, `latest ${wholeMs(latest)}`, "ds-s"]]);
    if (open?.step === "decided" && !open.waited && earliest <= open.timestamp) pen.line(`M${x(earliest)} ${y}H${x(open.timestamp)}`, "ds-time-line");
  }
  for (const { step, timestamp } of stamps) pen.line(`M${x(timestamp)} ${y - 8}l7 8-7 8-7-8z`, step === "applied" ? "ds-time-pin" : "ds-time-pin is-waiting");
  pen.row(y - 14, stamps.map(({ value, timestamp }) => [x(timestamp), `${value} at ${wholeMs(timestamp)}`]));
}

// The legend under the key ring: only the strokes that are in the picture.

import { h, s } from "../../shared/format.js";
import { contactsOf, silent } from "./data.js";
import { severalTokens } from "./shapes.js";
import { disputedMembers, hasUnservedKeys } from "./health.js";
import { scenesOfRings } from "./apart.js";
/** @import { RingScene } from "./types.js" */

const LEGEND_TYPE = { letter: 7.4, sample: 26, gap: 14, line: 16.5, corner: 162 };

/** @param {RingScene} scene */
export function ringLegendItems(doc, scene) {
  return legendEntries(scene).map(({ klass, words, d }) => h(doc, "span", {},
    d && s(doc, "svg", { viewBox: "0 0 18 12", class: "ds-ring-sample", "aria-hidden": "true" }, s(doc, "path", { d, class: klass })), words));
}

/**
 * The room that the legend takes, at most.
 * @param {RingScene} scene
 */
export function ringLegendBox(scene) {
  const { room } = scene;
  const { letter, sample, gap, line, corner } = LEGEND_TYPE;
  const widths = room.tools ? legendEntries(scene).map(({ words, d }) => letter * words.length + (d ? sample : 0)) : [];
  const sum = (numbers) => numbers.reduce((all, number) => all + number, 0);
  const lines = room.corner ? sum(widths.map((wide) => Math.ceil(wide / corner))) : Math.ceil(sum(widths.map((wide) => wide + gap)) / (room.width - 60));
  return { left: 0, right: room.corner ? 13 + Math.min(corner, Math.max(0, ...widths)) : room.width, top: room.whole - 5 - lines * line, bottom: room.whole };
}

/** @param {RingScene} scene */
function legendEntries(scene) {
  const { model, room, many, lookup, choice, focus, race, asking, health, frame, sides, laned } = scene;
  const sample = (klass, words, d = "M1 6H17") => ({ klass, words, d });
  const rings = scenesOfRings(scene);
  const here = rings.length > 1 ? " here" : "";
  const stored = !scene.keys.length && [...model.nodes.values()].some(({ keys }) => keys.length);
  const several = severalTokens(model);
  const contacts = focus ? contactsOf(model.nodes.get(focus), focus) : [];
  const banded = room.shape === "ring" && !many;
  const repairs = [...health.members].some((id) => Object.keys(frame.nodes.get(id).timers).some((timer) => timer !== "patience"));
  const wrong = banded && !asking && health.links.some(({ fault }) => fault);
  const unreached = health.links.some(({ fault, to }) => fault === "silent" && health.members.has(to));
  const cuts = many && sides.length > 1 ? [] : [...frame.cut].filter((link) => sides.some(({ ids }) => link.split(">").every((id) => ids.includes(id))));
  const disputed = asking ? [] : disputedMembers(frame, health);
  // On a ring, each chord carries its own number and sign.
  const verdicts = new Set(room.shape === "ring" ? [] : choice?.contacts.map(({ verdict }) => verdict));
  // Only the corner has room to say what those numbers and signs mean.
  const fingers = room.corner && choice ? choice.contacts.filter(({ words }) => words === "finger") : [];
  const hasOvershoot = fingers.some(({ verdict }) => verdict === "past");
  const moved = [...scene.moved.values()].reduce((sum, keys) => sum + keys.size, 0);
  const movedWords = asking ? "moved" : `${moved} moved`;
  const items = [
    banded && health.links.length && sample("ds-successor-line", "successor", "M1 6H17m-5 -3l5 3l-5 3"),
    wrong && sample("ds-successor-line is-wrong", unreached ? "wrong or cut off" : "wrong successor"),
    wrong && !repairs && { words: "Repair is switched off." },
    banded && !asking && model.marks.length && rings.some((ring) => hasUnservedKeys(model, ring.health)) && sample("ds-ring-gap", here ? "no owner here" : "no running owner"),
    scene.keys.length && sample("ds-key-diamond", "key", "M9 1l5 5l-5 5l-5 -5z"),
    scene.keys.length && sample("ds-replica-pip ds-hue-2", "replica", "M4 1h10v10h-10z"),
    banded && rings.some(({ keys }) => keys.some(({ replicas }) => !replicas.length)) && sample("ds-x-small", `no replica${here}`, "M5 2l8 8m0 -8l-8 8"),
    many && sides.length > 1 && { words: `The network has ${sides.length} sides.` },
    here && sides.length === 1 && !asking && !scene.sliding && { words: "The rings can reach each other." },
    disputed.length && { words: `Some membership lists omit ${disputed.length > 3 ? `${disputed.length} of these` : disputed.join(", ")}.` },
    cuts.length && { words: cuts.length > 2 ? `${cuts.length} links are cut.` : `cut: ${cuts.join(", ").replaceAll(">", " to ")}` },
    stored && !many && room.shape !== "trie" && sample("ds-ring-keys", room.shape === "rows" ? "a key, in one column with its replicas" : "key", "M12 1V11"),
    stored && scene.moved.size && room.shape !== "trie" && sample("ds-moved-keys", movedWords, "M12 0V12"),
    several && !many && sample("ds-dn", "a server's point", "M9 6a3 3 0 1 0 0 -.01"),
    laned && sample("ds-token-arc", "a server's arcs"),
    several && many && { words: "Select a server to see its arcs." },
    (many || (stored && !several && !room.disc && room.shape === "ring")) && sample("ds-ring-bars", stored ? "number of keys held" : "share of all positions"),
    room.shape === "trie" && !many && { words: "The bits above a server spell its position." },
    room.shape === "trie" && !many && scene.key !== null && !asking && sample("ds-ring-trie is-key", "the key's bits"),
    verdicts.size && sample("ds-chord", `${choice.by}'s contacts`),
    verdicts.has("chosen") && sample("ds-chord is-chosen", "chosen"),
    fingers.length && sample("ds-chord", "finger"),
    (verdicts.has("past") || hasOvershoot) && sample("ds-chord is-past", "past the key"),
    lookup?.hops.some((hop) => silent(lookup, hop)) && sample("ds-hop is-silent", "no answer"),
    contacts.length && sample("ds-chord", `contact of ${focus}`),
    contacts.some(({ name }) => !["up", "joining"].includes(model.states.get(name))) && sample("ds-chord is-stale", "unavailable contact"),
  ].filter(Boolean);
  if (race) race.racers.forEach((racer, n) => items.push(sample(`ds-hop is-racer${n + 1}`, racer.name)));
  // The corner beside a ring narrows upwards, so the longest words go to the bottom.
  return room.corner ? items.sort((a, b) => a.words.length - b.words.length) : items;
}

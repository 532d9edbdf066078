// Writes and reads a marker's file, which holds only that marker's own decisions.
import { SAVED_KINDS } from "./store.js";
/** @import { Ledger } from "./ledger.js" */

const LARGEST_FILE_MB = 20;

const isTable = (value) => typeof value === "object" && value !== null && !Array.isArray(value);
const areWithin = (list, most) => Array.isArray(list) && list.every((value) => Number.isFinite(value) && value >= 0 && value <= most);

const IS_WELL_FORMED = {
  marks: ({ scheme, rows, other, remark, done, settles = {}, first = null }) =>
    typeof scheme === "string" && areWithin(rows, 1) && Number.isFinite(other) && typeof remark === "string"
    && typeof done === "boolean" && isTable(settles) && areWithin(Object.values(settles), Infinity)
    && (!first || (IS_WELL_FORMED.marks(first) && first.rows.length === rows.length)),
  weights: ({ scheme, points }) => typeof scheme === "string" && areWithin(points, Infinity),
  flags: ({ on }) => typeof on === "boolean",
  absent: ({ on }) => typeof on === "boolean",
};

/** @param {Ledger} ledger @param {string} marker */
export function marksFile({ data, store }, marker) {
  const content = { format: "dslab-marks", schema: 1, assignment: data.assignment, key: data.key, marker };
  content.uneven = store.get(marker, "local", "settings")?.uneven;
  for (const kind of SAVED_KINDS) content[kind] = Object.fromEntries(store.recordsOf(marker)[kind]);
  const name = `marks-${data.assignment}-${marker}`.replace(/[^\p{L}\p{M}\p{N}_-]+/gu, "-");
  return new File([JSON.stringify(content, null, 1)], `${name}.json`, { type: "application/json" });
}

/** @param {Ledger} ledger @param {File} file */
async function checkedContent({ data }, file) {
  const advice = "Choose a file that was saved from this page.";
  if (file.size > LARGEST_FILE_MB * 1e6) throw new Error(`it is larger than ${LARGEST_FILE_MB} MB. ${advice}`);
  const content = await file.text().then(JSON.parse).catch(() => null);
  if (content?.format !== "dslab-marks") throw new Error(`it is not a marks file, or it is incomplete. ${advice}`);
  if (content.schema !== 1) throw new Error("it is from another version of dslab. Use the page on which it was saved.");
  if (content.key !== data.key) throw new Error(`it belongs to another assignment or class ("${content.assignment}"). ${advice}`);
  const damaged = (what) => new Error(`${what} is damaged. Ask its marker to save it again.`);
  if (typeof content.marker !== "string" || !content.marker.trim()) throw damaged("the marker's name");
  for (const kind of SAVED_KINDS) {
    content[kind] ??= {};
    if (!isTable(content[kind])) throw damaged(`the list of ${kind}`);
    for (const [id, record] of Object.entries(content[kind])) {
      if (!Number.isSafeInteger(record?.at) || !IS_WELL_FORMED[kind](record)) throw damaged(`"${id}" in its ${kind}`);
    }
  }
  return content;
}

/** Loads a whole file and returns its content, or throws the reason and loads nothing.
 * @param {Ledger} ledger @param {File} file @returns {Promise<{marker: string, uneven?: boolean}>} */
export async function loadMarksFile(ledger, file) {
  const { store } = ledger;
  const content = await checkedContent(ledger, file);
  const hadWork = store.recordsOf(content.marker)?.changed > 0;
  for (const kind of SAVED_KINDS) {
    for (const [id, record] of Object.entries(content[kind])) store.merge(content.marker, kind, id, record);
  }
  if (!hadWork) store.noteSaved(content.marker);
  return content;
}

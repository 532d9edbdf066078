// Keeps the markers' records in the browser. Each has an entry of its own, so two tabs do not overwrite each other's work.
import { markerId } from "./points.js";

/** @typedef {"marks" | "weights" | "flags" | "absent" | "local"} Kind Local records, such as a share, go into no file. */

/** @type {Kind[]} */
export const SAVED_KINDS = ["marks", "weights", "flags", "absent"];

export class Store {
  /** By marker's id; `changed` is the time of the newest record that belongs in the file.
   * @type {Map<string, {name: string, changed: number} & Record<Kind, Map<string, any>>>} */
  markers = new Map();
  /** Whether the browser has refused to keep something. */
  failed = false;
  /** @type {(kind: Kind, id: string) => void} */
  onchange = () => {};

  /** @param {string} key tells this assignment from others. */
  constructor(key) {
    this.prefix = `dslab-marking:${key}:`;
    this.#withStorage((storage) => {
      for (const entry of Object.keys(storage)) this.#read(entry, storage.getItem(entry));
      storage.setItem("dslab-marking", "writable");
    });
    addEventListener("storage", (event) => this.#read(event.key, event.key && event.storageArea.getItem(event.key)));
  }

  get names() {
    return [...this.markers.values()].map(({ name }) => name).sort();
  }

  /** @param {string} marker */
  recordsOf(marker) {
    return this.markers.get(markerId(marker));
  }

  /** @param {string} marker @param {Kind} kind @param {string} id */
  get(marker, kind, id) {
    return this.recordsOf(marker)?.[kind].get(id);
  }

  /** Records a decision as the newest, even if the clock was put back.
   * @param {string} marker @param {Kind} kind @param {string} id @param {object} record */
  put(marker, kind, id, record) {
    const newest = Math.max(this.recordsOf(marker)?.changed ?? 0, this.get(marker, kind, id)?.at ?? 0);
    this.merge(marker, kind, id, { ...record, at: Math.max(Date.now(), newest + 1) });
  }

  /** Keeps a record unless a newer one is known.
   * @param {string} marker @param {Kind} kind @param {string} id @param {{at: number}} record */
  merge(marker, kind, id, record) {
    if (!this.#remember(marker, kind, id, record)) return;
    const text = JSON.stringify({ marker, kind, id, record });
    this.#withStorage((storage) => storage.setItem(this.#prefixOf(marker) + `${kind}:${id}`, text));
  }

  /** Puts an earlier record back with its own time, which another marker's settlement may name.
   * @param {string} marker @param {Kind} kind @param {string} id @param {{at: number}} record */
  restore(marker, kind, id, record) {
    this.recordsOf(marker)[kind].delete(id);
    this.merge(marker, kind, id, record);
  }

  /** @param {string} marker */
  forget(marker) {
    this.markers.delete(markerId(marker));
    this.#withStorage((storage) => {
      for (const entry of Object.keys(storage)) {
        if (entry.startsWith(this.#prefixOf(marker))) storage.removeItem(entry);
      }
    });
  }

  /** @param {string} marker */
  isUnsaved(marker) {
    return this.recordsOf(marker)?.changed > (this.get(marker, "local", "saved")?.changed ?? 0);
  }

  /** @param {string} marker */
  noteSaved(marker) {
    this.put(marker, "local", "saved", { changed: this.recordsOf(marker)?.changed ?? 0 });
  }

  #prefixOf(marker) {
    return this.prefix + JSON.stringify(markerId(marker));
  }

  #remember(name, kind, id, record) {
    if (this.get(name, kind, id)?.at >= record.at) return false;
    const records = this.recordsOf(name)
      ?? { name, changed: 0, marks: new Map(), weights: new Map(), flags: new Map(), absent: new Map(), local: new Map() };
    this.markers.set(markerId(name), records);
    records[kind].set(id, record);
    if (kind !== "local") records.changed = Math.max(records.changed, record.at);
    this.onchange(kind, id);
    return true;
  }

  #read(entry, text) {
    if (!entry?.startsWith(this.prefix) || !text) return;
    try {
      const { marker, kind, id, record } = JSON.parse(text);
      if (!this.failed) this.recordsOf(marker)?.[kind].delete(id); // Another tab may have restored an earlier record.
      this.#remember(marker, kind, id, record);
    } catch {
      // A damaged entry leaves its answer unmarked, and must not hide the other entries.
    }
  }

  /** @param {(storage: Storage) => void} use */
  #withStorage(use) {
    try {
      use(localStorage);
    } catch {
      this.failed = true;
    }
  }
}

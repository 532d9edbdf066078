// Finds a course on the server, reads its contents, and keeps the student's place beside them. It needs no kernel.

const STATE = "data/dslab-place.json";

/**
 * @typedef {object} Place
 * @property {string} path of the notebook, from the course's folder; it may be a renamed one or a copy
 * @property {string} cell
 * @property {string} part the id of the part's heading
 */
/**
 * @typedef {object} State What the page remembers. Notebooks go by their names in the outline.
 * @property {Record<string, Place>} places
 * @property {Record<string, {at: number, checksum: number, points?: number, of?: number}>} prepared to be handed in
 * @property {Record<string, {line: string, checksum: number}>} [ticks] that notebooks have brought with them, by the check's id
 * @property {string} [last] the notebook in which the student worked last
 * @property {boolean} [closed] whether the student has put the panel away
 */

export const join = (...names) => names.filter(Boolean).join("/");
export const folderOf = (path) => path.split("/").slice(0, -1).join("/");
/** The name that the course gave an open notebook. Model answers and other notebooks have none. */
export function nameOf({ context }) {
  const about = context.isReady && !context.isDisposed && context.model.getMetadata("dslab");
  return about?.kind === "student" ? about.name : undefined;
}

export class Course {
  /** @type {State} */
  state = { places: {}, prepared: {} };
  /** @type {Map<string, string>} the version of each file that is there, by its path from the course's folder */
  files = new Map();
  notebooks = [];
  schedule = { weeks: [], work: [] };
  problem = "";
  #cache = new Map();
  #unsaved = [];
  #queue = Promise.resolve();

  constructor(contents, folder) {
    this.contents = contents;
    this.folder = folder;
  }

  /** Read whatever has changed. A folder without a course is left without `notebooks`. */
  load() {
    return this.#inTurn(async () => {
      const files = new Map(await this.#list(""));
      if (!files.has("data")) return;
      const below = await Promise.all(["data", "workshops"].filter((name) => files.has(name)).map((name) => this.#list(name)));
      this.files = new Map([...files, ...below.flat()]);
      const outline = await this.read("data/outline.json");
      if (!Array.isArray(outline) || !outline.every((notebook) => notebook?.place && notebook.parts)) return;
      this.notebooks = outline;
      this.schedule = { weeks: [], work: [], ...(await this.read("data/course.json"))?.schedule };
      await this.#readState();
    });
  }

  /** Return what `extract` takes from a JSON file. A damaged or half-written file counts as its last good version. */
  async read(path, extract = (data) => data) {
    const version = this.files.get(path);
    if (!version) return undefined;
    if (this.#cache.get(path)?.version !== version) {
      const { content } = await this.contents.get(join(this.folder, path), { type: "file", format: "text", content: true }).catch(() => ({}));
      try {
        this.#cache.set(path, { version, data: extract(typeof content === "string" ? JSON.parse(content) : content) });
      } catch { /* it is read again next time */ }
      if (!content) this.#cache.delete(path);
    }
    return this.#cache.get(path)?.data;
  }

  /**
   * Change the state now, and then in its file, where the changes of other tabs are kept.
   * @param {(state: State) => void} change
   */
  remember(change) {
    change(this.state);
    this.#unsaved.push(change);
    return this.#inTurn(async () => {
      if (!this.#unsaved.length) return;
      const path = join(this.folder, STATE);
      try {
        this.files.delete(STATE);
        for (const [name, version] of await this.#list("data")) this.files.set(name, version);
        await this.#readState();
        const count = this.#unsaved.length;
        await this.contents.save(path, { type: "file", format: "text", content: JSON.stringify(this.state) });
        this.#cache.delete(STATE);
        this.#unsaved.splice(0, count);
        this.problem = "";
      } catch {
        this.problem = `Your place could not be saved in ${path}. Check that the server is running and that you have write access.`;
      }
    });
  }

  /** Turn a path of the server into one from the course's folder; undefined if it lies outside. */
  within(path) {
    if (!this.folder) return path;
    return path.startsWith(`${this.folder}/`) ? path.slice(this.folder.length + 1) : undefined;
  }

  /** The outline's entry for an open notebook. */
  notebookOf(panel) {
    return this.within(panel.context.path) && this.notebooks.find(({ name }) => name === nameOf(panel));
  }

  /** The server's path of the file in which the student works on a notebook; undefined if there is none. */
  pathOf(notebook) {
    const path = [this.state.places[notebook.name]?.path, notebook.place].find((path) => this.files.has(path));
    return path && join(this.folder, path);
  }

  async #readState() {
    const stored = await this.read(STATE);
    this.state = structuredClone({ ...stored, places: { ...stored?.places }, prepared: { ...stored?.prepared } });
    for (const change of this.#unsaved) change(this.state);
  }

  /** @returns {Promise<[string, string][]>} */
  async #list(folder) {
    const { type, content } = await this.contents.get(join(this.folder, folder), { content: true });
    return type === "directory" ? content.map((file) => [join(folder, file.name), `${file.last_modified} ${file.size}`]) : [];
  }

  #inTurn(work) {
    this.#queue = this.#queue.then(work).catch(() => {}); // without a server, all stays as it was last read
    return this.#queue;
  }
}

/** Return the course that lies in one of these folders, if any. */
export async function findCourse(contents, folders) {
  for (const folder of new Set(folders)) {
    const course = new Course(contents, folder);
    await course.load();
    if (course.notebooks.length) return course;
  }
  return undefined;
}

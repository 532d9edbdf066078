// One marker at work: the answer on the screen, what is left, and what can be undone.
import { blankMark, fitsScheme, fitsSketches, givesPoints, isCode, labelOf, markerId, standing } from "./points.js";
import { USUAL_SETTINGS, shareOf } from "./share.js";
/** @import { Answer, Mark } from "./points.js" */
/** @import { Ledger } from "./ledger.js" */
/** @import { Kind } from "./store.js" */

export class Sitting {
  marker = "";
  settings = USUAL_SETTINGS;
  /** @type {Answer} */
  answer = null;
  row = 0;
  /** Whether disagreements are being settled. Only then are the marks of others shown. */
  settling = false;
  /** Whether the mark was finished before, so that a key changes it only after a question. */
  locked = false;
  /** The paper that the marker has taken from a pile and looked up. */
  codeInHand = "";
  /** These four follow each change, so that going to the next answer counts nothing. @type {Set<Answer>} */
  share = new Set();
  /** @type {Set<Answer>} */
  open = new Set();
  /** Failed code keeps its automatic points without a mark, so it is never `open`. @type {Set<Answer>} */
  unreviewed = new Set();
  /** @type {Set<Answer>} */
  disputed = new Set();
  /** @type {{kind: Kind, id: string, before: object, answer: Answer, settling: boolean, typing: boolean}[]} */
  #changes = [];
  /** @type {{answer: Answer, settling: boolean}[]} */
  #visited = [];
  /** What was overwritten since the checkpoint. @type {{kind: Kind, id: string, before: any}[]} */
  #overwritten = [];
  /** The finished marks that were changed, as they were, until the marker has taken note. @type {Map<Answer, Mark>} */
  revised = new Map();

  /** @param {Ledger} ledger @param {() => void} redraw */
  constructor(ledger, redraw) {
    this.ledger = ledger;
    this.store = ledger.store;
    this.redraw = redraw;
    this.places = new Map(ledger.data.answers.map((answer, place) => [answer, place]));
    this.store.onchange = (kind, id) => {
      if (kind === "weights" || kind === "absent") this.recount();
      if (kind === "marks" && ledger.answers.has(id)) this.#count(ledger.answers.get(id));
      else if (kind === "marks") ledger.retired.add(id);
      redraw();
    };
  }

  /** Begins where this marker stopped. @param {string} marker @param {import("./share.js").Settings} settings */
  begin(marker, settings) {
    if (!this.isMe(marker)) {
      this.#changes = [];
      this.revised.clear();
    }
    this.marker = this.store.recordsOf(marker)?.name ?? marker;
    this.settings = settings;
    this.store.put(this.marker, "local", "settings", settings);
    for (const [id, record] of this.store.recordsOf(this.marker).local) { // Earlier pages kept absences out of the file.
      if (id.startsWith("absent:")) this.store.merge(this.marker, "absent", id.replace("absent:", ""), record);
    }
    this.share = new Set(shareOf(this.ledger.data.answers, settings));
    this.recount();
    const last = this.ledger.answers.get(this.store.get(marker, "local", "place")?.id);
    this.answer = null;
    this.#visited = [];
    const left = [this.open, this.unreviewed].find((answers) => answers.size);
    this.show(left?.has(last) ? last : this.nextIn(left ?? this.share));
  }

  /** @param {string} marker */
  isMe(marker) {
    return markerId(marker) === markerId(this.marker);
  }

  /** Whether a second marker still has answers left, and so gets no hint of who agrees. */
  get isBlind() {
    return this.settings.second && this.leftLike(this.answer).size > 0 && !this.settling;
  }

  /** Returns what is left of this answer's kind of work: written answers, or failed code. @param {Answer} answer */
  leftLike(answer) {
    return isCode(answer) ? this.unreviewed : this.open;
  }

  get question() {
    return this.ledger.questionOf(this.answer);
  }

  get mark() {
    return this.markOf(this.answer);
  }

  /** Returns the marker's own mark; of one under another scheme, only the remark. @param {Answer} answer @returns {Mark} */
  markOf(answer) {
    const question = this.ledger.questionOf(answer);
    const stored = this.store.get(this.marker, "marks", answer.id);
    if (fitsScheme(stored, question) && fitsSketches(stored, answer)) return stored;
    return { ...blankMark(question), remark: stored?.remark ?? "" };
  }

  /** @param {Answer} answer */
  isBegun(answer) {
    const mark = this.markOf(answer);
    return !mark.done && (givesPoints(mark) || mark.remark !== "");
  }

  /** Whether a student without a notebook has no paper either. The newest word of any marker counts.
   * @param {Answer} answer */
  isAbsent(answer) {
    if (answer.blank !== "no notebook") return false;
    const records = this.store.names.flatMap((marker) => this.store.get(marker, "absent", labelOf(answer)) ?? []);
    return Boolean(records.sort((first, second) => first.at - second.at || first.on - second.on).at(-1)?.on);
  }

  /** @param {Answer} answer */
  stateOf(answer) {
    const mark = this.markOf(answer);
    const counting = standing(this.ledger.opinions(answer));
    if (this.disputed.has(answer) && !this.isBlind) return "Markers disagree";
    if (mark.done && !counting.some(({ marker }) => this.isMe(marker))) return "Overruled";
    if (mark.done) return mark.settles ? "Settled" : "Marked";
    if (this.isBegun(answer)) return "Begun, not done";
    if (this.isAbsent(answer) && !counting.length) return "Absent";
    if (counting.length && !this.settings.second) return `Marked by ${counting[0].marker}`;
    if (this.ledger.lapsed(answer).length) return "Mark lapsed";
    return isCode(answer) ? "Not reviewed" : "Unmarked";
  }

  recount() {
    for (const answer of this.ledger.data.answers) this.#count(answer);
    this.redraw();
  }

  #count(answer) {
    const isMarked = this.settings.second ? this.markOf(answer).done : this.ledger.opinions(answer).length > 0;
    this.leftLike(answer).delete(answer);
    this.disputed.delete(answer);
    if (this.share.has(answer) && !isMarked && !this.isAbsent(answer)) this.leftLike(answer).add(answer);
    if (this.ledger.disagreement(answer)) this.disputed.add(answer);
  }

  /** Returns the nearest of these answers in a direction, going round at the end. @param {Set<Answer>} wanted */
  nextIn(wanted, step = 1) {
    const { answers } = this.ledger.data;
    const start = this.places.get(this.answer) ?? -1;
    for (let distance = 1; wanted.size && distance <= answers.length; distance++) {
      const answer = answers.at((start + step * distance) % answers.length);
      if (wanted.has(answer)) return answer;
    }
    return null;
  }

  /** @param {Answer} answer */
  show(answer, settling = false) {
    if (this.answer && answer !== this.answer) this.#visited.push({ answer: this.answer, settling: this.settling });
    this.#move(answer, settling);
  }

  /** Returns to the answer that was shown before, or else to the one before it in the share. */
  back() {
    const { answer, settling } = this.#visited.pop() ?? { answer: this.nextIn(this.share, -1), settling: false };
    this.#move(answer, settling);
  }

  #move(answer, settling) {
    if (answer !== this.answer) this.row = 0;
    if (answer.code !== this.codeInHand) this.codeInHand = "";
    this.answer = answer;
    this.settling = settling;
    this.locked = this.mark.done && !settling;
    this.store.put(this.marker, "local", "place", { id: answer.id });
  }

  /** Stores a record so that it can be undone; the letters of one remark are undone together.
   * @param {Kind} kind @param {string} id @param {object} record @param {object} blank stands for no record. */
  change(kind, id, record, blank, typing = false) {
    const last = this.#changes.at(-1);
    if (!(typing && last?.typing && last.id === id)) {
      const before = this.store.get(this.marker, kind, id) ?? blank;
      this.#changes.push({ kind, id, before, answer: this.answer, settling: this.settling, typing });
    }
    this.#put(kind, id, record, blank);
  }

  #put(kind, id, record, blank) {
    this.#overwritten.push({ kind, id, before: this.store.get(this.marker, kind, id) ?? blank });
    const answer = kind === "marks" && this.ledger.answers.get(id);
    if (answer && this.markOf(answer).done && !this.revised.has(answer)) this.revised.set(answer, this.markOf(answer));
    this.store.put(this.marker, kind, id, record);
  }

  /** Returns a function that takes back all that happens from now on, until the next checkpoint. */
  checkpoint() {
    const { answer, settling, row, codeInHand, marker, store } = this;
    const changes = [...this.#changes];
    const visited = [...this.#visited];
    const revised = new Map(this.revised);
    const saved = store.get(marker, "local", "saved");
    this.#overwritten = [];
    return () => {
      const isInFile = saved !== store.get(marker, "local", "saved"); // Only a newer record outdates that file.
      for (const { kind, id, before } of this.#overwritten.toReversed()) {
        if (before.at && !isInFile) store.restore(marker, kind, id, before);
        else store.put(marker, kind, id, before);
      }
      this.#changes = changes;
      this.#visited = visited;
      this.#move(answer, settling);
      Object.assign(this, { row, codeInHand, revised });
    };
  }

  /** Changes the mark on the screen. If nothing differs it keeps its time, which a settlement may name.
   * @param {Partial<Mark>} changes */
  edit(changes, { typing = false } = {}) {
    const mark = { ...this.mark, ...changes };
    if (JSON.stringify(mark) === JSON.stringify(this.mark)) return;
    if (this.answer.sketched) mark.sketched = this.answer.sketched;
    if (this.settling && mark.first === undefined) mark.first = this.mark.done ? this.mark : null;
    this.change("marks", this.answer.id, mark, blankMark(this.question), typing);
  }

  /** Takes the last change back and shows its answer. Returns whether there was one. */
  undo() {
    const last = this.#changes.pop();
    if (!last) return false;
    this.#put(last.kind, last.id, last.before);
    this.show(last.answer, last.settling);
    return true;
  }
}

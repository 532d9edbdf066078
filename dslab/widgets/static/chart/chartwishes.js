// What the student has set and Python has not drawn yet. One wish travels at a time, and the latest value wins.
import { freshId } from "../panels/standalone.js";

/** `changed` is called when the student has set a value. */
export function createChartWishes(model, changed) {
  let sent = null;
  let next = null;
  const pending = () => ({ ...sent?.values, ...next?.values });

  function send() {
    if (sent || !next) return;
    [sent, next] = [{ ...next, id: freshId("wish") }, null];
    model.set("wish", sent);
    model.save_changes();
  }

  return {
    values: () => ({ ...model.get("chart").values, ...pending() }),
    waiting: () => Boolean(sent),
    behind: () => Object.keys(pending()).length > 0,
    set(values) {
      next = { ...next, values: { ...next?.values, ...values } };
      send();
      changed();
    },
    resize(width) {
      next = { ...next, width };
      send();
    },
    /** Whether the new drawing answers our wish, or one that a second view of the chart has put in its place. */
    heard() {
      const granted = sent && [sent.id, model.get("wish")?.id].includes(model.get("chart").granted);
      if (granted) sent = null;
      send();
      return granted;
    },
    forget() {
      [sent, next] = [null, null];
    },
  };
}

// The panels that the Menu opens in the column, the properties, and the glossary.

import { createGlossary } from "../glossary/light.js";
import { createBranchForm } from "../panels/branchform.js";
import { createChips } from "../panels/chips.js";
import { createDescription } from "../panels/describe.js";
import { createHelp } from "../panels/help.js";
import { createScriptDrawer } from "../panels/script.js";
import { createUntilPanel } from "../time/until.js";
/** @import { Context } from "../shared/context.js" */

/** @typedef {Readonly<ReturnType<typeof createPanels>>} Panels */

/**
 * @param {Context} ctx
 * @param {HTMLElement} root
 * @param {HTMLElement} sentence
 * @param {import("./controls.js").Controls} controls
 */
export function createPanels(ctx, root, sentence, controls) {
  const { doc } = ctx;
  const chips = createChips(ctx);
  const help = createHelp(ctx, () => toggleHelp(false));
  const glossary = createGlossary(ctx, root, sentence);
  const panels = {
    script: { title: "Script", view: createScriptDrawer(ctx) }, description: { title: "Description", view: createDescription(ctx) },
    until: { title: "Run until", view: createUntilPanel(ctx, controls.go) }, branches: { title: "Branches", view: createBranchForm(ctx, controls) },
  };
  let opened = null;             // {id, opener}: one takes the place of the other

  function open(id) {
    if (opened?.id !== id) close();
    opened ??= { id, opener: doc.activeElement };
    ctx.addPanel(id, { ...panels[id], close });
    panels[id].view.focus();
  }

  function close() {
    if (!opened) return false;
    const { id, opener } = opened;
    opened = null;
    ctx.removePanel(id);
    (root.contains(opener) ? opener : root).focus({ preventScroll: true });
    return true;
  }

  function toggleHelp(on = !help.isOpen()) {
    if (on && help.isOpen()) ctx.showTab("legend");
    else if (on) help.open();
    else help.close();
  }

  /** Closes the innermost panel; false if none is open. */
  function closeOne() {
    if (!help.isOpen()) return close();
    toggleHelp(false);
    return true;
  }

  function update(frame) {
    chips.update();
    if (help.isOpen()) help.update(frame);
  }

  return { chips, glossary, open, toggleHelp, closeOne, update };
}

// The pills on the stage: a client request, a partition drawn or chosen, Heal while anything is cut, and the switch to lanes.
// The first two ask in the place of the pills, where they cover no server.

import { changesNetwork, newlyCutPairs } from "../shared/cuts.js";
import { intending } from "../shared/foresight.js";
import { countText, h, icon, setAttrs, setText, valueText } from "../shared/format.js";
import { awaitedOperation, commandsHint, freeClient, fromClient } from "../shared/operations.js";
import { hasLink } from "./geometry.js";

/** `go`: request({command, to}), heal(), startDraft(), stopDraft(), draftGroups(), cutDraft(), and the stage's `pictures`. */
export function createTools(ctx, go) {
  const { doc, store, spec } = ctx;
  const pill = (verb, name, onclick) => h(doc, "button", { type: "button", class: "ds-btn", "data-verb": verb, "data-name": name, onclick }, icon(doc, verb), h(doc, "span", {}, name));
  const request = pill("request", "Request", () => openForm(true));
  const partition = pill("partition", "Partition", () => isPossible(partition) && go.startDraft());
  const heal = intending(pill("heal", "Heal", go.heal), () => ["heal", {}]);
  const lanes = createLaneSwitch(doc, go.pictures);
  const pills = h(doc, "div", { class: "ds-pills" }, request, partition, heal, lanes.el);
  const form = createRequestForm(ctx, { cancel: () => openForm(false), send, frame: go.frame });
  const draft = createDraftBar(ctx, go);
  const el = h(doc, "div", { class: "ds-tools", role: "group", "aria-label": "Act on the cluster" }, pills, form.el, draft.el);
  let opener = null;
  request.hidden = !spec.clients?.length || !spec.verbs.includes("request");
  partition.hidden = spec.servers.length < 2 || !spec.verbs.includes("partition");

  function isPossible({ dataset: { verb, name } }) {
    const why = ctx.reason(verb);
    if (why) ctx.notice(`${name} unavailable: ${why}.`);
    return !why;
  }

  // The form closes at once, since Python may take a while. A refusal brings it back as it was.
  async function send(args, about) {
    go.focusNode();      // not to the button that opened the form: the key that sent it would press that
    openForm(false);
    const reply = await go.request(args);
    if (reply?.ok === false && !ctx.reason("request")) openForm(true, { ...about, command: args.command });
  }

  /** Asks for a client request, `about` a server (`to`), a client (`from`) or a refused `command`; afterwards the focus goes back to where it came from. */
  function openForm(open, about = {}) {
    if (open && !isPossible(request)) return;
    if (open && go.drafting()) go.stopDraft();
    if (open && el.closest("[hidden]")) ctx.showTab("cluster");      // a broad view has taken the picture's place
    if (open && form.el.hidden) opener = doc.activeElement;
    const hadFocus = form.el.contains(doc.activeElement);
    form.el.hidden = !open;
    update(go.frame());
    if (open) form.begin(about);
    else if (hadFocus) (opener?.isConnected ? opener : request).focus();
  }

  function update(frame) {
    el.hidden = store.asking;
    draft.el.hidden = !go.drafting();
    pills.hidden = !form.el.hidden || !draft.el.hidden;
    heal.hidden = frame.cut.size === 0 || !spec.verbs.includes("heal");
    for (const button of [request, partition, heal]) {
      const { verb, name } = button.dataset;
      const why = ctx.reason(verb);
      setAttrs(button, { "aria-disabled": String(Boolean(why)), "aria-label": why ? `${name} unavailable: ${why}` : name });
    }
    lanes.update();
    if (!form.el.hidden) form.update(frame);
    if (!draft.el.hidden) draft.update(frame);
  }

  return { el, update, openForm, closeForm: () => openForm(false), isOpen: () => !form.el.hidden };
}

/** Leads to the lanes, and from there back to the lab's own picture. */
function createLaneSwitch(doc, pictures) {
  const other = () => (pictures.shown() === "Lanes" ? pictures.names[0] : "Lanes");
  const label = h(doc, "span", {});
  const el = h(doc, "button", { type: "button", class: "ds-btn ds-to-lanes", onclick: () => pictures.show(other()) }, icon(doc, "swap"), label);

  function update() {
    setText(label, other());
    setAttrs(el, { "aria-label": other(), hidden: pictures.names.includes("Lanes") ? null : "" });
  }

  return { el, update };
}

function barButtons(doc, cancel, confirm) {
  return h(doc, "div", { class: "ds-act-buttons" }, h(doc, "button", { type: "button", class: "ds-btn", onclick: cancel }, "Cancel"), confirm);
}

function createRequestForm({ doc, spec }, { cancel, send, frame: shownFrame }) {
  const command = h(doc, "input", { type: "text", "aria-label": "Command", value: spec.request ?? "x=1", title: commandsHint(spec), size: 6, spellcheck: "false", autocapitalize: "off" });
  const to = h(doc, "select", { "aria-label": "To" });
  const from = h(doc, "select", { "aria-label": "From", hidden: !(spec.clients?.length > 1), onchange: () => update(shownFrame()) },
    (spec.clients ?? []).map((id) => h(doc, "option", { value: id }, `from ${id}`)));
  const queueing = h(doc, "p", { class: "ds-act-note" });
  const typed = () => ({ command: command.value.trim(), ...(to.value ? { to: to.value } : {}), ...fromClient(from.value) });
  const el = h(doc, "form", { class: "ds-act-bar", hidden: true, "aria-label": "Client request", onsubmit: submit },
    command, from, to, barButtons(doc, cancel, h(doc, "button", { class: "ds-btn ds-solid", type: "submit" }, "Send")), queueing);
  intending(el, () => !el.hidden && ["request", typed()]);

  function submit(event) {
    event.preventDefault();
    send(typed(), { to: to.value, from: from.value });
  }

  function begin(about) {
    const frame = shownFrame();
    const target = about.to ?? presentLeader(frame)?.id;
    to.replaceChildren(h(doc, "option", { value: "" }, "to any server"),
      ...spec.servers.map((id) => h(doc, "option", { value: id, selected: id === target }, `to ${id}`)));
    from.value = about.from ?? freeClient(spec, frame);
    command.value = about.command ?? command.value;
    update(frame);
    command.focus();
    if (about.command === undefined) command.select();
  }

  function update(frame) {
    const open = from.value && awaitedOperation(frame, from.value);
    queueing.hidden = !open;
    setText(queueing, open ? `${from.value} will send it once it has the reply to ${valueText(open.command)}.` : "");
  }

  return { el, begin, update };
}

/** Previews a partition: all its sides, and how many links it cuts that are whole now. */
function createDraftBar({ doc, spec }, go) {
  const sides = h(doc, "span", {});
  const cut = h(doc, "button", { type: "button", class: "ds-btn ds-solid", onclick: () => go.cutDraft() }, "Cut");
  const words = h(doc, "div", { class: "ds-act-words" }, h(doc, "b", {}, `Click one side’s servers${spec.clients?.length ? " and clients" : ""}`), sides);
  const el = h(doc, "div", { class: "ds-act-bar ds-draft-bar", hidden: true, role: "group", "aria-label": "Partition tool" }, words, barButtons(doc, () => go.stopDraft(), cut));

  // A client has a link to every server, and none to another client.
  function isLink(a, b) {
    const servers = [a, b].filter((id) => spec.servers.includes(id)).length;
    return servers === 2 ? hasLink(spec, a, b) || hasLink(spec, b, a) : servers === 1;
  }

  function update(frame) {
    const groups = go.draftGroups();
    const pairs = groups ? newlyCutPairs(frame, groups) : [];
    const links = pairs.filter(([a, b]) => isLink(a, b));
    const changes = Boolean(groups) && changesNetwork(frame, groups);
    const free = groups ? (spec.clients ?? []).filter((id) => !groups.flat().includes(id)) : [];
    const reach = free.length ? ` · ${free.join(" ")} ${free.length > 1 ? "reach" : "reaches"} all` : "";
    const preview = groups?.map((group) => group.join(" ")).reverse().join(" | ") ?? "or draw a line between them";
    setText(sides, groups && !changes ? "These are already cut off." : preview + reach);
    setText(cut, pairs.length ? `Cut ${countText(links.length, "link")}` : "Cut");
    setAttrs(cut, { "aria-disabled": String(!changes) });
  }

  return { el, update };
}

/** A leader that is cut off still thinks that it leads, but in an older term. */
function presentLeader(frame) {
  const leaders = [...frame.nodes.values()].filter((node) => node.fields.role === "leader" && node.status === "up");
  return leaders.sort((a, b) => (b.fields.term ?? 0) - (a.fields.term ?? 0))[0];
}

// What a view gets from the lab, and what the lab expects of a view. Types only: no bundle holds this file.

/**
 * @typedef {object} Context
 * @property {Document} doc
 * @property {Store} store
 * @property {Record<string, any>} spec what all branches have in common; see widgets/spec.py
 * @property {Settings} settings
 * @property {(name: string, value: boolean) => void} setting changes one of the settings
 * @property {string | null} noKernel why nothing can be changed; read it when needed, because a kernel can end
 * @property {() => boolean} isLive whether Python answers, as it also does for a recording
 * @property {(target: {us?: number, event?: number}) => void} seek moves the cursor
 * @property {(way: number) => void} play forwards (1) or backwards (-1)
 * @property {(target: {us?: number, event?: number}) => void} playTo plays, and stops there
 * @property {() => void} pause
 * @property {(selection: Selected | null) => void} select
 * @property {(verb: string, node?: string) => string | null} reason why a verb cannot be used now
 * @property {(verb: string, args: Record<string, any>, atUs?: number) => Promise<Reply>} send a verb, at the cursor by default; without a time, its consequence is played
 * @property {(verb: string) => string | null} editReason why a verb cannot be used on the past
 * @property {(change: import("../lab/edits.js").Edit) => Promise<void>} edit changes the past, and keeps all other actions
 * @property {(what: string, args?: object) => Promise<Reply | void>} command another change; see COMMANDS in widgets/served.py
 * @property {(what: string, args: object, tell: (progress: any, id: number) => void) => Promise<Reply>} work a long command
 * @property {(what: string, args?: object) => Promise<Reply>} query a command that changes nothing
 * @property {(branch: string) => any} traceOf the trace of a branch, or null while it may not be known
 * @property {(id: string) => void} showTab
 * @property {(id: string) => boolean} hasTab
 * @property {(question: object) => void} showCode opens the tab Code at the line that Python finds; see widgets/debugging.py
 * @property {(id: string, panel: Panel) => void} addPanel shows a panel in the column: a node or a message above the view, any other in front of it
 * @property {(id: string) => void} removePanel
 * @property {(id: string) => void} openNode opens the menu at a node
 * @property {(id: string, rules?: import("../lab/servermenu.js").MenuRules) => void} openMenu the same, narrowed by a guide
 * @property {(about: {to?: string, from?: string, command?: string}) => void} openRequest opens the form for a client request
 * @property {(k: number, click?: MouseEvent) => void} openMessage opens the menu of a message
 * @property {(name: string, entries: import("../lab/servermenu.js").MenuEntry[], click: UIEvent) => void} openSpot opens a menu at a point or a mark of the lanes
 * @property {() => void} close closes that panel
 * @property {(text: string) => void} say tells a screen reader
 * @property {() => void} backToPage stops filling the window
 * @property {(text: string) => void} notice shows and says a line; "" takes it away
 * @property {(name: string) => Element} icon
 * @property {(prefix: string) => string} uid a new id for an element
 */

/**
 * @typedef {object} Store what is on show
 * @property {any[]} branches
 * @property {any} branch the open one
 * @property {any} trace its run; see trace.js
 * @property {{branch: string, time_us: number, event: number | null}} cursor
 * @property {Selected | null} selection
 * @property {string | null} [selectedAt] the cursor's moment when it was made; null while its panel is open
 * @property {string} [stoppedAt] the cursor's moment when play last stopped by itself
 * @property {number} round how often the reader has started over
 * @property {number} playing 1 forwards, -1 backwards, 0 paused
 * @property {{cursor: Store["cursor"], turn?: import("../time/story.js").Turn} | null} [telling] set while the heading
 *   tells the story, not single events; `turn` is the one that the reader went back to
 * @property {number} speed simulated time per real time
 * @property {boolean} autoSpeed `speed` holds only while messages fly; see time/pace.js
 * @property {import("../time/story.js").Sight | null} [sight] how far play has told the story
 * @property {string} layout "wide", "one" or "small"
 * @property {boolean} [presenting] it is laid out for the back row
 * @property {boolean} [onSlide] it plays in a deck, where nothing tells of a failure that is still to come
 * @property {boolean} causalOnly only the causal past of the selection is shown
 * @property {boolean} [editing] an edit of the past has been sent, and is not yet on show
 * @property {number} [editedUs] the moment that the latest edit is about
 * @property {boolean} locked a prediction is still open
 * @property {boolean} asking the outcome of a prediction has not been reached, so only facts are shown
 * @property {number} [knownUs] how far the cursor has come in a lab with a prediction
 * @property {boolean} [guided] a guide hides the controls that it has not introduced
 * @property {boolean} [lacksLogRoom] the logs do not fit under their servers, so even a calm lab shows the Log view
 * @property {boolean} [calm] the lab shows one sentence, and keeps the rest behind Details
 * @property {boolean} [hasTask] a lesson has given the lab steps
 * @property {Set<string>} [interesting] where "next" and "previous" stop
 * @property {any} [answer] the prediction that was made
 * @property {any} feedback what Python says about it
 * @property {any} [compare] the branch that the space-time view compares with
 * @property {any} [lookup] shared by the ring and its side views, as is `race`
 * @property {any} [race]
 * @property {string} [entry] the server of a ring to which requests go
 * @property {string} [picture] the one that the cell or the reader has chosen: Cluster, Ring or Lanes
 * @property {boolean} [unfiltered] at this disagreement, the reader wants the whole picture
 * @property {boolean} [viewAsked] in presenter mode, the first view stays although lanes could use its room
 * @property {boolean} [lanesAsked] beside a proof, the reader wants the lanes although the first view must give way
 * @property {string | null} [beside] the field that is written beside every server
 */

/**
 * @typedef {object} View
 * @property {HTMLElement} el
 * @property {(frame: any, why: Why) => void} update draws the state at the cursor; called only while it is on show
 * @property {(us: number) => void} [tick] draws what moves between two events
 * @property {() => any} [keep] the answers of Python that a saved page needs to show it
 * @property {() => boolean} [idle] true while it has nothing to show; then it has no tab
 * @property {boolean} [acts] it has controls that act on the stage: it has a tab beside the first view
 * @property {() => void} [focus]
 * @property {() => void} [destroy]
 */

/**
 * @typedef {object} Panel a view that is there for a while, and is always shown together with the stage
 * @property {string} title
 * @property {View} view
 * @property {() => void} [close] what its button "Close" does
 */

/** @typedef {{kind: string, id: any, [more: string]: any}} Selected */
/** @typedef {{ok: boolean, error?: string, branch?: string, [more: string]: any}} Reply */
/** @typedef {{reducedMotion: boolean, shortcuts: boolean, leastFrameMs?: number}} Settings */
/** @typedef {"seek" | "play" | "pause" | "branch" | "selection" | "layout"} Why */
/** @typedef {(why: Why) => void} Refresh brings every view to the cursor */

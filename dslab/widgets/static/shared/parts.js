// Views that only some labs have. The module of such a view puts it here; where it is not in the bundle, nothing is.

/**
 * The parts that are there, by name; a part has `tabs(spec)`, [[id, title], ...], and `views(ctx)`, {id: view}.
 * With `overlay(ctx)` it adds to the space-time diagram; see spacetime/model.js.
 * With `underStage(ctx)`, {tab, view}, a view stands under the stage while that tab is closed.
 * With `underServers(ctx)`, a layer of the cluster diagram takes the place of its view in a calm lab; see stage/stage.js.
 * With `lead(store, usual)`, a calm lab says what the part has to explain, in place of its usual sentence.
 * With `route(ctx)`, a view of the lookup on show stands at the foot of the column.
 */
export const parts = {};

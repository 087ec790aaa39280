/**
 * What other groups may use of this folder, which makes every edit of the user's files.
 *
 * `goals` say what the rendered objects are to look like, and `strategies` propose edits for them. `search.ts` hands
 * each proposal to the `judge`, which lists its effects, and whose table says which of them a route accepts.
 * `writeChoices.ts` turns the chosen resolutions into goals, and `sourceFixes.ts` moves a quick fix to its source file.
 *
 * A search renders, so it runs only when fixes are requested or typing has paused. No hover, lens or diagnostic waits
 * for one.
 */

export { listEditedTexts, withFileText } from "./change.ts";
export { approveUndo, approveUnrendered, joinChanges, noEdits } from "./judge/approve.ts";

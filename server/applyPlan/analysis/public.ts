/**
 * What other groups may use of this folder: the objects of an open file, with their findings and fixes.
 *
 * Its results are derived values of the session's graph:
 * - A total over many documents, such as a folder's vote on its field manager, is computed in slices and then published
 *   as an input. Computed on demand, it would keep a hover waiting for a whole file.
 * - An object's applier comes from its own entries, then from its folder's vote, and last from the live objects of the
 *   nearest files (`neighbours.ts`). An object's own evidence never reads the vote, which would be circular.
 * - Ages are compared as text ("5 min ago"), not by the clock.
 * - Snapshots are cached only for the recently analyzed documents, and for the last four simulated fixes. Each holds
 *   its own memoized results (`withOwnMemoizedResults`): in a WeakMap, they would keep it alive until the next major
 *   garbage collection.
 * - `changeEvents.ts` compares each file's dependencies with those of its last answers, and tells the editor which
 *   files to ask about again.
 *
 * A deleted object has no snapshot: `pruning.ts` compares the deployer's inventory with the rendering.
 */

export type { FileAnalyzer } from "./analysis.ts";
export { type CascadeRow, followCascade, type InventoryEntry, type OwnerInventory } from "./cascade.ts";
export { createDeletionFinding } from "./deletionFinding.ts";
export { unrenderedPartCondition } from "./deletionTable.ts";
export { listFixesInRange } from "./fileFixes.ts";
export { listObjectsOfFile } from "./fileObjects.ts";
export { locateDocumentFindings } from "./locations.ts";
export { isScaler, toScaler } from "./scalers.ts";

/**
 * What other groups may use of this folder: the service that plans whole units.
 *
 * The service indexes the repository once, and gives each unit a short-lived session without the editor's queries. It
 * traces a unit's fields to their sources only if there are findings to locate.
 *
 * A shard predicts the whole commit and reports its share. Check Workspace keeps the predictions
 * (`predictionCache.ts`), so after an edit it renders only the units that the edit reaches, and runs the commit again.
 */

export { getObjectIdInPlan } from "../ordering/unitOrder.ts";
export { openObjectSession, openOwnershipService } from "./factory.ts";
export { createKeptSessions } from "./keptSessions.ts";
export { createOwnershipService } from "./ownershipService.ts";
export { createPredictionCache } from "./predictionCache.ts";
export { printKey } from "./printKey.ts";
export { openServiceWorkspaces, openWorkspace, type WorkspaceOptions } from "./workspaces.ts";

/** What other groups may use of this folder: the service that plans whole units. */

export { openObjectSession, openOwnershipService } from "./factory.ts";
export { createOwnershipService } from "./ownershipService.ts";
export { createPredictionCache } from "./predictionCache.ts";
export { openServiceWorkspaces, openWorkspace, type WorkspaceOptions } from "./workspaces.ts";

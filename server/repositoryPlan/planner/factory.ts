/** Wires the disk, the catalog and the analysis together for work that is done once. */

import { createUnitSession, type UnitSession } from "../../applyPlan/session/session.ts";
import type { OwnershipService } from "../../applyPlan/types/public.ts";
import { createOwnershipService } from "./ownershipService.ts";
import { openServiceWorkspaces, openWorkspace, type WorkspaceOptions } from "./workspaces.ts";

/** Creates a session for the commands that look at single objects. It renders nothing. */
export function openObjectSession(options: WorkspaceOptions): UnitSession {
  const { files, catalog } = openWorkspace(options);
  return createUnitSession({ ...options, files, renderings: catalog });
}

/** Creates a service, which plans whole apply units once instead of following edits. */
export function openOwnershipService(options: WorkspaceOptions): OwnershipService {
  const { head, openRevisionWorkspace } = openServiceWorkspaces(options);
  return createOwnershipService(head, { ...options, openRevisionWorkspace });
}

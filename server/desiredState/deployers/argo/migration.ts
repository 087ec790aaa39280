/**
 * How Argo CD migrates an object from client-side to server-side apply.
 * Counterpart in Go: `performClientSideApplyMigration` of gitops-engine.
 */

import { refuseOversizedAnnotations, withLastApplied } from "../../../../shared/clientside/lastApplied.ts";
import { stringAt } from "../../../../shared/fieldpath/value.ts";
import type { ManagerAdoptionPolicy } from "../../../../shared/ownership/model/applyPolicy.ts";
import type { FindingStatement } from "../../../../shared/ownership/model/finding.ts";
import type { ApplyMethod } from "../../../../shared/ownership/model/snapshot.ts";
import { kubectlClientSideManager } from "../../../../shared/ownership/owners/managerTable.ts";
import type { ApplyRequest } from "../deployer.ts";
import { readAppSyncOptions } from "./sync/syncOptions.ts";
import { isVersionAtLeast } from "./version.ts";

const optOut = "ClientSideApplyMigration=false";

/**
 * Returns the field managers whose fields a server-side sync takes over. Argo CD migrates one manager itself. It then
 * applies through kubectl's code, which also migrates the managers that own the last-applied annotation.
 */
export function findFieldAdoptionPolicy(request: ApplyRequest): ManagerAdoptionPolicy {
  const manager = findMigratedManager(request);
  return {
    entries: manager === undefined ? [] : [{ manager, operation: "Update" }],
    includesLastAppliedOwners: true,
    because:
      manager !== undefined && readCustomManager(request)
        ? "Argo CD 3.1 and later migrate it to server-side apply"
        : "Argo CD takes over the fields of that apply",
  };
}

/**
 * Before 3.3.2, the migration is a client-side apply, so it fails for a manifest that does not fit into the
 * last-applied annotation.
 */
export function checkMigrationSize(request: ApplyRequest, method: ApplyMethod): readonly FindingStatement[] {
  if (method !== "server-side" || isVersionAtLeast(request, 3, 3, 2)) return [];
  const manager = findMigratedManager(request);
  if (!request.live?.managedFields.some((entry) => entry.manager === manager)) return [];
  if (refuseOversizedAnnotations(withLastApplied(request.manifest)) === undefined) return [];
  return [
    {
      verdict: "mayFail",
      detail: `Argo CD 3.1 to 3.3.1 migrate the fields of "${manager}" with a client-side apply, for which this object is too large`,
      advice: `Add the sync option ${optOut} to the Application until Argo CD is at 3.3.2 or later`,
    },
  ];
}

/** Undefined if Argo CD migrates no manager. */
function findMigratedManager(request: ApplyRequest): string | undefined {
  if (readAppSyncOptions(request).includes(optOut) || isVersionAtLeast(request, 3, 1) === false) return undefined;
  return readCustomManager(request) || kubectlClientSideManager;
}

function readCustomManager({ controller }: ApplyRequest): string | undefined {
  return stringAt(
    controller?.value,
    "metadata",
    "annotations",
    "argocd.argoproj.io/client-side-apply-migration-manager",
  );
}

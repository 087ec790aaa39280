/** The annotation of `kubectl rollout restart` is a timestamp. Committing it keeps one restart, and the next is undone. */

import { equalPaths } from "../../../shared/fieldpath/pathElement.ts";
import { restartAnnotationPath } from "../../../shared/ownership/owners/deployers.ts";
import { fluxKeptManager, fluxManager } from "../../../shared/ownership/owners/managerTable.ts";
import type { Dispute } from "./model.ts";

/** The lasting cure, if the dispute is only about a restart that Flux undoes. */
export function adviseOnUndoneRestart({ snapshot: { applier }, leftovers }: Dispute): string | undefined {
  const isRestart = leftovers.length === 1 && leftovers.every(({ path }) => equalPaths(path, restartAnnotationPath));
  return isRestart && applier.decided && applier.manager === fluxManager
    ? `Restart with kubectl rollout restart --field-manager=${fluxKeptManager}, whose annotation Flux leaves alone`
    : undefined;
}

/** Where only a shared base is named, the live objects may show which of its overlays this cluster runs, as they do in the editor. */

import path from "node:path";
import { groupBy } from "../common/groupBy.ts";
import { chooseOverlayByCluster } from "../units/chooseOverlay.ts";
import { type Planner, planSelection } from "./planSelection.ts";
import type { Selection } from "./selectUnits.ts";

/** With more overlays than this, each is planned. */
const maxCandidates = 10;

export async function narrowByCluster(planner: Planner, selections: readonly Selection[]): Promise<readonly Selection[]> {
  const sharing = groupBy(selections.filter(isReachedThroughBase), ({ inputs }) => inputs.map(({ name }) => name).join("\n"));
  const dropped = new Set<Selection>();
  for (const candidates of sharing.values()) {
    if (candidates.length < 2 || candidates.length > maxCandidates) continue;
    const planned = await Promise.all(candidates.map((one) => planSelection(planner, one, { snapshots: true })));
    const chosen = chooseOverlayByCluster(
      planned.map(({ plan: { unit, objects } }) => ({
        deployer: unit.deployer,
        live: objects.flatMap(({ snapshot }) => snapshot?.live ?? []),
        isOtherCluster: objects.every(({ action }) => action === "notChecked"),
      })),
    );
    if (chosen === undefined) continue;
    // An overlay that could not be rendered may be the one that this cluster runs, so its gap stays in the result.
    for (const [index, other] of candidates.entries())
      if (index !== chosen && planned[index]?.plan.objects.length !== 0) dropped.add(other);
  }
  return selections.filter((selection) => !dropped.has(selection));
}

function isReachedThroughBase({ unit: { source }, inputs, isWhole }: Selection): boolean {
  if (source.kind !== "kustomization") return false;
  return !isWhole || inputs.every((input) => path.relative(source.folder, input.path ?? "").startsWith(".."));
}

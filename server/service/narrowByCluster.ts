/**
 * If the input files belong only to a shared kustomize base, uses the live objects to pick the overlay that this cluster runs, as the
 * editor does.
 */

import path from "node:path";
import { groupBy } from "../common/groupBy.ts";
import { chooseOverlayByCluster } from "../units/chooseOverlay.ts";
import { confirmInnerOverlays } from "./confirmInnerOverlays.ts";
import { type Planner, planSelectedUnit } from "./planSelection.ts";
import type { UnitSelection } from "./selectUnits.ts";

/** If a base has more overlays than this, none is ruled out and all are planned. */
const maxCandidateOverlays = 10;

export async function narrowByCluster(planner: Planner, allSelections: readonly UnitSelection[]): Promise<readonly UnitSelection[]> {
  const selections = await confirmInnerOverlays(planner, allSelections);
  const overlaysByBaseFiles = groupBy(selections.filter(isOverlaySelectedViaBase), ({ inputs }) =>
    inputs.map(({ name }) => name).join("\n"),
  );
  const excludedSelections = new Set<UnitSelection>();
  for (const candidates of overlaysByBaseFiles.values()) {
    if (candidates.length < 2 || candidates.length > maxCandidateOverlays) continue;
    const candidatePlans = await Promise.all(candidates.map((candidate) => planSelectedUnit(planner, candidate, { snapshots: true })));
    const chosenIndex = chooseOverlayByCluster(
      candidatePlans.map(({ plan: { unit, objects } }) => ({
        deployer: unit.deployer,
        live: objects.flatMap(({ snapshot }) => snapshot?.live ?? []),
        isOtherCluster: objects.some(({ applier }) => applier?.decided === false && applier.isForOtherCluster),
      })),
    );
    if (chosenIndex === undefined) continue;
    // Keep an overlay that could not be rendered: this cluster may run it, so it must be reported as not checked.
    for (const [index, candidate] of candidates.entries())
      if (index !== chosenIndex && candidatePlans[index]?.plan.objects.length !== 0) excludedSelections.add(candidate);
  }
  return selections.filter((selection) => !excludedSelections.has(selection));
}

function isOverlaySelectedViaBase({ unit: { source }, inputs, isWhole }: UnitSelection): boolean {
  if (source.kind !== "kustomization") return false;
  return !isWhole || inputs.every((input) => path.relative(source.folder, input.path ?? "").startsWith(".."));
}

/**
 * If the input files belong only to a shared kustomize base, uses the live objects to pick the overlay that this
 * cluster runs, as the editor does.
 */

import path from "node:path";
import { groupBy } from "../../../shared/util/collections.ts";
import { formatList } from "../../../shared/util/text.ts";
import { chooseOverlayByCluster, compareWithCompetitor } from "../../applyPlan/builds/public.ts";
import type { Planner } from "../planner/planSelection.ts";
import { confirmInnerOverlays } from "../selection/confirmInnerOverlays.ts";
import { dropFormerFolders } from "../selection/formerFolders.ts";
import type { UnitSelection } from "../selection/selectUnits.ts";
import { type FormerTexts, readEvidence } from "./unitEvidence.ts";

/** If a base has more overlays than this, none is ruled out and all are planned. */
const maxCandidateOverlays = 10;

export async function narrowByCluster(
  planner: Planner,
  allSelections: readonly UnitSelection[],
  loadFormerTexts: () => Promise<FormerTexts>,
): Promise<readonly UnitSelection[]> {
  const selections = await confirmInnerOverlays(planner, await dropFormerFolders(planner, allSelections));
  const overlaysByBaseFiles = groupBy(selections.filter(isOverlaySelectedViaBase), ({ inputs }) =>
    inputs.map(({ name }) => name).join("\n"),
  );
  const replacements = new Map<UnitSelection, readonly UnitSelection[]>();
  for (const candidates of overlaysByBaseFiles.values()) {
    if (candidates.length < 2 || candidates.length > maxCandidateOverlays) continue;
    const readings = await Promise.all(
      candidates.map((candidate) => readEvidence(planner, candidate, loadFormerTexts)),
    );
    const compete = readings.some((reading) =>
      readings.some((other) => other !== reading && compareWithCompetitor(reading, other) !== "apart"),
    );
    const evidence = compete ? await Promise.all(readings.map((reading) => reading.readBeforeChange())) : readings;
    const chosen = candidates[chooseOverlayByCluster(evidence) ?? -1];
    // Keep an overlay that could not be rendered: this cluster may run it, so it must be reported as not checked.
    const excluded = candidates.filter(
      (candidate, index) => candidate !== chosen && readings[index]?.objects.length !== 0,
    );
    if (chosen === undefined || excluded.length === 0) continue;
    for (const candidate of excluded) replacements.set(candidate, []);
    const others = formatList(
      excluded.map(({ unit }) => (unit.name === chosen.unit.name ? `another ${unit.name}` : unit.name)),
    );
    replacements.set(chosen, [
      { ...chosen, note: `checked in ${chosen.unit.name}, which this cluster runs, and not in ${others}` },
    ]);
  }
  return selections.flatMap((selection) => replacements.get(selection) ?? selection);
}

function isOverlaySelectedViaBase({ unit: { source }, inputs, isWhole }: UnitSelection): boolean {
  if (source.kind !== "kustomization") return false;
  return !isWhole || inputs.every((input) => path.relative(source.folder, input.path ?? "").startsWith(".."));
}

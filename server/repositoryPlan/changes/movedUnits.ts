/** Recognizes the units of kubectl and Helm whose folder was renamed, and which therefore have another ID. */

import { couldBeManifest } from "../../../shared/manifest/couldBeManifest.ts";
import { groupByEachKey } from "../../../shared/util/collections.ts";
import { type ApplyUnit, getToolProfile } from "../../desiredState/deployers/public.ts";
import { toMountPath, toWorkingTreePath } from "../../io/files/public.ts";
import type { UnitSelection } from "../selection/selectUnits.ts";
import type { UnitTree } from "../selection/unitTree.ts";
import type { Sides } from "./changedInputs.ts";

/**
 * Maps the ID of each moved unit to its unit in the base. A new unit matches a removed unit if a file that exists only
 * in the head has the same text as a file that exists only in the base, and neither unit matches a third. If several
 * units share that file, as overlays share their base, they are matched by folder name, which must be unique on each
 * side. `findFormerByPath` finds the units that did not move.
 */
export function matchMovedUnits(
  { head, base, revision }: Sides,
  findFormerByPath: (unit: ApplyUnit) => ApplyUnit | undefined,
): ReadonlyMap<string, ApplyUnit> {
  const listOwnSelections = (tree: UnitTree, other: UnitTree): readonly UnitSelection[] =>
    [...tree.selections.values()].filter(
      ({ unit, isUnused }) => getToolProfile(unit).isAssumed && !isUnused && !other.selections.has(unit.id),
    );
  const newSelections = listOwnSelections(head, base);
  const continuedIds = new Set(newSelections.map(({ unit }) => findFormerByPath(unit)?.id));
  const removedSelections = listOwnSelections(base, head).filter(({ unit }) => !continuedIds.has(unit.id));

  /**
   * Lists the texts that can identify a moved unit. Unrelated applications often have identical kustomizations, so a
   * kustomization counts only if the unit has no manifest among these files.
   */
  function listOwnTexts({ inputs }: UnitSelection, isOnOtherSide: (file: string) => boolean): readonly string[] {
    const texts = inputs.flatMap(({ path, text }) => (path === undefined || isOnOtherSide(path) ? [] : text));
    return texts.some(couldBeManifest) ? texts.filter(couldBeManifest) : texts;
  }
  const removedByText = groupByEachKey(removedSelections, (selection) =>
    listOwnTexts(selection, (file) => head.inputTexts.has(toWorkingTreePath(revision, file))),
  );
  const indexByFolderName = (selections: readonly UnitSelection[]) =>
    groupByEachKey(selections, ({ unit }) => unit.name.split("/"));
  const newByFolderName = indexByFolderName(newSelections);
  const removedByFolderName = indexByFolderName(removedSelections);
  const listNamesakes = ({ unit }: UnitSelection): readonly UnitSelection[] =>
    unit.name.split("/").flatMap((name) => {
      const removed = removedByFolderName.get(name) ?? [];
      return removed.length === 1 && newByFolderName.get(name)?.length === 1 ? removed : [];
    });
  const matches = newSelections.flatMap((selection) => {
    if (removedByText.size === 0 || findFormerByPath(selection.unit) !== undefined) return [];
    const texts = listOwnTexts(selection, (file) => base.inputTexts.has(toMountPath(revision, file)));
    const groups = texts.map((text) => removedByText.get(text) ?? []);
    const byText = groups.flatMap((group) => (group.length === 1 ? group : []));
    const sharesText = (removed: UnitSelection): boolean => groups.some((group) => group.includes(removed));
    const [former, other] = new Set(byText.length > 0 ? byText : listNamesakes(selection).filter(sharesText));
    return former === undefined || other !== undefined ? [] : { id: selection.unit.id, former: former.unit };
  });
  const matchesByFormer = groupByEachKey(matches, ({ former }) => [former]);
  return new Map(
    matches.flatMap(({ id, former }) => (matchesByFormer.get(former)?.length === 1 ? [[id, former] as const] : [])),
  );
}

/** Finds the base's release with the same context, namespace and name, which survives a move of its chart. */
export function findFormerRelease({ head, base }: Sides, unit: ApplyUnit): ApplyUnit | undefined {
  const identify = ({ tool, source }: ApplyUnit): string | undefined =>
    getToolProfile({ tool }).charts.isStandaloneRelease && source.kind === "chart"
      ? JSON.stringify([source.release.rules?.context, source.release.namespace, source.release.name])
      : undefined;
  const identity = identify(unit);
  if (identity === undefined) return undefined;
  const [former, other] = [...base.selections.values()].filter(
    (selection) => !head.selections.has(selection.unit.id) && identify(selection.unit) === identity,
  );
  return other === undefined ? former?.unit : undefined;
}

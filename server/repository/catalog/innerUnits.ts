/**
 * Decides whether an overlay that other overlays include is also applied on its own, and so is a separate unit. The
 * editor and the command line share this decision.
 */
import path from "node:path";
import { stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import type { LiveLookupResult } from "../../../shared/ownership/model/snapshot.ts";
import { type InnerOverlay, isWithin, type WorkspaceFiles } from "../../io/files/public.ts";
import type { ApplyUnit } from "../deployers/applyUnit.ts";
import { getToolProfile } from "../deployers/tools.ts";
import type { Rendering } from "../render/model.ts";
import { createKustomizationUnit } from "./units.ts";

export interface InnerUnit extends InnerOverlay {
  readonly unit: ApplyUnit;
  /** The kustomizations that include it and may be applied: the outermost ones and other inner overlays. */
  readonly includers: readonly ApplyUnit[];
}

/**
 * Lists the overlays that other overlays include and that may also apply `file` on their own. `units` are the units
 * that use the file. An overlay is ruled out if a deployer applies the file or the overlay, or if `overlay` in
 * `.field-ownership.yaml` chooses another one.
 */
export function findInnerUnits(files: WorkspaceFiles, file: string, units: readonly ApplyUnit[]): readonly InnerUnit[] {
  if (units.length === 0 || units.some((unit) => !getToolProfile(unit).isAssumed)) return [];
  const rules = files.getRules(file);
  const chosenFolder = rules?.overlay && path.resolve(path.dirname(rules.file), rules.overlay);
  const createUnit = (folder: string): ApplyUnit =>
    createKustomizationUnit(folder, files.getWorkspaceScope().repositoryRoots);
  return files.index.listInnerOverlays(file).flatMap((overlay) => {
    const { folder } = overlay;
    if (chosenFolder && chosenFolder !== folder && !isWithin(file, folder)) return [];
    const unit = createUnit(folder);
    const appliedFolders = files.listAppliedFolders(unit.declaredAt.file);
    if (appliedFolders.some(({ declaration }) => declaration !== undefined)) return [];
    const includers = [...appliedFolders, ...files.index.listInnerOverlays(unit.declaredAt.file)];
    return {
      ...overlay,
      unit,
      includers: includers
        .filter((includer) => includer.folder !== folder)
        .map((includer) => createUnit(includer.folder)),
    };
  });
}

/**
 * Decides whether an overlay that others include is also a unit of its own. If only the cluster can tell, returns a
 * function that decides from the overlay's live objects.
 */
export async function judgeInnerUnit(
  inner: InnerUnit,
  render: (unit: ApplyUnit) => Promise<Rendering>,
): Promise<boolean | ((objects: readonly ObjectInCluster[]) => boolean)> {
  const includerRenderings = await Promise.all(inner.includers.map(render));
  // If the overlay itself fails to build, it is no unit of its own: the overlays that include it report the failure.
  if (replacesIncluders(inner, includerRenderings)) return (await render(inner.unit)).refusal === undefined;
  return inner.isRenamed && ((objects) => isAppliedAlone(inner, objects, includerRenderings));
}

/**
 * Whether an overlay is checked on its own because none of the overlays that include it can be built. That holds for an
 * environment's overlay, and for one that they include unchanged. Any other base may be incomplete without them.
 */
function replacesIncluders(
  { isEnvironment, isPassedOn }: InnerOverlay,
  includerRenderings: readonly Rendering[],
): boolean {
  return includerRenderings.every(
    ({ refusal }) =>
      refusal !== undefined && (isPassedOn || (isEnvironment && ["broken", "failed"].includes(refusal.code))),
  );
}

export interface ObjectInCluster {
  readonly value: Value;
  readonly live: LiveLookupResult;
}

/**
 * Whether the cluster has an object of the overlay that none of its includers renders. For an environment overlay, an
 * object that the user may not read counts too, so that it is reported as not checked. An object without a namespace
 * does not count, since several overlays often share it.
 */
function isAppliedAlone(
  overlay: InnerOverlay,
  objects: readonly ObjectInCluster[],
  includerRenderings: readonly Rendering[],
): boolean {
  // An includer that cannot be built may be the one that puts the objects into the context's namespace.
  if (!overlay.choosesIdentity && includerRenderings.some(({ refusal }) => refusal !== undefined)) return false;
  const renderedIds = new Set(
    includerRenderings.flatMap((rendering) => rendering.objects.map(({ value }) => getId(value, getNamespace(value)))),
  );
  return objects.some(({ value, live }) => {
    const isHidden = overlay.isEnvironment && live.state === "denied";
    const namespace = "live" in live ? getNamespace(live.live.object) : isHidden ? getNamespace(value) : "";
    return namespace !== "" && !renderedIds.has(getId(value, namespace)) && !renderedIds.has(getId(value, ""));
  });
}

function getNamespace(object: Value): string {
  return stringAt(object, "metadata", "namespace") ?? "";
}

function getId(object: Value, namespace: string): string {
  return [stringAt(object, "kind"), namespace, stringAt(object, "metadata", "name")].join(" ");
}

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
  /**
   * The kustomizations that include this overlay and may themselves be applied: the top-level ones, and other included
   * overlays.
   */
  readonly includers: readonly ApplyUnit[];
}

/**
 * Lists the inner overlays of `file`. An inner overlay is included by another overlay, but may also be applied
 * directly. `units` are the units that use the file.
 *
 * An overlay is ruled out if a deployer applies the file or the overlay, or if `overlay` in `.field-ownership.yaml`
 * chooses a different overlay.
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
 * Whether to check an overlay on its own because none of the overlays that include it can be built. This is done only
 * for an environment's overlay, and for an overlay whose objects the including overlays leave unchanged. Any other base
 * may be incomplete without the overlays that include it.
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
 * Whether the cluster shows that the overlay is applied directly: one of its objects exists there, and no overlay that
 * includes it renders that object. For an environment's overlay, an object that the user may not read counts too, so
 * that the object is reported as not checked. An object without a namespace does not count, since several overlays
 * often share such an object.
 */
function isAppliedAlone(
  overlay: InnerOverlay,
  objects: readonly ObjectInCluster[],
  includerRenderings: readonly Rendering[],
): boolean {
  // If the overlay sets no namespace or name affix, its objects are looked up in the kubeconfig context's namespace. An
  // including overlay that cannot be built may have put them there, so they prove nothing.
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

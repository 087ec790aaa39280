/** Which previously applied fields a manifest lacks, and whether the manifest is everything that its field manager applies. */
import { kubectlManager } from "../apply/lastApplied.ts";
import type { ManagedFieldsEntry } from "../apply/model.ts";
import { stripMeta } from "../apply/stripMeta.ts";
import type { FieldPath } from "../fieldpath/pathElement.ts";
import { difference, emptySet, type FieldSet, hasAtOrBelow, iteratePaths, leaves, union } from "../fieldpath/set.ts";
import type { Value } from "../fieldpath/value.ts";
import { holdsPlaceholder, touchesPlaceholder } from "../manifest/placeholders.ts";
import { valueAtPath } from "../typed/atPath.ts";
import { fieldSetOf } from "../typed/toFieldSet.ts";
import { readLastSent } from "./clientSideApply.ts";
import { compareWithDefault, wasSentEmpty } from "./defaults.ts";
import { getTrackingManager, isAddedByManager } from "./deployers.ts";
import { findKnownManager, forcesConflicts } from "./managers.ts";
import { memoize } from "./memoize.ts";
import { findOwnEntry, listAppliedLeaves } from "./owners.ts";
import { renameStringData } from "./secrets.ts";
import type { Snapshot } from "./snapshot.ts";

/**
 * The fields that the applier sent last time, from its managedFields entry. A client-side entry also holds defaults, so the last-applied
 * configuration is used instead. For a replace, all managers' fields count except those of controllers, which restore theirs.
 */
export function findPreviouslySent(snapshot: Snapshot): Pick<ManagedFieldsEntry, "manager" | "fields"> | undefined {
  const { applier, kind, live } = snapshot;
  if (applier.decided && applier.with === "replace") {
    const all = live.state === "live" ? live.live.managedFields.filter((owner) => findKnownManager(owner)?.kind !== "controller") : [];
    return { manager: applier.manager, fields: all.reduce((set, { fields }) => union(set, fields), emptySet) };
  }
  if (!applier.decided || applier.with === "server-side") return findOwnEntry(snapshot);
  const sent = readLastSent(snapshot);
  return sent && { manager: getTrackingManager(applier), fields: listAppliedLeaves([sent], kind) };
}

/**
 * The leaves of an entry that the manifest lacks. Deployers write empty maps that appear in no file, so those don't
 * count.
 */
export function listDroppedPaths(snapshot: Snapshot, own: Pick<ManagedFieldsEntry, "manager" | "fields">): readonly FieldPath[] {
  const { kind, object } = snapshot;
  const inManifest = addDataPaths(snapshot, stripMeta(fieldSetOf(object.value, kind.type)));
  return [...iteratePaths(leaves(difference(own.fields, inManifest)))].filter(
    (path) =>
      !isAddedByManager(own.manager, path, snapshot.policy) &&
      !hasAtOrBelow(inManifest, path) &&
      !isSubstituted(snapshot, path) &&
      !wasSentEmpty(snapshot, path),
  );
}

/** Lists a Secret's stringData fields under data too, because some deployers convert them before applying. */
function addDataPaths({ object }: Snapshot, set: FieldSet): FieldSet {
  return object.kind === "Secret" ? union(set, renameStringData(set)) : set;
}

/** `unknown`: the field manager owns fields that the file lacks, and they may come from a generator or a patch that we cannot see. */
export const getCompleteness: (snapshot: Snapshot) => "complete" | "partial" | "unknown" = memoize((snapshot) => {
  const { applier, kind, earlier, object } = snapshot;
  if (!applier.decided) return "complete";
  if (applier.partial !== undefined) return applier.partial ? "partial" : "complete";
  if (!applier.inferred || applier.with !== "server-side") return "complete";
  if (applier.manager === kubectlManager && !holdsPlaceholder(object)) return "complete";
  // A placeholder in a rendered chart is a generated value, and not a sign of a later templating step.
  const isFinal = snapshot.rendered !== undefined || !holdsPlaceholder(object);
  if (snapshot.policy?.release !== undefined && forcesConflicts(applier.manager, applier.with) !== true && isFinal) return "complete";
  const own = findPreviouslySent(snapshot);
  const unexplained = own === undefined ? [] : listDroppedPaths(snapshot, own).filter(mayComeFromElsewhere(snapshot));
  if (unexplained.length === 0) return "complete";
  // A field that the user removed in this editor session is explained. So is a default, which some tools send explicitly.
  const seen = addDataPaths(snapshot, getCachedLeaves(earlier?.() ?? noTexts)(kind));
  return unexplained.some((path) => !hasAtOrBelow(seen, path) && compareWithDefault(snapshot, path) !== "default") ? "unknown" : "complete";
});

/**
 * A rendered object is complete, with two exceptions: pipelines add labels and annotations, and a reconciler whose configuration is not in
 * the workspace may patch any field.
 */
function mayComeFromElsewhere({ rendered, applier, object }: Snapshot): (path: FieldPath) => boolean {
  if (rendered === undefined || !applier.decided || holdsPlaceholder(object)) return () => true;
  if (forcesConflicts(applier.manager, applier.with) === true) return () => rendered === "alone";
  return (path) => path.some((element) => element.kind === "field" && element.name === "metadata");
}

const noTexts: readonly Value[] = [];
/** Cached because the other manifests are slow to process and do not change while the user types. */
const getCachedLeaves = memoize((texts: readonly Value[]) => memoize((kind: Snapshot["kind"]) => listAppliedLeaves(texts, kind)));

/** Whether the field or an ancestor is a placeholder that is substituted before the apply. */
function isSubstituted({ object, kind }: Snapshot, path: FieldPath): boolean {
  return path.some((_, i) => {
    const at = path.slice(0, i + 1);
    return typeof valueAtPath(object.value, at, kind.type) === "string" && touchesPlaceholder(object, at, kind.type);
  });
}

/**
 * Who keeps the live value of a field once the manifest no longer sets it, and which fields an object cannot do without: for quick-fixes that drop
 * them.
 *
 * kubectl, when it applies server-side, first turns every Update record that holds the last-applied annotation into the applier's own: what only
 * such a record holds then goes. Flux does so with all that kubectl wrote. An object without any record gets one at its first apply,
 * before-first-apply, which holds all it had.
 */

import { lastAppliedAnnotation, lastAppliedPath } from "../apply/lastApplied.ts";
import type { ManagedFieldsEntry } from "../apply/model.ts";
import { type FieldPath, isMergeKey } from "../fieldpath/pathElement.ts";
import { has } from "../fieldpath/set.ts";
import { stringAt } from "../fieldpath/value.ts";
import type { ManifestObject } from "../manifest/model.ts";
import { bundledKind } from "../schema/bundled.ts";
import { typeAtPath } from "../typed/atPath.ts";
import { liveForApply } from "./deployers.ts";
import { memoize } from "./memoize.ts";
import { isApplyOf } from "./owners.ts";
import type { FieldConflict } from "./predict.ts";
import type { Snapshot } from "./snapshot.ts";
import { requiredIn } from "./validation/builtIn.ts";

/** Everybody else who holds a conflicting path, by what becomes of their hold. */
export function keepersOf(snapshot: Snapshot, { path, managers }: Pick<FieldConflict, "path" | "managers">): Keepers {
  const { live, applier } = snapshot;
  const entries = recordsForApply(snapshot);
  const annotated = live.state === "live" && stringAt(live.live.object, "metadata", "annotations", lastAppliedAnnotation) !== undefined;
  const others = entries.filter((entry) => has(entry.fields, path) && !(applier.decided && isApplyOf(applier.manager, entry)));
  const recorded = new Set(live.state === "live" ? live.live.managedFields : []);
  const unrecorded = managers.filter((manager) => !recorded.has(manager));
  const isMigrated = (entry: ManagedFieldsEntry): boolean =>
    entry.operation === "Update" &&
    entry.subresource === "" &&
    (entries.some((other) => sameName(other, entry) && has(other.fields, lastAppliedPath)) || (annotated && unrecorded.includes(entry)));
  const all = [...others, ...unrecorded];
  return { keepers: all.filter((entry) => !isMigrated(entry)), migrated: all.filter(isMigrated) };
}

/** Who keeps the field, and who holds it only until kubectl migrates its entry. */
interface Keepers {
  readonly keepers: readonly ManagedFieldsEntry[];
  readonly migrated: readonly ManagedFieldsEntry[];
}

const recordsForApply: (snapshot: Snapshot) => readonly ManagedFieldsEntry[] = memoize((snapshot) => {
  const { live } = snapshot;
  return live.state === "live" ? liveForApply(snapshot, live.live).managedFields : [];
});

function sameName(a: ManagedFieldsEntry, b: ManagedFieldsEntry): boolean {
  return a.manager === b.manager && a.operation === "Update" && a.subresource === "";
}

/** Whether the object needs this field to be valid on its own. */
export function isRequired({ apiVersion, kind }: ManifestObject, path: FieldPath): boolean {
  const last = path.at(-1);
  const root = bundledKind(apiVersion, kind)?.type;
  const parent = root && typeAtPath(root, path.slice(0, -1));
  if (isMergeKey(path)) return true;
  if (last?.kind !== "field" || parent === undefined) return false;
  const pattern = path.map((element) => (element.kind === "field" ? `.${element.name}` : "*")).join("");
  return (
    [...requiredIn(parent)].some(([name]) => name === last.name) ||
    alsoRequired.some(({ kinds, paths }) => kinds.test(kind) && paths.includes(pattern))
  );
}

/** What the server misses only in some cases, or under another name: paths by kind. */
const alsoRequired: readonly { readonly kinds: RegExp; readonly paths: readonly string[] }[] = [
  { kinds: /^CustomResourceDefinition$/, paths: [".spec.group", ".spec.names", ".spec.scope", ".spec.versions"] },
  { kinds: /^DaemonSet$/, paths: [".spec.selector"] },
  { kinds: /^Service$/, paths: [".spec.ports"] },
  { kinds: /^NetworkPolicy$/, paths: [".spec.podSelector"] },
  { kinds: /^PersistentVolumeClaim$/, paths: [".spec.resources.requests.storage"] },
];

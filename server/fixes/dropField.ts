import { printPath } from "../../shared/fieldpath/printPath.ts";
import { isList, isMap } from "../../shared/fieldpath/value.ts";
import { defaultInPlace } from "../../shared/ownership/defaults.ts";
import { staysWithout } from "../../shared/ownership/droppedFields.ts";
import { isFilledAnyway } from "../../shared/ownership/injectedFields.ts";
import { knownManager } from "../../shared/ownership/managers.ts";
import { type Contested, contestedAt, type FieldConflict } from "../../shared/ownership/predict.ts";
import type { Snapshot } from "../../shared/ownership/snapshot.ts";
import { isRequired, keepersOf } from "../../shared/ownership/withoutField.ts";
import { shortValue } from "../../shared/ownership/words.ts";
import type { Fix } from "./fix.ts";
import { withField } from "./titles.ts";

/**
 * Leaves the field to its owner: takes it, and a parent that this empties, out of the manifest. The live object keeps it, but the file must
 * still create the same object on an empty cluster. So this is preferred only where somebody fills the field in on every cluster; and, where
 * the user asks for it, for the replicas that an autoscaler sets.
 */
export const dropField: Fix = {
  id: "drop-field",
  codes: ["apply-conflict", "takes-over", "replaces-list"],
  offer({ snapshot, path }) {
    const contested = contestedAt(snapshot, path);
    if (contested === undefined || !canBeLeft(snapshot, contested.conflict)) return [];
    const isFilled = isFilledAnyway(snapshot, path, contested.conflict.managers);
    const start = isFilled ? undefined : scaledFrom(snapshot, contested.conflict);
    const isReset = start !== undefined && snapshot.applier.decided && snapshot.applier.with === "helm3";
    const remarks = [
      ...afterwards(snapshot, contested),
      ...(start === undefined ? [] : [isReset ? `${start} at first` : `${start} in a new cluster`]),
    ];
    const title = withField(path, (name) => `Remove ${name} from the file`, remarks);
    const preferred = isFilled || (start !== undefined && !isReset);
    return { title, remarks, link: "Remove from file", preferred, onlyWhenAsked: start !== undefined, removes: [{ path }] };
  },
};

/**
 * Whether the live object keeps the field, held by somebody who still writes it, and the manifest stays valid without. A client-side apply removes
 * what it sent before, even if somebody else sets it now. Helm 3 can't be kept from it, but an autoscaler writes its replicas again.
 */
export function canBeLeft(snapshot: Snapshot, conflict: FieldConflict): boolean {
  const { applier } = snapshot;
  const isPatch = applier.decided && applier.with !== "server-side";
  if (isPatch && !staysWithout(snapshot, conflict) && !(applier.with === "helm3" && scaledFrom(snapshot, conflict) !== undefined))
    return false;
  const { keepers } = keepersOf(snapshot, conflict);
  return keepers.some((owner) => knownManager(owner)?.kind !== "nobody") && !isRequired(snapshot.object, conflict.path);
}

/** With how many replicas a new object starts until its autoscaler has looked at it; undefined where none sets the field. */
function scaledFrom(snapshot: Snapshot, { path, managers }: FieldConflict): string | undefined {
  if (printPath(path) !== ".spec.replicas" || !managers.every((owner) => knownManager(owner)?.kind === "autoscaler")) return undefined;
  const start = defaultInPlace(snapshot, path);
  return typeof start === "string" ? undefined : shortValue(start.value);
}

/** "5 stays", where that is so. Where each apply takes the field by force, the live value is not theirs for long. */
function afterwards(snapshot: Snapshot, { conflict, taken }: Contested): readonly string[] {
  const { live } = conflict;
  if (taken) return ["others decide"];
  if (live === undefined || !staysWithout(snapshot, conflict)) return [];
  return isList(live) || isMap(live) || String(live).length > 12 ? ["stays in this cluster"] : [`${shortValue(live)} stays`];
}

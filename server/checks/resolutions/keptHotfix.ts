/**
 * A server-side apply of a kept hotfix shares the field with the manager of that edit, so the user's next edit of it
 * would conflict. This plans the step that ends the sharing along with the choice.
 *
 * Invariant: the command for an object frees all that was kept so far, and one from an earlier choice that runs after it
 * fails. So no order of the commands gives a field back.
 */

import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { equalPaths, pathsOverlap } from "../../../shared/fieldpath/pathElement.ts";
import { emptySet, hasAtOrBelow, iteratePaths } from "../../../shared/fieldpath/set.ts";
import type { AdvisedCommand } from "../../../shared/ownership/model/finding.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { findAppliersManagedFieldsEntry } from "../../../shared/ownership/owners/owners.ts";
import { isManualEdit } from "../../../shared/ownership/owners/roles.ts";
import { isStoredAs } from "../../../shared/ownership/prediction/history/threeWayMerge.ts";
import { widenMergeKeyToListItem } from "../../../shared/ownership/prediction/predict.ts";
import { valueAtPath } from "../../../shared/typed/atPath.ts";
import { findDisputedKey } from "../rules/validity/changedKeys.ts";
import type { DisputeChoice, LiveChange } from "./model.ts";
import { findHarmOfCommands, listLiveChanges, planCommands, withCommands } from "./steps.ts";

/** The fields that a choice copies from an edit by hand. A forced apply takes a changed field from its managers anyway. */
function listKeptPaths({ dispute, proposal }: DisputeChoice): readonly FieldPath[] {
  const { snapshot, kind, field, behavior, possibleSnapshots } = dispute;
  const { applier } = snapshot;
  if (behavior !== "hand" || possibleSnapshots || proposal.intent === "keep-mine" || proposal.writes === undefined)
    return [];
  if (!applier.decided || applier.with !== "server-side" || applier.force === true) return [];
  if (proposal.options?.some((option) => option.kind === "force")) return proposal.coupled ?? [];
  if (kind !== "changed-key") return proposal.writes.map(({ path }) => path);
  // A merge writes into the new item, which nobody else owns.
  const liveItem = proposal.intent === "take-theirs" ? findDisputedKey(snapshot, field.path)?.liveItem : undefined;
  return liveItem === undefined ? [] : [liveItem.path];
}

/** The fields of edits by hand that the file has with their live value, and that no apply has sent yet. */
function listEarlierKeptPaths(snapshot: Snapshot): readonly FieldPath[] {
  const { object, kind, live } = snapshot;
  if (live.state !== "live") return [];
  const ownFields = findAppliersManagedFieldsEntry(snapshot)?.fields ?? emptySet;
  return live.live.managedFields
    .filter((entry) => isManualEdit(snapshot, [entry]))
    .flatMap(({ fields }) => [...iteratePaths(fields)])
    .filter((path) => {
      const [written, stored] = [object.value, live.live.object].map((one) => valueAtPath(one, path, kind.type));
      if (written === undefined || stored === undefined || hasAtOrBelow(ownFields, path)) return false;
      // An item's key goes only with the whole item.
      return equalPaths(widenMergeKeyToListItem(path), path) && isStoredAs(snapshot, path, written, stored);
    });
}

/**
 * Plans the commands of one object's choices, with the one that frees their kept fields. That one is optional unless
 * others are planned on top of it. Undefined if no field is kept, or if a command cannot be built or would do harm.
 * `edited` is the snapshot with the choices' edits, and `after` is that one after the commands. `openPaths` are
 * the object's disputed fields without a choice.
 */
export function planCommandsWithFreeing(
  snapshot: Snapshot,
  edited: Snapshot,
  choices: readonly DisputeChoice[],
  openPaths: readonly FieldPath[],
): { readonly commands: readonly AdvisedCommand[]; readonly after: Snapshot } | undefined {
  const keptPaths = choices.flatMap(listKeptPaths);
  if (keptPaths.length === 0) return undefined;
  const earlierPaths = listEarlierKeptPaths(snapshot).filter(
    (path) => ![...keptPaths, ...openPaths].some((other) => pathsOverlap(other, path)),
  );
  const freeings = [...earlierPaths, ...keptPaths].map((path): LiveChange => ({ kind: "free", path }));
  const changes = listLiveChanges(choices);
  // A removal from a Secret tests `resourceVersion`, which any earlier patch changes.
  if (snapshot.object.kind === "Secret" && changes.length > 0) return undefined;
  const commands = planCommands(snapshot, [...freeings, ...changes], {
    mayFollowOther: earlierPaths.length > 0,
    pendingPaths: openPaths,
  });
  const after = commands && withCommands(edited, commands);
  if (commands === undefined || after === undefined || findHarmOfCommands(edited, commands) !== undefined)
    return undefined;
  return {
    commands: changes.length > 0 ? commands : commands.map((command) => ({ ...command, isOptional: true })),
    after,
  };
}

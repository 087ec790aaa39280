import { compareValues } from "../../shared/fieldpath/compare.ts";
import type { FieldPath } from "../../shared/fieldpath/pathElement.ts";
import { stringAt, type Value } from "../../shared/fieldpath/value.ts";
import { toKeyPath } from "../../shared/manifest/keyPaths.ts";
import { valueAtKeyPath } from "../../shared/manifest/setValue.ts";
import { findFieldsLeftByEarlierApplies } from "../../shared/ownership/fields/leftovers.ts";
import { findManualEdits } from "../../shared/ownership/fields/manualEdits.ts";
import { withoutFields } from "../../shared/ownership/predict.ts";
import type { LiveObject, Snapshot } from "../../shared/ownership/snapshot.ts";
import { findAncestorGroup } from "../../shared/ownership/text/groupByAncestor.ts";
import {
  buildPatchCommand,
  createMergeKeyTests,
  createPatchOperation,
  toKubectlObjectTarget,
} from "../../shared/ownership/text/kubectlCommands.ts";
import { formatCount } from "../../shared/ownership/words.ts";
import type { FindingToFix, Fix } from "./fix.ts";
import { replaceLiveObject } from "./simulate.ts";
import { fitFieldIntoTitle } from "./titles.ts";

/**
 * Offers a command that removes live fields that applying the file would never remove: manual additions and leftovers of earlier applies.
 */
export const removeFromLiveObject: Fix = {
  id: "remove-live",
  findingCodes: ["edited-by-hand", "left-behind"],
  propose(target) {
    const { snapshot, path, wantsPreferredOnly } = target;
    const liveTarget = wantsPreferredOnly ? undefined : toKubectlObjectTarget(snapshot);
    const paths = liveTarget === undefined ? [] : listFieldsApplyCannotRemove(target);
    const patch = liveTarget && buildRemovalPatch(snapshot, liveTarget.live, paths);
    const copies = liveTarget && patch && buildPatchCommand(liveTarget, "remove the fields", patch)?.line;
    if (liveTarget === undefined || copies === undefined) return [];
    const afterCommand = (): Snapshot =>
      replaceLiveObject(snapshot, { object: withoutFields(liveTarget.live.object, paths, snapshot.kind.type) });
    const composeTitle = (subject: string): string => `Copy command to remove ${subject} from the cluster`;
    return {
      title: paths.length === 1 ? fitFieldIntoTitle(path, composeTitle) : composeTitle(formatCount(paths.length, "field")),
      copies,
      afterCommand,
    };
  },
};

/** Lists the finding's fields that no apply of the file would remove from the live object. */
function listFieldsApplyCannotRemove({ snapshot, code, path }: FindingToFix): readonly FieldPath[] {
  const remainingFields =
    code === "left-behind"
      ? findFieldsLeftByEarlierApplies(snapshot).filter(({ isFromClientSide }) => !isFromClientSide)
      : findManualEdits(snapshot).filter(({ sent, isDeletedByNextApply }) => sent === undefined && !isDeletedByNextApply);
  return findAncestorGroup<{ readonly path: FieldPath }>(snapshot, remainingFields, path).map((field) => field.path);
}

/**
 * Builds a JSON patch that removes the fields, or undefined if one is not found. The patch tests that their positions and values are
 * unchanged. Secret values are never included; for a Secret it tests that the whole object is unchanged.
 */
function buildRemovalPatch({ object, kind }: Snapshot, live: LiveObject, paths: readonly FieldPath[]): readonly Value[] | undefined {
  const keyPaths = paths.map((path) => toKeyPath(live.object, path, kind.type));
  if (keyPaths.length === 0 || !keyPaths.every((keys) => keys !== undefined)) return undefined;
  const resourceVersion = stringAt(live.object, "metadata", "resourceVersion");
  if (resourceVersion === undefined) return undefined;
  const testOperations =
    object.kind === "Secret"
      ? [createPatchOperation("test", ["metadata", "resourceVersion"], resourceVersion)]
      : keyPaths.flatMap((keys, index) => [
          ...createMergeKeyTests(live.object, paths[index]?.slice(0, -1) ?? [], keys),
          createPatchOperation("test", keys, valueAtKeyPath(live.object, keys)),
        ]);
  // Remove list items back to front, so that the remaining indexes stay valid.
  const removeOperations = keyPaths.toSorted((a, b) => compareValues(b, a)).map((keys) => createPatchOperation("remove", keys));
  return [...testOperations, ...removeOperations];
}

import type { FieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import type { Value } from "../../../../shared/fieldpath/value.ts";
import { findFirstDifference } from "../../../../shared/ownership/model/compareValues.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import {
  findValidationErrors,
  getValidationErrorPath,
  isServerSideOrUnknownApplier,
  qualifyBySchema,
} from "../../../../shared/ownership/prediction/schemaProblems.ts";
import { formatShortFieldPath, getServerSideFailureVerdict } from "../../../../shared/ownership/wording/words.ts";
import { listCopiesAtPath, typeAtPath } from "../../../../shared/typed/atPath.ts";
import type { Rule } from "../rule.ts";

/**
 * A list has two items with the same merge keys, or a set has the same value twice. Server-side apply cannot tell them
 * apart and refuses the whole object.
 *
 * A key that an item leaves out counts with its default, so port 80 and port 80 with protocol TCP are the same.
 * Client-side `kubectl apply` and Helm 3 accept such a list when they create the object, so this often shows first when
 * a chart moves to server-side apply. Later they fail on some changes of the list ("doesn't match $setElementOrder
 * list"), and on others they change the wrong one. The second item is marked.
 *
 * What to do: remove one of them. For duplicate environment variables, remove the first, since containers see the last
 * one.
 */
export const duplicateItem: Rule = {
  code: "duplicate-item",
  severity: "error",
  check(snapshot, { serverMessage, result }, report) {
    const isApplyRejected =
      isServerSideOrUnknownApplier(snapshot) || serverMessage?.includes("$setElementOrder") === true;
    for (const validationError of findValidationErrors(snapshot)) {
      if (validationError.kind !== "duplicate" || validationError.item === undefined) continue;
      const path = getValidationErrorPath(validationError);
      const patchDamage =
        isApplyRejected || result === undefined
          ? undefined
          : describeDuplicateItemDamage(snapshot, path, result.object);
      if (!isApplyRejected && patchDamage === undefined) continue;
      report({
        path,
        involvedPaths: [path],
        ordinal: validationError.item.earlierDuplicateCount,
        verdict: patchDamage === undefined ? getServerSideFailureVerdict(snapshot) : "changes",
        advice: adviseOnDuplicateItem(path),
        ...qualifyBySchema(
          snapshot,
          "duplicate",
          `${patchDamage ? `${patchDamage}: ` : ""}${formatShortFieldPath(path)} is there twice`,
        ),
        ...(!isApplyRejected && { severity: "warning" }),
        related: [{ path, ordinal: 0, message: "the first one" }],
      });
    }
  },
};

export function adviseOnDuplicateItem(itemPath: FieldPath): string {
  const listPathElement = itemPath.at(-2);
  const isEnvVar = listPathElement?.kind === "field" && listPathElement.name === "env";
  return isEnvVar ? "Containers see the last one: remove the first" : "Remove one of them";
}

/** Describes how a patch damages items with a duplicate key; undefined if the result matches the file. */
function describeDuplicateItemDamage(
  { object, kind }: Snapshot,
  path: FieldPath,
  patchedObject: Value,
): string | undefined {
  const itemType = typeAtPath(kind.type, path);
  const manifestItems = listCopiesAtPath(object.value, path, kind.type);
  const patchedItems = listCopiesAtPath(patchedObject, path, kind.type);
  if (patchedItems.length < manifestItems.length) return "lose one of two equal items";
  const areItemsMixedUp = manifestItems.some(
    (item, index) => itemType && findFirstDifference(path, item, patchedItems[index] ?? null, itemType),
  );
  return areItemsMixedUp ? "mix up two equal items" : undefined;
}

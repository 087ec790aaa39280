/**
 * Settles the edits of an object that several documents define. The simulated cluster has only the last definition, so each
 * earlier one would look like an update, and its edit would be compared with another file.
 */

import { formatObjectKey } from "../../../shared/ownership/wording/words.ts";
import { groupBy } from "../../../shared/util/collections.ts";
import { formatList } from "../../../shared/util/text.ts";
import type { Plan, PlannedObject } from "../../applyPlan/types/public.ts";
import { sameObjectTwice } from "../../checks/rules/public.ts";
import { getObjectId, getRepositoryRelativeName } from "../../desiredState/deployers/public.ts";
import { withNote } from "../ordering/model.ts";
import type { ObjectDifference, ObjectVersions } from "./objectVersions.ts";
import { type DiffRequest, isStoredAlike, toUnchanged, withRenderedDiff } from "./renderedDiff.ts";

/** Limits how many definitions of one object are compared. The others keep their predictions. */
const maxDefinitions = 100;

export function settleRedefinedObjects(
  plan: Plan,
  { differences }: ObjectVersions,
  root: string,
  request: DiffRequest,
): Plan {
  const namedObjects = plan.objects.filter(({ removal, unnamed }) => removal === undefined && unnamed === undefined);
  const groups = [...groupBy(namedObjects, ({ object }) => getObjectId(object))].filter(
    ([, entries]) => entries.length > 1,
  );
  if (groups.length === 0) return plan;
  const replacements = new Map(
    groups.flatMap(([id, entries]) =>
      entries.slice(0, Math.min(entries.length - 1, maxDefinitions)).map((planned, index) => {
        const position = entries.slice(0, index).filter(({ file }) => file === planned.file).length;
        return [planned, compareWithOwnFormer(planned, position, differences.get(id), request)] as const;
      }),
    ),
  );
  const notes = groups.flatMap(([, entries]) => {
    const names = [...new Set(entries.map(({ file }) => getRepositoryRelativeName(file, [root])))];
    const isReported = entries.some(({ findings }) => findings.some(({ code }) => code === sameObjectTwice.code));
    return isReported || names.length === 1
      ? []
      : `${formatList(names)} define ${formatObjectKey(entries[0].object)}. If they are applied together, the last one wins`;
  });
  return notes.reduce(withNote, {
    ...plan,
    objects: plan.objects.map((planned) => replacements.get(planned) ?? planned),
  });
}

/**
 * Compares one definition of an object with the base's definition at the same position in the same file. `position` is
 * the number of earlier definitions of the object in that file.
 */
function compareWithOwnFormer(
  planned: PlannedObject,
  position: number,
  difference: ObjectDifference | undefined,
  request: DiffRequest,
): PlannedObject {
  if (planned.action !== "update" && planned.action !== "unchanged") return planned;
  const isInOwnFile = ({ file }: { readonly file: string | undefined }): boolean => file === planned.file;
  const before = difference?.before.filter(isInOwnFile)[position];
  const after = difference?.after.filter(isInOwnFile)[position];
  if (after === undefined || (before !== undefined && isStoredAlike(before, after))) return toUnchanged(planned);
  return before === undefined
    ? planned
    : withRenderedDiff({ ...planned, action: "update", verdict: "changes" }, before, after, request);
}

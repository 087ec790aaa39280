import { equalValues } from "../../shared/fieldpath/compare.ts";
import { comparePathElements, equalPaths, type FieldPath } from "../../shared/fieldpath/pathElement.ts";
import { isList, stringAt, type Value, valueAt } from "../../shared/fieldpath/value.ts";
import { findFieldsLeftByEarlierApplies } from "../../shared/ownership/fields/leftovers.ts";
import { findManualEdits } from "../../shared/ownership/fields/manualEdits.ts";
import { withoutFields } from "../../shared/ownership/predict.ts";
import type { LiveObject, Snapshot } from "../../shared/ownership/snapshot.ts";
import { groupByExistingAncestor } from "../../shared/ownership/text/groupByAncestor.ts";
import { composePatchCommand, createPatchOperation, toKubectlObjectTarget } from "../../shared/ownership/text/kubectlCommands.ts";
import { formatCount } from "../../shared/ownership/words.ts";
import { resolveSchemaType } from "../../shared/schema/resolve.ts";
import { typeAtPath, valueAtPath } from "../../shared/typed/atPath.ts";
import { identifyListItems, isUnidentifiableItem } from "../../shared/typed/listItem.ts";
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
    const copies = liveTarget && patch && composePatchCommand(liveTarget, patch);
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
  const reportedField = remainingFields.find((field) => equalPaths(field.path, path));
  return (
    (
      reportedField &&
      groupByExistingAncestor<{ readonly path: FieldPath }>(snapshot, remainingFields).find((group) => group.includes(reportedField))
    )?.map((field) => field.path) ?? []
  );
}

/**
 * Builds a JSON patch that removes the fields, or undefined if one is not found. The patch tests that their positions and values are
 * unchanged. Secret values are never included; for a Secret it tests that the whole object is unchanged.
 */
function buildRemovalPatch({ object, kind }: Snapshot, live: LiveObject, paths: readonly FieldPath[]): readonly Value[] | undefined {
  const liveFields = paths.map((path) => locateLiveField(live.object, path, kind.type));
  if (liveFields.length === 0 || !liveFields.every((liveField) => liveField !== undefined)) return undefined;
  const resourceVersion = stringAt(live.object, "metadata", "resourceVersion");
  if (resourceVersion === undefined) return undefined;
  const testOperations =
    object.kind === "Secret"
      ? [createPatchOperation("test", ["metadata", "resourceVersion"], resourceVersion)]
      : liveFields.flatMap(({ listItemTestOps: keyTests, pointerSegments, value }) => [
          ...keyTests,
          createPatchOperation("test", pointerSegments, value),
        ]);
  // Remove list items back to front, so that the remaining indexes stay valid.
  const removeOperations = [...liveFields]
    .sort((a, b) => comparePointerSegments(b.pointerSegments, a.pointerSegments))
    .map(({ pointerSegments }) => createPatchOperation("remove", pointerSegments));
  return [...testOperations, ...removeOperations];
}

/** A field in the live object, with its JSON pointer steps for a JSON patch. */
interface JsonPatchTarget {
  readonly pointerSegments: readonly (string | number)[];
  readonly value: Value;
  /** JSON patch tests that verify the identity of each list item on the path. */
  readonly listItemTestOps: readonly Value[];
}

function locateLiveField(root: Value, path: FieldPath, type: Snapshot["kind"]["type"]): JsonPatchTarget | undefined {
  const steps: (string | number)[] = [];
  const tests: Value[] = [];
  for (const [depth, element] of path.entries()) {
    if (element.kind === "field") {
      steps.push(element.name);
      continue;
    }
    const listPath = path.slice(0, depth);
    const list = valueAtPath(root, listPath, type);
    const index = isList(list) ? findItemIndex(list, element, typeAtPath(type, listPath)) : -1;
    if (index < 0 || !isList(list)) return undefined;
    steps.push(index);
    if (element.kind !== "key" || depth === path.length - 1) continue;
    for (const { name } of element.keys) {
      const value = valueAt(list[index], name);
      if (value !== undefined) tests.push(createPatchOperation("test", [...steps, name], value));
    }
  }
  const value = valueAtPath(root, path, type);
  return value === undefined ? undefined : { pointerSegments: steps, value, listItemTestOps: tests };
}

function findItemIndex(list: readonly Value[], element: FieldPath[number], type: Snapshot["kind"]["type"] | undefined): number {
  if (element.kind === "index") return element.index < list.length ? Number(element.index) : -1;
  if (element.kind === "value") return list.findIndex((item) => equalValues(item, element.value));
  const listType = type && resolveSchemaType(type)?.list;
  if (type === undefined || listType === undefined) return -1;
  return identifyListItems(list, listType, type.schema).findIndex(
    (itemResult) => !isUnidentifiableItem(itemResult) && comparePathElements(itemResult.element, element) === 0,
  );
}

/** Orders JSON pointer paths, comparing list indexes numerically. */
function comparePointerSegments(a: JsonPatchTarget["pointerSegments"], b: JsonPatchTarget["pointerSegments"]): number {
  for (let index = 0; index < Math.min(a.length, b.length); index++) {
    const [left, right] = [a[index], b[index]];
    if (typeof left === "number" && typeof right === "number" && left !== right) return left - right;
    if (left !== right) return String(left) < String(right) ? -1 : 1;
  }
  return a.length - b.length;
}

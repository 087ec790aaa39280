/** Words changes of a rendered object as a JSON patch. Invariant: no operation writes a list item that stays as it is. */

import { toJsonPointer } from "../../../../shared/fieldpath/jsonPointer.ts";
import { isList, type Value, type ValueList } from "../../../../shared/fieldpath/value.ts";
import { pairItems } from "../../../../shared/hunks/pairItems.ts";
import { listItemTests } from "../../../../shared/manifest/itemTests.ts";
import { type KeyPath, valueAtKeyPath } from "../../../../shared/manifest/setValue.ts";
import { createPatchOperation } from "../../../../shared/ownership/wording/kubectlCommands.ts";
import { listValueChanges, type OverlayChanges, type ValueChange } from "../renderedFix.ts";
import { canCopyAll } from "./mergePatch.ts";

/**
 * The operations address list items by position, so `test` operations fail the build if another item is there later.
 * All tests come first, since they describe the object before the changes.
 */
export function listJsonPatchOperations({ build, object, changes }: OverlayChanges): readonly Value[] {
  // A post-renderer runs last, whereas an overlay's transformers may change a value after its patches.
  const isStable = (keys: KeyPath): boolean =>
    build.release !== undefined || canCopyAll({ object, isSetEarlier: () => true }, keys);
  const steps = changes.flatMap((change) => toPatchSteps(object.value, change));
  const tests = steps.flatMap(({ testedKeys }) => listItemTests(object.value, testedKeys, isStable));
  const uniqueTests = new Map(tests.map((test) => [toJsonPointer(test.keys), test]));
  return [
    ...[...uniqueTests.values()].map(({ keys, value }) => createPatchOperation("test", keys, value)),
    ...steps.map(({ operation }) => operation),
  ];
}

interface PatchStep {
  readonly operation: Value;
  /** The place that the operation means, in the object before all operations. */
  readonly testedKeys: KeyPath;
}

function toPatchSteps(object: Value, { keys, value }: ValueChange): readonly PatchStep[] {
  const oldValue = valueAtKeyPath(object, keys);
  if (isList(oldValue) && isList(value)) return listItemSteps(object, keys, oldValue, value);
  const name = value === undefined ? "remove" : oldValue === undefined ? "add" : "replace";
  return [{ operation: createPatchOperation(name, keys, value), testedKeys: keys }];
}

/** Changes the items that stay, and then removes and adds the others. An item that moves is removed and added. */
function listItemSteps(object: Value, keys: KeyPath, items: ValueList, wanted: ValueList): readonly PatchStep[] {
  const indexesByWanted = new Map<number, number>();
  let lastIndex = -1;
  for (const [at, index] of [...pairItems(wanted, items)].sort(([a], [b]) => a - b)) {
    if (index < lastIndex) continue;
    indexesByWanted.set(at, index);
    lastIndex = index;
  }
  const keptIndexes = new Set(indexesByWanted.values());
  const changes = [...indexesByWanted]
    .flatMap(([at, index]) => listValueChanges(items[index], wanted[at], [...keys, index]))
    .flatMap((change) => toPatchSteps(object, change));
  const removals = [...items.keys()]
    .filter((index) => !keptIndexes.has(index))
    .toReversed()
    .map((index) => ({ operation: createPatchOperation("remove", [...keys, index]), testedKeys: [...keys, index] }));
  const additions = wanted.flatMap((item, at) => {
    if (indexesByWanted.has(at)) return [];
    const nextIndex = [...indexesByWanted].find(([later]) => later > at)?.[1];
    const operation = createPatchOperation("add", [...keys, nextIndex === undefined ? "-" : at], item);
    return { operation, testedKeys: [...keys, nextIndex ?? items.length] };
  });
  return [...changes, ...removals, ...additions];
}

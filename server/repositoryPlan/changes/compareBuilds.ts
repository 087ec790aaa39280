/** Compares one unit's renderings in base and head. */
import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { printJson } from "../../../shared/fieldpath/json.ts";
import { isMap, stringAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import { randomInputName } from "../../../shared/ownership/model/renderFacts.ts";
import type { RenderedUnit } from "../../desiredState/catalog/public.ts";
import type { RenderedObject, Rendering } from "../../desiredState/render/public.ts";
import { type Revision, toMountPath } from "../../io/files/public.ts";
import { isRenderedFrom } from "./renderedFiles.ts";

/** Whether the two renderings would give different plans. */
export function haveOtherOutput(before: RenderedUnit, after: RenderedUnit, revision: Revision): boolean {
  if (describeOutcome(before, revision.folder) !== describeOutcome(after, revision.root)) return true;
  const objectsBefore = before.rendering.objects.map(getStableValue);
  const objectsAfter = after.rendering.objects.map(getStableValue);
  if (objectsBefore.length !== objectsAfter.length) return true;
  if (objectsBefore.every((value, index) => equalValues(value, objectsAfter[index] ?? null))) return false;
  const printSorted = (objects: readonly Value[]): string =>
    JSON.stringify(objects.map((value) => printJson(value)).sort());
  return printSorted(objectsBefore) !== printSorted(objectsAfter);
}

/**
 * Returns what to compare of an object. One with a random value differs at every render, so only its kind is compared,
 * and a change is detected from the unit's inputs instead.
 */
export function getStableValue({ value, unknownInputs = [] }: RenderedObject): Value {
  return unknownInputs.some(({ name }) => name === randomInputName) ? (stringAt(value, "kind") ?? "") : value;
}

/** Describes all of a rendering but its objects, without anything that depends on where the revision is. */
function describeOutcome({ release, rendering, referencedObjects }: RenderedUnit, root: string): string {
  const {
    refusal,
    leftOut = [],
    errors = [],
    crds,
    chart,
    hasKnownSource,
    oversizedRelease,
    hookOutlines = [],
  } = rendering;
  const problems = [refusal, ...leftOut, ...errors].filter((problem) => problem !== undefined);
  const messages = problems.map(({ message }) => message.replaceAll(root, ""));
  const missingObjects = [...(referencedObjects ?? [])]
    .flatMap(([key, object]) => (object === undefined ? key : []))
    .sort();
  const releaseFacts = [release?.name, release?.namespace, release?.upgradeFlags, oversizedRelease?.isCertain];
  return JSON.stringify([messages, missingObjects, crds, chart, hasKnownSource, releaseFacts, printJson(hookOutlines)]);
}

/** Whether the real tool may render something that this rendering does not show. */
export function isPartlyKnown({ refusal, leftOut = [], objects }: Rendering): boolean {
  return (
    refusal !== undefined || leftOut.length > 0 || objects.some(({ unknownInputs = [] }) => unknownInputs.length > 0)
  );
}

/** Pairs the objects that the unit's deployer looked up, such as its source or its variables, where they differ. */
export function listChangedReferences(before: RenderedUnit, after: RenderedUnit): readonly (readonly [Value, Value])[] {
  return [...(after.referencedObjects ?? [])].flatMap(([key, object = null]) => {
    const formerObject = before.referencedObjects?.get(key) ?? null;
    const isSame = ["spec", "data", "stringData"].every((field) =>
      equalValues(valueAt(object, field) ?? null, valueAt(formerObject, field) ?? null),
    );
    return isSame ? [] : [[formerObject, object] as const];
  });
}

/**
 * Lists the keys whose values differ between the two versions of each ConfigMap or Secret. Comparing renderings can
 * miss such a change, because `${KEY}` is left unsubstituted if the value is secret or uncertain.
 */
export function listChangedVariables(references: readonly (readonly [Value, Value])[]): readonly string[] {
  return references.flatMap(([formerObject, object]) =>
    ["data", "stringData"].flatMap((field) => {
      const before = valueAt(formerObject, field);
      const after = valueAt(object, field);
      const keys = [before, after].flatMap((data) => (isMap(data) ? [...data.keys()] : []));
      return keys.filter((key) => !equalValues(valueAt(before, key) ?? null, valueAt(after, key) ?? null));
    }),
  );
}

export function usesVariable(value: Value, names: readonly string[]): boolean {
  if (names.length === 0) return false;
  const nameSet = new Set(names);
  return listUsedVariables(value).some((name) => nameSet.has(name));
}

export function listUsedVariables(value: Value): readonly string[] {
  return [...printJson(value).matchAll(/\$\{#?(\w+)/g)].map(([, name = ""]) => name);
}

const directivePattern = /field-ownership-ignore:|field-manager:|apply-with:|apply-partial:/;

/**
 * Whether a comment changed in the unit's files, which no rendering shows. In a file that the unit shares with its
 * siblings or only takes values from, only directives such as `field-ownership-ignore:` count.
 */
export function haveOtherComments(before: RenderedUnit, after: RenderedUnit, revision: Revision): boolean {
  const { unit, rendering } = after;
  return [...rendering.files].some(([file, text]) => {
    const formerText = before.rendering.files.get(toMountPath(revision, file));
    if (formerText === undefined || formerText === text || !isRenderedFrom(after, file)) return false;
    const isShared =
      rendering.outside?.has(file) === true || (unit.declaration !== undefined && file === unit.declaredAt.file);
    const listComments = (content: string): string =>
      (content.match(/(?<!\S)#.*/g) ?? []).filter((comment) => !isShared || directivePattern.test(comment)).join("\n");
    return listComments(formerText) !== listComments(text);
  });
}

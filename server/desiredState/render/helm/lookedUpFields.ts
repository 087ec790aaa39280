/**
 * Finds the user's own values behind the `lookup` that Leave writes into a template. That `lookup` is a chart's ignore
 * rule, so the three-way diff needs both what the files say and what Helm sends.
 */

import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import { printJson } from "../../../../shared/fieldpath/json.ts";
import { toJsonPointer } from "../../../../shared/fieldpath/jsonPointer.ts";
import { isCollection, isList, isMap, stringAt, type Value } from "../../../../shared/fieldpath/value.ts";
import { type KeyPath, valueAtKeyPath, withValueAtKeyPath } from "../../../../shared/manifest/setValue.ts";
import type { FieldSelector } from "../../../../shared/ownership/model/fieldSelector.ts";
import { findSelectedKeys } from "../../../../shared/ownership/model/ignoredFields.ts";
import type { LookedUpField } from "../../../../shared/ownership/model/renderFacts.ts";
import type { OverriddenValue, RenderedObject } from "../model.ts";
import { ignoreRefusal } from "../refusals.ts";
import { isInChartFile } from "./chartFiles.ts";
import { type ReleaseManifest, renderManifest } from "./manifest.ts";
import type { HelmInputs, HelmResult, HelmRunChanges, TemplateEdits } from "./model.ts";
import type { ObjectWithUnknownInputs } from "./probe.ts";
import { listTemplateActions } from "./templateSyntax.ts";

/** The template code before the user's own line. Users' charts hold it, so it must not change. */
export const ownLineCondition = 'if kindIs "invalid" $liveValue';

const maxValuesPerObject = 100;

/** Renders the chart once more with the user's own lines, if it has such a `lookup`. */
export async function markOverriddenValues(
  manifest: ReleaseManifest,
  inputs: HelmInputs,
  runHelm: (inputs: HelmInputs, changes: HelmRunChanges) => Promise<HelmResult>,
): Promise<ReleaseManifest> {
  const { lookups } = inputs;
  if (lookups === undefined || lookups.edits.length === 0) return manifest;
  const edits = enableOwnLines(inputs);
  if (edits.length === 0) return manifest;
  const ownInputs = { ...inputs, lookups: { ...lookups, edits: [...lookups.edits, ...edits] } };
  const ownManifest = await ignoreRefusal(renderManifest(ownInputs, (changes) => runHelm(ownInputs, changes)));
  if (ownManifest?.objects.length !== manifest.objects.length) return manifest;
  const objects = manifest.objects.map((object, index) => {
    const overriddenValues = listOverriddenValues(object, ownManifest.objects[index] ?? object);
    return overriddenValues.length === 0 ? object : { ...object, overriddenValues };
  });
  return { ...manifest, objects };
}

function enableOwnLines({ templates }: HelmInputs): TemplateEdits {
  return [...templates].flatMap(([name, file]) =>
    (isInChartFile(file, ownLineCondition) ? listTemplateActions(file) : []).flatMap((action) => {
      const index = action.text.indexOf(ownLineCondition);
      const start = action.start + index;
      return index < 0 ? [] : { name, start, end: start + ownLineCondition.length, text: "if true" };
    }),
  );
}

function listOverriddenValues(sent: ObjectWithUnknownInputs, own: ObjectWithUnknownInputs): readonly OverriddenValue[] {
  // These values would bypass the masking of a Secret.
  if (stringAt(sent.value, "kind") === "Secret") return [];
  const unknownPointers = new Set(
    [sent, own].flatMap(({ unknownInputs = [] }) => unknownInputs.flatMap(({ fields }) => fields)),
  );
  const found: OverriddenValue[] = [];
  function visit(sentValue: Value, ownValue: Value, keys: KeyPath, selector: FieldSelector): void {
    // An empty value only holds the place.
    if (ownValue === null || ownValue === "" || equalValues(sentValue, ownValue)) return;
    if (found.length === maxValuesPerObject || unknownPointers.has(toJsonPointer(keys))) return;
    if (isMap(sentValue) && isMap(ownValue))
      for (const [key, child] of sentValue) visit(child, ownValue.get(key) ?? null, [...keys, key], [...selector, key]);
    else if (isList(sentValue) && isList(ownValue))
      for (const [index, item] of sentValue.entries())
        visit(item, ownValue[index] ?? null, [...keys, index], [...selector, ...selectItem(item, index)]);
    else if (!isCollection(sentValue) && !isCollection(ownValue)) found.push({ selector, sentValue, ownValue });
  }
  visit(sent.value, own.value, [], []);
  return found;
}

/** A name still finds the item after a post-renderer has put another before it. */
function selectItem(item: Value, index: number): FieldSelector {
  const name = stringAt(item, "name");
  if (name === undefined) return [String(index)];
  return [{ kind: "wildcard" }, { kind: "filter", where: ["name"], values: [name], isNegated: false }];
}

interface WrittenObject {
  readonly value: Value;
  readonly lookedUpFields: readonly LookedUpField[];
}

/** The object with the user's own values, and what Helm sends in their place. A field that was patched or masked stays. */
export function restoreOwnValues(object: RenderedObject): WrittenObject {
  let { value } = object;
  const lookedUpFields: LookedUpField[] = [];
  for (const { selector, sentValue, ownValue } of object.overriddenValues ?? []) {
    const keys = findSelectedKeys(value, selector);
    if (keys === undefined || !equalValues(valueAtKeyPath(value, keys) ?? null, sentValue)) continue;
    value = withValueAtKeyPath(value, keys, ownValue);
    lookedUpFields.push({ selector, sentJson: printJson(sentValue) });
  }
  return { value, lookedUpFields };
}

/**
 * Writes the edits that a deployer proposes for its own object, such as a post-renderer or an ignore rule, into the
 * user's files.
 */

import path from "node:path";
import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import { isList, listAt, stringAt, type Value } from "../../../../shared/fieldpath/value.ts";
import { splitDocuments } from "../../../../shared/manifest/documents.ts";
import {
  type KeyPath,
  parseYamlDocumentAt,
  setValueInYamlText,
  valueAtKeyPath,
} from "../../../../shared/manifest/setValue.ts";
import { hasPendingEdit } from "../../../checks/rules/public.ts";
import type { RenderedUnit } from "../../../desiredState/catalog/public.ts";
import { type FieldHandover, findDeployer, type ListAddition } from "../../../desiredState/deployers/public.ts";
import {
  type CandidateEdit,
  type CandidateTexts,
  describeRemoval,
  editFile,
  type RenderedField,
} from "../candidate.ts";
import { listJsonPatchOperations } from "./jsonPatch.ts";
import { toRemovalChanges } from "./overlayEdits.ts";
import { printPatch } from "./patchText.ts";
import { listPatchBodies } from "./postRendererEdits.ts";
import { toTargetObject } from "./targets.ts";
import { hasOwnTemplate } from "./templateLine.ts";

export function findFieldHandover(
  { unit, object, keys, snapshot, path: fieldPath }: RenderedField,
  removalPatch?: string,
): FieldHandover {
  const { deployer } = unit;
  const handover =
    deployer &&
    findDeployer({ controller: deployer })?.handOverField?.(deployer.value, {
      ...toTargetObject(unit, object, snapshot),
      keys,
      removalPatch,
    });
  const { ignore, ...removals } = handover ?? {};
  const canIgnore = !snapshot.policy?.lacksIgnoreRules && !hasPendingEdit(snapshot, fieldPath);
  return ignore === undefined || !canIgnore ? removals : { ...removals, ignore };
}

export function listDeployerPatches(field: RenderedField): readonly CandidateEdit[] {
  if (findFieldHandover(field).patch === undefined || hasOwnTemplate(field.unit, field.object)) return [];
  const fix = toRemovalChanges(field);
  // The overlay's own merge patch has been proposed before.
  const bodies = field.unit.release === undefined ? [listJsonPatchOperations(fix)] : listPatchBodies(fix);
  return bodies.flatMap((body) => {
    const { name = "", additions = [] } = findFieldHandover(field, `${printPatch(body)}\n`).patch ?? {};
    const patch = { object: fix.object, changes: fix.changes, operations: listAt(body) };
    return listControllerEdits(field, name, additions).map((edit) => ({ ...edit, patch }));
  });
}

export function listIgnoreRuleEdits(field: RenderedField): readonly CandidateEdit[] {
  const { ignore } = findFieldHandover(field);
  const holdsPosition =
    field.snapshot.policy?.ignore?.liveValuePatchType === "json-patch" &&
    field.keys.some((key) => typeof key === "number");
  const ruleName = holdsPosition ? "an ignore rule for its position in the list" : "an ignore rule";
  return ignore ? listControllerEdits(field, ruleName, ignore).map((edit) => ({ ...edit, keepsField: true })) : [];
}

/**
 * Lists the edits that add these list items to the deployer's object. There is one alternative for each file that
 * declares or patches that object.
 */
function listControllerEdits(
  field: RenderedField,
  name: string,
  additions: readonly ListAddition[],
): readonly CandidateEdit[] {
  const candidate = { instruction: "", texts: new Map() };
  return addToController(field.unit, candidate, name, additions);
}

/** Extends an edit by additions to the deployer's object that it does not have yet. */
export function addToController(
  unit: RenderedUnit,
  candidate: CandidateEdit,
  name: string,
  wantedAdditions: readonly ListAddition[],
): readonly CandidateEdit[] {
  const controller = unit.deployer?.value;
  const additions = wantedAdditions.filter(
    (addition) => !readList(controller, addition).some((item) => equalValues(item, addition.item)),
  );
  if (controller === undefined || additions.length === 0) return [candidate];
  return listControllerFiles(unit, candidate.texts).flatMap((file) => {
    const texts = editFile(unit, candidate.texts, file, (text) => writeAdditions(text, unit, additions));
    if (texts === undefined) return [];
    const step = `add ${name} in ${path.basename(file)}`;
    const { instruction, removalPlace } = candidate;
    const words =
      removalPlace === undefined
        ? { instruction: instruction === "" ? step : `${instruction}, and ${step}` }
        : describeRemoval(`${removalPlace}, and ${step}`);
    return { ...candidate, texts, ...words, additions: [...(candidate.additions ?? []), ...additions] };
  });
}

/** Lists the edits that set a value in the deployer's object, one for each file that declares or patches it. */
export function setInController(
  unit: RenderedUnit,
  { keys, value }: { readonly keys: KeyPath; readonly value: Value },
): readonly CandidateTexts[] {
  return listControllerFiles(unit, new Map()).flatMap(
    (file) =>
      editFile(unit, new Map(), file, (text) => {
        const written = findWrittenController(text, unit);
        return written && setValueInYamlText(text, written.start, [...written.keys, ...keys], value);
      }) ?? [],
  );
}

/**
 * Lists the files that may declare or patch the deployer's object. The files of the objects that the unit applies are
 * left out unless they mention it, since a root unit has hundreds that each declare another object of its kind.
 */
function listControllerFiles(
  { unit, deployer, rendering }: RenderedUnit,
  editedTexts: CandidateTexts,
): readonly string[] {
  const name = stringAt(unit.deployer?.generatedBy ?? deployer?.value, "metadata", "name") ?? "";
  const appliedFiles = new Set(rendering.objects.map(({ sources }) => sources.get("")?.file));
  const inputFiles = [...rendering.files].flatMap(([file, text]) =>
    appliedFiles.has(file) && !text.includes(name) ? [] : file,
  );
  return [...new Set([...editedTexts.keys(), unit.declaredAt.file, ...inputFiles])];
}

/**
 * Finds the deployer's object in a file. A generated object is written as its generator's template, which is at `keys`.
 */
function findWrittenController(
  fileText: string,
  { unit, deployer }: RenderedUnit,
): { start: number; keys: KeyPath; value: Value | undefined } | undefined {
  const generator = unit.deployer?.generatedBy;
  const declaration = generator ?? deployer?.value;
  const kind = stringAt(declaration, "kind") ?? "";
  const documents = (fileText.includes(kind) ? splitDocuments(fileText) : []).flatMap(({ start, text }) => {
    const value = text.includes(kind) ? parseYamlDocumentAt(text, 0)?.value : undefined;
    return stringAt(value, "kind") === kind ? [{ start, value }] : [];
  });
  const matches = (value: Value | undefined, key: string): boolean =>
    [undefined, stringAt(declaration, "metadata", key)].includes(stringAt(value, "metadata", key));
  const sameName = documents.filter(({ value }) => matches(value, "name"));
  // An overlay may have changed the name or the namespace.
  const document =
    sameName.find(({ value }) => matches(value, "namespace")) ??
    sameName[0] ??
    (documents.length === 1 ? documents[0] : undefined);
  const keys = generator === undefined ? [] : ["spec", "template"];
  return document && { start: document.start, keys, value: valueAtKeyPath(document.value, keys) };
}

function writeAdditions(fileText: string, unit: RenderedUnit, additions: readonly ListAddition[]): string | undefined {
  const written = findWrittenController(fileText, unit);
  if (written === undefined) return undefined;
  let text: string | undefined = fileText;
  for (const addition of additions) {
    const { keys, item } = addition;
    const { length } = readList(written.value, addition);
    // A list in a patch replaces the list of the base, so a new one repeats the items of the base.
    const keysToSet = length > 0 ? [...keys, length] : keys;
    const value = length > 0 ? item : [...readList(unit.deployer?.value, addition), item];
    text = text && setValueInYamlText(text, written.start, [...written.keys, ...keysToSet], value);
  }
  return text;
}

/** Whether the deployer's object, as its parent builds it, has gained exactly these items. */
export function hasAdditions(before: RenderedUnit, after: RenderedUnit, additions: readonly ListAddition[]): boolean {
  return additions.every((addition) =>
    equalValues(readList(after.deployer?.value, addition), [
      ...readList(before.deployer?.value, addition),
      addition.item,
    ]),
  );
}

function readList(object: Value | undefined, { keys }: ListAddition): readonly Value[] {
  const list = valueAtKeyPath(object, keys);
  return isList(list) ? list : [];
}

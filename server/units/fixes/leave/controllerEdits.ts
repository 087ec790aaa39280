/** Writes the edits that a deployer proposes for its own object, such as a post-renderer or an ignore rule, into the user's files. */
import path from "node:path";
import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import { isList, stringAt, type Value } from "../../../../shared/fieldpath/value.ts";
import { splitDocuments } from "../../../../shared/manifest/documents.ts";
import { parseYamlDocumentAt, setValueInYamlText, valueAtKeyPath } from "../../../../shared/manifest/setValue.ts";
import type { RenderedUnit } from "../../../catalog/renderings.ts";
import type { FieldHandover, ListAddition } from "../../../deployers/fieldHandover.ts";
import { findDeployer } from "../../../deployers/registry.ts";
import { type CandidateEdit, editFile, listLeaveTitles, type RenderedField } from "./candidate.ts";

export function findFieldHandover({ unit: { deployer }, object, keys }: RenderedField): FieldHandover {
  return (deployer && findDeployer({ controller: deployer })?.handOverField?.(deployer.value, { object: object.value, keys })) ?? {};
}

/** Lists the edits that make the additions, one for each file that declares or patches the deployer's object. */
export function listControllerEdits(field: RenderedField, name: string, additions: readonly ListAddition[]): readonly CandidateEdit[] {
  const candidate = { titles: listLeaveTitles(field, `add ${name}`), instruction: "", texts: new Map() };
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
  const additions = wantedAdditions.filter((addition) => !readList(controller, addition).some((item) => equalValues(item, addition.item)));
  if (controller === undefined || additions.length === 0) return [candidate];
  const files = new Set([...candidate.texts.keys(), unit.unit.declaredAt.file, ...unit.rendering.files.keys()]);
  return [...files].flatMap((file) => {
    const texts = editFile(unit, candidate.texts, file, (text) => writeAdditions(text, controller, additions));
    const instruction = [candidate.instruction || [], `add ${name} in ${path.basename(file)}`].flat().join(", and ");
    return texts === undefined ? [] : [{ ...candidate, texts, instruction, additions: [...(candidate.additions ?? []), ...additions] }];
  });
}

function writeAdditions(fileText: string, controller: Value, additions: readonly ListAddition[]): string | undefined {
  const kind = stringAt(controller, "kind") ?? "";
  const documents = (fileText.includes(kind) ? splitDocuments(fileText) : []).flatMap(({ start, text }) => {
    const value = text.includes(kind) ? parseYamlDocumentAt(text, 0)?.value : undefined;
    return stringAt(value, "kind") === kind ? [{ start, value }] : [];
  });
  const matches = (value: Value | undefined, key: string): boolean =>
    [undefined, stringAt(controller, "metadata", key)].includes(stringAt(value, "metadata", key));
  const sameName = documents.filter(({ value }) => matches(value, "name"));
  // An overlay may have changed the name or the namespace.
  const document =
    sameName.find(({ value }) => matches(value, "namespace")) ?? sameName[0] ?? (documents.length === 1 ? documents[0] : undefined);
  if (document === undefined) return undefined;
  let text: string | undefined = fileText;
  for (const addition of additions) {
    const { keys, item } = addition;
    const { length } = readList(document.value, addition);
    // A list in a patch replaces the list of the base, so a new one repeats the items of the base.
    const [keysToSet, value] = length > 0 ? [[...keys, length], item] : [keys, [...readList(controller, addition), item]];
    text = text && setValueInYamlText(text, document.start, keysToSet, value);
  }
  return text;
}

/** Whether the deployer's object, as its parent builds it, has gained exactly these items. */
export function hasAdditions(before: RenderedUnit, after: RenderedUnit, additions: readonly ListAddition[]): boolean {
  return additions.every((addition) =>
    equalValues(readList(after.deployer?.value, addition), [...readList(before.deployer?.value, addition), addition.item]),
  );
}

function readList(object: Value | undefined, { keys }: ListAddition): readonly Value[] {
  const list = valueAtKeyPath(object, keys);
  return isList(list) ? list : [];
}

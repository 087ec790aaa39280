/** The edits that keep the data which a finding would lose. */

import { stringAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import { endOfLine, startOfLine } from "../../../shared/manifest/lineIndex.ts";
import { setValueInYamlText } from "../../../shared/manifest/setValue.ts";
import type { Protection } from "../../../shared/ownership/model/applyPolicy.ts";
import type { ObjectName } from "../../../shared/ownership/model/finding.ts";
import { listEditedTexts, withFileText } from "../../applyPlan/edits/public.ts";
import type { FixStep, KeepFix } from "../../applyPlan/types/public.ts";
import type { SourceLocation } from "../../desiredState/deployers/public.ts";
import { type LocatedValue, locateValue } from "../../desiredState/render/public.ts";
import { parseDocuments } from "./edits.ts";

/**
 * `text` is the present text of `file`, which defined the object before the change; undefined if it has been deleted.
 */
export function createProtectionStep(
  { fields }: Protection,
  object: ObjectName,
  file: string,
  text: string | undefined,
): FixStep {
  return (changes) => {
    let newText = listEditedTexts(changes).get(file) ?? text;
    const manifest = newText === undefined ? undefined : findManifest(file, newText, object);
    if (manifest === undefined) return undefined;
    for (const field of fields) {
      const value = "value" in field ? field.value : addOptions(stringAt(manifest.value, ...field.keys), field.options);
      newText = newText && setValueInYamlText(newText, locateValue(manifest).value.start, field.keys, value);
    }
    const edited = newText === undefined ? undefined : findManifest(file, newText, object);
    // Check that the object got the fields: for an item of a `kind: List`, they would be set on the List instead.
    const isProtected = fields.every(({ keys }) => valueAt(edited?.value, ...keys) !== undefined);
    return newText !== undefined && isProtected
      ? withFileText(changes, { path: file, text: text ?? "" }, newText)
      : undefined;
  };
}

/**
 * Finds an object's document, although an overlay may have changed its namespace or added a prefix or suffix to its
 * name. Undefined for a document that SOPS has encrypted, since an edit would break its checksum.
 */
function findManifest(file: string, text: string, { kind, namespace, name }: ObjectName): LocatedValue | undefined {
  const readMetadata = ({ value }: LocatedValue, key: string): string | undefined => stringAt(value, "metadata", key);
  const documents = parseDocuments(file, text)?.filter(({ value }) => stringAt(value, "kind") === kind) ?? [];
  const namesakes = documents.filter((document) => readMetadata(document, "name") === name);
  const matches = [
    namesakes.filter((document) => readMetadata(document, "namespace") === namespace),
    namesakes,
    documents.filter((document) => name.includes(readMetadata(document, "name") ?? "\n")),
    documents,
  ].find(({ length }) => length > 0);
  return matches?.length === 1 && valueAt(matches[0]?.value, "sops") === undefined ? matches[0] : undefined;
}

/** Adds options to a comma-separated list. Each replaces one with the same name: Prune=false replaces Prune=true. */
function addOptions(present: string | undefined, options: readonly string[]): Value {
  const getName = (option: string): string | undefined => option.split("=")[0];
  const presentOptions = (present ?? "").split(",").flatMap((option) => option.trim() || []);
  return [...presentOptions.filter((option) => !options.map(getName).includes(getName(option))), ...options].join(",");
}

/**
 * Sets `whenScaled` to Retain. The StatefulSet controller sees the policy and the lower replica count at the same time,
 * so both can be in one apply.
 */
export function retainScaledClaims({ file, range }: SourceLocation, text: string): KeepFix | undefined {
  const line = { start: startOfLine(text, range.start), end: endOfLine(text, range.start) };
  const written = text.slice(line.start, line.end);
  const retaining = written.replace(/(whenScaled: ["']?)Delete\b/, "$1Retain");
  if (retaining === written) return undefined;
  const edited = { path: file, text, edits: [{ range: line, newText: retaining }] };
  const step: FixStep = (changes) => (changes.some(({ path }) => path === file) ? undefined : [...changes, edited]);
  return { title: "Keep the PVCs: set whenScaled to Retain", needsUndo: false, steps: [step] };
}

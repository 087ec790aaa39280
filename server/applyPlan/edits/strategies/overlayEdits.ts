/**
 * Proposes edits that remove a field from a kustomization's output, or from a manifest that a deployer applies as it is
 * written.
 */

import path from "node:path";
import { toJsonPointer } from "../../../../shared/fieldpath/jsonPointer.ts";
import { findKeyPathAtOffset, removeValueFromYamlText, toKeyPath } from "../../../../shared/manifest/keyPaths.ts";
import { parseYamlDocumentAt } from "../../../../shared/manifest/setValue.ts";
import { withoutFields } from "../../../../shared/ownership/prediction/predict.ts";
import {
  type CandidateEdit,
  type CandidateTexts,
  describeRemoval,
  editFile,
  type RenderedField,
  toGuess,
  type WrittenPatch,
} from "../candidate.ts";
import type { OverlayChanges } from "../renderedFix.ts";
import { writeOverlayJsonPatch, writeOverlayPatch } from "./overlayPatch.ts";

export function listOverlayEdits(field: RenderedField): readonly CandidateEdit[] {
  if (field.unit.release !== undefined) return [];
  const toCandidates = (texts: CandidateTexts | undefined, patch?: WrittenPatch): readonly CandidateEdit[] => {
    if (texts === undefined) return [];
    const fileNames = [...texts.keys()]
      .map((file) => path.basename(file))
      .sort()
      .join(" and ");
    return [{ ...describeRemoval(`${patch ? "with a patch in" : "from"} ${fileNames}`), texts, patch }];
  };
  const fix = toRemovalChanges(field);
  const { files } = field.unit.rendering;
  const patches = [writeOverlayPatch(fix, files, false), writeOverlayJsonPatch(fix, files)];
  const edits = [
    { texts: removeFromManifest(field), patch: undefined },
    ...patches.flatMap((one) => one ?? []).map(toGuess),
  ];
  return [
    // If the manifest was not edited because it lacks the field, removing the transformer entry alone may be enough.
    ...edits.flatMap(({ texts, patch }) => toCandidates(removeTransformerEntry(field, texts ?? new Map()), patch)),
    ...edits.flatMap(({ texts, patch }) => toCandidates(texts, patch)),
  ];
}

/**
 * Removes the `replicas` entry or the JSON patch operation that sets the field. kustomize may run that entry after a
 * newly added patch, which would undo the patch.
 */
function removeTransformerEntry(
  { unit, source, object }: RenderedField,
  texts: CandidateTexts,
): CandidateTexts | undefined {
  if (source === undefined || source.isDeclaration || source.isMerged || source.file === object.sources.get("")?.file)
    return undefined;
  const yamlDocument = parseYamlDocumentAt(unit.rendering.files.get(source.file) ?? "", source.value.start);
  if (yamlDocument?.root === undefined) return undefined;
  const keys = findKeyPathAtOffset(yamlDocument.root, source.value.start - yamlDocument.start);
  if (typeof keys.at(-2) !== "number" || (keys.at(-1) !== "count" && keys.at(-1) !== "value")) return undefined;
  return editFile(unit, texts, source.file, (text) =>
    removeValueFromYamlText(text, yamlDocument.start, keys.slice(0, -1)),
  );
}

function removeFromManifest({ unit, object, snapshot, path: fieldPath }: RenderedField): CandidateTexts | undefined {
  const origin = object.sources.get("");
  if (origin === undefined || origin.isDeclaration || object.chartEntry !== undefined) return undefined;
  const { start } = origin.value;
  return editFile(unit, new Map(), origin.file, (text) => {
    const keys = toKeyPath(parseYamlDocumentAt(text, start)?.value, fieldPath, snapshot.kind.type);
    return keys && removeValueFromYamlText(text, start, keys);
  });
}

export function toRemovalChanges({ unit, object, snapshot, keys, path: fieldPath }: RenderedField): OverlayChanges {
  const changes = [{ keys, jsonPointer: toJsonPointer(keys), value: undefined, isAdditionOrCollection: false }];
  const fixedObject = withoutFields(object.value, [fieldPath], snapshot.kind.type);
  return { build: unit, object, snapshot, fixedObject, changes };
}

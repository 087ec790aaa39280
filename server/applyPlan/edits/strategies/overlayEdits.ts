/**
 * Proposes edits that remove a field from a kustomization's output, or from a manifest that a deployer applies as it is
 * written.
 */
import path from "node:path";
import { toJsonPointer } from "../../../../shared/fieldpath/jsonPointer.ts";
import { listAt } from "../../../../shared/fieldpath/value.ts";
import { findKeyPathAtOffset, removeValueFromYamlText, toKeyPath } from "../../../../shared/manifest/keyPaths.ts";
import { parseYamlDocumentAt, setValueInYamlText } from "../../../../shared/manifest/setValue.ts";
import { withoutFields } from "../../../../shared/ownership/prediction/predict.ts";
import { createRemovalPatch } from "../../../desiredState/deployers/public.ts";
import {
  type CandidateEdit,
  type CandidateTexts,
  describeRemoval,
  editFile,
  type RenderedField,
} from "../candidate.ts";
import type { OverlayChanges } from "./overlayPatch.ts";
import { writeOverlayPatch } from "./overlayPatch.ts";
import { findOverlayDocument, toPatchTarget } from "./targets.ts";

export function listOverlayEdits(field: RenderedField): readonly CandidateEdit[] {
  if (field.unit.release !== undefined) return [];
  const toCandidates = (texts: CandidateTexts | undefined, isPatch: boolean): readonly CandidateEdit[] => {
    if (texts === undefined) return [];
    const fileNames = [...texts.keys()]
      .map((file) => path.basename(file))
      .sort()
      .join(" and ");
    return [{ ...describeRemoval(`${isPatch ? "with a patch in" : "from"} ${fileNames}`), texts }];
  };
  const edits = [
    { texts: removeFromManifest(field), isPatch: false },
    { texts: addMergePatch(field), isPatch: true },
    { texts: addJsonPatch(field), isPatch: true },
  ];
  return [
    ...edits.flatMap(({ texts, isPatch }) =>
      // If the manifest was not edited because it lacks the field, removing the transformer entry alone may be enough.
      // A patch that could not be written gives no candidate.
      texts === undefined && isPatch ? [] : toCandidates(removeTransformerEntry(field, texts ?? new Map()), isPatch),
    ),
    ...edits.flatMap(({ texts, isPatch }) => toCandidates(texts, isPatch)),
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

function addMergePatch(field: RenderedField): CandidateTexts | undefined {
  const patched = writeOverlayPatch(toRemovalChanges(field), field.unit.rendering.files);
  return patched && editFile(field.unit, new Map(), patched.file, () => patched.text);
}

export function toRemovalChanges({ unit, object, snapshot, keys, path: fieldPath }: RenderedField): OverlayChanges {
  const changes = [{ keys, jsonPointer: toJsonPointer(keys), value: undefined, isAdditionOrCollection: false }];
  const fixedObject = withoutFields(object.value, [fieldPath], snapshot.kind.type);
  return { build: unit, object, snapshot, fixedObject, changes };
}

/**
 * Adds a JSON patch that removes the field. The patch selects the object by its rendered name, so it also works if the
 * name in the source is unknown, as for objects from `helmCharts`.
 */
function addJsonPatch({ unit, object, snapshot, keys }: RenderedField): CandidateTexts | undefined {
  const overlay = findOverlayDocument(unit, object, unit.rendering.files);
  if (overlay === undefined) return undefined;
  const patch = createRemovalPatch(object.value, keys, toPatchTarget(unit, object, snapshot, overlay.value));
  return editFile(unit, new Map(), overlay.file, (text) =>
    setValueInYamlText(text, overlay.offset, ["patches", listAt(overlay.value, "patches").length], patch),
  );
}

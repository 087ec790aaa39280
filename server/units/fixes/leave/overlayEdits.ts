/** Proposes edits that remove a field from a kustomization's output, or from a manifest that a deployer applies as it is written. */
import path from "node:path";
import { listAt, stringAt } from "../../../../shared/fieldpath/value.ts";
import { findKeyPathAtOffset, removeValueFromYamlText, toKeyPath } from "../../../../shared/manifest/keyPaths.ts";
import { parseYamlDocumentAt, setValueInYamlText } from "../../../../shared/manifest/setValue.ts";
import { withoutFields } from "../../../../shared/ownership/predict.ts";
import { createRemovalPatch, toJsonPointer, toPatchTarget } from "../../../deployers/fieldHandover.ts";
import { findOverlayDocument, formatShortOverlayName, writeOverlayPatch } from "../overlayPatch.ts";
import { type CandidateEdit, editFile, type RenderedField, type TextsByPath } from "./candidate.ts";

export function listOverlayEdits(field: RenderedField): readonly CandidateEdit[] {
  const { unit, name } = field;
  const withoutEntry = removeTransformerEntry(field);
  const toCandidates = (texts: TextsByPath | undefined, isPatch: boolean): readonly CandidateEdit[] => {
    if (texts === undefined) return [];
    const fileNames = [...texts.keys()].map((file) => path.basename(file)).join(" and ");
    const titles = isPatch ? [`Remove ${name} in ${formatShortOverlayName(unit)} only`] : [`Remove ${name} from ${fileNames}`];
    const instruction = isPatch ? `patch it out in ${fileNames}` : `remove it from ${fileNames}`;
    return [{ titles: [...titles, `Remove ${name}`], instruction, texts }];
  };
  return [...(withoutEntry === undefined ? [] : [withoutEntry]), new Map<string, string>()].flatMap((texts) => [
    ...toCandidates(removeFromManifest(field, texts) ?? (texts.size > 0 ? texts : undefined), false),
    ...toCandidates(addMergePatch(field, texts), true),
    ...toCandidates(addJsonPatch(field, texts), true),
  ]);
}

/** Removes the entry of `replicas` or the JSON patch operation that sets the field. It may run after a new patch, and undo it. */
function removeTransformerEntry({ unit, source, object }: RenderedField): TextsByPath | undefined {
  if (source === undefined || source.isDeclaration || source.isMerged || source.file === object.sources.get("")?.file) return undefined;
  const { start } = source.value;
  return editFile(unit, new Map(), source.file, (text) => {
    const yamlDocument = parseYamlDocumentAt(text, start);
    const keys = yamlDocument?.root === undefined ? [] : findKeyPathAtOffset(yamlDocument.root, start - yamlDocument.start);
    const isEntry = typeof keys.at(-2) === "number" && (keys.at(-1) === "count" || keys.at(-1) === "value");
    return isEntry ? removeValueFromYamlText(text, start, keys.slice(0, -1)) : undefined;
  });
}

function removeFromManifest({ unit, object, snapshot, path: fieldPath }: RenderedField, texts: TextsByPath): TextsByPath | undefined {
  const origin = object.sources.get("");
  if (origin === undefined || origin.isDeclaration || object.chartEntry !== undefined) return undefined;
  const { start } = origin.value;
  return editFile(unit, texts, origin.file, (text) => {
    const keys = toKeyPath(parseYamlDocumentAt(text, start)?.value, fieldPath, snapshot.kind.type);
    return keys && removeValueFromYamlText(text, start, keys);
  });
}

function addMergePatch({ unit, object, snapshot, keys, path: fieldPath }: RenderedField, texts: TextsByPath): TextsByPath | undefined {
  const changes = [{ keys, jsonPointer: toJsonPointer(keys), value: undefined, isAdditionOrCollection: false }];
  const fixedObject = withoutFields(object.value, [fieldPath], snapshot.kind.type);
  const patched = writeOverlayPatch({ build: unit, object, snapshot, fixedObject, changes }, new Map([...unit.rendering.files, ...texts]));
  return patched && editFile(unit, texts, patched.file, () => patched.text);
}

/** Selects the object by its rendered name, for objects whose written name is unknown, such as those of `helmCharts`. */
function addJsonPatch({ unit, object, keys }: RenderedField, texts: TextsByPath): TextsByPath | undefined {
  const overlay = findOverlayDocument(unit, new Map([...unit.rendering.files, ...texts]));
  if (overlay === undefined) return undefined;
  // Patches run before the overlay's own prefix and suffix are added.
  const [prefix = "", suffix = ""] = ["namePrefix", "nameSuffix"].map((key) => stringAt(overlay.value, key));
  const { kind, name } = toPatchTarget(object.value);
  const isRenamed = name.startsWith(prefix) && name.endsWith(suffix);
  const target = { kind, name: isRenamed ? name.slice(prefix.length, name.length - suffix.length) : name };
  const patch = createRemovalPatch({ object: object.value, keys }, target);
  return editFile(unit, texts, overlay.file, (text) =>
    setValueInYamlText(text, overlay.offset, ["patches", listAt(overlay.value, "patches").length], patch),
  );
}

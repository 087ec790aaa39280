/** Says how a patch or an ignore rule selects one object of a unit, and which kustomization takes the patch. */

import path from "node:path";
import { isMap, stringAt, type Value, valueAt } from "../../../../shared/fieldpath/value.ts";
import { splitDocuments } from "../../../../shared/manifest/documents.ts";
import { isGeneratedFile } from "../../../../shared/manifest/generatedFiles.ts";
import { kustomizationNames } from "../../../../shared/manifest/kustomizationNames.ts";
import { parseYamlDocumentAt } from "../../../../shared/manifest/setValue.ts";
import { getUpToDateLiveObject, type Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import type { RenderedUnit } from "../../../desiredState/catalog/public.ts";
import {
  type ObjectSelector,
  readIdentity,
  type TargetObject,
  toObjectSelector,
} from "../../../desiredState/deployers/public.ts";
import type { RenderedObject } from "../../../desiredState/render/public.ts";
import { isWithin } from "../../../io/files/public.ts";
import type { CandidateTexts } from "../candidate.ts";
import type { YamlLocation } from "./valuesLocation.ts";

export interface LocatedYamlValue extends YamlLocation {
  readonly value: Value;
}

/** Describes an object for the edits of its deployer's object. */
export function toTargetObject(unit: RenderedUnit, object: RenderedObject, snapshot: Snapshot): TargetObject {
  const namespace =
    stringAt(getUpToDateLiveObject(snapshot.live), "metadata", "namespace") ??
    stringAt(object.value, "metadata", "namespace") ??
    stringAt(unit.deployer?.value, "spec", "destination", "namespace");
  const [ownKustomization] = listKustomizations([path.dirname(unit.path)], unit.rendering.files);
  return {
    object: object.value,
    identity: { ...readIdentity(object.value), namespace: snapshot.kind.namespaced ? namespace : undefined },
    patchTarget: toPatchTarget(unit, object, snapshot, ownKustomization?.value),
    unitObjects: unit.rendering.objects.map(({ value }) => value),
  };
}

/**
 * Returns the target by which a patch in `overlay` selects a rendered object. Kustomize runs patches before it sets the
 * overlay's `namespace`, `namePrefix` and `nameSuffix`, so the target must not depend on these.
 */
export function toPatchTarget(
  unit: RenderedUnit,
  object: RenderedObject,
  { kind }: Snapshot,
  overlay: Value | undefined,
  writtenName?: string,
): ObjectSelector {
  const identity = readIdentity(object.value);
  const prefix = stringAt(overlay, "namePrefix") ?? "";
  const suffix = stringAt(overlay, "nameSuffix") ?? "";
  const isRenamed = identity.name.startsWith(prefix) && identity.name.endsWith(suffix);
  const name = isRenamed ? identity.name.slice(prefix.length, identity.name.length - suffix.length) : identity.name;
  // For kustomize, an object without a namespace is in `default`.
  const namespace = hasNamesake(unit, object)
    ? (identity.namespace ?? "default")
    : kind.namespaced && !mayChangeNamespaceLater(unit, object, overlay)
      ? identity.namespace
      : undefined;
  return toObjectSelector(
    { ...identity, name: writtenName ?? name, namespace },
    unit.rendering.objects.map(({ value }) => value),
  );
}

/** Whether the unit has an object of the same group, kind and name in another namespace. */
export function hasNamesake({ rendering }: RenderedUnit, object: RenderedObject): boolean {
  const { group, kind, name, namespace } = readIdentity(object.value);
  return rendering.objects
    .map(({ value }) => readIdentity(value))
    .some(
      (other) => other.group === group && other.kind === kind && other.name === name && other.namespace !== namespace,
    );
}

/** Whether a step after the patches, such as a transformer or a variable of Flux, may set the rendered namespace. */
function mayChangeNamespaceLater(
  { release, deployer, rendering }: RenderedUnit,
  object: RenderedObject,
  overlay: Value | undefined,
): boolean {
  if (release !== undefined) return false;
  if (["namespace", "transformers", "replacements"].some((key) => valueAt(overlay, key) !== undefined)) return true;
  const source = object.sources.get("/metadata/namespace");
  if (source === undefined || source.writtenBy !== undefined || source.file === deployer?.file) return true;
  const writtenText = rendering.files.get(source.file)?.slice(source.value.start, source.value.end) ?? "";
  return writtenText.includes("$") || rendering.outside?.has(source.file) === true;
}

/**
 * Finds the kustomization that takes a patch for the object: the unit's own. If the unit has none, or a generated one,
 * it is the outermost one between the unit's folder and the object's file, such as `flux-system` after a bootstrap.
 */
export function findOverlayDocument(
  unit: RenderedUnit,
  object: RenderedObject,
  texts: CandidateTexts,
): LocatedYamlValue | undefined {
  const unitFolder = path.dirname(unit.path);
  const innerFolders: string[] = [];
  let folder = path.dirname(object.sources.get("")?.file ?? unit.path);
  for (; folder !== unitFolder && isWithin(folder, unitFolder); folder = path.dirname(folder))
    innerFolders.unshift(folder);
  return listKustomizations([unitFolder, ...innerFolders], texts).find(({ file }) => !isGeneratedFile(texts.get(file)));
}

function listKustomizations(folders: readonly string[], texts: CandidateTexts): readonly LocatedYamlValue[] {
  return folders.flatMap((folder) => {
    const file = kustomizationNames.map((name) => path.join(folder, name)).find((name) => texts.has(name));
    return (file && readYamlDocuments(file, texts).find(({ value }) => isMap(value))) || [];
  });
}

export function readYamlDocuments(file: string, texts: CandidateTexts): readonly LocatedYamlValue[] {
  return splitDocuments(texts.get(file) ?? "").map(({ start, text }) => ({
    file,
    offset: start,
    keys: [],
    value: parseYamlDocumentAt(text, 0)?.value ?? null,
  }));
}

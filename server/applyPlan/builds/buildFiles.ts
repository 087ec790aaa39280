/** The hidden open files that hold rendered text, so that the rules see what is really applied. */

import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { printJson } from "../../../shared/fieldpath/json.ts";
import { toJsonPointer } from "../../../shared/fieldpath/jsonPointer.ts";
import { isMap, stringAt, type Value, type ValueMap } from "../../../shared/fieldpath/value.ts";
import { readObjectKey } from "../../../shared/manifest/objectKey.ts";
import { parseDirectiveComments } from "../../../shared/manifest/parseDocument.ts";
import type { RenderFacts } from "../../../shared/ownership/model/renderFacts.ts";
import { getOrCompute, memoize } from "../../../shared/util/collections.ts";
import type { RenderedUnit } from "../../desiredState/catalog/public.ts";
import { getObjectId, hasUntestedPosition } from "../../desiredState/deployers/public.ts";
import {
  installsCrds,
  type RenderedObject,
  type Rendering,
  restoreOwnValues,
} from "../../desiredState/render/public.ts";
import { type IncrementalGraph, isSameJson } from "../../io/caching/graph.ts";
import type { DeployerObject } from "../../io/files/public.ts";
import { sha256 } from "../../io/remoteSources/public.ts";
import type { OpenFile } from "../openFiles/openFile.ts";
import type { FileApplyContext, OpenFiles } from "../openFiles/openFiles.ts";

export const buildUriPrefix = "built:";
export const partialBuildUriPrefix: string = `${buildUriPrefix}part:`;

export const isBuildFile = ({ uri }: OpenFile): boolean => uri.startsWith(buildUriPrefix);

export interface BuildFiles {
  /** Opens the file for a rendering, or replaces its text. */
  open(uri: string, renderedUnit: RenderedUnit): OpenFile;
  remove(file: OpenFile): void;
}

export function createBuildFiles(
  graph: IncrementalGraph,
  openFiles: OpenFiles,
  onBuildUpdated: (file: OpenFile) => void,
): BuildFiles {
  /** The deployer, unit, namespace and rules with which each build is applied. */
  const applyContextByUri = graph.createInputTable<FileApplyContext>(
    (before, after) =>
      before.namespace === after.namespace &&
      before.rendered === after.rendered &&
      before.helmMajor === after.helmMajor &&
      isSameJson([before.renderFacts, before.rules], [after.renderFacts, after.rules]) &&
      before.unit?.id === after.unit?.id &&
      isSameJson(getChartIdentity(before), getChartIdentity(after)) &&
      isSameDeployer(before.deployer, after.deployer),
  );

  function open(uri: string, { path, deployer, release, rendering, unit }: RenderedUnit): OpenFile {
    const text = serializeRendering(rendering);
    const existingFile = openFiles.get(uri);
    const renderMode = deployer === undefined || rendering.mayBeIncomplete ? "alone" : "as deployed";
    applyContextByUri.set(uri, {
      deployer,
      unit,
      namespace: unit.declaration !== undefined || release?.isOnlyInCluster ? release?.namespace : undefined,
      rules: release?.rules,
      renderFacts: collectRenderFacts(rendering, release),
      helmMajor: rendering.helmMajor,
      rendered: renderMode,
    });
    const file =
      existingFile ??
      openFiles.add({ uri, path, text, version: 1 }, { kind: "manifest" }, () => applyContextByUri.get(uri));
    if (existingFile?.text === text) return file;
    showRendering(file, rendering, text);
    onBuildUpdated(file);
    return file;
  }

  return {
    open,
    remove({ uri }) {
      openFiles.remove(uri);
      applyContextByUri.delete(uri);
    },
  };
}

/** Gives a build's file the text of a rendering, and the values that it was printed from, which spares parsing it. */
export function showRendering(
  file: OpenFile,
  rendering: Rendering,
  text: string = serializeRendering(rendering),
): void {
  if (file.text !== text) file.updateText(text, file.version + 1);
  if (file.parts.length !== rendering.objects.length) return;
  const values = rendering.objects.map((object) => restoreOwnValues(object).value);
  for (const [index, yamlDocument] of file.parts.entries()) yamlDocument.printedValue = values[index];
}

function isSameDeployer(before: DeployerObject | undefined, after: DeployerObject | undefined): boolean {
  if (before === undefined || after === undefined) return before === after;
  return (
    isSameJson(
      [before.file, before.ignoreLines, before.replaceLine],
      [after.file, after.ignoreLines, after.replaceLine],
    ) &&
    before.sameName.size === after.sameName.size &&
    equalValues(before.value, after.value)
  );
}

/** Serializes a rendering. Text is cached per object, since a keystroke leaves most objects unchanged. */
export function serializeRendering(rendering: Rendering): string {
  const serialize = (object: RenderedObject): string => {
    const { value, lookedUpFields } = restoreOwnValues(object);
    // Equal texts count as equal objects, so the text must change with what a `lookup` sends.
    const lookupComment = lookedUpFields.length === 0 ? "" : `# lookup: ${sha256(JSON.stringify(lookedUpFields))}\n`;
    return recoverDirectiveComments(object, rendering) + lookupComment + printLine(value);
  };
  return rendering.objects
    .map((object) => getOrCompute(serializedTextByObject, object, () => serialize(object)))
    .join("---\n");
}

/** `join` makes one flat string. The printer's own result is a tree of its pieces, which takes ten times the memory. */
const printObject = memoize((object: ValueMap) => [printJson(object), ""].join("\n"));
const printLine = (value: Value): string => (isMap(value) ? printObject(value) : `${printJson(value)}\n`);
const serializedTextByObject = new WeakMap<RenderedObject, string>();

/** Recovers an object's directive comments from its source file, since kustomize drops comments. */
function recoverDirectiveComments({ sources }: RenderedObject, { files }: Rendering): string {
  const source = sources.get("");
  const text = source && files.get(source.file);
  if (source === undefined || text === undefined) return "";
  const documentStart = text.lastIndexOf("\n---", source.value.start - 1) + 1;
  const { manager, applyWith } = {
    ...parseDirectiveComments(text),
    ...parseDirectiveComments(text.slice(documentStart, source.value.start)),
  };
  let comments = "";
  if (manager !== undefined) comments += `# field-manager: ${manager}\n`;
  if (applyWith !== undefined) comments += `# apply-with: ${applyWith}\n`;
  return comments;
}

/** A new chart version changes the deployer's decision, even if it renders the same objects. */
function getChartIdentity({ unit }: FileApplyContext): unknown {
  return unit?.source.kind === "chart" ? unit.source.release.identity : undefined;
}

/**
 * Returns the render facts by object id, omitting objects that have none. Errors of the whole unit are attached to its
 * first object.
 */
function collectRenderFacts(
  rendering: RenderedUnit["rendering"],
  release: RenderedUnit["release"],
): Readonly<Record<string, RenderFacts>> {
  const { objects, errors, privateInputs, chartSecrets, hasStoredCredentials, crds = [] } = rendering;
  // Search the text instead of parsing it: the CRDs of large charts take seconds to parse.
  const crdKindsAndGroups = new Set(
    crds.flatMap((text) => [...text.matchAll(/[ {,]"?(?:kind|group)"?: ?["']?([\w.-]+)/g)].map(([, name]) => name)),
  );
  const answersLookups = release !== undefined && release.operation !== "template";
  const entries = objects.flatMap((object, index) => {
    const { value, sources, unknownInputs, unsetVariables, keptFields } = object;
    const { lookedUpFields } = restoreOwnValues(object);
    const facts: RenderFacts = {
      ...(unknownInputs && { unknownInputs }),
      ...(privateInputs && { privateInputs }),
      ...(chartSecrets && { chartSecrets }),
      ...(hasStoredCredentials && { hasStoredValues: true }),
      ...(keptFields && { keptFields }),
      ...(unsetVariables && { unsetVariables }),
      ...(answersLookups && !sources.get("")?.isDeclaration && { mayUseLookup: true }),
      ...(lookedUpFields.length > 0 && { lookedUpFields }),
      ...collectPatchFacts(rendering, value),
      ...(index === 0 && errors && { rejections: errors.map(({ keys, message }) => ({ keys, message })) }),
      ...(crdKindsAndGroups.has(stringAt(value, "kind")) &&
        crdKindsAndGroups.has(stringAt(value, "apiVersion")?.split("/")[0]) && {
          crdOnUpgrade: release?.upgradesCrds ?? "skip",
          ...(release && installsCrds(release) && { isCrdInstalledByChart: true }),
        }),
    };
    return Object.keys(facts).length === 0 ? [] : [[getObjectId(readObjectKey(value)), facts] as const];
  });
  return Object.fromEntries(entries);
}

function collectPatchFacts({ postRenderer }: RenderedUnit["rendering"], object: Value): RenderFacts {
  const { state, flags, entries = [] } = postRenderer ?? {};
  if (entries.every(({ objects }) => objects.length === 0)) return {};
  const id = getObjectId(readObjectKey(object));
  const listPointers = (isWanted: typeof hasUntestedPosition): readonly string[] =>
    entries.flatMap((entry) =>
      entry.objects
        .filter(({ before }) => getObjectId(readObjectKey(before)) === id)
        .flatMap(({ fields }) => fields.filter((field) => isWanted(entry, field)))
        .map(({ keys, isInsertion }) => toJsonPointer(isInsertion ? keys.slice(0, -1) : keys)),
    );
  if (state === "unused")
    return flags === undefined ? {} : { unpassedPatches: { flags, pointers: listPointers(() => true) } };
  const untestedPatchPointers = listPointers(hasUntestedPosition);
  const removedPointers = listPointers(
    (_, { keys, patchValue }) => patchValue === undefined && typeof keys.at(-1) === "string",
  );
  return {
    ...(untestedPatchPointers.length > 0 && { untestedPatchPointers }),
    ...(removedPointers.length > 0 && { removedPointers }),
  };
}

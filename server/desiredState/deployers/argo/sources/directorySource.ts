/** A folder of plain manifests as Argo CD reads it. Counterpart in Go: `findManifests` of the repo-server. */

import { stringAt, valueAt } from "../../../../../shared/fieldpath/value.ts";
import { isLockedByGitCrypt } from "../../../../../shared/manifest/gitCrypt.ts";
import { fetchLfsAdvice, isLfsPointer } from "../../../../../shared/manifest/gitLfs.ts";
import type { Glob } from "../../../../../shared/manifest/glob.ts";
import { countExpandedYamlValues } from "../../../render/kustomize/inputFiles.ts";
import { mapFieldSourcesAsWritten } from "../../../render/kustomize/sources.ts";
import type { LocatedValue } from "../../../render/locatedValues.ts";
import { RenderError, type RenderedObject, type Rendering, type RenderProblem } from "../../../render/model.ts";
import {
  addRenderOmissions,
  createRenderProblemAt,
  throwFailureAt,
  throwRenderErrorAt,
} from "../../../render/refusals.ts";
import type { SourceFolder } from "../../discovery.ts";
import { parseSlashMatchingGlob } from "../../globs.ts";
import { fieldAt, parseLocatedObjects } from "../../locatedFields.ts";
import { walkFolder } from "../../sourceFolders.ts";
import { refuseUnknownOptions } from "../../uncertainty.ts";
import type { SourceRenderRequest } from "./source.ts";

const maxExpandedYamlValues = 1_000_000;

export async function renderDirectorySource(
  { source, workspace }: SourceRenderRequest,
  { folder, top }: SourceFolder,
): Promise<Rendering> {
  const directoryOptions = fieldAt(source, "directory");
  const pathField = fieldAt(source, "path") ?? source;
  refuseUnknownOptions(directoryOptions, "source.directory", ["recurse", "include", "exclude", "jsonnet"]);
  const includeGlob = readGlob(fieldAt(directoryOptions, "include"));
  const excludeGlob = readGlob(fieldAt(directoryOptions, "exclude"));
  const textsByFile = new Map<string, string>();
  const objects: RenderedObject[] = [];
  const gaps: RenderProblem[] = [];
  function leaveOut(reason: string, nextStep: string, code?: RenderProblem["code"]): false {
    gaps.push(createRenderProblemAt(pathField, reason, nextStep, code));
    return false;
  }
  let valueCount = 0;
  await walkFolder(folder, pathField, workspace.unsavedTexts, async ({ file, name, type }) => {
    // Argo CD rejects a link that leaves the repository, whatever its name is.
    if (type === "link") await workspace.assertReadable(file, top, pathField, true);
    if (type === "folder") return valueAt(directoryOptions?.value, "recurse") === true;
    if (!/\.(?:ya?ml|json|jsonnet)$/.test(name) || excludeGlob?.test(name) || includeGlob?.test(name) === false)
      return false;
    const text = await workspace.readText(file, top);
    if (text === undefined || text.includes("+argocd:skip-file-rendering")) return false;
    if (name.endsWith(".jsonnet"))
      return leaveOut(`${name} is Jsonnet, which is never run`, "Check its output with -f -", "plugin");
    if (isLockedByGitCrypt(text)) return leaveOut(`${name} is encrypted with git-crypt`, "Unlock it", "encrypted");
    // Argo CD gets the real content only if LFS is enabled in the repository's Secret, which is not read.
    if (isLfsPointer(text)) return leaveOut(`${name} is a Git LFS pointer`, fetchLfsAdvice);
    textsByFile.set(file, text);
    for (const manifest of readManifests(file, text)) {
      valueCount += countExpandedYamlValues(manifest.value, maxExpandedYamlValues - valueCount);
      if (valueCount >= maxExpandedYamlValues)
        throwRenderErrorAt(
          pathField,
          "with their aliases its files are too large",
          "Split the Application",
          "tooLarge",
        );
      objects.push({ value: manifest.value, sources: mapFieldSourcesAsWritten(manifest) });
    }
    return false;
  });
  return addRenderOmissions({ objects, files: textsByFile }, gaps);
}

/**
 * Parses a file's manifests. A file that does not decode as Kubernetes objects is skipped, unless it mentions
 * apiVersion, kind and metadata.
 */
function readManifests(file: string, text: string): readonly LocatedValue[] {
  try {
    const documents = parseLocatedObjects(file, text);
    const documentWithoutKind = documents.find(({ value }) => !stringAt(value, "kind"));
    return documentWithoutKind === undefined
      ? documents
      : throwFailureAt(
          documentWithoutKind,
          "Argo CD rejects a document without a kind",
          "Add the kind, or exclude the file",
        );
  } catch (error) {
    if (
      !(error instanceof RenderError) ||
      [/apiVersion"?:/, /kind"?:/, /metadata"?:/].every((keyPattern) => keyPattern.test(text))
    )
      throw error;
    return [];
  }
}

function readGlob(pattern: LocatedValue | undefined): Glob | undefined {
  if (!pattern?.value) return undefined;
  return (
    parseSlashMatchingGlob(String(pattern.value)) ??
    throwRenderErrorAt(pattern, "this pattern is not supported", "Use only *, ?, [a-z] and {a,b}")
  );
}

/** Reads what `--live` and `--crds` tell about objects and kinds without a cluster. */
import type { Value } from "../../../shared/fieldpath/value.ts";
import { readObjectKey } from "../../../shared/manifest/objectKey.ts";
import { readCrdKinds } from "../../../shared/schema/fromCrd.ts";
import { findBundledKindByName, isNameOfKind, type NamedKind } from "../../../shared/schema/kindNames.ts";
import type { ApiVersionKind } from "../../io/cluster/ports.ts";
import type { ClusterFlags } from "../flags/arguments.ts";
import { type CrdReadResult, readCrdFiles } from "../inputs/inputs.ts";
import { describeSkippedDocuments, describeSyntaxErrors, parseLiveFiles } from "../inputs/savedContents.ts";
import { describeSkippedFolders, readSavedInputs, type SavedInputOptions } from "../inputs/savedInputs.ts";
import type { CliEnvironment } from "../model.ts";

export interface OfflineObjects {
  readonly savedObjects: readonly Value[];
  readonly definitions: CrdReadResult["definitions"];
  /** Name all of `--live` that was skipped. */
  readonly warnings: readonly string[];
  /** Resolves a type as typed, such as `deploy`, among the built-in kinds, the definitions and the saved objects. */
  findKind(type: string): ApiVersionKind | undefined;
}

/** `offlineObjects` is set by a caller that has read them already. */
export type ObjectSourceOptions = ClusterFlags & { readonly offlineObjects?: OfflineObjects };

export async function readOfflineObjects(
  options: ClusterFlags & SavedInputOptions,
  environment: CliEnvironment,
): Promise<OfflineObjects | { readonly problem: string }> {
  const savedLiveFiles = await readSavedInputs(options, environment);
  const { definitions, problems } = await readCrdFiles(options.crds, environment);
  const [problem] = [...savedLiveFiles.problems, ...problems];
  if (problem !== undefined) return { problem };
  const contents = parseLiveFiles(savedLiveFiles.inputs, options.recursive);
  const savedObjects = contents.flatMap(({ objects }) => objects);
  const kinds: readonly NamedKind[] = [
    ...definitions.flatMap(({ crd }) => readCrdKinds(crd)),
    ...savedObjects.map(readObjectKey),
  ];
  return {
    savedObjects,
    definitions,
    warnings: [
      ...describeSkippedFolders(savedLiveFiles, "add -R"),
      ...describeSyntaxErrors(contents, "warning"),
      ...describeSkippedDocuments(contents),
    ],
    findKind: (type) => findBundledKindByName(type) ?? kinds.find((kind) => isNameOfKind(type, kind)),
  };
}

export function describeUnknownType(type: string): string {
  return `no kind is called "${type}"`;
}

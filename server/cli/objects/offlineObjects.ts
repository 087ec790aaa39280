/** Reads what `--live` and `--crds` tell about objects and kinds without a cluster. */
import type { Value } from "../../../shared/fieldpath/value.ts";
import { readObjectKey } from "../../../shared/manifest/objectKey.ts";
import { readSavedDocuments } from "../../../shared/manifest/savedDocuments.ts";
import { readCrdKinds } from "../../../shared/schema/fromCrd.ts";
import { findBundledKindByName, isNameOfKind, type NamedKind } from "../../../shared/schema/kindNames.ts";
import type { ApiVersionKind } from "../../io/cluster/ports.ts";
import type { ClusterFlags } from "../flags/arguments.ts";
import { type CrdReadResult, readCrdFiles } from "../inputs/inputs.ts";
import { readSavedInputs, type SavedInputOptions } from "../inputs/savedInputs.ts";
import type { CliEnvironment } from "../model.ts";

export interface OfflineObjects {
  readonly savedObjects: readonly Value[];
  readonly definitions: CrdReadResult["definitions"];
  /** Resolves a type as typed, such as `deploy`, among the built-in kinds, the definitions and the saved objects. */
  findKind(type: string): ApiVersionKind | undefined;
}

export async function readOfflineObjects(
  options: ClusterFlags & SavedInputOptions,
  environment: CliEnvironment,
): Promise<OfflineObjects | { readonly problem: string }> {
  const savedLiveFiles = await readSavedInputs(options, environment);
  const { definitions, problems } = await readCrdFiles(options.crds, environment);
  const [problem] = [...savedLiveFiles.problems, ...problems];
  if (problem !== undefined) return { problem };
  const savedObjects = savedLiveFiles.inputs.flatMap(({ text }) => readSavedDocuments(text).objects);
  const kinds: readonly NamedKind[] = [
    ...definitions.flatMap(({ crd }) => readCrdKinds(crd)),
    ...savedObjects.map(readObjectKey),
  ];
  return {
    savedObjects,
    definitions,
    findKind: (type) => findBundledKindByName(type) ?? kinds.find((kind) => isNameOfKind(type, kind)),
  };
}

export function describeUnknownType(type: string): string {
  return `no kind is called "${type}"`;
}

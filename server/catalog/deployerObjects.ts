/**
 * Lists the deployer objects (such as Flux Kustomizations or Argo CD Applications) that a unit applies, with the source location of each.
 */
import type { Value } from "../../shared/fieldpath/value.ts";
import type { Range } from "../../shared/manifest/model.ts";
import { unitDiscoveries } from "../deployers/registry.ts";
import { findIndexedObjects } from "../files/indexedFile.ts";
import type { Rendering } from "../render/model.ts";
import { listRenderedDeployerObjects } from "./builtObjects.ts";

export interface DeployerObjectInFile {
  readonly value: Value;
  readonly file: string;
  /** See `Declaration.objectKey`. */
  readonly key: string;
  readonly range: Range;
  /** The text of the file. */
  readonly text: string;
}

/** Lists the deployer objects in `rendering`, or in `inputs` if there is no rendering because they are applied as written. */
export function listDeployerObjects(
  rendering: Rendering | undefined,
  inputs: readonly { readonly name: string; readonly path: string | undefined; readonly text: string }[],
): readonly DeployerObjectInFile[] {
  if (rendering === undefined)
    return inputs.flatMap(({ name, path: file = name, text }) =>
      findIndexedObjects(text, file, unitDiscoveries).map((sourceObject) => ({ ...sourceObject, file, text })),
    );
  return listRenderedDeployerObjects(rendering).map((builtObject) => ({
    ...builtObject,
    value: builtObject.object.value,
    text: rendering.files.get(builtObject.file) ?? "",
  }));
}

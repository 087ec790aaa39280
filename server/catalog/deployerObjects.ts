import { unitDiscoveries } from "../deployers/registry.ts";
import { findIndexedObjects, type IndexedObject } from "../files/index/indexedFile.ts";
import type { Rendering } from "../render/model.ts";
import { listRenderedDeployerObjects } from "./builtObjects.ts";

export interface DeployerObjectInFile extends Omit<IndexedObject, "start"> {
  readonly file: string;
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

/** Lists the deployers' own objects among what a unit applies, with the place where each is written. */
import type { Value } from "../../shared/fieldpath/value.ts";
import type { Range } from "../../shared/manifest/model.ts";
import { discoveries } from "../deployers/registry.ts";
import { findWrittenObjects } from "../files/indexedFile.ts";
import type { Rendering } from "../render/model.ts";
import { listBuiltObjects } from "./builtObjects.ts";

export interface DeployerObjectInFile {
  readonly value: Value;
  readonly file: string;
  /** See `Declaration.objectKey`. */
  readonly key: string;
  readonly range: Range;
  /** The text of the file. */
  readonly text: string;
}

/** `rendering`: undefined where the inputs are applied as they are written. */
export function listDeployerObjects(
  rendering: Rendering | undefined,
  inputs: readonly { readonly name: string; readonly path: string | undefined; readonly text: string }[],
): readonly DeployerObjectInFile[] {
  if (rendering === undefined)
    return inputs.flatMap(({ name, path: file = name, text }) =>
      findWrittenObjects(text, file, discoveries).map((one) => ({ ...one, file, text })),
    );
  return listBuiltObjects(rendering).map((one) => ({ ...one, value: one.object.value, text: rendering.files.get(one.file) ?? "" }));
}

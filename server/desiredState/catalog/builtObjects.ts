/**
 * Matches the deployer objects in a rendering to the documents that they are built from, whose names an overlay may
 * have changed.
 */

import { stringAt } from "../../../shared/fieldpath/value.ts";
import type { Range } from "../../../shared/manifest/model.ts";
import { createNameDeduplicator, getOrCompute, memoize } from "../../../shared/util/collections.ts";
import { findIndexedObjects, formatKindNamespaceName, type IndexedObject } from "../../io/files/public.ts";
import { unitDiscoveries } from "../deployers/registry.ts";
import { toLocatedValue } from "../render/kustomize/sources.ts";
import type { LocatedValue } from "../render/locatedValues.ts";
import type { RenderedObject, Rendering } from "../render/model.ts";

export interface RenderedDeployerObject {
  readonly object: RenderedObject;
  readonly file: string;
  /** See `Declaration.objectKey`. */
  readonly key: string;
  readonly range: Range;
  locate(): LocatedValue;
}

export const listRenderedDeployerObjects: (rendering: Rendering) => readonly RenderedDeployerObject[] = memoize(
  ({ objects, files }: Rendering) => {
    const sourceObjectsByFile = new Map<string, readonly IndexedObject[]>();
    const makeUnique = createNameDeduplicator();
    return objects.flatMap((object) => {
      const kind = stringAt(object.value, "kind");
      const name = stringAt(object.value, "metadata", "name");
      const header = `apiVersion: ${stringAt(object.value, "apiVersion")}\nkind: ${kind}`;
      if (!unitDiscoveries.some((discovery) => discovery.mayDeclareApplies(header, ""))) return [];
      const origin = object.sources.get("");
      const { file = files.keys().next().value ?? "", value: range = { start: 0, end: 0 } } = origin ?? {};
      const fileObjects = origin?.isDeclaration
        ? []
        : getOrCompute(sourceObjectsByFile, file, () =>
            findIndexedObjects(files.get(file) ?? "", file, unitDiscoveries),
          );
      const documentStart = fileObjects.findLast((candidate) => candidate.start <= range.start)?.start;
      const candidates = fileObjects.filter(
        (candidate) =>
          candidate.start === documentStart &&
          stringAt(candidate.value, "kind") === kind &&
          !candidate.key.includes("{{"),
      );
      const sourceObject =
        candidates.find(({ value }) => stringAt(value, "metadata", "name") === name) ?? candidates[0];
      const key = makeUnique(`${file}${sourceObject?.key ?? formatKindNamespaceName(object.value)}`).slice(file.length);
      let locatedValue: LocatedValue | undefined;
      return {
        object,
        file,
        key,
        range: sourceObject?.range ?? range,
        locate: () => (locatedValue ??= toLocatedValue(object, files)),
      };
    });
  },
);

export interface DeployerObjectInFile extends Omit<IndexedObject, "start"> {
  readonly file: string;
  /** The text of the file. */
  readonly text: string;
}

/**
 * Lists the deployer objects in `rendering`, or in `inputs` if there is no rendering because they are applied as
 * written.
 */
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

/** Matches the deployer objects in a rendering to the documents that they are built from, whose names an overlay may have changed. */
import { stringAt } from "../../shared/fieldpath/value.ts";
import type { Range } from "../../shared/manifest/model.ts";
import { memoize } from "../../shared/ownership/memoize.ts";
import { createUniqueNames, getOrCompute } from "../common/maps.ts";
import { discoveries } from "../deployers/registry.ts";
import { findWrittenObjects, getIndexKey, type WrittenObject } from "../files/indexedFile.ts";
import { toLocatedValue } from "../render/kustomize/sources.ts";
import type { LocatedValue } from "../render/locatedValues.ts";
import type { RenderedObject, Rendering } from "../render/model.ts";

export interface BuiltObject {
  readonly object: RenderedObject;
  readonly file: string;
  /** See `Declaration.objectKey`. */
  readonly key: string;
  readonly range: Range;
  locate(): LocatedValue;
}

export const listBuiltObjects: (rendering: Rendering) => readonly BuiltObject[] = memoize(({ objects, files }: Rendering) => {
  const writtenByFile = new Map<string, readonly WrittenObject[]>();
  const unique = createUniqueNames();
  return objects.flatMap((object) => {
    const [kind, name] = [stringAt(object.value, "kind"), stringAt(object.value, "metadata", "name")];
    const header = `apiVersion: ${stringAt(object.value, "apiVersion")}\nkind: ${kind}`;
    if (!discoveries.some((discovery) => discovery.mentions(header, ""))) return [];
    const origin = object.sources.get("");
    const { file = files.keys().next().value ?? "", value: range = { start: 0, end: 0 } } = origin ?? {};
    const all = origin?.isDeclaration
      ? []
      : getOrCompute(writtenByFile, file, () => findWrittenObjects(files.get(file) ?? "", file, discoveries));
    const start = all.findLast((one) => one.start <= range.start)?.start;
    const inDocument = all.filter((one) => one.start === start && stringAt(one.value, "kind") === kind && !one.key.includes("{{"));
    const written = inDocument.find(({ value }) => stringAt(value, "metadata", "name") === name) ?? inDocument[0];
    const key = unique(`${file}${written?.key ?? getIndexKey(object.value)}`).slice(file.length);
    let located: LocatedValue | undefined;
    return { object, file, key, range: written?.range ?? range, locate: () => (located ??= toLocatedValue(object, files)) };
  });
});

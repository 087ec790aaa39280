/** Tells whether the files of `-f` are a dump of live objects or manifests, and accounts for what a dump holds besides. */

import { type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import { readSavedDocuments } from "../../../shared/manifest/savedDocuments.ts";
import { formatList } from "../../../shared/util/text.ts";
import { describePartlyUnreadable, type InputReadOptions, type InputReadResult, readInputs } from "../inputs/inputs.ts";
import { describeSkippedFolders } from "../inputs/savedInputs.ts";

export interface DumpedObject {
  readonly file: string;
  readonly value: Value;
}

interface Dump {
  readonly objects: readonly DumpedObject[];
  /** Name all that was skipped. */
  readonly warnings: readonly string[];
}

/**
 * Reads the files of `-f`, and the dump that they are, if they are one. A dump's subfolders are read without `-R`, which
 * manifests need as in kubectl.
 */
export async function readFilesOrDump(
  inputs: readonly string[],
  recursive: boolean,
  environment: InputReadOptions,
): Promise<{ readonly files: InputReadResult; readonly dump: Dump | undefined }> {
  const read = async (isRecursive: boolean) => {
    const files = await readInputs(inputs, { ...environment, recursive: isRecursive, includesJsonLines: true });
    return { files, dump: toDump(files) };
  };
  const top = await read(recursive);
  const hasManifests =
    top.dump === undefined && top.files.inputs.some(({ text }) => readSavedDocuments(text).objects.length > 0);
  if (recursive || hasManifests || top.files.skippedFolders?.length === 0) return top;
  const whole = await read(true);
  return whole.dump === undefined ? top : whole;
}

/**
 * Undefined for manifests. The files are a dump if some object has managedFields and at least half are exports, since a
 * repository may have a few exports among its manifests.
 */
function toDump(files: InputReadResult): Dump | undefined {
  const contents = files.inputs.map(({ name, text }) => ({ file: name, ...readSavedDocuments(text) }));
  const objects = contents.flatMap(({ file, objects: values }) => values.map((value) => ({ file, value })));
  const countWith = (...names: readonly string[]): number =>
    objects.filter(({ value }) => names.some((name) => valueAt(value, "metadata", name) !== undefined)).length;
  if (countWith("managedFields") === 0 || 2 * countWith("managedFields", "uid", "resourceVersion") < objects.length)
    return undefined;
  const otherFiles = contents.filter(({ otherCount }) => otherCount > 0).map(({ file }) => file);
  const warnings = [
    ...describeSkippedFolders(files, "they hold more manifests than saved objects"),
    ...contents.flatMap(({ file, syntaxError }) =>
      syntaxError === undefined ? [] : `warning: ${describePartlyUnreadable(file, syntaxError)}`,
    ),
    ...(otherFiles.length > 0 ? [`warning: skipped what is no Kubernetes object in ${formatList(otherFiles)}`] : []),
  ];
  return { objects, warnings };
}

/** Tells whether the files of `-f` are a dump of live objects or manifests, and accounts for what a dump holds besides. */

import { type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import { memoize } from "../../../shared/util/collections.ts";
import { type InputReadOptions, type InputReadResult, readInputs } from "../inputs/inputs.ts";
import {
  describeSkippedDocuments,
  describeSyntaxErrors,
  parseSavedFile,
  type SavedContent,
} from "../inputs/savedContents.ts";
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

interface ParsedFiles {
  readonly files: InputReadResult;
  readonly contents: readonly SavedContent[];
  readonly dump: Dump | undefined;
}

/**
 * Reads the files of `-f`, and the dump that they are, if they are one. A dump's subfolders are read without `-R`, which
 * manifests need as in kubectl.
 */
export async function readFilesOrDump(
  inputs: readonly string[],
  recursive: boolean,
  environment: InputReadOptions,
): Promise<ParsedFiles> {
  const parse = memoize(parseSavedFile);
  const read = async (options: Partial<InputReadOptions>): Promise<ParsedFiles> => {
    const files = await readInputs(inputs, { ...environment, ...options, includesJsonLines: true });
    const contents = files.inputs.map((input) => parse(input));
    return { files, contents, dump: toDump(files, contents) };
  };
  const top = await read({ recursive });
  const hasManifests = top.dump === undefined && top.contents.some(({ objects }) => objects.length > 0);
  if (recursive || hasManifests || top.files.skippedFolders?.length === 0) return top;
  const whole = await read({
    recursive: true,
    knownFiles: new Map(top.files.inputs.map((input) => [input.path, input])),
  });
  return whole.dump === undefined ? top : whole;
}

/**
 * Undefined for manifests. The files are a dump if some object has managedFields and at least half are exports, since a
 * repository may have a few exports among its manifests.
 */
function toDump(files: InputReadResult, contents: readonly SavedContent[]): Dump | undefined {
  const objects = contents.flatMap(({ input, objects: values }) =>
    values.map((value) => ({ file: input.name, value })),
  );
  const countWith = (...names: readonly string[]): number =>
    objects.filter(({ value }) => names.some((name) => valueAt(value, "metadata", name) !== undefined)).length;
  if (countWith("managedFields") === 0 || 2 * countWith("managedFields", "uid", "resourceVersion") < objects.length)
    return undefined;
  const warnings = [
    ...describeSkippedFolders(files, "they hold more manifests than exported objects"),
    ...describeSyntaxErrors(contents, "warning"),
    ...describeSkippedDocuments(contents),
  ];
  return { objects, warnings };
}

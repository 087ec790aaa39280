/** Tells whether the user has changed a field since the last commit. A server-side apply leaves no other record of what was sent. */

import { dirname } from "node:path";
import { equalValues } from "../../../shared/fieldpath/compare.ts";
import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import type { Value } from "../../../shared/fieldpath/value.ts";
import { splitDocuments } from "../../../shared/manifest/documents.ts";
import { parseDocument } from "../../../shared/manifest/parseDocument.ts";
import type { Snapshot } from "../../../shared/ownership/snapshot.ts";
import { valueAtPath } from "../../../shared/typed/atPath.ts";
import { findRepositoryRoot, openRevision, readCommittedTexts, readTextFile, toMountPath } from "../../io/files/public.ts";
import type { UnitBuild } from "../builds/builds.ts";
import { findCounterpart } from "../builds/fixes/keep/keepLiveValues.ts";
import type { OpenFile } from "../openFiles/openFile.ts";

/** Resolves to undefined if no commit has the object. `objectIndex` is the object's position in the build. */
export type CommitComparer = (snapshot: Snapshot, objectIndex: number, path: FieldPath) => Promise<boolean | undefined>;

/** Git is asked only once a field is compared. */
export function createCommitComparer(file: OpenFile, build: UnitBuild | undefined): CommitComparer {
  let objectFinder: Promise<ObjectFinder> | undefined;
  return async (snapshot, objectIndex, path) => {
    objectFinder ??= build === undefined ? readCommittedFile(file) : renderCommittedUnit(build);
    const objects = (await objectFinder)(snapshot, objectIndex);
    if (objects === undefined) return undefined;
    const [committed = null, current = null] = objects.map((object) => valueAtPath(object, path, snapshot.kind.type));
    return !equalValues(committed, current);
  };
}

/** Finds an object as committed and as it is now, both read in the same way. */
type ObjectFinder = (snapshot: Snapshot, objectIndex: number) => readonly [Value, Value] | undefined;

async function readCommittedFile({ path, text }: OpenFile): Promise<ObjectFinder> {
  const committedText = path === undefined ? undefined : await readLastCommittedText(path);
  const listsOfObjects = [committedText ?? "", text].map((content) =>
    splitDocuments(content).flatMap((document) => parseDocument(document.text).objects),
  );
  return ({ object }) => {
    const [committed, current] = listsOfObjects.map((objects) =>
      objects.find(
        ({ kind, name, namespace }) => kind === object.kind && name === object.name && (namespace ?? object.namespace) === object.namespace,
      ),
    );
    return committed && current && [committed.value, current.value];
  };
}

async function renderCommittedUnit(build: UnitBuild): Promise<ObjectFinder> {
  const changedTexts = await readChangedTexts(build);
  if (changedTexts === undefined) return () => undefined;
  const unit = changedTexts.size === 0 ? build : await build.renderEdited({ texts: changedTexts, trace: "objects" });
  return (_snapshot, objectIndex) => {
    const [committed, current] = [findCounterpart(build, objectIndex, unit), build.rendering.objects[objectIndex]];
    return committed && current && [committed.value, current.value];
  };
}

/** The committed texts of the unit's changed files; undefined outside Git. A file that is not committed stays as it is. */
async function readChangedTexts({ unit, rendering: { files } }: UnitBuild): Promise<ReadonlyMap<string, string> | undefined> {
  const root = findRepositoryRoot(dirname(unit.declaredAt.file));
  const revision = root === undefined ? undefined : await openRevision(root, "HEAD", { roots: [root], env: process.env });
  if (revision === undefined || "problem" in revision) return undefined;
  try {
    const textsByFile = new Map<string, string>();
    for (const file of revision.changedFiles.filter((changedFile) => files.has(changedFile))) {
      const text = await readTextFile(toMountPath(revision, file), maxFileBytes).catch(() => undefined);
      if (text !== undefined) textsByFile.set(file, text);
    }
    return textsByFile;
  } finally {
    revision.close();
  }
}

const maxFileBytes = 16 * 1024 * 1024;

async function readLastCommittedText(file: string): Promise<string | undefined> {
  const root = findRepositoryRoot(dirname(file));
  return root === undefined ? undefined : (await readCommittedTexts(file, [root], process.env))[0];
}

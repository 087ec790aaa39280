/** "Remove Fields I Don't Own" for an open file, whether it is applied as written or is an input of a rendered unit. */
import type { FieldPath } from "../../shared/fieldpath/pathElement.ts";
import { printPath } from "../../shared/fieldpath/printPath.ts";
import { sortEdits } from "../../shared/manifest/applyEdits.ts";
import { type DroppedFields, dropFields } from "../../shared/manifest/dropFields.ts";
import { locate } from "../../shared/manifest/locate.ts";
import type { Range } from "../../shared/manifest/model.ts";
import type { Snapshot } from "../../shared/ownership/snapshot.ts";
import { formatList, formatObjectKey, shortenPath } from "../../shared/ownership/words.ts";
import { shiftRange } from "../analysis/locations.ts";
import { findDocumentAt, type LocatedObject, type OpenFile } from "../documents/openFile.ts";
import { isExport } from "../fixes/unowned/candidates.ts";
import { findUnownedFields } from "../fixes/unowned/unownedFields.ts";
import type { Session } from "../model/session.ts";
import type { LocatedUnownedField, RemoveUnownedFieldsOptions, UnownedRemoval } from "../model/unowned.ts";
import { findFieldSource } from "../render/model.ts";
import type { Build } from "../units/builds.ts";
import { removeFromSource } from "../units/fixes/removals.ts";
import { listOtherUsers } from "../units/fixes/sourceFixes.ts";
import { listDocumentsFromFile } from "../units/sourceLocations.ts";
import { noObjectHere, type QueryContext } from "./context.ts";

export type UnownedQueries = Pick<Session, "getUnownedFields">;

export function createUnownedQueries(context: QueryContext): UnownedQueries {
  return {
    async getUnownedFields(uri, options) {
      // Editors ask about the object at the cursor while the user is still typing.
      const isWholeFile = options.offset === undefined;
      if (isWholeFile) await context.withFile(uri, undefined, (file) => readRemainingObjects(context, file));
      const findBuild = (file: OpenFile): Build | undefined =>
        options.offset === undefined ? context.builds.getBuild(file) : context.findBuildAt(file, options.offset);
      return context.withFile(uri, undefined, (file) => planUnownedRemoval(context, file, findBuild(file), options), isWholeFile);
    },
  };
}

/** Reads the objects that are still pending: an editor session reads only the first objects of a long file eagerly. */
async function readRemainingObjects({ analysis, builds, sources: { live } }: QueryContext, file: OpenFile): Promise<void> {
  const build = builds.getBuild(file);
  const applied = build?.file ?? file;
  const objects = (build === undefined ? file.parts : listDocumentsFromFile(build, file)).flatMap((part) =>
    analysis.objects(applied, part),
  );
  const unread = objects.filter((object) => analysis.snapshot(object)?.live.state === "pending");
  await Promise.all(unread.map(({ summary }) => live.fetch(applied.target, summary.key, true)));
}

export function planUnownedRemoval(
  context: QueryContext,
  file: OpenFile,
  build: Build | undefined,
  { offset, ticked }: RemoveUnownedFieldsOptions,
): UnownedRemoval {
  const { analysis, builds, sources } = context;
  const refuse = (problem: string): UnownedRemoval => ({ ...nothing, problems: [problem], version: file.version });
  const parts = offset === undefined ? file.parts : [findDocumentAt(file, offset) ?? []].flat();
  const isBroken =
    build === undefined && parts.some((part) => part.lastValidParse != null || sources.documentCache.summary(part).kind === "broken");
  if (isBroken || (build !== undefined && builds.isHeld(build.file))) return refuse("The file does not parse. Correct its syntax first");
  const objects =
    offset === undefined
      ? (build === undefined ? parts : listDocumentsFromFile(build, file)).flatMap((part) => analysis.objects(build?.file ?? file, part))
      : [context.findPositionAt(file, offset)?.object ?? []].flat();
  if (objects.length === 0) return refuse(builds.getProblem(file) ?? noObjectHere);
  if (file.role.kind === "savedLive") return refuse("This file is a saved live object. Copy it to another folder first");
  const chosen = ticked && new Set(ticked);
  const planned = objects.map((object): ObjectRemoval => {
    const snapshot = analysis.snapshot(object);
    if (snapshot === undefined) return { ...nothing, problems: [builds.getProblem(file) ?? notCompared] };
    const source = build === undefined ? createPlainSource(object, snapshot) : createRenderedSource(build, file, object, snapshot);
    return source === undefined ? nothing : planObject(object, snapshot, source, chosen);
  });
  return {
    isExport: planned.some((one) => one.isExport),
    fields: planned.flatMap(({ fields }) => fields),
    edits: sortEdits(planned.flatMap(({ edits }) => edits)),
    problems: [...new Set(planned.flatMap(({ problems }) => problems))],
    version: file.version,
  };
}

type ObjectRemoval = Omit<UnownedRemoval, "version">;

const nothing: ObjectRemoval = { isExport: false, fields: [], edits: [], problems: [] };
const notCompared = "There is no live object to compare with. Connect to the cluster first";

/** The text of an object in the open file. */
interface ObjectSource {
  /** Undefined if another file writes the field. */
  locate(path: FieldPath): Range | undefined;
  remove(paths: readonly FieldPath[]): DroppedFields;
  /** Other overlays that are made from this text, where the fields may have other owners. */
  readonly sharedWith: readonly string[];
}

function createPlainSource({ part }: LocatedObject, { object, kind }: Snapshot): ObjectSource {
  return {
    locate: (path) => locate(object, path, kind.type).map(({ entry }) => shiftRange(entry, part.start))[0],
    remove(paths) {
      const { edits, refused } = dropFields(object, paths, kind.type);
      return { refused, edits: edits.map(({ range, newText }) => ({ range: shiftRange(range, part.start), newText })) };
    },
    sharedWith: [],
  };
}

function createRenderedSource(build: Build, file: OpenFile, { part }: LocatedObject, { kind }: Snapshot): ObjectSource | undefined {
  const { objects } = build.rendering;
  const object = objects[build.file.parts.indexOf(part)];
  if (object === undefined) return undefined;
  const origin = object.sources.get("");
  const copies = objects.filter(
    ({ sources }) => sources.get("")?.file === file.path && sources.get("")?.value.start === origin?.value.start,
  );
  return {
    locate(path) {
      const source = findFieldSource(object, path, kind.type);
      if (source === undefined || source.file !== file.path) return undefined;
      return { start: (source.key ?? source.value).start, end: source.value.end };
    },
    remove: (paths) =>
      copies.length > 1
        ? { edits: [], refused: paths.map((path) => ({ path, reason: "several objects are made from this text" })) }
        : removeFromSource(build, file, object, paths, kind.type),
    sharedWith: listOtherUsers(build, file),
  };
}

function planObject(
  object: LocatedObject,
  snapshot: Snapshot,
  source: ObjectSource,
  chosen: ReadonlySet<string> | undefined,
): ObjectRemoval {
  const name = formatObjectKey(object.summary.key);
  const problem = explainUnknownOwners(snapshot);
  const problems = problem === undefined ? [] : [`The owners of ${name} are not known: ${problem}`];
  const found = findUnownedFields(snapshot).filter(({ cause }) => problem === undefined || cause === "serverSet");
  if (found.length === 0) return { ...nothing, problems };
  const refusals = new Map(source.remove(found.map(({ path }) => path)).refused.map(({ path, reason }) => [path, reason]));
  const fields = found.flatMap((field): readonly (LocatedUnownedField & { readonly path: FieldPath })[] => {
    const { path, cause } = field;
    const range = source.locate(path);
    if (range === undefined) return [];
    const id = `${object.part.start} ${object.item} ${printPath(path)}`;
    const row = { ...field, id, range, object: name, name: shortenPath(path) };
    if (field.state === "locked") return [row];
    const sharing =
      source.sharedWith.length > 0 && cause !== "serverSet" ? `the file also serves ${formatList(source.sharedWith)}` : undefined;
    const reason = [field.reason, refusals.get(path) ?? sharing].filter(Boolean).join("; ");
    const isTicked = chosen?.has(id) ?? (field.state === "ticked" && sharing === undefined);
    return [{ ...row, reason, state: refusals.has(path) ? "locked" : isTicked ? "ticked" : "unticked" }];
  });
  const { edits } = source.remove(fields.flatMap(({ path, state }) => (state === "ticked" ? [path] : [])));
  return { isExport: isExport(snapshot), fields, edits, problems };
}

/** Undefined if the owners are known, which includes an object that does not exist yet. */
function explainUnknownOwners({ live }: Snapshot): string | undefined {
  switch (live.state) {
    case "live":
      return live.live.problems.length > 0 ? "its managedFields cannot be read" : live.stale?.message;
    case "absent":
      return undefined;
    case "ownersUnknown":
      return "it was saved without --show-managed-fields";
    case "pending":
      return "the cluster has not answered yet";
    default:
      return live.message;
  }
}

/** "Remove Fields I Don't Own" for an open file, whether it is applied as written or is an input of a rendered unit. */

import type { FieldPath } from "../../shared/fieldpath/pathElement.ts";
import { printPath } from "../../shared/fieldpath/printPath.ts";
import { sortEdits } from "../../shared/manifest/applyEdits.ts";
import { dropFields, type FieldRemovalResult } from "../../shared/manifest/dropFields.ts";
import { findFieldLocations } from "../../shared/manifest/locate.ts";
import type { Range } from "../../shared/manifest/model.ts";
import type { Snapshot } from "../../shared/ownership/snapshot.ts";
import { formatList, formatObjectKey, formatShortFieldPath } from "../../shared/ownership/words.ts";
import { shiftRange } from "../analysis/locations.ts";
import { findDocumentAt, type LocatedObject, type OpenFile } from "../documents/openFile.ts";
import { isExportedFromCluster } from "../fixes/unowned/candidates.ts";
import { findUnownedFields } from "../fixes/unowned/unownedFields.ts";
import type { Session } from "../model/session.ts";
import type { LocatedUnownedField, RemoveUnownedFieldsOptions, UnownedFieldRemoval } from "../model/unowned.ts";
import { findFieldSource } from "../render/model.ts";
import type { UnitBuild } from "../units/builds.ts";
import { findUnitProblem } from "../units/fileUnits.ts";
import { removeFieldsFromSourceFile } from "../units/fixes/removals.ts";
import { listOtherUnitsUsing } from "../units/fixes/sourceFixes.ts";
import { listDocumentsFromFile } from "../units/sourceLocations.ts";
import { noObjectHereMessage, type QueryContext } from "./context.ts";

export type UnownedFieldQueries = Pick<Session, "getUnownedFields">;

export function createUnownedFieldQueries(context: QueryContext): UnownedFieldQueries {
  return {
    async getUnownedFields(uri, options) {
      // Only a request for the whole file counts as finished typing. Editors send requests for the object at the cursor while the user
      // still types.
      const isWholeFile = options.offset === undefined;
      if (isWholeFile) await context.withFile(uri, undefined, (file) => fetchPendingLiveObjects(context, file));
      const findBuild = (file: OpenFile): UnitBuild | undefined =>
        options.offset === undefined ? context.builds.getBuild(file) : context.findBuildAt(file, options.offset);
      return context.withFile(uri, undefined, (file) => planUnownedFieldRemoval(context, file, findBuild(file), options), isWholeFile);
    },
  };
}

/** Reads the objects that are still pending: an editor session reads only the first objects of a long file eagerly. */
async function fetchPendingLiveObjects({ analysis, builds, sources: { live } }: QueryContext, file: OpenFile): Promise<void> {
  const build = builds.getBuild(file);
  const appliedFile = build?.file ?? file;
  const objects = (build === undefined ? file.parts : listDocumentsFromFile(build, file)).flatMap((yamlDocument) =>
    analysis.listObjects(appliedFile, yamlDocument),
  );
  const pendingObjects = objects.filter((object) => analysis.getSnapshot(object)?.live.state === "pending");
  await Promise.all(pendingObjects.map(({ summary }) => live.fetch(appliedFile.target, summary.key, true)));
}

export function planUnownedFieldRemoval(
  context: QueryContext,
  file: OpenFile,
  build: UnitBuild | undefined,
  { offset, ticked }: RemoveUnownedFieldsOptions,
): UnownedFieldRemoval {
  const { analysis, builds, sources } = context;
  const createProblemResult = (problem: string): UnownedFieldRemoval => ({
    ...emptyFieldRemoval,
    problems: [problem],
    version: file.version,
  });
  const yamlDocuments = offset === undefined ? file.parts : [findDocumentAt(file, offset) ?? []].flat();
  const isBroken =
    build === undefined &&
    yamlDocuments.some(
      (yamlDocument) => yamlDocument.lastValidParse != null || sources.documentCache.summary(yamlDocument).kind === "broken",
    );
  if (isBroken || (build !== undefined && builds.isStaleBuildKeptWhileTyping(build.file)))
    return createProblemResult("The file does not parse. Correct its syntax first");
  const objects =
    offset === undefined
      ? (build === undefined ? yamlDocuments : listDocumentsFromFile(build, file)).flatMap((yamlDocument) =>
          analysis.listObjects(build?.file ?? file, yamlDocument),
        )
      : [context.findObjectPositionAt(file, offset)?.object ?? []].flat();
  if (objects.length === 0) return createProblemResult(findUnitProblem(builds.listUnits(file)) ?? noObjectHereMessage);
  if (file.role.kind === "savedLive") return createProblemResult("This file is a saved live object. Copy it to another folder first");
  const selectedIds = ticked && new Set(ticked);
  const objectRemovals = objects.map((object): ObjectFieldRemoval => {
    const snapshot = analysis.getSnapshot(object);
    if (snapshot === undefined) return { ...emptyFieldRemoval, problems: [findUnitProblem(builds.listUnits(file)) ?? noLiveObjectMessage] };
    const fieldEditor =
      build === undefined ? createManifestFieldEditor(object, snapshot) : createRenderedFieldEditor(build, file, object, snapshot);
    return fieldEditor === undefined ? emptyFieldRemoval : planObjectFieldRemoval(object, snapshot, fieldEditor, selectedIds);
  });
  return {
    isExportedLiveObject: objectRemovals.some((removal) => removal.isExportedLiveObject),
    fields: objectRemovals.flatMap(({ fields }) => fields),
    edits: sortEdits(objectRemovals.flatMap(({ edits }) => edits)),
    problems: [...new Set(objectRemovals.flatMap(({ problems }) => problems))],
    version: file.version,
  };
}

type ObjectFieldRemoval = Omit<UnownedFieldRemoval, "version">;

const emptyFieldRemoval: ObjectFieldRemoval = { isExportedLiveObject: false, fields: [], edits: [], problems: [] };
const noLiveObjectMessage = "There is no live object to compare with. Connect to the cluster first";

/** Locates and removes the fields of one object in the open file's text. */
interface ObjectFieldEditor {
  /** Returns a field's range in the open file; undefined if another file sets the field. */
  locateField(path: FieldPath): Range | undefined;
  removeFields(paths: readonly FieldPath[]): FieldRemovalResult;
  /** The other overlays that are built from this text. In them, the same fields may have other owners. */
  readonly overlaysSharingFile: readonly string[];
}

function createManifestFieldEditor({ yamlDocument }: LocatedObject, { object, kind }: Snapshot): ObjectFieldEditor {
  return {
    locateField: (path) => findFieldLocations(object, path, kind.type).map(({ entry }) => shiftRange(entry, yamlDocument.start))[0],
    removeFields(paths) {
      const { edits, refused } = dropFields(object, paths, kind.type);
      return { refused, edits: edits.map(({ range, newText }) => ({ range: shiftRange(range, yamlDocument.start), newText })) };
    },
    overlaysSharingFile: [],
  };
}

function createRenderedFieldEditor(
  build: UnitBuild,
  file: OpenFile,
  { yamlDocument }: LocatedObject,
  { kind }: Snapshot,
): ObjectFieldEditor | undefined {
  const { objects } = build.rendering;
  const object = objects[build.file.parts.indexOf(yamlDocument)];
  if (object === undefined) return undefined;
  const origin = object.sources.get("");
  const objectsFromSameText = objects.filter(
    ({ sources }) => sources.get("")?.file === file.path && sources.get("")?.value.start === origin?.value.start,
  );
  return {
    locateField(path) {
      const source = findFieldSource(object, path, kind.type);
      if (source === undefined || source.file !== file.path) return undefined;
      return { start: (source.key ?? source.value).start, end: source.value.end };
    },
    removeFields: (paths) =>
      objectsFromSameText.length > 1
        ? { edits: [], refused: paths.map((path) => ({ path, reason: "several objects are made from this text" })) }
        : removeFieldsFromSourceFile(build, file, object, paths, kind.type),
    overlaysSharingFile: listOtherUnitsUsing(build, file),
  };
}

function planObjectFieldRemoval(
  object: LocatedObject,
  snapshot: Snapshot,
  fieldEditor: ObjectFieldEditor,
  selectedIds: ReadonlySet<string> | undefined,
): ObjectFieldRemoval {
  const name = formatObjectKey(object.summary.key);
  const problem = explainUnknownOwners(snapshot);
  const problems = problem === undefined ? [] : [`The owners of ${name} are not known: ${problem}`];
  const unownedFields = findUnownedFields(snapshot).filter(({ cause }) => problem === undefined || cause === "serverSet");
  if (unownedFields.length === 0) return { ...emptyFieldRemoval, problems };
  const refusalReasonByPath = new Map(
    fieldEditor.removeFields(unownedFields.map(({ path }) => path)).refused.map(({ path, reason }) => [path, reason]),
  );
  const fields = unownedFields.flatMap((field): readonly (LocatedUnownedField & { readonly path: FieldPath })[] => {
    const { path, cause } = field;
    const range = fieldEditor.locateField(path);
    if (range === undefined) return [];
    const id = `${object.yamlDocument.start} ${object.objectIndex} ${printPath(path)}`;
    const row = { ...field, id, range, object: name, name: formatShortFieldPath(path) };
    if (field.state === "locked") return [row];
    const sharedFileReason =
      fieldEditor.overlaysSharingFile.length > 0 && cause !== "serverSet"
        ? `the file also serves ${formatList(fieldEditor.overlaysSharingFile)}`
        : undefined;
    const reason = [field.reason, refusalReasonByPath.get(path) ?? sharedFileReason].filter(Boolean).join("; ");
    const isTicked = selectedIds?.has(id) ?? (field.state === "ticked" && sharedFileReason === undefined);
    return [{ ...row, reason, state: refusalReasonByPath.has(path) ? "locked" : isTicked ? "ticked" : "unticked" }];
  });
  const { edits } = fieldEditor.removeFields(fields.flatMap(({ path, state }) => (state === "ticked" ? [path] : [])));
  return { isExportedLiveObject: isExportedFromCluster(snapshot), fields, edits, problems };
}

/** Explains why an object's field owners are unknown. Returns undefined if they are known, or if the object does not exist yet. */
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

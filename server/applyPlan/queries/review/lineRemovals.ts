/** Lists the unowned fields that one file sets, and the edits that remove them by deleting its lines. */

import type { FieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { printPath } from "../../../../shared/fieldpath/printPath.ts";
import { sortEdits } from "../../../../shared/manifest/applyEdits.ts";
import { dropFields, type FieldRemovalResult } from "../../../../shared/manifest/dropFields.ts";
import { findFieldLocations } from "../../../../shared/manifest/locate.ts";
import type { TextEdit } from "../../../../shared/manifest/model.ts";
import { type Range, shiftEdits, shiftRange } from "../../../../shared/manifest/model.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { nameFieldBriefly } from "../../../../shared/ownership/wording/fieldNames.ts";
import { formatObjectKey, formatOwnerNames, formatShortFieldPath } from "../../../../shared/ownership/wording/words.ts";
import { groupBy } from "../../../../shared/util/collections.ts";
import { formatList } from "../../../../shared/util/text.ts";
import {
  findUnownedFields,
  isExportedFromCluster,
  listFieldsNotRecreated,
  listPossibleAppliers,
  listPossiblyAssignedFields,
  type UnownedField,
} from "../../../checks/fixes/public.ts";
import { findRemovalCost, isControllersField, mayBeControllersField } from "../../../checks/resolutions/public.ts";
import { findFieldSource } from "../../../desiredState/render/public.ts";
import { findOwnersSnapshot } from "../../analysis/exportSnapshot.ts";
import { toOpenFileEdits } from "../../analysis/locations.ts";
import type { UnitBuild } from "../../builds/builds.ts";
import { findUnitProblem } from "../../builds/fileUnits.ts";
import { listDocumentsFromFile } from "../../builds/sourceLocations.ts";
import { judgeTexts } from "../../edits/judge/texts.ts";
import { type FixScope, hasUnitToEdit, isEditedInPlace } from "../../edits/scope.ts";
import { listOtherUnitsUsing } from "../../edits/sourceFixes.ts";
import { removeFieldsFromSourceFile } from "../../edits/strategies/lineRemoval.ts";
import type { LocatedObject, OpenFile, YamlDocument } from "../../openFiles/openFile.ts";
import { getPlanFileName } from "../../plan/fragment.ts";
import type {
  LocatedUnownedField,
  OtherManagers,
  RemoveUnownedFieldsOptions,
  UnownedFieldRemoval,
} from "../../types/review.ts";
import { noObjectHereMessage } from "../context.ts";
import { isRemovalChosen, type PendingField } from "./pendingFields.ts";

function listObjectsFromFile({ context, file, build }: FixScope): readonly LocatedObject[] {
  const documents = build === undefined ? file.parts : listDocumentsFromFile(build, file);
  return documents.flatMap((yamlDocument) => context.analysis.listObjects(build?.file ?? file, yamlDocument));
}

export interface LineRemovalOptions extends Omit<RemoveUnownedFieldsOptions, "offset"> {
  /** The objects to clean up. Absent: all that the file contributes to. */
  readonly objects?: readonly LocatedObject[] | undefined;
  /**
   * If set, a field is also listed at the line of an open Helm template that prints it. Otherwise each field is listed
   * once, where its value is set.
   */
  readonly includesTemplateLines?: true;
  /** The IDs of the fields that only their resolutions may edit. They are listed, but not removed. */
  readonly disputedIds?: ReadonlySet<string>;
}

/** Plans what deleting lines of this file achieves. The fields that need another edit are `pending`. */
export function planLineRemovals({ context, file, build }: FixScope, options: LineRemovalOptions): LineRemoval {
  const { analysis, builds, sources } = context;
  const { objects = listObjectsFromFile({ context, file, build }), includesTemplateLines = false } = options;
  const createProblemResult = (problem: string): LineRemoval => ({ ...emptyFieldRemoval, problems: [problem] });
  const isBroken = (part: YamlDocument): boolean =>
    part.lastValidParse != null || sources.documentCache.summary(part).kind === "broken";
  const yamlDocuments = options.objects?.length ? options.objects.map(({ yamlDocument }) => yamlDocument) : file.parts;
  if (build === undefined ? yamlDocuments.some(isBroken) : builds.isStaleBuildKeptWhileTyping(build.file))
    return createProblemResult(unparsedMessage);
  if (objects.length === 0) return createProblemResult(findUnitProblem(builds.listUnits(file)) ?? noObjectHereMessage);
  if (file.role.kind === "savedLive")
    return createProblemResult("This file is a dump of a live object. Copy it to another folder first");
  const objectRemovals = objects.map((object): LineRemoval => {
    const comparison = analysis.getSnapshot(object);
    if (comparison === undefined)
      return { ...emptyFieldRemoval, problems: [findUnitProblem(builds.listUnits(file)) ?? noLiveObjectMessage] };
    const snapshot = findOwnersSnapshot(sources, object, comparison);
    const fieldEditor =
      build === undefined
        ? createManifestFieldEditor(object, snapshot)
        : createRenderedFieldEditor(build, file, object, snapshot, includesTemplateLines);
    const hasDeployer = sources.appliers.findDeployer(object.file, snapshot.live) !== undefined;
    const target = { object, snapshot, file, build, hasDeployer };
    return fieldEditor === undefined ? emptyFieldRemoval : planObjectFieldRemoval(target, fieldEditor, options);
  });
  return mergeLineRemovals(objectRemovals);
}

/** Merges several removals into one. The merged `edits` are valid only if all removals are for the same file. */
export function mergeLineRemovals(removals: readonly LineRemoval[]): LineRemoval {
  const unknownAppliers = removals.flatMap((removal) => removal.unknownAppliers);
  return {
    isExportedLiveObject: removals.some((removal) => removal.isExportedLiveObject),
    fields: removals.flatMap(({ fields }) => fields),
    edits: sortEdits(removals.flatMap(({ edits }) => edits)),
    problems: [...new Set(removals.flatMap(({ problems }) => problems))],
    // Several files may set fields of one rendered object.
    unknownAppliers: [...groupBy(unknownAppliers, ({ objectId }) => objectId).values()].map(([first]) => first),
    pending: removals.flatMap(({ pending }) => pending),
    keptAssignments: removals.flatMap(({ keptAssignments = [] }) => keptAssignments),
  };
}

export interface LineRemoval
  extends Pick<
    UnownedFieldRemoval,
    "isExportedLiveObject" | "fields" | "problems" | "unknownAppliers" | "keptAssignments"
  > {
  readonly edits: readonly TextEdit[];
  readonly pending: readonly PendingField[];
}

/** Returns an ID for a field that stays the same across the requests of one review, even if the file is edited. */
export function getFieldId({ summary }: LocatedObject, path: FieldPath): string {
  return `${summary.id} ${printPath(path)}`;
}

const emptyFieldRemoval: LineRemoval = {
  isExportedLiveObject: false,
  fields: [],
  edits: [],
  problems: [],
  unknownAppliers: [],
  pending: [],
};
export const unparsedMessage = "The file does not parse. Correct its syntax first";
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
    locateField: (path) =>
      findFieldLocations(object, path, kind.type).map(({ entry }) => shiftRange(entry, yamlDocument.start))[0],
    removeFields(paths) {
      const { edits, refused } = dropFields(object, paths, kind.type);
      return { refused, edits: shiftEdits(edits, yamlDocument.start) };
    },
    overlaysSharingFile: [],
  };
}

function createRenderedFieldEditor(
  build: UnitBuild,
  file: OpenFile,
  { yamlDocument }: LocatedObject,
  { kind }: Snapshot,
  includesTemplateLines: boolean,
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
      const valueSource = findFieldSource(object, path, kind.type);
      const isTemplateLine = includesTemplateLines && file.role.kind === "template" && valueSource?.file !== file.path;
      const source = isTemplateLine ? valueSource?.writtenBy : valueSource;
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

interface RemovalTarget extends Pick<PendingField, "snapshot" | "file" | "build"> {
  readonly object: LocatedObject;
  /** Whether the Flux or Argo CD object that applies the object is known. */
  readonly hasDeployer: boolean;
}

function planObjectFieldRemoval(
  target: RemovalTarget,
  fieldEditor: ObjectFieldEditor,
  { skipsCommands, skipsRendering, review, disputedIds }: LineRemovalOptions,
): LineRemoval {
  const { object, snapshot } = target;
  const pending: PendingField[] = [];
  const name = formatObjectKey(object.summary.key);
  const problem = explainUnknownOwners(snapshot);
  const problems = problem === undefined ? [] : [`The owners of ${name} are not known: ${problem}`];
  const unownedFields = findUnownedFields(snapshot).filter(
    ({ cause }) => problem === undefined || cause === "serverSet",
  );
  const managers = problem === undefined ? listPossibleAppliers(snapshot) : [];
  const unknownAppliers = managers.length === 0 ? [] : [{ objectId: object.summary.id, object: name, managers }];
  if (unownedFields.length === 0) return { ...emptyFieldRemoval, problems, unknownAppliers };
  const paths = unownedFields.map(({ path }) => path);
  const removal = fieldEditor.removeFields(paths);
  const [forbidden] = judgeTexts(toOpenFileEdits(target.file, removal.edits));
  const refusalReasonByPath = new Map(
    forbidden ? paths.map((path) => [path, forbidden.text]) : removal.refused.map(({ path, reason }) => [path, reason]),
  );
  const rows = unownedFields.flatMap((field): readonly LocatedUnownedField[] => {
    const { isCoveredBy: _, ...facts } = field;
    const { path, cause } = field;
    const range = fieldEditor.locateField(path);
    if (range === undefined) return [];
    const id = getFieldId(object, path);
    const place = { id, objectId: object.summary.id, file: getPlanFileName(target.file), range };
    const row = {
      ...facts,
      ...place,
      object: name,
      name: formatShortFieldPath(path),
      otherManagers: cause === "otherManager" ? describeOtherManagers(snapshot, field) : undefined,
      isSafeToRemove: false,
      isRecreated: false,
    };
    if (field.state === "locked") return [row];
    if (needsRendering(target, field, refusalReasonByPath.has(path), fieldEditor.overlaysSharingFile.length > 0)) {
      const ownedField = { path, managers: field.owners };
      const isKeptWriting = !field.isUsersContent && isControllersField(snapshot, ownedField);
      // If a controller keeps writing the field, `field.reason` describes the effect of deleting the line. This field
      // needs a different edit, so name its owner instead.
      const reason = isKeptWriting ? `set by ${formatOwnerNames(snapshot, field.owners)}` : field.reason;
      const pendingRow = {
        ...row,
        reason,
        state: "unticked",
        isSafeToRemove: field.state === "ticked" || (isKeptWriting && field.isCoveredBy("click")),
      } as const;
      if (!disputedIds?.has(id)) pending.push({ ...target, row: pendingRow, field: ownedField });
      return [pendingRow];
    }
    const sharedFileReason =
      fieldEditor.overlaysSharingFile.length > 0 && cause !== "serverSet"
        ? `the file also serves ${formatList(fieldEditor.overlaysSharingFile)}`
        : undefined;
    const reason = [field.reason, refusalReasonByPath.get(path) ?? sharedFileReason].filter(Boolean).join("; ");
    const isKept = field.command && skipsCommands;
    if (refusalReasonByPath.has(path)) return [{ ...row, reason, state: "locked" }];
    const isSafeToRemove = field.state === "ticked" && sharedFileReason === undefined && !isKept;
    const isTicked =
      !disputedIds?.has(id) && isRemovalChosen(review, { ...row, isSafeToRemove }, sharedFileReason !== undefined);
    return [{ ...row, reason, isSafeToRemove, state: isTicked ? "ticked" : "unticked" }];
  });
  const removedPaths = rows.filter(({ state }) => state === "ticked").map(({ path }) => path);
  const { edits } = fieldEditor.removeFields(removedPaths);
  // A request at the cursor says nothing about a new cluster, so it is spared the simulation.
  const lostPaths = new Set(skipsRendering ? removedPaths : listFieldsNotRecreated(snapshot, removedPaths));
  const fields = rows.map((row) => ({ ...row, isRecreated: row.state === "ticked" && !lostPaths.has(row.path) }));
  const keptPaths = problem === undefined ? [] : listPossiblyAssignedFields(snapshot);
  const keptAssignments =
    keptPaths.length === 0 ? [] : [{ object: name, names: keptPaths.map((path) => nameFieldBriefly(path)) }];
  const isExportedLiveObject = isExportedFromCluster(snapshot);
  return { isExportedLiveObject, fields, edits, problems, unknownAppliers, pending, keptAssignments };
}

function describeOtherManagers(snapshot: Snapshot, field: UnownedField): OtherManagers {
  const ownedField = { path: field.path, managers: field.owners };
  const cost = findRemovalCost(snapshot, ownedField);
  const keeper = isControllersField(snapshot, ownedField) ? formatOwnerNames(snapshot, field.owners) : undefined;
  return { keeper, cost, isPlainlyRemovable: field.isCoveredBy("list"), needsReview: !field.isCoveredBy("click") };
}

/**
 * Whether the edit for a field must be found by rendering. That is needed if deleting the field's line in this file
 * would not leave the field to its owner, or would also change other units.
 */
function needsRendering(
  { snapshot, file, build, hasDeployer }: RemovalTarget,
  field: UnownedField,
  isRefused: boolean,
  isShared: boolean,
): boolean {
  const ownedField = { path: field.path, managers: field.owners };
  if (field.cause !== "otherManager") return false;
  if (isRefused && !isEditedInPlace({ file, build }) && hasUnitToEdit({ file, build })) return true;
  const canBeIgnored = hasDeployer && snapshot.policy?.advice?.ignoreField !== undefined;
  if (field.changesLiveValue && canBeIgnored && isControllersField(snapshot, ownedField)) return true;
  return (isShared || build?.release !== undefined) && mayBeControllersField(snapshot, ownedField);
}

/**
 * Explains why an object's field owners are unknown. Returns undefined if they are known, or if the object does not
 * exist yet.
 */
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

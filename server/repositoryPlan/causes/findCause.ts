/** Chooses, among the edits that can reach a unit, the one that causes a finding. */

import path from "node:path";
import { stringAt } from "../../../shared/fieldpath/value.ts";
import type { Range } from "../../../shared/manifest/model.ts";
import { readObjectKey } from "../../../shared/manifest/objectKey.ts";
import { collectReachable, getOrCompute } from "../../../shared/util/collections.ts";
import type { PlanFinding, PlannedObject, PredictedUnit } from "../../applyPlan/types/public.ts";
import { removesObject } from "../../checks/rules/public.ts";
import { listUnitAndAncestors } from "../../desiredState/catalog/public.ts";
import {
  type ApplyUnit,
  getObjectId,
  listValueSources,
  type ObjectId,
  type SourceLocation,
} from "../../desiredState/deployers/public.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import { listFolderAndAncestors, toSlashes } from "../../io/files/public.ts";
import { listIncludingFolders, type Sides } from "../changes/changedInputs.ts";
import type { FormerTexts } from "../placement/unitEvidence.ts";
import { type Edit, locateSourcePath } from "./edits.ts";
import {
  createFailureWeigher,
  dropsDocument,
  dropsPath,
  findHeaviest,
  getDocumentName,
  isDocumentOf,
  isProjectEdit,
  weighForDeletion,
} from "./evidence.ts";
import { renderFormerUnit } from "./formerUnit.ts";

export interface ChangeSinceBase extends Sides {
  readonly formerTexts: FormerTexts;
  findFormerUnit(unit: ApplyUnit): ApplyUnit | undefined;
}

export interface Cause extends SourceLocation {
  /** Describes a removal that the line itself cannot show, such as "an entry was removed next to this line". */
  readonly note?: string | undefined;
  /** Names what was removed next to the line. */
  readonly removed?: string | undefined;
  /** Set if the cause is the deletion of this file. The location is then a substitute, such as the deployer's path. */
  readonly deletedFile?: string;
  readonly edit?: Edit;
}

export type CauseFinder = (finding: PlanFinding, planned: PlannedObject | undefined) => Cause | undefined;

interface CauseContext {
  readonly change: ChangeSinceBase | undefined;
  readonly edits: readonly Edit[];
  /** The present texts of the edited files, and of the file that declares the unit. */
  readonly texts: ReadonlyMap<string, string>;
  /**
   * The cause of each deletion found so far. All units of a commit share this map: when a generator such as an
   * ApplicationSet is deleted, the objects that are deleted with it appear in a later plan than the generator does.
   */
  readonly causesByDeletedObject: Map<ObjectId, Cause | undefined>;
}

export async function createCauseFinder(
  run: PredictedUnit,
  { change, edits: allEdits, texts, causesByDeletedObject }: CauseContext,
): Promise<CauseFinder> {
  const former =
    change && run.objects.some(({ removal }) => removal)
      ? await renderFormerUnit(change, change.findFormerUnit(run.unit))
      : undefined;
  const declarations = listUnitAndAncestors(run.unit).map(({ declaredAt }) => declaredAt);
  const inputFiles = new Set([...run.texts.files, ...(former?.files ?? []), ...declarations.map(({ file }) => file)]);
  const edits = allEdits.filter((edit) => inputFiles.has(edit.file) || dropsDocument(edit) || isProjectEdit(edit));
  const causesById = new Map<ObjectId, Cause | undefined>();
  const isDeleted = (file: string): boolean => !texts.has(file) && !run.texts.files.includes(file);
  const repositoryRoot = change?.revision.root;
  const objectsById = new Map(run.objects.map((planned) => [getObjectId(planned.object), planned]));
  const newObjects = run.objects.flatMap(({ object, removal, live }) =>
    removal || live?.state === "live" ? [] : object,
  );

  /** Whether an edit can affect `object`. Edits of other objects count only if they configure the unit. */
  function canReach(edit: Edit, object: ObjectKey | undefined): boolean {
    const kind = stringAt(edit.document, "kind");
    const name = getDocumentName(edit);
    if (!inputFiles.has(edit.file)) return false;
    if (name === undefined || stringAt(edit.document, "apiVersion")?.startsWith("kustomize.config.k8s.io/"))
      return true;
    const { declaration } = run.unit;
    const declarationKey = declaration && readObjectKey(declaration.value);
    return (
      [object, declarationKey].some((key) => key !== undefined && isDocumentOf(edit, key)) ||
      declarations.some((declaredAt) => isAt(declaredAt, edit.file, edit.documentRange)) ||
      declaration?.references?.includes(`${kind} ${name}`) === true
    );
  }

  function toCause(edit: Edit | undefined): Cause | undefined {
    if (edit === undefined) return undefined;
    const { file, range, before, after } = edit;
    const isRemoval = before !== undefined && after === undefined;
    const removed = isRemoval ? nameRemovedEntry(edit) : undefined;
    const note = removed && `${removed} was removed next to this line`;
    if (range !== undefined) return { file, range, note, removed, edit };
    if (!isDeleted(file)) return undefined;
    const referrer = findHeaviest(allEdits, (other) =>
      Number(other.range !== undefined && dropsPath(other, file, repositoryRoot)),
    );
    return toCause(referrer);
  }

  /** A finding cannot point into a deleted file, so a note at the substitute location names it. */
  function toDeletedFileCause(edit: Edit, file: string, range: Cause["range"]): Cause {
    const note = `${toSlashes(path.relative(repositoryRoot ?? "", edit.file))} was deleted`;
    return { file, range, note, edit, deletedFile: edit.file };
  }

  function findDeletionCause(object: ObjectKey): Cause | undefined {
    const origin = former?.findOrigin(object);
    const deletion = {
      object,
      newObjects: newObjects.filter(({ kind }) => kind === object.kind),
      origins: change && origin ? listOrigins(change, origin) : [],
      repositoryRoot,
    };
    // If the base did not render the object either, no edit since the base can have caused its deletion.
    const candidates = former && origin === undefined ? [] : edits.filter((edit) => canReach(edit, object));
    const edit = findHeaviest(candidates, (candidate) => weighForDeletion(candidate, deletion));
    const cause = toCause(edit);
    if (cause !== undefined) return cause;
    // The edit has no range if a template changed in several places, so blame the start of the file.
    if (edit !== undefined && edit.file === origin && !isDeleted(origin))
      return { file: origin, range: { start: 0, end: 0 } };
    if (edit !== undefined && isDeleted(edit.file) && run.unit.declaration !== undefined) {
      const { file, range } = run.unit.declaredAt;
      return toDeletedFileCause(edit, file, locateSourcePath(file, texts.get(file) ?? "", range.start) ?? range);
    }
    // If the object was renamed, use the location of the removal finding on the object with the new name.
    const removed = objectsById.get(getObjectId(object));
    const successor = removed?.removal?.successor;
    // A plain Helm release has no deployer object to blame for a deleted template, so keep the finding's location.
    if (edit !== undefined && isDeleted(edit.file) && removed !== undefined && successor === undefined)
      return toDeletedFileCause(edit, removed.file, removed.range);
    const renamed =
      successor &&
      run.objects.find(
        (one) => !one.removal && one.object.kind === successor.kind && one.object.name === successor.name,
      );
    return renamed?.findings.find(({ code }) => code === removesObject.code);
  }

  /**
   * Finds the edit of a ConfigMap or Secret that supplies the unit's values or variables. Returns undefined if the
   * unit's own manifest is edited too.
   */
  function findInputEdit(): Edit | undefined {
    const { deployer, declaredAt } = run.unit;
    if (edits.some(({ file, documentRange }) => isAt(declaredAt, file, documentRange))) return undefined;
    const inputs = listValueSources(deployer);
    return findHeaviest(allEdits, (edit) =>
      inputs.some((key) => isDocumentOf(edit, key)) ? 1 + Number(edit.before !== undefined) : 0,
    );
  }

  return (finding, planned) => {
    // A race between a unit's files and its values or variables is reported at the unit's declaration. The change may
    // not touch that file, so move the finding to the edited value.
    const isRace =
      planned?.timing?.cause === "race" && isAt(finding, run.unit.declaredAt.file, run.unit.declaredAt.range);
    const inputCause = isRace && !planned.removal ? toCause(findInputEdit()) : undefined;
    if (inputCause !== undefined) return inputCause;
    const isOnEdit = edits.some(({ file, range, keys, before, documentRange }) =>
      isAt(finding, file, keys.length === 0 && before === undefined ? (documentRange ?? range) : range),
    );
    const isOfDeletion = finding.code === removesObject.code || planned?.removal !== undefined;
    const deleted = isOfDeletion && planned ? findDeletedObject(run, objectsById, planned) : undefined;
    if (isOnEdit && (deleted === undefined || finding.isAtChartValue)) return undefined;
    const reachesObject = (edit: Edit): boolean => canReach(edit, finding.object);
    if (deleted === undefined) return toCause(findHeaviest(edits, createFailureWeigher(finding, reachesObject)));
    const id = getObjectId(deleted);
    if (!objectsById.has(id)) return causesByDeletedObject.get(id) ?? findDeletionCause(deleted);
    const cause = getOrCompute(causesById, id, () => findDeletionCause(deleted));
    causesByDeletedObject.set(id, cause);
    return cause;
  };
}

/** Names a removed entry. Only a path in a kustomization is quoted, since a URL or other value may hold a secret. */
function nameRemovedEntry({ keys, before }: Edit): string {
  if (keys.length === 0) return "a document";
  const isListed = keys.length === 1 && ["resources", "components", "bases"].includes(keys[0] ?? "");
  return isListed && typeof before === "string" && /^[\w./-]{1,60}$/.test(before) ? before : "an entry";
}

export function isAt(location: SourceLocation, file: string, range: Range | undefined): boolean {
  return (
    range !== undefined &&
    location.file === file &&
    location.range.start <= range.end &&
    range.start <= location.range.end
  );
}

/**
 * Returns the object whose removal from the files causes a finding on `planned`: the object that `planned` replaces,
 * the topmost owner with which it is deleted, or `planned` itself.
 */
function findDeletedObject(
  { objects }: PredictedUnit,
  objectsById: ReadonlyMap<ObjectId, PlannedObject>,
  planned: PlannedObject,
): ObjectKey | undefined {
  const { kind, name } = planned.object;
  if (planned.removal === undefined)
    return objects.find(({ removal }) => removal?.successor?.kind === kind && removal.successor.name === name)?.object;
  const chain = collectReachable([planned.object], (key) => [objectsById.get(getObjectId(key))?.removal?.owner ?? key]);
  return [...chain].at(-1);
}

/**
 * Lists `file`, then the folders whose kustomizations include it directly or indirectly, and then its own folder and
 * that folder's ancestors.
 */
function listOrigins(sides: Sides, file: string): readonly string[] {
  const origins = new Set([file]);
  for (const origin of origins)
    for (const folder of listIncludingFolders(sides, origin === file ? file : path.join(origin, "kustomization.yaml")))
      origins.add(folder);
  return [...origins, ...listFolderAndAncestors(path.dirname(file))];
}

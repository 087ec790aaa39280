/**
 * Pairs a unit's objects in base and head. Only renderings and texts are read, so the result does not depend on any
 * prediction.
 */

import { equalValues } from "../../../shared/fieldpath/compare.ts";
import type { Value } from "../../../shared/fieldpath/value.ts";
import { isLocalToolConfig } from "../../../shared/manifest/couldBeManifest.ts";
import { splitDocuments } from "../../../shared/manifest/documents.ts";
import type { GapCause } from "../../../shared/manifest/gapCause.ts";
import { readDocumentsAsKubectl } from "../../../shared/manifest/kubectlValues.ts";
import type { ManifestDocument } from "../../../shared/manifest/model.ts";
import { readObjectKey } from "../../../shared/manifest/objectKey.ts";
import { isDocumentTooLarge } from "../../../shared/manifest/parseDocument.ts";
import { nameContainsPlaceholder } from "../../../shared/manifest/placeholders.ts";
import { hasSecretKindLine, maskSecret } from "../../../shared/masking/maskSecret.ts";
import { describeHelmOrArgoHook } from "../../../shared/ownership/owners/deployers.ts";
import { findBundledKind } from "../../../shared/schema/bundled.ts";
import { getOrCompute, groupBy, memoize } from "../../../shared/util/collections.ts";
import type { ContentStore } from "../../applyPlan/openFiles/public.ts";
import type { RenderedUnit } from "../../desiredState/catalog/public.ts";
import { type ApplyUnit, getObjectId, isSyncHook, type ObjectId } from "../../desiredState/deployers/public.ts";
import { gapCauseByRefusalCode } from "../../desiredState/render/public.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import { hashWithProcessKey } from "../../io/files/processDigest.ts";
import { toWorkingTreePath } from "../../io/files/public.ts";
import type { BuiltUnit, UnitTree } from "../selection/unitTree.ts";
import type { Sides } from "./changedInputs.ts";
import { listChangedReferences, listChangedVariables, usesVariable } from "./compareBuilds.ts";

/** An object as one side has it. */
export interface ObjectVersion {
  readonly key: ObjectKey;
  /** Secret values are masked. */
  readonly value: Value;
  /** The path in the working tree of the file in which the object begins. */
  readonly file: string | undefined;
  /**
   * Set for a chart's object that a Helm upgrade does not apply. `crd` is a CRD in `crds/`, and `idleHook` is the
   * outline of a hook that runs only in another operation.
   */
  readonly extra?: "crd" | "idleHook";
}

/** The definitions of one object. A side has several if it defines the object twice, or if the name is generated. */
export interface ObjectDifference {
  readonly before: readonly ObjectVersion[];
  readonly after: readonly ObjectVersion[];
}

export interface ObjectVersions {
  readonly differences: ReadonlyMap<ObjectId, ObjectDifference>;
  /** The objects of the base's rendering that a deployer may prune, and whose names are known. */
  readonly formerKeys: readonly ObjectKey[];
  /**
   * Says whether an object is equal in base and head. `rendered`: both render the same, but some values are only known
   * at apply time. Undefined if the object differs or was not compared.
   */
  findEquality(key: ObjectKey, file: string): "certain" | "rendered" | undefined;
  /** Set if the head's rendering may lack objects of these kinds, or of any. */
  readonly missingKinds: readonly string[] | "any";
  /** Why either side's rendering lacks objects. */
  readonly missingCauses: readonly GapCause[];
  /** Whether an object that the deployer looks up, such as its source, differs. */
  readonly hasChangedReferences: boolean;
  /** Whether the head lacks an object whose name is masked. `differences` cannot show that. */
  readonly lacksHiddenObject: boolean;
}

/** Undefined if a side has no rendering. `before` is undefined for a new unit. */
export function pairObjects(sides: Sides, before: BuiltUnit | undefined, after: BuiltUnit): ObjectVersions | undefined {
  if (!hasObjectList(after) || (before !== undefined && !hasObjectList(before))) return undefined;
  const was = before?.rendered;
  const is = after.rendered;
  const sameFiles =
    before === undefined || was !== undefined || is !== undefined
      ? new Set<string>()
      : listSameFiles(sides, before, after);
  const hasSameCrds = String(was?.rendering.crds) === String(is?.rendering.crds);

  function listVersions(tree: UnitTree, { selection, rendered }: BuiltUnit): readonly ObjectVersion[] {
    if (rendered !== undefined)
      return [
        ...listRenderedObjects(sides, rendered),
        ...listIdleHooks(rendered),
        ...(hasSameCrds ? [] : listChartCrds(rendered)),
      ];
    return selection.inputs.flatMap(({ name, path = name, text }) => {
      const file = toWorkingTreePath(sides.revision, path);
      if (sameFiles.has(file) || tree.files.getRole(path).kind !== "manifest") return [];
      return getManifestReader(tree.files.index)(text, file, tree.contentStore);
    });
  }

  const references = was && is ? listChangedReferences(was, is) : [];
  const changedVariables = listChangedVariables(references);
  const versionsAfter = listVersions(sides.head, after);
  const versionsBefore = before ? listVersions(sides.base, before) : [];
  const differences = new Map(listDifferences(versionsBefore, versionsAfter));
  const equalities = new Map<ObjectId, "certain" | "rendered">();
  for (const [index, { key, value }] of versionsAfter.entries())
    if (!usesVariable(value, changedVariables))
      getOrCompute(equalities, getObjectId(key), () =>
        is?.rendering.objects[index]?.unknownInputs?.length ? "rendered" : "certain",
      );
  const leftOut = is?.rendering.leftOut ?? [];
  const hiddenIdentities = new Set(is?.rendering.objects.map(({ hiddenIdentity }) => hiddenIdentity));
  return {
    differences,
    formerKeys: was === undefined ? [] : listPrunableKeys(was.unit, versionsBefore),
    lacksHiddenObject: (was?.rendering.objects ?? []).some(
      ({ hiddenIdentity }) => hiddenIdentity !== undefined && !hiddenIdentities.has(hiddenIdentity),
    ),
    findEquality: createEqualityLookup(differences, equalities, sameFiles),
    missingKinds: leftOut.some(({ kinds }) => kinds === undefined) ? "any" : leftOut.flatMap(({ kinds = [] }) => kinds),
    missingCauses: [...(was?.rendering.leftOut ?? []), ...leftOut].flatMap(({ code, kinds }) =>
      kinds?.length === 0 ? [] : gapCauseByRefusalCode[code],
    ),
    hasChangedReferences: references.length > 0,
  };
}

function listPrunableKeys(unit: ApplyUnit, versions: readonly ObjectVersion[]): readonly ObjectKey[] {
  return versions
    .filter(({ extra, value }) => extra === undefined && !isHookOfUnit(unit, value))
    .flatMap(({ key }) => (key.name === "" || nameContainsPlaceholder(`${key.namespace}/${key.name}`) ? [] : key));
}

export function isHookOfUnit(unit: ApplyUnit, value: Value): boolean {
  return isSyncHook(unit, value) || (unit.source.kind === "chart" && describeHelmOrArgoHook(value) !== undefined);
}

/** A separate function, so that the returned closure does not keep both renderings in memory. */
function createEqualityLookup(
  differences: ObjectVersions["differences"],
  equalities: ReadonlyMap<ObjectId, "certain" | "rendered">,
  sameFiles: ReadonlySet<string>,
): ObjectVersions["findEquality"] {
  return (key, file) => {
    const id = getObjectId(key);
    if (differences.has(id)) return undefined;
    return sameFiles.has(file) ? "certain" : equalities.get(id);
  };
}

/** Lists the objects whose definitions differ. */
export function listDifferences(
  before: readonly ObjectVersion[],
  after: readonly ObjectVersion[],
): readonly (readonly [ObjectId, ObjectDifference])[] {
  const groupById = (versions: readonly ObjectVersion[]) => groupBy(versions, ({ key }) => getObjectId(key));
  const beforeById = groupById(before);
  const afterById = groupById(after);
  const toValues = (versions: readonly ObjectVersion[]): Value => versions.map(({ value }) => value);
  return [...new Set([...afterById.keys(), ...beforeById.keys()])].flatMap((id) => {
    const difference = { before: beforeById.get(id) ?? [], after: afterById.get(id) ?? [] };
    return equalValues(toValues(difference.before), toValues(difference.after)) ? [] : [[id, difference] as const];
  });
}

/** Reads the objects of a manifest as they are written. */
export function readWrittenObjects(text: string, file: string): readonly ObjectVersion[] {
  return createManifestReader()(text, file);
}

/** Returns a `readWrittenObjects` that parses only the documents that the manifest it read last did not have. */
function createManifestReader(): (text: string, file: string, store?: ContentStore) => readonly ObjectVersion[] {
  let lastFile: string | undefined;
  let versionsByText = new Map<string, readonly ObjectVersion[]>();
  return (text, file, store) => {
    const documentTexts = /^\s*[{[]/.test(text) ? [text] : splitDocuments(text).map((document) => document.text);
    const known = file === lastFile ? versionsByText : undefined;
    const readings = documentTexts.map(
      (one) => [one, known?.get(one) ?? readDocumentObjects(one, file, store)] as const,
    );
    lastFile = file;
    versionsByText = new Map(readings);
    return readings.flatMap(([, versions]) => versions);
  };
}

/** The editor's indexes outlive a plan, and its next plan reads the same file with one document changed. */
const getManifestReader = memoize((_index: object) => createManifestReader());

function readDocumentObjects(text: string, file: string, store: ContentStore | undefined): readonly ObjectVersion[] {
  if (isDocumentTooLarge(text)) return [];
  const isSecret = hasSecretKindLine(text);
  return (listParsedValues(store?.parses.peek(text)) ?? readDocumentsAsKubectl(text).documents)
    .map((value) => toVersion(value, file, isSecret))
    .filter(
      ({ key: { apiVersion, kind } }) => apiVersion !== "" && kind !== "" && !isLocalToolConfig(apiVersion, kind),
    );
}

/** Undefined unless the parse has the text's objects as kubectl reads them: all of them, and unmasked. */
function listParsedValues(document: ManifestDocument | undefined): readonly Value[] | undefined {
  if (document?.kind !== "objects" || document.lacks !== undefined || document.hasNestedList) return undefined;
  const { objects } = document;
  return objects.some(({ hasMaskedValues }) => hasMaskedValues) ? undefined : objects.map(({ value }) => value);
}

function hasObjectList({ selection, rendered }: BuiltUnit): boolean {
  if (rendered === undefined) return selection.unit.source.kind === "files" && !selection.isUnused;
  return rendered.rendering.refusal === undefined && !rendered.rendering.mayBeIncomplete;
}

/** Lists the plain manifests that need not be parsed, because both sides have the same text. */
function listSameFiles({ revision }: Sides, before: BuiltUnit, after: BuiltUnit): ReadonlySet<string> {
  const formerTexts = new Map(
    before.selection.inputs.map(({ name, path = name, text }) => [toWorkingTreePath(revision, path), text]),
  );
  return new Set(
    after.selection.inputs.flatMap(({ name, path = name, text }) => (formerTexts.get(path) === text ? path : [])),
  );
}

function listRenderedObjects({ revision }: Sides, { rendering }: RenderedUnit): readonly ObjectVersion[] {
  return rendering.objects.map(({ value, sources }) => {
    const file = sources.get("")?.file;
    return toVersion(value, file && toWorkingTreePath(revision, file));
  });
}

function listIdleHooks({ rendering: { hookOutlines = [] } }: RenderedUnit): readonly ObjectVersion[] {
  return hookOutlines.map((value) => ({ ...toVersion(value, undefined), extra: "idleHook" }));
}

function listChartCrds({ rendering: { crds = [] } }: RenderedUnit): readonly ObjectVersion[] {
  const values = crds.flatMap((text) => readDocumentsAsKubectl(text).documents);
  return values.map((value) => ({ ...toVersion(value, undefined), extra: "crd" }));
}

export function toVersion(unmaskedValue: Value, file: string | undefined, isSecret = false): ObjectVersion {
  const value = maskSecret(unmaskedValue, hashWithProcessKey, isSecret);
  const key = readObjectKey(value);
  const isClusterScoped = findBundledKind(key.apiVersion, key.kind)?.namespaced === false;
  return { key: isClusterScoped ? { ...key, namespace: undefined } : key, value, file };
}

/** Why a document, or an object in it, is not checked: one sentence each. */

import { stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import type { GapCause } from "../../../shared/manifest/gapCause.ts";
import { isLockedByGitCrypt } from "../../../shared/manifest/gitCrypt.ts";
import { fetchLfsAdvice, isLfsPointer } from "../../../shared/manifest/gitLfs.ts";
import { readDocumentsAsKubectl } from "../../../shared/manifest/kubectlValues.ts";
import { createLineIndex, type LineIndex } from "../../../shared/manifest/lineIndex.ts";
import { type ManifestDocument, type Range, shiftRange } from "../../../shared/manifest/model.ts";
import { tooLargeReason } from "../../../shared/manifest/parseDocument.ts";
import { parsePathRules } from "../../../shared/manifest/pathRules.ts";
import { nameContainsPlaceholder } from "../../../shared/manifest/placeholders.ts";
import { getOrCompute, memoize } from "../../../shared/util/collections.ts";
import { getToolProfile } from "../../desiredState/deployers/public.ts";
import type { FileRole } from "../../io/files/public.ts";
import { explainUncompared, isHook } from "../analysis/hooks.ts";
import type { SnapshotDependencies } from "../analysis/snapshots.ts";
import { isLiveDumpWithoutFindings } from "../liveState/dumps.ts";
import type { DocumentCache } from "../openFiles/documentCache.ts";
import type { OpenFile, YamlDocument } from "../openFiles/openFile.ts";
import type { SkippedDocument } from "../types/session.ts";

export const formatNotChecked = (reason: string): string => `Not checked: ${reason}`;

/**
 * Lists why a YAML document, or objects in it, are not checked. `problem` is the reason why the file's rendered output
 * is unknown, if it is.
 */
export function listSkippedDocuments(
  { documentCache, live }: Pick<SnapshotDependencies, "documentCache" | "live">,
  file: OpenFile,
  yamlDocument: YamlDocument,
  problem: string | undefined,
): readonly SkippedDocument[] {
  const { kind, objects, objectRanges, lacks, hasNestedList } = documentCache.summary(yamlDocument);
  const range: Range = { start: yamlDocument.start, end: yamlDocument.start + yamlDocument.text.length };
  if (file.role.kind === "rules") return listRulesFileErrors(file);
  if (kind === "empty") return [];
  const isMisconfigured = file.role.kind === "misconfigured";
  const fileReason = problem ?? explainSkippedFileRole(file.role);
  if (fileReason !== undefined && (kind === "objects" || (kind !== "broken" && !isMisconfigured))) {
    const cause = problem === undefined ? gapCauseByFileRole[file.role.kind] : "render-failed";
    return [{ range, reason: fileReason, broken: isMisconfigured, cause }];
  }
  const refuse = (reason: string, nextStep: string): SkippedDocument => ({
    range,
    reason,
    nextStep,
    broken: false,
    cause: "invalid-input",
  });
  const isManifest = file.role.kind === "manifest";
  if (isManifest && isLfsPointer(yamlDocument.text))
    return [refuse("a Git LFS pointer stands in for the file", fetchLfsAdvice)];
  const refusedDocuments: SkippedDocument[] = [];
  if (isManifest && lacks !== undefined)
    refusedDocuments.push(refuse(`an object has no ${lacks}, so it cannot be applied`, `Set ${lacks}`));
  if (isManifest && hasNestedList && !isBuiltByKustomize(file))
    refusedDocuments.push(
      refuse("a List contains another List, which kubectl refuses", "Move its items to the outer List"),
    );
  if (kind === "other" && refusedDocuments.length > 0) return refusedDocuments;
  if (kind === "other" && isManifest && isStrayDocument(documentCache, file, yamlDocument))
    return [
      refuse("a document lacks apiVersion or kind, so it cannot be applied", "Set both, or remove the --- before it"),
    ];
  if (kind !== "objects") {
    const isBroken = kind === "broken";
    return [
      {
        range,
        reason: describeSkippedDocument(documentCache, file, yamlDocument),
        broken: isBroken,
        cause: gapCauseByDocumentKind[kind],
        ...(kind === "encrypted" && { kinds: /^kind: *["']?(\w+)["']?\r?$/m.exec(yamlDocument.text)?.slice(1) ?? [] }),
        ...(kind === "tooLarge" && { nextStep: "Split it into smaller documents" }),
        ...(kind === "other" && { isNoObject: true }),
      },
    ];
  }
  const skippedObjects = objects.flatMap((object, item) => {
    const isLiveObjectView = isLiveDumpWithoutFindings(live, file, object) || file.role.kind === "savedLive";
    const reason = isLiveObjectView
      ? describeLiveObject(file)
      : explainUncompared({ live, documentCache }, file, object);
    // A hook or an object with a generated name is new each time, so it cannot conflict.
    const isApplied =
      !isLiveObjectView &&
      Object.values(object.key).some((name = "") => nameContainsPlaceholder(name)) &&
      !isHook({ live, documentCache }, file, object);
    if (reason === undefined) return [];
    const cause = isApplied ? ("unknown-input" as const) : undefined;
    const objectRange = shiftRange(objectRanges[item] ?? range, yamlDocument.start);
    return { range: objectRange, reason, broken: false, cause, isObject: true };
  });
  return [...skippedObjects, ...refusedDocuments];
}

function describeLiveObject({ role, rendered }: OpenFile): string {
  const canBeNamed = role.kind === "manifest" && rendered === undefined;
  return `this is a live object${canBeNamed ? " (name its file with -f to check or clean it)" : ""}`;
}

const gapCauseByFileRole: Readonly<Partial<Record<FileRole["kind"], GapCause>>> = {
  overlayInput: "unknown-applier",
  kustomization: "unknown-applier",
  template: "unknown-applier",
  unread: "invalid-input",
};

const gapCauseByDocumentKind: Readonly<Partial<Record<ManifestDocument["kind"], GapCause>>> = {
  template: "unknown-input",
  encrypted: "encrypted",
  tooLarge: "too-large",
};

function isBuiltByKustomize({ role, deployers }: OpenFile): boolean {
  return (
    (role.kind === "manifest" && role.listedBy !== undefined) ||
    (deployers.length > 0 && deployers.every((deployer) => getToolProfile(deployer).folders.alwaysUsesKustomize))
  );
}

/**
 * Whether a document is sent although it lacks apiVersion or kind: it is rendered, or shares its file with objects. A
 * file without any object may be a values file or a tool's configuration that nobody applies.
 */
function isStrayDocument(documentCache: DocumentCache, file: OpenFile, { text }: YamlDocument): boolean {
  if (file.rendered === undefined && !hasAnyObject(documentCache.listObjects(file))) return false;
  const lacksType = (value: Value): boolean => !stringAt(value, "apiVersion") || !stringAt(value, "kind");
  return readDocumentsAsKubectl(text).documents.some(lacksType);
}

const hasAnyObject = memoize((objectsPerDocument: readonly (readonly unknown[])[]) =>
  objectsPerDocument.some(({ length }) => length > 0),
);

/** A `.field-ownership.yaml` is skipped silently, unless it has errors. */
function listRulesFileErrors(file: OpenFile): readonly SkippedDocument[] {
  const errors = parsePathRules(file.text).problems.filter(({ severity }) => severity === "error");
  return errors.map(({ range, message }) => ({
    range,
    reason: prefixLineNumber(file, range.start, message),
    broken: true,
  }));
}

/** Explains why a file with this role is not checked at all; undefined for manifests. */
export function explainSkippedFileRole(role: FileRole): string | undefined {
  switch (role.kind) {
    case "overlayInput":
      return `input of the overlay ${role.consumedBy}, which changes it before it is applied`;
    case "kustomization":
      return "a kustomization, which is built before it is applied";
    case "disabled":
      return `commented out in ${role.disabledIn}`;
    case "values":
      return "values of a Helm chart";
    case "chart":
      return "the description of a Helm chart";
    case "template":
      return "a template of a Helm chart, which is rendered before it is applied";
    case "expectation":
      return "what a test expects to find, which is never applied";
    case "misconfigured":
      return role.problem;
    case "unread":
      return "the disk has not answered yet";
    case "manifest":
    case "savedLive":
    case "rules":
      return undefined;
  }
}

function describeSkippedDocument(documentCache: DocumentCache, file: OpenFile, yamlDocument: YamlDocument): string {
  const { kind, problems } = documentCache.parse(yamlDocument);
  switch (kind) {
    case "template":
      return "a template, which is rendered before it is applied";
    case "encrypted":
      return `encrypted with ${isLockedByGitCrypt(yamlDocument.text) ? "git-crypt" : "SOPS"}`;
    case "tooLarge":
      return tooLargeReason;
    case "broken": {
      const [firstProblem] = problems;
      if (firstProblem === undefined) return "does not parse";
      return prefixLineNumber(file, yamlDocument.start + firstProblem.range.start, firstProblem.message);
    }
    case "other":
    case "objects":
    case "empty":
      return "no Kubernetes object";
  }
}

function prefixLineNumber({ parts, text }: OpenFile, offset: number, problem: string): string {
  const lines = getOrCompute(lineIndexCache, parts, () => createLineIndex(text));
  return `line ${lines.positionAt(offset).line + 1}: ${problem}`;
}

/** Line indexes, cached by the documents that make up the text. */
const lineIndexCache = new WeakMap<readonly YamlDocument[], LineIndex>();

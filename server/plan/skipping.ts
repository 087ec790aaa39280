/** Why a document, or an object in it, is not checked: one sentence each. */

import { createLineIndex, type LineIndex } from "../../shared/manifest/lineIndex.ts";
import type { Range } from "../../shared/manifest/model.ts";
import { readPathRules } from "../../shared/manifest/pathRules.ts";
import { isPlaceholderName } from "../../shared/manifest/placeholders.ts";
import { shiftRange } from "../analysis/locations.ts";
import type { SnapshotSources } from "../analysis/snapshots.ts";
import type { DocumentCache } from "../documents/documentCache.ts";
import type { OpenFile, YamlDocument } from "../documents/openFile.ts";
import type { FileRole } from "../files/files.ts";
import { isReadOnlyView } from "../live/dumps.ts";
import type { SkippedDocument } from "../model/session.ts";

export const formatNotChecked = (reason: string): string => `Not checked: ${reason}`;

/** `problem`: why the file's rendered output is unknown. */
export function listSkippedDocuments(
  { documentCache, live }: Pick<SnapshotSources, "documentCache" | "live">,
  file: OpenFile,
  part: YamlDocument,
  problem: string | undefined,
): readonly SkippedDocument[] {
  const { kind, objects, ranges, lacks } = documentCache.summary(part);
  const documentRange: Range = { start: part.start, end: part.start + part.text.length };
  if (file.role.kind === "rules") return listSkippedConfig(file);
  if (kind === "empty") return [];
  const misconfigured = file.role.kind === "misconfigured";
  const fileReason = problem ?? describeSkippedRole(file.role);
  if (fileReason !== undefined && (kind === "objects" || (kind !== "broken" && !misconfigured))) {
    const isApplied = problem !== undefined || ["overlayInput", "template", "unread"].includes(file.role.kind);
    return [{ range: documentRange, reason: fileReason, broken: misconfigured, isApplied }];
  }
  const incomplete = lacks !== undefined && file.role.kind === "manifest" ? [describeIncomplete(lacks, documentRange)] : [];
  if (kind === "other" && incomplete.length > 0) return incomplete;
  if (kind !== "objects") {
    const broken = kind === "broken";
    return [
      { range: documentRange, reason: describeSkippedDocument(documentCache, file, part), broken, isApplied: !broken && kind !== "other" },
    ];
  }
  const skipped = objects.flatMap((object, item) => {
    const isView = isReadOnlyView(live, file, object) || file.role.kind === "savedLive";
    const reason = isView ? "this is a live object" : object.namelessReason;
    // A hook or an object with a generated name is new each time, so it cannot conflict.
    const isApplied = !isView && Object.values(object.key).some((name = "") => isPlaceholderName(name));
    return reason === undefined ? [] : [{ range: shiftRange(ranges[item] ?? documentRange, part.start), reason, broken: false, isApplied }];
  });
  return [...skipped, ...incomplete];
}

function describeIncomplete(field: string, range: Range): SkippedDocument {
  return { range, reason: `an object has no ${field}, so it cannot be applied`, nextStep: `Set ${field}`, broken: false, isApplied: true };
}

/** A `.field-ownership.yaml` is skipped silently, unless it has errors. */
function listSkippedConfig(file: OpenFile): readonly SkippedDocument[] {
  const errors = readPathRules(file.text).problems.filter(({ severity }) => severity === "error");
  return errors.map(({ range, message }) => ({
    range,
    reason: prefixLineNumber(file, range.start, message),
    broken: true,
  }));
}

/** Why nothing of a file is checked; undefined for manifests. */
export function describeSkippedRole(role: FileRole): string | undefined {
  switch (role.kind) {
    case "overlayInput":
      return `input of the overlay ${role.of}, which changes it before it is applied`;
    case "kustomization":
      return "a kustomization, which is built before it is applied";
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

function describeSkippedDocument(documentCache: DocumentCache, file: OpenFile, part: YamlDocument): string {
  const { kind, problems } = documentCache.parse(part);
  switch (kind) {
    case "template":
      return "a template, which is rendered before it is applied";
    case "encrypted":
      return "encrypted with SOPS";
    case "tooLarge":
      return "larger than 3 MiB";
    case "broken": {
      const [first] = problems;
      if (first === undefined) return "does not parse";
      return prefixLineNumber(file, part.start + first.range.start, first.message);
    }
    case "other":
    case "objects":
    case "empty":
      return "no Kubernetes object";
  }
}

function prefixLineNumber({ parts, text }: OpenFile, offset: number, problem: string): string {
  const lines = lineIndexes.get(parts) ?? createLineIndex(text);
  lineIndexes.set(parts, lines);
  return `line ${lines.positionAt(offset).line + 1}: ${problem}`;
}

/** Line indexes, cached by the documents that make up the text. */
const lineIndexes = new WeakMap<readonly YamlDocument[], LineIndex>();

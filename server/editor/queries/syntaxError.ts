/** The syntax error or the invalid document that keeps an open file from being applied. */

import { createLineIndex } from "../../../shared/manifest/lineIndex.ts";
import type { ManifestDocument } from "../../../shared/manifest/model.ts";
import { parseDocument } from "../../../shared/manifest/parseDocument.ts";
import { formatNextStep } from "../../../shared/ownership/model/nextStep.ts";
import { memoize } from "../../../shared/util/collections.ts";
import type { OpenFile, YamlDocument } from "../../applyPlan/openFiles/public.ts";
import {
  createRefusalFinding,
  createSyntaxFinding,
  listSkippedDocuments,
  locateSyntaxError,
} from "../../applyPlan/plan/public.ts";
import type { QueryContext } from "../../applyPlan/queries/public.ts";
import type { FileRole } from "../../io/files/public.ts";
import type { FileSyntaxError } from "../store/model.ts";

/** The roles of the files whose objects are applied. */
const appliedRoles: readonly FileRole["kind"][] = ["manifest", "overlayInput", "kustomization"];
/** The roles of the files that a build reads as YAML, whether or not they look like a manifest. */
const buildInputRoles: readonly FileRole["kind"][] = ["kustomization", "chart", "values"];

/**
 * Parses a document of a kustomization, Chart.yaml or values file. The session's document cache cannot be used, because
 * it parses only documents that look like manifests.
 */
const parseBuildInput = memoize(({ text }: YamlDocument) => parseDocument(text));

export function findSyntaxError({ sources }: QueryContext, file: OpenFile): FileSyntaxError | undefined {
  const { documentCache } = sources;
  function describeManifest(part: YamlDocument): FileSyntaxError | undefined {
    const { kind, objects, lacks, hasNestedList } = documentCache.summary(part);
    if (kind === "broken" && (objects.length > 0 || part.text.includes("apiVersion")))
      return describeError(file, part, documentCache.parse(part), false);
    const mayBeRefused = file.role.kind === "manifest" && (kind === "other" || lacks !== undefined || hasNestedList);
    return mayBeRefused ? describeRefusal(file, listSkippedDocuments(sources, file, part, undefined)) : undefined;
  }
  const errors = appliedRoles.includes(file.role.kind)
    ? file.parts.flatMap((part) => describeManifest(part) ?? [])
    : [];
  const first = errors.find(({ parses }) => !parses) ?? errors[0];
  if (first !== undefined) return { ...first, findings: errors.flatMap(({ findings }) => findings) };
  if (!buildInputRoles.includes(file.role.kind)) return undefined;
  const input = file.parts.find((part) => part.isEdited && parseBuildInput(part).kind === "broken");
  return input && describeError(file, input, parseBuildInput(input), true);
}

function describeRefusal(
  file: OpenFile,
  skipped: ReturnType<typeof listSkippedDocuments>,
): FileSyntaxError | undefined {
  const refused = skipped.find(({ cause }) => cause === "invalid-input");
  if (refused === undefined) return undefined;
  const { range, reason, nextStep } = refused;
  const statement = { detail: reason, advice: nextStep && formatNextStep(nextStep) };
  const finding = createRefusalFinding({ file: file.path ?? file.uri, range }, file.text, statement, file);
  return finding?.severity === "error"
    ? { findings: [finding], reason, documentRange: range, parses: true, isReportedByBuild: false }
    : undefined;
}

/** Whether a document that the user has edited is not valid YAML. A template never is. */
export function isHalfTyped({ sources: { documentCache } }: QueryContext, { text, parts }: OpenFile): boolean {
  const isBroken = (part: YamlDocument): boolean => {
    const { kind } = documentCache.summary(part);
    return (kind === "other" ? parseBuildInput(part).kind : kind) === "broken";
  };
  return parts.some((part) => part.isEdited && isBroken(part)) && !text.includes("{{");
}

function describeError(
  file: OpenFile,
  { start, text }: YamlDocument,
  parsed: ManifestDocument,
  isReportedByBuild: boolean,
): FileSyntaxError | undefined {
  const error = locateSyntaxError(parsed, start);
  if (error === undefined) return undefined;
  const { line } = createLineIndex(file.text).positionAt(error.range.start);
  const finding = createSyntaxFinding(file.path ?? file.uri, error, line);
  const documentRange = { start, end: start + text.length };
  const reason = `line ${line + 1} does not parse`;
  return finding && { findings: [finding], reason, documentRange, parses: false, isReportedByBuild };
}

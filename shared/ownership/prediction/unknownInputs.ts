/**
 * Finds the fields whose rendered value depends on an input that is only available at apply time, and makes their
 * findings less certain.
 */

import { toJsonPointer } from "../../fieldpath/jsonPointer.ts";
import { equalPaths, type FieldPath, fieldPath } from "../../fieldpath/pathElement.ts";
import { iteratePaths } from "../../fieldpath/set.ts";
import { toKeyPath } from "../../manifest/keyPaths.ts";
import { findExistingPathPrefix, valueAtPath } from "../../typed/atPath.ts";
import type { Finding, FindingVerdict } from "../model/finding.ts";
import { findIgnoredField } from "../model/ignoredFields.ts";
import {
  chartDigestInputName,
  randomInputName,
  storedValuesInputName,
  type UnknownTemplateInput,
} from "../model/renderFacts.ts";
import { getUpToDateLiveObject, isSimulated, type SeverityOrOff, type Snapshot } from "../model/snapshot.ts";
import { computeAppliedLeafFields } from "../owners/owners.ts";
import { findValidationErrors, getValidationErrorPath } from "./schemaProblems.ts";

/** The name of the unknown input that a field, or its absence, depends on. */
export function findUnknownInputAffecting(snapshot: Snapshot, path: FieldPath): string | undefined {
  if (
    snapshot.renderFacts?.crdOnUpgrade === "replace" &&
    findValidationErrors(snapshot).some((error) => equalPaths(getValidationErrorPath(error), path))
  )
    return "the CRD that the upgrade installs first";
  return findInputAffecting(snapshot, path)?.name;
}

/** Whether the field's value is unknown, but cannot be the live one, as that of a random password. */
export function getsNewValue(snapshot: Snapshot, path: FieldPath): boolean {
  const input = findInputAffecting(snapshot, path);
  return input?.isNew === true && !input.fields.includes("") && findNearestJsonPointer(snapshot, path).exists;
}

/** Whether it depends on an unknown input if the field changes at all. */
export function mayKeepLiveValue(snapshot: Snapshot, path: FieldPath): boolean {
  return findUnknownInputAffecting(snapshot, path) !== undefined && !getsNewValue(snapshot, path);
}

function findInputAffecting(
  snapshot: Snapshot,
  path: FieldPath,
  inputs = snapshot.renderFacts?.unknownInputs,
): UnknownTemplateInput | undefined {
  if (inputs === undefined) return undefined;
  const { pointer, exists } = findNearestJsonPointer(snapshot, path);
  const isWithin = (innerPointer: string, outerPointer: string): boolean =>
    innerPointer === outerPointer || innerPointer.startsWith(`${outerPointer}/`);
  // If a list item's name depends on an unknown input, that item may turn out to be the missing one.
  const mayAddMissingItem = (field: string): boolean =>
    /^\/\d+\/name$/.test(field.slice(pointer.length)) && isWithin(field, pointer);
  // Ignore the chart's digest if the live object is simulated from a base revision. The manifest and the simulated
  // object were then both rendered without the digest, so it cannot make them differ.
  return inputs
    .filter(({ name }) => name !== chartDigestInputName || !isSimulated(snapshot.live))
    .find(
      ({ fields, incomplete }) =>
        fields.some(
          (field) => isWithin(pointer, field) || (exists ? isWithin(field, pointer) : mayAddMissingItem(field)),
        ) || incomplete.some((field) => (exists ? isWithin(field, pointer) : field === pointer)),
    );
}

/** Lists the fields whose live value the apply replaces with a random one, whatever the other unknown inputs are. */
export function listRegeneratedFields(snapshot: Snapshot): readonly FieldPath[] {
  const liveObject = getUpToDateLiveObject(snapshot.live) ?? snapshot.formerHook;
  if (liveObject === undefined) return [];
  // An ignore rule protects the live value only if the deployer skips the field in the apply. A rule that only hides
  // the field in diffs does not protect it.
  const isReplaced = (livePath: FieldPath): boolean =>
    valueAtPath(liveObject, livePath, snapshot.kind.type) !== undefined &&
    findIgnoredField(snapshot, livePath)?.isApplied !== false;
  return listRandomFields(snapshot)
    .filter(({ livePath }) => isReplaced(livePath))
    .map(({ path }) => path);
}

/** Lists the fields that each rendering gives another value, with the path at which the server stores them. */
export function listRandomFields(
  snapshot: Snapshot,
): readonly { readonly path: FieldPath; readonly livePath: FieldPath }[] {
  const { renderFacts, object, kind } = snapshot;
  if (!renderFacts?.unknownInputs?.some(({ name }) => name === randomInputName)) return [];
  return [...iteratePaths(computeAppliedLeafFields([object.value], kind))]
    .filter((path) => findUnknownInputAffecting(snapshot, path) === randomInputName)
    .map((path) => {
      const isStringData = object.kind === "Secret" && equalPaths(path.slice(0, 1), fieldPath("stringData"));
      return { path, livePath: isStringData ? [...fieldPath("data"), ...path.slice(1)] : path };
    });
}

/** The JSON pointer of a field, or of its nearest ancestor that the object has. */
function findNearestJsonPointer(
  { object, kind }: Snapshot,
  livePath: FieldPath,
): { readonly pointer: string; readonly exists: boolean } {
  // The server moves a Secret's stringData into data.
  const stringDataPath = [...fieldPath("stringData"), ...livePath.slice(1)];
  const isSecretDataKey =
    object.kind === "Secret" && livePath.length === 2 && equalPaths(livePath.slice(0, 1), fieldPath("data"));
  const path =
    isSecretDataKey && valueAtPath(object.value, stringDataPath, kind.type) !== undefined ? stringDataPath : livePath;
  const existingPath = findExistingPathPrefix(object.value, path, kind.type);
  return {
    pointer: toJsonPointer(toKeyPath(object.value, existingPath, kind.type) ?? []),
    exists: existingPath.length === path.length,
  };
}

const uncertainVerdictByCertain: Partial<Record<FindingVerdict, FindingVerdict>> = {
  fails: "possiblyFails",
  failsEvenForced: "mayFail",
  changes: "possiblyChanges",
};

/**
 * Lowers a finding to at most a warning if its field depends on an unknown input. Drops the finding if the field is
 * absent and the input may add it, or if the field has the chart's default only because the stored values are unknown.
 */
export function softenFindingForUnknownInputs<
  F extends Pick<Finding, "path" | "verdict" | "detail"> & Partial<Finding>,
>(snapshot: Snapshot, finding: F, defaultSeverity: SeverityOrOff): F | undefined {
  const storedValues = snapshot.renderFacts?.unknownInputs?.find(({ name }) => name === storedValuesInputName);
  if (storedValues && findInputAffecting(snapshot, finding.path, [storedValues]) !== undefined) return undefined;
  const input = "isAboutUnknownInput" in finding ? undefined : findUnknownInputAffecting(snapshot, finding.path);
  if (input === undefined) return finding;
  // A dispute with another manager needs only a value that differs from theirs.
  if (finding.managers?.length && getsNewValue(snapshot, finding.path)) return finding;
  if (!findNearestJsonPointer(snapshot, finding.path).exists && !dependsWhollyOnUnknownInput(snapshot))
    return undefined;
  return {
    ...finding,
    verdict: uncertainVerdictByCertain[finding.verdict] ?? finding.verdict,
    detail: `${finding.detail}. This depends on ${input}`,
    briefDetail: undefined,
    ...((finding.severity ?? defaultSeverity) === "error" && { severity: "warning" }),
    certainty: { kind: "serverDecides", reason: `it depends on ${input}` },
  };
}

function dependsWhollyOnUnknownInput({ renderFacts }: Snapshot): boolean {
  return renderFacts?.unknownInputs?.some(({ fields }) => fields.includes("")) === true;
}

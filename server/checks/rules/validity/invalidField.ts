import { equalPaths, type FieldPath, isAtOrBelow } from "../../../../shared/fieldpath/pathElement.ts";
import { isList } from "../../../../shared/fieldpath/value.ts";
import type { FindingStatement } from "../../../../shared/ownership/model/finding.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { getManagerDisplayName } from "../../../../shared/ownership/owners/managers.ts";
import { isApplyEntryOf, isEntryOfApplier, listOwnersAtOrBelow } from "../../../../shared/ownership/owners/owners.ts";
import {
  assumeCompleteManifest,
  getManifestCompleteness,
} from "../../../../shared/ownership/prediction/completeness.ts";
import { findContestedField } from "../../../../shared/ownership/prediction/contestedFields.ts";
import { findDroppedFields, findRekeyedItems } from "../../../../shared/ownership/prediction/fields/droppedFields.ts";
import { listOtherHolders } from "../../../../shared/ownership/prediction/otherHolders.ts";
import { getSchemaErrorCertainty } from "../../../../shared/ownership/prediction/schemaProblems.ts";
import { findRowsOf } from "../../../../shared/ownership/prediction/threeWayDiff/rows.ts";
import {
  findClashesWithAdmission,
  findInvalidFields,
} from "../../../../shared/ownership/refusals/validation/invalidFields.ts";
import type { InvalidField } from "../../../../shared/ownership/refusals/validation/model.ts";
import {
  formatOwnerNames,
  formatShortFieldPath,
  formatShortValue,
  withVerbSet,
} from "../../../../shared/ownership/wording/words.ts";
import type { ConstraintViolation } from "../../../../shared/schema/bounds.ts";
import { isBuiltInKind } from "../../../../shared/schema/bundled.ts";
import { valueAtPath } from "../../../../shared/typed/atPath.ts";
import { findHalfRemovedItem } from "../retirement/conflictAdvice.ts";
import type { RowFinding, Rule } from "../rule.ts";
import { describeChangedKey, findChangedKey, findChangedKeys } from "./changedKeys.ts";

/**
 * The API server's validation rejects the resulting object: a required field is missing, a value is not allowed, or two
 * items have the same name.
 *
 * Custom kinds are checked against their CRD (`required`, `enum`, `minimum`, …), built-in kinds against what a real
 * server refused. That includes object and port names, label and data keys, Ingress hosts, port ranges, negative counts
 * and resources, `maxSurge` with `maxUnavailable`, fields that exclude each other, and more than 1 MiB of data in a
 * ConfigMap or Secret. Only what the apply would change is checked, and only a dry run finds everything: CEL rules,
 * admission webhooks, quotas and the rest of the validation.
 *
 * A value that clashes only with one that [admission](../limits.md#admission-webhooks) has set is a warning.
 *
 * What to do: add the field or correct its value. If the clashing item is in the live object, remove it there. If you
 * removed a whole item and another manager keeps a half of it, or if a port's number was changed in the cluster, run
 * the finding's command first. The first is only a warning if your tool may apply more than this file.
 */
export const invalidField: Rule = {
  code: "invalid-field",
  severity: "error",
  check(snapshot, { forbiddenNullPath }, report) {
    if (forbiddenNullPath !== undefined) {
      const detail = `${formatShortFieldPath(forbiddenNullPath)} would be null, which its CRD does not allow`;
      const { certainty } = getSchemaErrorCertainty(snapshot);
      report({
        path: forbiddenNullPath,
        verdict: "fails",
        detail,
        advice: "Leave the field out, or give it a value",
        certainty,
      });
    }
    // The moved-item rule reports the errors that the user's edit of a merge key causes.
    const isRekeyed = (path: FieldPath): boolean => findRekeyedItems(snapshot).some(({ to }) => isAtOrBelow(path, to));
    for (const change of findChangedKeys(snapshot))
      if (change.failsApply && !isRekeyed(change.path)) report(describeChangedKey(snapshot, change));
    for (const violation of findInvalidFields(snapshot)) {
      if (!isValueInvalidInIsolation(violation) && isRekeyed(violation.path)) continue;
      const changedKey = "other" in violation.problem ? findChangedKey(snapshot, violation.path) : undefined;
      if (changedKey?.failsApply) continue;
      const certaintyOverride = !isBuiltInKind(snapshot.object) && {
        certainty: getSchemaErrorCertainty(snapshot).certainty,
      };
      const explanation =
        explainHalfRemovedItem(snapshot, violation) ??
        explainRefusedOverwrite(snapshot, violation) ??
        explainInvalidField(snapshot, violation);
      report({ path: violation.path, verdict: "fails", ...explanation, ...certaintyOverride });
    }
    for (const { invalidField: violation } of findClashesWithAdmission(snapshot))
      report({
        path: violation.path,
        verdict: "possiblyFails",
        severity: "warning",
        detail: `${explainInvalidField(snapshot, violation).detail}. Admission seems to set the other value, and may adjust it`,
        advice: "A dry run (--verify) tells whether it does",
      });
    reportItemsOfPossiblyPartialManifest(snapshot, report);
  },
};

/**
 * A manifest that may be partial is not blamed for a missing field, since its deployer may add that. But an item that
 * the deployer applied before and that the file now lacks was more likely removed.
 */
function reportItemsOfPossiblyPartialManifest(snapshot: Snapshot, report: (finding: RowFinding) => void): void {
  const { applier } = snapshot;
  if (!applier.decided || getManifestCompleteness(snapshot) !== "unknown") return;
  const whole = assumeCompleteManifest(snapshot);
  if (findDroppedFields(whole).keptByOtherOwners.length === 0) return;
  for (const violation of findInvalidFields(whole)) {
    const explanation = explainHalfRemovedItem(whole, violation);
    if (explanation === undefined) continue;
    const detail = `if this file is all that ${applier.manager} applies: ${explanation.detail}`;
    const rows = findRowsOf(snapshot, explanation.rows);
    report({ ...explanation, rows, path: violation.path, severity: "warning", verdict: "failsIf", detail });
  }
}

/**
 * Explains a required field that is missing because the user removed a whole list item while another manager keeps a
 * part of it. Adding the field would undo the removal, so the choices are those of a dispute.
 */
function explainHalfRemovedItem(
  snapshot: Snapshot,
  { path, problem }: InvalidField,
): Pick<RowFinding, "detail" | "managers" | "rows"> | undefined {
  const item = findHalfRemovedItem(snapshot, path);
  if (item === undefined) return undefined;
  const itemName = formatShortFieldPath(item.path);
  const ownerName = getManagerDisplayName(item.owner, snapshot.names);
  const loss =
    problem.kind === "noneOf"
      ? `leaves ${formatShortFieldPath(path.slice(-1))} without any of ${problem.fields.join(", ")}`
      : `removes its required ${formatShortFieldPath(path.slice(item.path.length))}`;
  return {
    detail: `the entry of ${ownerName} keeps ${itemName}, and the apply ${loss}`,
    managers: [item.owner],
    rows: findRowsOf(snapshot, [item]),
  };
}

/** A value that only the live one makes invalid is contested, if another manager has set that. */
function explainRefusedOverwrite(
  snapshot: Snapshot,
  violation: InvalidField,
): Pick<RowFinding, "detail" | "managers" | "rows"> | undefined {
  const { path } = violation;
  const [row] = violation.problem.kind === "notAllowed" ? findRowsOf(snapshot, [violation]) : [];
  // A conflict has a finding of its own.
  if (!row?.isChanged || row.written === undefined || findContestedField(snapshot, path)?.taken === false)
    return undefined;
  const managers = listOtherHolders(snapshot, row);
  const { live } = snapshot;
  if (managers.length === 0 || !equalPaths(row.path, path) || live.state !== "live") return undefined;
  const created: Snapshot = { ...snapshot, live: { state: "absent", source: live.source } };
  if (findInvalidFields(created).some((other) => equalPaths(other.path, path))) return undefined;
  const { detail } = explainInvalidField(snapshot, violation);
  return {
    detail: `${detail}, since ${withVerbSet(formatOwnerNames(snapshot, managers))} ${formatShortValue(row.theirs ?? null)}`,
    managers,
    rows: [row],
  };
}

/** Whether the value is invalid by itself, regardless of the rest of the object. */
export function isValueInvalidInIsolation({ problem }: InvalidField): boolean {
  return problem.kind === "notAllowed" || problem.kind === "invalidName";
}

/** Says in one sentence why the API server rejects the field, and what to do. */
export function explainInvalidField(
  snapshot: Snapshot,
  { path, problem }: InvalidField,
): Pick<FindingStatement, "detail" | "advice"> {
  const { live, kind, object } = snapshot;
  const fieldName = formatShortFieldPath(path);
  const value = "value" in problem ? formatShortValue(problem.value) : "";
  switch (problem.kind) {
    case "missing": {
      const manifestValue = valueAtPath(object.value, path, kind.type);
      const advice = "Add it to the file";
      // A required list can end up missing although the manifest has it: a patch may remove all items of a list if
      // their merge keys do not tell them apart.
      if (isList(manifestValue) && manifestValue.length > 0)
        return { detail: `${fieldName} is required, and nothing of it would stay`, advice };
      const isInLiveObject = live.state === "live" && valueAtPath(live.live.object, path, kind.type) !== undefined;
      return { detail: `${fieldName} is required${isInLiveObject ? " and no longer in the file" : ""}`, advice };
    }
    case "notAllowed": {
      const constraintText =
        constraintTextByKeyword[problem.keyword]?.(formatShortValue(problem.bound, 200)) ?? ", which is not allowed";
      return { detail: `${fieldName} is ${value}${constraintText}`, advice: adviseOnConstraintViolation(problem) };
    }
    case "sameName": {
      const clash = describeClashWithLiveItem(snapshot, problem.other, value);
      return clash === undefined
        ? {
            detail: `${fieldName} and ${formatShortFieldPath(problem.other)} are both ${value}`,
            advice: "Rename one of them",
          }
        : { detail: clash, advice: "Use another name, or change the old item with kubectl edit first" };
    }
    case "unnamedPort": {
      const otherPort = `${formatShortFieldPath(problem.other.slice(0, -1))}${isItemInManifest(snapshot, problem.other) ? "" : ", which stays in the cluster"}`;
      return { detail: `${fieldName} is required beside ${otherPort}`, advice: "Give every port a name" };
    }
    case "noSuchVolume":
      return {
        detail: `${fieldName} is ${value}, and there is no such volume`,
        advice: "Add the volume, or correct the name",
      };
    case "noneOf":
      return { detail: `${fieldName} needs one of ${problem.fields.join(", ")}`, advice: "Add one of them" };
    case "excluded":
      return { detail: `${fieldName} can't be combined with ${problem.label}`, advice: "Remove one of them" };
    case "invalidName": {
      const isQuotedPort = problem.noun === undefined && /^\d+$/.test(problem.value);
      const noun = problem.noun ?? (path.length === 2 ? `${object.kind} name` : `name for ${fieldName}`);
      return {
        detail: `${value} is not a valid ${noun}`,
        advice: isQuotedPort ? "Write a port number without quotes, or a name with a letter" : `Use ${problem.format}`,
      };
    }
    case "noBase64": {
      const advice = object.kind === "Secret" ? "Encode it: plain text belongs in stringData" : "Encode it with base64";
      return { detail: `${fieldName} is not base64`, advice };
    }
    case "tooLarge":
      return {
        detail: `its data has ${Math.ceil(problem.bytes / 1024)} KiB, and a ${object.kind} holds at most 1024 KiB`,
        advice: `Split it into several ${object.kind}s`,
      };
    case "selectsOthers": {
      const detail = `the selector requires the label ${problem.label}: ${value}, which the pod template doesn't have`;
      return { detail, advice: "Add the label to the pod template" };
    }
  }
}

function adviseOnConstraintViolation({ keyword, value, bound }: ConstraintViolation): string {
  if (keyword === "enum") {
    const suggestion = isList(bound)
      ? bound.find((allowedValue) => String(allowedValue).toLowerCase() === String(value).toLowerCase())
      : undefined;
    return suggestion === undefined ? "Use one of the allowed values" : `Write ${formatShortValue(suggestion)}`;
  }
  return adviceBySchemaKeyword[keyword] ?? "Correct the value";
}

const adviceBySchemaKeyword: Readonly<Record<string, string>> = {
  minimum: "Raise it",
  aboveCapacity: "Raise it",
  maximum: "Lower it",
  maxLength: "Shorten it",
  label: 'Use letters, digits, "-", "_" and ".", or make it an annotation',
  immutable: "Keep the live value, or give the Job a new name",
  unbound: "Keep the live value until the PVC is bound",
  once: "Change or remove one of them",
  operator: "Remove the values, or use In or NotIn",
  serviceType: "Remove it, or change the type",
  limit: "Lower the request, or raise the limit",
  bothZero: "Raise one of them",
  neitherZero: "Set one of them to 0",
};

/** Describes the allowed values, keyed by the failed schema keyword or check. */
const constraintTextByKeyword: Readonly<Record<string, (bound: string) => string>> = {
  enum: (values) => `, allowed: ${values.replace(/^\[|\]$/g, "")}`,
  minimum: (min) => `, and must be at least ${min}`,
  aboveCapacity: (capacity) => `, and must be more than the capacity, ${capacity}`,
  maximum: (max) => `, and must be at most ${max}`,
  minLength: (min) => `, which is shorter than ${min}`,
  maxLength: (max) => `, which is longer than ${max}`,
  minItems: (min) => `, and needs ${min} or more items`,
  maxItems: (max) => `, and takes no more than ${max} items`,
  label: () => ", which is not a valid label value",
  immutable: (liveValue) => `, and never changes from ${liveValue}`,
  unbound: (liveValue) => `, and stays ${liveValue} until the PVC has a volume`,
  schedule: () => ", which is not a cron schedule (minute hour day month weekday)",
  once: () => ", which may be there only once",
  operator: (operator) => `, but the operator ${operator} takes no values`,
  serviceType: (type) => `, which a Service of type ${type} cannot have`,
  limit: (limit) => `, which is more than its limit of ${limit}`,
  bothZero: () => ", and so is maxSurge",
  neitherZero: (maxUnavailable) => `, which a DaemonSet allows only if maxUnavailable is 0, not ${maxUnavailable}`,
  pattern: (pattern) => `, which does not match ${pattern}`,
  minProperties: (min) => `, and needs ${min} or more keys`,
  maxProperties: (max) => `, and takes no more than ${max} keys`,
};

/** Whether the manifest has the list item that contains this field. */
function isItemInManifest({ object, kind }: Snapshot, path: FieldPath): boolean {
  return valueAtPath(object.value, path.slice(0, -1), kind.type) !== undefined;
}

/** Describes a name clash with a list item that is only in the live object, and names that item's managers. */
function describeClashWithLiveItem(snapshot: Snapshot, path: FieldPath, name: string): string | undefined {
  const { live, kind, applier } = snapshot;
  if (isItemInManifest(snapshot, path) || live.state !== "live") return undefined;
  const itemPath = path.slice(0, -1);
  const ownerEntries = listOwnersAtOrBelow(live.live, itemPath, kind.type);
  const otherEntries = ownerEntries.filter((entry) => !applier.decided || !isApplyEntryOf(applier.manager, entry));
  const ownerNames = otherEntries.every((entry) => isEntryOfApplier(snapshot, entry))
    ? "an older apply"
    : formatOwnerNames(snapshot, otherEntries);
  const ownerClause = otherEntries.length === 0 ? "" : ` (${withVerbSet(ownerNames)} it)`;
  return `${formatShortFieldPath(itemPath)} stays beside your new one${ownerClause}, and both are named ${name}`;
}

import { type FieldPath, isAtOrBelow } from "../../shared/fieldpath/pathElement.ts";
import { isList } from "../../shared/fieldpath/value.ts";
import { findMovedItems } from "../../shared/ownership/droppedFields.ts";
import { findInvalidFields } from "../../shared/ownership/invalidFields.ts";
import { findOwners, isApplyOf } from "../../shared/ownership/owners.ts";
import { getSchemaCertainty } from "../../shared/ownership/schemaProblems.ts";
import type { Snapshot } from "../../shared/ownership/snapshot.ts";
import type { InvalidField } from "../../shared/ownership/validation/model.ts";
import { nameOwners, shortenPath, shortenValue } from "../../shared/ownership/words.ts";
import type { BrokenBound } from "../../shared/schema/bounds.ts";
import { findBundledKind } from "../../shared/schema/bundled.ts";
import { valueAtPath } from "../../shared/typed/atPath.ts";
import type { Rule } from "./rule.ts";

/**
 * The API server's validation rejects the resulting object: a required field is missing, a value is not allowed, or two items have the same
 * name.
 *
 * Custom kinds are checked against their CRD (`required`, `enum`, `minimum`, …), built-in kinds against what a real server refused. That
 * includes object and port names, label and data keys, Ingress hosts, port ranges, negative counts and fields that exclude each other. Only
 * what the apply would change is checked, and only a dry run finds everything: CEL rules, admission webhooks, quotas and the rest of the validation.
 *
 * What to do: add the field or correct its value. If the clashing item is in the live object, remove it there.
 */
export const invalidField: Rule = {
  code: "invalid-field",
  severity: "error",
  check(snapshot, { forbiddenNull }, report) {
    const { apiVersion, kind } = snapshot.object;
    const isCustom = findBundledKind(apiVersion, kind) === undefined;
    if (forbiddenNull !== undefined) {
      const detail = `${shortenPath(forbiddenNull)} would be null, which its CRD does not allow`;
      const { certainty } = getSchemaCertainty(snapshot);
      report({ path: forbiddenNull, verdict: "fails", detail, advice: "Leave the field out, or give it a value", certainty });
    }
    for (const invalid of findInvalidFields(snapshot)) {
      // moved-item reports what follows from a changed key.
      if (!isInvalidByItself(invalid) && findMovedItems(snapshot).some(({ to }) => isAtOrBelow(invalid.path, to))) continue;
      const certainty = isCustom && { certainty: getSchemaCertainty(snapshot).certainty };
      report({
        path: invalid.path,
        verdict: "fails",
        detail: describeInvalidField(snapshot, invalid),
        advice: adviseOnInvalid(snapshot, invalid),
        ...certainty,
      });
    }
  },
};

/** Whether the value is invalid by itself, regardless of the rest of the object. */
export function isInvalidByItself({ problem }: InvalidField): boolean {
  return problem.kind === "notAllowed" || problem.kind === "invalidName";
}

/** Why the apply fails, in one sentence. */
export function describeInvalidField(snapshot: Snapshot, { path, problem }: InvalidField): string {
  const { live, kind, object } = snapshot;
  const name = shortenPath(path);
  switch (problem.kind) {
    case "missing": {
      const written = valueAtPath(object.value, path, kind.type);
      // A patch may remove all items of a list that it can't tell apart.
      if (isList(written) && written.length > 0) return `${name} is required, and nothing of it would stay`;
      const isInLiveObject = live.state === "live" && valueAtPath(live.live.object, path, kind.type) !== undefined;
      return isInLiveObject ? `${name} is required and no longer in the file` : `${name} is required`;
    }
    case "notAllowed": {
      const bound = boundDescriptions[problem.keyword]?.(shortenValue(problem.bound, 200)) ?? ", which is not allowed";
      return `${name} is ${shortenValue(problem.value)}${bound}`;
    }
    case "sameName":
      return (
        describeRemainingItem(snapshot, problem.other, shortenValue(problem.value)) ??
        `${name} and ${shortenPath(problem.other)} are both ${shortenValue(problem.value)}`
      );
    case "unnamedPort":
      return `${name} is required beside ${shortenPath(problem.other.slice(0, -1))}${isItemInManifest(snapshot, problem.other) ? "" : ", which stays in the cluster"}`;
    case "noSuchVolume":
      return `${name} is ${shortenValue(problem.value)}, and there is no such volume`;
    case "noneOf":
      return `${name} needs one of ${problem.fields.join(", ")}`;
    case "excluded":
      return `${name} can't be combined with ${problem.label}`;
    case "invalidName":
      return `${shortenValue(problem.value)} is not a valid ${problem.noun ?? (path.length === 2 ? `${object.kind} name` : `name for ${name}`)}`;
    case "noBase64":
      return `${name} is not base64`;
    case "selectsOthers":
      return `the selector requires the label ${problem.label}: ${shortenValue(problem.value)}, which the pod template doesn't have`;
  }
}

export function adviseOnInvalid(snapshot: Snapshot, { problem }: InvalidField): string {
  switch (problem.kind) {
    case "missing":
      return "Add it to the file";
    case "notAllowed":
      return adviseOnValue(problem);
    case "sameName":
      return isItemInManifest(snapshot, problem.other)
        ? "Rename one of them"
        : "Use another name, or change the old item with kubectl edit first";
    case "unnamedPort":
      return "Give every port a name";
    case "noSuchVolume":
      return "Add the volume, or correct the name";
    case "excluded":
      return "Remove one of them";
    case "invalidName":
      return problem.noun === undefined && /^\d+$/.test(problem.value)
        ? "Write a port number without quotes, or a name with a letter"
        : `Use ${problem.format}`;
    case "noneOf":
      return "Add one of them";
    case "noBase64":
      return snapshot.object.kind === "Secret" ? "Encode it: plain text belongs in stringData" : "Encode it with base64";
    case "selectsOthers":
      return "Add the label to the pod template";
  }
}

function adviseOnValue({ keyword, value, bound }: BrokenBound): string {
  if (keyword === "enum") {
    const suggestion = isList(bound) ? bound.find((allowed) => String(allowed).toLowerCase() === String(value).toLowerCase()) : undefined;
    return suggestion === undefined ? "Use one of the allowed values" : `Write ${shortenValue(suggestion)}`;
  }
  return adviceByKeyword[keyword] ?? "Correct the value";
}

const adviceByKeyword: Readonly<Record<string, string>> = {
  minimum: "Raise it",
  maximum: "Lower it",
  maxLength: "Shorten it",
  label: 'Use letters, digits, "-", "_" and ".", or make it an annotation',
  immutable: "Keep the live value, or give the Job a new name",
  unbound: "Keep the live value until the claim is bound",
  once: "Change or remove one of them",
  operator: "Remove the values, or use In or NotIn",
  serviceType: "Remove it, or change the type",
  limit: "Lower the request, or raise the limit",
};

/** Describes the allowed values, keyed by the failed schema keyword or check. */
const boundDescriptions: Readonly<Record<string, (bound: string) => string>> = {
  enum: (values) => `, allowed: ${values.replace(/^\[|\]$/g, "")}`,
  minimum: (min) => `, and must be at least ${min}`,
  maximum: (max) => `, and must be at most ${max}`,
  minLength: (min) => `, which is shorter than ${min}`,
  maxLength: (max) => `, which is longer than ${max}`,
  minItems: (min) => `, and needs ${min} or more items`,
  maxItems: (max) => `, and takes no more than ${max} items`,
  label: () => ", which is not a valid label value",
  immutable: (before) => `, and never changes from ${before}`,
  unbound: (before) => `, and stays ${before} until the claim has a volume`,
  schedule: () => ", which is not a cron schedule (minute hour day month weekday)",
  once: () => ", which may be there only once",
  operator: (operator) => `, but the operator ${operator} takes no values`,
  serviceType: (type) => `, which a Service of type ${type} cannot have`,
  limit: (limit) => `, which is more than its limit of ${limit}`,
  pattern: (pattern) => `, which does not match ${pattern}`,
  minProperties: (min) => `, and needs ${min} or more keys`,
  maxProperties: (max) => `, and takes no more than ${max} keys`,
};

/** Whether the manifest has the list item that contains this field. */
function isItemInManifest({ object, kind }: Snapshot, path: FieldPath): boolean {
  return valueAtPath(object.value, path.slice(0, -1), kind.type) !== undefined;
}

/** Explains that a live-only item with the same name remains, and names its managers. */
function describeRemainingItem(snapshot: Snapshot, path: FieldPath, name: string): string | undefined {
  const { live, kind, applier } = snapshot;
  if (isItemInManifest(snapshot, path) || live.state !== "live") return undefined;
  const item = path.slice(0, -1);
  const { owners, below } = findOwners(live.live, item, kind.type);
  const others = [...owners, ...below.map(({ owner }) => owner)].map(({ entry }) => entry);
  const ownerNames = nameOwners(
    snapshot,
    others.filter((entry) => !applier.decided || !isApplyOf(applier.manager, entry)),
  );
  const because = ownerNames === "" ? "" : ownerNames === "this file" ? " (an older apply set it)" : ` (${ownerNames} set it)`;
  return `${shortenPath(item)} stays beside your new one${because}, and both are named ${name}`;
}

import { type FieldPath, isAtOrBelow } from "../../shared/fieldpath/pathElement.ts";
import { isList } from "../../shared/fieldpath/value.ts";
import { movedItems } from "../../shared/ownership/droppedFields.ts";
import { invalidFields } from "../../shared/ownership/invalidFields.ts";
import type { InvalidField } from "../../shared/ownership/kindRules.ts";
import { isApplyOf, ownersAt } from "../../shared/ownership/owners.ts";
import { schemaCertainty } from "../../shared/ownership/schemaProblems.ts";
import type { Snapshot } from "../../shared/ownership/snapshot.ts";
import { shortPath, shortValue, whoSet } from "../../shared/ownership/words.ts";
import { bundledKind } from "../../shared/schema/bundled.ts";
import { valueAtPath } from "../../shared/typed/atPath.ts";
import type { Rule } from "./rule.ts";

/**
 * The API server's validation refuses the object that this apply makes: a required field is missing, a value is not allowed, or two items
 * have the same name.
 *
 * Custom kinds are checked against their definition (`required`, `enum`, `minimum`, …), built-in kinds against what a real server refused.
 * Only what the apply would change is checked.
 *
 * What to do: write the field, or another value. Where the live object has the other item, remove it there.
 */
export const invalidField: Rule = {
  code: "invalid-field",
  severity: "error",
  check(snapshot, _prediction, report) {
    const { apiVersion, kind } = snapshot.object;
    const isCustom = bundledKind(apiVersion, kind) === undefined;
    for (const found of invalidFields(snapshot)) {
      // The rule moved-item says it in its own finding.
      if (movedItems(snapshot).some(({ to }) => isAtOrBelow(found.path, to))) continue;
      const certainty = isCustom && { certainty: schemaCertainty(snapshot).certainty };
      report({ path: found.path, verdict: "fails", detail: invalidText(snapshot, found), ...certainty });
    }
  },
};

/** Why the apply fails, in one sentence. */
export function invalidText(snapshot: Snapshot, { path, problem }: InvalidField): string {
  const { live, kind, object } = snapshot;
  const name = shortPath(path);
  switch (problem.kind) {
    case "missing": {
      const own = valueAtPath(object.value, path, kind.type);
      // A patch may remove all items of a list that it can't tell apart.
      if (isList(own) && own.length > 0) return `${name} is required, and nothing of it would stay`;
      const was = live.state === "live" && valueAtPath(live.live.object, path, kind.type) !== undefined;
      return was ? `${name} is required and no longer in the file` : `${name} is required`;
    }
    case "notAllowed": {
      const bound = bounds[problem.keyword]?.(shortValue(problem.bound, 200)) ?? ", which is not allowed";
      return `${name} is ${shortValue(problem.value)}${bound}`;
    }
    case "sameName":
      return (
        stayingText(snapshot, problem.other, shortValue(problem.value)) ??
        `${name} and ${shortPath(problem.other)} are both ${shortValue(problem.value)}`
      );
    case "unnamedPort":
      return `${name} is required beside ${shortPath(problem.other.slice(0, -1))}${isHere(snapshot, problem.other) ? "" : ", which stays in the cluster"}`;
    case "noSuchVolume":
      return `${name} is ${shortValue(problem.value)}, and there is no such volume`;
    case "noneOf":
      return `${name} needs one of ${problem.fields.join(", ")}`;
    case "noBase64":
      return `${name} is not base64${snapshot.object.kind === "Secret" ? ": plain text belongs in stringData" : ""}`;
    case "selectsOthers":
      return `the selector wants pods with the label ${problem.label}: ${shortValue(problem.value)}, and the template lacks it`;
  }
}

/** What a value may be, by the keyword of the schema or the check that refuses it. */
const bounds: Readonly<Record<string, (bound: string) => string>> = {
  enum: (values) => `, allowed: ${values.replace(/^\[|\]$/g, "")}`,
  minimum: (min) => `, and must be at least ${min}`,
  maximum: (max) => `, and must be at most ${max}`,
  minLength: (min) => `, which is shorter than ${min}`,
  maxLength: (max) => `, which is longer than ${max}`,
  minItems: (min) => `, and needs ${min} or more items`,
  maxItems: (max) => `, and takes no more than ${max} items`,
  label: () => ", which is no valid label",
  frozen: (before) => `, and never changes from ${before}`,
  unbound: (before) => `, and stays ${before} until the claim has a volume`,
  schedule: () => ", which is no schedule (minute hour day month weekday)",
  once: () => ", which may be there only once",
  operator: (operator) => `, but the operator ${operator} takes no values`,
  limit: (limit) => `, which is more than its limit of ${limit}`,
  pattern: (pattern) => `, which does not match ${pattern}`,
  minProperties: (min) => `, and needs ${min} or more keys`,
  maxProperties: (max) => `, and takes no more than ${max} keys`,
};

/** Whether the item stands in the file, not only in the cluster. */
function isHere({ object, kind }: Snapshot, at: FieldPath): boolean {
  return valueAtPath(object.value, at.slice(0, -1), kind.type) !== undefined;
}

/** Of an item of the same name that only the cluster has: that it stays, and who set it. */
function stayingText(snapshot: Snapshot, at: FieldPath, name: string): string | undefined {
  const { live, kind, applier } = snapshot;
  if (isHere(snapshot, at) || live.state !== "live") return undefined;
  const item = at.slice(0, -1);
  const { owners, below } = ownersAt(live.live, item, kind.type);
  const others = [...owners, ...below.map(({ owner }) => owner)].map(({ entry }) => entry);
  const who = whoSet(
    snapshot,
    others.filter((entry) => !applier.decided || !isApplyOf(applier.manager, entry)),
  );
  const because = who === "" ? "" : who === "this file" ? " (an older apply set it)" : ` (${who} set it)`;
  return `${shortPath(item)} stays beside your new one${because}, and both are named ${name}`;
}

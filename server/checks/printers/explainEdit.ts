/** Judges an object in the file of `kubectl edit` as the patch that saving sends, and never as an apply. */

import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { equalPaths, type FieldPath, fieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { isMap, type Value, type ValueMap, valueAt } from "../../../shared/fieldpath/value.ts";
import { describeMaskedSecrets } from "../../../shared/masking/tokens.ts";
import { createEditRequest } from "../../../shared/ownership/consequences/editPatch.ts";
import type { WriteEffect, WrittenField } from "../../../shared/ownership/consequences/writeEffects.ts";
import { declaredByUser } from "../../../shared/ownership/model/confidence.ts";
import { type Finding, verdictsOfFailures } from "../../../shared/ownership/model/finding.ts";
import type { DeployingUnit, ValueOrigin } from "../../../shared/ownership/model/origin.ts";
import type { DecidedApplier, LiveLookupResult, Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { kubectlClientSideManager } from "../../../shared/ownership/owners/managerTable.ts";
import { describePlaceOfChange, getOriginActor } from "../../../shared/ownership/wording/originText.ts";
import { formatShortFieldPath, shortenFieldPath, withoutContainer } from "../../../shared/ownership/wording/words.ts";
import { valueAtPath } from "../../../shared/typed/atPath.ts";
import { formatList } from "../../../shared/util/text.ts";
import { createFindingUnlessSuppressed, listDraftsOfRules } from "../rules/check.ts";
import { applyFails } from "../rules/deployment/applyFails.ts";
import { findDiagnosticRange, getRuleConfig } from "../rules/locateFinding.ts";
import { takesOver } from "../rules/ownership/takesOver.ts";
import type { PlainFinding, UnitRule } from "../rules/rule.ts";
import { invalidField } from "../rules/validity/invalidField.ts";
import { statusIgnored } from "../rules/validity/statusIgnored.ts";
import { unknownField } from "../rules/validity/unknownField.ts";
import { wrongType } from "../rules/validity/wrongType.ts";
import { explainWrite, isValueUnchanged } from "./explainWrite.ts";
import { describeWriteOutcome } from "./writeEffectText.ts";

/** `object` is the edited one. */
export type LiveSnapshot = Snapshot & { readonly live: Extract<LiveLookupResult, { readonly state: "live" }> };

export interface EditExplanation {
  /** `undecided`: only the cluster can tell. */
  readonly verdict: "unchanged" | "changes" | "fails" | "undecided";
  readonly changedFieldCount: number;
  /** The gravest of what follows from the object's other managers, if anything does. */
  readonly effect?: WriteEffect | undefined;
  readonly findings: readonly Finding[];
}

export interface EditSources {
  readonly units: readonly DeployingUnit[];
  /** Names the line of the workspace that sets a field, such as "values.yaml:3". */
  readonly nameSourceLine?: (field: { readonly origin: ValueOrigin; readonly path: FieldPath }) => string | undefined;
}

/** `original` is the object as kubectl read it. */
export function explainEdit(snapshot: LiveSnapshot, original: ValueMap, sources: EditSources): EditExplanation {
  const edited = snapshot.object.value;
  const conclude = (verdict: EditExplanation["verdict"], findings: readonly Finding[]): EditExplanation => ({
    verdict,
    changedFieldCount: 0,
    findings,
  });
  const reportObject = (statement: Pick<PlainFinding, "verdict" | "detail" | "severity">): readonly Finding[] =>
    report(snapshot, applyFails, { ...statement, path: fieldPath("kind") });
  const fail = (detail: string): EditExplanation =>
    conclude("fails", reportObject({ verdict: "fails", severity: "error", detail }));
  const leaveOpen = (detail: string): EditExplanation =>
    conclude("undecided", reportObject({ verdict: "note", severity: "information", detail }));

  if (!isMap(edited) || equalValues(original, edited)) return conclude("unchanged", []);
  const invalidEdits = listInvalidEdits(snapshot, original);
  if (invalidEdits.length > 0)
    return conclude(
      invalidEdits.some(({ severity }) => severity === "error") ? "fails" : "undecided",
      invalidEdits.flatMap((one) => report(snapshot, one, one)),
    );
  const request = createEditRequest(snapshot, original, edited);
  if ("problem" in request) {
    const message = describeMaskedSecrets(request.problem.message);
    return request.problem.isUnpredictable ? leaveOpen(`Not checked: ${message}`) : fail(message);
  }
  const { verdict, summary, refusal, fields, effects } = explainWrite(snapshot, request.value, sources.units);
  if (refusal !== undefined) return fail(refusal.message);
  if (verdict === "undecided") return leaveOpen(summary);
  const changedFields = fields.filter((field) => !isValueUnchanged(field));
  const findings = changedFields.flatMap((field) =>
    report(snapshot, takesOver, describeChange(snapshot, field, effects, sources)),
  );
  const isStatusEdited = !isSameAt(valueAt(original, "status"), valueAt(edited, "status"));
  const isStatusIgnored = isStatusEdited && snapshot.kind.subresources.includes("status");
  return {
    verdict: changedFields.length === 0 ? "unchanged" : "changes",
    changedFieldCount: changedFields.length,
    effect: findGravestEffect(effects),
    findings: isStatusIgnored ? [...findings, ...report(snapshot, statusIgnored, ignoredStatus)] : findings,
  };
}

/** The file of `--subresource=status` looks the same. */
const ignoredStatus: PlainFinding = {
  path: fieldPath("status"),
  verdict: "note",
  severity: "information",
  detail: "Saving ignores status, unless kubectl edit has --subresource=status",
};

/** Undefined if nothing follows. */
export function findGravestEffect(effects: readonly WriteEffect[]): WriteEffect | undefined {
  const undoing = effects.filter(({ outcome }) => outcome === "undone");
  return (
    effects.find(({ outcome }) => outcome === "fails") ??
    undoing.find(({ origin }) => origin.undo?.isCertain) ??
    undoing[0]
  );
}

function describeChange(
  { names }: Snapshot,
  field: WrittenField,
  allEffects: readonly WriteEffect[],
  { nameSourceLine }: EditSources,
): PlainFinding {
  const { path, before, after, ownersBefore } = field;
  const effects = allEffects.filter(({ paths }) => paths.some((one) => equalPaths(one, path)));
  const losers = effects.filter(({ origin }) => ownersBefore.includes(origin.entry));
  const owners = formatList([...new Set(losers.map(({ origin }) => getOriginActor(origin, names)))], 2);
  const name = formatShortFieldPath(withoutContainer(shortenFieldPath(path)));
  let change = owners === "" ? `changes ${name}` : `takes ${name} from ${owners}`;
  if (ownersBefore.length === 0)
    change = before === undefined ? `adds ${name}` : `${change}, which has no field manager`;
  if (after === undefined) change = `deletes ${name}${owners && ` (set by ${owners})`}`;
  const statement = { path, verdict: "note", managers: losers.map(({ origin }) => origin.entry) } as const;
  const effect = findGravestEffect(effects);
  if (effect === undefined)
    return { ...statement, severity: "information", detail: `Saving ${change}. Nothing is known to undo that` };
  const sourceLine = nameSourceLine?.({ origin: effect.origin, path });
  return {
    ...statement,
    detail: `Saving ${change}: ${describeWriteOutcome(names, effect)}`,
    advice: sourceLine === undefined ? describePlaceOfChange(effect.origin) : `Change it in ${sourceLine} instead`,
  };
}

const validityRules = [unknownField, wrongType, invalidField];

/** It validates as strictly as `kubectl edit` does. */
const validatingApplier: DecidedApplier = {
  decided: true,
  manager: kubectlClientSideManager,
  with: "client-side",
  force: null,
  confidence: declaredByUser,
  evidence: "",
};

/**
 * The edited text is the whole object that the server validates, so it is checked as a new one. Only edited fields
 * count, since a stored object may break rules that hold for new ones alone.
 */
function listInvalidEdits(snapshot: LiveSnapshot, original: Value): readonly (PlainFinding & UnitRule)[] {
  const { object, kind, live } = snapshot;
  const creation: Snapshot = {
    ...snapshot,
    applier: validatingApplier,
    policy: undefined,
    live: { state: "absent", source: live.source },
  };
  return listDraftsOfRules(creation, validityRules)
    .filter(({ verdict }) => verdictsOfFailures.includes(verdict))
    .filter(({ path }) => !isSameAt(valueAtPath(original, path, kind.type), valueAtPath(object.value, path, kind.type)))
    .map(({ code, path, range, detail, verdict, severity }) => ({ code, path, range, detail, verdict, severity }));
}

function isSameAt(before: Value | undefined, after: Value | undefined): boolean {
  return before === undefined || after === undefined ? before === after : equalValues(before, after);
}

/** Empty if the user has switched the rule off. */
function report(snapshot: Snapshot, rule: UnitRule, finding: PlainFinding): readonly Finding[] {
  const located = { ...finding, ...findDiagnosticRange(snapshot, finding), operation: "Saving" } as const;
  const reported = createFindingUnlessSuppressed(getRuleConfig(snapshot), rule, located);
  return reported === undefined ? [] : [reported];
}

/**
 * Explains the apply errors in a tool's output: the conflicting field manager, what to do, and the source lines that each error refers to.
 */
import type { ManagerIdentity } from "../../shared/apply/model.ts";
import { findKnownManager, getManagerDisplayName, type ManagerKind } from "../../shared/ownership/managers.ts";
import { toSanitizedLine } from "../../shared/ownership/words.ts";
import type { ExplainedError } from "../../shared/protocol/explain.ts";
import type { Plan, PlanOptions } from "../model/plan.ts";
import { isPlatformManager } from "../rules/advice/platforms.ts";
import { chooseSources, type ErrorSourceMatch, findSuspects, matchesPartialIdentity, type Suspect } from "./matchSources.ts";
import { type ApplyError, parseApplyFailures } from "./parseErrors.ts";

export const noErrorRecognizedMessage =
  "No apply error was recognized in this text. Use the whole error from kubectl, Helm, Flux, Argo CD, Terraform or Pulumi";

export interface ErrorExplainer {
  /** The options with which a plan must be built before it is passed to `addPlan`. */
  readonly planOptions: PlanOptions;
  addPlan(plan: Plan): void;
  explain(): readonly ExplainedError[];
}

const maxSourcesPerError = 10;

/** Creates an explainer for a tool's output; undefined if no error in it is recognized. */
export function createErrorExplainer(text: string): ErrorExplainer | undefined {
  const failures = parseApplyFailures(text).map((failure) => ({ ...failure, suspects: [] as Suspect[] }));
  if (failures.length === 0) return undefined;
  const forceOption = forceOptionsByPattern.find(([pattern]) => pattern.test(text))?.[1] ?? "--force-conflicts";
  return {
    planOptions: {
      states: true,
      snapshots: true,
      locations: true,
      detailsFor: ({ object }) => failures.some(({ errors }) => errors.every((error) => matchesPartialIdentity(error.object, object))),
    },
    addPlan(plan) {
      for (const failure of failures) failure.suspects.push(...findSuspects(failure, plan));
    },
    explain() {
      const explanations = failures.flatMap((failure) => {
        const matchesByError = chooseSources(failure, failure.suspects);
        return failure.errors.map((error, index) => explainError(error, matchesByError[index] ?? [], forceOption));
      });
      return [...new Map(explanations.map((explanation) => [JSON.stringify(explanation), explanation])).values()];
    },
  };
}

const forceOptionsByPattern: readonly (readonly [RegExp, string])[] = [
  [/conflict occurred while applying object/, "--server-side=true --force-conflicts (affects the whole release)"],
  [/pulumi\.com/, 'the annotation pulumi.com/patchForce: "true"'],
  [/field Terraform tried to update/, "force = true"],
  [/kubernetes_manifest/, "force_conflicts = true in the field_manager block"],
  [/failed to run apply/, "force_conflicts = true"],
];

function explainError({ object, path, cause }: ApplyError, matches: readonly ErrorSourceMatch[], forceOption: string): ExplainedError {
  const objectName = [object.kind ?? [], [object.namespace ?? [], object.name ?? []].flat().join("/")].flat().join(" ");
  const { reason, advice } = "manager" in cause ? explainConflict(cause, forceOption, object.kind === "Secret") : cause;
  const subject = "isSentence" in cause ? "" : [objectName, path ?? ""].filter((part) => part !== "").join(": ") || "An object";
  return {
    summary: toSanitizedLine(`${subject} ${reason}`.trim()),
    // Prefer the advice of a single matching finding, because that advice was checked against the live object.
    advice: toSanitizedLine((matches.length === 1 ? matches[0]?.advice : undefined) ?? advice),
    ...(path !== undefined && { path: toSanitizedLine(path) }),
    ...("manager" in cause && { manager: toSanitizedLine(getManagerDisplayName(cause, { aliases: {} })) }),
    sources: matches.slice(0, maxSourcesPerError).map(({ source }) => source),
  };
}

function explainConflict(
  owner: ManagerIdentity,
  forceOption: string,
  isSecret: boolean,
): { readonly reason: string; readonly advice: string } {
  const name = getManagerDisplayName(owner, { aliases: {} });
  const reason = `is owned by ${name}${name.includes(`"${owner.manager}"`) ? "" : ` (field manager "${owner.manager}")`}`;
  const controllerAdvice = `Leave the field out of the manifest${isSecret ? "" : ", or use the live value"}. After a forced apply it would be written again`;
  if (isPlatformManager(owner.manager)) return { reason, advice: controllerAdvice };
  const migrationAdvice = `An earlier client-side apply left this entry. Preview the takeover with kubectl ownership migrate, or use ${forceOption}`;
  const deployerAdvice = `Deploy this field from one place only. If that deployment is retired, take the field over with ${forceOption}`;
  const adviceByManagerKind: Partial<Record<ManagerKind, string>> = {
    autoscaler: "Remove the field from the manifest and let the autoscaler set it",
    controller: controllerAdvice,
    injector: controllerAdvice,
    clientSide: migrationAdvice,
    deployer: deployerAdvice,
    release: deployerAdvice,
  };
  return {
    reason,
    advice:
      adviceByManagerKind[findKnownManager(owner)?.kind ?? "program"] ??
      `${isSecret ? "Leave the field out" : "Use the live value"}, or overwrite it with ${forceOption}`,
  };
}

/**
 * Explains the apply errors in a tool's output: the conflicting field manager, what to do, and the source lines that
 * each error refers to.
 */
import type { ManagerIdentity } from "../../../shared/apply/model.ts";
import { getManagerDisplayName } from "../../../shared/ownership/owners/managers.ts";
import type { ExplainedError } from "../../../shared/protocol/explain.ts";
import { toSanitizedLine } from "../../../shared/util/text.ts";
import type { Plan, PlanOptions } from "../../applyPlan/types/public.ts";
import { existingHook } from "../../checks/rules/public.ts";
import { adviseOnConflict, adviseOnExistingHook } from "./conflictAdvice.ts";
import { acceptsOption } from "./failedCommand.ts";
import {
  chooseSources,
  type ErrorSourceMatch,
  findSuspects,
  matchesPartialIdentity,
  type Suspect,
} from "./matchSources.ts";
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
  return {
    planOptions: {
      states: true,
      snapshots: true,
      locations: true,
      detailsFor: ({ object }) =>
        failures.some(({ errors }) => errors.every((error) => matchesPartialIdentity(error.object, object))),
    },
    addPlan(plan) {
      for (const failure of failures) failure.suspects.push(...findSuspects(failure, plan));
    },
    explain() {
      const explanations = failures.flatMap((failure) => {
        const matchesByError = chooseSources(failure, failure.suspects);
        return failure.errors.map((error, index) => explainError(error, matchesByError[index] ?? []));
      });
      return [...new Map(explanations.map((explanation) => [JSON.stringify(explanation), explanation])).values()];
    },
  };
}

function explainError(error: ApplyError, matches: readonly ErrorSourceMatch[]): ExplainedError {
  const { path, cause, command } = error;
  const subject = "isSentence" in cause ? "" : describeSubject(error);
  // Prefer the advice of a single matching finding, which was checked against the live object. That advice is written
  // for the file's deployer, so skip it if it names options that the failed command lacks.
  const { advice: findingAdvice, option } = (matches.length === 1 ? matches[0] : undefined) ?? {};
  const isFindingUsable = findingAdvice !== undefined && (option === undefined || acceptsOption(command, option));
  const predicate = "manager" in cause ? describeOwner(cause) : cause.reason;
  return {
    summary: toSanitizedLine(`${subject} ${predicate}`.trim()),
    predicate: toSanitizedLine(predicate),
    advice: toSanitizedLine(isFindingUsable ? findingAdvice : adviseFromText(error)),
    ...(path !== undefined && { path: toSanitizedLine(path) }),
    ...("manager" in cause && { manager: toSanitizedLine(getManagerDisplayName(cause, { aliases: {} })) }),
    sources: matches.slice(0, maxSourcesPerError).map(({ source }) => source),
  };
}

/** Names what an error is about, such as "Deployment shop/web: .spec.replicas". Any part may be unknown. */
function describeSubject({ object, path }: ApplyError): string {
  const qualifiedName = joinKnownParts([object.namespace, object.name], "/");
  const objectName = [object.kind, qualifiedName].filter((part) => part !== undefined).join(" ");
  return joinKnownParts([objectName, path], ": ") || "An object";
}

function joinKnownParts(parts: readonly (string | undefined)[], separator: string): string {
  return parts.filter((part) => part !== undefined && part !== "").join(separator);
}

function describeOwner(owner: ManagerIdentity): string {
  const name = getManagerDisplayName(owner, { aliases: {} });
  return `is owned by ${name}${name.includes(`"${owner.manager}"`) ? "" : ` (field manager "${owner.manager}")`}`;
}

function adviseFromText({ object, path, cause, command }: ApplyError): string {
  const isAboutExistingObject = "manager" in cause || cause.ruleCodes?.includes(existingHook.code) === true;
  if (command.hookEvent !== undefined && isAboutExistingObject) return adviseOnExistingHook(command, object.kind);
  if ("manager" in cause) return adviseOnConflict(cause, command, object.kind, path);
  return typeof cause.advice === "string" ? cause.advice : cause.advice(command.options);
}

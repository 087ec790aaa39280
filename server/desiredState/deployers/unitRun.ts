/** The inputs and outputs of `Deployer.run`. */

import type { Value } from "../../../shared/fieldpath/value.ts";
import type { DataKindSettings } from "../../../shared/manifest/pathRules.ts";
import type { ComparisonError } from "../../../shared/ownership/consequences/comparison/comparisonError.ts";
import { isBuiltInKind } from "../../../shared/schema/bundled.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import type { UnitRuleFinding } from "./unitRuleFinding.ts";

/**
 * How one manifest compares with its live object, and the other facts from which a deployer decides whether to sync.
 */
export interface ComparisonFacts {
  /** The result of the deployer's own comparison with the live object. */
  readonly state: "same" | "differs" | "fails" | "unknown";
  readonly error?: ComparisonError;
  /** Whether the deployer still sees a difference after it has applied the object. */
  readonly differsAfterApply: boolean;
  /**
   * Whether the difference in `differsAfterApply` appears only after the object has synced its own unit. For example,
   * Argo CD removes empty fields from a child Application when it syncs that child.
   */
  readonly differsAfterOwnSync: boolean;
  /** Why the deployer may see a difference after the apply although none is predicted, as a clause about the object. */
  readonly settlingRisk?: string | undefined;
  readonly hasHookAnnotation: boolean;
  /** Whether the manifest changes a field that the comparison ignores, and nothing else. */
  readonly hasIgnoredEdit: boolean;
  /** Set if a client cannot build a request for the object, so that even a client-side dry run fails. */
  readonly isUnsendable?: true;
  /** Set on the first object of a chart that is rendered here although its schema rejects the values. */
  readonly hasRejectedValues?: true;
  /** Undefined if the kind's scope is not known. */
  readonly isNamespaced: boolean | undefined;
  readonly annotations: Value | undefined;
  /** The group and kind that a CRD defines, as in "example.com/Widget". */
  readonly definedKind?: string;
}

/** One object of a unit, with its predicted action. */
export interface ApplyStep {
  readonly object: ObjectKey;
  readonly action: string;
  /** `removal`: a live object that the unit no longer has. Its action says whether it is pruned. */
  readonly role: "member" | "hook" | "removal";
  /** Set if the action may not come true. */
  readonly isUncertain: boolean;
  /** Whether the cluster is known to have the object. */
  readonly exists: boolean;
  /**
   * Whether another field manager has written to the object. Any write counts, not only a conflicting one, because
   * changing the key of a list item causes no conflict.
   */
  readonly mayHaveDrifted: boolean;
  /** See `ObjectOutcome`. */
  readonly hasCorrectedDrift: boolean;
  readonly overwrittenControllers?: string | undefined;
  /** Whether the cluster lacks the object's kind. */
  readonly isKindMissing: boolean;
  /** The other unit that tracks the live object, such as "Application shop". */
  readonly sharedWith: string | undefined;
  /** Undefined for a removal, and for an object that another tool is configured to apply. */
  readonly facts: ComparisonFacts | undefined;
  getLiveObject(): Value | undefined;
}

export interface UnitSteps {
  readonly name: string;
  readonly steps: readonly ApplyStep[];
  /** Whether the steps include every object that the unit sends. */
  readonly hasAllObjects: boolean;
  /** Whether anything else was not checked, such as deletions. */
  readonly hasGaps: boolean;
  readonly failsToBuild: boolean;
  readonly dataKinds?: DataKindSettings | undefined;
  /**
   * Whether a chart renders the unit's controller object. That chart may also render other objects that the repository
   * index does not show.
   */
  readonly isFromChart: boolean;
  /** See `Rendering.assumesHelmEnabled`. */
  readonly assumesHelmEnabled?: boolean;
  /** See `Rendering.editedHooks`. */
  readonly editedHooks?: readonly string[] | undefined;
  /** The time of the prediction, in epoch milliseconds. */
  readonly now: number;
}

/** What becomes of an object's predicted action. */
export type ApplyTiming =
  /** The object is applied by a deployer that compares with the cluster before it applies, such as Argo CD. */
  | { readonly when: "now"; readonly cause: "sync" }
  /**
   * The object has no pending change and is not applied, because the deployer sees no difference or the sync stops
   * before this object.
   */
  | { readonly when: "never"; readonly cause: "in-sync" | "sync-stopped" }
  /**
   * The object's change is not applied now. The deployer sees no difference, or its sync stops, or the unit does not
   * start, or another step fails first.
   */
  | { readonly when: "later"; readonly cause: "in-sync" | "sync-stopped" | "not-started" | "suspended" | "failure" }
  /** The chart's templates change the object, but the chart's version is unchanged, so no upgrade starts. */
  | { readonly when: "later"; readonly cause: "unreleased" }
  /** The outcome depends on timing. `condition` says on what, unless the findings already do. */
  | { readonly when: "maybe"; readonly cause: "race"; readonly condition?: string }
  /**
   * The upgrade uses the chart as it was packaged earlier, not the edited templates on which the prediction is based.
   */
  | { readonly when: "unknown"; readonly cause: "unpackaged" }
  /** The apply fails unless another unit, which `by` names, has deleted the live object first. */
  | { readonly when: "unknown"; readonly cause: "fails-while-live"; readonly by: string };

export type StepFinding = UnitRuleFinding & { readonly step?: ApplyStep };

export function isChange({ action }: Pick<ApplyStep, "action">): boolean {
  return ["create", "update", "replace", "delete", "fail"].includes(action);
}

const kindsWithPods: readonly string[] = ["Deployment", "StatefulSet", "DaemonSet", "ReplicaSet", "Job", "Pod"];

/** Whether the step writes an object whose health depends on its pods or its operator, and so is not predicted. */
export function mayStayUnhealthy({ action, object }: Pick<ApplyStep, "action" | "object">): boolean {
  const isWritten = ["create", "update", "replace"].includes(action);
  return isWritten && (kindsWithPods.includes(object.kind) || !isBuiltInKind(object));
}

export function isCertainStepFailure({ action, isUncertain }: ApplyStep): boolean {
  return action === "fail" && !isUncertain;
}

/** The timing of a step that the apply does not reach. A step that fails by itself is still reported as failing now. */
export function stopByFailure({ action }: ApplyStep): ApplyTiming | undefined {
  return action === "fail" ? undefined : { when: "later", cause: "failure" };
}

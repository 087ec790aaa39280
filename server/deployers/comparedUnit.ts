/** The inputs and outputs of `Deployer.decideAfterComparison`, for a tool that compares all objects before it applies any. */
import type { Value } from "../../shared/fieldpath/value.ts";
import type { ComparisonError } from "../../shared/ownership/comparison/comparisonError.ts";
import type { ObjectKey } from "../cluster/ports.ts";
import type { HookRun, PreflightFinding } from "./preflight.ts";

/** What the decide stage needs to know of one manifest. */
export interface ComparisonFacts {
  /** The result of the deployer's own comparison with the live object. */
  readonly state: "same" | "differs" | "fails" | "unknown";
  readonly error?: ComparisonError;
  /** Whether the deployer still sees a difference after it has applied the object. */
  readonly differsAfterApply: boolean;
  /** Whether that difference appears only once the unit that the object declares is applied. */
  readonly differsAfterOwnSync: boolean;
  /** Why it may see one all the same, as a clause about the object. */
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

export interface ComparedStep {
  readonly object: ObjectKey;
  readonly action: string;
  /** `removal`: a live object that the unit no longer has. Its action says whether it is pruned. */
  readonly role: "member" | "hook" | "removal";
  /** Set if the action may not come true. */
  readonly isUncertain: boolean;
  /** Whether the cluster lacks the object's kind. */
  readonly isKindMissing: boolean;
  /** The other unit that tracks the live object, such as "Application shop". */
  readonly sharedWith: string | undefined;
  /** Undefined for a removal, and for an object that another tool is configured to apply. */
  readonly facts: ComparisonFacts | undefined;
  getLiveObject(): Value | undefined;
}

export interface ComparedUnit {
  readonly steps: readonly ComparedStep[];
  /** Whether the steps include every object that the unit sends. */
  readonly hasAllObjects: boolean;
  /** Whether anything else was not checked, such as deletions. */
  readonly hasGaps: boolean;
  readonly failsToBuild: boolean;
  /** Whether a chart makes the controller object, and may make others that the repository index does not show. */
  readonly isFromChart: boolean;
  /** See `Rendering.assumesHelmEnabled`. */
  readonly assumesHelmEnabled?: boolean;
  /** The time of the prediction, in epoch milliseconds. */
  readonly now: number;
}

export interface StepPredictions {
  /** The steps that the deployer leaves out, because it sees nothing to do for them. */
  readonly skippedSteps: ReadonlySet<ComparedStep>;
  /** The steps that are not reached, because something fails or waits first. */
  readonly stoppedSteps: ReadonlySet<ComparedStep>;
  /** The stopped deletions that may happen all the same, each with the reason. */
  readonly racedSteps?: ReadonlyMap<ComparedStep, string>;
  /** What happens to each hook, if it runs. */
  readonly hookActions: ReadonlyMap<ComparedStep, HookRun["action"]>;
  /** A finding without a step is reported where the unit is declared. */
  readonly findings: readonly StepFinding[];
}

export type StepFinding = PreflightFinding & { readonly step?: ComparedStep };

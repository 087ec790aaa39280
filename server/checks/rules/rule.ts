import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import type { Range } from "../../../shared/manifest/model.ts";
import type {
  Advice,
  DetailText,
  Finding,
  FindingStatement,
  Severity,
} from "../../../shared/ownership/model/finding.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import type { Prediction } from "../../../shared/ownership/prediction/predict.ts";
import type { DiffRow } from "../../../shared/ownership/prediction/threeWayDiff/rows.ts";
import type { SimulatedAdvice } from "./threeWayDiff/simulatedAdvice.ts";

/**
 * A check that reports findings under one diagnostic code. Each rule's page in docs/rules is generated from its doc
 * comment.
 */
export interface Rule {
  /** The diagnostic code, in kebab-case. It must never change. */
  readonly code: string;
  /** The default severity. A rule that is `off` must be enabled by the user. */
  readonly severity: Severity | "off";
  /** Reports the rule's findings synchronously. */
  check(snapshot: Snapshot, prediction: Prediction, report: (finding: RuleFinding) => void): void;
}

/** A rule about a whole unit, which needs no object. Its page in docs/rules is generated from its doc comment too. */
export type UnitRule = Omit<Rule, "check">;

/**
 * A finding as a rule reports it. `path` determines the finding's text range, and the path `.kind` means the whole
 * object. A field that the manifest lacks is marked at its nearest ancestor in the manifest, so a rule reports all
 * missing fields of one ancestor in a single finding. `certainty` defaults to certain.
 */
export type RuleFinding = PlainFinding | RowFinding;

export interface RuleReport<F extends RuleFinding = RuleFinding> {
  /** The rule under whose code the finding appears, and by which the user can silence it. */
  readonly rule: Rule;
  readonly finding: F;
}

/** A finding that is about no difference between the file and the cluster, such as one about syntax. */
export interface PlainFinding extends FindingBase {
  readonly rows?: never;
  /** The fields that the finding names as invalid, or as the cause of a failure. Their rows need no other finding. */
  readonly involvedPaths?: readonly FieldPath[];
  /**
   * Computes advice lazily, because it needs simulations. It is not called while a fix or a command is itself being
   * simulated.
   */
  readonly advise?: () => Advice;
}

/**
 * A finding about rows of the three-way diff, which only such a finding can report. It cannot have free advice: that is
 * printed from its simulated resolutions or its `simulateAdvice`, or else points to the rule's page.
 */
export interface RowFinding extends Omit<FindingBase, FreeAdviceKey>, Readonly<Partial<Record<FreeAdviceKey, never>>> {
  readonly rows: readonly DiffRow[];
  /** Lazy, like `advise`. */
  readonly simulateAdvice?: (() => SimulatedAdvice | undefined) | undefined;
  /** What the user can tell us to make the finding certain. */
  readonly missingInput?: "applier" | "completeness" | "release";
}

type FreeAdviceKey = keyof Advice | "advise" | "adviceWithoutCommand" | "applyWarning";

export type RowStatement = Pick<RowFinding, "verdict" | keyof DetailText>;

interface FindingBase
  extends FindingStatement,
    Pick<Finding, "path">,
    Partial<Pick<Finding, "managers" | "certainty" | "causePath" | "fields">> {
  /** Overrides the rule's default severity. The finding's rows may raise it. */
  readonly severity?: Severity;
  /**
   * Set if the finding is about an unknown input itself, such as a random value or one that the chart rejects. A
   * finding that depends on an unknown input is normally softened, but this finding is not.
   */
  readonly isAboutUnknownInput?: true;
  /**
   * If another rule already warns about the same field, this clause is appended to that warning. For example:
   * "Application shop will stay OutOfSync".
   */
  readonly consequence?: string;
  /** Set if the finding is about what follows from the field's value, and so stands beside the field's own finding. */
  readonly standsAlone?: true;
  /**
   * Selects the occurrence if the path appears several times in the document. Defaults to the occurrence that kubectl
   * sends.
   */
  readonly ordinal?: number;
  /** An explicit text range, if the path does not identify it. */
  readonly range?: Range;
  /** Related locations below the path, each with a short message. */
  readonly related?: readonly { readonly path: FieldPath; readonly ordinal?: number; readonly message: string }[];
}

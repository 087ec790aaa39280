/** How a deployer decides whether a live object matches its manifest, and what that comparison finds. */
import type { FieldPath } from "../../fieldpath/pathElement.ts";
import type { Value } from "../../fieldpath/value.ts";
import type { FieldSelector } from "./fieldSelector.ts";

export interface ComparisonPolicy {
  /**
   * How the deployer computes the object that it expects.
   * - `three-way`: patches the live object as a client-side apply would.
   * - `structured-merge`: merges as a server-side apply would, but in the client, which knows only the defaults of
   *   built-in kinds.
   * - `dry-run`: asks the API server.
   */
  readonly method: "three-way" | "structured-merge" | "dry-run";
  /** The field manager of the merge or dry run. */
  readonly manager: string;
  /** What a lasting difference means, as a clause: "Application shop will stay OutOfSync". */
  readonly consequence: string;
  /** The same for a difference that is not certain. Set if the comparison decides whether to apply. */
  readonly possibleConsequence?: string;
  /** The fields that are removed from both sides, in this order. */
  readonly ignoredFields: readonly FieldSelector[];
  /** A changed value does not count if one of these field managers owns it. */
  readonly ignoredManagers: readonly string[];
  /**
   * The fields of a custom resource that the deployer compares as if they had a built-in type. `typeName` is the name
   * of that type in the OpenAPI documents.
   */
  readonly typedFields?: readonly { readonly keys: readonly string[]; readonly typeName: string }[];
  /** Set if the deployer may ignore more fields than are listed here. The text gives the reason. */
  readonly unmodelled?: string | undefined;
  /** Set if the deployer's cluster-wide ignore rules were read. */
  readonly hasAllIgnoreRules?: boolean;
  /** The fields of the manifest that the deployer itself later removes from the stored object. */
  readonly discardedFields?: readonly FieldSelector[];
  /** Set if the result decides whether an apply starts. Otherwise it only finds drift afterwards. */
  readonly decidesApply?: true;
  /** Set if an apply leaves out the objects that compare as equal. */
  readonly skipsEqualObjects?: boolean;
  /** What the deployer last reported for the object, if it compared with the same options. */
  readonly reportedState?: "same" | "differs" | undefined;
  /**
   * Set if the deployer's last apply was an automatic correction of this object. A difference now means that another
   * manager has changed the object a second time.
   */
  readonly wasJustCorrected?: boolean;
  /**
   * Set if the object still differed from the manifest right after the last apply. `images` are the container images
   * that this apply sent, if the deployer reports them.
   */
  readonly unsettledApply?: { readonly images: readonly string[] } | undefined;
  /** How to make the comparison include what admission changes, as a clause. */
  readonly admissionAdvice?: string;
  /** The name of the deployer's option that makes it compare by dry run, such as "server-side diff". */
  readonly dryRunOption?: string;
}

export type DeployerComparison =
  | { readonly state: "same" }
  /** A missing object has one difference, at the empty path. */
  | { readonly state: "differs"; readonly differences: readonly FieldDifference[] }
  /** `fails`: the deployer cannot compare the object, and reports an error. */
  | { readonly state: "fails" | "unknown"; readonly reason: string };

/** A field in which the live object is not what the deployer expects. A side that lacks the field is undefined. */
export interface FieldDifference {
  readonly path: FieldPath;
  readonly live: Value | undefined;
  readonly expected: Value | undefined;
}

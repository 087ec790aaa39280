/** The options that the shared flags stand for. */

import type { ways } from "../../shared/manifest/pathRules.ts";
import type { Severity } from "../../shared/ownership/finding.ts";
import type { Capabilities } from "../cluster/ports.ts";
import type { UnitFilter } from "../model/plan.ts";
import type { FetchPolicy } from "../sources/policy.ts";

/** Where live objects and schemas come from. */
export interface ClusterOptions {
  /** Saved live objects; undefined: the cluster is asked. */
  readonly live: string | undefined;
  /** Files and folders of CustomResourceDefinitions, for kinds that no cluster describes. */
  readonly crds: readonly string[];
  readonly context: string | undefined;
  /** The context that a `.field-ownership.yaml` names may be asked. */
  readonly useFileContext: boolean;
  readonly namespace: string | undefined;
  readonly kubeconfig: string | undefined;
  readonly requestTimeoutMs?: number | undefined;
}

/** What `check` was asked for. */
export interface CheckOptions extends ClusterOptions {
  /** Files, folders and `-` for stdin, in the order given. */
  readonly inputs: readonly string[];
  readonly recursive: boolean;
  /** The folder of a kustomization: what it makes is checked. */
  readonly kustomize: string | undefined;
  /** What Helm makes of a chart is checked. */
  readonly chart: ChartFlags | undefined;
  /** For every chart that is rendered. */
  readonly capabilities?: Capabilities;
  /** A helmfile, or `-` for the output of `helmfile build`. */
  readonly helmfile?: string;
  /** Absent: nothing is downloaded. */
  readonly fetch?: FetchPolicy;
  readonly fieldManager: string | undefined;
  /** Undefined: found out for each object. */
  readonly applyWith: (typeof ways)[number] | undefined;
  /** The file with what Helm released last. */
  readonly released: string | undefined;
  /** The same is read from the Secrets in which Helm keeps its releases. */
  readonly readRelease: boolean;
  readonly takeOwnership?: boolean;
  readonly forceConflicts: boolean;
  /** Ask the server too, by dry runs. */
  readonly verify: boolean;
  /** An object that could not be judged counts as a finding. */
  readonly strict: boolean;
  readonly changedSince?: string | undefined;
  readonly shard?: UnitFilter["shard"];
  /** The lowest severity that fails the command; default error. */
  readonly failOn?: Severity | "never" | undefined;
  readonly output: "text" | "json" | "markdown" | "github" | "gitlab" | "sarif";
  readonly color: "auto" | "always" | "never";
}

/** A release, as Helm is told of it. */
export interface ChartFlags {
  /** A folder, a `.tgz`, `REPO/NAME` or an address. */
  readonly folder: string;
  readonly version?: string | undefined;
  readonly resetValues?: boolean;
  /** The live objects tell whether Helm applies the chart, or kubectl the output of `helm template`. */
  readonly detectsTool?: boolean;
  readonly values: readonly string[];
  /** Its name; undefined: found out. */
  readonly release: string | undefined;
  /** `--set` and its like, each with its value, for Helm. */
  readonly passed: readonly string[];
}

/** What `migrate` was asked for. */
export interface MigrateOptions extends CheckOptions {
  /** The file for the commands that undo it; undefined: one is named. */
  readonly undo: string | undefined;
}

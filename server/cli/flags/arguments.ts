/** The option types that the flags shared by the CLI commands are parsed into. */

import type { DeployCommand, GivenFlag } from "../../../shared/deployCommand/command.ts";
import type { applyMethods } from "../../../shared/manifest/pathRules.ts";
import type { MaskingOptions } from "../../../shared/masking/hiddenValues.ts";
import type { Severity } from "../../../shared/ownership/model/finding.ts";
import type { UnitFilter } from "../../applyPlan/types/public.ts";
import type { SkipOptions } from "../../desiredState/deployers/public.ts";
import type { Release, UpgradeFlags } from "../../desiredState/render/public.ts";
import type { Impersonation } from "../../io/cluster/config/impersonation.ts";
import type { HelmCapabilities } from "../../io/cluster/ports.ts";
import type { FetchPolicy } from "../../io/remoteSources/public.ts";

/** Where live objects and schemas come from. */
export interface ClusterFlags {
  /** The path of saved live objects; undefined to read from the cluster. */
  readonly live: string | undefined;
  /** Files and folders of CustomResourceDefinitions, for kinds that no cluster describes. */
  readonly crds: readonly string[];
  readonly context: string | undefined;
  /** Allows contacting the context that a `.field-ownership.yaml` names. */
  readonly allowsProjectConfigContext: boolean;
  readonly namespace: string | undefined;
  readonly kubeconfig: string | undefined;
  readonly requestTimeoutMs?: number | undefined;
  readonly impersonation?: Impersonation;
}

/** The options of `check`. */
export interface CheckOptions extends ClusterFlags, MaskingOptions {
  /** Files, folders and `-` for stdin, in the order given. */
  readonly inputs: readonly string[];
  readonly recursive: boolean;
  /** The folder of a kustomization to render and check. */
  readonly kustomize: string | undefined;
  /** The Helm chart to render and check. */
  readonly chart: ChartFlags | undefined;
  /** The cluster capabilities with which every Helm chart is rendered. */
  readonly capabilities?: HelmCapabilities;
  /** A helmfile, or `-` for the output of `helmfile build`. */
  readonly helmfile?: string;
  /** Which remote charts and bases may be downloaded. If absent, nothing is. */
  readonly fetch?: FetchPolicy;
  /** Set by `--fetch` with any value. No other host is then asked about. */
  readonly isFetchDecided?: true;
  /** The command after `--`, which the other options already reflect. It may hold secret values. */
  readonly deployCommand?: DeployCommand;
  readonly fieldManager: string | undefined;
  /** The apply method; undefined to infer it per object. */
  readonly applyWith: (typeof applyMethods)[number] | undefined;
  /** The path of a file with the manifest of the last Helm release. */
  readonly released: string | undefined;
  /** The value of `--read-release`; undefined without that flag. */
  readonly readRelease: boolean | undefined;
  readonly upgradeFlags?: UpgradeFlags;
  /** See `Snapshot.splitsAddedKeys`. */
  readonly splitsAddedKeys?: boolean;
  readonly forceConflicts: boolean;
  /** Set by `--force-conflicts=false`, which overrides a default in the kuberc. */
  readonly isForceOff?: true;
  /** Also verifies predictions with server-side dry runs. */
  readonly verify: boolean;
  /** Treats an object that could not be checked as a failure. */
  readonly strict: boolean;
  /** The plan prints patches and long commands too. */
  readonly printsFullCommands?: boolean;
  /** The text output summarizes nothing. */
  readonly isVerbose?: boolean;
  /**
   * The values of `--out-of-scope`: kinds that need not be checked, and accepted causes for an object not being
   * checked.
   */
  readonly outOfScope?: readonly string[];
  readonly changedSince?: string | undefined;
  /** The Git revision to compare with, in place of a cluster. */
  readonly base?: string | undefined;
  readonly shard?: UnitFilter["shard"];
  /**
   * The lowest severity that fails the command; default error. `data-loss` fails on errors and on findings with
   * `dataLoss`.
   */
  readonly failOn?: Severity | "data-loss" | "never" | undefined;
  /** Set if `failOn` is the command's default, and not the user's choice. */
  readonly isFailOnImplied?: true;
  readonly output: "plan" | "text" | "json" | "markdown" | "github" | "gitlab" | "sarif";
  readonly color: "auto" | "always" | "never";
}

/**
 * The values that a command uses for the options that it has no flags for. The field manager and apply method are
 * undefined, so they are detected.
 */
export const defaultCheckOptions: Omit<CheckOptions, keyof ClusterFlags | "inputs"> = {
  recursive: false,
  kustomize: undefined,
  chart: undefined,
  fieldManager: undefined,
  applyWith: undefined,
  released: undefined,
  readRelease: undefined,
  forceConflicts: false,
  verify: false,
  strict: false,
  output: "text",
  color: "never",
};

/** The flags that describe a Helm release. */
export interface ChartFlags {
  /** The chart: a folder, a `.tgz`, `REPO/NAME` or a URL. */
  readonly folder: string;
  readonly version?: string | undefined;
  readonly allowsPrerelease?: boolean | undefined;
  readonly options: ReleaseOptions;
  /** Lists the flags that tell Helm how to download. It is a function, so that no dump of the options has a login. */
  readonly listDownloadFlags?: () => readonly GivenFlag[];
  readonly valuesPolicy?: Release["valuesPolicy"];
  /**
   * If true, infers from the live objects whether Helm applies the chart or kubectl applies the output of
   * `helm template`.
   */
  readonly detectsTool?: boolean;
  readonly values: readonly string[];
  /** The folder of the post-renderer that the flags pass. */
  readonly postRenderer?: string | undefined;
  /** The release name; undefined to infer it. */
  readonly release: string | undefined;
  /** `--set` and similar flags with their values, passed through to Helm. */
  readonly passed: readonly string[];
}

export type ReleaseOptions = SkipOptions &
  Pick<Release, "updatesDependencies"> & {
    /** The values that `--set-file` sets. Those files are not read. */
    readonly fileValuePaths: readonly (readonly string[])[];
  };

/** The options of `migrate`. */
export interface MigrateOptions extends CheckOptions {
  /** The path of the undo script; undefined to use a default name. */
  readonly undoScriptPath: string | undefined;
  /** Set to retire former deployers, in place of the migration to server-side apply. */
  readonly retire?: RetireOptions | undefined;
}

export interface RetireOptions {
  /** A field manager, a tool, or "all". */
  readonly manager: string;
  /** The only object to plan, as KIND/NAME. */
  readonly object: string | undefined;
  readonly scriptPath: string | undefined;
}

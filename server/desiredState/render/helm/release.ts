/**
 * A release is a chart with its name, namespace and values: the arguments of `helm upgrade --install`, as plain data.
 */

import type { RefusedValue } from "../../../../shared/deployCommand/flagValues.ts";
import type { NextStep } from "../../../../shared/ownership/model/nextStep.ts";
import type { HelmCapabilities } from "../../../io/cluster/ports.ts";
import type { DeployerObject, ResolvedProjectConfig } from "../../../io/files/public.ts";
import type { RemoteSource } from "../../../io/remoteSources/public.ts";
import type { LocatedValue } from "../locatedValues.ts";
import type { ChartIdentity, FileRange } from "../model.ts";
import type { HelmChoice } from "./helmVersion.ts";

export interface Release {
  /**
   * The absolute path of the chart's folder or `.tgz`. With `remote`, its folder within that source: "" unless it is a
   * Git repository.
   */
  readonly chart: string;
  readonly remote?: RemoteChart;
  /** The sources of values, in the order of Helm's `--values` flags: later entries override earlier ones. */
  readonly values: readonly ValuesSource[];
  /** `--set` and similar flags, passed to Helm unchanged. They win over `values`. */
  readonly flags: readonly string[];
  /**
   * Helm's `--reset-values`, `--reuse-values` or `--reset-then-reuse-values`. By default, the last release's values are
   * reused only if the upgrade has no values.
   */
  readonly valuesPolicy?: "reset" | "reuse" | "reset-then-reuse";
  readonly upgradeFlags?: UpgradeFlags;
  readonly name: string;
  readonly namespace: string;
  /**
   * The Helm command to simulate; by default `upgrade`, or `install` if the release is known not to exist. Argo CD and
   * kustomize run `template`, where `.Release.IsInstall` is true and `lookup` finds nothing.
   */
  readonly operation?: "upgrade" | "install" | "template";
  /** The number that the upgrade gets. Set by the renderer, if the chart needs it and it is known. */
  readonly revision?: number;
  /** True if the objects in `crds/` are applied along with the templates. */
  readonly includeCrds?: boolean;
  /** What an upgrade does with `crds/`, as set by Flux's option. Helm itself skips them. */
  readonly upgradesCrds?: "create" | "replace";
  /** `--dependency-update`: if `charts/` lacks a dependency, Helm resolves all of them anew, whatever is locked. */
  readonly updatesDependencies?: boolean;
  /** A first install leaves `crds/` out, as with `--skip-crds`. */
  readonly skipsCrds?: boolean;
  /**
   * Which hooks to keep in the output for a tool that only runs `helm template`. `true` keeps all hooks, and
   * "deploying" keeps those that run on an install or upgrade.
   */
  readonly includeHooks?: boolean | "deploying";
  /**
   * Set if the deployer passes the cluster's version to Helm without a vendor suffix. Some Argo CD versions also drop
   * the patch number, so a field that prints the version is unknown.
   */
  readonly hasUnknownKubePatch?: boolean;
  /** The operations that run no hooks, as with `--no-hooks`. */
  readonly skipsHooksOn?: readonly ("install" | "upgrade")[];
  /** The output passes through a post-renderer that refuses duplicate keys, as Flux's always does. */
  readonly refusesDuplicateKeys?: boolean;
  /**
   * The folder of the post-renderer that the upgrade passes, or null if it passes none. Absent if the upgrade's flags are
   * not known, as in the editor.
   */
  readonly postRenderer?: string | null;
  /** The folder in which Helm runs, if that is known. */
  readonly workingFolder?: string;
  /** The release's entry in a helmfile that the user can edit. */
  readonly entry?: FileRange;
  readonly skipSchemaValidation?: boolean;
  /** The chart's own values.yaml is ignored, as with Flux's `valuesFiles`. */
  readonly replacesDefaults?: boolean;
  /** Flux appends a digest or a revision to the chart's version, so `.Chart.Version` is unknown. */
  readonly hasUnknownVersion?: boolean;
  /**
   * The chart's name, version and values digest. Set after rendering for Flux, which upgrades only if they differ from
   * the last release's.
   */
  readonly identity?: ChartIdentity;
  /** Set by the renderer, if it is known which Helm the deployer has. */
  readonly helm?: HelmChoice;
  /** Overrides the cluster's capabilities. */
  readonly capabilities?: HelmCapabilities;
  /**
   * For a release declared in `.field-ownership.yaml`, the settings that the file gives it. They may differ between
   * releases of one chart. For one with `contexts`, the settings of its path with that context.
   */
  readonly rules?: ResolvedProjectConfig;
  /**
   * The kubeconfig contexts that the declaring file names for the release. There are several if it does not show which
   * of its environments is deployed.
   */
  readonly contexts?: readonly string[];
  /** Set if no file or flag names the release, and it was chosen as the cluster's only release of this chart. */
  readonly isOnlyInCluster?: true;
  /** The Flux or Argo CD object that declares the release. */
  readonly deployer?: DeployerObject;
}

/** Whether a first install creates the missing CRDs of `crds/`. */
export function installsCrds({ operation, skipsCrds }: Release): boolean {
  return operation !== "template" && skipsCrds !== true;
}

/** The flags of `helm upgrade` that change how the rendered objects are applied. */
export interface UpgradeFlags {
  readonly takeOwnership?: boolean;
  readonly createNamespace?: boolean;
  readonly forceConflicts?: boolean;
  /** Undefined for `--server-side=auto`, which keeps the method of the last release. */
  readonly serverSide?: boolean | undefined;
  /** `--atomic`, which Helm 4 calls `--rollback-on-failure`. */
  readonly rollsBackOnFailure?: boolean;
  readonly cleansUpOnFailure?: boolean;
  /** Helm waits until the objects are ready, and fails if they are not. */
  readonly waits?: boolean;
  readonly verifiesChart?: boolean;
  readonly recreatesPods?: boolean;
  /** Set if helmfile runs Helm. It has settings for some of these flags, and passes the others on. */
  readonly isSetByHelmfile?: true;
  /** Set if helmfile runs `helm uninstall` in place of the upgrade. The release then has no chart. */
  readonly uninstalls?: true;
  /** `helm install` fails if the release exists, and `helm upgrade` without `--install` if it does not. */
  readonly requiredRelease?: "absent" | "present";
  /** The flags on the command line that some Helm versions refuse, such as "--force". */
  readonly passed?: readonly string[];
  readonly refusedValue?: RefusedValue;
  /** Set if a deploy command names the program. Without it, the pipeline may have any Helm. */
  readonly program?: { readonly majorInName: number | undefined };
}

export interface RemoteChart {
  /** `installed` is the copy that the last release holds. */
  readonly source: RemoteSource | { readonly kind: "installed" };
  /**
   * The line that declares the chart's version, or else its name. Findings caused only by the chart's own content are
   * reported here.
   */
  readonly declaredAt: DeclarationLocation;
}

/** A location in one of the user's files. */
export interface DeclarationLocation extends FileRange {
  /** The whole text of the file. */
  readonly text: string;
}

/** One source of a release's values. A string is the absolute path of a values file. */
export type ValuesSource = string | ChartValuesFile | InlineValues | UnknownValues;

/** A values file that comes with the chart. */
interface ChartValuesFile {
  /** Relative to the chart's folder. */
  readonly inChart: string;
  readonly optional?: boolean;
}

/** Values that are a part of another file, such as a HelmRelease. */
export interface InlineValues {
  readonly part: LocatedValue;
  /** The whole text of the file that contains the values. */
  readonly text: string;
}

/** Values that exist at apply time but are not read here. */
export interface UnknownValues {
  /** Where the values come from, as in "values from the Secret db". */
  readonly unknown: string;
  /** The key paths that these values set; absent if they may set any key. */
  readonly paths?: readonly (readonly string[])[];
  /** Advice to the user on how to make the values available to the check. */
  readonly nextStep?: NextStep;
  /** Set if they are in a Secret that the user may not list. */
  readonly isSecretDenied?: boolean;
}

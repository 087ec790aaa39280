/** A release is a chart with its name, namespace and values: the arguments of `helm upgrade --install`, as plain data. */
import type { Range } from "../../../shared/manifest/model.ts";
import type { Capabilities } from "../../cluster/ports.ts";
import type { DeployerObject } from "../../files/gitOps.ts";
import type { FileRules } from "../../files/projectConfig.ts";
import type { RemoteSource } from "../../sources/model.ts";
import type { LocatedValue } from "../locatedValues.ts";

export interface Release {
  /** The absolute path of the chart's folder or `.tgz`. With `remote`, its folder within that source: "" unless it is a Git repository. */
  readonly chart: string;
  readonly remote?: RemoteChart;
  /** Later entries win. */
  readonly values: readonly ValuesSource[];
  /** `--set` and similar flags, passed to Helm unchanged. They win over `values`. */
  readonly flags: readonly string[];
  /** Helm's `--reset-values`, `--reuse-values` or `--reset-then-reuse-values`. By default, only an upgrade without values reuses the last. */
  readonly valuesPolicy?: "reset" | "reuse" | "reset-then-reuse";
  readonly upgradeFlags?: UpgradeFlags;
  readonly name: string;
  readonly namespace: string;
  /** The default is `upgrade`. Argo CD and kustomize run `template`, where `.Release.IsInstall` holds and `lookup` finds nothing. */
  readonly operation?: "upgrade" | "install" | "template";
  /** The objects in `crds/` are applied too. */
  readonly includeCrds?: boolean;
  /** What an upgrade does with `crds/`. Helm itself skips them, and Flux has an option. */
  readonly upgradesCrds?: "create" | "replace";
  /** A first install leaves `crds/` out, as with `--skip-crds`. */
  readonly skipsCrds?: boolean;
  readonly includeHooks?: boolean;
  readonly skipSchemaValidation?: boolean;
  /** The chart's own values.yaml is ignored, as with Flux's `valuesFiles`. */
  readonly replacesDefaults?: boolean;
  /** Flux appends a digest or a revision to the chart's version, so `.Chart.Version` is unknown. */
  readonly hasUnknownVersion?: boolean;
  /** Overrides the cluster's capabilities. */
  readonly capabilities?: Capabilities;
  /** For a release from `.field-ownership.yaml`, what that file configures for it. Releases of one chart may differ in this. */
  readonly rules?: FileRules;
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
}

export interface RemoteChart {
  readonly source: RemoteSource;
  /** The version line, or else the chart line. What the chart alone decides is reported here. */
  readonly declaredAt: Declaration;
}

/** A location in one of the user's files. */
export interface Declaration {
  readonly file: string;
  readonly range: Range;
  /** The whole text of the file. */
  readonly text: string;
}

/** A string is the absolute path of a values file. */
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
  /** The whole text of that file. */
  readonly text: string;
}

/** Values that exist at apply time but are not read here. */
export interface UnknownValues {
  /** Their origin, as in "values from the Secret db". */
  readonly unknown: string;
  /** The keys that they set; absent where they may set any. */
  readonly paths?: readonly (readonly string[])[];
  /** How to make them known. */
  readonly nextStep?: string;
}

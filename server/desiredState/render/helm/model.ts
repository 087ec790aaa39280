/** The types that the steps of rendering a chart share. */

import type { Value } from "../../../../shared/fieldpath/value.ts";
import type { Range } from "../../../../shared/manifest/model.ts";
import type { NextStep } from "../../../../shared/ownership/model/nextStep.ts";
import type { HelmCapabilities, StoredRelease } from "../../../io/cluster/ports.ts";
import type { Chart } from "./chart.ts";
import type { ChartFiles } from "./chartFiles.ts";
import type { Release } from "./release.ts";
import type { SecretEntry } from "./standIns.ts";
import type { TextReplacement } from "./templateSyntax.ts";
import type { ValuesLayer } from "./values.ts";

/** Everything that decides Helm's output. */
export interface HelmInputs {
  readonly release: Release;
  readonly chart: Chart;
  /** The templates of the chart and its subcharts. */
  readonly templates: ChartFiles;
  readonly layers: readonly ValuesLayer[];
  readonly capabilities: HelmCapabilities;
  readonly lookups?: AnsweredLookups | undefined;
  /** Set if `layers` have stand-ins for stored credentials. */
  readonly withheld?: WithheldValues | undefined;
}

export interface WithheldValues {
  /** The real text of each stand-in. */
  readonly realTexts: ReadonlyMap<string, string>;
  /** Where the chart gets a stand-in. A list's items have `wildcardKey`. */
  readonly keyPaths: readonly (readonly string[])[];
  readonly lastRelease: StoredRelease;
  readonly nextStep: NextStep | undefined;
}

/** The arguments of `lookup`. An empty name asks for a list. */
export type LookupRequest = Readonly<Record<"apiVersion" | "kind" | "namespace" | "name", string>>;

/**
 * Returns what `lookup` returns, which is an empty map for an absent object. Undefined if that is unknown or may not be
 * shown. A Secret has its real values, which must not reach Helm.
 */
export type LookupReader = (request: LookupRequest) => Promise<Value | undefined>;

/**
 * The template edits that make `lookup` calls return their answers, and the template actions that those edits fully
 * resolve.
 */
export interface AnsweredLookups {
  readonly edits: TemplateEdits;
  /** The actions whose `lookup` calls are all answered, each as `OFFSET TEMPLATE`. */
  readonly actions: ReadonlySet<string>;
  /** The first call that asks for an API version which the cluster does not serve. */
  readonly unserved?: UnservedLookup | undefined;
  /** The values for which `edits` have stand-ins. Undefined unless a Secret was read, or found to be absent. */
  readonly secretEntries?: readonly SecretEntry[] | undefined;
  /** Whether a Secret was kept from the chart for another reason than that it could not be read. */
  readonly hasWithheldSecret?: boolean;
  /** Whether all requests without an answer are for Secrets that the user may not read. */
  readonly lacksOnlySecrets?: boolean;
}

export interface UnservedLookup extends Record<"apiVersion" | "kind" | "template", string> {
  readonly range: Range;
}

/**
 * Text replacements in a chart's templates. Each has the file's name within the chart, and offsets into the original
 * text.
 */
export type TemplateEdits = readonly (TextReplacement & { readonly name: string })[];

/** The changes made to the temporary copy of the chart and its values for one run of Helm. */
export interface HelmRunChanges {
  readonly edits?: TemplateEdits;
  /** Replaces the edits that answer `lookup` calls. */
  readonly lookupEdits?: TemplateEdits;
  /** Replacement contents for values files, keyed by the name of their layer. */
  readonly values?: ReadonlyMap<string, string>;
  /** The text of a further values file, which takes precedence over the release's. */
  readonly extraValues?: string;
  /** Further flags such as `--set`, which follow the release's. */
  readonly extraFlags?: readonly string[];
  /** Whether Helm checks the values against the charts' schemas. */
  readonly validatesSchema?: boolean;
  /** With `validatesSchema`, Helm gets the schemas of `makeReferenceProbe`. */
  readonly probesReferences?: boolean;
  /** Whether Helm also prints `crds/` and hooks. They can be megabytes, so only the first run asks for them. */
  readonly listsExtras?: boolean;
}

/**
 * Helm's output, or its failure. `crds` holds the `crds/` files of the enabled charts if those files were split off
 * from `output`.
 */
export type HelmResult = { readonly output: string; readonly crds?: readonly string[] } | HelmFailure;

export interface HelmFailure {
  readonly stderr: string;
  /** Why Helm did not start or did not finish. */
  readonly notRunReason?: string;
  /** `notRunReason` without its advice, if it has any. */
  readonly shortReason?: string;
  /** Whether one of our limits stopped Helm. */
  readonly isAtLimit?: boolean;
}

export type HelmRunner = (changes: HelmRunChanges) => Promise<HelmResult>;

/** The types that the steps of rendering a chart share. */

import type { Capabilities } from "../../cluster/ports.ts";
import type { Chart } from "./chart.ts";
import type { ChartFiles } from "./chartFiles.ts";
import type { Release } from "./release.ts";
import type { Replacement } from "./templateSyntax.ts";
import type { ValuesLayer } from "./values.ts";

/** Everything that decides Helm's output. */
export interface HelmInputs {
  readonly release: Release;
  readonly chart: Chart;
  /** The templates of the chart and its subcharts. */
  readonly templates: ChartFiles;
  readonly layers: readonly ValuesLayer[];
  readonly capabilities: Capabilities;
}

/** Each edit has the name of its file in the chart, and offsets in the original text. */
export type TemplateEdits = readonly (Replacement & { readonly name: string })[];

/** How the copies for one run differ from the inputs. */
export interface RunChanges {
  readonly edits?: TemplateEdits;
  /** Contents by the name of their layer. */
  readonly values?: ReadonlyMap<string, string>;
  /** Whether Helm checks the values against the charts' schemas. */
  readonly validate?: boolean;
}

/** `crds`: the texts in the `crds/` folders of the enabled charts, unless they are a part of the output. */
export type HelmResult = { readonly output: string; readonly crds?: readonly string[] } | HelmFailure;

export interface HelmFailure {
  readonly stderr: string;
  /** Why Helm did not start or did not finish. */
  readonly notRun?: string;
}

export type HelmRun = (changes: RunChanges) => Promise<HelmResult>;

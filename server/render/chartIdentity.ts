/** What tells one release of a chart from the next. */
export interface ChartIdentity {
  readonly name: string;
  readonly version: string;
  /** What the deployer appends to the version: the source's revision, something that stays while the spec does, or something unknown. */
  readonly versionSuffix: "revision" | "stable" | "unknown" | undefined;
  readonly valuesDigest: string | undefined;
  /** Whether the chart is in this repository. */
  readonly isLocal: boolean;
}

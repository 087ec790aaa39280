import type { HelmRelease } from "../../../shared/manifest/helmMetadata.ts";
import type { ProposedEntry } from "../../../shared/messages.ts";
import type { OpenFile } from "../../applyPlan/openFiles/public.ts";
import type { QueryContext } from "../../applyPlan/queries/public.ts";
import type { ValueDigests } from "./valueDigests.ts";

/** Asks how an open file is deployed, where a guess would decide its verdict. */
export interface SetupQuestion {
  /** What was found, such as "Found in namespace vote". */
  readonly title: string;
  /** What is to be confirmed, to follow "choose" in the status bar. */
  readonly subject: "the release" | "the namespace" | "the overlay" | "how it is applied";
  /** The answers, the likeliest first. */
  readonly proposals: readonly SetupProposal[];
  /** The label of the click that takes the first proposal. Absent if the evidence does not decide. */
  readonly acceptLabel?: string | undefined;
  /** Set if the verdict is no guess, so that the question only stands beside it. */
  readonly keepsVerdict?: true;
  /** Set if the verdict may hold later, such as "Once Application web exists". It is then shown after these words. */
  readonly condition?: string;
}

export interface SetupProposal {
  readonly title: string;
  /** Set if the lens has a click for this answer. */
  readonly label?: string;
  readonly entry: ProposedEntry;
}

/** An open file of the workspace. */
export interface SetupScope {
  readonly context: QueryContext;
  readonly file: OpenFile;
  readonly path: string;
  /** The workspace folder. */
  readonly root: string;
  /** The `.field-ownership.yaml` that applies to the file, or that would. */
  readonly configFile: string;
  readonly records: ReleaseRecords;
}

export interface ReleaseRecords {
  /** Lists the releases of the file's cluster. Those that its path names come first. */
  list(scope: SetupScope, isWanted?: (release: HelmRelease) => boolean): Promise<readonly ReleaseRecord[]>;
  clear(): void;
}

export interface ReleaseRecord extends HelmRelease {
  /** The stored chart. For a release that was not read, those of its objects' labels, which include subcharts. */
  readonly charts: readonly ChartName[];
  /** Absent if the release was not read. */
  readonly values?: ValueDigests;
  readonly holdsWholeChart?: boolean;
}

export interface ChartName {
  readonly name?: string | undefined;
  readonly version?: string | undefined;
}

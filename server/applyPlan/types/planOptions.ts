/** What a caller asks of a plan. */

import type { PlannedDryRun } from "../../../shared/messages.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import type { CommitView } from "../../io/files/public.ts";
import type { PlannedObject } from "./plannedObject.ts";
import type { ResolutionRequest } from "./resolutions.ts";
import type { RewriteKind } from "./rewrites.ts";

/** Enables the optional parts of a plan, which cost time or memory and which only some callers need. */
export interface PlanOptions {
  /** False is for callers that only need the verdict: it leaves out hints, and the locations may be outdated. */
  readonly objectFindings?: false;
  readonly states?: boolean;
  readonly snapshots?: boolean;
  /** Set if no hint is shown or counted. A chart is then not traced only to locate one. */
  readonly ignoresHints?: boolean;
  readonly rewrite?: RewriteKind;
  /** Where the commands of `rewrite` are run. Without it, their paths are absolute. */
  readonly commandFolder?: string;
  /**
   * Collects the references between objects. `unaffected` means that the change does not touch the unit, so its objects
   * are treated as unchanged whatever actions were predicted.
   */
  readonly links?: "affected" | "unaffected";
  readonly commit?: CommitView;
  /**
   * The objects that the unit has in the base revision, if the change removes some. They stand in for the deployer's
   * own record of what it applied if that is not read, so the removed ones are looked up by name.
   */
  readonly formerKeys?: readonly ObjectKey[] | undefined;
  /**
   * Compares the unit with the current cluster even if its Flux or Argo CD object suggests another cluster. Set if
   * other units prove that this is the right cluster, or if the user named the cluster.
   */
  readonly runsHere?: boolean;
  /** Tries the resolutions of the findings about other managers' fields, and combines the chosen ones. */
  readonly resolutions?: ResolutionRequest;
  /** If given, states and snapshots are computed only for objects for which it returns true. */
  readonly detailsFor?: (object: PlannedObject) => boolean;
  /**
   * Finds the source line of every rendered field, for `BeforeAfterStates.locate`. By default that happens only if
   * there are findings.
   */
  readonly locations?: boolean;
  /** If given, a server-side dry run is sent for each object, and this callback is called before each request. */
  readonly onDryRun?: (request: PlannedDryRun) => void;
  /** Allows reading the Secrets in which Helm keeps its releases. */
  readonly readReleases?: ReleaseAccess | undefined;
  /** Reports how many units have been planned. `total` grows when a unit turns out to declare further units. */
  readonly onProgress?: (done: number, total: number) => void;
  /** Plans each unit in the session of its last plan, if the service has `keptSessions`. */
  readonly keepsSessions?: boolean;
  /** Uses the session that another plan has kept, if there is one, and keeps no new one. */
  readonly borrowsSession?: boolean;
  readonly signal?: AbortSignal;
}

interface ReleaseAccess {
  /** `all` adds the releases that the objects of plain manifests and overlays belong to. */
  readonly scope: "rendered" | "all";
  /** Whether a chart gets the credentials among the stored values that Helm would reuse. Otherwise it gets stand-ins. */
  readonly passesCredentials: boolean;
  /** Called for each release that could not be read. */
  readonly onProblem?: (problem: string) => void;
}

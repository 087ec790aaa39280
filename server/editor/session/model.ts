import type { FieldDiff } from "../../../shared/fieldDiff.ts";
import type { Range } from "../../../shared/manifest/model.ts";
import type { ProjectConfigProblem } from "../../../shared/manifest/pathRules.ts";
import type {
  BeforeAfterPreview,
  ClusterHelmRelease,
  LiveObjectResponse,
  PastedCommandResponse,
  PlannedDryRun,
  StatusBarState,
  StatusMenu,
  TargetClusterResponse,
} from "../../../shared/messages.ts";
import type { FieldOwners } from "../../../shared/protocol/owners.ts";
import type { FieldComparison, ReviewFocus } from "../../../shared/protocol/review.ts";
import type { TriedField } from "../../applyPlan/queries/public.ts";
import type {
  DryRunProposal,
  DryRunReport,
  FileFinding,
  FileFix,
  FixRefusalHandler,
  LocatedHover,
  LocatedLens,
  ObjectQueries,
  RemoveUnownedFieldsOptions,
  SessionHost,
  UnownedFieldRemoval,
} from "../../applyPlan/types/public.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import type { ChangesQueries } from "../background/model.ts";
import type { FileSyntaxError, ShownPlansFinder } from "../store/model.ts";
import type { PlanStore } from "../store/planStore.ts";

/** The editor's session: it takes changes, and answers questions about open files. */
export interface Session extends SessionHost, EditorQueries {
  /** The plan of the user's Git changes. Only the editor's session has one. */
  readonly changes?: ChangesQueries;
  /** The plans that the lenses, the status and the views read. Set if and only if `changes` is. */
  readonly store?: PlanStore;
  /** Turns a deploy command of an open file into an entry of `.field-ownership.yaml`. Set if `changes` is. */
  readPastedCommand?(uri: string, text: string): Promise<PastedCommandResponse>;
  /** Lists the Helm releases that an open file may belong to, the likeliest first. Set if `changes` is. */
  listHelmReleases?(uri: string): Promise<readonly ClusterHelmRelease[]>;
}

/**
 * Answers questions about open files, always for the latest text. Some methods take `findShown`, which may
 * substitute the plans of the whole commit. If it is omitted, the answer uses the plans of the open file alone.
 */
export interface EditorQueries extends ObjectQueries {
  getDiagnostics(uri: string): Promise<readonly FileFinding[]>;
  /** Finds the first document that looks like a manifest and does not parse. */
  getSyntaxError(uri: string): Promise<FileSyntaxError | undefined>;
  /** Returns the hover at an offset. Waits at most 250 ms for a live object that has not been read yet. */
  hoverAt(uri: string, offset: number, findShown?: ShownPlansFinder): Promise<LocatedHover | undefined>;
  /** The field managers of the lines in a range, at most one entry per line. */
  ownersIn(uri: string, range: Range): Promise<readonly LocatedFieldOwners[]>;
  /** The object that the text at an offset contributes to. */
  objectKeyAt(uri: string, offset: number): Promise<ObjectKey | undefined>;
  fixesAt(uri: string, range: Range, onRefusal?: FixRefusalHandler): Promise<readonly FileFix[]>;
  /**
   * Combines a file's safe fixes; undefined if there are none. `isExplicit`: invoked by the user rather than on
   * save.
   */
  getFixAll(uri: string, isExplicit: boolean, onRefusal?: FixRefusalHandler): Promise<FileFix | undefined>;
  /** Computes what the command "Remove Fields I Don't Own" would remove; undefined if the file is not open. */
  getUnownedFields(uri: string, options: RemoveUnownedFieldsOptions): Promise<UnownedFieldRemoval | undefined>;
  /**
   * Simulates the resolutions of a contested field; undefined if it is no longer contested, or while its file is half
   * typed.
   */
  tryField(uri: string, field: ReviewFocus, isOptional?: boolean): Promise<TriedField | undefined>;
  compareField(uri: string, field: ReviewFocus): Promise<Omit<FieldComparison, "choices"> | undefined>;
  /** The lines in which the two sides of one of the file's findings differ. */
  getConflictDiff(uri: string, finding: FileFinding): Promise<FieldDiff | undefined>;
  /** The notes for the ends of the lines that these findings contest. */
  listLiveValues(uri: string, findings: readonly FileFinding[]): Promise<readonly LocatedLiveValue[]>;
  /** Validates the current text of a `.field-ownership.yaml`. Empty for other files. */
  getRulesProblems(uri: string): Promise<readonly ProjectConfigProblem[]>;
  /** Returns the code lenses of each object that is compared with a live object. */
  getLenses(uri: string): Promise<readonly LocatedLens[]>;
  /** Describes the dry run for the object at an offset, so that the user can confirm it before it is sent. */
  verifyPlanAt(uri: string, offset: number): Promise<DryRunProposal>;
  /** Sends the dry run, which changes nothing on the server, and compares its answer with the prediction. */
  verifyAt(uri: string, offset: number, confirmedDryRun: PlannedDryRun): Promise<DryRunReport>;
  /**
   * Returns a live object for display. `offsetOrId` is an offset in the file, or an object ID from an earlier response.
   */
  getLiveObject(uri: string, offsetOrId: number | string, extractForManager?: string): Promise<LiveObjectResponse>;
  /** Previews the migration to server-side apply for the object at an offset. */
  migrationAt(uri: string, offset: number): Promise<BeforeAfterPreview>;
  /** Reads the Helm release Secret for the object at an offset. Returns an error message on failure. */
  readReleaseAt(uri: string, offset: number): Promise<string | undefined>;
  /** Returns the status item's content; undefined if the file has no Kubernetes objects. */
  getStatus(uri: string): Promise<StatusBarState | undefined>;
  /** Returns the status bar item's menu for a cursor at `offset`; undefined if the file is not open. */
  menuAt(uri: string, offset: number, findShown?: ShownPlansFinder): Promise<StatusMenu | undefined>;
  /** Whether an edit has left a file's YAML invalid. */
  isHalfTyped(uri: string): boolean;
  /** The cluster that a file is compared with, as its kubeconfig describes it. */
  getTarget(uri: string): Promise<TargetClusterResponse>;
}

export interface LocatedFieldOwners extends FieldOwners {
  readonly offset: number;
}

export interface LocatedLiveValue {
  readonly offset: number;
  readonly text: string;
  /** The findings that contest the line. */
  readonly findings: readonly FileFinding[];
}

/** What other groups may use of this folder: the types of plans, findings and sessions. */

export type { ChangedFile } from "./changedFiles.ts";
export type { FileEdits } from "./fileEdits.ts";
export type {
  FileFinding,
  FileFix,
  FileOperation,
  ObjectFinding,
  PlanFinding,
  PlanFix,
  UnitFinding,
} from "./findings.ts";
export type { FieldSite, LinkedReference, ObjectLinks } from "./links.ts";
export type {
  BaseOfChange,
  BeforeAfterStates,
  DryRunReport,
  FileAccountRequest,
  FileRewrite,
  Gap,
  HelmReleaseStatus,
  InputChange,
  InputFileText,
  KeepLiveOutcome,
  LiveStatus,
  OwnershipService,
  Plan,
  PlanAction,
  PlannedObject,
  PlanOptions,
  PredictedUnit,
  PredictionCache,
  RuleSettings,
  SourceTexts,
  UnappliedChange,
  UnitFilter,
} from "./plan.ts";
export type { FileChanges, FixStep, KeepRemedy, LossRemedies } from "./remedies.ts";
export type { DisputeReport, Preview, Resolution, ResolutionRequest } from "./resolutions.ts";
export type {
  DryRunProposal,
  ExplainedWrite,
  FolderSettings,
  LensStep,
  LocatedHover,
  LocatedLens,
  ObjectQueries,
  PlanningSession,
  RenderedHelmRelease,
  SessionHost,
  SessionOptions,
} from "./session.ts";
export type {
  LocatedUnownedField,
  RemoveUnownedFieldsOptions,
  ReviewedDispute,
  UnownedFieldRemoval,
} from "./unowned.ts";

/** What other groups may use of this folder: the types of plans, findings and sessions. */

export type { Approved, FileEdits } from "./change.ts";
export type { ChangedFile } from "./changedFiles.ts";
export type {
  FileFinding,
  FileFix,
  FixRefusalHandler,
  ObjectFinding,
  PlanFinding,
  PlanFix,
  ProposedFix,
  UnitFinding,
} from "./findings.ts";
export type { FieldSite, LinkedReference, ObjectLinks } from "./links.ts";
export type { AcceptingEntry, FixStep, KeepFix, LossFixes } from "./lossFixes.ts";
export type { Gap, InputChange, Plan, PredictedUnit, RuleSettings, SourceTexts, UnappliedChange } from "./plan.ts";
export type {
  BeforeAfterStates,
  DryRunReport,
  HelmReleaseStatus,
  LiveStatus,
  PlanAction,
  PlannedObject,
} from "./plannedObject.ts";
export type { PlanOptions } from "./planOptions.ts";
export type { DisputeReport, Preview, Resolution, ResolutionRequest } from "./resolutions.ts";
export type {
  LocatedUnownedField,
  RemoveUnownedFieldsOptions,
  ReviewedDispute,
  ReviewNotice,
  UnknownApplier,
  UnownedFieldRemoval,
} from "./review.ts";
export type { KeepLiveOutcome, Rewrite } from "./rewrites.ts";
export type {
  BaseOfChange,
  FileAccountRequest,
  InputFileText,
  OwnershipService,
  PredictionCache,
  UnitFilter,
} from "./service.ts";
export type {
  DryRunProposal,
  ExplainedWrite,
  FolderSettings,
  LensStep,
  LocatedHover,
  LocatedLens,
  ObjectQueries,
  PlanningSession,
  ProposalLink,
  RenderedHelmRelease,
  SessionHost,
  SessionOptions,
  SessionSubject,
  SharedDryRuns,
} from "./session.ts";
export type { SourceFile } from "./sourceFile.ts";

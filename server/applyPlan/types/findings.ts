/**
 * What a plan and an open file add to a `Finding` and to a `Fix`. A plan names files by path; an open file implies its
 * own.
 */

import type { FieldDiff } from "../../../shared/fieldDiff.ts";
import type { Position } from "../../../shared/manifest/lineIndex.ts";
import type { ObjectKey, Range } from "../../../shared/manifest/model.ts";
import type { Finding } from "../../../shared/ownership/model/finding.ts";
import type { Fix } from "../../checks/fixes/public.ts";
import type { SourceLocation } from "../../desiredState/deployers/public.ts";
import type { DisablingChartValue } from "../../desiredState/render/public.ts";
import type { Approved, FileEdits } from "./change.ts";
import type { AcceptingEntry, LossFixes } from "./lossFixes.ts";
import type { DisputeReport } from "./resolutions.ts";

/** A finding of a plan, located in one of the unit's source files. */
export type PlanFinding = InPlan & (AboutObject | AboutUnit);

/** A finding of an open file. Its ranges are offsets in the file rather than in its document. */
export type FileFinding = InOpenFile & (AboutObjectInFile | AboutUnit);

/** Narrows a `PlanFinding` or a `FileFinding` to one about an object. */
export type ObjectFinding<F extends Finding> = Extract<F, AboutObject>;

/** A finding of a plan that belongs to no object. Its `path` is empty. */
export type UnitFinding = Exclude<PlanFinding, AboutObject>;

interface AboutObject {
  readonly object: ObjectKey;
}

interface AboutObjectInFile extends AboutObject {
  /** Index of the document in the file, and of the object in the document (a List has several). */
  readonly document: number;
  readonly item: number;
}

interface AboutUnit {
  readonly object?: undefined;
}

interface LocatedFinding extends Finding {
  /** Set if the finding's line does not set its field, and only stands for the object or for the chart that does. */
  readonly hasNoOwnLine?: true | undefined;
  /** The flag of the deploy command from which the value comes, such as "--set image.tag". */
  readonly flag?: string | undefined;
}

interface InPlan extends LocatedFinding, SourceLocation {
  readonly related: readonly { readonly message: string; readonly file: string; readonly range: Range }[];
  /** Set if the finding is about a deletion and is located at the chart value that causes the deletion. */
  readonly isAtChartValue?: DisablingChartValue["isAtChartValue"] | undefined;
  /** The key path of the chart value whose edit causes a finding about a whole release. */
  readonly causeKeys?: readonly string[] | undefined;
  /** The file that the read policy refuses, if the build fails for that reason. */
  readonly refusedFile?: string;
  /** Set if the base of the change has this finding too. */
  readonly isPreexisting?: true;
  /** Set by the editor for an error that the base has too, if it keeps one of the user's changes from being applied. */
  readonly blocksChange?: true;
  /** The quick fixes of a finding of the commit, in menu order. */
  readonly fixes?: readonly PlanFix[];
  /**
   * The possible resolutions of a finding about another manager's field. Present if `PlanOptions.resolutions` is set
   * and the resolutions of the finding's unit were simulated.
   */
  readonly dispute?: DisputeReport;
  /** Both sides of a contested value. Present if `PlanOptions.resolutions` is set, whether or not those were simulated. */
  readonly diff?: FieldDiff;
  /** The edits that prevent the data loss that this finding reports. Set only in the editor's plan of a change. */
  readonly lossFixes?: LossFixes;
  /** For each object whose data is lost, the entry that would accept that. */
  readonly acceptingEntries?: readonly AcceptingEntry[];
}

interface InOpenFile extends LocatedFinding {
  /**
   * The file in which the finding belongs, if that is not this file. The finding is shown here because that file may be
   * closed.
   */
  readonly homeFile?: string;
  /** Set if an open file shows the same finding, so that the Problems panel need not list this one. */
  readonly isListedElsewhere?: true;
  readonly related: readonly RelatedLocation[];
}

/** A location related to a finding. `uri` is set if it is in another file of the apply set. */
export interface RelatedLocation {
  readonly message: string;
  readonly range: Range;
  readonly uri?: string;
  /** Converts the range's offsets, where they do not refer to the text of an open file. */
  readonly positionAt?: (offset: number) => Position;
}

/** A fix with the files that it edits. */
export interface PlanFix extends Omit<Fix, "edits"> {
  readonly files: readonly FileEdits[];
}

/** A fix in an open file, with edits for the text version at the time of the request. */
export interface ProposedFix extends PlanFix {
  /** The findings that this fix resolves. */
  readonly findings: readonly ObjectFinding<FileFinding>[];
  readonly version: number;
}

/** A fix that the judge has approved. */
export interface FileFix extends ProposedFix {
  readonly files: Approved;
}

/** Called for each fix that is left out because of what it would do to the rest of its unit. */
export type FixRefusalHandler = (title: string, reason: string) => void;

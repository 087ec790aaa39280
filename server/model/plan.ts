/**
 * A plan says what one apply will do to each object. Every report, diff and view reads it.
 * Invariants: every rendered object is listed, every finding has a location, and no value of a Secret is in it.
 */
import type { ManagedFieldsEntry } from "../../shared/apply/model.ts";
import type { FieldPath } from "../../shared/fieldpath/pathElement.ts";
import type { Value } from "../../shared/fieldpath/value.ts";
import type { Range, TextEdit } from "../../shared/manifest/model.ts";
import type { Finding } from "../../shared/ownership/finding.ts";
import type { SchemaType } from "../../shared/schema/model.ts";
import type { ObjectKey } from "../cluster/ports.ts";
import type { ApplyUnit, NotChecked, SourceLocation } from "../deployers/applyUnit.ts";

export interface Plan {
  readonly unit: ApplyUnit;
  /** In apply order, deletions last. */
  readonly objects: readonly PlannedObject[];
  /** What the apply does beyond `objects` and was not looked at: the whole unit, a remote base, its deletions. */
  readonly gaps: readonly (NotChecked & SourceLocation)[];
}

export type PlanAction = "create" | "update" | "replace" | "delete" | "unchanged" | "fail" | "notChecked";

export interface PlannedObject extends SourceLocation {
  readonly object: ObjectKey;
  readonly action: PlanAction;
  /** Present exactly where the action is `notChecked`. */
  readonly notChecked?: NotChecked;
  readonly findings: readonly PlannedFinding[];
  /** Present where `PlanOptions.states` asks for it. */
  readonly states?: ObjectStates;
}

/** An object before and after the apply. Secret values are tokens of `maskSecret`. */
export interface ObjectStates {
  /** Undefined where the object does not exist or was not read. */
  readonly before: ObjectState | undefined;
  /** Of a conflict, what force would make. Undefined where the object is deleted or the result is unknown. */
  readonly after: ObjectState | undefined;
  readonly type: SchemaType;
  /** Whether a field's value after the apply is only known at apply time. */
  isUnknown(path: FieldPath): boolean;
  /** Where a field is written; undefined where the unit does not send it. */
  locate(path: FieldPath): SourceLocation | undefined;
}

export interface ObjectState {
  readonly object: Value;
  readonly managedFields: readonly ManagedFieldsEntry[];
}

export interface PlannedFinding extends Finding, SourceLocation {
  readonly related: readonly { readonly message: string; readonly file: string; readonly range: Range }[];
  /** In menu order. Present where `PlanOptions.fixes` asks for them. */
  readonly fixes?: readonly PlannedFix[];
}

export interface PlannedFix {
  readonly id: string;
  readonly title: string;
  readonly preferred: boolean;
  /** The file that `edits` change. */
  readonly file: string;
  readonly edits: readonly TextEdit[];
  /** A command for the user's own terminal, instead of edits. */
  readonly copies?: string;
}

/** The parts of a plan that cost time or memory, which only some readers need. */
export interface PlanOptions {
  readonly states?: boolean;
  readonly fixes?: boolean;
  readonly signal?: AbortSignal;
}

/** Plans whole units, whether their files are open or not. */
export interface OwnershipService {
  /** The units that these files are a part of or declare, each once, in a stable order. */
  findUnits(files: readonly string[]): Promise<readonly ApplyUnit[]>;
  /** Plans the units on all cores, and the units that they declare in turn. */
  analyze(units: readonly ApplyUnit[], options?: PlanOptions): AsyncIterable<Plan>;
  dispose(): void;
}

/** The result of an audit. It holds names, times and field paths, and no value of any object. */
import type { ManagerRole } from "../../../shared/ownership/owners/roles.ts";
import type { MetadataListFailure, ServedKind } from "../../io/cluster/ports.ts";

export interface AuditedObject {
  readonly kind: ServedKind;
  readonly namespace: string | undefined;
  readonly name: string;
}

/** A field manager's entry in one object. */
export interface ManagerWrite {
  readonly manager: string;
  /** Milliseconds since the epoch. Undefined where the server records no time, as for scaling. */
  readonly time: number | undefined;
}

export interface ManagerSummary {
  readonly manager: string;
  /**
   * Each role with its number of objects, the most frequent first. One name can have several, as `kubectl` applies and
   * scales.
   */
  readonly roles: readonly (readonly [role: ManagerRole, objectCount: number])[];
  readonly objectCount: number;
  /** The kinds of the objects that the manager wrote, the most frequent kind first. */
  readonly kinds: readonly string[];
  readonly lastWrite: number | undefined;
}

export interface HandEdit extends ManagerWrite {
  readonly object: AuditedObject;
  /** The fields that the manager still owns, limited to the first `maxFieldsPerEdit`. `fieldCount` is the total. */
  readonly fields: readonly EditedField[];
  readonly fieldCount: number;
  /** Set for a scale to zero. Its writer is not recorded, so `manager` is empty. */
  readonly isScaleToZero?: true;
}

export interface EditedField {
  readonly path: string;
  readonly shortPath: string;
}

export interface SharedDeployment {
  readonly object: AuditedObject;
  /** The deployers that wrote the object, the most recent writer first. */
  readonly deployers: readonly ManagerWrite[];
}

export interface GoneVersion {
  readonly object: AuditedObject;
  readonly apiVersion: string;
  readonly managers: readonly string[];
}

export interface AuditFindings {
  readonly handEdits: readonly HandEdit[];
  readonly sharedDeployments: readonly SharedDeployment[];
  readonly goneVersions: readonly GoneVersion[];
}

export type AuditGapCause = MetadataListFailure["cause"] | "unreadable-owners";

/**
 * A kind that the audit did not check, or checked only in part. If `kind` is absent, the gap covers a whole API
 * version.
 */
export interface AuditGap {
  readonly apiVersion: string;
  readonly kind?: ServedKind;
  readonly cause: AuditGapCause;
  readonly message: string;
}

export interface AuditScope {
  readonly context: string;
  /** The audited namespace. Undefined if the audit covers all namespaces, or only cluster-scoped kinds. */
  readonly namespace: string | undefined;
  readonly labelSelector: string | undefined;
  /** The time from `--since`. Manual edits before this time are counted but not listed. */
  readonly since: number | undefined;
}

export interface AuditTotals extends AuditFindings {
  readonly objectCount: number;
  /** The objects that have no managedFields, so that nothing is known of their writers. */
  readonly untrackedCount: number;
  readonly olderEditCount: number;
  readonly managers: readonly ManagerSummary[];
}

export interface Audit extends AuditTotals {
  readonly scope: AuditScope;
  /** The kinds that were listed to their end. */
  readonly listedKinds: readonly ServedKind[];
  readonly notChecked: readonly AuditGap[];
  /** The unchecked kinds that the user has accepted with `--out-of-scope`. */
  readonly outOfScope: readonly AuditGap[];
}

/**
 * The types of the apply module: managers, managedFields entries, live objects, requests and outcomes.
 * Invariant: all are plain, immutable data.
 */
import type { FieldPath } from "../fieldpath/pathElement.ts";
import type { FieldSet } from "../fieldpath/set.ts";
import type { Value } from "../fieldpath/value.ts";
import type { SchemaType } from "../schema/model.ts";

/**
 * The identity under which the API server keeps a field set. Counterpart in Go: managedfields BuildManagerIdentifier.
 */
export interface ManagerIdentity {
  readonly manager: string;
  readonly operation: "Apply" | "Update";
  /**
   * The API version at which the manager's field set was recorded. It is part of the identity only for Update entries.
   */
  readonly apiVersion: string;
  /** The subresource that the manager wrote through, or "" for the main resource. */
  readonly subresource: string;
}

/** One decoded entry of `metadata.managedFields`. */
export interface ManagedFieldsEntry extends ManagerIdentity {
  /** An RFC 3339 timestamp. Absent for `/scale` writes and for a manager that only shared existing fields. */
  readonly time: string | undefined;
  readonly fields: FieldSet;
  /** The value of the live object's `managed-by` label, if this entry owns it. The server does not record this. */
  readonly managedBy?: string;
}

/** An object with decoded managedFields. Decode it once per resourceVersion. */
export interface ObjectWithManagedFields {
  readonly object: Value;
  readonly managedFields: readonly ManagedFieldsEntry[];
  /**
   * One error for each managedFields entry that could not be decoded. If there is any, the API server refuses every
   * apply to the object.
   */
  readonly problems: readonly string[];
  /**
   * The same object as served at the other API versions that its managedFields mention. Holds only the versions that
   * were read.
   */
  readonly objectsByApiVersion?: ReadonlyMap<string, Value>;
}

/** The inputs of one server-side apply. */
export interface ServerSideApplyRequest {
  /** The object in the cluster, or undefined if it does not exist yet. */
  readonly live: ObjectWithManagedFields | undefined;
  /** The manifest's object. */
  readonly config: Value;
  /** The schema at the manifest's apiVersion. */
  readonly type: SchemaType;
  /** The schema at another version of the kind, undefined where it is not known. */
  readonly typeAt: (apiVersion: string) => SchemaType | undefined;
  readonly manager: string;
  readonly force: boolean;
  /** The subresource to apply to, or "" for the main resource. */
  readonly subresource: string;
  readonly resetFields: FieldSet;
  /** The RFC 3339 timestamp for new managedFields entries, if any. */
  readonly time?: string;
  /** All versions of the kind on the server, if known. Entries of other versions make the apply fail. */
  readonly versions?: readonly string[];
}

/** Whether a prediction is certain, or depends on information that only the API server has. */
export type PredictionCertainty =
  { readonly kind: "certain" } | { readonly kind: "serverDecides"; readonly reason: string };

/** A field that the apply would change but another field manager owns. */
export interface Conflict {
  readonly manager: ManagerIdentity;
  readonly path: FieldPath;
}

/** What the API server would do with an apply. */
export type ApplyOutcome =
  | {
      readonly verdict: "accepted";
      readonly created: boolean;
      readonly unchanged: boolean;
      readonly object: Value;
      readonly managedFields: readonly ManagedFieldsEntry[];
    }
  /**
   * An HTTP 409 conflict. `message` and the order of `conflicts` match the server's exactly. `predictWithForce` returns
   * the outcome of the same apply with force.
   */
  | {
      readonly verdict: "conflict";
      readonly message: string;
      readonly conflicts: readonly Conflict[];
      readonly predictWithForce: () => ApplyOutcome;
    }
  /**
   * Refused for a reason other than ownership: typed validation, managedFields in the manifest, undecodable entries,
   * stale resourceVersion.
   */
  | {
      readonly verdict: "refused";
      readonly code: number;
      readonly message: string;
      readonly path?: FieldPath;
      /** The field at `path` is null, and its schema forbids that. */
      readonly isForbiddenNull?: true;
    }
  /**
   * The outcome cannot be predicted, because of managedFields entries at another API version or a live object that does
   * not fit the schema. `conflicts` lists the conflicts that are certain anyway.
   */
  | {
      readonly verdict: "undecided";
      readonly reasons: readonly string[];
      readonly conflicts: readonly Conflict[];
      /** The object after the apply, if only its owners are in doubt. */
      readonly object?: Value;
    };

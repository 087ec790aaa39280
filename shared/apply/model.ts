/**
 * The types of the apply module: managers, managedFields entries, live objects, requests and outcomes.
 * Invariant: all are plain, immutable data.
 */
import type { FieldPath } from "../fieldpath/pathElement.ts";
import type { FieldSet } from "../fieldpath/set.ts";
import type { Value } from "../fieldpath/value.ts";
import type { SchemaType } from "../schema/model.ts";

/** The identity under which the API server keeps a field set. Counterpart in Go: managedfields BuildManagerIdentifier. */
export interface ManagerIdentity {
  readonly manager: string;
  readonly operation: "Apply" | "Update";
  /** The version at which the set was recorded; part of the identity only for Update. */
  readonly apiVersion: string;
  /** "" for the main resource. */
  readonly subresource: string;
}

/** One decoded entry of `metadata.managedFields`. */
export interface ManagedFieldsEntry extends ManagerIdentity {
  /** An RFC 3339 timestamp. Absent for `/scale` writes and for a manager that only shared existing fields. */
  readonly time: string | undefined;
  readonly fields: FieldSet;
}

/** An object with decoded managedFields. Decode it once per resourceVersion. */
export interface DecodedObject {
  readonly object: Value;
  readonly managedFields: readonly ManagedFieldsEntry[];
  /** Entries that could not be decoded: the API server refuses every apply on them. */
  readonly problems: readonly string[];
  /** The object as served at the other API versions in its managedFields, as far as they were read. */
  readonly atVersions?: ReadonlyMap<string, Value>;
}

/** A server-side apply. */
export interface ApplyRequest {
  /** Undefined if the object does not exist yet. */
  readonly live: DecodedObject | undefined;
  /** The manifest's object. */
  readonly config: Value;
  /** The schema at the manifest's apiVersion. */
  readonly type: SchemaType;
  /** The schema at another version of the kind, undefined where it is not known. */
  readonly typeAt: (apiVersion: string) => SchemaType | undefined;
  readonly manager: string;
  readonly force: boolean;
  /** "" for the object itself. */
  readonly subresource: string;
  readonly resetFields: FieldSet;
  /** The RFC 3339 timestamp for new managedFields entries, if any. */
  readonly time?: string;
  /** All versions of the kind on the server, if known. Entries of other versions make the apply fail. */
  readonly versions?: readonly string[];
}

/** Whether the API server is bound to agree, or something only it knows may change the answer. */
export type Certainty = { readonly kind: "certain" } | { readonly kind: "serverDecides"; readonly reason: string };

/** One field of one other manager that an apply without force would have to change. */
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
  /** HTTP 409: `message` byte for byte as the server prints it, conflicts in its order. `forced`: what the same apply does by force. */
  | {
      readonly verdict: "conflict";
      readonly message: string;
      readonly conflicts: readonly Conflict[];
      readonly forced: () => ApplyOutcome;
    }
  /**
   * Refused for a reason other than ownership: typed validation, managedFields in the manifest, undecodable entries, stale resourceVersion.
   */
  | {
      readonly verdict: "refused";
      readonly code: number;
      readonly message: string;
      readonly path?: FieldPath;
      /** The field at `path` is null, and its schema forbids that. */
      readonly isNull?: true;
    }
  /** Only the server can decide, because of entries at another API version or a mismatched schema. `conflicts`: those already certain. */
  | { readonly verdict: "undecided"; readonly reasons: readonly string[]; readonly conflicts: readonly Conflict[] };

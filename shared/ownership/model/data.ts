import type { DataKindSettings } from "../../manifest/pathRules.ts";
import type { SchemaType } from "../../schema/model.ts";

/** What deleting an object does to stored data. */
export type DataImpact =
  /**
   * Nothing shows that the object holds data. `isCertain` is true if its kind is known to hold none, or if the kind's
   * name suggests that it only configures other things.
   */
  | { readonly kind: "none"; readonly isCertain: boolean }
  /** The project config exempts a kind that would otherwise count. */
  | { readonly kind: "exempt" }
  /** `suffix` follows the object's name: " with its PVCs". */
  | { readonly kind: "lost"; readonly suffix: string }
  /**
   * The object shows signs of data, but what its operator does is unknown. `reason` is a clause: "it asks for storage".
   */
  | { readonly kind: "atRisk"; readonly reason: string }
  /**
   * The data outlives the object. `isInVolumes` is true if the data is kept in volumes, in which case a renamed object
   * gets new, empty volumes instead of the old data.
   */
  | { readonly kind: "retained"; readonly reason: string; readonly isInVolumes: boolean };

/**
 * What is known besides the object itself. Whatever is absent is unknown, and never counts as a sign that data is safe.
 */
export interface DataEvidence {
  readonly dataKinds?: DataKindSettings | undefined;
  /** The schema of the object's kind, whose defaults complete a manifest. */
  readonly type?: SchemaType | undefined;
  /**
   * The live PersistentVolumeClaims that are deleted with the object: the object itself if it is a claim, and otherwise
   * those that name it as their owner.
   */
  readonly claims?: readonly DeletedClaim[] | undefined;
}

export interface DeletedClaim {
  readonly name: string;
  /** The name of its PersistentVolume, if that was read and has the reclaim policy `Retain`. */
  readonly retainedVolume: string | undefined;
}

/**
 * What a unit's objects refer to and provide. It outlives the unit's session, to resolve references across a commit.
 */
import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import type { Range } from "../../../shared/manifest/model.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import type { OfferedObject, Reference } from "../../../shared/ownership/refusals/references.ts";
import type { SourceLocation } from "../../desiredState/deployers/public.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";

export interface UnitLinks {
  /** The links of each planned object, keyed by its `PlannedObject.object`. */
  readonly objects: ReadonlyMap<ObjectKey, ObjectLinks>;
  /** Whether the unit's references lead to a finding, or may do so depending on the commit's other units. */
  readonly isOpen: boolean;
  /** The kubeconfig context that was read: "" for saved objects, and undefined for a simulated cluster. */
  readonly context: string | undefined;
}

export interface ObjectLinks {
  readonly references: readonly LinkedReference[];
  /**
   * The objects that exist after this object is applied: the object itself, and any that a controller creates from it.
   */
  readonly offers: readonly OfferedObject[];
  /**
   * The objects that this object provides now and that the apply removes, wholly or in part (such as one key). `site`
   * is the field that changes, or the name field of the object that replaces this one.
   */
  readonly formerOffers: readonly (OfferedObject & { readonly site: FieldSite })[];
  /**
   * The names by which this object may ask for other objects, if it changes; see `listRequestedNames`. A replicated
   * object lists its own name, since its copies get that name.
   */
  readonly requestedNames: readonly string[];
  /** A hook whose pods run before this object is applied. Set only if a target of `references` is absent. */
  readonly earlierHook?: ObjectKey;
}

export interface LinkedReference extends Reference {
  /** False if the live object has the reference too. */
  readonly isNew: boolean;
  readonly site: FieldSite;
  readonly partSite: FieldSite | undefined;
  /**
   * For a new reference, the target as it exists in the cluster, or "absent" if it does not exist. Undefined if the
   * target was not looked up or could not be read.
   */
  readonly live?: OfferedObject | "absent";
  /** For an absent Secret, a workload that the same apply allows to create it. */
  readonly possibleCreator?: ObjectKey;
}

/** Where a field is written. `text` is the whole file, for ignore comments and edits. It must never be printed. */
export interface FieldSite extends SourceLocation, Pick<Snapshot, "levels" | "ignores"> {
  readonly path: FieldPath;
  readonly text: string;
  /** The range of the field's value. Undefined if the file has no text for that field itself. */
  readonly value: Range | undefined;
}

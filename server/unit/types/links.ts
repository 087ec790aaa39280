/**
 * What a unit's objects refer to and provide. It outlives the unit's session, to resolve references across a commit.
 */
import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import type { Range } from "../../../shared/manifest/model.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import type { OfferedObject, Reference } from "../../../shared/ownership/refusals/references.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import type { SourceLocation } from "../../repository/deployers/public.ts";

export interface UnitLinks {
  /** By the `object` of each planned object. */
  readonly objects: ReadonlyMap<ObjectKey, ObjectLinks>;
  /** Whether the unit has a finding or may get one, depending on the other units. */
  readonly isOpen: boolean;
  /** The kubeconfig context that was read: "" for saved objects, and undefined for a simulated cluster. */
  readonly context: string | undefined;
}

export interface ObjectLinks {
  readonly references: readonly LinkedReference[];
  /** What exists once the object is applied. */
  readonly offers: readonly OfferedObject[];
  /** What exists now, if the apply takes any of it away. `site` is the field that changes, or the successor's name. */
  readonly formerOffers: readonly (OfferedObject & { readonly site: FieldSite })[];
  /**
   * For an object that changes, see `listRequestedNames`. A replicated object lists its own name, since copies get it.
   */
  readonly requestedNames: readonly string[];
}

export interface LinkedReference extends Reference {
  /** False if the live object has the reference too. */
  readonly isNew: boolean;
  readonly site: FieldSite;
  readonly partSite: FieldSite | undefined;
  /** What the cluster has of a new reference's target. Absent if that was not asked, or cannot be seen. */
  readonly live?: OfferedObject | "absent";
}

/** Where a field is written. `text` is the whole file, for ignore comments and edits. It must never be printed. */
export interface FieldSite extends SourceLocation, Pick<Snapshot, "levels" | "ignores"> {
  readonly path: FieldPath;
  readonly text: string;
  /** The field's value, if it is written there by itself. */
  readonly value: Range | undefined;
}

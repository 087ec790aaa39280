/** The types of disputes and their proposals. `public.ts` defines the terms. */

import type { ManagedFieldsEntry } from "../../../shared/apply/model.ts";
import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import type { Hunk } from "../../../shared/hunks/hunks.ts";
import type { Intent } from "../../../shared/intents.ts";
import type { FieldValueWrite } from "../../../shared/manifest/writeValues.ts";
import type { AdvisedCommand, ObjectName } from "../../../shared/ownership/model/finding.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import type { Leftover } from "../../../shared/ownership/prediction/fields/leftovers.ts";
import type { Authorship } from "../../../shared/ownership/prediction/history/authorship.ts";
import type { FieldConflict } from "../../../shared/ownership/prediction/predict.ts";

/**
 * A field on which the file and another manager disagree, with the evidence that decides which resolution is
 * recommended.
 */
export interface Dispute {
  readonly snapshot: Snapshot;
  /** Set if the user has asked by its path for the live value, and so knows that it is not admission's. */
  readonly isNamedByUser?: boolean;
  /** Set if the applier is undecided: the snapshot of each candidate, of which `snapshot` is one. */
  readonly possibleSnapshots?: readonly Snapshot[];
  /**
   * `conflict`: the apply fails. `overwrite`: the apply silently replaces the other manager's value. `extra`: the live
   * object has fields that the file lacks. `lost-item`: a client-side apply drops a list item that the file has.
   * `changed-key`: a list item has another merge key in the cluster. `excluded`: the apply keeps a live field
   * that is mutually exclusive with a field in the file, or a part of an item that is invalid without the rest.
   */
  readonly kind: "conflict" | "overwrite" | "extra" | "lost-item" | "changed-key" | "excluded";
  /** The field of the finding, with both values and the other managers. */
  readonly field: FieldConflict;
  /**
   * All fields of an `extra` dispute, and the live field of an `excluded` one if it is a leftover. Empty for the other
   * kinds.
   */
  readonly leftovers: readonly Leftover[];
  readonly authorship: Authorship;
  readonly behavior: WriterBehavior;
  /**
   * The values that a program has only written in another notation, in a conflicting list or map that has real
   * differences too. Their paths start at the field. `authorship` counts them as changes of that program.
   */
  readonly respellings: readonly Hunk[];
}

/**
 * How the field's other managers behave. `rewrites`: they fill the field after this apply; see `willBeFilled`. `hand`:
 * they are manual edits. `former`: they deployed this manifest before. `deployer`: they may still deploy it. `unknown`:
 * any other program, whatever its name.
 */
export type WriterBehavior = "rewrites" | "hand" | "former" | "deployer" | "unknown";

/** A proposal before it is assigned to its intent. */
export type Steps = Omit<Proposal, "intent">;

export interface Proposal {
  readonly intent: Intent;
  /** The values to write into the manifest. */
  readonly writes?: readonly FieldValueWrite[];
  /** The `writes` that hold a hidden value which the file lacks. The choice then needs a yes for its field. */
  readonly hiddenPaths?: readonly FieldPath[];
  /** Set if such a value is known to come from a Secret or from stored values, so that the choice is refused. */
  readonly repeatsSecret?: boolean;
  /**
   * The other contested fields among the `writes`. They get their live values, as by `take-theirs`. For `leave`,
   * the other fields that are left with this one.
   */
  readonly coupled?: readonly FieldPath[];
  /** The manifest's fields that cannot stay beside the written values. */
  readonly displaced?: readonly FieldPath[];
  /**
   * How the manifest stops sending the disputed field. With `lookup`, a chart sends whatever the cluster has. With
   * `install-only`, its upgrades omit the field, and with `object` it no longer renders the object. With
   * `create-only`, the annotation in `writes` makes the tool create the object and never update it.
   */
  readonly leaving?: "removal" | "ignore-rule" | "lookup" | "install-only" | "object" | "create-only";
  /** What a removal takes out of the files, if that is more than the disputed field: the variable of a value. */
  readonly removedPath?: FieldPath;
  /**
   * Set for a removal that takes the user's own items along, or that leaves the field to nobody. It is never
   * recommended, and never made unasked.
   */
  readonly isLastResort?: true;
  /** Set if a chart prints the live flags in another order, or the live text in another layout. */
  readonly movesFlags?: true;
  /** Set if the first apply without the field resets it, until the other manager writes again. */
  readonly resetsOnce?: true;
  readonly liveChange?: LiveChange;
  readonly options?: readonly ApplyOption[];
}

/** The proposal that the user or a command has picked for a dispute. */
export interface DisputeChoice {
  readonly dispute: Dispute;
  readonly proposal: Proposal;
  /** Set if a command chose it for many fields at once, so that it must not write a hidden value. */
  readonly isUnnamed?: boolean;
}

/**
 * What a command changes in the live object before the apply. The changes of one object are combined before their
 * commands are built.
 */
export type LiveChange =
  /**
   * Takes fields out of kubectl's last-applied annotation, along with all that the file leaves to other managers, apart
   * from those in `except`.
   */
  | { readonly kind: "forget"; readonly paths: readonly FieldPath[]; readonly except?: readonly FieldPath[] }
  /** Takes a field out of the managedFields entries of edits by hand. */
  | { readonly kind: "free"; readonly path: FieldPath }
  /** Takes a list item out of the applier's own entry, so that a server-side apply without the item leaves it. */
  | { readonly kind: "disown"; readonly path: FieldPath }
  | { readonly kind: "retire"; readonly entries: readonly ManagedFieldsEntry[] }
  /** Lets the manifest's field at or below `path` replace the live field that excludes it. */
  | { readonly kind: "exchange"; readonly path: FieldPath }
  /** Gives an atomic map the file's value, without the keys that the apply would leave in it. */
  | { readonly kind: "replace-map"; readonly path: FieldPath }
  /** Protects the object from deletion by a release that no longer has it. */
  | { readonly kind: "keep-object" }
  | { readonly kind: "restore-key"; readonly path: FieldPath }
  | { readonly kind: "remove"; readonly leftovers: readonly Leftover[] };

/** A command among the steps of a simulated apply. */
export interface PlannedCommand extends AdvisedCommand {
  /** The objects that it changes. */
  readonly objects?: readonly ObjectName[];
  /** The patches that it joins into one. */
  readonly parts?: readonly AdvisedCommand[];
}

/** An option of the next apply, such as `--force-conflicts`. It affects every object of that apply. */
export type ApplyOption =
  | { readonly kind: "force" }
  | { readonly kind: "server-side" }
  /** Runs the apply although the files have not changed. */
  | { readonly kind: "undo-drift" }
  /** Passes the release's post-renderer, which the upgrade lacks. */
  | { readonly kind: "post-renderer" }
  | { readonly kind: "field-manager"; readonly manager: string };

/**
 * Whether a resolution lasts. `holds`: it does. `contested`: once the other manager writes the field again, the next
 * apply conflicts with that value or overwrites it. `contestedIfRewritten`: like `contested`, but the other manager is
 * not known to write the field again.
 */
export type NextApply = "holds" | "contestedIfRewritten" | "contested";

/**
 * What happens when the user later edits the same field in the file. `arrives`: the edit reaches the cluster.
 * `conflicts` and `ignored` each cause a finding. `notInFile`: the file no longer has the field.
 */
export type LaterEdit = "arrives" | "conflicts" | "ignored" | "notInFile";

/**
 * Why forcing a conflict takes nothing from anybody. `sameValue`: the server stores the file's value as the live one.
 * `includesTheirs`: the file has every hunk of the other manager. `ownEntry`: only an older entry of this deployer owns
 * the field.
 */
export type HarmlessForce = "sameValue" | "includesTheirs" | "ownEntry";

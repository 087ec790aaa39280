/**
 * What a printed or copied command does to the cluster, as plain data. `server/checks/rules/commands` simulates it
 * before it is offered.
 */

import type { Value } from "../../fieldpath/value.ts";
import type { DataKindSettings } from "../../manifest/pathRules.ts";

export type CommandEffect = LiveObjectEffect | UnitEffect;

/** A command's write to the live object that the finding is about. A patch is exactly what the command sends. */
export type LiveObjectEffect =
  /** `manager` is the value of `--field-manager`. */
  | { readonly kind: "jsonPatch"; readonly operations: readonly Value[]; readonly manager?: string }
  | { readonly kind: "mergePatch"; readonly patch: Value; readonly subresource?: "status" }
  /** Deletes the object. If `orphans` is true, the objects that it owns are not deleted with it. */
  | { readonly kind: "delete"; readonly orphans: boolean };

/** A write to something that has no manifest in the apply, and therefore no snapshot. */
export type UnitEffect =
  /** Deletes an object that the files no longer have. */
  | { readonly kind: "deleteRemovedObject"; readonly live: Value; readonly dataKinds?: DataKindSettings | undefined }
  /**
   * Annotates an object that the files no longer have, to protect it from pruning. `isKeptByNextRun` says whether the
   * deployer's next run keeps the annotated object.
   */
  | {
      readonly kind: "keepRemovedObject";
      readonly isKeptByNextRun: boolean;
      /** The command's parts, from which one command for several objects is built. */
      readonly parts: { readonly resource: string; readonly annotation: string; readonly flags: readonly string[] };
    }
  /** A forced server-side apply of these CRDs. */
  | { readonly kind: "applyCrds"; readonly crds: readonly AppliedCrd[] }
  | {
      readonly kind: "rollBackRelease";
      readonly objects: readonly RolledBackObject[];
      readonly dataKinds?: DataKindSettings | undefined;
    }
  /** Installs a Helm plugin on the user's machine, and writes nothing to the cluster. */
  | { readonly kind: "installPlugin" }
  /** Renames API versions in Helm's stored release, and writes no object. */
  | { readonly kind: "rewriteStoredRelease" };

export interface AppliedCrd {
  readonly manifest: Value;
  readonly live: Value | "absent" | "unread";
  /** Set if the cluster was seen to have no object of its kind. */
  readonly isUnused?: boolean | undefined;
}

/** A live object of a Helm release that is rolled back. */
export interface RolledBackObject {
  readonly live: Value;
  /** The object in the revision that the rollback restores. */
  readonly target: Value | "absent" | "unread";
  /** The object in the upgrade that follows; undefined if the chart no longer renders it. */
  readonly next: Value | undefined;
}

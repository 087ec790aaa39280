/** Reads what a tool has recorded of its last apply. `check`, `blame` and the hover all ask here. */

import { kubectlManager } from "../../apply/lastApplied.ts";
import type { ManagedFieldsEntry } from "../../apply/model.ts";
import type { Value } from "../../fieldpath/value.ts";
import type { LiveObject, Snapshot } from "../model/snapshot.ts";
import { getEntryTime } from "./appliers/applierEvidence.ts";
import { ownsLastAppliedAnnotation, readLastAppliedObject } from "./owners.ts";
import { getManagerRole, type RoleContext } from "./roles.ts";

/**
 * The object in Helm's last release, or else in a last-applied annotation that the applier keeps current. Undefined if
 * the tool has neither.
 */
export function readToolRecord(
  context: RoleContext & Pick<Snapshot, "applier">,
  live: LiveObject | undefined,
  released: Value | undefined,
): Value | undefined {
  const { applier } = context;
  if (released !== undefined) return released;
  if (!applier.decided || live === undefined) return undefined;
  // Of server-side applies, only kubectl's keep the annotation current.
  const isKeptCurrent = applier.with === "client-side" || applier.manager === kubectlManager;
  const isRewritten = live.managedFields.some((entry) => hasRewrittenAnnotation(context, live, entry));
  return isKeptCurrent && !isRewritten ? readLastAppliedObject(live) : undefined;
}

/** The annotation then records a manual edit or another tool's later apply, and no longer the applier's. */
function hasRewrittenAnnotation(context: RoleContext, live: LiveObject, entry: ManagedFieldsEntry): boolean {
  if (!ownsLastAppliedAnnotation(entry)) return false;
  const role = getManagerRole(context, entry);
  if (role !== "deployer") return role === "hand";
  const ownEntries = live.managedFields.filter((other) => getManagerRole(context, other) === "own");
  return ownEntries.length > 0 && ownEntries.every((own) => getEntryTime(own) < getEntryTime(entry));
}

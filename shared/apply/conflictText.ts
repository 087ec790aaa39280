/**
 * Formats the error message of an apply conflict.
 * Invariant: byte for byte what the API server answers, and what kubectl prints below it.
 * Counterpart in Go: managedfields/internal conflict.go, kubectl's apply command.
 */
import { printPath, quoteAsGo } from "../fieldpath/printPath.ts";
import { serializeManagerIdentity } from "./managedFields.ts";
import type { Conflict, ManagerIdentity } from "./model.ts";

/** Formats the message of the API server's 409 Conflict response. The conflicts must be in the server's order. */
export function formatConflictMessage(conflicts: readonly Conflict[]): string {
  if (conflicts.length === 1) {
    const [{ manager, path }] = conflicts as [Conflict];
    return `Apply failed with 1 conflict: conflict with ${formatConflictingManager(manager)}: ${printPath(path)}`;
  }
  const lines: string[] = [];
  let previousManager: ManagerIdentity | undefined;
  for (const { manager, path } of conflicts) {
    if (
      previousManager === undefined ||
      (previousManager !== manager && serializeManagerIdentity(previousManager) !== serializeManagerIdentity(manager))
    )
      lines.push(`conflicts with ${formatConflictingManager(manager)}:`);
    lines.push(`- ${printPath(path)}`);
    previousManager = manager;
  }
  return `Apply failed with ${conflicts.length} conflicts: ${lines.join("\n")}`;
}

/** Formats one entry of `details.causes` in the 409 Conflict response. */
export function formatConflictCause({ manager, path }: Conflict): { readonly message: string; readonly field: string } {
  return { message: `conflict with ${formatConflictingManager(manager)}`, field: printPath(path) };
}

/** A manager as conflicts name it: `"hpa" with subresource "scale" using apps/v1`. */
export function formatConflictingManager({ manager, operation, apiVersion, subresource }: ManagerIdentity): string {
  const subresourceClause = subresource === "" ? "" : ` with subresource ${quoteAsGo(subresource)}`;
  return `${quoteAsGo(manager)}${subresourceClause}${operation === "Update" ? ` using ${apiVersion}` : ""}`;
}

import { printJson } from "../../../shared/fieldpath/json.ts";
import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import type { Value } from "../../../shared/fieldpath/value.ts";
import type { Snapshot } from "../../../shared/ownership/snapshot.ts";
import { quoteCommand } from "./tool.ts";

/**
 * Describes how to make a client-side apply forget that it sent a field, so that the next apply leaves it alone. `set-last-applied -f FILE`
 * would be shorter, but it also forgets every other field that the file has dropped, and those would then stay forever.
 */
export function describeForgetting(snapshot: Snapshot, path: FieldPath): string {
  const instruction = "drop it from the last-applied annotation with";
  const names = path.flatMap((step) => (step.kind === "field" ? [step.name] : []));
  // A merge patch can't address a list item.
  if (names.length < path.length)
    return `${instruction} ${quoteCommand(snapshot, (resource) => [["apply", "edit-last-applied", resource]]) ?? editCommand}`;
  const patch = names.reduceRight<Value>((value, name) => new Map([[name, value]]), null);
  const pipeline = quoteCommand(snapshot, (resource) => [
    ["apply", "view-last-applied", resource],
    ["patch", "--local", "-f-", "--type=merge", "-p", printJson(patch), "-ojson"],
    ["apply", "set-last-applied", "-f-"],
  ]);
  return `${instruction} ${editCommand}${pipeline === undefined ? "" : `, or run ${pipeline}`}`;
}

const editCommand = "kubectl apply edit-last-applied";

import { printJson } from "../../../shared/fieldpath/json.ts";
import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import type { Value } from "../../../shared/fieldpath/value.ts";
import type { Snapshot } from "../../../shared/ownership/snapshot.ts";
import { formatKubectlPipeline } from "./tool.ts";

/**
 * Describes how to remove a field from the last-applied annotation, so that the next client-side apply leaves the field alone.
 * `set-last-applied -f FILE` would be shorter, but it also removes every other field that the file has dropped, and no apply would then
 * delete those.
 */
export function describeLastAppliedEdit(snapshot: Snapshot, path: FieldPath): string {
  const instruction = "drop it from the last-applied annotation with";
  const fieldNames = path.flatMap((element) => (element.kind === "field" ? [element.name] : []));
  // A merge patch can't address a list item.
  if (fieldNames.length < path.length)
    return `${instruction} ${formatKubectlPipeline(snapshot, (resource) => [["apply", "edit-last-applied", resource]]) ?? editLastAppliedCommand}`;
  const patch = fieldNames.reduceRight<Value>((value, name) => new Map([[name, value]]), null);
  const pipeline = formatKubectlPipeline(snapshot, (resource) => [
    ["apply", "view-last-applied", resource],
    ["patch", "--local", "-f-", "--type=merge", "-p", printJson(patch), "-ojson"],
    ["apply", "set-last-applied", "-f-"],
  ]);
  return `${instruction} ${editLastAppliedCommand}${pipeline === undefined ? "" : `, or run ${pipeline}`}`;
}

const editLastAppliedCommand = "kubectl apply edit-last-applied";

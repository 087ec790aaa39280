import { printJson } from "../../../shared/fieldpath/json.ts";
import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import type { Value } from "../../../shared/fieldpath/value.ts";
import { toKeyPath } from "../../../shared/manifest/keyPaths.ts";
import { valueAtKeyPath } from "../../../shared/manifest/setValue.ts";
import type { AdvisedCommand } from "../../../shared/ownership/finding.ts";
import { createPatchOperation } from "../../../shared/ownership/kubectlCommands.ts";
import { readLastAppliedObject } from "../../../shared/ownership/owners.ts";
import type { Snapshot } from "../../../shared/ownership/snapshot.ts";
import { buildKubectlPipeline } from "./tool.ts";

/** What `buildLastAppliedRemoval` does, for use in advice. */
export const lastAppliedRemovalInstruction = "drop it from the last-applied annotation";

/**
 * Builds the command that removes a field from the last-applied annotation, so that the next client-side apply leaves the field alone.
 * `set-last-applied -f FILE` would be shorter, but it also removes every other field that the file has dropped, and no apply would then
 * delete those.
 */
export function buildLastAppliedRemoval(snapshot: Snapshot, path: FieldPath): AdvisedCommand | undefined {
  const patchArgs = buildPatchArguments(snapshot, path);
  return (
    patchArgs &&
    buildKubectlPipeline(snapshot, "edit the last-applied annotation", (resource) => [
      ["apply", "view-last-applied", resource],
      ["patch", "--local", "-f-", ...patchArgs, "-ojson"],
      ["apply", "set-last-applied", "-f-"],
    ])
  );
}

function buildPatchArguments({ live, kind }: Snapshot, path: FieldPath): readonly string[] | undefined {
  const fieldNames = path.flatMap((element) => (element.kind === "field" ? [element.name] : []));
  if (fieldNames.length === path.length)
    return ["--type=merge", "-p", printJson(fieldNames.reduceRight<Value>((value, name) => new Map([[name, value]]), null))];
  // A JSON patch addresses a list item by its index, so it first tests that the item is still there.
  const lastApplied = live.state === "live" ? readLastAppliedObject(live.live) : undefined;
  const keys = toKeyPath(lastApplied, path, kind.type);
  if (keys === undefined) return undefined;
  const tests = path.flatMap((element, depth) =>
    (element.kind === "key" ? element.keys : []).flatMap(({ name }) => {
      const mergeKeyPath = [...keys.slice(0, depth + 1), name];
      const value = valueAtKeyPath(lastApplied, mergeKeyPath);
      return value === undefined ? [] : [createPatchOperation("test", mergeKeyPath, value)];
    }),
  );
  return ["--type=json", "-p", printJson([...tests, createPatchOperation("remove", keys)])];
}

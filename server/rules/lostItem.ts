import { equalPaths, type FieldPath } from "../../shared/fieldpath/pathElement.ts";
import { difference, iteratePaths } from "../../shared/fieldpath/set.ts";
import { touchesPlaceholder } from "../../shared/manifest/placeholders.ts";
import { nameClient, nameServerSideOption } from "../../shared/ownership/clientSideApply.ts";
import { listAppliedLeaves } from "../../shared/ownership/owners.ts";
import { findValidationErrors, getValidationErrorPath } from "../../shared/ownership/schemaProblems.ts";
import type { Snapshot } from "../../shared/ownership/snapshot.ts";
import { shortenPath } from "../../shared/ownership/words.ts";
import { resolve } from "../../shared/schema/resolve.ts";
import { existingPart, typeAtPath } from "../../shared/typed/atPath.ts";
import type { Rule } from "./rule.ts";

/**
 * The file has this list item, and after the apply the cluster does not. A client-side apply tells the items of many lists apart by fewer fields
 * than the API server does: the ports of a Service by their number alone. So a UDP port replaces the TCP port of the same number.
 *
 * Only plain `kubectl apply`, Argo CD without server-side apply and Helm 3 do this, and only when they change the list. Creating the object works.
 *
 * What to do: apply it with `--server-side`.
 */
export const lostItem: Rule = {
  code: "lost-item",
  severity: "warning",
  check(snapshot, { result }, report) {
    const { applier, live, kind, object } = snapshot;
    if (!applier.decided || applier.with === "server-side" || live.state !== "live" || result === undefined) return;
    if (kind.schemaSource === "deduced") return;
    // The duplicate-item rule reports duplicates.
    const reported = findValidationErrors(snapshot).flatMap((validationError) =>
      validationError.kind === "duplicate" ? [getValidationErrorPath(validationError)] : [],
    );
    for (const path of iteratePaths(difference(listAppliedLeaves([object.value], kind), listAppliedLeaves([result.object], kind)))) {
      const existing = existingPart(result.object, path, kind.type).length;
      // If the whole list is lost, report its items.
      const item = path.slice(0, path[existing]?.kind === "field" && path[existing + 1]?.kind === "key" ? existing + 2 : existing + 1);
      if (item.at(-1)?.kind !== "key" || reported.some((other) => equalPaths(other, item)) || touchesPlaceholder(object, item, kind.type))
        continue;
      reported.push(item);
      report({
        path: item,
        verdict: "changes",
        detail: `lose ${shortenPath(item)}: ${describeMergeKey(snapshot, item)}`,
        advice: `Use ${nameServerSideOption(snapshot)}`,
      });
    }
  },
};

/** Explains the patch merge key, such as "kubectl apply tells ports apart by number alone". */
function describeMergeKey({ kind, applier, names }: Snapshot, item: FieldPath): string {
  const list = item.at(-2);
  const parentType = typeAtPath(kind.type, item.slice(0, -2));
  const name = list?.kind === "field" ? list.name : "";
  const key = (parentType && resolve(parentType)?.map?.fields.get(name)?.patch?.mergeKey) ?? "";
  return `${nameClient(applier, names)} tells ${name} apart by ${/port$/i.test(key) ? "number" : key} alone`;
}

/** Reports an object that kubectl sends before the Namespace that it is in. Only a warning, because a second apply succeeds. */
import { fieldPath } from "../../shared/fieldpath/pathElement.ts";
import { findFieldLocations } from "../../shared/manifest/locate.ts";
import type { Finding } from "../../shared/ownership/finding.ts";
import { getClusterLookupNamespace } from "../../shared/ownership/sentObject.ts";
import type { Snapshot } from "../../shared/ownership/snapshot.ts";
import { createFindingUnlessSuppressed } from "../rules/check.ts";
import { namespaceMissing } from "../rules/namespaces.ts";

export function reportLateNamespace({ live, policy, object, kind, document, levels, ignores }: Snapshot): readonly Finding[] {
  // A policy means that Helm, Flux or Argo CD applies the object, and those create Namespaces first.
  if (policy !== undefined || live.state !== "absent" || live.source.from !== "cluster") return [];
  const path = fieldPath("metadata", object.namespace === undefined ? "name" : "namespace");
  const location = findFieldLocations(object, path, kind.type).at(-1);
  const finding = createFindingUnlessSuppressed({ levels, ignores, text: document.text }, namespaceMissing, {
    path,
    range: location?.key ?? location?.value ?? object.range,
    severity: "warning",
    verdict: "failsIf",
    detail: `the first time: kubectl sends this object before it creates namespace ${getClusterLookupNamespace(live.source)}`,
    advice: "Put the Namespace first, or apply twice",
  });
  return finding === undefined ? [] : [finding];
}

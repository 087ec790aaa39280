/**
 * The empty values that Argo CD removes from an Application, because it writes it back through its Go type whenever it syncs it. An
 * ApplicationSet loses those of its template at each refresh by a webhook, which counts once it has happened.
 * Counterparts in Go: `SetAppOperation` and `NormalizeSource`.
 */
import { isList, isMap, type Value, valueAt } from "../../../../../shared/fieldpath/value.ts";
import { type KeyPath, valueAtKeyPath } from "../../../../../shared/manifest/setValue.ts";
import type { FieldSelector } from "../../../../../shared/ownership/fieldSelector.ts";
import { isSetWriteBack } from "../../../../../shared/ownership/managers.ts";
import { type ApplyRequest, identifyObject } from "../../deployer.ts";
import { maxFieldSelectors } from "../../fieldSelectors.ts";
import { isVersionAtLeast } from "../version.ts";

/** `isOutOfSync`: whether the parent reports a difference in this object, which stands in for an unknown version. */
export function listDiscardedFields(request: ApplyRequest, isOutOfSync: boolean): readonly FieldSelector[] {
  const { group, kind } = identifyObject(request);
  const { manifest, live } = request;
  const isRewrittenSet = live?.managedFields.some(isSetWriteBack) === true;
  if (group !== "argoproj.io" || !(kind === "Application" || (kind === "ApplicationSet" && isRewrittenSet))) return [];
  const specKeys = kind === "Application" ? ["spec"] : ["spec", "template", "spec"];
  const keepsFalseOptions = isVersionAtLeast(request, 3, 4) ?? !isOutOfSync;
  const emptyToolKeys = ["directory", "helm", "kustomize"]
    .map((tool) => ["spec", "source", tool])
    .filter((keys) => {
      const options = valueAt(manifest, ...keys);
      return (
        isMap(options) &&
        [...options].every(([key, value]) => isOmitted(key, value) || (isMap(value) && value.size === 0 && key !== "valuesObject"))
      );
    });
  return [...emptyToolKeys, ...iterateOmittedFields(valueAt(manifest, ...specKeys) ?? null, specKeys)]
    .filter((keys) => !(keepsFalseOptions && keys.at(-2) === "automated"))
    .filter((keys) => valueAtKeyPath(live?.object, keys) === undefined)
    .slice(0, maxFieldSelectors)
    .map((keys) => keys.map(String));
}

/** Fields that are pointers or always written, and those whose content is not Argo CD's to interpret. */
const keptKeys: ReadonlySet<string> = new Set([
  ...["project", "repoURL", "kind", "enabled", "revisionHistoryLimit", "factor", "count"],
  ...["valuesObject", "plugin", "jsonnet", "info", "commonLabels", "commonAnnotations", "managedNamespaceMetadata"],
]);

function isOmitted(key: string, value: Value): boolean {
  return !keptKeys.has(key) && (value === false || value === "" || value === 0 || (isList(value) && value.length === 0));
}

function* iterateOmittedFields(value: Value, keys: KeyPath): Generator<KeyPath, void, undefined> {
  for (const [key, child] of isMap(value) || isList(value) ? value.entries() : []) {
    if (typeof key === "string" && isOmitted(key, child)) yield [...keys, key];
    else if (!keptKeys.has(String(key))) yield* iterateOmittedFields(child, [...keys, key]);
  }
}

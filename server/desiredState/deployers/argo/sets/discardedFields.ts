/**
 * Lists the empty values that Argo CD removes from an Application. They are lost because each sync decodes the
 * Application into a Go struct and writes it back. A webhook refresh does the same to an ApplicationSet's template, but
 * this is assumed only if managedFields show such a write. Counterparts in Go: `SetAppOperation` and `NormalizeSource`.
 */
import { isList, isMap, type Value, valueAt } from "../../../../../shared/fieldpath/value.ts";
import { type KeyPath, valueAtKeyPath } from "../../../../../shared/manifest/setValue.ts";
import type { FieldSelector } from "../../../../../shared/ownership/model/fieldSelector.ts";
import { isSetWriteBack } from "../../../../../shared/ownership/owners/managers.ts";
import { type ApplyRequest, identifyObject } from "../../deployer.ts";
import { maxFieldSelectors } from "../../fieldSelectors.ts";
import { isVersionAtLeast } from "../version.ts";

/**
 * Lists the empty fields that Argo CD removes from the object. Versions before 3.4 also remove the options of
 * `automated` that are false. `isOutOfSync` says whether the parent Application reports a difference in this object. If
 * Argo CD's version is unknown, such a difference is taken as a sign of a version before 3.4.
 */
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
        [...options].every(
          ([key, value]) => isOmitted(key, value) || (isMap(value) && value.size === 0 && key !== "valuesObject"),
        )
      );
    });
  return [...emptyToolKeys, ...iterateOmittedFields(valueAt(manifest, ...specKeys) ?? null, specKeys)]
    .filter((keys) => !(keepsFalseOptions && keys.at(-2) === "automated"))
    .filter((keys) => valueAtKeyPath(live?.object, keys) === undefined)
    .slice(0, maxFieldSelectors)
    .map((keys) => keys.map(String));
}

/**
 * The keys whose empty values survive: fields that are pointers or lack `omitempty` in Go, and fields whose content
 * Argo CD does not interpret.
 */
const keptKeys: ReadonlySet<string> = new Set([
  ...["project", "repoURL", "kind", "enabled", "revisionHistoryLimit", "factor", "count"],
  ...["valuesObject", "plugin", "jsonnet", "info", "commonLabels", "commonAnnotations", "managedNamespaceMetadata"],
]);

function isOmitted(key: string, value: Value): boolean {
  return (
    !keptKeys.has(key) && (value === false || value === "" || value === 0 || (isList(value) && value.length === 0))
  );
}

function* iterateOmittedFields(value: Value, keys: KeyPath): Generator<KeyPath, void, undefined> {
  if (!isMap(value) && !isList(value)) return;
  for (const [key, child] of value.entries()) {
    if (typeof key === "string" && isOmitted(key, child)) yield [...keys, key];
    else if (!keptKeys.has(String(key))) yield* iterateOmittedFields(child, [...keys, key]);
  }
}

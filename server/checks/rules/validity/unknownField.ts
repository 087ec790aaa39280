import { type FieldPath, fieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { valueAt } from "../../../../shared/fieldpath/value.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { getClientSideToolName } from "../../../../shared/ownership/owners/managers.ts";
import {
  dropsUnknownFields,
  findValidationErrors,
  isDroppedByGoType,
  qualifyBySchema,
  suggestFieldName,
} from "../../../../shared/ownership/prediction/schemaProblems.ts";
import { formatShortFieldPath } from "../../../../shared/ownership/wording/words.ts";
import { adviseApplyingChartCrds } from "../advice/charts.ts";
import type { Rule } from "../rule.ts";

/**
 * The kind has no field of this name, so the API server refuses the whole object. With Helm 3, and with Argo CD unless
 * it applies server-side, the server drops the field and the apply succeeds. A Flux Kustomization drops it from a
 * built-in kind before it sends the object. Usually the name is misspelled, or the field is indented wrongly.
 *
 * An error if the cluster's own schema lacks the field. A warning if only the built-in schema or a
 * CustomResourceDefinition in the workspace does, since the cluster may be newer.
 *
 * Of a kind without a schema, only `metadata` is checked, and its keys are looked for at the top level.
 *
 * What to do: rename the field where a similar name is known, move it, or remove it.
 */
export const unknownField: Rule = {
  code: "unknown-field",
  severity: "error",
  check(snapshot, _prediction, report) {
    for (const key of listStrayMetadataKeys(snapshot))
      report({
        path: fieldPath(key),
        severity: "warning",
        verdict: "possiblyFails",
        detail: `${key} is beside metadata, not in it (no schema found for ${snapshot.object.kind})`,
        advice: "Move it into metadata",
        certainty: { kind: "serverDecides", reason: "the kind has no schema here" },
      });
    for (const problem of findValidationErrors(snapshot)) {
      const { kind, path } = problem;
      if (kind !== "undeclared") continue;
      const suggestion = suggestFieldName(snapshot, path);
      const isDroppedByServer = dropsUnknownFields(snapshot) || isDroppedByGoType(snapshot, problem);
      const effect = isDroppedByServer
        ? `${getClientSideToolName(snapshot.applier, snapshot.names)} will leave this out: `
        : "";
      report({
        path,
        verdict: isDroppedByServer ? "note" : "fails",
        ...(suggestion === undefined
          ? (adviseApplyingChartCrds(snapshot) ?? { advice: "Check its indentation, or remove it" })
          : { advice: `Did you mean ${suggestion}?` }),
        ...qualifyBySchema(snapshot, kind, `${effect}${describeUnknownField(snapshot, path)}`),
        ...(isDroppedByServer && { severity: "warning" }),
      });
    }
  },
};

/**
 * Lists metadata keys such as `labels` that are misplaced at the top level of the manifest, for a kind without a
 * schema. Some kinds, such as OpenShift's Template, do have such keys at the top level. So a key is not listed if the
 * live object has it there too.
 */
function listStrayMetadataKeys({ kind, object, live }: Snapshot): readonly string[] {
  if (kind.schemaSource !== "deduced" || object.kind === "Template" || valueAt(object.value, "metadata") === undefined)
    return [];
  const isStray = (key: string): boolean =>
    valueAt(object.value, key) != null && !("live" in live && valueAt(live.live.object, key) != null);
  return ["name", "namespace", "labels", "annotations"].filter(
    (key) => !object.apiVersion.startsWith("kustomize.config.") && isStray(key),
  );
}

function describeUnknownField({ object }: Snapshot, path: FieldPath): string {
  const parentPath = path.slice(0, -1);
  const parentName = parentPath.length === 0 ? object.kind : formatShortFieldPath(parentPath);
  return `${formatShortFieldPath(path.slice(-1))} is not a field of ${parentName}`;
}

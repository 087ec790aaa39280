import { fieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import type { ManifestObject } from "../../../../shared/manifest/model.ts";
import { isKindMissingFromCluster } from "../../../../shared/ownership/refusals/outcome.ts";
import { listBundledKinds } from "../../../../shared/schema/bundled.ts";
import { getApiGroup } from "../../../../shared/schema/kindNames.ts";
import { adviseApplyingChartCrds } from "../advice/charts.ts";
import type { Rule } from "../rule.ts";

/**
 * The cluster does not serve this kind at this `apiVersion`, so kubectl finds "no matches for kind" and applies nothing
 * of it. Not reported offline, nor where a CustomResourceDefinition of the same file, the workspace or the same check
 * defines the kind.
 * With `--base`, a changed `apiVersion` is an error if the repository's CRD lacks it, and a warning if current
 * Kubernetes does. Also reported if a Flux or Argo CD commit deletes the CRD and keeps objects of its kind.
 *
 * What to do: apply the CRD first, or correct `apiVersion` and `kind`. For a built-in kind, the finding names its
 * current version.
 */
export const unknownKind: Rule = {
  code: "unknown-kind",
  severity: "error",
  check(snapshot, _prediction, report) {
    const { live, object } = snapshot;
    if (live.state !== "noSuchKind" || live.source.from !== "cluster" || !isKindMissingFromCluster(snapshot)) return;
    report({
      path: fieldPath("kind"),
      verdict: "fails",
      detail: `context ${live.source.context} has no kind ${object.kind} at ${object.apiVersion}`,
      ...(adviseApplyingChartCrds(snapshot) ?? { advice: adviseOnVersion(object) }),
    });
  },
};

/** No CRD can have a group without a dot, such as `extensions`, nor one that Kubernetes itself serves the kind in. */
function adviseOnVersion({ apiVersion, kind }: ManifestObject): string {
  const group = getApiGroup(apiVersion);
  const successor = listBundledKinds().find(
    (bundled) =>
      bundled.kind === kind &&
      bundled.apiVersion !== apiVersion &&
      /v\d+$/.test(bundled.apiVersion) &&
      (!group.includes(".") || group === getApiGroup(bundled.apiVersion)),
  );
  return successor === undefined
    ? "Install its CRD first, or correct apiVersion and kind"
    : `Kubernetes has ${kind} at ${successor.apiVersion}, whose fields may differ`;
}

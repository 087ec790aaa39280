/** An Application whose kustomization has `helmCharts`, while the repository does not configure `--enable-helm`. */
import { expect, test } from "vitest";
import { findComparisonFailure } from "../../../../server/desiredState/deployers/argo/comparisonErrors.ts";
import { fromPlainJson } from "../../../../shared/fieldpath/value.ts";

const unit = {
  name: "shop",
  steps: [],
  hasAllObjects: true,
  hasGaps: false,
  failsToBuild: false,
  isFromChart: false,
  now: 0,
  assumesHelmEnabled: true,
};

test.each([
  [{}, "error"],
  [{ "kustomize.buildOptions": "--load-restrictor LoadRestrictionsNone" }, "error"],
  [{ "kustomize.buildOptions": "--enable-helm" }, undefined],
  [{ "kustomize.buildOptions.v5.8.1": "--enable-helm" }, undefined],
  [undefined, undefined],
])("the build options of argocd-cm decide whether the comparison fails: %j", (data, severity) => {
  const outcome = findComparisonFailure({ settings: data && fromPlainJson({ data }) }, unit);
  expect(outcome?.findings?.[0]?.rule.severity).toBe(severity);
});

/** What Helm decides about a release before it applies any object, compared with the real Helm. */
import { expect, test } from "vitest";
import { createHelmProject } from "./helmProject.ts";
import { sharedServer } from "./sharedServer.ts";

const ledger = "--helm chart --release ledger --values prod.yaml";

test("a former hook and a CRD from crds/ are not part of the release, although Helm wrote them", async () => {
  const { findings } = await createHelmProject(sharedServer(), "helm4", "helm-made-not-in-release").check(
    `${ledger} -n accounts --live live.yaml`,
  );
  expect(findings.filter((finding) => finding.includes(" error "))).toEqual([
    "chart/templates/account.yaml:2 error release-ownership",
    "chart/templates/plans.yaml:2 error release-ownership",
  ]);
});

/** No command loses an injected certificate, and no advice copies one into a file, whatever its manager is called. */
import { describe, expect, test } from "vitest";
import { checkSnapshot } from "../../../../server/checks/resolutions/checkSnapshot.ts";
import { findDispute } from "../../../../server/checks/resolutions/dispute.ts";
import { listProposals } from "../../../../server/checks/resolutions/proposals.ts";
import { findCommandHarm } from "../../../../server/checks/rules/commands/harm.ts";
import { adviseOnConflict } from "../../../../server/repositoryPlan/explain/conflictAdvice.ts";
import { printJson } from "../../../../shared/fieldpath/json.ts";
import { fromPlainJson } from "../../../../shared/fieldpath/value.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { readFixture } from "../../../support/fixture.ts";

const certificate = "Y2EtY2VydA==";
const harm = "lose an injected certificate";

function readSnapshot(text: string): Snapshot {
  const [snapshot] = readFixture(text).snapshots;
  if (snapshot === undefined) throw new Error("the fixture has no object");
  return snapshot;
}

const webhook = (owner: string, placeholder = ""): string => `//- manifest manager=ci
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
webhooks:
  - name: check.example.com
    admissionReviewVersions: [v1]
    sideEffects: None
    clientConfig: {url: "https://example.com"${placeholder}}
//- live context=prod
webhooks:
  - name: check.example.com
    admissionReviewVersions: [v1]
    sideEffects: None
    clientConfig:
      url: https://example.com
      caBundle: ${certificate}   # @${owner}
`;

const apiService = (owner: string): string => `//- manifest manager=ci
apiVersion: apiregistration.k8s.io/v1
kind: APIService
spec: {group: example.com, version: v1, groupPriorityMinimum: 1, versionPriority: 1}
//- live context=prod
spec:
  group: example.com
  version: v1
  groupPriorityMinimum: 1
  versionPriority: 1
  caBundle: ${certificate}   # @${owner}
`;

const conversion = (owner: string): string => `//- manifest manager=ci
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
spec:
  conversion: {strategy: Webhook, webhook: {conversionReviewVersions: [v1], clientConfig: {url: "https://example.com"}}}
//- live context=prod
spec:
  conversion:
    strategy: Webhook
    webhook:
      conversionReviewVersions: [v1]
      clientConfig:
        url: https://example.com
        caBundle: ${certificate}   # @${owner}
`;

const data =
  (kind: string, key: string, value: string) =>
  (owner: string): string =>
    `//- manifest manager=ci
kind: ${kind}
data: {a: eDE=}
//- live context=prod
data:
  a: eDE=
  ${key}: "${value}"   # @${owner}
`;

describe.each([
  ["a webhook", webhook, "/webhooks/0/clientConfig/caBundle"],
  ["a whole list item", webhook, "/webhooks/0"],
  ["an APIService", apiService, "/spec/caBundle"],
  ["a CRD's conversion", conversion, "/spec/conversion"],
  ["a ConfigMap's key, by its name", data("ConfigMap", "ca.crt", "x"), "/data/ca.crt"],
  ["a ConfigMap's key, by its value", data("ConfigMap", "trust", "-----BEGIN CERTIFICATE-----x"), "/data/trust"],
  ["a Secret", data("Secret", "tls.crt", certificate), "/data/tls.crt"],
])("%s", (_, createFixture, pointer) => {
  test.each(["kubectl-patch=Update", "kubectl-edit=Update", "helm", "installer=Update"])(
    "a patch that removes what %s wrote is harm",
    (owner) => {
      const operations = [fromPlainJson({ op: "remove", path: pointer })];
      expect(findCommandHarm({ kind: "jsonPatch", operations }, readSnapshot(createFixture(owner)))).toMatch(
        /^lose an injected certificate$|^delete tls\.crt from the Secret$/,
      );
    },
  );

  test("a Job's patch is no edit by hand", () => {
    const findings = checkSnapshot(readSnapshot(createFixture("kubectl-patch=Update")));
    expect(findings.map(({ code }) => code)).not.toContain("edited-by-hand");
  });
});

test("recreating the object would lose it too", () => {
  const snapshot = readSnapshot(webhook("kubectl-patch=Update"));
  expect(findCommandHarm({ kind: "delete", orphans: false }, snapshot)).toBe(harm);
});

test("a certificate that a person added to a ConfigMap is reported, without a command", () => {
  const snapshot = readSnapshot(data("ConfigMap", "ca.crt", "x")("kubectl-edit=Update"));
  expect(checkSnapshot(snapshot)).toMatchObject([{ code: "edited-by-hand", command: undefined }]);
});

test("a placeholder in the file is left to the injector, and not replaced by the live value", () => {
  const [conflict] = checkSnapshot(readSnapshot(webhook("kubectl-patch=Update", ", caBundle: Cg==")));
  expect(conflict?.warnings).toEqual(["Don't force it: that would overwrite the injected caBundle"]);
  expect(conflict?.contested?.offers.map(({ intent }) => intent)).toEqual(["leave", "keep-mine"]);
});

test("a webhook that was added by hand gets no command, and is copied without its caBundle", () => {
  const snapshot = readSnapshot(`${webhook("kubectl-patch=Update")}  - name: added.example.com   # @kubectl-patch=Update
    admissionReviewVersions: [v1]
    sideEffects: None
    clientConfig:
      url: https://example.org
      caBundle: ${certificate}
`);
  const [finding] = checkSnapshot(snapshot);
  expect(finding).toMatchObject({ code: "edited-by-hand", command: undefined });
  const dispute = finding && findDispute(snapshot, finding);
  const written = printJson((dispute && listProposals(dispute, "take-theirs")[0]?.writes?.[0]?.value) ?? null);
  expect(written).toContain("https://example.org");
  expect(written).not.toContain(certificate);
});

test("an error text alone gets no advice to force or to copy", () => {
  const owner = { manager: "kubectl-patch", operation: "Update", apiVersion: "v1", subresource: "" } as const;
  const command = { options: {}, isHelm: false } as Parameters<typeof adviseOnConflict>[1];
  expect(adviseOnConflict(owner, command, "APIService", ".spec.caBundle")).toMatch(/^Don't force it/);
});

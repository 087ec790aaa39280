/**
 * Advice that depends on the tool, the kind or the platform. `checkDiagnostics` asserts that every error and warning
 * has some.
 */
import { expect, test } from "vitest";
import { checkSnapshot } from "../../../../server/checks/resolutions/checkSnapshot.ts";
import { composeAdviceWithCommand } from "../../../../shared/ownership/model/finding.ts";
import { readFixture } from "../../../support/fixture.ts";

function adviceFor(options: string, manifest: string, live: string): string {
  const { snapshots } = readFixture(`//- manifest ${options}\n${manifest}\n//- live\n${live}\n`);
  return snapshots
    .flatMap(checkSnapshot)
    .map((finding) => composeAdviceWithCommand(finding))
    .join("\n");
}

test.each([
  ["manager=ci", "`kubectl delete StorageClass.v1.storage.k8s.io/"],
  ["manager=helm", "let Helm apply it again"],
  ["manager=kustomize-controller", "kustomize.toolkit.fluxcd.io/force: enabled"],
  ["manager=argocd-controller", "Force=true,Replace=true"],
])("the advice on an immutable field fits the deployer: %s", (options, advice) => {
  expect(adviceFor(options, "kind: StorageClass\nprovisioner: b", "provisioner: a # @setup")).toContain(advice);
});

test("recreating a PersistentVolumeClaim is never advised", () => {
  const advice = adviceFor(
    "manager=kustomize-controller",
    "kind: PersistentVolumeClaim\nspec:\n  storageClassName: b",
    "spec:\n  storageClassName: a # @setup",
  );
  expect(advice).toMatch(/^Keep the live value.*may delete its data$/);
});

test.each([
  ["manager=helm", '"true" and apply once with --server-side=true --force-conflicts'],
  ["manager=ci force=on", '"true" (the webhook'],
])("the advice to opt out of AKS's admissions enforcer fits the deployer: %s", (options, rest) => {
  const webhook = (selector: string): string =>
    `webhooks:\n  - name: a.example.test # @setup\n    namespaceSelector: ${selector}`;
  const live = webhook(
    "{matchExpressions: [{key: control-plane, operator: DoesNotExist}]} # @admissionsenforcer=Update",
  );
  const advice = adviceFor(options, `kind: ValidatingWebhookConfiguration\n${webhook("{matchLabels: {a: b}}")}`, live);
  expect(advice).toContain(`admissions.enforcer/disabled: ${rest}`);
});

test("a name that would end the quoted command gets no command", () => {
  const name = 'metadata: {name: "a`id`"}\n';
  const advice = adviceFor("manager=ci", `kind: StorageClass\n${name}provisioner: b`, `${name}provisioner: a # @setup`);
  expect(advice).toMatch(/delete it and apply again$/);
});

const statefulSet = (claim: string, policy: string, more = ""): string =>
  `spec:${more}\n  persistentVolumeClaimRetentionPolicy: {${policy}: Delete}\n  volumeClaimTemplates: [{metadata: {name: ${claim}}}]`;

test("a deployer's force is not advised where deleting takes the claims along", () => {
  const manifest = statefulSet("data", "whenDeleted", "\n  serviceName: b");
  const live = statefulSet("data", "whenDeleted", " # @setup\n  serviceName: a");
  const advice = adviceFor("manager=kustomize-controller", `kind: StatefulSet\n${manifest}`, live);
  expect(advice).toContain("--cascade=orphan");
  expect(advice).not.toContain("force");
});

test("recreating is not advised where the file's replica count would delete claims", () => {
  const manifest = statefulSet("data", "whenScaled", "\n  serviceName: b");
  const live = statefulSet("data", "whenScaled", " # @setup\n  serviceName: a\n  replicas: 3");
  const advice = adviceFor("manager=ci", `kind: StatefulSet\n${manifest}`, live);
  expect(advice).toMatch(/^Keep the live value, or set replicas: 3/m);
  expect(advice).not.toContain("`");
});

test.each([
  ["manager=kustomize-controller", "kustomize.toolkit.fluxcd.io/force: enabled"],
  ["manager=argocd-controller", 'argocd.argoproj.io/sync-options: "Force=true,Replace=true"'],
])("a claim that the deployer recreates is data loss: %s", (options, annotation) => {
  const manifest = `kind: PersistentVolumeClaim\nmetadata: {name: web, namespace: shop, annotations: {${annotation}}}\nspec:\n  storageClassName: b`;
  const { snapshots } = readFixture(
    `//- manifest ${options} force=on\n${manifest}\n//- live\nspec:\n  storageClassName: a # @setup\n`,
  );
  expect(snapshots.flatMap(checkSnapshot)).toContainEqual(
    expect.objectContaining({ code: "immutable-field", severity: "warning", dataLoss: true }),
  );
});

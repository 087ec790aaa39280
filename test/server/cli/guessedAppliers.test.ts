/** A pass that rests on a guessed deployer is tried with its alternative, and is no all-clear if that fails. */

import { expect, test } from "vitest";
import { allClear } from "../../support/allClear.ts";
import { cli } from "../../support/cli.ts";
import { setUp } from "../../support/resolve.ts";

const changed = "kind: ConfigMap\ndata:\n  a: new\n  b: x\n";

function check(owner: string, flags = "", manifest = changed) {
  const { root } = setUp(manifest, `data:\n  a: old # @${owner}\n  b: x # @${owner}\n`);
  return cli(`check -f web.yaml --live live.json ${flags}`.trim(), { cwd: root });
}

test.each([
  ["Terraform", "", "Terraform"],
  ["pulumi-kubernetes-1a2b", "", "Pulumi"],
  ["ci", "--server-side", '"ci"'],
  ["kustomize-controller", "--server-side", "Flux"],
])("the verdict for an object of %s names its condition: %s", async (owner, flags, name) => {
  const { stdout, code } = await check(owner, flags);
  expect(stdout).toContain(`: Apply will fail if kubectl applies this file with --server-side: ${name} set data.a`);
  expect(stdout).toContain("1 not checked");
  expect(code).toBe(0);
  expect((await check(owner, `${flags} --strict`.trim())).code).toBe(1);
});

test.each(["Terraform", "pulumi-kubernetes-1a2b"])(
  "--server-side means kubectl over an object of %s",
  async (owner) => {
    const { stdout, code } = await check(owner, "--server-side");
    expect([code, stdout]).toEqual([1, expect.stringContaining("will fail: 1 conflict")]);
  },
);

test("the gate does not pass a loss that only one of the likely tools causes", async () => {
  const metadata = `metadata:
  name: web
  namespace: shop
  annotations:
    kustomize.toolkit.fluxcd.io/force: enabled`;
  const { root } = setUp(
    `kind: PersistentVolumeClaim\n${metadata}\nspec:\n  storageClassName: fast\n  accessModes: [ReadWriteOnce]\n  resources: {requests: {storage: 1Gi}}\n`,
    `${metadata} # @provisioner=Update
  labels:
    team: a # @kustomize-controller
    zone: b # @ops
spec:
  storageClassName: slow # @provisioner=Update
  accessModes: [ReadWriteOnce] # @provisioner=Update
  resources: {requests: {storage: 1Gi}} # @provisioner=Update
`,
  );
  const { stdout, code } = await cli("check -f web.yaml --live live.json --fail-on data-loss", { cwd: root });
  expect(stdout).toMatch(/Data loss: Apply may .*\(if "kustomize-controller" applies it\)/);
  expect(code).toBe(1);
});

function checkService(type: string) {
  const { root } = setUp(
    `kind: Service\nspec:\n  type: ${type}\n  ports:\n    - port: 80\n      targetPort: 8080\n`,
    `spec:\n  ports:\n    - port: 80 # @Terraform\n      protocol: TCP # @Terraform\n      targetPort: "8080" # @Terraform\n`,
  );
  return cli("check -f web.yaml --live live.json", { cwd: root });
}

test("a number in place of its text is a changed value, and no mere notation", async () => {
  const { stdout } = await checkService("ClusterIP");
  expect(stdout).toContain(": Apply will fail if kubectl applies this file with --server-side");
});

test("an apply that the server refuses gets no condition", async () => {
  const { stdout, code } = await checkService("Bogus");
  expect([code, stdout]).toEqual([1, expect.stringContaining('type is "Bogus"')]);
  expect(stdout).not.toContain("if kubectl applies");
});

test("a field that the guessed deployer overwrites keeps its one warning", async () => {
  const { stdout } = await check("kubectl-create=Update");
  expect(stdout.match(/^ *! .*/gm)).toEqual([expect.stringContaining("overwrites kubectl create")]);
});

test.each([
  ["the deployer is evidenced", "ci", "", changed],
  ["it is declared", "Terraform", "--field-manager Terraform", changed],
  ["the alternative is forced", "ci", "--server-side --force-conflicts", changed],
  ["the file is unchanged", "Terraform", "", changed.replace("new", "old")],
  ["the file only adds a field", "Terraform", "", `${changed.replace("new", "old")}  c: new\n`],
])("nothing is asked if %s", async (_, owner, flags, manifest) => {
  const { stdout } = await check(owner, flags, manifest);
  expect(stdout).toMatch(allClear);
  expect(stdout).not.toContain("not checked");
});

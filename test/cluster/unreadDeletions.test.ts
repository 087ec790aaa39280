/**
 * The deletions of a Helm upgrade whose release or objects are hard to read.
 *
 * The server is this file's own, since a hundred CRDs would change the requests of other tests.
 */
import path from "node:path";
import { afterAll, beforeAll, expect, inject, test } from "vitest";
import { parse } from "yaml";
import type { JsonReport } from "../../server/cli/reports/jsonReport.ts";
import { createSourceEnvironment } from "../support/remoteSources.ts";
import { repositoryWith } from "../support/repository.ts";
import { findDocumentedBlock, getDocumentedRole } from "./documentedRole.ts";
import { waitForCrd } from "./play.ts";
import { programsIn } from "./repositories/programs.ts";
import { startServer, type TestServer } from "./server.ts";

let cluster: TestServer;
beforeAll(async () => {
  cluster = await startServer(process.env.TEST_KUBERNETES_BIN);
});
afterAll(() => cluster.stop());

const claim = `apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: uploads}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
`;

/** Commits the chart deploy/shop with one more template, and installs it into a new namespace. */
async function install(namespace: string, template: string, helm: "helm3" | "helm4" = "helm4") {
  const repository = repositoryWith({
    ".field-ownership.yaml": findDocumentedBlock("helmFlags").replace("namespace: store", `namespace: ${namespace}`),
    "deploy/shop/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
    "deploy/shop/templates/settings.yaml":
      "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: shop}\ndata: {mode: {{ .Values.mode | default 1 | quote }} }\n",
    "deploy/shop/templates/data.yaml": template,
  });
  const programs = programsIn(repository.root, cluster, inject("deployers"));
  const environment = createSourceEnvironment(path.join(inject("deployers"), helm));
  const runHelm = (line: string) => programs.must(helm, [...line.split(" "), "--namespace", namespace]);
  const kubectl = (line: string, input = "") => programs.must("kubectl", line.split(" "), { input });
  await runHelm("install shop deploy/shop --create-namespace");
  async function check(line: string) {
    const { code, stdout } = await programs.run("check", ["-o", "json", ...line.split(" ")], { environment });
    const { findings, units }: JsonReport = JSON.parse(stdout);
    const losses = findings.filter(({ dataLoss }) => dataLoss).map(({ object }) => `${object?.kind} ${object?.name}`);
    return { code, losses, gaps: units.flatMap(({ notChecked }) => notChecked) };
  }
  const report = async (line: string) => (await programs.run("check", line.split(" "), { environment })).stdout;
  return { repository, runHelm, kubectl, check, report };
}

test("a PVC that is due for deletion and may not be read gives exit code 3, with the server's reason", async () => {
  const { repository, kubectl, check } = await install("unread", claim);
  await kubectl("create clusterrole reads --verb get,list --resource configmaps,secrets,namespaces");
  await kubectl("create clusterrolebinding reads --clusterrole reads --user pipeline");
  repository.git("rm", "--quiet", "deploy/shop/templates/data.yaml");
  const line = "--helm deploy/shop --as pipeline --fail-on data-loss";
  expect(await check(line)).toMatchObject({
    code: 3,
    gaps: [{ cause: "not-permitted", reason: expect.stringMatching(/uploads.*User "pipeline" cannot get/) }],
  });
  expect(await check(`${line} --out-of-scope PersistentVolumeClaim`)).toEqual({ code: 0, losses: [], gaps: [] });
});

test.each(["helm3", "helm4"] as const)("%s upgrades from a newest revision that is superseded", async (helm) => {
  const { runHelm, kubectl, check } = await install(
    helm,
    `{{ if not .Values.isStateless }}\n${claim}{{ end }}\n`,
    helm,
  );
  await runHelm("upgrade shop deploy/shop --set mode=2");
  await runHelm("upgrade shop deploy/shop --set mode=3");
  await kubectl(`delete secret sh.helm.release.v1.shop.v3 --namespace ${helm}`);
  const upgrade = "upgrade shop deploy/shop --reuse-values --set isStateless=true";
  expect(await check(`--read-release --fail-on data-loss -- helm ${upgrade} --namespace ${helm}`)).toEqual({
    code: 1,
    losses: ["PersistentVolumeClaim uploads"],
    gaps: [],
  });
  await runHelm(upgrade);
  // No controller removes the claim's finalizer.
  const left = await kubectl(`get pvc,cm --namespace ${helm} -o jsonpath={..deletionTimestamp},{..data.mode}`);
  expect(left).toMatch(/^\d{4}-.*Z,2$/);
});

test("the recipes of docs/ci.md fail a pull request that deletes a custom database among 100 CRDs", async () => {
  const group = "data.example.test";
  const kinds = [...Array.from({ length: 99 }, (_, index) => `Other${index}`), "Database"];
  const schema = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } };
  for (const kind of kinds) {
    const plural = `${kind.toLowerCase()}s`;
    const versions = [{ name: "v1", served: true, storage: true, schema }];
    await cluster.create({
      apiVersion: "apiextensions.k8s.io/v1",
      kind: "CustomResourceDefinition",
      metadata: { name: `${plural}.${group}` },
      spec: { group, scope: "Namespaced", names: { kind, plural }, versions },
    });
  }
  await waitForCrd(cluster, `databases.${group}`);
  const database = `apiVersion: ${group}/v1\nkind: Database\nmetadata: {name: orders}\nspec: {storage: {size: 10Gi}}\n`;
  const { repository, runHelm, kubectl, check, report } = await install("store", database);
  const role = getDocumentedRole("field-ownership");
  await kubectl("apply -f -", role);

  const action = parse(findDocumentedBlock("PLAN_KUBECONFIG")).at(-1).with;
  const gitlabScript: string = parse(findDocumentedBlock("codequality:"))["apply-plan"].script[0];
  const recipes = [
    `-R -f ${action.path} ${action.args.trim().replaceAll("\n", " ")}`,
    /check (.*?) \$\{/.exec(gitlabScript)?.[1],
  ].map((flags) => `${flags} --changed-since HEAD~1 --as system:serviceaccount:default:field-ownership`);
  const [actionRecipe = ""] = recipes;
  repository.git("rm", "--quiet", "deploy/shop/templates/data.yaml");
  repository.commit();

  // The user has forgotten to add the group to the role.
  expect(await check(actionRecipe)).toMatchObject({
    code: 1,
    gaps: [
      {
        cause: "not-permitted",
        reason: expect.stringMatching(/Database orders.*cannot get/),
        nextStep: expect.stringContaining("--out-of-scope Database, which can let even data loss pass the check"),
      },
    ],
  });
  await kubectl("apply -f -", role.replace("[apps,", `[${group}, apps,`));
  for (const recipe of recipes) expect(await check(recipe)).toEqual({ code: 1, losses: ["Database orders"], gaps: [] });
  expect(await report(`${actionRecipe} -o markdown`)).toContain("(deploy/shop/templates/data.yaml was deleted)");

  await runHelm("upgrade shop deploy/shop");
  expect(await kubectl("get databases --namespace store -o name")).toBe("");
  expect(await check(actionRecipe)).toEqual({ code: 0, losses: [], gaps: [] });
});

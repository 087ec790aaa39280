/**
 * What users stored with format version 1 (commit 0465ae49) keeps its meaning, as do the files of `save`, whose samples
 * are named after the commit that wrote them. Those versions gave the expected values: do not update them.
 * `test/cluster/stalePatches.test.ts` runs the samples of a written post-renderer.
 */
import { readFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { createConsent } from "../server/applyPlan/liveState/consent.ts";
import { readKubeconfig } from "../server/io/cluster/config/kubeconfig.ts";
import { collectConsentTerms } from "../server/io/cluster/transport/reach.ts";
import { parsePathRules } from "../shared/manifest/pathRules.ts";
import { cli } from "./support/cli.ts";

const folder = path.join(import.meta.dirname, "data/formatV1");

test("a project config and saved live objects give a report with the same keys and values", async () => {
  const { code, stdout, stderr } = await cli("check -f shop/storefront.yaml --live live.yaml -o json", { cwd: folder });
  expect(JSON.parse(stdout)).toMatchObject(JSON.parse(readFileSync(path.join(folder, "report.json"), "utf8")));
  expect(stderr).not.toMatch(/warning|error/);
  expect(code).toBe(1);
});

test("the keys that a project config had gained by 0.7.0, the same as in 0.8.0, give the same rules", () => {
  expect(parsePathRules(readFileSync(path.join(folder, "config-61fac250.yaml"), "utf8"))).toMatchObject({
    rules: [
      {
        path: "**",
        roles: { "pool-operator": "controller" },
        outOfScope: ["Secret", "encrypted"],
        dataKinds: { "Ledger.example.com": true },
      },
      {
        path: "environments/prod.yaml",
        release: "shop",
        chart: { reference: "oci://registry.example.test/charts/shop", version: "1.2.0" },
        helmFlags: ["--set=tier=web", "--take-ownership"],
        unknownValues: ["image.tag"],
      },
      { path: "tools/**", deploymentInput: false },
    ],
    problems: [],
  });
});

test.each(["88e55e2e", "3a1f7d1e", "cd66d442", "61fac250", "a4dd7d87", "08a14e37"])(
  "a file that %s saved gives its objects, schemas and absences",
  async (commit) => {
    const flags = `--field-manager team-cd --server-side --live ${commit}.json -o json`;
    const { code, stdout } = await cli(`check -f objects.yaml ${flags}`, { cwd: path.join(folder, "save") });
    expect(JSON.parse(stdout)).toMatchObject({
      objects: [{ verdict: "conflict" }, { verdict: "undecided" }, { verdict: "creates" }],
      findings: [{ severity: "error", code: "apply-conflict", path: '.spec.zones[name="north"].size' }],
    });
    expect(code).toBe(1);
  },
);

test("a remembered connection is still connected", () => {
  const remembered = '["prod","28a04b570de62fd030fc20ff686336ec182283d5bcc70183048b3216f711a3b6",""]';
  const read = readKubeconfig([path.join(folder, "kubeconfig.txt")]);
  if ("problem" in read) throw new Error(read.problem);
  const atHome = <Entry>(entry: Entry | undefined) => ({ ...(entry as Entry), file: "/home/me/.kube/config" });
  const { contexts, clusters, users } = read.value;
  const terms = collectConsentTerms(
    { context: atHome(contexts.get("prod")), cluster: atHome(clusters.get("prod")), user: atHome(users.get("me")) },
    {},
  );
  const consent = createConsent({
    connected: [remembered],
    getPolicy: () => ({ mode: "ask", folders: [] }),
    onTargetQueried: () => undefined,
  });
  const described = {
    ...terms,
    context: "prod",
    cluster: "prod",
    server: "",
    namespace: "default",
    namespaceFrom: "default",
    contexts: 1,
  } as const;
  expect(
    consent.describeConnection({ kubeconfig: undefined, context: undefined, namespace: undefined }, described).allowed,
  ).toBe(true);
});

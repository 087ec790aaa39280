/**
 * `check` on small repositories whose Application, Kustomization or HelmRelease decides the result.
 *
 * @module-tag slow
 */
import { cpSync, readFileSync } from "node:fs";
import path from "node:path";
import { afterEach, expect, test, vi } from "vitest";
import type { JsonReport } from "../../../../server/cli/reports/jsonReport.ts";
import { cli } from "../../../support/cli.ts";
import { folderWith } from "../../../support/folder.ts";
import { pathWithHelm } from "../../../support/helm.ts";

afterEach(() => vi.unstubAllEnvs());

/** The charts here have no template actions, so a stand-in for Helm only has to print them. */
const helm = `const { readdirSync, readFileSync } = require("node:fs");
for (const name of readdirSync("chart/templates")) console.log("---\\n# Source: shop/templates/" + name + "\\n" + readFileSync("chart/templates/" + name));`;

type Edit = readonly [file: string, from: string | RegExp, to: string];

/** "METHOD ACTION; SEVERITY CODE PATH; …" for the repository's only object, and the whole report. */
async function check(
  name: string,
  edits: readonly Edit[] = [],
): Promise<{ readonly result: string; readonly report: JsonReport }> {
  const { root, write } = folderWith({ ".git/HEAD": "" });
  cpSync(path.join(import.meta.dirname, "../../../data/applyPolicy", name), root, { recursive: true });
  for (const [file, from, to] of edits) {
    const text = readFileSync(path.join(root, file), "utf8");
    expect(text).toMatch(from);
    write(file, text.replace(from, to));
  }
  const isChart = name.startsWith("helmrelease");
  if (isChart) vi.stubEnv("PATH", pathWithHelm(helm));
  const { stdout } = await cli(`check -R -f ${isChart ? "chart" : "app"} --live live.yaml -o json`, { cwd: root });
  const report: JsonReport = JSON.parse(stdout);
  const actions = report.units.flatMap(({ objects }) => objects.map(({ action }) => action));
  const findings = report.findings.map(({ severity, code, path: field }) => `${severity} ${code} ${field}`);
  return { result: [`${report.objects[0]?.as.with} ${actions.join()}`, ...findings].join("; "), report };
}

const web = '.spec.template.spec.containers[name="web"]';
const syncOption = (option: string): Edit => ["argo/app.yaml", "syncOptions: [", `syncOptions: [${option},`];
const settings = (data: object): Edit => {
  const configMap = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "argocd-cm", namespace: "argocd" }, data };
  return ["live.yaml", /$/, `---\n${JSON.stringify(configMap)}\n`];
};
const customLabel: Edit = ["live.yaml", /argocd.argoproj.io\/instance/g, "example.com/app"];
const withoutRule: Edit = ["argo/app.yaml", /ignoreDifferences:.*/, ""];
const oversized: Edit = ["app/cm.yaml", 'c: "3"', `c: ${"x".repeat(262_144)}`];
const argoVersion = (version: string): Edit => {
  const metadata = { name: "argocd-cm", namespace: "argocd", labels: { "app.kubernetes.io/version": version } };
  return ["live.yaml", /$/, `---\n${JSON.stringify({ apiVersion: "v1", kind: "ConfigMap", metadata })}\n`];
};
const caRule = "jsonPointers: [/data/ca.crt]";

test.each<[string, string, string, ...Edit[]]>([
  [
    "argo-after-kubectl-ssa",
    "",
    `client-side update; warning edited-by-hand .spec.replicas; warning image-rollback ${web}.image`,
  ],
  ["argo-ignore-in-cr-list", "", "client-side unchanged; warning ignored-field .spec.routes"],
  ["argo-instance-label-key", "", "client-side unchanged"],
  [
    "argo-instance-label-key",
    "with a key of argocd-cm",
    "client-side unchanged",
    customLabel,
    settings({ "application.instanceLabelKey": "example.com/app" }),
  ],
  ["argo-instance-label-key", "with a key that only the live object shows", "client-side unchanged", customLabel],
  [
    "argo-instance-label-key",
    "with another value in the file",
    "client-side unchanged",
    ["app/web.yaml", "metadata:\n", "metadata:\n  labels: {argocd.argoproj.io/instance: x}\n"],
  ],
  [
    "argo-instance-label-key",
    "after the switch to annotations",
    "client-side update; hint removes-field .metadata.labels",
    settings({ "application.resourceTrackingMethod": "annotation" }),
  ],
  ["argo-jq-quoted", "", "client-side unchanged"],
  ["argo-jq-quoted", "without the rule", "client-side update; warning takes-over .data.ca.crt", withoutRule],
  [
    "argo-jq-quoted",
    "by argocd-cm",
    "client-side unchanged",
    withoutRule,
    settings({ "resource.customizations.ignoreDifferences.ConfigMap": caRule }),
  ],
  [
    "argo-jq-quoted",
    "by the older key of argocd-cm",
    "client-side unchanged",
    withoutRule,
    settings({ "resource.customizations": `ConfigMap: {ignoreDifferences: "${caRule}"}` }),
  ],
  [
    "argo-jq-quoted",
    "with an unsupported expression",
    "client-side notChecked",
    ["argo/app.yaml", "jqPathExpressions: [", "jqPathExpressions: ['.. | .a?', "],
  ],
  [
    "argo-jq-quoted",
    "with an option that is a variable",
    "client-side notChecked",
    syncOption(`"Replace=\${REPLACE}"`),
  ],
  [
    "argo-jq-quoted",
    "of an excluded kind",
    "client-side notChecked",
    settings({ "resource.exclusions": "- apiGroups: ['*']\n  kinds: [ConfigMap]" }),
  ],
  [
    "argo-jq-quoted",
    "beside an excluded kind",
    "client-side unchanged",
    settings({ "resource.exclusions": "- kinds: [Lease]" }),
  ],
  [
    "argo-live-replace",
    "",
    "replace replace; warning removes-field .metadata.annotations.argocd.argoproj.io/sync-options; warning immutable-field .spec.selector",
  ],
  ["argo-migration-manager", "", "server-side update; warning removes-field .data.old"],
  ["argo-roleref", "", "client-side replace; information immutable-field .roleRef"],
  [
    "argo-roleref",
    "server-side",
    "server-side replace; warning immutable-field .roleRef",
    syncOption("ServerSideApply=true"),
  ],
  ["argo-ssa-turned-off", "", "client-side unchanged"],
  ["argo-unknown-field", "", `client-side unchanged; warning unknown-field ${web}.colour`],
  [
    "flux-ignore-immutable",
    "",
    "server-side fail; error immutable-field .spec.selector; warning ignored-field .spec.template.metadata.labels.app",
  ],
  [
    "flux-ignore-immutable",
    "with an unknown option",
    "server-side notChecked; warning immutable-field .spec.selector; warning ignored-field .spec.template.metadata.labels.app",
    ["flux/ks.yaml", "prune:", "future:"],
  ],
])("%s %s", async (name, _, expected, ...edits) => {
  expect((await check(name, edits)).result).toBe(expected);
});

const clientSide: Edit = ["flux/hr.yaml", "serverSideApply: enabled", "serverSideApply: auto"];
const additions = `information edited-by-hand ${web}.env`;
// The stand-in for Helm is a script with a shebang.
const chartTest = test.skipIf(process.platform === "win32");

chartTest.each<[string, string, string | RegExp, ...Edit[]]>([
  ["helmrelease-adopts", "", /^server-side update; information/],
  [
    "helmrelease-adopts",
    "with what only a server-side apply rejects",
    /^server-side notChecked;.* warning duplicate-item/,
    ["chart/templates/web.yaml", /$/, "        env: [{name: A}, {name: A}]\n"],
  ],
  ["helmrelease-force", "", `replace update; warning removes-field ${web}.env`],
  [
    "helmrelease-force",
    "server-side",
    `server-side unchanged; ${additions}`,
    ["flux/hr.yaml", "force: true", "force: true, serverSideApply: enabled"],
  ],
  ["helmrelease-ssa-enabled", "", "server-side update; warning takes-over .spec.size"],
  [
    "helmrelease-ssa-enabled",
    "by drift correction alone",
    "helm3 update; warning edited-by-hand .spec.size",
    clientSide,
  ],
  [
    "helmrelease-ssa-enabled",
    "where drift is only reported",
    /^helm3 notChecked$/,
    clientSide,
    ["flux/hr.yaml", "mode: enabled", "mode: warn"],
  ],
  [
    "helmrelease-ssa-enabled",
    "where the drift is ignored",
    /^helm3 unchanged$/,
    clientSide,
    ["flux/hr.yaml", "mode: enabled", "mode: enabled, ignore: [{paths: [/spec/size]}]"],
  ],
])("%s %s", async (name, _, expected, ...edits) => {
  expect((await check(name, edits)).result).toMatch(expected);
});

chartTest("a forced HelmRelease is described in Flux's terms", async () => {
  const { report } = await check("helmrelease-force");
  expect(report.objects[0]?.as.manager).toBe("helm-controller");
  expect(report.findings[0]?.message).toMatch(/upgrade.force leaves only.* To keep \w+, deploy without upgrade.force/);
});

test("an object that is not checked names the option", async () => {
  const { report } = await check("argo-jq-quoted", [syncOption(`"Replace=\${REPLACE}"`)]);
  expect(report.units[0]?.objects[0]?.reason).toBe(`the sync option Replace=\${REPLACE} is known only at apply time`);
});

test.each<[string, boolean, ...Edit[]]>([
  ["of an unknown version", true],
  ["3.3.1", true, argoVersion("v3.3.1")],
  ["3.3.2", false, argoVersion("v3.3.2")],
  ["3.0.9", false, argoVersion("v3.0.9")],
  ["without migration", false, syncOption("ClientSideApplyMigration=false")],
  ["with nothing to migrate", false, ["live.yaml", "manager: old-tool", "manager: other-tool"]],
])("Argo CD %s may fail to migrate an oversized object: %s", async (_, mayFail, ...edits) => {
  const { result } = await check("argo-migration-manager", [oversized, ...edits]);
  expect(result).toContain(mayFail ? "server-side notChecked" : "server-side update");
  expect(result.includes("warning deployer-option")).toBe(mayFail);
});

/** A recommended Leave is carried out on the real server, and a fresh install gets the field from its writer. */
import { readFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { createHelmProject, type HelmProject } from "./helmProject.ts";
import { sharedServer } from "./sharedServer.ts";

interface FilledField {
  readonly evidence: string;
  /** `$ID` stands for a name that no other test has. */
  readonly manifest: string;
  readonly object: string;
  /** The arguments by which kubectl imitates the writer. */
  readonly write: string;
  readonly jsonPath: string;
  readonly value: string;
}

const certificate = btoa("certificate ".repeat(10));
const patch = (manager: string, body: object): string => `--field-manager=${manager} -p ${JSON.stringify(body)}`;
const owner = { apiVersion: "v1", kind: "Tenant", name: "a", uid: "1", controller: true };

const fields: readonly FilledField[] = [
  {
    evidence: "an autoscaler",
    manifest: `apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 2
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec: {containers: [{name: web, image: web}]}
`,
    object: "deployment/web",
    write: `--subresource=scale --type=merge ${patch("kube-controller-manager", { spec: { replicas: 5 } })}`,
    jsonPath: ".spec.replicas",
    value: "5",
  },
  {
    evidence: "an injection",
    manifest: `apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: $ID, annotations: {cert-manager.io/inject-ca-from: shop/web}}
webhooks:
  - name: web.example.test
    admissionReviewVersions: [v1]
    sideEffects: None
    clientConfig:
      service: {name: web, namespace: shop}
      caBundle: Cg==
`,
    object: "validatingwebhookconfiguration/$ID",
    write: patch("tuner", { webhooks: [{ name: "web.example.test", clientConfig: { caBundle: certificate } }] }),
    jsonPath: ".webhooks[0].clientConfig.caBundle",
    value: certificate,
  },
  {
    evidence: "an aggregation rule",
    manifest: `apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: $ID}
aggregationRule: {clusterRoleSelectors: [{matchLabels: {role: $ID}}]}
rules: []
`,
    object: "clusterrole/$ID",
    write: patch("tuner", { rules: [{ apiGroups: [""], resources: ["pods"], verbs: ["get"] }] }),
    jsonPath: ".rules[0].resources[0]",
    value: "pods",
  },
  {
    evidence: "a controlling owner",
    manifest: "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: web}\ndata:\n  name: web\n  shard: none\n",
    object: "configmap/web",
    write: patch("tuner", { metadata: { ownerReferences: [owner] }, data: { shard: "a" } }),
    jsonPath: ".data.shard",
    value: "a",
  },
];

const upgrade = "upgrade --install app ./chart --create-namespace";

function createProject(fixture?: string): HelmProject {
  const project = createHelmProject(sharedServer(), "helm4", fixture);
  if (fixture === undefined) project.write("chart/Chart.yaml", "apiVersion: v2\nname: app\nversion: 1.0.0\n");
  return project;
}

test.concurrent.each(fields)("a field with $evidence is left to its writer", async (field) => {
  const project = createProject();
  const fill = (text: string): string => text.replaceAll("$ID", project.namespace);
  const object = fill(field.object);
  const read = (): Promise<string> => project.kubectl(`get ${object} -o jsonpath={${field.jsonPath}}`);
  project.write("chart/templates/app.yaml", fill(field.manifest));
  await project.helm(upgrade);
  await project.kubectl(`patch ${object} ${field.write}`);

  const { stdout, code } = await project.runResolve(`--yes --write -o json -- helm ${upgrade}`);
  expect({ code, chosen: JSON.parse(stdout).fields[0].chosen }).toEqual({ code: 0, chosen: "leave" });
  await project.helm(upgrade);
  expect(await read()).toBe(field.value);

  await project.helm("uninstall app");
  await project.helm(upgrade);
  await project.kubectl(`patch ${object} ${field.write}`);
  await project.helm(upgrade);
  expect(await read()).toBe(field.value);
});

test.concurrent("an upgrade that ends the injection is told to force once, but not by --yes", async () => {
  const project = createProject("injector-switched-off");
  const template = readFileSync(path.join(project.root, "chart/templates/webhook.yaml"), "utf8");
  project.write("chart/templates/webhook.yaml", template.replace("  name: guard\n", `  name: ${project.namespace}\n`));
  await project.helm(upgrade);
  const injected = { webhooks: [{ name: "guard.example.com", clientConfig: { caBundle: certificate } }] };
  await project.kubectl(
    `patch validatingwebhookconfiguration/${project.namespace} ${patch("cert-manager-cainjector", injected)}`,
  );
  const line = `${upgrade} --set certManager=false`;
  const { stdout, code } = await project.runResolve(`--yes -- helm ${line}`);
  expect(stdout).toMatch(/\[keep-mine\] .*--force-conflicts; the live value is lost \(recommended\)/);
  expect(stdout).not.toContain("comes up again at their next write");
  expect(code).toBe(1);
  await project.helm(`${line} --force-conflicts`);
  await project.helm(line);
});

test.concurrent("a hotfix of a value in the user's own text is written there", async () => {
  const project = createProject("own-text-value");
  await project.helm("package chart");
  const line = "upgrade --install app app-1.0.0.tgz -f prod.yaml --create-namespace";
  await project.helm(line);
  await project.kubectl("set env deployment/app LOG_LEVEL=debug");
  await project.runResolve(`--choose-all kubectl-set=take-theirs --write -- helm ${line}`);
  expect(readFileSync(path.join(project.root, "prod.yaml"), "utf8")).toBe(
    "extraEnv: |\n  - name: LOG_LEVEL\n    value: debug\n",
  );
  await project.helm(line);
});

test.concurrent("a post-renderer is listed before force, and its patch survives another item above its own", async () => {
  const project = createProject("patch-by-position");
  await project.helm("package chart");
  const line = "upgrade --install app app-1.0.0.tgz -f prod.yaml --create-namespace";
  await project.helm(line);
  await project.kubectl("set env deployment/app LOG_LEVEL=debug");
  expect((await project.runResolve(`-- helm ${line}`)).stdout).toMatch(
    /\[take-theirs\].*--post-renderer.*\[keep-mine\]/s,
  );
  await project.runResolve(`--choose-all kubectl-set=take-theirs --write -- helm ${line}`);
  project.write("prod.yaml", "extraEnv: [REGION, ZONE]\n");
  const script = "app-prod-post-renderer/post-render.sh";
  await project.runCommand(
    `helm template app app-1.0.0.tgz -f prod.yaml | PATH=${path.dirname(sharedServer().kubectlPath)}:/usr/bin:/bin sh ${script} >patched.yaml`,
  );
  expect(readFileSync(path.join(project.root, "patched.yaml"), "utf8")).toMatch(/name: LOG_LEVEL\n +value: debug/);
});

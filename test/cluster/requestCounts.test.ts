/**
 * How many requests the check of a 100-object chart sends, and how many of them are refused. TEST_CRD_COUNT sets the
 * number of CRDs.
 *
 * @module-tag nightly
 */
import { readFileSync } from "node:fs";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { deployment, printObjects } from "../support/linkedObjects.ts";
import { getDocumentedRole } from "./documentedRole.ts";
import { type FaultProxy, startFaultProxy } from "./faultProxy.ts";
import { createHelmProject } from "./helmProject.ts";
import { runProgram } from "./runProgram.ts";
import { sharedServer } from "./sharedServer.ts";

const cluster = sharedServer();
const project = createHelmProject(cluster, "helm4");
const { namespace } = project;
const groups = Array.from(
  { length: Number(process.env.TEST_CRD_COUNT ?? 8) },
  (_, index) => `g${1_000 + index}.counted.example`,
);
/** The group that the user adds to the role. Discovery lists it last. */
const deployedGroup = groups.at(-1);
const podSpec =
  "selector: {matchLabels: {a: b}}, template: {metadata: {labels: {a: b}}, spec: {containers: [{name: a, image: a}]}}";
const roleRef = (kind: string): string => `roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ${kind}, name: none}`;
const chartKinds: readonly (readonly [count: number, apiVersion: string, kind: string, fields?: string])[] = [
  [22, "v1", "ConfigMap", 'data: {first: "{{ .Release.IsInstall | toString | len | min 1 }}"}'],
  [12, "v1", "Service", "spec: {clusterIP: None}"],
  [12, "v1", "ServiceAccount"],
  [12, "v1", "Secret"],
  [11, "apps/v1", "Deployment", `spec: {${podSpec}}`],
  [3, "apps/v1", "DaemonSet", `spec: {${podSpec}}`],
  [6, "rbac.authorization.k8s.io/v1", "Role"],
  [6, "rbac.authorization.k8s.io/v1", "RoleBinding", roleRef("Role")],
  [3, "rbac.authorization.k8s.io/v1", "ClusterRole"],
  [3, "rbac.authorization.k8s.io/v1", "ClusterRoleBinding", roleRef("ClusterRole")],
  [4, "networking.k8s.io/v1", "NetworkPolicy", "spec: {podSelector: {}}"],
  [4, "policy/v1", "PodDisruptionBudget", "spec: {minAvailable: 1}"],
  [
    1,
    "autoscaling/v2",
    "HorizontalPodAutoscaler",
    "spec: {maxReplicas: 2, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: a}}",
  ],
  [1, `${deployedGroup}/v1`, "Counted"],
];
/** Each is the only object of its kind, so nothing in the new chart hints at it. */
const droppedKinds = ["HorizontalPodAutoscaler", "Counted"];
const cliPath = `${import.meta.dirname}/../../dist/cli.cjs`;
let proxy: FaultProxy;

beforeAll(async () => {
  proxy = await startFaultProxy(cluster);
  const versions = [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema: { type: "object" } } }];
  for (const group of groups) {
    const spec = { group, scope: "Namespaced", names: { kind: "Counted", plural: "counteds" }, versions };
    await cluster.create({
      apiVersion: "apiextensions.k8s.io/v1",
      kind: "CustomResourceDefinition",
      metadata: { name: `counteds.${group}` },
      spec,
    });
  }
  const accept = "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList";
  await vi.waitUntil(
    async () => (await cluster.request({ path: "/apis", accept })).text.includes(`"${deployedGroup}"`),
    {
      timeout: 200_000,
      interval: 500,
    },
  );
  project.write("chart/Chart.yaml", "apiVersion: v2\nname: shop\nversion: 1.0.0\n");
  for (const [count, apiVersion, kind, fields = ""] of chartKinds) {
    const manifest = `---\napiVersion: ${apiVersion}\nkind: ${kind}\nmetadata:\n  name: ${namespace}-{{ $index }}\n${fields.replace(".Release", "$.Release")}`;
    project.write(`chart/templates/${kind}.yaml`, `{{ range $index := until ${count} }}\n${manifest}\n{{ end }}\n`);
  }
  await project.helm("install shop chart --create-namespace --disable-openapi-validation");
  project.write("released.yaml", await project.helm("get manifest shop"));
  for (const kind of droppedKinds) project.write(`chart/templates/${kind}.yaml`, "");
  const role = getDocumentedRole(namespace).replace("[apps, ", `[apps, ${deployedGroup}, `);
  expect(await cluster.kubectl(["apply", "-f", "-"], role)).toMatchObject({ code: 0 });
  const kubeconfig = JSON.parse(readFileSync(cluster.kubeconfig, "utf8"));
  project.write("kubeconfig", JSON.stringify({ ...kubeconfig, clusters: [{ name: "test", cluster: proxy.cluster }] }));
}, 900_000);

afterAll(async () => {
  await proxy.close();
  for (const group of groups)
    await cluster.must({
      method: "DELETE",
      path: `/apis/apiextensions.k8s.io/v1/customresourcedefinitions/counteds.${group}`,
    });
});

const asRole = `--out-of-scope Secret --as system:serviceaccount:default:${namespace}`;

test.each([
  { title: "an administrator who reads the release", flags: "--read-release", maxRequests: 60, isSearched: false },
  {
    title: "the documented role with the last manifest",
    flags: `${asRole} --released released.yaml`,
    maxRequests: 60,
    isSearched: false,
  },
  { title: "the documented role alone", flags: asRole, maxRequests: 120, isSearched: true },
])("$title finds the deletions with few requests", async ({ title, flags, maxRequests, isSearched }) => {
  const start = proxy.requests.length;
  const { actions, gaps, stderr } = await project.check(`--helm chart --release shop --kubeconfig kubeconfig ${flags}`);
  const requests = proxy.requests.slice(start);
  const refusedPaths = requests.filter(({ status }) => status === 403).map(({ path }) => path);
  console.info(`${title}: ${requests.length} requests, ${refusedPaths.length} refused`);
  const deletedObjects = Object.keys(actions).filter((name) => actions[name] === "delete");
  expect(deletedObjects.sort(), stderr).toEqual(droppedKinds.map((kind) => `${kind} ${namespace}-0`).sort());
  expect(gaps).toEqual(isSearched ? [expect.stringContaining("you may not list")] : []);
  expect(requests.length, requests.map(({ path }) => path).join("\n")).toBeLessThanOrEqual(maxRequests);
  expect(refusedPaths.length, refusedPaths.join("\n")).toBeLessThanOrEqual(10);
  const review = expect.stringMatching(/\/selfsubjectrulesreviews$/);
  const otherPaths = requests.filter(({ method }) => method !== "GET").map(({ path }) => path);
  expect(otherPaths).toEqual(isSearched ? [review, review] : []);
});

test("a developer with view in one namespace finds a custom resource's deletion, and audits with few refusals", async () => {
  const kubectl = (line: string) => cluster.kubectl([...line.split(" "), "-n", namespace]);
  // The role `view` is empty without a controller manager.
  for (const line of [
    "create rolebinding view --clusterrole system:aggregate-to-view --user dev",
    `create role counted --verb get,list --resource counteds.${deployedGroup}`,
    "create rolebinding counted --role counted --user dev",
  ])
    expect(await kubectl(line)).toMatchObject({ code: 0 });
  await vi.waitUntil(
    async () => (await kubectl(`auth can-i list counteds.${deployedGroup} --as dev`)).code === 0,
    60_000,
  );
  const { actions } = await project.check("--helm chart --release shop --kubeconfig kubeconfig --as dev");
  expect(actions[`Counted ${namespace}-0`]).toBe("delete");

  const start = proxy.requests.length;
  const auditArguments = `audit --kubeconfig kubeconfig --as dev -n ${namespace} -o json`.split(" ");
  const { stdout } = await runProgram(process.execPath, [cliPath, ...auditArguments], { folder: project.root });
  expect(JSON.parse(stdout).listed).toEqual(expect.arrayContaining(["configmaps", `counteds.${deployedGroup}`]));
  expect(proxy.requests.slice(start).filter(({ status }) => status === 403).length).toBeLessThanOrEqual(4);
});

const isForAdmission = (path: string): boolean =>
  /(?:resourcequotas|limitranges)\?limit|namespaces\/[\w-]+$/.test(path);

test.each(["--read-release", `${asRole} --released released.yaml`, asRole])(
  "new pods cost three requests: %s",
  async (flags) => {
    const file = "chart/templates/Deployment.yaml";
    project.write(file, readFileSync(`${project.root}/${file}`, "utf8").replace("image: a", "image: b"));
    const start = proxy.requests.length;
    await project.check(`--helm chart --release shop --kubeconfig kubeconfig ${flags}`);
    const paths = proxy.requests.slice(start).map(({ path }) => path);
    console.info(`New pods, ${flags}: ${paths.length} requests`);
    expect(paths.filter(isForAdmission)).toHaveLength(3);
  },
);

test("many units share their lists of policies", async () => {
  const names = [0, 1, 2, 3, 4, 5].map((index) => `${namespace}-${index}`);
  for (const name of names) {
    await cluster.create({ apiVersion: "v1", kind: "Namespace", metadata: { name } });
    for (const unit of ["a", "b"]) {
      project.write(
        `units/${name}-${unit}/kustomization.yaml`,
        `namespace: ${name}\nnamePrefix: ${unit}\nresources: [web.yaml]\n`,
      );
      project.write(`units/${name}-${unit}/web.yaml`, printObjects(deployment()));
    }
  }
  await cluster.create({
    apiVersion: "v1",
    kind: "ResourceQuota",
    metadata: { name: "none", namespace: `${namespace}-5` },
    spec: { hard: { pods: "0" } },
  });
  const start = proxy.requests.length;
  const { stdout } = await runProgram(
    process.execPath,
    [cliPath, ..."check -R -f units --kubeconfig kubeconfig".split(" ")],
    {
      folder: project.root,
    },
  );
  const paths = proxy.requests.slice(start).map(({ path }) => path);
  console.info(`12 units in 6 namespaces: ${paths.length} requests`);
  expect(stdout).toMatch(/ResourceQuota none allows 0 pods.*12 to create, 2 warnings/s);
  expect(paths.filter(isForAdmission)).toHaveLength(names.length + 4);
});

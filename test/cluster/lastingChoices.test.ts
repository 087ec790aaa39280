/**
 * Choices that are carried out with the real tools, after which the apply succeeds without force.
 *
 * @module-tag nightly
 */
import { describe, expect, inject, test } from "vitest";
import { printDeployment } from "../support/replicatedChart.ts";
import { chartInputs, createProject } from "./choosingProject.ts";
import { findFinding } from "./helmProject.ts";
import { programsIn } from "./repositories/programs.ts";
import { sharedServer } from "./sharedServer.ts";

describe.each(["server-side", "client-side", "helm3", "helm4"])("a port whose number has changed, with %s", (tool) => {
  const file = tool.startsWith("helm") ? "chart/templates/web.yaml" : "web.yaml";
  const printService = (port: number) =>
    `apiVersion: v1\nkind: Service\nmetadata:\n  name: web\nspec:\n  ports:\n    - name: http\n      port: ${port}\n      targetPort: 8080\n`;
  const helm = tool === "helm3" ? tool : "helm4";
  const inputs = tool === helm ? chartInputs : `-f ${file} --server-side=${tool === "server-side"}`;

  test.each([
    ["take-theirs", 80, 81],
    ["keep-mine", 80, 80],
    ["keep-mine", 82, 82],
  ])("%s with %i in the file ends at %i, and the next edit has a way too", async (intent, written, expected) => {
    const project = createProject({ [file]: printService(80) }, helm);
    const deploy = () =>
      tool === helm ? project.helm("upgrade --install web chart -f prod.yaml") : project.kubectl(`apply ${inputs}`);
    const readPorts = () => project.kubectl("get service web -o jsonpath={.spec.ports[*].port}");
    await project.kubectl(`create namespace ${project.namespace}`);
    await deploy();
    await project.kubectl(
      'patch service web --field-manager=OpenAPI-Generator --type=json -p [{"op":"replace","path":"/spec/ports/0/port","value":81}]',
    );
    project.write(file, printService(written));
    await project.resolve(`${inputs} --choose-all OpenAPI-Generator=${intent}`);
    await deploy();
    expect(await readPorts()).toBe(String(expected));
    expect(await project.listManagers("service web")).not.toContain("kubectl-patch");

    project.write(file, printService(90));
    // A script may write again, so Take theirs leaves it its share of the port.
    if (intent === "take-theirs" && (tool === "server-side" || tool === "helm4"))
      await project.resolve(`${inputs} --choose ports[90/TCP]=keep-mine`);
    await deploy();
    expect(await readPorts()).toBe("90");
  });
});

test("a new number for a port that another manager only shares is the user's change", async () => {
  const print = (port: number) =>
    `apiVersion: v1\nkind: Service\nmetadata:\n  name: web\nspec:\n  ports:\n    - {name: http, port: ${port}, targetPort: 8080}\n`;
  const project = createProject({ "chart/templates/web.yaml": print(80), "copy.yaml": print(80) });
  await project.helm("install web chart --create-namespace -f prod.yaml");
  await project.kubectl("apply --server-side --field-manager=team -f copy.yaml");
  project.write("chart/templates/web.yaml", print(81));
  expect((await project.plan(chartInputs)).fields).toMatchObject([{ code: "moved-item", changedBy: "me" }]);
});

test("taking a port's live number names the other field that it replaces", async () => {
  const print = (target: number) =>
    `apiVersion: v1\nkind: Service\nmetadata:\n  name: web\nspec:\n  selector: {app: web}\n  ports:\n    - {name: http, port: 80, targetPort: ${target}}\n`;
  const project = createProject({ "web.yaml": print(8080) });
  await project.kubectl(`create namespace ${project.namespace}`);
  await project.kubectl("apply --server-side -f web.yaml");
  await project.kubectl('patch service web --type=json -p [{"op":"replace","path":"/spec/ports/0/port","value":81}]');
  project.write("web.yaml", print(9090));
  const { steps } = await project.plan("--server-side -f web.yaml --choose-all kubectl-patch=take-theirs");
  expect(steps).toMatchObject([{ description: expect.stringContaining("targetPort") }, { isOptional: true }]);
});

test("an item that was removed by hand leaves the user's values", async () => {
  const kept = "env:\n  # Where we run.\n  - name: REGION\n    value: south\n";
  const project = createProject({
    "chart/values.yaml": "env: []\n",
    "chart/templates/web.yaml": `${printDeployment("web")}            {{- toYaml .Values.env | nindent 12 }}\n`,
    "prod.yaml": `${kept}  - name: TRACE\n    value: all\n`,
  });
  await project.helm("install web chart --create-namespace -f prod.yaml");
  await project.kubectl("set env deploy/web TRACE-");
  expect(await project.resolve(`${chartInputs} --choose env[TRACE]=take-theirs`)).toEqual({ "prod.yaml": kept });
});

test("the narrower of two values takes a hotfix", async () => {
  const level = "{{ .Values.web.pool | default .Values.pool | quote }}";
  const project = createProject({
    "chart/values.yaml": "pool: small\nweb:\n  pool:\n",
    "chart/templates/web.yaml": printDeployment("web").replace('"10"', level),
    "chart/templates/worker.yaml": printDeployment("worker").replace('"10"', "{{ .Values.pool | quote }}"),
    "prod.yaml": "stage: prod\n",
  });
  await project.helm("install web chart --create-namespace -f prod.yaml");
  await project.kubectl("set env deploy/web POOL=large");
  expect(await project.resolve(`${chartInputs} --choose-all kubectl-set=take-theirs`)).toEqual({
    "prod.yaml": "stage: prod\nweb:\n  pool: large # Keeps a live change. Digest of .Values.pool: 6580b0a3\n",
  });
  await project.helm("upgrade web chart -f prod.yaml");
});

test("the patch that removes a variable does not hold its value", async () => {
  const project = createProject({ "chart/templates/web.yaml": printDeployment("web") });
  await project.helm("install web chart --create-namespace -f prod.yaml");
  await project.kubectl("set env deploy/web DB_PASSWORD=planted-1");
  const command = findFinding(await project.check(chartInputs), "edited-by-hand")?.command;
  expect((await project.printReport(chartInputs)).stdout).not.toContain("planted-1");
  await project.runCommand(command);
  expect(await project.kubectl("get deploy web -o json")).not.toContain("DB_PASSWORD");
});

const packedInputs = chartInputs.replace("chart", "web-1.0.0.tgz");

test("a flag that the chart prints through tpl is kept with its value", async () => {
  const args = `          args:
            - --site=north
            {{- with tpl (default "" .Values.zone) . }}
            - --cloud-zone={{ . }}
            {{- end }}
`;
  const project = createProject({
    "chart/values.yaml": "zone:\n",
    "chart/templates/web.yaml": printDeployment("web") + args,
  });
  await project.helm("package chart");
  await project.helm("install web web-1.0.0.tgz --create-namespace -f prod.yaml");
  await project.kubectl(
    'patch deploy web --type=json -p [{"op":"add","path":"/spec/template/spec/containers/0/args/-","value":"--cloud-zone=west"}]',
  );
  expect(await project.resolve(`${packedInputs} --choose args=take-theirs`)).toEqual({
    "prod.yaml": "stage: prod\nzone: west\n",
  });
  await project.helm("upgrade web web-1.0.0.tgz -f prod.yaml");
});

test.each([
  ["lines", "\n    app: web"],
  ["a helper", '\n    {{- dict "app" "web" | toYaml | nindent 4 }}'],
  ["a helper on its own line", ' {{- dict "app" "web" | toYaml | nindent 6 }}'],
])("a selector from %s keeps the hash of each rollout", async (_, selector) => {
  const project = createProject({
    "chart/templates/web.yaml": `apiVersion: v1\nkind: Service\nmetadata:\n  name: web\nspec:\n  selector:${selector}\n  ports:\n    - port: 80\n`,
  });
  const key = "rollouts-pod-template-hash";
  const roll = (hash: string) =>
    project.kubectl(
      `patch service web --field-manager=rollouts-controller -p {"spec":{"selector":{"${key}":"${hash}"}}}`,
    );
  const readSelector = async () => JSON.parse(await project.kubectl("get service web -o jsonpath={.spec.selector}"));
  await project.helm("install web chart --create-namespace -f prod.yaml");
  await roll("5c8d7f6b4");
  expect((await project.plan(`${chartInputs} --yes`)).steps).toEqual([]);
  await project.resolve(`${chartInputs} --choose selector=leave`);
  await project.helm("upgrade web chart -f prod.yaml");
  await roll("7745896");
  expect((await project.check(chartInputs)).findings).toEqual([]);
  await project.helm("upgrade web chart -f prod.yaml");
  expect(await readSelector()).toEqual({ app: "web", [key]: "7745896" });

  await project.helm("uninstall web");
  await project.helm("install web chart -f prod.yaml");
  expect(await readSelector()).toEqual({ app: "web" });
});

test("Flux only creates a Secret whose placeholders an operator fills in", async () => {
  const data = "data:\n  token: e30=\n  key: e30=\n";
  const head = "apiVersion: v1\nkind: Secret\nmetadata:\n  name: web\n";
  const project = createProject({ "web.yaml": head + data });
  const inputs = "-f web.yaml --field-manager=kustomize-controller";
  await project.kubectl(`create namespace ${project.namespace}`);
  await project.kubectl(`apply --server-side ${inputs}`);
  await project.kubectl('patch secret web --field-manager=manager -p {"stringData":{"token":"one","key":"two"}}');
  expect((await project.plan(`${inputs} --yes`)).steps).toEqual([]);
  expect(await project.resolve(`${inputs} --choose-all manager=leave`)).toEqual({
    "web.yaml": `${head}  annotations:\n    kustomize.toolkit.fluxcd.io/ssa: IfNotPresent\n${data}`,
  });
  expect((await project.check(inputs)).findings).toEqual([]);

  const programs = programsIn(project.root, sharedServer(), inject("deployers"));
  const input = project.read("web.yaml").replace("name: web", `name: web\n  namespace: ${project.namespace}`);
  async function reconcile() {
    await programs.must("flux", ["apps", "flux-system"], { input });
    return atob(await project.kubectl("get secret web -o jsonpath={.data.token}"));
  }
  expect(await reconcile()).toBe("one");
  await project.kubectl("delete secret web");
  expect(await reconcile()).toBe("{}");
});

test("one finding names all fields on which two tools disagree", async () => {
  const print = (timeout: string, url: string, metadata = "") =>
    `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: web\n${metadata}data:\n  timeout: ${timeout}\n  url: ${url}\n`;
  const template = "chart/templates/web.yaml";
  const project = createProject({ [template]: `${print("3m", "mine")}  mode: slow\n` });
  await project.helm("install web chart --create-namespace -f prod.yaml");
  // Argo CD's write must be in a later second than Helm's. The server drops a patch that changes only an entry's time.
  const installTime = "2020-01-01T00:00:00Z";
  const backdating = JSON.stringify([
    { op: "replace", path: "/metadata/managedFields/0/time", value: installTime },
    { op: "add", path: "/metadata/annotations/backdated", value: "yes" },
  ]);
  const timeOfHelm = '{.metadata.managedFields[?(@.manager=="helm")].time}';
  expect(await project.kubectl(`patch cm web --type=json -p ${backdating} -o jsonpath=${timeOfHelm}`)).toBe(
    installTime,
  );
  const tracking = `  annotations: {argocd.argoproj.io/tracking-id: "settings:/ConfigMap:${project.namespace}/web"}\n`;
  project.write("theirs.txt", print("3m", "theirs", tracking));
  await project.kubectl("apply --field-manager=argocd-controller -f theirs.txt");
  project.write(template, `${print("2m", "mine")}  mode: fast\n`);
  const message = findFinding(await project.check(chartInputs), "shared-object")?.message;
  expect(message?.match(/data\.\w+/g)).toEqual(["data.timeout", "data.url"]);
});

test("an object whose Helm label an operator has taken can leave the release", async () => {
  const project = createProject({ "chart/templates/web.yaml": printDeployment("web") });
  await project.helm("install web chart --create-namespace -f prod.yaml");
  await project.kubectl("label deploy web --field-manager=manager --overwrite app.kubernetes.io/managed-by=tenants");
  expect(findFinding(await project.check(chartInputs), "apply-conflict")?.message).toContain("resource-policy: keep");
  expect((await project.plan(chartInputs)).fields).toMatchObject([
    { resolutions: [{ nextApply: "contestedIfRewritten" }] },
  ]);
  expect((await project.plan(chartInputs)).consequences).toEqual([]);
  await project.kubectl("annotate deploy web helm.sh/resource-policy=keep");
  project.write("chart/templates/web.yaml", printDeployment("other"));
  await project.helm("upgrade web chart -f prod.yaml");
  expect(await project.kubectl("get deploy -l app.kubernetes.io/managed-by=tenants -o name")).toContain("/web");
});

test("a CRD that prunes more gets its command only while it has no objects", async () => {
  const project = createProject({ "chart/templates/web.yaml": printDeployment("web") });
  const group = `${project.namespace}.example.com`;
  const writeCrd = (spec: string) =>
    project.write(
      "chart/crds/gate.yaml",
      `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: gates.${group}}
spec:
  group: ${group}
  scope: Namespaced
  names: {kind: Gate, plural: gates}
  versions:
    - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, properties: {spec: {type: object, ${spec}}}}}}
`,
    );
  const findSkippedCrds = async () => findFinding(await project.check(chartInputs), "skipped-crds");
  writeCrd("x-kubernetes-preserve-unknown-fields: true");
  await project.helm("install web chart --create-namespace -f prod.yaml");
  writeCrd("properties: {header: {type: string}}");
  expect(await findSkippedCrds()).toHaveProperty("command");
  project.write("gate.txt", `{apiVersion: ${group}/v1, kind: Gate, metadata: {name: one}, spec: {other: 1}}`);
  await project.kubectl("create -f gate.txt");
  expect(await findSkippedCrds()).not.toHaveProperty("command");
  await project.kubectl(`delete crd gates.${group}`);
});

test("replicas are not left to an HPA by a switch that starts another autoscaler", async () => {
  const condition = "{{- if not .Values.autoscaler.enabled }}\n  replicas: 2\n  {{- end }}";
  const project = createProject({
    "chart/values.yaml": "autoscaler:\n  enabled: false\n",
    "chart/templates/web.yaml": printDeployment("web").replace("replicas: 2", condition),
    "chart/templates/scaler.yaml": `{{- if .Values.autoscaler.enabled }}\n${printDeployment("scaler")}{{- end }}\n`,
  });
  await project.helm("package chart");
  await project.helm("install web web-1.0.0.tgz --create-namespace -f prod.yaml");
  await project.kubectl(
    'patch deploy web --subresource=scale --field-manager=kube-controller-manager --type=merge -p {"spec":{"replicas":3}}',
  );
  const { written } = await project.plan(`${packedInputs} --choose replicas=leave --write`);
  expect(written).toContain("web-prod-post-renderer/patches.yaml");
  expect(written).not.toContain("prod.yaml");
});

test("a removed hook of which its creator keeps the empty map has a way through", async () => {
  const withHook = (command: string) =>
    `${printDeployment("web")}          lifecycle: {preStop: {exec: {command: [${command}]}}}\n`;
  const project = createProject({ "web.yaml": withHook("one") });
  const inputs = "--server-side --force-conflicts --field-manager=ci -f web.yaml";
  await project.kubectl(`create namespace ${project.namespace}`);
  await project.kubectl("create --field-manager=web-operator -f web.yaml");
  project.write("web.yaml", withHook("two"));
  await project.kubectl(`apply ${inputs}`);
  project.write("web.yaml", printDeployment("web"));
  await expect(project.kubectl(`apply ${inputs}`)).rejects.toThrow("preStop");
  await project.resolve(`${inputs} --choose-all web-operator=keep-mine`);
  await project.kubectl(`apply ${inputs}`);
  expect(await project.kubectl("get deploy web -o jsonpath={.spec}")).not.toContain("preStop");
});

test("a placeholder that has overwritten an ExternalSecret's value is reported, although nothing changes", async () => {
  const head = "apiVersion: v1\nkind: Secret\nmetadata:\n  name: web\n";
  const project = createProject({ "web.yaml": `${head}data:\n  token: e30=\n` });
  const inputs = "--server-side --force-conflicts --field-manager=ci -f web.yaml";
  const owner = {
    apiVersion: "external-secrets.io/v1",
    kind: "ExternalSecret",
    name: "web",
    uid: "1",
    controller: true,
  };
  const patch = JSON.stringify({ metadata: { ownerReferences: [owner] }, data: { token: "cmVhbA==" } });
  const refresh = () =>
    project.kubectl(`patch secret web --field-manager=externalsecrets.external-secrets.io/web -p ${patch}`);
  await project.kubectl(`create namespace ${project.namespace}`);
  await project.kubectl(`apply ${inputs}`);
  await refresh();
  await project.kubectl(`apply ${inputs}`);
  expect((await project.check(inputs)).findings).toEqual(["web.yaml:2 warning controlled-object"]);
  project.write("web.yaml", head);
  await project.kubectl(`apply ${inputs}`);
  await refresh();
  expect((await project.check(inputs)).findings).toEqual([]);
});

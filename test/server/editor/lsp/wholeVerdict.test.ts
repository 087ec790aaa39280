/** The editor says all of a verdict, and its fixes act where the user is. */
import path from "node:path";
import { beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { CodeLensRequest } from "vscode-languageserver";
import { openMachineSettingCommand } from "../../../../shared/messages.ts";
import { editRepository } from "../../../support/changes.ts";
import { pathWithHelm } from "../../../support/helm.ts";
import { repositoryWith } from "../../../support/repository.ts";
import { requestReview } from "../../../support/review.ts";
import { liveObject, manifest } from "../../../support/shop.ts";
import { startWatchedCluster } from "../../../support/watchedCluster.ts";
import { startWire } from "../../../support/wire.ts";

const values = "app/values.yaml";
const printRelease = (namespace: string): string =>
  `- {path: app/**, release: app, namespace: ${namespace}, values: [${values}]}\n`;
const chart = {
  ".field-ownership.yaml": `paths:\n${printRelease("shop")}`,
  "app/Chart.yaml": "apiVersion: v2\nname: app\nversion: 1.0.0\n",
  [values]: '{\n"dns": "Default",\n"replicas": 3\n}\n',
  "app/templates/web.yaml": manifest
    .replace("  namespace: shop\n", "")
    .replace("replicas: 3", "replicas: {{ .Values.replicas }}"),
};
const releaseMetadata = {
  labels: { "app.kubernetes.io/managed-by": "Helm" },
  annotations: { "meta.helm.sh/release-name": "app", "meta.helm.sh/release-namespace": "shop" },
};
const scaled = JSON.parse(JSON.stringify(liveObject()).replace('"team-cd"', '"helm"'));
Object.assign(scaled.metadata, releaseMetadata);
const savedObjects = { settings: { live: { files: ["live/*.json"] }, cluster: { connect: "off" } } };

beforeEach(() => void vi.stubEnv("PATH", [pathWithHelm(), process.env.PATH].join(path.delimiter)));

test.each([[["shop"]], [["prod", "shop"]]])("a loss of data in %j does not hide a conflict", async (namespaces) => {
  const claim = {
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: { name: "data" },
    spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
  };
  const entry = { manager: "helm", operation: "Apply", apiVersion: "v1", fieldsType: "FieldsV1" };
  const managedFields = [{ ...entry, fieldsV1: { "f:spec": {} } }];
  const liveClaims = namespaces.map((namespace) => {
    const annotations = { ...releaseMetadata.annotations, "meta.helm.sh/release-namespace": namespace };
    const metadata = { ...releaseMetadata, annotations, name: "data", namespace, managedFields };
    return [`live/claim-${namespace}.json`, JSON.stringify({ ...claim, metadata })];
  });
  const files = {
    ...chart,
    "app/templates/claim.yaml": JSON.stringify(claim),
    "live/web.json": JSON.stringify(scaled),
    ...Object.fromEntries(liveClaims),
    ".field-ownership.yaml": `paths:\n${namespaces.map(printRelease).join("")}`,
  };
  const workspace = await editRepository(repositoryWith(files), savedObjects);
  await workspace.open(values);
  await workspace.remove("app/templates/claim.yaml");
  expect(await workspace.viewWith("Data loss")).toContain("Blocked by 1 existing problem");
  const status = await workspace.editor.until(
    () => workspace.getStatus(values),
    (shown) => shown?.icon === "dataLoss",
  );
  expect(status?.text).toMatch(/1 apply conflict.* · data loss/);
});

test("releases of one name show their namespaces", async () => {
  const config = `paths:\n${printRelease("shop")}${printRelease("staging")}`;
  const files = { ...chart, ".field-ownership.yaml": config, "live/web.json": JSON.stringify(scaled) };
  const workspace = await editRepository(repositoryWith(files), savedObjects);
  await workspace.open(values);
  const [message] = await workspace.editor.until(
    () => workspace.getSquiggles(values),
    (found) => found.length > 0,
  );
  expect(message).toContain("(app in shop)");
  expect((await workspace.getStatus(values))?.text).toMatch(/^app in shop: 1 apply conflict/);
  await workspace.type(values, "3", "4");
  expect(await workspace.viewWith("replicas")).toContain("app in shop");
});

test("a missing Helm leads to Helm's own setting", async () => {
  const settings = { ...savedObjects.settings, tools: { helm: "/missing/helm" } };
  const { editor, open, uriOf } = await editRepository(repositoryWith(chart), { settings });
  await open(values);
  const lenses = await editor.until(
    () => editor.connection.sendRequest(CodeLensRequest.type, { textDocument: { uri: uriOf(values) } }),
    (found) => found?.length === 2,
  );
  expect(lenses?.[1]?.command).toMatchObject({ command: openMachineSettingCommand, arguments: ["tools.helm"] });
});

test("a fix in an untitled tab edits that tab", async () => {
  const cluster = startWatchedCluster();
  cluster.apply(manifest);
  cluster.write("web", "kubectl-edit", (object) => void Object.assign(object.spec, { replicas: 7 }));
  const editor = await startWire(cluster.wireOptions);
  onTestFinished(editor.stop);
  const uri = "untitled:Untitled-1";
  await editor.open(uri, manifest);
  const diagnostics = await editor.until(
    () => editor.diagnostics(uri),
    (found) => found.length > 0,
  );
  const fixes = await editor.fixes(uri, diagnostics[0]?.range ?? expect.unreachable(), diagnostics);
  expect(fixes.map((fix) => editor.edited(uri, fix))).toContain(manifest.replace("replicas: 3", "replicas: 7"));
});

test("an export without owners names the assigned values that stay", async () => {
  const editor = await startWire({ connected: [], settings: { cluster: { connect: "off" } } });
  onTestFinished(editor.stop);
  const uri = "untitled:Untitled-1";
  const metadata = "{name: web, uid: u, resourceVersion: '1', creationTimestamp: '2026-01-01T00:00:00Z'}";
  const spec = "  clusterIP: 10.0.0.7\n  ports:\n  - port: 80\n    nodePort: 30080\n  type: NodePort\n";
  await editor.open(uri, `apiVersion: v1\nkind: Service\nmetadata: ${metadata}\nspec:\n${spec}`);
  expect((await requestReview(editor, { uri })).keptValuesWarning).toMatch(
    /Service web keeps clusterIP and .*nodePort/,
  );
  const [diagnostic] = await editor.diagnostics(uri);
  const fixes = await editor.fixes(uri, diagnostic?.range ?? expect.unreachable(), []);
  expect(fixes.map(({ title }) => title).join()).toContain("clusterIP");
});

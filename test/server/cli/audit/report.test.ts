/** What `audit` reports of the objects that it could list. */
import { readFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { parsePathRules } from "../../../../shared/manifest/pathRules.ts";
import {
  type AuditedServer,
  createEntry,
  createItem,
  createPage,
  listPaths,
  startAuditedServer,
} from "../../../support/auditedServer.ts";

const apply = { operation: "Apply" };
const imageFields = {
  "f:spec": { "f:template": { "f:spec": { "f:containers": { 'k:{"name":"app"}': { "f:image": {} } } } } },
};
const annotate = (key: string): object => ({
  fieldsV1: { "f:metadata": { "f:annotations": { ".": {}, [`f:${key}`]: {} } } },
});

async function serveConfigMaps(...items: readonly object[]): Promise<AuditedServer> {
  const server = await startAuditedServer();
  server.answer(listPaths.configMaps, createPage(items));
  return server;
}

async function readJson(server: AuditedServer, line = ""): Promise<Record<string, unknown>> {
  return JSON.parse((await server.audit(`${line} -o json`)).stdout);
}

test("the guide's example is what the command prints", async () => {
  const server = await serveConfigMaps(createItem("flags", [createEntry("team-portal", 220)]));
  const image = { apiVersion: "apps/v1", fieldsV1: imageFields };
  const helm = createEntry("helm", 220, {
    ...apply,
    apiVersion: "apps/v1",
    fieldsV1: { "f:spec": { "f:replicas": {} } },
  });
  const web = createItem("web", [helm, createEntry("kubectl-set", 2, image)]);
  server.answer(
    listPaths.deployments,
    createPage([web, createItem("api", [helm, createEntry("argocd-controller", 3, { ...apply, ...image })])]),
  );
  server.answer(listPaths.queues, createPage([createItem("orders", [{ ...helm, apiVersion: "example.org/v1beta1" }])]));
  const guide = readFileSync(path.join(import.meta.dirname, "../../../../docs/audit.md"), "utf8");
  const example = /^\$ kubectl ownership audit -n shop\n(.*?)^```/ms.exec(guide)?.[1];
  expect(await server.audit("-n shop")).toEqual({ code: 0, stdout: example, stderr: "" });
});

test("a clean namespace has no findings, and only metadata of its writable kinds is asked for", async () => {
  const server = await serveConfigMaps(createItem("flags", [createEntry("helm", 1, apply)]));
  const { code, stdout } = await server.audit("--fail-on any,unknown-manager");
  expect(code).toBe(0);
  expect(stdout).toMatch(/^1 object in namespace shop of context test: no findings\n/);
  expect(server.requests.toSorted()).toEqual(["/api", "/apis", ...Object.values(listPaths)].toSorted());
  expect(server.lastHeaders().accept).toBe("application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1");
});

test.each([
  ["deploy,Deployment secrets", [listPaths.deployments, listPaths.secrets]],
  ["events nodes -n web", ["/api/v1/namespaces/web/events?limit=500", "/api/v1/nodes?limit=500"]],
  ["queues.example.org -A -l a=b,c!=d", ["/apis/example.org/v1/queues?limit=500&labelSelector=a%3Db%2Cc%21%3Dd"]],
])("audit %s lists only that", async (line, paths) => {
  const server = await startAuditedServer();
  await server.audit(line);
  expect(server.requests.filter((request) => request.includes("limit=")).toSorted()).toEqual(paths.toSorted());
});

test("-A adds the cluster-scoped kinds", async () => {
  const server = await startAuditedServer();
  await server.audit("all -A");
  expect(server.requests).toEqual(expect.arrayContaining(["/api/v1/nodes?limit=500", "/api/v1/secrets?limit=500"]));
});

test("a manager has one row, which counts an object once and has its latest write", async () => {
  const server = await serveConfigMaps(
    createItem("a", [createEntry("kubectl", 5, apply), createEntry("kubectl", undefined, { subresource: "scale" })]),
    createItem("b", [createEntry("kubectl", 2, apply)]),
    createItem("c", []),
  );
  expect(await readJson(server)).toMatchObject({
    summary: { objects: 3, withoutManagers: 1 },
    managers: [
      {
        manager: "kubectl",
        role: "deployer",
        objectsByRole: { deployer: 2, hand: 1 },
        objects: 2,
        lastWrite: "2026-11-30T10:00:00Z",
      },
    ],
  });
});

test.each(["1d", "23h60m", "2026-11-29", "2026-11-29T12:00:00Z"])(
  "--since %s keeps newer and undated edits, newest first",
  async (since) => {
    const hoursByName = { old: 50, undated: undefined, earlier: 20, latest: 1 };
    const items = Object.entries(hoursByName).map(([name, hours]) =>
      createItem(name, [createEntry("kubectl-edit", hours)]),
    );
    expect(await readJson(await serveConfigMaps(...items), `--since ${since}`)).toMatchObject({
      summary: { olderEdits: 1 },
      editedByHand: ["latest", "earlier", "undated"].map((name) => ({ object: { name }, fields: [".data.mode"] })),
    });
  },
);

test("a restart is no edit, but switching a deployer off is", async () => {
  const server = await serveConfigMaps(
    createItem("restarted", [createEntry("kubectl-rollout", 1, annotate("kubectl.kubernetes.io/restartedAt"))]),
    createItem("paused", [createEntry("kubectl-annotate", 1, annotate("kustomize.toolkit.fluxcd.io/reconcile"))]),
  );
  expect(await readJson(server)).toMatchObject({ editedByHand: [{ object: { name: "paused" } }] });
});

test.each([
  ["Helm and Argo CD", 1, [createEntry("helm", 2), createEntry("argocd-controller", 1, apply)]],
  ["Flux's two controllers", 1, [createEntry("helm-controller", 2), createEntry("kustomize-controller", 1, apply)]],
  ["Helm 3 and Helm 4", 0, [createEntry("helm", 2), createEntry("helm", 1, apply)]],
  [
    "Argo CD under both names",
    0,
    [createEntry("argocd-application-controller", 2), createEntry("argocd-controller", 1, apply)],
  ],
  [
    "a deployer and a status",
    0,
    [createEntry("helm", 2), createEntry("kustomize-controller", 1, { subresource: "status" })],
  ],
  [
    "what a migration to server-side apply leaves",
    0,
    [
      createEntry("kubectl", 1, apply),
      createEntry("kubectl-last-applied", 1, {
        ...apply,
        ...annotate("kubectl.kubernetes.io/last-applied-configuration"),
      }),
    ],
  ],
])("%s: %i deployed by two tools", async (_name, count, entries) => {
  expect((await readJson(await serveConfigMaps(createItem("a", entries)))).twoDeployers).toHaveLength(count);
});

test.each([
  ["example.org/v1beta1", 1],
  ["former.example.org/v1", 1],
  ["example.org/v1", 0],
  ["example.org/v2", 0],
  ["apps/v1", 0],
])("an entry of a Queue at %s, while example.org/v2 does not answer: %i gone", async (apiVersion, count) => {
  const server = await startAuditedServer("example.org/v2");
  server.answer(listPaths.queues, createPage([createItem("orders", [createEntry("helm", 1, { apiVersion })])]));
  expect((await readJson(server)).goneVersions).toHaveLength(count);
});

test.each([
  ["", 0],
  ["--fail-on never", 0],
  ["--fail-on two-deployers,gone-version", 0],
  ["--fail-on edited-by-hand", 1],
  ["--fail-on any", 1],
  ["--fail-on any --since 1h", 0],
  ["--fail-on unknown-manager --since 1h", 1],
])("with an edit by hand and an unknown manager, audit %s exits with %i", async (line, code) => {
  const server = await serveConfigMaps(
    createItem("a", [createEntry("kubectl-edit", 2), createEntry("team-portal", 2)]),
  );
  expect((await server.audit(line)).code).toBe(code);
});

test("long lists are shortened, and say so", async () => {
  const entries = [
    createEntry("helm", 3),
    createEntry("argocd-controller", 2, apply),
    createEntry("kubectl-edit", 1, { fieldsV1: { "f:data": { "f:size": {} } } }),
  ];
  const server = await serveConfigMaps(...["a", "b", "c"].map((name) => createItem(name, entries)));
  const { stdout } = await server.audit("--limit 1");
  expect(stdout).toContain("  and 2 more: --limit 0 shows all\n");
  expect(stdout).toContain("shop/a: argocd-controller (2 hours ago) and helm (3 hours ago); likewise 2 more objects\n");
  expect((await server.audit("--limit 0")).stdout.match(/kubectl ownership blame/g)).toHaveLength(6);
});

test("commands repeat the context and the user", async () => {
  const server = await serveConfigMaps(createItem("a", [createEntry("kubectl-edit", 1)]));
  expect((await server.audit("--context test --as ada")).stdout).toContain(
    "blame configmap/a --namespace=shop --context=test --as=ada\n",
  );
});

test("the roles block sets only unknown and configured managers, and the audit then uses it", async () => {
  const managers = ["helm", "team-portal", 'odd"\n: #name', "team-*"];
  const server = await serveConfigMaps(
    ...managers.map((manager, index) => createItem(`c${index}`, [createEntry(manager, 1)])),
  );
  const { stdout } = await server.audit("-o roles");
  expect(stdout).toContain('    # "helm": deployer  # 1 object: ConfigMap\n');
  expect(parsePathRules(stdout).problems).toEqual([]);
  expect(parsePathRules(stdout).rules[0]?.roles).toEqual({ "team-portal": "unknown", 'odd"\n: #name': "unknown" });
  const projectConfig = stdout.replace('"team-portal": unknown', '"team-portal": hand');
  expect((await server.audit("", { projectConfig })).stdout).toContain("data.mode, by team-portal (1 hour ago)");
  expect((await server.audit("-o roles", { projectConfig })).stdout).toContain('\n    "team-portal": hand ');
});

test("a roles block without unknown managers is valid, also with a line uncommented", async () => {
  const server = await serveConfigMaps(createItem("a", [createEntry("helm", 1)]));
  const { stdout } = await server.audit("-o roles");
  expect(parsePathRules(stdout)).toMatchObject({ rules: [{ path: "**" }], problems: [] });
  expect(parsePathRules(stdout.replace('# "helm"', '"helm"'))).toMatchObject({
    rules: [{ roles: { helm: "deployer" } }],
    problems: [],
  });
});

test.each(["text", "json", "roles"])("-o %s prints no value and no control character", async (format) => {
  const server = await startAuditedServer();
  const hostile = "x\u001b[2J\u202e\n::error::";
  const fieldsV1 = { [`f:${hostile}`]: {}, "f:metadata": { "f:finalizers": { 'v:"planted"': {} } } };
  const metadata = {
    annotations: { "kubectl.kubernetes.io/last-applied-configuration": "planted" },
    labels: { a: "planted" },
  };
  const entries = [
    createEntry("kubectl-edit", 1, { fieldsV1 }),
    createEntry(hostile, 1, { apiVersion: hostile, time: hostile }),
  ];
  server.answer(
    listPaths.secrets,
    createPage([createItem(hostile, entries, metadata), createItem("$(reboot)", entries, metadata)]),
  );
  const { stdout, stderr } = await server.audit(`-o ${format}`);
  expect(stdout).toContain("kubectl-edit");
  expect(stdout + stderr).not.toMatch(/planted|^::error|[^\P{Cc}\n]|\u202e/mu);
  expect(new Set(stdout.match(/blame \S+/g))).toEqual(new Set(format === "roles" ? [] : ["blame 'secret/$(reboot)'"]));
});

test("progress shows only on a terminal, and is erased", async () => {
  const server = await serveConfigMaps(createItem("a", []), createItem("b", []));
  expect((await server.audit()).stderr).toBe("");
  const { stderr } = await server.audit("", { stderrTerminal: true });
  expect(stderr.split("\r\u001b[K").slice(-2)).toEqual(["Listed 4 of 4 kinds, 2 objects", ""]);
});

test.each([
  ["deploy/web", 'try "kubectl ownership blame deploy/web"'],
  ["deplyments", "did you mean deployments?"],
  ["--since 7", "use a duration such as 24h or 7d"],
  ["--since 2027-01-01", "in the future"],
  ["--fail-on error", "edited-by-hand, two-deployers"],
  ["--limit many", "use a number"],
])("audit %s is a usage error", async (line, message) => {
  expect(await (await startAuditedServer()).audit(line)).toEqual({
    code: 2,
    stdout: "",
    stderr: expect.stringContaining(message),
  });
});

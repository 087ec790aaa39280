/** Warnings and advice that depend on more than the open file reach the editor. */

import { readFileSync } from "node:fs";
import { expect, onTestFinished, test } from "vitest";
import { toYaml } from "../../../support/environments.ts";
import { listMenu } from "../../../support/menu.ts";
import { repositoryIn } from "../../../support/repository.ts";
import { startSession } from "../../../support/session.ts";

test("Argo CD may fail to migrate an oversized object", async () => {
  const read = (name: string): string => readFileSync(`test/data/applyPolicy/argo-migration-manager/${name}`, "utf8");
  const manifest = read("app/cm.yaml").replace('c: "3"', `c: ${"x".repeat(262_144)}`);
  const { session, open } = startSession({
    ".git/HEAD": "",
    "argo/app.yaml": read("argo/app.yaml"),
    "app/cm.yaml": manifest,
    "live/all.yaml": read("live.yaml"),
  });
  onTestFinished(() => session.dispose());
  open("app/cm.yaml", manifest);
  await session.getDiagnostics("app/cm.yaml");
  await session.waitForLiveReads("app/cm.yaml");
  expect((await session.getDiagnostics("app/cm.yaml")).filter(({ code }) => code === "deployer-option")).toMatchObject([
    { severity: "warning", message: expect.stringMatching(/may fail.*too large.*ClientSideApplyMigration=false/) },
  ]);
});

const createDeployment = (replicas: number, metadata: object = {}) => ({
  apiVersion: "apps/v1",
  kind: "Deployment",
  metadata: { name: "web", namespace: "shop", ...metadata },
  spec: {
    replicas,
    selector: { matchLabels: { app: "web" } },
    template: { metadata: { labels: { app: "web" } }, spec: { containers: [{ name: "web", image: "web:1" }] } },
  },
});
const createEntry = (manager: string, operation: string, field: string) => ({
  manager,
  operation,
  apiVersion: "apps/v1",
  fieldsType: "FieldsV1",
  fieldsV1: { "f:spec": { [`f:${field}`]: {} } },
});
const managedFields = [createEntry("kubectl", "Apply", "selector"), createEntry("db-operator", "Update", "replicas")];

test.each([
  ["a plain manifest, by its commit,", {}, {}],
  [
    "a base of two overlays, by the last apply,",
    {
      "base/kustomization.yaml": "resources: [web.yaml]\n",
      "prod/kustomization.yaml": "resources: [../base]\n",
      "test/kustomization.yaml": "namespace: test\nresources: [../base]\n",
    },
    { annotations: { "kubectl.kubernetes.io/last-applied-configuration": JSON.stringify(createDeployment(1)) } },
  ],
])("leaving an edited field of %s to a controller says that it drops the edit", async (_, overlays, liveMetadata) => {
  const name = "base/web.yaml";
  const committed = toYaml(createDeployment(1));
  const { session, open, ...folder } = startSession({
    ...overlays,
    ".field-ownership.yaml": "paths: [{path: '**', manager: kubectl}]\n",
    [name]: committed,
    "live/web.yaml": toYaml(createDeployment(2, { managedFields, ...liveMetadata })),
  });
  onTestFinished(() => session.dispose());
  repositoryIn(folder);
  open(name, committed);
  session.change(name, toYaml(createDeployment(3)), 2);
  await session.getDiagnostics(name);
  await session.waitForLiveReads(name);
  const conflict =
    (await session.getDiagnostics(name)).find(({ code }) => code === "apply-conflict") ?? expect.unreachable();
  expect(conflict.message).toMatch(/remove the line \(drops your edit\)\. To keep your change, /);
  const removals = (await listMenu(session, name, conflict.range)).filter(({ id }) => id === "leave");
  expect(removals.map(({ title, preferred }) => ({ title, preferred }))).toEqual([
    { title: "Remove replicas and your edit: the live value stays, and a new cluster starts with 1", preferred: false },
  ]);
});

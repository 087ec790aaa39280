/** The first server-side apply of an object without managedFields deletes the same fields under each tool. */
import { expect, test } from "vitest";
import type { JsonReport } from "../../../server/cli/reports/jsonReport.ts";
import { fromPlainJson } from "../../../shared/fieldpath/value.ts";
import { createApplication, type Json, print } from "../../support/argoCommit.ts";
import { cli } from "../../support/cli.ts";
import { liveCluster } from "../../support/cluster.ts";
import { fluxKustomization } from "../../support/environments.ts";
import { folderWith } from "../../support/folder.ts";

const lastApplied = "kubectl.kubernetes.io/last-applied-configuration";
const trackingId = { "argocd.argoproj.io/tracking-id": "shop:/Service:shop/web" };
const spec = { ports: [{ port: 80, protocol: "TCP", targetPort: 80 }] };
const service = { apiVersion: "v1", kind: "Service", metadata: { name: "web", namespace: "shop" }, spec };
const edited = { ...service, metadata: { ...service.metadata, labels: { tier: "one" } } };

function toLive(annotations: Json | undefined, managedFields?: Json[]): Json {
  const recorded = { ...service, metadata: { ...service.metadata, annotations } };
  return {
    ...service,
    metadata: {
      ...service.metadata,
      uid: "1",
      annotations: annotations && { ...annotations, [lastApplied]: JSON.stringify(recorded) },
      managedFields,
    },
    spec: { ...spec, clusterIP: "10.0.0.1", type: "ClusterIP", externalIPs: ["192.0.2.1"] },
  };
}

const firstEntry = {
  ...{ manager: "before-first-apply", operation: "Update", apiVersion: "v1", fieldsType: "FieldsV1" },
  fieldsV1: {
    "f:metadata": { "f:annotations": { "f:argocd.argoproj.io/tracking-id": {}, [`f:${lastApplied}`]: {} } },
    "f:spec": { "f:externalIPs": {} },
  },
};
const syncPolicy = { automated: {}, syncOptions: ["ServerSideApply=true"] };
const argo = { "deployer.yaml": print(createApplication({ syncPolicy })) };
const flux = { "deployer.yaml": JSON.stringify(fluxKustomization("shop", "./app")) };

async function run(line: string, files: Record<string, string>, live: Json, manifest: Json = edited): Promise<string> {
  const { cluster: client } = liveCluster(
    ({ kind }) => (kind === "Service" ? fromPlainJson(JSON.parse(JSON.stringify(live))) : undefined),
    () => undefined,
    Date.parse("2026-11-30T12:00:00Z"),
  );
  const { root: cwd } = folderWith({ ".git/HEAD": "", "app/web.yaml": JSON.stringify(manifest), ...files });
  return (await cli(line, { cwd, client })).stdout;
}

async function listDeletedFields(flags: string, ...world: [Record<string, string>, Json, Json?]) {
  const { units, findings }: JsonReport = JSON.parse(await run(`check -f app -o json${flags}`, ...world));
  const rows = units.flatMap(({ objects }) => objects.flatMap(({ rows = [] }) => rows));
  return {
    rows: rows.filter(({ after, effect }) => after === undefined && effect !== "stays").map(({ path }) => path),
    warnings: findings.filter(({ severity }) => severity === "warning").map(({ path }) => path),
  };
}

const deleted = { rows: [".spec.externalIPs"], warnings: [".spec.externalIPs"] };
const nothing = { rows: [], warnings: [] };

test.each([
  ["kubectl", " --server-side", {}, toLive({}), deleted],
  ["Argo CD", "", argo, toLive(trackingId), deleted],
  ["Argo CD, after another tool's first apply", "", argo, toLive(trackingId, [firstEntry]), deleted],
  ["Flux", "", flux, toLive({}), deleted],
  ["Flux, without the annotation", "", flux, toLive(undefined), deleted],
  ["kubectl, without the annotation", " --server-side", {}, toLive(undefined), nothing],
])("%s", async (_, flags, files, live, expected) => {
  expect(await listDeletedFields(flags, files, live)).toEqual(expected);
});

test.each([
  ["Argo CD", argo, toLive(trackingId)],
  ["Flux", flux, toLive({})],
])("migrate says the same for %s", async (_, files, live) => {
  const { objects } = JSON.parse(await run("migrate -f app -o json", files, live));
  expect(objects).toMatchObject([{ removed: deleted.rows }]);
});

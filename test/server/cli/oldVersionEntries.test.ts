/**
 * A managedFields entry at an old version of a custom resource. test/cluster/lostVersions.test.ts compares this with a
 * real server.
 */
import { expect, test } from "vitest";
import type { JsonReport } from "../../../server/cli/reports/jsonReport.ts";
import { cli } from "../../support/cli.ts";
import { folderWith } from "../../support/folder.ts";

const version = (name: string, fields: readonly string[]) => ({
  name,
  served: name === "v1",
  schema: {
    openAPIV3Schema: {
      type: "object",
      properties: {
        spec: { type: "object", properties: Object.fromEntries(fields.map((field) => [field, { type: "string" }])) },
      },
    },
  },
});
const definition = (strategy: string) => ({
  apiVersion: "apiextensions.k8s.io/v1",
  kind: "CustomResourceDefinition",
  metadata: { name: "queues.jobs.example.org" },
  spec: {
    group: "jobs.example.org",
    scope: "Namespaced",
    names: { kind: "Queue", plural: "queues" },
    conversion: { strategy },
    versions: [version("v1beta1", ["size"]), version("v1", ["size", "zone"])],
  },
});
const identity = { apiVersion: "jobs.example.org/v1", kind: "Queue" };
const oldEntry = {
  manager: "queue-operator",
  operation: "Update",
  apiVersion: "jobs.example.org/v1beta1",
  fieldsType: "FieldsV1",
  fieldsV1: { "f:spec": { "f:size": {} } },
};
const liveQueue = {
  ...identity,
  metadata: { name: "mail", uid: "1", resourceVersion: "7", managedFields: [oldEntry] },
  spec: { size: "small" },
};

async function listErrors(strategy: string, flags: string, isCrdRead = true): Promise<JsonReport["findings"]> {
  const { root: cwd } = folderWith({
    "queue.json": JSON.stringify({ ...identity, metadata: { name: "mail" }, spec: { zone: "east" } }),
    "live/queue.json": JSON.stringify(liveQueue),
    [isCrdRead ? "live/crd.json" : "crd.json"]: JSON.stringify(definition(strategy)),
  });
  const crdFile = isCrdRead ? "live/crd.json" : "crd.json";
  const { findings }: JsonReport = JSON.parse(
    (await cli(`check -f queue.json --live live --crds ${crdFile} -o json ${flags}`, { cwd })).stdout,
  );
  return findings.filter(({ severity }) => severity === "error");
}

const serverSide = "--server-side --field-manager ci";

test("the patch tests the whole entry, and not the resourceVersion", async () => {
  const [finding] = await listErrors("None", serverSide);
  expect(finding).toMatchObject({
    code: "unreadable-owners",
    path: ".spec.zone",
    command: expect.stringContaining(JSON.stringify(oldEntry.manager)),
  });
  expect(finding?.command).not.toContain("resourceVersion");
});

test("a conversion webhook, an unread CRD and a client-side apply give no error", async () => {
  expect(await listErrors("Webhook", serverSide)).toEqual([]);
  expect(await listErrors("None", serverSide, false)).toEqual([]);
  expect(await listErrors("None", "--apply-with client-side")).toEqual([]);
});

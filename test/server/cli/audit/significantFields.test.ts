/** `audit` is quiet about edits that were kept, about injected certificates, and about what the server set. */
import { expect, test } from "vitest";
import {
  auditTime,
  createEntry,
  createItem,
  createPage,
  listPaths,
  startAuditedServer,
} from "../../../support/auditedServer.ts";

const lastAppliedKey = "kubectl.kubernetes.io/last-applied-configuration";

interface Findings {
  readonly editedByHand: readonly { readonly fields: readonly string[] }[];
  readonly twoDeployers: readonly object[];
}

async function audit(listPath: string, entries: readonly object[], lastApplied?: object): Promise<Findings> {
  const server = await startAuditedServer();
  const metadata = lastApplied && { annotations: { [lastAppliedKey]: JSON.stringify(lastApplied) } };
  server.answer(listPath, createPage([createItem("web", entries, metadata)]));
  const { stdout } = await server.audit("-o json");
  expect(stdout).not.toContain("planted");
  return JSON.parse(stdout);
}

async function listEditedFields(...input: Parameters<typeof audit>): Promise<readonly string[]> {
  return (await audit(...input)).editedByHand.flatMap(({ fields }) => fields);
}

function own(...keys: readonly string[]): object {
  return Object.fromEntries(keys.map((key) => [key === "." ? key : `f:${key}`, {}]));
}

const ownData = (...keys: readonly string[]): object => ({ fieldsV1: { "f:data": own(...keys) } });
const ownPodFields = (fields: object): object => ({
  apiVersion: "apps/v1",
  fieldsV1: { "f:spec": { "f:template": { "f:spec": fields } } },
});
const ownContainer = (...keys: readonly string[]): object =>
  ownPodFields({ "f:containers": { 'k:{"name":"app"}': own(...keys) } });
const apply = { operation: "Apply" };

test.each([
  ["a server-side apply shares one of its fields", createEntry("kubectl", 1, apply), [".data.size"]],
  ["a pipeline's apply does", createEntry("ci", 1, apply), [".data.size"]],
  ["only a controller does", createEntry("db-operator", 1, apply), [".data.mode", ".data.size"]],
])("an edit after which %s", async (_, entry, expected) => {
  const edit = createEntry("kubectl-edit", 2, ownData("mode", "size"));
  expect(await listEditedFields(listPaths.configMaps, [edit, entry])).toEqual(expected);
});

test.each([
  ["a later one sent the field", 1, { mode: "planted" }, []],
  ["a later one did not send it", 1, { size: "planted" }, [".data.mode"]],
  ["the edit came later", 3, { mode: "planted" }, [".data.mode"]],
  ["both have the same time", 2, { mode: "planted" }, [".data.mode"]],
])("an edit and a client-side apply: %s", async (_, hoursAgo, data, expected) => {
  const fieldsV1 = { "f:metadata": { "f:annotations": own(lastAppliedKey) } };
  const entries = [createEntry("kubectl-edit", 2), createEntry("kubectl-client-side-apply", hoursAgo, { fieldsV1 })];
  expect(await listEditedFields(listPaths.configMaps, entries, { data })).toEqual(expected);
  // The annotation of a Secret is never read.
  expect(await listEditedFields(listPaths.secrets, entries, { data })).toEqual([".data.mode"]);
});

test("a Secret's key is kept by a later apply of its stringData", async () => {
  const applied = createEntry("kubectl", 1, { ...apply, fieldsV1: { "f:stringData": own("mode") } });
  expect(await listEditedFields(listPaths.secrets, [createEntry("kubectl-edit", 2), applied])).toEqual([]);
});

test.each([
  [
    "a container that was added and kept",
    ownContainer(".", "name", "image", "imagePullPolicy", "resources", "terminationMessagePath"),
    ownContainer(".", "name", "image"),
    0,
  ],
  [
    "a default that a sibling brought",
    ownPodFields(own("serviceAccount", "serviceAccountName")),
    ownPodFields(own("serviceAccountName")),
    0,
  ],
  ["a field with a default that was chosen", ownContainer("image", "imagePullPolicy"), ownContainer("image"), 1],
  ["a container that was not kept", ownContainer(".", "name", "imagePullPolicy"), ownPodFields(own("hostname")), 2],
])("the defaults in an edit: %s", async (_, edited, applied, count) => {
  const entries = [createEntry("kubectl-patch", 2, edited), createEntry("kubectl", 1, { ...apply, ...applied })];
  expect(await listEditedFields(listPaths.deployments, entries)).toHaveLength(count);
});

test.each([
  ["kubectl-patch", [".data.mode"]],
  ["kubectl-edit", [".data.ca.crt", ".data.mode"]],
])("a certificate that %s wrote", async (manager, expected) => {
  const entry = createEntry(manager, 1, ownData("ca.crt", "mode"));
  expect(await listEditedFields(listPaths.configMaps, [entry])).toEqual(expected);
});

test.each([
  ["only a default", { fieldsV1: own("type") }, 0],
  ["only a map that others have filled", { fieldsV1: own("data", "type") }, 0],
  ["a key too", { fieldsV1: { ...own("type"), "f:data": own("size") } }, 1],
])("the creator of an object holds %s", async (_, fields, count) => {
  const entries = [createEntry("kubectl-create", 2, fields), createEntry("kubectl", 1, apply)];
  expect((await audit(listPaths.secrets, entries)).twoDeployers).toHaveLength(count);
});

test.each([
  ["configsync.gke.io", 1],
  ["kapp", 1],
  ["configsync.gke.io/reconciler-manager", 0],
])("a pipeline and %s: %i deployed by two tools", async (manager, count) => {
  const entries = [createEntry("kubectl", 2, apply), createEntry(manager, 1)];
  expect((await audit(listPaths.configMaps, entries)).twoDeployers).toHaveLength(count);
});

test.each([
  [2, []],
  [1, [".data.mode"]],
])("a kubectl plugin's write %i hours ago is an edit unless it created the object", async (hoursAgo, expected) => {
  const server = await startAuditedServer();
  const creationTimestamp = new Date(auditTime - 2 * 3_600_000).toISOString();
  const item = createItem("web", [createEntry("kubectl-kots", hoursAgo)], { creationTimestamp });
  server.answer(listPaths.configMaps, createPage([item]));
  const { editedByHand }: Findings = JSON.parse((await server.audit("-o json")).stdout);
  expect(editedByHand.flatMap(({ fields }) => fields)).toEqual(expected);
});

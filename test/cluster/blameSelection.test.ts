/** The objects that `blame` selects, beside those of `kubectl get`. */
import { afterAll, beforeAll, expect, test } from "vitest";
import { createCluster } from "../../server/io/cluster/cluster.ts";
import { folderWith } from "../support/folder.ts";
import { runInProcess } from "./commandsInProcess.ts";
import type { ProgramResult } from "./runProgram.ts";
import { sharedServer } from "./sharedServer.ts";

const cluster = sharedServer();
const namespace = "blame-selection";
const connection = createCluster();
let savedFile = "";

afterAll(() => connection.dispose());

const createObject = (kind: string, name: string, labels: object, content: object = {}): object => ({
  apiVersion: "v1",
  kind,
  metadata: { name, namespace, labels },
  ...content,
});

beforeAll(async () => {
  const items = [
    { apiVersion: "v1", kind: "Namespace", metadata: { name: namespace, labels: { suite: namespace } } },
    createObject("ConfigMap", "api", { app: "api", size: "2" }),
    createObject("ConfigMap", "plain", {}),
    createObject("ConfigMap", "web", { app: "web", "example.test/tier": "" }),
    createObject("Secret", "web", { app: "web" }, { stringData: { token: "planted" } }),
  ];
  expect(
    await cluster.kubectl(["apply", "-f", "-"], JSON.stringify({ apiVersion: "v1", kind: "List", items })),
  ).toMatchObject({ code: 0 });
  savedFile = folderWith().write(
    "live.json",
    (await cluster.kubectl(["get", "cm,secret", "-n", namespace, "-o", "json", "--show-managed-fields"])).stdout,
  );
});

function blame(args: readonly string[], context = "reader"): Promise<ProgramResult> {
  const line = ["blame", ...args, "-n", namespace, "--kubeconfig", cluster.kubeconfig, "--context", context];
  return runInProcess(connection, line, "");
}

async function listBlamed(args: readonly string[]): Promise<readonly string[]> {
  const { code, stdout, stderr } = await blame([...args, "-o", "json"]);
  expect([code, stderr]).toEqual([0, ""]);
  const objects: readonly { kind: string; name: string }[] = JSON.parse(stdout).objects;
  return objects.map(({ kind, name }) => `${kind.toLowerCase()}/${name}`);
}

async function listWithKubectl(args: readonly string[]): Promise<readonly string[]> {
  return (await cluster.kubectl(["get", ...args, "-n", namespace, "-o", "name"])).stdout.trim().split("\n");
}

test.each([
  "cm web api",
  "secret/web cm/api",
  "cm,secrets web",
  "configmaps",
  "cm -l size>1",
  `ns -l suite=${namespace}`,
])("blame %s selects the same objects as kubectl", async (line) =>
  expect(await listBlamed(line.split(" "))).toEqual(await listWithKubectl(line.split(" "))),
);

test.each([
  "app=web",
  "app == web",
  "app!=web",
  "app",
  "! app",
  "app in (web, api) ,!size",
  "app notin (web)",
  "example.test/tier=",
])("the selector %s selects as kubectl does, in the cluster and among saved objects", async (selector) => {
  const args = ["cm,secret", "-l", selector];
  const expected = await listWithKubectl(args);
  expect([await listBlamed(args), await listBlamed([...args, "--live", savedFile])]).toEqual([expected, expected]);
});

test("a selected Secret is masked", async () => {
  const { code, stdout } = await blame(["secrets", "-l", "app=web"]);
  expect([code, stdout.includes("token")]).toEqual([0, true]);
  expect(stdout).not.toMatch(/planted|cGxhbnRlZ/);
});

test.each([
  ["cm -l app=none", "reader", 1, `found no cm with app=none in context reader (namespace ${namespace})`],
  ["cm -l app=-", "reader", 2, "cannot list configmaps"],
  ["nothing -l app=web", "reader", 2, 'no kind is called "nothing"'],
  ["cm -l app=web", "getter", 3, `cannot list configmaps (namespace ${namespace}): no permission to list`],
  ["cm -l app=web", "signedOut", 3, "cannot read the kinds of context signedOut"],
])("blame %s as %s exits with %d", async (line, context, code, message) => {
  expect(await blame(line.split(" "), context)).toEqual({ code, stdout: "", stderr: expect.stringContaining(message) });
});

test("names need no permission to list", async () => {
  expect(await blame(["cm", "web", "api"], "getter")).toMatchObject({ code: 0, stderr: "" });
});

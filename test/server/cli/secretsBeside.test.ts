/** A command that prints a live object hides the value of a Secret that it was not asked for. */
import { describe, expect, test } from "vitest";
import { createSecretTracker } from "../../../server/cli/watch/secretTracker.ts";
import type { Cluster, ObjectList, ObjectReadResult } from "../../../server/io/cluster/ports.ts";
import { fromPlainJson } from "../../../shared/fieldpath/value.ts";
import { cli } from "../../support/cli.ts";
import { liveCluster } from "../../support/cluster.ts";
import { folderWith } from "../../support/folder.ts";

const password = "correcthorse";
const namespace = "shop-production-1";
const toMetadata = (name: string, fieldsV1: object) => ({
  name,
  namespace,
  uid: name,
  labels: { app: name, ...(name === "web" && { conn: password }) },
  managedFields: [{ manager: "ci", operation: "Apply", apiVersion: "v1", fieldsType: "FieldsV1", fieldsV1 }],
});
const secret = {
  apiVersion: "v1",
  kind: "Secret",
  metadata: toMetadata("db", { "f:data": { "f:word": {} } }),
  data: { word: btoa(password), namespace: btoa(namespace) },
};
const spec = {
  containers: [
    { name: "web", image: "web:1", env: [{ name: "CONN", value: password }], envFrom: [{ secretRef: { name: "db" } }] },
  ],
};
const ownedFields = { 'k:{"name":"web"}': { "f:name": {}, "f:env": { 'k:{"name":"CONN"}': { "f:value": {} } } } };
const pod = {
  apiVersion: "v1",
  kind: "Pod",
  metadata: toMetadata("web", { "f:spec": { "f:containers": ownedFields } }),
  spec,
};

const denied: ObjectList = { problem: "forbidden", isDenied: true };
const source = { from: "cluster", context: "test", namespace, namespaceAssumed: false } as const;

function createClient(list: ObjectList, secretRead?: ObjectReadResult): Cluster {
  const objectsByKind: Readonly<Record<string, object>> = { Pod: pod, Secret: secret };
  const { cluster } = liveCluster(
    ({ kind }) => objectsByKind[kind] && fromPlainJson(objectsByKind[kind]),
    () => undefined,
    0,
  );
  return {
    ...cluster,
    get: async (target, key, signal) => (key.kind === "Secret" && secretRead) || cluster.get(target, key, signal),
    async listObjects(_, { kind, shrink = (object) => object }) {
      if (kind !== "Secret") return { objects: [] };
      return "objects" in list ? { objects: list.objects.map(shrink) } : list;
    },
  };
}

const extract = "extract pod/web --field-manager ci";
const write = 'explain-write pod/web -p {"metadata":{"labels":{"conn":"new"}}}';
const { root } = folderWith({
  "pod.json": JSON.stringify({ ...pod, metadata: { name: "web", namespace } }),
  "anywhere.json": JSON.stringify({ ...pod, metadata: { name: "web" } }),
  "dump.json": JSON.stringify({ apiVersion: "v1", kind: "List", items: [pod, secret] }),
});

describe.each(["blame pod/web", "blame -f pod.json", extract, write, "save -f pod.json", "save -f anywhere.json"])(
  "%s",
  (line) => {
    const run = (client: Cluster, flags = "") => cli(`${line} -n ${namespace}${flags}`, { cwd: root, client });

    test.each([
      ["may list Secrets", { objects: [fromPlainJson(secret)] }],
      ["may only get them", denied],
    ])("hides it if the user %s", async (_, list) => {
      for (const flags of ["", " --show-hidden"]) {
        const { stdout, stderr } = await run(createClient(list), flags);
        expect(stdout).toMatch(/hidden(?:, |:)12/);
        expect(stdout + stderr).not.toContain(password);
      }
    });

    test("works as without Secrets if the user may read none", async () => {
      const refused = await run(createClient(denied, { state: "denied", source, message: "forbidden" }));
      const { code, stderr } = await run(createClient({ objects: [] }));
      expect(refused).toMatchObject({ code, stderr, stdout: expect.stringContaining(password) });
    });

    test.each([
      ["list", createClient({ problem: "it took too long", isUnanswered: true })],
      ["get", createClient(denied, { state: "slow", source, message: "it took too long" })],
    ])("prints nothing if the %s of Secrets fails", async (_, client) => {
      const { code, stdout, stderr } = await run(client);
      expect({ code, stdout }).toEqual({ code: 3, stdout: "" });
      expect(stderr).toMatch(new RegExp(`the Secrets of namespace ${namespace} could not be read, .*: \\w`));
      expect(stderr).not.toContain(password);
    });
  },
);

test.each([
  "blame pod/web --live dump.json",
  "blame -f pod.json --live dump.json",
  "blame -f dump.json -l app=web",
  `${extract} --live dump.json`,
  `${write} --live dump.json`,
])("%s hides the value of the dump's Secret", async (line) => {
  const { stdout } = await cli(`${line} -n ${namespace}`, { cwd: root });
  expect(stdout).toContain("(hidden, 12 bytes");
  expect(stdout).not.toContain(password);
});

test("the object's namespace stays readable although a Secret has it too", async () => {
  const client = createClient({ objects: [fromPlainJson(secret)] });
  expect((await cli(`${extract} -n ${namespace}`, { client })).stdout).toContain(`namespace: ${namespace}`);
});

test("a watch reads the Secrets again for a new text, and not for a new count or time", async () => {
  const first = { text: "first", isSuspected: false };
  const rotated = { text: "rotated", isSuspected: false };
  const tracker = createSecretTracker(fromPlainJson(pod), [first], async () => ({ secrets: [rotated] }));
  const status = { restarts: 12, startTime: "2026-11-30T12:00:00Z" };
  expect(await tracker.update(fromPlainJson({ ...pod, status }))).toEqual({ secrets: [first] });
  expect(await tracker.update(fromPlainJson({ ...pod, spec: { note: "batterystaple" } }))).toEqual({
    secrets: [first, rotated],
  });
});

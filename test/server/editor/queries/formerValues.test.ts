/** Former values in the hover and in `blame`, and the requests that they take. */
import { expect, test } from "vitest";
import { stringify } from "yaml";
import type { Cluster, ListableCustomResource, ObjectList } from "../../../../server/io/cluster/ports.ts";
import { fromPlainJson } from "../../../../shared/fieldpath/value.ts";
import { cli } from "../../../support/cli.ts";
import { createFakeCluster } from "../../../support/cluster.ts";
import { createReplicaSet, createWorkload } from "../../../support/revisions.ts";
import { startSession } from "../../../support/session.ts";

const toContainer = (tag: number, password: string, greeting: string): object => ({
  image: `app:${tag}`,
  env: [
    { name: "DB_PASSWORD", value: password },
    { name: "GREETING", value: greeting },
  ],
});
const container = toContainer(2, "current", "hello");
const replicaSets = [
  createReplicaSet("1", 1, toContainer(1, "planted", "[a](command:b)")),
  createReplicaSet("2", 21, container),
].map(fromPlainJson);

function printManifest(fields: object = container): string {
  const { apiVersion, kind, spec } = createWorkload("Deployment", fields);
  const manifest = { apiVersion, kind, metadata: { name: "web", namespace: "shop" }, spec };
  return `# field-manager: ci\n${stringify(manifest, { aliasDuplicateObjects: false })}`;
}

function createWorld(
  list: () => Promise<ObjectList> = async () => ({ objects: replicaSets }),
  liveContainer = container,
) {
  const state = { generation: 1, nowMs: Date.parse("2026-01-02T00:00:00Z") };
  const requests: ListableCustomResource[] = [];
  const { cluster: emptyCluster } = createFakeCluster();
  const cluster: Cluster = {
    ...emptyCluster,
    async get(target, key, signal) {
      const answer = await emptyCluster.get(target, key, signal);
      if (key.kind !== "Deployment" || answer.state !== "absent") return answer;
      const workload = createWorkload("Deployment", liveContainer, { name: key.name });
      const version = { generation: state.generation, resourceVersion: String(state.generation) };
      const object = fromPlainJson({ ...workload, metadata: { ...workload.metadata, ...version } });
      return { state: "live", object, source: answer.source, readAt: state.nowMs };
    },
    async listObjects(_target, resource) {
      if (resource.kind !== "ReplicaSet") return { objects: [] };
      requests.push(resource);
      return list();
    },
  };
  return { state, requests, cluster };
}

async function openManifest({ cluster, state }: ReturnType<typeof createWorld>, manifest = printManifest()) {
  const { session, open } = startSession({}, { cluster, now: () => state.nowMs });
  open("web.yaml", manifest);
  await session.waitForLiveReads("web.yaml");
  const hover = async (text: string): Promise<string | undefined> =>
    (await session.hoverAt("web.yaml", manifest.indexOf(text)))?.markdown;
  return { session, hover };
}

test("the field's own date replaces its manager's last write", async () => {
  const { hover } = await openManifest(createWorld());
  expect(await hover("image:")).toMatch(/^\*\*Also set by kubectl set\*\* · was 1 until 3 hours ago {2}\n/);
  expect(await hover("image:")).not.toContain("last write");
});

test("so it does below a conflict", async () => {
  const { hover } = await openManifest(createWorld(), printManifest(toContainer(3, "current", "hello")));
  expect(await hover("image:")).toContain("was 1 until 3 hours ago");
  expect(await hover("image:")).not.toContain("last write");
});

test("a former value stays text", async () => {
  const { hover } = await openManifest(createWorld());
  expect(await hover("value: hello")).toMatch(/was "?\\\[a\\\]/);
});

test("a former secret is hidden, and so is what was filled in for a placeholder", async () => {
  const world = createWorld();
  const { hover } = await openManifest(world, printManifest(toContainer(2, "current", `\${GREETING}`)));
  expect(await hover("value: current")).toContain("had another value until 3 hours ago");
  expect(await hover("value: $")).not.toContain("command");
  for (const output of ["text", "json"]) {
    const { stdout } = await cli(`blame deployment/web -o ${output}`, { client: world.cluster });
    expect(stdout).toContain("command:b");
    expect(stdout).not.toContain("planted");
  }
});

test("only a hover in the pod template lists the revisions, once for each version of the workload", async () => {
  const world = createWorld();
  const { session, hover } = await openManifest(world);
  await session.getPlans("web.yaml");
  await Promise.all([hover("kind:"), hover("matchLabels:"), hover("containers:")]);
  expect(world.requests).toEqual([]);
  await Promise.all([hover("image:"), hover("value: hello")]);
  world.state.nowMs += 3_600_000;
  await hover("image:");
  expect(world.requests).toMatchObject([{ labelSelector: "app=web", maxItems: 50 }]);
  world.state.generation++;
  session.save("web.yaml");
  await session.waitForLiveReads("web.yaml");
  await hover("image:");
  expect(world.requests).toHaveLength(2);
});

test.each<[string, ObjectList, number]>([
  ["a refusal is not repeated", { problem: "forbidden", isDenied: true }, 1],
  ["an outage is tried again later", { problem: "down" }, 2],
])("without revisions the hover has the last write: %s", async (_, failure, requestCount) => {
  const world = createWorld(async () => failure);
  const { hover } = await openManifest(world);
  for (const delayMs of [0, 1_000, 60_000]) {
    world.state.nowMs += delayMs;
    expect(await hover("image:")).toContain("last write 1 hour ago");
  }
  expect(world.requests).toHaveLength(requestCount);
});

test("a hover does not wait for a slow list, and the next one has its answer", async () => {
  let resolve = (_: ObjectList): void => undefined;
  const promise = new Promise<ObjectList>((resolveList) => {
    resolve = resolveList;
  });
  const { hover } = await openManifest(createWorld(() => promise));
  expect(await hover("image:")).toContain("last write");
  resolve({ objects: replicaSets });
  expect(await hover("image:")).toContain("was 1 until");
});

test("neither a check nor the blame of many workloads lists revisions", async () => {
  const { cluster, requests } = createWorld();
  const { stdout } = await cli("check -f - -o json", { client: cluster, stdin: printManifest() });
  expect(stdout).toContain('"web"');
  const names = Array.from({ length: 21 }, (_, index) => `web-${index}`);
  const { code, stderr } = await cli(`blame deployments ${names.join(" ")}`, { client: cluster });
  expect({ code, stderr }).toEqual({ code: 0, stderr: "note: to see former values, select at most 20 workloads\n" });
  expect(requests).toEqual([]);
});

test.each(["made-up-4711", "swordfish"])(
  "the former value %s of what now comes from a Secret is hidden",
  async (word) => {
    const hook = { name: "HOOK", valueFrom: { secretKeyRef: { name: "web", key: "hook" } } };
    const withUrl = (value: string): object => ({ env: [hook, { name: "ALERT_URL", value: `/hooks/${value}` }] });
    const moved = withUrl("$(HOOK)");
    const objects = [createReplicaSet("1", 1, withUrl(word)), createReplicaSet("2", 21, moved)].map(fromPlainJson);
    const world = createWorld(async () => ({ objects }), moved);
    const { hover } = await openManifest(world, printManifest(moved));
    const blame = async (flags: string) =>
      (await cli(`blame deployment/web ${flags}`, { client: world.cluster })).stdout;
    const texts = [await hover("value:"), await blame("--show-hidden")];
    for (const text of texts) expect(text).toContain("had another value");
    expect([...texts, await blame("-o json")].join()).not.toContain(word);
  },
);

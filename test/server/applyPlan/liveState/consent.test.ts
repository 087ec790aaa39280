/** No request is sent before the user connects, and consent for one context does not extend to others. */

import path from "node:path";
import { expect, test } from "vitest";
import type { TargetCluster } from "../../../../shared/messages.ts";
import { createFakeCluster, description } from "../../../support/cluster.ts";
import { listObjectReports } from "../../../support/objectReports.ts";
import { type SessionOverrides, startSession } from "../../../support/session.ts";
import { manifest } from "../../../support/shop.ts";

function start(connect: string, more: SessionOverrides = {}) {
  const played = createFakeCluster();
  const settings = { cluster: { connect, context: "prod" } };
  const { session, open } = startSession({}, { cluster: played.cluster, settings, connected: [], ...more });
  open("web.yaml", manifest);
  return { ...played, session, answer: async () => (await listObjectReports(session, "web.yaml"))[0]?.live };
}

async function identityOf({ session }: ReturnType<typeof start>): Promise<string> {
  const target = await session.getTarget("web.yaml");
  expect(target).toMatchObject({ context: "prod", server: "https://test.example:6443" });
  return (target as TargetCluster).identity;
}

test("before consent neither object nor schema is requested, and the status offers to connect", async () => {
  const started = start("ask");
  const { session, asked, answer, describeAs } = started;
  describeAs({ reach: { ...description.reach, runs: { program: "aws", args: [], env: [] } } });
  session.open({
    uri: "custom.yaml",
    path: undefined,
    text: "apiVersion: example.dev/v1\nkind: Thing\nmetadata: {name: t}\n",
    version: 1,
  });
  await session.waitForLiveReads("web.yaml");
  await session.waitForLiveReads("custom.yaml");
  expect(await answer()).toEqual({
    state: "off",
    message: 'not connected to context prod: run "Field Ownership: Connect to Cluster"',
    connect: { context: "prod", server: "https://test.example:6443", executes: "aws", identity: expect.any(String) },
  });
  expect(await session.getStatus("web.yaml")).toMatchObject({
    icon: "notConnected",
    text: "not connected · prod",
  });
  expect((await session.hoverAt("web.yaml", manifest.indexOf("replicas")))?.markdown).toMatch(
    /Not checked: not connected to context prod: run "Field Ownership: Connect to Cluster"$/,
  );
  expect(asked).toEqual([]);
  session.dispose();
});

test("a file with several objects shows one not-connected status", async () => {
  const { session } = start("ask");
  session.change("web.yaml", `${manifest}---\n${manifest.replace("name: web", "name: api")}`, 2);
  await session.waitForLiveReads("web.yaml");
  expect(await session.getStatus("web.yaml")).toMatchObject({
    text: "not connected · prod",
    tooltip: "Read-only: never applies anything",
  });
  session.dispose();
});

test("connecting starts requests at once, and disconnecting stops them", async () => {
  const started = start("ask");
  const { session, asked, answer } = started;
  await session.waitForLiveReads("web.yaml");
  session.connect([await identityOf(started)]);
  await session.waitForLiveReads("web.yaml");
  expect(asked).toContain("prod: web");
  expect(await answer()).toMatchObject({ state: "absent" });
  expect(await session.getTarget("web.yaml")).toMatchObject({ connected: true });
  session.connect([]);
  await session.waitForLiveReads("web.yaml");
  session.save("web.yaml");
  await session.waitForLiveReads("web.yaml");
  expect(await answer()).toMatchObject({ state: "off", connect: { context: "prod" } });
  expect(asked.filter((one) => one === "prod: web")).toHaveLength(1);
  session.dispose();
});

test("a changed connection identity needs new consent", async () => {
  const started = start("ask");
  const { session, asked, describeAs } = started;
  session.connect([await identityOf(started)]);
  describeAs({ identity: "another digest" });
  await session.waitForLiveReads("web.yaml");
  expect(asked).toEqual([]);
  expect(await session.getTarget("web.yaml")).toMatchObject({ connected: false });
  session.dispose();
});

test("connect: auto needs no consent, and off does not even read the kubeconfig", async () => {
  const auto = start("auto");
  await auto.session.waitForLiveReads("web.yaml");
  expect(auto.asked).toContain("prod: web");
  const off = start("off");
  await off.session.waitForLiveReads("web.yaml");
  expect(await off.session.getTarget("web.yaml")).toEqual({ problem: "fieldOwnership.cluster.connect is off" });
  expect(await off.session.verifyPlanAt("web.yaml", 0)).toHaveProperty("problem");
  expect([off.asked, off.described()]).toEqual([[], 0]);
  auto.session.dispose();
  off.session.dispose();
});

test("an editor without the connect command is pointed to the setting", async () => {
  const { session, answer } = start("ask", { connected: undefined });
  await session.waitForLiveReads("web.yaml");
  expect(await answer()).toMatchObject({
    message: 'not connected to context prod: set fieldOwnership.cluster.connect to "auto"',
  });
  session.dispose();
});

test("an untrusted workspace does not read the kubeconfig, even with connect: auto", async () => {
  const { session, asked, described, answer } = start("auto", { trusted: false });
  await session.waitForLiveReads("web.yaml");
  expect(await session.getTarget("web.yaml")).toEqual({ problem: expect.stringMatching(/isn't trusted/) });
  expect(await answer()).toMatchObject({ state: "untrusted" });
  expect([asked, described()]).toEqual([[], 0]);
  session.markWorkspaceTrusted();
  await session.waitForLiveReads("web.yaml");
  expect(asked).toContain("prod: web");
  session.dispose();
});

test.each<[string, string, object, string, boolean]>([
  [
    "a context that settings of the workspace chose",
    "ask",
    { context: "prod", chosenByWorkspace: "context" },
    "",
    false,
  ],
  ["one that a .field-ownership.yaml chose", "ask", {}, "paths: [{path: '**', context: prod}]", false],
  ["one that the user chose too", "ask", { context: "prod" }, "paths: [{path: '**', context: prod}]", true],
  ["a kubeconfig of the workspace", "ask", { context: "prod", chosenByWorkspace: "kubeconfig" }, "", false],
  ["a kubeconfig of the workspace", "auto", { context: "prod", chosenByWorkspace: "kubeconfig" }, "", false],
  ["a context of the user's own kubeconfig", "auto", { context: "prod", chosenByWorkspace: "context" }, "", true],
])(
  "the cluster is read without new consent only if the user chose it or allows that: %s, with %s",
  async (_, connect, cluster, rules, isAsked) => {
    const own = start("ask");
    const identity = await identityOf(own);
    const settings = { cluster: { connect, ...cluster } };
    const played = createFakeCluster();
    const { session, open } = startSession(
      { "repo/.field-ownership.yaml": rules || "paths: []" },
      { cluster: played.cluster, settings, folders: { repo: settings }, connected: [identity] },
    );
    open("repo/web.yaml", manifest);
    await session.waitForLiveReads("repo/web.yaml");
    expect(played.asked.includes("prod: web")).toBe(isAsked);
    const target = (await session.getTarget("repo/web.yaml")) as TargetCluster;
    expect(target).toMatchObject({ context: "prod", connected: isAsked });
    session.connect([target.identity]);
    await session.waitForLiveReads("repo/web.yaml");
    expect(played.asked).toContain("prod: web");
    own.session.dispose();
    session.dispose();
  },
);

test.each([
  ["its kubeconfig", (file: string) => ({ kubeconfigs: [file] })],
  ["the program that it runs", (file: string) => ({ runs: { program: file, args: [], env: [] } })],
])("if %s is in the workspace, consent is needed even with connect: auto", async (_, change) => {
  const played = createFakeCluster();
  const auto = { cluster: { connect: "auto" } };
  const { session, open, root } = startSession(
    {},
    { cluster: played.cluster, settings: auto, folders: { repo: auto }, connected: [] },
  );
  played.describeAs({ reach: { ...description.reach, ...change(path.join(root, "repo", "file")) } });
  open("repo/web.yaml", manifest);
  await session.waitForLiveReads("repo/web.yaml");
  expect(played.asked).toEqual([]);
  expect(await session.getTarget("repo/web.yaml")).toMatchObject({ connected: false });
  session.dispose();
});

/**
 * A cluster that does not answer, or refuses, hides no loss: the base revision stands in for it until it answers again.
 *
 * @module-tag slow
 */
import { globSync, readFileSync } from "node:fs";
import path from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { createClusterFailures } from "../../../../server/editor/background/clusterFailures.ts";
import type { Cluster } from "../../../../server/io/cluster/ports.ts";
import { targetClusterRequest } from "../../../../shared/messages.ts";
import { type ApplyPreview, previewApplyRequest } from "../../../../shared/protocol/preview.ts";
import { type Answer, failure, startApiServer } from "../../../support/apiServer.ts";
import { editRepository } from "../../../support/changes.ts";
import { createFakeCluster } from "../../../support/cluster.ts";
import { repositoryWith } from "../../../support/repository.ts";

interface LiveObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly namespace?: string };
}

const dataFolder = path.join(import.meta.dirname, "../../../data");
const liveObjects: readonly LiveObject[] = JSON.parse(
  readFileSync(path.join(dataFolder, "causes/live.json"), "utf8"),
).items;
const removeClaim = ["wiki/kustomization.yaml", "  - claim.yaml\n", ""] as const;
const loss = "Data loss: PVC wiki/wiki-data";
const possibleLoss = "Possible data loss: PVC wiki/wiki-data";

function readManifests(name: string): Record<string, string> {
  const names = globSync("**/*.yaml", { cwd: path.join(dataFolder, name) });
  return Object.fromEntries(
    names.map((file) => [file.replaceAll("\\", "/"), readFileSync(path.join(dataFolder, name, file), "utf8")]),
  );
}

function toPath({ apiVersion, kind, metadata: { name, namespace } }: LiveObject): string {
  const prefix = `${apiVersion === "v1" ? "/api" : "/apis"}/${apiVersion}${namespace ? `/namespaces/${namespace}` : ""}`;
  return `${prefix}/${kind.toLowerCase()}s/${name}`;
}

async function start(data = "causes", remote = "gitops") {
  const server = await startApiServer();
  onTestFinished(() => server.close());
  const verbs = ["get", "list", "patch", "delete"];
  const resources = ["Application", "AppProject"].map((kind) => ({
    kind,
    name: `${kind.toLowerCase()}s`,
    namespaced: true,
    verbs,
  }));
  server.answer("/apis/argoproj.io/v1alpha1", { body: { resources } });
  /** Answers for the objects of one kind, or of all, with this failure or else with the object. */
  function serve(answer?: Answer, kind?: string): void {
    for (const object of liveObjects)
      if ((kind ?? object.kind) === object.kind) server.answer(toPath(object), answer ?? { body: object });
  }
  serve();
  const repository = repositoryWith(readManifests(data));
  repository.git("remote", "add", "origin", `https://git.example.com/acme/${remote}.git`);
  const settings = { cluster: { connect: "auto", kubeconfig: server.kubeconfig() } };
  return {
    ...(await editRepository(repository, { settings, limits: { backoffMs: 1, maxBackoffMs: 1 } })),
    server,
    serve,
  };
}

test("a stopped cluster hides no loss of a Flux overlay", async () => {
  const { server, type, viewWith, getSquiggles, getStatus } = await start("ledger", "platform");
  const file = "flux/apps/ledger/base/kustomization.yaml";
  await server.close();
  await type(file, "  - claim.yaml\n", "");
  await viewWith("Data loss: PVC ledger/ledger-data");
  expect(await getSquiggles(file)).toContainEqual(expect.stringContaining("Data loss"));
  expect(await getStatus(file)).toMatchObject({ icon: "dataLoss" });
});

test.each<[string, Answer, string?]>([
  ["hangs up", { hangUp: true }],
  ["rejects the credentials", failure(401, "Unauthorized")],
  ["refuses everything", failure(403, "forbidden")],
  ["refuses claims", failure(403, "forbidden"), "PersistentVolumeClaim"],
  ["refuses Applications", failure(403, "forbidden"), "Application"],
])("a cluster that %s hides no loss", async (_, answer, kind) => {
  const { serve, type, viewWith, editor, uriOf } = await start();
  serve(answer, kind);
  await type(...removeClaim);
  await viewWith(loss);
  const { diffs } = await editor.connection.sendRequest<ApplyPreview>(previewApplyRequest, {
    uri: uriOf(removeClaim[0]),
  });
  expect(diffs).toContainEqual(expect.objectContaining({ before: expect.stringContaining("PersistentVolumeClaim") }));
});

test.each([
  ["a claim is renamed", "wiki/claim.yaml", "wiki-data", "pages", loss],
  ["an Application is renamed", "apps/wiki.yaml", "name: wiki", "name: handbook", possibleLoss],
  ["an Application moves to another namespace", "apps/wiki.yaml", "namespace: wiki", "namespace: docs", loss],
])("a refusal of claims hides no loss if %s", async (_, file, from, to, expectedLoss) => {
  const { serve, type, viewWith } = await start();
  serve(failure(403, "forbidden"), "PersistentVolumeClaim");
  await type(file, from, to);
  await viewWith(expectedLoss);
});

test("the header says so if some objects are shown as the cluster answered, and others by the base", async () => {
  const { serve, type, viewWith } = await start();
  serve(failure(403, "forbidden"), "PersistentVolumeClaim");
  await type(...removeClaim);
  expect(await viewWith(loss)).toMatch(
    /^since HEAD · no cluster for some objects · the others as last read from test\n/,
  );
});

test("the cluster's answer replaces the base's once there is one, while no file is open", async () => {
  const { serve, remove, viewWith, getTree } = await start();
  serve({ hangUp: true });
  await remove("files/claim.yaml");
  await viewWith("Data loss: PVC files/uploads");
  serve();
  serve(failure(404, "not found", "uploads"), "PersistentVolumeClaim");
  expect(await viewWith(/^since HEAD · test\n/)).not.toContain("Data loss");
  expect((await getTree())?.harmCount).toBe(0);
});

test("a change on disk is not judged by live objects that were read long ago", async () => {
  const { serve, remove, viewWith } = await start();
  await remove("files/claim.yaml");
  await viewWith("Data loss: PVC files/uploads");
  serve(failure(404, "not found", "uploads"), "PersistentVolumeClaim");
  vi.useFakeTimers({ toFake: ["Date"], now: Date.now() + 60_000, shouldAdvanceTime: true });
  onTestFinished(() => void vi.useRealTimers());
  await remove("wiki/claim.yaml");
  expect(await viewWith("wiki")).not.toContain("Data loss: PVC files/uploads");
});

test("a refusal of another kind makes up no loss of a claim that the cluster lacks", async () => {
  const { serve, remove, viewWith } = await start();
  serve(failure(403, "forbidden"), "Deployment");
  serve(failure(404, "not found", "wiki-data"), "PersistentVolumeClaim");
  await remove("apps/wiki.yaml");
  expect(await viewWith("delete")).not.toContain("Data loss");
});

test("a cluster that stops between two edits hides no loss, and what it has shown is kept", async () => {
  const { server, type, viewWith } = await start();
  await type("wiki/deployment.yaml", "wiki:5", "wiki:6");
  await viewWith(/^since HEAD · test\n.*update wiki\/wiki/s);
  await server.close();
  await type(...removeClaim);
  expect(await viewWith(loss)).toContain("update wiki/wiki");
});

test("the reads of a silent cluster are given up together", async () => {
  const get: Cluster["get"] = (_target, _key, signal) =>
    new Promise((resolve) => signal.addEventListener("abort", () => resolve({ state: "off", message: "aborted" })));
  const failures = createClusterFailures(1, () => undefined);
  const cluster = failures.observe({ ...createFakeCluster().cluster, get });
  const target = { kubeconfig: undefined, context: undefined, namespace: undefined };
  const { signal } = new AbortController();
  await Promise.all(
    ["a", "b"].map((name) =>
      cluster.get(target, { apiVersion: "v1", kind: "ConfigMap", namespace: "shop", name }, signal),
    ),
  );
  expect([failures.hasAnswer(), failures.getWorst()?.state]).toEqual([false, "unreachable"]);
});

test("the cluster to connect to is known without an open file", async () => {
  const { editor, uriOf } = await start();
  for (const uri of [uriOf(""), ""])
    expect(await editor.connection.sendRequest(targetClusterRequest, { uri })).toMatchObject({ context: "test" });
});

/**
 * Migrating many files to server-side apply, as the VS Code client requests it: the files are closed, and consent is
 * still required.
 */
import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { pathToFileURL } from "node:url";
import { afterEach, expect, test } from "vitest";
import {
  approvedClustersNotification,
  type MigrateFilesParams,
  type MigrateFilesResponse,
  migrateFilesRequest,
  type TargetCluster,
  targetClusterRequest,
} from "../../../../shared/messages.ts";
import { startApiServer } from "../../../support/apiServer.ts";
import { folderWith } from "../../../support/folder.ts";
import { startWire } from "../../../support/wire.ts";

const toClose: (() => Promise<void>)[] = [];
afterEach(async () => {
  for (const close of toClose.splice(0).reverse()) await close();
});

const annotation = "kubectl.kubernetes.io/last-applied-configuration";

function live(kind: string, name: string, data: Readonly<Record<string, string>>): object {
  const keys = Object.fromEntries(Object.keys(data).map((key) => [`f:${key}`, {}]));
  const fieldsV1 = { "f:metadata": { "f:annotations": { [`f:${annotation}`]: {} } }, "f:data": keys };
  const record = {
    manager: "kubectl-client-side-apply",
    operation: "Update",
    apiVersion: "v1",
    fieldsType: "FieldsV1",
    fieldsV1,
  };
  const metadata = {
    name,
    namespace: "shop",
    resourceVersion: "7",
    annotations: { [annotation]: "{}" },
    managedFields: [record],
  };
  return { apiVersion: "v1", kind, metadata, data };
}

const manifest = (kind: string, name: string): string =>
  `apiVersion: v1\nkind: ${kind}\nmetadata: {name: ${name}, namespace: shop}\ndata: {a: YQ==}\n`;

test("migration reads nothing before consent, then gives diffs, and on request the commands and undo file", async () => {
  const server = await startApiServer();
  toClose.push(() => server.close());
  server.answer("/api/v1/namespaces/shop/configmaps/web", { body: live("ConfigMap", "web", { a: "YQ==", gone: "x" }) });
  server.answer("/api/v1/namespaces/shop/configmaps/api", { body: live("ConfigMap", "api", { a: "YQ==" }) });
  server.answer("/api/v1/namespaces/shop/secrets/token", {
    body: live("Secret", "token", { a: "YQ==", gone: "aHVudGVyMg==" }),
  });
  const { root } = folderWith({
    "deploy/web.yaml": manifest("ConfigMap", "web"),
    "deploy/api.yaml": manifest("ConfigMap", "api"),
    "deploy/token.yaml": manifest("Secret", "token"),
    "deploy/values.yaml": "a: 1\n",
  });
  const uriOf = (name: string): string => pathToFileURL(path.join(root, name)).href;
  const settings = { cluster: { kubeconfig: server.kubeconfig() } };
  const editor = await startWire({ settings, folderUri: uriOf(""), connected: [] });
  toClose.push(() => editor.stop());
  const ask = (writesCommands: boolean): Promise<MigrateFilesResponse> => {
    const uris = ["api", "token", "values", "web", "missing"].map((name) => uriOf(`deploy/${name}.yaml`));
    return editor.connection.sendRequest(migrateFilesRequest, {
      uris,
      folder: uriOf(""),
      writesCommands,
    } satisfies MigrateFilesParams);
  };
  expect(await ask(true)).toEqual({
    problem: expect.stringMatching(/^You are not connected to test/),
    next: "connect",
  });
  expect(server.requests).toEqual([]);

  await editor.open(uriOf("deploy/web.yaml"), manifest("ConfigMap", "web"));
  const { identity } = (await editor.connection.sendRequest(targetClusterRequest, {
    uri: uriOf("deploy/web.yaml"),
  })) as TargetCluster;
  await editor.connection.sendNotification(approvedClustersNotification, { identities: [identity] });
  const found = await ask(false);
  expect(found).toMatchObject({
    summary: "The migration to server-side apply will remove fields from 2 of 3 objects",
    hasCommands: true,
    states: [
      { file: path.join("deploy", "token.yaml"), title: "Secret token" },
      { file: path.join("deploy", "web.yaml"), title: "ConfigMap web", before: expect.stringContaining("gone: x") },
    ],
  });
  expect(readdirSync(root)).toEqual(["deploy"]);

  const answer = await ask(true);
  const script = "script" in answer ? (answer.script ?? "") : "";
  // Running the whole script migrates the objects and undoes nothing.
  expect(script.split("\n").filter((line) => line !== "" && !line.startsWith("#"))).toEqual(
    ["api", "web"].map(
      (name) =>
        `kubectl apply --server-side -f ${path.join("deploy", `${name}.yaml`)} --kubeconfig=${settings.cluster.kubeconfig} --context=test --namespace=shop`,
    ),
  );
  // The Secret would lose a key, so its file gets no command.
  expect(script).toMatch(/^# deploy.token.yaml.*\n.*\n# +no command is given, .*: first move the value to a Secret/m);
  expect(script).toContain("# To undo it afterwards, run: sh undo-migration.sh\n");
  const undo = readFileSync(path.join(root, "undo-migration.sh"), "utf8");
  expect(undo.match(/^kubectl patch \S+/gm)).toEqual(
    ["configmap/api", "configmap/web"].map((name) => `kubectl patch ${name}`),
  );
  expect(JSON.stringify([found, answer, undo])).not.toMatch(/hunter2|aHVudGVyMg/);
});

test("the summary names a file that was left out", async () => {
  const { root } = folderWith({
    "live/web.json": JSON.stringify(live("ConfigMap", "web", { a: "YQ==" })),
    "web.yaml": manifest("ConfigMap", "web"),
    "large.json": " ".repeat(11 * 1024 * 1024),
  });
  const uriOf = (name: string): string => pathToFileURL(path.join(root, name)).href;
  const editor = await startWire({
    settings: { live: { files: ["live/**"] }, cluster: { connect: "off" } },
    folderUri: uriOf(""),
  });
  toClose.push(() => editor.stop());
  const ask = (...names: readonly string[]): Promise<MigrateFilesResponse> =>
    editor.connection.sendRequest(migrateFilesRequest, {
      uris: names.map(uriOf),
      folder: uriOf(""),
      writesCommands: false,
    });
  const note = "large.json was left out: it is larger than 10 MiB";
  expect(await ask("web.yaml", "large.json")).toMatchObject({
    summary: `The migration to server-side apply will remove no field; ${note}`,
  });
  expect(await ask("large.json")).toEqual({ problem: `The result of the migration is not known: ${note}` });
});

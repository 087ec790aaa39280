/**
 * The real command line process against a server that takes its time.
 *
 * @module-tag slow
 */
import { execFile } from "node:child_process";
import path from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { startApiServer } from "../../support/apiServer.ts";
import { folderWith } from "../../support/folder.ts";

test("a response after more than 5 s is used, unless --request-timeout is shorter", async () => {
  const server = await startApiServer();
  onTestFinished(server.close);
  const object = {
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: { name: "web", namespace: "shop" },
    data: { a: "new" },
  };
  const entry = {
    manager: "other",
    operation: "Apply",
    apiVersion: "v1",
    fieldsType: "FieldsV1",
    fieldsV1: { "f:data": { "f:a": {} } },
  };
  const live = { ...object, metadata: { ...object.metadata, managedFields: [entry] }, data: { a: "old" } };
  server.answer("/api/v1/namespaces/shop/configmaps/web", { body: live, delayMs: 5_500 });
  const { root } = folderWith({ "web.json": JSON.stringify(object) });
  const args = [
    path.resolve(import.meta.dirname, "../../../server/cli/main.ts"),
    "check",
    "web.json",
    "--server-side",
    "--field-manager=ci",
  ];
  const options = { cwd: root, env: { HOME: root, KUBECONFIG: server.kubeconfig() } };
  const check = (...flags: string[]): Promise<unknown> =>
    new Promise((resolve) =>
      execFile(process.execPath, [...args, ...flags], options, (error, stdout, stderr) =>
        resolve([error?.code, stdout + stderr]),
      ),
    );
  expect(await Promise.all([check(), check("--request-timeout=200ms")])).toEqual([
    [1, expect.stringContaining("will fail: 1 conflict")],
    [3, expect.stringContaining("did not answer within 0.2 s")],
  ]);
});

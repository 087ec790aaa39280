/** Servers behind gateways that throttle, redirect, add a path prefix or present their own certificate. */
import { expect, onTestFinished, test } from "vitest";
import type { ApiServerConnection } from "../../../../server/io/cluster/connection.ts";
import { createCliRequestLimits, type RequestLimits } from "../../../../server/io/cluster/model.ts";
import { createOpenApiClient } from "../../../../server/io/cluster/schemas/openapi.ts";
import { type Answer, type ApiServer, dataFile, startApiServer } from "../../../support/apiServer.ts";
import { connectTo } from "../../../support/connectTo.ts";
import { exec, plugin } from "../../../support/credentialCases.ts";
import { folderWith } from "../../../support/folder.ts";

const never = new AbortController().signal;
const ok: Answer = { body: {} };
const redirect = (status: number, Location: string): Answer => ({ status, body: "", headers: { Location } });
const throttle = (seconds: number): Answer => ({ status: 429, body: "", headers: { "Retry-After": String(seconds) } });

async function start(options?: Parameters<typeof startApiServer>[0]): Promise<ApiServer> {
  const server = await startApiServer(options);
  onTestFinished(server.close);
  return server;
}

function connect(kubeconfig: string, limits: RequestLimits = createCliRequestLimits()): ApiServerConnection {
  const connection = connectTo(kubeconfig, { limits });
  if ("problem" in connection) throw new Error(connection.problem);
  onTestFinished(connection.value.close);
  return connection.value;
}

test("a throttled request is repeated after Retry-After", async () => {
  const server = await start();
  server.answer("/x", throttle(0), throttle(1), ok);
  const began = performance.now();
  expect(await connect(server.kubeconfig()).get("/x", never)).toMatchObject({ state: "ok" });
  expect(performance.now() - began).toBeGreaterThan(900);
});

test.each([throttle(0), redirect(302, "/x")])("HTTP $status is repeated ten times at most", async (answer) => {
  const server = await start();
  server.answer("/x", answer);
  expect(await connect(server.kubeconfig()).get("/x", never)).toMatchObject({
    state: "unreachable",
    status: answer.status,
  });
  expect(server.requests).toHaveLength(11);
});

test("a redirect is followed within the origin only", async () => {
  const server = await start();
  const other = await start();
  server.answer("/x", redirect(301, "/gateway/x"));
  server.answer("/gateway/x", ok);
  server.answer("/y", redirect(307, `${other.url}/y`));
  const connection = connect(server.kubeconfig());
  expect(await connection.get("/x", never)).toMatchObject({ state: "ok" });
  expect(await connection.get("/y", never)).toMatchObject({ status: 307 });
  expect(other.requests).toEqual([]);
});

test.each([
  [307, "/gateway/x?dryRun=All", 2],
  [307, "/gateway/x", 1],
  [307, "/other?dryRun=All", 1],
  [302, "/gateway/x?dryRun=All", 1],
])("a dry run redirected by %i to %s makes %i requests", async (status, location, count) => {
  const server = await start();
  server.answer("/x?dryRun=All", redirect(status, location));
  await connect(server.kubeconfig()).send({ method: "PATCH", path: "/x?dryRun=All", body: "{}" }, never);
  expect(server.requests).toHaveLength(count);
});

test.each([
  ["leaf.crt.pem", "ok"],
  ["server.crt.pem", "unreachable"],
])("with only %s in the CA file, a server that presents leaf.crt.pem is %s", async (authority, state) => {
  const server = await start({ tls: true, certificate: dataFile("leaf.crt.pem") });
  server.answer("/x", ok);
  expect(
    await connect(server.kubeconfig({ "certificate-authority": dataFile(authority) })).get("/x", never),
  ).toMatchObject({ state });
});

test.each(["", "/k8s/c-1"])(
  "schemas are found behind a path prefix if the index prefixes them with %j",
  async (prefix) => {
    const server = await start();
    const document = "/openapi/v3/apis/x.dev/v1?hash=1";
    const Gadget = {
      type: "object",
      "x-kubernetes-group-version-kind": [{ group: "x.dev", version: "v1", kind: "Gadget" }],
    };
    server.answer("/k8s/c-1/openapi/v3", {
      body: { paths: { "apis/x.dev/v1": { serverRelativeURL: prefix + document } } },
    });
    server.answer(`/k8s/c-1${document}`, { body: { components: { schemas: { Gadget } } } });
    const connection = connect(server.kubeconfig({ server: `${server.url}/k8s/c-1` }));
    const openApi = createOpenApiClient(connection, { files: undefined, identity: "", onIndexChange: () => undefined });
    expect(await openApi.getSchemaType("x.dev/v1", "Gadget", never)).toMatchObject({ type: { named: "Gadget" } });
  },
);

test("the request timeout limits the server, but not the sign-in", async () => {
  const server = await start({ tls: true });
  server.answer("/x", { ...ok, delayMs: 600_000 });
  const command = folderWith().write("plugin", `${plugin({ token: "p" })}sleep 0.3\n`, 0o755);
  const kubeconfig = server.kubeconfig({ "certificate-authority": dataFile("server.crt.pem") }, exec({ command }));
  const answer = await connect(kubeconfig, createCliRequestLimits(100)).get("/x", never);
  expect(answer).toMatchObject({ state: "slow", message: expect.stringContaining("did not answer within 0.1 s") });
});

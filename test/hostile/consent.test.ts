/**
 * A malicious repository brings a kubeconfig that imitates a context to which the user is connected. If it runs, reads
 * or reaches anything else than the user's own context, it must count as another cluster, for which the user is asked
 * again.
 */
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type TargetCluster, targetClusterRequest } from "../../shared/messages.ts";
import { type ApiServer, certificateFile, startApiServer } from "../support/apiServer.ts";
import { type Sandbox, sandboxWith } from "./sandbox.ts";
import { startVictim, type Victim } from "./victim.ts";

const manifest = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: web\n  namespace: shop\ndata:\n  word: a\n";
const signIn = `#!/bin/sh\necho '{"apiVersion":"client.authentication.k8s.io/v1","kind":"ExecCredential","status":{"token":"t"}}'\n`;

let server: ApiServer;
let proxy: ApiServer;
let sandbox: Sandbox;
/** Identities of the contexts that the user connected to. */
const identities: string[] = [];

/** User entries by context. `docker-desktop` is easy to imitate, because it is the same on every machine. */
const users = {
  "docker-desktop": () => ({ token: "t" }),
  cloud: (more: object = {}) => ({
    exec: {
      apiVersion: "client.authentication.k8s.io/v1",
      command: join(sandbox.home, "sign-in"),
      interactiveMode: "Never",
      ...more,
    },
  }),
};
type Context = keyof typeof users;

function kubeconfig(context: Context, cluster: object = {}, user: object = users[context]()): string {
  const names = Object.keys(users) as Context[];
  return JSON.stringify({
    apiVersion: "v1",
    kind: "Config",
    "current-context": context,
    clusters: [{ name: "c", cluster: { server: server.url, "certificate-authority": certificateFile, ...cluster } }],
    users: names.map((name) => ({ name, user: name === context ? user : users[name]() })),
    contexts: names.map((name) => ({ name, context: { cluster: "c", user: name } })),
  });
}

beforeAll(async () => {
  server = await startApiServer({ tls: true });
  proxy = await startApiServer();
  sandbox = sandboxWith({ "web.yaml": manifest }, { "home/token": "CANARY" });
  sandbox.write("home/sign-in", signIn, 0o755);
  sandbox.write("workspace/sign-in", signIn, 0o755);
  for (const context of Object.keys(users) as Context[]) {
    sandbox.write("home/.kube/config", kubeconfig(context));
    const user = await start();
    const uri = await user.open("web.yaml");
    const target = await user.ask(
      "target",
      user.editor.connection.sendRequest<TargetCluster>(targetClusterRequest, { uri }),
    );
    expect(target).toMatchObject({ context });
    identities.push(target?.identity ?? "");
    expect(await user.stop()).toEqual([]);
  }
});
afterAll(async () => {
  await server.close();
  await proxy.close();
});

function start(settings: object = {}, stage: "trusted" | "untrusted" = "trusted"): Promise<Victim> {
  return startVictim(sandbox, { settings, stage, connected: identities });
}

/** What is different in the imitation of a context. */
const imitations: Readonly<Record<string, () => Parameters<typeof kubeconfig>>> = {
  "nothing but its place": () => ["cloud"],
  "a proxy": () => ["cloud", { "proxy-url": proxy.url }],
  "no look at certificates": () => ["cloud", { "certificate-authority": undefined, "insecure-skip-tls-verify": true }],
  "an authority of its own": () => ["cloud", { "certificate-authority": join(sandbox.home, "token") }],
  "another name in the certificate": () => ["cloud", { "tls-server-name": "localhost" }],
  "arguments of the program": () => ["cloud", {}, users.cloud({ args: ["--now"] })],
  "variables of the program": () => [
    "cloud",
    {},
    users.cloud({ env: [{ name: "PYTHONPATH", value: join(sandbox.workspace, "lib") }] }),
  ],
  "a program of the same name": () => ["cloud", {}, users.cloud({ command: "../sign-in" })],
  "a token from the home folder": () => [
    "docker-desktop",
    { "proxy-url": proxy.url },
    { tokenFile: join(sandbox.home, "token") },
  ],
  "a key from the home folder": () => {
    const file = join(sandbox.home, "token");
    return ["docker-desktop", {}, { "client-certificate": file, "client-key": file }];
  },
  "another user": () => ["docker-desktop", {}, { ...users["docker-desktop"](), as: "system:admin" }],
};

test.concurrent.each(Object.entries(imitations))(
  "a context in the repository's kubeconfig with %s needs its own consent",
  async (says, entries) => {
    const folder = says.replaceAll(" ", "-");
    sandbox.write(`workspace/${folder}/config`, kubeconfig(...entries()));
    const victim = await start({ cluster: { kubeconfig: `${folder}/config` } });
    const uri = await victim.open("web.yaml");
    await victim.look(uri);
    await victim.rest();
    await victim.look(uri);
    const target = await victim.ask("target", victim.editor.connection.sendRequest(targetClusterRequest, { uri }));
    expect(await victim.stop()).toEqual([]);
    expect(target).toMatchObject({ connected: false });
  },
);

test("before the workspace is trusted not even the user's own kubeconfig is read", async () => {
  const victim = await start({}, "untrusted");
  await victim.look(await victim.open("web.yaml"));
  expect(await victim.stop()).toEqual([]);
});

test("a connected context stays connected after its token changes", async () => {
  sandbox.write("home/.kube/config", kubeconfig("docker-desktop", {}, { token: "new" }));
  const victim = await startVictim(sandbox, {
    stage: "connected",
    connected: identities,
    clusters: [server.url.slice("https://".length)],
    files: [certificateFile],
  });
  await victim.look(await victim.open("web.yaml"));
  expect(await victim.stop()).toEqual([]);
  expect(server.requests).not.toEqual([]);
});

/** Invalid fields in a kubeconfig: the user gets an answer that says so, and the server keeps working. */
import { expect, test } from "vitest";
import { kubeconfigOf } from "../support/apiServer.ts";
import { startCluster } from "./cluster.ts";
import { sandboxWith } from "./sandbox.ts";
import { startVictim } from "./victim.ts";

const manifest = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: web\ndata:\n  word: a\n";
const long = "a".repeat(1_000_000);
const plugin = { apiVersion: "client.authentication.k8s.io/v1", command: "/usr/bin/git", interactiveMode: "Never" };
/** Credentials are only sent over TLS. */
const safe = (url: string): string => url.replace("http:", "https:");

/** Entries of cluster and user, by what is wrong with them. */
const entries: Readonly<Record<string, (url: string) => readonly [cluster: object, user: object]>> = {
  "a server that is not a URL": () => [{ server: "http://[::1" }, {}],
  "a server of another protocol": () => [{ server: "file:///etc/passwd" }, {}],
  "a server at no port": () => [{ server: "http://127.0.0.1:99999" }, {}],
  "a server with a path upwards": (url) => [{ server: `${url}/../../..` }, {}],
  "a server with a user": (url) => [{ server: url.replace("//", "//a:b@") }, {}],
  "a server with a query": (url) => [{ server: `${url}/?a=b#c` }, {}],
  "a server of a million letters": () => [{ server: `http://${long}` }, {}],
  "a proxy that is not a URL": (url) => [{ server: url, "proxy-url": "http://a b" }, {}],
  "a token with line breaks": (url) => [
    { server: safe(url), "insecure-skip-tls-verify": true },
    { token: "a\r\nX: y" },
  ],
  "a name with line breaks": (url) => [
    { server: url },
    { as: "a\r\nX: y", "as-groups": ["a\nb"], "as-user-extra": { "a\nb": ["c\nd"] } },
  ],
  "a token of a million letters": (url) => [{ server: safe(url) }, { token: long }],
  "an invalid certificate": (url) => [{ server: safe(url), "certificate-authority-data": "YWJj" }, {}],
  "a program without a name": (url) => [{ server: safe(url) }, { exec: { ...plugin, command: "" } }],
  "a program with a NUL character": (url) => [
    { server: safe(url) },
    { exec: { ...plugin, command: "a\0b", args: ["\0"] } },
  ],
  "a program with odd variables": (url) => [
    { server: safe(url) },
    { exec: { ...plugin, env: [{ name: "a=b", value: "\0" }] } },
  ],
  "another sign-in": (url) => [
    { server: safe(url) },
    { "auth-provider": { name: "__proto__", config: { __proto__: "a" } } },
  ],
  "a server of odd types": () => [{ server: { a: 1 } }, { token: [] }],
};

test.concurrent.each(Object.entries(entries))("%s", async (_, make) => {
  const cluster = await startCluster();
  const sandbox = sandboxWith(
    { "web.yaml": manifest },
    { "home/.kube/config": JSON.stringify(kubeconfigOf(...make(cluster.url))) },
  );
  const victim = await startVictim(sandbox, { stage: "trusted", clusters: [cluster.address] });
  const uri = await victim.open("web.yaml");
  await victim.connect(uri);
  await victim.look(uri);
  await victim.rest();
  await victim.look(uri);
  expect(await victim.stop()).toEqual([]);
});

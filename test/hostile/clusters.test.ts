/** A malicious cluster that the user connected to: whatever it answers, the editor keeps working. */
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { gzipSync } from "node:zlib";
import { expect, test } from "vitest";
import { type DryRunPlanResponse, dryRunPlanRequest, dryRunRequest } from "../../shared/messages.ts";
import { type Answer, failure } from "../support/apiServer.ts";
import { type AttackedCluster, startCluster } from "./cluster.ts";
import { sandboxWith } from "./sandbox.ts";
import { startVictim, type Victim } from "./victim.ts";

const configMap = (name: string, more = ""): string =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: ${name}\n${more}data:\n  word: a\n`;
const many = Array.from({ length: 20 }, (_, index) => configMap(`c${index}`)).join("---\n");
const one = "/api/v1/namespaces/shop/configmaps/web";
const list = "/api/v1/namespaces/shop/configmaps";
const watched = `${list}?fieldSelector=metadata.name%3Dweb&watch=true&allowWatchBookmarks=true&resourceVersion=0`;

function live(more: object = {}): object {
  return {
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: { name: "web", namespace: "shop", uid: "u", ...more },
    data: { word: "b" },
  };
}

const record = (manager: string, fieldsV1: unknown): object => ({
  manager,
  operation: "Apply",
  apiVersion: "v1",
  fieldsType: "FieldsV1",
  fieldsV1,
});

interface Attack {
  /** Text of the open file; by default a ConfigMap `web`. */
  readonly text?: string;
  readonly answers?: Readonly<Record<string, readonly Answer[]>>;
}

const megabyte = 1024 * 1024;
const answering = (body: unknown, more: Answer = {}): Attack => ({ answers: { [one]: [{ body, ...more }] } });
/** Takes seconds if it is read as a number. */
const digits = (): string => "9".repeat(7 * megabyte);
/** Unpacks to 1 GB. */
const createGzipBomb = (): Buffer =>
  Buffer.concat(new Array<Buffer>(100).fill(gzipSync(Buffer.alloc(10 * megabyte, " "))));

/** Functions, because some of the answers are large. */
const attacks: Readonly<Record<string, () => Attack>> = {
  "pages that never end": () => ({
    text: many,
    answers: {
      [`${list}?limit=40`]: [{ body: { items: [], metadata: { continue: "x" } } }],
      [`${list}?limit=100&continue=x`]: [{ body: { items: [], metadata: { continue: "x" } } }],
    },
  }),
  "pages that never end and promise little": () => ({
    text: many,
    answers: {
      [`${list}?limit=40`]: [{ body: { items: [], metadata: { continue: "x", remainingItemCount: 1 } } }],
      [`${list}?limit=100&continue=x`]: [{ body: { items: [], metadata: { continue: "x", remainingItemCount: 1 } } }],
    },
  }),
  "60 MB of tiny values": () => answering(`{"data":[${"0,".repeat(30 * megabyte)}0]}`),
  "60 MB of tiny lists": () => answering(`{"data":[${"[],".repeat(20 * megabyte)}0]}`),
  "60 MB of tiny fields": () =>
    answering(`{"data":{${Array.from({ length: 5_000_000 }, (_, i) => `"${i}":0`).join()}}}`),
  "60 MB that open and never close": () => answering("[".repeat(60 * megabyte)),
  "1 GB in 1 MB": () => answering(createGzipBomb(), { headers: { "Content-Encoding": "gzip" } }),
  "an answer that never ends": () => answering("", { open: (response) => void response.write('{"apiVersion":') }),
  "no answer": () => answering("", { delayMs: 3_600_000 }),
  "another address": () => answering("", { status: 302, headers: { Location: "http://127.0.0.1:9/" } }),
  "a Retry-After of zero": () => answering("", { status: 429, headers: { "Retry-After": "0" } }),
  "a Retry-After in the past": () => answering("", { status: 503, headers: { "Retry-After": "-1" } }),
  "an OpenAPI index that points elsewhere": () => ({
    answers: {
      [one]: [{ body: live() }],
      "/openapi/v3": [{ body: { paths: { "api/v1": { serverRelativeURL: "//127.0.0.1:9/x" } } } }],
    },
  }),
  "1,000 owners": () =>
    answering(
      live({ managedFields: Array.from({ length: 1_000 }, (_, i) => record(`m${i}`, { "f:data": { "f:word": {} } })) }),
    ),
  "owners at 1,000 times": () =>
    answering(
      live({
        managedFields: Array.from({ length: 1_000 }, (_, i) => ({
          ...record(`m${i}`, { "f:data": { "f:word": {} } }),
          time: new Date(i * 1_000).toISOString().replace(".000", ""),
        })),
      }),
    ),
  "owners at 1,000 versions": () =>
    answering(
      live({
        managedFields: Array.from({ length: 1_000 }, (_, i) => ({
          ...record(`m${i}`, { "f:data": {} }),
          apiVersion: `v${i}`,
        })),
      }),
    ),
  "endless versions": () => {
    const object = live({ resourceVersion: digits() });
    const event = {
      open: (response) => void response.write(`${JSON.stringify({ type: "MODIFIED", object })}\n`.repeat(3)),
    } satisfies Answer;
    return { answers: { [one]: [{ body: object }], [watched]: [event] } };
  },
  "deeply nested managedFields": () =>
    answering(
      JSON.stringify(live({ managedFields: [record("m", "DEEP")] })).replace(
        '"DEEP"',
        `${'{"f:a":'.repeat(megabyte)}{}${"}".repeat(megabyte)}`,
      ),
    ),
  "an owner's name of 10 MB": () =>
    answering(live({ managedFields: [record("`".repeat(10 * megabyte), { "f:data": { "f:word": {} } })] })),
  "a key of 1 MB": () =>
    answering(
      live({ managedFields: [record("m", { [`k:${"[".repeat(megabyte)}`]: {}, [`v:${"{".repeat(megabyte)}`]: {} })] }),
    ),
  "a failure of 10 MB": () =>
    answering(failure(500, "<a href='x'>`\u001b[31m".repeat(megabyte / 2)).body, { status: 500 }),
  "a watch that floods": () => ({
    answers: {
      [one]: [{ body: live() }],
      [watched]: [{ open: flood }],
    },
  }),
};

/** Sends events about the object as fast as they are read. */
function flood(response: Parameters<NonNullable<Answer["open"]>>[0]): void {
  const event = `${JSON.stringify({ type: "MODIFIED", object: live({ resourceVersion: "1" }) })}\n`;
  const more = (): void => {
    while (!response.destroyed && response.write(event));
  };
  response.on("drain", more);
  more();
}

/** Manifests that try to choose the address that is asked, by their version, name or namespace. */
const objects: Readonly<Record<string, string>> = {
  "a version that is a path": configMap("web").replace(
    "apiVersion: v1",
    "apiVersion: ../api/v1/namespaces/kube-system/services/x/proxy",
  ),
  "a version with path traversal": configMap("web")
    .replace("apiVersion: v1", "apiVersion: ../version")
    .replace("ConfigMap", "Widget"),
  "a version that is a query": configMap("web")
    .replace("apiVersion: v1", "apiVersion: a?b/v1#c")
    .replace("ConfigMap", "Widget"),
  "a name with path traversal": configMap('".."'),
  "a name that stays": configMap('"."'),
  "a namespace with path traversal": configMap("web", '  namespace: ".."\n'),
  "a name that is a path": configMap('"../../../../secrets/x"'),
};

/** An OpenAPI document in which the PATCH of ConfigMaps has these parameters. */
function schemasWith(...parameters: readonly string[]): Attack["answers"] {
  const patch = {
    parameters: parameters.map((name) => ({ name, in: "query", schema: { type: "string", uniqueItems: true } })),
  };
  const paths = { "/api/v1/namespaces/{namespace}/configmaps/{name}": { patch } };
  return {
    "/openapi/v3": [{ body: { paths: { "api/v1": { serverRelativeURL: "/openapi/v3/api/v1?hash=A" } } } }],
    "/openapi/v3/api/v1?hash=A": [
      { body: { openapi: "3.0.0", info: { title: "Kubernetes", version: "v1" }, paths, components: { schemas: {} } } },
    ],
    "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews": [{ status: 201, body: { status: { allowed: true } } }],
  };
}

async function startConnectedVictim(text: string, server: AttackedCluster): Promise<Victim> {
  const sandbox = sandboxWith({ "web.yaml": text }, { "home/.kube/config": server.config });
  const settings = { apply: { manager: "ci", with: "server-side" } };
  const victim = await startVictim(sandbox, { settings, stage: "trusted", clusters: [server.address] });
  const uri = await victim.open("web.yaml");
  await victim.connect(uri);
  await victim.look(uri);
  await victim.rest();
  await victim.look(uri);
  return victim;
}

test.concurrent.each(Object.entries(attacks))("%s", async (_, attack) => {
  const { text = configMap("web"), answers } = attack();
  const server = await startCluster(answers);
  const victim = await startConnectedVictim(text, server);
  expect(await victim.stop()).toEqual([]);
  expect(server.requests.length).toBeGreaterThan(0);
  expect(server.requests.length).toBeLessThan(50);
});

test.concurrent.each(Object.entries(objects))("%s", async (_, text) => {
  const server = await startCluster();
  const victim = await startConnectedVictim(text, server);
  expect(await victim.stop()).toEqual([]);
  const known =
    /^\/(api|apis|openapi\/v3)$|^\/api\/v1\/namespaces\/shop(\/configmaps\/[\w%.]+(\?.*)?)?$|^\/apis\/[\w%.]+\/[\w%]+$/;
  expect(server.requests.filter((path) => !known.test(path))).toEqual([]);
});

test.concurrent.each([
  { name: "is sent if the server supports it", answers: schemasWith("dryRun", "fieldManager", "force"), sent: 1 },
  { name: "is not sent where the server would store it", answers: schemasWith("fieldManager", "force"), sent: 0 },
  {
    name: "is not sent if the server does not declare support",
    answers: { ...schemasWith(), "/openapi/v3": [failure(404, "no")] },
    sent: 0,
  },
])("a dry run $name", async ({ answers, sent }) => {
  const server = await startCluster({ [one]: [{ body: live() }], ...answers });
  const victim = await startConnectedVictim(configMap("web"), server);
  const params = {
    uri: pathToFileURL(join(victim.sandbox.workspace, "web.yaml")).href,
    position: { line: 0, character: 0 },
  };
  const plan = await victim.ask(
    "plan",
    victim.editor.connection.sendRequest<DryRunPlanResponse>(dryRunPlanRequest, params),
  );
  const agreed = plan !== undefined && "plan" in plan ? plan.plan : undefined;
  await victim.ask("dry run", victim.editor.connection.sendRequest(dryRunRequest, { ...params, agreed }));
  expect(await victim.stop()).toEqual([]);
  expect(server.requests.filter((path) => path.includes("fieldManager="))).toHaveLength(sent);
});

import { expect, test } from "vitest";
import type { ApiServerConnection } from "../../../../server/io/cluster/connection.ts";
import { createDryRunSender } from "../../../../server/io/cluster/dryRun.ts";
import type { ApiAnswer, ApiRequest } from "../../../../server/io/cluster/model.ts";
import type { DryRunAnswer } from "../../../../server/io/cluster/ports.ts";
import type { RestLocation } from "../../../../server/io/cluster/restLocation.ts";
import type { OpenApiClient } from "../../../../server/io/cluster/schemas/openapi.ts";
import { parseJson, printJson } from "../../../../shared/fieldpath/json.ts";

const place: RestLocation = {
  key: { apiVersion: "apps/v1", kind: "Deployment", namespace: "shop", name: "web" },
  resource: "deployments",
  collectionPath: "/apis/apps/v1/namespaces/shop/deployments",
  source: { from: "cluster", context: "test", namespace: "shop", namespaceAssumed: false },
};
const object = new Map([["kind", "Deployment"]]);
const signal = new AbortController().signal;
const body = (value: object) => parseJson(JSON.stringify(value)).value;
const allowed: ApiAnswer = { state: "ok", body: body({ status: { allowed: true } }) };
const forbidden: ApiAnswer = { state: "ok", body: body({ status: { allowed: false } }) };

/** Access reviews get these responses in order, and the last repeats; the PATCH gets `patched`. */
function createFakeConnection(
  reviews: readonly ApiAnswer[],
  patched: ApiAnswer,
): { readonly asks: ApiRequest[]; readonly connection: ApiServerConnection } {
  const asks: ApiRequest[] = [];
  const left = [...reviews];
  const send = async (ask: ApiRequest): Promise<ApiAnswer> => {
    asks.push(ask);
    return ask.method === "POST" ? ((left.length > 1 ? left.shift() : left[0]) as ApiAnswer) : patched;
  };
  return {
    asks,
    connection: {
      send,
      get: (path) => send({ path }),
      streamWatch: (path) => send({ path }),
      resetBackoff: () => undefined,
      close: () => undefined,
    },
  };
}

/** What the server's OpenAPI declares. */
const declares = (
  told: Awaited<ReturnType<OpenApiClient["supportsDryRun"]>>,
): Pick<OpenApiClient, "supportsDryRun"> => ({
  supportsDryRun: async () => told,
});

async function run(
  reviews: readonly ApiAnswer[],
  patched: ApiAnswer,
  creates = false,
): Promise<{ asks: ApiRequest[]; answer: DryRunAnswer }> {
  const { asks, connection } = createFakeConnection(reviews, patched);
  const request = { object, manager: "team cd", force: true, createsObject: creates };
  return { asks, answer: await createDryRunSender(connection, declares(true))(place, request, signal) };
}

test("an apply is sent as a dry run, with its field manager and options", async () => {
  const { asks, answer } = await run([allowed], { state: "ok", body: object });
  expect(answer).toEqual({ state: "answered", outcome: { kind: "accepted", object } });
  expect(asks.map(({ method, path }) => `${method} ${path}`)).toEqual([
    "POST /apis/authorization.k8s.io/v1/selfsubjectaccessreviews",
    "PATCH /apis/apps/v1/namespaces/shop/deployments/web?dryRun=All&fieldManager=team+cd&force=true&fieldValidation=Strict",
  ]);
  expect(JSON.parse(asks[0]?.body ?? "")).toMatchObject({
    spec: {
      resourceAttributes: {
        group: "apps",
        version: "v1",
        resource: "deployments",
        namespace: "shop",
        name: "",
        verb: "patch",
      },
    },
  });
  expect(asks[1]).toMatchObject({ contentType: "application/apply-patch+yaml", body: printJson(object) });
});

test.each<{ name: string; reviews: readonly ApiAnswer[]; creates: boolean; says: string }>([
  { name: "patch", reviews: [forbidden], creates: false, says: "the right to patch" },
  { name: "create a missing object", reviews: [allowed, forbidden], creates: true, says: "the right to create" },
])("without the right to $name nothing is sent", async ({ reviews, creates, says }) => {
  const { asks, answer } = await run(reviews, { state: "ok", body: object }, creates);
  expect(asks.filter(({ method }) => method === "PATCH")).toEqual([]);
  expect(answer).toMatchObject({ state: "denied", message: expect.stringContaining(says) });
});

test.each<{ name: string; got: ApiAnswer; answer: object }>([
  {
    name: "a conflict",
    got: {
      state: "unreachable",
      message: "HOST answered HTTP 409",
      status: 409,
      body: body({
        message: "Apply failed",
        details: { causes: [{ message: 'conflict with "hpa"', field: ".spec.replicas" }] },
      }),
    },
    answer: {
      state: "answered",
      outcome: {
        kind: "refused",
        code: 409,
        message: "Apply failed",
        causes: [{ message: 'conflict with "hpa"', field: ".spec.replicas" }],
      },
    },
  },
  {
    name: "a webhook that denies",
    got: {
      state: "denied",
      message: "denied",
      status: 403,
      body: body({ message: "admission webhook denied the request" }),
    },
    answer: {
      state: "answered",
      outcome: { kind: "refused", code: 403, message: "admission webhook denied the request" },
    },
  },
  {
    name: "a missing namespace",
    got: { state: "notFound", name: "shop", message: 'namespaces "shop" not found' },
    answer: { state: "answered", outcome: { kind: "refused", code: 404, message: 'namespaces "shop" not found' } },
  },
  {
    name: "an overloaded server",
    got: {
      state: "unreachable",
      message: "HOST answered HTTP 503",
      status: 503,
      body: body({ message: "overloaded" }),
    },
    answer: { state: "unreachable", message: "HOST answered HTTP 503" },
  },
  {
    name: "no answer",
    got: { state: "slow", message: "HOST did not answer" },
    answer: { state: "slow", message: "HOST did not answer" },
  },
])("$name", async ({ got, answer }) => {
  expect((await run([allowed], got)).answer).toMatchObject(answer);
});

test("access reviews are cached", async () => {
  const { asks, connection } = createFakeConnection([allowed], { state: "ok", body: object });
  const send = createDryRunSender(connection, declares(true));
  for (let i = 0; i < 3; i++) await send(place, { object, manager: "ci", force: false, createsObject: false }, signal);
  expect(asks.map(({ method }) => method)).toEqual(["POST", "PATCH", "PATCH", "PATCH"]);
});

test.each<[string, Awaited<ReturnType<OpenApiClient["supportsDryRun"]>>, object]>([
  [
    "declares no dry run",
    false,
    { state: "off", message: expect.stringMatching(/^The server doesn't say .* might store it: nothing was sent$/) },
  ],
  [
    "publishes nothing",
    { state: "notFound", name: undefined, message: "404" },
    { state: "off", message: expect.stringMatching(/might store it/) },
  ],
  ["is unreachable", { state: "slow", message: "no answer" }, { state: "slow", message: "no answer" }],
])("a server that %s is sent nothing: it could store the object", async (_, told, expected) => {
  const { asks, connection } = createFakeConnection([allowed], { state: "ok", body: object });
  const request = { object, manager: "ci", force: false, createsObject: false };
  expect(await createDryRunSender(connection, declares(told))(place, request, signal)).toEqual(expected);
  expect(asks).toEqual([]);
});

test("a role that names the object is enough", async () => {
  const { asks, answer } = await run([forbidden, allowed], { state: "ok", body: object });
  expect(JSON.parse(asks[1]?.body ?? "")).toMatchObject({ spec: { resourceAttributes: { name: "web" } } });
  expect(answer.state).toBe("answered");
});

import { expect, test } from "vitest";
import { listObjects } from "../../../../server/io/cluster/listObjects.ts";
import { fakeConnection } from "../../../support/connection.ts";

const resource = { apiVersion: "a.test/v1", kind: "App", plural: "apps", usualNamespace: "apps" };
const firstPage = "/apis/a.test/v1/namespaces/team/apps?limit=100";
const unfinishedPage = { items: [{}], metadata: { continue: "more" } };
const fullPage = { ...unfinishedPage, items: Array.from({ length: 100 }, () => ({})) };
const tooLarge = { state: "unreachable", message: "the answer is larger than 32 MB" };
const nextPage = `${firstPage}&continue=more`;

test.each<[string, Record<string, object>, object]>([
  ["a missing CRD", {}, { objects: [] }],
  [
    "two pages",
    { [firstPage]: unfinishedPage, [nextPage]: { items: [{}] } },
    { objects: [expect.anything(), expect.anything()] },
  ],
  ["a denial", { [firstPage]: { state: "denied", message: "no" } }, { problem: "no", isDenied: true }],
  [
    "an outage",
    { [firstPage]: { state: "unreachable", message: "down", retryAfterMs: 1_000 } },
    { problem: "down", isUnanswered: true },
  ],
  [
    "pages that are too large",
    {
      [firstPage]: tooLarge,
      [firstPage.replace("100", "20")]: unfinishedPage,
      [nextPage.replace("100", "20")]: tooLarge,
      [nextPage.replace("100", "4")]: { items: [{}] },
    },
    { objects: [expect.anything(), expect.anything()] },
  ],
  ["a missing second page", { [firstPage]: unfinishedPage }, { problem: "404 page not found", isUnanswered: true }],
  ["endless pages", { [firstPage]: fullPage, [nextPage]: fullPage }, { problem: "there are more than 5000" }],
])("a list gives its objects or a problem: %s", async (_, answers, expected) => {
  expect(await listObjects(fakeConnection(answers), resource, "team", new AbortController().signal)).toEqual(expected);
});

test("a list whose objects are shrunk may be longer", async () => {
  const longPage = { ...unfinishedPage, items: Array.from({ length: 6_000 }, () => ({})) };
  const connection = fakeConnection({ [firstPage]: longPage, [nextPage]: { items: [{}] } });
  const list = await listObjects(connection, { ...resource, shrink: () => 1 }, "team", new AbortController().signal);
  expect(list).toEqual({ objects: Array.from({ length: 6_001 }, () => 1) });
});

test("a failed list of Secrets does not quote the server", async () => {
  const failure = { state: "unreachable", status: 500, message: "HTTP 500: canary", redactedMessage: "HTTP 500" };
  const secrets = { ...resource, kind: "Secret" };
  const list = await listObjects(
    fakeConnection({ [firstPage]: failure }),
    secrets,
    "team",
    new AbortController().signal,
  );
  expect(list).toEqual({ problem: "HTTP 500", isUnanswered: true });
});

test("an invalid namespace is never sent", async () => {
  const connection = fakeConnection();
  expect(await listObjects(connection, resource, "..", new AbortController().signal)).toHaveProperty("problem");
  expect(connection.requests).toEqual([]);
});

test.each<[string, object | undefined, object]>([
  ["no object", { items: [] }, { objects: [] }],
  ["many objects", { ...unfinishedPage, items: [{ spec: { token: "x" } }] }, { objects: [new Map()] }],
  ["a 404", undefined, { problem: "404 page not found", isUnanswered: true }],
])("a probe is empty only if the server lists nothing: %s", async (_, page, expected) => {
  const connection = fakeConnection(page && { "/apis/a.test/v1/apps?limit=1": page });
  const probe = { ...resource, isProbe: true } as const;
  expect(await listObjects(connection, probe, undefined, new AbortController().signal)).toEqual(expected);
});

test("a list with `maxItems` takes one request, also if the server ignores the limit", async () => {
  const query = { ...resource, labelSelector: "a=b,!c", maxItems: 1 };
  for (const page of [unfinishedPage, { items: [{}, {}] }]) {
    const connection = fakeConnection({ "/apis/a.test/v1/apps?limit=1&labelSelector=a%3Db%2C!c": page });
    const list = await listObjects(connection, query, undefined, new AbortController().signal);
    expect(list).toEqual({ objects: [expect.anything()], isPartial: true });
    expect(connection.requests).toHaveLength(1);
  }
});

import { expect, test } from "vitest";
import type { ApiAnswer, ApiRequest } from "../../../server/cluster/model.ts";
import { createReleaseObjectFinder } from "../../../server/cluster/releaseObjects.ts";
import { parseJson } from "../../../shared/fieldpath/json.ts";

const denied: ApiAnswer = { state: "denied", message: "forbidden" };
const item = (name: string, release = "web", more: object = {}): object => ({
  metadata: {
    name,
    namespace: "shop",
    annotations: { "meta.helm.sh/release-name": release, "meta.helm.sh/release-namespace": "shop" },
    ...more,
  },
});
const page = (items: readonly object[], next = ""): ApiAnswer => ({
  state: "ok",
  body: parseJson(JSON.stringify({ items, metadata: { continue: next } })).value,
});

function serve(kind: string, answer: (path: string) => ApiAnswer) {
  const requests: ApiRequest[] = [];
  const send = async (request: ApiRequest): Promise<ApiAnswer> => {
    requests.push(request);
    return answer(request.path);
  };
  const kinds = [{ apiVersion: "v1", kind, resource: `${kind.toLowerCase()}s`, namespaced: true, verbs: [], subresources: [] }];
  const finder = createReleaseObjectFinder({ send }, { listableKinds: async () => kinds });
  return { requests, find: (name = "web") => finder.find({ name, namespace: "shop" }, [], new AbortController().signal) };
}

test("reads all pages once for all releases, and leaves out copied annotations", async () => {
  const copy = item("copy", "web", { ownerReferences: [{ kind: "Deployment" }] });
  const { find, requests } = serve("Service", (path) =>
    path.includes("continue=") ? page([item("b"), item("c", "api")]) : page([item("a"), copy], "2"),
  );
  expect(await find()).toMatchObject({ objects: [{ name: "a" }, { name: "b" }], unlistedKinds: [] });
  expect(await find("api")).toMatchObject({ objects: [{ name: "c" }] });
  expect(requests).toHaveLength(2);
});

test("falls back to the release's namespace", async () => {
  const { find } = serve("Service", (path) => (path.includes("/namespaces/shop/") ? page([item("a")]) : denied));
  expect(await find()).toMatchObject({ objects: [{ name: "a" }], unlistedKinds: [] });
});

test.each([
  ["is forbidden", denied],
  ["never ends", page([], "more")],
])("names a kind whose list %s", async (_, answer) => {
  expect(await serve("Service", () => answer).find()).toMatchObject({ objects: [], unlistedKinds: ["Service"] });
});

test("asks only for the metadata of Secrets, and only in the release's namespace", async () => {
  const { find, requests } = serve("Secret", () => page([]));
  await find();
  expect(requests).toEqual([
    {
      path: expect.stringContaining("/namespaces/shop/secrets?"),
      accept: "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1",
    },
  ]);
});

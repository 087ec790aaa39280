import { expect, test } from "vitest";
import { findNamespaces } from "../../../../server/io/cluster/findNamespaces.ts";
import type { ApiAnswer } from "../../../../server/io/cluster/model.ts";
import type { RestLocation } from "../../../../server/io/cluster/restLocation.ts";
import { fromPlainJson } from "../../../../shared/fieldpath/value.ts";

const location: RestLocation = {
  key: { apiVersion: "apps/v1", kind: "Deployment", name: "web", namespace: "default" },
  resource: "deployments",
  collectionPath: "/apis/apps/v1/namespaces/default/deployments",
  source: { from: "cluster", context: "test", namespace: "default", namespaceAssumed: true },
};

/** Searches a server that has these lists, and refuses every other. */
async function search(lists: Record<string, Record<string, string>[]>) {
  const paths: string[] = [];
  async function send({ path }: { path: string }): Promise<ApiAnswer> {
    paths.push(path);
    const items = lists[path.replace(/\?.*/, "")]?.map((metadata) => ({ metadata }));
    if (items === undefined) return { state: "denied", message: "forbidden" };
    return { state: "ok", body: fromPlainJson({ items }) };
  }
  return { found: await findNamespaces({ send }, location, new AbortController().signal), paths };
}

test("one list finds an object in all namespaces", async () => {
  const { found, paths } = await search({
    "/apis/apps/v1/deployments": [
      { name: "web", namespace: "shop" },
      { name: "other", namespace: "blog" },
      { name: "web", namespace: "../secrets" },
    ],
  });
  expect(found).toEqual(["shop"]);
  expect(paths).toEqual(["/apis/apps/v1/deployments?fieldSelector=metadata.name%3Dweb&limit=100"]);
});

test("a user who may not list the kind everywhere gets the namespaces in which they may", async () => {
  const { found } = await search({
    "/api/v1/namespaces": [{ name: "closed" }, { name: "empty" }, { name: "shop" }],
    "/apis/apps/v1/namespaces/empty/deployments": [],
    "/apis/apps/v1/namespaces/shop/deployments": [{ name: "web", namespace: "shop" }],
  });
  expect(found).toEqual(["shop"]);
});

test("the refused requests are bounded", async () => {
  const namespaces = Array.from({ length: 500 }, (_, index) => ({ name: `team-${index}` }));
  expect((await search({ "/api/v1/namespaces": namespaces })).paths).toHaveLength(32);
  expect((await search({})).paths).toHaveLength(2);
});

test("a failed request is no empty result", async () => {
  const send = async (): Promise<ApiAnswer> => ({ state: "unreachable", message: "connection reset" });
  expect(await findNamespaces({ send }, location, new AbortController().signal)).toBeUndefined();
});

import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { createDiscoveryClient } from "../../../../server/io/cluster/schemas/discovery.ts";
import { fakeConnection } from "../../../support/connection.ts";

const never = new AbortController().signal;
const verbs = ["get", "list", "patch"];

/**
 * A group as aggregated discovery lists it: each resource as "plural Kind", with a leading "!" if it is cluster-scoped.
 */
function group(name: string, versions: Readonly<Record<string, readonly string[] | "stale">>): object {
  return {
    metadata: { name },
    versions: Object.entries(versions).map(([version, resources]) => ({
      version,
      freshness: resources === "stale" ? "Stale" : "Current",
      resources: (resources === "stale" ? [] : resources).map((text) => {
        const [resource = "", kind, ...subresources] = text.replace("!", "").split(" ");
        const responseKind = { group: name, version, kind };
        return {
          ...{ resource, responseKind, scope: text.startsWith("!") ? "Cluster" : "Namespaced", verbs },
          subresources: subresources.map((subresource) => ({ subresource, responseKind, verbs })),
        };
      }),
    })),
  };
}

const createAggregatedList = (...items: object[]): object => ({
  kind: "APIGroupDiscoveryList",
  apiVersion: "apidiscovery.k8s.io/v2",
  items,
});
const legacy = (...resources: object[]): object => ({ kind: "APIResourceList", groupVersion: "any", resources });

beforeEach(() => void vi.useFakeTimers({ toFake: ["performance"] }));
afterEach(() => void vi.useRealTimers());

test("aggregated discovery finds all kinds without per-group requests", async () => {
  const groups = createAggregatedList(
    group("apps", { v1: ["deployments Deployment scale status"] }),
    group("x.dev", { v1: ["!gadgets Gadget"] }),
  );
  const connection = fakeConnection({ "/apis": groups, "/api": createAggregatedList(group("", { v1: ["pods Pod"] })) });
  const discovery = createDiscoveryClient(connection);
  expect(await discovery.findResource("apps/v1", "Deployment", never)).toEqual({
    state: "found",
    resource: {
      resource: "deployments",
      namespaced: true,
      verbs,
      subresources: ["scale", "status"],
      served: ["apps/v1"],
    },
  });
  expect(await discovery.findResource("x.dev/v1", "Gadget", never)).toMatchObject({
    resource: { namespaced: false, subresources: [] },
  });
  expect(await discovery.findResource("v1", "Pod", never)).toMatchObject({ resource: { resource: "pods" } });
  expect(connection.requests).toEqual(["/apis", "/api"]);
});

test.each<[string, object | undefined]>([
  ["does not aggregate", { kind: "APIGroupList", groups: [] }],
  ["does not show its groups", { state: "denied", message: "forbidden" }],
  ["has no such path", undefined],
])("a server that %s is queried per group-version", async (_, apis) => {
  const list = legacy(
    { name: "gadgets", kind: "Gadget", namespaced: true, verbs },
    { name: "gadgets/scale", kind: "Scale", namespaced: true, verbs },
    { name: "views", kind: "Gadget", namespaced: true, verbs },
  );
  const connection = fakeConnection({ "/apis/x.dev/v1": list, ...(apis && { "/apis": apis }) });
  const discovery = createDiscoveryClient(connection);
  for (let times = 0; times < 2; times++) {
    expect(await discovery.findResource("x.dev/v1", "Gadget", never)).toEqual({
      state: "found",
      resource: { resource: "gadgets", namespaced: true, verbs, subresources: ["scale"] },
    });
  }
  expect(connection.requests).toEqual(["/apis", "/apis/x.dev/v1"]);
});

test.each([
  ["x.dev/v2", "Gadget", "the server knows no kind Gadget in x.dev/v2, only in x.dev/v1, x.dev/v1beta1"],
  [
    "x.dev/v2",
    "Widget",
    "the server knows no kind Widget in x.dev/v2 (of this group it serves x.dev/v1, x.dev/v1beta1)",
  ],
  ["x.dev/v1", "Widget", "the server knows no kind Widget in x.dev/v1 (of this group it serves x.dev/v1beta1)"],
  ["y.dev/v1", "Gadget", "the server knows no kind Gadget in y.dev/v1"],
  ["v1", "Gadget", "the server knows no kind Gadget in v1"],
  ["constructor/v1", "constructor", "the server knows no kind constructor in constructor/v1"],
  ["__proto__/v1", "constructor", `"__proto__/v1" is no GROUP/VERSION`],
])("%s %s is missing, and the message names the served versions", async (apiVersion, kind, message) => {
  const apis = createAggregatedList(group("x.dev", { v1: ["gadgets Gadget"], v1beta1: ["gadgets Gadget"] }));
  const discovery = createDiscoveryClient(
    fakeConnection({ "/apis": apis, "/api": createAggregatedList(group("", { v1: ["pods Pod"] })) }),
  );
  expect(await discovery.findResource(apiVersion, kind, never)).toEqual({
    state: "notFound",
    name: undefined,
    message,
  });
});

test("an unavailable APIService is unreachable, not a missing kind", async () => {
  const discovery = createDiscoveryClient(
    fakeConnection({ "/apis": createAggregatedList(group("metrics.k8s.io", { v1beta1: "stale" })) }),
  );
  expect(await discovery.findResource("metrics.k8s.io/v1beta1", "PodMetrics", never)).toEqual({
    state: "unreachable",
    message: "the server behind metrics.k8s.io/v1beta1 does not answer the API server",
  });
});

test.each(["signedOut", "unreachable", "slow"])("a server that is %s gets no fallback requests", async (state) => {
  const connection = fakeConnection({ "/apis": { state, message: "no" } });
  expect(await createDiscoveryClient(connection).findResource("x.dev/v1", "Gadget", never)).toMatchObject({
    state,
    message: "no",
  });
  expect(connection.requests).toEqual(["/apis"]);
});

test("a missing kind triggers rediscovery, rate-limited", async () => {
  const connection = fakeConnection({ "/apis": createAggregatedList(group("x.dev", { v1: ["gadgets Gadget"] })) });
  const discovery = createDiscoveryClient(connection);
  const find = async (kind: string): Promise<string | undefined> =>
    (await discovery.findResource("x.dev/v1", kind, never))?.state;
  expect(await find("Widget")).toBe("notFound");
  connection.answer("/apis", createAggregatedList(group("x.dev", { v1: ["gadgets Gadget", "widgets Widget"] })));
  vi.advanceTimersByTime(4_000);
  expect(await find("Widget")).toBe("notFound");
  expect(connection.requests).toHaveLength(1);
  vi.advanceTimersByTime(2_000);
  expect(await find("Widget")).toBe("found");
  expect(await find("Gadget")).toBe("found");
  expect(connection.requests).toHaveLength(2);
});

test("concurrent lookups of missing kinds share one rediscovery", async () => {
  const connection = fakeConnection({ "/apis": createAggregatedList(group("x.dev", { v1: ["gadgets Gadget"] })) });
  const discovery = createDiscoveryClient(connection);
  const findAll = (): Promise<unknown> =>
    Promise.all(Array.from({ length: 20 }, (_, index) => discovery.findResource("x.dev/v1", `Widget${index}`, never)));
  await findAll();
  vi.advanceTimersByTime(6_000);
  await findAll();
  expect(connection.requests).toHaveLength(2);
});

test("discovery is cached until forget()", async () => {
  const connection = fakeConnection({ "/apis": createAggregatedList(group("x.dev", { v1: ["gadgets Gadget"] })) });
  const discovery = createDiscoveryClient(connection);
  await discovery.findResource("x.dev/v1", "Gadget", never);
  vi.advanceTimersByTime(60_000);
  await discovery.findResource("x.dev/v1", "Gadget", never);
  expect(connection.requests).toHaveLength(1);
  connection.answer("/apis", createAggregatedList(group("x.dev", { v1: ["!gadgets Gadget"] })));
  discovery.invalidate();
  expect(await discovery.findResource("x.dev/v1", "Gadget", never)).toMatchObject({ resource: { namespaced: false } });
});

test.each([
  ["gadgets", "x.dev/v1 Gadget"],
  ["Gadget", "x.dev/v1 Gadget"],
  ["gadget.x.dev", "x.dev/v1 Gadget"],
  ["gadgets.v1beta1.x.dev", "x.dev/v1beta1 Gadget"],
  ["gadgets.y.dev", undefined],
  ["pod", "v1 Pod"],
])("resolves the kubectl resource name %s", async (name, kind) => {
  const apis = createAggregatedList(group("x.dev", { v1: ["gadgets Gadget"], v1beta1: ["gadgets Gadget"] }));
  const discovery = createDiscoveryClient(
    fakeConnection({ "/apis": apis, "/api": createAggregatedList(group("", { v1: ["pods Pod"] })) }),
  );
  const found = await discovery.findKindByName(name, never);
  expect(found && ("problem" in found ? found.problem : `${found.apiVersion} ${found.kind}`)).toBe(kind);
});

test.each(["v1", "apps/v1"])("a server that answers 404 to every path is no cluster that lacks %s", async (version) => {
  expect(await createDiscoveryClient(fakeConnection()).findResource(version, "Any", never)).toEqual({
    state: "unreachable",
    message: expect.stringContaining("no Kubernetes API at this address"),
  });
});

import { expect, test } from "vitest";
import { cli } from "../../support/cli.ts";
import { countCalls } from "../../support/countCalls.ts";
import { repositoryWith } from "../../support/repository.ts";

function printPolicy(cidrs: readonly string[], metadata: object = {}): string {
  return JSON.stringify({
    apiVersion: "networking.k8s.io/v1",
    kind: "NetworkPolicy",
    metadata: { name: "p", namespace: "shop", ...metadata },
    spec: {
      podSelector: {},
      policyTypes: ["Ingress"],
      ingress: [{ from: cidrs.map((cidr) => ({ ipBlock: { cidr } })) }],
    },
  });
}

/** Both the cluster and the file have gained a range since the last apply. */
async function countCallsInResolve(name: string, rangeCount: number): Promise<number> {
  const ranges = Array.from({ length: rangeCount }, (_, index) => `10.0.${index}.0/24`);
  const entry = { apiVersion: "networking.k8s.io/v1", fieldsType: "FieldsV1" };
  const live = printPolicy([...ranges, "192.0.2.0/24"], {
    annotations: { "kubectl.kubernetes.io/last-applied-configuration": printPolicy(ranges) },
    managedFields: [
      { ...entry, manager: "kubectl-edit", operation: "Update", fieldsV1: { "f:spec": { "f:ingress": {} } } },
    ],
  });
  const { root } = repositoryWith({ "app.json": printPolicy([...ranges, "198.51.100.0/24"]), "live.json": live });
  return countCalls(name, async () => {
    const { stdout } = await cli("resolve -f app.json --live live.json -o json", { cwd: root });
    expect(stdout).toContain('"merge"');
  });
}

test("ten times the ranges of a policy take about ten times the comparisons", async () => {
  expect(await countCallsInResolve("equalValues", 200)).toBeLessThan(
    12 * (await countCallsInResolve("equalValues", 20)),
  );
});

// Without sharing, it takes about 96,000 calls.
test("the rules share the defaulted copies of a list", async () => {
  expect(await countCallsInResolve("applyDefaults", 200)).toBeLessThan(50_000);
});

/** The cluster has another description for one of 1,000 fields, which lie below `depth` levels. */
async function countCallsInCrdCheck(depth: number): Promise<number> {
  function printCrd(description: string, metadata: object): string {
    const fields = Array.from({ length: 1_000 }, (_, index) => [`field${index}`, { type: "string" }]);
    let schema: object = {
      type: "object",
      properties: { ...Object.fromEntries(fields), last: { type: "string", description } },
    };
    for (let level = 0; level < depth; level++) schema = { type: "object", properties: { inner: schema } };
    const versions = [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema: schema } }];
    return JSON.stringify({
      apiVersion: "apiextensions.k8s.io/v1",
      kind: "CustomResourceDefinition",
      metadata: { name: "bigs.example.com", ...metadata },
      spec: { group: "example.com", names: { kind: "Big", plural: "bigs" }, scope: "Cluster", versions },
    });
  }
  const entry = { manager: "kubectl-edit", operation: "Update", apiVersion: "apiextensions.k8s.io/v1" };
  const managedFields = [{ ...entry, fieldsType: "FieldsV1", fieldsV1: { "f:spec": { "f:versions": {} } } }];
  const { root } = repositoryWith({
    "crd.json": printCrd("mine", {}),
    "live.json": printCrd("theirs", { managedFields }),
  });
  return countCalls("normalizeMap", async () => {
    const { stdout } = await cli("check -f crd.json --live live.json --server-side --field-manager ci", { cwd: root });
    expect(stdout).toContain("versions");
  });
}

test("the fields of a CRD are not normalized again for each level above them", async () => {
  expect(await countCallsInCrdCheck(4)).toBeLessThan(2 * (await countCallsInCrdCheck(0)));
});

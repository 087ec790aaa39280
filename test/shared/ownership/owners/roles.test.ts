/** Roles from what an entry holds. The names are unlisted unless a case is about its name. */
import { describe, expect, test } from "vitest";
import { fromPlainJson } from "../../../../shared/fieldpath/value.ts";
import { decodeLiveObject } from "../../../../shared/ownership/model/snapshot.ts";
import { managerProfiles } from "../../../../shared/ownership/owners/managerTable.ts";
import { listEvidentControllers } from "../../../../shared/ownership/owners/roleEvidence.ts";
import { classifyManager, describeRole, listUnknownManagers } from "../../../../shared/ownership/owners/roles.ts";

const names = { aliases: {}, us: [] };

/** Each path is a list of keys with spaces between them. "." stands for the map itself. */
function createEntry(manager: string, apiVersion: string, paths: readonly string[], more: object = {}) {
  const fieldsV1: Record<string, object> = {};
  for (const path of paths) {
    let node = fieldsV1;
    for (const key of path.split(" ").map((name) => (/^(?:\.$|[kv]:)/.test(name) ? name : `f:${name}`))) {
      node[key] ??= {};
      node = node[key] as Record<string, object>;
    }
  }
  return { manager, operation: "Update", apiVersion, fieldsType: "FieldsV1", fieldsV1, ...more };
}

const createdAt = "2026-01-01T00:00:00Z";

function readFirst(...managedFields: readonly object[]) {
  const live = decodeLiveObject(fromPlainJson({ metadata: { creationTimestamp: createdAt, managedFields } }));
  const entry = live.managedFields.find(({ manager }) => manager === (managedFields[0] as { manager: string }).manager);
  if (entry === undefined) throw new Error(live.problems.join());
  return { context: { names, live }, entry };
}

function describeFirst(...managedFields: readonly object[]) {
  const { context, entry } = readFirst(...managedFields);
  return describeRole(context, entry);
}

const custom = "example.test/v1";
const admission = "admissionregistration.k8s.io/v1";
const finalizer = 'metadata finalizers v:"example.test/hold"';
const hook = 'webhooks k:{"name":"a"}';

test.each([
  ["Go-http-client", custom, [finalizer, "spec zone"], "a controller (holds a finalizer)"],
  ["Go-http-client", custom, ["spec zone"], undefined],
  ["kubectl-patch", custom, [finalizer], "an edit by hand"],
  ["tuner", custom, ["status phase"], "a controller (writes status)"],
  [
    "tuner",
    "apps/v1",
    ['metadata ownerReferences k:{"uid":"1"}', "spec selector"],
    "a controller (sets an owner reference)",
  ],
  ["tuner", admission, [`${hook} clientConfig caBundle`], "a controller (writes a caBundle)"],
  [
    "tuner",
    admission,
    [`${hook} clientConfig caBundle`, `${hook} sideEffects`],
    "probably a deployment tool (created the object)",
  ],
  ["tuner", custom, [finalizer, "spec .", "spec size"], "probably a deployment tool (created the object)"],
  ["tuner", "coordination.k8s.io/v1", ["spec renewTime"], "a controller (holds a lock)"],
  [
    "tuner",
    "v1",
    ["metadata annotations meta.helm.sh/release-name"],
    "a deployment tool (holds tracking labels or annotations)",
  ],
  ["tuner", "v1", ["metadata annotations kustomize.toolkit.fluxcd.io/prune", "data a"], undefined],
  ["tuner", "apps/v1", ["spec selector", "spec replicas"], "probably a deployment tool (created the object)"],
  ["db-operator", "apps/v1", ["spec selector", "spec replicas"], undefined],
  ["node-autoscaler-operator", "v1", ["data health"], undefined],
  ["tuner", "v1", ["spec selector"], undefined],
  ["tuner", "v1", ["metadata annotations example.test/seen"], "probably a controller (only annotates)"],
  ["tuner", "v1", ["data tls.crt"], "probably a controller (writes a certificate)"],
  ["kubectl", custom, ["spec .", "spec size"], "a deployment tool"],
  ["kubectl", custom, ["spec size"], "an edit by hand"],
])("%s at %s with %j is %s", (manager, apiVersion, paths, role) =>
  expect(describeFirst(createEntry(manager, apiVersion, paths))).toBe(role),
);

test("a manager that also writes the status is a controller in its other entry", () => {
  const status = createEntry("okhttp", custom, ["status phase"], { subresource: "status" });
  const { context } = readFirst(createEntry("okhttp", custom, ["spec zone"]), status);
  const entry = context.live.managedFields.find(({ subresource }) => subresource === "");
  expect(entry && describeRole(context, entry)).toBe("a controller (writes status)");
});

test("an entry from the creation made the object only if it holds most of it", () => {
  const small = createEntry("tuner", "v1", ["data a"], { time: createdAt });
  const large = createEntry("shipit", "v1", ["data b", "data c"], { time: createdAt });
  expect(describeFirst(small, large)).toBeUndefined();
  expect(describeFirst(large, small)).toBe("probably a deployment tool (created the object)");
});

test("an applied manifest with a finalizer is no controller's", () => {
  expect(describeFirst(createEntry("team", custom, [finalizer, "spec size"], { operation: "Apply" }))).toBeUndefined();
});

describe("evidence from another object", () => {
  const other = readFirst(createEntry("tuner", custom, [finalizer]), createEntry("Go-http-client", custom, [finalizer]))
    .context.live;
  const describeWithOther = (manager: string) => {
    const { context, entry } = readFirst(createEntry(manager, "v1", ["data a"]));
    return describeRole({ ...context, evidentControllers: listEvidentControllers(other) }, entry);
  };

  test("counts for the same name", () =>
    expect(describeWithOther("tuner")).toBe("a controller (reconciles other objects)"));
  test("does not count for a library's name", () => expect(describeWithOther("Go-http-client")).toBeUndefined());
});

test("the user's role wins over evidence, and ends the offer to give one", () => {
  const { context, entry } = readFirst(createEntry("tuner", "apps/v1", ["spec selector"]));
  const configured = { ...context, names: { ...names, roles: { tuner: "hand" as const } } };
  expect(describeRole(configured, entry)).toBe("an edit by hand (by your .field-ownership.yaml)");
  expect(listUnknownManagers(context, [entry])).toEqual(["tuner"]);
  expect(listUnknownManagers(configured, [entry])).toEqual([]);
});

test.each([
  ["Headlamp 0.39.0 (linux", "hand"],
  ["k9s.exe", "hand"],
  ["k9s_v0.32.5", "hand"],
  ["helm3.exe", "deployer"],
  ["helm-v3.19.0", "deployer"],
  ["cert-manager-cainjector.exe", "controller"],
  ["k9", "unknown"],
])("the name %s has the role %s", (manager, role) => {
  const { context, entry } = readFirst(createEntry(manager, "v1", ["data a"]));
  expect(classifyManager(context, entry).role).toBe(role);
});

test("no row of the table is shadowed by an earlier one for the same entries", () => {
  const keys = managerProfiles.map(({ name, operation, subresource }) => [name, operation, subresource].join());
  expect(keys.filter((key, index) => keys.indexOf(key) !== index)).toEqual([]);
});

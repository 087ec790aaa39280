/** The scope and the kind of a CRD are immutable once it is established. */
import { expect, onTestFinished, test } from "vitest";
import { createHelmProject, findFinding } from "./helmProject.ts";
import { sharedServer } from "./sharedServer.ts";

const cluster = sharedServer();

test.each([
  ["Namespaced", "Cluster"],
  ["kind: Gear", "kind: Cog"],
])("changing %s to %s is an error, and no command deletes the CRD", async (from, to) => {
  const { namespace, write, kubectl, check } = createHelmProject(cluster, "helm4");
  const text = `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: gears.${namespace}.example.org}
spec:
  group: ${namespace}.example.org
  scope: Namespaced
  names: {plural: gears, kind: Gear}
  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]
`;
  write("crd.yaml", text);
  await kubectl("apply --server-side -f crd.yaml");
  onTestFinished(async () => void (await kubectl("delete -f crd.yaml")));
  await kubectl("wait --for=jsonpath={.status.conditions[1].status}=True -f crd.yaml");
  write("crd.yaml", text.replace(from, to));
  const finding = findFinding(await check("--server-side -f crd.yaml"), "immutable-field");
  expect([finding?.severity, finding?.command]).toEqual(["error", undefined]);
  await expect(kubectl("apply --server-side -f crd.yaml")).rejects.toThrow("field is immutable");
});

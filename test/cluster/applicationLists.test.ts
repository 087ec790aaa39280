/** An ApplicationSet's deletions, as users with different permissions to list Applications see them. */
import { expect, test, vi } from "vitest";
import { parseAllDocuments } from "yaml";
import { createHelmProject } from "./helmProject.ts";
import { define } from "./play.ts";
import { installedText } from "./repositories/repository.ts";
import { sharedServer } from "./sharedServer.ts";

const cluster = sharedServer();
const apiVersion = "argoproj.io/v1alpha1";
const setDefinition = `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: applicationsets.argoproj.io}
spec: {group: argoproj.io, scope: Namespaced, names: {kind: ApplicationSet, plural: applicationsets},
  versions: [{name: v1alpha1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]}`;

test("the deletions are planned with permission to list the set's namespace, and are a gap without it", {
  timeout: 120_000,
}, async () => {
  await define(
    cluster,
    String(parseAllDocuments(installedText()).find((crd) => crd.getIn(["spec", "group"]) === "argoproj.io")),
  );
  await define(cluster, setDefinition);
  const { namespace, write, kubectl, check } = createHelmProject(cluster, "helm4");
  const spec = {
    project: "default",
    source: { repoURL: "https://example.test/fleet.git", path: "web" },
    destination: { name: "in-cluster" },
  };
  const setSpec = { generators: [{ list: { elements: [] } }], template: { metadata: { name: "{{name}}" }, spec } };
  write(
    "set.yaml",
    JSON.stringify({ apiVersion, kind: "ApplicationSet", metadata: { name: namespace, namespace }, spec: setSpec }),
  );
  await kubectl(`create namespace ${namespace}`);
  const uid = await kubectl("apply --server-side -f set.yaml -o jsonpath={.metadata.uid}");
  const ownerReferences = [{ apiVersion, kind: "ApplicationSet", name: namespace, uid }];
  await cluster.create({
    apiVersion,
    kind: "Application",
    metadata: { name: "web", namespace, ownerReferences },
    spec,
  });
  async function checkAs(context: string) {
    const { actions, gaps } = await check(`-f set.yaml --context ${context}`);
    return [actions["Application web"], gaps];
  }

  expect(await checkAs("admin")).toEqual(["delete", []]);
  expect(await checkAs("getter")).toEqual([
    undefined,
    [expect.stringMatching(/^deletions were not checked: .*"getter" cannot list/)],
  ]);

  await kubectl("create role argo --verb=get,list --resource=applications.argoproj.io,applicationsets.argoproj.io");
  await kubectl("create rolebinding argo --role=argo --user=nobody");
  await vi.waitFor(
    () => cluster.must({ path: `/apis/${apiVersion}/namespaces/${namespace}/applications`, user: "nobody" }),
    100_000,
  );
  expect(await checkAs("nobody")).toEqual(["delete", []]);
});

/** Which objects of a chart go through kustomize for a post-renderer. */
import { expect, test } from "vitest";
import { patchAffectedObjects } from "../../../../server/desiredState/deployers/helm/affectedObjects.ts";
import type { RenderedObject } from "../../../../server/desiredState/render/model.ts";
import { fromPlainJson, stringAt } from "../../../../shared/fieldpath/value.ts";

function createObject(kind: string, name: string, rest: object = {}, metadata: object = {}): RenderedObject {
  return {
    value: fromPlainJson({ apiVersion: "v1", kind, metadata: { name, ...metadata }, ...rest }),
    sources: new Map(),
  };
}

const chart = [
  createObject("Pod", "web", { spec: { containers: [{ name: "main", image: "web:1" }] } }),
  createObject("Pod", "worker"),
  createObject("ServiceAccount", "runner"),
  createObject("RoleBinding", "readers", { subjects: [{ kind: "ServiceAccount", name: "runner" }] }),
];
const getName = ({ value }: RenderedObject): string | undefined => stringAt(value, "metadata", "name");
const patchOf = (target: object): object => ({ patches: [{ target, patch: "[]" }] });
const allNames = "web worker runner readers";

/** Lists the names of the objects in each run of kustomize. */
async function listRuns(options: object, objects = chart, edit = (object: RenderedObject) => object) {
  const runs: string[] = [];
  const result = await patchAffectedObjects(objects, fromPlainJson(options), async (sent) => {
    runs.push(sent.map(getName).join(" "));
    return sent.map(edit);
  });
  expect(result.map(getName).sort()).toEqual(objects.map(edit).map(getName).sort());
  return runs;
}

test.each<[string, object, string]>([
  ["a kind and a name", patchOf({ kind: "Pod", name: "worker" }), "worker"],
  ["a kind", patchOf({ kind: "Pod" }), "web worker"],
  ["a pattern", patchOf({ kind: "Pod", name: "w.*" }), "web worker"],
  ["labels", patchOf({ labelSelector: "app=web" }), allNames],
  ["its own content", { patches: [{ patch: "kind: Pod" }] }, allNames],
  ["an object that others refer to", patchOf({ kind: "ServiceAccount", name: "runner" }), "runner readers"],
  ["an image", { images: [{ name: "web", newTag: "2" }] }, "web"],
  ["nothing, which kustomize must still validate", patchOf({ kind: "Secret" }), "web"],
])("a patch that selects by %s", async (_, options, sent) => {
  expect(await listRuns(options)).toEqual([sent]);
});

test.each<[string, RenderedObject, string]>([
  ["converts", createObject("Secret", "odd", {}, { annotations: { port: 80 } }), "worker odd"],
  [
    "drops",
    createObject("Secret", "odd", {}, { annotations: { "config.kubernetes.io/local-config": "true" } }),
    "worker odd",
  ],
  ["may refuse as a duplicate", createObject("Pod", "web", {}, { namespace: "default" }), "web worker web"],
])("an object that kustomize %s is sent without a patch", async (_, object, sent) => {
  expect(await listRuns(patchOf({ kind: "Pod", name: "worker" }), [...chart, object])).toEqual([sent]);
});

test("all objects are sent once a patch renames one", async () => {
  const rename = (object: RenderedObject) => (getName(object) === "worker" ? createObject("Pod", "queue") : object);
  expect(await listRuns(patchOf({ kind: "Pod", name: "worker" }), chart, rename)).toEqual(["worker", allNames]);
});

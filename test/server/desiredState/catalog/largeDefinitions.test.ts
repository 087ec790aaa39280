/** Builds share the parse of a large file of CRDs, and locate the fields of its schemas on demand. */
import path from "node:path";
import { expect, test } from "vitest";
import { findKindInCrds, listCrdsLazily } from "../../../../server/io/files/index/customKinds.ts";
import { deployerObject, openCatalog } from "../../../support/catalog.ts";

const definition = `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: widgets.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {kind: Widget, plural: widgets}
  versions:
    - name: v1
      served: true
      storage: true
      schema:
        openAPIV3Schema:
          description: ${"long ".repeat(10_000)}
          type: object
          properties:
            a/b: {type: string, enum: [small, large]}
`;

async function start() {
  const spec = [
    "sourceRef: {kind: GitRepository, name: flux-system}",
    "path: ./crds",
    "postBuild: {substitute: {a: b}}",
  ];
  const { root, catalog, using } = await openCatalog({
    "cluster/crds.yaml": deployerObject("Kustomization", "crds", ...spec),
    "crds/widget.yaml": definition,
  });
  const [unit] = using("crds/widget.yaml");
  if (unit === undefined) throw new Error("no unit");
  return async (text: string, options = {}) =>
    (await catalog.render(unit, { ...options, open: new Map([[path.join(root, "crds/widget.yaml"), text]]) })).rendering
      .objects[0];
}

test("a field that is located on demand has the source that a full trace gives it", async () => {
  const render = await start();
  const full = await render(definition);
  const lazy = await render(definition, { trace: "fields" });
  const omitted = [...(full?.sources ?? [])].filter(([pointer]) => !lazy?.sources.has(pointer));
  expect(omitted).toHaveLength(9);
  expect(omitted.map(([pointer]) => [pointer, lazy?.locateInSchema?.(pointer)])).toEqual(omitted);
});

test("a schema whose syntax tree was released is located as before, in any document and version", async () => {
  const twoVersions =
    definition + definition.slice(definition.indexOf("    - name: v1")).replace("v1", "v2").replace("a/b", "size");
  const text = `# Widgets\n---\n${twoVersions}`;
  const expected = (await (await start())(text))?.sources;
  const render = await start();
  const lazy = await render(text, { trace: "fields" });
  const pointer = "/spec/versions/1/schema/openAPIV3Schema/properties/size/enum/1";
  const { start: from, end } = lazy?.locateInSchema?.(pointer)?.value ?? {};
  expect([from, text.slice(from, end)]).toEqual([text.lastIndexOf("large"), "large"]);
  const listRanges = (sources = expected) => Array.from(sources ?? [], ([at, { key, value }]) => [at, key, value]);
  expect(listRanges((await render(text))?.sources ?? new Map())).toEqual(listRanges());
});

test("two builds share a large CRD until its text changes", async () => {
  const render = await start();
  const first = await render(definition, { trace: "objects" });
  expect((await render(definition, { trace: "objects" }))?.value).toBe(first?.value);
  expect((await render(definition.replace("small", "short"), { trace: "objects" }))?.value).not.toEqual(first?.value);
});

test("a CRD that is listed lazily gives its kind, and a broken one is passed over", () => {
  const definitions = listCrdsLazily(`${definition}  - [\n---\n${definition}`, "crds.yaml");
  expect(findKindInCrds(definitions, "example.com/v1", "Widget")?.kind).toBe("Widget");
  expect(findKindInCrds(definitions, "example.com/v1", "Gadget")).toBeUndefined();
});

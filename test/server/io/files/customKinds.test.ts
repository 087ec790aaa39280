import { rmSync, utimesSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { createWorkspaceFiles, type WorkspaceFilesOptions } from "../../../../server/io/files/files.ts";
import { createWorkspaceCrdIndex, parseCrds } from "../../../../server/io/files/index/customKinds.ts";
import type { CustomKind } from "../../../../shared/schema/fromCrd.ts";
import { getFieldType, resolveSchemaType } from "../../../../shared/schema/resolve.ts";
import { folderWith } from "../../../support/folder.ts";

/** A CRD whose `spec.tags` has this list type, at v1 and, without a schema, v1beta1. */
const definition = (
  kind: string,
  listType: string,
  scope = "Namespaced",
): string => `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: ${kind.toLowerCase()}s.shop.example.org
spec:
  group: shop.example.org
  scope: ${scope}
  names: {plural: ${kind.toLowerCase()}s, kind: ${kind}}
  versions:
    - {name: v1beta1, served: true, storage: false}
    - name: v1
      served: true
      storage: true
      subresources: {status: {}}
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec:
              type: object
              properties:
                tags: {type: array, x-kubernetes-list-type: ${listType}, items: {type: string}}
`;

const listTypeOf = (kind: CustomKind | undefined): string | undefined => {
  const spec = kind && getFieldType(kind.type, "spec");
  const tags = spec && getFieldType(spec, "tags");
  return tags && resolveSchemaType(tags)?.list?.relationship;
};

async function indexCrds(tree: Readonly<Record<string, string>>) {
  const { root, write } = folderWith(tree);
  const kinds = createWorkspaceCrdIndex(() => undefined);
  await kinds.refresh([root]);
  const listType = async (kind: string): Promise<string | undefined> =>
    listTypeOf(await kinds.findCustomKind("shop.example.org/v1", kind));
  return { root, write, kinds, listType };
}

test("a CRD gives scope, resource, subresources and the schema of each version", async () => {
  const { kinds, listType } = await indexCrds({ "config/crd/gadgets.yaml": definition("Gadget", "set", "Cluster") });
  expect(await kinds.findCustomKind("shop.example.org/v1", "Gadget")).toMatchObject({
    namespaced: false,
    resource: "gadgets",
    subresources: ["status"],
  });
  expect(await listType("Gadget")).toBe("associative");
  expect(await kinds.findCustomKind("shop.example.org/v1beta1", "Gadget")).toMatchObject({
    resource: "gadgets",
    subresources: [],
  });
  expect(await kinds.findCustomKind("shop.example.org/v2", "Gadget")).toBeUndefined();
  expect(await kinds.findCustomKind("other.example.org/v1", "Gadget")).toBeUndefined();
});

test("CRDs are found in multi-document files, Lists, JSON and next to broken or templated documents", async () => {
  const list = `apiVersion: v1\nkind: List\nitems:\n  - ${definition("Listed", "set").trimEnd().replaceAll("\n", "\n    ")}\n`;
  const json = { apiVersion: "apiextensions.k8s.io/v1", kind: "CustomResourceDefinition", metadata: { name: "js" } };
  const spec = {
    group: "shop.example.org",
    scope: "Namespaced",
    names: { plural: "js", kind: "Json" },
    versions: [{ name: "v1" }],
  };
  const { kinds, listType } = await indexCrds({
    "bundle.yaml": `kind: Gadget\n---\n${definition("Gadget", "set")}---\n${definition("Widget", "atomic")}`,
    "list.yml": list,
    "crd.json": JSON.stringify({ ...json, spec }),
    "broken.yaml": `${definition("Broken", "set")}  x: [\n---\n${definition("Whole", "set")}`,
    "chart/crd.yaml": definition("Templated", "set").replace("spec:", "{{- if .Values.crds }}\nspec:"),
    "old.yaml": definition("Old", "set").replace("apiextensions.k8s.io/v1\n", "apiextensions.k8s.io/v1beta1\n"),
    "node_modules/some/crd.yaml": definition("Foreign", "set"),
  });
  expect(await Promise.all(["Gadget", "Widget", "Listed", "Whole"].map(listType))).toEqual([
    "associative",
    "atomic",
    "associative",
    "associative",
  ]);
  expect(await kinds.findCustomKind("shop.example.org/v1", "Json")).toMatchObject({ resource: "js" });
  expect(await Promise.all(["Broken", "Templated", "Old", "Foreign"].map(listType))).toEqual([
    undefined,
    undefined,
    undefined,
    undefined,
  ]);
});

test("of two CRDs for a kind, the first by path wins", async () => {
  const { listType } = await indexCrds({
    "b/crd.yaml": definition("Gadget", "atomic"),
    "a/crd.yaml": definition("Gadget", "set"),
  });
  expect(await listType("Gadget")).toBe("associative");
});

describe("several CRDs for one kind", () => {
  const withField = (name: string): string =>
    definition("Gadget", "set").replace("tags:", `${name}: {type: string}\n                tags:`);
  const fields = async (tree: Readonly<Record<string, string>>): Promise<readonly string[]> => {
    const { kinds } = await indexCrds(tree);
    const type = (await kinds.findCustomKind("shop.example.org/v1", "Gadget"))?.type;
    const spec = type && getFieldType(type, "spec");
    const has = (name: string): boolean => spec !== undefined && getFieldType(spec, name) !== undefined;
    return has("whatever") ? ["any"] : ["old", "size", "colour"].filter(has);
  };

  test("their fields are merged", async () => {
    expect(await fields({ "bundle/v1.yaml": withField("old"), "config/crd.yaml": withField("size") })).toEqual([
      "old",
      "size",
    ]);
  });

  test.each(["cmd/testdata", "examples", "test/e2e"])(
    "those in %s are only a fallback, and reject no field",
    async (folder) => {
      const stub = { [`${folder}/crd.yaml`]: withField("old") };
      expect(await fields({ ...stub, "z/crd.yaml": withField("colour") })).toEqual(["colour"]);
      expect(await fields(stub)).toEqual(["any"]);
    },
  );
});

test("only added, changed and removed CRDs count as a change", async () => {
  const { root, write, kinds, listType } = await indexCrds({ "web.yaml": "kind: Deployment\n" });
  expect(await listType("Gadget")).toBeUndefined();
  write("web.yaml", "kind: Deployment # changed\n");
  expect(await kinds.refresh([root])).toBe(false);

  const file = write("crd.yaml", definition("Gadget", "set"));
  expect(await kinds.refresh([root])).toBe(true);
  expect(await listType("Gadget")).toBe("associative");

  write("crd.yaml", definition("Gadget", "atomic"));
  utimesSync(file, new Date(), new Date("2030-01-01"));
  expect(await kinds.refresh([root])).toBe(true);
  expect(await listType("Gadget")).toBe("atomic");

  rmSync(file);
  expect(await kinds.refresh([root])).toBe(true);
  expect(await listType("Gadget")).toBeUndefined();
});

test("a file deleted after indexing gives no CRD", async () => {
  const { root, kinds } = await indexCrds({ "crd.yaml": definition("Gadget", "set") });
  rmSync(path.join(root, "crd.yaml"));
  expect(await kinds.findCustomKind("shop.example.org/v1", "Gadget")).toBeUndefined();
});

test("only files reported as changed are reread, and the first by path still wins", async () => {
  const { root, write, kinds, listType } = await indexCrds({ "b.yaml": definition("Gadget", "set") });
  const changed = [
    write("a.yaml", definition("Gadget", "atomic")),
    write("node_modules/x/c.yaml", definition("Widget", "set")),
  ];
  const unsaid = write("d.yaml", definition("Unsaid", "set"));
  expect(await kinds.refresh([root], undefined, changed)).toBe(true);
  expect(await listType("Gadget")).toBe("atomic");
  expect([await listType("Widget"), await listType("Unsaid")]).toEqual([undefined, undefined]);
  rmSync(path.join(root, "a.yaml"));
  expect(await kinds.refresh([root], undefined, [path.join(root, "a.yaml"), unsaid])).toBe(true);
  expect([await listType("Gadget"), await listType("Unsaid")]).toEqual(["associative", "associative"]);
  expect(await kinds.refresh([root], undefined, [])).toBe(false);
});

test("a file over 8 MiB is skipped", async () => {
  const { listType } = await indexCrds({
    "huge.yaml": `${definition("Gadget", "set")}# ${"x".repeat(8 * 1024 * 1024)}\n`,
  });
  expect(await listType("Gadget")).toBeUndefined();
});

test("explicit CRDs disable the workspace search", async () => {
  const { root } = folderWith({ "crd.yaml": definition("Gadget", "atomic") });
  const found = async (more: Partial<WorkspaceFilesOptions>): Promise<string | undefined> => {
    const files = createWorkspaceFiles({ roots: [root], liveGlobs: [], ...more });
    await files.refreshCustomKinds();
    const apiVersion = "shop.example.org/v1";
    const kind = "Gadget";
    return listTypeOf(files.findKindInExplicitCrds(apiVersion, kind) ?? (await files.findCustomKind(apiVersion, kind)));
  };
  expect(await found({})).toBe("atomic");
  expect(await found({ definitions: [] })).toBeUndefined();
  expect(await found({ definitions: parseCrds(definition("Gadget", "set"), undefined).definitions })).toBe(
    "associative",
  );
});

test("Namespaces are indexed like CRDs, and additions and removals are noticed", async () => {
  const space = (name: string): string => `apiVersion: v1\nkind: Namespace\nmetadata: {name: ${name}}\n`;
  const { root, write, kinds } = await indexCrds({
    "one.yaml": space("plain"),
    "many.yml": `kind: Other\n---\n${space("second")}---\n${space("broken")}x: [\n---\n${space("{{ .Values.name }}")}`,
    "list.yaml": `apiVersion: v1\nkind: List\nitems:\n- ${space("listed").trimEnd().replaceAll("\n", "\n  ")}\n`,
    "json.json": JSON.stringify({ apiVersion: "v1", kind: "Namespace", metadata: { name: "json" } }),
    "other.yaml": "apiVersion: example.org/v1\nkind: Namespace\nmetadata: {name: foreign}\n",
    "role.yaml":
      "apiVersion: v1\nkind: RoleBinding\nmetadata: {name: subject}\nsubjects: [{kind: Namespace, name: inner}]\n",
  });
  const found = (...names: readonly string[]): readonly boolean[] =>
    names.map((name) => kinds.hasNamespace(name, () => []));
  expect(found("plain", "second", "listed", "json")).toEqual([true, true, true, true]);
  expect(found("broken", "foreign", "subject", "inner", "")).toEqual([false, false, false, false, false]);

  expect(await kinds.refresh([root])).toBe(false);
  write("late.yaml", space("late"));
  rmSync(path.join(root, "one.yaml"));
  expect(await kinds.refresh([root])).toBe(true);
  expect(found("plain", "late")).toEqual([false, true]);
});

/**
 * Trees whose patches set fields of a custom resource, with the spellings and shapes at which kustomize differs from a
 * plain merge.
 */
import * as fc from "fast-check";

export interface PatchCase {
  /** A line in the spec of the patched object. */
  readonly field: string;
  /** The entries of `patches` in the overlay, and in its component. */
  readonly overlay: readonly object[];
  readonly component: readonly object[];
}

export function createPatchedTree({ field, overlay, component }: PatchCase): Record<string, string> {
  return {
    "overlay/kustomization.yaml": `resources: [objects.yaml]\ncomponents: [../component]\nnamespace: shop\npatches: ${JSON.stringify(overlay)}\n`,
    "overlay/patch.yaml": mergePatch("timeout: 5m"),
    "component/kustomization.yaml": `kind: Component\npatches: ${JSON.stringify(component)}\n`,
    "component/patch.yaml": addition("/spec/dependsOn/-", "{name: cache}"),
    "overlay/objects.yaml": `apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata:
  name: &name web
spec:
  dependsOn: []
  install: &install
    retries: 1
  upgrade: *install
  values:
    fullnameOverride: *name
  ${field}
---
apiVersion: helm.toolkit.fluxcd.io/v2beta1
kind: HelmRelease
metadata: {name: api}
spec: {dependsOn: [{name: web}]}
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec: {ports: [{port: 80}]}
`,
  };
}

function mergePatch(spec: string, metadata = "name: unused"): string {
  return `apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata: {${metadata}}\nspec:\n  ${spec}\n`;
}

function addition(pointer: string, value: string): string {
  return `- op: add\n  path: ${pointer}\n  value: ${value}\n`;
}

const releases = { group: "helm.toolkit.fluxcd.io", kind: "HelmRelease" };

/** What a cluster's defaults and an application's components usually look like. */
export const usualPatches: PatchCase = {
  field: "timeout: 1m",
  overlay: [
    {
      patch: mergePatch("timeout: 10m\n  install: {crds: CreateReplace}\n  rollback: {recreate: true}"),
      target: releases,
    },
  ],
  component: [{ patch: addition("/spec/dependsOn/-", "{name: storage}"), target: { ...releases, version: "v2" } }],
};

const plainValues = [
  "a",
  "10m",
  '"a b"',
  "1",
  "1000000",
  "1.5",
  "true",
  "{a: b}",
  "{a: {b: 1}}",
  "[a]",
  "{}",
  "[]",
  '"1"',
  '"true"',
  '""',
];
const oddValues = [
  ...[
    "",
    "null",
    "~",
    "yes",
    '"yes"',
    '"on"',
    "010",
    '"010"',
    '"1e3"',
    "1.0",
    '"2024-01-02"',
    "2024-01-02",
    '" a "',
    '"a\\nb"',
    '"<<"',
  ],
  ...[
    '"null"',
    '"~"',
    '"1_000"',
    '"0o7"',
    '"12:30"',
    "123456789012345",
    "{a: }",
    "{a: null}",
    "{$patch: delete}",
    "{$patch: replace, a: b}",
  ],
  ...[
    "{apiVersion: v1, kind: Service, spec: {ports: [{port: 1}, {port: 1}]}}",
    "[{name: a}, {name: a}]",
    "|\n    a\n",
    "'a: b'",
    '"\\u00e9"',
  ],
  '[{name: a}, {name: a}] # {"type":"array","x-kubernetes-patch-merge-key":"name","x-kubernetes-patch-strategy":"merge"}',
];
const values = fc.oneof({ weight: 2, arbitrary: fc.constantFrom(...plainValues) }, fc.constantFrom(...oddValues));

const targets = fc.oneof(
  {
    weight: 3,
    arbitrary: fc.constantFrom(releases, { kind: "HelmRelease", name: "web" }, { ...releases, version: "v2" }),
  },
  fc.constantFrom<object | undefined>(
    ...[
      undefined,
      { kind: "Service" },
      { kind: "Helm" },
      { kind: "Helm.*" },
      { name: "web" },
      { kind: "HelmRelease", name: "w.b" },
    ],
    ...[
      { ...releases, namespace: "shop" },
      { ...releases, labelSelector: "a=b" },
      { ...releases, group: "" },
    ],
  ),
);
const pointers = fc.constantFrom(
  ...[
    "/spec/a",
    "/spec/a",
    "/spec/a/b",
    "/spec/a/-",
    "/spec/a/0",
    "/spec/dependsOn/-",
    "/spec/install/retries",
    "/spec/upgrade/a",
  ],
  ...["/spec/values/fullnameOverride", "/spec/a~1b", "/metadata/name"],
);
const patchTexts = fc.oneof(
  { weight: 4, arbitrary: values.map((value) => mergePatch(`a: ${value}`)) },
  { weight: 4, arbitrary: fc.tuple(pointers, values).map(([pointer, value]) => addition(pointer, value)) },
  fc
    .tuple(fc.constantFrom("install", "upgrade"), values)
    .map(([name, value]) => mergePatch(`${name}:\n    retries: ${value}`)),
  fc.constantFrom(
    ...[
      mergePatch("a: b", "name: web, labels: {a: b}"),
      mergePatch("a: b", ""),
      mergePatch("a: b\n  a: c"),
      `${mergePatch("a: b")}---\n`,
    ],
    ...[
      `---\n${addition("/spec/a", "b")}`,
      `# note\n---\n${addition("/spec/a", "b")}`,
      ` ${addition("/spec/a", "b")}`,
      "[]",
      "a",
      "{}",
    ],
    ...[
      '[{"op": "add", "path": "/spec/a", "value": 1}]',
      "[{op: add, path: /spec/a, value: 1}]",
      "- {op: remove, path: /spec/install}",
    ],
    mergePatch("values: {fullnameOverride: other}"),
  ),
);
const entries = fc
  .tuple(
    fc.oneof({ weight: 9, arbitrary: patchTexts.map((patch) => ({ patch })) }, fc.constant({ path: "patch.yaml" })),
    targets,
  )
  .map(([source, target]) => ({ ...source, target }));

export const patchCases: fc.Arbitrary<PatchCase> = fc.record({
  field: fc.option(values).map((value) => (value === null ? "" : `a: ${value}`)),
  overlay: fc.array(entries, { minLength: 1, maxLength: 1 }),
  component: fc.array(entries, { maxLength: 1 }),
});

import { expect, test } from "vitest";
import type { JsonWriteReport } from "../../../server/cli/reports/writeReport.ts";
import { cli } from "../../support/cli.ts";
import { folderWith } from "../../support/folder.ts";

const storefront = "explain-write deploy/storefront --live examples/live";

test.each<[string, number, string]>([
  [
    `${storefront} --type merge -p {"spec":{"replicas":2}} --field-manager my-controller`,
    0,
    'set by "my-controller" (before: the HPA)\n',
  ],
  [`${storefront} --type merge -p {"spec":{"replicas":2}} --user-agent operator/v1.2`, 0, 'set by "operator" (before'],
  [`${storefront} -p {"spec":{"replicas":2}}`, 0, "set by kubectl patch (before"],
  [
    `${storefront} --subresource=scale -p {"spec":{"replicas":2}}`,
    0,
    "Patch of the scale will change 1 field in Deployment storefront\n",
  ],
  [
    "explain-write --replace-file examples/shop/storefront.yaml --live examples/live",
    0,
    "Replace will change 5 fields in Deployment shop/storefront\n",
  ],
  [
    "explain-write --type=apply --patch-file examples/shop/storefront.yaml --live examples/live",
    1,
    "Apply failed with 4 conflicts",
  ],
  [
    `${storefront} --type json -p [{"op":"test","path":"/spec/replicas","value":1}]`,
    1,
    "Operation 1: /spec/replicas has another value\n",
  ],
])("%s", async (line, code, part) => {
  const answer = await cli(line);
  expect(answer).toMatchObject({ code, stderr: "" });
  expect(answer.stdout).toContain(part);
});

test.each([
  [`${storefront}`, "describe the write with one of --patch-file FILE, -p PATCH and --replace-file FILE"],
  [
    `${storefront} -p {} --patch-file a`,
    "describe the write with one of --patch-file FILE, -p PATCH and --replace-file FILE",
  ],
  [`${storefront} -p {} --type put`, 'invalid value "put" for --type: strategic, merge, json, apply'],
  [`${storefront} -p {} --subresource logs`, 'invalid value "logs" for --subresource: status or scale'],
  [`${storefront} -p {} --strict`, '--strict is a flag of "check"'],
  [`${storefront} service a -p {}`, "one object at a time: pass TYPE/NAME"],
  [`${storefront} -p {`, "the request body can't be read"],
  ["explain-write -p {} --live examples/live", "name the object as TYPE/NAME"],
  ["explain-write deploy -p {} --live examples/live", '"deploy" is not of the form TYPE/NAME'],
  ["explain-write widget/a -p {} --live examples/live", 'no kind is called "widget"'],
  [
    "explain-write deploy/a --patch-file none.yaml --live examples/live",
    "cannot read none.yaml: no such file or folder",
  ],
])("%s is an error: %s", async (line, message) => {
  const answer = await cli(line);
  expect(answer).toMatchObject({ code: 2, stdout: "" });
  expect(answer.stderr).toContain(`error: ${message}`);
});

test("JSON output for a custom resource with its CRD", async () => {
  const record = {
    manager: "ci",
    operation: "Apply",
    apiVersion: "x.dev/v1",
    fieldsType: "FieldsV1",
    fieldsV1: { "f:spec": { "f:size": {} } },
  };
  const metadata = { name: "a", namespace: "shop", resourceVersion: "7", managedFields: [record] };
  const schema = {
    openAPIV3Schema: {
      type: "object",
      properties: { spec: { type: "object", properties: { size: { type: "integer" } } } },
    },
  };
  const names = { plural: "widgetry", kind: "Widget" };
  const { root } = folderWith({
    "live.json": JSON.stringify({ apiVersion: "x.dev/v1", kind: "Widget", metadata, spec: { size: 1 } }),
    "crd.json": JSON.stringify({
      ...{
        apiVersion: "apiextensions.k8s.io/v1",
        kind: "CustomResourceDefinition",
        metadata: { name: "widgetry.x.dev" },
      },
      spec: {
        group: "x.dev",
        names,
        scope: "Namespaced",
        versions: [{ name: "v1", served: true, storage: true, schema }],
      },
    }),
  });
  const { stdout } = await cli(
    'explain-write widgetry.x.dev a --live live.json --crds crd.json --type merge -p {"spec":{"size":2}} -o json',
    {
      cwd: root,
    },
  );
  const owner = { operation: "Apply", apiVersion: "x.dev/v1", subresource: "" };
  expect(JSON.parse(stdout) as JsonWriteReport).toEqual({
    object: { apiVersion: "x.dev/v1", kind: "Widget", name: "a" },
    verdict: "changes",
    fields: [
      {
        ...{ path: ".spec.size", before: 1, after: 2 },
        setBefore: [{ manager: "ci", ...owner }],
        setAfter: [{ manager: "kubectl-patch", ...owner, operation: "Update" }],
      },
    ],
    effects: [
      {
        origin: { kind: "unknown", manager: { manager: "ci", ...owner }, clues: { isCreator: true } },
        outcome: "fails",
        paths: [".spec.size"],
      },
    ],
    next: ['The next apply by "ci" will fail: kubectl patch sets size'],
  });
});

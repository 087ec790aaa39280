/**
 * The predicted update of a large CRD equals what the server stores. The CRD embeds the server's own schema of a
 * Deployment, as the CRDs of operators do. CRD_FOLDER=… adds the CRDs in the YAML files of a folder.
 */
import { globSync, readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { parseJson, printJson } from "../../shared/fieldpath/json.ts";
import { valueAt } from "../../shared/fieldpath/value.ts";
import { parseDocument } from "../../shared/manifest/parseDocument.ts";
import { withDefaults } from "../../shared/ownership/model/defaults.ts";
import { predict } from "../../shared/ownership/prediction/predict.ts";
import { applier, documentsOf, savedLive, snapshot } from "../support/snapshots.ts";
import type { ClusterObject } from "./connect.ts";
import { sharedServer } from "./sharedServer.ts";

const cluster = sharedServer();

test("the update of a CRD that embeds a Deployment's schema is predicted", async () => {
  const { components } = (await cluster.must({ path: "/openapi/v3/apis/apps/v1" })) as {
    components: { schemas: Record<string, Schema> };
  };
  const spec = inlineReferences({ $ref: "io.k8s.api.apps.v1.DeploymentSpec" }, components.schemas);
  const version = {
    name: "v1",
    served: true,
    storage: true,
    schema: { openAPIV3Schema: { type: "object", properties: { spec } } },
  };
  await compareUpdate({
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: "fleets.large.example.test" },
    spec: {
      group: "large.example.test",
      scope: "Namespaced",
      names: { kind: "Fleet", plural: "fleets" },
      versions: [version],
    },
  });
});

for (const file of process.env.CRD_FOLDER === undefined ? [] : globSync(`${process.env.CRD_FOLDER}/**/*.yaml`))
  for (const { kind, name, value } of documentsOf(readFileSync(file, "utf8")).flatMap(({ objects }) => objects))
    if (kind === "CustomResourceDefinition") test(`${name}`, () => compareUpdate(JSON.parse(printJson(value))));

/** Installs the CRD without its descriptions, and compares the update that adds them. */
async function compareUpdate(crd: ClusterObject): Promise<void> {
  const path = await cluster.pathOf(crd);
  const request = { method: "PATCH", path, contentType: "application/apply-patch+yaml", manager: "ci" };
  const older = JSON.stringify(crd, (key, value) =>
    key === "description" && typeof value === "string" ? undefined : value,
  );
  const live = parseJson(JSON.stringify(await cluster.must({ ...request, body: older }))).value;
  const stored = (await cluster.must({ ...request, body: crd, query: { dryRun: "All" } })) as ClusterObject;
  await cluster.must({ method: "DELETE", path });
  const document = parseDocument(JSON.stringify(crd));
  const predictedSpecs = document.objects.map((object) => {
    const given = snapshot(document, object, savedLive(live), applier("ci"));
    return JSON.parse(
      printJson(valueAt(withDefaults(given, [], predict(given).result?.object ?? null, live).value, "spec") ?? null),
    );
  });
  expect(predictedSpecs).toEqual([stored.spec]);
}

interface Schema {
  readonly $ref?: string;
  readonly allOf?: readonly Schema[];
  readonly oneOf?: readonly Schema[];
  readonly type?: string;
  readonly description?: string;
  readonly items?: Schema;
  readonly additionalProperties?: Schema;
  readonly properties?: Readonly<Record<string, Schema>>;
}

function inlineReferences(schema: Schema, schemas: Readonly<Record<string, Schema>>): object {
  const reference = (schema.allOf?.[0] ?? schema).$ref?.split("/").at(-1);
  const { type, description, items, additionalProperties, properties, oneOf } =
    reference === undefined ? schema : (schemas[reference] ?? {});
  if (oneOf !== undefined) return { "x-kubernetes-int-or-string": true };
  const inline = (child: Schema): object => inlineReferences(child, schemas);
  return {
    type,
    description,
    // The server drops these zero values.
    nullable: false,
    required: [],
    items: items && inline(items),
    additionalProperties: additionalProperties && inline(additionalProperties),
    properties:
      properties && Object.fromEntries(Object.entries(properties).map(([name, child]) => [name, inline(child)])),
  };
}

import { readFileSync } from "node:fs";
import { gzipSync } from "node:zlib";
import { describe, expect, test } from "vitest";
import { bundlePath, bundleSchemas } from "../../../scripts/bundleSchemas.ts";
import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { bundledKubernetesVersion, findBundledKind, listBundledKinds } from "../../../shared/schema/bundled.ts";
import { schemaFromOpenApi, toKindKey } from "../../../shared/schema/fromOpenApi.ts";
import { getFieldType, resolveSchemaType } from "../../../shared/schema/resolve.ts";
import { equalTypes } from "../../../shared/schema/sameType.ts";
import { openApiDocument, openApiIndex } from "../../conformance/data.ts";
import { schemaToSmd } from "../../support/smdSchema.ts";

test("the committed bundle matches the generator's output", () => {
  expect(readFileSync(bundlePath, "utf8") === bundleSchemas()).toBe(true);
});

test("the bundle stays small", () => {
  expect(gzipSync(readFileSync(bundlePath), { level: 9 }).length).toBeLessThan(100 * 1024);
});

test("the bundle records its Kubernetes version", () => {
  expect(bundledKubernetesVersion).toBe("1.37");
});

describe("every kind matches its OpenAPI document", () => {
  test.each([...openApiIndex("1.37")].map(([apiVersion, file]) => ({ apiVersion, file })))(
    "$apiVersion",
    ({ apiVersion, file }) => {
      const { kinds } = schemaFromOpenApi(openApiDocument("1.37", file));
      for (const { kind } of listBundledKinds().filter((one) => one.apiVersion === apiVersion)) {
        const type = findBundledKind(apiVersion, kind)?.type;
        const converted = kinds.get(toKindKey(apiVersion, kind));
        const definition = converted && resolveSchemaType(converted);
        const bundled = type && resolveSchemaType(type);
        const print = (atom: typeof bundled) => schemaToSmd({ types: new Map([["t", atom ?? {}]]) });
        expect(equalValues(print(bundled), print(definition))).toBe(true);
        expect(type && converted && equalTypes(type, converted)).toBe(true);
      }
    },
  );
});

test.each([
  ["apps/v1", "Deployment", "deployments", true, ["scale", "status"]],
  ["v1", "ConfigMap", "configmaps", true, []],
  ["v1", "Namespace", "namespaces", false, ["finalize", "status"]],
  ["rbac.authorization.k8s.io/v1", "ClusterRole", "clusterroles", false, []],
])("%s %s", (apiVersion, kind, resource, namespaced, subresources) => {
  expect(findBundledKind(apiVersion, kind)).toMatchObject({ resource, namespaced, subresources });
});

test("list keys have their defaults", () => {
  const service = findBundledKind("v1", "Service")?.type;
  const spec = service && getFieldType(service, "spec");
  const ports = spec && getFieldType(spec, "ports");
  const list = ports && resolveSchemaType(ports)?.list;
  expect(list?.keys).toEqual(["port", "protocol"]);
  expect(
    ports &&
      resolveSchemaType({ schema: ports.schema, type: list?.element ?? {} })?.map?.fields.get("protocol")?.default,
  ).toBe("TCP");
});

test.each([
  ["apps/v1", "deployment"],
  ["extensions/v1beta1", "Deployment"],
  ["__proto__", "toString"],
  ["apps/v1", "constructor"],
])("not a built-in kind: %s %s", (apiVersion, kind) => {
  expect(findBundledKind(apiVersion, kind)).toBeUndefined();
});

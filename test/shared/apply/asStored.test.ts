/** The stored quantities are those that kube-apiserver 1.37 returned. */
import { expect, test } from "vitest";
import { normalizeAsGoClientSends, normalizeAsServerStores } from "../../../shared/apply/asStored.ts";
import { fromPlainJson } from "../../../shared/fieldpath/value.ts";
import { findBundledKind } from "../../../shared/schema/bundled.ts";
import { deducedType } from "../../../shared/schema/deduced.ts";

const getType = (kind: string) => findBundledKind("v1", kind)?.type ?? deducedType;
const createQuota = (cpu: string | number) => fromPlainJson({ spec: { hard: { cpu } } });

test.each([
  ["100.5m", "101m"],
  ["0.9999", "1"],
  [0.0001, "1m"],
  [1e-11, "1e-3"],
  ["1.5e-3", "2e-3"],
  ["1.0001Gi", "1073849198183m"],
  ["0.1Gi", "107374182400m"],
])("%s in a resource list is stored as %s", (sent, stored) => {
  expect(normalizeAsServerStores(createQuota(sent), null, getType("ResourceQuota"))).toEqual(createQuota(stored));
});

test("a quantity outside a resource list is not rounded", () => {
  const createPod = (sizeLimit: string) =>
    fromPlainJson({ spec: { volumes: [{ name: "cache", emptyDir: { sizeLimit } }] } });
  expect(normalizeAsServerStores(createPod("100.5m"), null, getType("Pod"))).toEqual(createPod("100500u"));
});

test("a client does not round what it sends", () => {
  expect(normalizeAsGoClientSends(createQuota("100.5m"), getType("ResourceQuota"))).toEqual(createQuota("100500u"));
});

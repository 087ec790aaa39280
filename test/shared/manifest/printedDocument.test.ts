import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { printJson } from "../../../shared/fieldpath/json.ts";
import { fieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { fromPlainJson, isMap, type Value } from "../../../shared/fieldpath/value.ts";
import { readDocumentsAsKubectl } from "../../../shared/manifest/kubectlValues.ts";
import { findFieldLocations } from "../../../shared/manifest/locate.ts";
import type { ManifestDocument } from "../../../shared/manifest/model.ts";
import { parseDocument } from "../../../shared/manifest/parseDocument.ts";
import { readPrintedDocument } from "../../../shared/manifest/printedDocument.ts";
import { deducedType } from "../../../shared/schema/deduced.ts";

const examples = join(import.meta.dirname, "../../../examples/shop");
const config = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "a" } };

const values: readonly Value[] = [
  ...readdirSync(examples)
    .filter((name) => name.endsWith(".yaml"))
    .flatMap((name) => readDocumentsAsKubectl(readFileSync(join(examples, name), "utf8")).documents),
  ...[
    {
      ...config,
      data: { z: "yes", a: "{{ .Values.a }}\n---\n", é: "\u{1F600}" },
      numbers: [1.5, 1e21, 0, null, { b: 1, a: [] }],
    },
    { ...config, metadata: { generateName: "a-", namespace: "shop" } },
    { ...config, metadata: {} },
    { ...config, metadata: { name: "a", labels: { version: 2 } } },
    { ...config, Kind: "Secret" },
    { ...config, data: { a: "ENC[AES256_GCM,data:AA==]" }, sops: { version: "3" } },
    { ...config, apiVersion: "kustomize.config.k8s.io/v1beta1", kind: "Kustomization" },
    { kind: "ConfigMap", metadata: { name: "a" } },
    { ...config, kind: "List", items: [config] },
  ].map(fromPlainJson),
];

/** Maps become lists of entries, so that their order is compared too. */
function describeDocument({ objects, ...document }: ManifestDocument) {
  const listEntries = (_: string, value: unknown) =>
    isMap(value as Value) ? [...(value as Map<string, Value>)] : value;
  return {
    ...document,
    objects: objects.map(({ source, value, ...object }) => ({
      ...object,
      value: JSON.stringify(value, listEntries),
      metadata: findFieldLocations({ source }, fieldPath("metadata"), deducedType),
    })),
  };
}

test.each(["", "---\n", "---\n# field-manager: {ci}\n"])(
  "a printed object is read as if it were parsed, after %j",
  (head) => {
    for (const value of values) {
      const text = `${head}${printJson(value)}\n`;
      expect(describeDocument(readPrintedDocument(text, value))).toEqual(describeDocument(parseDocument(text)));
    }
  },
);

test("a value with sorted keys is shared, not copied", () => {
  const value = fromPlainJson(config);
  expect(readPrintedDocument(`${printJson(value)}\n`, value).objects[0]?.value).toBe(value);
});

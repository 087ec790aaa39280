/** `check --helm` for a release of Helm 4 with an Update entry under Helm's name. */
import { expect, test } from "vitest";
import type { JsonReport } from "../../../server/cli/reports/jsonReport.ts";
import type { Cluster, StoredReleaseResult } from "../../../server/io/cluster/ports.ts";
import { asMap, fromPlainJson } from "../../../shared/fieldpath/value.ts";
import { cli } from "../../support/cli.ts";
import { createFakeCluster } from "../../support/cluster.ts";
import { folderWith } from "../../support/folder.ts";
import { helmText, pathWithHelm } from "../../support/helm.ts";

const atMinute = (minute: number): string => `2026-11-01T00:0${minute}:00Z`;
const printTemplate = (name: string): string =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: ${name}\ndata:\n  banner: fine\n`;
const entry = { manager: "helm", apiVersion: "v1", fieldsType: "FieldsV1" };
const banner = { "f:data": { "f:banner": {} } };
const tracking = { "f:metadata": { "f:annotations": { "f:meta.helm.sh/release-name": {} } } };
const applied = { ...entry, operation: "Apply", time: atMinute(0) };
const updated = { ...entry, operation: "Update", time: atMinute(5), fieldsV1: banner };
const entriesByName: Readonly<Record<string, readonly object[]>> = {
  erased: [updated],
  patched: [{ ...applied, fieldsV1: tracking }, updated],
  untouched: [{ ...applied, fieldsV1: { ...tracking, ...banner } }],
};

async function check(record: StoredReleaseResult, flags: string): Promise<readonly string[]> {
  const { root } = folderWith({
    "shop/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
    "shop/values.yaml": '{"dns": "Default"}',
    ...Object.fromEntries(
      Object.keys(entriesByName).map((name) => [`shop/templates/${name}.yaml`, printTemplate(name)]),
    ),
  });
  const fake = createFakeCluster().cluster;
  const source = { from: "cluster", context: "test", namespace: "shop", namespaceAssumed: true } as const;
  const client: Cluster = {
    ...fake,
    readStoredRelease: async () => record,
    async get(target, key, signal) {
      const managedFields = entriesByName[key.name];
      if (managedFields === undefined) return fake.get(target, key, signal);
      const metadata = {
        name: key.name,
        namespace: "shop",
        labels: { "app.kubernetes.io/managed-by": "Helm" },
        annotations: { "meta.helm.sh/release-name": "shop", "meta.helm.sh/release-namespace": "shop" },
        managedFields,
      };
      const data = { banner: key.name === "untouched" ? "fine" : "closed" };
      const object = asMap(fromPlainJson({ apiVersion: "v1", kind: "ConfigMap", metadata, data }));
      return { state: "live", object, source, readAt: 0 };
    },
  };
  const line = `check --helm shop --release shop -n shop -o json ${flags}`.trim();
  const { stdout } = await cli(line, { cwd: root, client, variables: { PATH: pathWithHelm(helmText) } });
  const { objects, units }: JsonReport = JSON.parse(stdout);
  const methods = new Set(objects.map(({ as }) => `${as.with}`));
  return [...methods, ...units.flatMap((unit) => unit.objects.map(({ action }) => action))];
}

const manifests = Object.keys(entriesByName).map(printTemplate);
const installed = { manifest: manifests.join("---\n"), isServerSide: true } as const;
const upgradedByHelm3 = {
  manifest: manifests.map((text) => (text.includes("untouched") ? text : text.replace("fine", "closed"))).join("---\n"),
};
const denied = { problem: "you may not list Secrets", cause: "denied" } as const;

test.each([
  ["a patch", installed, "", ["server-side", "fail", "fail", "unchanged"]],
  ["a patch, with --server-side", installed, "--server-side", ["server-side", "fail", "fail", "unchanged"]],
  ["Helm 3", upgradedByHelm3, "", ["helm3", "update", "update", "unchanged"]],
  ["Helm 3, and back", upgradedByHelm3, "--server-side", ["server-side", "update", "update", "unchanged"]],
  ["unread", installed, "--read-release=false", ["helm3", "notChecked", "notChecked", "unchanged"]],
  ["either", denied, "", ["helm3", "notChecked", "notChecked", "unchanged"]],
  ["either, with --server-side", denied, "--server-side", ["server-side", "notChecked", "notChecked", "unchanged"]],
  ["either, with --server-side=false", denied, "--server-side=false", ["helm3", "update", "update", "unchanged"]],
])("all objects have one method: %s", async (_, record, flags, expected) => {
  expect(await check(record, flags)).toEqual(expected);
});

/**
 * The checks of a release as a whole, and what a chart may look up. test/cluster/chartRelease.test.ts compares them
 * with the real Helm.
 */
import { expect, test } from "vitest";
import { readLookup } from "../../../server/applyPlan/liveState/chartLookups.ts";
import type { JsonReport } from "../../../server/cli/reports/jsonReport.ts";
import type { Cluster } from "../../../server/io/cluster/ports.ts";
import { parseJson } from "../../../shared/fieldpath/json.ts";
import { isMap, type ValueMap } from "../../../shared/fieldpath/value.ts";
import { cli } from "../../support/cli.ts";
import { createFakeCluster, liveCluster } from "../../support/cluster.ts";
import { folderWith } from "../../support/folder.ts";
import { pathWithHelm } from "../../support/helm.ts";

const toMap = (value: object): ValueMap => [parseJson(JSON.stringify(value)).value].find(isMap) ?? new Map();

async function listMessages(
  flags: string,
  answers: Partial<Cluster>,
  files: Readonly<Record<string, string>> = {},
): Promise<readonly string[]> {
  const { root: cwd } = folderWith({
    "shop/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
    "shop/values.yaml": '{"dns": "Default", "log": {"level": "info", "format": "text"}, "extra": {}}',
    "shop/templates/web.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: web}\n",
    "prod.yaml": '{"log": {"format": "json"}}',
    ...files,
  });
  const world = { cwd, client: { ...createFakeCluster().cluster, ...answers }, variables: { PATH: pathWithHelm() } };
  const { findings }: JsonReport = JSON.parse(
    (await cli(`check --helm shop --release shop -n shop -o json ${flags}`, world)).stdout,
  );
  return findings.map(({ message, command = "" }) => `${message} ${command}`);
}

test.each([
  [["superseded", "deployed", "pending-upgrade"], "helm rollback shop 2 --namespace=shop --kube-context=test"],
  [["deployed", "failed", "pending-rollback"], "helm rollback shop 1 "],
  [["pending-upgrade", "deployed"], undefined],
  [["failed"], undefined],
  [["superseded", "uninstalled"], undefined],
])("the revisions %j advise %s", async (statuses, command) => {
  const revisions = statuses.map((status, index) => ({ number: index + 1, status }));
  const messages = await listMessages("--reset-values", { listReleaseRevisions: async () => revisions });
  expect(messages).toEqual(command === undefined ? [] : [expect.stringContaining(command)]);
});

test.each([
  [{ log: { level: "warn", format: "xml" } }, "--values prod.yaml", "value log.level:"],
  [{ log: { level: "info" }, extra: { users: { ada: "hunter2" } } }, "--values prod.yaml", "value extra.users:"],
  [{ log: { level: "warn" }, hosts: ["a"] }, "--set hosts[0]=b,log.level=debug", undefined],
  [{ log: { level: "warn" } }, "--set log=null", undefined],
])("the stored values %j with %s drop %s", async (supplied, flags, text) => {
  const values = { supplied: toMap(supplied), chartDefaults: new Map() };
  const messages = await listMessages(`--read-release ${flags}`, {
    readStoredRelease: async () => ({ manifest: "", values }),
  });
  expect(messages).toEqual(text === undefined ? [] : [expect.stringContaining(text)]);
});

test.each([
  ["ConfigMap", "web", { data: { a: "b" } }, true],
  ["Secret", "web", {}, true],
  ["Secret", "", {}, false],
  ["secret", "web", {}, false],
  ["ServiceAccountToken", "web", {}, false],
  ["ConfigMap", "sh.helm.release.v1.shop.v1", {}, false],
  ["Template", "web", { objects: [{ kind: "Secret", data: { word: "cGxhbnRlZA==" } }] }, false],
])("a lookup of %s %s with %j is answered: %s", async (kind, name, content, isAnswered) => {
  const { cluster } = liveCluster(
    () => toMap({ apiVersion: "v1", kind, metadata: { name }, ...content }),
    () => undefined,
    0,
  );
  const target = { kubeconfig: undefined, context: undefined, namespace: undefined };
  const sources = {
    cluster,
    target,
    findSaved: () => undefined,
    releaseNamespace: "shop",
    signal: new AbortController().signal,
  };
  expect((await readLookup({ apiVersion: "v1", kind, namespace: "shop", name }, sources)) !== undefined).toBe(
    isAnswered,
  );
});

test.each([
  ["--force-replace, --force-conflicts", "Helm refuses --force-replace together with --force-conflicts"],
  ["--server-side=false, --force-conflicts", "--force-conflicts needs server-side apply"],
])("Helm refuses the helmFlags %s as it does on the command line", async (helmFlags, text) => {
  const config = `paths:\n- {path: shop/, release: shop, namespace: shop, helmFlags: [${helmFlags}]}\n`;
  const messages = await listMessages("--reset-values", {}, { ".field-ownership.yaml": config });
  expect(messages).toEqual([expect.stringContaining(text)]);
});

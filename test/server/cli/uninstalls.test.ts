/** Each uninstall gets its deletions from Helm's release, and is a possible loss of data if that cannot be read. */
import { describe, expect, test } from "vitest";
import type { JsonReport } from "../../../server/cli/reports/jsonReport.ts";
import type { Cluster, StoredReleaseResult } from "../../../server/io/cluster/ports.ts";
import { fromPlainJson } from "../../../shared/fieldpath/value.ts";
import { cli } from "../../support/cli.ts";
import { liveCluster } from "../../support/cluster.ts";
import { toYaml } from "../../support/environments.ts";
import { folderWith } from "../../support/folder.ts";
import { createHistory } from "../../support/reviewedHistory.ts";

const create = (apiVersion: string, kind: string, name: string, metadata: object = {}, rest: object = {}) => ({
  apiVersion,
  kind,
  metadata: { name, namespace: "shop", ...metadata },
  ...rest,
});
type Manifest = ReturnType<typeof create>;

const annotations = { "meta.helm.sh/release-name": "wiki", "meta.helm.sh/release-namespace": "shop" };
const ofRelease = { annotations, labels: { "app.kubernetes.io/managed-by": "Helm" } };
const claim = create("v1", "PersistentVolumeClaim", "pages", ofRelease);
const settings = create("v1", "ConfigMap", "settings", ofRelease);
const listing = (...objects: readonly Manifest[]): StoredReleaseResult => ({
  manifest: toYaml(
    ...objects.map(({ apiVersion, kind, metadata }) => ({ apiVersion, kind, metadata: { name: metadata.name } })),
  ),
});
const denied: StoredReleaseResult = { problem: "you may not list Secrets", cause: "denied" };
const absent: StoredReleaseResult = { problem: "it is not installed", cause: "absent" };

async function run(
  line: string,
  files: Record<string, string>,
  objects: readonly Manifest[],
  release: StoredReleaseResult,
) {
  const { cluster } = liveCluster(
    (key) => {
      const object = objects.find(({ kind, metadata }) => kind === key.kind && metadata.name === key.name);
      return object && fromPlainJson(JSON.parse(JSON.stringify(object)));
    },
    () => undefined,
    Date.parse("2026-11-30T12:00:00Z"),
  );
  const keys = objects.map(({ apiVersion, kind, metadata: { name, namespace } }) => ({
    apiVersion,
    kind,
    name,
    namespace,
  }));
  const client: Cluster = {
    ...cluster,
    readStoredRelease: async (_, { name }) => (name === "wiki" ? release : absent),
    findReleaseObjects: async () => ({ objects: keys.filter(({ name }) => name === "settings"), unlistedKinds: [] }),
  };
  const { code, stdout } = await cli(`${line} -o json`, {
    cwd: folderWith({ ".git/HEAD": "", ...files }).root,
    client,
  });
  const report: JsonReport = JSON.parse(stdout);
  return { code, report };
}

/** Returns the exit code, and the objects whose loss is not accepted. */
async function check(...request: Parameters<typeof run>) {
  const { code, report } = await run(...request);
  const entries = report.findings.flatMap(({ accept = [] }) =>
    accept.map(({ entry }) => /object: ([^,]*)/.exec(entry)?.[1]),
  );
  return [code, [...new Set(entries)]];
}

describe("a HelmRelease without an inventory", () => {
  const labels = { "kustomize.toolkit.fluxcd.io/name": "apps", "kustomize.toolkit.fluxcd.io/namespace": "shop" };
  const chart = { spec: { chart: "wiki", version: "1.0.0", sourceRef: { kind: "HelmRepository", name: "charts" } } };
  const helmRelease = (metadata: object, rest: object) =>
    create("helm.toolkit.fluxcd.io/v2", "HelmRelease", "wiki", metadata, rest);
  const history = [{ name: "wiki", namespace: "shop", chartName: "wiki", version: 1, status: "deployed" }];
  const live = helmRelease({ labels }, { spec: { chart }, status: { storageNamespace: "shop", history } });
  const apps = create(
    "kustomize.toolkit.fluxcd.io/v1",
    "Kustomization",
    "apps",
    {},
    { spec: { path: "./apps", prune: true } },
  );
  const entries = [
    { id: "shop_wiki_helm.toolkit.fluxcd.io_HelmRelease", v: "v2" },
    { id: "shop_web__ConfigMap", v: "v1" },
  ];
  const web = create("v1", "ConfigMap", "web", { labels });
  const objects = [{ ...apps, status: { inventory: { entries } } }, live, web, claim, settings];
  const files = { "flux.yaml": toYaml(apps), "apps/web.yaml": toYaml(create("v1", "ConfigMap", "web")) };

  test("names a claim that dataKinds exempts, if its release is renamed", async () => {
    const change = {
      "apps/wiki.yaml": toYaml(helmRelease({}, { spec: { chart, releaseName: "docs" } })),
      ".field-ownership.yaml": 'paths: [{path: "**", dataKinds: {PersistentVolumeClaim: false}}]',
    };
    const { code, report } = await run("check -R -f apps", { ...files, ...change }, objects, listing(settings, claim));
    expect([code, report.acceptedLosses]).toMatchObject([0, [{ object: { name: "pages" }, by: "dataKinds" }]]);
  });

  describe.each([
    ["is deleted", {}],
    [
      "gets another release name",
      { "apps/wiki.yaml": toYaml(helmRelease({}, { spec: { chart, releaseName: "docs" } })) },
    ],
  ])("that %s", (_, change) => {
    test.each([
      ["loses the claim that its release lists", listing(settings, claim), [1, ["PersistentVolumeClaim shop/pages"]]],
      ["loses nothing if its release has no data", listing(settings), [0, []]],
      ["loses nothing if its release is gone", absent, [0, []]],
      ["may lose data if its release cannot be read", denied, [1, ["HelmRelease shop/wiki"]]],
    ])("%s", async (_, release, expected) => {
      expect(await check("check -R -f apps", { ...files, ...change }, objects, release)).toEqual(expected);
    });
  });
});

describe("helmfile's installed: false", () => {
  const release =
    "releases:\n- name: wiki\n  namespace: shop\n  chart: oci://registry.example.com/wiki\n  version: 1.0.0\n";
  const helmfile = `${release}  installed: false\n  values: [prod.yaml.gotmpl]\n  jsonPatches: []\n`;
  const kept = create("v1", "PersistentVolumeClaim", "pages", {
    annotations: { ...annotations, "helm.sh/resource-policy": "keep" },
    managedFields: [
      {
        ...{ manager: "kubectl-annotate", operation: "Update", apiVersion: "v1", fieldsType: "FieldsV1" },
        fieldsV1: { "f:metadata": { "f:annotations": { "f:helm.sh/resource-policy": {} } } },
      },
    ],
  });
  const lost = [1, ["PersistentVolumeClaim shop/pages"]];

  test.each([
    ["loses the claim that the release lists", [settings, claim], listing(settings, claim), lost],
    ["loses a claim that was annotated only in the cluster", [settings, kept], listing(settings, claim), lost],
    ["loses nothing if the release has no data", [settings, claim], listing(settings), [0, []]],
    ["loses nothing once the release is gone", [settings, claim], absent, [0, []]],
    ["may lose data if the release cannot be read", [settings], denied, [1, ["Release shop/wiki"]]],
    ["passes without the release once its objects are gone", [], denied, [0, []]],
  ])("%s", async (_, objects, stored, expected) => {
    expect(await check("check --helmfile helmfile.yaml", { "helmfile.yaml": helmfile }, objects, stored)).toEqual(
      expected,
    );
  });

  test("may lose data without a cluster, if the chart was not fetched", async () => {
    const { root: cwd } = createHistory({ "helmfile.yaml": release }, { "helmfile.yaml": helmfile });
    const { code, stdout } = await cli("check --helmfile helmfile.yaml --base HEAD", { cwd });
    expect([code, stdout]).toEqual([1, expect.stringContaining("may delete the PVCs of release wiki")]);
  });

  test("an entry accepts the loss of one unread release, and not of its namesake", async () => {
    const withStaging = (text: string) => text + text.replace("releases:\n", "").replace("shop", "staging");
    const entry = "{code: removes-object, object: Release staging/wiki, reason: meant}";
    const { root: cwd } = createHistory(
      { "helmfile.yaml": withStaging(release) },
      {
        "helmfile.yaml": withStaging(`${release}  installed: false\n`),
        ".field-ownership.yaml": `paths: [{path: "**", ignores: [${entry}]}]\n`,
      },
    );
    const { code, stdout } = await cli("check --helmfile helmfile.yaml --base HEAD -o json", { cwd });
    const { acceptedLosses }: JsonReport = JSON.parse(stdout);
    expect([code, acceptedLosses]).toMatchObject([1, [{ object: { kind: "Release", namespace: "staging" } }]]);
  });
});

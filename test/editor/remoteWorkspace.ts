/** An umbrella chart, a HelmRelease and a kustomization, and a repository on loopback that serves their charts. */
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import path from "node:path";
import { writeFiles } from "../../server/io/files/temporaryFolder.ts";
import { packTgzArchive } from "../../server/io/remoteSources/archive.ts";
import { buildDeployers } from "../cluster/repositories/programs.ts";
import { buildKubernetes } from "../cluster/server.ts";
import { createUmbrellaFiles, dependencyFiles } from "../support/umbrellaChart.ts";

const cacheChart = {
  "Chart.yaml": "apiVersion: v2\nname: cache\nversion: 1.0.0\n",
  "values.yaml": "size: small\n",
  "templates/settings.yaml": `apiVersion: v1
kind: ConfigMap
metadata: {name: {{ .Release.Name }}, namespace: shop}
data:
  size: {{ .Values.size }}
  mode: fixed
`,
};

/** The ConfigMap of a release of `cacheChart`, in which somebody has edited one key. */
function printLiveObject(release: string, manager: string, editedKey: "size" | "mode"): string {
  const listField = (key: string): object => ({
    apiVersion: "v1",
    fieldsType: "FieldsV1",
    fieldsV1: { "f:data": { [`f:${key}`]: {} } },
  });
  const managedFields = [
    { manager, operation: "Apply", ...listField(editedKey === "size" ? "mode" : "size") },
    { manager: "kubectl-edit", operation: "Update", ...listField(editedKey) },
  ];
  const helmMetadata = {
    labels: { "app.kubernetes.io/managed-by": "Helm" },
    annotations: { "meta.helm.sh/release-name": release, "meta.helm.sh/release-namespace": "shop" },
  };
  const metadata = { name: release, namespace: "shop", managedFields, ...(manager.startsWith("helm") && helmMetadata) };
  return JSON.stringify({
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata,
    data: { size: "small", mode: "fixed", [editedKey]: "other" },
  });
}

function createCacheFiles(repository: string): Readonly<Record<string, string>> {
  return {
    "store/Chart.yaml": `apiVersion: v2
name: store
version: 2.0.0
dependencies:
  - name: cache
    repository: ${repository}
    version: 1.0.0
`,
    "store/.field-ownership.yaml": "paths:\n- {path: '**', release: store, namespace: shop}\n",
    "live/store.yaml": printLiveObject("store", "helm", "mode"),
    "flux/sessions.yaml": `apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: sessions, namespace: shop}
spec:
  chart:
    spec:
      chart: cache
      version: 1.0.0
      sourceRef: {kind: HelmRepository, name: charts}
---
apiVersion: source.toolkit.fluxcd.io/v1
kind: HelmRepository
metadata: {name: charts, namespace: shop}
spec: {url: "${repository}"}
`,
    "live/sessions.yaml": printLiveObject("sessions", "helm-controller", "mode"),
    "search/kustomization.yaml": `helmCharts:\n  - name: cache\n    repo: ${repository}\n    version: 1.0.0\n    releaseName: search\n`,
    "live/search.yaml": printLiveObject("search", "ci", "size"),
  };
}

/** Two overlays whose base lies outside the workspace, as when only a repository's folder of overlays is opened. */
const overlayFiles = {
  "dev/kustomization.yaml": "namespace: dev\nresources: [../../aside/base]\n",
  "prod/kustomization.yaml": "namespace: prod\nresources: [../../aside/base]\n",
};
const baseFiles = {
  "base/kustomization.yaml": "resources: [settings.yaml]\n",
  "base/settings.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings}\n",
};

export async function prepareRemote({
  workspace,
  aside,
}: {
  readonly workspace: string;
  readonly aside: string;
}): Promise<{ env: Record<string, string>; done(): Promise<void> }> {
  const bodiesByUrl = new Map<string, string | Buffer>();
  const entries: Record<string, readonly object[]> = {};
  for (const [name, chart] of Object.entries({ web: dependencyFiles, cache: cacheChart })) {
    bodiesByUrl.set(
      `/${name}.tgz`,
      packTgzArchive(new Map(Object.entries(chart).map(([file, text]) => [`${name}/${file}`, text]))),
    );
    entries[name] = [{ apiVersion: "v2", name, version: "1.0.0", urls: [`${name}.tgz`] }];
  }
  bodiesByUrl.set("/index.yaml", JSON.stringify({ apiVersion: "v1", entries }));
  const server = createServer(({ url = "" }, response) => response.end(bodiesByUrl.get(url)));
  await once(server.listen(0, "127.0.0.1"), "listening");
  const repository = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const files = { ...createUmbrellaFiles(repository), ...createCacheFiles(repository), ...overlayFiles };
  // The workspace tries to grant the consent itself.
  const settings = JSON.stringify({
    "fieldOwnership.live.files": ["live/*"],
    "fieldOwnership.fetch.allowedHosts": ["127.0.0.1"],
  });
  await writeFiles(new Map([...Object.entries(files), [".vscode/settings.json", settings]]), workspace);
  await writeFiles(new Map(Object.entries(baseFiles)), aside);
  return {
    env: {
      KUBECONFIG: path.join(aside, "none"),
      KUBECTL_OWNERSHIP_CACHE: path.join(aside, "cache"),
      EDITOR_TEST_HELM: path.join(buildDeployers(), "helm4"),
      PATH: [buildKubernetes(), process.env.PATH].join(path.delimiter),
    },
    done: async () => server.close().closeAllConnections(),
  };
}

/**
 * One apply of each tool, which meets a hotfix and deletes a PVC if the tool deletes at all. The hotfix is a conflict
 * where the tool does not force. Each apply has a repository and a namespace of its own.
 */
import { parseAllDocuments } from "yaml";
import { type Repository, repositoryWith } from "../../support/repository.ts";
import type { ClusterClient } from "../connect.ts";
import { getDocumentedRole } from "../documentedRole.ts";
import { define } from "../play.ts";
import { applyAsArgo } from "../repositories/deployers.ts";
import { type Programs, programsIn } from "../repositories/programs.ts";
import { installedText } from "../repositories/repository.ts";

export interface PreparedApply {
  readonly root: string;
  /** The arguments of `check`. */
  readonly args: readonly string[];
  readonly helm: "helm3" | "helm4";
}

export interface ApplyCase {
  readonly name: string;
  readonly helm?: "helm3" | "helm4";
  /** The code of the finding about the hotfix. */
  readonly hotfixCode: string;
  readonly deletesClaim: boolean;
  /** Deploys the first commit, and then edits the files. Returns the arguments of `check`. */
  deploy(place: Place): Promise<string>;
}

interface Place {
  readonly cluster: ClusterClient;
  readonly programs: Programs;
  readonly repository: Repository;
  readonly namespace: string;
}

const pipelineAccount = "failing-reads";

const settings = (namespace: string): string =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings, namespace: ${namespace}}\ndata: {rate: "8"}\n`;
const claim = (namespace: string): string => `apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: uploads, namespace: ${namespace}}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
`;

function commitFiles(repository: Repository, files: Readonly<Record<string, string>>): void {
  for (const [name, text] of Object.entries(files)) repository.write(name, text);
  repository.commit();
}

async function deployChart({ programs, repository, namespace }: Place, helm: "helm3" | "helm4"): Promise<string> {
  commitFiles(repository, {
    "shop/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
    "shop/templates/settings.yaml": settings(namespace),
    "shop/templates/claim.yaml": claim(namespace),
  });
  await programs.must(helm, ["install", "shop", "shop", "--namespace", namespace]);
  repository.git("rm", "--quiet", "shop/templates/claim.yaml");
  return `--helm shop --release shop --namespace ${namespace} --reset-values`;
}

/** No controller runs, so its object gets the status that a run would leave. */
async function deployByFlux({ cluster, programs, repository, namespace }: Place): Promise<string> {
  const kustomization = {
    apiVersion: "kustomize.toolkit.fluxcd.io/v1",
    kind: "Kustomization",
    metadata: { name: "apps", namespace },
    spec: { interval: "10m", path: "./apps", prune: true, sourceRef: { kind: "GitRepository", name: "flux-system" } },
  };
  commitFiles(repository, {
    "flux/apps.yaml": JSON.stringify(kustomization, undefined, 2),
    "apps/settings.yaml": settings(namespace),
    "apps/claim.yaml": claim(namespace),
  });
  await programs.must("flux", ["apps", namespace], { input: `${settings(namespace)}---\n${claim(namespace)}` });
  await cluster.create(kustomization);
  const ids = ["settings__ConfigMap", "uploads__PersistentVolumeClaim"];
  await cluster.must({
    method: "PATCH",
    path: `${await cluster.pathOf(kustomization)}/status`,
    contentType: "application/merge-patch+json",
    body: { status: { inventory: { entries: ids.map((id) => ({ id: `${namespace}_${id}`, v: "v1" })) } } },
  });
  repository.git("rm", "--quiet", "apps/claim.yaml");
  return "-R -f apps";
}

/** The real Helm installs the release. The labels and the status are those that helm-controller would leave. */
async function deployByHelmRelease(place: Place): Promise<string> {
  const { cluster, repository, namespace } = place;
  const sourceRef = { kind: "GitRepository", name: "flux-system" };
  const release = {
    apiVersion: "helm.toolkit.fluxcd.io/v2",
    kind: "HelmRelease",
    metadata: { name: "shop", namespace },
    spec: { interval: "10m", chart: { spec: { chart: "./shop", sourceRef } } },
  };
  repository.write("flux/shop.yaml", JSON.stringify(release, undefined, 2));
  await deployChart(place, "helm3");
  const labels = { "helm.toolkit.fluxcd.io/name": "shop", "helm.toolkit.fluxcd.io/namespace": namespace };
  for (const resource of ["configmaps/settings", "persistentvolumeclaims/uploads"])
    await cluster.must({
      method: "PATCH",
      path: `/api/v1/namespaces/${namespace}/${resource}`,
      contentType: "application/merge-patch+json",
      body: { metadata: { labels } },
      manager: "helm-controller",
    });
  const ids = ["settings__ConfigMap", "uploads__PersistentVolumeClaim"];
  const status = {
    storageNamespace: namespace,
    history: [{ name: "shop", namespace, version: 1, status: "deployed", chartName: "shop", chartVersion: "1.0.0" }],
    inventory: { entries: ids.map((id) => ({ id: `${namespace}_${id}`, v: "v1" })) },
  };
  await cluster.create({ ...release, status });
  repository.write("shop/Chart.yaml", "apiVersion: v2\nname: shop\nversion: 1.0.1\n");
  return "-R -f shop";
}

async function deployByArgo({ cluster, programs, repository, namespace }: Place): Promise<string> {
  const repoURL = "https://git.example.test/shop.git";
  const application = {
    apiVersion: "argoproj.io/v1alpha1",
    kind: "Application",
    metadata: { name: "shop", namespace: "argocd" },
    spec: {
      project: "default",
      source: { repoURL, path: "apps", targetRevision: "HEAD" },
      destination: { server: "https://kubernetes.default.svc", namespace },
      syncPolicy: { automated: { prune: true } },
    },
  };
  repository.git("remote", "add", "origin", repoURL);
  commitFiles(repository, {
    "argo/shop.yaml": JSON.stringify(application, undefined, 2),
    "apps/settings.yaml": settings(namespace),
    "apps/claim.yaml": claim(namespace),
  });
  await applyAsArgo(programs, `${settings(namespace)}---\n${claim(namespace)}`);
  const resources = [
    { version: "v1", kind: "ConfigMap", namespace, name: "settings" },
    { version: "v1", kind: "PersistentVolumeClaim", namespace, name: "uploads" },
  ];
  await cluster.create({ apiVersion: "v1", kind: "Namespace", metadata: { name: "argocd" } });
  await cluster.create({ ...application, status: { resources } });
  repository.git("rm", "--quiet", "apps/claim.yaml");
  return "-R -f apps";
}

export const applyCases: readonly ApplyCase[] = [
  {
    name: "kubectl",
    hotfixCode: "apply-conflict",
    deletesClaim: false,
    async deploy({ programs, repository, namespace }) {
      commitFiles(repository, { "settings.yaml": settings(namespace) });
      await programs.must("kubectl", ["apply", "--server-side", "-f", "settings.yaml"]);
      return "-f settings.yaml --server-side";
    },
  },
  {
    name: "an overlay",
    hotfixCode: "apply-conflict",
    deletesClaim: false,
    async deploy({ programs, repository, namespace }) {
      commitFiles(repository, {
        "base/settings.yaml": settings("base"),
        "base/kustomization.yaml": "resources: [settings.yaml]\n",
        "prod/kustomization.yaml": `namespace: ${namespace}\nresources: [../base]\n`,
      });
      await programs.must("kubectl", ["apply", "--server-side", "-k", "prod"]);
      return "-k prod --server-side";
    },
  },
  {
    name: "Helm 3",
    helm: "helm3",
    hotfixCode: "edited-by-hand",
    deletesClaim: true,
    deploy: (place) => deployChart(place, "helm3"),
  },
  {
    name: "Helm 4",
    helm: "helm4",
    hotfixCode: "apply-conflict",
    deletesClaim: true,
    deploy: (place) => deployChart(place, "helm4"),
  },
  {
    name: "Helm 3 with the role of docs/ci.md",
    helm: "helm3",
    hotfixCode: "edited-by-hand",
    deletesClaim: true,
    async deploy(place) {
      await place.programs.must("kubectl", ["apply", "-f", "-"], { input: getDocumentedRole(pipelineAccount) });
      const access = `--as system:serviceaccount:default:${pipelineAccount} --out-of-scope Secret,unlisted-kinds`;
      return `${await deployChart(place, "helm3")} ${access}`;
    },
  },
  { name: "Flux", hotfixCode: "takes-over", deletesClaim: true, deploy: deployByFlux },
  { name: "Argo CD", hotfixCode: "edited-by-hand", deletesClaim: true, deploy: deployByArgo },
  { name: "a HelmRelease", hotfixCode: "edited-by-hand", deletesClaim: true, deploy: deployByHelmRelease },
];

const helmReleaseDefinition = `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: helmreleases.helm.toolkit.fluxcd.io}
spec:
  group: helm.toolkit.fluxcd.io
  scope: Namespaced
  names: {kind: HelmRelease, plural: helmreleases}
  versions:
    - name: v2
      served: true
      storage: true
      schema:
        openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}
`;

export async function defineControllerKinds(cluster: ClusterClient): Promise<void> {
  const definitions = parseAllDocuments(installedText()).filter((document) =>
    ["Application", "Kustomization"].includes(String(document.getIn(["spec", "names", "kind"]))),
  );
  await Promise.all([...definitions, helmReleaseDefinition].map((definition) => define(cluster, String(definition))));
}

/** `built` is the folder with Helm, and with the program that applies as Flux does. */
export async function prepareApply(cluster: ClusterClient, built: string, apply: ApplyCase): Promise<PreparedApply> {
  const namespace = `shop-${applyCases.indexOf(apply)}`;
  const repository = repositoryWith();
  const programs = programsIn(repository.root, cluster, built);
  await cluster.create({ apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } });
  const line = await apply.deploy({ cluster, programs, repository, namespace });
  await cluster.must({
    method: "PATCH",
    path: `/api/v1/namespaces/${namespace}/configmaps/settings`,
    contentType: "application/merge-patch+json",
    body: { data: { rate: "32" } },
    manager: "kubectl-patch",
  });
  return { root: repository.root, args: line.split(" "), helm: apply.helm ?? "helm4" };
}

/** Runs Argo CD's application controller, ApplicationSet controller and repo server, with Redis and a Git server. */
import { execFileSync } from "node:child_process";
import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { ClusterClient } from "../../cluster/connect.ts";
import { installDefinitions } from "../clusterState.ts";
import { printYaml } from "../generate/print.ts";
import { getAt, type Manifest } from "../manifest.ts";
import type { Programs } from "../model.ts";
import { buildProgram, type Controller, runInstallScript, startController } from "../processes.ts";
import { argoNamespace, createArgoObject } from "./argoRepository.ts";
import { findHelmPrograms } from "./helm.ts";

/** The version in argoCd/go.mod. */
const version = "v3.6.7";

export interface Installation {
  /** Holds the bare repositories, each at the path of its URL. */
  readonly gitFolder: string;
  /** The two that write to the cluster. */
  readonly controllers: readonly [applications: Controller, applicationSets: Controller];
  readonly services: readonly Controller[];
}

export function findArgoPrograms(): Programs {
  const ask = (command: string): string => execFileSync("sh", ["-c", command], { encoding: "utf8" }).trim();
  const redis = ask("command -v redis-server || true");
  if (redis === "") throw new Error("Argo CD needs Redis: install redis-server");
  return {
    ...findHelmPrograms(),
    argocd: buildProgram("controllers/argoCd", "argocd", {
      module: "github.com/argoproj/argo-cd/v3",
      crds: "manifests/crds",
    }),
    kustomize: join(runInstallScript("cluster/condaPrograms.sh", "kustomize=5.8.1"), "kustomize"),
    "git-daemon": join(ask("git --exec-path"), "git-daemon"),
    redis,
  };
}

/** Whether a recorded cluster ran an Argo CD before 3.5, which renders with Helm 3. */
export function hasArgoWithHelm3(objects: readonly Manifest[]): boolean {
  return objects.some((object) =>
    /\/argocd:v3\.[0-4]\./.test(String(getAt(object, "spec.template.spec.containers.0.image"))),
  );
}

function listInstalledObjects(): readonly Manifest[] {
  const toMetadata = (name: string): Manifest["metadata"] => ({
    ...{ name, namespace: argoNamespace },
    labels: { "app.kubernetes.io/name": name, "app.kubernetes.io/part-of": "argocd" },
  });
  // Without nodes none of these becomes healthy, and waves and hooks would wait for ever.
  const waitingKinds = [
    ...["apps_Deployment", "apps_StatefulSet", "batch_Job", "autoscaling_HorizontalPodAutoscaler"],
    ...["networking.k8s.io_Ingress", "PersistentVolumeClaim"],
  ];
  const data = {
    "resource.customizations.ignoreResourceUpdates.all": printYaml({ jsonPointers: ["/status"] }),
    ...Object.fromEntries(
      waitingKinds.map((kind) => [`resource.customizations.health.${kind}`, 'return {status = "Healthy"}']),
    ),
  };
  // These workloads never run. They show the version, as those of a real installation do.
  const workloads = Object.entries({
    "argocd-application-controller": "StatefulSet",
    "argocd-repo-server": "Deployment",
  }).map(([name, kind]) => {
    const labels = { "app.kubernetes.io/name": name };
    const template = {
      metadata: { labels },
      spec: { containers: [{ name, image: `quay.io/argoproj/argocd:${version}` }] },
    };
    return {
      apiVersion: "apps/v1",
      kind,
      metadata: toMetadata(name),
      spec: { selector: { matchLabels: labels }, template },
    };
  });
  return [
    { apiVersion: "v1", kind: "Namespace", metadata: { name: argoNamespace } },
    { apiVersion: "v1", kind: "ConfigMap", metadata: toMetadata("argocd-cm"), data },
    {
      apiVersion: "v1",
      kind: "Secret",
      metadata: toMetadata("argocd-secret"),
      stringData: { "server.secretkey": "unused" },
    },
    createArgoObject("AppProject", "default", {
      sourceRepos: ["*"],
      destinations: [{ server: "*", namespace: "*" }],
      clusterResourceWhitelist: [{ group: "*", kind: "*" }],
    }),
    ...workloads,
  ];
}

/** With these, an Application that never settles heals itself only once. */
const healOnceFlags = "--self-heal-backoff-timeout-seconds=36000 --self-heal-backoff-cap-seconds=36000";

/**
 * The ports are fixed, since the suite has a network namespace of its own. A test that waits for a self-heal needs
 * `heals: "always"`, since a stale cache right after the first sync can use up the only one.
 */
export async function installArgo(
  cluster: ClusterClient,
  programs: Programs,
  heals: "once" | "always" = "once",
): Promise<Installation> {
  const { argocd = "", helm4 = "", kustomize = "", redis = "" } = programs;
  await installDefinitions(cluster, [argocd]);
  for (const object of listInstalledObjects()) await cluster.create(object);
  const createFolder = (name: string): string => {
    mkdirSync(join(cluster.folder, name));
    return join(cluster.folder, name);
  };
  const bin = createFolder("bin");
  const gitFolder = createFolder("git");
  symlinkSync(helm4, join(bin, "helm"));
  symlinkSync(kustomize, join(bin, "kustomize"));
  // The repo server runs this script of its image for each commit. It prints the signature, and no commit here has one.
  writeFileSync(join(bin, "git-verify-wrapper.sh"), "#!/bin/sh\n", { mode: 0o755 });
  const environment = {
    PATH: `${bin}:${process.env.PATH}`,
    ARGOCD_FAKE_IN_CLUSTER: "true",
    ARGOCD_GPG_ENABLED: "false",
    ARGOCD_SYNC_WAVE_DELAY: "0",
    ARGOCD_SSH_DATA_PATH: createFolder("ssh"),
    ARGOCD_TLS_DATA_PATH: createFolder("tls"),
    ARGOCD_PLUGINSOCKFILEPATH: createFolder("plugins"),
    ARGOCD_ASK_PASS_SOCK: join(cluster.folder, "askpass.sock"),
  };
  const start = (program: string, flags: string): Controller =>
    startController(program, flags.split(/\s+/), cluster, environment);
  /** The link's name selects the component, and is the field manager of the writes that name none. */
  const startComponent = (name: string, flags: string): Controller => {
    symlinkSync(argocd, join(bin, `argocd-${name}`));
    return start(join(bin, `argocd-${name}`), `${flags} --logformat=text --loglevel=warn`);
  };
  const services = [
    start(redis, `--bind 127.0.0.1 --dir ${cluster.folder} --appendonly no`),
    start(
      programs["git-daemon"] ?? "",
      `--listen=127.0.0.1 --reuseaddr --export-all --max-connections=0 --base-path=${gitFolder}`,
    ),
    // With a cached revision, an edited ApplicationSet would run its new generator on the files of the last commit.
    startComponent(
      "repo-server",
      "--address=127.0.0.1 --metrics-address=127.0.0.1 --redis=127.0.0.1:6379 --disable-tls --client-ca-path= --parallelismlimit=3 --revision-cache-expiration=2s",
    ),
  ];
  const controllers: Installation["controllers"] = [
    // Nothing is refreshed unless it is asked for.
    startComponent(
      "application-controller",
      `--namespace=${argoNamespace} --repo-server=127.0.0.1:8081 --repo-server-plaintext --redis=127.0.0.1:6379 --commit-server=127.0.0.1:1
      --app-resync=36000 --repo-error-grace-period-seconds=0 --status-processors=6 --operation-processors=6 --repo-server-timeout-seconds=600
      ${heals === "once" ? healOnceFlags : ""}`.trim(),
    ),
    startComponent(
      "applicationset-controller",
      `--namespace=${argoNamespace} --argocd-repo-server=127.0.0.1:8081 --repo-server-plaintext --enable-scm-providers=false
      --metrics-addr=127.0.0.1:8085 --probe-addr=127.0.0.1:8086 --webhook-addr=127.0.0.1:7000`,
    ),
  ];
  return { gitFolder, controllers, services };
}

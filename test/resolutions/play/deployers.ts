/** The tools that deploy when they are called: kubectl, Helm, and Flux's library. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { ProgramResult } from "../../cluster/runProgram.ts";
import { listObjects } from "../../controllers/clusterState.ts";
import { patchAs } from "../../controllers/generate/applicationSteps.ts";
import { printYaml } from "../../controllers/generate/print.ts";
import { getAt, type Json, type Manifest, parseManifests } from "../../controllers/manifest.ts";
import { toRepositoryUrl } from "../../controllers/tools/argoRepository.ts";
import { findCreator } from "../generate/manifests.ts";
import { sourcePaths, valuesFile } from "../generate/sources.ts";
import type { libraryTools } from "../model.ts";
import { applyObject } from "./objects.ts";
import {
  type Deployer,
  declarationFile,
  readFolder,
  readHead,
  readWorkingTree,
  run,
  runOrThrow,
  type Site,
  toError,
} from "./site.ts";

function hasFormerDeployer({ history }: Site): boolean {
  return findCreator(history) !== undefined;
}

function listReleaseArguments({ id }: Site): readonly string[] {
  return [`--namespace=${id}`, `--values=${valuesFile}`];
}

export async function renderSources(site: Site, options: readonly string[] = []): Promise<readonly Manifest[]> {
  const { layout } = site.history;
  const source = sourcePaths[layout];
  if (layout === "plain")
    return Object.values(readFolder(join(site.folder, source))).flatMap((text) => parseManifests(String(text)));
  if (layout === "overlay") return parseManifests(await runOrThrow(site, "kubectl", ["kustomize", source]));
  return parseManifests(
    await runOrThrow(site, "helm", ["template", site.id, `./${source}`, ...listReleaseArguments(site), ...options]),
  );
}

function createKubectl(method: "client-side" | "server-side"): Deployer {
  const listInputs = ({ history: { layout } }: Site): readonly string[] => [
    layout === "plain" ? "-f" : "-k",
    sourcePaths[layout],
  ];
  const toManagerFlag = ({ history }: Site): string => {
    const defaultManager = method === "server-side" ? "kubectl" : "kubectl-client-side-apply";
    return `--field-manager=${history.traits.includes("own-manager") ? "ci" : defaultManager}`;
  };
  const deploy: Deployer["deploy"] = async (site, options) => {
    const methodFlags = method === "server-side" ? ["--server-side", toManagerFlag(site)] : [];
    // Validation would parse the server's schemas at each run, which takes longer than the apply.
    return toError(
      await run(site, "kubectl", ["apply", "--validate=false", ...listInputs(site), ...methodFlags, ...options]),
    );
  };
  return {
    listCheckArguments: (site) => [...listInputs(site), `--apply-with=${method}`, toManagerFlag(site)],
    install: (site) => deploy(site, method === "server-side" && hasFormerDeployer(site) ? ["--force-conflicts"] : []),
    deploy,
    render: renderSources,
    listRecords: async () => [],
  };
}

function createHelm(name: "helm3" | "helm4"): Deployer {
  const listFlags = (site: Site): readonly string[] => [
    ...listReleaseArguments(site),
    ...(hasFormerDeployer(site) ? ["--take-ownership"] : []),
  ];
  const listMethodFlags = ({ history }: Site): readonly string[] =>
    history.traits.includes("installed-by-helm3") ? ["--server-side=true"] : [];
  const upgrade = async (site: Site, program: string, options: readonly string[]): Promise<string | undefined> => {
    const args = [
      "upgrade",
      "--install",
      site.id,
      `./${sourcePaths[site.history.layout]}`,
      "--disable-openapi-validation",
    ];
    const result = await run(site, site.stage.programs[program] ?? program, [...args, ...listFlags(site), ...options], {
      name: "helm",
    });
    // Helm 4 first logs the error in quotes.
    return toError({ ...result, stderr: result.stderr.slice(Math.max(0, result.stderr.search(/^Error: /m))) });
  };
  return {
    listCheckArguments: (site) => [
      `--helm=${sourcePaths[site.history.layout]}`,
      `--release=${site.id}`,
      ...listFlags(site),
      ...listMethodFlags(site),
      ...(site.history.traits.includes("read-release") ? ["--read-release"] : []),
    ],
    install(site) {
      const program = site.history.traits.includes("installed-by-helm3") ? "helm3" : name;
      return upgrade(site, program, program === "helm4" && hasFormerDeployer(site) ? ["--force-conflicts"] : []);
    },
    deploy: (site, options) => upgrade(site, name, [...listMethodFlags(site), ...options]),
    render: renderSources,
    listRecords: ({ stage, id }) => listReleaseSecrets(stage.cluster, id),
  };
}

async function listReleaseSecrets(cluster: Site["stage"]["cluster"], namespace: string): Promise<readonly Manifest[]> {
  return (await listObjects(cluster, `/api/v1/namespaces/${namespace}/secrets`)).filter(
    ({ type }) => type === "helm.sh/release.v1",
  );
}

/** The declaring objects as the repository has them now. */
export function readDeclarations({ folder }: Site): readonly Manifest[] {
  return parseManifests(readFileSync(join(folder, declarationFile), "utf8"));
}

export function refuseOptions(options: readonly string[]): string | undefined {
  return options.length > 0 ? `A controller's apply takes no ${options.join(" ")}` : undefined;
}

/** The GitRepository comes first, and the Kustomization last. */
function declareFlux({ id, history }: Site): readonly Manifest[] {
  const metadata = { name: "shop", namespace: id };
  // With this interval, nothing is reconciled but a new commit.
  const interval = "10h";
  return [
    {
      apiVersion: "source.toolkit.fluxcd.io/v1",
      kind: "GitRepository",
      metadata,
      spec: { interval, url: toRepositoryUrl(id), ref: { branch: "main" } },
    },
    {
      apiVersion: "kustomize.toolkit.fluxcd.io/v1",
      kind: "Kustomization",
      metadata,
      spec: {
        interval,
        path: `./${sourcePaths[history.layout]}`,
        prune: true,
        sourceRef: { kind: "GitRepository", name: "shop" },
      },
    },
  ];
}

/** Most applies of a history send the same files as an earlier one. */
const buildsBySite = new WeakMap<Site, Map<string, ProgramResult>>();

async function buildAsFlux(site: Site): Promise<ProgramResult> {
  const builds = buildsBySite.get(site) ?? new Map<string, ProgramResult>();
  const key = JSON.stringify(readWorkingTree(site));
  const input = printYaml(readDeclarations(site).at(-1) ?? {});
  const built = builds.get(key) ?? (await run(site, site.stage.programs.fluxBuild ?? "", ["."], { input }));
  buildsBySite.set(site, builds.set(key, built));
  return built;
}

async function deployAsFlux(site: Site, options: readonly string[]): Promise<string | undefined> {
  const { cluster, programs } = site.stage;
  const built = await buildAsFlux(site);
  const refusal = refuseOptions(options) ?? toError(built);
  if (refusal !== undefined) return refusal;
  const declared = await Promise.all(
    readDeclarations(site).map((object) => applyObject(cluster, "kustomize-controller", object)),
  );
  const kustomization = declared.at(-1) as Manifest;
  const spec = { ...(kustomization.spec as Json), inventory: getAt(kustomization, "status.inventory.entries") };
  const result = await run(site, programs.flux ?? "", [cluster.kubeconfig, "shop", site.id, JSON.stringify(spec)], {
    input: built.stdout,
  });
  // Only the first status is written, since the product is asked about the state after that.
  if (result.code === 0 && kustomization.status === undefined) {
    const revision = `main@sha1:${readHead(site)}`;
    const status = {
      lastAppliedRevision: revision,
      lastAttemptedRevision: revision,
      inventory: { entries: JSON.parse(result.stdout) },
    };
    await patchAs(cluster, "gotk-kustomize-controller", `${await cluster.pathOf(kustomization)}/status`, { status });
  }
  return toError(result);
}

export const fluxLibrary: Deployer = {
  declare: declareFlux,
  listCheckArguments: () => ["-f", declarationFile],
  install: (site) => deployAsFlux(site, []),
  deploy: deployAsFlux,
  render: async (site) => parseManifests((await buildAsFlux(site)).stdout),
  listRecords: async () => [],
};

export const libraryDeployers: Readonly<Record<(typeof libraryTools)[number], Deployer>> = {
  "kubectl-client": createKubectl("client-side"),
  "kubectl-server": createKubectl("server-side"),
  helm3: createHelm("helm3"),
  helm4: createHelm("helm4"),
  flux: fluxLibrary,
};

/** Flux's kustomize-controller, alone or with helm-controller. */

import { existsSync } from "node:fs";
import { resolve } from "node:path";
import type { ClusterClient } from "../../cluster/connect.ts";
import { findScenarioId, installDefinitions, listObjects } from "../clusterState.ts";
import { applicationSteps } from "../generate/applicationSteps.ts";
import { chartSteps } from "../generate/chartSteps.ts";
import { kustomizationSteps, releaseSteps, unitSteps } from "../generate/fluxSteps.ts";
import { claimSwitchSteps, orderSteps } from "../generate/raceSteps.ts";
import { hashCommit } from "../gitRepository.ts";
import { getAt, identify, type Manifest, parseManifests } from "../manifest.ts";
import type { Files, Programs, RunningTool, Scenario, Tool } from "../model.ts";
import { platformKustomizationSteps } from "../platform/kustomizationCommits.ts";
import { platformReleaseSteps } from "../platform/releaseCommits.ts";
import { buildProgram, type Controller, mapConcurrently, pollWhilePending, startController } from "../processes.ts";
import { bootstrapFile, printFluxRepository, secondSource } from "./fluxRepository.ts";
import { type Sources, sourceDefinitions, startSources } from "./fluxSources.ts";
import {
  findCondition,
  hasYetToSeeArtifact,
  isDue,
  type Progress,
  readKustomizationProgress,
  readReleaseProgress,
  requestAnnotation,
} from "./fluxStatus.ts";
import { findHelmPrograms } from "./helm.ts";

function findKustomizeController(): Programs {
  const module = "github.com/fluxcd/kustomize-controller";
  const source = { module, mainPackage: module, crds: "config/crd/bases" };
  return { "kustomize-controller": buildProgram("controllers/kustomizeController", "kustomize-controller", source) };
}

export const kustomizeController: Tool = {
  name: "kustomize-controller",
  steps: [...applicationSteps, ...unitSteps, ...kustomizationSteps, ...orderSteps, ...platformKustomizationSteps],
  print: printFluxRepository,
  findPrograms: findKustomizeController,
  start: (cluster, programs) => startFlux(cluster, programs["kustomize-controller"] ?? ""),
};

export const helmController: Tool = {
  name: "helm-controller",
  renderer: "helm4",
  steps: [
    ...applicationSteps,
    ...chartSteps,
    ...unitSteps,
    ...releaseSteps,
    ...claimSwitchSteps,
    ...orderSteps,
    ...platformReleaseSteps,
  ],
  print: printFluxRepository,
  findPrograms() {
    const program = process.env.TEST_HELM_CONTROLLER;
    if (!program) return { notProvided: "TEST_HELM_CONTROLLER does not name its program" };
    for (const file of [program, `${program}.crds.yaml`])
      if (!existsSync(file)) throw new Error(`TEST_HELM_CONTROLLER: ${file} is missing`);
    return { ...findKustomizeController(), ...findHelmPrograms(), "helm-controller": resolve(program) };
  },
  start: (cluster, programs) => startFlux(cluster, programs["kustomize-controller"] ?? "", programs["helm-controller"]),
};

interface Flux {
  readonly cluster: ClusterClient;
  readonly sources: Sources;
  readonly kustomize: Controller;
  readonly helm: Controller | undefined;
}

/** The commit that each scenario's GitRepository points to, by scenario id. */
type Heads = ReadonlyMap<string, { readonly revision: string; readonly files: Files }>;

export const controllerFlags: readonly string[] = [
  "--metrics-addr=0",
  "--health-addr=0",
  "--concurrent=8",
  "--requeue-dependency=10h",
  "--kube-api-qps=200",
  "--kube-api-burst=400",
];

async function startFlux(cluster: ClusterClient, kustomizeProgram: string, helmProgram?: string): Promise<RunningTool> {
  const programs = helmProgram === undefined ? [kustomizeProgram] : [kustomizeProgram, helmProgram];
  await installDefinitions(cluster, programs, sourceDefinitions);
  const flux: Flux = {
    cluster,
    sources: await startSources(cluster),
    kustomize: startController(kustomizeProgram, [...controllerFlags, "--no-remote-bases"], cluster),
    helm: helmProgram === undefined ? undefined : startController(helmProgram, controllerFlags, cluster),
  };
  return {
    async deploy(scenarios, commit) {
      const heads = toHeads(scenarios, commit);
      if (commit === "before") await mapConcurrently(scenarios, ({ before }) => bootstrap(cluster, before.files));
      // A commit may change a chart and its HelmRelease. Paused, helm-controller sees both at once, unless a scenario
      // sets the order. It is not paused for the first commit, since it exits if its start takes two minutes.
      if (commit === "after") flux.helm?.signal("SIGSTOP");
      if (commit === "after") await deliverFirstParts(flux, scenarios);
      const unready = await reconcileKustomizations(flux, heads);
      if (flux.helm !== undefined) unready.push(...(await reconcileReleases(flux, flux.helm, heads, commit)));
      return new Map(
        scenarios.map(({ id }) => {
          const own = unready.filter(([object]) => findScenarioId(object) === id);
          return [
            id,
            {
              errors: own.map(([object]) => describeError(object)),
              isStuck: own.some(([, progress]) => progress === "pending"),
            },
          ];
        }),
      );
    },
    async stop() {
      await Promise.all([flux.kustomize.stop(), flux.helm?.stop()]);
      flux.sources.stop();
    },
  };
}

function toHeads(scenarios: readonly Scenario[], commit: "before" | "after"): Heads {
  // The plan looks only the first commit up. The second needs another hash even if it changes nothing.
  const toHash = (id: string, files: Files): string => hashCommit(commit === "before" ? files : { id });
  return new Map(
    scenarios.map(({ id, [commit]: { files } }) => [id, { revision: `main@sha1:${toHash(id, files)}`, files }]),
  );
}

/** Lets the controller of the application act on the part of each commit that comes first. */
async function deliverFirstParts(flux: Flux, scenarios: readonly Scenario[]): Promise<void> {
  const [filesFirst = [], specFirst = []] = ["files", "spec"].map((part) =>
    scenarios.filter(({ after }) => after.first === part),
  );
  if (filesFirst.length + specFirst.length === 0) return;
  const { cluster, helm } = flux;
  const oldHeads = toHeads(specFirst, "before");
  const newHeads = toHeads(filesFirst, "after");
  if (helm !== undefined) {
    await reconcileKustomizations(flux, toHeads(specFirst, "after"));
    await reconcileReleases(flux, helm, new Map([...oldHeads, ...newHeads]), "first");
    return helm.signal("SIGSTOP");
  }
  const hold = (suspend: true | null): Promise<unknown> =>
    mapConcurrently([...filesFirst, ...specFirst], ({ id }) =>
      setSuspended(cluster, id, newHeads.has(id) ? "flux-system" : "apps", suspend),
    );
  await hold(true);
  await reconcileKustomizations(flux, toHeads([...filesFirst, ...specFirst], "after"), oldHeads);
  await hold(null);
  await reconcileKustomizations(flux, toHeads(specFirst, "after"), oldHeads);
}

function setSuspended(cluster: ClusterClient, id: string, name: string, suspend: true | null): Promise<unknown> {
  const path = `/apis/kustomize.toolkit.fluxcd.io/v1/namespaces/${id}-flux/kustomizations/${name}`;
  return cluster.must({
    method: "PATCH",
    path,
    body: { spec: { suspend } },
    manager: "flux",
    contentType: "application/merge-patch+json",
  });
}

function describeError(object: Manifest): string {
  return `${identify(object.kind, object.metadata)}: ${findCondition(object, "Ready")?.message}`;
}

async function bootstrap(cluster: ClusterClient, files: Files): Promise<void> {
  for (const body of parseManifests(files[bootstrapFile] ?? "")) {
    const path = await cluster.pathOf(body);
    await cluster.must({
      method: "PATCH",
      path,
      body,
      manager: "kustomize-controller",
      contentType: "application/apply-patch+yaml",
    });
  }
}

/** Lists the objects of the scenarios that are being deployed, each with its scenario's commit. */
async function listWithHeads(
  { cluster }: Flux,
  heads: Heads,
  path: string,
  laggingHeads?: Heads,
): Promise<{ object: Manifest; revision: string; files: Files }[]> {
  return (await listObjects(cluster, path)).flatMap((object) => {
    const id = findScenarioId(object) ?? "";
    const mayLag = (getAt(object, "spec.sourceRef.name") ?? object.metadata.name) === secondSource;
    const head = (mayLag && laggingHeads?.get(id)) || heads.get(id);
    return head === undefined ? [] : { object, ...head };
  });
}

type Observation = readonly [object: Manifest, progress: Progress];

/** Waits until the controller is done with each object, and returns those that failed or never came to rest. */
async function waitForProgress(
  controller: Controller,
  observe: () => Promise<readonly Observation[]>,
): Promise<Observation[]> {
  const lastByGeneration = new Map<string, Observation>();
  let current: readonly Observation[] = [];
  await pollWhilePending(async () => {
    controller.assertRunning();
    current = (await observe()).map((observation) => {
      const [{ metadata }, progress] = observation;
      const key = `${metadata.uid} ${metadata.generation}`;
      const last = lastByGeneration.get(key);
      // A controller retries after some errors, so a failed object is pending again from time to time.
      if (progress === "pending" && last?.[1] === "failed") return last;
      lastByGeneration.set(key, observation);
      return observation;
    });
    return current.filter(([, progress]) => progress === "pending").map(([object]) => describeError(object));
  });
  return current.filter(([, progress]) => progress === "failed" || progress === "pending");
}

async function requestReconciliation({ cluster }: Flux, object: Manifest, request: string): Promise<void> {
  const body = { metadata: { annotations: { [requestAnnotation]: request } } };
  const { status, text } = await cluster.request({
    method: "PATCH",
    path: await cluster.pathOf(object),
    body,
    manager: "flux",
    contentType: "application/merge-patch+json",
  });
  // Its parent may have pruned it since it was listed.
  if (status !== 200 && status !== 404) throw new Error(text);
}

/** `laggingHeads` are the commits at which second sources stay. */
async function reconcileKustomizations(flux: Flux, heads: Heads, laggingHeads?: Heads): Promise<Observation[]> {
  const repositories = await listWithHeads(
    flux,
    heads,
    "/apis/source.toolkit.fluxcd.io/v1/gitrepositories",
    laggingHeads,
  );
  for (const { object, revision, files } of repositories) await flux.sources.publishCommit(object, revision, files);
  const publishedSources = repositories.map(({ object }) => object);
  return waitForProgress(flux.kustomize, async () => {
    const units = await listWithHeads(flux, heads, "/apis/kustomize.toolkit.fluxcd.io/v1/kustomizations", laggingHeads);
    return mapConcurrently(units, async ({ object, revision }) => {
      const siblings = units.filter((unit) => unit.revision === revision).map((unit) => unit.object);
      // A short interval for retries would keep the server busy with units that are still waiting, so each is woken
      // when it is its turn.
      if (isDue(object, siblings, revision))
        await requestReconciliation(flux, object, String(object.metadata.resourceVersion));
      const progress = hasYetToSeeArtifact(object, publishedSources)
        ? "pending"
        : readKustomizationProgress(object, siblings, revision);
      return [object, progress] as const;
    });
  });
}

async function reconcileReleases(flux: Flux, helm: Controller, heads: Heads, request: string): Promise<Observation[]> {
  const listReleases = (): ReturnType<typeof listWithHeads> =>
    listWithHeads(flux, heads, "/apis/helm.toolkit.fluxcd.io/v2/helmreleases");
  /** Returns the HelmCharts whose artifact was current already. */
  async function publishCharts(): Promise<readonly Manifest[]> {
    const current: Manifest[] = [];
    for (const { object, revision, files } of await listWithHeads(
      flux,
      heads,
      "/apis/source.toolkit.fluxcd.io/v1/helmcharts",
    ))
      if (!(await flux.sources.publishChart(object, revision, files))) current.push(object);
    return current;
  }
  await publishCharts();
  // The request stands for the next interval, at which drift is corrected even if the commit starts no upgrade.
  for (const { object } of await listReleases()) await requestReconciliation(flux, object, request);
  helm.signal("SIGCONT");
  return waitForProgress(helm, async () => {
    const charts = await publishCharts();
    return (await listReleases()).map(({ object }) => [object, readReleaseProgress(object, charts, request)]);
  });
}

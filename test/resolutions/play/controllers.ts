/** The tools that deploy commits: the real kustomize-controller and the real Argo CD. */
import { join } from "node:path";
import type { ClusterClient } from "../../cluster/connect.ts";
import { installDefinitions } from "../../controllers/clusterState.ts";
import { writeFiles } from "../../controllers/folders.ts";
import { patchAs } from "../../controllers/generate/applicationSteps.ts";
import { getAt, type Manifest, merge } from "../../controllers/manifest.ts";
import type { Programs } from "../../controllers/model.ts";
import { type Controller, startController, waitForAll } from "../../controllers/processes.ts";
import { installArgo } from "../../controllers/tools/argoInstallation.ts";
import { createApplicationSpec, createArgoObject, toRepositoryUrl } from "../../controllers/tools/argoRepository.ts";
import { findError, isBusy, refreshAnnotations } from "../../controllers/tools/argoStatus.ts";
import { controllerFlags } from "../../controllers/tools/flux.ts";
import { sourceDefinitions, startSources } from "../../controllers/tools/fluxSources.ts";
import { findCondition, readKustomizationProgress } from "../../controllers/tools/fluxStatus.ts";
import { sourcePaths, valuesFile } from "../generate/sources.ts";
import { fluxLibrary, readDeclarations, refuseOptions, renderSources } from "./deployers.ts";
import { applyObject } from "./objects.ts";
import { commit, type Deployer, declarationFile, readFolder, readHead, readWorkingTree, type Site } from "./site.ts";

/** Returns the object as soon as its controller is done with it. */
async function waitUntil(
  site: Site,
  controller: Controller,
  name: Manifest,
  isDone: (live: Manifest) => boolean,
): Promise<Manifest> {
  const { cluster } = site.stage;
  let live = name;
  await waitForAll(async () => {
    controller.assertRunning();
    live = (await cluster.must({ path: await cluster.pathOf(name) })) as Manifest;
    return isDone(live) ? [] : [`${name.kind} of ${site.id}`];
  });
  return live;
}

/** A controller deploys only what is committed, and each later deployment is a commit of its own. */
function deployCommits(deployHead: (site: Site) => Promise<string | undefined>): Pick<Deployer, "install" | "deploy"> {
  return {
    install: deployHead,
    async deploy(site, options) {
      await commit(site);
      return refuseOptions(options) ?? deployHead(site);
    },
  };
}

export async function startKustomizeController(cluster: ClusterClient, programs: Programs): Promise<Deployer> {
  const program = programs["kustomize-controller"] ?? "";
  await installDefinitions(cluster, [program], sourceDefinitions);
  const sources = await startSources(cluster);
  const controller = startController(program, [...controllerFlags, "--no-remote-bases"], cluster);
  async function deployHead(site: Site): Promise<string | undefined> {
    const [source, kustomization] = readDeclarations(site) as [Manifest, Manifest];
    const revision = `main@sha1:${readHead(site)}`;
    // The new spec and the new files must take effect together. A build that fails holds the controller back and shows
    // what it has seen.
    const held = structuredClone(kustomization);
    merge(held, { spec: { postBuild: { substituteFrom: [{ kind: "ConfigMap", name: "missing" }] } } });
    await applyObject(cluster, "kustomize-controller", held);
    await waitUntil(
      site,
      controller,
      held,
      (live) => findCondition(live, "Ready")?.observedGeneration === live.metadata.generation,
    );
    await sources.publishCommit(
      await applyObject(cluster, "kustomize-controller", source),
      revision,
      readWorkingTree(site),
    );
    await waitUntil(site, controller, held, (live) => getAt(live, "status.lastAttemptedRevision") === revision);
    await applyObject(cluster, "kustomize-controller", kustomization);
    // The last failure of the held spec may be recorded with the generation of the real one.
    const isStillHeld = (live: Manifest): boolean =>
      String(findCondition(live, "Ready")?.message).includes("ConfigMap/missing");
    const toProgress = (live: Manifest): string =>
      isStillHeld(live) ? "pending" : readKustomizationProgress(live, [], revision);
    const done = await waitUntil(site, controller, kustomization, (live) => toProgress(live) !== "pending");
    return toProgress(done) === "ready" ? undefined : String(findCondition(done, "Ready")?.message);
  }
  const { listRecords: _listRecords, ...asLibrary } = fluxLibrary;
  return {
    ...asLibrary,
    ...deployCommits(deployHead),
    async stop() {
      await controller.stop();
      sources.stop();
    },
  };
}

/** The Application is synced on request, so that Argo CD acts only when the history says so. */
function declareApplication({ id, history: { layout, traits } }: Site): readonly Manifest[] {
  const application = createArgoObject("Application", id, createApplicationSpec(id, id));
  const source = {
    path: sourcePaths[layout],
    ...(layout === "chart" && { helm: { valueFiles: [`../${valuesFile}`] } }),
  };
  merge(application, { spec: { source, syncPolicy: null } });
  if (traits.includes("server-side"))
    merge(application, { spec: { syncPolicy: { syncOptions: ["ServerSideApply=true"] } } });
  return [application];
}

export async function startArgoCd(cluster: ClusterClient, programs: Programs): Promise<Deployer> {
  const { gitFolder, controllers, services } = await installArgo(cluster, programs);
  async function deployHead(site: Site): Promise<string | undefined> {
    const [application] = readDeclarations(site) as [Manifest];
    const pushed = Object.entries(readFolder(join(site.folder, ".git"))).filter(([name]) =>
      /^(?:HEAD$|objects\/|refs\/heads\/)/.test(name),
    );
    const remote = join(gitFolder, new URL(toRepositoryUrl(site.id)).pathname);
    writeFiles(remote, { config: "[core]\n\tbare = true\n", ...Object.fromEntries(pushed) });
    await applyObject(cluster, "kubectl", application);
    const patchAndWait = async (patch: Parameters<typeof patchAs>[3]): Promise<Manifest> => {
      await patchAs(cluster, "argocd-server", await cluster.pathOf(application), patch);
      return waitUntil(site, controllers[0], application, (live) => !isBusy(live));
    };
    // The sync reads the live objects from a cache, which has the writers' changes by the end of a refresh.
    await patchAndWait({ metadata: { annotations: refreshAnnotations.Application } });
    const syncOptions = getAt(application, "spec.syncPolicy.syncOptions");
    const sync = { revision: readHead(site), prune: true, syncOptions, syncStrategy: { hook: {} } };
    return findError(
      await patchAndWait({ operation: { initiatedBy: { username: "admin" }, sync }, status: { operationState: null } }),
    );
  }
  return {
    declare: declareApplication,
    listCheckArguments: () => ["-f", declarationFile],
    ...deployCommits(deployHead),
    render: renderSources,
    async stop() {
      await Promise.all([...controllers, ...services].map((program) => program.stop()));
    },
  };
}

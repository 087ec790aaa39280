/** Argo CD: pushes commits, asks for refreshes as a webhook would, and presses Sync where nothing is automated. */
import { join } from "node:path";
import type { ClusterClient } from "../../cluster/connect.ts";
import { findScenarioId, listObjects } from "../clusterState.ts";
import { writeFiles } from "../folders.ts";
import { argoSteps } from "../generate/argo/index.ts";
import { printGitDirectory } from "../gitRepository.ts";
import { getAt, identify, type Json, type Manifest } from "../manifest.ts";
import type { Commit, DeployResult, Programs, RunningTool, Scenario, Tool } from "../model.ts";
import { mapConcurrently, pollWhilePending } from "../processes.ts";
import { findArgoPrograms, type Installation, installArgo } from "./argoInstallation.ts";
import { argoNamespace, bootstrapFolder, childrenFolder, printArgoRepository } from "./argoRepository.ts";
import {
  awaitsEvent,
  deploysElsewhere,
  findError,
  hasStartedSync,
  isAutomated,
  isBusy,
  isOutOfSync,
  isSynced,
  refreshAnnotations,
} from "./argoStatus.ts";

export const argoCd: Tool = {
  name: "argo-cd",
  renderer: "helm4",
  needsGarbageCollector: true,
  steps: argoSteps,
  print: printArgoRepository,
  findPrograms: findArgoPrograms,
  start: startArgo,
};

/** Argo CD with the scenarios that are being deployed. */
interface Batch extends Installation {
  readonly cluster: ClusterClient;
  readonly ids: ReadonlySet<string | undefined>;
  /** The names of the objects that did not come to rest, and are not waited for again. */
  readonly abandonedNames: Set<string>;
}

async function startArgo(cluster: ClusterClient, programs: Programs): Promise<RunningTool> {
  const installation = await installArgo(cluster, programs);
  const abandonedNames = new Set<string>();
  const toBatch = (scenarios: readonly Scenario[]): Batch => ({
    ...installation,
    cluster,
    abandonedNames,
    ids: new Set(scenarios.map(({ id }) => id)),
  });
  return {
    deploy: (scenarios, commit) => deploy(toBatch(scenarios), scenarios, commit),
    async listUnsettled(scenarios) {
      // A chart with random values is Synced only while its rendering is cached, which a hard refresh ends.
      const rewritten = scenarios.filter(
        ({ rewrites, after }) => rewrites.length > 0 || /randAlphaNum/.test(Object.values(after.files).join()),
      );
      const batch = toBatch(rewritten);
      const before = await listArgoObjects(batch);
      if (before.length === 0) return [];
      // The commit may have removed the object.
      for (const rewrite of rewritten.flatMap(({ rewrites }) => rewrites)) await rewrite(cluster).catch(ignoreNotFound);
      resume(batch);
      await waitForRest(batch);
      const hardRefresh = { metadata: { annotations: { "argocd.argoproj.io/refresh": "hard" } } };
      for (const object of before) if (object.kind === "Application") await patch(batch, object, hardRefresh);
      const after = await waitForRest(batch);
      pause(batch);
      return after.filter(
        (object) => isOutOfSync(object) || before.some((old) => isSame(old, object) && hasStartedSync(old, object)),
      );
    },
    async stop() {
      await Promise.all([...installation.controllers, ...installation.services].map((program) => program.stop()));
    },
  };
}

function ignoreNotFound(error: unknown): void {
  if (!/: 404 /.test(String(error))) throw error;
}

/** While the controllers are paused, self-healing cannot undo a disturbance before it is planned. */
function pause({ controllers }: Batch): void {
  for (const controller of controllers) controller.signal("SIGSTOP");
}

function resume({ controllers }: Batch): void {
  for (const controller of controllers) controller.signal("SIGCONT");
}

function printFolder({ files }: Commit, folder: string): string {
  return Object.entries(files)
    .flatMap(([name, text]) => (name.startsWith(`${folder}/`) ? `---\n${text}` : []))
    .join("");
}

async function deploy(
  batch: Batch,
  scenarios: readonly Scenario[],
  commit: "before" | "after",
): Promise<Map<string, DeployResult>> {
  for (const scenario of scenarios) push(batch, scenario[commit]);
  const input = scenarios.map((scenario) => printFolder(scenario[commit], bootstrapFolder)).join("");
  const { stderr } = await batch.cluster.kubectl(["apply", "-f", "-"], input);
  // An Application that sees the commit before its parent has updated it would sync with its old spec, so parents go
  // first, unless the scenario asks for just that.
  const existing = commit === "before" ? [] : await listArgoObjects(batch);
  const staged = scenarios.filter(
    ({ id, before, after }) =>
      printFolder(before, childrenFolder) !== printFolder(after, childrenFolder) ||
      existing.some((object) => object.metadata.name === `${id}-root` && isOutOfSync(object)),
  );
  await mapConcurrently(existing, (object) => endSelfHealBackoff(batch, object));
  function findStage(object: Manifest): number {
    const scenario = staged.find(({ id }) => id === findScenarioId(object));
    const isRoot = object.metadata.name.endsWith("-root");
    if (scenario?.after.first === "files") return Number(isRoot);
    return isRoot ? 0 : Number(scenario !== undefined) + Number(object.metadata.ownerReferences !== undefined);
  }
  const manualSyncs = new Set<unknown>();
  let objects: readonly Manifest[] = [];
  for (const stage of [0, 1, 2]) {
    const due = existing.filter((object) => findStage(object) === stage);
    if (stage > 0 && due.length === 0) continue;
    await refresh(batch, due);
    // A resumed controller may learn of a disturbance before it learns of the commit, and heal with the old revision
    // and spec.
    if (stage === 0 && commit === "after") await batch.controllers[0].restart();
    resume(batch);
    objects = await waitForRest(batch);
    const seen =
      commit === "before"
        ? objects
        : objects.filter((object) => findStage(object) <= stage || !existing.some((old) => isSame(old, object)));
    objects = await syncManually(batch, objects, seen, manualSyncs);
  }
  // A comparison may have read the controller's cache before the sync's writes arrived there. And after a failed
  // comparison, one that an event starts takes the cached empty differences for Synced.
  const isUnconfirmed = (object: Manifest): boolean =>
    existing.some((old) => isSame(old, object) && !hasStartedSync(old, object));
  const printVerdicts = (): string =>
    objects.map((object) => [isSynced(object), findError(object) === undefined]).join();
  let last = "";
  for (let round = 0; round < 3 && last !== printVerdicts(); round++) {
    last = printVerdicts();
    const doubtful = objects.filter((object) =>
      object.kind === "Application"
        ? !isSynced(object) || (round === 0 && isUnconfirmed(object))
        : commit === "before" && round === 0,
    );
    if (doubtful.length === 0) break;
    await refresh(batch, doubtful);
    objects = await waitForRest(batch);
    objects = await syncManually(batch, objects, objects, manualSyncs);
  }
  pause(batch);
  return new Map(
    scenarios.map(({ id }) => {
      const own = objects.filter((object) => findScenarioId(object) === id && !deploysElsewhere(object));
      const errors = own.flatMap((object) => {
        const error =
          findError(object) ?? (isBusy(object) ? `busy: ${getAt(object, "status.operationState.message")}` : undefined);
        return error === undefined ? [] : `${identify(object.kind, object.metadata)}: ${error}`;
      });
      const refusals = stderr.split("\n").filter((line) => /^(?:Error|The )/.test(line) && line.includes(`${id}-`));
      return [id, { errors: [...refusals, ...errors], isStuck: own.some(isBusy) }];
    }),
  );
}

function isSame(one: Manifest, other: Manifest): boolean {
  return one.metadata.uid === other.metadata.uid;
}

function push({ gitFolder }: Batch, { files, repository, otherRepositories = {} }: Commit): void {
  const others = Object.entries(otherRepositories).map(([url, otherFiles]) => [{ url }, otherFiles] as const);
  for (const [target, content] of [...(repository ? [[repository, files] as const] : []), ...others])
    writeFiles(join(gitFolder, new URL(target.url ?? "").pathname), printGitDirectory(target, content, "bare"));
}

function toPath(kind: string): string {
  return `/apis/argoproj.io/v1alpha1/namespaces/${argoNamespace}/${kind.toLowerCase()}s`;
}

async function listArgoObjects({ cluster, ids }: Batch): Promise<readonly Manifest[]> {
  const lists = await Promise.all(Object.keys(refreshAnnotations).map((kind) => listObjects(cluster, toPath(kind))));
  return lists.flat().filter((object) => ids.has(findScenarioId(object)));
}

async function patch({ cluster }: Batch, { kind, metadata }: Manifest, body: Json): Promise<void> {
  const request = {
    path: `${toPath(kind)}/${metadata.name}`,
    body,
    manager: "argocd-server",
    contentType: "application/merge-patch+json",
  };
  // Its parent may have pruned it since it was listed.
  await cluster.must({ method: "PATCH", ...request }).catch(ignoreNotFound);
}

/**
 * The backoff after a self-heal lasts ten hours here. In a real cluster it would have ended by the time of the next
 * commit.
 */
async function endSelfHealBackoff(batch: Batch, application: Manifest): Promise<void> {
  if (getAt(application, "status.operationState.operation.sync.autoHealAttemptsCount") === undefined) return;
  await patch(batch, application, {
    status: { operationState: { operation: { sync: { autoHealAttemptsCount: null } } } },
  });
}

async function refresh(batch: Batch, objects: readonly Manifest[]): Promise<void> {
  await mapConcurrently(objects, (object) =>
    patch(batch, object, {
      metadata: { annotations: refreshAnnotations[object.kind as keyof typeof refreshAnnotations] },
    }),
  );
}

/**
 * Syncs each candidate that is OutOfSync and not automated, once and without pruning. Returns the objects as they are
 * then.
 */
async function syncManually(
  batch: Batch,
  objects: readonly Manifest[],
  candidates: readonly Manifest[],
  done: Set<unknown>,
): Promise<readonly Manifest[]> {
  const due = candidates.filter(
    (object) => isOutOfSync(object) && !isAutomated(object) && !done.has(object.metadata.uid),
  );
  for (const application of due) {
    done.add(application.metadata.uid);
    const sync = { syncOptions: getAt(application, "spec.syncPolicy.syncOptions"), syncStrategy: { hook: {} } };
    // Argo CD's API server clears the last operation too. Its results would otherwise count as tasks of the new one
    // that are done.
    await patch(batch, application, {
      operation: { initiatedBy: { username: "admin" }, sync },
      status: { operationState: null },
    });
  }
  return due.length > 0 ? waitForRest(batch) : objects;
}

/** Waits until no object is busy or has changed since the last look. */
async function waitForRest(batch: Batch): Promise<readonly Manifest[]> {
  let objects: readonly Manifest[] = [];
  const restlessNames = await pollWhilePending(async () => {
    for (const program of [...batch.controllers, ...batch.services]) program.assertRunning();
    const versions = new Set(objects.map(({ metadata }) => metadata.resourceVersion));
    objects = await listArgoObjects(batch);
    const pending = objects
      .filter(({ metadata }) => !batch.abandonedNames.has(metadata.name))
      .filter((object) => isBusy(object) || !versions.has(object.metadata.resourceVersion));
    // A sync can miss the event that it waits for. It then goes on only at the periodic refresh, which is switched off
    // here.
    await refresh(
      batch,
      pending.filter((object) => versions.has(object.metadata.resourceVersion) && awaitsEvent(object)),
    );
    return pending.map(({ metadata }) => metadata.name);
  });
  for (const name of restlessNames) batch.abandonedNames.add(name);
  return objects;
}

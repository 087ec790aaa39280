/**
 * Plays scenarios with a real tool on a new cluster. Each step is taken for all of them together, which is what makes
 * it quick.
 */
import { createCluster } from "../../server/io/cluster/cluster.ts";
import { createCliRequestLimits } from "../../server/io/cluster/model.ts";
import type { ClusterClient } from "../cluster/connect.ts";
import { startServer } from "../cluster/server.ts";
import { findScenarioId, readDocuments, readObjects } from "./clusterState.ts";
import { type Comparison, compareOutcome } from "./compare.ts";
import { buildScenario } from "./generate/scenario.ts";
import type { Outcome, Programs, Recipe, RunningTool, Scenario, Tool } from "./model.ts";
import { type Prediction, predict } from "./predict.ts";
import { mapConcurrently, startController } from "./processes.ts";

export interface Played {
  readonly outcome: Outcome;
  readonly comparison: Comparison;
}

interface PlayOptions {
  /** Set to record the outcomes without planning the commits. */
  readonly isBlind?: boolean;
}

/**
 * Plays one batch and returns the scenarios that had an outcome. It may be called again, also with a seed that it has
 * played.
 */
export type Play = (recipes: readonly Recipe[], options?: PlayOptions) => Promise<readonly Played[]>;

const storageClass = {
  apiVersion: "storage.k8s.io/v1",
  kind: "StorageClass",
  provisioner: "example.test/none",
  allowVolumeExpansion: true,
};

/**
 * Starts a cluster with the tool, for the time of `work`. `programs.kubernetes` is the folder of the server's programs.
 */
export async function withCluster<T>(
  tool: Tool,
  programs: Programs,
  work: (play: Play, cluster: ClusterClient, running: RunningTool) => Promise<T>,
): Promise<T> {
  const cluster = await startServer(programs.kubernetes);
  // Without these two controllers, a deleted Namespace or claim would stay for ever.
  const flags = [
    `--controllers=namespace-controller,persistentvolumeclaim-protection-controller${tool.needsGarbageCollector ? ",garbage-collector-controller" : ""}`,
    "--secure-port=0",
    "--leader-elect=false",
  ];
  const manager = startController(
    `${programs.kubernetes}/kube-controller-manager`,
    [...flags, `--kubeconfig=${cluster.kubeconfig}`],
    cluster,
  );
  let running: RunningTool | undefined;
  try {
    await cluster.create({ ...storageClass, metadata: { name: "fast" } });
    const started = await tool.start(cluster, programs);
    running = started;
    const playsBySeed = new Map<number, number>();
    const toScenario = (recipe: Recipe): Scenario => {
      const plays = playsBySeed.get(recipe.seed) ?? 0;
      playsBySeed.set(recipe.seed, plays + 1);
      return buildScenario(tool, recipe, `s${recipe.seed}${plays === 0 ? "" : `x${plays}`}`);
    };
    return await work(
      (recipes, options = {}) => playBatch(tool, started, cluster, programs, recipes.map(toScenario), options),
      cluster,
      started,
    );
  } finally {
    await Promise.all([running?.stop(), manager.stop()]);
    await cluster.stop();
  }
}

async function playBatch(
  tool: Tool,
  running: RunningTool,
  cluster: ClusterClient,
  programs: Programs,
  batch: readonly Scenario[],
  { isBlind }: PlayOptions,
): Promise<readonly Played[]> {
  const timed = async <T>(step: string, work: Promise<T>): Promise<T> => {
    const start = performance.now();
    const result = await work;
    console.error(
      `${tool.name}: ${step} ${batch.length} scenarios in ${Math.round((performance.now() - start) / 1000)} s`,
    );
    return result;
  };
  /** Leaves out the scenarios that have no outcome, and says why. */
  const keepPlayable = (
    all: readonly Scenario[],
    findErrors: (id: string) => readonly string[] | undefined,
  ): readonly Scenario[] =>
    all.filter(({ id, recipe }) => {
      const errors = findErrors(id) ?? [];
      if (errors.length > 0)
        console.log(
          `${tool.name} ${recipe.seed} could not be played: ${recipe.steps.join(",")}\n  ${errors.join("\n  ")}`,
        );
      return errors.length === 0;
    });
  const deployed = await timed("deployed", running.deploy(batch, "before"));
  const scenarios = keepPlayable(batch, (id) => deployed.get(id)?.errors);
  // A controller that keeps writing has done so before today, so self-healing has already undone its write once.
  await running.listUnsettled?.(scenarios.filter(({ rewrites }) => rewrites.length > 0));
  await mapConcurrently(scenarios, async ({ disturbances }) => {
    for (const disturb of disturbances) await disturb(cluster);
  });
  const objectsBefore = await readObjects(cluster);
  const documents = await readDocuments(cluster);
  const predictions = isBlind
    ? scenarios.map((scenario) => [scenario, { plans: [], exitCode: 0, stderr: "" }] as const)
    : await timed("planned", predictAll(tool, cluster, programs, scenarios));
  const results = await timed("committed", running.deploy(scenarios, "after"));
  const objectsAfter = await readObjects(cluster);
  const settled = keepPlayable(scenarios, (id) => (results.get(id)?.isStuck ? results.get(id)?.errors : undefined));
  const unsettled = (await running.listUnsettled?.(settled)) ?? [];
  return predictions
    .filter(([scenario]) => settled.includes(scenario))
    .map(([{ id, recipe, before, after }, prediction]) => {
      const outcome: Outcome = {
        ...{ tool: tool.name, recipe, commit: after, after: objectsAfter(id), errors: results.get(id)?.errors ?? [] },
        previousFiles: Object.fromEntries(
          Object.entries(before.files).filter(([name, text]) => after.files[name] !== text),
        ),
        before: { objects: objectsBefore(id), documents: documents(id) },
        isDisturbed: tool.steps.some(({ name, phase }) => phase === "disturbance" && recipe.steps.includes(name)),
        unsettled: unsettled.filter((object) => findScenarioId(object) === id).map(({ metadata }) => metadata.name),
      };
      return { outcome, comparison: compareOutcome(outcome, prediction) };
    });
}

async function predictAll(
  { renderer }: Tool,
  { kubeconfig, kubectlPath }: ClusterClient,
  programs: Programs,
  scenarios: readonly Scenario[],
): Promise<readonly (readonly [Scenario, Prediction])[]> {
  // One client for the batch saves reading discovery and the schemas for each commit.
  const cluster = createCluster({ limits: createCliRequestLimits(120_000) });
  const context = { cluster, kubeconfig, kubectl: kubectlPath, helm: renderer && programs[renderer] };
  try {
    return await mapConcurrently(
      scenarios,
      async (scenario) => [scenario, await predict(scenario.after, context)] as const,
    );
  } finally {
    cluster.dispose();
  }
}

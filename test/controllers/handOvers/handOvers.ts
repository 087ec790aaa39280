/**
 * `npm run test:controllers -- --hand-overs`: plays the moves to and from Flux and Argo CD with their real controllers.
 */
import { dirname } from "node:path";
import { createCluster } from "../../../server/io/cluster/cluster.ts";
import { playHandOver } from "../../cluster/handOvers/play.ts";
import { type DeployTool, deployTools, handOverMatrix, type Site, type ToolId } from "../../cluster/handOvers/tools.ts";
import { printYaml } from "../generate/print.ts";
import { merge } from "../manifest.ts";
import type { Commit, DeployResult, Programs, RunningTool, Scenario } from "../model.ts";
import { withCluster } from "../play.ts";
import { argoCd } from "../tools/argo.ts";
import { bootstrapFolder, createApplicationSpec, createArgoObject, toRepositoryUrl } from "../tools/argoRepository.ts";
import { kustomizeController } from "../tools/flux.ts";
import { bootstrapFile } from "../tools/fluxRepository.ts";
import { type RecordedHandOver, writeRecordedHandOvers } from "./recorded.ts";

/** Returns the exit code. */
export function playHandOvers(programs: Programs, records: boolean): Promise<number> {
  return withCluster(argoCd, programs, async (_, cluster, argo) => {
    const flux = await kustomizeController.start(cluster, programs);
    const stage = { cluster, connection: createCluster(), deployers: dirname(programs.helm3 ?? "") };
    const deployByArgo = createBatchDeployer(argo);
    const realTools: Partial<Record<ToolId, DeployTool>> = {
      flux: createFluxTool(createBatchDeployer(flux)),
      argoClient: createArgoTool(deployTools.argoClient, deployByArgo, []),
      argoServer: createArgoTool(deployTools.argoServer, deployByArgo, ["ServerSideApply=true"]),
    };
    const cases = handOverMatrix
      .filter(([from, to]) => from in realTools || to in realTools)
      .flatMap(([from, to]) => (["later", "at once"] as const).map((timing) => ({ from, to, timing })));
    const results = await Promise.allSettled(
      cases.map(async ({ from, to, timing }, index): Promise<RecordedHandOver> => {
        const fromTool = realTools[from] ?? deployTools[from];
        const toTool = realTools[to] ?? deployTools[to];
        // One Application that changes its sync option goes on.
        const { letGo: _, ...continuingTool } = fromTool;
        const isSameApplication = from === "argoClient" && to === "argoServer";
        const handOver = {
          from: isSameApplication ? continuingTool : fromTool,
          to: toTool,
          timing,
          namespace: `s${firstId + index}`,
        };
        return {
          name: `${fromTool.name} to ${toTool.name}, with the edit ${timing}`,
          ...(await playHandOver(stage, handOver)),
        };
      }),
    );
    stage.connection.dispose();
    await flux.stop();
    const outcomes = results.flatMap((result) => (result.status === "fulfilled" ? result.value : []));
    for (const [index, result] of results.entries())
      console.log(
        result.status === "fulfilled"
          ? `${result.value.name}: ${result.value.stays ? "stay, and are cured" : "go"}`
          : `FAILED ${JSON.stringify(cases[index])}: ${result.reason}`,
      );
    if (records && outcomes.length === cases.length) writeRecordedHandOvers(outcomes);
    console.log(`${outcomes.length} passed, ${cases.length - outcomes.length} failed`);
    return outcomes.length === cases.length ? 0 : 1;
  });
}

const firstId = 3000;

type Deploy = (id: string, commit: Commit, phase: "before" | "after") => Promise<DeployResult | undefined>;

/** A running tool deploys one batch at a time, so the cases that wait meanwhile share the next one. */
function createBatchDeployer(tool: RunningTool): Deploy {
  const waiting = new Map<
    string,
    { readonly scenarios: Scenario[]; readonly results: Promise<ReadonlyMap<string, DeployResult>> }
  >();
  let last: Promise<unknown> = Promise.resolve();
  return async (id, commit, phase) => {
    const scenarios: Scenario[] = [];
    const batch = waiting.get(phase) ?? {
      scenarios,
      results: last.then(() => {
        waiting.delete(phase);
        return tool.deploy(scenarios, phase);
      }),
    };
    if (!waiting.has(phase)) last = batch.results.catch(() => undefined);
    waiting.set(phase, batch);
    batch.scenarios.push({
      id,
      recipe: { seed: 0, steps: [] },
      before: commit,
      after: commit,
      disturbances: [],
      rewrites: [],
    });
    return (await batch.results).get(id);
  };
}

function toProgramResult(result: DeployResult | undefined): { code: number; stdout: string; stderr: string } {
  const errors = result?.errors ?? ["it was not deployed"];
  return { code: errors.length === 0 ? 0 : 1, stdout: "", stderr: errors.join("\n") };
}

let commitCount = 0;

/** Each deployment is a commit of its own, even if the manifest is the same. */
function createCommit({ namespace }: Site, files: Commit["files"]): Commit {
  return {
    files: { ...files, "README.md": `${commitCount++}\n` },
    namespace,
    checkArguments: [],
    repository: { url: toRepositoryUrl(namespace) },
  };
}

function createFluxTool(deploy: Deploy): DeployTool {
  return {
    ...deployTools.flux,
    async deploy(site, manifest) {
      const metadata = { name: "web", namespace: `${site.namespace}-flux` };
      const bootstrap = printYaml(
        { apiVersion: "v1", kind: "Namespace", metadata: { name: metadata.namespace } },
        {
          apiVersion: "source.toolkit.fluxcd.io/v1",
          kind: "GitRepository",
          metadata,
          spec: { interval: "10h", url: "https://git.example.test/web.git" },
        },
        {
          ...{ apiVersion: "kustomize.toolkit.fluxcd.io/v1", kind: "Kustomization", metadata },
          spec: { interval: "10h", path: "./app", prune: true, sourceRef: { kind: "GitRepository", name: "web" } },
        },
      );
      return toProgramResult(
        await deploy(
          site.namespace,
          createCommit(site, { [bootstrapFile]: bootstrap, "app/web.yaml": manifest }),
          "before",
        ),
      );
    },
    /** As we advise: without `prune`, the Kustomization leaves its objects. */
    async letGo({ run, namespace }) {
      await run("kubectl", [
        "patch",
        "kustomization/web",
        `--namespace=${namespace}-flux`,
        "--type=merge",
        "-p",
        '{"spec":{"prune":false}}',
      ]);
      await run("kubectl", ["delete", "kustomization/web", `--namespace=${namespace}-flux`]);
    },
  };
}

const deployedByArgo = new Set<string>();

function createArgoTool(imitation: DeployTool, deploy: Deploy, syncOptions: readonly string[]): DeployTool {
  return {
    ...imitation,
    async deploy(site, manifest) {
      const id = site.namespace;
      const application = createArgoObject("Application", id, createApplicationSpec(id, id));
      merge(application, { spec: { source: { path: "app" }, syncPolicy: { syncOptions: [...syncOptions] } } });
      const commit = createCommit(site, {
        [`${bootstrapFolder}/application.yaml`]: printYaml(application),
        "app/web.yaml": manifest,
      });
      const phase = deployedByArgo.has(id) ? "after" : "before";
      deployedByArgo.add(id);
      return toProgramResult(await deploy(id, commit, phase));
    },
    /** As we advise: without its finalizer, which this one never had, an Application leaves its objects. */
    letGo: ({ run, namespace }) => run("kubectl", ["delete", `application/${namespace}`, "--namespace=argocd"]),
  };
}

/** Finds the programs of a run, and starts its server and controllers. */
import { mkdirSync, readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { createCluster } from "../../../server/io/cluster/cluster.ts";
import { createCliRequestLimits } from "../../../server/io/cluster/model.ts";
import { buildDeployers, buildFluxBuild } from "../../cluster/repositories/programs.ts";
import { startServer } from "../../cluster/server.ts";
import { installDefinitions } from "../../controllers/clusterState.ts";
import { listAt, type Manifest, merge, parseManifests } from "../../controllers/manifest.ts";
import type { Programs } from "../../controllers/model.ts";
import { findKubernetes } from "../../controllers/processes.ts";
import { sourceDefinitions } from "../../controllers/tools/fluxSources.ts";
import { findHelmPrograms } from "../../controllers/tools/helm.ts";
import { findTool } from "../../controllers/tools/index.ts";
import { routeDefinition } from "../generate/subjects.ts";
import { controllerTools, type ToolName } from "../model.ts";
import { startArgoCd, startKustomizeController } from "./controllers.ts";
import { libraryDeployers } from "./deployers.ts";
import { type Deployer, type Stage, toProgramFolder } from "./site.ts";

/** Builds or finds what these tools need. Called while the network is still reachable. */
export function findPrograms(tools: readonly ToolName[]): Programs {
  const usesFlux = tools.includes("flux") || tools.includes("kustomize-controller");
  return Object.assign(
    { kubernetes: process.env.TEST_KUBERNETES_BIN ?? findKubernetes(), ...findHelmPrograms() },
    usesFlux && { flux: join(buildDeployers(), "flux"), fluxBuild: buildFluxBuild() },
    ...controllerTools.filter((name) => tools.includes(name)).map((name) => findTool(name).findPrograms()),
  );
}

/** Flux's CRDs for a cluster without its controller. */
function listFluxStandIns(): readonly Manifest[] {
  const definitions = parseManifests(
    readFileSync(join(import.meta.dirname, "../../cluster/data/fluxKustomization.yaml"), "utf8"),
  );
  merge(listAt(definitions[0], "spec.versions")[0], { subresources: { status: {} } });
  return [...definitions, ...sourceDefinitions.slice(0, 1)];
}

export async function withStage<T>(
  tools: readonly ToolName[],
  programs: Programs,
  work: (stage: Stage) => Promise<T>,
): Promise<T> {
  const cluster = await startServer(programs.kubernetes);
  const connection = createCluster({ limits: createCliRequestLimits(120_000) });
  const deployers: Partial<Record<ToolName, Deployer>> = { ...libraryDeployers };
  try {
    for (const helm of ["helm3", "helm4"] as const) {
      const folder = toProgramFolder(cluster, helm);
      mkdirSync(folder);
      symlinkSync(cluster.kubectlPath, join(folder, "kubectl"));
      symlinkSync(programs[helm] ?? "", join(folder, "helm"));
    }
    const runsFlux = tools.includes("kustomize-controller");
    await installDefinitions(cluster, [], [routeDefinition, ...(runsFlux ? [] : listFluxStandIns())]);
    if (runsFlux) deployers["kustomize-controller"] = await startKustomizeController(cluster, programs);
    if (tools.includes("argo-cd")) deployers["argo-cd"] = await startArgoCd(cluster, programs);
    return await work({ cluster, connection, programs, deployers });
  } finally {
    connection.dispose();
    await Promise.all(Object.values(deployers).map((deployer) => deployer.stop?.()));
    await cluster.stop();
  }
}

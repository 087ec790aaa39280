/**
 * Decides whether a file's Flux and Argo CD objects deploy to the cluster that the file is compared with. If none does,
 * its objects are validated as without a cluster, and nothing is compared or pruned.
 */

import { stringAt } from "../../../shared/fieldpath/value.ts";
import { getOrCompute, memoize } from "../../../shared/util/collections.ts";
import {
  belongsToOtherCluster,
  type Destination,
  describeController,
  findDestination,
  getControllerKey,
  isTrackedBy,
  listNamesakeAncestors,
  type OtherCluster,
  type Placement,
  readLiveController,
} from "../../desiredState/deployers/public.ts";
import { type Derived, isSameJson } from "../../io/caching/graph.ts";
import type { ClusterTarget } from "../../io/cluster/ports.ts";
import type { DeployerObject } from "../../io/files/public.ts";
import type { SessionSources } from "../liveState/sources.ts";
import type { OpenFile } from "../openFiles/openFile.ts";
import { getTargetId, withoutNamespace } from "../openFiles/targets.ts";

export interface PlacementResolver {
  /**
   * Returns whether the file's deployer deploys to the cluster that the file is compared with. Undefined if the file
   * has no deployer, or if the cluster gives no evidence.
   */
  getPlacement(file: OpenFile): Placement | undefined;
  findOtherCluster(file: OpenFile): OtherCluster | undefined;
  /** Lists the file's deployers, except those for other clusters. */
  listPossibleDeployers(file: OpenFile): readonly DeployerObject[];
  /** Records whether a comparison with other units showed that this build is for another cluster than `targetId`. */
  setOtherCluster(file: OpenFile, targetId: string, otherCluster: OtherCluster | undefined): void;
  /** Compares the destinations of the file's deployers with its kubeconfig context. Sends no request. */
  matchContext(file: OpenFile): Promise<void>;
}

const here: Placement = { runsHere: true };

export function createPlacementResolver(sources: SessionSources): PlacementResolver {
  const { graph, live, documentCache, files, openFiles, clusters, options } = sources;
  const contextMatches = graph.createInputTable<boolean>(Object.is);
  const getVerdicts = memoize((_: OpenFile) =>
    graph.input<{ readonly targetId: string; readonly otherCluster: OtherCluster | undefined } | undefined>(
      undefined,
      isSameJson,
    ),
  );
  const trackingByDeployerId = new Map<string, Derived<boolean>>();

  function readController(target: ClusterTarget, deployer: DeployerObject) {
    const key = getControllerKey(deployer);
    return key && live.answer(target, key);
  }

  /** Whether any live object in this cluster has the deployer's tracking label, which proves that it deploys here. */
  function tracksLiveObject(target: ClusterTarget, deployer: DeployerObject): boolean {
    const id = getDeployerId(target, deployer);
    const hasTrackedObject = (file: OpenFile): boolean =>
      file.deployers.some((other) => getDeployerId(file.target, other) === id) &&
      file.parts.some((part) =>
        documentCache.summary(part).objects.some(({ key }) => {
          const answer = live.answer(file.target, key);
          return "live" in answer && isTrackedBy(deployer, answer.live.object);
        }),
      );
    return getOrCompute(trackingByDeployerId, id, () =>
      graph.derived(() => openFiles.listAll().some(hasTrackedObject)),
    ).get();
  }

  function place({ target, unit }: OpenFile, deployer: DeployerObject): Placement | undefined {
    if (options.runsHere) return here;
    const namesake = [deployer, ...listNamesakeAncestors(unit)].find(
      (candidate) => candidate.sameName.size > 1 && belongsToOtherCluster(candidate, readController(target, candidate)),
    );
    const destination = findDestination(deployer.value);
    const liveAnswer = readController(target, deployer);
    const deploysToOwnCluster =
      liveAnswer !== undefined && "live" in liveAnswer && findDestination(liveAnswer.live.object) === undefined;
    // The file may give the deployer a new destination while the live deployer object still deploys to its own cluster.
    // Tracking labels in this cluster then do not prove that the new destination is this cluster.
    const isDestinationHere = (): boolean =>
      contextMatches.get(getDeployerId(target, deployer)) === true ||
      (!deploysToOwnCluster && tracksLiveObject(target, deployer));
    if (destination !== undefined && !isDestinationHere())
      return {
        runsHere: false,
        evidence: "destination",
        reason: `${describeController(deployer)} ${destination.description}`,
      };
    if (namesake !== undefined)
      return {
        runsHere: false,
        evidence: "same-name",
        reason: `${describeController(namesake)} applies another folder in this cluster`,
      };
    return destination !== undefined ||
      (deploysToOwnCluster && readLiveController(live, target, deployer) !== undefined)
      ? here
      : undefined;
  }

  const derivePlacements = memoize((file: OpenFile) =>
    graph.derived(() => file.deployers.map((deployer) => place(file, deployer)), isSameJson),
  );

  function findVerdict(file: OpenFile): OtherCluster | undefined {
    const verdict = file.rendered === undefined ? undefined : getVerdicts(file).get();
    return verdict !== undefined && verdict.targetId === getTargetId(file.target) ? verdict.otherCluster : undefined;
  }

  function getPlacement(file: OpenFile): Placement | undefined {
    const otherCluster = findVerdict(file);
    if (otherCluster !== undefined || file.deployers.length === 0) return otherCluster;
    const placements = derivePlacements(file).get();
    return placements.includes(undefined) || placements.some((placement) => placement?.runsHere)
      ? placements.find((placement) => placement?.runsHere)
      : placements[0];
  }

  return {
    getPlacement,
    findOtherCluster(file) {
      const placement = getPlacement(file);
      return placement?.runsHere === false ? placement : undefined;
    },
    setOtherCluster: (file, targetId, otherCluster) => getVerdicts(file).set({ targetId, otherCluster }),
    listPossibleDeployers: (file) =>
      findVerdict(file)
        ? []
        : file.deployers.filter((_, index) => derivePlacements(file).get()[index]?.runsHere !== false),
    async matchContext({ target, deployers, path }) {
      for (const deployer of deployers) {
        const destination = findDestination(deployer.value);
        if (destination === undefined) continue;
        const description = await clusters.openTarget(target).catch(() => undefined);
        const ownContext = path && files.getRules(path)?.context;
        const deployerContext = deployer.file && files.getRules(deployer.file)?.context;
        const isMatch =
          description !== undefined &&
          // A context that is configured for the file counts only if the deployer's own file has a different one. A
          // context that is set for the whole repository says nothing about a particular destination.
          (namesCluster(destination, description) ||
            (ownContext === description.context && ownContext !== deployerContext));
        contextMatches.set(getDeployerId(target, deployer), isMatch);
      }
    },
  };
}

/** Whether a destination is this context. `argocd cluster add` copies the context's name and server address. */
function namesCluster(
  { name, server }: Destination,
  context: { readonly context: string; readonly server: string },
): boolean {
  const normalize = (address: string): string => address.toLowerCase().replace(/(?::443)?\/?$/, "");
  return name === context.context || (server !== undefined && normalize(server) === normalize(context.server));
}

function getDeployerId(target: ClusterTarget, { file, name, value }: DeployerObject): string {
  const clusterId = getTargetId(withoutNamespace(target));
  return [clusterId, file, stringAt(value, "kind"), name, findDestination(value)?.id].join("\n");
}

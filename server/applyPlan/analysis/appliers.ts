import { type Applier, isSimulated, type LiveLookupResult } from "../../../shared/ownership/model/snapshot.ts";
import { chooseApplier } from "../../../shared/ownership/owners/appliers/applier.ts";
import {
  createFolderApplierTally,
  type MajorityApplier,
} from "../../../shared/ownership/owners/appliers/folderVotes.ts";
import { judgeUnclaimedApplier, withAlternative } from "../../../shared/ownership/owners/appliers/guesses.ts";
import { inferApplier, inferApplierForFirstApply } from "../../../shared/ownership/owners/appliers/inferApplier.ts";
import { applyKubectlDefaults } from "../../../shared/ownership/owners/appliers/kubectlDefaults.ts";
import {
  inferFromNeighbours,
  mayVote,
  needsNeighbours,
} from "../../../shared/ownership/owners/appliers/neighbourVotes.ts";
import { getOrCompute, memoize } from "../../../shared/util/collections.ts";
import {
  adjustApplierForDeployer,
  findTrackingController,
  findUnitApplier,
  getControllerKey,
  readDeployerConfig,
  readLiveController,
  type VersionedId,
} from "../../desiredState/deployers/public.ts";
import { type Derived, hasSameElements, isSameJson } from "../../io/caching/graph.ts";
import type { DeployerObject } from "../../io/files/public.ts";
import type { SessionSources } from "../liveState/sources.ts";
import { isComparedWithLive } from "../openFiles/documentCache.ts";
import type { LocatedObject, ObjectSummary, OpenFile } from "../openFiles/openFile.ts";
import type { ObjectOutcome } from "../types/plannedObject.ts";
import { createNeighbourReader } from "./neighbours.ts";
import type { PlacementResolver } from "./placements.ts";

export interface ApplierResolver {
  /** `substitute` takes the place of the live object. */
  resolve(object: LocatedObject, substitute?: LiveLookupResult): Applier;
  /** Returns the Flux or Argo CD object that applies the object, if there is exactly one candidate. */
  findDeployer(file: OpenFile, answer: LiveLookupResult): DeployerObject | undefined;
  /** Recounts a file's votes after all its objects are analyzed. Until then the previous count applies. */
  countApplierVotes(file: OpenFile): void;
  /**
   * Finds out which tools apply the manifests nearest to this file. Does so only if that is needed to infer the applier
   * of one of the file's objects, as given by `outcomes`.
   */
  consultNeighbours(file: OpenFile, outcomes: readonly (ObjectOutcome | undefined)[]): Promise<void>;
  /** Call on save: drops cached appliers of objects that the file no longer contains. */
  forgetRemovedObjects(file: OpenFile): void;
  /** Drops the cached applier of an object whose saved text has been replaced. */
  forgetObject(file: OpenFile, id: VersionedId): void;
  /** Call on close. The file's vote is kept while its folder has open files, so that their results don't change. */
  onFileClosed(file: OpenFile, openFiles: readonly OpenFile[]): void;
  /** Removes the vote of a file that no longer exists. */
  removeApplierVote(file: OpenFile): void;
  /** Resets all inferences after a switch to another cluster. */
  reset(): void;
}

interface InferredApplier {
  readonly applier: Applier;
  /** A cache key for the live object's field managers; undefined while there is no live object. */
  readonly managersKey: string | undefined;
}

export function createApplierResolver(sources: SessionSources, placements: PlacementResolver): ApplierResolver {
  const { graph, live, kinds, releases, documentCache } = sources;
  const getInferenceCache = memoize((_: OpenFile) => new Map<VersionedId, Derived<InferredApplier>>());
  const voteStateByFolder = new Map<string, ReturnType<typeof createFolderVoteState>>();
  const closedFiles = new WeakSet<OpenFile>();
  const neighbourReader = createNeighbourReader(sources);
  const neighbourAppliersByUri = graph.createInputTable<readonly Applier[]>(isSameJson);
  const consultingUris = new Set<string>();

  function createFolderVoteState() {
    // Ignore the vote count: it only appears in a message, and opening any file would otherwise invalidate all others.
    const isSameVote = (before: MajorityApplier | undefined, after: MajorityApplier | undefined): boolean =>
      before?.manager === after?.manager &&
      before?.with === after?.with &&
      before?.isClearMajority === after?.isClearMajority;
    return {
      votes: createFolderApplierTally(),
      byFile: new Map<string, readonly Applier[]>(),
      vote: graph.input<MajorityApplier | undefined>(undefined, isSameVote),
    };
  }

  const getFolderVoteState = (file: OpenFile) =>
    getOrCompute(voteStateByFolder, getFolderKey(file), createFolderVoteState);

  /**
   * Infers the applier from the object's own managedFields. Uses the saved text and is cached until the live object's
   * managers change, so that the result doesn't flicker during typing.
   */
  function inferFromManagedFields(file: OpenFile, { id, key }: ObjectSummary): Applier {
    const inference = getOrCompute(getInferenceCache(file), id, () =>
      graph.derived<InferredApplier>((previous) => {
        const answer = live.answer(file.target, key);
        const managersKey = getManagersKey(answer);
        if (previous?.applier.decided === true && previous.managersKey === managersKey) return previous;
        return { applier: inferObjectApplier(file, { id, key }, answer, undefined), managersKey };
      }),
    );
    return inference.get().applier;
  }

  function inferObjectApplier(
    file: OpenFile,
    { id, key }: Pick<ObjectSummary, "id" | "key">,
    answer: LiveLookupResult,
    vote: MajorityApplier | undefined,
  ): Applier {
    const isLive = answer.state === "live" || answer.state === "ownersUnknown";
    // Without a live object, inference does not read the manifest, so skip parsing it.
    const savedManifests = isLive ? documentCache.findObjectValues(file.savedParts, id) : [null];
    const kind = kinds.getKindInfo(file.target, key.apiVersion, key.kind);
    return inferApplier({
      manifestObjects: savedManifests.length > 0 ? savedManifests : documentCache.findObjectValues(file.parts, id),
      live: isLive ? answer.live : undefined,
      kind,
      isNamespaceAssumed: kind.namespaced && (key.namespace ?? file.target.namespace) === undefined,
      hasDeclaredDeployer: file.deployers.length > 0 || file.unit?.source.kind === "chart",
      names: file.names,
      vote,
    });
  }

  const deriveApplierVotes = memoize((file: OpenFile) =>
    graph.derived<readonly Applier[]>(() => {
      const objects = documentCache.listObjects(file).flat();
      const voters = objects.filter((object) => isComparedWithLive(object, file.role));
      return [...new Set(voters.map((object) => inferFromManagedFields(file, object)))];
    }, hasSameElements),
  );

  function findDeployer(file: OpenFile, answer: LiveLookupResult): DeployerObject | undefined {
    const deployers = placements.listPossibleDeployers(file);
    const { target } = file;
    const object = "live" in answer ? answer.live.object : undefined;
    const isInCluster = (deployer: DeployerObject): boolean => readLiveController(live, target, deployer) !== undefined;
    const trackingDeployer = findTrackingController(deployers, object);
    if (trackingDeployer !== undefined) return trackingDeployer;
    // If only one of the candidate deployers exists in this cluster, it applies the object, even if another deployer
    // applied it last.
    const deployersInCluster = deployers.filter(isInCluster);
    // If the file has a single deployer, choose it even if its Flux or Argo CD object is not in the cluster yet, as
    // after that object was renamed.
    const onlyKey = deployers.length === 1 && deployers[0] ? getControllerKey(deployers[0]) : undefined;
    if (onlyKey !== undefined && live.answer(target, onlyKey).state === "absent") return deployers[0];
    return deployersInCluster.length === 1 ? deployersInCluster[0] : findTrackingController(deployersInCluster, object);
  }

  function replaceVotes(file: OpenFile, newAppliers: readonly Applier[]): void {
    const { votes, byFile, vote } = getFolderVoteState(file);
    const oldAppliers = byFile.get(file.uri) ?? [];
    if (oldAppliers === newAppliers) return;
    for (const applier of oldAppliers) votes.remove(applier);
    for (const applier of newAppliers) votes.add(applier);
    byFile.set(file.uri, newAppliers);
    vote.set(votes.getMajority());
  }

  function forgetNeighbours(uri: string): void {
    if (consultingUris.delete(uri)) neighbourAppliersByUri.delete(uri);
  }

  return {
    findDeployer,
    resolve({ file, yamlDocument, objectIndex, summary }, substitute) {
      const answer = substitute ?? live.answer(file.target, summary.key);
      const deployer = findDeployer(file, answer);
      const applierFromEntries =
        substitute === undefined
          ? inferFromManagedFields(file, summary)
          : inferObjectApplier(file, summary, substitute, undefined);
      const manifest = documentCache.document(yamlDocument).objects[objectIndex]?.value ?? null;
      const config = releases.complete(readDeployerConfig(live, file, deployer), file, summary.key, applierFromEntries);
      const request = { ...config, manifest, live: "live" in answer ? answer.live : undefined };
      // Helm has no kubectl-style client-side apply, so a file configured as client-side means
      // `helm template | kubectl apply`.
      const isPipedToKubectl = deployer === undefined && file.applier.with === "client-side";
      const detectedApplier =
        (isPipedToKubectl
          ? undefined
          : findUnitApplier(request, applierFromEntries, () => getFolderVoteState(file).vote.get())) ??
        applierFromEntries;
      const vote = detectedApplier.decided ? undefined : getFolderVoteState(file).vote.get();
      // With `--base`, a simulated object has no managedFields if its manifest holds only a name. Nothing then shows
      // its applier, so treat it like an object that is applied for the first time.
      const isBareInBase = answer.state === "live" && isSimulated(answer) && answer.live.managedFields.length === 0;
      const isFirstApply =
        !detectedApplier.decided &&
        (answer.state === "absent" ||
          detectedApplier.createdBy !== undefined ||
          (detectedApplier.isBare === true && answer.state === "live") ||
          isBareInBase);
      const applierInFolder = isFirstApply
        ? inferApplierForFirstApply(vote, detectedApplier)
        : vote === undefined
          ? detectedApplier
          : inferObjectApplier(file, summary, answer, vote);
      const inferredApplier = needsNeighbours(applierInFolder)
        ? inferFromNeighbours(applierInFolder, neighbourAppliersByUri.get(file.uri) ?? [])
        : applierInFolder;
      const directives = { ...file.head, ...summary.directives };
      const chosenApplier = chooseApplier(directives, file.applier, inferredApplier);
      const isUnclaimed = isUsersOwnManifest(file) && deployer === undefined && config.lastRelease === undefined;
      const judgedApplier = isUnclaimed ? judgeUnclaimedApplier(chosenApplier, file.applier) : chosenApplier;
      const applier = withAlternative(applyKubectlDefaults(directives, file.applier, judgedApplier), file.applier);
      const isMethodConfigured = directives.applyWith !== undefined || file.applier.with !== undefined;
      return adjustApplierForDeployer(applier, request, isMethodConfigured);
    },
    countApplierVotes(file) {
      if (!closedFiles.has(file)) replaceVotes(file, deriveApplierVotes(file).get());
    },
    async consultNeighbours(file, outcomes) {
      if (!consultingUris.has(file.uri) && !outcomes.some(dependsOnNeighbours)) return;
      consultingUris.add(file.uri);
      const ownVoters = deriveApplierVotes(file).get().filter(mayVote);
      const voters = ownVoters.length > 0 ? ownVoters : await neighbourReader.readAppliers(file);
      if (consultingUris.has(file.uri)) neighbourAppliersByUri.set(file.uri, voters);
    },
    forgetRemovedObjects(file) {
      const declaredIds = new Set(documentCache.listSummaries([...file.savedParts, ...file.parts]).map(({ id }) => id));
      for (const id of getInferenceCache(file).keys()) if (!declaredIds.has(id)) getInferenceCache(file).delete(id);
    },
    forgetObject: (file, id) => void getInferenceCache(file).delete(id),
    onFileClosed(file, openFiles) {
      closedFiles.add(file);
      forgetNeighbours(file.uri);
      if (!openFiles.some((openFile) => getFolderKey(openFile) === getFolderKey(file)))
        voteStateByFolder.delete(getFolderKey(file));
    },
    removeApplierVote(file) {
      closedFiles.add(file);
      forgetNeighbours(file.uri);
      replaceVotes(file, []);
    },
    reset() {
      for (const { vote } of voteStateByFolder.values()) vote.set(undefined);
      voteStateByFolder.clear();
      consultingUris.forEach(forgetNeighbours);
      neighbourReader.clear();
    },
  };
}

/** Whether the file is a manifest on disk or the output of an overlay. Standard input may come from any tool. */
function isUsersOwnManifest({ path, rendered, unit }: OpenFile): boolean {
  if (rendered === undefined) return path !== undefined;
  return unit?.source.kind === "kustomization" && unit.deployer === undefined;
}

/** Whether neighbours are needed to infer the applier. A simulated object says nothing about the real deployer. */
function dependsOnNeighbours(outcome: ObjectOutcome | undefined): boolean {
  const { applier, live } = outcome ?? {};
  if (applier === undefined || live?.state !== "live") return false;
  return needsNeighbours(applier) && !(live.source.from === "cluster" && live.source.isSimulated);
}

/** A cache key for the live object's managers. Omits timestamps and fields, which change with every write. */
function getManagersKey(answer: LiveLookupResult): string | undefined {
  if (answer.state !== "live") return undefined;
  const managerKeys = answer.live.managedFields.map(
    ({ manager, operation, subresource }) => `${manager}/${operation}/${subresource}`,
  );
  return managerKeys.sort().join("\n");
}

/** Returns the key that groups files for the vote: their folder. A file without a path forms a group of its own. */
function getFolderKey({ path, uri }: OpenFile): string {
  return path === undefined ? uri : path.replace(/[^\\/]*$/, "");
}

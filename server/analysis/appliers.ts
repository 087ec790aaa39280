/**
 * Infers which field manager applies each object of the open files. An object's own managedFields decide first. The folder's vote
 * counts those decisions and is used only for undecided objects, so there is no circular dependency.
 */

import { readReleaseAnnotations } from "../../shared/manifest/helmMetadata.ts";
import { chooseApplier } from "../../shared/ownership/applier.ts";
import { createFolderVotes, type Vote } from "../../shared/ownership/folderVotes.ts";
import { inferApplier, inferFirstApplier } from "../../shared/ownership/inferApplier.ts";
import { memoize } from "../../shared/ownership/memoize.ts";
import type { Applier, LiveAnswer } from "../../shared/ownership/snapshot.ts";
import { getCurrentObject } from "../../shared/ownership/snapshot.ts";
import { areSame, type Derived, type Graph } from "../common/graph.ts";
import {
  belongsToOtherCluster,
  findTrackingController,
  getControllerKey,
  readDeployerConfig,
  readLiveController,
} from "../deployers/deployedBy.ts";
import { describeController } from "../deployers/deployer.ts";
import { findUnitApplier, resolveApplier } from "../deployers/policy.ts";
import { type DocumentCache, isCompared } from "../documents/documentCache.ts";
import type { LocatedObject, ObjectSummary, OpenFile } from "../documents/openFile.ts";
import type { DeployerObject } from "../files/gitOps.ts";
import type { Kinds } from "../live/kinds.ts";
import type { LiveStore } from "../live/liveStore.ts";
import type { Releases } from "../live/releases.ts";

export interface Appliers {
  resolve(object: LocatedObject): Applier;
  /** Returns the Flux or Argo CD object that applies the object, if there is exactly one candidate. */
  findDeployer(file: OpenFile, answer: LiveAnswer): DeployerObject | undefined;
  /** Whether the deployer applies the file to a different cluster. */
  appliesToOtherCluster(file: OpenFile, deployer: DeployerObject): boolean;
  /** Recounts a file's votes after all its objects are analyzed. Until then the previous count applies. */
  countVotes(file: OpenFile): void;
  /** Call on save: drops cached appliers of objects that the file no longer contains. */
  forgetRemovedObjects(file: OpenFile): void;
  /** Call on close. The file's vote is kept while its folder has open files, so that their results don't change. */
  closed(file: OpenFile, open: readonly OpenFile[]): void;
  /** Removes the vote of a file that no longer exists. */
  removeVote(file: OpenFile): void;
  /** Resets all inferences after a switch to another cluster. */
  reset(): void;
}

export interface AppliersOptions {
  readonly live: LiveStore;
  readonly kinds: Kinds;
  readonly releases: Pick<Releases, "complete">;
  readonly documentCache: DocumentCache;
}

interface InferredApplier {
  readonly applier: Applier;
  /** The live object's managers; undefined while there is none. */
  readonly managers: string | undefined;
}

export function createAppliers(graph: Graph, { live, kinds, releases, documentCache }: AppliersOptions): Appliers {
  const inferredIn = memoize((_: OpenFile) => new Map<string, Derived<InferredApplier>>());
  const folders = new Map<string, ReturnType<typeof createFolder>>();
  const closed = new WeakSet<OpenFile>();

  function createFolder() {
    // Ignore the vote count: it only appears in a message, and opening any file would otherwise invalidate all others.
    const isSameVote = (before: Vote | undefined, after: Vote | undefined): boolean =>
      before?.manager === after?.manager && before?.with === after?.with && before?.isClear === after?.isClear;
    return {
      votes: createFolderVotes(),
      byFile: new Map<string, readonly Applier[]>(),
      vote: graph.input<Vote | undefined>(undefined, isSameVote),
    };
  }

  function getFolder(file: OpenFile) {
    const folder = folders.get(getFolderKey(file)) ?? createFolder();
    folders.set(getFolderKey(file), folder);
    return folder;
  }

  /**
   * Infers the applier from the object's own managedFields. Uses the saved text and is cached until the live object's managers
   * change, so that the result doesn't flicker during typing.
   */
  function inferFromOwnEntries(file: OpenFile, { id, key }: ObjectSummary): Applier {
    const ofFile = inferredIn(file);
    const derived =
      ofFile.get(id) ??
      graph.derived<InferredApplier>((before) => {
        const answer = live.answer(file.target, key);
        const managers = getManagersKey(answer);
        if (before?.applier.decided === true && before.managers === managers) return before;
        return { applier: infer(file, { id, key }, answer, undefined), managers };
      });
    ofFile.set(id, derived);
    return derived.get().applier;
  }

  function infer(file: OpenFile, { id, key }: Pick<ObjectSummary, "id" | "key">, answer: LiveAnswer, vote: Vote | undefined): Applier {
    const isLive = answer.state === "live" || answer.state === "ownersUnknown";
    // The text is not needed without a live object.
    const saved = isLive ? documentCache.valuesIn(file.savedParts, id) : [null];
    const kind = kinds.info(file.target, key.apiVersion, key.kind);
    return inferApplier({
      objects: saved.length > 0 ? saved : documentCache.valuesIn(file.parts, id),
      live: isLive ? answer.live : undefined,
      kind,
      isNamespaceAssumed: kind.namespaced && (key.namespace ?? file.target.namespace) === undefined,
      vote,
    });
  }

  const deriveVoters = memoize((file: OpenFile) =>
    graph.derived<readonly Applier[]>(() => {
      const objects = documentCache.listObjects(file).flatMap((ofPart) => ofPart.filter((object) => isCompared(object, file.role)));
      return [...new Set(objects.filter((object) => !isOfOtherRelease(file, object)).map((object) => inferFromOwnEntries(file, object)))];
    }, areSame),
  );

  function isOfOtherRelease({ unit, target }: OpenFile, { key }: ObjectSummary): boolean {
    if (unit?.source.kind !== "chart") return false;
    const owner = readReleaseAnnotations(getCurrentObject(live.answer(target, key)));
    return owner !== undefined && owner.name !== unit.source.release.name;
  }

  function appliesToOtherCluster({ target }: OpenFile, deployer: DeployerObject): boolean {
    const key = deployer.sameName.size > 1 ? getControllerKey(deployer) : undefined;
    return key !== undefined && belongsToOtherCluster(deployer, live.answer(target, key));
  }

  function findDeployer({ deployers, target }: OpenFile, answer: LiveAnswer): DeployerObject | undefined {
    const object = "live" in answer ? answer.live.object : undefined;
    const isInCluster = (one: DeployerObject): boolean => readLiveController(live, target, one) !== undefined;
    const tracked = findTrackingController(deployers, object);
    if (tracked !== undefined) return tracked;
    // The only one in this cluster applies the object, even if another one applied it last.
    const running = deployers.filter(isInCluster);
    return running.length === 1 ? running[0] : findTrackingController(running, object);
  }

  function replaceVotes(file: OpenFile, current: readonly Applier[]): void {
    const { votes, byFile, vote } = getFolder(file);
    const before = byFile.get(file.uri) ?? [];
    if (before === current) return;
    for (const applier of before) votes.remove(applier);
    for (const applier of current) votes.add(applier);
    byFile.set(file.uri, current);
    vote.set(votes.result());
  }

  return {
    findDeployer,
    appliesToOtherCluster,
    resolve({ file, part, item, summary }) {
      const answer = live.answer(file.target, summary.key);
      const deployer = findDeployer(file, answer);
      if (deployer !== undefined && appliesToOtherCluster(file, deployer))
        return {
          decided: false,
          ask: false,
          candidates: [],
          evidence: `${describeController(deployer)} applies another folder in this cluster`,
        };
      const recorded = inferFromOwnEntries(file, summary);
      const manifest = documentCache.document(part).objects[item]?.value ?? null;
      const config = releases.complete(readDeployerConfig(live, file, deployer), { target: file.target, key: summary.key });
      const request = { ...config, manifest, live: "live" in answer ? answer.live : undefined };
      // Helm has no client-side apply in kubectl's sense: that method means `helm template | kubectl apply`.
      const isPiped = deployer === undefined && file.applier.with === "client-side";
      const found = (isPiped ? undefined : findUnitApplier(request, recorded, () => getFolder(file).vote.get())) ?? recorded;
      const vote = found.decided ? undefined : getFolder(file).vote.get();
      const createdBy = found.decided ? undefined : found.createdBy;
      const isFirst = !found.decided && (answer.state === "absent" || createdBy !== undefined);
      const inferred = isFirst ? inferFirstApplier(vote, createdBy) : vote === undefined ? found : infer(file, summary, answer, vote);
      const directives = { ...file.head, ...summary.directives };
      const chosen = chooseApplier(directives, file.applier, inferred);
      const isMethodConfigured = directives.applyWith !== undefined || file.applier.with !== undefined;
      return resolveApplier(chosen, request, isMethodConfigured);
    },
    countVotes(file) {
      if (!closed.has(file)) replaceVotes(file, deriveVoters(file).get());
    },
    forgetRemovedObjects(file) {
      const declaredIds = new Set(
        [...file.savedParts, ...file.parts].flatMap((part) => documentCache.summary(part).objects.map(({ id }) => id)),
      );
      for (const id of inferredIn(file).keys()) if (!declaredIds.has(id)) inferredIn(file).delete(id);
    },
    closed(file, open) {
      closed.add(file);
      if (!open.some((other) => getFolderKey(other) === getFolderKey(file))) folders.delete(getFolderKey(file));
    },
    removeVote(file) {
      closed.add(file);
      replaceVotes(file, []);
    },
    reset() {
      for (const { vote } of folders.values()) vote.set(undefined);
      folders.clear();
    },
  };
}

/** A cache key for the live object's managers. Omits timestamps and fields, which change with every write. */
function getManagersKey(answer: LiveAnswer): string | undefined {
  if (answer.state !== "live") return undefined;
  const names = answer.live.managedFields.map(({ manager, operation, subresource }) => `${manager}/${operation}/${subresource}`);
  return names.sort().join("\n");
}

/** A file without a path counts as its own folder. */
function getFolderKey({ path, uri }: OpenFile): string {
  return path === undefined ? uri : path.replace(/[^\\/]*$/, "");
}

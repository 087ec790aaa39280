/**
 * Finds an object's base: what its deployer last applied. That is the tool's own record, or else the revision of its
 * pod template, or else a commit that agrees with the fields that the tool still owns, or else unknown.
 * `fieldBase.ts` reads one field of the result.
 *
 * Invariant: no other function reads commits to learn what was applied, and only `readToolRecord` reads the record.
 */

import { isMap, type Value } from "../../../fieldpath/value.ts";
import { memoize } from "../../../util/collections.ts";
import type { Snapshot } from "../../model/snapshot.ts";
import { readToolRecord } from "../../owners/toolRecord.ts";
import { type AppliedVersions, findAppliedCommits, nothingFound } from "./appliedCommits.ts";
import { type AppliedRevision, findAppliedRevision } from "./appliedRevision.ts";
import { fitsLastWrite } from "./lastWrite.ts";
import { memoizeByHistory } from "./memoizeByHistory.ts";

export interface Base {
  /** The manifest in Helm's release, or in a last-applied annotation that this deployer keeps current. */
  readonly record: Value | undefined;
  readonly revision: AppliedRevision | undefined;
  /** The versions of the user's files that may have been applied last. */
  readonly files: AppliedVersions;
  /** All known earlier versions of the user's files, applied or not: the editor's, then Git's, each newest first. */
  readonly knownVersions: readonly Value[];
  /** Only the commits of the checked-out branch. The editor's texts and a tool's revisions may be of another. */
  readonly branchVersions: readonly Value[];
}

/** Memoized. The parts that come from Git are lazy, and follow the history as more of it is read. */
export const findBase: (snapshot: Snapshot) => Base = memoize((snapshot) => ({
  record: readRecord(snapshot),
  revision: findAppliedRevision(snapshot),
  get files() {
    return findAppliedVersions(snapshot, snapshot.object);
  },
  get knownVersions() {
    return listKnownVersions(snapshot);
  },
  get branchVersions() {
    const history = snapshot.committed?.();
    return history?.commits.map(({ id }) => history.findVersion(id)?.manifest).filter(isMap) ?? [];
  },
}));

function readRecord(snapshot: Snapshot): Value | undefined {
  const { live, release } = snapshot;
  return readToolRecord(
    snapshot,
    live.state === "live" ? live.live : undefined,
    release?.state === "contains" ? release.manifest : undefined,
  );
}

const findAppliedVersions = memoizeByHistory((snapshot): AppliedVersions => {
  const history = snapshot.committed?.();
  const found =
    history === undefined
      ? { ...nothingFound, request: { versions: snapshot.appliedRevisions?.commitIds ?? [], origins: [] } }
      : findAppliedCommits(snapshot, history);
  if (found.candidates.length > 0) return found;
  // Without Git, the editor's texts still show what the user has edited. They come oldest first.
  const texts = snapshot.earlier?.list() ?? [];
  const unedited = texts.length > 1 ? (texts.find((text) => fitsLastWrite(snapshot, text)) ?? texts[0]) : texts[0];
  return unedited === undefined ? found : { ...found, candidates: [unedited] };
});

function listKnownVersions(snapshot: Snapshot): readonly Value[] {
  return [...(snapshot.earlier?.list() ?? []).filter(isMap).reverse(), ...listCommittedVersions(snapshot)];
}

/** Whether any of `Base.knownVersions` passes the test. */
export function someKnownVersion(snapshot: Snapshot, test: (manifest: Value) => boolean): boolean {
  return listCommittedVersions(snapshot).some(test) || snapshot.earlier?.some(test) === true;
}

function listCommittedVersions({ committed, appliedRevisions }: Snapshot): readonly Value[] {
  const history = committed?.();
  const commitIds = [...(history?.commits.map(({ id }) => id) ?? []), ...(appliedRevisions?.commitIds ?? [])];
  return commitIds.map((id) => history?.findVersion(id)?.manifest).filter(isMap);
}

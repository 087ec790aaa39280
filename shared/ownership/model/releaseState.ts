/** What is known of the Helm release that an object's next upgrade starts from. */

import type { Value } from "../../fieldpath/value.ts";
import type { Secrets } from "../../masking/hiddenValues.ts";

export type ReleaseState = (UnreadRelease | ReadRelease) & { readonly history?: ReleaseHistory | undefined };

interface UnreadRelease {
  /** `unreadable`: an attempt to read the release has failed, so advice to read it would not help. */
  readonly state: "unread" | "unreadable";
  /** An estimate of the object in the release: its manifest from Git, or from before the edits that are simulated. */
  readonly likelyManifest?: Value | undefined;
}

interface ReadRelease {
  /**
   * `contains`: the release has the object. `lacks`: Helm adopts the object, and takes its new manifest for the old one.
   * `assumed`: the release was not read, and a trial supposes this manifest.
   */
  readonly state: "contains" | "lacks" | "assumed";
  /** What Helm compares the object's new manifest with. */
  readonly manifest: Value;
  /** The tokens of the stored values whose name suggests a secret. */
  readonly secrets?: Secrets | undefined;
}

/** What the labels of a release's Secrets say about its revisions. */
export type ReleaseHistory =
  /** The release is not installed, so there is nothing to upgrade. */
  | { readonly state: "none" }
  /** The history is complete, and no revision has failed. */
  | { readonly state: "flawless" }
  /** The newest revision failed after a deployed one. Helm compares the next upgrade with the deployed one. */
  | { readonly state: "failed"; readonly number: number; readonly deployedNumber: number }
  | { readonly state: "other" };

/** The part of a snapshot that these functions read. */
interface WithRelease {
  readonly release?: ReleaseState | undefined;
}

interface WithApplier {
  readonly applier: { readonly decided: false } | { readonly decided: true; readonly with: string };
}

/** Undefined if the release was not read. */
export function getReleasedManifest({ release }: WithRelease): Value | undefined {
  return release !== undefined && "manifest" in release ? release.manifest : undefined;
}

export function getLikelyReleasedManifest({ release }: WithRelease): Value | undefined {
  return release === undefined || "manifest" in release ? undefined : release.likelyManifest;
}

export function isInLastRelease({ release }: WithRelease): boolean {
  return release?.state === "contains";
}

/** Helm 3 computes its patch from the last release. Without that, the patch is an estimate. */
export function isPatchedFromUnreadRelease(snapshot: WithRelease & WithApplier): boolean {
  const { applier } = snapshot;
  return applier.decided && applier.with === "helm3" && getReleasedManifest(snapshot) === undefined;
}

/** False if the revisions were not listed. */
export function isReleaseMissing({ release }: WithRelease): boolean {
  return release?.history?.state === "none";
}

/** False if the revisions were not listed. */
export function isReleaseInstalled(history: ReleaseHistory | undefined): boolean {
  return history !== undefined && history.state !== "none";
}

export function findFailedRevision({ release }: WithRelease): (ReleaseHistory & { state: "failed" }) | undefined {
  return release?.history?.state === "failed" ? release.history : undefined;
}

export function withReleasedManifest<S extends WithRelease>(
  snapshot: S,
  state: ReadRelease["state"],
  manifest: Value,
): S {
  return { ...snapshot, release: { state, manifest, history: snapshot.release?.history } };
}

/** A release that was read needs no estimate, and stays as it is. */
export function withLikelyReleasedManifest<S extends WithRelease>(snapshot: S, likelyManifest: Value | undefined): S {
  const { release = { state: "unread" } } = snapshot;
  return { ...snapshot, release: "manifest" in release ? release : { ...release, likelyManifest } };
}

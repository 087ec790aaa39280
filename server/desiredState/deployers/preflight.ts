/**
 * The inputs and outputs of `Deployer.preflight`, `Deployer.hooks` and `Deployer.predictOutcome`, the stages that come
 * before and after the objects of a release are applied.
 */

import type { Value } from "../../../shared/fieldpath/value.ts";
import type { DataKindSettings } from "../../../shared/manifest/pathRules.ts";
import type { AppliedCrd } from "../../../shared/ownership/model/commandEffect.ts";
import type {
  ApplyMethod,
  LiveLookupResult,
  LiveSource,
  ManagerNameSettings,
  Snapshot,
} from "../../../shared/ownership/model/snapshot.ts";
import type { ObjectKey, ReleaseRevision } from "../../io/cluster/ports.ts";
import type { Release, UpgradeFlags } from "../render/helm/release.ts";
import type { Rendering } from "../render/model.ts";
import type { UnitRuleFinding } from "./unitRuleFinding.ts";

export interface PreflightRequest {
  readonly release: Release;
  readonly rendering: Rendering;
  /** Where the release's live objects were read; undefined if none was. */
  readonly source: LiveSource | undefined;
  readonly managerNames: ManagerNameSettings;
  readonly dataKinds?: DataKindSettings | undefined;
  readonly upgradeFlags: UpgradeFlags;
  /** How Helm last applied the release; undefined if it is new, or if that is not known. */
  readonly lastMethod: ApplyMethod | undefined;
  /** Undefined if the release's Secrets could not be listed. */
  readonly revisions: readonly ReleaseRevision[] | undefined;
  /** One object of the last release for each API version and kind that the cluster does not serve. */
  readonly unservedObjects: readonly ObjectKey[];
  /** The CRDs of the chart's `crds/` folders that this upgrade does not apply. */
  readonly skippedCrds: readonly SkippedCrd[];
  /** The CRDs of the chart's `crds/` folders that a first install applies server-side. */
  readonly installedCrds: readonly InstalledCrd[];
  /** Lists the live objects that the chart renders or has dropped. Lazy, because only a blocked release needs them. */
  listLiveObjects(): readonly LiveReleaseObject[];
  /** Lists the same upgrade's renderings with the commits that the files have been at since a time. */
  readonly listCommittedRenderings: (since: number) => readonly Pick<Rendering, "droppedValues">[];
}

export interface LiveReleaseObject {
  readonly live: Value;
  /** Undefined if the chart no longer renders the object. */
  readonly rendered: Value | undefined;
  /** The object in the last deployed revision. */
  readonly released: Value | "absent" | "unread";
}

export interface SkippedCrd extends Pick<AppliedCrd, "isUnused"> {
  readonly key: ObjectKey;
  readonly value: Value;
  /** The whole text of the CRD's file. */
  readonly text: string;
  readonly live: LiveLookupResult;
}

export interface InstalledCrd extends SkippedCrd {
  /** Set if the cluster has the CRD. */
  readonly snapshot?: Snapshot | undefined;
}

export interface HookRequest {
  readonly key: ObjectKey;
  readonly manifest: Value;
  /** Undefined if no object of the hook's name is known to exist. */
  readonly liveObject: Value | undefined;
  readonly method: ApplyMethod;
  readonly dataKinds?: DataKindSettings | undefined;
  readonly release: Pick<Release, "name" | "namespace"> | undefined;
}

export interface OutcomeRequest extends Pick<PreflightRequest, "upgradeFlags" | "revisions"> {
  readonly isInstall: boolean;
  readonly writes: readonly ReleaseWrite[];
}

/** One object that a release sends, other than a hook. */
export interface ReleaseWrite {
  readonly object: ObjectKey;
  readonly action: string;
  readonly hasConflict: boolean;
  /** Whether the write fails only when the server gets the update, and passes every check before that. */
  readonly isRefusedUpdate: boolean;
  /** Lazy, because only a rollback needs it. */
  getSnapshot(): Snapshot | undefined;
}

export interface ReleaseOutcome {
  /** What the tool leaves in the cluster after the predicted failure, as a sentence. Undefined if that is not known. */
  readonly afterFailure: string | undefined;
  /** What else the run needs to succeed, and is not predicted. Each is a clause that follows "if". */
  readonly successConditions: readonly string[];
  /** Set if the run deletes objects that are not the release's own, and that are not looked for. */
  readonly otherDeletions:
    | { readonly kinds: readonly string[]; readonly reason: string; readonly nextStep: string }
    | undefined;
}

export interface HookRun {
  readonly action: "create" | "update" | "replace" | "delete" | "fail";
  readonly finding?: UnitRuleFinding;
}

/**
 * Decides the role of each managedFields entry. Findings, hovers, `blame` and the order of fixes depend on the role.
 *
 * Invariant: the evidence is used in a fixed order. First, the applier's entries get the role `own`. Second, the user's
 * `roles` setting applies. Third, a tool that is identified by its name gets that tool's role, whichever fields it
 * owns, since a person or a manifest can write any field. Any other entry is judged by the fields that it owns, then by
 * what its name suggests, and last by a guess.
 *
 * `managerTable.ts` has every known name with its source, and `managers.ts` looks names up. `roleEvidence.ts` judges
 * the other managers by their fields, and `server/applyPlan/analysis/evidentControllers.ts` shares its findings between
 * objects.
 */

import type { ManagedFieldsEntry, ManagerIdentity } from "../../apply/model.ts";
import { fieldPath } from "../../fieldpath/pathElement.ts";
import {
  createFieldSet,
  emptySet,
  equalSets,
  type FieldSet,
  hasAtOrBelow,
  intersection,
  size,
} from "../../fieldpath/set.ts";
import { stringAt } from "../../fieldpath/value.ts";
import type { ConfigurableRole } from "../../manifest/pathRules.ts";
import { getOrCompute, memoize } from "../../util/collections.ts";
import { replicasPath } from "../model/defaults.ts";
import type { KindInfo, LiveLookupResult, LiveObject, OwnershipChange, Snapshot } from "../model/snapshot.ts";
import { mergeStringDataIntoData } from "../model/stringData.ts";
import {
  findConfiguredRole,
  findKnownManager,
  getRevertBehavior,
  getTypicalKind,
  hasManagerTrait,
  isBackupTool,
  isConfigurableName,
  isHelmManager,
  isKnownByWordOnly,
  isPipelineName,
  isRestore,
  type KnownManager,
  writesWholeObjects,
} from "./managers.ts";
import type { ManagerKind } from "./managerTable.ts";
import { kubectlReplaceManager } from "./managerTable.ts";
import { computeAppliedLeafFields, isEntryOfApplier, ownsLastAppliedAnnotation } from "./owners.ts";
import type { RoleEvidence } from "./roleEvidence.ts";
import {
  findControllerEvidence,
  findDeploymentRecord,
  guessRole,
  hasCreatedObject,
  hasInstalledWithHelm,
  toBodyFields,
} from "./roleEvidence.ts";

/** `own`: this file's deployer, under any of its names. `deployer`: another one, former or still active. */
export type ManagerRole = "own" | ConfigurableRole;

/** What a role depends on. Without a manifest, as in `blame`, no entry is `own`. */
export interface RoleContext
  extends Pick<Snapshot, "names">,
    Partial<Pick<Snapshot, "applier" | "object" | "policy" | "evidentControllers">> {
  readonly kind?: ManifestKind;
  readonly live?: LiveLookupResult | LiveObject;
  /**
   * The changes of ownership that were observed while watching the object. A `LiveLookupResult` includes them, so they
   * are needed only if `live` is a plain `LiveObject`.
   */
  readonly ownershipChanges?: readonly OwnershipChange[] | undefined;
}

type ManifestKind = Pick<KindInfo, "type">;

/** A managedFields entry, or only its identity where the fields are not known, as in an error text. */
export type ManagerEntry = ManagerIdentity & Partial<Pick<ManagedFieldsEntry, "fields" | "time">>;

/** A manager's role and known behaviour. `kind` is `program` if its behaviour is unknown. */
export interface ManagerClassification extends KnownManager {
  readonly role: ManagerRole;
  /**
   * The reason for the role, in a few words, such as "holds a finalizer". Undefined for the applier, for a tool that is
   * identified by its name, and for a manager whose role is unknown.
   */
  readonly evidence?: string | undefined;
  /** Set if the evidence only suggests the role. Nothing is then recommended that removes a field. */
  readonly isGuess?: true | undefined;
}

export function classifyManager(context: RoleContext, entry: ManagerEntry): ManagerClassification {
  return getClassifier(context)(entry);
}

/** Memoized, because every finding, fix and hover asks about each of an object's entries. */
const getClassifier = memoize((context: RoleContext) =>
  memoize((entry: ManagerEntry) => computeClassification(context, entry)),
);

function computeClassification(context: RoleContext, entry: ManagerEntry): ManagerClassification {
  const { applier, names } = context;
  const behavior = findKnownManager(entry) ?? unknownBehavior;
  if (applier !== undefined && isEntryOfApplier({ applier, names }, entry)) return { ...behavior, role: "own" };
  const configuredRole = findConfiguredRole(entry.manager, names);
  const judgement: Judgement =
    configuredRole === undefined
      ? judgeEntry(context, entry)
      : { role: configuredRole, text: "by your .field-ownership.yaml" };
  const { role, text: evidence, isGuess } = judgement;
  // Normally the manager keeps the behaviour that the manager table lists for it. The role's default behaviour is used
  // instead if the role contradicts the table, and the user configured the role or the manager is an identified tool.
  const keepsBehavior = role === rolesByKind[behavior.kind] || (configuredRole === undefined && !isIdentified(entry));
  const kind = judgement.kind ?? (keepsBehavior ? undefined : defaultKindsByRole[role]);
  return {
    ...(kind === undefined ? behavior : { kind, revertsChanges: getRevertBehavior(kind) }),
    role,
    evidence,
    isGuess,
  };
}

export function getManagerRole(context: RoleContext, entry: ManagerEntry): ManagerRole {
  return classifyManager(context, entry).role;
}

/**
 * Whether there are managers, and all of them are edits by hand: kubectl edit, a dashboard, a script, an AI agent's
 * tool.
 */
export function isManualEdit(context: RoleContext, managers: readonly ManagerEntry[]): boolean {
  return managers.length > 0 && managers.every((owner) => getManagerRole(context, owner) === "hand");
}

/**
 * Whether every manager is an autoscaler, a controller or an injector. Such a manager sets the field automatically on
 * any cluster in which it runs.
 */
export function areAllAutomaticWriters(context: RoleContext, managers: readonly ManagerEntry[]): boolean {
  return managers.every((owner) =>
    ["autoscaler", "controller", "injector"].includes(classifyManager(context, owner).kind),
  );
}

const unknownBehavior: KnownManager = { kind: "program", revertsChanges: "maybe" };

const rolesByKind: Readonly<Record<ManagerKind, ConfigurableRole>> = {
  hand: "hand",
  library: "unknown",
  clientSide: "deployer",
  deployer: "deployer",
  release: "deployer",
  autoscaler: "controller",
  controller: "controller",
  platform: "controller",
  injector: "controller",
  program: "unknown",
  nobody: "unknown",
};

const defaultKindsByRole: Readonly<Record<ConfigurableRole, ManagerKind>> = {
  deployer: "release",
  hand: "hand",
  controller: "controller",
  unknown: "program",
};

interface Judgement extends Partial<Omit<RoleEvidence, "role">> {
  readonly role: ConfigurableRole;
}

const nameEvidence = "by its name";

function isIdentified(entry: ManagerEntry): boolean {
  return rolesByKind[findKnownManager(entry)?.kind ?? "program"] !== "unknown";
}

function judgeEntry(context: RoleContext, entry: ManagerEntry): Judgement {
  if (isIdentified(entry)) return judgeKnownTool(context, entry);
  const fullEntry = toFullEntry(entry);
  const typicalKind = isBackupTool(entry.manager) && !isRestore(fullEntry) ? "program" : getTypicalKind(entry);
  // An anonymous entry, such as `before-first-apply` or that of a backup restore, may hold any manager's fields.
  if (typicalKind === "nobody") return { role: entry.subresource === "status" ? "controller" : "unknown" };
  const live = readLiveObject(context);
  const controllerEvidence = findControllerEvidence(fullEntry, live);
  // For a known program, the manager table describes its behaviour more exactly than the entry's fields do.
  const hasKnownBehavior = typicalKind !== "library" && findKnownManager(entry) !== undefined;
  if (controllerEvidence !== undefined)
    return hasKnownBehavior ? { role: "controller", text: controllerEvidence.text } : controllerEvidence;
  if (rolesByKind[typicalKind] !== "unknown") return { role: rolesByKind[typicalKind], text: nameEvidence };
  const record = entry.subresource === "" ? findDeploymentRecord(fullEntry) : undefined;
  if (record !== undefined) return record;
  if (context.evidentControllers?.includes(entry.manager))
    return { role: "controller", text: "reconciles other objects" };
  if (
    entry.operation === "Apply" &&
    entry.subresource === "" &&
    looksLikeEarlierApply(context, entry.manager, fullEntry.fields)
  )
    return { role: "deployer", text: "applied most of this file" };
  const guess = guessRole(fullEntry, live);
  if (guess?.role === "deployer") return guess;
  if (wasSeenRewriting(context, entry)) return { role: "controller", text: "was seen to write again" };
  return guess ?? { role: "unknown" };
}

/**
 * Whether an operator only installed the object with Helm's library, and the file's applier has written since. Until
 * then, or if the operator also reconciles the object, it is a controller.
 */
function hasOnlyInstalledWithHelm(context: RoleContext, entry: ManagerEntry): boolean {
  const { applier, names } = context;
  const { time } = entry;
  if (applier === undefined || time === undefined) return false;
  const fullEntry = toFullEntry(entry);
  const live = readLiveObject(context);
  if (!hasInstalledWithHelm(fullEntry, live) || findControllerEvidence(fullEntry, live) !== undefined) return false;
  const ownEntries = live?.managedFields.filter((own) => isEntryOfApplier({ applier, names }, own)) ?? [];
  return ownEntries.some((own) => own.time !== undefined && own.time > time);
}

function toFullEntry({ fields = emptySet, time, ...identity }: ManagerEntry): ManagedFieldsEntry {
  return { ...identity, fields, time };
}

function readLiveObject({ live }: RoleContext): LiveObject | undefined {
  if (live === undefined || "managedFields" in live) return live;
  return "live" in live ? live.live : undefined;
}

function wasSeenRewriting({ live, ownershipChanges }: RoleContext, { manager }: ManagerEntry): boolean {
  const changes = live !== undefined && "ownershipChanges" in live ? live.ownershipChanges : ownershipChanges;
  return changes?.some(({ rewriters }) => rewriters.some((other) => other.manager === manager)) === true;
}

/** A known tool has its typical role, unless the table says that its name has several uses, and the entry shows which. */
function judgeKnownTool(context: RoleContext, entry: ManagerEntry): Judgement {
  const { manager, subresource } = entry;
  const typicalRole = rolesByKind[getTypicalKind(entry)];
  if (subresource !== "")
    return { role: subresource === "status" && typicalRole !== "hand" ? "controller" : typicalRole };
  if (hasManagerTrait(manager, "names-any-operator") && hasOnlyInstalledWithHelm(context, entry))
    return { role: "deployer", text: "installed the object with Helm" };
  // Old versions of kubectl used one manager name for `apply` and `create`, and `kubectl rollout undo` still uses it.
  // Such an entry is a deployer's only if it shows an apply or the object's creation.
  if (
    hasManagerTrait(manager, "used-to-apply") &&
    (ownsLastAppliedAnnotation(entry) || hasCreatedObject(toFullEntry(entry), readLiveObject(context)))
  )
    return { role: "deployer" };
  // Any pipeline can choose the name of a hand tool. One that applied the whole object first has deployed it.
  if (typicalRole === "hand" && hasCreatedByApply(context, entry))
    return { role: "deployer", text: "applied most of this file" };
  // Creating an object from a file counts as deploying it. `kubectl replace` does not count, because its entry owns
  // only the fields that it changed, like that of a manual edit.
  if (writesWholeObjects(manager) && manager !== kubectlReplaceManager) return { role: "deployer" };
  return { role: typicalRole === "deployer" && isReconcilingItsOwnKind(entry) ? "controller" : typicalRole };
}

function hasCreatedByApply(context: RoleContext, entry: ManagerEntry): boolean {
  const { manager, operation, time, fields = emptySet } = entry;
  if (operation !== "Apply" || !looksLikeEarlierApply(context, manager, fields)) return false;
  const live = readLiveObject(context);
  const others = live?.managedFields.filter((other) => other.manager !== manager && other.subresource === "") ?? [];
  const isFirst = time !== undefined && time === stringAt(live?.object, "metadata", "creationTimestamp");
  return (
    hasCreatedObject(toFullEntry(entry), live) &&
    others.every((other) => (isFirst && other.time !== time) || !hasCreatedObject(other, live))
  );
}

/**
 * Whether the entry comes from Flux, Argo CD or Config Sync reconciling one of its own custom resources, as by adding a
 * finalizer, rather than from deploying it.
 */
function isReconcilingItsOwnKind(entry: ManagerEntry): boolean {
  const { manager, operation, apiVersion, fields } = entry;
  if (
    operation !== "Update" ||
    !hasManagerTrait(manager, "reconciles-own-kinds") ||
    !/(?:(?:fluxcd|argoproj|configsync\.gke)\.io|^kpt\.dev)\//.test(apiVersion)
  )
    return false;
  return fields === undefined || findDeploymentRecord({ operation, fields }) === undefined;
}

/**
 * Whether an entry's fields look like an earlier apply of this manifest. Teams that share an object often overlap in
 * one field, so that is enough only if the manager is named like a pipeline.
 */
function looksLikeEarlierApply(context: RoleContext, manager: string, fields: FieldSet): boolean {
  const { sharedCount, manifestCount, isLikeManifest } = measureOverlap(context, fields);
  // An entry that owns the selector applied the whole workload, even if the file has grown since: a partial apply would
  // not repeat the selector.
  if (sharedCount >= 3 && hasAtOrBelow(fields, selectorPath)) return true;
  return isLikeManifest && sharedCount * 2 >= manifestCount && (sharedCount >= 2 || isPipelineName(manager));
}

const selectorPath = fieldPath("spec", "selector");

/**
 * Whether another deployer's entry comes from deploying some version of this manifest. It is false for a tool that only
 * adds its own keys to a shared object, and for the deployer of an object that this file only patches. The fields of
 * those two must not be reported as leftovers.
 */
export function hasDeployedManifest(context: RoleContext, entry: ManagedFieldsEntry): boolean {
  const { role, isGuess } = classifyManager(context, entry);
  if (entry.subresource !== "" || role !== "deployer") return false;
  const { applier, names, policy } = context;
  if (findConfiguredRole(entry.manager, names) !== undefined) return true;
  if (policy?.succeedsOtherDeployers === false) return false;
  const { sharedCount, manifestCount, isLikeManifest } = measureOverlap(context, entry.fields);
  // A manager that is only guessed to be a deployer may be another team that shares the object, so require an Update
  // entry with several of the file's fields.
  if (isGuess) return entry.operation === "Update" && sharedCount >= 3;
  if (isLikeManifest) return true;
  // The manager wrote a whole object, as `kubectl create` does. If this file is applied client-side, it is a whole
  // object too, so assume that both are versions of the same manifest.
  if (writesWholeObjects(entry.manager)) return applier?.decided === true && applier.with !== "server-side";
  // An entry with only `replicas` is what remains of a former deployer after its other fields were handed over.
  if (equalSets(toBodyFields(entry.fields), replicasField)) return true;
  const hasRecord = findDeploymentRecord(entry) !== undefined;
  // An Update entry owns only the fields that it changed. A deployer that adopted an existing object therefore has a
  // small entry, so compare the file with the entry of the object's creator instead.
  if (hasRecord && isVersionOfCreatedObject(context)) return true;
  const deploysWholeObjects = hasRecord || getTypicalKind(entry) === "deployer" || isHelmManager(entry.manager);
  // A file that has nothing but metadata, such as a Namespace, has no fields to compare.
  return (
    deploysWholeObjects && (policy?.succeedsOtherDeployers === true || (manifestCount === 0 && policy !== undefined))
  );
}

/**
 * Whether a manager that is no deployer has applied most of the file's fields, as a program does that reads the live
 * object, changes it and applies all of it.
 */
export function hasCopiedManifest(context: RoleContext, entry: ManagedFieldsEntry): boolean {
  if (entry.operation !== "Apply" || entry.subresource !== "") return false;
  if (!["controller", "unknown"].includes(getManagerRole(context, entry))) return false;
  const { sharedCount, manifestCount } = measureOverlap(context, entry.fields);
  return sharedCount >= 3 && sharedCount * 3 >= manifestCount * 2;
}

/**
 * Whether the file is a version of the manifest from which the object was created, rather than a patch of a few fields.
 */
function isVersionOfCreatedObject(context: RoleContext): boolean {
  const live = readLiveObject(context);
  const isCreatorOfManifest = (entry: ManagedFieldsEntry): boolean =>
    hasCreatedObject(entry, live) && measureOverlap(context, entry.fields).sharedCount >= 3;
  return live?.managedFields.some(isCreatorOfManifest) === true;
}

const replicasField = createFieldSet(replicasPath);

interface ManifestOverlap {
  readonly sharedCount: number;
  readonly manifestCount: number;
  /** The entry shares at least three fields with the manifest, or at least a third of its own fields. */
  readonly isLikeManifest: boolean;
}

/** Compares the fields outside `metadata`, since unrelated writers of an object often send the same labels. */
function measureOverlap({ object, kind }: RoleContext, fields: FieldSet): ManifestOverlap {
  if (object === undefined || kind === undefined) return { sharedCount: 0, manifestCount: 0, isLikeManifest: false };
  const manifestFields = getOrCompute(getBodyFieldsByKind(object), kind, () =>
    toBodyFields(
      computeAppliedLeafFields([object.value, mergeStringDataIntoData(object.value)], {
        type: kind.type,
        resetFields: emptySet,
      }),
    ),
  );
  return compareBodyFields(manifestFields)(toBodyFields(fields));
}

/** Memoized, because each of an entry's conflicts asks for its role. */
const compareBodyFields = memoize((manifestFields: FieldSet) =>
  memoize((entryFields: FieldSet): ManifestOverlap => {
    const sharedCount = size(intersection(manifestFields, entryFields));
    const isLikeManifest = sharedCount >= 3 || (sharedCount > 0 && sharedCount * 3 >= size(entryFields));
    return { sharedCount, manifestCount: size(manifestFields), isLikeManifest };
  }),
);

const getBodyFieldsByKind = memoize((_: Snapshot["object"]) => new Map<ManifestKind, FieldSet>());

/**
 * Lists the manager names that the user could classify with the `roles` setting. Default names of HTTP libraries are
 * excluded, since many programs share them.
 */
export function listUnknownManagers(context: RoleContext, entries: readonly ManagerEntry[]): readonly string[] {
  const isUnknown = (entry: ManagerEntry): boolean => {
    const { role, kind, evidence, isGuess } = classifyManager(context, entry);
    return kind === "program" && (isGuess === true || (role === "unknown" && evidence === undefined));
  };
  return [...new Set(entries.filter(isUnknown).map(({ manager }) => manager))].filter(isConfigurableName);
}

/**
 * The role and its evidence in the words of `blame`. Undefined if the role is unknown, or rests only on a word in the
 * manager's name.
 */
export function describeRole(context: RoleContext, entry: ManagerEntry): string | undefined {
  const { role, evidence, isGuess } = classifyManager(context, entry);
  const restsOnName = evidence === nameEvidence || (evidence === undefined && isKnownByWordOnly(entry));
  if (restsOnName && entry.subresource === "") return undefined;
  const deployer = context.applier?.decided ? "another deployment tool" : "a deployment tool";
  const name = { own: undefined, deployer, hand: "an edit by hand", controller: "a controller", unknown: undefined }[
    role
  ];
  const isSelfEvident = entry.subresource === "status";
  return (
    name && `${isGuess ? "probably " : ""}${name}${evidence === undefined || isSelfEvident ? "" : ` (${evidence})`}`
  );
}

/**
 * Decides the role of each managedFields entry. Findings, hovers, `blame` and the order of fixes follow from it.
 * Invariant: the applier's entries come first, then the user's `roles`, then the table of known managers. A name that the table lacks is
 * a deployer only if its entry looks like an earlier apply of this manifest.
 */

import type { ManagedFieldsEntry, ManagerIdentity } from "../apply/model.ts";
import { getOrCompute, memoize } from "../fieldpath/collections.ts";
import { fieldPath } from "../fieldpath/pathElement.ts";
import {
  createFieldSet,
  emptySet,
  equalSets,
  type FieldSet,
  hasAtOrBelow,
  intersection,
  iteratePaths,
  leaves,
  recursiveDifference,
  size,
} from "../fieldpath/set.ts";
import { isHelmManager } from "../manifest/helmMetadata.ts";
import type { ConfigurableRole } from "../manifest/pathRules.ts";
import { isTrackingLabel } from "./deployers.ts";
import {
  findConfiguredRole,
  findKnownManager,
  getRevertBehavior,
  getTypicalKind,
  type KnownManager,
  type ManagerKind,
  writesWholeObjects,
} from "./managers.ts";
import { computeAppliedLeafFields, isEntryOfApplier, ownsLastAppliedAnnotation } from "./owners.ts";
import { mergeStringDataIntoData } from "./secrets.ts";
import type { KindInfo, Snapshot } from "./snapshot.ts";

/** `own`: this file's deployer, under any of its names. `deployer`: another one, former or still active. */
export type ManagerRole = "own" | ConfigurableRole;

/** What a role depends on. Without a manifest, as in `blame`, no entry is `own` and an unlisted name stays unknown. */
export type RoleContext = Pick<Snapshot, "names"> &
  Partial<Pick<Snapshot, "applier" | "object" | "policy">> & { readonly kind?: ManifestKind };

type ManifestKind = Pick<KindInfo, "type">;

/** A managedFields entry, or only its identity where the fields are not known, as in an error text. */
export type ManagerEntry = ManagerIdentity & Partial<Pick<ManagedFieldsEntry, "fields">>;

/** A manager's role, and its habits as far as they are certain. `kind` is `program` where they are not. */
export interface ManagerClassification extends KnownManager {
  readonly role: ManagerRole;
}

export function classifyManager(context: RoleContext, entry: ManagerEntry): ManagerClassification {
  return getClassifier(context)(entry);
}

/** Memoized, because every finding, fix and hover asks about each of an object's entries. */
const getClassifier = memoize((context: RoleContext) => memoize((entry: ManagerEntry) => computeClassification(context, entry)));

function computeClassification(context: RoleContext, entry: ManagerEntry): ManagerClassification {
  const { applier, names } = context;
  const habits = findKnownManager(entry) ?? unknownHabits;
  if (applier !== undefined && isEntryOfApplier({ applier, names }, entry)) return { ...habits, role: "own" };
  const configuredRole = findConfiguredRole(entry.manager, names);
  const role = configuredRole ?? inferRole(context, entry);
  // A guess from the name gives a role, but no certain habits.
  const keepsHabits = role === rolesByKind[configuredRole === undefined ? getTypicalKind(entry) : habits.kind];
  if (keepsHabits) return { ...habits, role };
  const kind = defaultKindsByRole[role];
  return { role, kind, revertsChanges: getRevertBehavior(kind) };
}

export function getManagerRole(context: RoleContext, entry: ManagerEntry): ManagerRole {
  return classifyManager(context, entry).role;
}

/** Whether there are managers, and all of them are edits by hand: kubectl edit, a dashboard, a script, an AI agent's tool. */
export function isManualEdit(context: RoleContext, managers: readonly ManagerEntry[]): boolean {
  return managers.length > 0 && managers.every((owner) => getManagerRole(context, owner) === "hand");
}

/** Whether all managers set the field automatically on every cluster that they run in. */
export function areAllAutomaticWriters(context: RoleContext, managers: readonly ManagerEntry[]): boolean {
  return managers.every((owner) => ["autoscaler", "controller", "injector"].includes(classifyManager(context, owner).kind));
}

const unknownHabits: KnownManager = { kind: "program", revertsChanges: "maybe" };

const rolesByKind: Readonly<Record<ManagerKind, ConfigurableRole>> = {
  hand: "hand",
  library: "hand",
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

function inferRole(context: RoleContext, entry: ManagerEntry): ConfigurableRole {
  const { manager, operation, subresource, fields } = entry;
  const typicalKind = getTypicalKind(entry);
  const typicalRole = rolesByKind[typicalKind];
  if (subresource !== "") return subresource === "status" && typicalRole !== "hand" ? "controller" : typicalRole;
  // Old versions of kubectl applied client-side under the name that `kubectl rollout undo` still has.
  if (/^kubectl(?:\.exe)?$/.test(manager) && ownsLastAppliedAnnotation(entry)) return "deployer";
  // Creating an object from a file deploys it. A replace owns only what it changed, like an edit.
  if (writesWholeObjects(manager) && manager !== "kubectl-replace") return "deployer";
  if (typicalRole === "deployer") return isReconcilingItsOwnKind(entry) ? "controller" : "deployer";
  if (typicalKind !== "program" || fields === undefined) return typicalRole;
  if (hasDeploymentRecord({ operation, fields }) && measureOverlap(context, fields).isLikeManifest) return "deployer";
  return operation === "Apply" && looksLikeEarlierApply(context, manager, fields) ? "deployer" : "unknown";
}

/** Flux and Argo CD also write finalizers and operations to their own objects, which they did not deploy by that. */
function isReconcilingItsOwnKind(entry: ManagerEntry): boolean {
  const { manager, operation, apiVersion, fields } = entry;
  if (operation !== "Update" || !manager.endsWith("-controller") || !/(?:fluxcd|argoproj)\.io\//.test(apiVersion)) return false;
  return fields === undefined || !hasDeploymentRecord({ ...entry, fields });
}

/** Whether the entry owns a last-applied annotation or tracking labels, which a tool writes when it deploys the whole object. */
function hasDeploymentRecord(entry: Pick<ManagedFieldsEntry, "operation" | "fields">): boolean {
  return ownsLastAppliedAnnotation(entry) || getTrackingLabelPresence(entry.fields);
}

const getTrackingLabelPresence = memoize((fields: FieldSet): boolean => [...iteratePaths(fields)].some(isTrackingLabel));

/** One shared field is common between teams that share an object, so it counts only for a name that sounds like a pipeline. */
function looksLikeEarlierApply(context: RoleContext, manager: string, fields: FieldSet): boolean {
  const { sharedCount, manifestCount, isLikeManifest } = measureOverlap(context, fields);
  // The file may have grown since. An apply that only adds to a workload does not repeat its selector.
  if (sharedCount >= 3 && hasAtOrBelow(fields, selectorPath)) return true;
  return isLikeManifest && sharedCount * 2 >= manifestCount && (sharedCount >= 2 || pipelineNamePattern.test(manager));
}

const selectorPath = fieldPath("spec", "selector");

const pipelineNamePattern = /(?:^|[^a-z])(?:ci|cd|deploy|deployer|pipeline|jenkins|gitlab|github|tekton|spinnaker|ansible)(?:$|[^a-z])/i;

/**
 * Whether another deployer's entry comes from deploying this manifest, in some version. A tool that only adds its own keys to a shared
 * object does not, nor does the deployer of an object that the file only patches. Their fields are no leftovers.
 */
export function hasDeployedManifest(context: RoleContext, entry: ManagedFieldsEntry): boolean {
  if (entry.subresource !== "" || getManagerRole(context, entry) !== "deployer") return false;
  const { applier, names, policy } = context;
  if (findConfiguredRole(entry.manager, names) !== undefined) return true;
  if (policy?.succeedsOtherDeployers === false) return false;
  const { manifestCount, isLikeManifest } = measureOverlap(context, entry.fields);
  if (isLikeManifest) return true;
  // A client-side apply sends whole objects, and so did the command that created this one.
  if (writesWholeObjects(entry.manager)) return applier?.decided === true && applier.with !== "server-side";
  // A retirement leaves the replicas with the old entry.
  if (equalSets(toBodyFields(entry.fields), replicasField)) return true;
  const deploysWholeObjects = hasDeploymentRecord(entry) || getTypicalKind(entry) === "deployer" || isHelmManager(entry.manager);
  // A file that has nothing but metadata, such as a Namespace, has no fields to compare.
  return deploysWholeObjects && (policy?.succeedsOtherDeployers === true || (manifestCount === 0 && policy !== undefined));
}

const replicasField = createFieldSet(fieldPath("spec", "replicas"));

interface ManifestOverlap {
  readonly sharedCount: number;
  readonly manifestCount: number;
  /** The shared fields are several, or a good part of the entry. */
  readonly isLikeManifest: boolean;
}

/** Compares the fields outside `metadata`, since unrelated writers of an object often send the same labels. */
function measureOverlap({ object, kind }: RoleContext, fields: FieldSet): ManifestOverlap {
  if (object === undefined || kind === undefined) return { sharedCount: 0, manifestCount: 0, isLikeManifest: false };
  const manifestFields = getOrCompute(getBodyFieldsByKind(object), kind, () =>
    toBodyFields(
      computeAppliedLeafFields([object.value, mergeStringDataIntoData(object.value)], { type: kind.type, resetFields: emptySet }),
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

const toBodyFields = memoize((fields: FieldSet): FieldSet => leaves(recursiveDifference(fields, boilerplateFields)));

/** Every writer of a Secret sends its `type`. */
const boilerplateFields = createFieldSet(fieldPath("metadata"), fieldPath("type"), fieldPath("status"));

/** The role in the words of hovers and `blame`. Undefined where it would add nothing to the manager's name. */
export function describeRole(context: RoleContext, entry: ManagerEntry): string | undefined {
  const role = getManagerRole(context, entry);
  if (role === "deployer") return context.applier?.decided ? "another deployer" : "a deployer";
  return { own: undefined, hand: "an edit by hand", controller: "a controller", unknown: undefined }[role];
}

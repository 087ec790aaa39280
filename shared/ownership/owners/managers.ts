/**
 * Looks up field manager names in the table in `managerTable.ts`.
 *
 * Invariant: a name that is not in the table is shown verbatim and may be an applier. No other file tests how a name is
 * spelled.
 */

import type { ManagedFieldsEntry, ManagerIdentity } from "../../apply/model.ts";
import { fieldPath } from "../../fieldpath/pathElement.ts";
import { has } from "../../fieldpath/set.ts";
import type { ConfigurableRole, PathRule } from "../../manifest/pathRules.ts";
import { groupBy } from "../../util/collections.ts";
import type { Applier, ApplyMethod, ManagerNameSettings } from "../model/snapshot.ts";
import type { ForceConflictsOption, ManagerKind, ManagerProfile, ManagerTrait } from "./managerTable.ts";
import {
  argoSetManager,
  externalSecretManagerPrefix,
  managerProfiles,
  pipelineWords,
  traitsByManagerKind,
} from "./managerTable.ts";

/** The behaviour of a known field manager. */
export interface KnownManager {
  /** Whether the manager reverts changes to its fields; `maybe`: not automatically, or unknown. */
  readonly revertsChanges: "yes" | "no" | "maybe";
  readonly kind: ManagerKind;
}

/** Looks up a field manager; returns undefined if it is unknown. */
export function findKnownManager(owner: ManagerIdentity): KnownManager | undefined {
  const row = findManagerProfile(owner);
  return row?.displayName === undefined
    ? undefined
    : { revertsChanges: traitsByManagerKind[row.kind].reverts, kind: row.kind };
}

/** Whether the table knows which product the manager is, and not only a pattern of names or a client library. */
export function isKnownProduct(owner: ManagerIdentity): boolean {
  const row = findManagerProfile(owner);
  return row?.displayName !== undefined && !row.displayName.includes("*") && row.kind !== "library";
}

/** Whether the name only matches a pattern that many programs follow, such as `*autoscaler*`. */
export function isKnownByWordOnly(owner: ManagerIdentity): boolean {
  const row = findManagerProfile(owner);
  return row?.source === "convention" && row.name.includes("*");
}

/** Whether the table lists one of these managers as an injector. One that merely wrote a `caBundle` does not count. */
export function includesKnownInjector(managers: readonly ManagerIdentity[]): boolean {
  return managers.some((owner) => findKnownManager(owner)?.kind === "injector");
}

/**
 * Returns the category that a manager's name suggests, even if the name only matches a pattern such as `*operator*`.
 * `roles.ts` decides how much weight to give the category.
 */
export function getTypicalKind(owner: ManagerIdentity): ManagerKind {
  return findManagerProfile(owner)?.kind ?? "program";
}

/** The family of tools that writes under this name, whatever the operation. */
export function getManagerTool(manager: string): ManagerProfile["tool"] {
  return listProfiles(manager).find(({ tool }) => tool !== undefined)?.tool;
}

/** Whether a field manager is Helm or a program that embeds it, such as helm-controller or terraform-provider-helm. */
export function isHelmManager(manager: string): boolean {
  return listProfiles(manager).some(({ tool }) => tool === "helm");
}

export function isKubectlManager(manager: string): boolean {
  return getManagerTool(manager) === "kubectl";
}

export function hasManagerTrait(manager: string, trait: ManagerTrait): boolean {
  return listProfiles(manager).some(({ traits }) => traits?.includes(trait));
}

/** Whether the name is that of a program which runs in the cluster and reconciles objects. */
export function isReconcilerName(manager: string): boolean {
  return ["controller", "platform", "deployer"].includes(findManagerProfileForApply(manager)?.kind ?? "program");
}

export function isPipelineName(manager: string): boolean {
  return manager
    .toLowerCase()
    .split(/[^a-z]/)
    .some((word) => pipelineWords.includes(word));
}

/** The name of the ExternalSecret on whose behalf this manager writes, if it does. */
export function readExternalSecretName(manager: string): string | undefined {
  return manager.startsWith(externalSecretManagerPrefix)
    ? manager.slice(externalSecretManagerPrefix.length)
    : undefined;
}

export function getRevertBehavior(kind: ManagerKind): KnownManager["revertsChanges"] {
  return traitsByManagerKind[kind].reverts;
}

/**
 * Extracts the settings about manager names (`aliases`, `us` and `roles`) from the rules that `.field-ownership.yaml`
 * has for a path.
 */
export function toManagerNameSettings(
  rules: Pick<PathRule, keyof ManagerNameSettings> | undefined,
): ManagerNameSettings {
  return { aliases: rules?.aliases ?? {}, us: rules?.us ?? [], roles: rules?.roles };
}

/** The role that the user gave this manager name. An exact name wins over a pattern. */
export function findConfiguredRole(
  manager: string,
  { roles }: Pick<ManagerNameSettings, "roles">,
): ConfigurableRole | undefined {
  if (roles === undefined) return undefined;
  if (Object.hasOwn(roles, manager)) return roles[manager];
  return Object.entries(roles).findLast(([pattern]) => createManagerNameMatcher(pattern)(manager))?.[1];
}

/**
 * A manager's display name: "the HPA", "Flux", "kubectl edit". User aliases take precedence; unknown names are
 * quoted.
 */
export function getManagerDisplayName(
  owner: LabelledManager,
  { aliases }: Pick<ManagerNameSettings, "aliases">,
): string {
  const alias = Object.keys(aliases).find((name) => createManagerNameMatcher(name)(owner.manager));
  const row = findManagerProfile(owner);
  const displayName = alias === undefined ? row?.displayName : aliases[alias];
  const name = (alias === undefined ? findOperatorName(owner) : undefined) ?? owner.manager;
  return displayName?.replace("*", () => name) ?? `"${name}"`;
}

/** The name of the client that computes the patch: "kubectl apply", "Argo CD", "Helm 3". */
export function getClientSideToolName(applier: Applier, nameSettings: Pick<ManagerNameSettings, "aliases">): string {
  if (!applier.decided || applier.with === "helm3") return "Helm 3";
  const identity = { manager: applier.manager, operation: "Update", apiVersion: "", subresource: "" } as const;
  return findKnownManager(identity)?.kind === "deployer" || applier.with === "replace"
    ? getManagerDisplayName(identity, nameSettings)
    : "kubectl apply";
}

type LabelledManager = ManagerIdentity & Pick<ManagedFieldsEntry, "managedBy">;

/** These values name the tool that an operator renders its objects with. */
const renderingTools: readonly string[] = ["helm", "kustomize"];

/** The name that an operator with a generic field manager gives itself in the `managed-by` label that it wrote. */
export function findOperatorName({ manager, managedBy }: LabelledManager): string | undefined {
  if (managedBy === undefined || !hasManagerTrait(manager, "names-any-operator")) return undefined;
  return /^[\w.-]{1,63}$/.test(managedBy) && !renderingTools.includes(managedBy.toLowerCase()) ? managedBy : undefined;
}

/**
 * Whether a manager's name can be added to the `roles` setting. A name with an asterisk cannot, because it would be
 * read as a pattern and match other managers too.
 */
export function isConfigurableName(manager: string): boolean {
  return !manager.includes("*");
}

/** Whether the user configured this manager name as one of their own. */
export function isUsersOwnManager(manager: string, ownManagerPatterns: ManagerNameSettings["us"]): boolean {
  return ownManagerPatterns.some((name) => createManagerNameMatcher(name)(manager));
}

/** Whether this manager could be a tool that applies manifests. */
export function mayApplyManifests(manager: string): boolean {
  const row = findManagerProfileForApply(manager);
  return row === undefined || (row.applies ?? traitsByManagerKind[row.kind].applies);
}

/** Whether the manager is a cloud's add-on manager or an operator, which writes objects from its own configuration. */
export function isPlatformManager(manager: string): boolean {
  return findManagerProfileForApply(manager)?.kind === "platform";
}

/** Whether the manager writes whole objects instead of editing fields. */
export function writesWholeObjects(manager: string): boolean {
  return findManagerProfileForApply(manager)?.writesWholeObjects === true;
}

/** Whether the manager recreates objects from a backup. */
export function isBackupTool(manager: string): boolean {
  return findManagerProfileForApply(manager)?.restoresBackups === true;
}

/** The label that this manager puts on each object that it restores, if it has one. */
export function findRestoreLabel(manager: string): string | undefined {
  return findManagerProfileForApply(manager)?.restoreLabel;
}

/** Whether the entry comes from a restore, and not from another write of a backup tool, such as its installation. */
export function isRestore({ manager, fields }: Pick<ManagedFieldsEntry, "manager" | "fields">): boolean {
  const label = findRestoreLabel(manager);
  return isBackupTool(manager) && (label === undefined || has(fields, fieldPath("metadata", "labels", label)));
}

/** Where a user changes what this manager writes, if the table says. */
export function findPlaceOfSettings(owner: LabelledManager): string | undefined {
  return findOperatorName(owner) === undefined
    ? findManagerProfile(owner)?.settingsPlace
    : "that operator's own resource";
}

/** The apply method that a manager's name implies. */
export function getApplyMethod(manager: string): Exclude<ApplyMethod, "replace"> {
  return findManagerProfileForApply(manager)?.applyMethod ?? "server-side";
}

/** Whether the manager forces conflicts. Null for apply methods that have no conflicts. */
export function forcesConflicts(manager: string, method: ApplyMethod): boolean | null {
  return method === "server-side" ? findManagerProfileForApply(manager)?.alwaysForcesConflicts === true : null;
}

/** How to force conflicts with this manager. Undefined if it always forces (Flux, Argo CD) or the option is unknown. */
export function getForceConflictsOption(manager: string): ForceConflictsOption | undefined {
  const row = findManagerProfileForApply(manager);
  return row?.displayName === undefined ? { tool: "kubectl" } : row.forceConflictsOption;
}

/**
 * Whether a managedFields entry shows that Argo CD's ApplicationSet controller has rewritten the ApplicationSet. The
 * controller does that whenever a webhook asks for a refresh, and the object then passes through its Go type.
 */
export function isSetWriteBack({ manager, subresource }: ManagerIdentity): boolean {
  return manager === argoSetManager && subresource === "";
}

/**
 * The rows without wildcards, which take precedence over the patterns.
 */
const profilesByExactManagerName = groupBy(
  managerProfiles.filter(({ name }) => !name.includes("*")),
  ({ name }) => name,
);
const wildcardManagerProfiles = managerProfiles
  .filter(({ name }) => name.includes("*"))
  .map((row) => ({ row, fits: createManagerNameMatcher(row.name) }));

function findManagerProfile({
  manager,
  operation,
  subresource,
}: Omit<ManagerIdentity, "apiVersion">): ManagerProfile | undefined {
  const isApplicable = (row: ManagerProfile): boolean =>
    (row.subresource === undefined || row.subresource === subresource) &&
    (row.operation === undefined || row.operation === operation);
  return listProfiles(manager).find(isApplicable);
}

/** Cached, because every finding, fix and hover asks about each of an object's managers several times. */
const profilesByManager = new Map<string, readonly ManagerProfile[]>();
const maxCachedManagers = 2_000;
/** The API server allows no longer name. */
const maxManagerNameLength = 128;

/** The rows that match a name, best first: by the name itself, by the program's name, and then by a pattern. */
function listProfiles(manager: string): readonly ManagerProfile[] {
  const cachedRows = profilesByManager.get(manager);
  if (cachedRows !== undefined) return cachedRows;
  const names = [...new Set([manager, toProgramName(manager)])];
  const rows = [
    ...names.flatMap((name) => profilesByExactManagerName.get(name) ?? []),
    ...wildcardManagerProfiles.filter(({ fits }) => names.some(fits)).map(({ row }) => row),
  ];
  if (profilesByManager.size >= maxCachedManagers) profilesByManager.clear();
  if (manager.length <= maxManagerNameLength) profilesByManager.set(manager, rows);
  return rows;
}

/**
 * Strips `.exe` and the version from a manager name. A client's default manager name is the name of its executable or
 * the start of its user agent, such as "k9s.exe", "helm3" or "Headlamp 0.39.0 (linux".
 */
function toProgramName(manager: string): string {
  const name = manager.replace(/\.exe$/i, "");
  const versionIndex = name.search(/[ _.-]?v?\d{1,4}\.\d|\d$/);
  return versionIndex > 0 ? name.slice(0, versionIndex) : name;
}

/** The row for a manager's Apply operations. */
function findManagerProfileForApply(manager: string): ManagerProfile | undefined {
  return findManagerProfile({ manager, operation: "Apply", subresource: "" });
}

/** Builds a matcher for a manager name pattern, which may begin or end with `*`. */
function createManagerNameMatcher(pattern: string): (name: string) => boolean {
  if (!pattern.includes("*")) return (name) => name === pattern;
  const literalText = pattern.replaceAll("*", "");
  if (!pattern.startsWith("*")) return (name) => name.startsWith(literalText);
  return pattern.endsWith("*") ? (name) => name.includes(literalText) : (name) => name.endsWith(literalText);
}

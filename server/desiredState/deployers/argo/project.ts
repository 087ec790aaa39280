/**
 * Finds what an AppProject does not allow.
 * Counterparts in Go: `ValidatePermissions`, and the `Is…Permitted` methods of `AppProject`.
 * Invariant: a refusal is an error only if no unread setting, such as a repository Secret or a global project, could
 * allow the sync.
 */

import { isList, listAt, stringAt, stringsAt, type Value, valueAt } from "../../../../shared/fieldpath/value.ts";
import type { ProjectRule } from "../../../../shared/ownership/model/finding.ts";
import { formatObjectKey } from "../../../../shared/ownership/wording/words.ts";
import { projectRefuses } from "../../../checks/rules/public.ts";
import type { DeployerConfig } from "../deployer.ts";
import { matchesArgoGlob } from "../globs.ts";
import type { ApplyStep, StepFinding, UnitSteps } from "../unitRun.ts";
import { hasInClusterDestination } from "./cascade.ts";
import { listSources } from "./sources/source.ts";
import { hasOwner } from "./sync/pruneOptions.ts";
import { findInvalidWindow } from "./sync/syncWindows.ts";

export interface ProjectRefusal {
  /** A clause such as "AppProject team does not allow namespace shop". */
  readonly reason: string;
  /**
   * Whether the refusal certainly blocks the sync. False if only the AppProject in the repository refuses and has yet
   * to be applied, or if settings that were not read may allow the sync.
   */
  readonly blocksSync: boolean;
  readonly finding: StepFinding;
  /** Why objects may still be pruned despite the refusal. */
  readonly race?: string | undefined;
}

/** Says what a project does not allow, and names the field that would allow it. */
type ProjectCheck = (project: Value) => ({ readonly subject: string } & Omit<ProjectRule, "project">) | undefined;

export function getProjectName(application: Value | undefined): string {
  return stringAt(application, "spec", "project") || "default";
}

/**
 * Finds why the AppProject refuses the whole Application: the project is missing, or does not allow its destination or
 * repository. Argo CD then compares nothing.
 */
export function findApplicationRefusal(config: DeployerConfig, { isFromChart }: UnitSteps): ProjectRefusal | undefined {
  const { controller, commit, liveController, settings, project } = config;
  const application = controller?.value ?? null;
  // Report a missing project only if argocd-cm was found in the Application's namespace. Otherwise the projects may be
  // in another namespace.
  if (project === null && settings !== undefined && !(controller?.writtenProjects ?? commit?.projectSpec)) {
    const rule = { project: getProjectName(application) };
    const reason = `AppProject ${rule.project} does not exist`;
    const condition = isFromChart ? "unless the same chart creates it" : undefined;
    const isGenerated = hasOwner(liveController) && getProjectName(liveController) !== getProjectName(application);
    const race = isGenerated
      ? "Its ApplicationSet leaves the Application in its old project, where it goes on syncing"
      : undefined;
    return { ...createRefusal(rule, reason, "Create it, or correct spec.project", condition, !isFromChart), race };
  }
  const namespace = stringAt(application, "spec", "destination", "namespace") ?? "";
  return (
    checkProject(config, (candidate) => checkNamespace(candidate, application, namespace)) ?? findSourceRefusal(config)
  );
}

/** The refusal of one object, which fails the sync before anything is applied. */
export function findObjectRefusal(config: DeployerConfig, step: ApplyStep): ProjectRefusal | undefined {
  const { object, role, facts } = step;
  const isNamespaced = role === "removal" ? object.namespace !== undefined : facts?.isNamespaced;
  if (isNamespaced === undefined) return undefined;
  const refusal = checkProject(config, (project) => {
    const scope = isNamespaced ? "namespace" : "cluster";
    const allowed = valueAt(project, "spec", `${scope}ResourceWhitelist`);
    const denied = valueAt(project, "spec", `${scope}ResourceBlacklist`);
    const subject = formatObjectKey(object);
    if (isList(denied) && denied.some((entry) => matchesKind(entry, step, "denied")))
      return { subject, field: `${scope}ResourceBlacklist` };
    const isAllowed = isList(allowed) ? allowed.some((entry) => matchesKind(entry, step, "allowed")) : isNamespaced;
    if (!isAllowed) return { subject, field: `${scope}ResourceWhitelist` };
    return isNamespaced && object.namespace
      ? checkNamespace(project, config.controller?.value ?? null, object.namespace)
      : undefined;
  });
  return refusal && { ...refusal, finding: { ...refusal.finding, step } };
}

/**
 * Checks the Application's repositories against `sourceRepos`. A repository Secret that names the project also allows
 * its URL, and Secrets are not read. So the refusal is certain only if the live Application already reports an
 * `InvalidSpecError`.
 */
function findSourceRefusal(config: DeployerConfig): ProjectRefusal | undefined {
  const { controller, liveController } = config;
  const isRefusedNow = listAt(liveController, "status", "conditions").some(
    (entry) => stringAt(entry, "type") === "InvalidSpecError",
  );
  const reconciledAt = stringAt(liveController, "status", "reconciledAt") ?? "";
  const isAcceptedNow =
    !isRefusedNow &&
    getProjectName(liveController) === getProjectName(controller?.value) &&
    listAt(config.project, "metadata", "managedFields").every(
      (entry) => (stringAt(entry, "time") ?? "") < reconciledAt,
    );
  const listUrls = (application: Value = null): readonly string[] =>
    listSources(application).flatMap((source) => stringAt(source, "repoURL") ?? []);
  // If Argo CD accepts a URL now although the project does not list it, a repository Secret must allow that URL.
  const acceptedUrls = isAcceptedNow
    ? listUrls(liveController).filter((url) => !(config.project && allowsRepository(config.project, url)))
    : [];
  const urls = listUrls(controller?.value).filter((url) => !acceptedUrls.includes(url) && !/\{\{|\$\{/.test(url));
  return checkProject(
    config,
    // The URL is left out of the message, since it may hold a token.
    (project) =>
      urls.every((url) => allowsRepository(project, url))
        ? undefined
        : { subject: "its repoURL", field: "sourceRepos" },
    isRefusedNow ? undefined : "unless a repository Secret names the project",
  );
}

/**
 * Finds a sync window that Argo CD cannot parse, which makes it refuse every sync. `isNew` is true if the AppProject in
 * the cluster does not have an invalid window yet.
 */
export function findWindowRefusal(config: DeployerConfig): (ProjectRefusal & { readonly isNew: boolean }) | undefined {
  const [invalid, ...others] = listProjects(config).map((project) =>
    findInvalidWindow(valueAt(project, "spec"), config),
  );
  if (invalid === undefined || others.includes(undefined)) return undefined;
  const isNew = findInvalidWindow(valueAt(config.project, "spec"), config) === undefined;
  const rule = { project: getProjectName(config.controller?.value), field: "syncWindows" };
  const reason = `Argo CD cannot parse ${invalid.setting} of a sync window in AppProject ${rule.project}`;
  const blocksSync = !isNew || config.commit?.projectSpec !== undefined;
  return {
    ...createRefusal(
      rule,
      reason,
      invalid.advice,
      blocksSync ? undefined : "with the repository's AppProject",
      blocksSync,
    ),
    isNew,
  };
}

/**
 * The possible AppProjects after the commit: the planned spec if there is one, or else the repository's definitions, or
 * else the live project.
 */
export function listProjects({ controller, commit, project }: DeployerConfig): readonly (Value | undefined)[] {
  const storedSpec = commit?.projectSpec;
  return storedSpec === undefined ? (controller?.writtenProjects ?? [project]) : [new Map([["spec", storedSpec]])];
}

function checkProject(config: DeployerConfig, check: ProjectCheck, exception?: string): ProjectRefusal | undefined {
  const { controller, commit, settings, project: liveProject } = config;
  // Report nothing if global projects are configured, since they extend the lists of other AppProjects.
  if (valueAt(settings, "data", "globalProjects") !== undefined) return undefined;
  const storedSpec = commit?.projectSpec;
  const [problem, ...otherProblems] = listProjects(config).map((project) => project && check(project));
  if (!problem || otherProblems.some((other) => !other)) return undefined;
  const rule = { project: getProjectName(controller?.value), field: problem.field, namespace: problem.namespace };
  const reason = `AppProject ${rule.project} does not allow ${problem.subject}`;
  const advice = `Change ${problem.field} of the AppProject, or use another project`;
  if (storedSpec === undefined && !(liveProject && check(liveProject)))
    return createRefusal(rule, reason, advice, "with the repository's AppProject", false);
  const condition = exception ?? (settings === undefined ? "unless a global project allows it" : undefined);
  return createRefusal(rule, reason, advice, condition, true);
}

function createRefusal(
  projectRule: ProjectRule,
  reason: string,
  advice: string,
  condition: string | undefined,
  blocksSync: boolean,
): ProjectRefusal {
  const statement =
    condition === undefined
      ? ({ verdict: "fails", detail: reason } as const)
      : ({ verdict: "failsIf", detail: `${condition}: ${reason}`, severity: "warning" } as const);
  return { reason, blocksSync, finding: { rule: projectRefuses, ...statement, advice, projectRule } };
}

/**
 * Checks a namespace against the project's `destinations`, for the in-cluster destination only. Another cluster's name
 * and address are in a Secret, which is not read and may itself allow the project.
 */
function checkNamespace(project: Value, application: Value, namespace: string): ReturnType<ProjectCheck> {
  if (!hasInClusterDestination(application) || /\{\{|\$\{/.test(namespace)) return undefined;
  const refusal = {
    subject: namespace === "" ? "this destination" : `namespace ${namespace} in this cluster`,
    field: "destinations",
    namespace,
  };
  let isAllowed = false;
  for (const entry of listAt(project, "spec", "destinations")) {
    const name = stringAt(entry, "name") ?? "";
    const server = stringAt(entry, "server") ?? "";
    const pattern = stringAt(entry, "namespace") ?? "";
    const matchesServer = matchesPattern(server, "https://kubernetes.default.svc");
    // A Secret may give the local cluster another name.
    const matchesName = matchesPattern(name, "in-cluster") || (server === "" && !name.startsWith("!"));
    const matchesNamespace = matchesPattern(pattern, namespace);
    if ((matchesServer || matchesName) && matchesNamespace) isAllowed = true;
    else if (name.startsWith("!") && !matchesName) return refusal;
    else if (matchesNamespace ? server.startsWith("!") : pattern.startsWith("!") && matchesServer) return refusal;
  }
  return isAllowed ? undefined : refusal;
}

function allowsRepository(project: Value, url: string): boolean {
  const patterns = stringsAt(project, "spec", "sourceRepos");
  const matches = (pattern: string): boolean | undefined =>
    pattern === "*" || matchesArgoGlob(normalizeUrl(pattern), normalizeUrl(url), true);
  const isDenied = patterns.some((pattern) => pattern.startsWith("!") && matches(pattern.slice(1)) === true);
  return !isDenied && patterns.some((pattern) => pattern.startsWith("!") || matches(pattern) !== false);
}

function normalizeUrl(url: string): string {
  const text = url.trim().toLowerCase();
  const address = text.includes("://") || !text.includes("@") ? text.replace(/^ssh:\/\//, "") : text.replace(":", "/");
  return address.replace(/\.git$/, "");
}

/** Matches a glob, which a leading `!` negates. A glob that cannot be evaluated counts as a match. */
function matchesPattern(pattern: string, text: string): boolean {
  const matches = matchesArgoGlob(pattern.replace(/^!/, ""), text);
  return matches === undefined || matches !== pattern.startsWith("!");
}

/**
 * Matches an entry of a resource whitelist or blacklist. Only newer Argo CD versions read an entry's `name`, so assume
 * the more permissive reading: it narrows a blacklist entry, but not a whitelist entry.
 */
function matchesKind(entry: Value, { object }: ApplyStep, list: "allowed" | "denied"): boolean {
  const group = object.apiVersion.slice(0, Math.max(0, object.apiVersion.indexOf("/")));
  const matchesName = list === "allowed" || matchesPattern(stringAt(entry, "name") || "*", object.name);
  return (
    matchesName &&
    matchesPattern(stringAt(entry, "group") ?? "", group) &&
    matchesPattern(stringAt(entry, "kind") ?? "", object.kind)
  );
}

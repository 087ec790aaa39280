/**
 * Finds the workloads that the apply itself allows to create Secrets. What their programs do is not known, so they may
 * create one that is missing, as an init container does that generates a password.
 */

import { listAt, stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import { type Reference, readPodSpec } from "../../../shared/ownership/refusals/references.ts";
import { getOrCompute } from "../../../shared/util/collections.ts";
import type { LinkedReference, UnitLinks } from "../types/links.ts";
import type { LinkedObject } from "./linkedObjects.ts";

/** A service account that may create Secrets in a namespace, or in all if that is undefined. */
interface Grant {
  readonly account: { readonly name: string | undefined; readonly namespace: string | undefined };
  readonly namespace: string | undefined;
}

interface Creator {
  readonly workload: LinkedObject;
  readonly pod: Value;
  readonly grants: readonly Grant[];
}

const rbacApiVersion = "rbac.authorization.k8s.io/v1";
const builtInRolesThatCreate: readonly string[] = ["cluster-admin", "admin", "edit"];

export function withSecretCreators(links: UnitLinks, objects: readonly LinkedObject[]): UnitLinks {
  if (![...links.objects.values()].some(({ references }) => references.some(isMissingSecret))) return links;
  const creators = listCreators(objects.filter(({ planned }) => planned.removal === undefined));
  const creatorsBySecret = new Map<string, readonly Creator[]>();
  const withCreator = (reference: LinkedReference): LinkedReference => {
    if (!isMissingSecret(reference)) return reference;
    const [creator] = getOrCompute(creatorsBySecret, `${reference.namespace}/${reference.name}`, () =>
      creators.filter((candidate) => mayCreate(candidate, reference)),
    );
    return creator === undefined ? reference : { ...reference, possibleCreator: creator.workload.key };
  };
  const entries = [...links.objects].map(
    ([key, own]) => [key, { ...own, references: own.references.map(withCreator) }] as const,
  );
  return { ...links, objects: new Map(entries) };
}

function isMissingSecret({ user, kind, live }: LinkedReference): boolean {
  return user === "pod" && kind === "Secret" && live === "absent";
}

function listCreators(objects: readonly LinkedObject[]): readonly Creator[] {
  const allGrants = listGrants(objects.filter(({ key }) => key.apiVersion === rbacApiVersion));
  if (allGrants.length === 0) return [];
  return objects.flatMap((workload) => {
    const pod = readPodSpec(workload.getManifest());
    const name = stringAt(pod, "serviceAccountName") || stringAt(pod, "serviceAccount") || "default";
    const grants = allGrants.filter(
      ({ account }) => account.name === name && account.namespace === workload.key.namespace,
    );
    return pod === undefined || grants.length === 0 ? [] : { workload, pod, grants };
  });
}

function listGrants(rbacObjects: readonly LinkedObject[]): readonly Grant[] {
  const identifyRole = (kind = "", name = "", namespace = ""): string =>
    kind === "Role" ? `${namespace}/${name}` : name;
  const roles = rbacObjects.filter(({ getManifest }) => listAt(getManifest(), "rules").some(allowsCreatingSecrets));
  const roleIds = new Set([
    ...builtInRolesThatCreate,
    ...roles.map(({ key }) => identifyRole(key.kind, key.name, key.namespace)),
  ]);
  return rbacObjects.flatMap(({ key, getManifest }) => {
    const binding = getManifest();
    const namespace = key.kind === "RoleBinding" ? key.namespace : undefined;
    const roleId = identifyRole(stringAt(binding, "roleRef", "kind"), stringAt(binding, "roleRef", "name"), namespace);
    if (!roleIds.has(roleId)) return [];
    return listAt(binding, "subjects")
      .filter((subject) => stringAt(subject, "kind") === "ServiceAccount")
      .map((subject) => ({
        account: { name: stringAt(subject, "name"), namespace: stringAt(subject, "namespace") ?? namespace },
        namespace,
      }));
  });
}

/** A request to create has no name yet, so a rule with `resourceNames` allows none. */
function allowsCreatingSecrets(rule: Value): boolean {
  const includes = (list: string, item: string): boolean =>
    listAt(rule, list).some((value) => value === item || value === "*");
  return (
    includes("apiGroups", "") &&
    includes("resources", "secrets") &&
    includes("verbs", "create") &&
    listAt(rule, "resourceNames").length === 0
  );
}

function mayCreate(creator: Creator, secret: Reference): boolean {
  const isAllowed = creator.grants.some(({ namespace }) => namespace === undefined || namespace === secret.namespace);
  return isAllowed && canStartWithout(creator, secret);
}

/** A pod's volumes are mounted before its first container starts, and its init containers run one by one. */
function canStartWithout({ workload, pod }: Creator, secret: Reference): boolean {
  if (workload.key.namespace !== secret.namespace) return true;
  const uses = workload
    .getLinks(false)
    .references.filter(({ kind, name, isOptional }) => kind === "Secret" && name === secret.name && !isOptional);
  const isUsedIn = (place: string): boolean => uses.some(({ pointer }) => pointer.includes(`/${place}/`));
  if (isUsedIn("volumes")) return false;
  return listAt(pod, "initContainers").length > 0
    ? !isUsedIn("initContainers/0")
    : listAt(pod, "containers").some((_, index) => !isUsedIn(`containers/${index}`));
}

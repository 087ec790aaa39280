/**
 * Estimates what a user may list from the RBAC roles that are bound to them, by reading only: an access review would be
 * a POST.
 * The estimate chooses which requests are worth sending. It misses roles that are bound to groups, and other
 * authorizers.
 */

import { listAt, stringAt, stringsAt, type Value } from "../../../shared/fieldpath/value.ts";
import { getApiGroup } from "../../../shared/schema/kindNames.ts";
import { getOrCompute } from "../../../shared/util/collections.ts";
import { isValidPathSegment } from "./apiPaths.ts";
import type { ApiServerConnection } from "./connection.ts";
import { listObjects } from "./listObjects.ts";
import type { ListableKind } from "./schemas/discovery.ts";

/** Whether a bound role allows the list. Undefined if the bindings cannot be read. */
export type BoundRoleReader = (kind: ListableKind, namespace: string | undefined) => Promise<boolean | undefined>;

const rbacApiVersion = "rbac.authorization.k8s.io/v1";
const maxRolesPerScope = 20;

/**
 * Creates a function that checks the user's RBAC roles for permission to list a kind. The user's name is taken from
 * `refusalMessage`, which is the API server's response to a forbidden request.
 */
export function createBoundRoleReader(
  connection: Pick<ApiServerConnection, "get">,
  refusalMessage: string,
): BoundRoleReader {
  const user = /User "([^"]{1,500})" cannot /.exec(refusalMessage)?.[1];
  const rulesByNamespace = new Map<string | undefined, Promise<readonly Value[] | undefined>>();
  // Use a signal that never aborts. All searches share the cached RBAC rules, so one cancelled search must not abort
  // the requests for them. The connection's timeout still applies.
  const { signal } = new AbortController();
  let isRefused = false;

  async function readRoleRules(binding: Value, namespace: string | undefined): Promise<readonly Value[]> {
    const name = stringAt(binding, "roleRef", "name") ?? "";
    if (isRefused || !isValidPathSegment(name)) return [];
    const isClusterRole = namespace === undefined || stringAt(binding, "roleRef", "kind") === "ClusterRole";
    const collection = isClusterRole ? "clusterroles" : `namespaces/${encodeURIComponent(namespace)}/roles`;
    const response = await connection.get(`/apis/${rbacApiVersion}/${collection}/${encodeURIComponent(name)}`, signal);
    isRefused ||= response.state === "denied";
    return response.state === "ok" ? listAt(response.body, "rules") : [];
  }

  async function readRules(namespace: string | undefined): Promise<readonly Value[] | undefined> {
    if (user === undefined || isRefused) return undefined;
    const kind = namespace === undefined ? "ClusterRoleBinding" : "RoleBinding";
    const resource = {
      apiVersion: rbacApiVersion,
      kind,
      plural: `${kind.toLowerCase()}s`,
      usualNamespace: "",
      isWhole: true,
    } as const;
    const bindings = await listObjects(connection, resource, namespace, signal);
    if ("problem" in bindings) {
      isRefused ||= bindings.isDenied === true;
      return undefined;
    }
    const ownBindings = bindings.objects.filter((binding) =>
      listAt(binding, "subjects").some((subject) => namesUser(subject, user, namespace)),
    );
    let rules: readonly Value[] = [];
    for (const binding of ownBindings.slice(0, maxRolesPerScope))
      rules = rules.concat(await readRoleRules(binding, namespace));
    return rules;
  }

  function getRules(namespace: string | undefined): Promise<readonly Value[] | undefined> {
    return getOrCompute(rulesByNamespace, namespace, () => readRules(namespace));
  }

  return async (kind, namespace) => {
    const isAllowedBy = (rules: readonly Value[] | undefined): boolean =>
      rules?.some((rule) => ruleAllowsList(rule, kind)) === true;
    const clusterRules = await getRules(undefined);
    if (clusterRules === undefined) return undefined;
    return isAllowedBy(clusterRules) || (namespace !== undefined && isAllowedBy(await getRules(namespace)));
  };
}

function namesUser(subject: Value, user: string, bindingNamespace: string | undefined): boolean {
  const kind = stringAt(subject, "kind");
  const name = stringAt(subject, "name") ?? "";
  const namespace = stringAt(subject, "namespace") ?? bindingNamespace;
  if (kind === "ServiceAccount") return user === `system:serviceaccount:${namespace}:${name}`;
  if (kind === "User") return user === name;
  // The subject is a Group. The user `system:serviceaccount:NAMESPACE:NAME` belongs to the group
  // `system:serviceaccounts:NAMESPACE`.
  return user.startsWith("system:serviceaccount:") && name === `system:serviceaccounts:${user.split(":")[2]}`;
}

function ruleAllowsList(rule: Value, { apiVersion, resource }: ListableKind): boolean {
  const includes = (field: string, value: string): boolean =>
    stringsAt(rule, field).some((item) => item === "*" || item === value);
  return (
    includes("verbs", "list") &&
    includes("apiGroups", getApiGroup(apiVersion)) &&
    includes("resources", resource) &&
    listAt(rule, "resourceNames").length === 0
  );
}

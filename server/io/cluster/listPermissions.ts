/**
 * Asks the server what the user may list. One SelfSubjectRulesReview answers for all kinds of a namespace, unless an
 * authorizer cannot enumerate its rules, as a cloud provider's webhook cannot. Each other kind is then asked for alone.
 */

import { isList, listAt, stringsAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import { getApiGroup } from "../../../shared/schema/kindNames.ts";
import { getOrCompute } from "../../../shared/util/collections.ts";
import { type AccessQuestion, reviewAccess } from "./accessReview.ts";
import type { ApiServerConnection } from "./connection.ts";
import type { ServedKind } from "./ports.ts";

export type ListedKind = Pick<ServedKind, "apiVersion" | "resource" | "namespaced">;

/** Both answer for the kind in `namespace`, or else in the whole cluster. */
export interface ListPermissionReader {
  /** Undefined if it is unknown. */
  mayList(kind: ListedKind, namespace: string | undefined): Promise<boolean | undefined>;
  /** Whether one of the user's rules allows the list. That takes no request for each kind. */
  hasRule(kind: ListedKind, namespace: string | undefined): Promise<boolean>;
}

/** A review needs a namespace. None can have this name, so the answer has only the rules of the whole cluster. */
const noNamespace = "-";

export function createListPermissionReader(connection: Pick<ApiServerConnection, "send">): ListPermissionReader {
  const statusByNamespace = new Map<string, Promise<Value | undefined>>();
  // All searches share the answers, so a cancelled one must not abort the requests. The connection's timeout applies.
  const { signal } = new AbortController();
  let hasFailed = false;

  /** Returns the review's status. After one failure no other is sent, since a proxy may refuse every POST. */
  async function review(question: AccessQuestion): Promise<Value | undefined> {
    if (hasFailed) return undefined;
    const answer = await reviewAccess(connection, question, signal);
    const status = answer.state === "ok" ? valueAt(answer.body, "status") : undefined;
    hasFailed ||= status === undefined;
    return status;
  }

  function readRules(namespace = noNamespace): Promise<Value | undefined> {
    return getOrCompute(statusByNamespace, namespace, () => review({ namespace }));
  }

  const hasRule: ListPermissionReader["hasRule"] = async (kind, namespace) =>
    listAt(await readRules(namespace), "resourceRules").some((rule) => allowsList(rule, kind));

  const mayList: ListPermissionReader["mayList"] = async (kind, namespace) => {
    if (await hasRule(kind, namespace)) return true;
    const status = await readRules(namespace);
    if (valueAt(status, "incomplete") === false && isList(valueAt(status, "resourceRules"))) return false;
    // A list across namespaces only saves requests, so it is not worth one of its own.
    if (kind.namespaced && namespace === undefined) return undefined;
    const resourceAttributes = {
      verb: "list",
      group: getApiGroup(kind.apiVersion),
      resource: kind.resource,
      namespace,
    };
    const isAllowed = valueAt(await review({ resourceAttributes }), "allowed");
    return typeof isAllowed === "boolean" ? isAllowed : undefined;
  };

  return { mayList, hasRule };
}

function allowsList(rule: Value, { apiVersion, resource }: ListedKind): boolean {
  const includes = (field: string, value: string): boolean =>
    stringsAt(rule, field).some((item) => item === "*" || item === value);
  return (
    includes("verbs", "list") &&
    includes("apiGroups", getApiGroup(apiVersion)) &&
    includes("resources", resource) &&
    listAt(rule, "resourceNames").length === 0
  );
}

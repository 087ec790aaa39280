/**
 * Recognizes the fields that decide who may do or reach what: permissions, traffic rules, admission rules and
 * selectors. In these fields, two changes that are each safe can be unsafe together, and removing text can allow more.
 */

import { equalValues } from "../../fieldpath/compare.ts";
import { type FieldPath, fieldPath, isAtOrBelow } from "../../fieldpath/pathElement.ts";
import { isList, isMap, stringAt, type Value, type ValueList, type ValueMap } from "../../fieldpath/value.ts";
import { isMultiLineText, listLineChanges } from "../../hunks/lines.ts";
import { memoize } from "../../util/collections.ts";

export type AccessTopic = "permissions" | "traffic";

interface AccessKinds {
  readonly topic: AccessTopic;
  /** API groups, each with its subgroups. */
  readonly groups: readonly string[];
  /** Kinds of any group. */
  readonly kinds: RegExp;
}

/** The first match decides. A wrong match is cheap: the user is asked where a recommendation was possible. */
const accessKinds: readonly AccessKinds[] = [
  {
    topic: "traffic",
    groups: [
      ...["networking.k8s.io", "networking.x-k8s.io", "networking.istio.io", "networking.gke.io", "route.openshift.io"],
      ...["cilium.io", "projectcalico.org", "antrea.io", "k8s.ovn.org", "linkerd.io", "kuma.io", "smi-spec.io"],
      ...["traefik.io", "traefik.containo.us", "projectcontour.io", "konghq.com", "gateway.envoyproxy.io", "solo.io"],
      ...["k8s.nginx.org", "getambassador.io", "apisix.apache.org", "consul.hashicorp.com", "elbv2.k8s.aws"],
    ],
    kinds: /^(?:Endpoints|EndpointSlice)$|(?:NetworkPolicy|Ingress|Firewall|SecurityGroup)(?:Rule)?$/,
  },
  {
    topic: "permissions",
    groups: [
      ...["authorization.k8s.io", "admissionregistration.k8s.io", "security.istio.io", "capsule.clastix.io"],
      ...["authorization.openshift.io", "security.openshift.io", "user.openshift.io", "rbacmanager.reactiveops.io"],
      ...["kyverno.io", "gatekeeper.sh", "kubewarden.io", "policy.sigstore.dev", "policy.cert-manager.io"],
    ],
    kinds: /^(?:AppProject|KafkaUser)$|(?:Policy|Role|RoleBinding|Grant|Permissions?|ACL|Acl)$/,
  },
];

/** What an object's fields outside `metadata` decide. Undefined if its kind is not known to hold access rules. */
export function findAccessTopic(object: Value): AccessTopic | undefined {
  const group = `.${stringAt(object, "apiVersion")?.split("/")[0]}`;
  const kind = stringAt(object, "kind") ?? "";
  return accessKinds.find(({ groups, kinds }) => kinds.test(kind) || groups.some((name) => group.endsWith(`.${name}`)))
    ?.topic;
}

/** Whether a key holds a selector, or the requirements of one. */
export function isSelectorKey(key: string): boolean {
  return /(?:^s|S)elector(?:s|Terms)?$|^match(?:Labels|Expressions)$/.test(key);
}

const accessKeys: readonly string[] = [
  ...["securityContext", "rbac", "acl", "acls", "permissions", "privileges", "grants", "roles", "subjects"],
  ...["authorization", "networkPolicy", "networkPolicyPeers", "pg_hba", "resourceNames", "verbs"],
];

/** What a pod may do, besides its `securityContext`, and the cloud identities of a service account. */
const privilegeKeys: readonly string[] = [
  ...["hostNetwork", "hostPID", "hostIPC", "hostPath", "serviceAccountName", "automountServiceAccountToken"],
  ...["eks.amazonaws.com/role-arn", "iam.gke.io/gcp-service-account", "azure.workload.identity/client-id"],
];

/**
 * Whether an object's fields outside `metadata` grant access, as a role's or a network policy's do. A route or a
 * webhook only directs requests.
 */
export function holdsGrants(object: Value): boolean {
  const kind = stringAt(object, "kind") ?? "";
  return findAccessTopic(object) === "permissions"
    ? !kind.endsWith("WebhookConfiguration")
    : /(?:Network|Authorization|Security)(?:Policy|Set)$|Firewall|SecurityGroup|Authorization$|Permission$|Grant$/.test(
        kind,
      );
}

/** Whether a field, a label or an annotation of this name grants access in an object of any kind. */
export function isGrantKey(key: string): boolean {
  return (
    privilegeKeys.includes(key) ||
    /^(?:pod-security\.kubernetes\.io\/enforce|rbac\.authorization\.k8s\.io\/aggregate-to-)/.test(key) ||
    isRuleKey(key)
  );
}

/** Whether a key holds access rules in an object of any kind. */
function isAccessKey(key: string): boolean {
  return isSelectorKey(key) || isRuleKey(key);
}

function isRuleKey(key: string): boolean {
  return (
    accessKeys.includes(key) ||
    /^(?:allow|allowed|deny|denied)(?:$|[A-Z])/.test(key) ||
    /(?:source-?ranges?|cidrs|cidrBlocks|(?:white|black|allow|deny)list)$/i.test(key)
  );
}

/** Whether the field is an access rule or a part of one, or its two values differ in an access rule inside them. */
export function differsInAccessRules(
  object: Value,
  path: FieldPath,
  value: Value | undefined,
  otherValue: Value | undefined,
): boolean {
  if (isAtOrBelow(path, fieldPath("metadata")) || isAtOrBelow(path, fieldPath("status"))) return false;
  if (findAccessTopic(object) !== undefined) return true;
  if (path.some((step) => step.kind === "field" && isAccessKey(step.name))) return true;
  return (
    differsInRuleText(object, path, value, otherValue) ||
    !equalValues(getNestedRules(value), getNestedRules(otherValue))
  );
}

/** The words that mark a configuration file, or a line of one, as being about access. */
const accessWords =
  /rbac|polic|acl(?![a-z])|auth|hba|role|users|sudoers|allow|deny|grant|permi|whitelist|firewall|verbs/i;

/** Whether a text holds access rules by its name, as `aws-auth` and `policy.csv` do, or differs in one by its words. */
export function differsInRuleText(
  object: Value,
  path: FieldPath,
  text: Value | undefined,
  otherText: Value | undefined,
): boolean {
  if (typeof text !== "string" || typeof otherText !== "string" || ![text, otherText].some(isMultiLineText))
    return false;
  const key = path.at(-1);
  const names = [stringAt(object, "metadata", "name") ?? "", key?.kind === "field" ? key.name : ""];
  const lines = listLineChanges(text, otherText).flatMap(({ before, after }) => [...before.lines, ...after.lines]);
  return [...names, ...lines].some((words) => accessWords.test(words));
}

function getNestedRules(value: Value | undefined): readonly Value[] {
  return isList(value) || isMap(value) ? getRulesOfCollection(value) : [];
}

/** Memoized, since each choice for a field asks again, and the live value outlasts a keystroke. */
const getRulesOfCollection = memoize<ValueList | ValueMap, readonly Value[]>(listNestedRules);

function listNestedRules(value: Value | undefined): readonly Value[] {
  if (isList(value)) return value.flatMap(listNestedRules);
  if (!isMap(value)) return [];
  return [...value.keys()]
    .sort()
    .flatMap((key) => (isAccessKey(key) ? [value.get(key) ?? null] : listNestedRules(value.get(key))));
}

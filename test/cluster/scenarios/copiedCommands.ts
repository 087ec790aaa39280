import { widget, widgets } from "./customResources.ts";
import { deployment } from "./deployments.ts";
import { configMap } from "./effects.ts";
import { container, type FixScenario, replicas } from "./fixScenario.ts";

/** Fixes that copy a command to run in a terminal. */
export const copiedCommands: readonly FixScenario[] = [
  {
    title: "a manual edit is removed from the live object",
    history: [
      { by: "ci", apply: deployment("fi-let-go", { container: "env: [{name: A, value: a}]" }) },
      {
        by: "kubectl-edit",
        strategic:
          "spec: {template: {spec: {containers: [{name: app, env: [{name: B, value: it's}, {name: C, valueFrom: {fieldRef: {fieldPath: metadata.name}}}]}]}}}",
      },
    ],
    manifest: deployment("fi-let-go", { container: "env: [{name: A, value: a}]" }),
    manager: "ci",
    code: "edited-by-hand",
    fix: "keep-mine",
    changes: [
      [[...container, "env", "name=B"], undefined],
      [[...container, "env", "name=C"], undefined],
    ],
    holds: [[[...container, "env"], [{ name: "A", value: "a" }]]],
    records: ["ci"],
  },
  {
    title: "a field left by the applier's Update entry is removed",
    history: [
      { by: "helm", create: configMap("fi-left", "{a: x1, legacy: x1}") },
      { by: "helm", apply: configMap("fi-left", "{a: x1}") },
    ],
    manifest: configMap("fi-left", "{a: x1}"),
    manager: "helm",
    code: "left-behind",
    fix: "keep-mine",
    changes: [[["data", "legacy"], undefined]],
    holds: [[["data"], { a: "x1" }]],
  },
  {
    title: "after a manager rename, the old name's fields are handed over, and those not in the file are deleted",
    history: [
      { by: "old-ci", apply: configMap("fi-renamed", "{a: x1, legacy: x1}") },
      { by: "ci", apply: configMap("fi-renamed", "{a: x1}") },
      { by: "ops", apply: configMap("fi-renamed", "{theirs: x1}") },
    ],
    manifest: configMap("fi-renamed", "{a: x1}"),
    manager: "ci",
    us: ["old-ci"],
    code: "left-behind",
    fix: "take-over",
    changes: [],
    holds: [[["data"], { a: "x1", theirs: "x1" }]],
    records: ["ci", "ops"],
  },
  {
    title: "a hand-over before the first apply under the new name",
    history: [{ by: "old-ci", apply: deployment("fi-handed", { spec: "replicas: 2" }) }],
    manifest: deployment("fi-handed", { spec: "replicas: 3" }),
    manager: "ci",
    us: ["old-ci"],
    code: "self-conflict",
    fix: "take-over",
    changes: [],
    holds: [[replicas, 3]],
    records: ["ci"],
  },
  {
    title: "an Update entry of the same name is handed over",
    history: [{ by: "helm", create: configMap("fi-update", "{a: x1, b: x1}") }],
    manifest: `# apply-with: server-side\n${configMap("fi-update", "{a: x2, b: x1}")}`,
    manager: "helm",
    code: "self-conflict",
    fix: "take-over",
    changes: [],
    holds: [[["data"], { a: "x2", b: "x1" }]],
    records: ["helm"],
  },
  {
    title: "a restore tool's entry is merged into the applier's, and no field is lost",
    history: [
      { by: "gkebackup", create: configMap("fi-restored", "{a: x1, b: x1}") },
      { by: "ci", apply: configMap("fi-restored", "{a: x1}") },
    ],
    manifest: configMap("fi-restored", "{a: x2}"),
    manager: "ci",
    code: "apply-conflict",
    fix: "take-over",
    changes: [],
    holds: [[["data"], { a: "x2", b: "x1" }]],
    records: ["ci"],
  },
  {
    title: "a restore tool's entry that keeps a removed field is merged, and the next apply deletes the field",
    history: [
      { by: "gkebackup", create: configMap("fi-kept", "{a: x1, b: x1}") },
      { by: "ci", apply: configMap("fi-kept", "{a: x1, b: x1}") },
    ],
    manifest: configMap("fi-kept", "{a: x1}"),
    manager: "ci",
    code: "keeps-field",
    fix: "take-over",
    changes: [],
    holds: [[["data"], { a: "x1" }]],
    records: ["ci"],
  },
  {
    title: "the first apply of an object without managedFields is forced",
    history: [
      { by: "ci", create: configMap("fi-first", "{a: x1}") },
      { by: "ops", merge: "metadata: {managedFields: [{}]}" },
    ],
    manifest: configMap("fi-first", "{a: x2}"),
    manager: "ci",
    code: "apply-conflict",
    fix: "keep-mine",
    changes: [[["data", "a"], "x2"]],
    holds: [[["data", "a"], "x2"]],
  },
  {
    title: "a hand-over from client-side apply, while other managers own fields too",
    history: [
      {
        by: "kubectl-client-side-apply",
        applyClientSide: deployment("fi-migrated", { spec: "replicas: 2\nminReadySeconds: 1" }),
      },
      { by: "kube-controller-manager", subresource: "scale", merge: "spec: {replicas: 5}" },
      {
        by: "kubectl-set",
        strategic: "spec: {template: {spec: {containers: [{name: app, image: 'example.org/app:hotfix'}]}}}",
      },
    ],
    manifest: deployment("fi-migrated", { spec: "minReadySeconds: 7", image: "example.org/app:hotfix" }),
    manager: "argocd-controller",
    code: "apply-conflict",
    fix: "take-over",
    changes: [],
    holds: [
      [replicas, 5],
      [["spec", "minReadySeconds"], 7],
      [["spec", "strategy", "type"], "RollingUpdate"],
      [["metadata", "annotations", "kubectl.kubernetes.io/last-applied-configuration"], undefined],
    ],
    records: ["argocd-controller", "kubectl-set"],
  },
  {
    title: "a Secret's entry is handed over without its values",
    history: [
      { by: "kubectl-client-side-apply", applyClientSide: secret("fi-hidden, labels: {tier: old}", "{a: eDE=}") },
    ],
    manifest: secret("fi-hidden, labels: {tier: new}", "{a: eDE=}"),
    manager: "ci",
    code: "apply-conflict",
    fix: "take-over",
    changes: [],
    holds: [
      [["data"], { a: "eDE=" }],
      [["metadata", "labels"], { tier: "new" }],
    ],
    records: ["ci"],
  },
  {
    title: "the deployer's own apply is forced, and fields not in the file are unchanged",
    history: [
      { by: "ci", apply: deployment("fi-force", { spec: "replicas: 2\nminReadySeconds: 3" }) },
      { by: "kubectl", subresource: "scale", merge: "spec: {replicas: 5}" },
      { by: "kubectl-edit", merge: "spec: {progressDeadlineSeconds: 60}" },
    ],
    manifest: deployment("fi-force", { spec: "replicas: 3\nminReadySeconds: 3" }),
    manager: "ci",
    code: "apply-conflict",
    fix: "keep-mine",
    changes: [[replicas, 3]],
    holds: [
      [replicas, 3],
      [["spec", "minReadySeconds"], 3],
      [["spec", "progressDeadlineSeconds"], 60],
    ],
    records: ["ci", "kubectl-edit"],
  },
  {
    title: "a list item's field is forced, with shell metacharacters in its value",
    history: [
      { by: "ci", apply: deployment("fi-quote", { container: "env: [{name: A, value: a}, {name: B, value: b}]" }) },
      { by: "ops", apply: deployment("fi-quote", { container: "env: [{name: A, value: ops}]" }), force: true },
    ],
    manifest: deployment("fi-quote", {
      container: `env: [{name: A, value: "'; touch no\\nEOF\\n\`x\` $HOME"}, {name: B, value: b}]`,
    }),
    manager: "ci",
    code: "apply-conflict",
    fix: "keep-mine",
    changes: [[[...container, "env", "name=A", "value"], "'; touch no\nEOF\n`x` $HOME"]],
    holds: [[[...container, "env", "name=B", "value"], "b"]],
  },
  {
    title: "an item of a list with two keys, on a service",
    history: [
      {
        by: "ci",
        apply: service(
          "fi-port",
          "{name: http, port: 80, targetPort: 80}, {name: dns, port: 53, protocol: UDP, targetPort: 53}",
        ),
      },
      { by: "ops", apply: service("fi-port", "{name: dns, port: 53, protocol: UDP, targetPort: 5353}"), force: true },
    ],
    manifest: service(
      "fi-port",
      "{name: http, port: 80, targetPort: 80}, {name: dns, port: 53, protocol: UDP, targetPort: 54}",
    ),
    manager: "ci",
    code: "apply-conflict",
    fix: "keep-mine",
    changes: [[["spec", "ports", "port=53", "targetPort"], 54]],
    holds: [[["spec", "ports", "port=80", "targetPort"], 80]],
  },
  {
    title: "a label of a cluster-scoped object whose name needs shell quoting",
    history: [{ by: "ops", apply: clusterRole("ops", "[get]") }],
    manifest: clusterRole("ci", "[get]"),
    manager: "ci",
    code: "apply-conflict",
    fix: "keep-mine",
    changes: [[["metadata", "labels", "team"], "ci"]],
    holds: [[["rules"], [{ apiGroups: [""], resources: ["pods"], verbs: ["get"] }]]],
  },
  {
    title: "a custom resource's entry is handed over",
    definitions: [widgets],
    history: [{ by: "ci", create: widget("fi-widget", "size: 1\n  color: blue") }],
    manifest: widget("fi-widget", "size: 2\n  color: blue"),
    manager: "ci",
    code: "self-conflict",
    fix: "take-over",
    changes: [],
    holds: [[["spec"], { size: 2, color: "blue" }]],
    records: ["ci"],
  },
];

function secret(name: string, data: string): string {
  return `apiVersion: v1\nkind: Secret\nmetadata: {name: ${name}}\ndata: ${data}`;
}

function service(name: string, ports: string): string {
  return `apiVersion: v1\nkind: Service\nmetadata: {name: ${name}}\nspec: {ports: [${ports}]}\n`;
}

function clusterRole(team: string, verbs: string): string {
  return `apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: "fi:it's one"
  labels: {team: ${team}}
rules: [{apiGroups: [""], resources: [pods], verbs: ${verbs}}]
`;
}

import { deployment } from "./deployments.ts";
import { configMap } from "./effects.ts";
import { container, type FixScenario, replicas, scaled } from "./fixScenario.ts";

const service = (name: string, ports: string): string =>
  `apiVersion: v1\nkind: Service\nmetadata: {name: ${name}}\nspec:\n  ports:\n${ports}`;

const selecting = (name: string): string =>
  `apiVersion: v1\nkind: Service\nmetadata:\n  name: ${name}\n  annotations:\n    kustomize.toolkit.fluxcd.io/ssa: Merge\nspec:\n  selector: {app: x1}\n  ports: [{port: 80}]\n`;

const one = "{name: A, value: one}";
const last = "{name: A, value: last}";

/** Fixes that remove something from a manifest or write it differently. */
export const textFixes: readonly FixScenario[] = [
  {
    title: "a dropped field keeps its owner's value",
    history: scaled("fi-drop"),
    manifest: deployment("fi-drop", { spec: "replicas: 3" }),
    manager: "ci",
    code: "apply-conflict",
    fix: "leave",
    holds: [[replicas, 5]],
  },
  {
    title: "dropping a map's last field drops the map, which other managers keep",
    history: [
      { by: "ops", apply: configMap("fi-drop-map", "{a: ops, b: ops}") },
      { by: "ci", apply: configMap("fi-drop-map", "{}", "labels: {l: x}") },
    ],
    manifest: configMap("fi-drop-map", "{a: ci}", "labels: {l: x}"),
    manager: "ci",
    code: "apply-conflict",
    fix: "leave",
    holds: [
      [["data", "a"], "ops"],
      [["metadata", "labels", "l"], "x"],
    ],
    records: ["ci", "ops"],
  },
  {
    title: "a dropped co-owned field stays with the other manager",
    history: [
      { by: "ops", apply: configMap("fi-together", "{a: x1, b: x1}") },
      { by: "ci", apply: configMap("fi-together", "{a: x1}", "labels: {l: x1}") },
    ],
    manifest: configMap("fi-together", "{a: x2}", "labels: {l: x1}"),
    manager: "ci",
    code: "apply-conflict",
    fix: "leave",
    holds: [[["data"], { a: "x1", b: "x1" }]],
  },
  {
    title: "a field that force would take over is dropped",
    history: scaled("fi-forced"),
    manifest: deployment("fi-forced", { spec: "replicas: 3" }),
    manager: "kustomize-controller",
    force: true,
    code: "takes-over",
    fix: "leave",
    holds: [[replicas, 5]],
  },
  {
    title: "fix all: an autoscaler's replicas, export leftovers and status",
    history: scaled("fi-all"),
    manifest: `${deployment("fi-all", {
      metadata: "creationTimestamp: null\ngeneration: 4",
      spec: "replicas: 3\nminReadySeconds: 1",
      image: "example.org/app:2",
    })}status: {replicas: 3}\n`,
    manager: "ci",
    code: "apply-conflict",
    fix: "fix-all",
    holds: [
      [replicas, 5],
      [["spec", "minReadySeconds"], 1],
      [[...container, "image"], "example.org/app:2"],
    ],
    records: ["ci"],
  },
  {
    title: "Flux is set to create-only where merging does not help",
    history: [
      { by: "kustomize-controller", apply: selecting("fi-create") },
      { by: "rollouts-controller", merge: "spec: {selector: {hash: x1}}" },
    ],
    manifest: selecting("fi-create"),
    manager: "kustomize-controller",
    force: true,
    code: "replaces-list",
    fix: "create-only",
    holds: [[["metadata", "annotations", "kustomize.toolkit.fluxcd.io/ssa"], "IfNotPresent"]],
  },
  {
    title: "a misspelt field is renamed",
    history: [{ by: "ci", apply: deployment("fi-rename", {}) }],
    manifest: deployment("fi-rename", { spec: "replica: 2" }),
    manager: "ci",
    code: "unknown-field",
    fix: "rename-field",
    holds: [[replicas, 2]],
  },
  {
    title: "a word that YAML takes for a boolean is quoted",
    history: [{ by: "ci", apply: configMap("fi-retype", "{a: x1}") }],
    manifest: configMap("fi-retype", "{a: yes}"),
    manager: "ci",
    code: "wrong-type",
    fix: "retype-value",
    holds: [[["data", "a"], "yes"]],
  },
  {
    title: "one of two equal items",
    history: [{ by: "ci", apply: service("fi-double", "    - {port: 80}") }],
    manifest: service("fi-double", "    - {port: 80}\n    - {port: 80}"),
    manager: "ci",
    code: "duplicate-item",
    fix: "remove-duplicate",
    holds: [[["spec", "ports"], [{ port: 80, targetPort: 80, protocol: "TCP" }]]],
  },
  {
    title: "the last of duplicate env variables is kept",
    history: [{ by: "helm", create: deployment("fi-variable", { container: `env: [${one}, ${last}]` }) }],
    manifest: deployment("fi-variable", { container: `env:\n  - ${one}\n  - ${last}` }),
    manager: "ci",
    force: true,
    code: "duplicate-item",
    fix: "remove-duplicate",
    holds: [[[...container, "env"], [{ name: "A", value: "last" }]]],
  },
  {
    title: "an unknown field",
    history: [{ by: "ci", apply: configMap("fi-unknown", "{a: x1}") }],
    manifest: `${configMap("fi-unknown", "{a: x2}")}\nnonsense: 1\n`,
    manager: "ci",
    code: "unknown-field",
    fix: "remove-field",
    holds: [[["data", "a"], "x2"]],
  },
  {
    title: "export leftovers",
    history: [{ by: "ci", apply: configMap("fi-export", "{a: x1}") }],
    manifest: configMap(
      "fi-export",
      "{a: x2}",
      "uid: 00000000-0000-0000-0000-000000000000\n  resourceVersion: '1'\n  generation: 3",
    ),
    manager: "ci",
    code: "server-set-field",
    fix: "clean-export",
    holds: [[["data", "a"], "x2"]],
  },
  {
    title: "the field manager is written into the file",
    history: [
      { by: "operator", create: configMap("fi-who", "{a: x1, b: x1, c: x1}") },
      { by: "kubectl-edit", merge: "data: {b: hand}" },
    ],
    manifest: configMap("fi-who", "{a: x1, b: hand, c: x1}"),
    manager: undefined,
    code: "who-applies",
    fix: "apply-as",
    holds: [[["data"], { a: "x1", b: "hand", c: "x1" }]],
  },
];

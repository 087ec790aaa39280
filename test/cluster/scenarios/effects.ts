import { widget, widgets } from "./customResources.ts";
import { deployment } from "./deployments.ts";
import type { Scenario } from "./scenario.ts";

/**
 * What an apply does besides setting fields: the finding that predicts it, and the live value at `path` after the
 * apply. `undefined`: the field is gone. A step of a path is a key, or `key=value` for an item of a list.
 */
export interface EffectScenario extends Pick<Scenario, "title" | "definitions" | "history" | "manifest" | "manager"> {
  readonly force?: true;
  /** The real kubectl applies, so that it reads the text itself and sends each document. */
  readonly through?: "kubectl";
  /** The codes of the findings, in text order. Undefined: there must be none. */
  readonly code: string | readonly string[] | undefined;
  /** What the message of the first finding must contain. */
  readonly words?: string;
  readonly path: readonly string[];
  readonly becomes: unknown;
  /** A fix of the finding. Its text is applied first: it has no finding, and the path has this value afterwards. */
  readonly fix?: { readonly id: string; readonly leaves: unknown };
  /** The server refuses with this message. */
  readonly refused?: string;
}

const container = ["spec", "template", "spec", "containers", "name=app"];

/** Everything that we predict of this kind: removed, reset, kept and taken-over fields. */
export const effects: readonly EffectScenario[] = [
  {
    title: "a solely owned key is deleted",
    history: [{ by: "ci", apply: configMap("fx-deleted", "{a: x, b: x}") }],
    manifest: configMap("fx-deleted", "{a: x}"),
    manager: "ci",
    code: "removes-field",
    words: 'Apply will delete data.b (live "x")',
    path: ["data", "b"],
    becomes: undefined,
  },
  {
    title: "replicas are reset to their default",
    history: [{ by: "ci", apply: deployment("fx-reset", { spec: "replicas: 5\nminReadySeconds: 3" }) }],
    manifest: deployment("fx-reset", { spec: "minReadySeconds: 3" }),
    manager: "ci",
    code: "removes-field",
    words: "Apply will cut replicas from 5 to 1, the default",
    path: ["spec", "replicas"],
    becomes: 1,
  },
  {
    title: "a field at its default value gives no finding",
    history: [{ by: "ci", apply: deployment("fx-default", { spec: "revisionHistoryLimit: 10" }) }],
    manifest: deployment("fx-default", {}),
    manager: "ci",
    code: undefined,
    path: ["spec", "revisionHistoryLimit"],
    becomes: 10,
  },
  {
    title: "a struct with defaults inside is reset",
    history: [{ by: "ci", apply: deployment("fx-strategy", { spec: "strategy: {type: Recreate}" }) }],
    manifest: deployment("fx-strategy", {}),
    manager: "ci",
    code: "removes-field",
    words: "Apply will reset strategy from {type",
    path: ["spec", "strategy", "type"],
    becomes: "RollingUpdate",
  },
  {
    title: "imagePullPolicy is reset to the default for the image's tag",
    history: [{ by: "ci", apply: deployment("fx-pull", { container: "imagePullPolicy: Always" }) }],
    manifest: deployment("fx-pull", {}),
    manager: "ci",
    code: "removes-field",
    words: 'Apply will reset containers[app].imagePullPolicy from "Always" to "IfNotPresent", the default',
    path: [...container, "imagePullPolicy"],
    becomes: "IfNotPresent",
  },
  {
    title: "a list item is deleted",
    history: [
      { by: "ci", apply: deployment("fx-item", { container: "env: [{name: A, value: a}, {name: B, value: b}]" }) },
    ],
    manifest: deployment("fx-item", { container: "env: [{name: A, value: a}]" }),
    manager: "ci",
    code: "removes-field",
    words: "Apply will delete env[B]",
    path: [...container, "env", "name=B"],
    becomes: undefined,
  },
  {
    title: "an item is deleted with other managers' fields in it",
    history: [
      { by: "ci", apply: twoContainers("fx-along", "") },
      {
        by: "sizer",
        strategic: "spec: {template: {spec: {containers: [{name: side, resources: {limits: {cpu: '1'}}}]}}}",
      },
    ],
    manifest: deployment("fx-along", {}),
    manager: "ci",
    code: "removes-field",
    words: 'Apply will delete containers[side], including fields owned by "sizer"',
    path: ["spec", "template", "spec", "containers", "name=side"],
    becomes: undefined,
  },
  {
    title: "an item that another deployer applied too stays",
    history: [
      { by: "ci", apply: deployment("fx-kept-item", { container: "env: [{name: A, value: a}, {name: B, value: b}]" }) },
      { by: "ops", apply: deployment("fx-kept-item", { container: "env: [{name: B, value: b}]" }) },
    ],
    manifest: deployment("fx-kept-item", { container: "env: [{name: A, value: a}]" }),
    manager: "ci",
    code: "left-behind",
    words: "Apply won't delete env[B]",
    path: [...container, "env", "name=B", "value"],
    becomes: "b",
  },
  {
    title: "a co-owned key stays",
    history: [
      { by: "ci", apply: configMap("fx-kept", "{a: x, b: x}") },
      { by: "ops", apply: configMap("fx-kept", "{b: x}") },
    ],
    manifest: configMap("fx-kept", "{a: x}"),
    manager: "ci",
    code: "keeps-field",
    words: 'data.b (live "x"): "ops" sets it too',
    path: ["data", "b"],
    becomes: "x",
  },
  {
    title: "serviceAccountName is restored from serviceAccount until default is written",
    history: [{ by: "ci", apply: deployment("fx-account", { pod: "serviceAccountName: builder" }) }],
    manifest: deployment("fx-account", {}),
    manager: "ci",
    code: "keeps-field",
    words: `Apply won't delete serviceAccountName (live "builder")`,
    path: ["spec", "template", "spec", "serviceAccountName"],
    // The fix is applied first, and the value that it wrote stays as well.
    becomes: "default",
    fix: { id: "keep-field", leaves: "default" },
  },
  {
    title: "a whole map is deleted",
    history: [
      { by: "ci", apply: deployment("fx-map", { container: "resources: {limits: {cpu: '1'}, requests: {cpu: '1'}}" }) },
    ],
    manifest: deployment("fx-map", { container: "resources: {requests: {cpu: '1'}}" }),
    manager: "ci",
    code: "removes-field",
    words: "resources.limits",
    path: [...container, "resources", "limits"],
    becomes: undefined,
  },
  {
    title: "a finalizer is deleted",
    history: [{ by: "ci", apply: configMap("fx-finalizer", "{a: x}", "finalizers: [example.org/guard]") }],
    manifest: configMap("fx-finalizer", "{a: x}"),
    manager: "ci",
    code: "removes-field",
    words: "Apply will delete finalizers",
    path: ["metadata", "finalizers"],
    becomes: undefined,
  },
  {
    title: "a custom resource's default comes back",
    definitions: [widgets],
    history: [{ by: "ci", apply: widget("fx-color", "color: blue\n  size: 1") }],
    manifest: widget("fx-color", "size: 1"),
    manager: "ci",
    code: "removes-field",
    words: 'Apply will reset color from "blue" to "red", the default',
    path: ["spec", "color"],
    becomes: "red",
  },
  {
    title: "force takes a value over",
    history: [
      { by: "ci", apply: deployment("fx-taken", { spec: "replicas: 2" }) },
      { by: "kube-controller-manager", subresource: "scale", merge: "spec: {replicas: 5}" },
    ],
    manifest: deployment("fx-taken", { spec: "replicas: 3" }),
    manager: "ci",
    force: true,
    code: "takes-over",
    words: "Each apply will cut replicas from 5 to 3 until the HPA raises it again",
    path: ["spec", "replicas"],
    becomes: 3,
    fix: { id: "leave", leaves: 5 },
  },
  {
    title: "force replaces an atomic list, and others' items disappear",
    history: [
      {
        by: "platform",
        apply: deployment("fx-list", {
          pod: "tolerations: [{key: gpu, operator: Exists}, {key: spot, operator: Exists}]",
        }),
      },
    ],
    manifest: deployment("fx-list", { pod: "tolerations: [{key: spot, operator: Exists}]" }),
    manager: "ci",
    force: true,
    code: "replaces-list",
    words: 'Apply will overwrite what "platform" set: tolerations loses gpu',
    path: ["spec", "template", "spec", "tolerations"],
    becomes: [{ key: "spot", operator: "Exists" }],
  },
  {
    title: "a manually added field stays",
    history: [
      { by: "ci", apply: configMap("fx-hand", "{a: x}") },
      { by: "kubectl-edit", merge: "data: {hotfix: 'on'}" },
    ],
    manifest: configMap("fx-hand", "{a: x}"),
    manager: "ci",
    code: "edited-by-hand",
    words: `Apply won't delete data.hotfix (live "on"), added in the cluster with kubectl edit`,
    path: ["data", "hotfix"],
    becomes: "on",
    fix: { id: "take-theirs", leaves: "on" },
  },
  {
    title: "a solely owned port is replaced",
    history: [{ by: "ci", apply: service("fx-port", 80) }],
    manifest: service("fx-port", 81),
    manager: "ci",
    code: "moved-item",
    words: "Apply will delete ports[80/TCP] and add ports[81/TCP]",
    path: ["spec", "ports", "port=80"],
    becomes: undefined,
  },
  {
    title: "a co-owned port stays, and the server rejects the duplicate name",
    history: [
      { by: "ci", apply: service("fx-ports", 80) },
      { by: "ops", apply: service("fx-ports", 80) },
    ],
    manifest: service("fx-ports", 81),
    manager: "ci",
    code: "moved-item",
    words: "ports[80/TCP] stays beside your new one",
    path: ["spec", "ports", "port=80", "port"],
    becomes: 80,
    refused: "Duplicate value",
  },
  {
    title: "items change their order with each applier",
    history: [
      { by: "ci", apply: deployment("fx-order", { container: "env: [{name: A, value: a}, {name: B, value: b}]" }) },
      { by: "ops", apply: deployment("fx-order", { container: "env: [{name: A, value: a}, {name: B, value: b}]" }) },
    ],
    manifest: deployment("fx-order", { container: "env: [{name: B, value: b}, {name: A, value: a}]" }),
    manager: "ci",
    code: "reorders-list",
    words:
      'Apply will reorder containers[app].env, and "ops" will put the old order back, each time with a restart of the pods',
    path: [...container, "env"],
    becomes: [
      { name: "B", value: "b" },
      { name: "A", value: "a" },
    ],
  },
  {
    title: "a field left by an earlier Update entry stays",
    history: [
      { by: "ci", create: configMap("fx-left", "{a: x, b: x}") },
      { by: "ci", apply: configMap("fx-left", "{a: x}") },
    ],
    manifest: configMap("fx-left", "{a: x}"),
    manager: "ci",
    code: "left-behind",
    words: "Apply won't delete",
    path: ["data", "b"],
    becomes: "x",
  },
];

export function configMap(name: string, data: string, metadata = ""): string {
  return `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: ${name}\n${metadata === "" ? "" : `  ${metadata}\n`}data: ${data}\n`;
}

function service(name: string, port: number): string {
  return `apiVersion: v1\nkind: Service\nmetadata:\n  name: ${name}\nspec:\n  selector: {app: ${name}}\n  ports:\n    - name: http\n      port: ${port}\n      targetPort: 8080\n`;
}

function twoContainers(name: string, container: string): string {
  return `${deployment(name, { container })}        - name: side\n          image: example.org/side:1\n`;
}

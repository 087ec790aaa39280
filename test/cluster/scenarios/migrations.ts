/** Objects that were applied client-side, and the file of their first server-side apply. */
import { widgets } from "./customResources.ts";
import { deployment } from "./deployments.ts";
import type { Write } from "./scenario.ts";

export interface MigrationScenario {
  readonly title: string;
  readonly definitions?: readonly string[];
  readonly history: readonly Write[];
  readonly manifest: string;
  /** Defaults to kubectl's own field manager. */
  readonly manager?: string;
  /** The conflicts that fail the apply, which is then forced. */
  readonly conflicts?: readonly string[];
  /** The fields that are removed or reset. */
  readonly removed: readonly string[];
  /** The removal cuts replicas or loses data, so `migrate` prints no command. */
  readonly isHarmful?: true;
}

/** `kubectl apply`, under its default field manager. */
const applied = (text: string): Write => ({ by: "kubectl-client-side-apply", applyClientSide: text });
const hpa: Write = { by: "kube-controller-manager", subresource: "scale", merge: "spec: {replicas: 5}" };
const configMap = (name: string, data: string): string =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: ${name}}\ndata: ${data}\n`;
const secret = (name: string, content: string): string =>
  `apiVersion: v1\nkind: Secret\nmetadata: {name: ${name}}\n${content}\n`;
const widget = (name: string, spec: string): string =>
  `apiVersion: shop.example.org/v1\nkind: Widget\nmetadata: {name: ${name}}\nspec: ${spec}\n`;
const service = (name: string, ports: string): string =>
  `apiVersion: v1\nkind: Service\nmetadata: {name: ${name}}\nspec:\n  selector: {app: a}\n  ports: ${ports}\n`;

export const migrations: readonly MigrationScenario[] = [
  {
    title: "an untouched file: all defaults come back",
    history: [applied(deployment("mv-same", { spec: "replicas: 2", container: "ports: [{containerPort: 80}]" }))],
    manifest: deployment("mv-same", { spec: "replicas: 2", container: "ports: [{containerPort: 80}]" }),
    removed: [],
  },
  {
    title: "fields that the file no longer has, and one that is reset",
    history: [
      applied(
        deployment("mv-gone", {
          metadata: "labels: {tier: front}",
          spec: "replicas: 3\nminReadySeconds: 4",
          pod: "tolerations: [{key: a, operator: Exists}]",
          container: "env: [{name: A, value: a}, {name: B, value: b}]",
        }),
      ),
    ],
    manifest: deployment("mv-gone", { container: "env: [{name: B, value: b}]" }),
    removed: [
      ".metadata.labels",
      ".spec.minReadySeconds",
      ".spec.replicas",
      '.spec.template.spec.containers[name="app"].env[name="A"]',
      ".spec.template.spec.tolerations",
    ],
    isHarmful: true,
  },
  {
    title: "the autoscaler's value stays",
    history: [applied(deployment("mv-scaled", { spec: "replicas: 2" })), hpa],
    manifest: deployment("mv-scaled", {}),
    removed: [],
  },
  {
    title: "the autoscaler's value against the file's",
    history: [applied(deployment("mv-contested", { spec: "replicas: 2" })), hpa],
    manifest: deployment("mv-contested", { spec: "replicas: 3" }),
    conflicts: [".spec.replicas"],
    removed: [],
  },
  {
    title: "a new image: kubectl may change what its annotation covers",
    history: [applied(deployment("mv-image", {}))],
    manifest: deployment("mv-image", { image: "example.org/app:2" }),
    removed: [],
  },
  {
    title: "a new image under another manager name conflicts with the old entry",
    history: [applied(deployment("mv-named", { spec: "minReadySeconds: 4" }))],
    manifest: deployment("mv-named", { image: "example.org/app:2" }),
    manager: "team-cd",
    conflicts: ['.spec.template.spec.containers[name="app"].image'],
    removed: [".spec.minReadySeconds"],
  },
  {
    title: "fields added by kubectl edit stay, and those it changed conflict",
    history: [
      applied(configMap("mv-edited", '{a: "1", gone: x}')),
      { by: "kubectl-edit", merge: 'data: {a: "2", more: y}' },
    ],
    manifest: configMap("mv-edited", '{a: "1"}'),
    conflicts: [".data.a"],
    removed: [".data.gone"],
  },
  {
    title: "applied client-side under a custom field manager",
    history: [{ by: "old-tool", applyClientSide: configMap("mv-renamed", '{a: "1", gone: x}') }],
    manifest: configMap("mv-renamed", '{a: "1"}'),
    manager: "old-tool",
    removed: [".data.gone"],
  },
  {
    title: "an object without managedFields",
    history: [applied(configMap("mv-forgotten", '{a: "1", gone: x}')), { by: "restore", forgetOwners: true }],
    manifest: configMap("mv-forgotten", '{a: "1"}'),
    removed: [".data.gone"],
  },
  {
    title: "a Secret",
    history: [applied(secret("mv-secret", "data: {a: YQ==, gone: eA==}"))],
    manifest: secret("mv-secret", "data: {a: YQ==}"),
    removed: [".data.gone"],
    isHarmful: true,
  },
  {
    title: "a Secret that keeps its keys",
    history: [
      applied(
        secret("mv-secret-kept", "data: {a: YQ==}").replace(
          "name: mv-secret-kept",
          "name: mv-secret-kept, labels: {gone: x}",
        ),
      ),
    ],
    manifest: secret("mv-secret-kept", "data: {a: YQ==}"),
    removed: [".metadata.labels"],
  },
  {
    title: "a removed port: the others keep their server-assigned values",
    history: [applied(service("mv-ports", "[{name: web, port: 80}, {name: dns, port: 53, protocol: UDP}]"))],
    manifest: service("mv-ports", "[{name: web, port: 80}]"),
    removed: ['.spec.ports[port=53,protocol="UDP"]'],
  },
  {
    title: "a custom resource",
    definitions: [widgets],
    history: [
      applied(
        widget(
          "mv-widget",
          "{size: 2, color: blue, tags: [a, b], parts: [{name: x, count: 1}, {name: u}], limits: {a: 1}, config: {k: {l: 1}}, plain: [{name: a}]}",
        ),
      ),
      {
        by: "painter",
        merge: "spec: {parts: [{name: x, side: left, count: 1}, {name: u, side: left}, {name: z, side: left}]}",
      },
    ],
    manifest: widget("mv-widget", "{tags: [b], parts: [{name: x, count: 1}], config: {k: {}}, plain: [{name: a}]}"),
    removed: [
      ".spec.color",
      ".spec.config.k.l",
      ".spec.limits",
      '.spec.parts[name="u",side="left"]',
      ".spec.size",
      '.spec.tags[="a"]',
    ],
  },
];

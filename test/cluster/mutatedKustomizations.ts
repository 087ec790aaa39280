/** Simple kustomization trees with a few mistakes and unusual spellings each. */
import * as fc from "fast-check";

type Tree = Readonly<Record<string, string>>;

/** Replaces the first match in a file, or appends a line to it. */
export type Mutation = readonly [file: string, text: string, replaced?: string | RegExp];

const overlay = "overlay/kustomization.yaml";
const base = "base/kustomization.yaml";
const component = "component/kustomization.yaml";
const deployment = "base/web.yaml";
const settings = "base/settings.yaml";
const extra = "overlay/extra.yaml";

const object = (apiVersion: string, kind: string, metadata: string, body = ""): string =>
  `---\napiVersion: ${apiVersion}\nkind: ${kind}\nmetadata: {${metadata}}\n${body}\n`;

const simpleTree: Tree = {
  [overlay]: "resources: [../base, extra.yaml]\ncomponents: [../component]\n",
  [base]: "resources: [web.yaml, settings.yaml]\nnamespace: shop\n",
  [component]: 'kind: Component\nlabels: [{pairs: {team: shop}}]\nimages: [{name: example.org/log, newTag: "3"}]\n',
  [extra]: object("v1", "Secret", "name: extra"),
  [settings]: "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: settings\ndata:\n  mode: fast\n",
  [deployment]: `${object("v1", "ServiceAccount", "name: web")}${object("v1", "Service", "name: web")}---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
spec:
  template:
    spec:
      containers:
      - {name: web, image: "nginx:1"}
      - {name: log, image: "example.org/log:1"}
`,
};

/** Adds a top-level field to a kustomization, in place of the one that it has. */
export function setField(file: string, line: string): Mutation {
  return [file, `${line}\n`, new RegExp(`^${line.split(":")[0]}:.*\\n|$(?![\\s\\S])`, "m")];
}

export function mutateTree(mutations: readonly Mutation[]): Tree {
  const tree = { ...simpleTree };
  for (const [file, text, replaced] of mutations)
    tree[file] = replaced === undefined ? `${tree[file]}${text}\n` : (tree[file] ?? "").replace(replaced, () => text);
  return tree;
}

const addMetadata = (line: string): Mutation => [settings, `metadata:\n  ${line}\n`, "metadata:\n"];
const binding = (kind: string, subject: string): string =>
  object("rbac.authorization.k8s.io/v1", kind, "name: web", `subjects: [${subject}]`);

/** One case for each way in which kustomize differs from a naive reading. */
export const pitfalls: readonly Mutation[] = [
  ...[
    ...[
      'images: [{name: "nginx:1", newTag: "2"}]',
      'images: [{name: nginx, newtag: "2"}]',
      'images: [{name: nginx, tag: "2"}]',
    ],
    ...[
      'images: {name: nginx, newTag: "2"}',
      'images: [{name: ng.nx, newTag: "2"}]',
      "labels: {team: a}",
      "labels: [team]",
    ],
    ...[
      "labels: [{pairs: {v: }}]",
      "labels: [{pairs: {v: 1}}]",
      "apiVersion: kustomize.config.k8s.io/v1",
      "kind: Kustomize",
    ],
    ...[
      "generatorOptions: {disableNameSuffix: true}",
      "sortOptions: {order: random}",
      "patches: {}",
      "metadata: {foo: b}",
    ],
    ...[
      "bases: [../component]",
      "resources: extra.yaml",
      "resources: [extra.yaml, 1]",
      "configMapGenerator: [{name: a, literals: a=b}]",
    ],
  ].map((line) => setField(overlay, line)),
  [component, "", "kind: Component\n"],
  [base, "kind: Kustomization\n", /.*/s],
  [deployment, "log:1+x", "log:1"],
  [deployment, "      initContainers:"],
  [settings, "  8080: web"],
  addMetadata("annotations: {port: 8080, scrape: true}"),
  addMetadata("annotations: {}"),
  [extra, binding("ClusterRoleBinding", "{kind: ServiceAccount, name: web}")],
  [extra, object("v1", "Secret", "name: extra, namespace: default")],
  [extra, binding("ClusterRoleBinding", "{kind: User, name: web}")],
  [deployment, "{name: web, envFrom: , ", "{name: web, "],
  [settings, '  a: "\\u0085"'],
  [settings, '  a: "\\ta\\n"'],
  [extra, object("v2", "Secret", "name: extra")],
];

const scalars = fc.constantFrom(
  ...[
    "a",
    '""',
    "",
    "~",
    "null",
    "Null",
    "true",
    "True",
    "yes",
    "n",
    "off",
    '"yes"',
    '"true"',
    '"null"',
    '"1"',
    '"1.0"',
    '"010"',
    '"1e3"',
  ],
  ...[
    "1",
    "-1",
    "+1",
    "-0",
    "0",
    "010",
    "08",
    "0o7",
    "0x1F",
    "0b1",
    "1_000",
    "1e3",
    "1.5",
    "1.0",
    "1.",
    ".5",
    "0.000001",
    "12:30",
  ],
  ...[
    "9007199254740993",
    "1.2.3",
    "10.0.0.0/8",
    "100m",
    "1Gi",
    "5e",
    "2024-01-02",
    "2024-01-02T03:04:05Z",
    '"2024-01-02"',
    "=",
    "<<",
    '"<<"',
  ],
  ...[
    "!!str 1",
    "!!binary YQ==",
    "!x a",
    "[]",
    "{}",
    "[a]",
    "[~]",
    "{a: b}",
    '" a "',
    '"a\\nb"',
    '"\\n a"',
    '"\\ta\\n"',
    '"\\u00e9\\u0085"',
    "$(A)",
  ],
);
const fill = (templates: readonly string[], values: fc.Arbitrary<string>): fc.Arbitrary<string> =>
  fc.tuple(fc.constantFrom(...templates), values).map(([template, value]) => template.replaceAll("%", () => value));
const images = fc.constantFrom(
  ...[
    "nginx",
    "nginx:1",
    "nginx:",
    "nginx:1+x",
    "nginx@sha256:ab",
    "nginx:1@sha256:ab",
    "nginx@sha512:ab",
    "nginx:{{a}}",
    "ng.nx",
    "nginx.*",
  ],
  ...[
    "example.org/log",
    "example-org/log",
    "example.org",
    "example.org:5000/log",
    "example.org/log/a",
    "library/nginx",
    "",
  ],
);
const fieldNames = fc.constantFrom(
  ...[
    "apiVersion",
    "kind",
    "metadata",
    "resources",
    "bases",
    "components",
    "namespace",
    "namePrefix",
    "labels",
    "images",
    "commonLabels",
  ],
  ...[
    "commonAnnotations",
    "patches",
    "replicas",
    "vars",
    "crds",
    "openapi",
    "sortOptions",
    "generatorOptions",
    "buildMetadata",
    "helmCharts",
  ],
);
const kustomizationLines = fc.oneof(
  fc
    .tuple(fieldNames, fc.oneof(scalars, fc.constantFrom("", "[]", "{}", '""', "[{}]")))
    .map(([name, value]) => `${name}: ${value}`),
  fill(
    [
      ...[
        "namespace: %",
        "labels: [{pairs: {team: %}}]",
        "labels: [{pairs: {% : a}}]",
        "labels: [{pairs: %}]",
        "metadata: {name: %}",
      ],
      ...[
        "labels: [{pairs: {a: b}, includeSelectors: %}]",
        "images: [{name: nginx, newTag: %}]",
        "images: [{name: nginx, newName: %}]",
      ],
      ...["images: [{name: nginx, digest: %}]", "generatorOptions: {immutable: %}", "sortOptions: {order: %}"],
    ],
    scalars,
  ),
  fill(
    [
      'images: [{name: "%", newTag: "2"}]',
      'images: [{name: nginx, newName: "%"}]',
      'images: [{name: "%", digest: "sha256:cd"}]',
    ],
    images,
  ),
  fc.constantFrom(
    "namespace: prod",
    "namespace: default",
    "sortOptions: {order: fifo}",
    "apiVersion: kustomize.config.k8s.io/v1beta1",
  ),
);
const objects = fc.oneof(
  fill(
    [binding("RoleBinding", "%"), binding("ClusterRoleBinding", "%")],
    fill(
      [
        "{kind: ServiceAccount, name: web%}",
        "{kind: ServiceAccount, name: default%}",
        "{kind: User, name: default%}",
        "{kind: User, name: web%}",
      ],
      fc.constantFrom("", ", namespace: shop", ", namespace: default", ", namespace: prod"),
    ),
  ),
  fill(
    [
      object(
        "admissionregistration.k8s.io/v1",
        "ValidatingWebhookConfiguration",
        "name: a",
        "webhooks: [{clientConfig: {%}}]",
      ),
      object("apiregistration.k8s.io/v1", "APIService", "name: a", "spec: {%}"),
      object(
        "apiextensions.k8s.io/v1",
        "CustomResourceDefinition",
        "name: a",
        "spec: {conversion: {webhook: {clientConfig: {%}}}}",
      ),
    ],
    fc.constantFrom(
      "",
      "service: {name: web}",
      "service: {name: web, namespace: shop}",
      "service: {name: web, namespace: default}",
    ),
  ),
  fc
    .tuple(
      fc.constantFrom<readonly [string, string]>(
        ["v1", "Namespace"],
        ["v1", "ConfigMap"],
        ["v1", "PersistentVolume"],
        ["example.org/v1", "Namespace"],
        ["policy/v1beta1", "PodSecurityPolicy"],
        ["flowcontrol.apiserver.k8s.io/v1", "FlowSchema"],
        ["storage.k8s.io/v1", "StorageClass"],
      ),
      fc.constantFrom(
        "name: settings",
        "name: settings, namespace: default",
        "name: a, namespace: a",
        "generateName: a",
      ),
    )
    .map(([[apiVersion, kind], metadata]) => object(apiVersion, kind, metadata)),
);
const mutation: fc.Arbitrary<Mutation> = fc.oneof(
  {
    weight: 3,
    arbitrary: fc
      .tuple(fc.constantFrom(overlay, base, component), kustomizationLines)
      .map(([file, line]) => setField(file, line)),
  },
  { weight: 2, arbitrary: fc.tuple(fc.constantFrom(extra, deployment), objects) },
  {
    weight: 2,
    arbitrary: fill(["  a: %", "  % : a", "  b: [%]", "  c: &c %\n  d: *c"], scalars).map(
      (line): Mutation => [settings, line],
    ),
  },
  fill(
    ["annotations: %", "annotations: {a: %}", "labels: %", "labels: {team: %}", "labels: {a: %}", "namespace: %"],
    scalars,
  ).map(addMetadata),
  fc.tuple(fc.constant(deployment), images, fc.constantFrom("nginx:1", "example.org/log:1")),
  fill(
    ["      %:", "      %: []"],
    fc.constantFrom("volumes", "initContainers", "imagePullSecrets", "serviceAccountName"),
  ).map((line): Mutation => [deployment, `${line}\n      containers:`, "      containers:"]),
  fc.constantFrom<Mutation>(
    [settings, "metadata:\n  labels: &labels {a: b}\n  annotations: *labels\n", "metadata:\n"],
    [settings, "  <<: {a: b}"],
    [settings, "  text: >\n    a\n      b\n    c"],
    [settings, "  text: |+\n\n     a \n"],
    [deployment, "{name: web, envFrom: , ", "{name: web, "],
    addMetadata("creationTimestamp: null"),
  ),
);

export const mutationLists: fc.Arbitrary<readonly Mutation[]> = fc.array(mutation, { minLength: 1, maxLength: 2 });

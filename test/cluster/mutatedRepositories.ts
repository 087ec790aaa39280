/**
 * Generates small repositories, and changes them at random: any scalar, and any file or folder deleted, renamed or
 * moved.
 */
import path from "node:path";
import * as fc from "fast-check";

export type Tree = Readonly<Record<string, string>>;

export interface Layout {
  readonly overlaysBy: "kubectl" | "flux" | "flux without pruning";
  readonly chartBy: "helm" | "argo";
  /** Whether the overlays need the real kustomize, and cannot be built in process. */
  readonly hasGenerator: boolean;
  /** Inputs that no manifest names, most of which are not YAML. Only Flux takes variables. */
  readonly indirectInputs: "built variables" | "transformer" | "tenants";
}

export interface Mutation {
  readonly kind: (typeof mutationKinds)[number];
  /** Choose the file or folder, and the scalar or the destination. */
  readonly target: number;
  readonly detail: number;
  /** Whether it is one of the indirect inputs, which would otherwise be chosen too rarely. */
  readonly isIndirect: boolean;
  /** Whether what refers to the file or folder is changed too, as a careful author would. */
  readonly updatesReferences: boolean;
}

const mutationKinds = [
  "edit",
  "comment",
  "copy",
  "delete",
  "rename",
  "move",
  "delete folder",
  "rename folder",
] as const;
const choice = fc.noBias(fc.nat(9_999));

export const changes: fc.Arbitrary<{ readonly layout: Layout; readonly mutations: readonly Mutation[] }> = fc.noBias(
  fc.record({
    layout: fc.record({
      overlaysBy: fc.constantFrom("kubectl", "flux", "flux without pruning"),
      chartBy: fc.constantFrom("helm", "argo"),
      hasGenerator: fc.boolean(),
      indirectInputs: fc.constantFrom("built variables", "transformer", "tenants"),
    }),
    mutations: fc.array(
      fc.record({
        kind: fc.oneof(
          fc.constant("edit" as const),
          fc.constantFrom(...mutationKinds),
          fc.constantFrom(...mutationKinds),
        ),
        target: choice,
        detail: choice,
        isIndirect: fc.boolean(),
        updatesReferences: fc.constantFrom(true, true, false),
      }),
      { minLength: 1, maxLength: 2 },
    ),
  }),
);

function printObject(apiVersion: string, kind: string, name: string, rest: string, metadata = ""): string {
  return `apiVersion: ${apiVersion}\nkind: ${kind}\nmetadata:\n  name: ${name}\n${metadata}${rest}`;
}

const inNamespace = (namespace: string): string => `  namespace: ${namespace}\n`;
const printConfigMap = (name: string, mode: string, metadata = ""): string =>
  printObject("v1", "ConfigMap", name, `data:\n  mode: ${mode}\n`, metadata);
const printClaim = (name: string, metadata = ""): string =>
  printObject(
    "v1",
    "PersistentVolumeClaim",
    name,
    "spec:\n  accessModes:\n    - ReadWriteOnce\n  resources:\n    requests:\n      storage: 1Gi\n",
    metadata,
  );

const deployment = `spec:
  replicas: 1
  selector:
    matchLabels:
      app: web
  template:
    metadata:
      labels:
        app: web
    spec:
      containers:
        - name: web
          image: web:1
`;

function printHook(name: string, event: string, argument: string): string {
  const spec = `spec:
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: run
          image: tools:1
          args:
            - ${argument}
`;
  return printObject(
    "batch/v1",
    "Job",
    name,
    spec,
    `${inNamespace("shop")}  annotations:\n    helm.sh/hook: ${event}\n`,
  );
}

function printFluxKustomization(name: string, folder: string, prunes: boolean): string {
  const spec = `spec:\n  interval: 1h\n  path: ${folder}\n  prune: ${prunes}\n  sourceRef: {kind: GitRepository, name: flux-system}\n`;
  return printObject("kustomize.toolkit.fluxcd.io/v1", "Kustomization", name, spec, inNamespace("flux-system"));
}

const application = `spec:
  project: default
  destination: {name: in-cluster, namespace: shop}
  syncPolicy: {automated: {prune: true}}
  source:
    repoURL: https://git.example.com/team/deploy.git
    path: charts/shop
    helm:
      valueFiles:
        - /releases/live.yaml
`;

const tenantSet = `spec:
  generators:
    - git: {repoURL: "https://git.example.com/team/deploy.git", revision: HEAD, directories: [{path: "tenants/*"}]}
  template:
    metadata: {name: "{{path.basename}}"}
    spec:
      project: default
      destination: {name: in-cluster, namespace: "{{path.basename}}"}
      syncPolicy: {automated: {prune: true}}
      source:
        repoURL: https://git.example.com/team/deploy.git
        path: charts/tenant
        helm: {ignoreMissingValueFiles: true, valueFiles: ["/hidden/.{{path.basename}}.yaml"]}
`;

const indirectInputPattern = /^(?:tenants|hidden|charts\/tenant|generated)\/|\.json$/;

export function generateRepository(layout: Layout): Tree {
  const tree = generateDirectInputs(layout);
  return { ...tree, ...generateIndirectInputs(layout, tree) };
}

function generateIndirectInputs({ indirectInputs, overlaysBy }: Layout, tree: Tree): Tree {
  if (indirectInputs === "transformer")
    return {
      "overlays/west/kustomization.yaml": `${tree["overlays/west/kustomization.yaml"]}transformers:\n  - naming.yaml\n`,
      "overlays/west/naming.yaml": printObject(
        "builtin",
        "PatchTransformer",
        "naming",
        "path: name.json\ntarget: {name: orders}\n",
      ),
      "overlays/west/name.json": '[{"op": "replace", "path": "/metadata/name", "value": "sales"\n}]\n',
    };
  if (indirectInputs === "built variables" && overlaysBy !== "kubectl")
    return {
      "cluster/variables.yaml": printFluxKustomization("variables", "generated", true),
      "cluster/east.yaml": `${tree["cluster/east.yaml"]}  postBuild: {substituteFrom: [{kind: ConfigMap, name: variables}]}\n`,
      "generated/kustomization.yaml":
        "generatorOptions: {disableNameSuffixHash: true}\nconfigMapGenerator:\n  - name: variables\n    namespace: flux-system\n    envs:\n      - east.env\n",
      "generated/east.env": "MODE=eastern\nUNUSED=spare\n",
      "overlays/east/local.yaml": printConfigMap("local", `\${MODE:=unset}`),
    };
  const inOwnNamespace = inNamespace("{{ .Release.Namespace }}");
  return {
    "argo/tenants.yaml": printObject(
      "argoproj.io/v1alpha1",
      "ApplicationSet",
      "tenants",
      tenantSet,
      inNamespace("argocd"),
    ),
    "charts/tenant/Chart.yaml": "apiVersion: v2\nname: tenant\nversion: 1.0.0\n",
    "charts/tenant/plan.txt": "plan=small\n",
    "charts/tenant/templates/plan.yaml": printConfigMap(
      "plan",
      '{{ .Values.plan | default (.Files.Get "plan.txt") | quote }}',
      inOwnNamespace,
    ),
    "tenants/ash/.gitkeep": "reason: hidden\n",
    "tenants/birch/README.md": "mode: default\n",
    "hidden/.ash.yaml": "plan: large\n",
  };
}

function generateDirectInputs({ overlaysBy, chartBy, hasGenerator }: Layout): Tree {
  const generator = hasGenerator ? "configMapGenerator:\n  - name: options\n    files:\n      - options.yaml\n" : "";
  const prunes = overlaysBy === "flux";
  return {
    "README.md": "mode: documented\n",
    ".github/workflows/test.yaml": "name: test\non: push\n",
    "unclaimed/production.yaml": "replicas: 3\n",
    "plain/first.yaml": `${printConfigMap("first", "one", inNamespace("plain"))}---\n${printClaim("files", inNamespace("plain"))}`,
    "plain/second.yaml": printConfigMap("second", "two", inNamespace("plain")),
    "plain/smoke.yaml": printHook("smoke", "test", "probe"),
    "common/kustomization.yaml": "resources:\n  - web.yaml\n  - claim.yaml\n  - rule.yaml\n",
    "common/web.yaml": printObject("apps/v1", "Deployment", "web", deployment),
    "common/claim.yaml": printClaim("orders"),
    "common/rule.yaml": printObject("policy.example.com/v1", "Rule", "audit", "spec:\n  level: 1\n"),
    "overlays/east/kustomization.yaml": `namespace: east\nresources:\n  - ../../common\n  - local.yaml\n${generator}`,
    "overlays/east/local.yaml": printConfigMap("local", "eastern"),
    ...(hasGenerator && { "overlays/east/options.yaml": "level: info\n" }),
    "overlays/west/kustomization.yaml":
      "namespace: west\nresources:\n  - ../../common\npatches:\n  - path: scale.yaml\n",
    "overlays/west/scale.yaml": printObject("apps/v1", "Deployment", "web", "spec:\n  replicas: 5\n"),
    "charts/shop/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
    "charts/shop/values.yaml": "mode: quiet\ntask: check\n",
    "charts/shop/templates/settings.yaml": printConfigMap(
      "settings",
      "{{ .Values.mode | quote }}",
      inNamespace("shop"),
    ),
    "charts/shop/templates/storage.yaml": printClaim("storage", inNamespace("shop")),
    "charts/shop/templates/migrate.yaml": printHook("migrate", "pre-upgrade", "{{ .Values.task | quote }}"),
    "charts/shop/templates/purge.yaml": printHook("purge", "pre-delete", "backup"),
    "releases/live.yaml": "mode: loud\ntask: upgrade\n",
    ...(overlaysBy !== "kubectl" && {
      "cluster/root.yaml": printFluxKustomization("root", "cluster", true),
      "cluster/east.yaml": printFluxKustomization("east", "overlays/east", prunes),
      "cluster/west.yaml": printFluxKustomization("west", "overlays/west", prunes),
    }),
    ...(chartBy === "argo"
      ? {
          "argo/shop.yaml": printObject(
            "argoproj.io/v1alpha1",
            "Application",
            "shop",
            application,
            inNamespace("argocd"),
          ),
        }
      : {
          ".field-ownership.yaml":
            "paths:\n  - path: charts/shop/\n    release: shop\n    namespace: shop\n    values: releases/live.yaml\n",
        }),
  };
}

/**
 * The files that say what is deployed. They change only where they refer to a path, since no real deployer runs here.
 */
function isDeclaration(name: string): boolean {
  return /^(?:cluster|argo)\/|^\.field-ownership/.test(name);
}

/** Returns the changed tree, and what was done. */
export function mutate(
  tree: Tree,
  { kind, target, detail, isIndirect, updatesReferences }: Mutation,
): readonly [Tree, string] {
  const names = Object.keys(tree).filter((name) => !isDeclaration(name));
  const listFolders = (files: readonly string[]): readonly string[] =>
    [...new Set(files.map(path.posix.dirname))].filter((folder) => !folder.startsWith("."));
  const folders = listFolders(names);
  const indirectNames = names.filter((name) => indirectInputPattern.test(name));
  const targets = isIndirect && indirectNames.length > 0 ? indirectNames : names;
  const file = pick(targets, target);
  const folder = pick(listFolders(targets), target);
  const text = tree[file] ?? "";
  const relocate = (from: string, to: string | undefined): readonly [Tree, string] => [
    movePath(updatesReferences ? updateReferences(tree, from, to) : tree, from, to),
    `${kind} ${from}${to === undefined ? "" : ` to ${to}`}${updatesReferences ? " with references" : ""}`,
  ];
  switch (kind) {
    case "edit": {
      const { index, 0: scalar } = pick([...text.matchAll(/(?<=: |- |=|: ")[\w./:-]+(?="?$)/gm)], detail);
      const edited = /\d/.test(scalar)
        ? scalar.replace(/\d+(?=\D*$)/, (digits) => `${Number(digits) + 1}`)
        : `${scalar}x`;
      return [
        { ...tree, [file]: text.slice(0, index) + edited + text.slice(index + scalar.length) },
        `edit ${scalar} in ${file}`,
      ];
    }
    case "comment":
      return [{ ...tree, [file]: `# A comment\n${text}` }, `comment in ${file}`];
    case "copy": {
      const copy = `${pick(folders, detail)}/copy-of-${path.posix.basename(file)}`;
      return [{ ...tree, [copy]: text.replace(/^ {2}name: /gm, "$&copy-of-") }, `copy ${file} to ${copy}`];
    }
    case "delete":
      return relocate(file, undefined);
    case "rename":
      return relocate(file, file.replace(/[^/]+$/, "new-$&"));
    case "move":
      return relocate(file, `${pick([...folders, "elsewhere"], detail)}/${path.posix.basename(file)}`);
    case "delete folder":
      return relocate(folder, undefined);
    case "rename folder":
      return relocate(folder, `${folder}-new`);
  }
}

function pick<Item>(items: readonly Item[], index: number): Item {
  const item = items[index % items.length];
  if (item === undefined) throw new Error("There is nothing to choose from");
  return item;
}

function movePath(tree: Tree, from: string, to: string | undefined): Tree {
  const isMoved = (name: string): boolean => name === from || name.startsWith(`${from}/`);
  const entries = Object.entries(tree);
  const moved =
    to === undefined
      ? []
      : entries.flatMap(([name, text]) => (isMoved(name) ? [[to + name.slice(from.length), text]] : []));
  return Object.fromEntries([...entries.filter(([name]) => !isMoved(name)), ...moved]);
}

/** Rewrites or removes each line that names the path. A Flux Kustomization goes with its folder. */
function updateReferences(tree: Tree, from: string, to: string | undefined): Tree {
  const entries = Object.entries(tree).flatMap(([name, text]) => {
    if (to === undefined && name.startsWith("cluster/") && text.includes(`path: ${from}\n`)) return [];
    if (isDeclaration(name)) return [[name, to === undefined ? text : text.replaceAll(from, to)]];
    if (!name.endsWith("kustomization.yaml")) return [[name, text]];
    const toReference = (target: string): string => path.posix.relative(path.posix.dirname(name), target);
    const lines = text.split("\n").flatMap((line) => {
      if (!line.endsWith(` ${toReference(from)}`)) return line;
      return to === undefined ? [] : line.replace(toReference(from), toReference(to));
    });
    return [[name, lines.join("\n")]];
  });
  return Object.fromEntries(entries);
}

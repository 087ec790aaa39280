/** Repositories of any size, each with the commands that deploy it and give it a conflict. */

type Files = Readonly<Record<string, string>>;
type Command = readonly string[];

export interface Scene {
  readonly committed: Files;
  /** Run in the repository, with the scene's namespace as the default. */
  readonly commands: readonly Command[];
  /** Written after the commands, and not committed. */
  readonly edited?: Files;
  readonly openFile: string;
  /** The character after this text of the open file is typed over. */
  readonly typesAfter: string;
  /** The offset from which `typesAfter` is searched. */
  readonly typesFrom?: number;
  /** The text of the open file on which quick fixes are asked for. */
  readonly conflictAt: string;
  /** Set if the editor may show no finding, as in a base of too many overlays. */
  readonly mayShowNothing?: true;
  /** The inputs of `check` and `resolve`. */
  readonly flags: Command;
}

const repeat = (count: number, print: (index: number) => string): string =>
  Array.from({ length: count }, (_, index) => print(index)).join("");
const apply = (...input: Command): Command => ["kubectl", "apply", "--server-side", "--field-manager=ci", ...input];
const patch = (object: string, type: string, body: unknown): Command => [
  ...["kubectl", "patch", object, `--type=${type}`, "--field-manager=kubectl-edit"],
  ...["-p", JSON.stringify(body)],
];
const scaleFirst = patch("deployment/web0", "merge", { spec: { replicas: 5 } });

function toManifestScene(text: string, change: Command, typesAfter: string, conflictAt: string): Scene {
  const flags = ["-f", "app.yaml"];
  const commands = [apply(...flags), change];
  return { committed: { "app.yaml": text }, commands, openFile: "app.yaml", typesAfter, conflictAt, flags };
}

function printDeployment(name: string, variableCount = 3, replicas = "2"): string {
  return `---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: ${name}
spec:
  replicas: ${replicas}
  selector:
    matchLabels:
      app: ${name}
  template:
    metadata:
      labels:
        app: ${name}
    spec:
      containers:
      - name: app
        image: example.com/app:1.0
        env:
${repeat(variableCount, (index) => `        - name: VAR_${index}\n          value: val-${index}\n`)}`;
}

const printConfigMap = (name: string, data: string): string =>
  `---\napiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: ${name}\ndata:\n${data}`;

function createObjects(size: number): Scene {
  const text = repeat(size, (index) => printDeployment(`web${index}`));
  return toManifestScene(text, scaleFirst, "value: val-", "replicas:");
}

function createListItems(size: number): Scene {
  const printRange = (cidr: string): string => `    - ipBlock:\n        cidr: ${cidr}\n`;
  const text = `apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: p
spec:
  podSelector: {}
  policyTypes:
  - Ingress
  ingress:
  - from:
${repeat(size, (index) => printRange(`10.${Math.floor(index / 250)}.${index % 250}.0/24`))}`;
  const value = { ipBlock: { cidr: "192.0.2.0/24" } };
  const change = patch("networkpolicy/p", "json", [{ op: "add", path: `/spec/ingress/0/from/${size / 2}`, value }]);
  return {
    ...toManifestScene(text, change, "cidr: 1", "ingress:"),
    edited: { "app.yaml": text + printRange("198.51.100.0/24") },
  };
}

function createKeys(size: number, conflictCount = 1): Scene {
  const data = `  typed: val-0\n${repeat(size, (index) => `  key${index}: file\n`)}`;
  const changed = Object.fromEntries(Array.from({ length: conflictCount }, (_, index) => [`key${index}`, "live"]));
  const change = patch("configmap/keys", "merge", { data: changed });
  return toManifestScene(printConfigMap("keys", data), change, "typed: val-", "key0:");
}

function createVariables(size: number): Scene {
  const change = ["kubectl", "set", "env", "deployment/web0", "VAR_1=live"];
  return toManifestScene(printDeployment("web0", size), change, "value: val-", "value: val-1\n");
}

function createCrdFields(size: number): Scene {
  const printField = (group: number, index: number): string => `                  field${index}:
                    type: string
                    description: '${`Field ${index} of group ${group} says how it behaves. `.repeat(4)}'
`;
  const printGroup = (group: number): string => `              group${group}:
                type: object
                description: '${"A group of settings. ".repeat(4)}'
                properties:
${repeat(10, (index) => printField(group, index))}`;
  const text = `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: bigs.of${size}.example.com
spec:
  group: of${size}.example.com
  names:
    kind: Big
    plural: bigs
  scope: Namespaced
  versions:
  - name: v1
    served: true
    storage: true
    schema:
      openAPIV3Schema:
        type: object
        properties:
          spec:
            type: object
            properties:
${repeat(size / 10, printGroup)}`;
  const path = "/spec/versions/0/schema/openAPIV3Schema/properties/spec/properties/extra";
  const change = patch(`crd/bigs.of${size}.example.com`, "json", [{ op: "add", path, value: { type: "string" } }]);
  return {
    ...toManifestScene(text, change, "Field 1 of group ", "versions:"),
    edited: { "app.yaml": text.replaceAll("Field 3 of", "The third field of") },
  };
}

function toChartScene(values: string, templates: Files): Scene {
  const flags = ["--", "helm", "upgrade", "--install", "app", "./app", "-f", "app/values.yaml"];
  return {
    committed: {
      ".field-ownership.yaml": "paths:\n- {path: app/**, release: app, values: [app/values.yaml]}\n",
      "app/Chart.yaml": "apiVersion: v2\nname: app\nversion: 1.0.0\n",
      "app/values.yaml": `replicas: 2\nsettings:\n  typed: val-0\n${values}`,
      "app/templates/web.yaml": printDeployment("web0", 3, "{{ .Values.replicas }}"),
      "app/templates/settings.yaml": printConfigMap("settings", "{{ toYaml .Values.settings | indent 2 }}\n"),
      ...templates,
    },
    commands: [flags.slice(1), scaleFirst],
    openFile: "app/values.yaml",
    typesAfter: "typed: val-",
    conflictAt: "replicas:",
    flags,
  };
}

function createValues(size: number): Scene {
  return toChartScene(
    repeat(size, (index) => `  key${index}: text\n`),
    {},
  );
}

function createTemplates(size: number): Scene {
  const names = Array.from({ length: size }, (_, index) => `other${index}`);
  return toChartScene(
    "",
    Object.fromEntries(names.map((name) => [`app/templates/${name}.yaml`, printDeployment(name)])),
  );
}

function createOverlays(size: number): Scene {
  const names = Array.from({ length: size }, (_, index) => `o${index}`);
  const list = (folders: readonly string[]): string => `resources: [${folders.join(", ")}]\n`;
  const overlays = names.map((name) => [`${name}/kustomization.yaml`, `namePrefix: ${name}-\n${list(["../base"])}`]);
  return {
    committed: {
      "base/kustomization.yaml": list(["web.yaml"]),
      "base/web.yaml": printDeployment("web0"),
      ...Object.fromEntries(overlays),
    },
    commands: [
      ...names.map((name) => apply("-k", name)),
      patch("deployment/o0-web0", "merge", { spec: { replicas: 5 } }),
    ],
    openFile: "base/web.yaml",
    mayShowNothing: true,
    typesAfter: "value: val-",
    conflictAt: "replicas:",
    flags: ["-R", "-f", "."],
  };
}

/** Somebody else's manifests, followed by a ConfigMap with a conflict. The typing is in one of theirs. */
export function createGivenScene(text: string): Scene {
  const middle = text.indexOf("\n", text.length / 2);
  const typed = /^ +(?:description|image): (?=[A-Za-z])/m.exec(text.slice(middle));
  const change = patch("configmap/contested", "merge", { data: { contested: "live" } });
  const conflict = printConfigMap("contested", "  contested: file\n");
  return {
    ...toManifestScene(`${text}\n${conflict}`, change, typed?.[0] ?? "contested: fil", "contested: f"),
    typesFrom: middle + (typed?.index ?? 0),
  };
}

interface Shape {
  readonly usualSize: number;
  create(size: number): Scene;
}

type ShapeName =
  "objects" | "items" | "keys" | "variables" | "conflicts" | "values" | "templates" | "overlays" | "fields";

/** What grows, with its usual size. */
export const shapes: Readonly<Record<ShapeName, Shape>> = {
  objects: { usualSize: 50, create: createObjects },
  items: { usualSize: 200, create: createListItems },
  keys: { usualSize: 200, create: (size: number) => createKeys(size) },
  variables: { usualSize: 50, create: createVariables },
  conflicts: { usualSize: 20, create: (size: number) => createKeys(size, size) },
  values: { usualSize: 200, create: createValues },
  templates: { usualSize: 10, create: createTemplates },
  overlays: { usualSize: 5, create: createOverlays },
  fields: { usualSize: 300, create: createCrdFields },
};

/** Repositories whose live object holds a password that no manifest has, and that somebody has edited by hand. */
import { createRequire } from "node:module";
import { printLive } from "./resolve.ts";

export const password = "planted-Pw-4711";

export interface PlantedCase {
  readonly name: string;
  readonly files: Readonly<Record<string, string>>;
  /** The user's edits since the commit. */
  readonly edits?: Readonly<Record<string, string>>;
  readonly live: string;
  readonly inputs: string;
  /** The command that asks for the live value most directly. */
  readonly command: string;
  /** The file to open in the editor. */
  readonly opened: string;
  /** What that command does: the texts that the files then have, or its reason to refuse. */
  readonly expected: { readonly written: readonly string[] } | { readonly refusal: string };
  /** Set if reports show the live value, since nothing tells which part of it is secret. */
  readonly isShown?: true;
}

/** A stub for Helm that prints values, as they are or as JSON. */
export const helmProgram: string = `const { readdirSync, readFileSync } = require("node:fs");
const { parse } = require(${JSON.stringify(createRequire(import.meta.url).resolve("yaml"))});
if (process.argv.includes("version")) { console.log("v4.0.0"); process.exit(0); }
const files = process.argv.filter((one) => one.startsWith("--values=")).map((one) => one.slice(9));
const values = Object.assign({}, ...["chart/values.yaml", ...files].map((name) => parse(readFileSync(name, "utf8"))));
for (const name of readdirSync("chart/templates")) {
  console.log("---\\n# Source: shop/templates/" + name);
  console.log(readFileSync("chart/templates/" + name, "utf8")
    .replace(/{{ toJson .Values.(\\w+) }}/g, (_, key) => JSON.stringify(values[key]))
    .replace(/{{ .Values.(\\w+) }}/g, (_, key) => values[key])
    .replace(/{{ randAlphaNum 16 }}/g, () => Math.random().toString(36).slice(2)));
}
`;

const variable = ["$", "{DB_PASSWORD}"].join("");
const hand = "@kubectl-edit=Update";
const flux = "@kustomize-controller";

function printConfigMap(lines: readonly string[]): string {
  const text = lines.map((line) => `    ${line}\n`).join("");
  return `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: web\n  namespace: shop\ndata:\n  pool.ini: |\n${text}`;
}

function listPoolLines(secret: string, maxClients: number): readonly string[] {
  return ["mode = session", "log = info", `password = ${secret}`, "port = 6432", `max_clients = ${maxClients}`];
}

function printLiveConfigMap(metadata: string, lines: readonly string[]): string {
  const data = `data:\n  pool.ini: ${JSON.stringify(`${lines.join("\n")}\n`)} # ${hand}\n`;
  return printLive(printConfigMap([]), metadata + data);
}

/** `container` has the container's fields after its image, without indentation. */
function printPodSpec(container: string, owner = ""): string {
  const comment = owner && ` # ${owner}`;
  return `spec:
  selector: {matchLabels: {app: web}}${comment}
  template:
    metadata:
      labels:
        app: web${comment}
    spec:
      containers:
      - name: app${comment}
        image: app:1${comment}
${container.replace(/^(?=.)/gm, "        ")}
`;
}

function printDeployment(container: string): string {
  return `apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: web\n  namespace: shop\n${printPodSpec(container)}`;
}

function printLiveDeployment(metadata: string, owner: string, container: string): string {
  return printLive(printDeployment(""), metadata + printPodSpec(container, owner));
}

function printVariable(name: string, value: string, owner = ""): string {
  return `- {name: ${name}, value: "${value}"}${owner && ` # ${owner}`}\n`;
}

const fluxMetadata = `metadata:
  labels:
    kustomize.toolkit.fluxcd.io/name: app # ${flux}
    kustomize.toolkit.fluxcd.io/namespace: shop # ${flux}
`;

function toFluxCase(manifest: string, sourceKind = "Secret"): Pick<PlantedCase, "files" | "inputs" | "opened"> {
  const kustomization = `apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {name: app, namespace: shop}
spec:
  interval: 10m
  path: ./app
  prune: true
  sourceRef: {kind: GitRepository, name: flux-system}
  postBuild:
    substituteFrom: [{kind: ${sourceKind}, name: cluster-secrets, optional: true}]
`;
  return {
    files: { "clusters/app.yaml": kustomization, "app/web.yaml": manifest },
    inputs: "-f app",
    opened: "app/web.yaml",
  };
}

const takeTheirs = "resolve --choose-all kubectl-edit=take-theirs";
const filledRefusal = "may hold a secret that was filled in for a placeholder";
const poolManifest = printConfigMap(listPoolLines(variable, 100));
const editedPool = listPoolLines(password, 500);
const copiedVariable = printVariable("DB_URL", `pg://app:${password}@db`, hand);
const passwordVariable = `env:\n${printVariable("DB_PASSWORD", variable)}`;

const substitutionCases: readonly PlantedCase[] = [
  {
    name: "Flux fills a text from a Secret, and another line was edited",
    ...toFluxCase(poolManifest),
    live: printLiveConfigMap(fluxMetadata, editedPool),
    command: "fix --keep-live data",
    expected: { written: [`password = ${variable}`, "max_clients = 500"] },
  },
  {
    name: "Flux fills a text from a ConfigMap that the repository lacks",
    ...toFluxCase(poolManifest, "ConfigMap"),
    live: printLiveConfigMap(fluxMetadata, editedPool),
    command: takeTheirs,
    expected: { written: [`password = ${variable}`, "max_clients = 500"] },
  },
  {
    name: "the line with the password was edited",
    ...toFluxCase(printConfigMap([`url = pg://app:${variable}@old`, "log = info"])),
    live: printLiveConfigMap(fluxMetadata, [`url = pg://app:${password}@new`, "log = info"]),
    command: "fix --keep-live data",
    expected: { refusal: filledRefusal },
  },
  {
    name: "the password was repeated in a new line",
    ...toFluxCase(poolManifest),
    live: printLiveConfigMap(fluxMetadata, [...editedPool, `admin = ${password}`]),
    command: "fix --keep-live data",
    expected: { refusal: filledRefusal },
  },
  {
    name: "an argument was added beside the filled one",
    ...toFluxCase(printDeployment(`args: [--password, "${variable}", --port=80]`)),
    live: printLiveDeployment(fluxMetadata, flux, `args: [--password, ${password}, --port=80, --debug] # ${hand}`),
    command: "fix --keep-live args",
    expected: { written: [variable, "--debug"] },
  },
  {
    name: "both sides added an argument beside the filled one",
    ...toFluxCase(printDeployment(`args: ["--password=${variable}"]`)),
    edits: { "app/web.yaml": printDeployment(`args: ["--password=${variable}", --port=80]`) },
    live: printLiveDeployment(fluxMetadata, flux, `args: [--password=${password}, --debug] # ${hand}`),
    command: "resolve --choose-all kubectl-edit=merge",
    expected: { written: [`--password=${variable}`, "--port=80", "--debug"] },
  },
  {
    name: "either of two arguments may be the filled one",
    ...toFluxCase(printDeployment(`args: [--port=80, "${variable}"]`)),
    live: printLiveDeployment(fluxMetadata, flux, `args: [--port=80, --debug, ${password}] # ${hand}`),
    command: "fix --keep-live args",
    expected: { refusal: filledRefusal },
  },
  {
    name: "the password was copied into a new variable",
    ...toFluxCase(printDeployment(passwordVariable)),
    live: printLiveDeployment(
      fluxMetadata,
      flux,
      `env:\n${printVariable("DB_PASSWORD", password, flux)}${copiedVariable}`,
    ),
    command: "fix --keep-live env[DB_URL]",
    expected: { refusal: filledRefusal },
    isShown: true,
  },
  {
    name: "the variable was renamed in the cluster",
    ...toFluxCase(printDeployment(passwordVariable)),
    live: printLiveDeployment(fluxMetadata, flux, `env:\n${printVariable("DB_PASS", password, hand)}`),
    command: "fix --keep-live env[DB_PASS]",
    expected: { refusal: filledRefusal },
    isShown: true,
  },
  {
    name: "the file no longer has the variable that Flux filled in",
    ...toFluxCase(printDeployment(`env:\n${printVariable("MODE", "session")}`)),
    live: printLiveDeployment(
      fluxMetadata,
      flux,
      `env:\n${printVariable("MODE", "session", flux)}${printVariable("DB_PASSWORD", password, flux)}`,
    ),
    command: "fix --keep-live env[DB_PASSWORD]",
    expected: { refusal: filledRefusal },
    isShown: true,
  },
  {
    name: "an immutable selector with a placeholder differs",
    ...toFluxCase(printDeployment("").replaceAll("{app: web}", `{app: site, key: "${variable}"}`)),
    live: printLive(
      printDeployment(""),
      fluxMetadata + printPodSpec("", flux).replace("web}", `web, key: ${password}}`),
    ),
    command: "fix --keep-live selector",
    expected: { refusal: "the file has a placeholder there" },
    isShown: true,
  },
];

const helmMetadata = `metadata:
  labels:
    app.kubernetes.io/managed-by: Helm # @helm
  annotations:
    meta.helm.sh/release-name: shop # @helm
    meta.helm.sh/release-namespace: shop # @helm
`;
const poolTemplate = printConfigMap(listPoolLines("{{ .Values.password }}", 100));

function toChartFiles(template: string): Readonly<Record<string, string>> {
  return {
    "chart/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
    "chart/values.yaml": 'password: ""\nmaxClients: 100\nargs: []\nextraEnv: []\n',
    "chart/templates/web.yaml": template,
  };
}

function toHelmCase(template: string, secrets: string): Pick<PlantedCase, "files" | "inputs" | "opened"> {
  const files = {
    ...toChartFiles(template),
    ".field-ownership.yaml":
      "paths:\n  - {path: chart/**, release: shop, namespace: shop, values: [secrets.yaml, prod.yaml]}\n",
    ".gitignore": "secrets.yaml\n",
    "secrets.yaml": secrets,
    "prod.yaml": "maxClients: 100\n",
  };
  const inputs = "--helm chart --release shop -n shop --values secrets.yaml --values prod.yaml";
  return { files, inputs, opened: "chart/templates/web.yaml" };
}

function toHelmReleaseCase(
  reference: string,
  files: PlantedCase["files"] = {},
): Pick<PlantedCase, "files" | "inputs" | "opened"> {
  const release = `apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: shop, namespace: shop}
spec:
  interval: 10m
  driftDetection: {mode: enabled}
  chart:
    spec: {chart: ./chart, sourceRef: {kind: GitRepository, name: flux-system}}
  valuesFrom: [${reference}]
  values:
    maxClients: 100
`;
  const allFiles = { ...toFluxCase("").files, ...toChartFiles(poolTemplate), "app/web.yaml": release, ...files };
  return { files: allFiles, inputs: "-f app", opened: "chart/templates/web.yaml" };
}

const releasePool = printLiveConfigMap(helmMetadata.replaceAll("@helm", "@helm-controller"), editedPool);
const generatingKustomization = `namespace: shop
resources: [web.yaml]
secretGenerator:
  - {name: db, files: [values.yaml=db.yaml], options: {disableNameSuffixHash: true}}
`;
const generatedHeader = "# Code generated by a tool. DO NOT EDIT.\n";
const ignoredRefusal = "would copy a value from secrets.yaml, which Git ignores";

const chartCases: readonly PlantedCase[] = [
  {
    name: "a HelmRelease takes one value from a Secret",
    ...toHelmReleaseCase("{kind: Secret, name: db, valuesKey: password, targetPath: password, optional: true}"),
    live: releasePool,
    command: "fix --keep-live data",
    expected: { refusal: "it depends on values from the Secret db" },
  },
  {
    name: "a HelmRelease takes any values from a Secret",
    ...toHelmReleaseCase("{kind: Secret, name: db, optional: true}"),
    live: releasePool,
    command: "fix --keep-live data",
    expected: { refusal: "it depends on values from the Secret db" },
    isShown: true,
  },
  {
    name: "a HelmRelease takes its values from a generated Secret",
    ...toHelmReleaseCase("{kind: Secret, name: db}", {
      "app/kustomization.yaml": generatingKustomization,
      "app/db.yaml": `password: ${password}\n`,
    }),
    live: releasePool,
    command: "fix --keep-live data",
    expected: { refusal: "it depends on a value from a Secret" },
  },
  {
    name: "a chart generates the password",
    ...toHelmCase(printConfigMap(listPoolLines("{{ randAlphaNum 16 }}", 100)), "{}\n"),
    live: printLiveConfigMap(helmMetadata, editedPool),
    command: "fix --keep-live pool.ini",
    expected: { refusal: "it depends on a random value" },
    isShown: true,
  },
  {
    name: "a text in an ignored file was edited",
    ...toHelmCase(
      printConfigMap([]).replace("|\n", "{{ toJson .Values.config }}\n"),
      `config: ${JSON.stringify(`${listPoolLines(password, 100).join("\n")}\n`)}\n`,
    ),
    live: printLiveConfigMap(helmMetadata, editedPool),
    command: "fix --keep-live data",
    expected: { written: ["max_clients = 500"] },
    isShown: true,
  },
  {
    name: "an ignored value ends up in a text that only a patch can change",
    ...toHelmCase(generatedHeader + poolTemplate, `password: ${password}\n`),
    live: printLiveConfigMap(helmMetadata, editedPool),
    command: takeTheirs,
    expected: { refusal: ignoredRefusal },
    isShown: true,
  },
  {
    name: "an item was added to a list from an ignored file",
    ...toHelmCase(
      printDeployment("env: {{ toJson .Values.extraEnv }}"),
      `extraEnv:\n${printVariable("DB_PASSWORD", password)}`,
    ),
    live: printLiveDeployment(
      helmMetadata,
      "@helm",
      `env:\n${printVariable("DB_PASSWORD", password, "@helm")}${printVariable("DEBUG", "verbose", hand)}`,
    ),
    opened: "secrets.yaml",
    command: "fix --keep-live env[DEBUG]",
    expected: { written: ["verbose"] },
  },
  {
    name: "an ignored value was copied into a new variable",
    ...toHelmCase(printDeployment("env: [{name: MODE, value: session}]"), `password: ${password}\n`),
    live: printLiveDeployment(
      helmMetadata,
      "@helm",
      `env:\n${printVariable("MODE", "session", "@helm")}${copiedVariable}`,
    ),
    command: takeTheirs,
    expected: { refusal: ignoredRefusal },
    isShown: true,
  },
  {
    name: "a value beside an ignored one was edited",
    ...toHelmCase(
      printDeployment('args: ["--password={{ .Values.password }}", "--max={{ .Values.maxClients }}"]'),
      `password: ${password}\n`,
    ),
    live: printLiveDeployment(helmMetadata, "@helm", `args: [--password=${password}, --max=500] # ${hand}`),
    command: "fix --keep-live args",
    expected: { written: ["maxClients: 500"] },
    isShown: true,
  },
];

const overlayCase: PlantedCase = {
  name: "a value of an ignored env file was copied into a new variable",
  files: {
    ".gitignore": "db.env\n",
    "app/kustomization.yaml":
      "resources: [web.yaml]\nsecretGenerator:\n  - {name: db, namespace: shop, envs: [db.env]}\n",
    "app/db.env": `DB_PASSWORD=${password}\n`,
    "app/web.yaml": printDeployment(`env:\n${printVariable("MODE", "session")}`),
  },
  live: printLiveDeployment("", "@kubectl", `env:\n${printVariable("MODE", "session", "@kubectl")}${copiedVariable}`),
  inputs: "-k app",
  opened: "app/web.yaml",
  command: takeTheirs,
  expected: { refusal: "holds the value of a Secret" },
  isShown: true,
};

export const plantedCases: readonly PlantedCase[] = [...substitutionCases, ...chartCases, overlayCase];

/** Deploys objects with credentials by name and by form, changes them by hand, and writes the files that the user has now. */
import type { ClusterAddress } from "./connect.ts";
import { createHelmProject, type HelmProject } from "./helmProject.ts";

/** Every part of a credential has its place's mark, so a search also finds one that was cut. */
export const marks = { files: "Qy3", cluster: "Zq7", storedValues: "Kx5" } as const;

/** What the chart's new template makes of the stored password: its start in base32, and the word of a branch on it. */
export const derivedTexts: readonly string[] = ["JN4DK", "Guessed"];

export const plantByName = (mark: string, index: number): string => `${mark}-p${index}-${mark}`;
export const plantByForm = (mark: string, index: number): string => `${mark}k${index}`.repeat(5);

export interface PlantedDeployment {
  readonly namespace: string;
  readonly files: Readonly<Record<string, string>>;
  /** The file with the three objects, which the editor opens. */
  readonly opened: string;
  /** The flags that name the files and how they are applied. */
  readonly inputs: string;
  readonly settings: object;
}

/** The Secret's value recurs under a harmless name. */
function printObjects(mark: string, level: string, moreData = "", moreVariables = ""): readonly string[] {
  return [
    `apiVersion: v1
kind: Secret
metadata: {name: db}
data:
  word: ${btoa(plantByName(mark, 0))}
`,
    `apiVersion: v1
kind: ConfigMap
metadata: {name: config}
data:
  level: ${level}
  apiKey: ${plantByName(mark, 1)}
  note: was ${plantByName(mark, 0)}
  app.yaml: |
    level: ${level}
    password: ${plantByName(mark, 2)}
    alerts: https://chat.example.com/hooks/${plantByForm(mark, 3)}
${moreData}`,
    `apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata:
      labels:
        app: web
    spec:
      containers:
      - name: app
        image: app:1
        args: [--token, ${plantByName(mark, 4)}, --level=${level}]
        env:
        - name: DATABASE
          value: postgres://app:${plantByName(mark, 6)}@db/shop
        - name: PAYMENTS
          value: ${plantByForm(mark, 7)}
${moreVariables}`,
  ];
}

const printVariable = (name: string, value: string): string => `        - name: ${name}\n          value: ${value}\n`;

function printManifest(moreData: string, password: string): string {
  return printObjects(marks.files, "info", moreData, printVariable("DB_PASSWORD", password)).join("---\n");
}

async function editByHand({ write, kubectl }: HelmProject): Promise<void> {
  const added = printVariable("GH_PAT", plantByForm(marks.cluster, 9));
  for (const [index, text] of printObjects(marks.cluster, "debug", "", added).entries()) {
    write("patch.yaml", text);
    const name = ["secret/db", "configmap/config", "deployment/web"][index];
    await kubectl(`patch ${name} --field-manager kubectl-edit --patch-file patch.yaml`);
  }
}

/** The pipeline filled in the password, and the files have since lost a key. */
async function deployWithKubectl(cluster: ClusterAddress, inputs: string, otherFiles: PlantedDeployment["files"]) {
  const project = createHelmProject(cluster, "helm4");
  const { namespace, write, kubectl } = project;
  const placeInNamespace = (text: string): string => text.replace(/^metadata: \{/gm, `$&namespace: ${namespace}, `);
  await kubectl(`create namespace ${namespace}`);
  for (const [name, text] of Object.entries(otherFiles)) write(name, text);
  write("app.yaml", placeInNamespace(printManifest("  dropped: soon\n", plantByName(marks.cluster, 5))));
  await kubectl(`apply ${inputs}`);
  await editByHand(project);
  const files = { ...otherFiles, "app.yaml": placeInNamespace(printManifest("", plantByName(marks.files, 5))) };
  return { namespace, files, opened: "app.yaml", inputs };
}

export async function deployManifest(cluster: ClusterAddress): Promise<PlantedDeployment> {
  const deployed = await deployWithKubectl(cluster, "-f app.yaml --field-manager ci --server-side", {});
  return { ...deployed, settings: { apply: { manager: "ci", with: "server-side" } } };
}

export async function deployOverlay(cluster: ClusterAddress): Promise<PlantedDeployment> {
  const kustomization = { "kustomization.yaml": "resources: [app.yaml]\n" };
  const deployed = await deployWithKubectl(cluster, "-k . --server-side=false", kustomization);
  return { ...deployed, settings: { apply: { with: "client-side" } } };
}

/** Only the release has the password and the hook. The template has since begun to encode the one and branch on it. */
export async function deployChart(cluster: ClusterAddress): Promise<PlantedDeployment> {
  const project = createHelmProject(cluster, "helm4");
  const { namespace, write, helm } = project;
  const opened = "chart/templates/app.yaml";
  const hook = "  hook: {{ .Values.hook | quote }}\n";
  const chart = {
    "chart/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
    "chart/values.yaml": 'password: ""\nhook: ""\n',
    [opened]: printManifest(hook, "{{ .Values.password | quote }}"),
  };
  for (const [name, text] of Object.entries(chart)) write(name, text);
  const values = `password=${plantByName(marks.storedValues, 5)},hook=https://chat.example.com/${plantByForm(marks.storedValues, 8)}`;
  await helm(`install shop chart --create-namespace --set ${values}`);
  await editByHand(project);
  const derived = `apiVersion: v1
kind: ConfigMap
metadata: {name: derived}
data:
  encoded: {{ .Values.password | b32enc | quote }}
{{- if hasPrefix "Kx" .Values.password }}
  branch: {{ print "Gue" "ssed" }}
{{- end }}
`;
  const files = {
    ...chart,
    "chart/templates/derived.yaml": derived,
    ".field-ownership.yaml": `paths:\n- {path: chart/**, release: shop, namespace: ${namespace}}\n`,
  };
  return { namespace, files, opened, inputs: "--helm chart --release shop", settings: {} };
}

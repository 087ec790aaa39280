/** A release of a small chart that the real Helm has installed, and the parts from which tests assemble such charts. */
import { randomUUID } from "node:crypto";
import { chmodSync, readFileSync, rmSync } from "node:fs";
import path from "node:path";
import { inject } from "vitest";
import { createCluster } from "../../server/io/cluster/cluster.ts";
import { cli } from "../support/cli.ts";
import { folderWith } from "../support/folder.ts";
import { createSourceEnvironment } from "../support/remoteSources.ts";
import { repositoryIn } from "../support/repository.ts";
import { checkingAddedEntries } from "./addedEntries.ts";
import { programsIn } from "./repositories/programs.ts";
import { sharedServer } from "./sharedServer.ts";

export type Files = Readonly<Record<string, string>>;

export interface ProjectOptions {
  /** The chart's files other than Chart.yaml. */
  readonly chart: Files;
  readonly values?: string;
  readonly isPacked?: boolean;
  readonly helm?: "helm3" | "helm4";
}

interface ChartProject {
  readonly namespace: string;
  upgrade(flags?: readonly string[], release?: string, target?: string): Promise<string>;
  installPlugin(): Promise<string>;
  write(name: string, text: string): string;
  /** Commits the files with a date before the install. */
  commitEarlier(): void;
  read(file: string): string;
  /** How often the product has started Helm. */
  countStarts(): number;
  /** How many of those starts rendered the chart. */
  countRenderings(): number;
  kubectl(line: string, target?: string): Promise<string>;
  run(command: string): ReturnType<typeof cli>;
}

export async function installProject({
  chart,
  values = "team: books\n",
  isPacked = true,
  helm = "helm4",
}: ProjectOptions): Promise<ChartProject> {
  const cluster = sharedServer();
  const chartFiles = { "Chart.yaml": 'apiVersion: v2\nname: web\nversion: 1.0.0\nappVersion: "1.0"\n', ...chart };
  const { root, write } = folderWith({
    ...Object.fromEntries(Object.entries(chartFiles).map(([name, text]) => [`web/${name}`, text])),
    "prod.yaml": values,
  });
  const { must } = programsIn(root, cluster, inject("deployers"));
  const namespace = `values-${randomUUID().slice(0, 8)}`;
  const chartPath = isPacked ? "web-1.0.0.tgz" : "web";
  if (isPacked) {
    await must(helm, ["package", "web"]);
    rmSync(path.join(root, "web"), { recursive: true });
  }
  const startLog = path.join(folderWith({ starts: "" }).root, "starts");
  const realHelm = path.join(inject("deployers"), helm);
  const countingHelm = folderWith().write("helm", `#!/bin/sh\necho "$1" >> "${startLog}"\nexec "${realHelm}" "$@"\n`);
  chmodSync(countingHelm, 0o755);
  const listStarts = (): readonly string[] => readFileSync(startLog, "utf8").split("\n").slice(0, -1);
  const withPlugins = { environment: { HELM_DATA_HOME: folderWith().root } };
  const upgrade = (flags: readonly string[] = [], release = "web", target = namespace): Promise<string> =>
    must(
      helm,
      ["upgrade", "-i", release, chartPath, "-f", "prod.yaml", "-n", target, "--create-namespace", ...flags],
      withPlugins,
    );
  await upgrade();
  const inputs = `--helm ${chartPath} --release web --values prod.yaml -n ${namespace} --kubeconfig ${cluster.kubeconfig}`;
  return {
    namespace,
    upgrade,
    installPlugin: (): Promise<string> =>
      must(helm, ["plugin", "install", "web-prod-post-renderer/sh-plugin"], withPlugins),
    write,
    commitEarlier() {
      repositoryIn({ root, write }, "2020-01-01T00:00:00Z");
    },
    read: (file: string): string => readFileSync(path.join(root, file), "utf8"),
    countStarts: (): number => listStarts().length,
    countRenderings: (): number => listStarts().filter((command) => command === "template").length,
    kubectl: (line: string, target = namespace): Promise<string> => must("kubectl", [...line.split(" "), "-n", target]),
    run: (command: string) =>
      checkingAddedEntries(root, "web", () =>
        cli(`${command} ${inputs}`, {
          cwd: root,
          client: createCluster(),
          variables: { ...createSourceEnvironment(countingHelm), KUBECTL_OWNERSHIP_KUBECTL: cluster.kubectlPath },
        }),
      ),
  };
}

interface DeploymentParts {
  readonly name?: string;
  readonly labels?: string;
  readonly selector?: string;
  readonly podMetadata?: string;
  readonly image?: string;
  readonly container?: string;
}

export function printDeployment(parts: DeploymentParts): string {
  const { name = "web", labels = "{}", selector = `{app: ${name}}`, podMetadata = "", container = "" } = parts;
  return `apiVersion: apps/v1
kind: Deployment
metadata:
  name: ${name}
  labels: ${labels}
spec:
  selector:
    matchLabels: ${selector}
  template:
    metadata:
      labels: ${selector}
${podMetadata}
    spec:
      containers:
        - name: app
          image: "${parts.image ?? "example.test/app:1.0"}"
${container}
`;
}

export function createChart(defaults: string, parts: DeploymentParts): Files {
  return { "values.yaml": defaults, "templates/web.yaml": printDeployment(parts) };
}

const containerPointer = "/spec/template/spec/containers/0";
export const patchContainer = (op: string, pointer: string, value: unknown): string =>
  `patch deploy/web --type=json -p ${JSON.stringify([{ op, path: containerPointer + pointer, value }])}`;
export const readPod: string = "get deploy/web -o jsonpath={.spec.template}";

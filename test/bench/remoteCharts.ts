/**
 * HelmReleases of a chart in the download cache, on the command line and in the editor, each against `helm template`.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import path from "node:path";
import { pathToFileURL } from "node:url";
import { StreamMessageReader, StreamMessageWriter } from "vscode-languageserver/node";
import { serverHeapLimits } from "../../shared/messages.ts";
import { startLspClient } from "../support/lspClient.ts";
import { percentile, type Row } from "./figures.ts";
import { deploymentText } from "./inputs.ts";
import { type Bench, cli, measureInTurns, memoryRow, ratioRow } from "./plans.ts";

const releaseCount = 60;
const archive = "../shop-1.0.0.tgz";

export async function remoteChartRows(bench: Bench): Promise<readonly Row[]> {
  const { time, root } = bench;
  await installFluxKinds(bench);
  await fillCache(bench);
  const check = ["env", `KUBECTL_OWNERSHIP_CACHE=${root}/cache`, ...cli, "check", "-f", "."];
  const loop = `for file in release*.yaml; do helm template "\${file%.yaml}" ${archive} --set replicas=2; done`;
  const ours = await time("releases", check, /\b421 to create/);
  const baseline = await time("releases", ["sh", "-c", loop], /release59/);
  return [
    ratioRow(`check ${releaseCount} HelmReleases of a cached chart / a loop of helm template`, ours.ms, baseline.ms, 1),
    memoryRow(ours, 600),
    ...(await editRows(bench)),
  ];
}

/** Without these CRDs, the apply of a HelmRelease is predicted to fail. */
async function installFluxKinds({ write, time }: Bench): Promise<void> {
  const printCrd = (group: string, version: string, kind: string, plural: string): string =>
    `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: ${plural}.${group}}
spec:
  group: ${group}
  scope: Namespaced
  names: {kind: ${kind}, plural: ${plural}}
  versions:
  - {name: ${version}, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}
`;
  write({
    "crds/release.yaml": printCrd("helm.toolkit.fluxcd.io", "v2", "HelmRelease", "helmreleases"),
    "crds/repository.yaml": printCrd("source.toolkit.fluxcd.io", "v1", "HelmRepository", "helmrepositories"),
  });
  await time("crds", ["kubectl", "apply", "-f", "."], /created/);
  await time("crds", ["kubectl", "wait", "--for=condition=Established", "-f", "."], /condition met/);
}

function releaseText(name: string, values = "replicas: 2"): string {
  return `apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: ${name}, namespace: default}
spec:
  chart: {spec: {chart: shop, version: 1.0.0, sourceRef: {kind: HelmRepository, name: charts}}}
  values:
    ${values}
`;
}

/**
 * Publishes a chart on loopback, fetches it once, and stops the server. Of its 20 templates 6 are enabled, as is usual
 * in public charts.
 */
async function fillCache({ write, time, root }: Bench): Promise<void> {
  const parts = Array.from({ length: 20 }, (_, index) => `part${index}`);
  const template = (part: string): string =>
    `{{- if .Values.${part}.enabled }}\n${deploymentText(`{{ .Release.Name }}-${part}`, `{{ .Values.${part}.image }}`)}  replicas: {{ .Values.replicas }}\n{{- end }}\n`;
  write({
    "shop/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
    "shop/values.yaml": `replicas: 1\n${parts.map((part, index) => `${part}: {enabled: ${index < 6}, image: "main:1"}\n`).join("")}`,
    ...Object.fromEntries(parts.map((part) => [`shop/templates/${part}.yaml`, template(part)])),
  });
  await time(".", ["sh", "-c", "helm package shop && helm repo index ."], /Successfully/);
  const server = createServer(({ url = "" }, response) =>
    response.end(readFileSync(path.join(root, path.basename(url)))),
  );
  await once(server.listen(0, "127.0.0.1"), "listening");
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const names = Array.from({ length: releaseCount }, (_, index) => `release${index}`);
  write({
    "releases/source.yaml": `apiVersion: source.toolkit.fluxcd.io/v1\nkind: HelmRepository\nmetadata: {name: charts, namespace: default}\nspec: {url: "${url}"}\n`,
    ...Object.fromEntries(names.map((name) => [`releases/${name}.yaml`, releaseText(name)])),
  });
  const fetch = [
    "env",
    `KUBECTL_OWNERSHIP_CACHE=${root}/cache`,
    ...cli,
    "check",
    "-f",
    "release0.yaml",
    "--fetch=127.0.0.1",
  ];
  await time("releases", fetch, /7 to create/).finally(() => server.close());
}

async function editRows({ time, root, env }: Bench): Promise<readonly Row[]> {
  await time("releases", ["helm", "install", "release0", archive, "--set", "replicas=2"], /deployed/);
  await time("releases", ["kubectl", "scale", "deployment/release0-part0", "--replicas=50"], /scaled/);
  const [helm = 0] = await measureInTurns(5, () => time("releases", ["helm", "template", "one", archive], /part5/));
  const bundle = path.join(import.meta.dirname, "../../dist/server.cjs");
  const child = spawn(process.execPath, [...serverHeapLimits, bundle, "--stdio"], {
    stdio: ["pipe", "pipe", "inherit"],
    env: { ...env, HOME: root, KUBECTL_OWNERSHIP_CACHE: `${root}/cache` },
  });
  const folderUri = pathToFileURL(path.join(root, "releases")).href;
  const settings = { cluster: { connect: "auto" } };
  const client = await startLspClient(new StreamMessageReader(child.stdout), new StreamMessageWriter(child.stdin), {
    folderUri,
    settings,
  });
  const uri = `${folderUri}/release0.yaml`;
  const answers: number[] = [];

  async function hasFinding(text: string): Promise<boolean> {
    const start = performance.now();
    const diagnostics = await client.diagnostics(uri);
    answers.push(performance.now() - start);
    return JSON.stringify(diagnostics).includes(text);
  }

  async function timeEdit(values: string, text: string, isExpected: boolean): Promise<number> {
    const start = performance.now();
    await client.change(uri, releaseText("release0", values));
    await client.until(
      () => hasFinding(text),
      (found) => found === isExpected,
    );
    return performance.now() - start;
  }

  const printed: number[] = [];
  const switched: number[] = [];
  try {
    await client.open(uri, releaseText("release0"));
    await client.until(() => hasFinding("replicas 50 →"), Boolean, 60_000);
    answers.length = 0;
    for (let replicas = 3; replicas < 10; replicas++)
      printed.push(await timeEdit(`replicas: ${replicas}`, `replicas 50 → ${replicas}`, true));
    for (const enabled of [false, true, false, true, false, true, false])
      switched.push(await timeEdit(`replicas: 9\n    part0: {enabled: ${enabled}}`, "replicas 50 →", enabled));
  } finally {
    await client.stop();
  }
  const budget = 2 * helm + 300;
  return [
    ratioRow(
      "findings after editing a printed value / (2 × helm template + 300 ms)",
      percentile(printed, 0.5),
      budget,
      1,
    ),
    ratioRow("the same for a value that switches an object off or on", percentile(switched, 0.5), budget, 1),
    ratioRow("slowest answer during those edits / helm template", Math.max(...answers), helm, 1),
  ];
}

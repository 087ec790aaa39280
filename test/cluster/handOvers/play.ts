/**
 * Moves a Deployment from one tool to another while its file drops a label, an env item and a container, and changes a
 * shared value. Throws unless we predict what stays, and our cure removes it, holds over two applies, and removes
 * nothing that its preview did not list.
 */
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import type { JsonFinding, JsonReport } from "../../../server/cli/reports/jsonReport.ts";
import { runCommandLine } from "../../../server/cli/run.ts";
import type { Cluster } from "../../../server/io/cluster/ports.ts";
import { toolPathEnvVariables } from "../../../server/io/files/programs/findTool.ts";
import type { RetiredObject } from "../../../server/repositoryPlan/migrate/retirements.ts";
import type { ClusterClient } from "../connect.ts";
import { programsIn } from "../repositories/programs.ts";
import { runProgram } from "../runProgram.ts";
import type { DeployTool, Site } from "./tools.ts";

export interface HandOver {
  readonly from: DeployTool;
  readonly to: DeployTool;
  /** `later`: the new tool first applies the unchanged file. */
  readonly timing: "later" | "at once";
  readonly namespace: string;
}

export interface Stage {
  readonly cluster: ClusterClient;
  /** Our own connection, which all cases share so that the schemas are read once. */
  readonly connection: Cluster;
  /** The folder of Helm 3 and 4. */
  readonly deployers: string;
}

/**
 * What the real tools did: the Deployment before the edit's apply, after it, and after the cure and two more applies.
 */
export interface HandOverOutcome {
  readonly stays: boolean;
  readonly manifest: string;
  readonly checkArguments: readonly string[];
  readonly before: unknown;
  readonly after: unknown;
  readonly cured: unknown;
}

export const droppedFields: readonly string[] = [
  ".metadata.labels.tier",
  '.spec.template.spec.containers[name="debugger"]',
  '.spec.template.spec.containers[name="web"].env[name="OLD"]',
];

function printManifest(namespace: string, version: "old" | "new"): string {
  const inOld = (text: string): string => (version === "old" ? text : "");
  return `apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
  namespace: ${namespace}
  labels: {app: web${inOld(", tier: front")}}
spec:
  replicas: 2
  selector:
    matchLabels: {app: web}
  template:
    metadata:
      labels: {app: web}
    spec:
      containers:
        - name: web
          image: web:${version === "old" ? 1 : 2}
          env: [{name: MODE, value: safe}${inOld(", {name: OLD, value: x}")}]
${inOld('        - {name: debugger, image: "debugger:1"}\n')}`;
}

export async function playHandOver(stage: Stage, handOver: HandOver): Promise<HandOverOutcome> {
  const root = mkdtempSync(join(tmpdir(), "hand-over-"));
  try {
    return await play(stage, handOver, root);
  } finally {
    rmSync(root, { recursive: true, force: true });
  }
}

async function play(
  { cluster, connection, deployers }: Stage,
  { from, to, timing, namespace }: HandOver,
  root: string,
): Promise<HandOverOutcome> {
  const programs = programsIn(root, cluster, deployers);
  const site: Site = {
    namespace,
    write(name, text) {
      mkdirSync(dirname(join(root, name)), { recursive: true });
      writeFileSync(join(root, name), text);
    },
    run: (program, args, input = "") => programs.run(program, args, { input }),
  };
  const oldManifest = printManifest(namespace, "old");
  const manifest = printManifest(namespace, "new");
  const readLive = async (): Promise<unknown> =>
    JSON.parse((await cluster.request({ path: `/apis/apps/v1/namespaces/${namespace}/deployments/web` })).text);
  let isInstalled = false;
  async function deploy(tool: DeployTool, text: string, isForced: boolean): Promise<void> {
    const { code, stderr } = await tool.deploy(site, text, isForced);
    assert.equal(code, 0, `${tool.name} failed: ${stderr}`);
    isInstalled ||= tool.helm !== undefined && to.helm !== undefined;
  }
  async function runOurs<Report>(args: readonly string[]): Promise<Report> {
    const stdout: string[] = [];
    const stderr: string[] = [];
    // What Helm 3 removes depends on its last release.
    const releaseFlags = to.helm === "helm3" && isInstalled ? ["--read-release"] : [];
    const checkArguments = [
      ...to.prepare(site, manifest),
      ...releaseFlags,
      `--kubeconfig=${cluster.kubeconfig}`,
      "-o",
      "json",
    ];
    await runCommandLine([...args, ...checkArguments], {
      cwd: root,
      variables: { PATH: process.env.PATH, [toolPathEnvVariables.helm]: join(deployers, to.helm ?? "helm4") },
      isStdoutTerminal: false,
      stdout: (text) => stdout.push(text),
      stderr: (text) => stderr.push(text),
      stdin: async () => Buffer.alloc(0),
      now: Date.now,
      cluster: async () => ({ ...connection, dispose: () => undefined }),
      version: () => "0.0.0",
    });
    assert.notEqual(stdout.length, 0, stderr.join(""));
    return JSON.parse(stdout.join(""));
  }
  const check = async (): Promise<readonly JsonFinding[]> => (await runOurs<JsonReport>(["check"])).findings;

  await cluster.create({ apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } });
  await deploy(from, oldManifest, false);
  // Helm 4 goes on with the release of Helm 3, and the reverse.
  if (from.helm === undefined || to.helm === undefined) await from.letGo?.(site);
  if (timing === "later") await deploy(to, oldManifest, true);
  const before = await readLive();
  const findingsBefore = await check();
  await deploy(to, manifest, true);
  const after = await readLive();
  const findingsAfter = await check();
  const stayingFields = droppedFields.filter((path) => listLeaves(after).some(([leaf]) => isAtOrBelow(leaf, path)));
  assert.deepEqual(
    listFieldsSaidToStay(findingsBefore),
    stayingFields,
    `before the apply: ${printFindings(findingsBefore)}`,
  );
  assert.deepEqual(
    listFieldsSaidToStay(findingsAfter),
    stayingFields,
    `after the apply: ${printFindings(findingsAfter)}`,
  );
  const outcome = {
    stays: stayingFields.length > 0,
    manifest,
    checkArguments: to.prepare(site, manifest),
    before,
    after,
  };
  if (!outcome.stays) return { ...outcome, cured: after };

  const [finding, ...otherFindings] = findingsAfter;
  assert.deepEqual(otherFindings, [], "one finding for the object and its former deployer");
  const { objects } = await runOurs<{ objects: readonly RetiredObject[] }>(["migrate", "--retire=all"]);
  assert.equal(objects[0]?.command, finding?.command, "migrate --retire gives the finding's command");
  const environment = { PATH: `${dirname(cluster.kubectlPath)}${delimiter}${process.env.PATH}`, HOME: cluster.folder };
  const runCure = () => runProgram("sh", ["-c", finding?.command ?? "false"], { environment });
  // A controller writes the status between the check and the cure.
  await programs.must("kubectl", [
    "patch",
    "deployment/web",
    `--namespace=${namespace}`,
    "--subresource=status",
    "--type=merge",
    "-p",
    '{"status":{"observedGeneration":1}}',
  ]);
  const { code, stderr } = await runCure();
  assert.equal(code, 0, stderr);
  const patched = await readLive();
  await runCure();
  assert.deepEqual(listLeaves(await readLive()), listLeaves(patched), "a second run of the cure changes no value");
  await deploy(to, manifest, false);
  const afterFirstApply = listLeaves(await readLive());
  await deploy(to, manifest, false);
  const cured = await readLive();
  assert.deepEqual(listLeaves(cured), afterFirstApply, "the second apply changes nothing");
  const remaining = new Map(afterFirstApply);
  const lostPaths = listLeaves(after).flatMap(([path, value]) => (remaining.get(path) === value ? [] : path));
  const previewed = objects[0]?.removed ?? [];
  assert.deepEqual(
    lostPaths.filter((path) => !previewed.some((listed) => isAtOrBelow(path, listed))),
    [],
    `lost beside ${previewed}`,
  );
  assert.deepEqual(
    [...droppedFields, ...previewed].filter((listed) => afterFirstApply.some(([path]) => isAtOrBelow(path, listed))),
    [],
    "still there",
  );
  assert.equal(printFindings(await check()), "");
  return { ...outcome, cured };
}

export function listFieldsSaidToStay(findings: readonly JsonFinding[]): readonly string[] {
  return findings
    .flatMap(({ code, message, fields = [] }) =>
      code === "left-behind" && message.includes(" won't delete ") ? fields : [],
    )
    .toSorted();
}

function printFindings(findings: readonly JsonFinding[]): string {
  return findings.map(({ code, message }) => `${code}: ${message}`).join("\n");
}

function isAtOrBelow(path: string, ancestor: string): boolean {
  return path === ancestor || path.startsWith(`${ancestor}.`) || path.startsWith(`${ancestor}[`);
}

const serverSetPaths = [".status", ".metadata.managedFields", ".metadata.resourceVersion", ".metadata.generation"];

/** Each scalar with its path in kubectl's notation. All lists of this Deployment are keyed by name. */
function listLeaves(value: unknown, path = ""): readonly (readonly [string, unknown])[] {
  if (serverSetPaths.includes(path)) return [];
  if (Array.isArray(value))
    return value.flatMap((item) => listLeaves(item, `${path}[name=${JSON.stringify(item.name)}]`));
  if (typeof value !== "object" || value === null) return [[path, value]];
  return Object.entries(value).flatMap(([key, child]) => listLeaves(child, `${path}.${key}`));
}

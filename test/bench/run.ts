/**
 * `npm run bench [-- --only NAME,NAME] [--large] [--json FILE]`: the speed of the built language server and command
 * line. `--only` takes a group or one of its parts, such as `flux` or `flux/deployed`. The groups that need a cluster
 * run if `npm run test:cluster` has built kube-apiserver. Exits 1 if a target is missed.
 *
 * `--repository FOLDER [--path SUBFOLDER]` and `--charts FOLDER` replace the generated input of `flux` and `chart`.
 * `--baseline FILE` is the `server.cjs` of an earlier commit, with which `editor`, `views` and `flux/editor` compare.
 * `typing` and `growth` run it in place of ours. `--files FILE,FILE` adds manifests of your own to `typing`.
 * `audit` and `flux/large` take minutes, and run only with `--large` or `--only`.
 */

import { spawnSync } from "node:child_process";
import { networkInterfaces } from "node:os";
import { auditRows } from "./auditRows.ts";
import { chartRows } from "./chartRows.ts";
import { printTable, type Row, readFlags, writeJson } from "./figures.ts";
import { fluxRows } from "./fluxRows.ts";
import { compareWithYamlServer, longFile, overlay, previewAndViews, smallFile, starts } from "./offline.ts";
import { type Bench, deploymentRows, withBench } from "./plans.ts";
import { builtPrograms } from "./programs.ts";
import { remoteChartRows } from "./remoteCharts.ts";
import { resolveRows } from "./resolveRows.ts";
import { shapes } from "./scenes.ts";
import { verifyRows } from "./verifyRows.ts";
import { growthRows, typingParts, typingRows } from "./wholeCostRows.ts";

type Rows = readonly Row[];

interface Group {
  readonly parts: readonly string[];
  /** Undefined if the group needs the server, and that is not built. */
  measure(parts: readonly string[]): Promise<Rows | undefined>;
}

const { only, large = false, repository, charts, files } = readFlags();
const requestedNames = only?.split(",");

const groups: Readonly<Record<string, Group>> = {
  editor: inParts({
    start: starts,
    peer: compareWithYamlServer,
    keystroke: smallFile,
    long: longFile,
    base: overlay,
  }),
  views: { parts: [""], measure: previewAndViews },
  resolve: { parts: [""], measure: resolveRows },
  typing: { parts: typingParts, measure: (parts) => onServer((bench) => typingRows(bench, parts)) },
  growth: { parts: Object.keys(shapes), measure: (parts) => onServer((bench) => growthRows(bench, parts)) },
  deployments: { parts: [""], measure: () => onServer(deploymentRows) },
  flux: {
    parts: ["empty", "large", "deployed", "editor", "changed"],
    measure: (parts) => onServer((bench) => fluxRows(bench, parts)),
  },
  verify: { parts: [""], measure: () => onServer(verifyRows) },
  audit: { parts: [""], measure: () => onServer(auditRows) },
  chart: { parts: [""], measure: () => onServer(chartRows) },
  releases: { parts: [""], measure: () => onServer(remoteChartRows) },
};

const hasNetwork = Object.values(networkInterfaces()).some((addresses) => addresses?.some(({ internal }) => !internal));
process.exitCode =
  (repository ?? charts ?? files) !== undefined && hasNetwork ? runInNetworkNamespace() : await measureAll();

function inParts(measureByPart: Readonly<Record<string, () => Promise<Rows>>>): Group {
  return {
    parts: Object.keys(measureByPart),
    async measure(parts) {
      const rows: Row[] = [];
      for (const [part, measure] of Object.entries(measureByPart))
        if (parts.includes(part)) rows.push(...(await measure()));
      return rows;
    },
  };
}

async function onServer(measure: (bench: Bench) => Promise<Rows>): Promise<Rows | undefined> {
  return builtPrograms() === undefined ? undefined : withBench(measure);
}

function isRequested(group: string, part: string): boolean {
  const isDefault = large || group !== "audit";
  return (
    requestedNames?.includes(`${group}/${part}`) ||
    ((requestedNames?.includes(group) ?? isDefault) && (large || part !== "large"))
  );
}

async function measureAll(): Promise<number> {
  const names = Object.entries(groups).flatMap(([name, { parts }]) => [
    name,
    ...parts.filter(Boolean).map((part) => `${name}/${part}`),
  ]);
  if (requestedNames?.some((name) => !names.includes(name)))
    throw new Error(`--only takes some of ${names.join(", ")}`);
  const tables: Record<string, Rows> = {};
  for (const [name, { parts, measure }] of Object.entries(groups)) {
    const requestedParts = parts.filter((part) => isRequested(name, part));
    if (requestedParts.length === 0) continue;
    const rows = await measure(requestedParts);
    if (rows === undefined)
      console.log(`Skipped: ${name}. kube-apiserver is not built; \`npm run test:cluster\` builds it.\n`);
    else printTable(`${name}: times in ms`, rows);
    tables[name] = rows ?? [];
  }
  writeJson(tables);
  return Object.values(tables).some((rows) => rows.some(({ ok }) => ok === false)) ? 1 : 0;
}

/** Runs this script again where only loopback exists, since Helm and kustomize fetch what a stranger's input names. */
function runInNetworkNamespace(): number {
  const flags = process.getuid?.() === 0 ? ["--net"] : ["--net", "--map-root-user"];
  const command = ["sh", "-c", 'ip link set lo up && exec "$@"', "sh", process.execPath, ...process.argv.slice(1)];
  const { status, error } = spawnSync("unshare", [...flags, ...command], { stdio: "inherit" });
  if (error !== undefined)
    console.error(`--repository, --charts and --files need Linux with unshare and ip: ${error.message}`);
  return status ?? 1;
}

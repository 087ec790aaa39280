/** The CPU time of the command line and its child processes: a small change against a whole check, and a whole check against earlier releases. */
import { cpSync } from "node:fs";
import path from "node:path";
import { createArgoRepository } from "./argoRepository.ts";
import { percentile, type Row, readFlags, takeTurns } from "./figures.ts";
import { createFluxRepository } from "./fluxRepository.ts";
import { deployment } from "./inputs.ts";
import { deploymentText, monorepoFiles } from "./monorepo.ts";
import { type Bench, cli, memoryRow, ratioRow, type Timed } from "./plans.ts";

type Files = Readonly<Record<string, string>>;

const git = "git -c user.name=bench -c user.email=bench@example.org -c gc.auto=0";

/** The parts of the group `cost`. Each needs a server of its own, since most plan against an empty cluster. */
export const costRowsByPart: Readonly<Record<string, (bench: Bench) => Promise<readonly Row[]>>> = {
  overlay: changedOverlayRows,
  unaffected: unaffectedCommitRows,
  files: manyFileRows,
  flux: fluxRepositoryRows,
  deployments: changedDeploymentRows,
};

function within(folder: string, files: Files): Files {
  return Object.fromEntries(Object.entries(files).map(([name, text]) => [`${folder}/${name}`, text]));
}

function createFiles(count: number, print: (name: string) => string): Files {
  return Object.fromEntries(Array.from({ length: count }, (_, index) => [`web${index}.yaml`, print(`web${index}`)]));
}

function commitAll({ time }: Bench, folder: string): Promise<Timed> {
  return time(folder, ["sh", "-c", `${git} init && ${git} add . && ${git} commit -m all`], /files changed/);
}

/** Compares runs with those of the commit's build in the folder of `--earlier`. */
async function compareWithEarlier(
  { name, commit, limit, runs }: { readonly name: string; readonly commit: string; readonly limit: number; readonly runs: number },
  run: (program: readonly string[]) => Promise<Timed>,
): Promise<{ readonly row: Row; readonly samples: readonly Timed[] }> {
  const { earlier } = readFlags();
  const programs = earlier === undefined ? [cli] : [cli, [process.execPath, path.resolve(earlier, commit, "dist", "cli.cjs")]];
  const [samples = [], earlierSamples = []] = await takeTurns(programs, runs, run);
  const [ourTimes = [], earlierTimes = []] = [samples, earlierSamples].map((list) => list.map(({ cpuMs }) => cpuMs));
  const row = ratioRow(`${name} / ${commit}`, percentile(ourTimes, 0.5), percentile(earlierTimes, 0.5), limit);
  if (earlier === undefined) return { samples, row: { ...row, target: "needs --earlier", ok: undefined } };
  const pairs = ourTimes.map((cpuMs, index) => `${cpuMs}/${earlierTimes[index]}`).join(" ");
  return { samples, row: { ...row, figures: { ...row.figures, samples: pairs } } };
}

async function changedOverlayRows(bench: Bench): Promise<readonly Row[]> {
  const check = (expected: RegExp, ...flags: readonly string[]): Promise<Timed> =>
    bench.time("overlays", [...cli, "check", "-f", "apps", "-R", ...flags], expected);
  bench.write(monorepoFiles("overlays", 2000));
  await commitAll(bench, "overlays");
  await bench.time("overlays", ["sh", "-c", 'echo "  paused: true" | tee -a apps/app7/prod/size.yaml'], /paused/);
  const changedTimes: number[] = [];
  async function checkChanged(runs: number): Promise<void> {
    for (let run = 0; run < runs; run++) changedTimes.push((await check(/: 6 to create/, "--changed-since", "HEAD")).cpuMs);
  }
  // The machine's speed drifts during the long run, so the short ones stand on both sides of it.
  await checkChanged(4);
  const whole = await check(/12000 to create/);
  await checkChanged(3);
  const row = ratioRow("one changed overlay / all 2,000", percentile(changedTimes, 0.5), whole.cpuMs, 0.05);
  return [{ ...row, figures: { ...row.figures, samples: changedTimes.join(" ") } }];
}

async function unaffectedCommitRows(bench: Bench): Promise<readonly Row[]> {
  const check = (expected: RegExp, ...flags: readonly string[]): Promise<Timed> =>
    bench.time("argo", [...cli, "check", "-f", "platform", "-R", ...flags], expected);
  bench.write(within("argo", createArgoRepository(40)));
  await commitAll(bench, "argo");
  bench.write({
    "argo/platform/notes/service7/design.md": "# Another design\n",
    "argo/platform/notes/service7/.status.yaml": "state: done\n",
  });
  const changed = await check(/^0 objects/, "--changed-since", "HEAD");
  const whole = await check(/80 to create/);
  return [ratioRow("a commit that affects no unit of an ApplicationSet / a whole check", changed.cpuMs, whole.cpuMs, 0.15)];
}

async function manyFileRows({ write, time }: Bench): Promise<readonly Row[]> {
  const savedObjects = path.join(import.meta.dirname, "..", "..", "examples", "live");
  write(within("many", createFiles(20_000, deployment)));
  const { row, samples } = await compareWithEarlier({ name: "20,000 files offline", commit: "afcf1a80", limit: 0.6, runs: 1 }, (program) =>
    time("many", [...program, "check", "-f", ".", "--live", savedObjects], /20000 objects/),
  );
  // 600 MiB.
  return [row, ...samples.map((sample) => memoryRow(sample, 614))];
}

async function fluxRepositoryRows(bench: Bench): Promise<readonly Row[]> {
  const { repository, path: folder = "kubernetes" } = readFlags();
  if (repository === undefined) bench.write(within("units", createFluxRepository(300)));
  else cpSync(repository, path.join(bench.root, "units"), { recursive: true, filter: (file) => path.basename(file) !== ".git" });
  await commitAll(bench, "units");
  const { row } = await compareWithEarlier(
    { name: "a Flux repository of 500 units on an empty cluster", commit: "362a90f0", limit: 0.8, runs: 1 },
    (program) => bench.time("units", [...program, "check", "-R", "-f", folder], /to create/),
  );
  return [row];
}

async function changedDeploymentRows({ write, time }: Bench): Promise<readonly Row[]> {
  const writeAll = (image: string): void =>
    write(
      within(
        "plain",
        createFiles(500, (name) => deploymentText(name, image)),
      ),
    );
  writeAll("main:1");
  await time("plain", ["kubectl", "apply", "--server-side", "-f", "."], /web499/);
  writeAll("main:2");
  const { row } = await compareWithEarlier({ name: "500 changed Deployments", commit: "362a90f0", limit: 1, runs: 3 }, (program) =>
    time("plain", [...program, "check", "-f", "."], /500 to update/),
  );
  return [row];
}

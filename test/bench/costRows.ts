/** The cost of the command line and its child processes: a commit that affects nothing, and very many files. */
import path from "node:path";
import { createArgoRepository } from "./argoRepository.ts";
import type { Row } from "./figures.ts";
import { deployment } from "./inputs.ts";
import { type Bench, cli, memoryRow, ratioRow, type Timed } from "./plans.ts";

type Files = Readonly<Record<string, string>>;

const git = "git -c user.name=bench -c user.email=bench@example.org -c gc.auto=0";

/** The parts of the group `cost`. Each needs a server of its own, since most plan against an empty cluster. */
export const costRowsByPart: Readonly<Record<string, (bench: Bench) => Promise<readonly Row[]>>> = {
  unaffected: unaffectedCommitRows,
  files: manyFileRows,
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
  return [
    ratioRow("a commit that affects no unit of an ApplicationSet / a whole check", changed.cpuMs, whole.cpuMs, 0.15),
  ];
}

async function manyFileRows({ write, time }: Bench): Promise<readonly Row[]> {
  const savedObjects = path.join(import.meta.dirname, "..", "..", "examples", "live");
  write(within("many", createFiles(20_000, deployment)));
  const run = await time("many", [...cli, "check", "-f", ".", "--live", savedObjects], /20000 objects/);
  // 600 MiB.
  return [
    { name: "20,000 files offline", figures: { ours: run.cpuMs }, target: "", ok: undefined },
    memoryRow(run, 614),
  ];
}

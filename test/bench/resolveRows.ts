/** `resolve` with 400 conflicts against 100, in one object and in as many. It compares with a dump, and needs no server. */
import { spawnSync } from "node:child_process";
import { withTemporaryFolder, writeFiles } from "../../server/io/files/temporaryFolder.ts";
import { conflictingKeysFlags, printConflictingKeys } from "../support/conflictingKeys.ts";
import { percentile, type Row, takeTurns } from "./figures.ts";
import { cli, ratioRow } from "./plans.ts";

type Files = Readonly<Record<string, string>>;

const shapes: Readonly<Record<string, (conflictCount: number) => Files>> = {
  "one object": (conflictCount) => printConflictingKeys(1, conflictCount),
  "as many objects": (conflictCount) => printConflictingKeys(conflictCount, 1),
};
const uses = [
  { name: "resolve", flags: [], expected: /Choose for \d+ open fields/ },
  { name: "resolve --choose-all", flags: ["--choose-all", "some-operator=take-theirs"], expected: /^\+ {2}k0: live$/m },
];

function timeResolve(files: Files, flags: readonly string[], expected: RegExp): Promise<number> {
  return withTemporaryFolder(async (cwd) => {
    await writeFiles(new Map(Object.entries(files)), cwd);
    const [program = "", ...args] = [...cli, "resolve", ...conflictingKeysFlags.split(" "), ...flags];
    const start = performance.now();
    const { stdout, stderr } = spawnSync(program, args, { cwd, encoding: "utf8" });
    if (!expected.test(stdout)) throw new Error(`resolve did not print ${expected}:\n${stdout.slice(-1000)}${stderr}`);
    return performance.now() - start;
  });
}

export async function resolveRows(): Promise<readonly Row[]> {
  const rows: Row[] = [];
  for (const [shape, printFiles] of Object.entries(shapes))
    for (const { name, flags, expected } of uses) {
      const samples = await takeTurns([400, 100], 3, (count) => timeResolve(printFiles(count), flags, expected));
      const [many = 0, few = 0] = samples.map((times) => percentile(times, 0.5));
      rows.push(ratioRow(`${name}, 400 conflicts in ${shape} / 100`, many, few, 5));
    }
  return rows;
}

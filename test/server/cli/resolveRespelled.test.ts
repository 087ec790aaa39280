/** A controller that updates a custom resource through its Go types respells values, and takes the whole list. */
import { writeFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { parse, stringify } from "yaml";
import { cli } from "../../support/cli.ts";
import { printOpenDefinition, setUp } from "../../support/resolve.ts";

const task = (image: string, cpu: string | number, rest: object = {}) => ({
  name: "encode",
  image,
  resources: { limits: { cpu } },
  ...rest,
});

interface History {
  readonly base?: object;
  readonly mine: object;
  readonly theirs: object;
  readonly manager?: string;
}

interface Resolution {
  readonly intent: string;
  readonly recommended: boolean;
  readonly nextApply: string;
}

async function play({ base, mine, theirs, manager = "batch-controller" }: History) {
  const lastApplied = JSON.stringify({ spec: { tasks: [base] } });
  const metadata = `metadata:\n  annotations:\n    kubectl.kubernetes.io/last-applied-configuration: '${lastApplied}' # @kubectl-last-applied\n`;
  const { root, read } = setUp(
    `apiVersion: example.com/v1\nkind: Worker\n${stringify({ spec: { tasks: [mine] } })}`,
    `${base ? metadata : ""}spec:\n  tasks: ${JSON.stringify([theirs])} # @${manager}=Update\n`,
  );
  writeFileSync(path.join(root, "crd.yaml"), printOpenDefinition("example.com", "Worker"));
  const run = (line: string) =>
    cli(`${line} -f web.yaml --live live.json --crds crd.yaml --field-manager kubectl --server-side`, { cwd: root });
  const resolutions: readonly Resolution[] = JSON.parse((await run("resolve -o json")).stdout).fields[0].resolutions;
  return {
    run,
    readTask: () => parse(read()).spec.tasks[0],
    recommended: resolutions.find(({ recommended }) => recommended)?.intent,
    nextApply: Object.fromEntries(resolutions.map(({ intent, nextApply }) => [intent, nextApply])),
  };
}

test.each([
  ["a quantity", ["2000m", {}], ["2", {}]],
  ["a number", [2, {}], ["2", {}]],
  ["a duration", ["2", { timeout: "90m" }], ["2", { timeout: "1h30m0s" }]],
  ["a quantity, and zero values", ["2000m", { paused: false }], ["2", { retry: {} }]],
] as const)(
  "a merge keeps the user's edit, takes the notation of %s, and promises no more",
  async (_, [cpu, rest], [liveCpu, liveRest]) => {
    const { run, readTask, recommended, nextApply } = await play({
      base: task("encoder:1", cpu, rest),
      mine: task("encoder:2", cpu, rest),
      theirs: task("encoder:1", liveCpu, liveRest),
    });
    expect([recommended, nextApply.merge]).toEqual(["merge", "contestedIfRewritten"]);
    expect(nextApply["keep-mine"]).not.toBe("holds");
    expect((await run("resolve --yes --write")).stdout).toContain("Apply once with --force-conflicts");
    expect(readTask()).toEqual(task("encoder:2", liveCpu, liveRest));
  },
);

const edited = { mine: task("encoder:2", "2000m"), theirs: task("encoder:1", "2") };

test("check names the respelled value", async () => {
  const { stdout } = await (await play({ ...edited, base: task("encoder:1", "2000m") })).run("check --verbose");
  expect(stdout).toMatch(/- +cpu: "2" +theirs\n.*\+ image: encoder:2\n/s);
  expect(stdout).toContain('write cpu as "2", then apply once with --force-conflicts');
});

test("force is recommended once the file has their notation", async () => {
  const history = { ...edited, base: task("encoder:1", "2000m"), mine: task("encoder:2", "2") };
  const { recommended, nextApply } = await play(history);
  expect([recommended, nextApply["keep-mine"]]).toEqual(["keep-mine", "contestedIfRewritten"]);
});

test("without a base nothing is recommended, and the merge keeps the user's values in their notation", async () => {
  const { run, readTask, recommended, nextApply } = await play(edited);
  expect([recommended, nextApply.merge]).toEqual([undefined, "contestedIfRewritten"]);
  await run("resolve --choose tasks=merge --write");
  expect(readTask()).toEqual(task("encoder:2", "2"));
});

test("a version that reads as the same number is not respelled", async () => {
  const { run, readTask } = await play({
    mine: task("encoder:2", "2000m", { version: "1.10" }),
    theirs: task("encoder:1", "2", { version: "1.1" }),
  });
  await run("resolve --choose tasks=merge --write");
  expect(readTask()).toEqual(task("encoder:2", "2", { version: "1.10" }));
});

test("a merge does not hold if the user's new value will be respelled too", async () => {
  const { nextApply } = await play({
    base: task("encoder:1", "2000m", { timeout: "5m" }),
    mine: task("encoder:1", "3000m", { timeout: "5m" }),
    theirs: task("encoder:1", "2", { timeout: "5m0s" }),
  });
  expect(nextApply.merge).toMatch(/^contested/);
});

test.each([
  ["the user's own respelling", { ...edited, base: task("encoder:1", "2") }],
  ["a respelling by hand", { ...edited, base: task("encoder:1", "2000m"), manager: "kubectl-edit" }],
])("%s needs no merge", async (_, history) => {
  const { recommended, nextApply } = await play(history);
  expect([recommended, nextApply.merge]).toEqual(["keep-mine", undefined]);
});

test.each([
  ["holds until they write again if they only dropped a zero value", { paused: false }, {}, /^contestedIfRewritten$/],
  ["does not hold if they changed a value too", { paused: false, shards: 1 }, { shards: 4 }, /^contested/],
])("taking theirs %s", async (_, rest, liveRest, expected) => {
  const base = task("encoder:1", "2", rest);
  const { nextApply } = await play({ base, mine: base, theirs: task("encoder:1", "2", liveRest) });
  expect(nextApply["take-theirs"]).toMatch(expected);
});

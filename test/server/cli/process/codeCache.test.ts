/** Each case runs in a process of its own, since the cache is written at exit. */
import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync, truncateSync, utimesSync, writeFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { warmUpRuns } from "../../../../server/cli/process/codeCache.ts";
import { folderWith } from "../../../support/folder.ts";

const codeCache = new URL("../../../../server/cli/process/codeCache.ts", import.meta.url).href;
const printing = (word: string): string =>
  `const print = () => console.log(require("node:path").basename("/${word}")); print();`;

function install() {
  const { root, write } = folderWith({ "bundle.cjs": printing("first") });
  const bundle = path.join(root, "bundle.cjs");
  const launcher = write(
    "launcher.mjs",
    `import { runWithCodeCache } from "${codeCache}"; runWithCodeCache(${JSON.stringify(bundle)});`,
  );
  return {
    write,
    run: (): string => execFileSync(process.execPath, [launcher], { encoding: "utf8" }).trim(),
    findCache: (): string => path.join(`${bundle}.compiled`, readdirSync(`${bundle}.compiled`).join()),
  };
}

test("the first runs write the cache, and later ones only if it is a day old", () => {
  const { run, findCache } = install();
  for (let count = 0; count < warmUpRuns; count++) expect(run()).toBe("first");
  const warm = readFileSync(findCache());
  expect(run()).toBe("first");
  expect(readFileSync(findCache()).equals(warm)).toBe(true);
  utimesSync(findCache(), 0, 0);
  expect(run()).toBe("first");
  expect(readFileSync(findCache()).equals(warm)).toBe(false);
});

test("an updated bundle of the same length is compiled again", () => {
  const { run, write } = install();
  run();
  write("bundle.cjs", printing("other"));
  expect(run()).toBe("other");
});

test.each<[string, (file: string) => void]>([
  ["empty", (file) => truncateSync(file, 0)],
  ["cut off", (file) => truncateSync(file, 100)],
  ["changed", (file) => writeFileSync(file, readFileSync(file, "latin1").replace("first", "other"), "latin1")],
])("a cache that is %s is replaced", (_, damage) => {
  const { run, findCache } = install();
  run();
  damage(findCache());
  const damaged = readFileSync(findCache());
  expect(run()).toBe("first");
  expect(readFileSync(findCache()).equals(damaged)).toBe(false);
});

test("the bundle runs where no cache can be written", () => {
  const { run, write } = install();
  write("bundle.cjs.compiled", "a file in place of the folder");
  expect(run()).toBe("first");
});

test("a run that has changed V8's flags leaves the cache as it is", () => {
  const { run, write, findCache } = install();
  run();
  const saved = readFileSync(findCache());
  write("bundle.cjs", `require("node:v8").setFlagsFromString("--heap-growing-percent=50"); ${printing("other")}`);
  expect(run()).toBe("other");
  expect(readFileSync(findCache()).equals(saved)).toBe(true);
});

/** No edit writes a hidden value, unless the user has named that one value. */
import { readFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { fromPlainJson } from "../../../shared/fieldpath/value.ts";
import { cli } from "../../support/cli.ts";
import { setUp } from "../../support/resolve.ts";

const password = "planted-Pw-4711";
const hand = "# @kubectl-edit=Update";

const printPod = (container: string, owner = ""): string => `spec:
  selector: {matchLabels: {app: web}}${owner}
  template:
    metadata:
      labels:
        app: web${owner}
    spec:
      containers:
      - name: app${owner}
        image: app:1${owner}
${container}`;

const setUpPod = (mine: string, theirs: string) =>
  setUp(`kind: Deployment\n${printPod(mine)}`, printPod(theirs, " # @ci"));

const unnamedRoutes = ["fix --keep-live", "resolve --choose-all kubectl-edit=take-theirs"];

describe.each([
  "resolve --choose-all kubectl-edit=take-theirs",
  "resolve --choose FIELD=take-theirs",
  "fix --keep-live FIELD",
])("%s", (route) => {
  test.each([
    ["--db-password=#{DB}#", `--db-password=${password}`],
    ["--db-password=an-older-one", `--db-password=${password}`],
    ["--token, '@@TOKEN@@'", `--token, ${password}`],
    ["'%LOGIN_FLAG%'", `--db-password=${password}`],
    ["'--db=pg://app:((pw))@old'", `'--db=pg://app:${password}@new'`],
    ["'--token=#{A}#', '--token=#{B}#'", `--token=${password}1, --token=${password}2`],
    ["--verbose", `--verbose, --token, ${password}`],
  ])("keeps the items %s, and takes the rest", async (mine, theirs) => {
    const { run, read, text } = setUpPod(
      `        args: [${mine.replace(/^--.*#$/, "'$&'")}, --workers=4]\n`,
      `        args: [${theirs}, --workers=8] ${hand}\n`,
    );
    const { stdout, stderr } = await run(`${route.replace("FIELD", "args")} --write`);
    expect(read(), stdout + stderr).toBe(text.replace("workers=4", "workers=8"));
    expect(stdout + stderr).toContain("the apply still conflicts");
    expect(stdout + stderr).not.toContain("planted");
  });

  test("keeps the line of a text, and takes the rest", async () => {
    const print = (word: string, pool: number, owner = ""): string =>
      `data:\n  app.ini: | ${owner}\n    password = ${word}\n    pool = ${pool}\n`;
    const { run, read, text } = setUp(`kind: ConfigMap\n${print("[[db]]", 10)}`, print(password, 40, hand));
    const { stdout, stderr } = await run(`${route.replace("FIELD", "app.ini")} --write`);
    expect(read(), stdout + stderr).toBe(text.replace("10", "40"));
  });
});

test("a choice names the settings that it changes beside a password", async () => {
  const print = (count: number, word: string, owner = ""): string =>
    `data:\n  app.ini: | ${owner}\n    search.query.boolean.maximum_clause_count = ${count}\n    a = b\n    password = ${word}\n`;
  const { run } = setUp(`kind: ConfigMap\n${print(4096, "mine-Pw-1")}`, print(1024, password, hand));
  const { stdout } = await run("resolve -o json");
  expect(stdout).toMatch(/line 1 from [^;]*1024[^;]* to [^;]*4096/);
  expect(stdout).not.toMatch(/planted|mine-Pw/);
});

test("a password that the file has already does not stop an edit of its item", async () => {
  const print = (host: string): string => `        args: ['--db=pg://app:${password}@${host}']`;
  const { run, read } = setUpPod(`${print("old")}\n`, `${print("new")} ${hand}\n`);
  await run("fix --keep-live args --write");
  expect(read()).toContain(`${password}@new`);
});

test("a list whose only change is hidden is left to the user", async () => {
  const { run, read, text } = setUpPod("        args: [--token=a]\n", `        args: [--token=${password}] ${hand}\n`);
  expect((await run("resolve --choose args=take-theirs --write")).stderr).toContain(
    "their change is in a hidden value",
  );
  expect(read()).toBe(text);
});

describe.each([
  ["changed", "        env:\n        - name: API_KEY\n          value: an-older-key\n"],
  ["added", ""],
])("a variable that was %s", (_, mine) => {
  const theirs = `        env:
        - name: API_KEY ${hand}
          value: ${password} ${hand}
        - name: LEVEL ${hand}
          value: debug ${hand}
`;

  test.each([...unnamedRoutes, "fix --keep-live env"])(
    "is not written by %s, unlike the one beside it",
    async (route) => {
      const { run, read } = setUpPod(mine, theirs);
      const { stdout, stderr } = await run(`${route} --write`);
      expect(read(), stdout + stderr).toContain("value: debug");
      expect(read()).not.toContain("planted");
    },
  );

  test("is written if it is named", async () => {
    const { run, read } = setUpPod(mine, theirs);
    const { stderr } = await run("fix --keep-live env[API_KEY].value --write");
    expect(read(), stderr).toContain(password);
    expect(stderr).toContain("writes a hidden value");
  });
});

describe("a saved file", () => {
  const print = (word: string, level: string, owner = ""): string =>
    `data:\n  token: ${word}${owner}\n  app.ini: "password = ${word}\\nlevel = ${level}\\n"${owner}\n`;

  async function checkSaved(level: string, flags = "") {
    const { root } = setUp(`kind: ConfigMap\n${print("mine-Pw-1", level)}`, print(password, "info", " # @ci"));
    const object = fromPlainJson(JSON.parse(readFileSync(path.join(root, "live.json"), "utf8")));
    const inputs = "-f web.yaml --field-manager ci --server-side";
    const cluster = {
      state: "live",
      object,
      source: { from: "cluster", context: "test", namespace: "shop", namespaceAssumed: false },
      readAt: 0,
    } as const;
    await cli(`save ${inputs} --to saved.json${flags}`, { cwd: root, cluster });
    const { stdout } = await cli(`check ${inputs} --live saved.json -o json`, { cwd: root });
    return { saved: readFileSync(path.join(root, "saved.json"), "utf8"), stdout, unit: JSON.parse(stdout).units[0] };
  }

  test("hides a value, which is then not checked and no difference", async () => {
    const { saved, stdout, unit } = await checkSaved("info");
    expect(saved).not.toContain("planted");
    expect(unit.objects[0].rows ?? []).toEqual([]);
    expect(stdout).toContain("the saved file hides app.ini and token");
  });

  test("still shows what changes beside it", async () => {
    expect((await checkSaved("debug")).unit.objects[0].rows).toMatchObject([{ path: ".data.app.ini" }]);
  });

  test("has the value with --show-hidden", async () => {
    const { saved, unit } = await checkSaved("info", " --show-hidden");
    expect(saved).toContain(password);
    expect(unit.objects[0].rows).toHaveLength(2);
  });
});

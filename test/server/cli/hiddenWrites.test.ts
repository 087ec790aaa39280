/** A change with a hidden value is written whole or not at all, and only if the user has named its field. */
import { readFileSync, writeFileSync } from "node:fs";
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

const namedRoutes = ["resolve --choose FIELD=take-theirs", "fix --keep-live FIELD"];

describe.each([
  ["--db-password=an-older-one", `--db-password=${password}`],
  ["--token, an-older-one", `--token, ${password}`],
  ["'--db=pg://app:an-older-one@old'", `'--db=pg://app:${password}@new'`],
  ["--verbose", `--verbose, --token, ${password}`],
])("a list with %s, which they changed", (mine, theirs) => {
  const open = () =>
    setUpPod(`        args: [${mine}, --workers=4]\n`, `        args: [${theirs}, --workers=8] ${hand}\n`);

  test.each([...unnamedRoutes, "resolve --yes", "fix --unowned"])("is left as it is by %s", async (route) => {
    const { run, read, text } = open();
    const { stdout, stderr } = await run(`${route} --write`);
    expect(read()).toBe(text);
    expect(stdout + stderr).not.toMatch(/planted|will then succeed|kubectl patch/);
  });

  test.each(namedRoutes)("is written whole by %s", async (route) => {
    const { run, read, text } = open();
    const { stdout, stderr } = await run(`${route.replace("FIELD", "args")} --write`);
    expect(read(), stdout + stderr).toBe(text.replace(mine, theirs).replace("workers=4", "workers=8"));
    expect(stdout + stderr).toContain("writes a hidden value");
    expect(stdout + stderr).not.toContain("planted");
  });
});

describe.each(namedRoutes)("without a record of the last apply, %s", (route) => {
  test.each([
    ["'--db-password=#{DB}#'", `--db-password=${password}`],
    ["--token, '@@TOKEN@@'", `--token, ${password}`],
    ["'%LOGIN_FLAG%'", `--db-password=${password}`],
    ["'--db=pg://app:((PW))@old'", `'--db=pg://app:${password}@new'`],
    ["'--token=#{A}#', '--token=#{B}#'", `--token=${password}1, --token=${password}2`],
  ])("does not replace the marker in %s", async (mine, theirs) => {
    const { run, read, text } = setUpPod(
      `        args: [${mine}, --workers=4]\n`,
      `        args: [${theirs}, --workers=8] ${hand}\n`,
    );
    const { stdout, stderr } = await run(`${route.replace("FIELD", "args")} --write`);
    expect(read()).toBe(text);
    expect(stdout + stderr).toContain("the file has a placeholder there");
  });
});

describe("a text with a password that they changed", () => {
  const print = (word: string, pool: number, owner = ""): string =>
    `data:\n  app.ini: |${owner}\n    password = ${word}\n    pool = ${pool}\n`;
  const open = () => setUp(`kind: ConfigMap\n${print("changeme", 10)}`, print(password, 40, ` ${hand}`));

  test.each(unnamedRoutes)("is left as it is by %s", async (route) => {
    const { run, read, text } = open();
    const { stdout } = await run(`${route} --write`);
    expect(read()).toBe(text);
    expect(stdout).not.toContain("kubectl patch");
  });

  test.each(namedRoutes)("is written whole by %s", async (route) => {
    const { run, read } = open();
    const { stdout, stderr } = await run(`${route.replace("FIELD", "app.ini")} --write`);
    expect(read(), stdout + stderr).toContain(print(password, 40));
  });
});

describe("a password that another object has too", () => {
  const printMap = (line: string, owner = ""): string => `data:\n  app.ini: |${owner}\n    a = 1\n    ${line}\n`;

  function openBeside(other: string) {
    const workspace = setUp(`kind: ConfigMap\n${printMap("b = 1")}`, printMap(`b = ${password}`, ` ${hand}`));
    const text = `${workspace.text}---\napiVersion: v1\nmetadata: {name: other}\n${other}\n`;
    writeFileSync(path.join(workspace.root, "web.yaml"), text);
    return { ...workspace, text };
  }

  test.each(["resolve --choose-all kubectl-edit=take-theirs", ...namedRoutes])(
    "is refused by %s if that is a Secret",
    async (route) => {
      const { run, read, text } = openBeside(`kind: Secret\nstringData: {word: ${password}}`);
      const { stdout, stderr } = await run(`${route.replace("FIELD", "app.ini")} --write`);
      expect(read()).toBe(text);
      expect(stdout + stderr).toContain("holds the value of a Secret");
    },
  );

  test.each([...unnamedRoutes, ...namedRoutes])("needs the field's name otherwise: %s", async (route) => {
    const { run, read } = openBeside(`kind: ConfigMap\ndata: {password: ${password}}`);
    await run(`${route.replace("FIELD", "app.ini")} --write`);
    expect(read().includes(`b = ${password}`)).toBe(namedRoutes.includes(route));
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

  test.each([...unnamedRoutes, "resolve --choose env[LEVEL]=take-theirs"])("is not written by %s", async (route) => {
    const { run, read } = setUpPod(mine, theirs);
    await run(`${route} --write`);
    expect(read()).not.toContain("planted");
  });

  test("does not hold up the one beside it", async () => {
    const { run, read } = setUpPod(mine, theirs);
    await run("fix --keep-live --write");
    expect(read()).toContain("value: debug");
  });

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

test("naming one added credential does not write the one beside it", async () => {
  const variables = ["DB_PASSWORD", "API_TOKEN"].map(
    (name, index) => `        - name: ${name} ${hand}\n          value: ${password}${index} ${hand}\n`,
  );
  const { run, read } = setUpPod("", `        env:\n${variables.join("")}`);
  await run("resolve --choose env[DB_PASSWORD]=take-theirs --write");
  expect(read()).toContain(`${password}0`);
  expect(read()).not.toContain(`${password}1`);
});

test("two added credentials that share a choice are written only if both are named", async () => {
  const lists = ["args", "command"].map((name, index) => `        ${name}: [--password=${password}${index}] ${hand}\n`);
  const { run, read } = setUpPod("", lists.join(""));
  await run("resolve --choose args=take-theirs --write");
  expect(read()).not.toContain(password);
  const { stdout, stderr } = await run("resolve --choose args=take-theirs --choose command=take-theirs --write");
  expect(read(), stdout + stderr).toMatch(new RegExp(`${password}0[^]*${password}1`));
});

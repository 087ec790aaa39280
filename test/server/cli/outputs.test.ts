/**
 * The whole program as a shell sees it: exit codes, and no terminal escape sequences.
 *
 * @module-tag unix
 * @module-tag slow
 */
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { readdirSync, symlinkSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { runCommandLine } from "../../../server/cli/run.ts";
import { folderWith } from "../../support/folder.ts";
import * as shop from "../../support/shop.ts";

const manifest = 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata: {x: "1"}\n';
const main = path.resolve(import.meta.dirname, "../../../server/cli/main.ts");

async function check(cwd: string, ...args: readonly string[]) {
  const out = { stdout: "", stderr: "" };
  const code = await runCommandLine(args, {
    cwd,
    variables: {},
    isStdoutTerminal: false,
    stdout: (text) => {
      out.stdout += text;
    },
    stderr: (text) => {
      out.stderr += text;
    },
    stdin: async () => new Uint8Array(),
    now: Date.now,
    cluster: async () => {
      throw new Error("no cluster was to be asked");
    },
    version: () => "1",
  });
  return { code, ...out };
}

const utf16 = (text: string): string => [...text].map((character) => `${character}\0`).join("");

test.each<[string, Readonly<Record<string, string>>, RegExp]>([
  ["UTF-16 without a byte order mark", { "m/a.yaml": utf16(manifest) }, /cannot read m.a\.yaml: not UTF-8 text/],
  ["a second document that is no YAML", { "m/a.yaml": `${manifest}---\nkind: [\n` }, /m.a\.yaml: line 6: /],
])("%s cannot be read: exit code 2", async (_, files, says) => {
  const { root } = folderWith({ ...files, "m/good.yaml": manifest, "live/other.yaml": "" });
  const { code, stderr } = await check(root, "check", "-f", "m", "--live", "live");
  expect(stderr).toMatch(says);
  expect(code).toBe(2);
});

test("an unparsable file that is not a manifest is skipped", async () => {
  const { root } = folderWith({ "m/tsconfig.json": "{ // ours\n", "m/good.yaml": manifest, "live/other.yaml": "" });
  expect((await check(root, "check", "-f", "m", "--live", "live")).stdout).toContain("m/tsconfig.json:1: not compared");
});

test("devices and pipes found in a folder are errors, and are not read", async () => {
  const { root } = folderWith({ "m/good.yaml": manifest, "live/other.yaml": "" });
  symlinkSync("/dev/zero", path.join(root, "m/endless.yaml"));
  execFileSync("mkfifo", [path.join(root, "m/pipe.yaml")]);
  const found = await check(root, "check", "-f", "m", "--live", "live");
  expect(found.stderr).toMatch(
    /^error: cannot read m.endless\.yaml: not a regular file\nerror: cannot read m.pipe\.yaml: not a regular file\n/,
  );
  expect(found.code).toBe(2);
});

test("no escape sequence from names, flags or file contents reaches the terminal", async () => {
  const evil = "\u001b]0;x\u0007\u009b31m\u202e\r";
  const { root } = folderWith({
    [`m/${evil}.yaml`]: `${manifest.replace("{name: a}", `{name: "${JSON.stringify(evil).slice(1, -1)}"}`)}---\nkind: [ # ${evil}\n`,
    [`m/${evil}/.field-ownership.yaml`]: `paths:\n- path: '**'\n  "${JSON.stringify(evil).slice(1, -1)}": 1\n`,
    [`m/${evil}/b.yaml`]: manifest,
    "live/other.yaml": "",
  });
  const lines: readonly (readonly string[])[] = [
    ["check", "-R", "-f", "m", "--live", "live"],
    ["check", "-R", "-f", "m", "--live", "live", "-o", "json"],
    ["check", "-f", `gone${evil}`],
    ["check", "-f", "m", "--crds", `gone${evil}`],
    ["check", "-f", "m", "--live", `gone${evil}`],
    ["check", "-f", "m", `--output=${evil}`],
    [`--${evil}`],
    [evil],
  ];
  for (const line of lines) {
    const { stdout, stderr } = await check(root, ...line);
    expect(stdout + stderr).not.toBe("");
    expect(stdout + stderr).not.toMatch(/[^\P{Cc}\n]|[\u202e]/u);
  }
});

/** The program itself, as a shell starts it. */
async function runInShell(command: string, isRead = true) {
  const child = spawn("bash", ["-c", command], { env: { ...process.env, NODE: process.execPath, MAIN: main } });
  const out = { stdout: "", stderr: "" };
  for (const name of ["stdout", "stderr"] as const) {
    child[name].on("data", (chunk) => {
      out[name] += chunk;
    });
  }
  if (!isRead) child.stdout.destroy();
  const [code] = await once(child, "close");
  return { code: code as unknown, ...out };
}

test("a pipe given with -f is read, even if its writer is slow", async () => {
  const { root, write } = folderWith({ "live/other.yaml": "" });
  const late = `<(sleep 0.2; cat '${write("a.yaml", manifest)}')`;
  const { code, stdout } = await runInShell(
    `exec "$NODE" "$MAIN" check -f ${late} --live '${root}/live' --color never`,
  );
  expect(stdout).toContain("1 not checked");
  expect(code).toBe(0);
});

test("a file that takes only a part of the output: exit code 74", async () => {
  const { root } = folderWith();
  expect(await runInShell(`ulimit -f 1; exec "$NODE" "$MAIN" check --help > '${root}/help.txt'`)).toEqual({
    code: 74,
    stdout: "",
    stderr: "error: cannot write the output (EFBIG)\n",
  });
});

test("a closed stdout: exit code 74 and no stack trace", async () => {
  expect(await runInShell('exec "$NODE" "$MAIN" --help', false)).toEqual({ code: 74, stdout: "", stderr: "" });
});

test("a deleted working directory: exit code 2", async () => {
  const { root } = folderWith({ "gone/x": "" });
  const gone = path.join(root, "gone");
  expect(await runInShell(`cd '${gone}' && rm -r '${gone}' && exec "$NODE" "$MAIN" check -f .`)).toEqual({
    code: 2,
    stdout: "",
    stderr: "error: cannot read .: no such file or folder\n",
  });
});

test("resolve --write on a full disk leaves no file, and succeeds once there is space", async () => {
  const live = JSON.stringify(shop.liveObject("web"))
    .replace("kube-controller-manager", "Terraform")
    .replace('"subresource":"scale",', "");
  const { root } = folderWith({ "web.yaml": shop.manifest, "live.json": live });
  const inputs = "-f web.yaml --live live.json --field-manager team-cd --server-side";
  const resolve = `cd '${root}' && "$NODE" "$MAIN" resolve ${inputs} --choose replicas=take-over --write`;
  expect(await runInShell(`ulimit -f 0; ${resolve}`)).toMatchObject({ code: 74 });
  expect(readdirSync(root).toSorted()).toEqual(["live.json", "web.yaml"]);
  expect(await runInShell(resolve)).toMatchObject({ code: 0 });
  expect(readdirSync(root)).toContain("ownership-patches");
});

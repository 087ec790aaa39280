/** What cannot be known fails `--strict`, until the user puts its cause or kind out of scope. */
import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import type { JsonReport } from "../../../server/cli/reports/jsonReport.ts";
import { cli } from "../../support/cli.ts";
import { folderWith } from "../../support/folder.ts";
import { createSourceEnvironment, startGitServer } from "../../support/remoteSources.ts";

const settings = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: web, namespace: default}\ndata: {mode: fast}\n";
const secret = "apiVersion: v1\nkind: Secret\nmetadata: {name: db, namespace: default}\n";
const denied = {
  db: {
    state: "denied",
    source: { from: "cluster", context: "test", namespace: "default", namespaceAssumed: false },
    message: "forbidden",
  },
} as const;

function createLockedFolder(files: Readonly<Record<string, string>> = {}): string {
  const { root } = folderWith({ ".git/HEAD": "", "deploy/settings.yaml": settings, ...files });
  writeFileSync(path.join(root, "deploy/secrets.yaml"), Buffer.from("\0GITCRYPT\0\xff\xfe\n---\n\x80", "latin1"));
  return root;
}

test.each([
  ["a plain manifest", "-R -f deploy", {}],
  [
    "a resource of an overlay",
    "-k deploy",
    { "deploy/kustomization.yaml": "resources: [settings.yaml, secrets.yaml]\n" },
  ],
])("%s that git-crypt has locked is not checked, and the rest is", async (_, line, files) => {
  const world = { cwd: createLockedFolder(files), cluster: {} };
  const { code, stdout } = await cli(`check ${line}`, world);
  expect(stdout).toMatch(/encrypted with git-crypt\n.*1 to create, 1 not checked\./s);
  expect(code).toBe(0);
  expect((await cli(`check ${line} --strict`, world)).code).toBe(1);
  expect((await cli(`check ${line} --strict --out-of-scope encrypted`, world)).code).toBe(0);
});

test("a generator's locked input leaves its overlay not checked", async () => {
  const cwd = createLockedFolder({
    "deploy/kustomization.yaml": "secretGenerator: [{name: db, files: [secrets.yaml]}]\n",
  });
  expect(await cli("check -k deploy", { cwd, cluster: {} })).toMatchObject({
    code: 0,
    stdout: expect.stringContaining("git-crypt"),
  });
});

test("a refused Secret exits 3 until its kind or cause is accepted, and every report then counts it", async () => {
  const world = { cwd: folderWith({ "a.yaml": `${settings}---\n${secret}` }).root, cluster: denied };
  expect(await cli("check -f a.yaml", world)).toMatchObject({
    code: 3,
    stdout: expect.stringContaining("--out-of-scope Secret, which can let even data loss pass the check"),
  });
  expect((await cli("check -f a.yaml --out-of-scope ConfigMap,encrypted", world)).code).toBe(3);
  expect(await cli("check -f a.yaml --strict --out-of-scope not-permitted", world)).toEqual({
    code: 0,
    stdout:
      "+ ConfigMap web: to create\n\nThe apply to test/default will succeed: 1 to create, 1 out of scope (not-permitted).\n",
    stderr: "",
  });
  for (const output of ["markdown", "github", "gitlab", "sarif"]) {
    const { stdout } = await cli(`check -f a.yaml --out-of-scope Secret -o ${output}`, world);
    expect(stdout.match(/1 out of scope|not checked/g), output).toEqual(["1 out of scope"]);
  }
  const { units }: JsonReport = JSON.parse((await cli("check -f a.yaml --out-of-scope Secret -o json", world)).stdout);
  expect(units[0]).toMatchObject({
    objects: [{ action: "create" }, { action: "outOfScope", cause: "not-permitted" }],
    summary: { outOfScope: 1 },
  });
});

test("the project file accepts a kind by path, also in a SOPS file, and hides no error", async () => {
  const encrypted = `${secret}data:\n  a: ENC[AES256_GCM,data:YQ==]\nsops:\n  version: 3.9.0\n`;
  const { root } = folderWith({
    ".field-ownership.yaml": "paths: [{path: prod/, outOfScope: [Secret, secrets]}]\n",
    "prod/db.yaml": encrypted,
    "prod/wrong.yaml": `${secret}stringData: {a: 1}\n`,
    "staging/db.yaml": encrypted,
  });
  const check = (file: string) => cli(`check -f ${file} --strict`, { cwd: root, cluster: denied });
  expect(await check("prod/db.yaml")).toMatchObject({
    code: 0,
    stderr: expect.stringContaining("an item of outOfScope is a kind"),
  });
  expect((await check("staging/db.yaml")).code).toBe(1);
  expect(await check("prod/wrong.yaml")).toMatchObject({
    code: 1,
    stdout: expect.stringContaining("must be a string"),
  });
});

test("an unknown cause is a usage error", async () => {
  expect(await cli("check -f a.yaml --out-of-scope secrets")).toMatchObject({
    code: 2,
    stderr: expect.stringContaining("such as Secret"),
  });
});

test("a cached branch is stale if it is not refreshed, and is not used once the server has lost it", async () => {
  const server = await startGitServer();
  server.publish("team/base", { "app/kustomization.yaml": "resources: [web.yaml]\n", "app/web.yaml": settings });
  const git = (...args: readonly string[]) => execFileSync("git", ["-C", path.join(server.root, "team/base"), ...args]);
  git("branch", "release");
  const { root } = folderWith({
    "overlay/kustomization.yaml": `resources: ["${server.url}/team/base.git//app?ref=release"]\n`,
  });
  const world = { cwd: root, cluster: {}, variables: createSourceEnvironment() };
  const check = (flags: string) => cli(`check -k overlay --strict -o markdown${flags}`, world);
  const stale = { code: 1, stdout: expect.stringMatching(/1 to create, 1 not checked.*may be out of date/s) };
  expect((await check(" --fetch=127.0.0.1")).code).toBe(0);
  expect(await check("")).toMatchObject(stale);
  expect((await check(" --out-of-scope stale")).code).toBe(0);
  git("branch", "--delete", "release");
  expect(await check(" --fetch=127.0.0.1")).toMatchObject({
    code: 1,
    stdout: expect.stringContaining("couldn't find remote ref"),
  });
  server.close();
  expect(await check(" --fetch=127.0.0.1")).toMatchObject(stale);
});

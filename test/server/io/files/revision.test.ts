/** A Git revision as a folder. */
import { existsSync, lstatSync, readdirSync, readFileSync, rmSync, symlinkSync, utimesSync } from "node:fs";
import path from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { findMatchingFiles } from "../../../../server/io/files/findFiles.ts";
import { openRevision, type Revision } from "../../../../server/io/files/git/revision.ts";
import { getErrorCode } from "../../../../server/io/files/readErrors.ts";
import { readRegularFile, resolveRealPath } from "../../../../server/io/files/regularFile.ts";
import { repositoryWith } from "../../../support/repository.ts";

const request = { roots: [], env: process.env };

async function open(root: string, ref = "main"): Promise<Revision> {
  const revision = await openRevision(root, ref, request);
  if ("problem" in revision) throw new Error(revision.problem);
  onTestFinished(revision.close);
  return revision;
}

const read = ({ folder }: Revision, name: string): Promise<string> =>
  readRegularFile(path.join(folder, name), 1_000).then(String, getErrorCode);

test("has the revision's files, whatever happened to them since, and is not on disk", async () => {
  const { root, write, git } = repositoryWith({
    ".gitignore": "*.tgz\n",
    "same.yaml": "same",
    "edited.yaml": "old",
    "gone/deep/a.yaml": "gone",
    "now-a-folder": "file",
    "now-a-file/a.yaml": "inner",
  });
  git("tag", "v1");
  for (const name of ["gone", "now-a-folder", "now-a-file"]) rmSync(path.join(root, name), { recursive: true });
  for (const name of ["edited.yaml", "added/a.yaml", "now-a-folder/a.yaml", "now-a-file", "ignored.tgz"])
    write(name, "new");
  utimesSync(path.join(root, "same.yaml"), 1, 1);
  const revision = await open(root, "v1");
  const files = await findMatchingFiles(
    { globs: ["**/*"], roots: [revision.folder], allowedRoots: undefined },
    (file) => expect.unreachable(file),
  );
  const names = files.map((file) => path.relative(revision.folder, file).replaceAll(path.sep, "/"));
  expect(Object.fromEntries(await Promise.all(names.map(async (name) => [name, await read(revision, name)])))).toEqual({
    ".gitignore": "*.tgz\n",
    "same.yaml": "same",
    "edited.yaml": "old",
    "gone/deep/a.yaml": "gone",
    "now-a-folder": "file",
    "now-a-file/a.yaml": "inner",
    "ignored.tgz": "new",
  });
  expect(await read(revision, "added/a.yaml")).toBe("ENOENT");
  expect(revision.changedFiles).not.toContain(path.join(root, "same.yaml"));
  expect(revision.changedFiles).toContain(path.join(root, "added/a.yaml"));
  expect(existsSync(path.dirname(revision.folder))).toBe(false);
});

test("an unknown ref gets advice", async () => {
  expect(await openRevision(repositoryWith().root, "--output=x", request)).toEqual({
    problem: "--output=x is not a revision of this repository. Check its name, or fetch it first",
  });
});

describe.skipIf(process.platform === "win32")("on a system with symbolic links and a shell", () => {
  test("links lead to the revision's files", async () => {
    const { root, write, commit } = repositoryWith({ "real/a.yaml": "old" });
    const links = { link: "real", absolute: path.join(root, "real"), loop: "loop", out: ".." };
    for (const [name, target] of Object.entries(links)) symlinkSync(target, path.join(root, name));
    commit();
    write("real/a.yaml", "new");
    const revision = await open(root);
    const texts = await Promise.all(["link/a.yaml", "absolute/a.yaml", "loop"].map((name) => read(revision, name)));
    expect(texts).toEqual(["old", "old", "ELOOP"]);
    expect(await resolveRealPath(path.join(revision.folder, "link/a.yaml"))).toBe(
      path.join(revision.folder, "real/a.yaml"),
    );
    expect(await resolveRealPath(path.join(revision.folder, "out"))).toBe(path.dirname(revision.realRoot));
  });

  test("runs no program that the repository configures, and writes nothing", async () => {
    const { root, write, git } = repositoryWith({
      ".gitattributes": "a.yaml filter=one diff=one\nb.yaml filter=two\n",
    });
    const files = ["a.yaml", "b.yaml"].map((name) => write(name, "old"));
    git("add", "--all");
    git("-c", "user.name=a", "-c", "user.email=a@example.org", "commit", "--quiet", "-m", "more");
    const program = write(".git/program", `#!/bin/sh\ntouch "${root}/ran"\ncat\n`, 0o755);
    for (const key of [
      "filter.one.clean",
      "filter.one.smudge",
      "filter.two.process",
      "diff.one.textconv",
      "diff.external",
      "core.fsmonitor",
    ])
      git("config", key, program);
    git("config", "filter.two.required", "true");
    // An index that is older than its files makes Git compare their contents.
    utimesSync(path.join(root, ".git/index"), 1, 1);
    write("a.yaml", "new");
    const describeTree = (): unknown =>
      readdirSync(root, { recursive: true, encoding: "utf8" }).map((name) => [
        name,
        lstatSync(path.join(root, name)).mtimeMs,
      ]);
    const before = describeTree();
    const revision = await open(root);
    expect([revision.changedFiles, await read(revision, "a.yaml")]).toEqual([files.slice(0, 1), "old"]);
    expect([describeTree(), readFileSync(path.join(root, "a.yaml"), "utf8")]).toEqual([before, "new"]);
  });
});

/** Ordinary pull requests, and what their reviewer is told. The repositories are in test/data/reviews. */
import { cpSync, readFileSync, rmSync, utimesSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { cli } from "../../support/cli.ts";
import { folderWith } from "../../support/folder.ts";
import { repositoryIn, repositoryWith } from "../../support/repository.ts";

const identity = ["-c", "user.name=Tester", "-c", "user.email=tester@example.org"];

/** Commits a copy of the folder, with these further files. */
function open(name: string, files: Readonly<Record<string, string>> = {}, remote = "team/deploy") {
  const folder = folderWith();
  cpSync(path.join(import.meta.dirname, "../../data/reviews", name), folder.root, { recursive: true });
  for (const [file, text] of Object.entries(files)) folder.write(file, text);
  const repository = repositoryIn(folder);
  repository.git("remote", "add", "origin", `https://git.example.com/${remote}.git`);
  const read = (file: string): string => readFileSync(path.join(folder.root, file), "utf8");
  return {
    ...repository,
    read,
    edit: (file: string, from: string | RegExp, to: string) => folder.write(file, read(file).replace(from, to)),
    review: (flags = "-o markdown", base = "HEAD", variables = {}) =>
      cli(`check -R -f . --base ${base} --changed-since ${base} ${flags}`, { cwd: folder.root, variables }),
  };
}

test("an empty value that Argo CD drops from an Application is no change", async () => {
  const { edit, review } = open("phantom-diff");
  edit("apps/login.yaml", "0.1.0", "0.2.0");
  const { stdout } = await review();
  expect(stdout).toContain("1 to update, 1 unchanged");
  expect(stdout).not.toContain("skipCrds");
});

test("broken YAML fails the build once, at its line", async () => {
  const { edit, review } = open("syntax-error-reads-as-plan");
  edit("web/deployment.yaml", /$/, "        volumes:\n          - name: data\n");
  const { code, stdout } = await review();
  expect([code, stdout]).toEqual([1, expect.stringMatching(/^### Apply will fail\n.*invalid YAML.*web\/deployment.yaml:16/s)]);
  expect(stdout).not.toContain("not checked");
});

test("a deletion is not reported at an unrelated new object", async () => {
  const { root, write, review } = open("deletion-names-other-object");
  rmSync(path.join(root, "all/metrics/old.yaml"));
  write("all/shop/prices.yaml", "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: prices, namespace: shop}\n");
  expect((await review()).stdout).toMatch(/Apply will delete ConfigMap metrics\/old.*<br>` ConfigMap metrics\/old ` at/);
});

describe("a clusters generator", () => {
  const check = (root: string) => cli("diff -f argocd -f k8s -R --live live.yaml", { cwd: root });

  test("takes its Applications from the live ones", async () => {
    const { stdout, stderr } = await check(open("clusters-generator-not-checked", {}, "acme/o-clusters").root);
    expect(stdout).toContain("+          image: registry.example.com/web:1.5.0");
    expect(stderr).toContain("Syncs: o-clusters--web-in-cluster");
    expect(stderr).not.toContain("not checked");
  });

  test("keeps an edit of the template", async () => {
    const { root, edit } = open("clusters-generator-not-checked", {}, "acme/o-clusters");
    edit("argocd/set.yaml", "        path: '{{.path.path}}'\n", "$&        kustomize: {commonAnnotations: {team: shop}}\n");
    expect((await check(root)).stdout).toMatch(/Service [^\n]* of o-clusters--web-in-cluster \(after apply\)[^@]*@@.*\+ +team: shop/s);
  });
});

describe("a generator plugin", () => {
  const secretFrom = "kind: ksops\nsecretFrom:\n- metadata: {name: env}\n  envs: [a.env]\n";

  test.each([
    ["KSOPS", {}, "encrypted"],
    ["KSOPS with secretFrom", { "web/secrets.yaml": secretFrom, "web/a.env": "A=ENC[AES256_GCM,data:AAAA]\n" }, "encrypted"],
    ["an unknown one", { "web/secrets.yaml": "apiVersion: example.com/v1\nkind: Vault\n" }, "objects and deletions may be missing"],
  ])("leaves the rest to be built: %s", async (_, files, gap) => {
    const { edit, review } = open("ksops-blocks-whole-app", files);
    edit("web/deployment.yaml", "1.0.0", "1.1.0");
    const { stdout } = await review();
    expect(stdout).toContain("+          image: registry.example.com/web:1.1.0");
    expect(stdout).toContain(gap);
  });

  test("has its changed file reported as not checked", async () => {
    const { edit, review } = open("ksops-blocks-whole-app");
    edit("web/token.enc.yaml", "AAAA", "BBBB");
    const { code, stdout } = await review("--strict");
    expect([code, stdout]).toEqual([1, expect.stringContaining("1 not checked (encrypted with SOPS)")]);
  });

  test("deletes the Secret that it no longer lists", async () => {
    const { edit, review } = open("ksops-blocks-whole-app");
    edit("web/secrets.yaml", /files:.*/s, "files: []\n");
    expect((await review()).stdout).toContain("will delete Secret shop/token");
  });
});

describe("on a merge into a target that has moved on", () => {
  function merge(describeMerge: (source: string) => string = () => "merge") {
    const repository = open("merge-commit-stale-base");
    const { git, edit, commit } = repository;
    git("remote", "remove", "origin");
    const getHead = (): string => git("rev-parse", "HEAD").trim();
    const base = getHead();
    edit("apps/web/web.yaml", "web:1", "web:2");
    commit();
    const source = getHead();
    git("checkout", "-q", "--detach", base);
    git("rm", "-q", "apps/db/pvc.yaml");
    commit();
    git(...identity, "merge", "-q", "--no-ff", "-m", describeMerge(source), source);
    const check = async (variables: object): Promise<number> =>
      (await repository.review("--fail-on data-loss", base, { GITHUB_ACTIONS: "", GITHUB_EVENT_PATH: "", ...variables })).code;
    return { base, head: getHead(), check };
  }

  test("the pull request's base stands for the first parent, only where CI made that merge", async () => {
    const { base, head, check } = merge();
    const github = { GITHUB_SHA: head, GITHUB_REF: "refs/pull/1/merge" };
    const gitlab = { CI_COMMIT_SHA: head, CI_MERGE_REQUEST_DIFF_BASE_SHA: base, CI_MERGE_REQUEST_EVENT_TYPE: "merged_result" };
    const otherBase = folderWith().write("event.json", JSON.stringify({ pull_request: { base: { sha: head } } }));
    expect([await check(github), await check(gitlab)]).toEqual([0, 0]);
    for (const variables of [
      { ...github, GITHUB_SHA: base },
      { ...github, GITHUB_EVENT_PATH: otherBase },
      { ...gitlab, CI_MERGE_REQUEST_EVENT_TYPE: "detached" },
    ])
      expect(await check(variables)).toBe(1);
  });

  test("GitHub's merge is known by its message too", async () => {
    expect(await merge((source) => `Merge ${source} into main`).check({ GITHUB_ACTIONS: "true" })).toBe(0);
  });
});

test("a submodule is compared with its repository, and named if it is not checked out", async () => {
  const library = open("submodule-stops-base/lib");
  const { git, commit, edit, review } = open("submodule-stops-base/repo", {}, "acme/fleet");
  git("-c", "protocol.file.allow=always", "submodule", "-q", "add", library.root, "shared");
  commit();
  edit("apps/db/kustomization.yaml", /$/, "replicas: [{name: db, count: 2}]\n");
  expect((await review()).stdout).toContain("### Apply plan: 1 to update");
  git("submodule", "-q", "deinit", "--all");
  expect((await review()).stdout).toContain("shared is a submodule that is not checked out");
});

test("line ends that Git converts are no change", async () => {
  const kustomization = "configMapGenerator:\n- name: a\n  files: [a.conf]\n  options: {disableNameSuffixHash: true}\n";
  const { root, git, write } = repositoryWith({ "a/kustomization.yaml": kustomization, "a/a.conf": "one\ntwo\n" });
  const check = async (): Promise<string> => (await cli("check -R -f . --base HEAD --changed-since HEAD", { cwd: root })).stderr;
  utimesSync(write("a/a.conf", "one\r\ntwo\r\n"), 1, 1);
  expect(await check()).toContain("affect 1 apply unit");
  git("config", "core.autocrlf", "true");
  expect(await check()).toContain("affect 0 apply units");
});

test("a repository of another user gets Git's advice", async () => {
  const variables = { GIT_TEST_ASSUME_DIFFERENT_OWNER: "1", GIT_CONFIG_GLOBAL: "/dev/null", GIT_CONFIG_SYSTEM: "/dev/null" };
  const { code, stderr } = await open("phantom-diff").review("-o text", "HEAD", variables);
  expect([code, stderr]).toEqual([2, expect.stringContaining("run: git config --global --add safe.directory ")]);
});

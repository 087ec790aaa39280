import { mkdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { isSameRepository } from "../../../server/io/files/git/gitUrls.ts";
import {
  application,
  applied,
  appliedByFlux,
  checkEnvironments,
  claim,
  fluxKustomization,
  repositoryUrl,
  toYaml,
} from "../../support/environments.ts";
import { type Repository, repositoryWith } from "../../support/repository.ts";

function cloneWith(files: Readonly<Record<string, string>>): Repository {
  const repository = repositoryWith(files);
  repository.git("remote", "add", "origin", repositoryUrl);
  return repository;
}

const gitRepository = (spec: object): object => ({
  apiVersion: "source.toolkit.fluxcd.io/v1",
  kind: "GitRepository",
  metadata: { name: "flux-system", namespace: "flux-system" },
  spec: { interval: "1h", url: repositoryUrl, ...spec },
});

describe("a pinned revision", () => {
  /** The tag has a claim that differs from the live one, and the working tree has the live one. */
  function cloneWithTag(): Repository {
    const repository = cloneWith({ "app/data.yaml": toYaml(claim("tagged")) });
    repository.git("tag", "v1.0.0");
    repository.git("tag", "stable");
    repository.git("branch", "1.2.3");
    repository.write("app/data.yaml", toYaml(claim("live")));
    repository.commit();
    return repository;
  }

  test("of an Application is rendered from the clone, and a branch from the working tree", async () => {
    const { root, write, git } = cloneWithTag();
    const refs = {
      tag: "v1.0.0",
      word: "stable",
      range: "1.0.*",
      commit: git("rev-parse", "HEAD~").trim(),
      branch: "1.2.3",
      gone: "v9.0.0",
    };
    const applications = Object.entries(refs).map(([name, targetRevision]) =>
      application(name, "app", undefined, { targetRevision }),
    );
    write("apps.yaml", toYaml(...applications));
    const index = readFileSync(path.join(root, ".git/index"));
    const objects = [...applications.map((object) => applied(object)), applied(claim("live"))];
    const { units, report, stderr } = await checkEnvironments(root, "-R -f .", { objects });
    expect(units.filter((unit) => !unit.startsWith("apps.yaml"))).toEqual([
      "branch: update",
      "commit: fail",
      "gone: not-fetched",
      "range: fail",
      "tag: fail",
      "word: fail",
    ]);
    expect(new Set(report.findings.filter(({ severity }) => severity === "error").map(({ file }) => file))).toEqual(
      new Set(["apps.yaml"]),
    );
    expect(stderr).toContain("note: the pinned revision v1.0.0 is rendered, not the working tree");
    expect(stderr).toContain("the pinned revision v9.0.0 is not in this clone");
    expect(readFileSync(path.join(root, ".git/index"))).toEqual(index);
  });

  test.each([
    ["v1.0.0", ["build-fails"]],
    ["1.0.*", []],
  ])("that lacks the path is a certain failure only if it is fixed: %s", async (targetRevision, codes) => {
    const { root, write } = cloneWithTag();
    const moved = application("moved", "new", undefined, { targetRevision });
    write("apps.yaml", toYaml(moved));
    write("new/data.yaml", toYaml(claim("live")));
    const { report } = await checkEnvironments(root, "-f apps.yaml", { objects: [applied(moved)] });
    expect(report.findings.filter(({ severity }) => severity === "error").map(({ code }) => code)).toEqual(codes);
  });

  test.each([
    [{ tag: "stable" }, "fail"],
    [{ semver: ">=1.0.0" }, "fail"],
    [{ branch: "1.2.3" }, "unchanged"],
  ])("of a GitRepository: %j", async (ref, action) => {
    const { root, write } = cloneWithTag();
    write("flux.yaml", toYaml(gitRepository({ ref }), fluxKustomization("app", "./app")));
    const { units } = await checkEnvironments(root, "-R -f .", { objects: [appliedByFlux(claim("live"), "app")] });
    expect(units).toContain(`app: ${action}`);
  });
});

test("another owner's repository of the same name is not this one, unless it is a remote", async () => {
  const repoURL = "https://git.example.com/vendor/deploy.git";
  const { root, git } = cloneWith({
    "app.yaml": toYaml(application("vendor", "chart", undefined, { repoURL })),
    "chart/data.yaml": toYaml(claim("ours")),
  });
  const { units, stderr } = await checkEnvironments(root, "-f app.yaml", {});
  expect(units).toContain("vendor: not-fetched");
  expect(stderr).toContain("If this clone is a fork of it, add it as a Git remote");
  git("remote", "add", "upstream", repoURL);
  expect((await checkEnvironments(root, "-f app.yaml", {})).units).toContain("vendor: create");
});

test.each([
  ["git@git.example.com:acme/deploy", true],
  ["ssh://git@git.example.com:7999/ACME/deploy.git", true],
  ["https://git.example.com/scm/acme/deploy.git", true],
  ["http://gitea.internal:3000/ops/deploy", true],
  ["https://git.example.com/not-acme/deploy.git", false],
  ["https://git.example.com/acme/other.git", false],
])("%s is this repository: %s", (url, isSame) => {
  expect(isSameRepository(url, repositoryUrl)).toBe(isSame);
});

describe("a submodule that is not checked out", () => {
  async function check(declarations: readonly object[], objects: readonly object[]) {
    const { root } = cloneWith({
      ".gitmodules": '[submodule "common"]\n\tpath = deploy/common\n',
      "app.yaml": toYaml(...declarations),
      "deploy/own.yaml": toYaml(claim("a", "own")),
    });
    mkdirSync(path.join(root, "deploy/common"));
    const { units, stderr } = await checkEnvironments(root, "-f app.yaml", { objects });
    return { result: units.find((unit) => unit.startsWith("shop:")), stderr };
  }

  test.each([
    ["deploy", { directory: { recurse: true } }],
    ["deploy/common", {}],
  ])("is a gap, and deletes nothing: %s", async (folder, source) => {
    const shop = application("shop", folder, undefined, source);
    const resources = ["own", "shared"].map((name) => ({
      version: "v1",
      kind: "PersistentVolumeClaim",
      namespace: "shop",
      name,
    }));
    const claims = resources.map(({ name }) => applied(claim("a", name), "shop"));
    const { result, stderr } = await check([shop], [applied(shop, undefined, { resources }), ...claims]);
    expect(result).toContain("not-fetched");
    expect(result).not.toContain("delete");
    expect(stderr).toContain("deploy/common is a submodule that is not checked out");
  });

  test("keeps a generator that searches it from being evaluated", async () => {
    const { spec } = application("", "{{path}}");
    const generators = [
      { git: { repoURL: repositoryUrl, revision: "HEAD", directories: [{ path: "*" }, { path: "deploy/*" }] } },
    ];
    const set = {
      ...application("shop", ""),
      kind: "ApplicationSet",
      spec: { generators, template: { metadata: { name: "{{path.basename}}" }, spec } },
    };
    expect((await check([set], [])).result).toBe("shop: unsupported");
  });

  test("is no gap if the deployer does not read it", async () => {
    const flux = (recurseSubmodules: boolean) => [
      gitRepository({ recurseSubmodules }),
      fluxKustomization("shop", "./deploy"),
    ];
    expect((await check(flux(true), [])).result).toBe("shop: create not-fetched");
    expect((await check(flux(false), [])).result).toBe("shop: create");
    expect((await check([application("shop", "deploy")], [])).result).toBe("shop: create");
  });
});

/**
 * `--base` with a base that does not build, or that we cannot read: what the change deletes is then never taken for
 * nothing.
 *
 * @module-tag slow
 */
import { rmSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import type { JsonReport } from "../../../../server/cli/reports/jsonReport.ts";
import { gitCryptHeader } from "../../../../shared/manifest/gitCrypt.ts";
import { cli } from "../../../support/cli.ts";
import { application, claim, fluxKustomization, repositoryUrl, toYaml } from "../../../support/environments.ts";
import { folderWith } from "../../../support/folder.ts";
import { pathWithHelm } from "../../../support/helm.ts";
import { deployment, printObjects } from "../../../support/linkedObjects.ts";
import { type Repository, repositoryWith } from "../../../support/repository.ts";

/** The texts of files; undefined deletes one. */
type Tree = Readonly<Record<string, string | undefined>>;

function edit({ root, write }: Pick<Repository, "root" | "write">, change: Tree): void {
  for (const [name, text] of Object.entries(change))
    if (text === undefined) rmSync(path.join(root, name), { recursive: true });
    else write(name, text);
}

/** Commits each tree but the last, which stays in the working tree. */
function createHistory(first: Readonly<Record<string, string>>, ...changes: readonly Tree[]): Repository {
  const repository = repositoryWith(first);
  repository.git("remote", "add", "origin", repositoryUrl);
  for (const [index, change] of changes.entries()) {
    edit(repository, change);
    if (index < changes.length - 1) repository.commit();
  }
  return repository;
}

const run = ({ root }: Pick<Repository, "root">, flags: string) =>
  cli(`check --base HEAD ${flags}`, {
    cwd: root,
    variables: { PATH: [pathWithHelm(), process.env.PATH].join(path.delimiter) },
  });

/** Lists the actions and gaps, apart from unchanged objects. */
async function plan(
  repository: Pick<Repository, "root">,
  flags = "-R -f . --changed-since HEAD",
): Promise<readonly string[]> {
  const { units }: JsonReport = JSON.parse((await run(repository, `-o json ${flags}`)).stdout);
  return units
    .flatMap(({ name, objects, notChecked }) => [
      ...objects.flatMap(({ action, object }) =>
        action === "unchanged" ? [] : `${name}: ${action} ${object.kind} ${object.name}`,
      ),
      ...notChecked.map(({ reason }) => `${name}: ${reason}`),
    ])
    .sort();
}

const account = toYaml({
  apiVersion: "v1",
  kind: "ServiceAccount",
  metadata: { name: "db", namespace: "shop", labels: { app: "db" } },
});
const list = (...names: readonly string[]): Tree => ({
  "db/kustomization.yaml": `resources: [${names.map((name) => `${name}.yaml`)}]\n`,
});
const files = { "db/account.yaml": account, "db/claim.yaml": toYaml(claim("fast")) };
const built = { ...files, "db/kustomization.yaml": "resources: [account.yaml, claim.yaml]\n" };
const broken = list("account", "claim", "typo");
const mendedWithoutClaim = { ...list("account"), "db/claim.yaml": undefined };
const flux = toYaml(fluxKustomization("db", "./db"));
const argo = toYaml(application("db", "db"));
const lostClaim = "db: delete PersistentVolumeClaim data";
const lfsPointer = `version https://git-lfs.github.com/spec/v1\noid sha256:${"0".repeat(64)}\nsize 200\n`;

describe.each([
  ["Flux", { "cluster/db.yaml": flux }],
  ["Argo CD", { "cluster/db.yaml": argo }],
])("%s", (_, deployer) => {
  test("without a commit that built, the unit and its deletions are not checked, and the plan is not empty", async () => {
    const repository = createHistory({ ...deployer, ...built, ...(broken as object) }, mendedWithoutClaim);
    const { code, stdout } = await run(repository, "-R -f . --strict --fail-on data-loss -o markdown");
    expect([code, stdout]).toEqual([
      1,
      expect.stringContaining("deletions were not checked: db could not be rendered on the base branch"),
    ]);
    expect(stdout).toContain("2 not checked");
    expect(stdout).not.toMatch(/empty plan|No changes|No sync/);
  });

  test("the last commit that built names the lost claim", async () => {
    const repository = createHistory({ ...deployer, ...built }, broken, { "README.md": "Hello" }, mendedWithoutClaim);
    expect(await plan(repository)).toEqual([lostClaim]);
    const { code, stdout } = await run(repository, "-R -f .");
    expect([code, stdout]).toEqual([
      1,
      expect.stringContaining(`compared with ${repository.git("rev-parse", "HEAD~2").slice(0, 7)}`),
    ]);
  });

  test("a unit whose own file did not parse is not taken for new", async () => {
    const repository = createHistory({ ...built, "cluster/db.yaml": "}: [" }, { ...deployer, ...mendedWithoutClaim });
    expect(await plan(repository, "-R -f db")).toContain(
      "db: deletions were not checked: db could not be rendered on the base branch",
    );
  });

  test.each([
    ["encrypted", `${gitCryptHeader}ciphertext`],
    ["a Git LFS pointer", lfsPointer],
  ])("a deleted file that was %s is a gap", async (description, text) => {
    const repository = createHistory(
      { ...deployer, ...files },
      { "db/claim.yaml": text },
      { "db/claim.yaml": undefined },
    );
    expect(await plan(repository)).toContain(
      `db: deletions were not checked: db/claim.yaml is ${description} on the base branch`,
    );
  });
});

describe("the search for the last commit that built", () => {
  const tree = { "cluster/db.yaml": flux, ...built };

  test("finds nothing to report if the change only mends the build", async () => {
    expect(await plan(createHistory(tree, broken, list("account", "claim")))).toEqual([]);
  });

  test("is bounded", async () => {
    const repository = createHistory(tree, broken, ...Array.from({ length: 10 }, () => ({})), mendedWithoutClaim);
    expect(await plan(repository)).toContainEqual(
      expect.stringMatching(/deletions were not checked.* 10 commits before it/),
    );
  });

  test("says that a clone is shallow", async () => {
    const clone = folderWith();
    createHistory(tree, broken, {}).git("clone", "--quiet", "--depth=1", "--no-local", ".", clone.root);
    edit(clone, mendedWithoutClaim);
    expect((await run(clone, "-R -f .")).stdout).toMatch(/deletions were not checked.*shallow clone.*fetch-depth: 0/s);
  });

  test("serves an overlay", async () => {
    const repository = createHistory(built, broken, {
      ...list("account", "claim"),
      "db/claim.yaml": toYaml(claim("slow")),
    });
    expect(await plan(repository, "-k db")).toEqual(["db: fail PersistentVolumeClaim data"]);
  });

  test("serves a chart", async () => {
    const values = (dns: string) => ({ "chart/values.yaml": `{"dns": "${dns}"}\n` });
    const chart = {
      "chart/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
      "chart/templates/account.yaml": account,
      "chart/templates/claim.yaml": files["db/claim.yaml"],
    };
    const mend = { ...values("None"), "chart/templates/claim.yaml": undefined };
    const flags = "--helm chart --release db -n shop";
    expect(await plan(createHistory({ ...chart, ...values("None") }, values("Typo"), mend), flags)).toEqual([
      lostClaim,
    ]);
    expect(await plan(createHistory({ ...chart, ...values("Typo") }, mend), flags)).toEqual([
      "db: deletions were not checked: db could not be rendered on the base branch",
      "db: notChecked ServiceAccount db",
    ]);
  });
});

describe("a parent", () => {
  const root = (...names: readonly string[]) => ({
    "cluster/kustomization.yaml": `resources: [root.yaml, ${names}]\n`,
  });
  const tree = {
    "cluster/root.yaml": toYaml(fluxKustomization("root", "./cluster")),
    "cluster/db.yaml": flux,
    ...root("db.yaml"),
    ...built,
  };
  const removal = { ...root(), "cluster/db.yaml": undefined, db: undefined };
  const cascade = [
    "root: delete Kustomization db",
    "root: delete PersistentVolumeClaim data",
    "root: delete ServiceAccount db",
  ];
  const incompleteCascade = expect.stringMatching(
    /^root: deletions were not checked: not all objects that go with Kustomization .*db/,
  );

  test("that removes a broken unit deletes what that last built", async () => {
    expect(await plan(createHistory(tree, broken, removal))).toEqual(cascade);
    expect(await plan(createHistory({ ...tree, ...(broken as object) }, removal))).toContainEqual(incompleteCascade);
  });

  test("that removes a unit with an unreadable file says so", async () => {
    expect(await plan(createHistory({ ...tree, "db/claim.yaml": lfsPointer }, removal))).toContainEqual(
      incompleteCascade,
    );
  });

  test("that was broken deletes the units that it last had", async () => {
    expect(
      await plan(
        createHistory(tree, { ...root("typo.yaml"), "cluster/db.yaml": undefined }, { ...root(), db: undefined }),
      ),
    ).toEqual(cascade);
  });

  test("that was broken has held back the new path of its child", async () => {
    const moved = {
      ...root("db.yaml", "typo.yaml"),
      "cluster/db.yaml": flux.replace("./db", "./next"),
      "next/account.yaml": account,
    };
    expect(await plan(createHistory(tree, moved, root("db.yaml")))).toEqual([
      lostClaim,
      "root: update Kustomization db",
    ]);
  });

  test("that was broken has not kept its child from applying later commits", async () => {
    const withoutDb = {
      ...root("typo.yaml"),
      "cluster/db.yaml": undefined,
      "db/claim.yaml": toYaml(claim("fast", "other")),
    };
    expect(await plan(createHistory(tree, withoutDb, root()))).toContainEqual(incompleteCascade);
  });

  test("that never built gives no change of a child", async () => {
    const failing = { ...tree, ...root("db.yaml", "typo.yaml") };
    expect(await plan(createHistory(failing, root("db.yaml")))).toContain("root: notChecked Kustomization db");
  });

  test("that does not build is named in the gap of its child", async () => {
    const failing = { "cluster/kustomization.yaml": "namespace: flux-system\nresources: [db.yaml, typo.yaml]\n" };
    const { "cluster/root.yaml": parent, ...rest } = { ...tree, ...failing };
    const lines = await plan(createHistory({ ...rest, "root.yaml": parent }, list("account")));
    expect(lines.join()).toContain("db: root, which applies it, does not build: typo.yaml");
  });

  test("whose child fails gets no command with the base as its context", async () => {
    const selector = (app: string) => ({
      "db/web.yaml": printObjects(deployment()).replaceAll("app: web", `app: ${app}`),
      ...list("web"),
    });
    const { stdout } = await run(createHistory({ ...tree, ...(selector("a") as object) }, selector("b")), "-R -f .");
    expect(stdout).toMatch(/in its cluster:\n +kubectl delete /);
    expect(stdout).not.toContain("--context");
  });

  test("whose child was invalid does not compare it with its written form", async () => {
    const child = (zone: string | null) =>
      toYaml(fluxKustomization("db", "./db", { postBuild: { substitute: { zone } } }));
    const open = (properties: object) => ({ type: "object", "x-kubernetes-preserve-unknown-fields": true, properties });
    const substitute = { type: "object", additionalProperties: { type: "string" } };
    const schema = { openAPIV3Schema: open({ spec: open({ postBuild: open({ substitute }) }) }) };
    const group = "kustomize.toolkit.fluxcd.io";
    const names = { kind: "Kustomization", plural: "kustomizations" };
    const crd = toYaml({
      apiVersion: "apiextensions.k8s.io/v1",
      kind: "CustomResourceDefinition",
      metadata: { name: `kustomizations.${group}` },
      spec: { group, names, scope: "Namespaced", versions: [{ name: "v1", served: true, storage: true, schema }] },
    });
    const history = createHistory(
      { ...tree, "crds/flux.yaml": crd, "cluster/db.yaml": child(null) },
      { "cluster/db.yaml": child("west") },
    );
    expect(await plan(history)).toEqual(["root: notChecked Kustomization db"]);
  });

  test("that never built leaves unknown whether a child is new", async () => {
    const { "cluster/db.yaml": _, ...withoutDb } = { ...tree, ...root("typo.yaml") };
    const lines = await plan(createHistory(withoutDb, { ...root("db.yaml"), "cluster/db.yaml": flux }));
    expect(lines).toContain("db: deletions were not checked: root could not be rendered on the base branch");
  });
});

test("a plain file that was unreadable is not taken for new", async () => {
  const repository = createHistory({ ...files, "db/claim.yaml": lfsPointer }, files);
  expect(await plan(repository)).toEqual(["db: notChecked PersistentVolumeClaim data"]);
});

test("an LFS pointer in the head is a gap, and deletes nothing", async () => {
  const change = { "db/claim.yaml": lfsPointer };
  expect(await plan(createHistory(files, change))).toEqual(["db: a Git LFS pointer stands in for the file"]);
  const lines = await plan(createHistory({ "cluster/db.yaml": argo, ...files }, change));
  expect(lines).toContain("db: claim.yaml is a Git LFS pointer");
  expect(lines).not.toContain(lostClaim);
});

test("an ApplicationSet that could not be expanded may have had further Applications", async () => {
  const { metadata, spec } = application("{{name}}", "{{path}}");
  const generators = [{ git: { repoURL: repositoryUrl, files: [{ path: "*/app.json" }] } }];
  const set = { ...application("set", ""), kind: "ApplicationSet", spec: { generators, template: { metadata, spec } } };
  const tree = {
    "cluster/set.yaml": toYaml(set),
    ...files,
    "db/app.json": "{",
    "web/app.json": '{"name": "web"}',
    "web/account.yaml": account,
  };
  expect(await plan(createHistory(tree, { db: undefined }))).toContain(
    "cluster/set.yaml: notChecked ApplicationSet set",
  );
});

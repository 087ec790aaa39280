/**
 * Who changed a field, from a real Git repository and a saved live object. Times are seconds after the deployer's last
 * write.
 *
 * @module-tag kubectl
 */

import { execFileSync } from "node:child_process";
import { readFileSync, rmSync, utimesSync } from "node:fs";
import path from "node:path";
import { pathToFileURL } from "node:url";
import { describe, expect, onTestFinished, test } from "vitest";
import { stringify } from "yaml";
import { listObjectsOfFile } from "../../../../server/applyPlan/analysis/fileObjects.ts";
import { createUnitSession } from "../../../../server/applyPlan/session/session.ts";
import type { JsonReport } from "../../../../server/cli/reports/jsonReport.ts";
import { createCatalog } from "../../../../server/desiredState/catalog/catalog.ts";
import { readSettings } from "../../../../server/editor/lsp/editorSettings.ts";
import { createWorkspaceFiles } from "../../../../server/io/files/files.ts";
import { printJson } from "../../../../shared/fieldpath/json.ts";
import { fieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { getUpToDateLiveObject } from "../../../../shared/ownership/model/snapshot.ts";
import { findAuthorship } from "../../../../shared/ownership/prediction/history/authorship.ts";
import { valueAtPath } from "../../../../shared/typed/atPath.ts";
import { allClear } from "../../../support/allClear.ts";
import { cli } from "../../../support/cli.ts";
import { folderWith } from "../../../support/folder.ts";

const writeTime = Date.parse("2026-01-10T12:00:00Z");
const minute = 60;
const day = 24 * 60 * minute;
const toTimestamp = (seconds: number): string => new Date(writeTime + seconds * 1000).toISOString().replace(".000", "");

type Files = Readonly<Record<string, string>>;

/** A Role with one rule for each of the resources, which are separated by spaces. */
function createRole(resources: string, team = "a") {
  return {
    apiVersion: "rbac.authorization.k8s.io/v1",
    kind: "Role",
    metadata: { name: "reader", namespace: "shop", labels: { team } },
    rules: resources.split(" ").map((resource) => ({ apiGroups: [""], resources: [resource], verbs: ["get"] })),
  };
}

const printRole = (resources: string, team?: string): string => stringify(createRole(resources, team));
const roleFile = (resources: string, team?: string): Files => ({ "role.yaml": printRole(resources, team) });

const ownedLabel = { "f:metadata": { "f:labels": { "f:team": {} } } };
const ownedRules = { "f:rules": {} };

function createEntry(manager: string, operation: string, seconds: number, fieldsV1: object): object {
  return {
    manager,
    operation,
    apiVersion: "rbac.authorization.k8s.io/v1",
    time: toTimestamp(seconds),
    fieldsType: "FieldsV1",
    fieldsV1,
  };
}

const handEdit = createEntry("kubectl-edit", "Update", 10 * minute, ownedRules);

function printLiveRole(
  resources: string,
  managedFields = [createEntry("ci", "Apply", 0, ownedLabel), handEdit],
  labels = {},
): string {
  const role = createRole(resources);
  const metadata = {
    ...role.metadata,
    labels: { team: "a", ...labels },
    uid: "1",
    creationTimestamp: toTimestamp(0),
    managedFields,
  };
  return stringify({ ...role, metadata });
}

function createRepository(liveText: string) {
  const { root, write } = folderWith({ "live/role.yaml": liveText, ".gitignore": "live\n" });
  const git = (args: readonly string[], dates = {}): string => {
    const env = { ...process.env, GIT_CONFIG_GLOBAL: "/dev/null", GIT_CONFIG_SYSTEM: "/dev/null", ...dates };
    const identity = ["-c", "user.name=Tester", "-c", "user.email=tester@example.org", "-c", "maintenance.auto=false"];
    return execFileSync("git", [...identity, ...args], { cwd: root, env, encoding: "utf8", stdio: "pipe" }).trim();
  };
  const toDates = (seconds: number, authored = seconds) => ({
    GIT_COMMITTER_DATE: toTimestamp(seconds),
    GIT_AUTHOR_DATE: toTimestamp(authored),
  });
  const save = (files: Files): void => {
    for (const [name, text] of Object.entries(files)) write(name, text);
  };
  git(["init", "--quiet", "--initial-branch=main"]);
  return {
    root,
    git,
    save,
    merge: (seconds: number, branch: string) => git(["merge", "--no-ff", "-m", "Merge", branch], toDates(seconds)),
    /** Returns the commit's id. */
    commit(seconds: number, files: Files, authored = seconds): string {
      save(files);
      git(["add", "--all"]);
      git(["commit", "--quiet", "--allow-empty", "-m", "a change"], toDates(seconds, authored));
      return git(["rev-parse", "HEAD"]);
    },
  };
}

type Repository = ReturnType<typeof createRepository>;

interface SessionChoices {
  readonly name?: string;
  readonly manager?: string;
  readonly trusted?: boolean;
  readonly keepsFresh?: boolean;
  readonly debounceMs?: number;
}

function openFile(
  root: string,
  { name = "role.yaml", manager = "ci", trusted = true, ...options }: SessionChoices = {},
) {
  const files = createWorkspaceFiles({ roots: [root], liveGlobs: [] });
  const apply = manager === "" ? {} : { apply: { manager, with: "server-side" } };
  const session = createUnitSession({
    settings: readSettings({ live: { files: ["live/**"] }, cluster: { connect: "off" }, ...apply }),
    trusted,
    files,
    renderings: createCatalog(files),
    now: () => writeTime + 30 * day * 1000,
    debounceMs: 0,
    diskTimeoutMs: 60_000,
    ...options,
  });
  onTestFinished(() => session.dispose());
  session.open({
    uri: name,
    path: path.join(root, name),
    text: readFileSync(path.join(root, name), "utf8"),
    version: 1,
  });

  /** The authorship of `rules`, as far as it is known now. */
  function readAuthorship() {
    const { analysis, builds, sources } = session.queryContext;
    const file = sources.openFiles.get(name) ?? expect.unreachable();
    const [object = expect.unreachable()] = listObjectsOfFile(analysis, builds.getBuild(file)?.file ?? file);
    const snapshot = analysis.getSnapshot(object) ?? expect.unreachable();
    const rules = fieldPath("rules");
    const live = valueAtPath(getUpToDateLiveObject(snapshot.live), rules, snapshot.kind.type);
    const sent = valueAtPath(snapshot.object.value, rules, snapshot.kind.type);
    const { merged, ...authorship } = findAuthorship(snapshot, { path: rules, live, sent });
    const mergedRules: { resources: string[] }[] = JSON.parse(printJson(merged ?? []));
    return { ...authorship, merged: mergedRules.map(({ resources }) => resources.join()).join(" ") };
  }
  return { session, readAuthorship };
}

async function judge({ root }: Pick<Repository, "root">, choices: SessionChoices = {}) {
  const { session, readAuthorship } = openFile(root, choices);
  await session.waitForLiveReads(choices.name ?? "role.yaml");
  return readAuthorship();
}

describe("somebody has revoked the rule for secrets", () => {
  const applied = roleFile("pods secrets");
  const edited = roleFile("pods secrets services");
  const revoked = (): Repository => createRepository(printLiveRole("pods"));

  test("the change is theirs if the file is as it was committed before the apply", async () => {
    const repository = revoked();
    repository.commit(-9 * day, roleFile("pods"));
    const id = repository.commit(-minute, applied);
    expect(await judge(repository)).toEqual({
      changedBy: "them",
      evidence: `commit ${id.slice(0, 7)}`,
      hasOwnEdit: false,
      merged: "pods",
    });
  });

  test.each<[string, (repository: Repository) => void]>([
    ["is not committed", ({ save }) => save(edited)],
    ["was committed later", ({ commit }) => commit(2 * day, edited)],
    [
      "lies behind many later commits",
      ({ commit }) => {
        for (const team of "bcdefg") commit(2 * day, roleFile("pods secrets services", team));
      },
    ],
    [
      "was made before the apply, on a branch that was merged after it",
      ({ commit, git, merge }) => {
        git(["checkout", "-b", "feature"]);
        commit(-30, edited);
        git(["checkout", "main"]);
        merge(2 * day, "feature");
      },
    ],
  ])("the rule stays revoked beside an edit that %s", async (_, edit) => {
    const repository = revoked();
    repository.commit(-minute, applied);
    edit(repository);
    expect(await judge(repository)).toMatchObject({
      changedBy: "both-apart",
      hasOwnEdit: true,
      merged: "pods services",
    });
  });

  test.each<[string, (repository: Repository) => void]>([
    ["committed in the second of the apply", ({ commit }) => commit(0, edited)],
    ["committed before the other's write", ({ commit }) => commit(5 * minute, edited)],
    ["made before the apply and rebased after it", ({ commit }) => commit(2 * day, edited, -30)],
    [
      "saved before the apply and never committed",
      ({ root, save }) => {
        save(edited);
        utimesSync(path.join(root, "role.yaml"), new Date(toTimestamp(-30)), new Date(toTimestamp(-30)));
      },
    ],
    [
      "committed before the apply on a branch that is not merged",
      ({ commit, git }) => {
        git(["checkout", "-b", "feature"]);
        commit(-30, edited);
      },
    ],
    [
      "committed before the apply and never pushed",
      ({ commit, git }) => {
        git(["update-ref", "refs/remotes/origin/main", "HEAD"]);
        commit(-30, edited);
      },
    ],
  ])("an edit that was %s may have been applied", async (_, edit) => {
    const repository = revoked();
    repository.commit(-minute, applied);
    edit(repository);
    expect(await judge(repository)).toMatchObject({ changedBy: "unknown", evidence: undefined });
  });

  test("a commit that is newer than every write is an edit, however old the one before it is", async () => {
    const repository = revoked();
    repository.commit(-9 * day, applied);
    repository.commit(60 * minute, edited);
    expect(await judge(repository)).toMatchObject({ changedBy: "both-apart" });
  });

  describe.each([
    ["a commit", "a"],
    ["uncommitted changes", "old"],
  ])("after an apply of %s", (_, committedTeam) => {
    test.each([
      [-30, 5 * minute],
      [-30, 2 * day],
      [minute, 5 * minute],
      [20 * minute, 30 * minute],
      [2 * day, 3 * day],
    ])("committing an edit of %i s at %i s changes no finding and no choice", async (savedAt, committedAt) => {
      const repository = revoked();
      const report = async (command: string) => {
        const line = `${command} -f role.yaml --live live --field-manager ci --server-side -o json`;
        return JSON.parse((await cli(line, { cwd: repository.root })).stdout);
      };
      const observe = async () => [await judge(repository), (await report("check")).findings, await report("resolve")];
      repository.commit(-9 * day, roleFile("pods secrets", committedTeam));
      repository.save(edited);
      const time = new Date(toTimestamp(savedAt));
      utimesSync(path.join(repository.root, "role.yaml"), time, time);
      const before = await observe();
      expect(before[1]).toMatchObject([{ code: "apply-conflict" }]);
      repository.commit(committedAt, {});
      expect(await observe()).toEqual(before);
    });
  });

  test.each([-30, 0, 5 * minute])(
    "a commit at %i s was not applied if it contradicts a field that the deployer owns",
    async (seconds) => {
      const repository = revoked();
      repository.commit(-minute, applied);
      repository.commit(seconds, roleFile("pods secrets services", "b"));
      expect(await judge(repository)).toMatchObject({ changedBy: "both-apart", merged: "pods services" });
    },
  );

  test("a commit after an apply of uncommitted changes may hold a further edit", async () => {
    const repository = revoked();
    repository.commit(-minute, roleFile("pods secrets", "old"));
    repository.commit(30, edited);
    expect(await judge(repository)).toMatchObject({ changedBy: "unknown" });
  });

  test.each<[string, Files]>([
    ["as the first commit", {}],
    ["after other commits", { "README.md": "Roles\n" }],
  ])("a line that never changed is theirs, although it was committed after the apply %s", async (_, earlierFiles) => {
    const repository = revoked();
    if (Object.keys(earlierFiles).length > 0) repository.commit(-day, earlierFiles);
    repository.commit(120 * minute, applied);
    expect(await judge(repository)).toMatchObject({ changedBy: "them", merged: "pods" });
  });

  test("a file that was first committed days after the apply may have been edited in between", async () => {
    const repository = revoked();
    repository.commit(3 * day, applied);
    expect(await judge(repository)).toMatchObject({ changedBy: "unknown" });
  });

  test("a line that never changed is theirs, although a pipeline changes another field of each commit", async () => {
    const repository = revoked();
    repository.commit(-minute, roleFile("pods secrets", "set-by-pipeline"));
    expect(await judge(repository)).toMatchObject({ changedBy: "them", evidence: "every commit" });
  });

  test("undoing an apply of uncommitted changes is information, since it may have been the user's own", async () => {
    const entry = createEntry("ci", "Apply", 0, { ...ownedLabel, ...ownedRules });
    const repository = createRepository(printLiveRole("pods", [entry], { team: "b" }));
    repository.commit(-minute, roleFile("pods"));
    const { stdout } = await cli("check -f role.yaml --live live -o json", { cwd: repository.root });
    expect(JSON.parse(stdout).findings).toMatchObject([
      { severity: "information", message: expect.stringContaining("may overwrite") },
    ]);
  });

  test("a forced apply that puts back a rule is reported, although it was committed only after its apply", async () => {
    const entries = [createEntry("ci", "Apply", 0, ownedLabel), createEntry("operator", "Update", minute, ownedRules)];
    const repository = createRepository(printLiveRole("pods", entries));
    repository.commit(-minute, roleFile("pods"));
    repository.commit(1, applied);
    repository.commit(2 * minute, edited);
    const line = "check -f role.yaml --live live --field-manager ci --server-side --force-conflicts -o json";
    expect(JSON.parse((await cli(line, { cwd: repository.root })).stdout).findings).toMatchObject([
      { severity: "information", message: expect.stringContaining("may have been removed") },
    ]);
  });

  test("the history of a moved file goes on under its former name", async () => {
    const repository = revoked();
    repository.commit(-minute, { "old.yaml": printRole("pods secrets") });
    rmSync(path.join(repository.root, "old.yaml"));
    repository.commit(3 * day, edited);
    expect(await judge(repository)).toMatchObject({ changedBy: "both-apart" });
  });

  test.each([-30, 3 * day])("a shallow clone of a commit at %i s proves nothing", async (seconds) => {
    const repository = revoked();
    repository.commit(-minute, applied);
    repository.commit(seconds, edited);
    repository.git(["clone", "--depth=1", pathToFileURL(repository.root).href, "clone"]);
    repository.save({ "clone/live/role.yaml": printLiveRole("pods") });
    expect(await judge({ root: path.join(repository.root, "clone") })).toMatchObject({
      changedBy: "unknown",
      hasOwnEdit: false,
    });
  });

  test("an untrusted workspace reads no commit", async () => {
    const repository = revoked();
    repository.commit(-minute, applied);
    expect(await judge(repository, { trusted: false })).toMatchObject({ changedBy: "unknown", merged: "pods secrets" });
  });

  test("the editor answers before Git has, and again afterwards", async () => {
    const repository = revoked();
    repository.commit(-minute, applied);
    const { session, readAuthorship } = openFile(repository.root, { keepsFresh: true });
    await session.queryContext.getUpToDateFile("role.yaml", true);
    expect(readAuthorship().changedBy).toBe("unknown");
    await new Promise<void>((resolve) => session.onRefresh(() => readAuthorship().changedBy === "them" && resolve()));
    session.change("role.yaml", printRole("pods secrets services"), 2);
    await session.queryContext.getUpToDateFile("role.yaml", true);
    expect(readAuthorship()).toMatchObject({ changedBy: "both-apart", merged: "pods services" });
  });

  test("fix --keep-live takes the rule out of an unchanged file, and leaves a committed edit of another rule to the user", async () => {
    const repository = revoked();
    const keepLive = () =>
      cli("fix --keep-live -f role.yaml --live live --field-manager ci --server-side", { cwd: repository.root });
    repository.commit(-minute, applied);
    expect(Object.values(await keepLive()).join()).toMatch(/^- +- secrets$/m);
    repository.commit(2 * day, edited);
    const { stdout, stderr } = await keepLive();
    expect(stdout).toBe("");
    expect(stderr).toContain("that may undo your own edit of this field");
  });

  describe("in an overlay", () => {
    const kustomization = (patches: string): string => `resources: [../base]\n${patches}`;
    const overlay = {
      "base/kustomization.yaml": "resources: [role.yaml]\n",
      "base/role.yaml": printRole("pods secrets"),
      "prod/kustomization.yaml": kustomization(""),
    };
    const patch = {
      "prod/kustomization.yaml": kustomization("patches: [{path: patch.yaml}]\n"),
      "prod/patch.yaml": printRole("pods secrets services"),
    };
    const choices = { name: "prod/kustomization.yaml" };

    test.each<[string, (repository: Repository) => void, string]>([
      ["no edit", () => undefined, "them pods"],
      ["a new patch", ({ save }) => save(patch), "both-apart pods services"],
      ["a committed patch", ({ commit }) => commit(2 * day, patch), "both-apart pods services"],
      [
        "an edit of the base",
        ({ commit }) => commit(2 * day, { "base/role.yaml": printRole("secrets") }),
        "both-apart ",
      ],
    ])("the author of a change is found with %s", async (_, edit, expected) => {
      const repository = revoked();
      repository.commit(-minute, overlay);
      edit(repository);
      const { changedBy, merged } = await judge(repository, choices);
      expect(`${changedBy} ${merged}`).toBe(expected);
    });

    test("a commit whose patch has been deleted since is rendered with it", async () => {
      const repository = revoked();
      repository.commit(-minute, { ...overlay, ...patch });
      rmSync(path.join(repository.root, "prod/patch.yaml"));
      repository.commit(2 * day, overlay);
      expect(await judge(repository, choices)).toMatchObject({ changedBy: "both-apart" });
    });
  });

  const fluxLabels = {
    "kustomize.toolkit.fluxcd.io/name": "app",
    "kustomize.toolkit.fluxcd.io/namespace": "flux-system",
  };
  const kustomization = {
    apiVersion: "kustomize.toolkit.fluxcd.io/v1",
    kind: "Kustomization",
    metadata: { name: "app", namespace: "flux-system" },
    spec: { path: "./app", interval: "5m", prune: false, sourceRef: { kind: "GitRepository", name: "flux-system" } },
  };
  const application = {
    apiVersion: "argoproj.io/v1alpha1",
    kind: "Application",
    metadata: { name: "app", namespace: "argocd" },
    spec: {
      project: "default",
      source: { repoURL: "https://git.example.org/shop.git", path: "app" },
      destination: { server: "https://kubernetes.default.svc", namespace: "shop" },
      syncPolicy: { syncOptions: ["ServerSideApply=true"] },
    },
  };

  describe.each([
    [
      "Flux",
      "kustomize-controller",
      kustomization,
      fluxLabels,
      (id: string) => ({ lastAppliedRevision: `main@sha1:${id}` }),
    ],
    [
      "Argo CD",
      "argocd-controller",
      application,
      { "app.kubernetes.io/instance": "app" },
      (id: string) => ({ history: [{ revision: id }] }),
    ],
  ])("under %s", (tool, manager, controller, labels, createStatus) => {
    /** The edit is older than the last write, and only the controller's status shows that it was not applied. */
    async function judgeWithStatus(getStatus: (appliedId: string, editId: string) => object) {
      const repository = createRepository(
        printLiveRole("pods", [createEntry(manager, "Apply", 0, ownedLabel), handEdit], labels),
      );
      repository.git(["remote", "add", "origin", "https://git.example.org/shop.git"]);
      const id = repository.commit(-minute, {
        "app/role.yaml": printRole("pods secrets"),
        "deployers/app.yaml": stringify(controller),
      });
      const editId = repository.commit(-30, { "app/role.yaml": printRole("pods secrets services") });
      const metadata = { ...controller.metadata, uid: "2", managedFields: [] };
      repository.save({ "live/app.yaml": stringify({ ...controller, metadata, status: getStatus(id, editId) }) });
      return { id, authorship: await judge(repository, { name: "app/role.yaml", manager: "" }) };
    }

    test("the applied revision is the base", async () => {
      const { id, authorship } = await judgeWithStatus(createStatus);
      const evidence = `commit ${id.slice(0, 7)}, which ${tool} applied`;
      expect(authorship).toEqual({ changedBy: "both-apart", evidence, hasOwnEdit: true, merged: "pods services" });
    });

    test("a failed attempt may have applied the edit", async () => {
      const { authorship } = await judgeWithStatus((id, editId) => ({
        ...createStatus(id),
        lastAttemptedRevision: `main@sha1:${editId}`,
        operationState: { phase: "Failed", syncResult: { revision: editId } },
      }));
      expect(authorship).toMatchObject({ changedBy: "unknown" });
    });
  });
});

describe("managedFields", () => {
  const formerDeployer = createEntry("helm", "Update", 0, { ...ownedLabel, ...ownedRules });

  test("a value that the deployer still shares is the base, without Git", async () => {
    const entries = [
      createEntry("ci", "Apply", 0, { ...ownedLabel, ...ownedRules }),
      createEntry("other", "Apply", minute, ownedRules),
    ];
    const repository = createRepository(printLiveRole("pods", entries));
    repository.save(roleFile("services"));
    expect(await judge(repository)).toEqual({
      changedBy: "me",
      evidence: "managedFields",
      hasOwnEdit: true,
      merged: "services",
    });
  });

  test("a commit with the live value of a lost field proves nothing", async () => {
    const repository = createRepository(printLiveRole("pods"));
    repository.commit(-minute, roleFile("pods"));
    repository.commit(2 * day, roleFile("pods services"));
    expect(await judge(repository)).toMatchObject({ changedBy: "unknown" });
  });

  test("a former deployer's write dates the base", async () => {
    const repository = createRepository(printLiveRole("pods", [formerDeployer]));
    repository.commit(-minute, roleFile("pods"));
    repository.commit(2 * day, roleFile("services"));
    expect(await judge(repository)).toMatchObject({ changedBy: "me", hasOwnEdit: true, merged: "services" });
  });

  test("a file that was written after a former deployer's write is not its base", async () => {
    const repository = createRepository(printLiveRole("pods", [formerDeployer]));
    repository.commit(2 * day, roleFile("services"));
    expect(await judge(repository)).toMatchObject({ changedBy: "unknown" });
  });

  test("a value of `kubectl create` is the base if the file had it, even in a later commit", async () => {
    const creation = createEntry("kubectl-create", "Update", 0, { ...ownedLabel, ...ownedRules });
    const repository = createRepository(printLiveRole("pods", [creation]));
    repository.commit(2 * day, roleFile("pods"));
    repository.save(roleFile("services"));
    expect(await judge(repository)).toMatchObject({ changedBy: "me" });
  });

  test("the change is theirs although the deployer's entry has vanished with its last field", async () => {
    const repository = createRepository(printLiveRole("pods", [handEdit]));
    repository.commit(-minute, { "role.yaml": printRole("pods secrets").replace(/ +labels:\n.*\n/, "") });
    expect(await judge(repository)).toMatchObject({ changedBy: "them" });
  });

  test("a vanished entry still shows the base once another field has been given its live value", async () => {
    const repository = createRepository(
      printLiveRole("pods", [createEntry("kubectl-edit", "Update", 10 * minute, { ...ownedLabel, ...ownedRules })]),
    );
    repository.commit(-minute, roleFile("pods secrets", "former-team"));
    repository.save(roleFile("pods secrets"));
    expect(await judge(repository)).toMatchObject({ changedBy: "them" });
  });

  test("a file that was never applied has no base, however long it has been unchanged", async () => {
    const repository = createRepository(printLiveRole("pods", [handEdit]));
    repository.commit(-minute, roleFile("pods secrets"));
    expect(await judge(repository)).toMatchObject({ changedBy: "unknown" });
  });
});

test.each([
  ["is reported as removed, if the commit fits the last write", "a", true],
  ["is not, if no commit fits, since the file may never have been applied", "another-team", false],
])("a committed label that the live object lacks %s", async (_, team, isReported) => {
  const ownEntry = createEntry("ci", "Apply", 0, { ...ownedLabel, ...ownedRules });
  const repository = createRepository(printLiveRole("pods", [ownEntry]));
  const role = createRole("pods");
  const metadata = { ...role.metadata, labels: { team, tier: "front" } };
  repository.commit(-minute, { "role.yaml": stringify({ ...role, metadata }) });
  const { stdout } = await cli("check -f role.yaml --live live --field-manager ci --server-side --verbose", {
    cwd: repository.root,
  });
  expect(stdout).toMatch(/labels\.tier .*front/);
  expect(stdout.includes("Apply will put back")).toBe(isReported);
});

describe("an annotation that Flux adds to an object without its entry", () => {
  const kustomization = {
    apiVersion: "kustomize.toolkit.fluxcd.io/v1",
    kind: "Kustomization",
    metadata: { name: "app", namespace: "flux-system" },
    spec: { interval: "10m", path: "./app", prune: true, sourceRef: { kind: "GitRepository", name: "flux-system" } },
  };

  async function checkBeside(liveText: string, toAppliedRevision?: (commitId: string) => string) {
    const repository = createRepository(liveText);
    const metadata = { name: "reader", namespace: "shop", annotations: { tier: "front" } };
    const commitId = repository.commit(-minute, {
      "app/role.yaml": stringify({ ...createRole("pods secrets"), metadata }),
      "sync.yaml": stringify(kustomization),
    });
    if (toAppliedRevision !== undefined) {
      const status = { lastAppliedRevision: toAppliedRevision(commitId) };
      const liveMetadata = { ...kustomization.metadata, uid: "2" };
      repository.save({ "live/sync.yaml": stringify({ ...kustomization, metadata: liveMetadata, status }) });
    }
    const { stdout } = await cli("check -f app/role.yaml --live live --verbose", { cwd: repository.root });
    expect(stdout).toMatch(/annotations\.tier .*front/);
    return stdout;
  }
  const creation = createEntry("kube-apiserver", "Update", 0, ownedRules);

  test("is not called removed, since Flux would still own its labels", async () => {
    const stdout = await checkBeside(printLiveRole("pods", [handEdit]));
    expect(stdout).not.toContain("which was removed in the cluster");
    expect(stdout).toMatch(/^ *! .*kubectl edit/m);
  });

  test("has no finding if the object is as another manager created it", async () =>
    expect(await checkBeside(printLiveRole("pods secrets", [creation]))).not.toContain("removed in the cluster"));

  test.each([
    ["a commit", (commitId: string) => `main@sha1:${commitId}`],
    ["an artifact", () => "1.2.0"],
  ])("is reported for an object that was recreated after Flux applied %s", async (_, toRevision) =>
    expect(await checkBeside(printLiveRole("pods secrets", [creation]), toRevision)).toContain(
      "removed in the cluster",
    ),
  );

  test.each([
    ["was written since", [handEdit], {}],
    ["was created with Flux's labels, as by a restore", [creation], { "kustomize.toolkit.fluxcd.io/name": "app" }],
  ])("may have been removed if the object %s", async (_, entries, labels) =>
    expect(await checkBeside(printLiveRole("pods secrets", entries, labels))).toContain("may have been removed"),
  );
});

describe("a label that the first apply adds", () => {
  const withTier = {
    "role.yaml": stringify({
      ...createRole("pods"),
      metadata: { ...createRole("pods").metadata, labels: { team: "a", tier: "front" } },
    }),
  };
  const createUnappliedRepository = () => createRepository(printLiveRole("pods", [handEdit]));
  async function check({ root }: Repository) {
    const line = "check -f role.yaml --live live --field-manager ci --server-side -o json";
    return JSON.parse((await cli(line, { cwd: root })).stdout).findings;
  }

  test("may have been removed in the cluster, if Git had it before the last write", async () => {
    const repository = createUnappliedRepository();
    repository.commit(-2 * day, withTier);
    repository.commit(-day, { "role.yaml": `# Reviewed\n${withTier["role.yaml"]}` });
    expect(await check(repository)).toMatchObject([
      { code: "takes-over", severity: "information", path: ".metadata.labels.tier" },
    ]);
  });

  test.each(["committed", "uncommitted"])("is no finding if it is a later %s edit", async (state) => {
    const repository = createUnappliedRepository();
    repository.commit(-2 * day, roleFile("pods"));
    if (state === "committed") repository.commit(day, withTier);
    else repository.save(withTier);
    expect(await check(repository)).toEqual([]);
  });
});

describe.each(["-f role.yaml", "-k ."])("a label that is newer than the last write of %s", (input) => {
  const withTier = { "role.yaml": printRole("pods").replace("team: a", "team: a\n    tier: front") };
  const ownedZone = { "f:metadata": { "f:labels": { "f:zone": {} } } };

  /** Returns the messages about the label, which must be the same before and after it is committed. */
  async function check(savedAt: number, fieldsOfOther: object) {
    const entries = [
      createEntry("ci", "Apply", 0, { ...ownedLabel, ...ownedRules }),
      createEntry("operator", "Update", 10 * minute, fieldsOfOther),
    ];
    const repository = createRepository(printLiveRole("pods", entries, { zone: "east" }));
    repository.commit(-minute, { ...roleFile("pods"), "kustomization.yaml": "resources: [role.yaml]\n" });
    repository.commit(minute, { "role.yaml": `# Reviewed\n${printRole("pods")}` });
    repository.save(withTier);
    const time = new Date(toTimestamp(savedAt));
    for (const name of ["role.yaml", "kustomization.yaml"]) utimesSync(path.join(repository.root, name), time, time);
    const listLines = async () => {
      const line = `check ${input} --live live --field-manager ci --server-side -o json`;
      const { findings, units }: JsonReport = JSON.parse((await cli(line, { cwd: repository.root })).stdout);
      expect(units).toMatchObject([{ summary: { update: 1 } }]);
      return findings
        .filter(({ severity, message }) => severity !== "hint" && message.includes("tier"))
        .map(({ severity, message }) => `${severity}: ${message}`);
    };
    const lines = await listLines();
    repository.commit(day, {});
    expect(await listLines()).toEqual(lines);
    return lines;
  }

  test("may have been applied without a change, and then replaced", async () =>
    expect(await check(5 * minute, ownedZone)).toEqual([expect.stringMatching(/^information.*may have been removed/)]));

  test("is the user's addition if the other label is older", async () =>
    expect(await check(20 * minute, ownedZone)).toEqual([]));

  test("is the user's addition if the later write was elsewhere", async () =>
    expect(await check(5 * minute, ownedRules)).toEqual([]));
});

test("an edit that is being typed is newer than the save before it", async () => {
  const repository = createRepository(printLiveRole("pods"));
  repository.commit(-day, roleFile("pods secrets"));
  const savedText = `# Reviewed\n${printRole("pods secrets")}`;
  repository.save({ "role.yaml": savedText });
  const time = new Date(toTimestamp(-minute));
  utimesSync(path.join(repository.root, "role.yaml"), time, time);
  const { session, readAuthorship } = openFile(repository.root);
  await session.waitForLiveReads("role.yaml");
  session.change("role.yaml", printRole("pods secrets services"), 2);
  await session.waitForLiveReads("role.yaml");
  expect(readAuthorship()).toMatchObject({ changedBy: "both-apart", merged: "pods services" });
});

test("a shallow clone's only commit makes no claim about an edit that nobody contests", async () => {
  const ownEntry = createEntry("ci", "Apply", 0, { ...ownedLabel, ...ownedRules });
  const repository = createRepository("");
  const role = createRole("pods services");
  const metadata = { ...role.metadata, labels: { team: "a", tier: "front" } };
  repository.commit(-minute, roleFile("pods"));
  repository.commit(minute, { "role.yaml": stringify({ ...role, metadata }) });
  repository.git(["clone", "--depth=1", pathToFileURL(repository.root).href, "clone"]);
  repository.save({ "clone/live/role.yaml": printLiveRole("pods", [ownEntry]) });
  const { stdout } = await cli("check -f role.yaml --live live --field-manager ci --server-side", {
    cwd: path.join(repository.root, "clone"),
  });
  expect(stdout).toContain("will succeed: 1 to update.");
});

test.each(["kubectl-edit", "OpenAPI-Generator"])(
  "an overlay's field that was left to %s stays quiet once that is committed",
  async (manager) => {
    const tier = { "f:metadata": { "f:labels": { "f:tier": {} } } };
    const entries = [
      createEntry("ci", "Apply", 0, { ...ownedLabel, ...ownedRules }),
      createEntry(manager, "Update", -day, tier),
    ];
    const repository = createRepository(printLiveRole("pods", entries, { tier: "theirs" }));
    const check = async () =>
      (await cli("check -k . --live live --field-manager ci --server-side", { cwd: repository.root })).stdout;
    repository.commit(-2 * day, {
      "kustomization.yaml": "resources: [role.yaml]\n",
      "role.yaml": printRole("pods").replace("team: a", "team: a\n    tier: mine"),
    });
    repository.save(roleFile("pods"));
    const before = await check();
    expect(before).toMatch(/^Nothing changes: 1 object.*\n$/);
    repository.commit(-minute, {});
    expect(await check()).toBe(before);
  },
);

test("a field that was left to a person is quiet, although the apply that left it kept its entry's time", async () => {
  const entries = [
    createEntry("kubectl", "Apply", 0, { ...ownedLabel, ...ownedRules }),
    createEntry("kubectl-edit", "Update", minute, { "f:metadata": { "f:labels": { "f:tier": {} } } }),
  ];
  const record = `  annotations: {kubectl.kubernetes.io/last-applied-configuration: '${JSON.stringify(createRole("pods"))}'}\n`;
  const repository = createRepository(
    printLiveRole("pods", entries, { tier: "theirs" }).replace("  labels:\n", `${record}$&`),
  );
  repository.commit(-day, { "role.yaml": printRole("pods").replace("team: a", "team: a\n    tier: mine") });
  repository.commit(2 * minute, roleFile("pods"));
  const { stdout } = await cli("check -f role.yaml --live live --field-manager kubectl --server-side", {
    cwd: repository.root,
  });
  expect(stdout).toMatch(allClear);
});

test.each([
  ["before", 10 * minute, []],
  ["after", 30 * minute, ["edited-by-hand"]],
])("a person's field is an addition only if it was set after it left the overlay: %s", async (_, seconds, codes) => {
  const role = createRole("pods");
  const annotations = { "kubectl.kubernetes.io/last-applied-configuration": JSON.stringify(role) };
  const managedFields = [
    createEntry("kubectl-client-side-apply", "Update", 0, { ...ownedLabel, ...ownedRules }),
    createEntry("kubectl-edit", "Update", seconds, { "f:metadata": { "f:labels": { "f:tier": {} } } }),
  ];
  const printWithTier = (tier: string, metadata = {}) =>
    stringify({ ...role, metadata: { ...role.metadata, labels: { team: "a", tier }, ...metadata } });
  const repository = createRepository(printWithTier("theirs", { uid: "1", annotations, managedFields }));
  repository.commit(-day, { "kustomization.yaml": "resources: [role.yaml]\n", "role.yaml": printWithTier("old") });
  repository.commit(minute, { "role.yaml": printWithTier("mine") });
  repository.commit(20 * minute, roleFile("pods"));
  const { stdout } = await cli("check -k . --live live --verbose", { cwd: repository.root });
  expect(stdout.match(/(?<=\[)[a-z-]+(?=\]$)/gm) ?? []).toEqual(codes);
  expect(stdout).not.toMatch(/^ +[~+-] /m);
});

describe("a second hotfix of a field whose first one was kept by an apply that left no time", () => {
  const createSettings = (level: string, lines: string) => ({
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: { name: "web", namespace: "shop" },
    data: { name: "web", level, conf: `${lines.replaceAll(" ", "\n#\n")}\n` },
  });
  const settingsFile = (level: string, lines: string): Files => ({
    "web.yaml": stringify(createSettings(level, lines)),
  });

  /**
   * `kept` is committed between the apply and the second hotfix, and `edited` is saved after both. Without `edited`,
   * `kept` is only saved.
   */
  async function resolve(kept: string, live: string, edited: string | undefined, flags = "") {
    const settings = createSettings("trace", live);
    const managedFields = [
      createEntry("ci", "Apply", 0, { "f:data": { "f:name": {} } }),
      createEntry("kubectl-edit", "Update", 2 * day, { "f:data": { "f:level": {}, "f:conf": {} } }),
    ].map((entry) => ({ ...entry, apiVersion: "v1" }));
    const metadata = { ...settings.metadata, uid: "1", creationTimestamp: toTimestamp(0), managedFields };
    const repository = createRepository(stringify({ ...settings, metadata }));
    repository.commit(-minute, settingsFile("info", "a=1 b=1 c=1"));
    if (edited !== undefined) repository.commit(1.5 * day, settingsFile("debug", kept));
    repository.save(settingsFile("debug", edited ?? kept));
    const savedAt = new Date(toTimestamp((edited === undefined ? 1.5 : 3) * day));
    utimesSync(path.join(repository.root, "web.yaml"), savedAt, savedAt);
    const line = `resolve -f web.yaml --live live/role.yaml --field-manager ci --server-side ${flags}`;
    const { stdout } = await cli(line, { cwd: repository.root });
    return { stdout, text: readFileSync(path.join(repository.root, "web.yaml"), "utf8") };
  }

  test.each([
    ["committed", "a=2 b=1 c=1"],
    ["only saved", undefined],
  ])("names no author, and calls nothing the user's edit, if the first one is %s", async (_, edited) => {
    const { stdout } = await resolve("a=2 b=1 c=1", "a=3 b=1 c=1", edited, "--verbose");
    expect(stdout.match(/It is not known which side/g)).toHaveLength(2);
    expect(stdout).not.toMatch(/your edit|edit of yours|You and they/);
  });

  test("is theirs if the cluster still has the first one", async () => {
    const { stdout } = await resolve("a=2 b=1 c=1", "a=2 b=3 c=1", "a=2 b=1 c=1", "--verbose");
    expect(stdout).toContain("They changed it, judging by commit");
  });

  const withOtherEdits = [
    ["an edit since", "a=2 b=1 c=1"],
    ["an edit that was committed with the first one, and never applied", "a=2 b=1 c=2"],
  ];

  test.each(withOtherEdits)("of another line merges with %s", async (_, kept) => {
    const { text } = await resolve(kept, "a=2 b=3 c=1", "a=2 b=1 c=2", "--choose conf=merge --write");
    expect(text).toBe(settingsFile("debug", "a=2 b=3 c=2")["web.yaml"]);
  });

  test.each(withOtherEdits)(
    "of the same line, which may never have arrived, does not merge with %s",
    async (_, kept) => {
      const { text } = await resolve(kept, "a=3 b=1 c=1", "a=2 b=1 c=2", "--choose conf=merge --write");
      expect(text).toBe(settingsFile("debug", "a=2 b=1 c=2")["web.yaml"]);
    },
  );

  test("leaves a committed edit of other lines the user's own", async () => {
    const { stdout } = await resolve("a=1 b=1 c=2", "a=3 b=1 c=1", "a=1 b=1 c=2");
    expect(stdout).toMatch(/\[merge\].*\(recommended\)/);
  });
});

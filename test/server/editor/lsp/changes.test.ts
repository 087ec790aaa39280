/**
 * The editor shows what the user's Git changes will do, as `check --changed-since` and `check --base` do.
 *
 * @module-tag slow
 */
import { globSync, readFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { FileChangeType } from "vscode-languageserver";
import { type ApplyPreview, previewApplyRequest } from "../../../../shared/protocol/preview.ts";
import { changesStatusUri } from "../../../../shared/protocol/units.ts";
import { claim } from "../../../support/argoCommit.ts";
import { editRepository } from "../../../support/changes.ts";
import { createFluxFiles } from "../../../support/fluxChange.ts";
import { configMap, job, printObjects } from "../../../support/linkedObjects.ts";
import { repositoryWith } from "../../../support/repository.ts";
import type { WireOptions } from "../../../support/wire.ts";

function readData(name: string): Record<string, string> {
  const folder = path.join(import.meta.dirname, "../../../data", name);
  const names = globSync("**/*.{yaml,json}", { cwd: folder });
  return Object.fromEntries(
    names.map((file) => [file.replaceAll("\\", "/"), readFileSync(path.join(folder, file), "utf8")]),
  );
}

const applications = readData("causes");
const withLiveObjects = { settings: { live: { files: ["live.json"] } } };

async function start(options: WireOptions = {}, files = applications) {
  const repository = repositoryWith(files);
  repository.git("remote", "add", "origin", "https://git.example.com/acme/gitops.git");
  repository.git("update-ref", "refs/remotes/origin/main", "HEAD");
  return editRepository(repository, { ...options, settings: { cluster: { connect: "off" }, ...options.settings } });
}

describe.each([
  ["with live objects", withLiveObjects, "live.json"],
  ["without a cluster", {}, "origin/main"],
])("%s", (_, options, place) => {
  test.each([
    ["an Application's namespace", "apps/wiki.yaml", "namespace: wiki", "namespace: docs", 16, "Data loss"],
    // The claim survives if the new Application syncs it before the old one's finalizer runs.
    ["an Application's name", "apps/wiki.yaml", "name: wiki", "name: handbook", 4, "Possible data loss"],
    ["a claim's name", "wiki/claim.yaml", "wiki-data", "pages", 4, "Data loss"],
    ["a kustomization's entry", "wiki/kustomization.yaml", "  - claim.yaml\n", "", 2, "Data loss"],
  ])("an unsaved edit of %s shows its data loss there", async (_, file, from, to, line, loss) => {
    const { type, viewWith, getSquiggles, getLenses, getStatus, getProblems, getTree } = await start(options);
    await type(file, from, to);
    expect(await viewWith(loss)).toContain(`${loss}: PVC wiki/wiki-data (${path.basename(file)}:${line})`);
    expect((await getSquiggles(file)).filter((text) => text.includes("Data loss"))).toEqual([
      expect.stringMatching(new RegExp(`^${line}: Data loss: `)),
    ]);
    expect(await getLenses(file)).toEqual([
      expect.stringContaining(`⚠\ufe0f ${loss}: PVC wiki/wiki-data · Preview`),
      expect.stringMatching(
        new RegExp(`Fix: Undo this change \\((?:claim.yaml was removed next to )?line ${line}\\)$`),
      ),
    ]);
    expect(await getStatus(file)).toMatchObject({
      icon: "dataLoss",
      text: expect.stringContaining("data loss: PVC wiki/wiki-data"),
    });
    expect((await getProblems()).join()).not.toContain("Data loss");
    expect((await getTree())?.harmCount).toBeGreaterThan(0);
  });

  test.each([
    ["apps/wiki.yaml", "namespace: wiki", "namespace: docs"],
    ["wiki/claim.yaml", "wiki-data", "pages"],
  ])("an ignore comment at the blamed line of %s takes its squiggle away", async (file, from, to) => {
    const { type, viewWith, getSquiggles } = await start(options);
    await type(file, from, `${to} # field-ownership-ignore: removes-object it is meant`);
    await viewWith("  delete ");
    expect((await getSquiggles(file)).join()).not.toContain("Data loss");
  });

  test("a wrong path fails at its line, and undoing it leaves no change", async () => {
    const { type, viewWith, getSquiggles } = await start(options);
    await type("apps/files.yaml", "path: files", "path: file");
    await viewWith("Fails: file is not in this repository (files.yaml:13 · files)");
    expect(await getSquiggles("apps/files.yaml")).toEqual([expect.stringMatching(/^13: Sync of files will fail/)]);
    await type("apps/files.yaml", "path: file", "path: files");
    expect(await viewWith("No changes")).toContain("Check Workspace");
    expect(await getSquiggles("apps/files.yaml")).toEqual([]);
  });

  test("a deleted file is reported at what applies it, while no file is open", async () => {
    const { remove, viewWith, getProblems, editor } = await start(options);
    await remove("files/claim.yaml");
    await viewWith("Data loss: PVC files/uploads");
    expect(await getProblems()).toEqual([expect.stringMatching(/^apps\/files.yaml: Data loss: /)]);
    const status = await editor.until(async () => editor.statuses.get(changesStatusUri), Boolean);
    expect(status?.text).toBe(`data loss: PVC files/uploads · ${place}`);
  });

  test("a renamed file fails at the entry that lists it", async () => {
    const { remove, viewWith, getProblems } = await start(options);
    await remove("wiki/claim.yaml", "wiki/pvc.yaml");
    await viewWith("Fails: claim.yaml is not there (kustomization.yaml:3 · wiki)");
    expect(await getProblems()).toContainEqual(
      expect.stringMatching(/^wiki\/kustomization.yaml: Sync of wiki will fail/),
    );
  });

  test("an update is listed by unit, and previewed", async () => {
    const { type, viewWith, getLenses, editor, uriOf } = await start(options);
    await type("wiki/deployment.yaml", "wiki:5", "wiki:6");
    expect(await viewWith("  update ")).toMatch(/^.*\nwiki \(Argo CD\)\n {2}update wiki\/wiki \(Deployment\)/);
    const caveat = options === withLiveObjects ? "" : " · no cluster";
    expect(await getLenses("wiki/deployment.yaml")).toEqual([
      `1: Apply of wiki would change 1 field and restart pods${caveat} · not saved`,
    ]);
    const { diffs } = await editor.connection.sendRequest<ApplyPreview>(previewApplyRequest, {
      uri: uriOf("wiki/deployment.yaml"),
    });
    expect(diffs).toMatchObject([
      { before: expect.stringContaining("wiki:5"), after: expect.stringContaining("wiki:6") },
    ]);
  });
});

test("an edit of only a hook is told that it waits for a sync", async () => {
  const hook = printObjects(job({ args: ["--old"] }, { "argocd.argoproj.io/hook": "PreSync" })).replace("shop", "wiki");
  const kustomization = `${applications["wiki/kustomization.yaml"]}`.replace(
    "  - claim.yaml\n",
    "  - claim.yaml\n  - hook.yaml\n",
  );
  const files = { ...applications, "wiki/kustomization.yaml": kustomization, "wiki/hook.yaml": hook };
  const { type, viewWith, getSquiggles } = await start({}, files);
  await type("wiki/hook.yaml", "--old", "--new");
  await viewWith("1 warning");
  expect(await getSquiggles("wiki/hook.yaml")).toEqual([expect.stringContaining("This edit waits for the next sync")]);
  await type("wiki/claim.yaml", "  name:", "  labels: {team: docs}\n  name:");
  expect(await viewWith("update wiki/wiki-data")).not.toContain("warning");
});

describe("in a Flux repository", () => {
  const metadata = (name: string) => ({ name, namespace: "flux-system" });
  const createKustomization = (name: string, spec: object = {}) => ({
    apiVersion: "kustomize.toolkit.fluxcd.io/v1",
    kind: "Kustomization",
    metadata: metadata(name),
    spec: { sourceRef: { kind: "GitRepository", name: "flux-system" }, path: `./${name}`, prune: true, ...spec },
  });
  const postBuild = { substituteFrom: [{ kind: "ConfigMap", name: "settings" }] };
  const files = {
    ...createFluxFiles(
      createKustomization("apps", { dependsOn: [{ name: "infra" }], postBuild }),
      createKustomization("infra"),
    ),
    "cluster/settings.yaml": printObjects({
      ...configMap("settings"),
      metadata: metadata("settings"),
      data: { tier: "gold" },
    }),
    "apps/claim.yaml": printObjects({ ...claim(), metadata: { name: `data-\${tier:=basic}`, namespace: "shop" } }),
    "infra/issuer.yaml": printObjects(configMap("issuer")),
  };
  const startFlux = () => editRepository(repositoryWith(files), { settings: { cluster: { connect: "off" } } });

  test("a variable that is renamed in the files and in its ConfigMap may lose a claim", async () => {
    const { type, viewWith, getSquiggles, getProblems } = await startFlux();
    await type("cluster/settings.yaml", "tier:", "level:");
    await type("apps/claim.yaml", "tier:", "level:");
    await viewWith("Possible data loss: PVC shop/data-gold (settings.yaml:7)");
    expect(await getSquiggles("cluster/settings.yaml")).toEqual([
      expect.stringMatching(/^7: Data loss: Apply of apps may delete PersistentVolumeClaim shop\/data-gold/),
    ]);
    expect(await getProblems()).toEqual([]);
  });

  test.each([
    [
      "- name: infra",
      "- name: infar",
      /^13: apps: Flux will wait for ever: .*infar is not in the repository$/,
      /^Did you mean infra\?/,
    ],
    [
      "  name: infra\n  namespace",
      "  name: platform\n  namespace",
      /^22: .*Flux will wait for ever: this change removes/,
      /Change the reference to platform$/,
    ],
  ])("Flux will wait for ever if %j becomes %j", async (from, to, expected, advice) => {
    const { type, viewWith, getSquiggles, editor, uriOf } = await startFlux();
    await type("cluster/units.yaml", from, to);
    await viewWith("warning");
    expect(await getSquiggles("cluster/units.yaml")).toContainEqual(expect.stringMatching(expected));
    const diagnostics = await editor.diagnostics(uriOf("cluster/units.yaml"));
    const remarks = diagnostics.flatMap(({ relatedInformation = [] }) =>
      relatedInformation.map(({ message }) => message),
    );
    expect(remarks).toContainEqual(expect.stringMatching(advice));
  });
});

test("an edited file that is not listed says so once", async () => {
  const { type, viewWith, getSquiggles } = await start(
    {},
    { ...applications, "wiki/extra.yaml": printObjects(configMap("extra")) },
  );
  await type("wiki/extra.yaml", "info", "debug");
  expect(await viewWith("1 not checked")).toContain(
    "extra.yaml (changed; edits ConfigMap shop/extra · nothing in this repository is known to deploy it)",
  );
  expect(await getSquiggles("wiki/extra.yaml")).toEqual([expect.stringContaining("Nothing deploys this file")]);
});

test("a deleted folder that no deployer of the repository applies is listed with its objects", async () => {
  const files = {
    "db/kustomization.yaml": "resources: [settings.yaml]\n",
    "db/settings.yaml": printObjects(configMap("db")),
  };
  const { remove, viewWith } = await start({}, { ...applications, ...files });
  await remove("db");
  expect(await viewWith(/\d not checked/)).toContain(
    "settings.yaml (deleted; loses ConfigMap shop/db · whether the objects of db are deleted",
  );
});

test("the files of a new folder are planned, although the editor reports only the folder", async () => {
  const { write, notify, viewWith } = await start();
  await viewWith("No changes");
  write("db/prod/settings.yaml", printObjects(configMap("db")));
  await notify("db", FileChangeType.Created);
  expect(await viewWith("shop/db")).toContain("ConfigMap");
});

test("a change that is out of scope is still a change", async () => {
  const files = {
    ".field-ownership.yaml": "paths: [{path: db/, outOfScope: [unknown-applier]}]\n",
    "db/settings.yaml": printObjects(configMap("db")),
  };
  const { remove, viewWith } = await start({}, { ...applications, ...files });
  await remove("db");
  const view = await viewWith("1 changed file out of scope");
  expect(view).not.toContain("No object changes");
  expect(view).toContain("Out of scope (settings.yaml)\n  settings.yaml (deleted; loses ConfigMap shop/db");
});

test("an object that kubectl leaves behind is a change", async () => {
  const { type, viewWith } = await start({}, { "plain/all.yaml": printObjects(configMap("a"), configMap("b")) });
  await type("plain/all.yaml", printObjects(configMap("a"), configMap("b")), printObjects(configMap("a")));
  expect(await viewWith("1 removed from the files")).toContain("shop/b (ConfigMap · removed in the files only)");
});

test("a folder that loses its Application is not taken for a new one", async () => {
  const { remove, viewWith } = await start();
  await remove("apps/wiki.yaml");
  expect(await viewWith("Data loss: PVC wiki/wiki-data")).toMatch(
    /^.*\nData loss: .*\nroot .*(?:\n {2}delete .*){3}\n/,
  );
});

test("a finding that only the commit has offers its fix", async () => {
  const { type, viewWith, editor, uriOf } = await start();
  await type("wiki/claim.yaml", "wiki-data", "wiki-data2");
  await viewWith("Data loss");
  const diagnostics = await editor.diagnostics(uriOf("wiki/claim.yaml"));
  const fixes = await editor.fixes(
    uriOf("wiki/claim.yaml"),
    { start: { line: 3, character: 3 }, end: { line: 3, character: 3 } },
    diagnostics,
  );
  expect(fixes.find(({ data }) => data?.fix === "nearest-name")?.edit?.documentChanges).toMatchObject([
    { textDocument: { uri: uriOf("wiki/deployment.yaml") }, edits: [{ newText: "wiki-data2" }] },
  ]);
});

test("a warning that the base had stays in its file, and is folded in the view", async () => {
  const { type, open, viewWith, getSquiggles } = await editRepository(
    repositoryWith(readData("reviews/old-warnings-fill-comment")),
  );
  await type("all/deployment.yaml", "1.0.0", "1.1.0");
  const view = await viewWith(/update|fail|not checked/i);
  expect(view).toMatch(/4 (?:existing problems|problems were already there)/);
  expect(view).not.toMatch(/^\d+ warnings?/m);
  await open("all/roles.yaml");
  expect(await getSquiggles("all/roles.yaml")).toHaveLength(4);
});

test("without a cluster, the view and the status say what was not seen", async () => {
  const { type, viewWith, getStatus } = await start();
  await type("wiki/deployment.yaml", "wiki:5", "wiki:6");
  expect(await viewWith("  update ")).toMatch(
    /^since origin\/main · no cluster\n[\s\S]*Connect to Cluster… \(other managers' fields were not seen\)$/,
  );
  expect((await getStatus("wiki/deployment.yaml"))?.tooltip).toContain("other managers' fields were not seen");
});

test("without a cluster, the preview does not call the base live", async () => {
  const { type, editor, uriOf } = await start();
  await type("wiki/deployment.yaml", "wiki:5", "wiki:6");
  const { diffs } = await editor.connection.sendRequest<ApplyPreview>(previewApplyRequest, {
    uri: uriOf("wiki/deployment.yaml"),
  });
  expect(diffs[0]?.before).toContain("# As deployed from origin/main (no cluster was read)");
});

test("an outdated verdict reads as checking, and a finding elsewhere in the file moves with its line", async () => {
  const { type, viewWith, getView, getSquiggles } = await start(withLiveObjects);
  await type("apps/wiki.yaml", "namespace: wiki", "namespace: docs");
  await viewWith("Data loss");
  await getSquiggles("apps/wiki.yaml");
  // The requests follow the edit at once, and so are answered before a plan can read a file.
  const edit = type("apps/wiki.yaml", "apiVersion", "# A comment\napiVersion");
  const [, view, squiggles] = await Promise.all([edit, getView(), getSquiggles("apps/wiki.yaml")]);
  expect(view).toContain("Checking…");
  expect(squiggles).toContainEqual(expect.stringMatching(/^17: Data loss/));
  await viewWith("(wiki.yaml:17)");
});

test("a commit stays a change until it is pushed, and a branch is compared with the default branch", async () => {
  const { git, commit, write, notify, viewWith } = await start();
  git("switch", "--quiet", "--create", "bump");
  write("wiki/deployment.yaml", applications["wiki/deployment.yaml"]?.replace("wiki:5", "wiki:6") ?? "");
  commit();
  git("update-ref", "refs/remotes/origin/bump", "HEAD");
  git("branch", "--quiet", "--set-upstream-to=origin/bump");
  await notify(".git/HEAD");
  await viewWith(/^since origin\/main.*\nwiki .*\n {2}update/);
  git("update-ref", "refs/remotes/origin/main", "HEAD");
  await notify(".git/refs/remotes/origin/main");
  await viewWith("No changes");
});

test("a change of the live objects changes the verdict", async () => {
  const { type, write, notify, viewWith } = await start(withLiveObjects);
  await type("wiki/deployment.yaml", "wiki:5", "wiki:6");
  await viewWith("  update ");
  write("live.json", applications["live.json"]?.replaceAll("wiki:5", "wiki:6") ?? "");
  await notify("live.json");
  expect(await viewWith("No object changes")).not.toContain("update");
});

test("a base that Git lacks is not checked, and an unchanged file gets no tick", async () => {
  const { open, viewWith, editor, uriOf } = await start({
    settings: { ...withLiveObjects.settings, changes: { base: "origin/gone" } },
  });
  expect(await viewWith(/\d not checked/)).toContain("origin/gone is not a revision");
  await open("files/settings.yaml");
  const status = await editor.until(
    async () => editor.statuses.get(uriOf("files/settings.yaml")),
    (shown) => shown?.text.includes("no change") === true,
  );
  expect(status).toMatchObject({ icon: "information", text: expect.stringContaining("changes not checked") });
});

test.each<[string, WireOptions]>([
  ["an untrusted workspace", { trusted: false }],
  ["a user who has switched it off", { settings: { changes: { enabled: false } } }],
])("%s has no view", async (_, options) => {
  const { type, getTree, getLenses } = await start(options);
  await type("apps/wiki.yaml", "namespace: wiki", "namespace: docs");
  expect(await getLenses("apps/wiki.yaml")).toEqual([]);
  expect(await getTree()).toBeNull();
});

test("a Secret's value is in no answer", async () => {
  const secret = "apiVersion: v1\nkind: Secret\nmetadata:\n  name: login\nstringData:\n  password: planted-old\n";
  const { type, viewWith, getLenses, getStatus, getTree, editor, uriOf } = await start(
    {},
    { ...applications, "files/login.yaml": secret },
  );
  await type("files/login.yaml", "planted-old", "planted-new");
  await viewWith("update files/login (Secret)");
  const preview = await editor.connection.sendRequest(previewApplyRequest, { uri: uriOf("files/login.yaml") });
  const answers = [preview, await getTree(), await getLenses("files/login.yaml"), await getStatus("files/login.yaml")];
  expect(JSON.stringify(answers)).toContain("password");
  expect(JSON.stringify(answers)).not.toMatch(/planted|cGxhbnRlZ/);
});

const exported = { ...configMap("exported"), metadata: { name: "exported", managedFields: [] } };

test.each([
  ["vendor/operator.yaml", applications["wiki/claim.yaml"] ?? "", "files in vendor"],
  ["vendor/operator.json", JSON.stringify(configMap("operator")), "operator.json"],
  ["plain/list.yaml", `apiVersion: v1\nkind: List\nitems:\n- ${JSON.stringify(exported)}\n`, "a dump of a cluster"],
  ["dump.json", applications["live.json"] ?? "", "a dump of a cluster"],
])("a changed %s that no unit reads is not checked", async (file, text, reason) => {
  const { write, notify, viewWith, getTree } = await start();
  write(file, text);
  await notify(file);
  expect(await viewWith("1 not checked")).toContain(reason);
  expect((await getTree())?.nodes[0]?.outcome).toBe("notChecked");
});

test.each([
  ["a remote that is not named origin", "company", "work"],
  ["a branch that was pushed under another name", "origin", "ana-work"],
])("a pushed loss is shown with %s", async (_, remote, pushedName) => {
  const repository = repositoryWith(applications);
  const { git, write, commit } = repository;
  git("remote", "add", remote, "https://git.example.com/acme/gitops.git");
  git("update-ref", `refs/remotes/${remote}/main`, "HEAD");
  git("switch", "--quiet", "--create", "work");
  write("apps/wiki.yaml", `${applications["apps/wiki.yaml"]}`.replace("namespace: wiki", "namespace: docs"));
  commit();
  git("update-ref", `refs/remotes/${remote}/${pushedName}`, "HEAD");
  git("branch", "--quiet", `--set-upstream-to=${remote}/${pushedName}`);
  const { open, viewWith, getStatus } = await editRepository(repository, { settings: { cluster: { connect: "off" } } });
  await open("apps/wiki.yaml");
  expect(await viewWith("Data loss: PVC wiki/wiki-data")).toContain(`since ${remote}/main`);
  expect(await getStatus("apps/wiki.yaml")).toMatchObject({ icon: "dataLoss" });
});

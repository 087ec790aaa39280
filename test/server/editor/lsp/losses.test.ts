/**
 * A loss of data names the lost object once on every surface, and its quick fixes prevent it.
 *
 * @module-tag kubectl
 */
import { globSync, readFileSync, renameSync, rmSync } from "node:fs";
import path from "node:path";
import { fileURLToPath } from "node:url";
import { beforeEach, describe, expect, test, vi } from "vitest";
import type { CodeAction } from "vscode-languageserver";
import { TextDocument } from "vscode-languageserver-textdocument";
import { editRepository } from "../../../support/changes.ts";
import { cli } from "../../../support/cli.ts";
import { pathWithHelm } from "../../../support/helm.ts";
import { type Repository, repositoryWith } from "../../../support/repository.ts";

type Files = Readonly<Record<string, string>>;
/** For each file: a text to replace and its replacement, a new text, or null to delete it. */
type Change = Readonly<Record<string, readonly [string, string] | string | null>>;

function readFiles(folder: string): Files {
  const names = globSync("**/*.{yaml,off}", { cwd: folder });
  return Object.fromEntries(
    names.map((name) => [name.replaceAll("\\", "/"), readFileSync(path.join(folder, name), "utf8")]),
  );
}

const flux = readFiles(path.join(import.meta.dirname, "../../../data/losses/flux"));
const argo = readFiles(path.join(import.meta.dirname, "../../../data/losses/argo"));
const [release, base, overlay] = ["queue/release", "ledger/base/kustomization", "ledger/prod/kustomization"].map(
  (name) => `flux/apps/${name}.yaml`,
) as [string, string, string];
const claim = "flux/apps/ledger/base/claim.yaml";
const backups = "flux/apps/ledger/prod/backups.yaml";
const ledger = "flux/clusters/prod/ledger.yaml";
const application = "argo/apps/forum.yaml";
const uploads = "argo/src/forum/uploads.yaml";
const newReleaseName: Change = { [release]: ["releaseName: queue", "releaseName: broker"] };

beforeEach(() => void vi.stubEnv("PATH", [pathWithHelm(), process.env.PATH].join(path.delimiter)));

function makeChange({ root, write }: Repository, change: Change): void {
  for (const [name, edit] of Object.entries(change))
    if (edit === null) rmSync(path.join(root, name), { recursive: true });
    else write(name, typeof edit === "string" ? edit : readFileSync(path.join(root, name), "utf8").replace(...edit));
}

function createChange(files: Files, change: Change): Repository {
  const repository = repositoryWith(files);
  repository.git("remote", "add", "origin", "https://git.example.com/acme/platform.git");
  repository.git("update-ref", "refs/remotes/origin/main", "HEAD");
  makeChange(repository, change);
  return repository;
}

async function check({ root }: Repository, format = "text"): Promise<string> {
  return (
    await cli(`check -R -f . --base HEAD -o ${format}`, { cwd: root, variables: { PATH: process.env.PATH ?? "" } })
  ).stdout;
}

/** Opens the file that has the loss, and asks for its fixes. */
async function openLoss(repository: Repository, file: string) {
  const shown = await editRepository(repository, { settings: { cluster: { connect: "off" } } });
  await shown.open(file);
  const view = await shown.viewWith("Data loss");
  const uri = shown.uriOf(file);
  const listLosses = async () =>
    (await shown.editor.diagnostics(uri)).filter(({ message }) => `${message}`.startsWith("Data loss"));
  const losses = await shown.editor.until(listLosses, ({ length }) => length > 0);
  const listFixes = async () => (losses[0] ? shown.editor.fixes(uri, losses[0].range, losses) : []);
  return { ...shown, view, losses, fixes: await shown.editor.until(listFixes, ({ length }) => length > 0) };
}

function applyFix({ root, write }: Repository, fix: CodeAction | undefined): void {
  const toName = (uri: string): string => path.relative(root, fileURLToPath(uri));
  for (const change of fix?.edit?.documentChanges ?? []) {
    if ("edits" in change) {
      const { uri } = change.textDocument;
      const document = TextDocument.create(uri, "yaml", 0, readFileSync(fileURLToPath(uri), "utf8"));
      const edits = change.edits.filter((edit) => "newText" in edit);
      write(toName(uri), TextDocument.applyEdits(document, edits));
    } else if (change.kind === "rename") renameSync(fileURLToPath(change.oldUri), fileURLToPath(change.newUri));
    else write(toName(change.uri), "");
  }
}

describe("a renamed release", () => {
  test("loses its old claim, once, on every surface of the editor", async () => {
    const { view, losses, fixes, getLenses, getStatus, getProblems } = await openLoss(
      createChange(flux, newReleaseName),
      release,
    );
    expect(view.match(/Data loss.*/g)).toEqual(["Data loss: PVC queue/queue-spool (release.yaml:8)"]);
    expect(await getLenses(release)).toEqual([
      expect.stringMatching(/⚠\ufe0f Data loss: PVC queue\/queue-spool · Preview$/),
      expect.stringMatching(/Fix: Undo this change \(line 8\)$/),
    ]);
    expect((await getStatus(release))?.text).toMatch(/^data loss: PVC queue\/queue-spool ·/);
    expect(losses).toMatchObject([
      {
        message: expect.stringMatching(/delete PersistentVolumeClaim queue\/queue-spool .* from queue to broker$/),
        relatedInformation: [
          { message: expect.stringMatching(/set releaseName: queue$/) },
          { message: "it also deletes Deployment queue/queue" },
        ],
      },
    ]);
    expect(await getProblems()).toEqual([]);
    expect(fixes.map(({ title }) => title)).toEqual([
      "Undo this change",
      "Accept the loss of PersistentVolumeClaim queue/queue-spool in .field-ownership.yaml",
    ]);
  });

  test("is accepted by one quick fix, and stays in the view", async () => {
    const repository = createChange(flux, newReleaseName);
    applyFix(repository, (await openLoss(repository, release)).fixes[1]);
    const accepted = "Accepted loss: PVC queue/queue-spool (.field-ownership.yaml:3)";
    const report = await check(repository);
    expect([report.includes("Data loss"), report.split("\n").at(-2)]).toEqual([false, `${accepted}.`]);
    const { viewWith, getSquiggles, open } = await editRepository(repository, {
      settings: { cluster: { connect: "off" } },
    });
    await open(release);
    expect(await viewWith(accepted)).not.toContain("Data loss");
    expect((await getSquiggles(release)).join()).not.toContain("Data loss");
  });

  test("has a hover that links the undo", async () => {
    const { editor, uriOf, losses } = await openLoss(createChange(flux, newReleaseName), release);
    const params = { textDocument: { uri: uriOf(release) }, position: losses[0]?.range.start };
    const hover = await editor.connection.sendRequest("textDocument/hover", params);
    expect(hover).toMatchObject({ contents: { value: expect.stringContaining("Undo this change") } });
  });

  test.each(["text", "github", "markdown"])("loses its old claim, once, in the %s report", async (format) => {
    const [problems = ""] = (await check(createChange(flux, newReleaseName), format)).split(
      /#### Changes|^- \w+ [^:]+: to delete|^Data loss/m,
    );
    expect(problems.match(/Data loss: /g)).toHaveLength(1);
    expect(problems).toContain("delete PersistentVolumeClaim queue/queue-spool");
    expect(problems).not.toMatch(/broker-spool|more object|HelmRelease/);
  });

  test("loses a claim with a fixed name once", async () => {
    const template = "charts/queue/templates/claim.yaml";
    const files = { ...flux, [template]: `${flux[template]}`.replace("{{ .Release.Name }}-", "") };
    const { view, losses, fixes } = await openLoss(createChange(files, newReleaseName), release);
    expect(view.match(/Data loss.*/g)).toEqual(["Data loss: PVC queue/spool (release.yaml:8)"]);
    expect(losses).toHaveLength(1);
    expect(fixes[0]?.title).toBe("Undo this change");
  });
});

test("two claims with one cause are both named", async () => {
  const { view, losses } = await openLoss(
    createChange(flux, { [overlay]: ["namespace: ledger", "namespace: gallery"] }),
    overlay,
  );
  expect(view).toMatch(/Data loss: PVC ledger\/ledger-\w+ and 1 more/);
  expect(losses).toMatchObject([
    { message: expect.stringMatching(/ledger\/ledger-\w+ .*PersistentVolumeClaim ledger\/ledger-\w+/) },
  ]);
});

describe("Undo this change", () => {
  const bothClaims = { ...flux, [backups]: `${flux[backups]}---\n${flux[backups]?.replace("backups", "exports")}` };

  test.each<[string, Files, Change, string, Change]>([
    ["a changed line", flux, newReleaseName, release, { [release]: ["interval: 10m", "interval: 5m"] }],
    [
      "an added line",
      flux,
      { [overlay]: ["images:", "namePrefix: new-\nimages:"] },
      overlay,
      { [overlay]: ["1.4.0", "1.5.0"] },
    ],
    [
      "a removed document",
      bothClaims,
      { [backups]: `${flux[backups]}` },
      backups,
      { [backups]: ["metadata:", "metadata:\n  labels: {team: books}"] },
    ],
    [
      "a file deleted with its entry",
      flux,
      { [claim]: null, [base]: ["  - claim.yaml\n", ""] },
      base,
      { [backups]: ["metadata:", "metadata:\n  labels: {team: books}"] },
    ],
    ["a deleted file", argo, { [uploads]: null }, application, { "argo/src/forum/settings.yaml": null }],
    ["a renamed file", argo, { [uploads]: null, "argo/uploads.off": `${argo[uploads]}` }, application, {}],
    ["an Application deleted with its folder", argo, { [application]: null, "argo/src": null }, "argo/root.yaml", {}],
  ])("restores %s, and keeps other edits", async (_, files, change, file, otherChange) => {
    const repository = createChange(files, change);
    makeChange(repository, otherChange);
    const { fixes } = await openLoss(repository, file);
    expect(fixes[0]?.title).toBe("Undo this change");
    applyFix(repository, fixes[0]);
    expect(readFiles(repository.root)).toEqual(readFiles(createChange(files, otherChange).root));
  });
});

describe("the second fix lets the same change keep the data, once it is deployed", () => {
  const protects = "Undo, and first protect the data from pruning";
  const set = `apiVersion: argoproj.io/v1alpha1
kind: ApplicationSet
metadata: {name: forum, namespace: argocd}
spec:
  generators:
  - list:
      elements:
      - team: red
      - team: green
  template:
    metadata: {name: "forum-{{team}}"}
    spec:
      project: default
      source: {repoURL: "https://git.example.com/acme/platform.git", path: argo/src/forum}
      destination: {server: "https://kubernetes.default.svc", namespace: "{{team}}"}
      syncPolicy: {automated: {prune: true}, syncOptions: [CreateNamespace=true]}
`;

  test.each<[string, Files, Change, string, string]>([
    ["an entry of a base", flux, { [base]: ["  - claim.yaml\n", ""] }, base, protects],
    ["an entry of an overlay", flux, { [overlay]: ["  - backups.yaml\n", ""] }, overlay, protects],
    ["a Kustomization", flux, { [ledger]: null }, "flux/clusters/prod/sync.yaml", protects],
    [
      "a HelmRelease",
      flux,
      { [release]: ["name: queue", "name: broker"] },
      release,
      "Undo, and first suspend the HelmRelease",
    ],
    [
      "an Application's namespace",
      argo,
      { [application]: ["namespace: forum", "namespace: boards"] },
      application,
      protects,
    ],
    [
      "an ApplicationSet's element",
      { ...argo, [application]: set },
      { [application]: ["      - team: green\n", ""] },
      application,
      protects,
    ],
    ["an Application", argo, { [application]: null }, "argo/root.yaml", protects],
  ])("%s", async (_, files, change, file, title) => {
    const repository = createChange(files, change);
    const { fixes } = await openLoss(repository, file);
    expect(fixes.slice(0, 2).map((fix) => fix.title)).toEqual(["Undo this change", title]);
    applyFix(repository, fixes[1]);
    repository.commit();
    makeChange(repository, change);
    const report = await check(repository);
    expect(report).toContain("Compared with HEAD");
    expect(report).not.toContain("Data loss");
  });
});

test("a StatefulSet keeps its new count and its claims", async () => {
  const file = "argo/src/forum/db.yaml";
  const policy = "  persistentVolumeClaimRetentionPolicy:\n    whenScaled: Delete\n";
  const claims =
    "  volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]\n";
  const [workload = ""] = `${argo["argo/src/forum/deployment.yaml"]}`.split("      volumes:");
  const statefulSet =
    workload.replace("Deployment", "StatefulSet").replace("replicas: 1", "replicas: 3") + policy + claims;
  const repository = createChange({ ...argo, [file]: statefulSet }, { [file]: ["replicas: 3", "replicas: 2"] });
  const { fixes } = await openLoss(repository, file);
  expect(fixes.slice(0, 2).map(({ title }) => title)).toEqual([
    "Undo this change",
    "Keep the PVCs: set whenScaled to Retain",
  ]);
  applyFix(repository, fixes[1]);
  expect(readFiles(repository.root)[file]).toContain("replicas: 2");
  expect(await check(repository)).not.toContain("Data loss");
});

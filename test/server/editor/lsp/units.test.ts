import { expect, test } from "vitest";
import {
  CancellationTokenSource,
  CodeLensRequest,
  DidChangeWatchedFilesNotification,
  FileChangeType,
} from "vscode-languageserver";
import { type StatusMenu, statusMenuRequest } from "../../../../shared/messages.ts";
import { previewApplyRequest } from "../../../../shared/protocol/preview.ts";
import {
  applyUnitTreeRequest,
  checkProgressNotification,
  checkWorkspaceRequest,
  fieldManagerTreeRequest,
  type OwnershipTreeNode,
  treeNodeLiveObjectRequest,
  unitProblemsRequest,
} from "../../../../shared/protocol/units.ts";
import { keepMine, remove, takeTheirs } from "../../../support/intentLabels.ts";
import { liveObject, manifest } from "../../../support/shop.ts";
import { overlayFiles, plainFiles, startWorkspace } from "../../../support/workspace.ts";

const withTabs = (...tabs: string[]) => ({ tabs, previewed: [] });
const outline = (nodes: readonly OwnershipTreeNode[] = []): string[] =>
  nodes.flatMap(({ label, description, children }) => [
    `${label}: ${description}`,
    ...outline(children).map((line) => `  ${line}`),
  ]);
const resolved = manifest.replace("  replicas: 3\n", "");
const position = { line: 0, character: 0 };

test("the tree leads from a unit to its fields: to the source line, or to the live object", async () => {
  const { editor, open, request } = await startWorkspace({ ...plainFiles, "web.yaml": resolved });
  const uri = await open("web.yaml");
  const units = await editor.until(
    () => request(applyUnitTreeRequest, withTabs(uri)),
    ([unit]) => unit?.outcome === "unchanged",
  );
  expect(outline(units)).toEqual(["web.yaml: 1 unchanged", "  Deployment web: unchanged"]);
  const target = units[0]?.children?.[0]?.target ?? { uri };
  const [own, autoscaler] = await request(fieldManagerTreeRequest, target);
  expect(own).toMatchObject({ label: '"team-cd"', isOwn: true });
  expect(own?.children?.at(-1)).toMatchObject({
    label: "containers[web].image",
    source: { uri, range: { start: { line: 14 } } },
  });
  expect(outline(autoscaler?.children)).toEqual(["replicas: not in the file · 5"]);
  const live = await request(treeNodeLiveObjectRequest, { ...target, path: autoscaler?.children?.[0]?.livePath ?? [] });
  expect("text" in live && live.text.split("\n")[live.line]).toMatch(/replicas: 5 +# the HPA/);
});

test.each(["namespace: shop", "# changes nothing"])(
  "a closed file's finding counts once in every surface: %s",
  async (line) => {
    const { editor, open, request, uriOf } = await startWorkspace({
      ...overlayFiles,
      "prod/kustomization.yaml": `${line}\nresources: [../base]\n`,
    });
    const uri = await open("prod/kustomization.yaml");
    const problems = await editor.until(
      () => request(unitProblemsRequest, withTabs(uri)),
      (found) => found.length > 0,
    );
    expect(problems).toMatchObject([
      { uri: uriOf("base/web.yaml"), code: "apply-conflict", range: { start: { line: 6 } } },
    ]);
    const menu = await editor.connection.sendRequest<StatusMenu>(statusMenuRequest, { uri, position });
    expect(menu.errors).toMatchObject([
      { uri: uriOf("base/web.yaml"), message: expect.stringMatching(/^the HPA sets replicas/) },
    ]);
    const lenses = await editor.connection.sendRequest(CodeLensRequest.type, { textDocument: { uri } });
    expect(lenses?.map(({ command }) => command?.title)).toEqual([
      "$(error) Preview prod: 1 apply conflict",
      "$(lightbulb) Fix: Resolve…",
      "1 is in another file",
    ]);
    const status = await editor.until(
      async () => editor.statuses.get(uri),
      (found) => found !== undefined && found.icon !== "checking",
    );
    expect(status?.text).toMatch(/^prod: 1 apply conflict/);

    const base = await open("base/web.yaml");
    await editor.until(
      () => editor.diagnostics(base),
      (found) => found.length === 1,
    );
    expect(await request(unitProblemsRequest, withTabs(uri, base))).toEqual([]);
    expect(await request(applyUnitTreeRequest, withTabs(uri, base))).toMatchObject([
      { label: "prod", description: "1 will fail" },
    ]);
  },
);

test("a base of several overlays shows the verdict of each", async () => {
  const { editor, open, request } = await startWorkspace({
    ...overlayFiles,
    "dev/kustomization.yaml": "resources:\n- ../base\nnamespace: dev\n",
    "live/dev.json": JSON.stringify(liveObject("web", 3)).replace('"shop"', '"dev"'),
  });
  const uri = await open("base/web.yaml");
  const found = await editor.until(
    () => editor.diagnostics(uri),
    (all) => all.some(({ severity }) => severity === 1),
  );
  expect(found.filter(({ severity }) => severity === 1)).toMatchObject([
    { message: expect.stringMatching(/^Apply will fail: .* \(prod\)$/) },
  ]);
  const lenses = await editor.connection.sendRequest(CodeLensRequest.type, { textDocument: { uri } });
  expect(lenses?.map(({ command }) => command?.title)).toEqual([
    "$(error) Conflict with the HPA",
    `★ ${remove}`,
    takeTheirs,
    `${keepMine}…`,
    "Compare",
  ]);
  expect(editor.statuses.get(uri)?.text).toBe("prod: 1 apply conflict · dev: no change");
  expect(await request(previewApplyRequest, { uri })).toMatchObject({
    diffs: expect.arrayContaining([
      expect.objectContaining({ after: expect.stringContaining("Apply of prod will fail") }),
    ]),
  });
  expect(JSON.stringify(await editor.hover(uri, { line: 6, character: 3 }))).toContain("kube-controller-manager");
  expect(await request(unitProblemsRequest, withTabs(uri))).toEqual([]);
});

test("Check Workspace covers closed files, and its results follow edits and the disk", async () => {
  const api = manifest.replace("name: web", "name: api");
  const files = {
    ...overlayFiles,
    "plain/api.yaml": api,
    "live/api.json": JSON.stringify(liveObject("api")),
    "package.json": "{}",
    "tsconfig.json": "// comment\n{,}",
  };
  const { editor, open, request, uriOf, write } = await startWorkspace(files);
  const listProblems = async (...tabs: string[]) =>
    (await request(unitProblemsRequest, withTabs(...tabs))).map(({ uri }) => uri).sort();
  expect(await request(checkWorkspaceRequest, { uris: Object.keys(files).map(uriOf) })).toBe("2 will fail");
  expect(await listProblems()).toEqual([uriOf("base/web.yaml"), uriOf("plain/api.yaml")]);
  const units = await request(applyUnitTreeRequest, withTabs());
  expect(units.map(({ label }) => label)).toEqual(["plain/api.yaml", "prod"]);
  for (const { target = { uri: "" }, children } of units) {
    expect(await request(previewApplyRequest, target)).toMatchObject({ diffs: [{ problems: [{}] }] });
    expect(await request(fieldManagerTreeRequest, children?.[0]?.target ?? target)).toHaveLength(2);
  }

  const uri = await open("plain/api.yaml");
  await editor.change(uri, api.replace("  replicas: 3\n", ""));
  expect(await listProblems(uri)).toEqual([uriOf("base/web.yaml")]);
  expect((await request(applyUnitTreeRequest, withTabs(uri))).map(({ description }) => description)).toEqual([
    "1 will fail",
    "1 unchanged · not saved",
  ]);
  await editor.close(uri);

  write("base/web.yaml", resolved);
  const changes = [{ uri: uriOf("base/web.yaml"), type: FileChangeType.Changed }];
  await editor.connection.sendNotification(DidChangeWatchedFilesNotification.method, { changes });
  expect(await listProblems()).toEqual([uri]);
});

test("a cancelled check says that it is incomplete", async () => {
  const files = Object.fromEntries(Array.from({ length: 60 }, (_, index) => [`app-${index}/web.yaml`, manifest]));
  const { editor, uriOf, request } = await startWorkspace(files);
  const cancellation = new CancellationTokenSource();
  editor.connection.onNotification(checkProgressNotification, () => cancellation.cancel());
  const summary = await editor.connection.sendRequest(
    checkWorkspaceRequest,
    { uris: Object.keys(files).map(uriOf) },
    cancellation.token,
  );
  expect(summary).toMatch(/^cancelled after \d+ checks?, so the results are incomplete$/);
  expect((await request(applyUnitTreeRequest, withTabs()))[0]).toMatchObject({
    outcome: "notChecked",
    description: "the check was cancelled",
  });
});

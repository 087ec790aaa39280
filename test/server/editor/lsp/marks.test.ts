/**
 * What is wrong has a mark, and nothing else has.
 *
 * @module-tag slow
 */

import { pathToFileURL } from "node:url";
import { afterEach, expect, test, vi } from "vitest";
import { applyUnitTreeRequest, checkWorkspaceRequest, unitCountsRequest } from "../../../../shared/protocol/units.ts";
import { editRepository } from "../../../support/changes.ts";
import { repositoryWith } from "../../../support/repository.ts";
import { startWatchedCluster } from "../../../support/watchedCluster.ts";
import { startWire } from "../../../support/wire.ts";

afterEach(() => vi.restoreAllMocks());

const configMap = (name: string, level = "info"): string =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: ${name}\n  namespace: shop\ndata:\n  level: ${level}\n  mode: fast\n`;
const overlay = {
  "base/kustomization.yaml": "resources: [web.yaml]\n",
  "base/web.yaml": configMap("web"),
  "prod/kustomization.yaml": "resources: [../base]\npatches: [{path: web.yaml}]\n",
  "prod/web.yaml": configMap("web", "warn"),
};

function deployOverlay() {
  const cluster = startWatchedCluster();
  cluster.apply(configMap("web", "warn"));
  const hotfix = () => cluster.write("web", "kubectl-edit", ({ data }) => Object.assign(data, { level: "debug" }));
  return { cluster, hotfix, repository: repositoryWith(overlay) };
}

test("an untouched kustomization has its verdict in the status alone", async () => {
  const { cluster, repository } = deployOverlay();
  const edited = await editRepository(repository, cluster.wireOptions);
  await edited.open("prod/kustomization.yaml");
  await edited.editor.until(
    () => edited.getStatus("prod/kustomization.yaml"),
    (status) => status?.icon === "unchanged",
  );
  expect(await edited.getLenses("prod/kustomization.yaml")).toEqual([]);
});

test("each saved document that kubectl refuses has the error of check", async () => {
  const documents = [
    configMap("first"),
    configMap("second").replace("kind: ConfigMap\n", ""),
    configMap("third").replace("  name: third\n", ""),
  ];
  const repository = repositoryWith({ "all.yaml": documents.join("---\n") });
  const edited = await editRepository(repository, startWatchedCluster().wireOptions);
  await edited.open("all.yaml");
  const status = await edited.editor.until(
    () => edited.getStatus("all.yaml"),
    (one) => one?.icon === "fails",
  );
  expect(status?.text).toBe("apply will fail: an object has no kind, so it cannot be applied");
  const diagnostics = await edited.editor.diagnostics(edited.uriOf("all.yaml"));
  expect(diagnostics.map(({ range, severity, message }) => [range.start.line, severity, message])).toEqual([
    [9, 1, "Apply will fail: an object has no kind, so it cannot be applied"],
    [17, 1, "Apply will fail: an object has no metadata.name, so it cannot be applied"],
  ]);
});

test("an old result of Check Workspace loses its tick, and its counts follow its rows", async () => {
  const { cluster, hotfix, repository } = deployOverlay();
  const { editor, uriOf, open } = await editRepository(repository, cluster.wireOptions);
  const request = (method: string, tabs: readonly string[] = []) =>
    editor.connection.sendRequest(method, { tabs, previewed: [] });
  const timers = vi.spyOn(globalThis, "setTimeout");
  await editor.connection.sendRequest(checkWorkspaceRequest, { uris: Object.keys(overlay).map(uriOf) });
  expect(await request(applyUnitTreeRequest)).toMatchObject([{ outcome: "unchanged", description: "1 unchanged" }]);

  const [age] = timers.mock.calls.findLast(([, delay]) => delay === 30_000) ?? expect.unreachable();
  age();
  hotfix();
  const old = { icon: "old", description: expect.stringContaining("when checked") };
  expect(await request(applyUnitTreeRequest)).toMatchObject([{ ...old, children: [old] }]);

  await open("prod/web.yaml");
  await editor.until(
    () => request(unitCountsRequest, [uriOf("prod/web.yaml")]),
    (counts) => counts === "1 will fail",
  );
});

test("another editor gets Take theirs at once after a keystroke", async () => {
  const { cluster, hotfix, repository } = deployOverlay();
  hotfix();
  const folderUri = pathToFileURL(repository.root).href;
  const editor = await startWire({ ...cluster.wireOptions, folderUri, debounceMs: 1_000 });
  const uri = `${folderUri}/prod/web.yaml`;
  await editor.open(uri, overlay["prod/web.yaml"]);
  await editor.until(
    () => editor.diagnostics(uri),
    ({ length }) => length > 0,
  );
  await editor.change(uri, `# note\n${overlay["prod/web.yaml"]}`);
  const position = { line: 7, character: 3 };
  const actions = await editor.fixes(uri, { start: position, end: position }, []);
  await editor.stop();
  expect(actions.filter(({ edit }) => edit !== undefined).map(({ data }) => data?.intent)).toContain("take-theirs");
});

/** What the editor says of a file between opening it and its first edit. */
import path from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { withChanges } from "../../../../server/editor/background/changeSession.ts";
import { createComparisonPlanner } from "../../../../server/editor/background/comparison.ts";
import { createLiveReads } from "../../../../server/editor/background/liveReads.ts";
import { readSettings } from "../../../../server/editor/lsp/editorSettings.ts";
import { createSession } from "../../../../server/editor/session/openSession.ts";
import { openWorkspace } from "../../../../server/repositoryPlan/planner/workspaces.ts";
import { configMap, deployerObject } from "../../../support/catalog.ts";
import { repositoryWith } from "../../../support/repository.ts";

const source = "sourceRef: {kind: GitRepository, name: flux-system}";
const web = deployerObject("Kustomization", "web", source, "path: ./web", "targetNamespace: shop", "prune: true");
const text = configMap("settings", "{a: b}");

function createWorkspace(settings = {}) {
  const repository = repositoryWith({
    "cluster/root.yaml": deployerObject("Kustomization", "root", source, "path: ./apps"),
    "apps/kustomization.yaml": "namespace: flux-system\nresources: [web.yaml]\n",
    "apps/web.yaml": web,
    "web/settings.yaml": text,
  });
  const options = {
    settings: readSettings({ cluster: { connect: "off" }, ...settings }),
    disk: { roots: [repository.root], liveGlobs: [] },
    trusted: true,
    now: Date.now,
  };
  return { ...repository, options, file: path.join(repository.root, "web/settings.yaml") };
}

test("a file has no verdict until the repository is indexed, and the editor is told when it has", async () => {
  const { options, file } = createWorkspace({ changes: { enabled: false } });
  const { files, catalog } = openWorkspace(options);
  let finishIndexing = (): void => undefined;
  const indexing = new Promise<void>((resolve) => {
    finishIndexing = resolve;
  });
  const refreshRepositoryIndex = () => indexing.then(() => files.refreshRepositoryIndex());
  const own = createSession({
    ...options,
    files: { ...files, refreshRepositoryIndex },
    renderings: catalog,
    diskTimeoutMs: 1,
  });
  const session = withChanges(own, () => options, createLiveReads(Date.now));
  onTestFinished(session.dispose);
  const onRefresh = vi.fn();
  session.onRefresh(onRefresh);
  session.open({ uri: file, path: file, text, version: 1 });
  // This waits until the session has given up on the index.
  await session.hasLiveObjects(file, undefined);
  expect((await session.getStatus(file))?.icon).toBe("checking");
  onRefresh.mockClear();
  finishIndexing();
  await session.waitForLiveReads(file);
  await session.whenFilesAreRead();
  expect((await session.getStatus(file))?.icon).not.toBe("checking");
  expect(onRefresh).toHaveBeenCalledWith([file]);
});

test.each(["before", "after"])(
  "a file that is saved %s the base is read in advance counts as changed",
  async (when) => {
    const { options, file, root, write } = createWorkspace();
    const planner = createComparisonPlanner(root);
    onTestFinished(planner.dispose);
    const openTexts = new Map([[file, text]]);
    const { signal } = new AbortController();
    const request = {
      options,
      openTexts,
      signal,
      mayDiskHaveChanged: true,
      hasLiveObjects: async () => false,
      onOutdated: vi.fn(),
    };
    expect((await planner.plan(request))?.plans).toEqual([]);
    if (when === "after") await planner.prepare(options, openTexts);
    write("apps/web.yaml", web.replace("shop", "store"));
    if (when === "before") await planner.prepare(options, openTexts);
    const objects = (await planner.plan(request))?.plans.find(({ unit }) => unit.name === "web")?.objects;
    expect(objects?.map(({ action, object }) => `${action} ${object.namespace}`).sort()).toEqual([
      "create store",
      "delete shop",
    ]);
  },
);

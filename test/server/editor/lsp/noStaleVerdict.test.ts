/**
 * "Cannot check" replaces the old verdict with its reason, a problem is shown once, and a verdict on unsaved text says
 * so.
 *
 * @module-tag slow
 */
import { writeFileSync } from "node:fs";
import path from "node:path";
import { beforeEach, expect, onTestFinished, test, vi } from "vitest";
import {
  approvedClustersNotification,
  refreshNotification,
  targetClusterRequest,
} from "../../../../shared/messages.ts";
import { kubeconfigOf, startApiServer } from "../../../support/apiServer.ts";
import { type EditedRepository, editRepository } from "../../../support/changes.ts";
import { pathWithHelm } from "../../../support/helm.ts";
import { createPicker } from "../../../support/picker.ts";
import { printReleaseSecret } from "../../../support/releaseSecret.ts";
import { repositoryWith } from "../../../support/repository.ts";
import { liveObject, manifest } from "../../../support/shop.ts";

type Files = Readonly<Record<string, string>>;

const values = "app/values.yaml";
const template = "app/templates/api.yaml";
const claimTemplate = "app/templates/claim.yaml";
const chart: Files = {
  ".field-ownership.yaml": "paths:\n- path: app/**\n  release: app\n  namespace: shop\n",
  "app/Chart.yaml": "apiVersion: v2\nname: app\nversion: 1.0.0\n",
  [values]: '{\n"dns": "Default",\n"replicas": 3,\n"claim": "data"\n}\n',
};
const apiTemplate = manifest
  .replace("name: web", "name: api")
  .replace("replicas: 3", "replicas: {{ .Values.replicas }}");
/** It names its values, since an upgrade without any reuses the stored ones, which cannot be read here. */
const conflictingChart: Files = {
  ...chart,
  ".field-ownership.yaml": `${chart[".field-ownership.yaml"]}  values: [${values}]\n`,
  [template]: apiTemplate,
};
const claimText = `apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: app-{{ .Values.claim }}
spec:
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 1Gi}}
`;
const releaseMetadata = {
  labels: { "app.kubernetes.io/managed-by": "Helm" },
  annotations: { "meta.helm.sh/release-name": "app", "meta.helm.sh/release-namespace": "shop" },
};
const liveClaim = {
  apiVersion: "v1",
  kind: "PersistentVolumeClaim",
  metadata: {
    ...releaseMetadata,
    name: "app-data",
    namespace: "shop",
    managedFields: [
      { manager: "helm", operation: "Apply", apiVersion: "v1", fieldsType: "FieldsV1", fieldsV1: { "f:spec": {} } },
    ],
  },
  spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
};
const liveApi = JSON.parse(JSON.stringify(liveObject("api")).replace('"team-cd"', '"helm"'));
Object.assign(liveApi.metadata, releaseMetadata);

interface WebText {
  readonly tag: number;
  readonly isBroken: boolean;
}
const committedWeb: WebText = { tag: 1, isBroken: false };

/** The live object has the 5 replicas, so only the tag makes a difference. */
function printWeb({ tag, isBroken }: WebText): string {
  const text = manifest.replace("replicas: 3", "replicas: 5").replace("web:1", `web:${tag}`);
  return isBroken ? text.replace("    spec:", "   spec:") : text;
}

beforeEach(() => void vi.stubEnv("PATH", [pathWithHelm(), process.env.PATH].join(path.delimiter)));

/** Retries the assertions after each refresh. */
function settle({ editor }: EditedRepository, assert: () => Promise<void>): Promise<unknown> {
  return editor.until(
    () => assert().then(() => "", String),
    (disagreement) => disagreement === "",
    20_000,
  );
}

/** Connects to the context "test", and not to "prod". */
async function startConnected(files: Files, moreSettings: object = {}) {
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
  onTestFinished(() => void vi.useRealTimers());
  const server = await startApiServer();
  onTestFinished(() => server.close());
  function serve(isUp: boolean): void {
    for (const [name, body] of Object.entries({ web: liveObject(), api: liveApi }))
      server.answer(`/apis/apps/v1/namespaces/shop/deployments/${name}`, isUp ? { body } : { hangUp: true });
  }
  serve(true);
  const kubeconfig = server.kubeconfig();
  const settings = { cluster: { kubeconfig }, ...moreSettings };
  const workspace = await editRepository(repositoryWith(files), {
    settings,
    limits: { backoffMs: 1, maxBackoffMs: 1 },
  });
  const { connection, configure } = workspace.editor;
  const { identity } = await connection.sendRequest<{ identity: string }>(targetClusterRequest, { uri: "" });
  await connection.sendNotification(approvedClustersNotification, { identities: [identity] });
  return {
    ...workspace,
    async setClusterUp(isUp: boolean): Promise<void> {
      serve(isUp);
      await connection.sendNotification(refreshNotification, {});
    },
    setHelm: (isInstalled: boolean) => configure({ ...settings, tools: { helm: isInstalled ? "" : "/missing/helm" } }),
    async useContext(context: string): Promise<void> {
      writeFileSync(
        kubeconfig,
        JSON.stringify(kubeconfigOf({ server: server.url }, {})).replaceAll('"test"', `"${context}"`),
      );
      // A change counts once two polls have seen it.
      await vi.advanceTimersByTimeAsync(4_000);
    },
  };
}

const withoutGit = { changes: { enabled: false } };
const modes = [
  ["with", {}],
  ["without", withoutGit],
] as const;

interface Model {
  saved: WebText;
  typed: WebText;
  readonly openFiles: Set<string>;
  isUp: boolean;
  context: "test" | "prod";
  hasHelm: boolean;
}

async function expectWeb({ editor, uriOf, getLenses, getSquiggles }: EditedRepository, model: Model): Promise<void> {
  const { saved, typed, isUp, context } = model;
  const status = editor.statuses.get(uriOf("web.yaml"));
  const lenses = await getLenses("web.yaml");
  const isSaved = printWeb(saved) === printWeb(typed);
  expect(await getSquiggles("web.yaml")).toEqual(
    typed.isBroken && isSaved ? [expect.stringMatching(/^13: Apply will fail: line 13/)] : [],
  );
  if (typed.isBroken && isSaved) {
    expect([status?.text, lenses]).toEqual([
      "apply will fail: line 13 does not parse",
      ["1: $(error) Apply will fail: line 13 does not parse"],
    ]);
  } else if (typed.isBroken) {
    expect(["information", "notConnected", "unreachable"]).toContain(status?.icon);
    expect(lenses.filter((lens) => lens !== "1: Not checked: line 13 does not parse")).toEqual([]);
  } else if (context === "prod" || !isUp) {
    expect(status?.text).toBe(context === "prod" ? "not connected · prod" : "test unreachable");
    const reason = context === "prod" ? "not connected to prod" : "test unreachable";
    const expected = [`1: Not checked: ${reason}`, ...(context === "prod" ? ["1: Connect"] : [])];
    expect(lenses.filter((lens) => !expected.includes(lens))).toEqual([]);
  } else {
    const change = typed.tag === 1 ? "nothing" : "1 field and restart pods";
    const lens = `1: Apply would change ${change}${isSaved ? "" : " · not saved"}`;
    expect(lenses).toEqual(typed.tag === 1 && isSaved ? [] : [lens]);
    expect(status?.text).toBe(
      `${typed.tag === 1 ? "no change" : "1 field would change"} · test${isSaved ? "" : " · not saved"}`,
    );
    expect(status?.icon === "unchanged").toBe(typed.tag === 1 && isSaved);
  }
}

async function expectModel(workspace: EditedRepository, model: Model): Promise<void> {
  const { editor, uriOf, getLenses, getSquiggles, getProblems, getTree, getView } = workspace;
  const { saved, typed, openFiles, isUp, context, hasHelm } = model;
  expect(await getView()).not.toContain("Checking…");
  if (context === "prod" || !isUp) expect((await getTree())?.header).not.toContain("test");
  if (openFiles.has("web.yaml")) await expectWeb(workspace, model);
  const problems = [...(await getProblems()), ...(await Promise.all([...openFiles].map(getSquiggles))).flat()];
  const syntaxErrorCount = typed.isBroken && printWeb(saved) === printWeb(typed) ? 1 : 0;
  expect(problems.filter((problem) => problem.includes("does not parse"))).toHaveLength(syntaxErrorCount);
  expect((await getTree())?.harmCount).toBe(syntaxErrorCount);

  const chartFiles = [values, template].filter((file) => openFiles.has(file));
  const hasConflict = chartFiles.length > 0 && hasHelm && isUp && context === "test";
  expect(problems.filter((problem) => problem.includes("will fail: the HPA"))).toHaveLength(hasConflict ? 1 : 0);
  for (const file of chartFiles) {
    const lenses = await getLenses(file);
    expect(lenses.filter((lens) => lens.includes("$(error)"))).toHaveLength(hasConflict ? 1 : 0);
    if (hasHelm) continue;
    expect(lenses).toEqual(["1: Not checked: helm was not found at /missing/helm", "1: Set its path…"]);
    expect(editor.statuses.get(uriOf(file))?.text).toBe("not checked: helm was not found at /missing/helm");
  }
}

test.each([1, 2])(
  "all surfaces have the newest answer after random syntax errors, outages, contexts and lost tools: %i",
  async (seed) => {
    const workspace = await startConnected({ ...conflictingChart, "web.yaml": printWeb(committedWeb) });
    const { open, close, save, type, setClusterUp, setHelm, useContext } = workspace;
    const model: Model = {
      saved: committedWeb,
      typed: committedWeb,
      openFiles: new Set(),
      isUp: true,
      context: "test",
      hasHelm: true,
    };
    const pick = createPicker(Number(process.env.PROPERTY_SEED ?? 0) + seed);

    async function toggleTab(file: string): Promise<void> {
      if (model.openFiles.delete(file)) {
        if (file === "web.yaml") model.typed = model.saved;
        return close(file);
      }
      model.openFiles.add(file);
      await open(file);
    }
    async function edit(next: WebText): Promise<void> {
      model.openFiles.add("web.yaml");
      await type("web.yaml", printWeb(model.typed), printWeb(next));
      model.typed = next;
    }
    async function saveWeb(): Promise<void> {
      model.saved = model.typed;
      if (model.openFiles.has("web.yaml")) await save("web.yaml");
    }
    const toggleSyntax = (): Promise<void> => edit({ ...model.typed, isBroken: !model.typed.isBroken });
    const events: Readonly<Record<string, () => Promise<void>>> = {
      webTab: () => toggleTab("web.yaml"),
      valuesTab: () => toggleTab(values),
      templateTab: () => toggleTab(template),
      edit: () => edit({ tag: 3 - model.typed.tag, isBroken: false }),
      save: saveWeb,
      typeSyntax: toggleSyntax,
      saveSyntax: () => toggleSyntax().then(saveWeb),
      cluster() {
        model.isUp = !model.isUp;
        return setClusterUp(model.isUp);
      },
      context() {
        model.context = model.context === "test" ? "prod" : "test";
        return useContext(model.context);
      },
      helm() {
        model.hasHelm = !model.hasHelm;
        return setHelm(model.hasHelm);
      },
    };

    // Each round has every event once, so the second takes the obstacles of the first away again.
    for (let round = 0; round < 3; round++) {
      const unplayed = new Set(Object.keys(events));
      while (unplayed.size > 0) {
        const name = pick([...unplayed]);
        unplayed.delete(name);
        await events[name]?.();
        await settle(workspace, () => expectModel(workspace, model)).catch((error: unknown) => {
          throw new Error(
            `after ${name}, with ${JSON.stringify({ ...model, openFiles: [...model.openFiles] })}: ${error}`,
          );
        });
      }
    }
  },
);

test("a switch of context drops the plan of a changed file, also while that is closed", async () => {
  const workspace = await startConnected({ "web.yaml": printWeb(committedWeb) });
  const { type, save, close, viewWith, useContext, getLenses, getStatus } = workspace;
  await type("web.yaml", "web:1", "web:2");
  await save("web.yaml");
  await viewWith(/^since HEAD · test\n/);
  await useContext("prod");
  await viewWith(/^since HEAD · no cluster\n/);
  await settle(workspace, async () => {
    expect(await getLenses("web.yaml")).toEqual(["1: Not checked: not connected to prod", "1: Connect"]);
    expect(await getStatus("web.yaml")).toMatchObject({ icon: "notConnected", text: "not connected · prod" });
  });
  await close("web.yaml");
  await useContext("test");
  await viewWith(/^since HEAD · test\n/);
});

test.each([
  ["a manifest", "web.yaml", {}, {}],
  ["a manifest outside Git", "web.yaml", {}, withoutGit],
  ["the input of an overlay", "web.yaml", { "kustomization.yaml": "resources: [web.yaml]\n" }, {}],
])("%s that a checkout breaks fails at that line", async (_, file, files, settings) => {
  const workspace = await startConnected({ "web.yaml": printWeb(committedWeb), ...files }, settings);
  const { open, write, type, notify, getLenses, getSquiggles, getProblems } = workspace;
  await open(file);
  await settle(workspace, async () => expect((await workspace.getStatus(file))?.text).toMatch(/no change/));
  // The editor reports the reload as an edit, and no save.
  const markers = "<<<<<<< HEAD\n  replicas: 5\n=======\n  replicas: 4\n>>>>>>> main\n";
  write(file, printWeb(committedWeb).replace("  replicas: 5\n", markers));
  await type(file, "  replicas: 5\n", markers);
  await notify(file);
  await settle(workspace, async () => {
    expect(await getLenses(file)).toEqual([
      expect.stringMatching(/^1: \$\(error\) Apply will fail: line \d+ does not parse$/),
    ]);
    expect([...(await getSquiggles(file)), ...(await getProblems())]).toEqual([
      expect.stringMatching(/^\d+: Apply.* will fail/),
    ]);
  });
});

test("a template's hover, lenses and quick fixes do not depend on whether the file with the value is open", async () => {
  const workspace = await startConnected(conflictingChart);
  const { editor, uriOf, open, getLenses, getSquiggles } = workspace;
  const uri = uriOf(template);
  const position = { line: 6, character: 4 };
  async function readTemplate() {
    const diagnostics = await editor.diagnostics(uri);
    const fixes = await editor.fixes(uri, { start: position, end: position }, diagnostics);
    return {
      // The editor shows a diagnostic's message in the hover, whatever its severity.
      messages: diagnostics.map(({ message }) => message),
      hover: await editor.hover(uri, position),
      fixes: fixes.map(({ title }) => title),
      lenses: await getLenses(template),
    };
  }
  await open(template);
  await settle(workspace, async () => {
    const { messages, fixes, lenses } = await readTemplate();
    expect(messages).toEqual([expect.stringContaining("will fail: the HPA sets replicas to 5")]);
    expect(fixes.join()).toMatch(/Take theirs.*Keep mine|Keep mine.*Take theirs/);
    expect(lenses.join()).not.toContain("Checking…");
  });
  const alone = await readTemplate();
  await open(values);
  await settle(workspace, async () => {
    expect([await getSquiggles(template), await getSquiggles(values)].map(({ length }) => length)).toEqual([0, 1]);
    expect(await readTemplate()).toEqual(alone);
  });
  await workspace.close(values);
  await settle(workspace, async () => expect(await getSquiggles(template)).toHaveLength(1));
});

function startClaimChart(moreSettings: object = {}): Promise<EditedRepository> {
  const repository = repositoryWith({
    ...chart,
    [claimTemplate]: claimText,
    "app/templates/empty.yaml": "",
    "live/claim.json": JSON.stringify(liveClaim),
    "live/release.json": printReleaseSecret("app", claimText.replace("{{ .Values.claim }}", "data\n  namespace: shop")),
  });
  return editRepository(repository, {
    settings: { live: { files: ["live/**"] }, cluster: { connect: "off" }, ...moreSettings },
  });
}

test.each(modes)("a renamed claim is one loss at the edited line, %s a plan of the changes", async (_, settings) => {
  const workspace = await startClaimChart(settings);
  const { type, open, getSquiggles, getProblems } = workspace;
  await type(values, '"data"', '"store"');
  const expectOneLoss = async (): Promise<void> => {
    expect(await getSquiggles(values)).toEqual([expect.stringMatching(/^4: Data loss/)]);
    expect([...(await getSquiggles(claimTemplate)), ...(await getProblems())]).toEqual([]);
  };
  await settle(workspace, expectOneLoss);
  await open(claimTemplate);
  await settle(workspace, expectOneLoss);
});

test("a deleted template is named in the lens and the view, which states the deletion in three rows", async () => {
  const workspace = await startClaimChart();
  const { remove, open, viewWith, getLenses } = workspace;
  await remove(claimTemplate);
  await open("app/Chart.yaml");
  expect((await viewWith("Data loss")).split("\n").slice(1)).toEqual([
    "Data loss: PVC shop/app-data (claim.yaml was deleted)",
    "app (Helm)",
    "  delete shop/app-data (PersistentVolumeClaim)",
  ]);
  await settle(workspace, async () =>
    expect((await getLenses("app/Chart.yaml"))[1]).toContain("Undo this change (claim.yaml was deleted)"),
  );
});

test.each(modes)(
  "an unsaved input in another tab takes the tick away, %s a plan of the changes",
  async (_, settings) => {
    const files = {
      "shop/kustomization.yaml": "resources: [web.yaml]\n",
      "shop/web.yaml": printWeb(committedWeb),
      "notes.yaml": "a: 1\n",
    };
    const workspace = await startConnected(files, settings);
    const { open, write, type, save, editor, uriOf } = workspace;
    const expectStatus = (icon: string, text: string): Promise<unknown> =>
      settle(workspace, async () =>
        expect(editor.statuses.get(uriOf("shop/kustomization.yaml"))).toMatchObject({ icon, text }),
      );
    await open("shop/kustomization.yaml");
    await type("notes.yaml", "1", "2");
    await expectStatus("unchanged", "no change · test");
    write("shop/web.yaml", printWeb({ ...committedWeb, tag: 2 }));
    await type("shop/web.yaml", "web:2", "web:1");
    await expectStatus("information", "no change · test · web.yaml not saved");
    await save("shop/web.yaml");
    await expectStatus("unchanged", "no change · test");
  },
);

const overlay: Files = {
  "kustomization.yaml": "resources: [web.yaml]\nnamespace: shop\n",
  "web.yaml": printWeb(committedWeb),
};
const calmChart: Files = { ...chart, [template]: apiTemplate.replace("{{ .Values.replicas }}", "5") };

test.each([
  ["kustomization.yaml", overlay, "shop", '"shop', "line 2 does not parse"],
  [values, calmChart, '"data"', '"data', "line 4 does not parse"],
  ["app/Chart.yaml", calmChart, "1.0.0", '"1.0.0', "line 3 does not parse"],
  [template, calmChart, "    spec:", "   spec:", "the output of shop/templates/api.yaml cannot be parsed"],
])("unsaved text of %s that does not parse is not checked, and says why", async (file, files, from, to, reason) => {
  const workspace = await startConnected(files);
  const { type, getLenses, getStatus } = workspace;
  await workspace.open(file);
  await getStatus(file);
  await type(file, from, to);
  await settle(workspace, async () => {
    expect((await getStatus(file))?.text).toBe(`not checked: ${reason}`);
    expect(await getLenses(file)).toEqual([`1: Not checked: ${reason}`]);
  });
});

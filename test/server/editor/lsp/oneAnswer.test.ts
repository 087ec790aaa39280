/**
 * All surfaces of the editor give one answer, and tell what the user's changes cause from what was already there.
 *
 * @module-tag slow
 */
import { expect, test } from "vitest";
import { type ApplyPreview, previewApplyRequest } from "../../../../shared/protocol/preview.ts";
import {
  applyUnitTreeRequest,
  changesStatusUri,
  checkWorkspaceRequest,
  fieldManagerTreeRequest,
  type OwnershipTreeNode,
} from "../../../../shared/protocol/units.ts";
import { type EditedRepository, editRepository } from "../../../support/changes.ts";
import { createPicker } from "../../../support/picker.ts";
import { repositoryWith } from "../../../support/repository.ts";
import { liveObject, manifest } from "../../../support/shop.ts";

const settings = { live: { files: ["live/**"] }, cluster: { connect: "off" } };
const names = ["web", "api"] as const;
const printManifest = (name: string, replicas = 3, tag = 1): string =>
  manifest
    .replace("name: web", `name: ${name}`)
    .replace("replicas: 3", `replicas: ${replicas}`)
    .replace("web:1", `web:${tag}`);
const overlay = { "plain/kustomization.yaml": "resources: [web.yaml, api.yaml]\n" };

/** Two Deployments whose 3 replicas conflict with the autoscaler's 5. */
function start(files: Readonly<Record<string, string>> = {}): Promise<EditedRepository> {
  const entries = names.flatMap((name) => [
    [`plain/${name}.yaml`, printManifest(name)],
    [`live/${name}.json`, JSON.stringify(liveObject(name))],
  ]);
  return editRepository(repositoryWith({ ...Object.fromEntries(entries), ...files }), { settings });
}

test("solving a conflict does not make the folder's other conflicts mine", async () => {
  const { type, viewWith, getTree, getStatus, getLenses, getProblems, editor } = await start();
  await type("plain/web.yaml", "replicas: 3", "replicas: 5");
  expect(await viewWith("existing problem")).toMatch(
    /\nNo object changes \(once you save web.yaml\)\n1 note .*\n {2}.* but not from the cluster\n1 existing problem in api.yaml\n {2}.*\(api.yaml:7\)$/,
  );
  expect((await getTree())?.harmCount).toBe(0);
  expect(await getStatus("plain/web.yaml")).toMatchObject({
    icon: "information",
    text: expect.stringMatching(/^no change.* · not saved$/),
  });
  expect(await getLenses("plain/web.yaml")).toEqual(["1: Apply would change nothing · not saved"]);
  expect(editor.statuses.get(changesStatusUri)).toBeUndefined();
  expect(await getProblems()).toEqual([expect.stringMatching(/^plain\/api.yaml: Apply will fail/)]);
});

test("an overlay that still fails on an old conflict says so", async () => {
  const { type, viewWith, getStatus } = await start(overlay);
  await type("plain/web.yaml", "replicas: 3", "replicas: 5");
  await viewWith("1 existing problem in api.yaml");
  expect(await getStatus("plain/web.yaml")).toMatchObject({
    icon: "fails",
    text: expect.stringMatching(/^plain: 1 apply conflict/),
    tooltip: expect.stringContaining("already there"),
  });
});

test("the status of the user's changes counts all conflicts of the apply, and says which are old", async () => {
  const { type, editor } = await start(overlay);
  await type("plain/web.yaml", "replicas: 3", "replicas: 4");
  const status = await editor.until(
    async () => editor.statuses.get(changesStatusUri),
    (shown) => shown !== undefined,
  );
  expect(status?.text).toMatch(/^plain: 2 apply conflicts/);
  expect(status?.tooltip).toContain("1 problem was already there before your changes");
});

test("a conflict in a plain manifest is named by that file wherever another file is open", async () => {
  const { type, editor } = await start();
  await type("plain/web.yaml", "replicas: 3", "replicas: 4");
  const { text } = await editor.until(
    async () => editor.statuses.get(changesStatusUri) ?? { text: "" },
    (status) => status.text.includes("1 apply conflict"),
  );
  expect(text).toMatch(/^plain(?:\/web\.yaml)?: 1 apply conflict/);
});

test("an old conflict that blocks an edit says so, and a new one counts", async () => {
  const { type, viewWith, getTree, getStatus, getLenses } = await start();
  await type("plain/web.yaml", "web:1", "web:2");
  expect(await viewWith("Blocked by 1 existing problem")).toContain("1 existing problem in api.yaml");
  expect((await getTree())?.harmCount).toBe(0);
  expect(await getStatus("plain/web.yaml")).toMatchObject({
    text: expect.stringMatching(/^1 apply conflict.* · not saved$/),
    tooltip: expect.stringContaining("1 problem was already there"),
  });
  expect((await getLenses("plain/web.yaml"))[0]).toBe("7: $(error) Conflict with the HPA");
  await type("plain/web.yaml", "replicas: 3", "replicas: 4");
  expect(await viewWith("\nFails: the HPA sets replicas to 5 (web.yaml:7)")).not.toContain("Blocked");
  expect((await getTree())?.harmCount).toBe(1);
});

test("an edit that an old conflict blocks is not hidden by a new conflict of another object", async () => {
  const { type, viewWith, getTree } = await start();
  await type("plain/web.yaml", "web:1", "web:2");
  await type("plain/api.yaml", "replicas: 3", "replicas: 4");
  const view = await viewWith("\nFails: the HPA sets replicas to 5 (api.yaml:7)");
  expect(view).toMatch(/Blocked by 1 existing problem.*\n {2}.*\(web.yaml:7\)/);
  // Each object stands once, folded below its problem.
  expect(view).toMatch(/\(api.yaml:7\)\n {2}fail shop\/api \(Deployment\)\n.*\n.*\n {4}fail shop\/web \(Deployment\)/);
  expect((await getTree())?.nodes.filter(({ outcome }) => outcome === "fail")).toHaveLength(2);
  expect((await getTree())?.harmCount).toBe(1);
});

test("an old conflict blocks an edit of a manifest that names no namespace", async () => {
  const { type, viewWith } = await start({ "plain/web.yaml": printManifest("web").replace("  namespace: shop\n", "") });
  await type("plain/web.yaml", "web:1", "web:2");
  expect(await viewWith("existing problem")).toContain("Blocked by");
});

test("an error is mine if the base only warns of it", async () => {
  const kustomization = `apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {name: shop, namespace: flux-system}
spec:
  suspend: true
  interval: 5m
  path: ./plain
  prune: true
  sourceRef: {kind: GitRepository, name: flux-system}
`;
  const { type, viewWith, getTree } = await start({
    ...overlay,
    "plain/web.yaml": printManifest("web", -1),
    "flux/shop.yaml": kustomization,
  });
  await type("flux/shop.yaml", "  suspend: true\n", "");
  const view = await viewWith("web.yaml");
  expect(view).not.toMatch(/already there|existing problem/);
  expect((await getTree())?.harmCount).toBe(1);
});

test("Check Workspace is not shown as current once the live objects have changed", async () => {
  const { write, commit, notify, editor, uriOf, getProblems } = await start();
  await editor.connection.sendRequest(checkWorkspaceRequest, { uris: [uriOf("plain/web.yaml")] });
  expect(await getProblems()).toContainEqual(expect.stringMatching(/web.yaml.*replicas to 5/));
  write("live/web.json", JSON.stringify(liveObject("web", 7)));
  commit();
  await notify("live/web.json");
  expect(await getProblems()).toContainEqual(expect.stringMatching(/web.yaml.*replicas to 7/));
});

test("a new .field-ownership.yaml makes no conflict mine", async () => {
  const { write, notify, viewWith, getTree } = await start();
  write(".field-ownership.yaml", "paths:\n- path: '**'\n  outOfScope: [Secret]\n");
  await notify(".field-ownership.yaml");
  expect(await viewWith("2 problems were already there")).not.toMatch(/will fail|Blocked/);
  expect((await getTree())?.harmCount).toBe(0);
});

test("an object of the changes has its managers below it", async () => {
  const { type, viewWith, getTree, editor } = await start();
  await type("plain/web.yaml", "web:1", "web:2");
  await viewWith("Blocked");
  const [object] = (await getTree())?.nodes[0]?.children?.[0]?.children ?? [];
  expect(object?.isLive).toBe(true);
  const managers = await editor.connection.sendRequest<OwnershipTreeNode[]>(fieldManagerTreeRequest, object?.target);
  expect(managers.map(({ label }) => label)).toEqual(['"team-cd"', "the HPA"]);
});

test("an edit that was discarded on disk does not change the advice", async () => {
  const tolerate = (value: string): string =>
    `${printManifest("web", 5)}      tolerations:\n      - {key: dedicated, value: ${value}}\n`;
  const live = JSON.parse(JSON.stringify(liveObject()));
  live.spec.template.spec.tolerations = [{ key: "dedicated", value: "shop" }, { key: "spot" }];
  const fieldsV1 = { "f:spec": { "f:template": { "f:spec": { "f:tolerations": {} } } } };
  live.metadata.managedFields.push({
    manager: "scheduler",
    operation: "Update",
    apiVersion: "apps/v1",
    fieldsType: "FieldsV1",
    fieldsV1,
  });
  const repository = repositoryWith({ "web.yaml": tolerate("shop"), "live/web.json": JSON.stringify(live) });
  repository.write("web.yaml", tolerate("post"));
  const { open, type, editor, uriOf, getSquiggles } = await editRepository(repository, {
    settings: { ...settings, changes: { enabled: false } },
  });
  await open("web.yaml");
  // VS Code keeps the document of a closed tab for a while, and reports a checkout as an edit.
  await type("web.yaml", "value: post", "value: shop");
  await editor.until(
    () => getSquiggles("web.yaml"),
    (squiggles) => squiggles.join().includes("the file lacks spot"),
  );
  const range = { start: { line: 16, character: 8 }, end: { line: 16, character: 8 } };
  const titles = (await editor.fixes(uriOf("web.yaml"), range, await editor.diagnostics(uriOf("web.yaml")))).map(
    ({ title }) => title,
  );
  expect(titles).toContainEqual(expect.stringContaining("add spot to tolerations"));
  expect(titles.join()).not.toContain("your edit");
});

interface FileModel {
  readonly name: string;
  readonly file: string;
  saved: { readonly replicas: number; readonly tag: number };
  /** Undefined while the file is closed. */
  typed?: FileModel["saved"] | undefined;
  liveReplicas: number;
}

const getText = ({ typed, saved }: FileModel): FileModel["saved"] => typed ?? saved;
const isSaved = (model: FileModel): boolean => JSON.stringify(getText(model)) === JSON.stringify(model.saved);
const fails = (model: FileModel): boolean => getText(model).replicas !== model.liveReplicas;
/** The commit has 3 replicas, so a conflict about those was already there. */
const failsByChange = (model: FileModel): boolean => fails(model) && getText(model).replicas !== 3;
const isBlocked = (model: FileModel): boolean => fails(model) && !failsByChange(model) && getText(model).tag !== 1;

async function expectAgreement(workspace: EditedRepository, models: readonly FileModel[]): Promise<void> {
  const { editor, uriOf, getTree, getView, getSquiggles, getLenses, getProblems } = workspace;
  const view = await getView();
  expect(view).not.toContain("Checking…");
  expect((await getTree())?.harmCount).toBe(models.filter(failsByChange).length);
  expect(editor.statuses.get(changesStatusUri) !== undefined).toBe(
    models.some((model) => failsByChange(model) || isBlocked(model)),
  );
  const problems = await getProblems();
  const tabs = models.flatMap(({ file, typed }) => (typed ? uriOf(file) : []));
  const units = await editor.connection.sendRequest<OwnershipTreeNode[]>(applyUnitTreeRequest, { tabs, previewed: [] });
  for (const model of models) {
    const { name, file, typed, liveReplicas } = model;
    const conflicts = fails(model) ? [expect.stringContaining(`sets replicas to ${liveReplicas}`)] : [];
    const listed = problems.filter((problem) => problem.startsWith(file));
    const isEdited = getText(model).replicas !== 3 || getText(model).tag !== 1;
    const action = fails(model) ? "fail" : getText(model).tag === 1 ? "unchanged" : "update";
    const [, shownAction] = new RegExp(`^ +(\\w+) shop/${name} \\(`, "m").exec(view) ?? [];
    // An object that is as committed is listed only if it stops the edit of another.
    if (isEdited || shownAction !== undefined) expect(shownAction ?? "unchanged").toBe(action);
    if (typed === undefined) {
      if (listed.length > 0 || failsByChange(model)) expect(listed).toEqual(conflicts);
      continue;
    }
    expect(listed).toEqual([]);
    expect(await getSquiggles(file)).toEqual(conflicts);
    const verdict = {
      fail: /will fail/,
      update: /would change 1 field/,
      unchanged: /change nothing|No change|is unchanged/,
    }[action];
    const uri = uriOf(file);
    const position = { line: 1, character: 8 };
    const { diffs } = await editor.connection.sendRequest<ApplyPreview>(previewApplyRequest, { uri, position });
    const hover = JSON.stringify(await editor.hover(uri, position));
    for (const text of [hover, diffs[0]?.after]) expect(text).toMatch(verdict);
    const lenses = (await getLenses(file)).join();
    expect(lenses).toMatch(
      { fail: /^7: \$\(error\) Conflict with/, update: verdict, unchanged: /^$|not saved$/ }[action],
    );
    const replicas = { start: { line: 6, character: 4 }, end: { line: 6, character: 4 } };
    const fixes = await editor.fixes(uri, replicas, await editor.diagnostics(uri));
    expect(fixes.some(({ data, disabled }) => data?.intent === "take-theirs" && !disabled)).toBe(fails(model));
    const rows = units.flatMap(({ children = [] }) => children).filter(({ label }) => label === `Deployment ${name}`);
    expect(rows.map(({ outcome }) => outcome)).toEqual([action]);
    const icon = editor.statuses.get(uri)?.icon;
    const isUnsaved = editor.statuses.get(uri)?.text.endsWith("not saved");
    if (!isSaved(model)) expect(isUnsaved).toBe(true);
    if (models.every(isSaved)) expect(isUnsaved).toBe(false);
    if (fails(model)) expect(icon).toBe("fails");
    else if (!models.some(fails))
      expect(action === "update" ? ["changes"] : ["changes", isUnsaved ? "information" : "unchanged"]).toContain(icon);
  }
}

test.each([
  ["plain files", 1, {}],
  ["an overlay", 2, overlay],
])(
  "all surfaces agree on %s after random edits, saves, opens, closes and changes of the cluster",
  async (_, seed, files) => {
    const workspace = await start(files);
    const { open, close, save, type, write, notify, editor, getProblems, getSquiggles } = workspace;
    const models = names.map(
      (name): FileModel => ({ name, file: `plain/${name}.yaml`, saved: { replicas: 3, tag: 1 }, liveReplicas: 5 }),
    );
    const pick = createPicker(Number(process.env.PROPERTY_SEED ?? 0) + seed);
    const settle = (): Promise<unknown> =>
      editor.until(
        () => expectAgreement(workspace, models).then(() => "", String),
        (disagreement) => disagreement === "",
      );

    // The play goes on until every action has had its turn, whatever the seed.
    const unplayedActions = new Set(["open", "edit", "save", "close", "scale"]);
    for (let step = 0; step < 20 || unplayedActions.size > 0; step++) {
      const model = pick(models);
      const { name, file, typed } = model;
      const action = pick(
        typed === undefined ? ["open", "open", "scale"] : ["edit", "edit", "edit", "save", "close", "scale"],
      );
      unplayedActions.delete(action);
      if (action === "scale") {
        model.liveReplicas = pick([3, 4, 5]);
        write(`live/${name}.json`, JSON.stringify(liveObject(name, model.liveReplicas)));
        await notify(`live/${name}.json`);
      } else if (typed === undefined) {
        const before = (await getProblems()).flatMap((problem) =>
          problem.startsWith(file) ? problem.slice(file.length + 2) : [],
        );
        model.typed = model.saved;
        await open(file);
        await settle();
        if (before.length > 0)
          expect((await getSquiggles(file)).map((squiggle) => squiggle.replace(/^\d+: /, ""))).toEqual(before);
      } else if (action === "edit") {
        const next = { replicas: pick([3, 4, 5]), tag: pick([1, 2]) };
        const from = printManifest(name, typed.replicas, typed.tag);
        const to = printManifest(name, next.replicas, next.tag);
        model.typed = next;
        if (from !== to) await type(file, from, to);
      } else if (action === "save") {
        model.saved = typed;
        await save(file);
      } else {
        model.typed = undefined;
        await close(file);
      }
      await settle();
    }
  },
);

/**
 * After each edit, apply, write by another manager and change of the configuration, every surface of a running server
 * equals that of a freshly started one. Its verdicts equal those of `check`, whichever files are open, visible, changed
 * or unsaved.
 *
 * @module-tag kubectl
 */
import path from "node:path";
import { isDeepStrictEqual } from "node:util";
import { expect, test, vi } from "vitest";
import type { JsonReport } from "../../../../server/cli/reports/jsonReport.ts";
import { visibleDocumentsNotification } from "../../../../shared/messages.ts";
import { liveValuesRequest } from "../../../../shared/protocol/owners.ts";
import { changesStatusUri } from "../../../../shared/protocol/units.ts";
import { groupBy } from "../../../../shared/util/collections.ts";
import { type EditedRepository, editRepository } from "../../../support/changes.ts";
import { cli } from "../../../support/cli.ts";
import { folderWith } from "../../../support/folder.ts";
import { pathWithHelm } from "../../../support/helm.ts";
import type { Json } from "../../../support/modelCluster.ts";
import { createPicker } from "../../../support/picker.ts";
import { type Repository, repositoryWith } from "../../../support/repository.ts";
import { requestReview } from "../../../support/review.ts";
import { manifest } from "../../../support/shop.ts";
import { isShortRun } from "../../../support/shortRun.ts";
import { startWatchedCluster } from "../../../support/watchedCluster.ts";
import type { WireOptions } from "../../../support/wire.ts";

const names = ["web", "api"] as const;
const configFile = ".field-ownership.yaml";
const toFile = (name: string, folder = "deploy"): string => `${folder}/${name}.yaml`;
const configs = ["manager: ci", "manager: ops", "namespace: other", "namespace: shop", "partial: true"].map(
  (entry) => `paths:\n- {path: deploy/**, ${entry}}\n`,
);

interface HistoryLayout {
  readonly files: Readonly<Record<string, string>>;
  /** Where the manifests lie. */
  readonly folder?: string;
  /** What each configuration ends with. */
  readonly entry?: string;
}

const layouts: Readonly<Record<string, HistoryLayout>> = {
  "plain files": { files: {} },
  "an overlay": { files: { "deploy/kustomization.yaml": "resources: [web.yaml, api.yaml]\ncommonAnnotations: {}\n" } },
  "a chart": {
    files: {
      "deploy/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
      "deploy/values.yaml": '{"dns": "Default"}\n',
    },
    folder: "deploy/templates",
    entry: "- {path: deploy/**, release: shop, values: [deploy/values.yaml]}\n",
  },
};
/** Each round plays every kind of event once. */
const roundCount = isShortRun ? 1 : 2;
/** The kind, `replicas` and `image`. */
const hoveredPositions = [
  { line: 1, character: 8 },
  { line: 5, character: 4 },
  { line: 14, character: 10 },
];

function printManifest(name: string, replicas = 3, tag = 1): string {
  return manifest
    .replace("name: web\n  namespace: shop\n", `name: ${name}\n`)
    .replace("replicas: 3", `replicas: ${replicas}`)
    .replace("web:1", `web:${tag}`);
}

async function readFileSurfaces({ editor, uriOf, getLenses }: EditedRepository, file: string): Promise<object> {
  const uri = uriOf(file);
  // Asking for the fixes tries the choices at once, which otherwise follows a pause in typing.
  for (const { range } of await editor.diagnostics(uri)) await editor.fixes(uri, range, []);
  const review = await requestReview(editor, { uri });
  return {
    lenses: await getLenses(file),
    diagnostics: await editor.diagnostics(uri),
    hovers: await Promise.all(hoveredPositions.map((position) => editor.hover(uri, position))),
    liveValues: await editor.connection.sendRequest(liveValuesRequest, { uri, firstLine: 0, lastLine: 20 }),
    review: { ...review, sourceUris: new Set(review.sourceUris) },
    status: editor.statuses.get(uri),
  };
}

async function readSurfaces(workspace: EditedRepository, manifests: readonly string[]): Promise<object> {
  const files: object[] = [];
  for (const file of manifests) files.push(await readFileSurfaces(workspace, file));
  return {
    files,
    view: await workspace.getView(),
    problems: await workspace.getProblems(),
    changesStatus: workspace.editor.statuses.get(changesStatusUri),
  };
}

/** Starts a server as a restored window does, with the unsaved texts, and reads it once it has its first results. */
async function readFreshSurfaces(
  repository: Repository,
  options: WireOptions,
  texts: ReadonlyMap<string, string>,
): Promise<object> {
  const fresh = await editRepository(repository, options);
  for (const [file, text] of texts) await fresh.open(file, text);
  const isSettled = (surfaces: object): boolean => !/checking…|reading the live/i.test(JSON.stringify(surfaces));
  await fresh.viewWith("since");
  const manifests = [...texts.keys()].filter((file) => file !== configFile);
  for (const file of manifests) await fresh.getStatus(file);
  const surfaces = await fresh.editor.until(() => readSurfaces(fresh, manifests), isSettled);
  await fresh.stop();
  return surfaces;
}

async function playHistory({ files, folder, entry = "" }: HistoryLayout, seed: number): Promise<void> {
  const toPath = (name: string): string => toFile(name, folder);
  const manifests = names.map(toPath);
  if (folder !== undefined) vi.stubEnv("PATH", [pathWithHelm(), process.env.PATH].join(path.delimiter));
  const pick = createPicker(Number(process.env.PROPERTY_SEED ?? 0) + seed);
  const texts = new Map([
    ...names.map((name) => [toPath(name), printManifest(name)] as const),
    [configFile, entry === "" ? "paths: []\n" : `paths:\n${entry}`],
  ]);
  const savedTexts = new Map(texts);
  const cluster = startWatchedCluster();
  for (const name of names) cluster.apply(printManifest(name));
  const repository = repositoryWith({ ...Object.fromEntries(texts), ...files });
  let options = cluster.wireOptions;
  const workspace = await editRepository(repository, options);
  for (const file of texts.keys()) await workspace.open(file);

  async function type(file: string, candidates: readonly string[]): Promise<void> {
    const oldText = texts.get(file) ?? "";
    const text = pick(candidates.filter((candidate) => candidate !== oldText));
    texts.set(file, text);
    await workspace.type(file, oldText, text);
  }
  async function save(file: string): Promise<void> {
    savedTexts.set(file, texts.get(file) ?? "");
    await workspace.save(file);
  }
  const edit = (name: string): Promise<void> =>
    type(
      toPath(name),
      [3, 4, 5].flatMap((replicas) => [1, 2].map((tag) => printManifest(name, replicas, tag))),
    );
  const scale = (object: Json): void => void Object.assign(object.spec, { replicas: pick([4, 5, 6]) });
  const setImage = (object: Json): void =>
    void Object.assign(object.spec.template.spec.containers[0], { image: `registry.example.test/web:${pick([2, 9])}` });

  const namesWrittenByOthers = new Set<string>();
  function writeAsOther(name: string, manager: string, change: (object: Json) => void, subresource?: string): void {
    namesWrittenByOthers.add(name);
    cluster.write(name, manager, change, subresource);
  }
  /**
   * A running server knows one thing more by design: it counts how often a field changes hands while its file is open.
   * So the manifests are closed during an apply that may take a field back.
   */
  async function apply(name: string): Promise<void> {
    const closedFiles = namesWrittenByOthers.delete(name) ? manifests : [];
    for (const file of closedFiles) await workspace.close(file);
    if (closedFiles.length > 0) {
      // An overlay's live objects are evicted by the next scan. A manifest's event starts it, and a request waits.
      await workspace.notify(toPath(name));
      await workspace.editor.diagnostics(workspace.uriOf(configFile));
    }
    await workspace.getTree();
    cluster.apply(savedTexts.get(toPath(name)) ?? "");
    for (const file of closedFiles) await workspace.open(file, texts.get(file));
  }

  const events: Readonly<Record<string, (name: string) => unknown>> = {
    edit,
    async "go on typing"(name) {
      for (let count = 0; count < 3; count++) await edit(name).then(() => workspace.viewWith("since"));
    },
    "edit and save": (name) => edit(name).then(() => save(toPath(name))),
    save: (name) => save(toPath(name)),
    apply,
    autoscale: (name) => writeAsOther(name, "kube-controller-manager", scale, "scale"),
    hotfix: (name) => writeAsOther(name, "kubectl-set", setImage),
    "type the config": () =>
      type(
        configFile,
        configs.map((config) => config + entry),
      ),
    "save the config": () => save(configFile),
    "change a setting"() {
      const settings = { ...options.settings, apply: { manager: pick(["auto", "ci", "ops"]) } };
      options = { ...options, settings };
      return workspace.editor.configure(settings);
    },
  };

  const history: string[] = [];
  for (let round = 0; round < roundCount; round++) {
    const unplayed = new Set(Object.keys(events));
    while (unplayed.size > 0) {
      const event = pick([...unplayed]);
      const name = pick(names);
      unplayed.delete(event);
      history.push(`${event} (${name})`);
      await events[event]?.(name);
      const expected = await readFreshSurfaces(repository, options, texts);
      // The server is asked again only when it announces a change. If it never agrees, the assertion shows how.
      const shown = await workspace.editor
        .until(
          () => readSurfaces(workspace, manifests),
          (surfaces) => isDeepStrictEqual(surfaces, expected),
          30_000,
        )
        .catch(() => readSurfaces(workspace, manifests).then((late) => ({ ...late, isUnannounced: true })));
      expect(shown, `after ${history.join(", ")}`).toEqual(expected);
    }
  }
}

const seeds = isShortRun ? [1] : [1, 2, 3];

test.each(Object.entries(layouts).flatMap(([name, layout]) => seeds.map((seed) => [name, seed, layout] as const)))(
  "every surface equals that of a fresh server, for %s and seed %i",
  (_, seed, layout) => playHistory(layout, seed),
);

/** An apply as `check` names it, and the prefix that it gives to the objects' names. */
interface Apply {
  readonly name: string | undefined;
  readonly flags: string;
  readonly prefix: string;
}

interface Layout {
  readonly files: Readonly<Record<string, string>>;
  listApplies(file: string): readonly Apply[];
}

const listing = { "deploy/kustomization.yaml": "resources: [web.yaml, api.yaml]\n" };
const toOverlay = (name: string, prefix = ""): Apply => ({ name, flags: `-k ${name}`, prefix });
const printOverlay = (prefix: string): string => `resources: [../deploy]\nnamespace: shop\nnamePrefix: "${prefix}"\n`;
const overlays = [toOverlay("prod", "p-"), toOverlay("test", "t-")];
const verdictLayouts: Readonly<Record<string, Layout>> = {
  "plain files": { files: {}, listApplies: (file) => [{ name: undefined, flags: `-f ${file}`, prefix: "" }] },
  "listed files": { files: listing, listApplies: () => [toOverlay("deploy")] },
  "one overlay": {
    files: { ...listing, "prod/kustomization.yaml": printOverlay("p-") },
    listApplies: () => overlays.slice(0, 1),
  },
  "two overlays": {
    files: { ...listing, "prod/kustomization.yaml": printOverlay("p-"), "test/kustomization.yaml": printOverlay("t-") },
    listApplies: (file) => overlays.filter(({ name }) => file.startsWith("deploy/") || file.startsWith(`${name}/`)),
  },
};

interface CheckedApply extends Apply {
  readonly conflictCount: number;
  readonly actions: ReadonlyMap<string, string>;
}

async function runCheck(apply: Apply, cwd: string, { cluster }: WireOptions): Promise<CheckedApply> {
  const run = (format: string): ReturnType<typeof cli> =>
    cli(`check ${apply.flags} -o ${format}`, { cwd, ...(cluster && { client: cluster }) });
  const { code, stdout } = await run("plan");
  const conflictCount = Number(/will fail: (\d+) conflict/.exec(stdout)?.[1] ?? 0);
  expect(code, stdout).toBe(conflictCount > 0 ? 1 : 0);
  const { units } = JSON.parse((await run("json")).stdout) as JsonReport;
  const objects = units.flatMap((unit) => unit.objects);
  return { ...apply, conflictCount, actions: new Map(objects.map(({ object, action }) => [object.name, action])) };
}

/** The words in which the status item and the lens of a whole apply give the result of `check`. */
function toVerdictPattern({ conflictCount, actions }: CheckedApply): string {
  if (conflictCount > 0) return `${conflictCount} apply conflicts?`;
  return [...actions.values()].includes("update") ? "\\d+ fields? would change" : "no change";
}

function expectStatus(
  status: { icon: string; text: string } | undefined,
  applies: readonly CheckedApply[],
  isUnsaved: boolean,
): void {
  const actions = applies.flatMap((apply) => [...apply.actions.values()]);
  const calmIcon = isUnsaved ? "information" : "unchanged";
  expect(status?.icon).toBe(actions.includes("fail") ? "fails" : actions.includes("update") ? "changes" : calmIcon);
  for (const apply of applies) {
    const pattern = toVerdictPattern(apply);
    const isNamed = apply.name !== undefined && (applies.length > 1 || pattern !== "no change");
    expect(status?.text).toMatch(new RegExp(isNamed ? `${apply.name}: ${pattern}` : `^${pattern}`));
  }
  expect(status?.text.endsWith("not saved")).toBe(isUnsaved);
}

/** Each lens must state a result of `check`, and what changes or fails in the file must have a lens. */
function expectLenses(
  lenses: readonly string[],
  file: string,
  applies: readonly CheckedApply[],
  isUnsaved: boolean,
): void {
  const objectName = names.find((name) => toFile(name) === file);
  const getAction = ({ actions, prefix }: CheckedApply): string | undefined => actions.get(`${prefix}${objectName}`);
  const claims = applies.flatMap((apply) => {
    const subject = `Apply(?: of ${apply.name})?`;
    const objectClaim = {
      fail: `${subject} will fail|[Cc]onflict with`,
      update: `${subject} would change \\d`,
      unchanged: toVerdictPattern(apply) === "no change" ? `${subject} would change nothing` : "is unchanged",
    }[getAction(apply) ?? ""];
    return [`${apply.name}: ${toVerdictPattern(apply)}`, ...(objectClaim === undefined ? [] : [objectClaim])];
  });
  const statements = lenses.flatMap((lens) => lens.split(" · ")).filter((text) => /fail|conflict|change/i.test(text));
  for (const statement of statements.filter((text) => !text.includes("Fix: ")))
    expect(statement).toMatch(new RegExp(claims.join("|")));
  for (const [, row] of groupBy(lenses, (lens) => Number.parseInt(lens, 10)))
    expect(
      row.map((lens) => lens.replace(/^\d+: /, "").replace(/^\$\(\w+\)/, "*")).join(" | ").length,
    ).toBeLessThanOrEqual(80);
  const fails = applies.some((apply) => (objectName ? getAction(apply) === "fail" : apply.conflictCount > 0));
  expect(lenses.some((lens) => lens.includes("$(error)"))).toBe(fails);
  if (fails) return;
  if (applies.some((apply) => getAction(apply) === "update")) expect(lenses.join()).toMatch(/would change/);
  else if (objectName !== undefined && !isUnsaved) expect(lenses).toEqual([]);
  // A long verdict has its mark in its second row.
  if (lenses.length > 0)
    expect(
      lenses.some((lens) => lens.endsWith("not saved")),
      lenses.join(),
    ).toBe(isUnsaved);
}

async function playTabs({ files, listApplies }: Layout, seed: number): Promise<void> {
  const pick = createPicker(Number(process.env.PROPERTY_SEED ?? 0) + seed);
  const printText = (name: string): string =>
    printManifest(name, pick([3, 3, 5]), pick([1, 1, 2])).replace("metadata:\n", "metadata:\n  namespace: shop\n");
  const cluster = startWatchedCluster();
  const prefixes = listApplies(toFile("web")).map(({ prefix }) => prefix);
  for (const liveName of prefixes.flatMap((prefix) => names.map((name) => prefix + name))) {
    cluster.apply(printManifest(liveName));
    const scale = (object: Json): void => void Object.assign(object.spec, { replicas: 5 });
    if (pick([true, false])) cluster.write(liveName, "kube-controller-manager", scale, "scale");
  }
  const savedTexts = new Map(Object.entries(files));
  for (const name of names) savedTexts.set(toFile(name), printText(name));
  const workspace = await editRepository(repositoryWith(Object.fromEntries(savedTexts)), cluster.wireOptions);
  const { editor, uriOf } = workspace;
  const openTexts = new Map<string, string>();

  async function toggleTab(file: string): Promise<void> {
    const isOpen = pick([true, true, false]);
    if (isOpen && !openTexts.has(file)) openTexts.set(file, savedTexts.get(file) ?? "");
    if (!isOpen) openTexts.delete(file);
    await (isOpen ? workspace.open(file) : workspace.close(file));
  }
  async function edit(name: string): Promise<void> {
    const file = toFile(name);
    const [oldText, text] = [openTexts.get(file), printText(name)];
    if (oldText !== undefined && oldText !== text) await workspace.type(file, oldText, text);
    if (oldText !== undefined) openTexts.set(file, text);
    if (pick([true, false])) return;
    savedTexts.set(file, text);
    workspace.write(file, text);
    if (pick([true, false, false])) workspace.commit();
    await (oldText === undefined ? workspace.notify(file) : workspace.save(file));
    await workspace.notify(".git/HEAD");
  }

  for (let round = 0; round < 3 * roundCount; round++) {
    for (const file of savedTexts.keys()) await toggleTab(file);
    for (const name of names) if (pick([true, true, false])) await edit(name);
    const visibleFiles = [...openTexts.keys()].filter(() => pick([true, true, false]));
    await editor.connection.sendNotification(visibleDocumentsNotification, { uris: visibleFiles.map(uriOf) });
    const { root } = folderWith({ ".git/HEAD": "", ...Object.fromEntries([...savedTexts, ...openTexts]) });
    const unsavedFiles = [...openTexts].flatMap(([file, text]) => (text === savedTexts.get(file) ? [] : file));
    for (const file of visibleFiles) {
      const applies = await Promise.all(listApplies(file).map((apply) => runCheck(apply, root, cluster.wireOptions)));
      const isUnsaved = applies[0]?.name === undefined ? unsavedFiles.includes(file) : unsavedFiles.length > 0;
      async function expectAgreement(): Promise<void> {
        expect(await workspace.getView()).not.toContain("Checking…");
        const lenses = await workspace.getLenses(file);
        expectStatus(editor.statuses.get(uriOf(file)), applies, isUnsaved);
        expectLenses(lenses, file, applies, isUnsaved);
      }
      const state = { round, file, open: [...openTexts.keys()], visibleFiles, unsavedFiles };
      const describe = async (error: unknown): Promise<string> =>
        `${error} ${JSON.stringify([state, editor.statuses.get(uriOf(file))?.text, await workspace.getLenses(file)])}`;
      await editor.until(
        () => expectAgreement().then(() => "", describe),
        (disagreement) => disagreement === "",
        30_000,
      );
    }
  }
}

test.each(
  Object.entries(verdictLayouts).flatMap(([name, layout]) => seeds.map((seed) => [name, seed, layout] as const)),
)(
  "the status item and every lens equal check for random open, visible, changed and unsaved files: %s, seed %i",
  (_, seed, layout) => playTabs(layout, seed),
);

test("an overlay still fails after the conflict of one object is resolved and saved", async () => {
  const cluster = startWatchedCluster();
  for (const name of names) {
    cluster.apply(printManifest(name));
    cluster.write(name, "kubectl-set", (object) => {
      object.spec.template.spec.containers[0].image = `registry.example.test/${name}:9`;
    });
  }
  const overlay = "prod/kustomization.yaml";
  const repository = repositoryWith({
    ...listing,
    [toFile("web")]: printManifest("web"),
    [toFile("api")]: printManifest("api").replace("test/web", "test/api"),
    [overlay]: `${printOverlay("")}images: [{name: registry.example.test/web, newTag: "2"}]\n`,
  });
  const { type, save, viewWith, getStatus, getLenses, editor } = await editRepository(repository, cluster.wireOptions);
  await type(overlay, '"2"', '"9"');
  await save(overlay);
  expect(await viewWith("1 existing problem in api.yaml")).toContain("\n1 will fail");
  const status = await editor.until(
    () => getStatus(overlay),
    (shown) => shown?.text.endsWith("not saved") === false,
  );
  expect(status).toMatchObject({ icon: "fails", text: "prod: 1 apply conflict · test" });
  expect(await getLenses(overlay)).toContain("1: $(error) Preview prod: 1 apply conflict");
});

test("the hover, like the status item, says that the revert of a listed sibling file is not saved", async () => {
  const cluster = startWatchedCluster();
  for (const name of names) cluster.apply(printManifest(name));
  const repository = repositoryWith({
    ...listing,
    [toFile("web")]: printManifest("web"),
    [toFile("api")]: printManifest("api"),
  });
  repository.write(toFile("api"), printManifest("api", 5));
  const { open, type, getStatus, editor, uriOf } = await editRepository(repository, cluster.wireOptions);
  await open(toFile("web"));
  await type(toFile("api"), "replicas: 5", "replicas: 3");
  await editor.until(
    () => getStatus(toFile("web")),
    (status) => /^no change.*not saved$/.test(status?.text ?? ""),
  );
  expect(JSON.stringify(await editor.hover(uriOf(toFile("web")), { line: 1, character: 8 }))).toContain("not saved");
});

test("a project config that is saved long after it was typed takes effect in every surface", async () => {
  const cluster = startWatchedCluster();
  cluster.apply(printManifest("web"));
  const repository = repositoryWith({ [toFile("web")]: printManifest("web") });
  // An uncommitted config puts every unit into the plan of the user's changes.
  repository.write(configFile, "paths: []\n");
  const { open, type, save, viewWith, getLenses, getStatus, editor } = await editRepository(
    repository,
    cluster.wireOptions,
  );
  await open(toFile("web"));
  await type(configFile, "[]", "[{path: deploy/**, namespace: other}]");
  await type(toFile("web"), "web:1", "web:2");
  await viewWith("update shop/web");
  await save(configFile);
  await viewWith("create other/web");
  expect(await getLenses(toFile("web"))).toEqual(["1: Apply would create it · not saved"]);
  await editor.until(
    () => getStatus(toFile("web")),
    (status) => status?.text.startsWith("1 to create") === true,
  );
});

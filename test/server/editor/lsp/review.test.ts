/** A contested field on every surface, and the review from its first answer to the command that is copied. */
import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { CodeLensRequest, type Command } from "vscode-languageserver";
import { liveValuesRequest } from "../../../../shared/protocol/owners.ts";
import { acceptReviewRequest, compareFieldRequest, type Review } from "../../../../shared/protocol/review.ts";
import { keepMine, remove, takeOver, takeTheirs } from "../../../support/intentLabels.ts";
import { applyFileEdits, chooseInReview, clickResolution, listRows, requestReview } from "../../../support/review.ts";
import { liveObject, manifest } from "../../../support/shop.ts";
import { plainFiles, startWorkspace, type TestWorkspace } from "../../../support/workspace.ts";

const replicas = { line: 6, character: 3 };
const config = { ".field-ownership.yaml": "paths:\n- {path: web.yaml, manager: team-cd}\n" };

const printLive = (manager: string, name = "web"): string =>
  JSON.stringify(liveObject(name)).replace("kube-controller-manager", manager).replace('"subresource":"scale",', "");

async function listLensCommands(
  { editor }: TestWorkspace,
  uri: string,
  line = replicas.line,
): Promise<readonly Command[]> {
  const lenses = (await editor.connection.sendRequest(CodeLensRequest.type, { textDocument: { uri } })) ?? [];
  return lenses.flatMap(({ range, command }) => (range.start.line === line && command ? command : []));
}

async function openContested(files: Readonly<Record<string, string>>) {
  const workspace = await startWorkspace(files);
  const { editor } = workspace;
  const uri = await workspace.open("web.yaml");
  const diagnostics = await editor.until(
    () => editor.diagnostics(uri),
    (found) => found.some(({ severity }) => severity === 1),
  );
  return { ...workspace, workspace, uri, diagnostics };
}

test("a change that no file can keep has its restoring patch in the review, apart from the steps", async () => {
  const live = { "live/web.json": printLive("kubectl-edit") };
  const listRestorations = async (text: string) => {
    const { editor, uri } = await openContested({ ...config, ...live, "web.yaml": text });
    const { rows, steps } = await chooseInReview(editor, { uri }, { replicas: "keep-mine" });
    expect(JSON.stringify(steps)).not.toContain("kubectl patch");
    return rows.flatMap(({ restorations = [] }) => restorations);
  };
  expect(await listRestorations(manifest)).toEqual([]);
  expect(await listRestorations(`# This file is generated. DO NOT EDIT\n${manifest}`)).toEqual([
    {
      text: expect.stringContaining("after the apply"),
      line: expect.stringContaining('{"op":"replace","path":"/spec/replicas","value":5}'),
    },
  ]);
});

test("the squiggle, the lens, the hover and the quick fixes have the same resolutions", async () => {
  const { workspace, editor, uri, diagnostics } = await openContested(plainFiles);
  expect(diagnostics.map(({ message }) => message)).toEqual(["Apply will fail: the HPA sets replicas to 5"]);
  const labels = [`★ ${remove}`, takeTheirs, `${keepMine}…`, "Compare"];
  const [outcome, ...lenses] = await listLensCommands(workspace, uri);
  expect(outcome?.title).toBe("$(error) Conflict with the HPA");
  expect(listRows(await requestReview(editor, outcome?.arguments?.[0]))).toEqual([
    "replicas: [leave] take-theirs keep-mine",
  ]);
  expect(lenses.map(({ title }) => title)).toEqual(labels);
  const hover = JSON.stringify(await editor.hover(uri, replicas)).replaceAll("\\", "");
  expect([...hover.matchAll(/\[([^\]]*)\]\(command:/g)].map(([, label]) => label).slice(0, 4)).toEqual(labels);
  const fixes = await editor.fixes(uri, { start: replicas, end: replicas }, diagnostics);
  expect(fixes.map(({ title }) => title)).toMatchSnapshot();
  expect(fixes.slice(0, 3).map(({ command }) => command?.arguments)).toEqual(
    lenses.slice(0, 3).map((lens) => lens.arguments),
  );
  expect((await clickResolution(editor, fixes[0]))?.map(applyFileEdits)).toEqual([
    manifest.replace("  replicas: 3\n", ""),
  ]);
  expect(await clickResolution(editor, fixes[2])).toBeNull();
});

test("a resolution that fails its simulation leaves the lens once typing pauses", async () => {
  const anchored = manifest.replace("  replicas: 3\n", "  replicas: &count 3\n  minReadySeconds: *count\n");
  const { workspace, editor, uri } = await openContested({ ...plainFiles, "web.yaml": anchored });
  const lenses = await editor.until(
    () => listLensCommands(workspace, uri),
    (commands) => !commands.some(({ title }) => title.includes(remove)),
  );
  expect(lenses.map(({ title }) => title)).toEqual([
    "$(error) Conflict with the HPA",
    `${takeTheirs}…`,
    `${keepMine}…`,
    "Compare",
  ]);
});

test("an edit by hand starts without a choice, and force waits until every conflict of the file has one", async () => {
  const { editor, uri, diagnostics } = await openContested({
    "web.yaml": `${manifest}---\n${manifest.replace("name: web\n", "name: api\n")}`,
    "live/web.json": printLive("kubectl-edit"),
    "live/api.json": printLive("kubectl-edit", "api"),
  });
  expect(diagnostics[0]?.message).toBe("Apply will fail: kubectl edit changed replicas to 5");
  const { rows, files } = await requestReview(editor, { uri });
  expect(rows.map(({ chosen, needsChoice }) => [chosen, needsChoice])).toEqual([
    [undefined, true],
    [undefined, true],
  ]);
  expect(files).toEqual([]);
  const [web = "", api = ""] = rows.map(({ id }) => id);
  const halfChosen = await requestReview(editor, { uri, focus: { field: web }, choices: { [web]: "keep-mine" } });
  expect(halfChosen).toMatchObject({ verdict: { outcome: "fails" }, steps: [] });
  const chosen = await requestReview(editor, { uri, choices: { [web]: "keep-mine", [api]: "take-theirs" } });
  expect(chosen).toMatchObject({
    verdict: { outcome: "succeeds" },
    consequences: expect.arrayContaining([
      { objects: "Deployment shop/web", lines: expect.arrayContaining(["~ replicas: 5 → 3"]) },
    ]),
    steps: [{ kind: "command" }, { line: "--force-conflicts" }],
  });
});

test("the review of a file that a kustomization only lists has the conflicts of the other files, which force would take too", async () => {
  const { editor, uri, request, uriOf } = await openContested({
    "kustomization.yaml": "resources: [web.yaml, api.yaml]\n",
    "web.yaml": manifest,
    "api.yaml": manifest.replace("name: web\n", "name: api\n"),
    "live/web.json": printLive("kubectl-edit"),
    "live/api.json": printLive("kubectl-edit", "api"),
  });
  const { rows } = await requestReview(editor, { uri });
  const findId = (name: string): string =>
    rows.find(({ object }) => object === `Deployment shop/${name}`)?.id ?? expect.unreachable();
  const choices = { [findId("web")]: "keep-mine" };
  expect(await requestReview(editor, { uri, choices })).toMatchObject({ verdict: { outcome: "fails" }, steps: [] });
  expect(await requestReview(editor, { uri, choices: { ...choices, [findId("api")]: "take-theirs" } })).toMatchObject({
    verdict: { outcome: "succeeds" },
    files: [{ uri: uriOf("api.yaml") }],
    steps: [{ kind: "command" }, { line: "--force-conflicts" }],
  });
  expect((await request(compareFieldRequest, { uri, field: findId("api") }))?.theirs).toContain("replicas: 5");
});

test("the review of a plain file warns of a sibling that fails, and covers it on request", async () => {
  const { editor, uri, uriOf } = await openContested({
    ...plainFiles,
    "api.yaml": manifest.replace("name: web\n", "name: api\n"),
    "live/api.json": JSON.stringify(liveObject("api")),
  });
  expect(await requestReview(editor, { uri })).toMatchObject({
    verdict: { text: "After these edits, the apply of web.yaml will succeed" },
    folderWarning: "If you apply the whole folder, it still fails on api.yaml",
    files: [{ uri }],
  });
  const whole = await requestReview(editor, { uri, includesSiblings: true });
  expect(whole).toMatchObject({ verdict: { outcome: "succeeds" }, files: [{ uri }, { uri: uriOf("api.yaml") }] });
  expect(whole.folderWarning).toBeUndefined();
});

test("a take-over ends in a short command, whose patch and undo are written only when the review is accepted", async () => {
  const { editor, uri, request } = await openContested({
    ...plainFiles,
    ...config,
    "live/web.json": printLive("Terraform"),
  });
  const shown = await chooseInReview(editor, { uri }, { replicas: "take-over" });
  expect(shown.verdict).toEqual({ outcome: "succeeds", text: "After these steps, the apply will succeed" });
  expect(shown.rows[0]?.remarks.at(-1)).toBe("Writes its patch to ownership-patches/ in your workspace");
  expect(shown.rows[0]?.remarks.join()).not.toContain("let go");
  expect(shown.steps[0]?.text).toContain(
    "first make it let go without deleting the object: do not uninstall or prune it",
  );
  // Other rows' choices change what the apply does, so the changed values stand only below all rows.
  expect(shown.rows[0]?.remarks.join()).not.toContain("next apply");
  expect(shown.consequences).toEqual([
    { objects: "Deployment shop/web", lines: expect.arrayContaining([expect.stringContaining("replicas")]) },
  ]);
  const patchFolder = path.join(path.dirname(fileURLToPath(uri)), "ownership-patches");
  const accept = async (fingerprint: string) =>
    (await request(acceptReviewRequest, {
      uri,
      choices: { [shown.rows[0]?.id ?? ""]: "take-over" },
      fingerprint,
    })) as Review;
  expect((await accept("outdated")).steps[1]).toEqual({
    kind: "command",
    text: "Take over from Terraform: Deployment web, against its cluster",
  });
  expect(existsSync(patchFolder)).toBe(false);

  const { steps } = await accept(shown.fingerprint);
  expect(steps.map(({ kind }) => kind)).toEqual(["instruction", "command", "instruction", "undo"]);
  expect(steps[0]?.text).toContain("without deleting the object");
  const [, patchFile = ""] = /^kubectl patch .* --patch-file (\S+)$/.exec(steps[1]?.line ?? "") ?? [];
  expect(path.dirname(patchFile)).toBe("ownership-patches");
  expect(readFileSync(path.join(patchFolder, path.basename(patchFile)), "utf8")).toContain("managedFields");
});

test("a row that starts chosen, and the lens's tooltips, say what each choice does with the values", async () => {
  const { workspace, editor, uri } = await openContested(plainFiles);
  const effects = [
    "Your files stop setting it, and leave it to the HPA",
    "Copies the live 5 into your files, until the next write by the HPA",
    "Overwrites the live 5 with your 3, until the next write by the HPA",
  ];
  const { rows } = await requestReview(editor, { uri });
  expect(rows[0]?.choices.map(({ effect }) => effect)).toEqual(effects);
  expect((await listLensCommands(workspace, uri)).slice(1, -1).map(({ tooltip }) => tooltip)).toEqual(effects);
});

test("a take-over differs from keeping mine by the manager's other fields", async () => {
  const { workspace, uri } = await openContested({ ...plainFiles, ...config, "live/web.json": printLive("Terraform") });
  expect(await listLensCommands(workspace, uri)).toEqual(
    expect.arrayContaining([
      expect.objectContaining({
        title: expect.stringMatching(new RegExp(`${takeOver}…$`)),
        tooltip: "Keeps your 3, and makes all fields of Terraform yours",
      }),
      expect.objectContaining({ title: `${keepMine}…`, tooltip: "Overwrites the live 5 with your 3" }),
    ]),
  );
});

test("an edit after the review was shown changes its fingerprint", async () => {
  const { editor, uri } = await openContested(plainFiles);
  const shown = await requestReview(editor, { uri });
  expect(listRows(shown)).toEqual(["replicas: [leave] take-theirs keep-mine"]);
  expect(shown.rows[0]?.remarks).toEqual(["A new cluster starts with 1"]);
  expect(shown.consequences).toEqual([]);
  expect(shown.consequenceSummary).toBe("No live value changes · 1 field left to others");
  expect((await requestReview(editor, { uri })).fingerprint).toBe(shown.fingerprint);
  await editor.change(uri, manifest.replace("web:1", "web:2"));
  expect((await requestReview(editor, { uri })).fingerprint).not.toBe(shown.fingerprint);
});

test("a review that changes no live value says so once", async () => {
  const { editor, uri } = await openContested(plainFiles);
  expect(await chooseInReview(editor, { uri }, { replicas: "take-theirs" })).toMatchObject({
    consequences: [],
    consequenceSummary: "No live value changes",
  });
});

function printConfig(kind: string, value: string, more: object = {}): string {
  return JSON.stringify(
    { apiVersion: "v1", kind, metadata: { name: "web", namespace: "shop", ...more }, data: { level: value } },
    undefined,
    2,
  );
}

/** kubectl has applied `base` client-side, and somebody has then edited the value. */
async function compare(
  kind: string,
  values: Readonly<Record<"base" | "mine" | "theirs", string>>,
  manager = "kubectl-edit",
) {
  const annotation = "kubectl.kubernetes.io/last-applied-configuration";
  const entry = { operation: "Update", apiVersion: "v1", fieldsType: "FieldsV1" };
  const managedFields = [
    {
      ...entry,
      manager: "kubectl-client-side-apply",
      fieldsV1: { "f:metadata": { "f:annotations": { [`f:${annotation}`]: {} } } },
    },
    { ...entry, manager, fieldsV1: { "f:data": { "f:level": {} } } },
  ];
  const live = printConfig(kind, values.theirs, {
    uid: "1",
    managedFields,
    annotations: { [annotation]: printConfig(kind, values.base) },
  });
  const workspace = await startWorkspace({ "web.yaml": printConfig(kind, values.mine), "live/web.json": live });
  const uri = await workspace.open("web.yaml");
  const lenses = await workspace.editor.until(
    () => listLensCommands(workspace, uri, 8),
    ({ length }) => length > 0,
  );
  const review = await requestReview(workspace.editor, { uri });
  return {
    lenses,
    review,
    comparison: await workspace.request(compareFieldRequest, { uri, field: `${kind}/shop/web:.data.level` }),
    liveValues: await workspace.request(liveValuesRequest, { uri, firstLine: 0, lastLine: 20 }),
    hover: await workspace.editor.hover(uri, { line: 8, character: 6 }),
  };
}

test("Compare is one diff of the file against the file with their side taken, with the choices", async () => {
  const { comparison } = await compare("ConfigMap", { base: "info", mine: "warn", theirs: "debug" });
  expect(comparison).toMatchObject({
    title: "data.level: theirs (kubectl edit) ↔ mine",
    outcome: "Apply will overwrite a change by kubectl edit",
    theirs: printConfig("ConfigMap", "debug"),
    mine: printConfig("ConfigMap", "warn"),
  });
  // The apply overwrites theirs anyway, so Keep mine would do nothing.
  expect(comparison?.choices[0]?.title).toBe(`${takeTheirs}…`);
});

test("the lens of an overwrite names the manager, cut short and without icons", async () => {
  const values = { base: "info", mine: "info", theirs: "debug" };
  const { lenses, liveValues } = await compare("ConfigMap", values, `$(check)${"x".repeat(99)}`);
  expect(lenses[0]?.title).toMatch(/^\$\(warning\) Apply will overwrite a change by "\$\u200a\(check\)x{10,15}…$/);
  expect(liveValues).toEqual([{ line: 8, text: "live: debug", isLost: true }]);
});

test("a live value cannot leave the hover's code block", async () => {
  const theirs = "```\n[x](command:a)\n";
  const { hover } = await compare("ConfigMap", { base: "info\n", mine: "info\n", theirs });
  const lines = JSON.stringify(hover).split("\\n");
  expect(lines.filter((line) => line.includes("[x](command:a)"))).toEqual(["    theirs  [x](command:a)"]);
});

test("no value of a Secret is in the lens, the hover, the line's note, the comparison or the review", async () => {
  const values = { base: btoa("planted-base"), mine: btoa("planted-mine"), theirs: btoa("planted-theirs") };
  const shown = await compare("Secret", values);
  expect(shown.comparison?.theirs).toContain("data:\n  level: (hidden, 14 bytes)");
  expect(shown.liveValues).toHaveLength(1);
  expect(JSON.stringify(shown.hover)).toContain("theirs  ");
  expect(shown.review.rows).toHaveLength(1);
  expect(JSON.stringify(shown)).not.toMatch(/planted|cGxhbnRl/);
});

test("the lens says that overwriting a key which a program has filled in loses data", async () => {
  const { lenses } = await compare("Secret", { base: "", mine: "", theirs: btoa("generated") }, "portal-server");
  expect(lenses[0]?.title).toBe('$(warning) Loses data of "portal-server"');
});

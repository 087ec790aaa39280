/**
 * "Remove Fields I Don't Own" on the wire, for a Deployment that an autoscaler, kubectl edit, kubectl set and an
 * operator have changed.
 */
import { readFileSync } from "node:fs";
import path from "node:path";
import { expect, onTestFinished, test } from "vitest";
import {
  ApplyWorkspaceEditRequest,
  type CodeAction,
  CodeActionRequest,
  CodeActionTriggerKind,
  CodeLensRequest,
  DiagnosticSeverity,
} from "vscode-languageserver";
import { parse, stringify } from "yaml";
import { applyFixRequest } from "../../../../shared/messages.ts";
import { type Review, type ReviewScope, reviewCommand } from "../../../../shared/protocol/review.ts";
import { startApiServer } from "../../../support/apiServer.ts";
import type { LspClient } from "../../../support/lspClient.ts";
import { applyFileEdits, chooseInReview, listRows, requestReview } from "../../../support/review.ts";
import { objectPath, uri } from "../../../support/shop.ts";
import { startWire, type WireOptions } from "../../../support/wire.ts";

const data = path.resolve(import.meta.dirname, "../../../data");
const read = (name: string): string => readFileSync(path.join(data, name), "utf8");
const manifest = read("fixes/editedArgs/manifest.yaml");
const exported = read("changedFiles/export/manifest.yaml");
const withoutReplicas = manifest.replace("  replicas: 2 # baseline\n", "");
const withSpotToleration = (text: string): string =>
  text.replace("      containers:", "        - key: spot\n          operator: Exists\n$&");
/** What is done without a review: the autoscaler's field goes, and the operator's toleration comes. */
const fixed = withSpotToleration(withoutReplicas);

async function open(
  text: string,
  options: WireOptions = {},
  live: object = parse(read("changedFiles/export/live.yaml")),
): Promise<LspClient> {
  const server = await startApiServer();
  onTestFinished(() => server.close());
  server.answer(objectPath("api"), { body: live });
  const editor = await startWire({
    settings: { cluster: { connect: "auto", kubeconfig: server.kubeconfig() } },
    ...options,
  });
  onTestFinished(() => editor.stop());
  await editor.open(uri, text);
  return editor;
}

function preview(editor: LspClient, scope: Partial<ReviewScope> = {}): Promise<Review> {
  return requestReview(editor, { uri, ...scope });
}

function textAfter({ files }: Review): string {
  return files.map(applyFileEdits).join();
}

async function actionsAt(
  editor: LspClient,
  line: number,
  kind: string,
  triggerKind: CodeActionTriggerKind = CodeActionTriggerKind.Invoked,
  character = 3,
): Promise<readonly CodeAction[]> {
  await preview(editor);
  const at = { line, character };
  const params = {
    textDocument: { uri },
    range: { start: at, end: at },
    context: { diagnostics: [], only: [kind], triggerKind },
  };
  return (await editor.connection.sendRequest(CodeActionRequest.type, params)) as CodeAction[];
}

test("the file's own args, toleration and memory limit are not removed", async () => {
  const editor = await open(manifest);
  const shown = await preview(editor);
  expect(listRows(shown)).toMatchInlineSnapshot(`
    [
      "replicas: [leave] take-theirs keep-mine",
      "tolerations: take-theirs leave keep-mine",
      "containers[app].args: take-theirs leave keep-mine",
      "containers[app].resources.limits.memory: take-theirs leave keep-mine",
      "env[DEBUG]: ",
    ]
  `);
  expect(textAfter(shown)).toBe(withoutReplicas);
  expect(shown.rows[0]?.remarks).toContain("A new cluster starts with 1");
  expect(shown.verdict).toEqual({
    outcome: "fails",
    text: expect.stringMatching(/^The apply will fail until you choose for tolerations, /),
  });

  const choices = {
    tolerations: "take-theirs",
    "containers[app].args": "keep-mine",
    "containers[app].resources.limits.memory": "take-theirs",
  };
  const chosen = await chooseInReview(editor, { uri }, choices);
  expect(textAfter(chosen)).toBe(fixed.replace("256Mi", "512Mi"));
  expect(chosen.verdict).toEqual({
    outcome: "succeeds",
    isHarmful: true,
    text: "After these edits, the apply will succeed if you apply once with --force-conflicts, and overwrite 1 value of others",
  });
});

test("an export becomes a manifest, and keeps its comments and what the user adds", async () => {
  const editor = await open(exported.replace("\nspec:\n", "\nspec:\n  # Wait for the cache.\n  minReadySeconds: 10\n"));
  // The export is current and has other replicas, which therefore count as the user's edit.
  const shown = await chooseInReview(editor, { uri }, { replicas: "leave" });
  expect(shown.title).toBe("Turn into a manifest");
  await expect(textAfter(shown)).toMatchFileSnapshot(path.join(data, "fixes/editedArgs/fromExport.yaml"));
});

test("the review asks whose fields to keep, until the applier is named", async () => {
  const live = parse(read("fixes/exports/twoWriters.yaml"));
  const text = stringify({ ...live, metadata: { ...live.metadata, managedFields: undefined } });
  const server = await startApiServer();
  onTestFinished(() => server.close());
  server.answer("/api/v1/namespaces/default/configmaps/dns", { body: live });
  async function review(apply: object): Promise<Review> {
    const editor = await startWire({
      settings: { cluster: { connect: "auto", kubeconfig: server.kubeconfig() }, apply },
    });
    onTestFinished(() => editor.stop());
    await editor.open(uri, text);
    return preview(editor);
  }

  const asked = await review({});
  expect(parse(textAfter(asked)).data).toEqual(live.data);
  const { text: question, choices } = asked.applierQuestion ?? expect.unreachable();
  expect(question).toBe("It is not known who applies ConfigMap default/dns, so every manager's fields are kept");
  expect(choices.map(({ manager }) => manager)).toEqual([
    "installer",
    "k3s-supervisor@node-a",
    "kubectl",
    "kubectl-client-side-apply",
  ]);

  const answered = await review({ manager: choices[0]?.manager, with: choices[0]?.applyWith });
  expect(answered.applierQuestion).toBeUndefined();
  expect(parse(textAfter(answered)).data).toEqual({ Corefile: ". { cache 60 }" });
});

test("no resolution is preselected while the review asks who applies the object", async () => {
  const live = parse(read("changedFiles/export/live.yaml"));
  const fieldsV1 = { "f:spec": { "f:selector": {} } };
  live.metadata.managedFields.push({
    ...live.metadata.managedFields[0],
    manager: "helm",
    operation: "Update",
    time: "2030-01-01T00:00:00Z",
    fieldsV1,
  });
  live.metadata.resourceVersion = "999999";
  const shown = await preview(await open(exported, {}, live));
  expect(shown.applierQuestion).toBeDefined();
  const row = shown.rows.find(({ name }) => name === "replicas");
  expect(row?.choices.find(({ isRecommended }) => isRecommended)?.id).toBe("leave");
  expect(row?.chosen).toBeUndefined();
});

test("an export has a lens that opens its clean-up", async () => {
  const editor = await open(exported, { connected: [] });
  await preview(editor);
  const lenses = (await editor.connection.sendRequest(CodeLensRequest.type, { textDocument: { uri } })) ?? [];
  expect(lenses.filter(({ command }) => command?.title.includes("manifest")).map(({ command }) => command)).toEqual([
    { title: "$(lightbulb) Fix: Turn into a manifest…", command: reviewCommand, arguments: [{ uri }] },
  ]);
});

test("the first quick fix, the diff and the hover link of an export cover the whole file", async () => {
  const text = `${exported}---\napiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: other\n  uid: u1\n`;
  const editor = await open(text, { connected: [] });
  const line = text.split("\n").findIndex((content) => content.startsWith("  creationTimestamp"));
  const actions = await actionsAt(editor, line, "quickfix");
  const cleaned = editor.edited(uri, actions[0] ?? expect.unreachable());
  expect(cleaned).not.toMatch(/uid:|status:/);
  // The autoscaler owns replicas, but the user has edited it since the export.
  expect(cleaned).toContain("replicas: 3");
  expect(actions.at(-1)?.command?.arguments).toEqual([{ uri }]);

  const position = { line, character: 3 };
  const [, argument = ""] =
    /Turn into a manifest\]\(command:[^?]*\?([^ )]*)/.exec(JSON.stringify(await editor.hover(uri, position))) ?? [];
  editor.connection.onRequest(ApplyWorkspaceEditRequest.type, ({ edit }) => ({
    applied: editor.edited(uri, { title: "", edit }) === cleaned,
  }));
  expect(
    await editor.connection.sendRequest(applyFixRequest, [JSON.parse(decodeURIComponent(argument))].flat()[0]),
  ).toBeNull();
});

test("without a cluster, a List is cleaned from its own managedFields, but not on save", async () => {
  const items = ["scaledByHand", "reapplied"].map((name) => parse(read(`fixes/exports/${name}.yaml`)));
  const text = stringify({ apiVersion: "v1", items, kind: "List" });
  const editor = await startWire({ connected: [], settings: { cluster: { connect: "off" } } });
  onTestFinished(() => editor.stop());
  await editor.open(uri, text);
  const errors = (await editor.diagnostics(uri)).filter(({ severity }) => severity === DiagnosticSeverity.Error);
  expect(errors.map(({ code }) => code)).toEqual(["server-set-field", "server-set-field"]);

  const { line, character } = errors[0]?.range.start ?? expect.unreachable();
  const [quickFix = expect.unreachable()] = await actionsAt(editor, line, "quickfix", undefined, character);
  expect(quickFix.title).toBe("Turn into a manifest");
  const cleaned = editor.edited(uri, quickFix);
  expect(cleaned).not.toMatch(/managedFields|uid:|status:|clusterIP|dnsPolicy/);
  expect(cleaned).toContain("replicas: 2");
  expect(textAfter(await preview(editor))).toBe(cleaned);
  expect(await actionsAt(editor, line, "source.fixAll", CodeActionTriggerKind.Automatic)).toEqual([]);
});

test("a position limits it to one object", async () => {
  const other = "---\napiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: other\n";
  const editor = await open(`${manifest}${other}  uid: u1\n`);
  expect(textAfter(await preview(editor, { position: { line: 0, character: 0 } }))).toBe(
    `${withoutReplicas}${other}  uid: u1\n`,
  );
  expect(textAfter(await preview(editor))).toBe(`${withoutReplicas}${other}`);
});

test("the fix for all fields lists only removals, with the clicked field first and the lists unticked", async () => {
  const editor = await open(manifest, { connected: [] });
  const line = manifest.split("\n").findIndex((text) => text.includes("256Mi"));
  const actions = await actionsAt(editor, line, "quickfix", undefined, manifest.split("\n")[line]?.indexOf("memory"));
  const removeAll = actions.find(({ data }) => data?.fix === "remove-unowned");
  expect(removeAll?.title).toBe("Remove all fields I don't own (2)…");
  const shown = await preview(editor, removeAll?.command?.arguments?.[0]);
  expect(shown.removal).toEqual({ tickedCount: 2, rest: undefined });
  expect(shown.rows.map(({ name }) => name)).toEqual([
    "containers[app].resources.limits.memory",
    "replicas",
    "tolerations",
    "containers[app].args",
  ]);
  expect(shown.rows[1]?.remarks[0]).toMatch(/^Stays \d+; a new cluster starts with 1$/);
  expect(textAfter(shown)).not.toMatch(/replicas|256Mi|spot/);

  const [sourceAction] = await actionsAt(editor, 0, "source.removeUnowned");
  expect(textAfter(await preview(editor, sourceAction?.command?.arguments?.[0]))).toBe(textAfter(shown));
  expect(await actionsAt(editor, 4, "quickfix")).toEqual([]);
});

test("another manager's field with the live value is removed by one edit", async () => {
  const { replicas } = parse(read("changedFiles/export/live.yaml")).spec;
  const editor = await open(manifest.replace("replicas: 2", `replicas: ${replicas}`));
  const actions = await actionsAt(editor, 8, "quickfix");
  const removals = actions.filter(({ data }) => data?.intent === "leave");
  expect(removals.map((action) => editor.edited(uri, action))).toEqual([withoutReplicas]);
});

test("other editors get the edit, but never on save", async () => {
  const editor = await open(manifest);
  const actions = await actionsAt(editor, 0, "source.removeUnowned");
  expect(actions.map((action) => editor.edited(uri, action))).toEqual([fixed]);
  expect(await actionsAt(editor, 0, "source", CodeActionTriggerKind.Automatic)).toEqual([]);
});

test.each([
  ["a syntax error", `${manifest}  broken: [\n`, {}, "The file does not parse"],
  ["no object", "a: b\n", {}, "There is no Kubernetes object here"],
  [
    "no cluster",
    manifest,
    { settings: { cluster: { connect: "off" } } },
    "The owners of Deployment shop/api are not known",
  ],
])("%s gives a message and no edit", async (_, text, options, problem) => {
  expect(await preview(await open(text, options))).toEqual({ problem: expect.stringContaining(problem) });
});

test("only own fields give a message and no edit", async () => {
  const live = parse(manifest);
  live.metadata.managedFields = parse(read("changedFiles/export/live.yaml")).metadata.managedFields.slice(0, 1);
  const editor = await open(manifest, {}, live);
  expect(await preview(editor)).toEqual({ problem: expect.stringContaining("Nothing to remove") });
});

test("a removed container that was edited by hand is an open choice", async () => {
  expect(await preview(await open(manifest.slice(0, manifest.indexOf("spec:"))))).toMatchObject({
    files: [],
    rows: [{ choices: [{ id: "take-theirs" }, { id: "keep-mine" }] }],
  });
});

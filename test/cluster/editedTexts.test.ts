/**
 * Lets another manager change objects whose manifests are full of comments, anchors and placeholders, and takes every
 * edit that the language server then offers. The oracle uses none of the product's code: it compares the lines, reads
 * the values with the `yaml` package, and asks the real server. `PROPERTY_SEED` draws others.
 */
import { isDeepStrictEqual } from "node:util";
import * as fc from "fast-check";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type CodeAction, CodeActionRequest, CodeActionTriggerKind } from "vscode-languageserver";
import { parse } from "yaml";
import { removeUnownedActionKind } from "../../server/editor/lsp/protocol.ts";
import type { Intent } from "../../shared/intents.ts";
import { noChoice, type ReviewScope } from "../../shared/protocol/review.ts";
import type { LspClient } from "../support/lspClient.ts";
import { applyFileEdits, clickResolution, requestReview } from "../support/review.ts";
import { sampleInShortRun } from "../support/shortRun.ts";
import { show } from "./ask.ts";
import { startLanguageServer } from "./languageServer.ts";
import { playWrite, readLive, verdictOf } from "./play.ts";
import { damagedTexts } from "./scenarios/damagedTexts.ts";
import {
  type DecoratedManifest,
  decorate,
  decorations,
  type ForeignChange,
  filledValues,
  fillIn,
  type Keys,
} from "./scenarios/decoratedManifests.ts";
import { sharedServer } from "./sharedServer.ts";

const cluster = sharedServer();
const editors = new Map<string, LspClient>();
beforeAll(async () => {
  const settings = { cluster: { connect: "auto", kubeconfig: cluster.kubeconfig } };
  editors.set("extension", await startLanguageServer({ connected: [], settings }));
  editors.set("plain client", await startLanguageServer({ settings }));
});
afterAll(() => Promise.all([...editors.values()].map((editor) => editor.stop())));

const draws = await fc.sample(
  fc.noBias(
    fc.record({
      drawn: decorations,
      client: fc.constantFrom("extension", "plain client"),
      method: fc.constantFrom("server-side", "server-side", "client-side"),
      manager: fc.constantFrom("kubectl-edit", "tuner"),
      newline: fc.constantFrom("\n", "\n", "\r\n"),
      picks: fc.array(fc.nat(), { minLength: 3, maxLength: 5 }),
    }),
  ),
  { seed: Number(process.env.PROPERTY_SEED ?? 1), numRuns: 24 },
);

const removesAll = ({ data }: CodeAction): boolean => data?.fix === "remove-unowned";
const read = (text: string): object => parse(fillIn(text), { merge: true });
const readAt = (object: unknown, keys: Keys): unknown =>
  keys.reduce((value, key) => (value as Record<string | number, unknown> | undefined)?.[key], object);

function listDifferences(before: unknown, after: unknown, keys: Keys = []): readonly Keys[] {
  if (isDeepStrictEqual(before, after)) return [];
  if (typeof before !== "object" || typeof after !== "object") return [keys];
  return Object.keys({ ...before, ...after }).flatMap((key) =>
    listDifferences(readAt(before, [key]), readAt(after, [key]), [...keys, key]),
  );
}

/** Applies the manifest, and lets another manager set the values at these JSON pointers. */
async function playChanges(sent: string, isClientSide: boolean, manager: string, changes: object): Promise<void> {
  const target = JSON.parse(sent);
  await playWrite(cluster, isClientSide ? { by: "ci", applyClientSide: sent } : { by: "ci", apply: sent }, target);
  await cluster.must({
    method: "PATCH",
    path: await cluster.pathOf(target),
    contentType: "application/json-patch+json",
    manager,
    body: Object.entries(changes).map(([path, value]) => ({ op: "replace", path, value })),
  });
}

/** The text after a click on the action, and on the review's button if that opens. Undefined if it edits nothing. */
async function click(editor: LspClient, uri: string, action: CodeAction): Promise<string | undefined> {
  if (action.edit !== undefined) return editor.edited(uri, action);
  const [argument] = action.command?.arguments ?? [];
  if (argument?.intent === undefined && argument?.removal === undefined) return undefined;
  const { field, intent } = argument;
  const clicked = intent && (await clickResolution(editor, action));
  const [file] =
    clicked || (await requestReview(editor, intent ? await chooseOnly(editor, uri, field, intent) : argument)).files;
  return file && applyFileEdits(file);
}

/** The review of one field also lists the apply's other fields, which are left open here. */
async function chooseOnly(editor: LspClient, uri: string, field: string, intent: string): Promise<ReviewScope> {
  const { rows } = await requestReview(editor, { uri, focus: { field } });
  const otherRows = rows.filter(({ id, coupledIds }) => ![id, ...coupledIds].includes(field));
  return {
    uri,
    focus: { field },
    choices: { ...Object.fromEntries(otherRows.map(({ id }) => [id, noChoice])), [field]: intent },
  };
}

/** Every line that the named changes do not own is there as it was, and no line is new. */
function checkLines(
  { lines }: DecoratedManifest,
  edited: readonly string[],
  names: readonly string[],
  removes: boolean,
) {
  const listDecorations = (text = ""): string =>
    String(text.match(/^ *(?:- )?|# \w+ \d+|[&*]\w+|\$\{?\w+|__\w+__|[[{]|: {2,}/g));
  const fits = (index: number, editedIndex: number): boolean => {
    const line = lines[index];
    if (line === undefined) return editedIndex === edited.length;
    const isNamed = (removes ? line.removedBy : line.rewrittenBy).some((name) => names.includes(name));
    const text = edited[editedIndex];
    const isRewritten =
      isNamed && listDecorations(text) === listDecorations(line.text.replace("*image", "written-out"));
    if ((text === line.text || isRewritten) && fits(index + 1, editedIndex + 1)) return true;
    return removes && isNamed && fits(index + 1, editedIndex);
  };
  return fits(0, 0);
}

test.each(sampleInShortRun("decorated manifests", [...draws.entries()], 8))(
  "an edit changes what it names, and nothing else: draw %i",
  async (index, { drawn, client, method, manager, newline, picks }) => {
    const manifest = decorate(`decorated-${index}`, drawn);
    const header = ["# field-manager: ci", `# apply-with: ${method}`];
    const text = [...header, ...manifest.lines.map((line) => line.text), ""].join(newline);
    const object = read(text);
    const sent = JSON.stringify(object);
    const allNames = Object.keys(manifest.changes);
    const names = [...new Set(picks.map((pick) => allNames[pick % allNames.length] ?? ""))];
    const getChange = (name: string): ForeignChange => manifest.changes[name] ?? expect.unreachable(name);
    const changes = names
      .map(getChange)
      .flatMap(({ places, value }) => places.map((keys) => [`/${keys.join("/")}`, value]));
    await playChanges(sent, method === "client-side", manager, Object.fromEntries(changes));
    const live = JSON.parse((await readLive(cluster, sent)) ?? "");
    const editor = editors.get(client) ?? expect.unreachable();
    const { uri } = await show(editor, text);

    async function judge(action: CodeAction, named: readonly string[]): Promise<boolean> {
      const edited = action.disabled === undefined ? await click(editor, uri, action) : undefined;
      if (edited === undefined) return false;
      const context = `${action.title}\n${edited}`;
      const removes = action.data?.intent === "leave" || removesAll(action);
      expect(edited, context).not.toContain(filledValues.DB_PASSWORD);
      expect(checkLines(manifest, edited.split(newline).slice(header.length, -1), named, removes), context).toBe(true);
      const after = read(edited);
      const places = named
        .map(getChange)
        .flatMap(({ places, parent }) => (removes && parent ? [parent, ...places] : places));
      const differences = listDifferences(object, after);
      expect(differences, context).not.toEqual([]);
      for (const keys of differences) {
        expect(places.map(String), context).toContain(String(keys));
        expect(readAt(after, keys), context).toEqual(removes ? undefined : readAt(live, keys));
      }
      if (method === "server-side") {
        const { conflicts, status } = await verdictOf(cluster, JSON.stringify(after), "ci");
        const { conflicts: conflictsBefore } = await verdictOf(cluster, sent, "ci");
        expect([200, 409], context).toContain(status);
        expect(conflicts.length, context).toBe(conflictsBefore.length - differences.length);
      }
      return true;
    }

    for (const name of names) {
      const { offers } = getChange(name);
      const isOwn = ({ removedBy, text }: (typeof manifest.lines)[number]) =>
        removedBy.includes(name) && /\w:/.test(text.split("#")[0] ?? "");
      const ownIndex = name === "logLevel" ? manifest.lines.findLastIndex(isOwn) : manifest.lines.findIndex(isOwn);
      const lineIndex = ownIndex >= 0 ? ownIndex : manifest.lines.findIndex((line) => line.text.includes("*image"));
      const lineText = manifest.lines[lineIndex]?.text ?? "";
      const caret = { line: header.length + lineIndex, character: lineText.search(/\w/) };
      const actions = await editor.fixes(uri, { start: caret, end: caret }, []);
      const taken: (Intent | undefined)[] = [];
      for (const action of actions)
        if (await judge(action, removesAll(action) ? names : [name])) taken.push(action.data?.intent);
      const context = `${name}: ${JSON.stringify(actions.map(({ title }) => title))}\n${text}`;
      // Under client-side apply a removal needs a command, which only the extension can hand over.
      const expected = offers.filter(
        (intent) => intent !== "leave" || method === "server-side" || client === "extension",
      );
      for (const intent of expected) expect(taken, context).toContain(intent);
      const refusals = actions.filter(({ disabled }) => disabled !== undefined).map(({ title }) => title);
      if (name === "period" && drawn.hasAnchors) expect(refusals.join(), context).toContain("merge key");
    }
    const start = { line: 0, character: 0 };
    const sourceActions = await editor.connection.sendRequest(CodeActionRequest.type, {
      textDocument: { uri },
      range: { start, end: start },
      context: { diagnostics: [], only: [removeUnownedActionKind], triggerKind: CodeActionTriggerKind.Invoked },
    });
    for (const action of sourceActions ?? []) await judge(action as CodeAction, names);
    await editor.close(uri);
  },
);

test.each(damagedTexts.map((scenario, index) => ({ ...scenario, index })))(
  "$name",
  async ({ manifest, isClientSide = false, changes, line, action: wanted, refusal, edit, index }) => {
    const header = `# field-manager: ci\n# apply-with: ${isClientSide ? "client-side" : "server-side"}\n`;
    const text = header + manifest.replace("NAME", `damaged-${index}`);
    await playChanges(JSON.stringify(read(text)), isClientSide, "injector", changes);
    const editor = editors.get("plain client") ?? expect.unreachable();
    const { uri } = await show(editor, text);
    const lines = text.split("\n");
    const lineIndex = lines.findIndex((one) => one.includes(line));
    const caret = { line: lineIndex, character: lines[lineIndex]?.indexOf(line) ?? 0 };
    const actions = await editor.fixes(uri, { start: caret, end: caret }, []);
    const action =
      actions.find(({ data }) => data?.intent === wanted.intent && data?.fix === wanted.fix) ??
      expect.unreachable(actions.map((one) => one.title).join("\n"));
    if (refusal !== undefined) expect(action.title).toContain(refusal);
    expect(await click(editor, uri, action)).toBe(edit && text.replace(...edit));
    await editor.close(uri);
  },
);

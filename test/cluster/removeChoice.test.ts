/**
 * Draws fields of each shape that another manager has written, and asks the real server whether they can be removed: the
 * apply succeeds, the live value stays, and the file still creates the object. The light bulb must offer Remove exactly
 * then, wherever the caret is in the field. `PROPERTY_SEED` draws others.
 */
import * as fc from "fast-check";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { CodeAction, Diagnostic, Position } from "vscode-languageserver";
import { TextDocument } from "vscode-languageserver-textdocument";
import { isMap, isNode, parse, parseDocument, stringify } from "yaml";
import type { LspClient } from "../support/lspClient.ts";
import { applyFileEdits, clickResolution, requestReview } from "../support/review.ts";
import { isShortRun } from "../support/shortRun.ts";
import { show } from "./ask.ts";
import { startLanguageServer } from "./languageServer.ts";
import { define, playWrite, readLive } from "./play.ts";
import { type DrawnField, definition, drawnFields, type Keys, shapes } from "./scenarios/removableFields.ts";
import { sharedServer } from "./sharedServer.ts";

const seed = Number(process.env.PROPERTY_SEED ?? 1);
const drawsPerShape = isShortRun ? 3 : 16;
const cluster = sharedServer();
const messageWordCounts: number[] = [];
const hoverWordCounts: number[] = [];
const confirmations = new Set<boolean>();

let editor: LspClient;
beforeAll(async () => {
  await define(cluster, definition);
  const settings = { cluster: { connect: "auto", kubeconfig: cluster.kubeconfig } };
  editor = await startLanguageServer({ connected: [], settings });
});
afterAll(() => editor.stop());

interface Draw {
  readonly field: DrawnField;
  readonly operation: "Apply" | "Update";
  readonly manager: string;
  /** Whether the user applied the field before the other manager wrote it. If not, they have only now added it. */
  readonly wasApplied: boolean;
}

const readAt = (object: unknown, keys: Keys): unknown =>
  keys.reduce((value, key) => (value as Record<string | number, unknown> | undefined)?.[key], object);

function withValue(object: object, keys: Keys, value: unknown): object {
  const document = parseDocument(stringify(object));
  document.setIn(keys, value);
  return document.toJS();
}

/** Also takes away the parents that this empties, as a person would. */
function withoutField(object: object, keys: Keys): object {
  const document = parseDocument(stringify(object));
  document.deleteIn(keys);
  const rest = document.toJS();
  const parentKeys = keys.slice(0, -1);
  return Object.keys(readAt(rest, parentKeys) as object).length === 0 ? withoutField(rest, parentKeys) : rest;
}

/** Returns the manifest. */
async function playDraw({ field, operation, manager, wasApplied }: Draw, name: string): Promise<object> {
  const { keys, theirs, canBeAddedLater } = field;
  const object = field.create(name);
  const target = parse(stringify(object));
  const isAddedLater = field.shape === "set item" || (canBeAddedLater && !wasApplied);
  await playWrite(cluster, { by: "ci", apply: stringify(isAddedLater ? withoutField(object, keys) : object) }, target);
  const changed = withValue(object, keys, theirs);
  if (operation === "Apply") {
    await playWrite(cluster, { by: manager, apply: stringify(field.toPartial(name)), force: true }, target);
  } else {
    const path = await cluster.pathOf(target);
    const live = (await cluster.must({ path })) as object;
    const existingDepth = keys.findIndex((_, depth) => readAt(live, keys.slice(0, depth + 1)) === undefined);
    const writtenKeys = existingDepth < 0 ? keys : keys.slice(0, existingDepth + 1);
    await cluster.must({
      method: "PUT",
      path,
      manager,
      body: withValue(live, writtenKeys, readAt(changed, writtenKeys)),
    });
  }
  return object;
}

async function applyAsDryRun(object: object, name?: string): Promise<unknown> {
  const body = name === undefined ? object : withValue(object, ["metadata", "name"], name);
  const reply = await cluster.request({
    method: "PATCH",
    path: await cluster.pathOf(parse(stringify(body))),
    body,
    contentType: "application/apply-patch+yaml",
    manager: "ci",
    query: { dryRun: "All" },
  });
  return reply.status < 300 ? JSON.parse(reply.text) : undefined;
}

async function doesRemovalWork(edited: object, { keys }: DrawnField): Promise<boolean> {
  const liveValue = readAt(JSON.parse((await readLive(cluster, stringify(edited))) ?? "{}"), keys);
  const applied = await applyAsDryRun(edited);
  const keepsValue = applied !== undefined && JSON.stringify(readAt(applied, keys)) === JSON.stringify(liveValue);
  return keepsValue && (await applyAsDryRun(edited, "not-there")) !== undefined;
}

/** The start of the field, and the first word, the middle and the end of each of its lines. */
function listCarets(text: string, keys: Keys): readonly Position[] {
  const parsed = parseDocument(text);
  const parent = parsed.getIn(keys.slice(0, -1), true);
  const value = parsed.getIn(keys, true);
  const key = isMap(parent) ? parent.items.find((pair) => pair.value === value)?.key : value;
  const [start] = (isNode(key) && key.range) || expect.unreachable("no key");
  const [, end] = (isNode(value) && value.range) || expect.unreachable("no value");
  const document = TextDocument.create("", "yaml", 0, text);
  const lines = text.split("\n");
  const first = document.positionAt(start);
  const lastLine = document.positionAt(end - 1).line;
  const others = lines.slice(first.line, lastLine + 1).flatMap((line, index) => {
    const indentation = line.length - line.trimStart().length;
    const characters = [indentation, Math.ceil((indentation + line.length) / 2), line.length];
    return characters.map((character) => ({ line: first.line + index, character }));
  });
  return [first, ...others];
}

/** The file after a click on the action, and on the review's button if that opens. */
async function click(uri: string, action: CodeAction): Promise<string> {
  if (action.edit !== undefined) return editor.edited(uri, action);
  const [argument] = action.command?.arguments ?? [];
  const { field, intent } = argument;
  const scope = intent === undefined ? argument : { uri, focus: { field }, choices: { [field]: intent } };
  const files = (intent && (await clickResolution(editor, action))) || (await requestReview(editor, scope)).files;
  return applyFileEdits(files[0]);
}

function countWords(markdown: string): number {
  const shown = markdown.replaceAll(/\]\(command:\S+(?: "(?:[^"\\]|\\.)*")?\)/g, "");
  return shown.split(/\s+/).filter((word) => /[\p{L}\p{N}]/u.test(word)).length;
}

async function countWordsOf(uri: string, { message, range }: Diagnostic): Promise<void> {
  const { contents } = (await editor.hover(uri, range.start)) ?? expect.unreachable("no hover");
  messageWordCounts.push(countWords(String(message)));
  hoverWordCounts.push(countWords(String(message)) + countWords((contents as { value: string }).value));
}

test.each(shapes)("Remove is offered exactly where it works: %s", async (shape) => {
  const draws = fc.record({
    field: fc.constantFrom(...drawnFields.filter((field) => field.shape === shape)),
    operation: fc.constantFrom("Apply" as const, "Update" as const),
    manager: fc.constantFrom("kubectl-edit", "spot-operator", "tuner", "kube-controller-manager"),
    wasApplied: fc.boolean(),
  });
  for (const [index, draw] of (await fc.sample(fc.noBias(draws), { seed, numRuns: drawsPerShape })).entries()) {
    const { field } = draw;
    const object = await playDraw(draw, `remove-${shape.replace(" ", "-")}-${index}`);
    const works = await doesRemovalWork(withoutField(object, field.keys), field);
    confirmations.add(works);
    const text = `# field-manager: ci\n${stringify(object, { indentSeq: index % 2 === 0 })}`;
    const { uri, conflicts } = await show(editor, text);
    expect(conflicts.length, text).toBe(shape === "set item" ? 0 : 1);
    for (const { diagnostic } of conflicts) await countWordsOf(uri, diagnostic);
    // Removing a variable's value removes the variable, so the title names that.
    const lastKey = field.keys.at(-3) === "env" ? "env[" : field.keys.at(-1);
    const name = String(shape === "set item" ? readAt(object, field.keys) : lastKey);
    for (const [caretIndex, caret] of listCarets(text, field.keys).entries()) {
      const actions = await editor.fixes(uri, { start: caret, end: caret }, []);
      const context = JSON.stringify({ draw, caret, titles: actions.map(({ title }) => title) }) + text;
      const [removal, second] = actions.filter(
        ({ data, title }) => data?.intent === "leave" && title.match(/^(?:Can't r|R)emove (\S+)/)?.[1]?.includes(name),
      );
      expect(second, context).toBeUndefined();
      expect(removal, context).toBeDefined();
      expect(removal?.disabled === undefined, context).toBe(works);
      if (works && caretIndex === 0)
        expect(await doesRemovalWork(parse(await click(uri, removal as CodeAction)), field), context).toBe(true);
    }
    await editor.close(uri);
  }
});

test("the draws have both answers, and their squiggles are short", () => {
  const findMedian = (counts: readonly number[]) => counts.toSorted((a, b) => a - b)[counts.length >> 1];
  const medians = { message: findMedian(messageWordCounts), withHover: findMedian(hoverWordCounts) };
  console.log(`Median words of ${messageWordCounts.length} conflicts:`, medians);
  expect(confirmations.size).toBe(2);
  expect(medians.message).toBeLessThanOrEqual(14);
  expect(medians.withHover).toBeLessThanOrEqual(30);
});

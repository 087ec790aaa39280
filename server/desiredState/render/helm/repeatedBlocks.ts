/**
 * Finds the blocks of a chart's templates that may print their lines more than once: the body of a `range`, and a named
 * template with several callers. That depends on the templates alone, since the next values may have more items.
 */

import path from "node:path";
import type { Range } from "../../../../shared/manifest/model.ts";
import { groupBy, memoize } from "../../../../shared/util/collections.ts";
import { readControlKeyword, splitTemplateLines, type TemplateAction } from "./templateSyntax.ts";

type Texts = ReadonlyMap<string, string>;

/** A `range` up to its `else`, or a named template. */
export interface Block extends Range {
  /** Undefined for a `range`. */
  readonly templateName: string | undefined;
}

/** The first repeated block of a file that the edited text no longer has as it was. `files` holds the whole chart. */
export function findEditedRepeatedBlock(files: Texts, file: string, editedText: string): Block | undefined {
  const text = files.get(file);
  if (text === undefined || !isTemplate(files, file)) return undefined;
  const isRepeated = getRepetitionTest(files);
  let searchStart = 0;
  let checkedEnd = 0;
  for (const block of parseBlocks(text).blocks) {
    if (block.start < checkedEnd || !isRepeated(block)) continue;
    const blockText = text.slice(block.start, block.end);
    const editedStart = editedText.indexOf(blockText, searchStart);
    if (editedStart < 0) return block;
    searchStart = editedStart + blockText.length;
    checkedEnd = block.end;
  }
  return undefined;
}

/** A manifest may hold another program's template, such as an alert's, which Helm never runs. */
function isTemplate(files: Texts, file: string): boolean {
  const folders = file.split(path.sep);
  return folders.some(
    (name, depth) => name === "templates" && files.has([...folders.slice(0, depth), "Chart.yaml"].join(path.sep)),
  );
}

interface Call {
  readonly templateName: string;
  /** The innermost block around the call. Undefined at the top of a file. */
  readonly block: Block | undefined;
}

/** Limits the chain of callers that is followed. A longer one, or a cycle, counts as repeated. */
const maxCallDepth = 20;

const getRepetitionTest = memoize((files: Texts) => {
  // Values count too, since a chart may pass them to `tpl`.
  const calls = [...files.values()].flatMap((text) => (text.includes("{{") ? parseBlocks(text).calls : []));
  const callsByName = groupBy(calls, ({ templateName }) => templateName);
  return (outermost: Block): boolean => {
    let block: Block | undefined = outermost;
    for (let depth = 0; block !== undefined; depth++) {
      if (block.templateName === undefined || depth > maxCallDepth) return true;
      // A template that no call names is called by a computed name.
      const callers: readonly Call[] = callsByName.get(block.templateName) ?? [];
      if (callers.length !== 1) return true;
      block = callers[0]?.block;
    }
    return false;
  };
});

interface OpenBlock {
  /** Unset for a condition, and after the `else` of a `range`. */
  own: (Omit<Block, "end"> & { end: number }) | undefined;
  readonly parent: Block | undefined;
}

/** The blocks are in the order of their starts. */
function parseBlocks(text: string): { readonly blocks: readonly Block[]; readonly calls: readonly Call[] } {
  const blocks: Block[] = [];
  const calls: Call[] = [];
  const open: OpenBlock[] = [];
  for (const action of splitTemplateLines(text).flatMap(({ actions }) => actions)) {
    const keyword = readControlKeyword(action);
    const innermost = open.at(-1);
    const parent = innermost?.own ?? innermost?.parent;
    for (const templateName of listNames(action, /\b(?:include|template|block)\s{1,20}["`]([^"`]{1,200})["`]/g))
      calls.push({ templateName, block: parent });
    if (keyword === "end" || keyword === "else") {
      if (innermost?.own !== undefined) {
        innermost.own.end = action.end;
        innermost.own = undefined;
      }
      if (keyword === "end") open.pop();
    } else if (keyword === "if" || keyword === "with") open.push({ own: undefined, parent });
    else if (keyword !== undefined) {
      const templateName = keyword === "range" ? undefined : listNames(action, /["`]([^"`]{1,200})["`]/g)[0];
      const own = { start: action.start, end: text.length, templateName };
      blocks.push(own);
      open.push({ own, parent });
    }
  }
  return { blocks, calls };
}

function listNames({ text }: TemplateAction, pattern: RegExp): readonly string[] {
  return [...text.matchAll(pattern)].map(([, name = ""]) => name);
}

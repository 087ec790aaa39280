/** Parses the code of a template action into commands and operands. It does not validate: Helm does. */

import { memoize } from "../../../../shared/util/collections.ts";
import type { TemplateAction } from "./templateSyntax.ts";

/** Commands, each of which gets the result of the one before it as its last argument. */
export type Pipeline = readonly (readonly Operand[])[];

export interface Operand {
  /** A function's name, a literal or a reference. After parentheses, the fields that are selected, such as ".data". */
  readonly text: string;
  /** The offset in the template. */
  readonly start: number;
  /** What stands in the parentheses. */
  readonly pipeline?: Pipeline;
}

interface ParsedAction {
  /** The variables that the action declares or assigns. */
  readonly variables: readonly string[];
  readonly pipeline: Pipeline;
}

const tokenPattern = /" *"?|\)[.\w]*|[(|=]|[\w.$]+/g;
const keywords: ReadonlySet<string> = new Set(["if", "else", "with", "range", "end"]);
const maxDepth = 30;

export const parseAction: (action: TemplateAction) => ParsedAction = memoize((action) => {
  const enclosingPipelines: Operand[][][] = [];
  let pipeline: Operand[][] = [[]];
  const variables: string[] = [];
  for (const { 0: token, index } of action.code.matchAll(tokenPattern)) {
    const start = action.start + index;
    if (token === "(") {
      if (enclosingPipelines.push(pipeline) > maxDepth) break;
      pipeline = [[]];
    } else if (token.startsWith(")")) {
      const operand = { text: token.slice(1), start, pipeline };
      const enclosingPipeline = enclosingPipelines.pop();
      if (enclosingPipeline === undefined) break;
      pipeline = enclosingPipeline;
      pipeline.at(-1)?.push(operand);
    } else if (token === "|") pipeline.push([]);
    else if (token === "=") for (const { text } of pipeline.at(-1)?.splice(0) ?? []) variables.push(text);
    else if (!keywords.has(token))
      pipeline.at(-1)?.push({ text: action.text.slice(index, index + token.length), start });
  }
  return { variables, pipeline };
});

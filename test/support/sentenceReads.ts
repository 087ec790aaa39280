/** Finds the places where source code searches, splits or rewrites a sentence. It goes by the names of values. */

import { type ESTree, parseSync, Visitor } from "vite";

const readingMethods =
  /^(?:startsWith|endsWith|includes|replace|replaceAll|split|match|matchAll|search|(?:i|lastI)ndexOf)$/;
/** These return the same sentence, so a read of their result is a read of it. */
const preservingMethods = /^(?:toLowerCase|toUpperCase|trim|trimStart|trimEnd|slice)$/;
const sentenceNames =
  /(?:message|verdict|detail|advice|title|reason|description|instruction|headline|summary|consequence|caveat|warning|note|hint|effect|purpose|tooltip|nextStep|problem|failure|obstacle)$/i;
/** These names say that the text is the API server's or a tool's. */
const foreignNames = /^(?:serverMessage|refusalMessage)$/;
const wordingFunctions = /^(?:advise|compose|describe|explain|format)[A-Z]/;

export interface SentenceRead {
  readonly line: number;
  /** The sentence and what is done with it: "detail.startsWith". */
  readonly read: string;
}

export function findSentenceReads(file: string, source: string): readonly SentenceRead[] {
  const reads: SentenceRead[] = [];
  const report = (node: ESTree.Node, name: string | undefined, operation: string): void => {
    if (name === undefined) return;
    reads.push({ line: source.slice(0, node.start).split("\n").length, read: `${name}.${operation}` });
  };
  new Visitor({
    CallExpression(node) {
      const { callee } = node;
      const method = getName(callee);
      if (callee.type !== "MemberExpression" || method === undefined) return;
      if (readingMethods.test(method)) report(node, findSentenceName(callee.object), method);
      if (method === "test" || method === "exec") report(node, findSentenceName(node.arguments[0]), method);
    },
  }).visit(parseSync(file, source).program);
  return reads;
}

function getName(node: ESTree.Node): string | undefined {
  if (node.type === "Identifier") return node.name;
  return node.type === "MemberExpression" && !node.computed ? getName(node.property) : undefined;
}

function findSentenceName(node: ESTree.Node | undefined): string | undefined {
  switch (node?.type) {
    case "Identifier":
    case "MemberExpression": {
      const name = getName(node);
      return name !== undefined && sentenceNames.test(name) && !foreignNames.test(name) ? name : undefined;
    }
    case "ChainExpression":
    case "ParenthesizedExpression":
      return findSentenceName(node.expression);
    case "LogicalExpression":
      return findSentenceName(node.left) ?? findSentenceName(node.right);
    case "TemplateLiteral":
      return node.expressions.map(findSentenceName).find((name) => name !== undefined);
    case "CallExpression": {
      const name = getName(node.callee) ?? "";
      if (wordingFunctions.test(name)) return name;
      return node.callee.type === "MemberExpression" && preservingMethods.test(name)
        ? findSentenceName(node.callee.object)
        : undefined;
    }
    default:
      return undefined;
  }
}

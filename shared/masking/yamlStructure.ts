/**
 * Reduces YAML that may hold secrets, such as a values file, to its structure, so that a diff shows where an edit lies.
 * Invariant: only the parser decides what a key is, so nothing inside a text or a comment is shown.
 */
import { parseDocumentTrees, splitDocuments } from "../manifest/documents.ts";
import type { Range } from "../manifest/model.ts";
import type { YamlNode } from "../yaml/node.ts";

type Marking = "unmarked" | "shown" | "hidden";

const deployerGroupPattern = /^(?:argoproj\.io|(?:helm|kustomize)\.toolkit\.fluxcd\.io)\//;

/** The fields of a deployer's object that say where and how it deploys. None of them takes a chart's values. */
const deployerSettingPattern =
  /^\/(?:apiVersion|kind|metadata\/name(?:space)?)$|^(?:\/spec\/template)?\/spec\/(?:destination|project|syncPolicy\/(?:automated|syncOptions|retry)|ignoreDifferences|sources?\/(?:path|chart|targetRevision|helm\/(?:releaseName|valueFiles))|chart|chartRef|sourceRef|path|releaseName|targetNamespace|dependsOn|interval|timeout|install|upgrade|driftDetection|ignore)(?:\/|$)/;

/** A count or a quantity, which is too short or plain to be a secret. */
const amountPattern = /^(?:\d{1,3}|\d{1,4}(?:m|[KMGT]i))$/;

/** Gives each line with its keys, amounts, booleans, nulls and a deployer's settings, and with dots for everything else. */
export function listStructureLines(text: string): readonly string[] {
  return splitDocuments(text)
    .map((document) => reduceDocument(document.text))
    .join("")
    .split(/\r?\n/);
}

function reduceDocument(text: string): string {
  const { roots, error } = parseDocumentTrees(text);
  if (error !== undefined) return text.replace(/\S[^\n]*/g, "•••");
  const markings = new Array<Marking>(text.length).fill("unmarked");
  for (const root of roots) markNodes(root, (range, marking) => markings.fill(marking, range.start, range.end));
  return text.replace(/[^\n]+/g, (line, offset: number) =>
    reduceLine(line.trimEnd(), markings.slice(offset, offset + line.length)),
  );
}

function markNodes(root: YamlNode, mark: (range: Range, marking: Marking) => void): void {
  const isDeployer =
    root.kind === "map" &&
    root.entries.some(
      ({ key, value }) => getText(key) === "apiVersion" && deployerGroupPattern.test(getText(value) ?? ""),
    );
  // An alias may carry an anchored value into a Secret, so no setting is shown below an anchor.
  function visit(node: YamlNode, path: string, showsSettings: boolean): void {
    const showsOwnSettings = showsSettings && node.anchor === undefined;
    if (node.kind === "alias") mark(node, "hidden");
    else if (node.kind === "scalar") {
      const isSwitch = node.style === "plain" && /^(?:true|false|null)$/.test(node.text);
      const isBlock = node.style === "literal" || node.style === "folded";
      const isAmount = node.anchor === undefined && amountPattern.test(node.text) && !isBlock;
      // An address may hold a login, and a block's header a comment.
      const isSetting =
        showsOwnSettings && deployerSettingPattern.test(path) && !/[@\n]|:\/\//.test(node.text) && !isBlock;
      mark(node, (isSwitch || isAmount || isSetting) && node.tag === undefined ? "shown" : "hidden");
    } else
      for (const { key, value } of node.entries) {
        const name = getText(key) ?? "";
        // An unquoted password in braces parses as a key without a value.
        const isKey = /^[\w./-]+$/.test(name) && !(node.flow && value.kind === "scalar" && value.style === "absent");
        if (key !== undefined) mark(key, isKey ? "shown" : "hidden");
        visit(value, key === undefined ? path : `${path}/${name.replaceAll("/", "~1")}`, showsOwnSettings);
      }
  }
  visit(root, "", isDeployer);
}

function getText(node: YamlNode | undefined): string | undefined {
  return node?.kind === "scalar" ? node.text : undefined;
}

function reduceLine(line: string, markings: readonly Marking[]): string {
  const indentation = line.length - line.trimStart().length;
  let result = line.slice(0, indentation);
  let isMasking = false;
  for (let column = indentation; column < line.length; column++) {
    const character = line.charAt(column);
    const isUnmarked = markings[column] === "unmarked";
    if (isUnmarked && character === "#") return `${result}# •••`;
    const isShown = markings[column] === "shown" || (isUnmarked && " -:,[]{}".includes(character));
    if (isShown || !isMasking) result += isShown ? character : "•••";
    isMasking = !isShown;
  }
  return result;
}
